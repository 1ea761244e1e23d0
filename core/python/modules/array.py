"""`array`, with the item sizes of 64-bit Linux. The items are kept in a list, which is quick to save."""

import struct
from types import GenericAlias
from typing import Any

import _native

__all__ = ["ArrayType", "array", "typecodes"]
typecodes = "bBuwhHiIlLqQfd"


def _with_items(typecode: str, items: list[Any]) -> array:
    """Skips the checks."""
    result = array(typecode)
    result._items = items
    return result


def _comparison(name: str) -> Any:
    return lambda self, other: getattr(self._items, name)(other._items) if isinstance(other, array) else NotImplemented


def _list_method(name: str) -> Any:
    return lambda self, *args: getattr(_native.search(self._items) if name in _SEARCHES else self._items, name)(*args)


_SEARCHES = ("__contains__", "count", "index", "remove")


class array:
    __class_getitem__ = classmethod(GenericAlias)
    __eq__, __lt__, __le__, __gt__, __ge__ = map(_comparison, ("__eq__", "__lt__", "__le__", "__gt__", "__ge__"))
    __contains__, count, index, remove = map(_list_method, _SEARCHES)
    __len__, __iter__, __reversed__ = map(_list_method, ("__len__", "__iter__", "__reversed__"))
    __delitem__, pop, reverse, clear = map(_list_method, ("__delitem__", "pop", "reverse", "clear"))

    def __init__(self, typecode: str, initializer: Any = (), /) -> None:
        if not isinstance(typecode, str) or len(typecode) != 1 or typecode not in typecodes:
            raise ValueError("bad typecode (must be b, B, u, w, h, H, i, I, l, L, q, Q, f or d)")
        self.typecode, self._items = typecode, []
        self.itemsize = 4 if typecode in "uw" else struct.calcsize(typecode)
        if isinstance(initializer, bytes | bytearray):
            self.frombytes(initializer)
        else:
            self.extend(initializer)

    def _checked(self, value: Any) -> Any:
        if self.typecode in "uw":
            return chr(ord(value))
        if not hasattr(value, "__index__") and not (self.typecode in "fd" and hasattr(value, "__float__")):
            raise TypeError(f"an array of type {self.typecode!r} cannot hold a {type(value).__name__}")
        if self.typecode in "fd":
            return float(value) if self.typecode == "d" else struct.unpack("f", struct.pack("f", value))[0]
        least = -(1 << 8 * self.itemsize - 1) if self.typecode.islower() else 0
        if not 0 <= value - least < 1 << 8 * self.itemsize:
            raise OverflowError(f"{value} does not fit into an array of type {self.typecode!r}")
        return int(value)

    def _same_kind(self, other: Any) -> list[Any]:
        if not isinstance(other, array) or other.typecode != self.typecode:
            raise TypeError(f"expected an array of type {self.typecode!r}")
        return other._items

    def __repr__(self) -> str:
        items = self.tounicode() if self.typecode in "uw" else self._items
        return f"array({self.typecode!r}, {items!r})" if items else f"array({self.typecode!r})"

    def __getitem__(self, index: Any) -> Any:
        return _with_items(self.typecode, self._items[index]) if isinstance(index, slice) else self._items[index]

    def __setitem__(self, index: Any, value: Any) -> None:
        self._items[index] = self._same_kind(value) if isinstance(index, slice) else self._checked(value)

    def __add__(self, other: array) -> array:
        return _with_items(self.typecode, self._items + self._same_kind(other))

    def __iadd__(self, other: array) -> array:
        self._items += self._same_kind(other)
        return self

    def __mul__(self, times: int) -> array:
        return _with_items(self.typecode, _native.multiply(self._items, times))

    __rmul__ = __mul__

    def __copy__(self) -> array:
        return self[:]

    def append(self, value: Any) -> None:
        self._items.append(self._checked(value))

    def insert(self, index: int, value: Any) -> None:
        self._items.insert(index, self._checked(value))

    def extend(self, values: Any) -> None:
        self._items += [self._checked(value) for value in values]

    fromlist = fromunicode = extend

    def tolist(self) -> list[Any]:
        return list(self._items)

    def tounicode(self) -> str:
        return "".join(self._items)

    def tobytes(self) -> bytes:
        if self.typecode in "uw":
            return array("I", map(ord, self._items)).tobytes()
        return struct.pack(f"{len(self._items)}{self.typecode}", *self._items)

    __bytes__ = tobytes

    def frombytes(self, data: bytes | bytearray) -> None:
        if len(data) % self.itemsize:
            raise ValueError("bytes length not a multiple of item size")
        is_text = self.typecode in "uw"
        items = struct.unpack(f"{len(data) // self.itemsize}{'I' if is_text else self.typecode}", data)
        self._items += map(chr, items) if is_text else items

    def byteswap(self) -> None:
        self._items = array(self.typecode, self.tobytes()[::-1])._items[::-1]


ArrayType = array
