"""Reliable broadcast: all correct processes deliver a message or none
does, even if its sender crashes.

Problem: A broadcast consists of one message for each receiver. If the
sender crashes halfway, some processes get the message and others never
do.

Idea: A process that receives a message for the first time relays it to
all others, and then delivers it to the application. It ignores later
copies. So if any correct process delivers a message, that process has
also sent it to everybody.

Assumptions: Messages between correct processes eventually arrive. Any
number of processes may crash, but none restarts.

What to try:
- Compare "Sender crashes" with "Without relaying".
- Use five processes, and count the messages with and without
  relay_back.
- Run "No order is promised" and "Agreement is not uniform" to see the
  limits of the guarantee.

Messages: n(n-1) per broadcast, or (n-1)² without relay_back.

After Vassos Hadzilacos and Sam Toueg, 1994, as described in the
lectures of ECE 428 (R-multicast) and in Martin Kleppmann's notes
"Distributed Systems" (eager reliable broadcast). A process is correct
if it never crashes. The algorithm promises no order of delivery.
"""

PROCESSES = 3
NETWORK = {"delay_ms": 30}
FAULTS = ["crash-stop", "delay", "duplication", "pause", "reordering"]
SETTINGS = {
    "gap_ms": 8,  # between the copies that a broadcast sends
    "relay_back": True,  # also to the process that the copy came from
}
COUNT_ALL_REQUESTS = True
BREAK = {
    "no-relay": "Delivers a message without relaying it.",
    "deliver-copies": "Delivers every copy of a message.",
}


def check_settings():
    gap = settings["gap_ms"]
    if not isinstance(gap, int | float) or gap < 0:
        raise ValueError("gap_ms must be a number, 0 or more.")


# --- Algorithm ---


class Process:
    def start(self):
        check_settings()
        self.count = 0  # this process's broadcasts
        self.outbox = []  # (receiver, message) of each unsent copy
        self.delivered = []

    def broadcast(self):
        """Broadcasts a message named after its sender and number."""
        self.count += 1
        m = f"{me}#{self.count}"
        narrate(f"{me} broadcasts {m} and delivers it to itself.")
        for peer in others:
            self.outbox.append((peer, m))

        self._deliver(m)
        self.after_send()

    def after_send(self):
        """Sends one copy at a time, so a crash can interrupt it."""
        if self.outbox:
            peer, m = self.outbox.pop(0)
            send(peer, "data", m=m)
            narrate(f"{me} sends {m} to {peer}.", "Broadcast")
        if self.outbox:
            timer("send", settings["gap_ms"])

    def on_data(self, sender, m):
        if m not in self.delivered:
            # The sender may have crashed before it reached everybody.
            if not broken("no-relay"):
                self._relay(sender, m)
            self._deliver(m)
            how = "without" if broken("no-relay") else "after"
            narrate(f"{me} gets {m} from {sender}, and delivers it "
                    f"{how} relaying it.", "Delivery")
        elif broken("deliver-copies"):
            self._deliver(m)
            narrate(f"{me} wrongly delivers {m} again.", "Copies")
        else:
            narrate(f"{me} ignores another copy of {m}.", "Copies")

    def _relay(self, sender, m):
        for peer in others:
            if peer != sender or settings["relay_back"]:
                send(peer, "data", m=m)

    def _deliver(self, m):
        self.delivered.append(m)
        deliver(m)


# --- Rules ---


def broadcast_by(name):
    """The messages that a process was asked to broadcast."""
    count = request_count(name)
    return [f"{name}#{number}" for number in range(1, count + 1)]


def was_broadcast(m):
    sender, _, number = str(m).partition("#")
    if sender not in everybody or not number.isdecimal():
        return False
    return 1 <= int(number) <= request_count(sender)


def always_integrity(processes):
    """A process delivers only broadcast messages, and none twice."""
    for name in everybody:
        for m in deliveries(name, new=True):
            if not was_broadcast(m):
                return f"{name} delivers {m}, which nobody broadcast."
            if deliveries(name).count(m) > 1:
                return f"{name} delivers {m} twice."
    return True


def finally_validity(processes):
    """A correct process delivers the messages that it broadcasts."""
    for name in processes:
        missing = set(broadcast_by(name)) - set(deliveries(name))
        if missing:
            return f"{name} never delivers its own {min(missing)}."
    return True


def finally_agreement(processes):
    """All correct processes deliver the same messages."""
    logs = {name: set(deliveries(name)) for name in processes}
    for name in logs:
        for other in logs:
            missing = logs[name] - logs[other]
            if missing:
                return (f"{name} delivered {min(missing)}, "
                        f"but {other} did not.")
    return True


# --- Views ---


def listed(words):
    """Joins words for a sentence: "a, b and c"."""
    words = list(words)
    if len(words) < 2:
        return "".join(words)
    return ", ".join(words[:-1]) + " and " + words[-1]


def standing(p):
    return f"has delivered {listed(p.delivered) or 'nothing'}"


@show_outcome
def outcome(processes):
    return {name: standing(p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_one_broadcast():
    """Every receiver relays P1's message and delivers it once."""
    at(10, "P1", "broadcast")
    until(8 * len(everybody) + 62)


def crash_after_one_copy():
    at(10, "P1", "broadcast")
    crash(16, "P1")


def scenario_sender_crashes():
    """P1 crashes after one copy, but P2 relays the message to P3."""
    crash_after_one_copy()
    until(108)


def scenario_without_relaying():
    """P1 crashes after one copy, and P3 never gets the message."""
    switch("no-relay", violates="agreement")
    crash_after_one_copy()
    settle(50)
    until(55)


def scenario_delivered_twice():
    """The processes also deliver the relayed copies."""
    switch("deliver-copies", violates="integrity")
    at(10, "P1", "broadcast")
    until(86)


def scenario_no_order():
    """Two processes deliver the same messages in different orders,
    which reliable broadcast allows."""
    title("No order is promised")
    configure(processes=2)
    at(10, "P1", "broadcast")
    at(15, "P2", "broadcast")
    until(82)


def scenario_not_uniform():
    """P1 delivers its message and crashes, and its only copy reaches a
    crashed process. Agreement holds, but uniform agreement does not."""
    title("Agreement is not uniform")
    crash_after_one_copy()
    crash(20, "P2")
    settle(50)
    until(55)
