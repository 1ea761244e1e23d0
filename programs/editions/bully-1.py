"""Bully election: the highest running process becomes coordinator.

Messages: 2n if the second highest starts, O(n²) at worst.

Hector Garcia-Molina, "Elections in a Distributed Computing System",
1982. This is the textbook version plus the paper's halt step.
"""

PROCESSES = 3
NETWORK = {"delay_ms": [16, 20], "fifo": True}
FAULTS = ["crash"]
BREAK = {"no-halt": "Takes over without halting the lower processes."}
T = 45  # longer than a round trip, so silence means a crash


class Process:
    def start(self):
        rank = everybody.index(me)
        self.lower, self.higher = others[:rank], others[rank:]
        self.coordinator = self.halted_by = None
        if now() == 0:
            self._follow(everybody[-1])
        else:  # a restart
            self._campaign()

    def elect(self):
        """Suspects the coordinator and starts an election."""
        if self.coordinator:
            self._campaign()

    def _campaign(self):
        self.coordinator = self.halted_by = None
        if self.higher:
            self.state = "election"
            send(self.higher, "election")
            timer("wait", T)
        else:
            self._take_over()

    def on_election(self, sender):
        send(sender, "ok")
        self.elect()

    def on_ok(self, sender):
        if self.state == "election":
            self.state = "waiting"
            timer("wait", 4 * T)

    def _take_over(self):
        self.state = "halting"
        if not broken("no-halt"):
            send(self.lower, "halt")  # deposes the old coordinator
        timer("wait", T)

    def on_halt(self, sender):
        self.state = "waiting"
        self.coordinator, self.halted_by = None, sender
        timer("wait", 4 * T)

    def after_wait(self):
        if self.state == "election":  # all higher processes are down
            self._take_over()
        elif self.state == "halting":  # all lower ones have halted
            self._follow(me)
            send(self.lower, "coordinator")
        else:  # the winner may have crashed
            self._campaign()

    def on_coordinator(self, sender):
        if sender == self.halted_by or broken("no-halt"):
            self._follow(sender)

    def _follow(self, coordinator):
        cancel("wait")
        self.coordinator = coordinator
        self.state = "coordinator" if coordinator == me else "normal"


def always_one_coordinator(processes):
    """Processes outside an election agree on the coordinator."""
    views = {p.coordinator: name for name, p in processes.items()}
    claims = [f"{name} names {c}" for c, name in views.items() if c]
    if len(claims) > 1:
        return f"{', but '.join(claims)} as coordinator."
    return True


def finally_highest_wins(processes):
    """Every process follows the highest running process."""
    highest = max(processes, key=everybody.index)
    return all(p.coordinator == highest for p in processes.values())


def scenario_false_alarm():
    """P2 starts an election, and the highest process wins again."""
    at(10, everybody[-2], "elect")
    until(120)


def scenario_coordinator_crashes():
    """P3 crashes, so P2 gets no answer and takes over."""
    crash(5, "P3")
    at(10, "P1", "elect")
    until(155)


def scenario_bully_returns():
    """P3 restarts and halts the others before it takes over."""
    scenario_coordinator_crashes()
    restart(160, "P3")
    until(270)


def scenario_two_coordinators():
    """P3 restarts and takes over while P2 is still coordinator."""
    switch("no-halt", violates="one-coordinator")
    scenario_bully_returns()
