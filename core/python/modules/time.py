"""Virtual time."""

import _native


def time() -> float:
    return _native.now() / 1000


def time_ns() -> int:
    return round(_native.now() * 1_000_000)


def sleep(seconds: float) -> None:
    raise RuntimeError("a handler cannot sleep; use timer() to do something later")


monotonic = perf_counter = time
monotonic_ns = perf_counter_ns = time_ns
