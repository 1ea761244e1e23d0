"""The hashes that consistent hashing and Merkle trees use."""

import _native


class Hash:
    """The algorithm is named by the subclass."""

    def __init__(self, data: bytes = b"", usedforsecurity: bool = True) -> None:
        self.data = b""
        self.update(data)

    def update(self, data: bytes | str) -> None:
        if isinstance(data, str):
            raise TypeError("Strings must be encoded before hashing")
        self.data += data

    def digest(self) -> bytes:
        return _native.digest(type(self).__name__, self.data)

    def hexdigest(self) -> str:
        return self.digest().hex()


class md5(Hash): ...


class sha1(Hash): ...


class sha256(Hash): ...


class sha512(Hash): ...
