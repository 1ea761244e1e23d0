"""Chandy–Lamport snapshot: records a consistent global state
without stopping the system.

Messages: n(n-1) markers per snapshot.

K. Mani Chandy and Leslie Lamport, "Distributed Snapshots:
Determining Global States of Distributed Systems", 1985.
"""

PROCESSES = 2
NETWORK = {"delay_ms": 20, "fifo": True}
FAULTS = ["pause", "delay"]
SETTINGS = {"balance": 100}
BREAK = {"no-channels": "Does not record the money in transit."}


class Process:
    def start(self):
        self.balance = settings["balance"]
        self.recorded = None  # the balance in the snapshot
        self.channels = {name: [] for name in others}
        self.missing = list(others)  # markers yet to arrive

    def pay(self, to="P2", amount=10):
        """Transfers money to another process."""
        if to in others and 0 < amount <= self.balance:
            self.balance -= amount
            send(to, "money", amount=amount)

    def snapshot(self):
        """Starts the snapshot, of which each run has only one."""
        if self.recorded is None:
            self.recorded = self.balance
            self.state = f"saved {self.balance}"
            # Marker-sending rule: on a FIFO channel, the marker
            # separates messages sent before and after recording.
            send(others, "marker")

    def on_marker(self, sender):
        # Marker-receiving rule: record at the first marker, before
        # money that was sent after the sender recorded can arrive.
        self.snapshot()
        self.missing.remove(sender)

    def on_money(self, sender, amount):
        self.balance += amount
        recording = self.recorded is not None and sender in self.missing
        if recording and not broken("no-channels"):
            # Neither recorded balance includes this money.
            self.channels[sender].append(amount)
            self.state += f"+{amount}"


def always_money_is_conserved(processes):
    """A complete snapshot contains all the money exactly once."""
    done = [p for p in processes.values() if not p.missing]
    if len(done) < len(everybody):
        return True
    transit = sum(sum(c) for p in done for c in p.channels.values())
    total = transit + sum(p.recorded for p in done)
    expected = len(everybody) * settings["balance"]
    parts = [f"{p.recorded} at {n}" for n, p in processes.items()]
    return total == expected or (
        f"The snapshot has {total} instead of {expected}: "
        f"{', '.join(parts)} and {transit} in transit.")


def finally_snapshot_completes(processes):
    """Once a snapshot has started, every process completes it."""
    started = any(p.recorded is not None for p in processes.values())
    for name, p in processes.items():
        if started and p.missing:
            return f"{name} has no marker from {p.missing[0]}."
    return True


def scenario_one_snapshot():
    """P1 starts a snapshot, and one marker crosses each channel."""
    at(5, "P1", "snapshot")
    until(55)


def scenario_money_in_transit():
    """P2's payment crosses P1's marker, so P1 records it as the
    state of the channel."""
    scenario_one_snapshot()
    at(8, "P2", "pay", to="P1", amount=10)


def scenario_balances_only():
    """The snapshot has only balances and misses P2's payment."""
    switch("no-channels", violates="money-is-conserved")
    scenario_money_in_transit()


def scenario_overtaken_marker():
    """Without FIFO channels, P1's payment overtakes its marker and
    is counted twice."""
    network(fifo=False)
    at(5, "P1", "snapshot")
    delay(6, "P1", "P2", 64, n=1)
    at(15, "P1", "pay", to="P2", amount=10)
    until(105)
