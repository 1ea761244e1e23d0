"""The interface of the teaching framework anysystem (formerly dslab-mp), on Lightcone's engine."""

import _native

TYPE_CHECKING = False  # Importing `typing` or `json` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

    JSON = Any

__all__ = ["JSON", "Context", "Message", "Process", "StateMember"]
# As in `src/api.rs`. anysystem itself allows 50.
NAME_CHARS_MAX = 100


def __getattr__(name: str) -> Any:
    if name == "JSON":
        from typing import Any

        return Any
    raise AttributeError(f"module 'anysystem' has no attribute {name!r}")


class Message:
    """A type and any JSON value, usually a dict. Programs often read `_type` and `_data` directly."""

    def __init__(self, message_type: str, data: Any) -> None:
        self._type, self._data = message_type, data

    type = property(lambda self: self._type)

    @classmethod
    def from_json(cls, message_type: str, json_str: str) -> Message:
        import json

        return cls(message_type, json.loads(json_str))

    def __repr__(self) -> str:
        return f"{self._type} {self._data}"

    def __getitem__(self, field: str) -> Any:
        return self._data[field]

    def __setitem__(self, field: str, value: Any) -> None:
        _native.note_write(self._data)[field] = value

    def __contains__(self, field: str) -> bool:
        return field in self._data

    def get(self, field: str, default: Any = None) -> Any:
        return self._data.get(field, default)

    def remove(self, field: str) -> None:
        _native.note_write(self._data).pop(field, None)


def as_json(value: Any) -> Any:
    """The framework sends JSON, so tuples arrive as lists and keys as strings."""
    if value is None or type(value) in (str, int, float, bool):
        return value
    if isinstance(value, (list, tuple)):
        return [as_json(item) for item in value]
    if isinstance(value, dict):
        return {as_json(k) if isinstance(k, str) else to_text(k): as_json(item) for k, item in value.items()}
    import json

    return json.loads(json.dumps(value))


def to_text(key: Any) -> str:
    import json

    return json.dumps(key)


def check_name(function: str, what: str, name: object) -> None:
    if not isinstance(name, str):
        raise TypeError(f"ctx.{function}() needs a string as the {what}, not {name!r}")
    if len(name) > NAME_CHARS_MAX:
        raise ValueError(f"ctx.{function}() got a {what} of {len(name)} characters, but the limit is {NAME_CHARS_MAX}")


def checked_data(function: str, msg: Any) -> Any:
    if not hasattr(msg, "_data"):
        raise TypeError(f"the first argument of ctx.{function}() must be a Message, not {type(msg).__name__}")
    check_name(function, "message type", msg.type)
    try:
        return as_json(msg._data)
    except TypeError as error:
        raise TypeError(f"ctx.{function}() sends JSON: {error}") from None


def checked_ms(function: str, timer_name: object, delay: Any) -> float:
    check_name(function, "timer name", timer_name)
    if not hasattr(delay, "__float__"):
        raise TypeError(f"ctx.{function}() needs a number of seconds as the delay, not {delay!r}")
    if not delay >= 0:
        raise ValueError(f"ctx.{function}() needs a delay of at least 0, not {delay!r}")
    return delay * 1000


class Context:
    """What a handler can do. Times are in seconds."""

    def send(self, msg: Message, to: str) -> None:
        if _native.send_plain_message(msg, to):
            return
        data = checked_data("send", msg)
        if not hasattr(to, "__iter__"):
            raise TypeError(f"ctx.send() needs a string as the receiver, not {to!r}")
        if isinstance(data, dict):
            _native.send(to, msg.type, **data)
        else:
            _native.send_value(to, msg.type, data)

    def send_local(self, msg: Message) -> None:
        data = checked_data("send_local", msg)
        _native.reply({"type": as_json(msg.type), "data": data})

    def set_timer(self, timer_name: str, delay: float) -> None:
        _native.timer(timer_name, checked_ms("set_timer", timer_name, delay))

    def set_timer_once(self, timer_name: str, delay: float) -> None:
        _native.timer_once(timer_name, checked_ms("set_timer_once", timer_name, delay))

    def cancel_timer(self, timer_name: str) -> None:
        check_name("cancel_timer", "timer name", timer_name)
        _native.cancel(timer_name)

    def time(self) -> float:
        return _native.own_time() / 1000

    _time = property(time)


def StateMember(value: Any) -> Any:
    """Early versions of dslab-mp saved only the attributes that were marked with this."""
    return value


class Process:
    """The base class of processes. A handler that is not overridden ignores its input."""

    _anysystem_ = True

    def on_start(self, ctx: Context) -> None: ...

    def on_local_message(self, msg: Message, ctx: Context) -> None: ...

    def on_message(self, msg: Message, sender: str, ctx: Context) -> None: ...

    def on_timer(self, timer_name: str, ctx: Context) -> None: ...


# A trace's hash covers the first line of each handler that runs, so these lines must stay as they were released.
for _name, _line in (("on_local_message", 81), ("on_message", 83), ("on_timer", 85)):
    vars(Process)[_name].__code__ = vars(Process)[_name].__code__.replace(co_firstlineno=_line)
