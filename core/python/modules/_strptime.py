"""`strptime` for the numeric fields and English names. CPython's module depends on the locale."""

import re
from datetime import datetime, timedelta, timezone
from typing import Any

from _dates import COMPOUND, DAYS, MONTHS

PATTERNS = dict.fromkeys("mdHIMSy", r"\d\d?") | {
    "Y": r"\d{4}",
    "f": r"\d{1,6}",
    "z": r"Z|[+-]\d\d:?\d\d",
    "p": "AM|PM",
    "A": "|".join(DAYS),
    "a": "|".join(name[:3] for name in DAYS),
    "B": "|".join(MONTHS),
    "b": "|".join(name[:3] for name in MONTHS),
}


def pattern(part: str) -> str:
    if part[:1] != "%" or part == "%%":
        return r"\s+" if part.isspace() else re.escape(part[:1])
    if part[1:] not in PATTERNS:
        raise ValueError(f"strptime() has no directive {part} in the simulation")
    return f"(?P<{part[1]}>{PATTERNS[part[1]]})"


def _strptime_datetime_datetime(cls: Any, text: str, format: str) -> Any:
    expanded = re.sub("%(.)", lambda found: COMPOUND.get(found[1], found[0]), format).replace("%e", "%d")
    found = re.fullmatch("".join(map(pattern, re.findall(r"%.|\s+|.", expanded))), text, re.IGNORECASE)
    if not found:
        raise ValueError(f"time data {text!r} does not match format {format!r}")
    get = found.groupdict().get
    year = (int(get("y", 0)) + 31) % 100 + 1969 if get("y") else int(get("Y", 1900))
    month_name = (get("B") or get("b") or "")[:3].title()
    month = next((i + 1 for i, name in enumerate(MONTHS) if name[:3] == month_name), int(get("m", 1)))
    hour = int(get("I", 0)) % 12 + 12 * (get("p", "").upper() == "PM") if get("I") else int(get("H", 0))
    offset = get("z", "").upper().replace("Z", "+0000")
    zone = timezone(timedelta(hours=int(offset[:3]), minutes=int(offset[0] + offset[-2:]))) if offset else None
    rest = int(get("M", 0)), int(get("S", 0)), int(get("f", "").ljust(6, "0"))
    return cls(year, month, int(get("d", 1)), hour, *rest, zone)


def _strptime_datetime_date(cls: Any, text: str, format: str) -> Any:
    return cls(*_strptime_datetime_datetime(datetime, text, format).timetuple()[:3])


def _strptime_datetime_time(cls: Any, text: str, format: str) -> Any:
    moment = _strptime_datetime_datetime(datetime, text, format)
    return cls(moment.hour, moment.minute, moment.second, moment.microsecond, moment.tzinfo)
