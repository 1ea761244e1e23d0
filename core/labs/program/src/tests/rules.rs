//! The rule `linearizable`, and rules that could not be checked.

use super::*;

fn unchecked_reasons(run: &Run) -> Vec<String> {
    run.unchecked_rules()
        .into_iter()
        .map(|unchecked| format!("{}: {}", unchecked.rule, unchecked.reason))
        .collect()
}

/// A program whose operations reply with their last argument. `requests` are the arguments of `at`,
/// after the time.
fn replying_program(history: &str, requests: &[&str]) -> String {
    let actions = requests
        .iter()
        .enumerate()
        .map(|(i, request)| format!("    at({}, {request})\n", 10 * (i + 1)));
    format!(
        "HISTORY = '{history}'
class Process:
    def write(self, v=1, answers=True): answers and reply('ok')
    def read(self, result): reply(result)
    def put(self, k, v): reply('ok')
    def get(self, k, result): reply(result)
    def acquire(self, result): reply(result)
    def release(self, result): reply(result)
    def produce(self, message): reply()
    def consume(self, result): reply(result)
def scenario_one():
{}",
        actions.collect::<String>()
    )
}

#[test]
#[expect(clippy::too_many_lines, reason = "a table of cases")]
fn a_declared_history_is_the_rule_linearizable() {
    let cases: [(&str, &[&str], bool); 20] = [
        // A register or key starts with any one value.
        (
            "register",
            &[
                "'P1', 'read', 0",
                "'P2', 'read', 0",
                "'P1', 'write'",
                "'P2', 'read', 1",
            ],
            true,
        ),
        (
            "register",
            &["'P1', 'read', 0", "'P2', 'read', None"],
            false,
        ),
        (
            "register",
            &["'P1', 'read', 0", "'P1', 'write'", "'P2', 'read', 0"],
            false,
        ),
        (
            "register",
            &[
                "'P1', 'write', 5, False",
                "'P2', 'read', 'a'",
                "'P2', 'read', 5",
            ],
            true,
        ),
        (
            "kv",
            &[
                "'P1', 'get', 'x', 1",
                "'P1', 'get', 'y', 2",
                "'P1', 'put', 'x', 2",
                "'P1', 'get', 'y', 2",
            ],
            true,
        ),
        ("kv", &["'P1', 'put', 'x', 0", "'P2', 'get', 'y', 0"], true),
        ("kv", &["'P1', 'put', 'x', 1", "'P2', 'get', 'y', 1"], false),
        ("register", &["'P1', 'write'", "'P2', 'read', 1"], true),
        ("register", &["'P1', 'write'", "'P2', 'read', 99"], false),
        (
            "register",
            &[
                "'P1', 'write', {'a': 1, 'b': [2]}",
                "'P2', 'read', {'b': [2], 'a': 1}",
            ],
            true,
        ),
        (
            "register",
            &[
                "'P1', 'read', None",
                "'P1', 'write', '1'",
                "'P2', 'read', 1",
            ],
            false,
        ),
        // A write without a reply may take effect at any time, but only once.
        (
            "register",
            &[
                "'P1', 'write', 5, False",
                "'P2', 'read', None",
                "'P2', 'read', 5",
            ],
            true,
        ),
        (
            "register",
            &[
                "'P1', 'write', 5, False",
                "'P2', 'read', 5",
                "'P2', 'read', None",
            ],
            false,
        ),
        (
            "kv",
            &[
                "'P1', 'put', 'x', 1",
                "'P1', 'put', 'y', 2",
                "'P2', 'get', 'x', 1",
            ],
            true,
        ),
        (
            "kv",
            &[
                "'P1', 'put', 'x', 1",
                "'P1', 'put', 'y', 2",
                "'P2', 'get', 'x', 2",
            ],
            false,
        ),
        (
            "lock",
            &[
                "'P1', 'acquire', 'granted'",
                "'P1', 'release', 'released'",
                "'P2', 'acquire', 'granted'",
            ],
            true,
        ),
        (
            "lock",
            &["'P1', 'acquire', 'granted'", "'P2', 'acquire', 'busy'"],
            true,
        ),
        (
            "lock",
            &["'P1', 'acquire', 'granted'", "'P2', 'acquire', 'granted'"],
            false,
        ),
        (
            "queue",
            &[
                "'P1', 'produce', 'a'",
                "'P1', 'produce', 'b'",
                "'P2', 'consume', 'a'",
            ],
            true,
        ),
        (
            "queue",
            &[
                "'P1', 'produce', 'a'",
                "'P1', 'produce', 'b'",
                "'P2', 'consume', 'b'",
            ],
            false,
        ),
    ];
    for (history, requests, holds) in cases {
        let run = run(&replying_program(history, requests));
        let violated: Vec<_> = run
            .violations()
            .iter()
            .map(|violation| violation.rule)
            .collect();
        assert_eq!(
            (violated, unchecked_reasons(&run)),
            (Vec::from_iter((!holds).then_some("linearizable")), vec![]),
            "{requests:?}"
        );
    }
}

#[test]
fn a_wrong_read_is_blamed_with_the_write_that_it_missed() {
    let run = run(&replying_program(
        "register",
        &["'P1', 'write'", "'P2', 'read', 99"],
    ));
    let blamed: Vec<_> = run
        .cited_records()
        .into_iter()
        .map(|id| run.label(id))
        .collect();
    assert_eq!(blamed, ["write", "ok", "read(99)", "99"]);
}

#[test]
fn a_rule_that_was_skipped_or_could_not_apply_is_not_checked() {
    let rule = |body: &str, action: &str| {
        format!(
            "class Process:\n    def start(self): self.n = 0\ndef always_zero(ps): return {body}\ndef scenario_one(): {action}"
        )
    };
    let cases = [
        (rule("ps['P2'].n == 0", "crash(5, 'P1')"), vec![]),
        (
            rule("ps['P2'].n == 0", "crash(5, 'P2')"),
            vec!["zero: it was skipped while P2 was down"],
        ),
        (
            rule("ps['P2'].m == 0", "pass"),
            vec!["zero: it failed on line 3"],
        ),
        (
            rule("True", "pass").replace("always", "finally"),
            vec!["zero: the run has not settled"],
        ),
        (
            rule("True", "settle(5); until(9000)").replace("always", "finally"),
            vec![],
        ),
        (
            "def main():\n    print(1)".into(),
            vec!["no-errors: no handler has run"],
        ),
        (
            "class Process:\n    def go(self): pass".into(),
            vec!["no-errors: no handler has run"],
        ),
        (
            replying_program("lock", &["'P1', 'acquire', 'ok'"]),
            vec!["linearizable: no acquire() has replied \"granted\""],
        ),
        (
            replying_program("kv", &["'P1', 'acquire', 'granted'"]),
            vec!["linearizable: no get() or put() has replied"],
        ),
    ];
    for (source, expected) in cases {
        assert_eq!(unchecked_reasons(&run(&source)), expected, "{source}");
    }
}

#[test]
fn refused_writes_and_operations_outside_the_model_cause_no_false_violation() {
    let check = |method: &str, request: &str, read: &str| {
        let source = replying_program(
            "register",
            &["'P1', 'write'", request, &format!("'P2', 'read', {read}")],
        );
        let run = run(&source.replace(
            "def scenario_one",
            &format!("    def {method}\ndef scenario_one"),
        ));
        (
            run.is_violated(),
            unchecked_reasons(&run)
                .iter()
                .any(|reason| reason.contains("HISTORY has no such operation")),
        )
    };
    for refusal in ["False", "'Not leader'", "{'ok': False}"] {
        assert_eq!(
            check(
                &format!("put(self, v): reply({refusal})"),
                "'P1', 'put', 2",
                "1"
            ),
            (false, false)
        );
    }
    assert_eq!(
        check("put(self, v): reply('noted')", "'P1', 'put', 2", "1"),
        (true, false)
    );
    assert_eq!(
        check("cas(self, old, new): pass", "'P1', 'cas', 1, 2", "2"),
        (false, true)
    );
    assert_eq!(
        check("increment(self): reply(2)", "'P1', 'increment'", "2"),
        (false, true)
    );
    assert_eq!(
        check("halt(self): pass", "'P1', 'halt'", "2"),
        (true, false)
    );
}

#[test]
fn settling_waits_for_what_a_late_message_or_timer_causes() {
    let relay = "class Process:\n    \
        def go(self, wait_ms): timer('go', wait_ms)\n    \
        def after_go(self): send('P2', 'ask')\n    \
        def on_ask(self, sender): send('P3', 'tell')\n    \
        def on_tell(self, sender): deliver('told')\n\
        def finally_told(processes): return deliveries('P3') == ['told']\n\
        def scenario_it():\n    settle(5); until(9000)\n    ";
    let late_message = |ms| format!("at(0, 'P1', 'go', 1); delay(2, 'P1', 'P2', {ms}, n=1)");
    for actions in [
        late_message(2999),
        late_message(6000),
        "at(0, 'P1', 'go', 6000)".into(),
    ] {
        let run = run(&format!("{relay}{actions}"));
        assert_eq!(
            (violation_reports(&run), unchecked_reasons(&run)),
            (vec![], vec![]),
            "{actions}"
        );
    }
}
