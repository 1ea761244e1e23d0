"""New program: the smallest one that sends a message."""

PROCESSES = 2


class Process:
    def start(self):
        send(others, "hello")

    def on_hello(self, sender):
        print("hello from", sender)
