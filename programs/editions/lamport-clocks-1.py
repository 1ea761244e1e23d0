"""Lamport clocks: number events so that causes precede effects.

Messages: no extra ones; each message carries one number.

Leslie Lamport, "Time, Clocks, and the Ordering of Events in a
Distributed System", 1978.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "partition", "loss", "duplication", "delay",
          "reordering"]
SETTINGS = {"skew_ms": 40}
BREAK = {
    "wall-clock": "Uses physical clocks, and P1's clock is ahead.",
    "no-maximum": "Ignores the timestamps of incoming messages.",
}


class Process:
    def start(self):
        self.clock = 0
        self.causes = []  # only for the rule

    def work(self):
        """Performs a local event."""
        self._tick()

    def tell(self, to="P2"):
        """Sends a message with a timestamp."""
        if to in others:
            self._tick()
            send(to, "m", timestamp=self.clock)  # IR2(a)

    def on_m(self, sender, timestamp):
        self._tick(timestamp)
        self.causes.append((sender, timestamp))

    def _tick(self, timestamp=0):
        self.causes = [(me, self.clock)]
        if broken("wall-clock"):
            skew = settings["skew_ms"] if me == "P1" else 0
            self.clock = max(self.clock + 1, round(now()) + skew)
        elif broken("no-maximum"):
            self.clock += 1
        else:
            # IR1: an event is later than the previous one here.
            # IR2(b): a receive is also later than its send.
            self.clock = max(self.clock, timestamp) + 1
        self.state = f"C={self.clock}"


def always_clock_condition(processes):
    """If event a happened before event b, then C(a) < C(b)."""
    # Checking direct causes is enough, because < is transitive.
    for name, p in processes.items():
        for origin, timestamp in p.causes:
            if timestamp >= p.clock:
                return (f"An event at {name} has C={p.clock}, but "
                        f"its cause at {origin} has C={timestamp}.")
    return True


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
