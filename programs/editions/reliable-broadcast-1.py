"""Reliable broadcast: all correct processes deliver a message or none
does, even if its sender crashes.

Messages: n(n-1) per broadcast.

Vassos Hadzilacos and Sam Toueg, "A Modular Approach to Fault-Tolerant
Broadcasts and Related Problems", 1994.
"""

PROCESSES = 3
NETWORK = {"delay_ms": [14, 20]}
FAULTS = ["crash", "delay", "pause", "reordering"]
BREAK = {
    "no-relay": "Delivers a message without relaying it.",
    "deliver-copies": "Delivers every copy of a message.",
}


class Process:
    def start(self):
        # A process is correct if it never crashes. Crashes are final
        # in the paper, so a restarted process takes no further part.
        self.correct = "started" not in self.disk
        self.disk["started"] = True
        self.count = 0
        self.outbox = []
        self.delivered = []

    def broadcast(self):
        """Broadcasts a message named after its sender and number."""
        if self.correct:
            self.count += 1
            m = f"{me}#{self.count}"
            self.outbox += [(peer, m) for peer in others]
            self._deliver(m)
            self.after_send()

    def after_send(self):
        """Sends one copy at a time, so a crash can interrupt it."""
        if self.outbox:
            peer, m = self.outbox.pop(0)
            send(peer, "data", m=m)
        if self.outbox:
            timer("send", 8)

    def on_data(self, sender, m):
        if not self.correct:
            return
        if m not in self.delivered:
            # The sender may have crashed before it reached everybody.
            if not broken("no-relay"):
                send(others, "data", m=m)
            self._deliver(m)
        elif broken("deliver-copies"):
            self._deliver(m)

    def _deliver(self, m):
        self.delivered.append(m)
        deliver(m)


def always_integrity(processes):
    """No process delivers a message twice."""
    for name, p in processes.items():
        if p.delivered and p.delivered[-1] in p.delivered[:-1]:
            return f"{name} delivers {p.delivered[-1]} twice."
    return True


def finally_agreement(processes):
    """All correct processes deliver the same messages."""
    logs = {n: p.delivered for n, p in processes.items() if p.correct}
    for a in logs:
        for b in logs:
            if missing := set(logs[a]) - set(logs[b]):
                return f"{a} delivered {min(missing)}, but {b} did not."
    return True


def scenario_one_broadcast():
    """Every receiver relays P1's message and delivers it once."""
    at(10, "P1", "broadcast")
    until(8 * len(everybody) + 38)


def scenario_sender_crashes():
    """P1 crashes after one copy, but P2 relays the message to P3."""
    at(10, "P1", "broadcast")
    crash(16, "P1")
    until(70)


def scenario_without_relaying():
    """P1 crashes after one copy, and P3 never gets the message."""
    switch("no-relay", violates="agreement")
    scenario_sender_crashes()
    settle(50)


def scenario_delivered_twice():
    """The processes also deliver the relayed copies."""
    switch("deliver-copies", violates="integrity")
    scenario_one_broadcast()
