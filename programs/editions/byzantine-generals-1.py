"""Byzantine generals: loyal generals agree although one general lies.

Messages: (n-1)² per order.

Leslie Lamport, Robert Shostak and Marshall Pease, "The Byzantine
Generals Problem", 1982.
"""

# This is OM(1). Try 2 lieutenants: then one traitor is too many.
PROCESSES = {"commander": 1, "lieutenant": 3}
NETWORK = {"delay_ms": [14, 20]}
FAULTS = ["reordering"]  # a missing message must be detectable
BREAK = {"no-relay": "Lieutenants obey without comparing orders."}
OPPOSITE = {"attack": "retreat", "retreat": "attack"}


class Process:
    def start(self):
        self.state = "loyal"
        self.orders = {}  # by sender

    def betray(self):
        """Turns an undecided general into a traitor."""
        if self.state == "loyal":
            self.state = "traitor"

    def _tell_lieutenants(self, order):
        for name in others:
            if name != "commander":
                if self.state == "traitor":  # lies every other time
                    order = OPPOSITE[order]
                send(name, order)

    def _decide(self, order):
        if self.state == "loyal":
            self.state = "attack" if order == "attack" else "retreat"


class Commander(Process):
    def command(self, order="attack"):
        """Gives the order to attack or to retreat, once."""
        if order in OPPOSITE and not self.orders:
            self.orders[me] = order
            self._decide(order)
            self._tell_lieutenants(order)


class Lieutenant(Process):
    def on_attack(self, sender):
        self._receive(sender, "attack")

    def on_retreat(self, sender):
        self._receive(sender, "retreat")

    def _receive(self, sender, order):
        if broken("no-relay"):
            self._decide(order)
            return
        if not self.orders:
            timer("round", 40)
        self.orders[sender] = order
        if sender == "commander":  # OM(0), with me as the commander
            self._tell_lieutenants(order)
        if len(self.orders) == len(others):
            cancel("round")
            self.after_round()

    def after_round(self):  # a missing order counts as retreat
        votes = list(self.orders.values()).count("attack")
        self._decide("attack" if votes > len(others) / 2 else "retreat")


def always_agreement(processes):
    """With at most one traitor, all loyal generals act alike."""
    # The paper's IC1 and, if the commander is loyal, IC2.
    states = [p.state for p in processes.values()]
    who = dict(zip(states, processes))
    if states.count("traitor") <= 1 and set(OPPOSITE) <= set(who):
        return f"{who['attack']} attacks; {who['retreat']} retreats."
    return True


def finally_decided(processes):
    """Every loyal lieutenant that receives an order decides."""
    return all(p.state != "loyal"
               for p in processes.values() if p.orders)


def scenario_all_loyal(order="attack"):
    """The lieutenants relay the order and follow the majority."""
    at(10, "commander", "command", order)
    until(58)


def scenario_lying_lieutenant():
    """lieutenant3 relays a false order and is outvoted."""
    at(4, "lieutenant3", "betray")
    scenario_all_loyal("retreat")


def scenario_lying_commander():
    """The commander's orders differ, but the lieutenants agree."""
    at(4, "commander", "betray")
    scenario_all_loyal()


def scenario_only_three_generals():
    """With lieutenant3 down, one traitor makes lieutenant1 disobey."""
    crash(1, "lieutenant3")
    at(4, "lieutenant2", "betray")
    scenario_all_loyal()
    until(92)


def scenario_blind_obedience():
    """Without relaying, a lying commander splits the army."""
    switch("no-relay", violates="agreement")
    scenario_lying_commander()
    until(40)
