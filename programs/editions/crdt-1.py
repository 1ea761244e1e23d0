"""CRDT counter and set: replicas accept updates without coordination
and still converge.

Messages: n-1 per update.

Marc Shapiro, Nuno Preguiça, Carlos Baquero and Marek Zawirski, "A
Comprehensive Study of Convergent and Commutative Replicated Data
Types", 2011.
"""

PROCESSES = 2
NETWORK = {"delay_ms": 15}
FAULTS = ["delay", "duplication", "pause", "reordering"]
BREAK = {"ignore-tags": "Also removes adds that were not observed."}


class Process:
    def start(self):
        self.counts = [0] * len(everybody)  # grow-only counter
        self.pairs = {}  # observed-remove set: tag -> element
        self.added, self.removed = set(), set()  # all tags seen
        self._show()

    def increment(self):
        """Adds one to this replica's entry of the counter."""
        self.counts[everybody.index(me)] += 1
        self._show()
        send(others, "merge", counts=self.counts)

    def on_merge(self, sender, counts):
        # With the maximum, order and duplicates do not matter.
        self.counts = list(map(max, self.counts, counts))
        self._show()

    def add(self, element="x"):
        """Adds an element to the set under a unique tag."""
        tag = f"{me}#{len(self.added) + 1}"
        self.on_add(me, element, tag)
        send(others, "add", element=element, tag=tag)

    def on_add(self, sender, element, tag):
        # Tombstones replace the paper's causal delivery.
        if tag not in self.removed:
            self.pairs[tag] = element
        self.added.add(tag)
        self._show()

    def remove(self, element="x"):
        """Removes the element's tags that this replica has observed."""
        if tags := self._tags(element):
            self.on_remove(me, element, tags)
            send(others, "remove", element=element, tags=tags)

    def on_remove(self, sender, element, tags):
        self.removed.update(tags)
        if broken("ignore-tags"):
            tags = self._tags(element)
        for tag in tags:
            self.pairs.pop(tag, None)
        self._show()

    def _tags(self, element):
        return [tag for tag, e in self.pairs.items() if e == element]

    def _show(self):
        elements = sorted({str(e) for e in self.pairs.values()})
        total = sum(self.counts)
        parts = [f"count {total}"] if total else []
        if self.added:
            parts.append("{" + ", ".join(elements) + "}")
        self.state = ", ".join(parts)


def always_same_value(processes):
    """Replicas that have seen the same updates have the same value."""
    first = {}
    for name, p in processes.items():
        seen = (*p.counts, frozenset(p.added), frozenset(p.removed))
        other, value = first.setdefault(seen, (name, p.state))
        if p.state != value:
            return f"{other} has {value}, but {name} has {p.state}."
    return True


def finally_converged(processes):
    """All replicas end with the same value."""
    return len({p.state for p in processes.values()}) == 1


def scenario_one_increment():
    """P1 increments the counter without waiting for other replicas."""
    at(10, "P1", "increment")
    until(40)


def scenario_concurrent_increments():
    """All three increments count, although the messages cross."""
    at(10, ["P1", "P2"], "increment")
    delay(11, "P1", "P2", 60, n=1)
    at(40, "P1", "increment")
    until(85)


def scenario_add_wins():
    """P1 removes x while P2 adds it again, and both keep x."""
    at(5, "P1", "add", "x")
    at(35, "P1", "remove", "x")
    at(42, "P2", "add", "x")
    until(70)


def scenario_replicas_diverge():
    """Without tags, the same updates leave x at P1 but not at P2."""
    switch("ignore-tags", violates="same-value")
    scenario_add_wins()
