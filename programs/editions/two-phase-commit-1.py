"""Two-phase commit: all sites commit a transaction, or none does.

Messages: 3(n-1) per transaction.

Jim Gray, "Notes on Data Base Operating Systems", 1978.
"""

PROCESSES = {"coordinator": 1, "site": 2}
NETWORK = {"delay_ms": [12, 18]}
FAULTS = ["crash", "pause", "partition", "loss", "duplication",
          "delay", "reordering"]
BREAK = {"give-up": "A prepared site aborts after a timeout."}


class Process:
    def start(self):
        self.state = self.disk["log"] if self.disk else "working"
        if self.state in ("voting", "prepared"):
            self.after_decision()  # the crash erased the timer

    def _finish(self, decision):
        self.state = self.disk["log"] = decision
        cancel("decision")


class Coordinator(Process):
    def commit(self):
        """Asks the sites to vote on the transaction."""
        if self.state == "working":
            self.state = self.disk["log"] = "voting"
            self.missing = set(others)
            send(others, "prepare")
            timer("decision", 60)

    def on_vote(self, sender, vote):
        if self.state == "voting":
            self.missing.discard(sender)
            if vote == "no" or not self.missing:
                self._decide("abort" if vote == "no" else "commit")

    def after_decision(self):
        self._decide("abort")  # safe: nobody has committed yet

    def _decide(self, decision):
        self._finish(decision)  # from here on, the outcome is fixed
        send(others, decision)

    def on_ask(self, sender):
        if self.state != "voting":
            send(sender, self.state)


class Site(Process):
    def abort(self):
        """Aborts the transaction, unless this site has voted."""
        if self.state == "working":
            self.state = self.disk["log"] = "abort"

    def on_prepare(self, sender):
        if self.state == "working":
            # From here on, the site may not abort by itself.
            self.state = self.disk["log"] = "prepared"
            timer("decision", 60)
        vote = "no" if self.state == "abort" else "yes"
        send(sender, "vote", vote=vote)

    def on_commit(self, sender):
        self._finish("commit")

    def on_abort(self, sender):
        self._finish("abort")

    def after_decision(self):
        if broken("give-up"):
            self._finish("abort")
        else:  # blocked: either outcome is possible
            send("coordinator", "ask")
            timer("decision", 60)


def always_atomic(processes, disks):
    """No process commits if another one aborts."""
    who = {disk.get("log"): name for name, disk in disks.items()}
    if "commit" in who and "abort" in who:
        return f"{who['commit']} committed, but {who['abort']} aborted."
    return True


def finally_decided(processes):
    """Once all faults are repaired, no site stays prepared."""
    return all(p.state != "prepared" for p in processes.values())


def scenario_all_vote_yes():
    """Every site votes yes, so the transaction commits."""
    at(10, "coordinator", "commit")
    until(75)


def scenario_one_votes_no():
    """site2 cannot commit, so site1 must not commit either."""
    at(5, "site2", "abort")
    scenario_all_vote_yes()


def scenario_blocked_by_a_crash():
    """The sites cannot decide until the coordinator restarts."""
    at(10, "coordinator", "commit")
    crash(32, "coordinator")
    restart(115, "coordinator")
    until(155)


def scenario_giving_up():
    """site2 misses the commit and aborts instead of asking."""
    switch("give-up", violates="atomic")
    at(10, "coordinator", "commit")
    lose(30, "coordinator", "site2")
    until(105)
