"""Three-phase commit: sites decide even if the coordinator crashes.

Messages: 5(n-1) per transaction.

Dale Skeen, "Nonblocking Commit Protocols", 1981.
"""

PROCESSES = 3
NETWORK = {"delay_ms": [16, 20], "fifo": True}
FAULTS = ["crash"]  # a timeout must mean that a site has crashed
BREAK = {"recover-alone": "A restarted site decides from its log."}
# What a coordinator decides once all live sites share its state.
OUTCOME = {"wait": "abort", "prepared": "commit"}


class Process:
    def start(self):
        self.state = self.disk["log"] if self.disk else "initial"
        if self.state in OUTCOME and broken("recover-alone"):
            self.on_do(me, OUTCOME[self.state])
        elif self.state in OUTCOME:  # the others may have decided
            self.state, self.missing = "recovering", set(others)
            self.after_ask()

    def commit(self):
        """Starts the vote, if this is the coordinator P1."""
        if me == "P1" and self.state == "initial":
            self.state = self.disk["log"] = "wait"
            self._phase("xact")

    def _phase(self, kind, **fields):
        self.missing = set(others)
        send(others, kind, **fields)
        timer("phase", 45)  # a missing vote counts as no

    def on_xact(self, sender):
        if self.state == "initial":
            self.state = self.disk["log"] = "wait"
            send(sender, "yes")
            timer("backup", 110 * everybody.index(me))  # one at a time

    def on_yes(self, sender):
        if self.state == "wait" and self._is_last(sender):
            self.state = self.disk["log"] = "prepared"
            self._phase("move", to="prepared")

    def on_move(self, sender, to):
        if self.state in OUTCOME:
            self.state = self.disk["log"] = to
            send(sender, "ack")

    def on_ack(self, sender):
        if self.state in OUTCOME and self._is_last(sender):
            self.after_phase()

    def after_phase(self):
        self.on_do(me, OUTCOME[self.state])
        send(others, "do", outcome=self.state)

    def on_do(self, sender, outcome):
        self.state = self.disk["log"] = outcome
        for name in ("phase", "backup", "ask"):
            cancel(name)

    def after_backup(self):  # this site takes over as coordinator
        self._phase("move", to=self.state)

    def after_ask(self):
        send(others, "ask")
        timer("ask", 100)

    def on_ask(self, sender):
        all_lost = self.state == "recovering" and self._is_last(sender)
        if all_lost or self.state == "initial":  # nobody committed
            self.on_do(me, "abort")
        if self.state in ("commit", "abort"):
            send(sender, "do", outcome=self.state)

    def _is_last(self, sender):
        self.missing.discard(sender)
        return not self.missing


def always_atomic(processes, disks):
    """No site commits if another one aborts."""
    who = {disk.get("log"): name for name, disk in disks.items()}
    if "commit" in who and "abort" in who:
        return f"{who['commit']} committed, but {who['abort']} aborted."
    return True


def finally_decided(processes, disks):
    """Every site that has voted commits or aborts."""
    return all(d.get("log") not in OUTCOME for d in disks.values())


def scenario_all_vote_yes(end=125):
    """The sites vote, become prepared and commit."""
    at(10, "P1", "commit")
    until(end)


def scenario_coordinator_crashes():
    """P2 takes over and commits where two-phase commit would block."""
    scenario_all_vote_yes(end=235)
    crash(55, "P1")


def scenario_broken_by_a_partition():
    """P2 is isolated and aborts, while P1 and P3 commit."""
    scenario_all_vote_yes(end=215)
    partition(52, ["P2"])


def scenario_recovering_alone():
    """P3 restarts and aborts without asking, but the others commit."""
    switch("recover-alone", violates="atomic")
    scenario_all_vote_yes(end=135)
    crash(50, "P3")
    restart(75, "P3")
