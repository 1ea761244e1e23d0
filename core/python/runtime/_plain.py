"""The values that `src/plain.rs` does not copy itself, and their stand-ins in the rules of a tests file."""

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

# A shorter range becomes a list, so that a rule can compare it with one.
RANGE_ITEMS_MAX = 100_000


def take_apart(value: Any) -> tuple[Any, ...]:
    """A tag and the arguments of its entry in `STAND_INS`."""
    if hasattr(value, "_name_") and hasattr(value, "_value_"):
        return "enum", str(value._name_), value._value_
    if isinstance(value, set | frozenset):
        return "frozenset" if isinstance(value, frozenset) else "set", list(value)
    if isinstance(value, int):
        return "int", hex(value)
    if isinstance(value, bytes | bytearray):
        return "bytes", list(value)
    if isinstance(value, dict):
        return "same", dict(value)
    if isinstance(value, tuple):
        return "tuple", list(value), list(getattr(value, "_fields", ()))
    if isinstance(value, range) and len(value) > RANGE_ITEMS_MAX:
        return "range", hex(value.start), hex(value.stop), hex(value.step)
    if isinstance(value, list | range) or type(value).__name__ == "deque":
        return "same", list(value)
    if isinstance(value, str | float):
        return "same", "".join(value) if isinstance(value, str) else value + 0.0
    slots = [name for kind in type(value).__mro__ for name in vars(kind).get("__slots__", ()) if hasattr(value, name)]
    if callable(value) or type(value).__name__ == "module" or not (slots or hasattr(value, "__dict__")):
        return "same", getattr(value, "__name__", None) or type(value).__name__
    return "object", type(value).__name__, getattr(value, "__dict__", {}) | {n: getattr(value, n) for n in slots}


class Member(str):
    """A member of an enum. As a text, it lets `p.state == "held"` work for `State.HELD` too."""

    name: str
    value: Any

    def __new__(cls, name: str, value: Any) -> Member:
        member = super().__new__(cls, value if isinstance(value, str) else name.lower())
        member.name, member.value = name, value
        return member


class NamedTuple(tuple):
    def __new__(cls, items: list[Any], names: list[str]) -> NamedTuple:
        result = super().__new__(cls, items)
        vars(result).update(zip(names, items, strict=False))
        return result


class Record:
    """An object with its attributes, but without its methods."""

    __slots__ = ("__dict__", "_class_name")

    def __init__(self, class_name: str, attributes: dict[str, Any]) -> None:
        self._class_name = class_name
        vars(self).update(attributes)

    def __getattr__(self, name: str) -> Any:
        raise AttributeError(f"the tests need the attribute {name!r}, which {self._class_name} does not have")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Record) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return len(vars(self))

    def __repr__(self) -> str:
        return f"{self._class_name}({', '.join(f'{name}={value!r}' for name, value in vars(self).items())})"


STAND_INS: dict[str, Any] = {
    "enum": Member,
    "set": set,
    "frozenset": frozenset,
    "int": lambda digits: int(digits, 16),
    "range": lambda *bounds: range(*(int(digits, 16) for digits in bounds)),
    "bytes": bytes,
    "same": lambda value: value,
    "tuple": NamedTuple,
    "object": Record,
}


def assemble(parts: tuple[Any, ...]) -> Any:
    return STAND_INS[parts[0]](*parts[1:])
