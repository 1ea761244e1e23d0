"""Central lock: a coordinator lets one client at a time into the
critical section.

Problem: Several clients use a resource, but only one may use it at a
time. Every client that asks must eventually get its turn.

Idea: A server keeps a queue of requests, and the client at its front
holds the lock. A client sends "request", waits for "grant", and sends
"release" when it has finished. The server then grants the lock to the
next client. Entering takes one round trip, and so does passing the lock
on.

Assumptions: No process crashes, and every message arrives exactly once.
A client that holds the lock eventually releases it.

What to try:
- Run "Order of arrival". Does the first client to ask enter first?
- In "Two clients", crash client1 while it holds the lock.
- Run "Server crash". What would the server have to keep on disk?

Messages: 3 per entry.

The central server algorithm, as described in lectures 9 and 10 of
ECE 428, University of Illinois. The grant is the lectures' token.
"""

PROCESSES = {"server": 1, "client": 2}
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "delay", "reordering"]
HISTORY = "lock"
SETTINGS = {
    "work_ms": 20,  # how long enter() keeps the lock
    "work_ms_by_process": {},  # exceptions, as in {"client2": 50}
}
COUNT_ALL_REQUESTS = True
BREAK = {"no-queue": "Grants the lock even while it is taken."}


def check_settings():
    if me != "server":
        raise ValueError("There must be exactly one server.")
    for name in settings["work_ms_by_process"]:
        if name not in others:
            raise ValueError(f"There is no client {name}.")


# --- Algorithm ---


class Server:
    """Grants the lock in the order in which requests arrive."""

    def start(self):
        check_settings()
        self.state = None  # only clients want or hold the lock
        self.queue = []  # the holder, then the waiting clients
        self.arrivals = []  # (time, client), only for the rules
        if now() > 0:
            narrate(f"{me} has forgotten who holds or wants the lock.")

    def on_request(self, sender):
        self.arrivals.append((now(), sender))
        self.queue.append(sender)

        # There is no refusal: a client waits until it is first.
        if len(self.queue) == 1 or broken("no-queue"):
            send(sender, "grant")
            narrate(f"{me} grants the lock to {sender}.", "Grant")
            if len(self.queue) > 1:
                narrate("That is wrong: the lock is taken.")
        else:
            narrate(f"{me} queues {sender} behind {self.queue[-2]}.",
                    "Queued")

    def on_release(self, sender):
        if sender not in self.queue:  # a crash erased the queue
            narrate(f"{me} ignores a release from {sender}, which is "
                    "not in its queue.")
            return

        self.queue.remove(sender)
        narrate(f"{me} takes the lock back from {sender}.", "Release")
        if self.queue and not broken("no-queue"):
            send(self.queue[0], "grant")
            narrate(f"{me} grants the lock to {self.queue[0]}, the "
                    "next in the queue.", "Grant")


class Client:
    """Goes from released to wanted to held, and back."""

    def start(self):
        self.state = "released"
        self.timed = False  # whether a timer will release the lock
        self.entered_at = []  # only for the rules

    def acquire(self):
        """Asks the server for the lock."""
        if self.state != "released":
            reply("busy", failed=True)
            narrate(f"{me} has already asked for the lock, and does "
                    "not ask again.")
            return

        self.state = "wanted"
        send("server", "request")
        narrate(f"{me} asks for the lock.", "Request")

    def enter(self):
        """Acquires the lock, and releases it after work_ms."""
        if self.state == "released":
            self.timed = True
        self.acquire()

    def on_grant(self, sender):
        self.state = "held"
        self.entered_at.append(now())
        reply("granted")
        narrate(f"{me} now holds the lock.", "Grant")

        if self.timed:
            exceptions = settings["work_ms_by_process"]
            work_ms = exceptions.get(me, settings["work_ms"])
            timer("leave", work_ms)

    def release(self):
        """Returns the lock that acquire() got to the server."""
        if self.state != "held" or self.timed:
            reply("not-held", failed=True)
            return
        self._give_back()
        reply("released")

    def after_leave(self):
        self.timed = False
        self._give_back()

    def _give_back(self):
        self.state = "released"
        send("server", "release")
        narrate(f"{me} releases the lock.", "Release")


# --- Rules ---


def always_one_at_a_time(processes):
    """At most one client holds the lock."""
    held = [name for name, process in processes.items()
            if process.state == "held"]
    if len(held) > 1:
        return f"{' and '.join(held)} hold the lock."
    return True


def finally_no_starvation(processes):
    """A client waits only as long as another holds the lock."""
    states = [process.state for process in processes.values()]
    if "held" in states:
        return True

    for name, process in processes.items():
        waits = len(replies(name)) < len(requests(name))
        if waits or process.state == "wanted":
            return f"{name} is waiting, but no client has the lock."
    return True


def finally_in_order(processes):
    """Clients enter in the order in which their requests arrive."""
    previous = None
    previous_entry = 0
    for arrival, name in processes["server"].arrivals:
        entries = [time for time in processes[name].entered_at
                   if time >= arrival]
        if not entries:  # it is still waiting
            continue

        if entries[0] < previous_entry:
            return f"{name} overtook {previous} in the queue."
        previous = name
        previous_entry = entries[0]
    return True


def finally_few_messages(processes):
    """Each request costs at most one grant and one release."""
    asked = message_count("request")
    if message_count() > 3 * asked:
        return (f"The requests allow {3 * asked} messages,"
                f" but {message_count()} were sent.")
    return True


# --- Views ---


def standing(name, p):
    if name == "server":
        return None
    if p.state == "held":
        return "has the lock"
    if p.state == "wanted":
        return "is still waiting for the lock"
    return "is idle"


@show_outcome
def outcome(processes):
    return {name: standing(name, p) for name, p in processes.items()}


# --- Scenarios ---


def client1_takes_a_turn():
    at(8, "client1", "acquire")
    at(70, "client1", "release")


def scenario_one_entry():
    """One entry takes a request, a grant and a release."""
    client1_takes_a_turn()
    until(95)


def scenario_two_clients():
    """The server queues client2 until client1 releases the lock."""
    client1_takes_a_turn()
    at(42, "client2", "acquire")
    until(120)


def scenario_order_of_arrival():
    """client1 asks first, but client2's request arrives first."""
    delay(0, "client1", "server", 40)
    at(5, "client1", "acquire")
    at(15, "client2", "enter")
    until(110)


def scenario_no_queue():
    """Without the queue, both clients hold the lock at once."""
    switch("no-queue", violates="one-at-a-time")
    at(8, "client1", "acquire")
    at(42, "client2", "acquire")
    until(90)


def scenario_server_crash():
    """The server is a single point of failure: it crashes with
    client2 in its queue, so client2 waits for ever."""
    violates("no-starvation")
    client1_takes_a_turn()
    at(42, "client2", "acquire")
    crash(68, "server")
    settle(105)
    until(120)
