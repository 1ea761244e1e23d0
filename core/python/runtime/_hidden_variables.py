"""Makes it an error for a rule or view to read a variable that a handler has changed.

Each process has its own copy of such a variable, so no value would be right outside a process.
"""

from types import CellType, FunctionType, ModuleType

from _namespace import UNSET, Namespace, is_mutable, read

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

BUILTINS_KEY = "__hidden_variables__"


class WatchedBuiltins(dict):
    """The class of a program's built-in names meanwhile. Python looks there for a global that it does not find."""

    __slots__ = ()

    def __missing__(self, name: str) -> Any:
        hidden = self[BUILTINS_KEY]
        raise hidden.refuse(f"the global variable {name!r}") if name in hidden.globals else KeyError(name)


class Placeholder:
    """Takes the place of a class variable or a mutable default, and fails whenever it is used.

    A process has its own copy of a class variable as an attribute meanwhile, which takes precedence.
    """

    def __init__(self, hidden: HiddenVariables, description: str) -> None:
        self._hidden, self._description = hidden, description

    def _fail(self, *args: Any) -> Any:
        raise self._hidden.refuse(self._description)

    def __get__(self, instance: object, kind: type) -> Any:
        self._fail()

    __getattr__ = __getitem__ = __setitem__ = __contains__ = __iter__ = __next__ = __len__ = __eq__ = __repr__ = _fail


class UnsetPlaceholder(Placeholder):
    """For a class variable that a handler creates. A process that has not done so simply lacks it."""

    def __get__(self, instance: object, kind: type) -> Any:
        if instance is None:
            self._fail()
        raise AttributeError(f"this object has no copy of {self._description}")


class HiddenVariables:
    """Hides the variables with the indices `changed` until `reveal` is called."""

    def __init__(self, namespace: Namespace, builtins: dict[str, Any], changed: list[int]) -> None:
        self.builtins = builtins
        self.error: BaseException | None = None
        self.globals: set[str] = set()
        # The names of the other variables that are deleted. Python reports those as undefined.
        self.deleted: list[str] = []
        variables = [namespace.variables[index] for index in changed]
        variables = [pair for pair in variables if isinstance(pair[0], ModuleType | type | FunctionType | CellType)]
        # Functions can share a cell, which is then listed once for each.
        self.originals = {(id(holder), name): (holder, name, read(holder, name)) for holder, name in variables}
        for holder, name, value in self.originals.values():
            self.hide(holder, name, value, namespace)
        # A global such as `replies` must not give way to the built-in function.
        self.shadowed = {name: builtins.pop(name) for name in self.globals if name in builtins}
        builtins[BUILTINS_KEY] = self

    def hide(self, holder: Any, name: str, value: Any, namespace: Namespace) -> None:
        if isinstance(holder, type):
            description = f"the class variable {holder.__name__}.{name}"
            setattr(holder, name, (UnsetPlaceholder if value is UNSET else Placeholder)(self, description))
            return
        if name in ("__defaults__", "__kwdefaults__"):
            placeholder = Placeholder(self, f"a mutable default of {holder.__name__}()")
            if isinstance(value, dict):
                holder.__kwdefaults__ = {key: placeholder if is_mutable(item) else item for key, item in value.items()}
            else:
                holder.__defaults__ = tuple(placeholder if is_mutable(item) else item for item in value)
            return
        if isinstance(holder, ModuleType):
            self.globals.add(name)
        else:
            self.deleted.append(namespace.cell_names.get(id(holder), name))
        if value is not UNSET:
            delattr(holder, name)

    def refuse(self, description: str) -> BaseException:
        """The error is remembered, so that `except` cannot turn it into a verdict."""
        problem = f"rules and views cannot read {description}, because each process changes its own copy"
        error = RuntimeError(f"{problem}; keep the value in self, and read it from the processes")
        self.error = self.error or error
        return error

    def reveal(self, raised: BaseException | None) -> None:
        """Fails if a variable was read. `raised` is the exception that the rule or view ended with."""
        del self.builtins[BUILTINS_KEY]
        self.builtins.update(self.shadowed)
        for holder, name, value in self.originals.values():
            if value is not UNSET:
                setattr(holder, name, value)
            elif isinstance(holder, type):
                delattr(holder, name)
        if isinstance(raised, NameError | AttributeError):
            for name in self.deleted:
                if repr(name) in str(raised):
                    self.refuse(f"the variable {name!r}").__traceback__ = raised.__traceback__
        if self.error:
            raise self.error
