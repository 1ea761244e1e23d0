"""Guesses which classes of an anysystem program to run, and with which arguments."""

from _loader import parameters

TYPE_CHECKING = False  # Importing `typing` or `re` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

GROUP_SIZE = 3
# A first parameter that starts with one of these is the process's own name, whatever the classes are called.
OWN_WORDS = ("id", "me", "my", "name", "node", "own", "pid", "proc", "process", "self")
# Words that end in s without naming processes.
QUANTITIES = ("attempts", "hops", "ms", "retries", "rounds", "s", "seconds", "secs", "steps", "tries", "vnodes")
DURATIONS = ("delay", "duration", "interval", "period", "timeout")
LEADERS = ("coordinator", "leader", "master", "primary", "root", "seed", "sequencer", "server")
COLLECTIONS = {"collection", "frozenset", "iterable", "list", "sequence", "set", "tuple"}


def words_in(text: str) -> list[str]:
    return "".join(c if c.isalnum() or c == "_" else " " for c in text).split()


def last_word(name: str) -> str:
    """`Server` for `PingServer`."""
    starts = [i for i in range(1, len(name)) if "a" <= name[i - 1] <= "z" and "A" <= name[i] <= "Z"]
    return name[max(starts, default=0) :]


def constructor_parameters(kind: Any) -> list[dict[str, Any]]:
    return parameters(kind.__init__) if hasattr(kind.__init__, "__code__") else []


def required_parameters(kind: Any) -> list[tuple[str, list[str]]]:
    """Each parameter without a default, with the words of its annotation, such as `list` and `int`."""
    try:
        annotations = dict(kind.__init__.__annotations__)
    except Exception:  # They are only evaluated now, and may name anything.
        annotations = {}
    ignored = ("class", "typing", "collections", "abc", "optional", "union", "none", "any")
    required = [parameter["name"] for parameter in constructor_parameters(kind) if parameter["default"] is None]
    words = [words_in(str(annotations.get(name, "")).lower()) for name in required]
    return [(name, [word for word in words[i] if word not in ignored]) for i, name in enumerate(required)]


def is_group(parameter: str, annotation: list[str]) -> bool:
    """Whether a parameter lists processes."""
    words = parameter.lower().split("_")
    if annotation:
        return annotation[0] in COLLECTIONS
    is_plural = parameter.endswith("s") and not parameter.endswith("ss") and words[-1] not in QUANTITIES
    return (is_plural or words[-1] in ("list", "everybody")) and words[0] not in ("n", "num", "max", "min")


def stem(parameter: str) -> str:
    """`worker` for `workers`, `worker_ids` and `all_workers`."""
    return parameter.lower().removeprefix("all_").removeprefix("other_").split("_")[0].removesuffix("s")


class Cast:
    """The processes, each with a class and a name."""

    def __init__(self, classes: list[type], given_names: list[str] | None) -> None:
        self.is_uniform = len(classes) == 1
        roles = [last_word(kind.__name__).lower()[:30] for kind in classes]
        if len(set(roles)) < len(roles):
            roles = [kind.__name__[-30:] for kind in classes]
        required = [required_parameters(kind) for kind in classes]
        groups = {stem(name) for each in required for name, annotation in each if is_group(name, annotation)}
        counts = [GROUP_SIZE if role in groups or self.is_uniform else 1 for role in roles]
        if given_names and self.is_uniform:
            counts = [len(given_names)]
        members = [(i, number) for i, count in enumerate(counts) for number in range(1, count + 1)]
        self.classes = [classes[i] for i, _ in members]
        self.roles = [roles[i].lower() for i, _ in members]
        self.names = [f"{roles[i]}{number}" if counts[i] > 1 else roles[i] for i, number in members]
        # Programs with numeric ids send to `str(id)`.
        if self.is_uniform or any(each and each[0][1] == ["int"] and self.is_id(each[0][0]) for each in required):
            self.names = given_names if given_names and self.is_uniform else [str(i) for i in range(len(members))]

    def is_id(self, parameter: str) -> bool:
        return parameter.lower().endswith(("id", "name", "rank", "index", "idx")) or parameter in OWN_WORDS

    def others(self, me: int) -> list[int]:
        """Starting with the next process."""
        return [*range(me + 1, len(self.names)), *range(me)]

    def group(self, me: int, parameter: str) -> list[int]:
        everybody = list(range(len(self.names)))
        named = [i for i in everybody if stem(parameter) and stem(parameter) in self.roles[i]] or everybody
        return [i for i in named if i != me or not parameter.startswith(("other", "neighbo"))]

    def process(self, me: int, position: int, parameter: str) -> int | None:
        """The process that a parameter names."""
        word = parameter.lower().split("_")[0]
        named = [i for i in self.others(me) if word in self.roles[i] and not self.is_uniform and len(word) > 2]
        if position == 0:
            return named[0] if named and word not in OWN_WORDS and word not in self.roles[me] else me
        if named:
            return named[0]
        if word in ("next", "right", "successor"):
            return (me + 1) % len(self.names)
        if word in LEADERS and (self.is_id(parameter) or parameter == word != "seed"):
            return 0
        if word in ("prev", "previous", "left", "predecessor") or self.is_id(parameter) or parameter == "peer":
            return (me - 1) % len(self.names)
        return None

    def argument(self, me: int, position: int, parameter: str, annotation: list[str]) -> Any:
        kind, words = annotation[0] if annotation else "", parameter.lower().split("_")

        def identify(process: int) -> int | str:
            name = self.names[process]
            return name if "int" not in annotation or "str" in annotation else int(name) if name.isdigit() else process

        if kind in ("dict", "mapping", "bool"):
            return False if kind == "bool" else {}
        if is_group(parameter, annotation):
            return [identify(process) for process in self.group(me, parameter)]
        if kind == "float" or any(word in DURATIONS for word in words):
            return 1.0 if kind == "float" else 1
        if parameter.lower() in ("quorum", "quorum_size", "majority"):
            return len(self.names) // 2 + 1
        is_count = parameter.lower().endswith(("count", "size")) or parameter.lower().startswith(("num", "n_", "total"))
        if kind != "str" and (is_count or parameter in ("n", "N")):
            counted = [word for word in words if word not in ("n", "num", "number", "of", "total", "count")]
            return len(self.group(me, counted[0])) if counted else len(self.names)
        process = self.process(me, position, parameter)
        return identify(process) if process is not None else self.names[0] if kind == "str" else 1


def without_base_classes(classes: list[type]) -> list[type]:
    return [kind for kind in classes if not any(kind in other.__mro__[1:] for other in classes)]


def guess_processes(classes: list[type], given_names: list[str] | None = None) -> list[dict[str, Any]]:
    """Three processes of a single class. Otherwise one of each, or three if a constructor takes a list of them."""
    cast = Cast(without_base_classes(classes), given_names)
    processes = []
    for me, kind in enumerate(cast.classes):
        args = [cast.argument(me, position, *parameter) for position, parameter in enumerate(required_parameters(kind))]
        processes.append({"name": cast.names[me], "class": kind.__name__, "args": args})
    return processes


def one_per_class(classes: list[type]) -> list[dict[str, Any]]:
    """The guess of release c5ba8ec5. Its scenarios need the same names and arguments, so this must not change."""
    classes = without_base_classes(classes)
    names = [last_word(kind.__name__).lower() for kind in classes]
    if len(classes) == 1:
        classes, names = classes * 3, ["0", "1", "2"]
    elif len(set(names)) < len(names):
        names = [kind.__name__ for kind in classes]

    def argument(me: int, position: int, parameter: str) -> Any:
        if parameter.endswith(("count", "size")) or parameter.startswith(("num", "n_")):
            return len(names)
        if parameter.endswith("s"):
            return names
        if position == 0:
            return names[me]
        named = [name for name in names[me + 1 :] + names[:me] if parameter.split("_")[0] in name.lower()]
        return named[0] if named else names[me - 1] if parameter.endswith("id") else 1

    processes = []
    for me, kind in enumerate(classes):
        args = [argument(me, position, name) for position, (name, _) in enumerate(required_parameters(kind))]
        processes.append({"name": names[me], "class": kind.__name__, "args": args})
    return processes
