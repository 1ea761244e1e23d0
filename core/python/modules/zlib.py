"""The checksums of `zlib`, and compression of whole values. The compressed bytes may differ from CPython's."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

Z_DEFAULT_COMPRESSION, Z_NO_COMPRESSION, Z_BEST_SPEED, Z_BEST_COMPRESSION = -1, 0, 1, 9


class error(Exception):
    pass


def _to_bytes(function: str, data: Any) -> bytes:
    if isinstance(data, str | int | list):
        raise TypeError(f"{function}() needs a bytes-like object, not {type(data).__name__!r}")
    return bytes(data)


def crc32(data: Any, value: int = 0) -> int:
    return _native.crc32(_to_bytes("crc32", data), value & 0xFFFF_FFFF)


def adler32(data: Any, value: int = 1) -> int:
    low, high = value & 0xFFFF, value >> 16 & 0xFFFF
    for byte in _to_bytes("adler32", data):
        low += byte
        high += low
    return high % 65521 << 16 | low % 65521


def compress(data: Any, level: int = Z_DEFAULT_COMPRESSION) -> bytes:
    if not -1 <= level <= 9:
        raise error("Bad compression level")
    return _native.deflate(_to_bytes("compress", data), 6 if level == -1 else level)


def decompress(data: Any) -> bytes:
    result = _native.inflate(_to_bytes("decompress", data))
    if result is None:
        raise error("Error -3 while decompressing data")
    return result
