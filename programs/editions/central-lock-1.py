"""Central lock: a coordinator lets one client at a time into the
critical section.

Messages: 3 per entry.

George Coulouris, Jean Dollimore, Tim Kindberg and Gordon Blair,
"Distributed Systems: Concepts and Design", 2011.
"""

PROCESSES = {"server": 1, "client": 2}
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "delay", "reordering"]
HISTORY = "lock"
BREAK = {"no-queue": "Grants the lock even while it is taken."}


class Server:
    def start(self):
        self.state = None  # only clients want or hold the lock
        self.queue = []  # the holder, then the waiting clients

    def on_request(self, sender):
        self.queue.append(sender)
        # There is no refusal: a client waits until it is first.
        if len(self.queue) == 1 or broken("no-queue"):
            send(sender, "grant")

    def on_release(self, sender):
        if sender not in self.queue:  # a crash erased the queue
            return
        self.queue.remove(sender)
        if self.queue and not broken("no-queue"):
            send(self.queue[0], "grant")


class Client:
    def start(self):
        self.state = "released"

    def acquire(self):
        """Asks the server for the lock."""
        if self.state != "released":
            reply("busy")
            return
        self.state = "wanted"
        send("server", "request")

    def on_grant(self, sender):
        self.state = "held"
        reply("granted")

    def release(self):
        """Returns the lock to the server."""
        if self.state != "held":
            reply("not-held")
            return
        self.state = "released"
        send("server", "release")
        reply("released")


def always_one_at_a_time(processes):
    """At most one client holds the lock."""
    held = [n for n, p in processes.items() if p.state == "held"]
    return len(held) < 2 or f"{' and '.join(held)} hold the lock."


def finally_no_starvation(processes):
    """A client waits only as long as another holds the lock."""
    is_held = any(p.state == "held" for p in processes.values())
    for name, p in processes.items():
        if p.state == "wanted" and not is_held:
            return f"{name} is waiting, but no client has the lock."
    return True


def scenario_one_entry():
    """One entry takes a request, a grant and a release."""
    at(8, "client1", "acquire")
    at(70, "client1", "release")
    until(95)


def scenario_two_clients():
    """The server queues client2 until client1 releases the lock."""
    scenario_one_entry()
    at(42, "client2", "acquire")
    until(120)


def scenario_no_queue():
    """Without the queue, both clients hold the lock at once."""
    switch("no-queue", violates="one-at-a-time")
    at(8, "client1", "acquire")
    at(42, "client2", "acquire")
    until(90)


def scenario_server_crash():
    """The server is a single point of failure: it crashes with
    client2 in its queue, so client2 waits for ever."""
    scenario_two_clients()
    crash(68, "server")
    settle(105)
