//! The standard modules that Lightcone adds or replaces.

use super::*;

/// The expected values are CPython 3.14's.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn modules_print_what_cpython_prints() {
    let cases = [
        (
            "math.fsum([0.1] * 10), math.hypot(1e200, 1e200), math.frexp(12), math.modf(-2.5), math.log2(2**2000), math.tanh(0)",
            "1.0 1.414213562373095e+200 (0.75, 4) (-0.5, -2.0) 2000.0 0.0",
        ),
        (
            "struct.pack('>IH', 1, 2), struct.pack('bl', 1, 2), struct.unpack_from('!H', b'abcd', 1), struct.calcsize('bihP')",
            "b'\\x00\\x00\\x00\\x01\\x00\\x02' b'\\x01\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x02\\x00\\x00\\x00\\x00\\x00\\x00\\x00' (25187,) 24",
        ),
        (
            "array.array('i', [1, 2, 3])[1:] * 2, array.array('H', [258]).tobytes(), array.array('f', [0.1])[0]",
            "array('i', [2, 3, 2, 3]) b'\\x02\\x01' 0.10000000149011612",
        ),
        (
            "base64.b64encode(b'ab'), base64.urlsafe_b64decode('__4='), base64.b85encode(b'hello'), base64.b16decode('6162')",
            "b'YWI=' b'\\xff\\xfe' b'Xk~0{Zv' b'ab'",
        ),
        (
            "zlib.crc32(b'lo', zlib.crc32(b'hel')), zlib.adler32(b'hello' * 999), zlib.decompress(zlib.compress(b'abab'))",
            "907060870 300031109 b'abab'",
        ),
        (
            "[hashlib.new(name, b'a').hexdigest()[:6] for name in ('sha224', 'sha384', 'sha3_256', 'blake2s')]",
            "['abd375', '54a59b', '80084b', '4a0d12']",
        ),
        (
            "hashlib.blake2b(b'a', digest_size=4, key=b'k', salt=b's').hexdigest(), hashlib.shake_128(b'a').hexdigest(3)",
            "990d648c 85c8de",
        ),
        (
            "hmac.new(b'k', b'm', 'md5').hexdigest()[:8], hashlib.pbkdf2_hmac('sha1', b'p', b's', 3, 25).hex()[-12:]",
            "ed7e724d 1679c3593c0f",
        ),
        (
            "str(uuid.uuid5(uuid.NAMESPACE_DNS, 'a')), uuid.uuid1().version, uuid.UUID(int=5).bytes[-1]",
            "4f3f2898-69e3-5a0d-820a-c4e87987dbce 1 5",
        ),
        (
            "ast.literal_eval(\"{'a': (1, -2.5, None)}\"), statistics.stdev([1, 2, 4.5]), statistics.median([1, 2, 3, 4])",
            "{'a': (1, -2.5, None)} 1.8027756377319946 2.5",
        ),
        (
            "f'{datetime.datetime.fromtimestamp(1700000000.25):%a %F %T.%f}', time.ctime(86400)",
            "Tue 2023-11-14 22:13:20.250000 Fri Jan  2 00:00:00 1970",
        ),
        (
            "datetime.datetime.strptime('3 Feb 2024 04:05 PM +0130', '%d %b %Y %I:%M %p %z').isoformat()",
            "2024-02-03T16:05:00+01:30",
        ),
        (
            "len(range(2**32)), range(2**160)[5:9], isinstance(range(2**32), range), len(random.sample(range(2**32), 3))",
            "4294967296 range(5, 9) True 3",
        ),
    ];
    let imports = "import array, ast, base64, datetime, hashlib, hmac, math, random, statistics, struct, time, uuid, zlib";
    let prints = String::from_iter(cases.map(|(arguments, _)| format!("\nprint({arguments})")));
    assert_eq!(
        printed_lines(&format!("{imports}{prints}")),
        cases.map(|(_, printed)| printed)
    );
}

#[test]
fn a_process_keeps_their_objects_and_has_its_own_globals() {
    let source = "import array, datetime, hashlib, queue, threading
PROCESSES = 2
SHARED = queue.Queue()
class Process:
    def start(self):
        self.values = (queue.PriorityQueue(), array.array('b'), hashlib.blake2s(digest_size=1), threading.Lock(),
            datetime.datetime.now(), iter(range(5, 2**40)))
        self.after_tick()
    def after_tick(self):
        waiting, numbers, digest, lock, began, ids = self.values
        with lock:
            waiting.put(-now()), numbers.append(next(ids)), digest.update(b'a'), SHARED.put(1)
        if len(numbers) < 3:
            timer('tick', 1)
        else:
            is_same = digest.digest() == hashlib.blake2s(b'aaa', digest_size=1).digest()
            print(waiting.get(), numbers, is_same, datetime.datetime.now() - began, SHARED.qsize())";
    assert_eq!(
        printed_lines(source),
        ["-2 array('b', [5, 6, 7]) True 0:00:00.002000 3"; 2]
    );
}

#[test]
fn unused_imports_are_harmless() {
    let source = "import os.path, numpy as np, xml.etree.ElementTree as tree, logging.handlers
from socket import *
from sys import stdin, maxsize
from concurrent.futures import Future
try:
    import ujson as json
except ImportError:
    import json
print(json.dumps(maxsize))";
    assert_eq!(printed_lines(source), ["9223372036854775807"]);
}
