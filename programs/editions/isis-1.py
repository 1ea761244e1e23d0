"""ISIS broadcast: processes agree on a priority for each message, so
that they deliver in the same order without a sequencer.

Messages: 3(n-1) per broadcast.

Kenneth Birman and Thomas Joseph, "Reliable Communication in the
Presence of Failures", 1987. This is ABCAST without crash recovery.
"""

PROCESSES = 2
NETWORK = {"delay_ms": 18}
FAULTS = ["delay", "pause", "reordering"]
BREAK = {"no-wait": "Skips messages whose priority is not final."}


class Process:
    def start(self):
        self.count = 0
        self.highest = 0  # of all numbers proposed or agreed here
        # A priority is (number, proposer): the name breaks ties.
        self.queue = {}  # the priority of each waiting message
        self.deliverable = set()  # messages with a final priority
        self.proposals = {}  # for this process's own messages
        self.delivered = []

    def broadcast(self):
        """Sends a new message and asks everybody for a priority."""
        self.count += 1
        letter = chr(ord("a") + everybody.index(me))
        m = f"{letter}{self.count}"  # P1 sends a1, a2 and so on
        self.proposals[m] = []
        send(others, "data", m=m)
        self.on_propose(me, m, self._enqueue(m))

    def _enqueue(self, m):
        self.highest += 1
        self.queue[m] = (self.highest, me)
        return self.highest

    def on_data(self, sender, m):
        send(sender, "propose", m=m, number=self._enqueue(m))

    def on_propose(self, sender, m, number):
        self.proposals[m].append((number, sender))
        if len(self.proposals[m]) == len(everybody):
            # With the maximum, m can only move back in each queue.
            number, proposer = max(self.proposals.pop(m))
            send(others, "final", m=m, number=number, proposer=proposer)
            self.on_final(me, m, number, proposer)

    def on_final(self, sender, m, number, proposer):
        self.highest = max(self.highest, number)
        self.queue[m] = (number, proposer)
        self.deliverable.add(m)
        for head in sorted(self.queue, key=self.queue.get):
            if head in self.deliverable:
                del self.queue[head]
                self.deliverable.remove(head)
                self.delivered.append(head)
                deliver(head)
            elif not broken("no-wait"):
                break  # its final priority may still be the lowest
        self.state = "holding" if self.deliverable else None


def always_total_order(processes):
    """All processes deliver messages in the same order."""
    logs = {name: p.delivered for name, p in processes.items()}
    ahead = max(logs, key=lambda name: len(logs[name]), default=None)
    for name, log in logs.items():
        for a, b in zip(log, logs[ahead]):
            if a != b:
                return f"{name} delivers {a} where {ahead} has {b}."
    return True


def finally_all_delivered(processes):
    """Every process delivers every message."""
    total = sum(p.count for p in processes.values())
    return all(len(p.delivered) == total for p in processes.values())


def scenario_one_broadcast():
    """P1 collects proposals and announces the highest priority."""
    at(5, "P1", "broadcast")
    until(70)


def scenario_two_at_once():
    """Each process sees its own message first, but the orders agree."""
    at(2, "P1", "broadcast")
    at(10, "P2", "broadcast")
    until(70)


def scenario_different_orders():
    """P1 and P2 do not wait, so each delivers its own message first."""
    switch("no-wait", violates="total-order")
    scenario_two_at_once()
