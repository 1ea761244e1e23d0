"""One process appends to a log and copies each entry to the others. A rule reads all logs after every event."""

REQUESTS = 1000


class Process:
    def start(self) -> None:
        self.log: list[dict[str, object]] = []

    def put(self) -> None:
        entry = {"term": 1, "index": len(self.log), "cmd": "x"}
        self.log.append(entry)
        send(others, "append", entry=entry)

    def on_append(self, sender: str, entry: dict[str, object]) -> None:
        self.log.append(entry)


def always_short(processes: dict[str, Process]) -> bool:
    """No follower is ahead."""
    return all(len(p.log) <= len(processes["P1"].log) for p in processes.values())


def scenario_load() -> None:
    workload(0, ["P1"], "put", count=REQUESTS, every_ms=10)
    until(10 * REQUESTS + 100)
