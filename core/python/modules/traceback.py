"""Describes the exception that is being handled, with its line in the program."""

import sys

import _native
from _errors import explain


def format_exc(limit: int | None = None, chain: bool = True) -> str:
    error = sys.exc_info()[1]
    return "line {}: {}\n".format(*explain(error, _native.line())) if error else "NoneType: None\n"


def print_exc(limit: int | None = None, file: object = None, chain: bool = True) -> None:
    _native.write(format_exc().rstrip())
