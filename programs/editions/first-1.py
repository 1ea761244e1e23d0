"""Pass the ball: only one process may have it."""

PROCESSES = 3
FAULTS = ["delay", "loss", "reordering"]
BREAK = {"keep-it": "Keeps the ball after throwing it."}


class Process:
    def start(self):
        self.state = "waiting"
        if me == "P1":
            self.state = "has ball"

    def throw(self, to="P2"):  # a button under Actions
        if self.state == "has ball":
            send(to, "ball")
            # Try it: delete the next two lines.
            if not broken("keep-it"):
                self.state = "waiting"

    def on_ball(self, sender):  # a "ball" arrives
        self.state = "has ball"
        print("thanks,", sender)


def always_one_ball(processes):
    """At most one process has the ball."""
    states = [p.state for p in processes.values()]
    return states.count("has ball") <= 1


def scenario_once_around():
    """The ball goes round. Edit the code to change the run."""
    at(10, "P1", "throw", to="P2")
    at(45, "P2", "throw", to="P3")
    at(80, "P3", "throw", to="P1")
    until(120)


def scenario_two_balls():
    """P1 throws the ball but also keeps it."""
    switch("keep-it", violates="one-ball")
    scenario_once_around()
