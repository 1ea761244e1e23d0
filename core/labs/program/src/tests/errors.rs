//! Every mistake gives one sentence at its line.

use super::*;
use lightcone_base::random::Rng;
use lightcone_test_support::scaled_cases;

const ENDLESS: &str = "line 3: TimeoutError: this code did not finish";

/// The first error of a program, whether it occurs while loading or running.
fn first_error(source: &str) -> Option<ProgramError> {
    let mut run = match load(source) {
        Ok(lab) => Run::new(parse(&lab.spec().scenarios[0])),
        Err(error) => return Some(error),
    };
    run.seek_time(run.scenario().until_us, 500);
    lightcone_engine::raised_error(&run).cloned()
}

/// A program whose line 3 is `statement`.
fn with_statement(statement: &str) -> String {
    format!(
        "class Process:\n    def go(self):\n        {statement}\n    def on_ping(self, sender, n):\n        self.count = n\n\
         def scenario_one():\n    at(1, 'P1', 'go')"
    )
}

fn assert_errors(cases: impl IntoIterator<Item = (String, &'static str)>) {
    let found = cases
        .into_iter()
        .map(|(source, prefix)| (first_error(&source).map(|error| error.to_string()), prefix));
    let mismatches: Vec<_> = found
        .filter(|(error, prefix)| !error.as_ref().is_some_and(|e| e.starts_with(prefix)))
        .collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn mistakes_in_handlers_are_explained() {
    let cases = [
        ("1 / 0", "line 3: ZeroDivisionError: division by zero"),
        ("if me", "line 3: SyntaxError: expected ':'"),
        ("print(me", "line 3: SyntaxError: '(' was never closed"),
        (
            "print(“a”)",
            "line 3: SyntaxError: invalid character '“' (U+201C); replace this curly quotation mark",
        ),
        (
            "print('it’s', 'a’)",
            "line 3: SyntaxError: invalid character '’' (U+2019); replace this curly",
        ),
        (
            "x\u{a0}= 1",
            "line 3: SyntaxError: invalid non-printable character U+00A0; replace this non-breaking space",
        ),
        (
            "pass\n```python",
            "line 4: SyntaxError: ``` is a Markdown fence",
        ),
        ("print('“', '```') 1", "line 3: SyntaxError: invalid syntax"),
        (
            "print(1, colour=2)",
            "line 3: TypeError: print() got an unexpected keyword argument 'colour'",
        ),
        (
            "from threading import Thread\n        Thread()",
            "line 4: ModuleNotFoundError: threading.Thread is not available",
        ),
        (
            "from names import PING\n        me == PING",
            "line 4: ModuleNotFoundError: No module named 'names'",
        ),
        (
            "import queue; queue.Queue().get()",
            "line 3: RuntimeError: get() would wait for ever",
        ),
        (
            "sned(me, 'ping')",
            "line 3: NameError: name 'sned' is not defined. Did you mean: 'send'?",
        ),
        (
            "self.dsik",
            "line 3: AttributeError: 'Process' object has no attribute 'dsik'. Did you mean: 'disk'?",
        ),
        (
            "send('P9', 'ping')",
            "line 3: ValueError: there is no process 'P9'; the processes are P1, P2, P3",
        ),
        (
            "send(me, 'ping', 1)",
            "line 3: TypeError: send() takes a receiver, a kind and named fields",
        ),
        (
            "send(me, 'pong')",
            "line 3: AttributeError: Process has no method on_pong() for the message 'pong'; it has",
        ),
        (
            "send(me, 'ping')",
            "line 4: TypeError: Process.on_ping() missing 1 required positional argument: 'n'",
        ),
        (
            "send(me, 'ping', n=1, m=2)",
            "line 4: TypeError: Process.on_ping() got an unexpected keyword argument 'm'",
        ),
        (
            "timer('t', 1)",
            "line 3: AttributeError: Process has no method after_t() for the timer 't'",
        ),
        (
            "self.g = (n for n in [1])",
            "line 3: TypeError: self.g cannot be kept for the next event: a generator",
        ),
        (
            "self.me",
            "line 3: AttributeError: 'Process' object has no attribute 'me'. Did you mean 'me' without",
        ),
        ("broken('x')", "line 3: ValueError: BREAK has no switch 'x'"),
        (
            "crash(1, me)",
            "line 3: RuntimeError: crash() can only be called in a function whose name starts",
        ),
        (
            "yield",
            "line 2: TypeError: a handler cannot use yield or async",
        ),
        ("raise SystemExit", "line 3: SystemExit"),
        (
            "open('x')",
            "line 3: NameError: name 'open' is not defined; programs have no files",
        ),
        (
            "import os; os.getcwd()",
            "line 3: ModuleNotFoundError: No module named 'os' in the simulation; use self.disk",
        ),
        (
            "__import__('socket')",
            "line 3: ModuleNotFoundError: No module named 'socket'",
        ),
        (
            "from _io import FileIO; FileIO('x')",
            "line 3: ModuleNotFoundError",
        ),
    ];
    assert_errors(cases.map(|(statement, prefix)| (with_statement(statement), prefix)));
}

#[test]
fn code_that_never_ends_is_stopped() {
    let cases = [
        ("while True: pass", ENDLESS),
        (
            "while True: deliver(1)",
            "line 3: RuntimeError: one event is limited to 10,000",
        ),
        (
            "self.go()",
            "line 3: RecursionError: maximum recursion depth exceeded",
        ),
        ("[0] * 10**12", "line 3: MemoryError"),
        (
            "t = ()\n        for _ in range(99): t = t, t\n        hash(t)",
            "line 5: MemoryError: a value that is hashed",
        ),
        (
            "t = ()\n        for _ in range(1001): t = t,\n        {t}",
            "line 5: RecursionError: a value that is hashed",
        ),
        ("9**9**9", "line 3: MemoryError"),
        (
            "self.s = 'x' * 5_000_000",
            "line 3: MemoryError: self.s cannot be kept",
        ),
    ];
    assert_errors(cases.map(|(statement, prefix)| (with_statement(statement), prefix)));
}

#[test]
#[ignore = "slow"]
fn an_endless_loop_cannot_catch_its_timeout_or_hide_in_a_built_in_function() {
    let loops = [
        "while True:\n            try: 1 / 0\n            except BaseException: pass",
        "exec('while 1: pass')",
        "sum(range(10**15))",
        "import itertools; max(itertools.count())",
    ];
    assert_errors(loops.map(|statement| (with_statement(statement), ENDLESS)));
}

#[test]
fn searches_count_the_items_that_they_may_visit() {
    const TOO_MANY: &str =
        "line 4: TimeoutError: this code did not finish within the limit of 100,000,000 items";
    let repeated = |search| {
        with_statement(&format!(
            "items = [0] * 1_000_000\n        for _ in range(101): {search}"
        ))
    };
    assert_errors(["0 in items", "items.index(0)"].map(|search| (repeated(search), TOO_MANY)));
    assert_eq!(
        first_error(&repeated("0 in {0: items} and len(items) and min(0, 1)")),
        None
    );
}

#[test]
fn memory_that_doubles_through_shared_values_is_stopped() {
    let growing = |head: &str, copy: &str| {
        format!(
            "{head}\nclass Process:\n    def start(self):\n        self.past = []\n        self.after_tick()\n    def after_tick(self):
        timer('tick', 1)\n        self.past.append({copy})"
        )
    };
    let dataclass = "import dataclasses; Copy = dataclasses.make_dataclass('Copy', ['items'], module='program')";
    let limit =
        "line 8: MemoryError: self.past cannot be kept for the next event: with all its copies";
    assert_errors([
        (growing("", "list(self.past)"), limit),
        (growing(dataclass, "Copy(list(self.past))"), limit),
    ]);
}

#[test]
fn a_maelstrom_node_is_refused() {
    let sources = [
        "import sys\nfor line in sys.stdin: print({'in_reply_to': 1})",
        "# Echo\nfrom maelstrom import Node",
    ];
    assert_errors(sources.map(|source| {
        (
            source.into(),
            "line 2: RuntimeError: Maelstrom nodes cannot run here",
        )
    }));
}

#[test]
fn mistakes_outside_handlers_are_explained() {
    let cases = [
        (
            "PROCESSES = 0",
            "line 2: ValueError: PROCESSES must give between 1 and 64 processes",
        ),
        (
            "PROCESSES = ['a', 'a']",
            "line 2: ValueError: PROCESSES has the name 'a' twice",
        ),
        ("BREAK = ['a']", "line 2: ValueError: BREAK must be a dict"),
        (
            "x = me",
            "line 2: NameError: name 'me' is not defined; only a process knows it",
        ),
        (
            "def always_x(): pass",
            "line 2: TypeError: a rule takes the processes",
        ),
        (
            "def always_x(processes):\n    return processes['P1'].y",
            "line 3: AttributeError",
        ),
        (
            "def always_x(processes):\n    return send('P1', 'x')",
            "line 3: RuntimeError: send() can only be called while",
        ),
        (
            "def scenario_x():\n    heal(1)\n    at(2, 'P1', 'fly')",
            "line 4: ValueError: this lab has no operation \"fly\", nor",
        ),
        (
            "def always_x(processes):\n    1 < 0",
            "line 2: TypeError: always_x() has no return statement",
        ),
        (
            "def always_x(processes):\n    return False, 'why'",
            "line 2: TypeError: a rule returns True, False or",
        ),
        (
            "def scenario_x():\n    heal(1, 2)",
            "line 3: TypeError: heal() takes 1 positional argument",
        ),
        (
            "from names import *",
            "line 2: ModuleNotFoundError: No module named 'names'",
        ),
        (
            "del Process",
            "line 1: NameError: the program needs a class named Process",
        ),
    ];
    assert_errors(cases.map(|(rest, prefix)| (format!("class Process: pass\n{rest}"), prefix)));
}

#[test]
fn a_failing_process_crashes_and_the_others_continue() {
    let run = run(&with_statement("send('P2', 'ping', n=1); [][0]"));
    let crashes = record_ids(&run, RecordKind::Crash)
        .into_iter()
        .map(|id| (run.trace().record(id).node, run.data(id)));
    assert_eq!(
        Vec::from_iter(crashes),
        [(
            0,
            r#"{"line":3,"error":"IndexError: list index out of range"}"#.into()
        )]
    );
    assert_eq!(
        violation_reports(&run),
        ["no-errors: P1 failed on line 3: IndexError: list index out of range"]
    );
    assert_eq!(labels(&run, RecordKind::Receive), ["ping(1)"]);
}

#[test]
fn messages_that_multiply_are_stopped() {
    let source = "PROCESSES = 1\nclass Process:\n    def on_x(self, sender=0):\n        send([me] * 9999, 'x')\n    start = on_x";
    assert_errors([(
        source.into(),
        "line 4: RuntimeError: a process is limited to 50,000 messages",
    )]);
}

fn damaged_program(rng: &mut Rng) -> String {
    let mut pick = |count: usize| rng.range(0, count as u64 - 1) as usize;
    let source = crate::examples::ALL[pick(crate::examples::ALL.len())].source;
    let roll = pick(100);
    let mut parts: Vec<&str> = source
        .split_inclusive(if roll < 40 { ' ' } else { '\n' })
        .collect();
    let a = pick(parts.len());
    let b = pick(parts.len());
    match roll {
        0..15 => parts.truncate(a),
        15..80 => parts.swap(a, b),
        80..92 => drop(parts.remove(a)),
        92..99 => parts.insert(a, "        (f := lambda: f())()\n"),
        _ => parts.insert(a, "        while True: pass\n"),
    }
    parts.concat()
}

#[test]
fn damaged_programs_give_one_sentence() {
    let mut rng = Rng::new(1);
    let sources = std::iter::repeat_with(|| damaged_program(&mut rng));
    for (error, source) in sources
        .filter_map(|source| Some((first_error(&source)?, source)))
        .take(scaled_cases(1_000) as usize)
    {
        let is_in_file = (1..=source.lines().count().max(1)).contains(&(error.line as usize));
        let is_python_error =
            error.message.contains("Error") && !error.message.contains("the interpreter");
        assert!(
            is_in_file && is_python_error && !error.message.contains('\n'),
            "{error}\n{source}"
        );
    }
}
