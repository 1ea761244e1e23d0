"""`itertools` for programs: long iterators count as steps, and a process can keep `count` and `cycle`."""

import itertools

import _native
from _builtins import Counted

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any


def counted(function: Any) -> Any:
    return lambda *args, **named: Counted(function(*args, **named))


__all__ = [name for name in dir(itertools) if name[0] != "_"]
LONG = ("repeat", "product", "permutations", "combinations", "combinations_with_replacement")
globals().update({name: getattr(itertools, name) for name in __all__})
globals().update({name: counted(getattr(itertools, name)) for name in LONG})


class count:
    def __init__(self, start: Any = 0, step: Any = 1) -> None:
        self.next, self.step = start, step

    def __iter__(self) -> Any:
        return self

    def __next__(self) -> Any:
        _native.step()
        value, self.next = self.next, self.next + self.step
        return value


class cycle(count):
    def __init__(self, items: Any) -> None:
        super().__init__()
        self.items = list(items)

    def __next__(self) -> Any:
        if not self.items:
            raise StopIteration
        return self.items[super().__next__() % len(self.items)]
