"""A token makes 10,000 hops."""

NETWORK = {"delay_ms": 0.1}


class Process:
    def start(self):
        self.seen = 0
        self.next = everybody[(everybody.index(me) + 1) % 3]
        if me == "P1":
            send(self.next, "token", hops=1)

    def on_token(self, sender, hops):
        self.seen += 1
        if hops < 10_000:
            send(self.next, "token", hops=hops + 1)


def always_fair(processes):
    return processes["P2"].seen - processes["P1"].seen <= 1
