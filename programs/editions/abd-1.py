"""ABD quorum register: reads stay atomic while a minority is down.

Messages: 2(n-1) per write, 4(n-1) per read.

Hagit Attiya, Amotz Bar-Noy and Danny Dolev, "Sharing Memory Robustly
in Message-Passing Systems", 1995.
"""

PROCESSES = {"writer": 1, "reader": 2}  # each one keeps a copy
NETWORK = {"delay_ms": 15}
FAULTS = ["crash", "pause", "partition", "loss", "delay", "reordering"]
HISTORY = "register"
BREAK = {"no-write-back": "A read returns without storing its value."}


class Process:
    def start(self):
        self.state, self.request, self.done = "idle", None, []
        self.disk.setdefault("copy", (0, None))  # label and value

    def _communicate(self, kind, **fields):
        self.state, self.fields, self.heard = kind, fields, {me}
        self.after_retry()

    def after_retry(self):
        send(others, self.state, **self.fields)
        timer("retry", 200)

    def _has_majority(self, sender):  # any two majorities overlap
        self.heard.add(sender)
        return len(self.heard) > len(everybody) / 2

    def _store(self):
        copy = (self.label, self.value)
        self.disk["copy"] = max(self.disk["copy"], copy)
        self._communicate("store", label=self.label, value=self.value)

    def on_store(self, sender, label, value):
        self.disk["copy"] = max(self.disk["copy"], (label, value))
        send(sender, "ack", label=label)

    def on_ack(self, sender, label):
        current = self.state == "store" and label == self.label
        if current and self._has_majority(sender):
            self._finish()

    def on_query(self, sender, n):
        send(sender, "copy", n=n, copy=self.disk["copy"])

    def _finish(self):
        cancel("retry")
        self.done = [*self.done[-2:], (self.began, now(), self.label)]
        reply("ok" if me == "writer" else self.value, to=self.request)
        self.state, self.request = f"done: {self.value}", None


class Writer(Process):
    def write(self, value="x"):
        """Stores a value at a majority, unless the writer is busy."""
        if self.request is None:
            self.request, self.began = request(), now()
            self.label, self.value = self.disk["copy"][0] + 1, value
            self._store()


class Reader(Process):
    def read(self):
        """Returns a majority's newest value, unless already reading."""
        if self.request is None:
            self.request, self.began = request(), now()
            self.label, self.value = self.disk["copy"]
            self.disk["reads"] = self.disk.get("reads", 0) + 1
            self._communicate("query", n=self.disk["reads"])

    def on_copy(self, sender, n, copy):
        if self.state == "query" and n == self.disk["reads"]:
            self.label, self.value = max(copy, (self.label, self.value))
            if self._has_majority(sender) and broken("no-write-back"):
                self._finish()
            elif self._has_majority(sender):
                self._store()  # so no later read returns an older value


def always_atomic(processes):
    """No read returns an older value than an earlier operation."""
    done = [(q, *op) for q, p in processes.items() for op in p.done]
    for a, _, ended, new in done:
        for b, began, _, old in done:
            if ended < began and old < new:
                return f"{b} read label {old} after {a} had used {new}."
    return True


def finally_answered(processes):
    """Every operation that has started finishes."""
    return all(p.request is None for p in processes.values())


def scenario_write_then_read():
    """A write takes one round trip, and a read takes two."""
    at(5, "writer", "write", "x")
    at(45, "reader1", "read")
    until(130)


def scenario_unfinished_write():
    """reader1 writes x back, so reader2 sees it without the writer."""
    partition(0, ["writer"])
    at(5, "writer", "write", "x")
    partition(22, ["reader2"])
    at(25, "reader1", "read")
    partition(88, ["writer"])
    at(92, "reader2", "read")
    until(190)


def scenario_new_then_old():
    """reader1 reads x, but later reader2 reads the initial value."""
    switch("no-write-back", violates="atomic")
    scenario_unfinished_write()
