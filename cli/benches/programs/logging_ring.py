"""A token makes 3,000 hops, and each is appended to a list."""

from anysystem import Context, Message, Process

NETWORK = {"delay_ms": 1}


class Node(Process):
    def __init__(self, node_id: str, next_id: str) -> None:
        self.next_id = next_id
        self.log: list[dict[str, object]] = []

    def on_start(self, ctx: Context) -> None:
        pass

    def on_local_message(self, msg: Message, ctx: Context) -> None:
        ctx.send(Message("TOKEN", {"hops": msg["hops"]}), self.next_id)

    def on_message(self, msg: Message, sender: str, ctx: Context) -> None:
        self.log.append({"from": sender, "hops": msg["hops"]})
        if msg["hops"] > 1:
            ctx.send(Message("TOKEN", {"hops": msg["hops"] - 1}), self.next_id)
        else:
            ctx.send_local(Message("DONE", {}))

    def on_timer(self, timer_name: str, ctx: Context) -> None:
        pass


def scenario_hops() -> None:
    at(0, "0", "START", hops=3_000)
    until(3_010)
