"""Chord: nodes on a ring use finger tables to find a key's node.

Nodes and keys have positions on a ring. A key belongs to its
successor: the first node at or after it, clockwise. Finger i of node n
is the successor of n + 2^i, so each hop along a finger at least halves
the distance to the node before the key.

A new node only looks up its successor. Periodic stabilization then
corrects the other successors, predecessors and fingers. Unlike in the
paper, a node first probes its fingers, and repairs only stale ones.

Messages: O(log n) per lookup: one for each hop, and one answer.

Ion Stoica and others, "Chord: A Scalable Peer-to-peer Lookup Service
for Internet Applications", 2001, with stabilization but no failures.
As in lecture 21 of Illinois's ECE 428, a node forwards to its farthest
finger up to the key. With before_key, the key itself is excluded.
P16 has id 16 and starts in the ring; new40 is outside until it joins.
"""

PROCESSES = ["P16", "new36", "new40", "P45", "P80", "P112"]
NETWORK = {"delay_ms": 15}
FAULTS = ["pause", "delay", "reordering"]
SETTINGS = {
    "bits": 7,  # the length of an id
    "stabilize_ms": 2000,  # the time between checks of the pointers
    "before_key": False,  # never forward to a finger equal to the key
}
ROUTINE = ["maintenance", "probe", "probe_reply"]
COUNT_ALL_REQUESTS = True
BREAK = {"no-fingers": "Forwards every lookup to the successor."}


# --- Algorithm ---


def id_of(name):
    return int(name.removeprefix("new").removeprefix("P"))


def name_of(node):
    return f"P{node}" if f"P{node}" in everybody else f"new{node}"


def initial_ring():
    return [id_of(name) for name in everybody if name[0] == "P"]


def distance(start, end):
    """The number of positions from start to end, clockwise."""
    return (end - start) % 2 ** settings["bits"]


def between(start, point, end):
    """Is point in (start, end]? Equal ends mean the whole ring."""
    return start == end or distance(point, end) < distance(start, end)


def successor_of(key, ring):
    """The first node at or after the key."""
    return min(ring, key=lambda node: distance(key, node))


def finger_starts(node):
    """The keys node + 1, node + 2, node + 4 and so on."""
    bits = settings["bits"]
    return [(node + 2 ** index) % 2 ** bits for index in range(bits)]


class Process:
    def start(self):
        check_settings()
        self.id = id_of(me)
        self.state = "outside"
        self.predecessor = None
        self.fingers = []  # the first finger is the successor
        self.count = 0  # the lookups that were requested here
        self.pending = {}  # the key and request of each, by number
        self.paths = {}  # for each key, the nodes of its last lookup
        # Only a rule reads these times.
        self.asked = {}  # when each lookup began, by number
        self.began = {}  # when each lookup in paths began, by key
        self.linked = {}  # when each node became our successor
        ring = sorted(initial_ring())
        if self.id in ring:
            self.predecessor = ring[ring.index(self.id) - 1]
            fingers = [successor_of(start, ring)
                       for start in finger_starts(self.id)]
            self._enter_ring(fingers)

    # Lookups

    def lookup(self, key=42):
        """Finds the first node at or after the key."""
        if not self.fingers:
            reply("not in the ring", failed=True)
            return
        if not isinstance(key, int):
            reply("bad key", failed=True)
            return
        key %= 2 ** settings["bits"]
        # The number tells this lookup's answer from older ones.
        self.count += 1
        self.pending[self.count] = (key, request())
        self.asked[self.count] = now()
        narrate(f"{me} looks up key {key}.")
        self.on_find(me, key, [], self.count)

    def on_find(self, sender, key, path, n=1):
        is_ours = self._owns(key, path)
        path = [*path, self.id]
        origin = path[0]
        number = {} if n == 1 else {"n": n}  # keeps the diagram simple
        if not is_ours:
            target = self._next_hop(key)
            send(name_of(target), "find", key=key, path=path, **number)
            narrate(f"{me} forwards the lookup of {key} to "
                    f"{name_of(target)}.")
        elif origin == self.id:
            self.on_found(me, key, path, n)
        else:
            send(name_of(origin), "found", key=key, path=path, **number)
            narrate(f"{me} owns key {key} and tells {name_of(origin)}.",
                    "Owner")

    def _owns(self, key, path):
        """We own the keys after our predecessor, up to our own id."""
        if key == self.id:
            return True
        # A lookup only passes its key on the hop to the key's owner.
        if path and between(path[-1], key, self.id):
            return True
        if self.predecessor is None:
            return False
        return between(self.predecessor, key, self.id)

    def _next_hop(self, key):
        """The farthest finger up to the key, or else the successor."""
        target = self.fingers[0]
        if broken("no-fingers"):
            return target
        for finger in self.fingers:
            is_excluded = settings["before_key"] and finger == key
            if not is_excluded and between(self.id, finger, key):
                target = finger  # later fingers reach farther
        return target

    def on_found(self, sender, key, path, n=1):
        owner = path[-1]
        narrate(f"{me} learns that key {key} belongs to {sender}.")
        starts = finger_starts(self.id)
        if self.state == "waiting":
            # We have looked up our own id, and found our successor.
            self._enter_ring([owner] * settings["bits"])
            send(sender, "notify")
            narrate(f"{me} joins the ring with {sender} as its "
                    "successor.", "Joined")
            mark_succeeded("join")
        elif key in starts[1:]:  # only stabilize changes the successor
            self._set_finger(starts.index(key), owner)
        if n in self.pending:
            _, caller = self.pending.pop(n)
            self.paths[key] = path
            self.began[key] = self.asked.pop(n)
            reply(sender, to=caller)
            measure("hops", len(path) - 1)

    # Joining and stabilization

    def join(self):
        """Asks the first node of the ring for our successor."""
        if self.state == "outside":
            self.state = "waiting"
            contact = name_of(initial_ring()[0])
            send(contact, "find", key=self.id, path=[self.id])
            narrate(f"{me} asks {contact} to find its successor.")
        else:
            mark_failed()

    def stabilize(self):
        """Asks the successor whether a node has joined before it."""
        if self.fingers:
            send(name_of(self.fingers[0]), "get_predecessor")
            narrate(f"{me} asks its successor for that node's "
                    "predecessor.", "Stabilize")
        else:
            mark_failed(request())

    def on_get_predecessor(self, sender):
        send(sender, "predecessor", node=self.predecessor)

    def on_predecessor(self, sender, node):
        if node is not None and between(self.id, node, self.fingers[0]):
            self._set_finger(0, node)
            narrate(f"{me} takes {name_of(node)} as its successor.",
                    "Successor")
        send(name_of(self.fingers[0]), "notify")
        mark_succeeded("stabilize")

    def on_notify(self, sender):
        old = self.predecessor
        closer = old is None or between(old, id_of(sender), self.id)
        if closer and sender != me:
            self.predecessor = id_of(sender)
            narrate(f"{me} takes {sender} as its predecessor.",
                    "Predecessor")

    def after_maintenance(self):
        """Asks each finger for its predecessor, to find stale ones."""
        for finger in dict.fromkeys(self.fingers):
            send(name_of(finger), "probe")
        timer("maintenance", settings["stabilize_ms"])

    def on_probe(self, sender):
        send(sender, "probe_reply", node=self.predecessor)

    def on_probe_reply(self, sender, node):
        starts = finger_starts(self.id)
        for index, finger in enumerate(self.fingers):
            if finger != id_of(sender):
                continue
            start = starts[index]
            if index == 0:
                if node != self.id:
                    self.stabilize()
            elif between(self.id, start, self.fingers[0]):
                self._set_finger(index, self.fingers[0])
            elif node is None or not between(node, start, finger):
                # The finger does not own its key. on_found replaces it.
                self.on_find(me, start, [], n=0)  # nobody waits for it

    def _enter_ring(self, fingers):
        self.fingers = fingers
        self._set_finger(0, fingers[0])  # also draws the band
        timer("maintenance", settings["stabilize_ms"])

    def _set_finger(self, index, node):
        self.fingers[index] = node
        self.linked.setdefault(self.fingers[0], now())
        distinct = dict.fromkeys(self.fingers)  # without repeats
        self.state = "fingers " + " ".join(map(str, distinct))


def check_settings():
    ids = [id_of(name) for name in everybody]
    size = 2 ** settings["bits"]
    if max(ids) >= size or len(set(ids)) < len(ids):
        raise ValueError(f"Ids must differ and be below {size}.")
    if not initial_ring():
        raise ValueError("At least one name must start with P.")
    if not 10 <= settings["stabilize_ms"] <= 2500:
        raise ValueError("stabilize_ms must be from 10 to 2500.")


# --- Rules ---


def always_right_node(processes):
    """No lookup skips a node that was linked in when it began."""
    for name, process in processes.items():
        for key, path in process.paths.items():
            known = [path[-1], *initial_ring()]
            if len(path) > 1:  # the last hop must use its successor
                linked = processes[name_of(path[-2])].linked
                known += [node for node, since in linked.items()
                          if since < process.began[key]]
            node = successor_of(key, known)
            if node != path[-1]:
                return f"{name} finds {path[-1]} for {key}, not {node}."
    return True


def always_halving(processes):
    """Each hop covers over half the way to the key's predecessor."""
    ring = initial_ring()  # new nodes may still have poor fingers
    for process in processes.values():
        for key, path in process.paths.items():
            goal = max(ring, key=lambda node: distance(key, node))
            # The last hop goes from that predecessor to the owner.
            for here, there in zip(path, path[1:-1]):
                hop = distance(here, there)
                if here in ring and 0 < 2 * hop <= distance(here, goal):
                    return f"{here} forwards key {key} only to {there}."
    return True


def finally_ring_is_correct(processes):
    """All joins finish, and all pointers become correct."""
    joined = [id_of(asked.process) for asked in requests()
              if asked.operation == "join"]
    ring = sorted({*initial_ring(), *joined})
    for position, node in enumerate(ring):
        process = processes[name_of(node)]
        right = [successor_of(key, ring) for key in finger_starts(node)]
        if process.fingers != right:
            return f"{node} has fingers {process.fingers}, not {right}."
        if process.predecessor != ring[position - 1]:
            return f"{node} has the predecessor {process.predecessor}."
    return True


def finally_all_answered(processes):
    """Every lookup is answered."""
    for name in processes:
        operations = [asked.operation for asked in requests(name)]
        if len(replies(name)) < operations.count("lookup"):
            return f"A lookup at {name} is never answered."
    return True


# --- Views ---


def waiting_keys(process):
    return [key for key, _ in process.pending.values()]


def latest_lookup(processes, messages):
    """The last message of a lookup that was requested, or None."""
    for message in reversed(messages):
        if message.kind in ("find", "found"):
            key, path = message.fields["key"], message.fields["path"]
            origin = processes.get(name_of(path[0]))
            if origin is None:
                continue
            if key in waiting_keys(origin) or key in origin.paths:
                return message
    return None


@show_ring("Ring")
def ring_view(processes, messages):
    """A key belongs to the first node at or after it, clockwise."""
    nodes = {id_of(name): id_of(name) for name in everybody
             if name not in processes or processes[name].fingers}
    ring = {"size": 2 ** settings["bits"], "nodes": nodes}
    ring["down"] = [id_of(name) for name in everybody
                    if name not in processes]
    message = latest_lookup(processes, messages)
    if message is None:
        pointers = [f"{p.id} → {p.fingers[0]}"
                    for p in processes.values() if p.fingers]
        return ring, f"Successors: {', '.join(pointers)}."

    key, path = message.fields["key"], message.fields["path"]
    if message.kind == "find":
        node, target = path[-1], id_of(message.receiver)
        path = [*path, target]
        sentence = f"{node} forwards the lookup of {key} to {target}."
    else:
        node = path[0]
        sentence = f"{node} looks up {key}. It belongs to {path[-1]}."
    ring["keys"] = {f"key {key}": key}
    ring["path"] = path
    ring["path_label"] = f"find {key}"
    process = processes.get(name_of(node))  # None if it is down
    fingers = set(process.fingers if process else [])
    ring["links"] = [(node, finger) for finger in fingers]
    ring["links_label"] = "Fingers"
    for known in [*path, *fingers]:
        nodes[known] = known  # a restart may have taken it off the ring
    return ring, sentence


@show_table("Finger table")
def finger_table(processes):
    """Finger i of node n is the first node at or after n + 2^i."""
    rows = []
    for process in processes.values():
        row = {"Node n": process.id}
        for index, finger in enumerate(process.fingers):
            row[f"n + {2 ** index}"] = finger
        rows.append(row)
    return rows


def standing(p, processes):
    if p.pending:
        return f"has no answer yet for key {min(waiting_keys(p))}"
    if p.state == "waiting":
        return "is still waiting to join"
    if p.paths:
        return (f"has found key {max(p.paths)} at node "
                f"{p.paths[max(p.paths)][-1]}")
    if not p.fingers:
        return None
    if name_of(p.fingers[0]) not in processes:
        return "has a successor that is down"
    return "is in the ring"


@show_outcome
def outcome(processes):
    return {name: standing(p, processes)
            for name, p in processes.items()}


# --- Scenarios ---


def scenario_lookup():
    """P80 finds the node for key 42 in three hops."""
    configure(processes=[16, 32, 45, 80, 96, 112])
    at(5, "P80", "lookup", key=42)
    until(90)


def scenario_textbook():
    """Node 80 follows fingers around the ring to find key 42."""
    title("A lookup on the ring")
    configure(processes=[16, 32, 45, 80, 96, 112])
    at(5, "P80", "lookup", key=42)
    until(80)


def scenario_join():
    """Node 40 joins, and stabilization links it into the ring."""
    configure(processes=["P32", "new40", "P45"])
    at(5, "new40", "join")
    at(60, "P32", "stabilize")
    until(120)


def scenario_no_fingers():
    """Without fingers, a lookup visits every node on the way."""
    configure(processes=[16, 32, 45, 80, 96, 112])
    switch("no-fingers", violates="halving")
    at(5, "P80", "lookup", key=38)
    until(120)
