"""Ricart–Agrawala: processes take turns in the critical section
without a coordinator.

Problem: Only one process at a time may be in the critical section, and
every process that asks must get its turn. There is no server to keep a
queue.

Idea: A process sends a request to all others, with a number higher than
any that it has seen. It enters when all have replied. A receiver
replies at once, unless its own request comes first. In that case, it
defers the reply until it leaves. The lower number comes first, and ids
break ties. Two competitors make the same comparison, so exactly one of
them waits for the other.

Assumptions: No process crashes, and every message arrives exactly once.
Links need not be FIFO.

What to try:
- Watch P1's deferred list in "Two at once".
- Run "Jumping the queue" to see why a new number must be higher than
  all that the process has seen.
- Run "One crash": any process can block all others.

Messages: 2(n-1) per entry.

After Glenn Ricart and Ashok K. Agrawala, 1981, as described in
lecture 10 of ECE 428, University of Illinois. A request's number
is a Lamport timestamp, from a clock that counts only requests.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "delay", "reordering"]
SETTINGS = {
    "work_ms": 20,  # the time in the critical section
    "work_ms_by_process": {},  # exceptions, as in {"P2": 50}
    "initial_clocks": {},  # with {"P2": 33}, P2's first number is 34
}
COUNT_ALL_REQUESTS = True
BREAK = {
    "no-defer": "Replies to every request immediately.",
    "own-numbers": "Ignores the sequence numbers that it has seen.",
}


def check_settings():
    if not others:
        raise ValueError("There must be at least two processes.")
    for setting in ["work_ms_by_process", "initial_clocks"]:
        for name in settings[setting]:
            if name not in everybody:
                raise ValueError(f"{setting}: {name} is not a process.")


# --- Algorithm ---


def priority(number, name):
    """Lower goes first. Ids break ties: P2 comes before P10."""
    return (number, len(name), name)


def work_ms(name):
    return settings["work_ms_by_process"].get(name, settings["work_ms"])


class Process:
    """Goes from released to wanted to held, and back."""

    def start(self):
        check_settings()
        self.state = "released"
        self.number = 0  # the sequence number of our request
        # The highest sequence number seen.
        self.highest = settings["initial_clocks"].get(me, 0)
        self.outstanding = 0  # replies that have yet to arrive
        self.deferred = []  # the processes that wait for our reply
        self.entries = []  # (time, number), only for the rules

    def enter(self):
        """Asks all other processes for permission to enter."""
        if self.state == "released":
            self.state = "wanted"
            # Queue behind every request that we have replied to.
            self.highest += 1
            self.number = self.highest

            self.outstanding = len(others)
            send(others, "request", number=self.number)
            narrate(f"{me} asks the others for permission, with number "
                    f"{self.number}.", "Request")
        else:
            mark_failed()

    def on_request(self, sender, number):
        if not broken("own-numbers"):
            self.highest = max(self.highest, number)

        # Both sides compare the same pairs, so they agree.
        ours = priority(self.number, me)
        we_are_first = ours < priority(number, sender)
        defer = self.state != "released" and we_are_first
        if defer and not broken("no-defer"):
            self.deferred.append(sender)
            narrate(f"{me} defers its reply: its request "
                    f"({self.number}, {me}) comes before ({number}, "
                    f"{sender}).", "Deferred")
        else:
            send(sender, "reply")
            if self.state == "released":
                narrate(f"{me} does not want to enter, and replies to "
                        f"{sender}.", "Reply")
            elif we_are_first:
                narrate(f"{me} comes first, but wrongly replies to "
                        f"{sender}.", "Reply")
            else:
                narrate(f"{me} replies, because ({number}, {sender}) "
                        f"comes before its request ({self.number}, "
                        f"{me}).", "Reply")

    def on_reply(self, sender):
        self.outstanding -= 1
        if self.outstanding == 0:
            self.state = "held"
            mark_succeeded("enter")
            self.entries.append((now(), self.number))
            timer("leave", work_ms(me))
            narrate(f"{me} has counted all its replies and enters the "
                    "critical section.", "Entry")
        elif self.outstanding > 0:
            narrate(f"{me} gets {sender}'s reply, and needs "
                    f"{self.outstanding} more.", "Reply")

    def after_leave(self):
        self.state = "released"
        narrate(f"{me} leaves the critical section.")
        # The deferred replies make a release message unnecessary.
        send(self.deferred, "reply")
        if self.deferred:
            narrate(f"{me} now replies to {listed(self.deferred)}.")
        self.deferred = []


# --- Rules ---


def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    held = [name for name, process in processes.items()
            if process.state == "held"]
    if len(held) > 1:
        return f"{' and '.join(held)} are both inside."
    return True


def finally_no_starvation(processes):
    """Every process that wants to enter eventually does."""
    for name, process in processes.items():
        ignored = requests(name) and not process.entries
        if process.state == "wanted" or ignored:
            return f"The wait never ends for {name}."
        if process.state == "held":
            return f"{name} never leaves the critical section."
    return True


def finally_in_order(processes):
    """Processes enter in the order of their numbers, then ids."""
    entries = []
    for name, process in processes.items():
        for time, number in process.entries:
            entries.append((time, priority(number, name)))

    in_order_of_entry = [rank for _, rank in sorted(entries)]
    for first, second in zip(in_order_of_entry, in_order_of_entry[1:]):
        if first > second:
            first_number, _, first_name = first
            second_number, _, second_name = second
            return (f"{first_name} entered with number {first_number} "
                    f"before {second_name} with number "
                    f"{second_number}.")
    return True


def finally_few_messages(processes):
    """Each request costs at most 2(n-1) messages."""
    allowed = 2 * (len(everybody) - 1) * len(requests())
    if message_count() > allowed:
        return (f"The requests allow {allowed} messages,"
                f" but {message_count()} were sent.")
    return True


# --- Views ---


def listed(words):
    """Joins words for a sentence: "a, b and c"."""
    words = list(words)
    if len(words) < 2:
        return "".join(words)
    return ", ".join(words[:-1]) + " and " + words[-1]


def standing(p):
    if p.state == "held":
        return "is in the critical section"
    if p.state == "wanted":
        return "is still waiting for a reply"
    if p.entries:
        return "has entered and left"
    return "is idle"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def p1_and_p3_compete():
    delay(0, "P1", "P3", 55)
    at(8, "P1", "enter")
    at(38, "P3", "enter")
    delay(50, "P1", "P3", 15)


def scenario_two_at_once():
    """P1 and P3 pick the same number, so P1 wins by name and
    defers its reply until it leaves."""
    p1_and_p3_compete()
    until(130)


def scenario_one_entry():
    """P2 enters once all other processes have replied."""
    at(5, "P2", "enter")
    until(65)


def scenario_no_deferring():
    """P1 does not defer its reply, so P1 and P3 both enter."""
    switch("no-defer", violates="one-at-a-time")
    p1_and_p3_compete()
    until(87)


def scenario_jumping_the_queue():
    """P1 replies to P3, then reuses its number and also enters."""
    switch("own-numbers", violates="one-at-a-time")
    configure(work_ms=50)
    at(5, "P3", "enter")
    at(38, "P1", "enter")
    until(84)


def scenario_one_crash():
    """P3 crashes before it replies, so P2 waits for ever."""
    violates("no-starvation")
    at(5, "P2", "enter")
    crash(12, "P3")
    settle(50)
    until(65)
