"""The hashes that CPython guarantees. An object keeps its input, so that a process can save it."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any


class Hash:
    """The algorithm is named by the subclass."""

    digest_size: int
    block_size: int
    name = property(lambda self: type(self).__name__)

    def __init_subclass__(cls, sizes: tuple[int, int] = (0, 0)) -> None:
        cls.digest_size, cls.block_size = sizes

    def __init__(self, data: Any = b"", usedforsecurity: bool = True, string: Any = b"") -> None:
        self.data = b""
        self.update(data)
        self.update(string)

    def update(self, data: Any) -> None:
        if isinstance(data, str):
            raise TypeError("Strings must be encoded before hashing")
        if not isinstance(data, bytes | bytearray) and not hasattr(data, "tobytes"):
            raise TypeError(f"{self.name}() needs bytes, not {type(data).__name__}")
        self.data += bytes(data)

    def copy(self) -> Hash:
        other = object.__new__(type(self))
        vars(other).update(vars(self))
        return other

    def digest(self) -> bytes:
        return _native.digest(self.name, self.data)

    def hexdigest(self, *args: Any, **named: Any) -> str:
        return self.digest(*args, **named).hex()


class Shake(Hash):
    def digest(self, length: int = -1) -> bytes:
        if length < 0:
            raise TypeError(f"the digest of {self.name}() needs a length")
        return _native.shake(int(self.name[-3:]), self.data, length)


class Blake2(Hash):
    def __init__(
        self,
        data: Any = b"",
        *,
        digest_size: int | None = None,
        key: bytes = b"",
        salt: bytes = b"",
        person: bytes = b"",
        usedforsecurity: bool = True,
    ) -> None:
        most = type(self).digest_size
        self.digest_size = most if digest_size is None else digest_size
        if not 1 <= self.digest_size <= most:
            raise ValueError(f"digest_size must be between 1 and {most} bytes")
        for what, value, limit in [("key", key, most), ("salt", salt, most // 4), ("person", person, most // 4)]:
            if len(value) > limit:
                raise ValueError(f"maximum {what} length is {limit} bytes")
        self.options = bytes(salt), bytes(person), len(key)
        super().__init__(key.ljust(self.block_size, b"\0") if key else b"")
        self.update(data)

    def digest(self) -> bytes:
        return _native.blake2(self.name == "blake2b", self.data, *self.options, self.digest_size)[: self.digest_size]


def _define(base: type, **algorithms: tuple[int, int]) -> list[Any]:
    """Each algorithm has its digest size and its block size."""
    return [type(name, (base,), {"__module__": __name__}, sizes=sizes) for name, sizes in algorithms.items()]


md5, sha1, sha224, sha256 = _define(Hash, md5=(16, 64), sha1=(20, 64), sha224=(28, 64), sha256=(32, 64))
sha384, sha512 = _define(Hash, sha384=(48, 128), sha512=(64, 128))
sha3_224, sha3_256 = _define(Hash, sha3_224=(28, 144), sha3_256=(32, 136))
sha3_384, sha3_512 = _define(Hash, sha3_384=(48, 104), sha3_512=(64, 72))
shake_128, shake_256 = _define(Shake, shake_128=(0, 168), shake_256=(0, 136))
blake2b, blake2s = _define(Blake2, blake2b=(64, 128), blake2s=(32, 64))
algorithms_guaranteed = algorithms_available = frozenset(
    name for name, value in list(globals().items()) if isinstance(value, type) and name.islower()
)


def new(name: str, data: Any = b"", **options: Any) -> Any:
    known = name.lower().replace("sha-", "sha").replace("-", "_")
    if known not in algorithms_guaranteed:
        raise ValueError(f"unsupported hash type {name}")
    return globals()[known](data, **options)


def pbkdf2_hmac(hash_name: str, password: bytes, salt: bytes, iterations: int, dklen: int | None = None) -> bytes:
    import hmac

    size, key = new(hash_name).digest_size, b""
    while len(key) < (dklen or size):
        block, total = salt + (len(key) // size + 1).to_bytes(4), 0
        for _ in range(iterations):
            _native.step()
            block = hmac.digest(password, block, hash_name)
            total ^= int.from_bytes(block)
        key += total.to_bytes(size)
    return key[: dklen or size]
