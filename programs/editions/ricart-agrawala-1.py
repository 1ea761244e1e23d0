"""Ricart–Agrawala: processes take turns in the critical section
without a coordinator.

Messages: 2(n-1) per entry.

Glenn Ricart and Ashok K. Agrawala, "An Optimal Algorithm for
Mutual Exclusion in Computer Networks", 1981.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "delay", "reordering"]
SETTINGS = {"work_ms": 20}
BREAK = {
    "no-defer": "Replies to every request immediately.",
    "own-numbers": "Ignores the sequence numbers that it has seen.",
}


class Process:
    def start(self):
        self.state = "released"
        self.number = 0  # the sequence number of our request
        self.highest = 0  # the highest sequence number seen
        self.outstanding = 0  # replies that have yet to arrive
        self.deferred = []

    def enter(self):
        """Asks all other processes for permission to enter."""
        if self.state == "released":
            self.state = "wanted"
            # Queue behind every request that we have replied to.
            self.highest += 1
            self.number = self.highest
            self.outstanding = len(others)
            send(others, "request", number=self.number)

    def on_request(self, sender, number):
        if not broken("own-numbers"):
            self.highest = max(self.highest, number)
        # Names break ties, so both sides agree on who goes first.
        we_are_first = (self.number, me) < (number, sender)
        defer = self.state != "released" and we_are_first
        if defer and not broken("no-defer"):
            self.deferred.append(sender)
        else:
            send(sender, "reply")

    def on_reply(self, sender):
        self.outstanding -= 1
        if self.outstanding == 0:
            self.state = "held"
            timer("leave", settings["work_ms"])

    def after_leave(self):
        self.state = "released"
        # The deferred replies make a release message unnecessary.
        send(self.deferred, "reply")
        self.deferred = []


def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    held = [n for n, p in processes.items() if p.state == "held"]
    return len(held) < 2 or f"{' and '.join(held)} are both inside."


def finally_no_starvation(processes):
    """Every process that wants to enter eventually does."""
    stuck = [n for n, p in processes.items() if p.state == "wanted"]
    return not stuck or f"The wait never ends for {', '.join(stuck)}."


def scenario_one_entry():
    """P2 enters once all other processes have replied."""
    at(5, "P2", "enter")
    until(65)


def scenario_two_at_once():
    """P1 and P3 pick the same number, so P1 wins by name and
    defers its reply until it leaves."""
    delay(0, "P1", "P3", 55)
    at(8, "P1", "enter")
    at(38, "P3", "enter")
    delay(50, "P1", "P3", 15)
    until(130)


def scenario_no_deferring():
    """P1 does not defer its reply, so P1 and P3 both enter."""
    switch("no-defer", violates="one-at-a-time")
    scenario_two_at_once()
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
    scenario_one_entry()
    crash(12, "P3")
    settle(50)
