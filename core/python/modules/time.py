"""The time on the process's simulated clock."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any


def time() -> float:
    return _native.own_time() / 1000


def time_ns() -> int:
    return round(_native.own_time() * 1_000_000)


def sleep(seconds: float) -> None:
    raise RuntimeError("a handler cannot sleep; use timer() to do something later")


def __getattr__(name: str) -> Any:
    """Few programs need dates, so those functions are loaded on demand."""
    if name not in ("asctime", "ctime", "gmtime", "localtime", "mktime", "strftime", "struct_time"):
        raise AttributeError(f"time.{name} is not available in the simulation")
    import _dates

    return getattr(_dates, name)


monotonic = perf_counter = process_time = time
monotonic_ns = perf_counter_ns = process_time_ns = time_ns
timezone, altzone, daylight, tzname = 0, 0, 0, ("UTC", "UTC")
