//! Global and class variables, of which each process has a copy, as seen from outside a process.

use super::views::{failures, hints_and_cuts};
use super::*;

/// P1 runs the statement `change` twice. The rule returns `condition`, on the last line.
fn program(definitions: &str, change: &str, condition: &str) -> String {
    format!(
        "{definitions}
class Process:
    shared = []
    def go(self):
        {change}
    def _leaders(self):
        return leaders
def scenario_twice():
    at(10, 'P1', 'go')
    at(20, 'P1', 'go')
def always_fine(processes):
    return {condition}"
    )
}

const CATCHING_HELPER: &str = "leaders = []
def count():
    try:
        return len(leaders)
    except:
        return 0";

const COUNTER: &str = "def counter():
    total = 0
    def add(step):
        nonlocal total
        total += step
        return total
    return add
add = counter()";

#[test]
fn a_rule_that_reads_a_changed_global_fails_and_names_it() {
    let append = "leaders.append(me)";
    for (definitions, change, condition) in [
        ("leaders = []", append, "len(leaders) == len(set(leaders))"),
        ("leaders = []", append, "not processes['P2']._leaders()"),
        ("leaders = []", append, "eval('not leaders')"),
        (CATCHING_HELPER, append, "count() == 0"),
        (
            "leaders = None",
            "global leaders; leaders = me",
            "leaders is None",
        ),
        (
            "leaders = 1",
            "global leaders; leaders = True",
            "leaders == 1",
        ),
        ("leaders = [[0]]", "leaders[0][0] += 1", "leaders == [[0]]"),
        (
            "leaders = {1: set()}",
            "leaders[1].add(me)",
            "not leaders[1]",
        ),
        (
            "leaders = []",
            "alias = leaders; alias += [me]",
            "not leaders",
        ),
    ] {
        let source = program(definitions, change, condition);
        let reports = violation_reports(&run(&source));
        assert!(
            matches!(&reports[..], [report] if report.starts_with("no-errors: The rule fine failed")
                && report.contains("cannot read the global variable 'leaders'")),
            "{reports:?}\n{source}"
        );
    }
}

#[test]
fn the_error_has_the_line_of_the_read_and_says_what_to_do() {
    let source = program(CATCHING_HELPER, "leaders.append(me)", "count() == 0");
    assert_eq!(
        violation_reports(&run(&source)),
        [
            "no-errors: The rule fine failed on line 4: RuntimeError: rules and views cannot read the \
          global variable 'leaders', because each process changes its own copy; keep the value in \
          self, and read it from the processes"
        ]
    );
}

#[test]
fn a_rule_cannot_read_other_changed_variables_either() {
    for (definitions, change, condition, name) in [
        (
            "replies = []",
            "replies.append(1)",
            "bool(replies) or True",
            "'replies'",
        ),
        (
            "",
            "self.shared.append(1)",
            "not Process.shared",
            "Process.shared",
        ),
        (
            "",
            "Process.new = 1",
            "not hasattr(Process, 'new')",
            "Process.new",
        ),
        (
            "class Ids: last = 0",
            "Ids.last += 1",
            "Ids().last == 0",
            "Ids.last",
        ),
        (COUNTER, "add(1)", "add(0) == 0", "'total'"),
        (
            "def f(): pass\nf.calls = 0",
            "f.calls += 1",
            "f.calls == 0",
            "'calls'",
        ),
        (
            "def f(seen=[]): return seen",
            "f().append(1)",
            "not f()",
            "f()",
        ),
        (
            "def f(*, seen=[]): return seen",
            "f().append(1)",
            "f() == []",
            "f()",
        ),
    ] {
        let source = program(definitions, change, condition);
        let reports = violation_reports(&run(&source));
        assert!(
            matches!(&reports[..], [report] if report.contains("rules and views cannot read")
                && report.contains(name)),
            "{reports:?}\n{source}"
        );
    }
}

#[test]
fn liveness_rules_and_assumptions_cannot_read_a_changed_global() {
    for prefix in ["finally_", "assuming_"] {
        let source = program("leaders = []", "leaders.append(me)", "not leaders");
        let mut run = run(&source.replace("always_", prefix));
        run.settle();
        let reports = violation_reports(&run);
        assert!(reports.concat().contains("'leaders'"), "{reports:?}");
    }
}

#[test]
fn a_rule_reads_constants_and_the_copies_of_the_processes() {
    let definitions = "import collections, dataclasses
@dataclasses.dataclass
class Limit:
    values: list
TABLE = {'a': [Limit([1.5])], 'b': {3, 2}, 'c': collections.deque([1]), 'd': 2**70}
faults, unused = [], 0";
    let change = "global unused; faults.append(TABLE['a']); self.shared.append(1); \
                  Process.new = 1; print(len(faults), unused)";
    let condition = "len(TABLE) == 4 and unused == 0 and not processes['P2'].shared \
                     and len(processes['P1'].shared) == request_count() \
                     and not hasattr(processes['P2'], 'new')";
    let source = program(definitions, change, condition);
    assert_eq!(printed_lines(&source), ["1 0", "2 0"]);
}

#[test]
fn a_view_of_all_processes_cannot_read_a_changed_global() {
    for (decorator, result) in [
        ("show_table", "[{'Leaders': len(leaders)}]"),
        ("show_ring", "{'size': 4, 'nodes': {'P1': len(leaders)}}"),
    ] {
        let view = format!("leaders = []\n@{decorator}\ndef view():\n    return {result}");
        let failures = failures(&run(&program(&view, "leaders.append(me)", "True")));
        assert!(failures.concat().contains("'leaders'"), "{failures:?}");
    }
}

#[test]
fn a_cut_sees_the_variables_of_its_process() {
    let view = "leaders = []\n@show_cut\ndef cut(process):\n    return len(leaders) == 2";
    let run = run(&program(view, "leaders.append(me)", "True"));
    let (_, cuts) = hints_and_cuts(&run);
    let second_request = record_ids(&run, RecordKind::Request)[1];
    assert_eq!(cuts[0].first_outside, [(0, second_request)].into());
}
