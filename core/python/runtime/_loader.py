"""Runs a program's module and describes its processes, operations, rules and scenarios."""

import sys
from types import CodeType, FunctionType, ModuleType

import _builtins
import _native
import _scenarios
from _cards import CardVariables
from _errors import VIEW_DECORATORS, at_line, check_result, suggestion
from _namespace import Namespace, code_objects

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

PROCESSES_MAX = 64
FAULTS = ("crash", "crash-stop", "pause", "partition", "loss", "duplication", "delay", "reordering")
RULE_PREFIXES = ("always_", "finally_", "assuming_")
HISTORIES = ("register", "kv", "lock", "queue")
# The views of every program. Views are found by their titles.
BUILT_IN_VIEWS = ("Variables", "Output", "Cluster", "Relation", "Clock table", "Charts")


def summary(item: object) -> str:
    """The first paragraph of a docstring, on one line."""
    return " ".join(str(item.__doc__ or "").strip().split("\n\n")[0].split())


def public_name(name: str) -> str:
    """`always_one_leader` becomes `one-leader`."""
    return name.partition("_")[2].replace("_", "-")


def methods(kind: type) -> dict[str, FunctionType]:
    members = {name: value for base in reversed(kind.__mro__[:-1]) for name, value in vars(base).items()}
    return {name: value for name, value in members.items() if isinstance(value, FunctionType)}


def parameters(method: Any) -> list[dict[str, Any]]:
    """The parameters after `self`, with their defaults in JSON."""
    method = getattr(method, "__wrapped__", method)
    code = method.__code__
    positional = reversed(code.co_varnames[: code.co_argcount])
    defaults = dict(zip(positional, reversed(method.__defaults__ or ()), strict=False)) | (method.__kwdefaults__ or {})
    return [
        {"name": name, "default": _native.to_json(defaults[name]) if name in defaults else None, "examples": []}
        for name in code.co_varnames[1 : code.co_argcount + code.co_kwonlyargcount]
    ]


def names_used_in_bodies(code: CodeType) -> set[str]:
    """The globals and attributes that the functions and classes inside `code` refer to."""
    bodies = [constant for constant in code.co_consts if isinstance(constant, CodeType)]
    return {name for body in bodies for name in (*body.co_names, *names_used_in_bodies(body))}


def first_parameter(function: Any) -> str | None:
    code = getattr(function, "__wrapped__", function).__code__
    return code.co_varnames[0] if code.co_argcount else None


def has_rule_parameters(function: FunctionType) -> bool:
    return function.__code__.co_argcount in (1, 2) or hasattr(function, "__wrapped__")


def reject_maelstrom_node(source: str) -> None:
    """A Maelstrom node waits for messages on standard input, so none of its code would run."""
    lines = [line.partition("#")[0] for line in source.split("\n")]
    if any(word in line for line in lines for word in ("class Process", "PROCESSES", "anysystem", "dslabmp")):
        return
    has_messages = any(word in source for word in ("in_reply_to", "msg_id", "init_ok"))
    for number, line in enumerate(lines, 1):
        is_import = line.startswith(("import maelstrom", "from maelstrom"))
        if is_import or (has_messages and ("stdin" in line or "input(" in line)):
            problem = "Maelstrom nodes cannot run here, but Lightcone can open their logs and histories"
            raise at_line(RuntimeError(problem), number)


class Program:
    """A loaded program. The Rust code reads its attributes and calls its methods by name."""

    has_own_operations = True
    has_run_module = False

    def __init__(self, source: str, code: CodeType, argument: Any, facts: dict[str, Any], is_traced: bool) -> None:
        """`argument` is `setup.processes`. `facts` are those of `src/compile.rs`."""
        self.source, self.argument, self.facts = source, argument, facts
        self.module_code = code
        self.builtins = _builtins.names()
        self.builtins.update(broken=self.broken, __processes__=self.choose_processes)
        self.builtins["__optional_modules__"] = facts["optional_modules"]
        self.views: list[Any] = []
        self.builtins |= {name: self.view_decorator(name) for name in VIEW_DECORATORS}
        self.card_variables = CardVariables(code, facts["variable_uses"])
        self.builtins["show_variables"] = self.show_variables
        if is_traced:
            from _tracer import Tracer

            self.tracer = Tracer(source)
            self.builtins |= self.tracer.markers()
        self.close_scenario()
        self.module = ModuleType("program")
        self.globals = vars(self.module)
        self.globals["__builtins__"] = self.builtins
        sys.modules["program"] = self.module
        reject_maelstrom_node(source)
        exec(code, self.globals)
        self.has_run_module = True

        self.settings = self.option("SETTINGS", dict, '{"timeout_ms": 100}')
        self.apply_overrides()
        self.switches = self.option("BREAK", dict, '{"no-wait": "Enters without waiting."}')
        self.rule_functions = [rule for prefix in RULE_PREFIXES for rule in self.functions(prefix).values()]
        self.anysystem = self.find_anysystem_adapter(argument)
        self.members = self.anysystem.members if self.anysystem else self.find_members()
        self.names = [name for name, _, _ in self.members]
        self.check_names()

        self.namespace = namespace = Namespace(self.module, code, facts["globals"], facts["attributes"])
        if "random" in source and ("seed" in source or "setstate" in source):
            namespace.variables.append((_builtins.SeededRandom(), "_state"))
        self.constants, self.plain_classes = namespace.constants, namespace.plain_classes
        self.has_exact_copies = namespace.has_exact_copies
        self.save, self.restore, self.attach = namespace.save, namespace.restore, namespace.attach

    def view_decorator(self, name: str) -> Any:
        """It works with a title, as in `@show_table("Votes")`, and without."""

        def decorator(title: Any = "") -> Any:
            if self.has_run_module:
                raise RuntimeError(f"write @{name} above a function at the top level of the program")
            if callable(title):
                return self.add_view(name, "", title)
            return lambda function: self.add_view(name, str(title), function)

        decorator.__qualname__ = name
        return decorator

    def add_view(self, decorator: str, title: str, function: Any) -> Any:
        from _views import View

        view = View(decorator.removeprefix("show_"), title, summary(function), function)
        taken = [*BUILT_IN_VIEWS, *(other.title for other in self.views if other.is_panel)]
        title, number = view.title, 1
        while view.is_panel and view.title in taken:
            number += 1
            view.title = f"{title} {number}"
        self.views.append(view)
        return function

    def show_variables(self, *names: Any) -> Any:
        if self.has_run_module:
            raise RuntimeError("write @show_variables above a class at the top level of the program")
        # RustPython applies a decorator at the end of its class, so errors need their line spelt out.
        line = sys._getframe(1).f_lineno
        if names and callable(names[0]):
            earlier = enumerate(self.source.split("\n")[:line], 1)
            line = max((number for number, text in earlier if "@show_variables" in text), default=line)
        return self.card_variables.decorator(names, line)

    def narrates(self) -> bool:
        """Whether the program uses the built-in `narrate`, and no function or method of its own with that name."""
        codes = code_objects(self.module_code)
        return any("narrate" in code.co_names for code in codes) and all(code.co_name != "narrate" for code in codes)

    def choose_processes(self, declared: Any) -> Any:
        """The value that `PROCESSES = declared` assigns."""
        return declared

    def apply_overrides(self) -> None:
        """A program that runs as it is has none."""

    def class_attributes(self) -> list[str]:
        """Only the rules of a tests file need them."""
        return []

    def line_of(self, start: str) -> int | None:
        """The first line that starts with a text."""
        return next((n for n, line in enumerate(self.source.split("\n"), 1) if line.startswith(start)), None)

    def wrong(self, option: str, problem: str) -> BaseException:
        return at_line(ValueError(f"{option} {problem}"), self.line_of(option))

    def option(self, name: str, kind: Any, example: str) -> Any:
        """A module-level list of strings, or a dict with strings as keys."""
        value = self.globals.get(name, kind())
        if not isinstance(value, kind) or not all(isinstance(key, str) for key in value):
            if self.anysystem_classes():
                # Homework was not written for Lightcone, so the name means something else there.
                return kind()
            raise self.wrong(name, f"must be a {kind.__name__} such as {example}")
        return kind(value)

    def functions(self, prefix: str) -> dict[str, FunctionType]:
        found = [(name, value) for name, value in self.globals.items() if isinstance(value, FunctionType)]
        found = [(name, value) for name, value in found if name.startswith(prefix)]
        if prefix == "assuming_":
            found = [(name, value) for name, value in found if self.is_assumption(name, value)]
        return {public_name(name): value for name, value in found}

    def is_assumption(self, name: str, function: FunctionType) -> bool:
        """Programs that are older than the prefix `assuming_` may have helpers with such names."""
        code = function.__code__
        is_like_rule = has_rule_parameters(function) and self.can_fail(code.co_firstlineno)
        if self.source.count(name) == 1 or name not in names_used_in_bodies(self.module_code):
            # If it is meant as an assumption, its mistakes must be reported.
            observes_run = any(observer in code.co_names for observer in self.facts["observers"])
            return is_like_rule or observes_run or first_parameter(function) == "processes"
        # Other rules may call an assumption, with their own argument.
        rules = [*self.functions("always_").values(), *self.functions("finally_").values()]
        expected = {"processes", *map(first_parameter, rules)}
        calls = self.source.replace(f"def {name}(", "").split(f"{name}(")[1:]
        passed = {call.partition(")")[0].partition(",")[0].strip() for call in calls} or {first_parameter(function)}
        return is_like_rule and bool(passed & expected)

    def anysystem_classes(self) -> list[type]:
        classes: list[type] = [value for value in self.globals.values() if isinstance(value, type)]
        return [kind for kind in classes if kind.__module__ == "program" and hasattr(kind, "_anysystem_")]

    def find_anysystem_adapter(self, processes: Any) -> Any:
        classes = self.anysystem_classes()
        if classes:
            from _anysystem_adapter import AnysystemAdapter

            return AnysystemAdapter(self.source, classes, processes, self.globals)
        if processes is not None:
            raise ValueError("setup.processes is only for anysystem programs; set PROCESSES in the program instead")
        return None

    def find_members(self) -> list[tuple[str, str, type]]:
        """Each process's name, role and class."""
        if not {"Process", "PROCESSES"} & set(self.globals) and "print(" in self.source and "send(" not in self.source:
            # An ordinary script: one lane shows its output.
            return [("P1", "process", Script)]
        return [(name, role, self.class_for(role)) for name, role in self.roles(self.declared_processes())]

    def declared_processes(self) -> Any:
        return self.globals.get("PROCESSES", 3)

    def roles(self, wanted: Any) -> list[tuple[str, str]]:
        """The name and role of each process, for a value of `PROCESSES`."""
        counts = range(PROCESSES_MAX + 1)
        if isinstance(wanted, int) and wanted in counts:
            roles = [(f"P{i + 1}", "process") for i in range(wanted)]
        elif isinstance(wanted, list | tuple):
            roles = [(f"P{name}" if type(name) is int else name, "process") for name in wanted]
        elif isinstance(wanted, dict) and all(isinstance(n, int) and n in counts for n in wanted.values()):
            roles = [(f"{role}{i + 1}" if n > 1 else role, str(role)) for role, n in wanted.items() for i in range(n)]
        else:
            example = 'a list of names, or a dict such as {"server": 1, "client": 2}'
            raise self.wrong("PROCESSES", f"must be a number from 1 to {PROCESSES_MAX}, {example}")
        return roles

    def class_for(self, role: str) -> type:
        """The class that is named after a role, or else `Process`."""
        own, general = self.globals.get(role.title().replace("_", "")), self.globals.get("Process")
        if isinstance(own, type) and (not isinstance(general, type) or issubclass(own, general)):
            return own
        if not isinstance(general, type):
            raise at_line(NameError("the program needs a class named Process"), self.line_of("class "))
        return general

    def check_names(self) -> None:
        option = "setup.processes" if self.anysystem else "PROCESSES"
        if not 1 <= len(self.names) <= PROCESSES_MAX:
            raise self.wrong(option, f"must give between 1 and {PROCESSES_MAX} processes")
        for name in self.names:
            if not (isinstance(name, str) and 0 < len(name) <= 32 and all(c.isalnum() or c in "_-." for c in name)):
                raise self.wrong(option, f"has the name {name!r}; a name is a string of up to 32 letters and digits")
            if self.names.count(name) > 1:
                raise self.wrong(option, f"has the name {name!r} twice")

    def broken(self, name: str) -> bool:
        is_on = _native.is_broken(name)
        if is_on is None:
            raise RuntimeError("broken() can only be called inside a method or a rule")
        if name not in self.switches:
            raise ValueError(f"BREAK has no switch {name!r}" + suggestion(name, self.switches))
        return is_on

    def create(self, node: int, disk: Any) -> Any:
        kind: Any = self.members[node][2]
        process = kind.__new__(kind)
        process.disk = disk
        return process

    def start_method(self, node: int) -> Any:
        kind: Any = self.members[node][2]
        method = kind.__init__ if self.anysystem else getattr(kind, "start", kind.__init__)
        return method if hasattr(method, "__code__") or kind is Script else kind

    def start(self, process: Any, node: int) -> None:
        if self.anysystem:
            self.anysystem.start(process, node)
            return
        process.__init__()
        if hasattr(process, "start"):
            check_result(process.start())

    def no_such_process(self, name: object) -> Exception:
        return ValueError(f"there is no process {name!r}; the processes are {', '.join(self.names)}")

    def cannot_save(self, attribute: str | None, error: Exception, handler_line: int) -> BaseException:
        what = f"self.{attribute}" if attribute else "the process's memory"
        numbered = list(enumerate(self.source.split("\n"), 1))
        kind = MemoryError if isinstance(error, MemoryError | OverflowError) else TypeError
        if isinstance(error, OverflowError):
            # The value has grown over many events, so its first assignment is not to blame.
            line = next((n for n, text in numbered[handler_line:] if what in text), None)
        else:
            lines = [n for n, text in numbered if f"{what} = " in text]
            line = lines[0] if len(lines) == 1 else None
        return at_line(kind(f"{what} cannot be kept for the next event: {error}"), line)

    def missing_process(self, error: BaseException, processes: dict[str, Any]) -> str | None:
        """The process that a rule looked up although it is down, if that caused the error."""
        down = [name for name in self.names if name not in processes]
        return next((name for name in down if isinstance(error, KeyError) and error.args == (name,)), None)

    def rule_raised(self, error: BaseException) -> bool | str:
        """A failed `assert` violates a rule."""
        if isinstance(error, AssertionError):
            return str(error) or False
        raise error

    def close_scenario(self) -> None:
        self.builtins.update({name: _scenarios.unavailable(name) for name in _scenarios.FUNCTIONS.split()})

    def has_processes_setting(self) -> bool:
        return not self.anysystem and self.members[0][2] is not Script and "processes" not in self.settings

    def apply_scenario_settings(self, settings: dict[str, Any]) -> None:
        """Lets the rest of a scenario function see what it has configured."""
        self.builtins["settings"].update({name: settings[name] for name in settings if name in self.settings})
        if "processes" in settings and self.has_processes_setting():
            self.builtins["everybody"] = [name for name, _ in self.roles(settings["processes"])]

    def scenario(self, name: str, function: Any, operations: dict[str, Any]) -> dict[str, Any]:
        network = _scenarios.link_rule(self.option("NETWORK", dict, '{"delay_ms": [5, 20], "fifo": True}'))
        scenario = _scenarios.Scenario(operations, network, self.has_own_operations, self.apply_scenario_settings)
        scenario.title(name.replace("-", " ").capitalize())
        self.builtins.update({name: getattr(scenario, name) for name in _scenarios.FUNCTIONS.split()})
        self.builtins.update(everybody=list(self.names), settings=dict(self.settings))
        line = function.__code__.co_firstlineno if function else self.line_of("NETWORK") or 1
        if function and function.__code__.co_argcount > len(function.__defaults__ or ()):
            raise at_line(TypeError(f"{function.__name__}() must not have parameters"), line)
        if function:
            function()
        self.close_scenario()
        last_ms = max((act.get("at_ms", 0) for act in scenario.file["acts"]), default=0)
        length_ms = self.anysystem.length_ms if self.anysystem else 1000
        is_short = last_ms < 1000 and length_ms == 1000
        # The simulator has the same default end, and extends it until a scenario has settled.
        if length_ms != 1000 or all(act["act"] != {"settle": {}} for act in scenario.file["acts"]):
            scenario.file.setdefault("until_ms", 1000 if is_short else round(last_ms + length_ms, 3))
        return {
            "id": name,
            "says": summary(function) if function else self.anysystem.next_step(operations) if self.anysystem else "",
            "line": line,
            "lines": scenario.lines,
            "file": [(key, _native.to_json(value)) for key, value in scenario.file.items()],
            "settings": _native.to_json(scenario.settings),
            "switches": list(scenario.switches.items()),
            "steps": _native.to_json(scenario.steps) if scenario.steps else None,
            "test": scenario.test,
            "operations": scenario.requested_operations(),
        }

    def scenarios(self, operations: dict[str, Any]) -> list[dict[str, Any]]:
        functions: dict[str, Any] = self.functions("scenario_") or {"start": None}
        return [self.scenario(name, function, operations) for name, function in functions.items()]

    def interface(self) -> tuple[dict[str, Any], list[str], dict[str, str]]:
        """The operations, the message kinds, and the timers with their descriptions."""
        operations: dict[str, Any] = {}
        kinds, timers = [], {}
        for role, kind in {role: kind for _, role, kind in self.members}.items():
            for name, method in methods(kind).items():
                if name.startswith(("always_", "finally_", "scenario_")):
                    problem = f"{name}() belongs outside the class; remove its indentation"
                    raise at_line(TypeError(problem), method.__code__.co_firstlineno)
                if name.startswith("on_"):
                    kinds.append(self.spelling(name[3:]))
                elif name.startswith("after_"):
                    timers[self.spelling(name[6:])] = summary(method)
                elif name != "start" and name[0] != "_":
                    new = {"name": name, "says": summary(method), "roles": [], "parameters": parameters(method)}
                    operations.setdefault(name, new)["roles"].append(role)
        return operations, list(dict.fromkeys(kinds)), timers

    def spelling(self, name: str) -> str:
        """`on_pre_commit` handles "pre-commit" if the program writes it with a hyphen."""
        hyphens = name.replace("_", "-")
        return hyphens if f'"{hyphens}"' in self.source or f"'{hyphens}'" in self.source else name

    def can_fail(self, line: int) -> bool:
        """Whether the function that starts at a line has a way to report a violation."""
        body = "\n".join(self.source.split("\n")[line - 1 :]).split("\ndef ")[0]
        return body.startswith("@") or any(word in body for word in ("return", "assert", "raise", "lambda"))

    def rules(self, prefix: str) -> list[dict[str, Any]]:
        rules = []
        for name, function in self.functions(prefix).items():
            line = function.__code__.co_firstlineno
            if not has_rule_parameters(function):
                raise at_line(TypeError(f"a rule takes the processes: def {function.__name__}(processes)"), line)
            if not self.can_fail(line):
                raise at_line(TypeError(f"{function.__name__}() has no return statement, so it can never fail"), line)
            if name == "no-errors" or (prefix == "finally_" and name in self.functions("always_")):
                raise at_line(NameError(f"there already is a rule named {name}"), line)
            rules.append({"name": name, "says": summary(function), "line": line})
        return rules

    def faults_and_history(self) -> dict[str, Any]:
        # Programs may already use these names for something else, such as the number of tolerated faults.
        faults, history = self.globals.get("FAULTS"), self.globals.get("HISTORY")
        if self.anysystem:
            faults = faults if isinstance(faults, list) and all(fault in FAULTS for fault in faults) else None
            history = history if history in HISTORIES else None
        if isinstance(faults, list) and any(fault not in FAULTS for fault in faults):
            raise self.wrong("FAULTS", "can only contain " + ", ".join(FAULTS))
        if isinstance(history, str) and history not in HISTORIES:
            raise self.wrong("HISTORY", "must be one of " + ", ".join(HISTORIES))
        return {
            "faults": faults if isinstance(faults, list) else None,
            "faults_if": self.conditional_faults(),
            "quiet_periods": self.quiet_periods(),
            "history": history if isinstance(history, str) else None,
        }

    def conditional_faults(self) -> dict[str, list[str]]:
        """`FAULTS_IF`: for some settings, the further faults that the program tolerates while they are on."""
        conditional = self.option("FAULTS_IF", dict, '{"retries": ["loss"]}')
        for name, faults in conditional.items():
            if name not in self.settings:
                raise self.wrong("FAULTS_IF", f"names {name!r}, which is not in SETTINGS")
            if not isinstance(faults, list) or any(fault not in FAULTS for fault in faults):
                raise self.wrong("FAULTS_IF", "can only have lists of " + ", ".join(FAULTS))
        return conditional

    def quiet_periods(self) -> dict[str, int]:
        """`QUIET_PERIODS`: for some settings, how many of these periods may pass without progress."""
        periods = self.option("QUIET_PERIODS", dict, '{"period_ms": 10}')
        for name, count in periods.items():
            if name not in self.settings:
                raise self.wrong("QUIET_PERIODS", f"names {name!r}, which is not in SETTINGS")
            if type(count) is not int or not 1 <= count <= 1000:
                raise self.wrong("QUIET_PERIODS", "can only have whole numbers from 1 to 1000")
        return periods

    def setting_help(self, name: str) -> str:
        """The comment at the end of a setting's own line."""
        lines = self.source.split("\n")[self.line_of("SETTINGS") or 0 :]
        line = next((line for line in lines if line.lstrip().startswith((f'"{name}":', f"'{name}':"))), "")
        return line.partition("  # ")[2].strip()

    def default_clocks(self) -> str | None:
        """`CLOCKS` as JSON, unless the program uses that name for something else."""
        clocks = self.globals.get("CLOCKS")
        entries = list(clocks.values()) if isinstance(clocks, dict) else []
        is_option = any(isinstance(entry, dict) and {"offset_ms", "drift"} & set(entry) for entry in entries)
        return _native.to_json(clocks) if is_option else None

    def describe_processes(self) -> list[Any]:
        classes = {role: kind for _, role, kind in self.members}
        cards = {role: self.card_variables.describe(kind) for role, kind in classes.items()}
        return [(name, role, cards[role]) for name, role, _ in self.members]

    def describe(self) -> dict[str, Any]:
        """What `description.rs` of the lab reads."""
        operations, kinds, timers = (self.anysystem or self).interface()
        scenarios = self.scenarios(operations)
        return self.faults_and_history() | {
            "says": summary(self.module),
            "processes": self.describe_processes(),
            "settings": [(key, _native.to_json(value), self.setting_help(key)) for key, value in self.settings.items()],
            "switches": [(name, str(says)) for name, says in self.switches.items()],
            "operations": list(operations.values()),
            "kinds": kinds,
            "timers": list(timers.items()),
            "states": list(dict.fromkeys(self.facts["states"])),
            "has_start": any(hasattr(self.start_method(node), "__code__") for node in range(len(self.names))),
            "safety": self.rules("always_"),
            "liveness": self.rules("finally_"),
            "assumptions": self.rules("assuming_"),
            "default_processes": _native.to_json(self.declared_processes()) if self.has_processes_setting() else None,
            "default_clocks": self.default_clocks(),
            "scenarios": scenarios,
            "views": [view.describe() for view in self.views],
            "narrates": self.narrates(),
            "measures": {} if "measure" in self.globals else dict(self.facts["measures"]),
            "routine": self.option("ROUTINE", list, '["heartbeat"]'),
            "counts_all_requests": self.globals.get("COUNT_ALL_REQUESTS") is True,
            "has_messages_first": self.globals.get("MESSAGES_FIRST") is True,
            "has_scenarios": bool(self.functions("scenario_")),
            "observers": list(dict.fromkeys(self.facts["observers"])),
            "homework": self.anysystem and self.anysystem.describe(),
        }


class Script:
    """The process of a program that only prints."""
