"""Sequencer broadcast: one process numbers all messages, so that
every process delivers them in the same order.

Messages: n per broadcast, counting the sequencer in n.

Frans Kaashoek, Andrew Tanenbaum, Susan Flynn Hummel and Henri Bal,
"An Efficient Reliable Broadcast Protocol", 1989.
"""

PROCESSES = ["P1", "sequencer", "P2"]
NETWORK = {"delay_ms": 15}
FAULTS = ["delay", "duplication", "loss", "reordering"]
BREAK = {"no-hold-back": "Delivers messages as they arrive."}


class Process:
    def start(self):
        self.count = 0
        self.held = {}  # early messages, by sequence number
        self.delivered = []  # also the sequencer's history buffer

    def broadcast(self):
        """Asks the sequencer to broadcast a new message."""
        self.count += 1
        self.after_retry(f"{me}#{self.count}")

    def after_retry(self, m):
        """Repeats the request until the message has a number."""
        send("sequencer", "data", m=m)
        timer("retry", 100, m=m)

    def on_data(self, sender, m):  # at the sequencer
        if m in self.delivered:  # a repeated request keeps its number
            self.on_resend(sender, self.delivered.index(m) + 1)
        else:
            number = len(self.delivered) + 1
            send(others, "order", number=number, m=m)
            self.on_order(me, number, m)

    def on_resend(self, sender, number):  # at the sequencer
        m = self.delivered[number - 1]
        send(sender, "order", number=number, m=m)

    def on_order(self, sender, number, m):
        cancel("retry", m=m)
        if m in self.delivered:
            return
        if broken("no-hold-back"):
            number = len(self.delivered) + 1
        self.held[number] = m
        while len(self.delivered) + 1 in self.held:
            m = self.held.pop(len(self.delivered) + 1)
            self.delivered.append(m)
            deliver(m)
        self.state = "holding" if self.held else None
        if self.held:  # only a later message reveals a loss
            timer("gap", 40)
        else:
            cancel("gap")

    def after_gap(self):
        """Asks the sequencer for the first missing message."""
        send("sequencer", "resend", number=len(self.delivered) + 1)
        timer("gap", 100)


def always_total_order(processes):
    """All processes deliver messages in the same order."""
    logs = {name: p.delivered for name, p in processes.items()}
    ahead = max(logs, key=lambda name: len(logs[name]), default=None)
    for name, log in logs.items():
        for a, b in zip(log, logs[ahead]):
            if a != b:
                return f"{name} delivers {a} where {ahead} has {b}."
    return True


def finally_no_gaps(processes):
    """Senders deliver their own messages, and none is held back."""
    for name, p in processes.items():
        own = {f"{name}#{i + 1}" for i in range(p.count)}
        if stuck := own.union(p.held.values()) - set(p.delivered):
            return f"{name} never delivers {min(stuck)}."
    return True


def scenario_one_broadcast():
    """The sequencer numbers P1's message and sends it to all."""
    at(10, "P1", "broadcast")
    until(50)


def scenario_overtaken():
    """P2 holds message 2 back until message 1 arrives."""
    at(10, "P1", "broadcast")
    at(30, "P2", "broadcast")
    delay(26, "sequencer", "P2", 60, n=1)
    until(100)


def scenario_lost_message():
    """P2 notices that message 1 is missing and asks for it."""
    at(10, "P1", "broadcast")
    lose(35, "sequencer", "P2", n=1)
    at(45, "P1", "broadcast")
    until(160)


def scenario_different_orders():
    """P2 ignores the numbers and delivers message 2 first."""
    switch("no-hold-back", violates="total-order")
    scenario_overtaken()
