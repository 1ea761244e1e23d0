"""Random identifiers, drawn from the engine."""

import _native


class UUID(str):
    """Compares, hashes and prints as its usual text."""

    hex = property(lambda self: self.replace("-", ""))
    int = property(lambda self: int(self.hex, 16))


def uuid4() -> UUID:
    digits = f"{_native.random_bits():016x}{_native.random_bits():016x}"
    return UUID(f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-8{digits[17:20]}-{digits[20:]}")
