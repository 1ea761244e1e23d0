"""The common functions of `math`, with the same results on every machine."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

pi, e, tau = 3.141592653589793, 2.718281828459045, 6.283185307179586
inf, nan = float("inf"), float("nan")


def _libm(name: str) -> Any:
    def function(x: float, y: float = 0.0) -> float:
        result = _native.libm(name, float(x), float(y))
        if isfinite(x) and isfinite(y) and not isfinite(result):
            raise OverflowError("math range error") if result == inf else ValueError("math domain error")
        return result

    function.__name__ = function.__qualname__ = name
    return function


sqrt, exp, _log, log2, log10, erf, lgamma = map(_libm, ("sqrt", "exp", "log", "log2", "log10", "erf", "lgamma"))
sin, cos, tan, asin, acos, atan, atan2 = map(_libm, ("sin", "cos", "tan", "asin", "acos", "atan", "atan2"))
copysign, fmod, pow = map(_libm, ("copysign", "fmod", "pow"))


def log(x: float, base: float | None = None) -> Any:
    return _log(x) if base is None else _log(x) / _log(base)


def floor(x: float) -> int:
    return x.__floor__()


def ceil(x: float) -> int:
    return x.__ceil__()


def trunc(x: float) -> int:
    return x.__trunc__()


def fabs(x: float) -> float:
    return abs(float(x))


def isnan(x: float) -> bool:
    return x != x


def isinf(x: float) -> bool:
    return abs(x) == inf


def isfinite(x: float) -> bool:
    return abs(x) < inf


def isclose(a: float, b: float, *, rel_tol: float = 1e-9, abs_tol: float = 0.0) -> bool:
    return a == b or (isfinite(a - b) and abs(a - b) <= max(rel_tol * max(abs(a), abs(b)), abs_tol))


def hypot(*sides: float) -> Any:
    return sqrt(sum(side * side for side in sides))


def prod(factors: Any, *, start: Any = 1) -> Any:
    for factor in factors:
        _native.step()
        start = _native.multiply(start, factor)
    return start


def perm(n: int, k: int | None = None) -> Any:
    k = n if k is None else k
    if n < 0 or k < 0:
        raise ValueError("not defined for negative values")
    return prod(range(n - k + 1, n + 1))


def factorial(n: int) -> Any:
    return perm(n)


def comb(n: int, k: int) -> Any:
    return perm(n, k) // perm(k)


def gcd(*numbers: int) -> int:
    a = 0
    for b in numbers:
        while b:
            a, b = b, a % b
    return abs(a)


def lcm(*numbers: int) -> int:
    a = 1
    for b in numbers:
        a = abs(a * b) // (gcd(a, b) or 1)
    return a


def isqrt(n: int) -> int:
    if n < 0:
        raise ValueError("isqrt() argument must be nonnegative")
    root = 1 << (n.bit_length() + 1) // 2
    while root * root > n:
        root = (root + n // root) // 2
    return root
