"""Chang–Roberts election: a ring finds its highest-numbered process.

Messages: at most 3n-1 if one process starts.

Ernest Chang and Rosemary Roberts, "An Improved Algorithm for
Decentralized Extrema-Finding in Circular Configurations of
Processes", 1979.
"""

PROCESSES = 3
SETTINGS = {"descending": False}  # the direction of the ring
NETWORK = {"delay_ms": [12, 18]}
FAULTS = ["delay", "pause", "reordering"]
BREAK = {"forward-all": "Forwards lower numbers as well."}


class Process:
    def start(self):
        self.state = "idle"
        self.leader = None
        index = everybody.index(me)
        step = -1 if settings["descending"] else 1
        self.number = index + 1
        self.next = everybody[(index + step) % len(everybody)]

    def elect(self):
        """Sends this process's number round the ring if it is idle."""
        if self.state == "idle":
            self._forward(self.number)

    def _forward(self, number):
        if self.state == "idle":
            self.state = "participant"
        send(self.next, "election", number=number)

    def on_election(self, sender, number):
        if number == self.number:
            # It has passed every process, so no number is higher.
            self.state = "leader"
            self.leader = number
            send(self.next, "elected", number=number)
        elif number > self.number or broken("forward-all"):
            self._forward(number)
        elif self.state == "idle":
            self._forward(self.number)
        else:
            # This process has already sent a higher number.
            print("drops", number)

    def on_elected(self, sender, number):
        if self.state != "leader":
            self.state = "follower"
            self.leader = number
            send(self.next, "elected", number=number)


def always_highest_wins(processes):
    """Only the process with the highest number is elected."""
    highest = len(everybody)
    for name, p in processes.items():
        if p.leader not in (None, highest):
            return f"{name} elects number {p.leader}, not {highest}."
    return True


def finally_leader_known(processes):
    """Once an election starts, every process learns the leader."""
    idle = all(p.state == "idle" for p in processes.values())
    return idle or all(p.leader for p in processes.values())


def scenario_one_starts():
    """P1 starts, and only the highest number completes the ring."""
    at(10, "P1", "elect")
    until(45 * len(everybody) + 10)


def scenario_all_start():
    """All start at once, and lower numbers are dropped after a hop."""
    at(10, everybody, "elect")
    until(115)


def scenario_worst_case():
    """In a descending ring, each number travels as far as P3."""
    configure(descending=True)
    scenario_all_start()


def scenario_two_leaders():
    """No number is dropped, so both P1 and P3 become leader."""
    switch("forward-all", violates="highest-wins")
    at(10, ["P1", "P3"], "elect")
    until(80)
