"""Loads a tests file, and a program under one. They are separate modules that exchange only data."""

import _native
from _errors import at_line
from _loader import Program, Script

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

# What a replay needs without the rules and scenarios.
PUBLIC_OPTIONS = ("PROCESSES", "SETTINGS", "FAULTS", "HISTORY", "CLOCKS", "MESSAGES_FIRST")


def is_anysystem_list(processes: Any) -> bool:
    return isinstance(processes, list) and any(isinstance(entry, dict) for entry in processes)


class Tests(Program):
    """`argument` lists the operations of the program that is tested."""

    has_own_operations = False

    def find_anysystem_adapter(self, processes: Any) -> Any:
        return None

    def find_members(self) -> list[tuple[str, str, type]]:
        wanted = self.globals.get("PROCESSES")
        if is_anysystem_list(wanted):
            return [(entry.get("name"), entry.get("class"), Script) for entry in self.globals["PROCESSES"]]
        return [(name, role, Script) for name, role in self.roles(self.declared_processes())]

    def interface(self) -> tuple[dict[str, Any], list[str], dict[str, str]]:
        return {operation["name"]: operation for operation in self.argument}, [], {}

    def describe(self) -> dict[str, Any]:
        recorded = self.globals.get("RECORDED_VERDICT")
        roles = [(name, role) for name, role, _ in self.members]
        overrides = {"processes": self.globals.get("PROCESSES"), "roles": roles, "settings": self.settings}
        public = [f"{name} = {self.globals[name]!r}\n" for name in PUBLIC_OPTIONS if name in self.globals]
        if recorded is not None:
            # A graded run has passed its verdict on already, and must keep it when it is shared again.
            public.append(f"RECORDED_VERDICT = {_native.to_json(recorded)}\n")
        tests = {"overrides": _native.to_json(overrides), "public_source": "".join(public)}
        return super().describe() | {"tests": tests | {"recorded_verdict": recorded}}


class TestedProgram(Program):
    """`argument` has the tests' overrides. The program's own processes, rules and scenarios are ignored."""

    def apply_overrides(self) -> None:
        self.settings |= self.argument["settings"]
        if "SETTINGS" in self.globals:
            self.globals["SETTINGS"] = self.settings
        self.globals["PROCESSES"] = self.choose_processes(self.declared_processes())

    def choose_processes(self, declared: Any) -> Any:
        # The program may compute a majority from it.
        return len(self.argument["roles"]) if isinstance(declared, int) else declared

    def functions(self, prefix: str) -> dict[str, Any]:
        return {}

    def find_anysystem_adapter(self, processes: Any) -> Any:
        wanted = self.argument["processes"]
        classes = self.anysystem_classes()
        if is_anysystem_list(wanted) and not classes:
            raise at_line(TypeError("the tests need a program for anysystem"), 1)
        if classes and not is_anysystem_list(wanted):
            from _anysystem_processes import guess_processes

            wanted = guess_processes(classes, [name for name, _ in self.argument["roles"]])
        return super().find_anysystem_adapter(wanted) if classes else None

    def find_members(self) -> list[tuple[str, str, type]]:
        return [(name, role, self.class_for(role)) for name, role in self.argument["roles"]]

    def scenarios(self, operations: dict[str, Any]) -> list[dict[str, Any]]:
        return []

    def faults_and_history(self) -> dict[str, Any]:
        return {}

    def class_attributes(self) -> list[str]:
        """The properties and class variables, which rules can read like attributes."""
        members = [item for _, _, kind in self.members for base in kind.__mro__[:-1] for item in vars(base).items()]
        is_data = {name: not callable(getattr(value, "__func__", value)) for name, value in members}
        return [name for name in is_data if is_data[name] and not name.startswith(("_abc", "__"))]
