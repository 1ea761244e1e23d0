"""The conversions of `binascii` that `base64` needs, and `crc32`."""

from zlib import crc32

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

__all__ = ["Error", "a2b_base64", "a2b_hex", "b2a_base64", "b2a_hex", "crc32", "hexlify", "unhexlify"]
_DIGITS = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
_BITS = {digit: f"{value:06b}" for value, digit in enumerate(_DIGITS)}


class Error(ValueError):
    pass


def _to_bytes(data: Any) -> bytes:
    if isinstance(data, str | int):
        raise TypeError(f"a bytes-like object is required, not {type(data).__name__!r}")
    return bytes(data)


def b2a_base64(data: Any, *, newline: bool = True) -> bytes:
    data = _to_bytes(data)
    missing = -len(data) % 3
    groups = [int.from_bytes(data[i : i + 3].ljust(3, b"\0")) for i in range(0, len(data), 3)]
    digits = bytes([_DIGITS[group >> shift & 63] for group in groups for shift in (18, 12, 6, 0)])
    return digits[: len(digits) - missing] + b"=" * missing + b"\n" * newline


def a2b_base64(text: Any, *, strict_mode: bool = False) -> bytes:
    text = text.encode("ascii") if isinstance(text, str) else _to_bytes(text)
    digits = [digit for digit in text if digit in _BITS]
    missing = -len(digits) % 4
    if strict_mode and len(digits) != len(text.rstrip(b"=")):
        raise Error("Only base64 data is allowed")
    if missing == 3:
        raise Error("Invalid base64-encoded string: number of data characters cannot be 1 more than a multiple of 4")
    if text.count(b"=") < missing:
        raise Error("Incorrect padding")
    bits = "".join([_BITS[digit] for digit in digits])
    return bytes([int(bits[i : i + 8], 2) for i in range(0, len(bits) - 7, 8)])


def hexlify(data: Any, *separation: Any) -> bytes:
    return _to_bytes(data).hex(*separation).encode()


def unhexlify(text: Any) -> bytes:
    if len(text) % 2:
        raise Error("Odd-length string")
    try:
        return bytes.fromhex(text if isinstance(text, str) else _to_bytes(text).decode("ascii"))
    except ValueError:
        raise Error("Non-hexadecimal digit found") from None


b2a_hex, a2b_hex = hexlify, unhexlify
