"""Chang–Roberts election: a ring finds its highest-numbered process.

Problem: Processes form a ring, and each can send only to its successor.
They must elect one leader, even if several start an election at once.

Idea: A process starts by sending its own number. A receiver forwards a
number that is higher than its own. It replaces a lower number with its
own, or drops it if it has already sent a higher one. Only the highest
number can travel all the way round, so a process that receives its own
number is the leader.

Assumptions: The numbers are unique. No process crashes and no message
is lost, but messages may take any time.

What to try:
- Start the election at P3 instead of P1, and count the messages.
- Compare "All start" with "Worst case", which reverses the ring.
- Run "Broken ring" to see how one crash stops the election.

Messages: at most 3n-1 if one process starts, and n(n+1)/2 + n if
several do.

After Ernest Chang and Rosemary Roberts, 1979, as described in
lecture 12 of the University of Illinois's ECE 428. Any processes may
start, and the winner sends an elected message round the ring.
"""

PROCESSES = 3  # or the ids in the order of the ring: [3, 32, 5]
SETTINGS = {
    "descending": False,  # reverses the ring
}
NETWORK = {"delay_ms": 15}
FAULTS = ["delay", "pause", "reordering"]
COUNT_ALL_REQUESTS = True
BREAK = {"forward-all": "Forwards lower numbers as well."}


# --- Algorithm ---


def id_of(name):
    """P32 has the id 32. A name without a number has its position."""
    if name[1:].isdigit():
        return int(name[1:])
    return everybody.index(name) + 1


class Process:
    def start(self):
        self.state = "idle"
        self.leader = None
        self.number = id_of(me)
        if self.number in [id_of(name) for name in others]:
            raise ValueError(f"The id {self.number} is not unique.")

        direction = -1 if settings["descending"] else 1
        position = everybody.index(me) + direction
        self.next = everybody[position % len(everybody)]

    def elect(self):
        """Sends this process's number round the ring if it is idle."""
        if self.state == "idle":
            self._forward(self.number)
            narrate(f"{me} starts an election and sends its id to "
                    f"{self.next}.")
        else:
            mark_failed()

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
            narrate(f"{me}'s own id has come back, so it becomes the "
                    "leader and announces that.", "Leader")
            mark_succeeded("elect")
        elif number > self.number or broken("forward-all"):
            self._forward(number)
            size = "higher" if number > self.number else "lower"
            narrate(f"{me} forwards the {size} id {number}.")
        elif self.state == "idle":
            self._forward(self.number)
            narrate(f"{me} replaces {number} with its own, higher id.")
        else:
            # This process has already sent a higher number.
            print("drops", number)
            narrate(f"{me} drops {number}, which is lower than its own "
                    "id.")

    def on_elected(self, sender, number):
        if self.state != "leader":
            self.state = "follower"
            self.leader = number
            send(self.next, "elected", number=number)
            narrate(f"{me} learns that {number} has won, and passes "
                    "that on.")
            mark_succeeded("elect")


# --- Rules ---


def always_highest_wins(processes):
    """Only the process with the highest number is elected."""
    highest = max(id_of(name) for name in everybody)
    for name, process in processes.items():
        if process.leader not in (None, highest):
            return (f"{name} elects number {process.leader}, "
                    f"not {highest}.")
        if process.state == "leader" and id_of(name) != highest:
            return f"{name} is leader, but {highest} is higher."
    return True


def finally_leader_known(processes):
    """Once an election starts, every process learns the leader."""
    unaware = [name for name, process in processes.items()
               if process.leader is None]
    if requests() and unaware:
        return f"The result never reaches {', '.join(unaware)}."
    return True


def finally_few_messages(processes):
    """An election needs no more messages than its worst case."""
    size = len(everybody)
    starters = {started.process for started in requests()}
    if len(starters) == 1:
        limit = 3 * size - 1
    else:
        limit = size * (size + 1) // 2 + size

    count = message_count()
    if count > limit:
        return f"{count} messages are more than {limit}."
    return True


# --- Views ---


def standing(p):
    if p.state == "leader":
        return "is leading"
    if p.leader is None:
        return "has learned of no leader"
    return f"has learned that {p.leader} won"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_one_starts():
    """P1 starts, and only the highest number completes the ring."""
    first = everybody[0]
    winner = max(everybody, key=id_of)
    lap_ms = 15 * len(everybody)
    sent_ms = 10 + 15 * everybody.index(winner)
    at(10, first, "elect")
    until(sent_ms + 2 * lap_ms + 10)


def scenario_any_order():
    """The ids are in no order, and the highest one still wins."""
    title("Ids in any order")
    configure(processes=[3, 32, 5, 80, 6, 12])
    at(10, "P3", "elect")
    until(245)


def scenario_all_start():
    """All start at once, and lower numbers are dropped after a hop."""
    at(10, everybody, "elect")
    until(110)


def scenario_worst_case():
    """In a descending ring, each number travels as far as P3."""
    configure(descending=True)
    at(10, everybody, "elect")
    until(110)


def scenario_two_leaders():
    """No number is dropped, so both P1 and P3 become leader."""
    switch("forward-all", violates="highest-wins")
    at(10, "P3", "elect")
    at(15, "P1", "elect")
    until(80)


def scenario_broken_ring():
    """P2 crashes, and the election never ends."""
    violates("leader-known")
    at(10, "P3", "elect")
    crash(15, "P2")
    restart(45, "P2")
    settle(55)
    until(60)
