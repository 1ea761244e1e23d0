"""Sorts what a module defines into constants, which all processes share, and variables, of which each has a copy."""

import copyreg
from types import CellType, CodeType, FunctionType, ModuleType

import _values

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

UNSET = object()
DATA_MODULES = ("program", "collections", "anysystem", "random", "types", "hashlib", "logging")
DATA_MODULES += ("array", "hmac", "queue", "_program_threading")
COPY_HOOKS = ("__reduce__", "__reduce_ex__", "__getstate__", "__setstate__", "__getnewargs__", "__getnewargs_ex__")
CUSTOM_COPY = ("__slots__", *COPY_HOOKS[:4])


def code_objects(code: CodeType) -> list[CodeType]:
    """A code object and all that are nested in it."""
    return [code, *(inner for item in code.co_consts if isinstance(item, CodeType) for inner in code_objects(item))]


def is_mutable(value: Any) -> bool:
    if isinstance(value, tuple | frozenset):
        return any(is_mutable(item) for item in value)
    if isinstance(value, list | dict | set | bytearray) or hasattr(type(value), "__next__"):
        return True
    is_data = type(value).__module__ in DATA_MODULES
    is_definition = isinstance(value, type) or any(hasattr(value, name) for name in ("_name_", "__get__", "__args__"))
    return is_data and not is_definition


def is_plain(kind: type) -> bool:
    """Whether an instance consists only of its `__dict__`."""
    return all(
        base.__module__ in ("program", "anysystem") and not any(name in vars(base) for name in CUSTOM_COPY)
        for base in kind.__mro__[:-1]
    )


def has_exact_copy(kind: type) -> bool:
    """Whether an instance behaves like its copy. A copy of a set finds a key again even if its hash has changed."""
    if issubclass(kind, tuple) or hasattr(kind, "_member_map_"):
        return True
    is_frozen = getattr(getattr(kind, "__dataclass_params__", None), "frozen", False)
    return is_frozen or not any(vars(kind).get(name) for name in (*COPY_HOOKS, "__hash__"))


class Namespace:
    """Walks a module in the order of its definitions, so that every interpreter numbers the constants alike."""

    def __init__(self, module: ModuleType, code: CodeType, assigned: list[str], attributes: list[str]) -> None:
        codes = code_objects(code)
        helpers = [_values.lookup, _values.make_function, vars(copyreg)["__newobj__"], CellType, UNSET, vars(module)]
        # The debugger's copy of a program has more built-in names, and must read the same pickles.
        builtins = [value for name, value in module.__builtins__.items() if callable(value) and name[:8] != "__trace_"]
        self.constants: list[Any] = [None, True, False, ..., *helpers, *builtins, *codes]
        self.plain_classes: list[type] = []
        self.variables: list[tuple[Any, str]] = []
        self.cell_names: dict[int, str] = {}
        self.caches: list[Any] = []
        self.has_exact_copies = True
        self.seen = {id(constant) for constant in self.constants}
        self.attributes = attributes
        used = {name for inner in codes[1:] for name in inner.co_names}
        mutable = [name for name, value in vars(module).items() if name in used and is_mutable(value)]
        self.variables += [(module, name) for name in dict.fromkeys(mutable + assigned) if name[:2] != "__"]
        for value in list(vars(module).values()):
            self.visit(value)

    def visit(self, value: Any) -> None:
        value = value.__func__ if isinstance(value, staticmethod | classmethod) else value
        is_constant = callable(value) or type(value) is object or hasattr(value, "_name_")
        if id(value) in self.seen or not is_constant or is_mutable(value):
            return
        self.seen.add(id(value))
        self.constants.append(value)
        if isinstance(value, type) and is_plain(value):
            self.plain_classes.append(value)
        if isinstance(value, type) and value.__module__ == "program":
            self.visit_class(value)
        elif isinstance(value, FunctionType) and value.__code__.co_filename == "<program>":
            self.visit_function(value)
        elif hasattr(value, "cache_clear"):
            self.caches.append(value)

    def visit_class(self, kind: Any) -> None:
        if "__del__" in vars(kind):
            # Objects are copied and freed at times that depend on the user's seeks.
            del kind.__del__
        self.has_exact_copies &= has_exact_copy(kind)
        members = {name: value for name, value in vars(kind).items() if not name[0] == "_" == name[-1]}
        if not hasattr(kind, "_member_map_") and not issubclass(kind, tuple):
            names = [name for name, value in members.items() if is_mutable(value)] + self.attributes
            self.variables += [(kind, n) for n in dict.fromkeys(names) if not hasattr(vars(kind).get(n), "__get__")]
        for value in [*members.values(), vars(kind).get("__init__")]:
            self.visit(value)

    def visit_function(self, function: FunctionType) -> None:
        self.variables += [(function, name) for name in vars(function) if name[:2] != "__"]
        if is_mutable(function.__defaults__):
            self.variables.append((function, "__defaults__"))
        if is_mutable(tuple((function.__kwdefaults__ or {}).values())):
            self.variables.append((function, "__kwdefaults__"))
        for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
            if callable(cell.cell_contents):
                self.visit(cell.cell_contents)
            else:
                self.variables.append((cell, "cell_contents"))
                self.cell_names[id(cell)] = name

    def save(self) -> list[Any] | None:
        """The values of the variables; None if there is nothing to restore."""
        if not self.variables and not self.caches:
            return None
        return [read(holder, name) for holder, name in self.variables]

    def restore(self, values: list[Any]) -> None:
        for (holder, name), value in zip(self.variables, values, strict=True):
            if read(holder, name) is value:
                continue
            if value is UNSET:
                delattr(holder, name)
            else:
                setattr(holder, name, value)
        for function in self.caches:
            function.cache_clear()

    def attach(self, process: object, values: list[Any]) -> list[str]:
        """Turns class variables into attributes, for code that reads several processes. Returns their names."""
        added = []
        for (holder, name), value in reversed(list(zip(self.variables, values, strict=True))):
            if holder in type(process).__mro__ and value is not UNSET and name not in vars(process):
                vars(process)[name] = value
                added.append(name)
        return added


def read(holder: Any, name: str) -> Any:
    return vars(holder).get(name, UNSET) if isinstance(holder, type) else getattr(holder, name, UNSET)
