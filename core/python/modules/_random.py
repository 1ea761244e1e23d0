"""The generator under `random`. Without a seed it draws from the engine."""

import _native


class Random:
    _state: bytes | None = None

    def seed(self, value: object = None) -> None:
        self._state = None if value is None else repr(value).encode()

    def getstate(self) -> bytes | None:
        return self._state

    def setstate(self, state: bytes | None) -> None:
        self._state = state

    def getrandbits(self, count: int) -> int:
        bits = 0
        for _ in range(0, count, 64):
            _native.step()
            if self._state is not None:
                self._state = _native.digest("md5", self._state)
            bits = bits << 64 | (_native.random_bits() if self._state is None else int.from_bytes(self._state[:8]))
        return bits >> -count % 64

    def random(self) -> float:
        return self.getrandbits(53) / (1 << 53)
