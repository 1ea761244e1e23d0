"""ISIS broadcast: processes agree on a priority for each message, so
that they deliver in the same order without a sequencer.

Problem: Concurrent broadcasts reach different processes in different
orders. Replicas that applied them as they arrive would diverge, so all
must deliver them in one order.

Idea: Each receiver queues a new message and proposes a priority above
all that it has proposed or seen agreed. The sender announces the
highest proposal as the final priority. Queues are sorted with the
lowest priority in front, and a process delivers the front message once
its priority is final. This is safe because a final priority is never
below a proposal: no other message can still move ahead.

Assumptions: No process crashes, and every message arrives exactly once.
Links need not be FIFO.

What to try:
- Watch both queues in "Two at once". Why does a1 wait although it is
  final? "Different orders" shows what happens otherwise.
- Predict the final priority in "Given priorities".
- Run "One crash", where one missing proposal blocks the delivery.

Messages: 3(n-1) per broadcast.

After Kenneth Birman and Thomas Joseph, 1987, as described in lecture 8
of ECE 428. This is ABCAST without crash recovery. The sender proposes
a priority too. The priority 3.2 is the number 3, proposed by P2.
"""

PROCESSES = 2
NETWORK = {"delay_ms": 18}
FAULTS = ["delay", "pause", "reordering"]
# The highest number that each process has proposed or seen agreed
# before the run. With {"P1": 14}, P1 first proposes 15, and others 1.
SETTINGS = {"priorities": {}}
COUNT_ALL_REQUESTS = True
BREAK = {"no-wait": "Skips messages whose priority is not final."}


def check_settings():
    given = settings["priorities"]
    problem = ("priorities must give processes whole numbers, "
               'as in {"P1": 14}.')
    if not isinstance(given, dict):
        raise ValueError(problem)
    for name, number in given.items():
        if name not in everybody or not isinstance(number, int):
            raise ValueError(problem)


# --- Algorithm ---


def message_name(sender, count):
    """P1 sends a1, a2 and so on, and P2 sends b1."""
    letter = chr(ord("a") + everybody.index(sender))
    return f"{letter}{count}"


def rank(priority):
    """The proposer breaks ties. The length puts P9 before P10."""
    number, proposer = priority
    return (number, len(proposer), proposer)


class Process:
    def start(self):
        check_settings()
        self.count = 0  # this process's broadcasts
        # The highest number that was proposed or agreed here.
        self.highest = settings["priorities"].get(me, 0)

        # A priority is a pair (number, proposer).
        self.queue = {}  # the priority of each waiting message
        self.deliverable = set()  # messages with a final priority
        self.proposals = {}  # for this process's own messages
        self.delivered = []

    def broadcast(self):
        """Sends a new message and asks everybody for a priority."""
        self.count += 1
        m = message_name(me, self.count)
        self.proposals[m] = set()
        send(others, "data", m=m)
        narrate(f"{me} broadcasts {m}.")

        number = self._enqueue(m)
        self.on_propose(me, m, number)

    def _enqueue(self, m):
        """Queues a message, and returns the number to propose."""
        self.highest += 1
        self.queue[m] = (self.highest, me)
        narrate(f"{me} queues {m} and proposes priority "
                f"{self.highest}.")
        return self.highest

    def on_data(self, sender, m):
        number = self._enqueue(m)
        send(sender, "propose", m=m, number=number)

    def on_propose(self, sender, m, number):
        self.proposals[m].add((number, sender))
        if len(self.proposals[m]) == len(everybody):
            # With the maximum, m can only move back in each queue.
            number, proposer = max(self.proposals[m], key=rank)
            send(others, "final", m=m, number=number, proposer=proposer)
            narrate(f"{me} has all proposals for {m}, and announces "
                    "the highest.", "Agreement")
            self.on_final(me, m, number, proposer)

    def on_final(self, sender, m, number, proposer):
        # Messages that arrive later must be queued behind m.
        self.highest = max(self.highest, number)
        self.queue[m] = (number, proposer)
        self.deliverable.add(m)
        narrate(f"{me} marks {m} as final with priority {number} from "
                f"{proposer}.")

        self._deliver_from_front()
        self.state = "holding" if self.deliverable else None

    def _deliver_from_front(self):
        in_order = sorted(self.queue, key=lambda m: rank(self.queue[m]))
        for head in in_order:
            if head in self.deliverable:
                del self.queue[head]
                self.deliverable.remove(head)
                self.delivered.append(head)
                deliver(head)
                narrate(f"{me} delivers {head}.")
            elif not broken("no-wait"):
                if self.deliverable:
                    narrate(f"{me} must wait for {head}, which is "
                            "first in its queue but not final.")
                break  # its final priority may still be the lowest
            elif self.deliverable:
                narrate(f"{me} wrongly skips {head}, which is not "
                        "final.")


# --- Rules ---


def broadcast_by(names):
    """The messages that these processes were asked to broadcast."""
    messages = set()
    for name in names:
        for count, _ in enumerate(requests(name), start=1):
            messages.add(message_name(name, count))
    return messages


def was_broadcast(m):
    digits = str(m)[1:]
    count = int(digits) if digits.isdecimal() else 0
    for name in everybody:
        if m == message_name(name, count):
            return 1 <= count <= request_count(name)
    return False


def always_integrity(processes):
    """A process delivers only broadcast messages, and none twice."""
    for name in everybody:
        for m in deliveries(name, new=True):
            if not was_broadcast(m):
                return f"{name} delivers {m}, which nobody broadcast."
            if deliveries(name).count(m) > 1:
                return f"{name} delivers {m} twice."
    return True


def always_total_order(processes):
    """All processes deliver messages in the same order."""
    new_count = len(deliveries(new=True))
    if new_count == 0:
        return True

    logs = {name: deliveries(name) for name in everybody}
    ahead = max(logs, key=lambda name: len(logs[name]))
    for name, log in logs.items():
        # The earlier deliveries have already been compared.
        for index in range(max(0, len(log) - new_count), len(log)):
            m, other = log[index], logs[ahead][index]
            if m != other:
                return f"{name} delivers {m} where {ahead} has {other}."
    return True


def finally_all_delivered(processes):
    """Every process delivers every message that a running process
    broadcast (validity) or that any process delivered (agreement)."""
    expected = broadcast_by(processes) | set(deliveries())
    for name in processes:
        missing = expected - set(deliveries(name))
        if missing:
            return f"{name} never delivers {min(missing)}."
    return True


# --- Views ---


def listed(words):
    """Joins words for a sentence: "a, b and c"."""
    words = list(words)
    if len(words) < 2:
        return "".join(words)
    return ", ".join(words[:-1]) + " and " + words[-1]


def standing(p):
    done = listed(p.delivered) or "nothing"
    if p.queue:
        return (f"has delivered {done}, with {listed(p.queue)} still "
                "queued")
    return f"has delivered {done}"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_one_broadcast():
    """P1 picks the highest proposal. The higher name wins a tie."""
    at(5, "P1", "broadcast")
    until(70)


def two_broadcasts():
    at(2, "P1", "broadcast")
    at(10, "P2", "broadcast")
    until(70)


def scenario_two_at_once():
    """Each process sees its own message first, but the orders agree."""
    two_broadcasts()


def scenario_different_orders():
    """P1 and P2 do not wait, so each delivers its own message first."""
    switch("no-wait", violates="total-order")
    two_broadcasts()


def scenario_given_priorities():
    """The processes start from different numbers, and the highest
    proposal becomes the final priority."""
    configure(processes=3, priorities={"P1": 4, "P2": 2, "P3": 6})
    delay(0, "P3", "P2", 38)
    at(5, "P2", "broadcast")
    until(90)


def scenario_one_crash():
    """P2 crashes before it proposes, so P1's message is never final."""
    violates("all-delivered")
    at(5, "P1", "broadcast")
    crash(15, "P2")
    settle(30)
    until(35)
