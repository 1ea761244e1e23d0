"""What `statistics` needs of `decimal`. Programs cannot use it, since all processes would share its context."""


class Decimal:
    """Only used in type checks."""
