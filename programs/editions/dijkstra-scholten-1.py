"""Dijkstra–Scholten termination: the process that starts a
computation detects when it has ended everywhere.

Messages: 2m for m tasks, with one signal each.

Edsger Dijkstra and Carel Scholten, "Termination Detection for
Diffusing Computations", 1980.
"""

PROCESSES = {"root": 1, "P": 2}  # the root is the paper's environment
SETTINGS = {"work_ms": 25}
NETWORK = {"delay_ms": 15}
FAULTS = ["delay", "pause", "reordering"]
BREAK = {"signal-early": "Signals its parent despite a deficit."}


class Process:
    def start(self):
        self.state = "neutral"
        self.parent = None  # engaged processes form a tree
        self.deficit = 0  # tasks sent minus signals received
        self.sent = self.received = 0  # only for the rules

    def on_task(self, sender):
        self.received += 1
        if self.parent is None:
            self.parent = sender  # its signal comes last
        else:
            # The root is already waiting for this process.
            send(sender, "signal")
        self.state = "active"
        timer("work", settings["work_ms"])

    def after_work(self):
        """The work ends with a task for each later process."""
        self._delegate(everybody[everybody.index(me) + 1 :])
        self._wait_or_leave()

    def _delegate(self, workers):
        send(workers, "task")
        self.sent += len(workers)
        self.deficit += len(workers)

    def on_signal(self, sender):
        self.deficit -= 1
        if self.state == "waiting":
            self._wait_or_leave()

    def _wait_or_leave(self):
        early = broken("signal-early") and me != "root"
        if self.deficit > 0 and not early:
            self.state = "waiting"
        elif me == "root":
            self.state = "done"
        else:
            self.state = "neutral"
            send(self.parent, "signal")
            self.parent = None


class Root(Process):
    def begin(self):
        """Starts a computation unless one is running."""
        if self.deficit == 0:
            self.state = "waiting"
            self._delegate(others)


def always_really_done(processes):
    """When the root is done, no task is running or in transit."""
    if processes["root"].state != "done":
        return True
    for name, p in processes.items():
        if p.state == "active":
            return f"The root is done, but {name} is still active."
    if sum(p.sent - p.received for p in processes.values()) > 0:
        return "The root is done, but a task is still in transit."
    return True


def finally_detected(processes):
    """The root detects the end of the computation."""
    return processes["root"].state != "waiting"


def scenario_one_computation():
    """Tasks spread from the root, and signals return to it."""
    at(10, "root", "begin")
    until(55 * len(everybody) - 25)


def scenario_second_task():
    """P2 already has a parent, so it signals P1's task at once."""
    delay(0, "root", "P2", 42)
    at(10, "root", "begin")
    until(115)


def scenario_task_in_transit():
    """No process is active, but the root waits for a slow task."""
    delay(0, "P1", "P2", 50)
    at(10, "root", "begin")
    until(180)


def scenario_done_too_early():
    """P1 signals early, so the root is done before the work ends."""
    switch("signal-early", violates="really-done")
    delay(0, "P1", "P2", 10)
    at(10, "root", "begin")
    until(110)
