"""The streams of `io` that need no files."""

from _io import BytesIO, StringIO

__all__ = ["BytesIO", "StringIO"]
