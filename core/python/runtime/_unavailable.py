"""The stand-in for something that a program has imported, but that does not exist in the simulation."""

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

OPERATIONS = (
    "call getitem setitem iter len contains bool hash eq ne lt le gt ge str format int float index neg enter exit "
    "mro_entries instancecheck add radd sub rsub mul rmul truediv rtruediv floordiv rfloordiv mod rmod or ror and rand"
)


class Unavailable:
    """Any use raises the error that the import would have raised."""

    def __init__(self, name: str, message: str) -> None:
        self._name, self._message = name, message

    def __repr__(self) -> str:
        return f"<unavailable {self._name}>"

    def __getattr__(self, name: str) -> Any:
        # The runtime probes every global for such names.
        if name[0] == "_" or name == "cache_clear":
            raise AttributeError(name)
        # `import a.b as c` reads the attribute `b`.
        if name in self._name.split(".")[1:]:
            return self
        raise ModuleNotFoundError(self._message)


def fail(self: Unavailable, *args: object, **named: object) -> None:
    raise ModuleNotFoundError(self._message)


for operation in OPERATIONS.split():
    setattr(Unavailable, f"__{operation}__", fail)
