"""Runs programs that were written for anysystem or dslab-mp."""

import _native
from _anysystem_processes import constructor_parameters, guess_processes, one_per_class
from _anysystem_source import Source, example_values, local_messages
from _errors import at_line
from _scenarios import local_operation, local_parameter
from anysystem import Context, Message, as_json

TYPE_CHECKING = False  # Importing `typing` or `re` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

SIGNATURES = {
    "on_start": ("self", "ctx"),
    "on_local_message": ("self", "msg", "ctx"),
    "on_message": ("self", "msg", "sender", "ctx"),
    "on_timer": ("self", "timer_name", "ctx"),
}
HAS_VARARGS = 4
# How long a run with timers lasts after the last action, unless a timer would expire more often than the limit.
USUAL_SECONDS, EXPIRIES_MAX = 30, 500
SECONDS_MAX = 3600


class AnysystemAdapter:
    """The processes of such a program, and the mapping of inputs to its three handlers."""

    def __init__(self, source: str, classes: list[type], processes: Any, names: dict[str, Any]) -> None:
        self.source, self.names = source, names
        self.classes = {kind.__name__: kind for kind in classes}
        if processes == "one-per-class":
            processes = one_per_class(classes)
        self.processes = guess_processes(classes) if processes is None else processes
        if not isinstance(self.processes, list) or not all(map(is_process, self.processes)):
            raise ValueError('setup.processes must be a list such as [{"name": "a", "class": "Node", "args": ["a"]}]')
        for process in self.processes:
            if process["class"] not in self.classes:
                known = ", ".join(self.classes)
                raise NameError(f"setup.processes names the class {process['class']!r}, but the program has {known}")
        self.members = [(p["name"], p["class"], self.classes[p["class"]]) for p in self.processes]
        self.length_ms = 1000
        self.is_patched = getattr(Message.__init__, "__module__", "") != "anysystem" or "__init__" in vars(Context)

    def start(self, process: Any, node: int) -> None:
        args = as_json(self.processes[node].get("args", []))
        count = process.__init__.__code__.co_argcount - 1 if hasattr(process.__init__, "__code__") else 0
        keyword_only = [parameter["name"] for parameter in constructor_parameters(type(process))][count:]
        named = dict(zip(keyword_only, args[count:], strict=False))
        process.__init__(*args[: len(args) - len(named)], **named)
        checked_handler(process, "on_start")(Context())

    def bind(self, process: Any, prefix: str, name: str, sender: str | None, data: Any) -> tuple[Any, ...]:
        """The method for an input, followed by its arguments."""
        if prefix == "on_":
            return checked_handler(process, "on_message"), Message(name, data), sender, Context()
        if prefix == "after_":
            return checked_handler(process, "on_timer"), name, Context()
        if name == "local" and "type" in data:
            name, value = data.pop("type"), data.pop("data", None)
            data = data if value is None else value | data if isinstance(value, dict) else value
        return checked_handler(process, "on_local_message"), Message(name, data), Context()

    def quoted_arguments(self, function: str) -> list[str]:
        """The names in quotes that follow `function(` in the source."""
        names = []
        for rest in self.source.replace("set_timer_once(", "set_timer(").split(f"{function}(")[1:]:
            parts = rest.lstrip().replace("'", '"').split('"', 2)
            if len(parts) == 3 and not parts[0] and parts[1].replace("-", "a").replace("_", "a").isalnum():
                names.append(parts[1])
        return list(dict.fromkeys(names))

    def interface(self) -> tuple[dict[str, Any], list[str], dict[str, str]]:
        """One operation for each type of local message that the source shows, and `local` for any other."""
        try:
            source = Source(self.source, self.names)
            self.length_ms = length_ms(source.delays())
            operations = self.guess_operations(source)
        except Exception:  # A program must run even if its source defeats the guesses, as by deep nesting.
            operations = {}
        first = next(iter(operations.values()), local_operation("MESSAGE", []))
        data = ",".join(f"{_native.to_json(field['name'])}:{field['guesses'][0]}" for field in first["parameters"])
        parameters = [local_parameter("type", False, [first["name"]]), local_parameter("data", False, [])]
        parameters[1]["guesses"] = ["{" + data + "}"]
        operations["local"] = local_operation("local", parameters)
        operations["local"].update(says="Sends any local message.", is_catch_all=True)
        timers = dict.fromkeys(self.quoted_arguments("set_timer"), "")
        return operations, self.quoted_arguments("Message"), timers

    def guess_operations(self, source: Source) -> dict[str, Any]:
        operations: dict[str, Any] = {}
        uses, names = source.uses(), [name for name, _, _ in self.members]
        classes = {role: kind for _, role, kind in self.members}
        for role, kind in classes.items():
            for name, fields in local_messages(source, kind, list(classes.values())).items():
                operation = operations.setdefault(name, local_operation(name, []))
                operation["roles"].append(role)
                known = [field["name"] for field in operation["parameters"]]
                for field in (field for field in fields if field not in known):
                    values = example_values(field, uses.get(field), names)
                    operation["parameters"].append(local_parameter(field, fields[field], values))
        operations.pop("local", None)
        return operations

    def next_step(self, operations: dict[str, Any]) -> str:
        """What to do with a file without scenarios."""
        operation = next((known for known in operations.values() if known["name"] != "local"), None)
        operation = operation or local_operation("MESSAGE", [])
        process = next(name for name, role, _ in self.members if role in operation["roles"] or not operation["roles"])
        fields = [field for field in operation["parameters"] if field["name"].isidentifier()]
        arguments = [_native.to_json(process), _native.to_json(operation["name"])]
        arguments += [f"{field['name']}={field['guesses'][0].replace('null', 'None')}" for field in fields]
        return (
            "This file has no scenario, so no process gets a local message. Send one under Requests in the page, or "
            f"add a scenario to the end of the file: def scenario_first(): at(10, {', '.join(arguments)})"
        )

    def describe(self) -> dict[str, Any]:
        classes = [(name, [p["name"] for p in constructor_parameters(kind)]) for name, kind in self.classes.items()]
        return {"classes": classes, "processes": _native.to_json(self.processes)}


def is_process(entry: Any) -> bool:
    return (
        isinstance(entry, dict)
        and {"name", "class"} <= set(entry) <= {"name", "class", "args"}
        and isinstance(entry.get("args", []), list)
    )


def length_ms(delays: list[float | None]) -> int:
    """Enough for the longest timer to expire three times."""
    if not delays:
        return 1000
    known = [delay for delay in delays if delay]
    usual = min([USUAL_SECONDS, *(EXPIRIES_MAX * delay for delay in known if delay > 0 and None not in delays)])
    return round(1000 * min(max(1, usual, 3 * max(known, default=0) + 1), SECONDS_MAX))


def checked_handler(process: Any, name: str) -> Any:
    """Python's own error for a wrong number of parameters would not say which ones anysystem passes."""
    handler, wanted = getattr(process, name), SIGNATURES[name]
    code = handler.__func__.__code__ if hasattr(getattr(handler, "__func__", None), "__code__") else None
    if code and not code.co_flags & HAS_VARARGS:
        if not code.co_argcount - len(handler.__defaults__ or ()) <= len(wanted) <= code.co_argcount:
            raise at_line(TypeError(f"{name}() must have the parameters ({', '.join(wanted)})"), code.co_firstlineno)
    return handler
