//! Python as people write it, and the copying of its values.

use super::*;
use lightcone_base::random::Rng;
use lightcone_test_support::scaled_cases;
use std::path::PathBuf;

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn common_features_print_what_cpython_prints() {
    let default_folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../../shared/data");
    let folder = PathBuf::from(std::env::var_os("LIGHTCONE_DATA").unwrap_or(default_folder.into()))
        .join("python");
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).expect("the file exists");
    let expected = read("EXPECTED.txt");
    let cases: Vec<_> = expected
        .split("== ")
        .filter_map(|case| case.split_once('\n'))
        .collect();
    assert!(cases.len() >= 37);
    for (name, output) in cases {
        assert_eq!(
            printed_lines(&read(name)).join("\n"),
            output.trim_end(),
            "{name}"
        );
    }
}

/// The expected values are CPython 3.11's, except for the last three lines.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_listed_modules_work() {
    let source = r"from __future__ import annotations
import abc, bisect, collections.abc, contextlib, copy, dataclasses, enum, fractions, functools, graphlib, hashlib, heapq
import itertools, json, math, numbers, operator, pprint, random, re, string, sys, textwrap, time, types, typing, uuid
print(hashlib.md5(b'a').hexdigest()[:8], hashlib.sha256(b'a').hexdigest()[:8], fractions.Fraction(2, 4))
print(math.ceil(math.log2(5)), math.isqrt(99), math.comb(5, 2), math.gcd(12, 18), math.sqrt(2), 2 ** 0.5)
print(json.dumps(json.loads('[1, {}]')), re.sub(r'\d+', 'n', 'a12'), list(itertools.combinations('abc', 2))[2])
print(sorted(random.sample(range(3), 3)), random.Random('a').random() == random.Random('a').random())
pprint.pprint({'b': 1, 'a': 2})
print(object(), id([]), time.time())
print(hash('a'))
print({3, 1, 2})";
    let expected = [
        "0cc175b9 ca978112 1/2",
        "3 9 10 6 1.4142135623730951 1.4142135623730951",
        "[1, {}] an ('b', 'c')",
        "[0, 1, 2] True",
        "{'a': 2, 'b': 1}",
        "<object object> 1 0.0",
        "61090184390629601",
        "{3, 1, 2}",
    ];
    assert_eq!(printed_lines(source), expected);
}

const TYPES: &str =
    "import collections as c, dataclasses, enum, fractions, functools, itertools, random, re, typing, uuid
PROCESSES = 1
Pair = c.namedtuple('Pair', 'a b')
class Role(enum.Enum):
    LEADER = 1
@dataclasses.dataclass
class Box:
    item: typing.Any
@dataclasses.dataclass(frozen=True, slots=True)
class Frozen:
    item: object
class Items(list): pass
";

#[test]
fn saved_values_keep_their_identity_and_behaviour() {
    let source = "NOTHING = object()
class Process:
    def start(self):
        self.a = self.b = []
        self.a.append(self)
        n = 5
        self.values = (c.defaultdict(lambda m=1: n + m), itertools.count(7), self.after_t, Role.LEADER, NOTHING,
            c.deque([1], maxlen=1), functools.partial(max, 3), re.compile('a'), random.Random(1), iter([8]), uuid.uuid4())
        timer('t', 1)
    def after_t(self):
        table, ids, method, role, nothing, queue, most, pattern, dice, rest, unique = self.values
        print(self.a is self.b, self.a[0] is method.__self__ is self, role is Role.LEADER, nothing is NOTHING)
        print(table[0], next(ids), queue.maxlen, most(1), pattern.pattern, dice.random() == random.Random(1).random())
        print(next(rest), len(unique.hex))";
    assert_eq!(
        printed_lines(&[TYPES, source].concat()),
        ["True True True True", "6 7 1 3 a True", "8 32"]
    );
}

fn random_value(rng: &mut Rng, depth: u32) -> String {
    const LEAVES: &str = r"None|True|-3|2**80|-0.0|float('inf')|1j|'é\n'|b'\xff'|Role.LEADER|range(3)|{1, 'a'}|()|Box|frozenset({(1, 2)})|c.Counter('aab')|fractions.Fraction(1, 3)|bytearray(b'a')";
    const NESTED: &str = "[@, @]|(@,)|{'k': @, (1, 2): @}|Pair(@, @)|Box(@)|Frozen(@)|Items([@])|c.deque([@])|c.OrderedDict(a=@)|c.defaultdict(list, a=@)|KeyError(@)";
    let templates: Vec<&str> = if depth == 0 || rng.percent(20) {
        LEAVES
    } else {
        NESTED
    }
    .split('|')
    .collect();
    let template = templates[rng.range(0, templates.len() as u64 - 1) as usize];
    template
        .chars()
        .map(|c| {
            if c == '@' {
                random_value(rng, depth - 1)
            } else {
                c.into()
            }
        })
        .collect()
}

#[test]
fn a_random_state_survives_copy_seek_and_fork() {
    for seed in 0..scaled_cases(100) {
        let value = random_value(&mut Rng::new(seed), 4);
        let mut run = run(&format!(
            "{TYPES}class Process:
    def start(self):
        self.value = {value}
        print(repr(self.value))
    def go(self):
        send(me, 'copy', value=self.value)
    def on_copy(self, sender, value):
        print(repr(value))
def scenario_one():
    at(50, 'P1', 'go')"
        ));
        run.seek(2);
        let mut fork = run.fork();
        fork.apply_action(run.scenario().acts[0].act.clone(), 1_000);
        fork.seek_time(100_000, u32::MAX);
        let printed = labels(&fork, RecordKind::Local);
        assert_eq!(violation_reports(&fork), [""; 0], "{value}");
        assert_eq!(printed, [printed[0].as_str(); 3], "{value}");
    }
}

#[test]
fn a_seed_belongs_to_its_process_and_lasts_across_events() {
    let program = |top: &str, start: &str| {
        printed_lines(&format!(
            "import random\nPROCESSES = 2\n{top}\nclass Process:\n    def start(self):\n        {start}
        print(random.random())\n        timer('later', 1)\n    def after_later(self):\n        print(random.random())"
        ))
    };
    let expected = printed_lines(
        "import random\nr = random.Random('key')\nprint(r.random())\nprint(r.random())",
    );
    let twice: Vec<_> = expected
        .iter()
        .flat_map(|number| [number.clone(), number.clone()])
        .collect();
    assert_eq!(program("", "random.seed('key')"), twice);
    assert_eq!(program("random.seed('key')", "pass"), twice);
    let first_only = program("", "me == 'P1' and random.seed('key')");
    assert_eq!(
        first_only
            .iter()
            .zip(&twice)
            .map(|(a, b)| a == b)
            .collect::<Vec<_>>(),
        [true, false, true, false]
    );
    assert!(
        program("", "pass")
            .iter()
            .all(|number| !expected.contains(number))
    );
}

#[test]
fn values_that_differ_have_different_hashes() {
    let source = "from dataclasses import dataclass, field
from fractions import Fraction
@dataclass(frozen=True)
class Key:
    name: str
    note: int = field(default=0, compare=False)
for make in (lambda n: Key(str(n)), lambda n: (Key(str(n)),), lambda n: Fraction(1, n + 3), range):
    print(len({hash(make(n)) for n in range(8)}))
print(hash(Key('a', 1)) == hash(Key('a', 2)), hash(Fraction(4, 2)) == hash(2), hash(len) != hash(abs))";
    assert_eq!(
        printed_lines(source),
        ["8", "8", "8", "8", "True True True"]
    );
}

#[test]
fn characters_have_names() {
    let source = r#"print("\N{BULLET}", f"\N{greek small letter pi}{1}", "•".encode("ascii", "namereplace"))"#;
    assert_eq!(printed_lines(source), [r"• π1 b'\\N{BULLET}'"]);
}
