"""The calendar functions of `time`. A run starts on 1 January 1970, and every process is in UTC."""

import time
from typing import Any, NamedTuple

DAYS = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split()
MONTHS = "January February March April May June July August September October November December".split()
COMPOUND = {
    "c": "%a %b %e %H:%M:%S %Y",
    "D": "%m/%d/%y",
    "F": "%Y-%m-%d",
    "R": "%H:%M",
    "T": "%H:%M:%S",
    "x": "%m/%d/%y",
    "X": "%H:%M:%S",
}


class _Fields(NamedTuple):
    tm_year: int
    tm_mon: int
    tm_mday: int
    tm_hour: int
    tm_min: int
    tm_sec: int
    tm_wday: int
    tm_yday: int
    tm_isdst: int


class struct_time(_Fields):
    tm_zone, tm_gmtoff = "UTC", 0

    def __new__(cls, fields: Any) -> struct_time:
        return super().__new__(cls, *fields)

    def __getnewargs__(self) -> Any:
        return (tuple(self),)


def gmtime(seconds: float | None = None) -> struct_time:
    from datetime import datetime, timedelta

    whole = int((time.time() if seconds is None else seconds) // 1)
    return struct_time((*(datetime(1970, 1, 1) + timedelta(seconds=whole)).timetuple()[:8], 0))


localtime = gmtime


def mktime(fields: Any) -> float:
    from datetime import datetime

    return (datetime(*fields[:6]) - datetime(1970, 1, 1)).total_seconds()


def strftime(format: str, fields: Any = None) -> str:
    year, month, day, hour, minute, second, weekday, yearday, _ = gmtime() if fields is None else fields
    numbers = {"y": year % 100, "m": month, "d": day, "H": hour, "I": (hour - 1) % 12 + 1, "M": minute, "S": second}
    numbers |= {"U": (yearday + 6 - (weekday + 1) % 7) // 7, "W": (yearday + 6 - weekday) // 7}
    texts = {code: f"{number:02}" for code, number in numbers.items()}
    texts |= {"Y": str(year), "e": f"{day:2}", "j": f"{yearday:03}", "u": str(weekday + 1), "w": str((weekday + 1) % 7)}
    texts |= {"A": DAYS[weekday], "a": DAYS[weekday][:3], "B": MONTHS[month - 1], "b": MONTHS[month - 1][:3]}
    texts |= {"p": "AM" if hour < 12 else "PM", "z": "+0000", "Z": "UTC", "%": "%"}
    result, characters = "", iter(format)
    for character in characters:
        code = next(characters, "") if character == "%" else None
        if code in COMPOUND:
            result += strftime(COMPOUND[code], (year, month, day, hour, minute, second, weekday, yearday, 0))
        else:
            result += character if code is None else texts.get(code, "%" + code)
    return result


def asctime(fields: Any = None) -> str:
    return strftime("%c", fields)


def ctime(seconds: float | None = None) -> str:
    return asctime(gmtime(seconds))
