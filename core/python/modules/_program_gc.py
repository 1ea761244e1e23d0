"""`gc` for programs. Memory is copied after every event, so there is never anything to collect."""


def collect(generation: int = 2) -> int:
    return 0


def disable() -> None: ...


enable = disable
