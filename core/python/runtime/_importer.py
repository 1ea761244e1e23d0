"""Imports the built-in modules, and limits what programs can import."""

import builtins
import codecs
import sys

import _native

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

AVAILABLE = (
    "abc anysystem array ast base64 binascii bisect collections contextlib copy dataclasses datetime dslabmp enum "
    "fractions functools gc graphlib hashlib heapq hmac io itertools json logging math numbers operator pprint queue "
    "random re secrets statistics string struct sys textwrap threading time traceback types typing uuid warnings zlib"
).split()
# Lightcone has only the parts of these that make sense in a simulation.
PARTIAL = "binascii gc io logging sys threading time traceback warnings zlib".split()
# Programs get these in place of the modules that the library uses.
REPLACED = {"dslabmp": "anysystem"} | {name: f"_program_{name}" for name in ("gc", "itertools", "sys", "threading")}
WORKAROUNDS = {
    "asyncio threading multiprocessing concurrent sched signal": "use timer() to do something later",
    "socket http urllib requests": "use send() to reach other processes",
    "os pathlib io shutil tempfile sqlite3": "use self.disk to store data",
    "traceback": "use print()",
    "lightcone": "write 'from lightcone import *' instead",
    "pickle": "use copy.deepcopy or json",
    "decimal": "use fractions",
}
PACKAGES = ("collections", "json", "re")
ModuleSpec = sys.modules["_frozen_importlib"].ModuleSpec
library_import = builtins.__import__


class Finder:
    """Finds and loads the modules whose source is built in."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> Any:
        code = _native.compile_module(name)
        return code and ModuleSpec(name, self, loader_state=code, is_package=name in PACKAGES)

    def create_module(self, spec: object) -> None:
        return None

    def exec_module(self, module: Any) -> None:
        exec(module.__spec__.loader_state, vars(module))
        if module.__name__ == "random":
            # Otherwise the seed and `gauss` would keep state in the module, which all processes share.
            module._inst.__class__ = type("Random", (sys.modules["_builtins"].SeededRandom, module.Random), {})
            module.gauss = module.normalvariate


def untimed_import(name: str, *args: Any) -> Any:
    """Imports a library module. The first time is slow, which must not count as the program's time."""
    if name in sys.modules:
        return library_import(name, *args)
    was_running = _native.set_clock(False)
    try:
        return library_import(name, *args)
    finally:
        _native.set_clock(was_running)


def checked_import(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
    """Replaces `__import__`. Only library modules have a `__spec__`."""
    if globals is None or globals.get("__spec__") or name in ("copyreg", "__future__"):
        return untimed_import(name, globals, locals, fromlist, level)
    return program_import(name, globals, fromlist=fromlist)


def missing_message(name: str, is_module: bool) -> str:
    top = name.partition(".")[0]
    hints = [hint for names, hint in WORKAROUNDS.items() if top in names.split()]
    if not is_module:
        return "; ".join([f"{name} is not available in the simulation", *hints])
    hint = hints[0] if hints else "copy what you need into this file"
    return f"No module named {top!r} in the simulation; {hint}"


def program_import(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
    """Imports a module for a program. What cannot be imported is an error only when it is used."""
    top, wanted = name.partition(".")[0], list(fromlist or ())
    is_submodule = top in PARTIAL and name != top
    if top in AVAILABLE and not is_submodule:
        module = untimed_import(REPLACED.get(name, name), None, None, fromlist)
        missing = [part for part in wanted if top in PARTIAL and part != "*" and not hasattr(module, part)]
        if not missing:
            return module
        parts = {part: getattr(module, part) for part in wanted if part not in missing}
        messages = {part: missing_message(f"{name}.{part}", is_module=False) for part in missing}
    elif is_submodule and not wanted:
        return program_import(top)
    else:
        message = missing_message(name, is_module=not is_submodule)
        parts, messages = {}, dict.fromkeys(wanted, message)
    # Code under `try` expects an ImportError. After `from helpers import *`, a NameError would hide the cause.
    is_expected = globals is None or name in globals["__builtins__"].get("__optional_modules__", ())
    if is_expected or ("*" in wanted and top not in sys.stdlib_module_names):
        raise ModuleNotFoundError(next(iter(messages.values())) if messages else message)
    unavailable = untimed_import("_unavailable").Unavailable
    if wanted:
        return type(sys.implementation)(**parts, **{part: unavailable(part, messages[part]) for part in messages})
    return unavailable(name, message)


sys.meta_path.insert(0, Finder())
vars(builtins)["__import__"] = checked_import
for attribute in ("open", "input", "breakpoint"):
    vars(builtins).pop(attribute, None)
for attribute in ("executable", "_base_executable", "prefix", "base_prefix", "exec_prefix", "base_exec_prefix"):
    setattr(sys, attribute, "")
sys.path.clear()
# `re` needs this encoding, and RustPython only registers ASCII and UTF-8.
LATIN_1 = codecs.CodecInfo(codecs.latin_1_encode, codecs.latin_1_decode, name="latin-1")
codecs.register(lambda name: LATIN_1 if name.replace("-", "").replace("_", "") in ("latin1", "iso88591") else None)
