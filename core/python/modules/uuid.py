"""`uuid` with the engine's random numbers and the simulated clock."""

import builtins

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

RFC_4122 = "specified in RFC 4122"
# From 15 October 1582 to 1970, in units of 100 ns.
_EPOCH = 0x01B21DD213814000


class UUID(str):
    """Compares, hashes and prints as its usual text."""

    def __new__(
        cls,
        hex: Any = None,
        bytes: Any = None,
        bytes_le: Any = None,
        fields: Any = None,
        int: Any = None,
        version: Any = None,
    ) -> UUID:
        if [hex, bytes, bytes_le, fields, int].count(None) != 4:
            raise TypeError("one of the hex, bytes, bytes_le, fields, or int arguments must be given")
        if fields is not None:
            hex = "{:08x}{:04x}{:04x}{:02x}{:02x}{:012x}".format(*fields)
        elif int is None and hex is None:
            hex = (bytes if bytes_le is None else _swapped(bytes_le)).hex()
        digits = f"{int:032x}" if hex is None else hex.removeprefix("urn:uuid:").strip("{}").replace("-", "").lower()
        if len(digits) != 32 or digits.strip("0123456789abcdef"):
            raise ValueError("badly formed hexadecimal UUID string" if int is None else "int is out of range")
        if version is not None:
            digits = f"{digits[:12]}{version:x}{digits[13:16]}{builtins.int(digits[16], 16) & 3 | 8:x}{digits[17:]}"
        return super().__new__(cls, f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}")

    def __int__(self) -> Any:
        return builtins.int(self.hex, 16)

    hex = property(lambda self: self.replace("-", ""))
    int = property(__int__)
    bytes = property(lambda self: self.int.to_bytes(16))
    bytes_le = property(lambda self: _swapped(self.bytes))
    urn = property(lambda self: "urn:uuid:" + self)
    variant = property(lambda self: RFC_4122 if self[19] in "89ab" else "reserved")
    version = property(lambda self: builtins.int(self[14], 16) if self.variant == RFC_4122 else None)
    node = property(lambda self: self.int & (1 << 48) - 1)
    clock_seq = property(lambda self: self.int >> 48 & 0x3FFF)
    time_low, time_mid, time_hi_version = (property(lambda self, i=i: self.fields[i]) for i in range(3))

    @property
    def fields(self) -> tuple[Any, ...]:
        low, middle, high, sequence, node = (builtins.int(part, 16) for part in self.split("-"))
        return low, middle, high, sequence >> 8, sequence & 255, node

    @property
    def time(self) -> Any:
        if self.version == 7:
            return self.int >> 80
        return (self.time_hi_version & 0xFFF) << 48 | self.time_mid << 32 | self.time_low


def _swapped(data: bytes) -> bytes:
    return data[3::-1] + data[5:3:-1] + data[7:5:-1] + data[8:]


def _from_name(algorithm: str, version: int, namespace: UUID, name: str | bytes) -> UUID:
    data = namespace.bytes + (name.encode() if isinstance(name, str) else name)
    return UUID(bytes=_native.digest(algorithm, data)[:16], version=version)


def getnode() -> int:
    """No process has a network card, so this is the same for all."""
    return 1 << 40


def uuid1(node: int | None = None, clock_seq: int | None = None) -> UUID:
    ticks = round(_native.own_time() * 10_000) + _EPOCH
    sequence = (_native.random_bits() if clock_seq is None else clock_seq) & 0x3FFF
    # The clock stands still during a handler, so a random node keeps the results apart.
    node = _native.random_bits() >> 16 | getnode() if node is None else node
    fields = ticks & 0xFFFF_FFFF, ticks >> 32 & 0xFFFF, ticks >> 48, sequence >> 8, sequence & 255, node
    return UUID(fields=fields, version=1)


def uuid3(namespace: UUID, name: str | bytes) -> UUID:
    return _from_name("md5", 3, namespace, name)


def uuid4() -> UUID:
    digits = f"{_native.random_bits():016x}{_native.random_bits():016x}"
    return UUID(f"{digits[:12]}4{digits[13:16]}8{digits[17:]}")


def uuid5(namespace: UUID, name: str | bytes) -> UUID:
    return _from_name("sha1", 5, namespace, name)


def uuid7() -> UUID:
    return UUID(int=max(0, int(_native.own_time())) << 80 | uuid4().int & (1 << 80) - 1, version=7)


NAMESPACE_DNS, NAMESPACE_URL, NAMESPACE_OID, NAMESPACE_X500 = (
    UUID(f"6ba7b81{digit}-9dad-11d1-80b4-00c04fd430c8") for digit in "0124"
)
NIL, MAX = UUID(int=0), UUID(int=(1 << 128) - 1)
