//! The tables, rings and cuts of programs.

use super::*;
use lightcone_engine::HintedRecord;
use lightcone_trace::frame::Panel;
use lightcone_trace::hints::{CutHint, Hint};

const PROGRAM: &str = r#"PROCESSES, NETWORK, SEEN = 2, {"delay_ms": 10}, []
class Process:
    def start(self):
        self.log = []
    def tell(self):
        send(others, "news", n=len(self.log) + len(SEEN), luck=choose(range(1000)))
    def on_news(self, sender, n, luck):
        self.log.append(n)
        self.disk["last"] = n
def scenario_news():
    at(10, "P1", "tell")
    at(30, "P2", "tell")
    at(50, "P1", "tell")
    crash(55, "P2")
"#;

fn run_with(views: &str) -> Run {
    run(&format!("{PROGRAM}{views}"))
}

pub(super) fn hints_and_cuts(run: &Run) -> (Vec<Hint>, Vec<CutHint>) {
    let (_, mut source) = run.start_hints().expect("programs give hints");
    let mut hints = Vec::new();
    for id in (0..run.position()).filter(|id| run.trace().record(*id).node_id().is_some()) {
        run.collect_hints(
            &mut source,
            HintedRecord {
                id,
                band: None,
                changes_band: false,
            },
            &mut hints,
        );
    }
    (hints, source.cuts().to_vec())
}

/// The headings, the rows and the sentence.
fn table_lines(panel: &Panel) -> Vec<String> {
    let Panel::Chips {
        columns,
        rows,
        conclusion,
        ..
    } = panel
    else {
        return Vec::new();
    };
    let rows = rows
        .iter()
        .map(|row| Vec::from_iter(row.cells.iter().map(|cell| &*cell[0].text)).join("|"));
    [columns.join("|")]
        .into_iter()
        .chain(rows)
        .chain([conclusion.clone()])
        .collect()
}

pub(super) fn failures(run: &Run) -> Vec<String> {
    if !run
        .scenario()
        .lab
        .spec()
        .program
        .is_some_and(|program| program.source.contains("@show_"))
    {
        return Vec::new();
    }
    let sentences = run
        .views()
        .into_iter()
        .filter_map(|panel| table_lines(&panel).pop());
    let of_cuts = hints_and_cuts(run)
        .1
        .into_iter()
        .filter_map(|cut| cut.error);
    sentences
        .filter(|sentence| sentence.contains("failed on line"))
        .chain(of_cuts)
        .collect()
}

#[test]
fn tables_show_processes_disks_and_messages_at_the_cursor() {
    let mut run = run_with(
        r#"
@show_table
def last_values(disks, processes):
    return [{"Name": name, "Last": disks[name].get("last"), "Up": name in processes} for name in disks], f"At {now()}."
@show_table("Variables")
def traffic(messages):
    return [{"Link": m.sender + m.receiver, m.kind: m.fields["n"], "ms": (m.sent, m.received)} for m in messages]
@show_table
def second(processes):
    return [{"Log": processes["P2"].log}]
"#,
    );
    assert_eq!(
        run.scenario().lab.spec().screen.panes,
        ["Last values", "Variables 2"]
    );
    assert_eq!(
        table_lines(&run.views()[0]),
        ["Name|Last|Up", "P1|1|True", "P2|0|False", "At 60."]
    );
    assert_eq!(table_lines(&run.views()[2]), ["", "P2 is down."]);
    run.seek(record_ids(&run, RecordKind::Receive)[1]);
    assert_eq!(table_lines(&run.views()[0])[1], "P1|–|True");
    assert_eq!(
        table_lines(&run.views()[1]),
        ["Link|news|ms", "P1P2|0|(10, 20)", "P2P1|1|(30, None)", ""]
    );
}

#[test]
fn a_ring_marks_the_nodes_that_are_down() {
    for (part, expected) in [("", ["", "down"]), ("'down': ['P1']", ["down", ""])] {
        let run = run_with(&format!(
            "@show_ring\ndef ring(): return {{'size': 2, 'nodes': {{'P1': 0, 'P2': 1}}, {part}}}"
        ));
        let Panel::Ring { members, .. } = &run.views()[0] else {
            panic!("{:?}", failures(&run))
        };
        assert_eq!([&members[0].says, &members[1].says], expected);
    }
}

#[test]
fn a_key_belongs_to_the_next_node_of_a_ring() {
    let run = run_with(
        r#"
@show_ring
def ring():
    return {"size": 8, "nodes": {"a": 6, "b": 2}, "keys": {7: 7, 6: 6}, "links": [("a", "b")], "path": ["b", "a"]}, "Hi."
"#,
    );
    let Panel::Ring { members, keys, .. } = &run.views()[0] else {
        panic!("{:?}", failures(&run))
    };
    assert_eq!(members[1].points, [1 << 30]);
    assert_eq!(Vec::from_iter(keys.iter().map(|key| key.walk[0].0)), [1, 0]);
    let Some(Panel::Ring { details, .. }) = run.views().into_iter().next() else {
        panic!("the ring comes first")
    };
    assert_eq!(
        (details.links, details.path, &*details.conclusion),
        (vec![(0, 1)], vec![1, 0], "Hi.")
    );
}

#[test]
fn a_cut_lies_before_the_first_handler_that_makes_it_true() {
    let run = run_with("@show_cut('Informed')\ndef informed(process):\n    return process.log\n");
    let receives = record_ids(&run, RecordKind::Receive);
    let (_, cuts) = hints_and_cuts(&run);
    assert_eq!(
        cuts[0].first_outside,
        [(1, receives[0]), (0, receives[1])].into()
    );
    assert_eq!(
        run.scenario().lab.spec().screen.panes,
        ["Variables", "Output"]
    );
}

#[test]
fn views_change_neither_a_run_nor_its_hash() {
    let views = r#"
@show_cut
def meddle(process):
    process.log.append(choose([1, 2]))
    SEEN.append(1)
    print("looking")
@show_table
def meddle_with_all(processes):
    for process in processes.values():
        meddle(process)
    send("P1", "news")
"#;
    let plain = run(PROGRAM);
    let mut watched = Run::new(first_scenario(&format!("{PROGRAM}{views}")));
    while watched.step() {
        assert_eq!(
            failures(&watched).len(),
            usize::from(watched.position() >= 2)
        );
    }
    assert_eq!(
        (watched.hash(), watched.variables(0)),
        (plain.hash(), plain.variables(0))
    );
}

#[test]
fn a_mistake_is_one_sentence_in_its_view() {
    let ring = |parts: &str| format!("(): return {{'size': 4, 'nodes': {{'a': 0}}, {parts}}}");
    let cases = [
        ("table", "(): 1 / 0".into(), "16: ZeroDivisionError"),
        (
            "table",
            "(): pass".into(),
            "TypeError: the function returns nothing",
        ),
        ("table", "(nodes): pass".into(), "but not nodes"),
        (
            "table",
            "(): return [[1]]".into(),
            "a table is a list of dicts",
        ),
        (
            "table",
            "(): return [{1: 1}] * 201".into(),
            "can have 200 rows, but this one has 201",
        ),
        (
            "table",
            "():\n while True: pass".into(),
            "17: TimeoutError: this code did not finish within a view's limit",
        ),
        ("ring", "(): return []".into(), "a ring is a dict"),
        (
            "ring",
            ring("'size': 0"),
            "size must be a positive whole number",
        ),
        (
            "ring",
            ring("'keys': {'k': 4}"),
            "the position of k must be a whole number from 0 to 3",
        ),
        ("ring", ring("'path': ['b']"), "the ring has no node 'b'"),
        ("ring", ring("'links': ['a']"), "a list of pairs"),
        ("ring", ring("'link': []"), "Did you mean: 'links'?"),
        ("cut", "(): pass".into(), "a cut takes one process"),
        (
            "cut",
            "(process): return process.logs".into(),
            "16: AttributeError",
        ),
    ];
    for (kind, function, expected) in cases {
        let run = run_with(&format!("@show_{kind}\ndef mine{function}\n"));
        let sentences = failures(&run);
        let is_expected =
            |text: &str| text.starts_with("“Mine” failed on line 1") && text.contains(expected);
        assert!(
            matches!(&sentences[..], [only] if is_expected(only)),
            "{function}: {sentences:?}"
        );
        assert!(!run.is_violated());
    }
}

#[test]
fn programs_keep_their_own_names_and_error_messages() {
    let start = "PROCESSES = 1\nclass Process:\n    def start(self):\n        show_cuts()\n";
    assert_eq!(
        labels(&run(start), RecordKind::Crash),
        ["NameError: name 'show_cuts' is not defined"]
    );
    let own = start.replace("show_cuts", "show_table") + "def show_table():\n    print('mine')\n";
    assert_eq!(printed_lines(&own), ["mine"]);
}

#[test]
fn events_have_clock_readings_only_if_clocks_differ() {
    let notes = |option| {
        let hints = hints_and_cuts(&run_with(option)).0.into_iter();
        Vec::from_iter(
            hints
                .filter_map(|hint| {
                    if let Hint::Note(text) = hint {
                        Some(text)
                    } else {
                        None
                    }
                })
                .take(2),
        )
    };
    assert_eq!(
        notes("CLOCKS = {'P2': {'offset_ms': -25}}"),
        ["tell, clock 10", "clock −5"]
    );
    assert_eq!(notes(""), [""; 0]);
}

#[test]
fn routine_messages_are_hidden_only_if_there_are_others() {
    let is_hidden =
        |hint: &Hint| matches!(hint, Hint::Message(_, message) if message.bookkeeping.is_some());
    let hides_any = |option| hints_and_cuts(&run_with(option)).0.iter().any(is_hidden);
    assert!(!hides_any("ROUTINE = ['news']"));
    assert!(hides_any(
        "ROUTINE = ['news']\nProcess.on_other = Process.on_news"
    ));
}
