"""`math`, with the same results on every machine."""

import _native

TYPE_CHECKING = False  # Importing `typing` would double the start-up time.
if TYPE_CHECKING:
    from typing import Any

pi, e, tau = 3.141592653589793, 2.718281828459045, 6.283185307179586
inf, nan = float("inf"), float("nan")


def _real(function: str, x: Any) -> float:
    if not hasattr(x, "__float__") and not hasattr(x, "__index__"):
        raise TypeError(f"{function}() needs a real number, not {type(x).__name__}")
    return float(x)


def _libm(name: str, count: int = 1) -> Any:
    def function(*args: Any) -> float:
        if len(args) != count:
            raise TypeError(f"{name}() takes exactly {count} argument{'s' * (count > 1)} ({len(args)} given)")
        if name in ("log", "log2", "log10") and isinstance(args[0], int) and args[0].bit_length() > 1023:
            # Too large for a float.
            shift = args[0].bit_length()
            return function(args[0] / (1 << shift)) + function(2) * shift
        x, y, z = (*[_real(name, arg) for arg in args], 0.0, 0.0)[:3]
        result = _native.libm(name, x, y, z)
        if isfinite(result) or name == "nextafter" or isnan(x) or isnan(y) or isnan(z):
            return result
        if isnan(result) or name == "atanh" or (isfinite(x) and name[:3] == "log") or (x == 0 and isfinite(y)):
            raise ValueError("math domain error")
        if isfinite(x) and isfinite(y) and isfinite(z):
            raise ValueError("math domain error") if name == "lgamma" and x < 0 else OverflowError("math range error")
        return result

    function.__name__ = function.__qualname__ = name
    return function


sqrt, cbrt, exp, exp2, expm1 = map(_libm, ("sqrt", "cbrt", "exp", "exp2", "expm1"))
_log, log1p, log2, log10 = map(_libm, ("log", "log1p", "log2", "log10"))
erf, erfc, gamma, lgamma = map(_libm, ("erf", "erfc", "gamma", "lgamma"))
sin, cos, tan, asin, acos, atan = map(_libm, ("sin", "cos", "tan", "asin", "acos", "atan"))
sinh, cosh, tanh, asinh, acosh, atanh = map(_libm, ("sinh", "cosh", "tanh", "asinh", "acosh", "atanh"))
atan2, copysign, fmod, pow = (_libm(name, 2) for name in ("atan2", "copysign", "fmod", "pow"))
ldexp, remainder, _nextafter = (_libm(name, 2) for name in ("ldexp", "remainder", "nextafter"))
fma = _libm("fma", 3)


def log(x: float, base: float | None = None) -> Any:
    return _log(x) if base is None else _log(x) / _log(base)


def floor(x: float) -> int:
    return (x if hasattr(x, "__floor__") else _real("floor", x)).__floor__()


def ceil(x: float) -> int:
    return (x if hasattr(x, "__ceil__") else _real("ceil", x)).__ceil__()


def trunc(x: float) -> int:
    return (x if hasattr(x, "__trunc__") else _real("trunc", x)).__trunc__()


def degrees(x: float) -> float:
    return _real("degrees", x) * (180 / pi)


def radians(x: float) -> float:
    return _real("radians", x) * (pi / 180)


def modf(x: float) -> tuple[float, float]:
    x = _real("modf", x)
    fraction = 0.0 if isinf(x) else fmod(x, 1)
    return copysign(fraction, x), copysign(x - fraction, x)


def frexp(x: float) -> tuple[float, int]:
    x = _real("frexp", x)
    if x == 0 or not isfinite(x):
        return x, 0
    numerator, denominator = x.as_integer_ratio()
    exponent = numerator.bit_length() - denominator.bit_length() + 1
    return ldexp(x, -exponent), exponent


def nextafter(x: float, y: float, *, steps: int = 1) -> float:
    for _ in range(steps):
        _native.step()
        x = _nextafter(x, y)
    return float(x)


def ulp(x: float) -> float:
    x = abs(_real("ulp", x))
    above = nextafter(x, inf)
    return x if not isfinite(x) else above - x if isfinite(above) else x - nextafter(x, 0)


def _scaled(x: float) -> int:
    """Every finite float is a whole multiple of 2 ** -1074."""
    numerator, denominator = x.as_integer_ratio()
    return numerator << 1075 - denominator.bit_length()


def fsum(values: Any) -> float:
    numbers = [_real("fsum", value) for value in values]
    special = [x for x in numbers if not isfinite(x)]
    if inf in special and -inf in special:
        raise ValueError("-inf + inf in fsum")
    return sum(special) if special else sum(map(_scaled, numbers)) / (1 << 1074)


def sumprod(p: Any, q: Any) -> Any:
    p, q = list(p), list(q)
    if len(p) != len(q):
        raise ValueError("Inputs are not the same length")
    kinds = set(map(type, p + q))
    if float in kinds and kinds <= {float, int, bool} and all(map(isfinite, p + q)):
        return sum(_scaled(float(a)) * _scaled(float(b)) for a, b in zip(p, q, strict=True)) / (1 << 2148)
    return sum(a * b for a, b in zip(p, q, strict=True))


def dist(p: Any, q: Any) -> float:
    p, q = list(p), list(q)
    if len(p) != len(q):
        raise ValueError("both points must have the same number of dimensions")
    return hypot(*(a - b for a, b in zip(p, q, strict=True)))


def fabs(x: float) -> float:
    return abs(_real("fabs", x))


def isnan(x: float) -> bool:
    return x != x


def isinf(x: float) -> bool:
    return abs(x) == inf


def isfinite(x: float) -> bool:
    return abs(x) < inf


def isclose(a: float, b: float, *, rel_tol: float = 1e-9, abs_tol: float = 0.0) -> bool:
    return a == b or (isfinite(a - b) and abs(a - b) <= max(rel_tol * max(abs(a), abs(b)), abs_tol))


def hypot(*sides: float) -> Any:
    lengths = [abs(_real("hypot", side)) for side in sides]
    if not all(map(isfinite, lengths)):
        return inf if inf in lengths else nan
    return isqrt(sum(_scaled(x) * _scaled(x) for x in lengths) << 128) / (1 << 1138)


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
