"""Calls the functions that are marked with `@show_table` and the like, and checks their results."""

from _errors import suggestion
from _variables import brief, shorten

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

# Views are drawn again for every event, and larger ones cannot be read.
ROWS_MAX = 200
COLUMNS_MAX = 70
RING_ITEMS_MAX = 128
ARROWS_MAX = 1_000
LABEL_CHARS_MAX = 40
CELL_CHARS_MAX = 160
SENTENCE_CHARS_MAX = 300
RING_KEYS = ("size", "nodes", "keys", "links", "links_label", "path", "path_label", "down")
PLURALS = {"is": "are", "has": "have"}
# One turn in the units of `RingPosition`.
TURN = 2**32


class Message:
    """Has the attributes that `messages_json` writes in the lab's `views.rs`."""

    def __init__(self, attributes: dict[str, Any]) -> None:
        vars(self).update(attributes)


class View:
    def __init__(self, kind: str, title: str, caption: str, function: Any) -> None:
        self.kind, self.caption, self.function = kind, caption, function
        self.is_panel = kind in ("table", "ring")
        name = getattr(function, "__name__", kind).replace("_", " ").strip().capitalize()
        self.title = text(title, LABEL_CHARS_MAX) or text(name, LABEL_CHARS_MAX) or kind.capitalize()
        code = getattr(getattr(function, "__wrapped__", function), "__code__", None)
        self.line = code.co_firstlineno if code else 1
        self.parameters = code.co_varnames[: code.co_argcount] if code else ()

    def describe(self) -> dict[str, Any]:
        caption, reads_messages = text(self.caption, SENTENCE_CHARS_MAX), "messages" in self.parameters
        return {"kind": self.kind, "title": self.title, "caption": caption, "reads_messages": reads_messages}

    def is_past_cut(self, process: Any) -> bool:
        if len(self.parameters) != 1:
            raise TypeError("a cut takes one process, as in def snapshot(process)")
        return bool(self.function(process))

    def content(self, processes: dict[str, Any], disks: dict[str, Any], messages: list[Any]) -> dict[str, Any]:
        offered = {"processes": processes, "disks": disks, "messages": [Message(sent) for sent in messages]}
        for name in self.parameters:
            if name not in offered:
                raise TypeError(f"a view can take processes, disks and messages, but not {name}")
        try:
            result = self.function(*(offered[name] for name in self.parameters))
        except KeyError as error:
            down = [name for name in disks if name not in processes and error.args == (name,)]
            if not down:
                raise
            # The closing sentence is followed by the processes that are down in any case.
            return {"sentence": f"{down[0]} is down." if self.is_panel else ""}
        if self.kind == "outcome":
            return {"sentence": text(outcome(result), SENTENCE_CHARS_MAX)}
        if result is None:
            raise TypeError("the function returns nothing")
        has_sentence = isinstance(result, tuple) and len(result) == 2 and isinstance(result[1], str)
        value, sentence = result if has_sentence else (result, "")
        crashed = [name for name in disks if name not in processes]
        content = ring(value, crashed) if self.kind == "ring" else table(value)
        return {self.kind: content, "sentence": text(sentence, SENTENCE_CHARS_MAX)}


def text(value: Any, limit: int) -> str:
    if isinstance(value, float):
        value = f"{value:.10g}"
    written = "–" if value is None else value if type(value) is str else brief(value)
    return shorten(" ".join(written.split()), limit)


def outcome(result: Any) -> str:
    """A text as it is, or a sentence for each phrase in a dict such as {"P1": "is blocked"}."""
    if result is None or isinstance(result, str):
        return result or ""
    if not isinstance(result, dict):
        raise TypeError('an outcome is a sentence, or a dict such as {"P1": "is the leader"}')
    sentences = []
    for phrase in dict.fromkeys(filter(None, result.values())):
        names = [str(name) for name in result if result[name] == phrase]
        verb, _, rest = str(phrase).partition(" ")
        if len(names) > 1 and verb in PLURALS:
            sentences.append(f"{', '.join(names[:-1])} and {names[-1]} {PLURALS[verb]} {rest}.")
        else:
            sentences += [f"{name} {phrase}." for name in names]
    return " ".join(sentences)


def require_at_most(limit: int, items: Any, what: str) -> None:
    if len(items) > limit:
        raise ValueError(f"a view can have {limit:,} {what}, but this one has {len(items):,}")


def table(rows: Any) -> dict[str, Any]:
    if not isinstance(rows, list | tuple) or not all(isinstance(row, dict) and row for row in rows):
        raise TypeError('a table is a list of dicts, such as [{"Process": "P1", "Term": 2}]')
    require_at_most(ROWS_MAX, rows, "rows")
    columns = dict.fromkeys(column for row in rows for column in row)
    require_at_most(COLUMNS_MAX, columns, "columns")
    return {
        "columns": [text(column, LABEL_CHARS_MAX) for column in columns],
        "rows": [[text(row.get(column, ""), CELL_CHARS_MAX) for column in columns] for row in rows],
    }


def points(positions: Any, what: str, size: int) -> list[dict[str, Any]]:
    if not isinstance(positions, dict):
        raise TypeError(f'a ring\'s {what} are a dict of names and positions, such as {{"a": 0}}')
    require_at_most(RING_ITEMS_MAX, positions, what)
    for name, position in positions.items():
        if not isinstance(position, int) or not 0 <= position < size:
            raise ValueError(f"the position of {name} must be a whole number from 0 to {size - 1}, not {position!r}")
    return [{"name": text(name, LABEL_CHARS_MAX), "at": at * TURN // size} for name, at in positions.items()]


def node_indices(names: Any, nodes: list[Any]) -> list[int]:
    for name in names:
        if name not in nodes:
            raise ValueError(f"the ring has no node {name!r}")
    return [nodes.index(name) for name in names]


def ring(parts: Any, crashed: list[str]) -> dict[str, Any]:
    if not isinstance(parts, dict) or "size" not in parts or "nodes" not in parts:
        raise TypeError('a ring is a dict such as {"size": 8, "nodes": {"P1": 0, "P2": 5}}')
    for key in parts:
        if key not in RING_KEYS:
            raise ValueError(f"a ring has no part {key!r}" + suggestion(str(key), RING_KEYS))
    size, links, path = parts["size"], parts.get("links", []), parts.get("path", [])
    if not isinstance(size, int) or size < 1:
        raise ValueError(f"a ring's size must be a positive whole number, not {size!r}")
    if not isinstance(path, list | tuple):
        raise TypeError('a ring\'s path is a list of nodes, such as ["P1", "P2"]')
    if not isinstance(links, list | tuple) or not all(isinstance(p, list | tuple) and len(p) == 2 for p in links):
        raise TypeError('a ring\'s links are a list of pairs, such as [("P1", "P2")]')
    down = parts.get("down", crashed)
    if not isinstance(down, list | tuple):
        raise TypeError('the nodes that are down are a list, such as ["P1"]')
    require_at_most(ARROWS_MAX, [*links, *path[1:]], "arrows")
    return {
        # A position on a larger ring is rounded, so its number cannot be written.
        "size": int(size) if size <= TURN // 2 else None,
        "nodes": points(parts["nodes"], "nodes", size),
        "keys": points(parts.get("keys", {}), "keys", size),
        "down": [index for index, name in enumerate(parts["nodes"]) if name in down],
        "links": [node_indices(link, list(parts["nodes"])) for link in links],
        "path": node_indices(path, list(parts["nodes"])),
        "links_label": text(parts.get("links_label", ""), LABEL_CHARS_MAX),
        "path_label": text(parts.get("path_label", ""), LABEL_CHARS_MAX),
    }
