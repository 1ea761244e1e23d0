"""What `pprint` needs of `io`. Programs cannot import it."""

from _io import StringIO

__all__ = ["StringIO"]
