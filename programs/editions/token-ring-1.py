"""Token ring: a circulating token lets one process at a time into
the critical section.

Messages: n per round of the token.

Gérard Le Lann, "Distributed Systems: Towards a Formal Approach",
1977.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 25, "fifo": True}
FAULTS = ["pause", "partition", "loss", "delay"]
SETTINGS = {"work_ms": 30}
BREAK = {"no-probe": "Replaces a late token without checking."}

# The paper elects the process that replaces a lost token. Here P1
# is the only candidate, and "probe" is its candidate token.
MONITOR = "P1"


class Process:
    def start(self):
        self.state = "released"
        position = everybody.index(me)
        self.successor = everybody[(position + 1) % len(everybody)]
        self.overdue = False
        self.alarms = 0  # tells current probes from outdated ones
        if me == MONITOR:
            self._pass("token")

    def enter(self):
        """Waits for the token, then enters the critical section."""
        if self.state == "released":
            self.state = "wanted"

    def on_token(self, sender):
        self.overdue = False
        cancel("watch")
        if self.state == "wanted":
            self.state = "held"
            timer("leave", settings["work_ms"])
        else:
            self._pass("token")

    def after_leave(self):
        self.state = "released"
        self._pass("token")

    def after_watch(self):
        # A timeout cannot tell a lost token from a slow one.
        if broken("no-probe"):
            self._regenerate()
            return
        if not self.overdue:
            self.overdue = True
            self.alarms += 1
        self._pass("probe", number=self.alarms)

    def on_probe(self, sender, number):
        # Links are FIFO and the holder drops probes, so a probe
        # returns before the token only if the token is lost.
        if self.overdue and number == self.alarms:
            self._regenerate()
        elif me != MONITOR and self.state != "held":
            self._pass("probe", number=number)

    def _regenerate(self):
        print("new token")
        self.on_token(me)

    def _pass(self, kind, **fields):
        send(self.successor, kind, **fields)
        if me == MONITOR:  # allow for a round in which all enter
            work = len(others) * settings["work_ms"]
            timer("watch", work + 30 * len(everybody))


def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    held = [n for n, p in processes.items() if p.state == "held"]
    return len(held) < 2 or f"{' and '.join(held)} are both inside."


def finally_no_starvation(processes):
    """Every process that wants to enter eventually does."""
    stuck = [n for n, p in processes.items() if p.state == "wanted"]
    return not stuck or f"The wait never ends for {', '.join(stuck)}."


def scenario_one_round():
    """All processes want to enter, and the token serves each."""
    at(12, everybody, "enter")
    until(55 * len(everybody) - 5)


def scenario_lost_token():
    """The token is lost, so P1's probe returns first and P1
    creates a new token."""
    lose(30, "P2", "P3", n=1)
    at(60, "P1", "enter")
    until(254)


def scenario_slow_token():
    """The token is only slow and returns before the probe."""
    delay(30, "P2", "P3", 145, n=1)
    at(60, "P1", "enter")
    until(229)


def scenario_two_tokens():
    """P1 replaces a token that is only slow, and P3 also enters."""
    switch("no-probe", violates="one-at-a-time")
    delay(30, "P2", "P3", 130, n=1)
    at(60, ["P1", "P3"], "enter")
    until(179)
