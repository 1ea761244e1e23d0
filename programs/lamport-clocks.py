"""Lamport clocks: number events so that causes precede effects.

Problem: Physical clocks never agree exactly, so a message can seem to
arrive before it was sent. We want timestamps C such that C(a) < C(b)
whenever event a happened before event b.

Idea: Each process has a counter, which it increases for every event
(the paper's rule IR1). A message carries the counter of its send event,
and the receiver moves its own counter past that value (IR2). Timestamps
therefore increase along every chain of causes. The converse is false:
if C(a) < C(b), then a and b may still be concurrent.

Assumptions: Processes influence each other only through messages, and
never lose their counters. Messages may be lost, late or duplicated.

What to try:
- Add work and tell requests, and predict each timestamp.
- Run "Concurrent events", where a lower timestamp is not a cause.
- Run "Physical clocks" and "Plain counters", two designs that fail.

Messages: no extra ones; each message carries one number.

Leslie Lamport, "Time, Clocks, and the Ordering of Events in a
Distributed System", 1978. Clocks start at 0. Every local event,
send and receive adds 1.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "partition", "loss", "duplication", "delay",
          "reordering"]
SETTINGS = {
    "skew_ms": 40,  # only for the switch wall-clock
}
COUNT_ALL_REQUESTS = True
BREAK = {
    "wall-clock": "Uses physical clocks, and P1's clock is ahead.",
    "no-maximum": "Ignores the timestamps of incoming messages.",
}


def check_settings():
    if not isinstance(settings["skew_ms"], (int, float)):
        raise ValueError("skew_ms must be a number.")


# --- Algorithm ---


class Process:
    def start(self):
        check_settings()
        self.clock = 0

        # Only the rules read these three.
        self.events = []  # the clock value of each event
        self.sent = []  # (receiver, clock value) of each send
        self.received = None  # (sender, timestamp) of the last event

    def work(self):
        """Performs a local event."""
        self._tick()
        # The simulator does not count a request as an event. It
        # counts a print, so its Lamport labels match our clock.
        print("local event")
        self._record()
        narrate(f"{me} has a local event, and its clock advances to "
                f"{self.clock}.", "Local event")
        mark_succeeded()

    def tell(self, to="P2"):
        """Sends a timestamp to one process, or to a list of them."""
        names = to if isinstance(to, list) else [to]
        receivers = [name for name in names if name in others]
        if receivers:  # a multicast is one event
            self._tick()
            send(receivers, "m", timestamp=self.clock)  # IR2(a)
            self._record(receivers)
            narrate(f"{me} advances its clock to {self.clock} and "
                    f"sends that to {listed(receivers)}.", "Send")
        else:
            mark_failed()

    def on_m(self, sender, timestamp):
        before = self.clock
        self._tick(timestamp)
        self._record(received=(sender, timestamp))
        narrate(f"{me} receives timestamp {timestamp} from {sender}. "
                f"Its clock goes from {before} to {self.clock}.",
                "Receive")
        mark_succeeded()  # the message has arrived

    def _tick(self, timestamp=0):
        """Advances the clock. Only a receive has a timestamp."""
        if broken("wall-clock"):
            skew = settings["skew_ms"] if me == "P1" else 0
            physical_time = round(clock() + skew)
            self.clock = max(self.clock + 1, physical_time)
            narrate(f"{me} wrongly reads its physical clock.")
        elif broken("no-maximum"):
            self.clock += 1
            if timestamp >= self.clock:
                narrate(f"{me} wrongly skips taking the maximum.")
        else:
            # IR1: an event is later than the previous one here.
            # IR2(b): a receive is also later than its send.
            self.clock = max(self.clock, timestamp) + 1
        self.state = f"C={self.clock}"

    def _record(self, receivers=(), received=None):
        """Remembers the event for the rules."""
        self.events.append(self.clock)
        self.received = received
        for receiver in receivers:
            self.sent.append((receiver, self.clock))


# --- Rules ---


def always_clock_condition(processes):
    """If event a happened before event b, then C(a) < C(b)."""
    # Checking direct causes is enough, because < is transitive.
    for name, process in processes.items():
        causes = []
        if len(process.events) > 1:
            causes.append((name, process.events[-2]))
        if process.received:
            causes.append(process.received)

        for origin, timestamp in causes:
            if timestamp >= process.events[-1]:
                return (f"An event at {name} has "
                        f"C={process.events[-1]}, but its cause at "
                        f"{origin} has C={timestamp}.")
    return True


def always_timestamp_of_send(processes):
    """A message carries the clock value of its send event."""
    for name, process in processes.items():
        if process.received:
            sender, timestamp = process.received
            latest_first = reversed(processes[sender].sent)
            if (name, timestamp) not in latest_first:
                return (f"{name} receives the timestamp {timestamp}, "
                        f"but {sender} sent it nothing at that value.")
    return True


# --- Views ---


def listed(words):
    """Joins words for a sentence: "a, b and c"."""
    words = list(words)
    if len(words) < 2:
        return "".join(words)
    return ", ".join(words[:-1]) + " and " + words[-1]


def standing(p):
    return f"is at clock value {p.clock}"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_causal_chain():
    """Timestamps increase along a chain of two messages."""
    at(5, "P1", "work")
    at(25, "P1", "tell", to="P2")
    at(60, "P2", "tell", to="P3")
    until(95)


def scenario_concurrent_events():
    """P3's event has a lower timestamp than P1's receive, although
    neither happened before the other."""
    at(10, "P2", "tell", to="P1")
    at(40, "P3", "work")
    until(55)


def scenario_receiver_ahead():
    """A timestamp from the past does not set a clock back."""
    title("The receiver is ahead")
    at(5, "P2", "work")
    at(20, "P2", "tell", to="P3")
    at(35, "P1", "tell", to="P2")
    until(65)


def scenario_physical_clocks():
    """P1's clock is 40 ms ahead, so its message seems to arrive
    before it was sent."""
    switch("wall-clock", violates="clock-condition")
    at(10, "P1", "tell", to="P2")
    until(40)


def scenario_plain_counters():
    """P2 counts only its own events, so it receives at C=1 a
    message that was sent at C=2."""
    switch("no-maximum", violates="clock-condition")
    at(5, "P1", "work")
    at(25, "P1", "tell", to="P2")
    until(55)
