"""What `dataclasses` needs of `inspect`. The real module takes longer to import than all others together."""


def signature(function: object, **options: object) -> str:
    """Only used for a generated docstring."""
    return ""


def unwrap(function: object) -> object:
    return unwrap(function.__wrapped__) if hasattr(function, "__wrapped__") else function
