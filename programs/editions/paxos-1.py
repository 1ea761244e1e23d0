"""Paxos: processes agree on one value despite crashes and delays.

Messages: 4(n-1) per proposal.

Leslie Lamport, "Paxos Made Simple", 2001.
"""

PROCESSES = 3  # each one is a proposer and an acceptor
NETWORK = {"delay_ms": 15}
FAULTS = ["crash", "pause", "partition", "loss", "duplication",
          "delay", "reordering"]
BREAK = {"own-value": "A proposer ignores the values in promises."}


class Process:
    def start(self):
        self.state = "idle"
        self.disk.setdefault("promised", 0)
        # Paxos needs only the last proposal; the rule reads them all.
        self.disk.setdefault("accepted", [])

    def propose(self, value="x"):
        """Starts a proposal with a higher number than any seen here."""
        if self.state.startswith("chose"):
            return
        # Proposers draw their numbers from disjoint sets.
        self.n = everybody.index(me) + 1
        while self.n <= self.disk["promised"]:
            self.n += len(everybody)
        self.value, self.promises, self.votes = value, {}, set()
        self.state = "phase 1"
        self._send(everybody, "prepare", n=self.n)

    def on_prepare(self, sender, n):
        if n > self.disk["promised"]:
            self.disk["promised"] = n
            if accepted := self.disk["accepted"]:
                self._send([sender], "promise", n=n, last=accepted[-1])
            else:
                self._send([sender], "promise", n=n)

    def on_promise(self, sender, n, last=None):
        if self.state != "phase 1" or n != self.n:
            return
        self.promises[sender] = last
        if len(self.promises) > len(everybody) / 2:
            # The highest-numbered proposal may already be chosen.
            earlier = [p for p in self.promises.values() if p]
            if earlier and not broken("own-value"):
                _, self.value = max(earlier)
            self.state = "phase 2"
            self._send(everybody, "accept", n=n, value=self.value)

    def on_accept(self, sender, n, value):
        if n >= self.disk["promised"]:
            self.disk["promised"] = n
            self.disk["accepted"].append((n, value))
            self._send([sender], "accepted", n=n)
        else:
            print("ignores", n)

    def on_accepted(self, sender, n):  # the proposer is the learner
        if self.state == "phase 2" and n == self.n:
            self.votes.add(sender)
            if len(self.votes) > len(everybody) / 2:
                self.state = f"chose {self.value}"

    def _send(self, names, kind, **fields):
        send([name for name in names if name != me], kind, **fields)
        if me in names:  # needs no message
            getattr(self, f"on_{kind}")(me, **fields)


# There is no liveness rule: two proposers can duel for ever.
def always_one_value(processes, disks):
    """All proposals that a majority accepts have the same value."""
    voters = {}
    for name, disk in disks.items():
        for proposal in disk.get("accepted", []):
            voters.setdefault(proposal, set()).add(name)
    chosen = {value: f"{' and '.join(names)} chose {value}"
              for (_, value), names in voters.items()
              if len(names) > len(disks) / 2}
    if len(chosen) > 1:
        return ", but ".join(chosen.values()) + "."
    return True


def scenario_one_proposer():
    """A majority promises and then accepts, so x is chosen."""
    at(5, "P2", "propose", "x")
    until(85)


def scenario_chosen_value_survives():
    """P3 wants y, but learns of x from P2 and proposes it instead."""
    lose(0, "P1", "P3")
    at(5, "P1", "propose", "x")
    crash(55, "P1")
    at(55, "P3", "propose", "y")
    until(140)


def scenario_duelling_proposers():
    """Each prepare makes P2 ignore the rival's next accept."""
    lose(0, "P1", "P3")
    lose(0, "P3", "P1")
    at(5, "P1", "propose", "x")
    at(25, "P3", "propose", "y")
    at(45, "P1", "propose", "x")
    at(65, "P3", "propose", "y")
    until(94)


def scenario_two_values():
    """P3 insists on y although x is already chosen."""
    switch("own-value", violates="one-value")
    scenario_chosen_value_survives()
