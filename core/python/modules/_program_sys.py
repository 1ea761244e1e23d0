"""The parts of `sys` that are the same on every machine."""

import sys

maxsize = 2**63 - 1
stdout = stderr = sys.stdout
exc_info, exit, float_info, version_info = sys.exc_info, sys.exit, sys.float_info, sys.version_info
getrecursionlimit = sys.getrecursionlimit


def setrecursionlimit(limit: int) -> None:
    """The limit is fixed."""
