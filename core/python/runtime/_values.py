"""Saves, restores and displays the values that the Rust code does not handle itself."""

import copyreg
import sys
from types import BuiltinFunctionType, CellType, FunctionType, MethodType, ModuleType

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any


def lookup(module: str, path: str) -> Any:
    """A library's class or function. Another interpreter may have saved it, so its module may not be loaded yet."""
    if module not in sys.modules:
        __import__(module)
    value = sys.modules[module]
    for name in path.split(".") if path else ():
        value = getattr(value, name)
    return value


def make_function(code: Any, namespace: dict[str, Any], cells: Any) -> FunctionType:
    return FunctionType(code, namespace, closure=cells) if cells else FunctionType(code, namespace)


def by_name(value: Any, path: str) -> tuple[Any, Any, None]:
    module = getattr(value, "__module__", None) or "builtins"
    if "<locals>" in path or module == "program":
        raise TypeError(f"{value.__name__} is defined inside a function, so move it to the top level of the program")
    lookup(module, path)
    return lookup, (module, path), None


def reduce(value: Any) -> tuple[Any, Any, Any]:
    """A function that creates a copy, its arguments, and the state for `build`."""
    kind = type(value)
    if kind is int:
        return int, (hex(value), 16), None
    if kind is bytes:
        return bytes, (tuple(value),), None
    if kind is ModuleType:
        return lookup, (value.__name__, ""), None
    if kind is CellType:
        return CellType, (), ((None, {"cell_contents": value.cell_contents}), (), ())
    if kind is FunctionType and value.__code__.co_filename == "<program>":
        defaults = {name: getattr(value, name) for name in ("__defaults__", "__kwdefaults__") if getattr(value, name)}
        return make_function, (value.__code__, value.__globals__, value.__closure__), ((vars(value), defaults), (), ())
    if kind in (MethodType, BuiltinFunctionType) and not isinstance(value.__self__, ModuleType | None):
        return getattr, (value.__self__, value.__name__), None
    if isinstance(value, type | FunctionType | BuiltinFunctionType):
        return by_name(value, value.__qualname__)
    if kind.__name__ in ("generator", "coroutine", "dict_keys", "dict_values", "dict_items"):
        raise TypeError(f"a {kind.__name__} object cannot be copied, so turn it into a list first")
    reducer = copyreg.dispatch_table.get(kind)
    reduced: Any = reducer(value) if reducer else value.__reduce_ex__(2)
    if isinstance(reduced, str):
        return by_name(value, reduced)
    function, args, state, items, entries = (*reduced, None, None, None)[:5]
    rest = state, tuple(items or ()), tuple(entries or ())
    return function, args, None if state is None and not any(rest) else rest


def build(value: Any, parts: tuple[Any, Any, Any]) -> None:
    """Fills a new object, as `pickle` does."""
    state, items, entries = parts
    if state is not None and hasattr(value, "__setstate__"):
        value.__setstate__(state)
    elif state is not None:
        own, slots = state if isinstance(state, tuple) else (state, {})
        if own:
            vars(value).update(own)
        for name, item in slots.items():
            setattr(value, name, item)
    for item in items:
        value.append(item)
    for key, item in entries:
        value[key] = item


def plain(value: Any) -> Any:
    """A value that is closer to JSON."""
    if hasattr(value, "_name_"):
        return value._name_
    if isinstance(value, set | frozenset) or type(value).__name__ == "deque":
        return list(value)
    if callable(value) or isinstance(value, ModuleType):
        return getattr(value, "__name__", type(value).__name__)
    if hasattr(value, "__dataclass_fields__"):
        return {name: getattr(value, name, None) for name in value.__dataclass_fields__}
    return vars(value) if has_no_repr(value) else repr(value)


def has_no_repr(value: object) -> bool:
    return hasattr(value, "__dict__") and all("__repr__" not in vars(kind) for kind in type(value).__mro__[:-1])


def show(value: Any) -> str:
    if isinstance(value, dict):
        return repr(dict(value))
    return f"{type(value).__name__}{vars(value)}" if has_no_repr(value) else repr(value)


def disk_entries(disk: Any) -> dict[str, str]:
    """Rows for the table of variables."""
    if not isinstance(disk, dict):
        return {"disk": show(disk)}
    return {f"disk[{key!r}]": show(value) for key, value in disk.items()}


def attributes(process: Any) -> dict[str, str]:
    """Rows for the table of variables."""
    memory = {name: show(value) for name, value in vars(process).items() if name != "disk"}
    return memory | disk_entries(process.disk)
