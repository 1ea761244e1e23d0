"""Tests for the assignment "A distributed lock". They look only at requests and deliveries."""

PROCESSES = 4
NETWORK = {"delay_ms": [5, 20]}
FAULTS = ["delay", "reordering"]
SETTINGS = {"calm": False}  # true in a scenario in which no message takes more than 20 ms

DEADLINE_MS = 500
OVERTAKES_MAX = 3


def calls(name):
    """The calls of acquire() and release() that a process must not ignore. They alternate."""
    acquires, releases = [], []
    for request in requests(name):
        if len(acquires) == len(releases):
            if request.operation == "acquire":
                acquires.append(request)
        elif request.operation == "release" and len(request.delivered) >= len(acquires):
            releases.append(request)
    return acquires, releases


def holders():
    return [name for name in everybody if len(deliveries(name)) > len(calls(name)[1])]


def waiting():
    """The time since which each waiting process has waited."""
    asked = {name: calls(name)[0] for name in everybody}
    return {name: asked[name][-1].time for name in everybody if len(asked[name]) > len(deliveries(name))}


def always_granted_on_request(processes):
    """A process delivers "granted" once for each time that it asks for the lock, and nothing else."""
    for name in everybody:
        delivered = deliveries(name)
        for value in delivered:
            if value != "granted":
                return f"{name} delivers {value!r}, but it may only deliver 'granted'."
        if delivered and len(delivered) > len(calls(name)[0]):
            return f"{name} delivers 'granted', although it is not waiting for the lock."
    return True


def always_one_holder(processes):
    """At most one process holds the lock."""
    names = holders()
    return len(names) < 2 or f"{names[0]} and {names[1]} both hold the lock."


def always_prompt(processes):
    """On a calm network, a free lock goes to a waiting process within 500 ms."""
    if not settings["calm"] or holders():
        return True
    freed = max((release.time for name in everybody for release in calls(name)[1]), default=0)
    for name, since in waiting().items():
        if now() > max(since, freed) + DEADLINE_MS:
            return f"{name} is still waiting, although the lock has been free for over {DEADLINE_MS} ms."
    return True


def always_fair(processes):
    """On a calm network, no process overtakes a waiting process more than three times."""
    if settings["calm"]:
        waiters = waiting()
        for other in holders():
            granted = calls(other)[0][: len(deliveries(other))]
            for name, since in waiters.items():
                overtakes = sum(request.time > since for request in granted)
                if overtakes > OVERTAKES_MAX:
                    return f"While {name} waits, {other} asks for the lock and gets it {overtakes} times."
    return True


def finally_no_deadlock(processes):
    """A process waits only while another one holds the lock."""
    names = list(waiting())
    return not names or bool(holders()) or f"{names[0]} waits for ever, although nobody holds the lock."


def take_turns(ms, names, every_ms=150):
    """Releases the lock once for each of the processes. The tests cannot know which of them holds it."""
    for turn in range(len(names)):
        at(ms + turn * every_ms, names, "release")


def delay_links_from(ms, sender, delay_ms):
    for receiver in everybody:
        if receiver != sender:
            delay(ms, sender, receiver, delay_ms)


def scenario_one_after_the_other():
    """The lock is free whenever a process asks for it, and must be granted within 500 ms."""
    points(1)
    configure(calm=True)
    for turn, name in enumerate(["P2", "P2", "P4", "P1", "P3"]):
        at(10 + 700 * turn, name, "acquire")
        at(610 + 700 * turn, name, "release")


def scenario_long_hold():
    """P3 holds the lock for 20 s. The others wait, and some make calls that must be ignored."""
    points(2)
    search(10)
    at(10, "P3", "acquire")
    at(600, ["P1", "P4"], "acquire")
    at(700, ["P1", "P3"], "acquire")
    at(800, ["P2", "P4"], "release")
    take_turns(20_000, ["P1", "P3", "P4"])


def scenario_all_at_once():
    """All processes ask for the lock at the same time, twice."""
    points(2)
    search(20)
    for ms in [10, 1000]:
        at(ms, everybody, "acquire")
        take_turns(ms + 150, everybody)


def scenario_slow_requests():
    """One process asks first, but its messages are slow, and its later messages overtake them."""
    points(1)
    search(10)
    for ms, slow, fast in [(0, "P1", "P4"), (1200, "P3", "P2")]:
        delay_links_from(ms, slow, 300)
        at(ms + 10, slow, "acquire")
        delay_links_from(ms + 15, slow, 10)
        at(ms + 20, fast, "acquire")
        take_turns(ms + 600, [slow, fast], every_ms=300)


def scenario_slow_release():
    """A process releases the lock and asks again, and the new request overtakes the release."""
    points(1)
    search(10)
    for ms, holder, other in [(0, "P2", "P3"), (1500, "P4", "P1")]:
        at(ms + 10, holder, "acquire")
        at(ms + 150, other, "acquire")
        delay_links_from(ms + 290, holder, 200)
        at(ms + 300, holder, "release")
        delay_links_from(ms + 310, holder, 10)
        at(ms + 320, holder, "acquire")
        take_turns(ms + 800, [holder, other], every_ms=300)


def scenario_old_messages():
    """Messages from one turn arrive several turns later, if the lock can move on without them."""
    points(1)
    search(10)
    # The old messages arrive before the receiver asks for the lock, and then while it holds the lock.
    for ms, sender, receiver, third, asks_at in [(0, "P3", "P4", "P1", 1300), (2500, "P2", "P1", "P4", 400)]:
        delay(ms, sender, receiver, 1000)
        at(ms + 10, sender, "acquire")
        at(ms + 150, sender, "release")
        delay(ms + 200, sender, receiver, 10)
        at(ms + 210, third, "acquire")
        at(ms + 350, third, "release")
        at(ms + asks_at, receiver, "acquire")
        at(ms + asks_at + 150, sender, "acquire")
        take_turns(ms + 1600, [sender, receiver, third])


def scenario_many_turns():
    """Two processes compete five times, so a message that is left over from one turn can arrive in another."""
    points(1)
    search(20)
    for turn in range(5):
        first, second = ("P3", "P2") if turn % 2 else ("P2", "P3")
        at(10 + 500 * turn, first, "acquire")
        at(90 + 500 * turn, second, "acquire")
        take_turns(250 + 500 * turn, ["P2", "P3"])


def scenario_no_starvation():
    """Every process asks again as soon as it has released the lock."""
    points(1)
    configure(calm=True)
    for turn in range(12):
        at(10 + 150 * turn, everybody, "acquire")
        at(150 + 150 * turn, everybody, "release")
