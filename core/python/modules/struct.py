"""`struct`. Native formats are those of 64-bit Linux, also in the browser."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

__all__ = ["Struct", "calcsize", "error", "iter_unpack", "pack", "pack_into", "unpack", "unpack_from"]
error = _native.StructError
_SIZES = {code: size for codes, size in [("xcbB?sp", 1), ("hHe", 2), ("iIlLf", 4), ("qQd", 8)] for code in codes}
_NATIVE = {"l": "q", "L": "Q", "n": "q", "N": "Q", "P": "Q"}


class Struct:
    def __init__(self, format: str | bytes) -> None:
        self.format = format.decode() if isinstance(format, bytes) else format
        order = self.format[:1] if self.format[:1] in ("@", "=", "<", ">", "!") else ""
        is_native = order in ("", "@")
        # The same layout with standard sizes and explicit padding.
        self._standard, self.size, digits = "<" if is_native else order, 0, ""
        for code in "".join(self.format[len(order) :].split()):
            if code.isdigit():
                digits += code
                continue
            code = _NATIVE.get(code, code) if is_native else code
            if code not in _SIZES:
                raise error("bad char in struct format")
            padding = -self.size % _SIZES[code] if is_native else 0
            self._standard += "x" * padding + digits + code
            self.size, digits = self.size + padding + int(digits or 1) * _SIZES[code], ""
        if digits:
            raise error("repeat count given without format specifier")

    def __repr__(self) -> str:
        return f"Struct({self.format!r})"

    def pack(self, *values: Any) -> bytes:
        return _native.pack(self._standard, values)

    def unpack(self, buffer: Any) -> tuple[Any, ...]:
        return _native.unpack(self._standard, bytes(memoryview(buffer)))

    def pack_into(self, buffer: Any, offset: int, *values: Any) -> None:
        start = self._start("pack_into", buffer, offset)
        buffer[start : start + self.size] = self.pack(*values)

    def unpack_from(self, buffer: Any, offset: int = 0) -> tuple[Any, ...]:
        start = self._start("unpack_from", buffer, offset)
        return self.unpack(buffer[start : start + self.size])

    def iter_unpack(self, buffer: Any) -> Any:
        if not self.size or len(buffer) % self.size:
            raise error(f"iterative unpacking requires a buffer of a multiple of {self.size} bytes")
        return iter([self.unpack_from(buffer, start) for start in range(0, len(buffer), self.size)])

    def _start(self, function: str, buffer: Any, offset: int) -> int:
        start = offset + len(buffer) if offset < 0 else offset
        if not 0 <= start <= len(buffer) - self.size:
            raise error(f"{function} requires a buffer of at least {abs(offset) + self.size} bytes")
        return start


def calcsize(format: str) -> int:
    return Struct(format).size


def pack(format: str, *values: Any) -> bytes:
    return Struct(format).pack(*values)


def unpack(format: str, buffer: Any) -> tuple[Any, ...]:
    return Struct(format).unpack(buffer)


def pack_into(format: str, buffer: Any, offset: int, *values: Any) -> None:
    Struct(format).pack_into(buffer, offset, *values)


def unpack_from(format: str, buffer: Any, offset: int = 0) -> tuple[Any, ...]:
    return Struct(format).unpack_from(buffer, offset)


def iter_unpack(format: str, buffer: Any) -> Any:
    return Struct(format).iter_unpack(buffer)
