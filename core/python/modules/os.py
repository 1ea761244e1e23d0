"""What `random`, `secrets` and `contextlib` need of `os`. Programs cannot import it."""

import _native


def urandom(size: int) -> bytes:
    return bytes(_native.random_bits() & 255 for _ in range(size))
