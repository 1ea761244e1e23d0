"""Reads the source of an anysystem program to guess its local messages and the delays of its timers.

The guesses fill the page's forms and feed searches. They never limit what a program accepts.
"""

import _ast

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

TYPE_ATTRIBUTES = ("type", "_type")
PROCESS_WORDS = ("to", "dest", "destination", "id", "node", "peer", "process", "receiver", "seed", "target")
NUMBER_WORDS = ("amount", "by", "count", "delay", "delta", "n", "num", "number", "quorum", "seq", "timeout", "ttl")
TEXT_WORDS = ("command", "data", "item", "key", "message", "payload", "text", "title", "value")
# A client gets these from an earlier reply, so only their absence can be guessed.
OPAQUE_WORDS = ("context", "cursor")
TEXT_METHODS = ("encode", "endswith", "lower", "split", "startswith", "strip", "upper")
ARITHMETIC = (_ast.Sub, _ast.Mult, _ast.Div, _ast.FloorDiv, _ast.Pow)
CALL_DEPTH_MAX = 8
HELPERS_MAX = 1000

# The message types under which some code runs; `None` stands for all.
Types = list[str] | None


def children(node: Any) -> list[Any]:
    # Otherwise the watchdog would take the reading of a long file for one slow operation.
    _native.note_line(0)
    values = [getattr(node, name, None) for name in node._fields]
    items = [item for value in values for item in (value if isinstance(value, list) else [value])]
    return [item for item in items if isinstance(item, _ast.AST) and item._fields]


def descendants(node: Any) -> list[Any]:
    """In the order of the source, with `node` first."""
    found, pending = [], [node]
    while pending:
        found.append(pending.pop())
        pending += reversed(children(found[-1]))
    return found


def last_name(node: Any) -> str | None:
    """`x` for both `x` and `self.x`."""
    return node.id if isinstance(node, _ast.Name) else node.attr if isinstance(node, _ast.Attribute) else None


def called_name(node: Any) -> str | None:
    return last_name(node.func) if isinstance(node, _ast.Call) else None


def argument(call: Any, position: int, name: str) -> Any:
    named = [keyword.value for keyword in call.keywords if keyword.arg == name]
    return call.args[position] if position < len(call.args) else named[0] if named else None


def first_line(function: Any) -> int | None:
    """Where the program defines a function, if it does."""
    function = getattr(function, "__func__", function)
    code: Any = getattr(getattr(function, "__wrapped__", function), "__code__", None)
    is_own = getattr(code, "co_filename", None) == "<program>" and code.co_name not in ("<lambda>", "__annotate__")
    return code.co_firstlineno if is_own else None


def definition_lines(names: dict[str, Any]) -> list[int]:
    """Where the global functions and the methods begin."""
    members = [member for value in names.values() if isinstance(value, type) for member in vars(value).values()]
    return sorted({line for value in [*names.values(), *members] if (line := first_line(value))})


def parse_in_pieces(text: str, starts: list[int]) -> list[Any]:
    """All nodes of a program. RustPython takes quadratic time to build a tree, so it gets one function at a time."""
    lines, nodes = [*text.replace("\r\n", "\n").split("\n"), ""], []
    for start, end in zip([1, *starts], [*starts, len(lines)], strict=True):
        piece, following = lines[start - 1 : end - 1], lines[end - 1]
        # A method needs a block around it, and a class that begins in this piece needs a body.
        head = "if 1:" if piece and piece[0].lstrip()[:1] in ("d", "@") and piece[0][0].isspace() else ""
        tail = following[: len(following) - len(following.lstrip())] + "pass"
        found = descendants(compile("\n".join([head, *piece, tail]), "<piece>", "exec", _ast.PyCF_ONLY_AST))
        for function in (node for node in found if isinstance(node, _ast.FunctionDef)):
            function.lineno += start - 2
        nodes += found
    return nodes


class Source:
    """A program's syntax tree, and the values of its constants."""

    def __init__(self, text: str, names: dict[str, Any]) -> None:
        self.names = names
        try:
            self.nodes = parse_in_pieces(text, definition_lines(names))
        except SyntaxError:  # A definition is in an unusual place.
            self.nodes = parse_in_pieces(text, [])
        self.functions: dict[str, list[Any]] = {}
        self.calls = [node for node in self.nodes if isinstance(node, _ast.Call)]
        self.assignments: dict[str | None, list[Any]] = {}
        for node in self.nodes:
            if isinstance(node, _ast.FunctionDef):
                self.functions.setdefault(node.name, []).append(node)
            elif isinstance(node, _ast.Assign | _ast.AnnAssign) and node.value:
                for target in node.targets if isinstance(node, _ast.Assign) else [node.target]:
                    self.assignments.setdefault(last_name(target), []).append(node.value)
        self.assignments.pop(None, None)

    def function(self, kind: type, name: Any) -> Any:
        """The definition of a method of a class, or else of a global function."""
        found = next((vars(base)[name] for base in kind.__mro__ if name in vars(base)), self.names.get(name or ""))
        line = first_line(found)
        return next((f for f in self.functions.get(name, ()) if line and f.lineno >= line), None)

    def values(self, node: Any, depth: int = 0) -> list[Any]:
        """The strings and numbers that an expression may be or contain, as far as the source shows."""
        if node is None or depth > CALL_DEPTH_MAX:
            return []
        if isinstance(node, _ast.Constant):
            return [node.value] if isinstance(node.value, str | int | float) else []
        if isinstance(node, _ast.BinOp):
            left, right = (self.numbers(side, depth + 1) for side in (node.left, node.right))
            if not left or not right or not isinstance(node.op, _ast.Add | _ast.Sub | _ast.Mult | _ast.Div):
                return []
            a, b = max(left), max(right)
            return [{"Add": a + b, "Sub": a - b, "Mult": a * b, "Div": a / (b or 1)}[type(node.op).__name__]]
        if isinstance(node, _ast.Attribute) and node.attr == "name" and isinstance(node.value, _ast.Attribute):
            return [node.value.attr]
        if isinstance(node, _ast.Attribute) and node.attr == "value":
            parts = [node.value]
        elif isinstance(node, _ast.Tuple | _ast.List | _ast.Set | _ast.Dict):
            parts = node.keys if isinstance(node, _ast.Dict) else node.elts
        elif called_name(node) in ("set", "frozenset", "uniform", "randint", "max", "min", "float"):
            parts = node.args
        else:
            parts = self.assignments.get(last_name(node), [])[:2]
        return [value for part in parts for value in self.values(part, depth + 1)]

    def strings(self, node: Any) -> list[str]:
        return [value for value in self.values(node) if isinstance(value, str)]

    def numbers(self, node: Any, depth: int = 0) -> list[float]:
        return [value for value in self.values(node, depth) if not isinstance(value, str) and abs(value) < 1e9]

    def delays(self) -> list[float | None]:
        """For each place that sets a timer, its longest delay in seconds if that is known."""
        timers = [call for call in self.calls if called_name(call) in ("set_timer", "set_timer_once")]
        return [max(self.numbers(argument(call, 1, "delay")), default=None) for call in timers]

    def field_name(self, node: Any) -> str | None:
        """The key in `x["key"]` or `x.get("key")`."""
        is_read = isinstance(node, _ast.Subscript) and isinstance(node.ctx, _ast.Load)
        key = node.slice if is_read else argument(node, 0, "key") if called_name(node) == "get" else None
        names = self.strings(key) if isinstance(key, _ast.Constant | _ast.Name | _ast.Attribute) else []
        return names[0] if len(names) == 1 else None

    def fields_behind(self, node: Any, depth: int = 0) -> list[str]:
        """The fields whose value an expression may have."""
        _native.note_line(0)
        name = self.field_name(node)
        assigned = self.assignments.get(last_name(node), []) if depth < 2 else []
        return [name] if name else [field for value in assigned for field in self.fields_behind(value, depth + 1)]

    def uses(self) -> dict[str, str]:
        """What the program takes each field for: a `list`, `numbers`, a `number`, a `text` or a `process`."""
        used: dict[str, list[Any]] = {"list": [], "numbers": [], "number": [], "text": [], "process": []}
        for node in self.nodes:
            if isinstance(node, _ast.For | _ast.comprehension):
                used["list"].append(node.iter)
            elif isinstance(node, _ast.UnaryOp) and isinstance(node.op, _ast.USub):
                used["number"].append(node.operand)
            elif isinstance(node, _ast.BinOp | _ast.AugAssign):
                sides = [node.left, node.right] if isinstance(node, _ast.BinOp) else [node.target, node.value]
                has_number = isinstance(node.op, _ast.Add | _ast.Mod) and any(map(self.numbers, sides))
                used["number"] += sides if has_number or isinstance(node.op, ARITHMETIC) else []
            elif isinstance(node, _ast.Compare) and isinstance(node.ops[0], _ast.Lt | _ast.LtE | _ast.Gt | _ast.GtE):
                sides = [node.left, *node.comparators]
                used["number"] += sides if any(self.numbers(s) or called_name(s) == "len" for s in sides) else []
        for call in self.calls:
            name = called_name(call)
            used["process"] += [argument(call, 1, "to")] if name == "send" else []
            used["text"] += [call.func.value] if name in TEXT_METHODS and isinstance(call.func, _ast.Attribute) else []
            used["number"] += call.args if name == "range" else []
            used["number"] += [argument(call, 1, "delay")] if name in ("set_timer", "set_timer_once") else []
            used["numbers"] += call.args[:1] if name == "sum" else []
        return {field: use for use, nodes in used.items() for node in nodes for field in self.fields_behind(node)}


def example_values(field: str, use: str | None, processes: list[str]) -> list[Any]:
    """Where nothing else is known, the names of processes are the safest strings."""
    words = field.lower().split("_")
    if words[-1] in OPAQUE_WORDS:
        return [None]
    if use == "process" or (use is None and words[-1] in PROCESS_WORDS):
        return list(processes)
    if use == "number" or (use is None and words[-1] in NUMBER_WORDS):
        return [1, 2, 3]
    if use == "numbers":
        return [[1, 2, 3]]
    return ["a", "b"] if words[-1] in TEXT_WORDS else [processes] if use == "list" else list(processes)


class Reading:
    """What one handler of a class does with its message, including in the helpers to which it passes it."""

    def __init__(self, source: Source, kind: type, handler: str) -> None:
        self.source, self.kind = source, kind
        self.types: list[str] = []
        # Each field that is read, with whether it may be missing.
        self.reads: list[tuple[Types, str, bool]] = []
        # The types of messages that are stored or sent on, so that other code reads their fields.
        self.escapes: list[Types] = []
        # The fields that the handler sets itself.
        self.written: list[str] = []
        self.has_unknown_types = False
        self.visited: set[Any] = set()
        function = source.function(kind, handler)
        self.has_code = function is not None and any(
            isinstance(node, _ast.Call | _ast.Assign | _ast.AugAssign) for node in descendants(function)
        )
        if function and len(function.args.args) > 1:
            self.follow(function, {function.args.args[1].arg: "message"}, None)

    def follow(self, function: Any, roles: dict[str, str], types: Types) -> None:
        """`roles` says which variables hold the `message` (or its data), and which its `type`."""
        key = function.lineno, repr(roles), repr(types)
        if key not in self.visited and len(self.visited) < HELPERS_MAX:
            self.visited.add(key)
            self.visit_all(function.body, roles, types)

    def role(self, node: Any, roles: dict[str, str]) -> str | None:
        if isinstance(node, _ast.Attribute) and self.role(node.value, roles) == "message":
            return "type" if node.attr in TYPE_ATTRIBUTES else "message" if node.attr == "_data" else None
        if called_name(node) in ("upper", "lower", "strip") and isinstance(node.func, _ast.Attribute):
            return self.role(node.func.value, roles)
        return roles.get(node.id) if isinstance(node, _ast.Name) else None

    def tested(self, test: Any, roles: dict[str, str], operators: Any) -> list[str]:
        """The types that a condition compares the message's with."""
        if isinstance(test, _ast.BoolOp):
            return [name for value in test.values for name in self.tested(value, roles, operators)]
        if not isinstance(test, _ast.Compare) or not isinstance(test.ops[0], operators):
            return []
        sides = [test.left, test.comparators[0]]
        has_type = any(self.role(side, roles) == "type" for side in sides)
        return [name for side in sides if has_type and not self.role(side, roles) for name in self.source.strings(side)]

    def visit_all(self, nodes: list[Any], roles: dict[str, str], types: Types) -> None:
        for node in nodes:
            self.visit(node, roles, types)

    def visit_branch(self, body: list[Any], roles: dict[str, str], types: Types, names: list[str]) -> None:
        names = [name for name in names if types is None or name in types]
        self.types += names
        self.visit_all(body, roles, names or types)

    def visit(self, node: Any, roles: dict[str, str], types: Types) -> None:
        role = self.role(node, roles)
        field = self.source.field_name(node)
        holder = node.value if isinstance(node, _ast.Subscript) else getattr(getattr(node, "func", None), "value", None)
        if role:
            self.escapes += [types] if role == "message" else []
        elif self.role(holder, roles) == "message":
            self.reads += [(types, field, isinstance(node, _ast.Call))] if field else []
            self.written += self.source.strings(node.slice) if not field and isinstance(node, _ast.Subscript) else []
        elif isinstance(node, _ast.Assign) and isinstance(node.targets[0], _ast.Name) and self.role(node.value, roles):
            roles[node.targets[0].id] = self.role(node.value, roles) or ""
        elif isinstance(node, _ast.If):
            names = self.tested(node.test, roles, _ast.Eq | _ast.In)
            self.visit(node.test, roles, names or types)
            self.visit_branch(node.body, roles, types, names)
            self.visit_all(node.orelse, roles, types)
        elif isinstance(node, _ast.Match) and self.role(node.subject, roles) == "type":
            for case in node.cases:
                patterns = [part for part in descendants(case.pattern) if isinstance(part, _ast.MatchValue)]
                names = [name for pattern in patterns for name in self.source.strings(pattern.value)]
                self.visit_branch(case.body, roles, types, names)
        elif isinstance(node, _ast.Call) and isinstance(node.func, _ast.Subscript):
            if not self.visit_dispatch(node.func, holder, roles, types):
                self.visit_all(children(node), roles, types)
        elif not self.visit_dispatch(node, holder, roles, types) and not self.visit_call(node, roles, types):
            self.visit_all(children(node), roles, types)

    def visit_dispatch(self, node: Any, table: Any, roles: dict[str, str], types: Types) -> bool:
        """Other code that depends on the type, such as `handlers[msg.type]`. Returns whether there is a table."""
        if isinstance(node, _ast.Compare):
            self.types += self.tested(node, roles, _ast.cmpop) if types is None else []
        if isinstance(node, _ast.Compare) or called_name(node) in ("getattr", "startswith", "endswith") or table:
            parts = descendants(node) if called_name(node) == "getattr" else [table, *children(node)]
            is_lookup = called_name(node) in (None, "get", "getattr", "startswith", "endswith")
            if not is_lookup or all(self.role(part, roles) != "type" for part in parts):
                return False
            self.has_unknown_types = True
        tables = [table, *self.source.assignments.get(last_name(table), [])]
        entries = [pair for t in tables if isinstance(t, _ast.Dict) for pair in zip(t.keys, t.values, strict=True)]
        for key, value in entries:
            names, function = self.source.strings(key), self.source.function(self.kind, last_name(value))
            self.types += names
            others = [arg.arg for arg in function.args.args if arg.arg not in ("self", "ctx")] if function else []
            if others:
                self.follow(function, {others[0]: "message"}, names)
        return bool(entries)

    def visit_call(self, node: Any, roles: dict[str, str], types: Types) -> bool:
        """Follows the message into a helper. Returns whether `node` calls one."""
        is_on_self = isinstance(node, _ast.Call) and last_name(getattr(node.func, "value", None)) == "self"
        is_direct = is_on_self or (isinstance(node, _ast.Call) and isinstance(node.func, _ast.Name))
        function = self.source.function(self.kind, called_name(node)) if is_direct else None
        if function is None:
            return False
        names = [arg.arg for arg in function.args.args if arg.arg not in ("self", "cls")]
        given = [*zip(names, node.args, strict=False), *((keyword.arg, keyword.value) for keyword in node.keywords)]
        passed = {name: role for name, value in given if (role := self.role(value, roles))}
        self.visit_all([value for name, value in given if name not in passed], roles, types)
        if passed:
            self.follow(function, passed, types)
        return True

    def fields(self, name: str | None) -> list[tuple[str, bool]]:
        """The fields that are read of one type, or of any."""
        return [(field, may_lack) for types, field, may_lack in self.reads if not (name and types) or name in types]


def local_messages(source: Source, kind: type, classes: list[type]) -> dict[str, dict[str, bool]]:
    """The types that a class handles, each with its fields and whether they may be missing."""
    local = Reading(source, kind, "on_local_message")
    # A handler that treats all types alike gets the one that the course's tests send.
    names = local.types or (["MESSAGE"] if local.has_code and not local.has_unknown_types else [])
    remote = [Reading(source, other, "on_message") for other in classes] if local.escapes else []
    messages: dict[str, dict[str, bool]] = {}
    # All types list their fields in the same order. Trace hashes cover it.
    order = {field: i for i, field in enumerate(dict(local.fields(None)))}
    for name in names:
        fields = local.fields(name)
        if any(types is None or name in types for types in local.escapes):
            same = [reading for reading in remote if name in reading.types or not reading.types]
            forwarded = [field for reading in same for field in reading.fields(name)]
            forwarded = forwarded or [field for reading in remote for field in reading.fields(None)]
            fields += [field for field in forwarded if field[0] not in local.written]
        fields.sort(key=lambda field: order.get(field[0], len(order)))
        messages[name] = {field: (field, False) not in fields for field, _ in fields}
    return messages
