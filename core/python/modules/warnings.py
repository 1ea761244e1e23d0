"""Ignores warnings, since a simulation has nowhere to show them."""


def warn(*args: object, **options: object) -> None: ...


_deprecated = filterwarnings = simplefilter = warn
