"""Maekawa: each process asks only a quorum for mutual exclusion.

Messages: 3(K-1) per uncontended entry, with K ≈ √n.

Mamoru Maekawa, "A √N Algorithm for Mutual Exclusion in
Decentralized Systems", 1985.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 15, "fifo": True}
FAULTS = ["pause", "delay"]
BREAK = {"no-inquire": "Never asks for a lock back.",
         "no-queue": "Locks for several requests at once."}
PLANES = {3: [0, 1], 7: [0, 1, 3], 13: [0, 1, 3, 9]}


class Process:
    def start(self):
        self.state = "released"
        # Quorums overlap: lines of a projective plane, or majorities.
        i, n = everybody.index(me), len(everybody)
        offsets = PLANES.get(n, range(n // 2 + 1))
        self.quorum = [everybody[(i + d) % n] for d in offsets]
        self.highest, self.locked_for, self.queue = 0, None, []

    def enter(self):
        """Tries to lock every member of this process's quorum."""
        if self.state == "released":
            self.state = "wanted"
            self.locks, self.inquiries, self.failed = [], [], False
            self._send(self.quorum, "request", number=self.highest + 1)

    def on_request(self, sender, number):
        self.highest = max(self.highest, number)
        self.queue = sorted([*self.queue, (number, sender)])
        if not self.locked_for or broken("no-queue"):
            self.locked_for = sender
            self._send([sender], "locked")
        elif self.queue[0] != (number, sender):
            self._send([sender], "failed")
        elif (overtaken := self.queue[1][1]) != self.locked_for:
            self._send([overtaken], "failed")  # Sanders's fix, 1987
        elif not broken("no-inquire"):
            self._send([self.locked_for], "inquire")

    def on_locked(self, sender):
        self.locks.append(sender)
        if set(self.locks) == set(self.quorum):
            self.state = "held"
            timer("leave", 20)

    def on_failed(self, sender):  # an earlier request is ahead
        self.failed = True
        while self.inquiries:
            self.on_inquire(self.inquiries.pop())

    def on_inquire(self, sender):
        if self.state == "wanted" and sender in self.locks:
            if self.failed:  # yield, to break a circular wait
                self.locks.remove(sender)
                self._send([sender], "relinquish")
            else:  # we may still win, so answer later
                self.inquiries.append(sender)

    def on_relinquish(self, sender):  # lock for the earliest request
        self.locked_for = self.queue[0][1] if self.queue else None
        if self.locked_for and not broken("no-queue"):
            self._send([self.locked_for], "locked")

    def after_leave(self):
        self.state = "released"
        self._send(self.quorum, "release")

    def on_release(self, sender):
        self.queue = [r for r in self.queue if r[1] != sender]
        self.on_relinquish(sender)

    def _send(self, names, kind, **fields):
        send([name for name in names if name != me], kind, **fields)
        if me in names:  # a process needs no message to ask itself
            getattr(self, "on_" + kind)(me, **fields)


def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    held = [n for n, p in processes.items() if p.state == "held"]
    return len(held) < 2 or f"{' and '.join(held)} are both inside."


def finally_no_starvation(processes):
    """Every process that wants to enter eventually does."""
    stuck = [n for n, p in processes.items() if p.state == "wanted"]
    return not stuck or f"The wait never ends for {', '.join(stuck)}."


def scenario_one_entry():
    """P1 locks only its quorum, which is P1 and P2."""
    at(5, "P1", "enter")
    until(80)


def scenario_three_at_once():
    """P3 fails at P1 and gives its own lock to P2, so all enter."""
    at(8, everybody, "enter")
    until(140)


def scenario_deadlock():
    """Each process locks itself and waits for the next for ever."""
    switch("no-inquire", violates="no-starvation")
    at(5, everybody, "enter")
    settle(50)
    until(55)


def scenario_two_locks():
    """P2 locks for both P1 and itself, so both enter."""
    switch("no-queue", violates="one-at-a-time")
    at(5, ["P1", "P2"], "enter")
    until(50)
