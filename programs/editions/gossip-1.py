"""Gossip with anti-entropy: an update reaches all sites despite faults.

Messages: 2n per cycle.

Alan Demers and others, "Epidemic Algorithms for Replicated Database
Maintenance", 1987.
"""

PROCESSES = 4
SETTINGS = {"cycle_ms": 160}
NETWORK = {"delay_ms": 15}
FAULTS = ["crash", "pause", "partition", "loss", "duplication",
          "delay", "reordering"]
BREAK = {"no-certificate": "Deletes without a death certificate."}
EMPTY = (0, "")  # as in the paper, the database has a single item


class Process:
    def start(self):
        self._keep(*self.disk.get("item", EMPTY))
        # The sites take turns only to keep the diagram readable.
        turn = (everybody.index(me) + 0.5) / len(everybody)
        timer("cycle", turn * settings["cycle_ms"])

    def update(self, value="x"):
        """Changes the value at this site only."""
        t = max(round(now()), self.disk["item"][0] + 1)
        self._keep(t, str(value))
        self.disk["own"] = self.disk["item"]  # for the rules

    def delete(self):
        """Replaces the value with a death certificate."""
        # The certificate spreads like a value and beats old copies.
        self.update("deleted")
        if broken("no-certificate"):
            self._keep(*EMPTY)

    def after_cycle(self):
        """The site compares its copy with a random partner's."""
        self._offer(choose(others), "push")
        timer("cycle", settings["cycle_ms"])

    def on_push(self, sender, t=0, value=""):
        self._offer(sender, "pull")
        self._resolve_difference(t, value)

    def on_pull(self, sender, t=0, value=""):
        self._resolve_difference(t, value)

    def _offer(self, partner, kind):
        t, value = self.disk["item"]
        if t:
            send(partner, kind, t=t, value=value)
        else:
            send(partner, kind)

    def _resolve_difference(self, t, value):
        # The later timestamp wins, and the value breaks a tie.
        if (t, value) > self.disk["item"]:
            self._keep(t, value)

    def _keep(self, t, value):
        self.disk["item"] = (t, value)
        self.state = value


def always_no_resurrection(processes):
    """A value never returns to a site that replaced or deleted it."""
    for name, p in processes.items():
        item, own = p.disk["item"], p.disk.get("own", EMPTY)
        if EMPTY < item < own:
            return (f"{name} has {item[1]} from {item[0]} ms, although "
                    f"it changed the item at {own[0]} ms.")
    return True


def finally_converged(processes):
    """All sites end up with the same value."""
    return len({p.disk["item"] for p in processes.values()}) == 1


def scenario_one_cycle():
    """Each site calls one random partner, and x reaches all of them."""
    at(5, "P1", "update", "x")
    until(175)


def scenario_origin_crashes():
    """P1 tells only one site before it crashes, but x still spreads."""
    scenario_one_cycle()
    crash(55, "P1")


def scenario_partition_heals():
    """Both sides accept an update, and the later one, z, wins."""
    partition(1, ["P1", "P2"])
    at(5, "P1", "update", "x")
    at(10, "P4", "update", "z")
    heal(95)
    seed(7)
    until(219)


def scenario_death_certificate():
    """P1 deletes x, and the certificate replaces the old copies."""
    at(5, "P1", "update", "x")
    at(55, "P1", "delete")
    seed(5)
    until(219)


def scenario_resurrection():
    """P1 simply forgets x, so gossip brings it back."""
    switch("no-certificate", violates="no-resurrection")
    scenario_death_certificate()
    until(98)
