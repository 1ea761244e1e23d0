"""Dijkstra–Scholten termination: the process that starts a
computation detects when it has ended everywhere.

Problem: A root sends out tasks, and any task may create more tasks at
other processes. The root must find out when all work has ended. Asking
every process is not enough: all may be idle while a task is still in
transit.

Idea: Every task is answered with a signal. A process's deficit is the
number of signals that it still expects. The sender of the task that
wakes a neutral process becomes its parent, so the processes form a
tree. A process signals its parent, and leaves the tree, only when it
has no work and no deficit. When the same is true of the root, the
computation has ended.

Assumptions: Only the root starts work by itself. No process crashes,
and every message arrives exactly once.

What to try:
- Watch parent and deficit in "Task in transit".
- Run "Done too early", where a process ignores its deficit.
- Turn on the setting scripted, and build your own tree with the
  requests begin, delegate and finish.

Messages: 2m for m tasks, with one signal each.

After Edsger Dijkstra and Carel Scholten, 1980, as described in the
TLA+ specification EWD687a by Leslie Lamport and Markus Kuppe. Here,
every task but the parent's is signalled at once, and the root may
receive tasks too.
"""

PROCESSES = {"root": 1, "P": 2}  # the root is the paper's environment
SETTINGS = {
    "work_ms": 25,  # the time that a task takes
    "scripted": False,  # only delegate and finish drive the work
}
NETWORK = {"delay_ms": 15}
FAULTS = ["delay", "pause", "reordering"]
COUNT_ALL_REQUESTS = True
BREAK = {"signal-early": "Signals its parent despite a deficit."}


def check_settings():
    if settings["work_ms"] < 0:
        raise ValueError("work_ms must not be negative.")


# --- Algorithm ---


class Process:
    """Is active with work, waiting for signals, or neutral."""

    def start(self):
        check_settings()
        self.state = "neutral"
        self.parent = None  # engaged processes form a tree
        self.deficit = 0  # tasks sent minus signals received
        self.has_work = False

    def on_task(self, sender):
        self.disk["tasks"] = self.disk.get("tasks", 0) + 1  # for rules

        if self.parent is None and me != "root":
            self.parent = sender  # its signal comes last
            narrate(f"{me} gets a task and joins the tree as a child "
                    f"of {sender}.")
        else:
            # This process is already in the tree.
            send(sender, "signal")
            narrate(f"{me} gets a task from {sender}. It needs no new "
                    "parent, so it signals at once.")

        self.state = "active"
        self.has_work = True
        if not settings["scripted"]:
            timer("work", settings["work_ms"])

    def after_work(self):
        """The work ends with a task for each later process."""
        position = everybody.index(me)
        later_processes = everybody[position + 1 :]
        self._send_tasks(later_processes)
        self.finish()

    def delegate(self, worker="P1"):
        """Sends a task to a process, if this one is active."""
        if worker not in everybody:
            print("there is no", worker)
            mark_failed()
        elif self.has_work:
            self._send_tasks([worker])
        else:
            mark_failed()

    def finish(self):
        """Ends this process's work."""
        if self.has_work:
            narrate(f"{me} finishes its work.")
            self.has_work = False
            cancel("work")
            self._wait_or_leave()
            mark_succeeded(request())
        else:
            mark_failed(request())

    def _send_tasks(self, workers):
        send(workers, "task")
        self.deficit += len(workers)
        if workers:
            narrate(f"{me} sends a task to {listed(workers)}.")

    def on_signal(self, sender):
        self.deficit -= 1
        narrate(f"{me} gets a signal from {sender}.")
        if not self.deficit:
            mark_succeeded("delegate")
        if self.state == "waiting":
            self._wait_or_leave()

    def _wait_or_leave(self):
        """Leaves the tree, unless signals are still missing."""
        early = broken("signal-early") and me != "root"
        if self.deficit > 0 and not early:
            self.state = "waiting"
            narrate(f"{me} waits with a deficit of {self.deficit}.")
        elif me == "root":
            self.state = "done"
            narrate(f"{me} has no deficit, so it declares termination.",
                    "Termination")
            mark_succeeded("begin")
        else:
            self.state = "neutral"
            narrate(f"{me} signals {self.parent} and leaves the tree, "
                    f"with a deficit of {self.deficit}.")
            send(self.parent, "signal")
            self.parent = None


class Root(Process):
    def begin(self):
        """Starts a computation unless one is running."""
        if self.state not in ("neutral", "done"):
            mark_failed()
            return

        if settings["scripted"]:
            self.state = "active"
            self.has_work = True
            narrate(f"{me} begins to work.")
        else:
            self._send_tasks(others)
            self._wait_or_leave()


# --- Rules ---


def always_really_done(processes, disks):
    """When the root is done, no task is running or in transit."""
    if processes["root"].state != "done":
        return True

    for name, process in processes.items():
        if process.has_work:
            return f"The root is done, but {name} is still active."

    received = sum(disk.get("tasks", 0) for disk in disks.values())
    if message_count("task") > received:
        return "The root is done, but a task is still in transit."
    return True


def has_ended(processes):
    begun = any(asked.operation == "begin" for asked in requests())
    is_busy = any(process.has_work for process in processes.values())
    return begun and not is_busy


def finally_detected(processes):
    """The root detects the end of the computation."""
    if has_ended(processes) and processes["root"].state != "done":
        return "All work has ended, but the root is not done."
    return True


def finally_one_signal_each(processes):
    """In the end, there are as many signals as tasks."""
    tasks = message_count("task")
    signals = message_count("signal")
    if has_ended(processes) and signals != tasks:
        return f"Tasks sent: {tasks}. Signals sent: {signals}."
    return True


# --- Views ---


def listed(words):
    """Joins words for a sentence: "a, b and c"."""
    words = list(words)
    if len(words) < 2:
        return "".join(words)
    return ", ".join(words[:-1]) + " and " + words[-1]


def standing(p):
    if p.state == "done":
        return "has declared termination"
    if p.state == "waiting":
        return f"is waiting with a deficit of {p.deficit}"
    return f"is {p.state}"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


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
    until(165)


def scenario_task_for_the_root():
    """A scripted computation in which P1 sends a task back."""
    configure(scripted=True)
    at(5, "root", "begin")
    at(10, "root", "delegate", "P1")
    at(15, "root", "finish")
    at(35, "P1", "delegate", "P2")
    at(40, "P1", "delegate", "root")
    at(75, ["root", "P1"], "finish")
    at(85, "P2", "finish")
    until(125)


def scenario_done_too_early():
    """P1 signals early, so the root is done before the work ends."""
    switch("signal-early", violates="really-done")
    delay(0, "P1", "P2", 10)
    at(10, "root", "begin")
    until(110)
