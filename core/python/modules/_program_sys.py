"""The parts of `sys` that are the same on every machine."""

import sys

maxsize = 2**63 - 1
stdout = stderr = sys.stdout
exc_info, exit, float_info, version_info = sys.exc_info, sys.exit, sys.float_info, sys.version_info
getrecursionlimit, intern = sys.getrecursionlimit, sys.intern
byteorder = "little"


def setrecursionlimit(limit: int) -> None:
    """The limit is fixed."""


def __getattr__(name: str) -> list[str]:
    """The lists are new each time, since all programs share this module."""
    if name not in ("argv", "path"):
        raise AttributeError(f"sys.{name} is not available in the simulation")
    return ["program.py"] if name == "argv" else []
