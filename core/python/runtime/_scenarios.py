"""The functions that a `scenario_` function calls. They build the parts of a scenario file."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

FUNCTIONS = (
    "act after_event at configure crash delay duplicate expire heal link lose network partition pause restart resume "
    "points search seed settle step switch title until violates workload"
)
SEARCH_RUNS_MAX = 100_000
STEPS_MAX = 200
STEP_CHARS_MAX = 500


class Scenario:
    """Collects what one scenario function asks for. The simulator validates it."""

    def __init__(self, operations: dict[str, Any], network: dict[str, Any], is_own: bool, on_configure: Any) -> None:
        """`is_own` is false if the operations are those of another file."""
        self.operations, self.is_own, self.on_configure = operations, is_own, on_configure
        self.takes_any_request = any(operation.get("is_catch_all") for operation in operations.values())
        self.file: dict[str, Any] = {"network": dict(network), "acts": []}
        self.lines: list[int] = []
        self.settings: dict[str, Any] = {}
        self.switches: dict[str, str] = {}
        self.steps: list[dict[str, str]] = []
        self.test: dict[str, Any] = {"points": 1, "search_runs": 0, "violated_rules": []}

    def requested_operations(self) -> list[str]:
        actions = [body for act in self.file["acts"] if isinstance(act["act"], dict) for body in act["act"].values()]
        return [str(body["op"]) for body in actions if isinstance(body, dict) and "op" in body]

    def act(self, ms: Any, action: dict[str, Any]) -> None:
        if not isinstance(ms, int | float | dict):
            raise TypeError(f"the first argument is the time in milliseconds, not {ms!r}")
        when = ms if isinstance(ms, dict) else {"at_ms": round(ms, 3)}
        self.file["acts"].append(when | {"act": action})
        self.lines.append(_native.line())

    def after_event(self, number: int) -> dict[str, int]:
        return {"after_event": number}

    def at(self, ms: Any, process: Any, operation: str, /, *values: Any, **named: Any) -> None:
        if self.takes_any_request:
            self.learn(operation, values, named)
        parameters = self.operations[operation]["parameters"] if operation in self.operations else None
        if parameters is not None and len(values) > len(parameters):
            if self.is_own:
                raise TypeError(f"too many arguments for {operation}({', '.join(p['name'] for p in parameters)})")
            # The tested program lacks a parameter. The simulator rejects this one, which fails only this test.
            named[f"argument {len(parameters) + 1}"] = values[len(parameters)]
        args = {parameter["name"]: value for parameter, value in zip(parameters or (), values, strict=False)} | named
        for parameter in parameters or ():
            if parameter["name"] in args:
                parameter["examples"].append(_native.to_json(args[parameter["name"]]))
        for node in as_list(process):
            self.act(ms, {"request": {"node": node, "op": operation, "args": args}})

    def learn(self, name: str, values: tuple[Any, ...], fields: dict[str, Any]) -> None:
        """Adds a local message of anysystem to the guessed operations, so that the page and searches offer it."""
        operation = self.operations.setdefault(name, local_operation(name, []))
        parameters = operation["parameters"]
        if len(values) > len(parameters) and self.is_own:
            raise TypeError(f'at() needs the names of the fields, as in at(10, process, {name!r}, key="a")')
        added = [field for field in fields if all(field != parameter["name"] for parameter in parameters)]
        parameters += [local_parameter(field, False, [fields[field]]) for field in added]

    def workload(self, ms: Any, processes: Any, operation: str, /, count: int, every_ms: float, **args: Any) -> None:
        if self.takes_any_request:
            self.learn(operation, (), args)
        load = {"op": operation, "nodes": as_list(processes), "count": count, "every_ms": every_ms, "args": args}
        self.act(ms, {"workload": load})

    def crash(self, ms: Any, process: str) -> None:
        self.act(ms, {"crash": {"node": process}})

    def restart(self, ms: Any, process: str) -> None:
        self.act(ms, {"restart": {"node": process}})

    def pause(self, ms: Any, process: str) -> None:
        self.act(ms, {"pause": {"node": process}})

    def resume(self, ms: Any, process: str) -> None:
        self.act(ms, {"resume": {"node": process}})

    def partition(self, ms: Any, *groups: Any) -> None:
        if len(groups) == 1 and not any(isinstance(member, str) for member in groups[0]):
            groups = groups[0]
        self.act(ms, {"partition": {"groups": [as_list(group) for group in groups]}})

    def heal(self, ms: Any) -> None:
        self.act(ms, {"heal": {}})

    def settle(self, ms: Any) -> None:
        self.act(ms, {"settle": {}})

    def expire(self, ms: Any, process: str, timer: str) -> None:
        self.act(ms, {"timeout": {"node": process, "timer": timer}})

    def link(self, ms: Any, sender: str, receiver: str, **rule: Any) -> None:
        self.act(ms, {"link": {"from": sender, "to": receiver} | link_rule(rule)})

    def delay(self, ms: Any, sender: str, receiver: str, delay_ms: Any, n: int | None = None) -> None:
        if n is None:
            self.link(ms, sender, receiver, delay_ms=delay_ms)
        else:
            self.act(ms, {"message": {"from": sender, "to": receiver, "n": n, "deliver_in_ms": delay_ms}})

    def lose(self, ms: Any, sender: str, receiver: str, n: int | None = None, until: Any = None) -> None:
        if n is not None:
            self.act(ms, {"message": {"from": sender, "to": receiver, "n": n, "drop": True}})
            return
        self.link(ms, sender, receiver, loss=1)
        if until is not None:
            self.link(until, sender, receiver, loss=self.file["network"].get("loss", 0))

    def duplicate(self, ms: Any, sender: str, receiver: str, n: int) -> None:
        self.act(ms, {"message": {"from": sender, "to": receiver, "n": n, "duplicate": True}})

    def network(self, ms: Any = None, **rule: Any) -> None:
        if ms is None:
            self.file["network"].update(link_rule(rule))
        else:
            self.act(ms, {"network": link_rule(rule)})

    def until(self, ms: float) -> None:
        self.file["until_ms"] = ms

    def seed(self, number: int) -> None:
        self.file["seed"] = number

    def title(self, text: str) -> None:
        self.file["title"] = text

    def configure(self, **settings: Any) -> None:
        self.settings.update(settings)
        self.on_configure(settings)

    def switch(self, name: str, violates: str = "") -> None:
        self.switches[str(name)] = str(violates)
        if violates:
            self.violates(violates)

    def violates(self, rule: str) -> None:
        self.test["violated_rules"].append(str(rule))

    def points(self, number: float) -> None:
        if not isinstance(number, int | float) or not 0 <= number <= 1_000_000:
            raise ValueError(f"points() takes a number from 0 to 1,000,000, not {number!r}")
        self.test["points"] = number + 0

    def search(self, runs: int) -> None:
        if not isinstance(runs, int) or not 0 <= runs <= SEARCH_RUNS_MAX:
            raise ValueError(f"search() takes a number of runs from 0 to {SEARCH_RUNS_MAX:,}, not {runs!r}")
        self.test["search_runs"] = runs + 0

    def step(self, ms: float, text: str, process: str = "") -> None:
        if not isinstance(ms, int | float) or ms < 0 or not isinstance(text, str) or not text.strip():
            raise TypeError('step() takes a time in milliseconds and a sentence, as in step(10, "P1 asks to enter.")')
        if len(text) > STEP_CHARS_MAX or len(self.steps) == STEPS_MAX:
            raise ValueError(f"a scenario can have {STEPS_MAX} steps of up to {STEP_CHARS_MAX} characters")
        self.steps.append({"event": f"{process} at {round(ms, 3)} ms".strip(), "says": " ".join(text.split())})


def local_operation(name: str, parameters: list[dict[str, Any]]) -> dict[str, Any]:
    return {"name": name, "says": f"Sends the local message {name}.", "roles": [], "parameters": parameters}


def local_parameter(name: str, is_optional: bool, guesses: list[Any]) -> dict[str, Any]:
    listed = [_native.to_json(value) for value in guesses]
    return {"name": name, "default": "null" if is_optional else None, "examples": [], "guesses": listed}


def as_list(processes: Any) -> list[Any]:
    return [processes] if isinstance(processes, str | int) else list(processes)


def link_rule(rule: dict[str, Any]) -> dict[str, Any]:
    """Accepts a pair as a uniform delay."""
    is_range = isinstance(rule.get("delay_ms"), list | tuple)
    return rule | {"delay_ms": {"uniform": rule["delay_ms"]}} if is_range else rule


def unavailable(name: str) -> Any:
    """Stands in for a function outside scenarios."""

    def fail(*args: object, **named: object) -> None:
        raise RuntimeError(f"{name}() can only be called in a function whose name starts with scenario_")

    return fail
