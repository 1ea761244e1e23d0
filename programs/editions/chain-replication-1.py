"""Chain replication: a store stays consistent while servers fail.

Messages: 2 per server for a put, 2 for a get.

Robbert van Renesse and Fred Schneider, "Chain Replication for
Supporting High Throughput and Availability", 2004.
"""

PROCESSES = {"client": 1, "server": 3}
NETWORK = {"delay_ms": 15, "fifo": True}
FAULTS = ["delay", "pause"]  # servers are fail-stop: see halt()
HISTORY = "kv"
BREAK = {"no-resend": "Does not resend updates to a new successor."}


class Client:  # as in the paper, a failure may drop a request
    def start(self):
        self.chain, self.requests = list(others), []

    def put(self, key="x", value="a"):
        """Sends an update to the head."""
        self._submit(self.chain[:1], "put", key=key, value=value)

    def get(self, key="x"):
        """Sends a query to the tail."""
        self._submit(self.chain[-1:], "get", key=key)

    def _submit(self, server, kind, **fields):
        self.requests.append(request())
        send(server, kind, n=len(self.requests), **fields)

    def on_reply(self, sender, n, value="ok"):
        if self.requests[n - 1] is not None:  # a new tail may repeat it
            reply(value, to=self.requests[n - 1])
            self.requests[n - 1] = None

    def on_failed(self, sender):
        self.chain.remove(sender)


class Server:
    def start(self):
        self.state, self.chain = "up", everybody[1:]
        self.hist, self.acked = [], 0  # Sent is hist[acked:]

    def halt(self):
        """Stops this server for good, unless it is the last one."""
        if self.state == "up" and len(self.chain) > 1:
            self.state = "halted"
            send(others, "failed")  # stands in for the paper's master

    def on_put(self, sender, n, key, value):
        is_new = self.state == "up" and (n, key, value) not in self.hist
        if is_new and (sender != "client" or me == self.chain[0]):
            self.hist.append((n, key, value))
            self._forward(n, key, value)

    def _forward(self, n, key, value):
        if me == self.chain[-1]:  # every live server has the update
            send("client", "reply", n=n)
            self.on_ack(me, len(self.hist))
        else:
            successor = self.chain[self.chain.index(me) + 1]
            send(successor, "put", n=n, key=key, value=value)

    def on_ack(self, sender, count):
        if self.state == "up" and (i := self.chain.index(me)) > 0:
            send(self.chain[i - 1], "ack", count=count)
        self.acked = max(self.acked, count)

    def on_get(self, sender, n, key):
        if self.state == "up":
            store = {k: value for _, k, value in self.hist}
            send(sender, "reply", n=n, value=store.get(key))

    def on_failed(self, sender):
        was_next = self.chain.index(sender) == self.chain.index(me) + 1
        self.chain.remove(sender)
        if self.state == "up" and was_next and not broken("no-resend"):
            for update in self.hist[self.acked:]:  # these may be lost
                self._forward(*update)


def always_update_propagation(processes):
    """Each server's history is a prefix of its predecessor's."""
    a = ahead = None
    for b, p in processes.items():
        if b != "client" and p.state == "up":
            hist = [n for n, _, _ in p.hist]
            if a and hist != ahead[:len(hist)]:
                return f"{b} has updates {hist}, but {a} has {ahead}."
            a, ahead = b, hist
    return True


def scenario_put_then_get():
    """An update travels down the chain, and the tail answers."""
    at(5, "client", "put", "x", "a")
    at(85, "client", "get", "x")
    until(125)


def scenario_tail_fails():
    """server2 becomes the tail and completes the update."""
    scenario_put_then_get()
    at(40, "server3", "halt")


def scenario_middle_fails():
    """server1 resends the update that server2 never passed on."""
    at(5, "client", "put", "x", "a")
    at(24, "server2", "halt")
    at(80, "client", "put", "y", "b")
    until(135)


def scenario_gap_in_the_history():
    """server3 gets the second update but never the first."""
    switch("no-resend", violates="update-propagation")
    scenario_middle_fails()
