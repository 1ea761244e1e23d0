"""The locks of `threading`. A process has one thread, so they only have to notice when it would wait for itself."""

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any


class Lock:
    is_reentrant = False

    def __init__(self) -> None:
        self.depth = 0

    def __repr__(self) -> str:
        return f"<{'locked' if self.depth else 'unlocked'} {type(self).__name__}>"

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if self.depth and not self.is_reentrant:
            if blocking and timeout < 0:
                raise RuntimeError("acquire() would wait for ever, because this process already holds the lock")
            return False
        self.depth += 1
        return True

    def release(self) -> None:
        if not self.depth:
            raise RuntimeError("release unlocked lock")
        self.depth -= 1

    def locked(self) -> bool:
        return self.depth > 0

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *error: object) -> None:
        self.release()


class RLock(Lock):
    is_reentrant = True


def __getattr__(name: str) -> Any:
    raise AttributeError(f"threading.{name} is not available in the simulation; use timer() to do something later")
