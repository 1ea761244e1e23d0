"""Maekawa: each process asks only a quorum for mutual exclusion.

Problem: Only one process at a time may be in the critical section. A
central server is a bottleneck, and asking every process for permission
takes many messages.

Idea: A process asks only its quorum, and enters when every member has
voted for it with "locked". A voter is locked for one request at a time,
and queues the others. Any two quorums share a voter, so two processes
cannot both enter.

This alone can deadlock, because each of two processes may hold a lock
that the other needs. Requests therefore have numbers, and the lowest
has priority. A voter answers "failed" if a better request is ahead. If
the new request is the best, it sends "inquire" to the holder of its
lock. A holder that has failed elsewhere gives the lock back with
"relinquish".

Assumptions: No process crashes, and links are reliable and FIFO.

What to try:
- Use nine processes. Whom does P1 ask?
- Follow P3's lock in "Inquire and relinquish".
- Compare "Deadlock" with "Three at once".

Messages: 3(K-1) per uncontended entry, for a quorum of K processes.
A square grid has K = 2√n - 1.

After Mamoru Maekawa, 1985, as described in lectures 10 and 11 of
ECE 428, University of Illinois, where "locked" is called "reply".
A quorum, or voting set, is a process's row and column in a grid.
"""

import math

PROCESSES = 4
NETWORK = {"delay_ms": 15, "fifo": True}
FAULTS = ["pause", "delay"]
SETTINGS = {
    "voting_sets": {},  # replaces the grid, as TRIANGLE does below
    "break_deadlocks": True,  # False: no failed, inquire, relinquish
    "initial_clocks": {},  # with {"P2": 33}, P2's first number is 34
    "work_ms": 20,  # the time in the critical section
    "work_ms_by_process": {},  # exceptions, as in {"P2": 50}
}
COUNT_ALL_REQUESTS = True
BREAK = {
    "no-inquire": "Never asks for a lock back.",
    "no-queue": "Locks for several requests at once.",
}
# The smallest voting sets for three processes.
TRIANGLE = {"P1": ["P1", "P2"], "P2": ["P2", "P3"], "P3": ["P3", "P1"]}


def check_settings():
    named = list(settings["voting_sets"].get(me) or [])
    named.extend(settings["voting_sets"])
    named.extend(settings["initial_clocks"])
    named.extend(settings["work_ms_by_process"])
    for name in named:
        if name not in everybody:
            raise ValueError(f"There is no process {name!r}.")


# --- Algorithm ---


def row_and_column():
    """The processes in our row and our column of a square grid."""
    width = math.ceil(math.sqrt(len(everybody)))
    row, column = divmod(everybody.index(me), width)
    row_start = row * width
    same_row = everybody[row_start : row_start + width]
    same_column = everybody[column::width]
    return same_row + same_column


def voting_set():
    if settings["voting_sets"]:  # a process without a set asks all
        members = settings["voting_sets"].get(me) or everybody
    else:
        members = row_and_column()
    return [name for name in everybody if name in members]


class Process:
    def start(self):
        check_settings()
        self.state = "released"
        self.quorum = voting_set()
        self.highest = settings["initial_clocks"].get(me, 0)
        self.entered_at = []  # only for the rules

        self.locked_for = None  # the process that has our vote
        self.queue = []  # all requests, including that of locked_for

    # As a requester, a process collects its quorum's locks.

    def enter(self):
        """Tries to lock every member of this process's quorum."""
        if self.state == "released":
            self.state = "wanted"
            self.locks = []  # the voters that are locked for us
            self.inquiries = []  # the voters that want a lock back
            self.failed = False

            self.highest += 1
            narrate(f"{me} asks its voting set "
                    f"({', '.join(self.quorum)}) with number "
                    f"{self.highest}.")
            self._send(self.quorum, "request", number=self.highest)
        else:
            mark_failed()

    def on_locked(self, sender):
        self.locks.append(sender)
        if len(self.locks) == len(self.quorum):
            self.state = "held"
            mark_succeeded("enter")
            self.entered_at.append(now())
            narrate(f"{me} has all its votes and enters.", "Entry")
            exceptions = settings["work_ms_by_process"]
            work_ms = exceptions.get(me, settings["work_ms"])
            timer("leave", work_ms)

    def on_failed(self, sender):  # an earlier request is ahead
        self.failed = True
        while self.inquiries:
            voter = self.inquiries.pop()
            self.on_inquire(voter)

    def on_inquire(self, sender):
        if self.state == "wanted" and sender in self.locks:
            if self.failed:  # yield, to break a circular wait
                self.locks.remove(sender)
                narrate(f"{me} gives {sender}'s vote back.")
                self._send([sender], "relinquish")
            else:  # we may still win, so answer later
                self.inquiries.append(sender)
                narrate(f"{me} may still win, so it keeps {sender}'s "
                        "vote for now.")

    def after_leave(self):
        self.state = "released"
        narrate(f"{me} leaves and releases its voters.")
        self._send(self.quorum, "release")

    # Every process is also a voter in the quorums that contain it.

    def on_request(self, sender, number):
        self.highest = max(self.highest, number)
        self.queue.append((number, len(sender), sender))
        if settings["break_deadlocks"]:
            # By number, then by id. The length puts P2 before P10.
            self.queue.sort()

        if self.locked_for is None or broken("no-queue"):
            self.locked_for = sender
            narrate(f"{me} votes for {sender}.", "Votes")
            self._send([sender], "locked")
        elif settings["break_deadlocks"]:
            self._fail_or_inquire(sender)
        else:
            narrate(f"{me} has voted for {self.locked_for}, so "
                    f"{sender} must wait.", "Queued")

    def _fail_or_inquire(self, requester):
        """Handles a request that arrives while we are locked."""
        first, second = self._queued()[:2]
        if requester != first:
            narrate(f"{me} tells {requester} that {first} comes first.",
                    "Failed")
            self._send([requester], "failed")
        elif second != self.locked_for:
            # We have already inquired for second. It has now lost its
            # place, and must yield if it is asked to.
            narrate(f"{me} tells {second} that {first} comes first.",
                    "Failed")
            self._send([second], "failed")
        elif not broken("no-inquire"):
            narrate(f"{first} comes first, so {me} asks "
                    f"{self.locked_for} to return its vote.", "Inquiry")
            self._send([self.locked_for], "inquire")
        else:
            narrate(f"{first} comes first, but {me} wrongly leaves its "
                    f"vote with {self.locked_for}.")

    def on_relinquish(self, sender):  # its request stays in the queue
        self._lock_for_first()

    def on_release(self, sender):
        if sender in self._queued():  # unless a crash erased it
            position = self._queued().index(sender)
            del self.queue[position]
        self._lock_for_first()

    def _queued(self):
        return [name for _, _, name in self.queue]

    def _lock_for_first(self):
        if not self.queue:
            self.locked_for = None
            return

        self.locked_for = self._queued()[0]
        if not broken("no-queue"):
            narrate(f"{me} now votes for {self.locked_for}.")
            self._send([self.locked_for], "locked")

    def _send(self, names, kind, **fields):
        """Like send, but a process needs no message to reach itself."""
        receivers = [name for name in names if name != me]
        send(receivers, kind, **fields)

        if me in names:
            handlers = {
                "request": self.on_request,
                "locked": self.on_locked,
                "failed": self.on_failed,
                "inquire": self.on_inquire,
                "relinquish": self.on_relinquish,
                "release": self.on_release,
            }
            handlers[kind](me, **fields)


# --- Rules ---


def assuming_sets_overlap(processes):
    """Any two given voting sets have a process in common."""
    for first, ours in settings["voting_sets"].items():
        for second, theirs in settings["voting_sets"].items():
            if ours and theirs and set(ours).isdisjoint(theirs):
                return f"The sets of {first} and {second} are disjoint."
    return True


def always_one_at_a_time(processes):
    """At most one process is in the critical section."""
    held = [name for name, process in processes.items()
            if process.state == "held"]
    if len(held) > 1:
        return f"{' and '.join(held)} are both inside."
    return True


def finally_no_starvation(processes):
    """Every process that wants to enter eventually does."""
    stuck = []
    for name, process in processes.items():
        ignored = requests(name) and not process.entered_at
        if process.state != "released" or ignored:
            stuck.append(name)
    if stuck:
        return f"The wait never ends for {', '.join(stuck)}."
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
    if p.state == "released":
        return "is idle"
    missing = [voter for voter in p.quorum if voter not in p.locks]
    return f"is waiting for the vote of {listed(missing)}"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_one_entry():
    """In a 2 by 2 grid, P1 locks its row (P2) and its column (P3)."""
    at(5, "P1", "enter")
    until(80)


def scenario_inquire_and_relinquish():
    """P1 and P4 each lock one shared voter, and P4 has to yield."""
    delay(0, "P1", "P3", 45)
    delay(0, "P4", "P2", 55)
    at(5, ["P1", "P4"], "enter")
    delay(70, "P1", "P3", 15)
    until(170)


def scenario_three_at_once():
    """P3 fails at P1 and gives its own lock to P2, so all enter."""
    configure(processes=3, voting_sets=TRIANGLE)
    at(8, everybody, "enter")
    until(140)


def scenario_deadlock():
    """Each process locks itself and waits for the next for ever."""
    configure(processes=3, voting_sets=TRIANGLE)
    switch("no-inquire", violates="no-starvation")
    at(5, everybody, "enter")
    settle(50)
    until(55)


def scenario_two_locks():
    """P2 locks for both P1 and itself, so both enter."""
    configure(processes=3, voting_sets=TRIANGLE)
    switch("no-queue", violates="one-at-a-time")
    at(5, ["P1", "P2"], "enter")
    until(50)
