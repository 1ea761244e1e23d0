//! What the labs show in their two panes, and the words that they use.

use crate::common::builtin_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::{self, LABS};
use lightcone_core::trace::RecordKind;
use lightcone_core::trace::frame::{ChipStyle, Highlight, Panel};
use lightcone_core::trace::hints::Hint;
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::index::search::{Query, Search};
use lightcone_diagram::index::tooltips::describe_event;
use lightcone_engine::HintedRecord;
use lightcone_export::table::TextTable;
use lightcone_figures::ViewId;
use lightcone_spec::ExerciseKind;

fn panel(run: &Run, title: &str) -> Panel {
    run.views()
        .into_iter()
        .find(|panel| panel.title() == title)
        .unwrap_or_else(|| panic!("no panel {title}"))
}

/// A table's rows, then its conclusion, at a time in a built-in scenario.
fn table_lines(name: &str, title: &str, at_ms: u64) -> Vec<String> {
    let (lab, id) = name.split_once('/').expect("lab/scenario");
    let mut run = run(builtin_scenario(lab, id));
    run.seek_time((at_ms * 1_000).min(run.scenario().until_us), u32::MAX);
    let table = TextTable::from_panel(&panel(&run, title)).expect("a table");
    table
        .rows
        .iter()
        .map(|row| row.join("|"))
        .chain([table.conclusion])
        .collect()
}

const END_MS: u64 = 1_000_000;

#[test]
fn deliveries_say_whether_the_orders_agree() {
    let lines = |name, at_ms| table_lines(name, "Deliveries", at_ms);
    assert_eq!(
        lines("total-order/intro", 48),
        [
            "P1|Nothing yet|–",
            "P2|A, B|48 ms",
            "P3|Nothing yet|–",
            "The orders agree so far. P1 and P3 are behind."
        ]
    );
    assert_eq!(
        lines("total-order/intro", END_MS)[3],
        "Every process has delivered A, then B."
    );
    assert_eq!(
        lines("total-order/broken-no-acks", END_MS)[3],
        "The orders differ. This breaks total order."
    );
    assert_eq!(
        lines("causal-multicast/intro", END_MS)[3],
        "Every process has delivered \"question\", then \"reply\"."
    );
}

#[test]
fn buffers_name_what_waits_and_what_it_waits_for() {
    assert_eq!(
        table_lines("total-order/intro", "Hold-back queues", 48)[0],
        "P1|A (1, P1), B (1, P3)|P3|P2"
    );
    assert_eq!(
        table_lines("causal-multicast/intro", "Held back", 60)[2],
        "P3|(0,0,0)|reply (1,1,0)|P1: needs 1, has 0"
    );
    assert_eq!(
        table_lines("causal-kv/intro", "Buffers", 120)[2..],
        [
            "node3|y = answer|(1,0,0)|(0,0,0)",
            "node3 is missing node1's write 1, x = question."
        ]
    );
    assert_eq!(
        table_lines("causal-kv/intro", "Stores", 120)[1],
        "node2|question|answer|(1,1,0)"
    );
}

#[test]
fn tables_keep_the_story_of_a_crash() {
    assert_eq!(
        table_lines("zk-lock/intro", "Queue", 600)[0],
        "#0|c1|Crashed|Session still open"
    );
    assert_eq!(
        table_lines("zk-lock/intro", "Queue", 1_275),
        [
            "#0|c1|Gone|Session expired",
            "#1|c2|Holds|Token 1:6",
            "#2|c3|Waits|Watches #1",
            "c2 holds the lock."
        ]
    );
    assert_eq!(
        table_lines("zk-lock/sleeper", "File access log", END_MS)[3],
        "2,410 ms|c1|writes 1|1:6|Rejected"
    );
    assert_eq!(
        table_lines("queue/intro", "Deliveries", 435)[..2],
        [
            "tea|w1|90 ms|b2-1|No ack by 390 ms|",
            "tea again|w2|425 ms|b2-2|Ack due by 725 ms|Invisible"
        ]
    );
    assert_eq!(
        table_lines("raft-lock/intro-crash", "Votes and logs", END_MS)[..2],
        [
            "S1|Crashed|1|S1|1, on disk",
            "S2|Follower|2|S5|1, 2, committed to entry 1"
        ]
    );
    assert_eq!(
        table_lines("raft-lock/intro", "Votes and logs", 180)[5..],
        ["Entry 1 of term 1 is on S1. A commit needs answers from a majority."]
    );
    assert_eq!(
        table_lines("raft-lock/intro", "Votes and logs", END_MS)[5..],
        [""]
    );
}

#[test]
fn mesi_shows_each_access_and_the_transitions_of_the_last() {
    assert_eq!(
        table_lines("mesi/intro", "Accesses", END_MS)[7..],
        [
            "C1 reads x|S|I|S|Miss|BusRd|C3|4|4",
            "Hit ratio: 50% (4 hits in 8 accesses)."
        ]
    );
    let Panel::Graph { nodes, edges, .. } =
        panel(&run(builtin_scenario("mesi", "intro")), "Transitions")
    else {
        panic!("the transitions are a graph")
    };
    let nodes: Vec<_> = nodes
        .iter()
        .map(|node| (&*node.label, &*node.says, node.at.expect("a position")))
        .collect();
    assert_eq!(
        nodes,
        [
            ("M", "", (0, 0)),
            ("E", "", (1, 0)),
            ("S", "C1, C3", (0, 1)),
            ("I", "C2", (1, 1))
        ]
    );
    let marked: Vec<&str> = edges
        .iter()
        .filter(|edge| edge.mark == Highlight::Own)
        .map(|edge| &*edge.label)
        .collect();
    assert_eq!((edges.len(), marked), (10, vec!["C3: BusRd", "C1: PrRd"]));
}

#[test]
fn every_lesson_has_exactly_one_topic_and_every_switch_a_listed_example() {
    for spec in LABS.iter().map(|lab| lab.spec()) {
        let screen = spec.screen;
        assert_eq!(
            (screen.topics[0].title, screen.topics[0].scenarios[0]),
            ("Basics", spec.introduction().unwrap().id),
            "{}",
            spec.id
        );
        assert!(
            screen
                .topics
                .iter()
                .all(|topic| topic.scenarios.len() <= 10),
            "{}",
            spec.id
        );
        let mut listed: Vec<&str> = screen
            .topics
            .iter()
            .flat_map(|topic| topic.scenarios)
            .copied()
            .collect();
        let lessons = spec.scenarios.iter().filter(|builtin| builtin.is_lesson());
        let mut all: Vec<&str> = lessons.map(|scenario| scenario.id).collect();
        // These have CheckQuorum, which the paper's Raft lacks.
        if spec.id == "raft-lock" {
            listed.extend(["intro", "intro-clients", "intro-crash"]);
        }
        for switch in spec.switches {
            let example = spec.example_of(switch).unwrap();
            let broken = builtin_scenario(spec.id, example.id).setup.broken;
            assert!(spec.is_listed(example.id), "{}", switch.name);
            assert_eq!(broken, [switch.name]);
        }
        listed.sort_unstable();
        all.sort_unstable();
        assert_eq!(listed, all, "{}", spec.id);
        assert!(
            !screen.tagline.is_empty() && !screen.request_heading.is_empty(),
            "{}",
            spec.id
        );
    }
}

#[test]
fn the_listed_examples_of_raft_follow_the_paper() {
    let spec = labs::find("raft-lock").unwrap().spec();
    for id in spec.screen.topics.iter().flat_map(|topic| topic.scenarios) {
        let json: serde_json::Value =
            serde_json::from_str(&spec.scenario(id).unwrap().json()).unwrap();
        let setup = &json["setup"];
        assert_eq!(setup["prevote"], *id == "pre-vote", "{id}");
        assert_eq!(setup["check_quorum"], false, "{id}");
        assert_eq!(setup["stay_candidate"], true, "{id}");
    }
}

#[test]
fn each_view_of_a_lab_has_an_id_and_opens_from_its_key_and_its_released_title() {
    for &lab in LABS.iter() {
        let spec = lab.spec();
        for builtin in spec.scenarios {
            let mut run = Run::new(builtin_scenario(spec.id, builtin.id));
            run.seek(200);
            for panel in run.views() {
                let view = ViewId::own(lab, panel.title());
                // The user names a queue.
                let is_named_by_user = spec.id == "queue" && panel.title().starts_with("Queue ");
                assert_eq!(
                    view.id().is_none(),
                    is_named_by_user,
                    "{}: {view:?}",
                    spec.id
                );
                assert_eq!(ViewId::from_key(lab, &view.to_key()), view);
                assert_eq!(ViewId::from_key(lab, panel.title()), view);
            }
        }
        for view in ViewId::COMMON {
            assert_eq!(ViewId::from_key(lab, &view.to_key()), view);
            assert_eq!(ViewId::from_key(lab, &view.title()), view);
        }
    }

    let raft = labs::find("raft-lock").unwrap();
    assert_eq!(
        ViewId::own(raft, "Votes and logs").to_key(),
        "own:votes-and-logs"
    );
    let namesake = ViewId::own(raft, "System");
    assert_eq!(ViewId::from_key(raft, &namesake.to_key()), namesake);
}

#[test]
fn panes_and_tables_exist_from_the_first_record_to_the_last() {
    for &lab in LABS.iter() {
        let spec = lab.spec();
        let ids = spec.screen.panes.into_iter().chain([spec.screen.table]);
        let titles: Vec<&str> = ids
            .filter(|id| !id.is_empty() && ViewId::from_id(lab, id, &[]).is_own(id))
            .map(|id| lab.script_profile().view_title(id))
            .collect();
        let mut run = run(builtin_scenario(spec.id, "intro"));
        let length = run.trace().len();
        for position in 0..=length {
            run.seek(position);
            let panels = run.views();
            for title in &titles {
                let found: Vec<&Panel> = panels
                    .iter()
                    .filter(|panel| panel.title() == *title)
                    .collect();
                assert_eq!(found.len(), 1, "{} {title} at {position}", spec.id);
                if let Panel::Chips { columns, rows, .. } = found[0] {
                    assert!(
                        rows.iter()
                            .all(|row| row.cells.len() == columns.len()
                                && row.event < Some(position))
                    );
                    assert!(
                        position < length || !rows.is_empty(),
                        "{} ends with an empty {title}",
                        spec.id
                    );
                }
            }
        }
    }
}

#[test]
fn deliveries_have_the_colours_of_the_diagram() {
    for (lab, id) in [
        ("total-order", "many"),
        ("causal-multicast", "five"),
        ("causal-multicast", "concurrent"),
    ] {
        let run = run(builtin_scenario(lab, id));
        let (_, mut source) = run.start_hints().expect("the lab has hints");
        let mut drawn = vec![Vec::new(); run.names().len()];
        for id in run
            .trace()
            .ids()
            .filter(|&id| run.trace().record(id).node_id().is_some())
        {
            let mut hints = Vec::new();
            run.collect_hints(
                &mut source,
                HintedRecord {
                    id,
                    band: None,
                    changes_band: false,
                },
                &mut hints,
            );
            let hues = hints.into_iter().filter_map(|hint| {
                if let Hint::Chip(_, hue) = hint {
                    Some(hue)
                } else {
                    None
                }
            });
            drawn[usize::from(run.trace().record(id).node)].extend(hues);
        }
        let Panel::Chips { rows, .. } = panel(&run, "Deliveries") else {
            panic!("deliveries are chips")
        };
        for (row, drawn) in rows.iter().zip(drawn) {
            let listed = row.cells[1]
                .iter()
                .filter(|chip| chip.style == ChipStyle::Filled)
                .map(|chip| chip.hue);
            assert!(drawn.len() > 1 && listed.eq(drawn), "{lab}/{id}");
        }
    }
}

#[test]
fn a_long_table_says_that_it_leaves_rows_out() {
    let sequence = vec!["C1 reads x"; 250].join(", ");
    let run = run(builtin_scenario("mesi", "intro")
        .with_sequence(&sequence)
        .expect("a sequence"));
    let table = TextTable::from_panel(&panel(&run, "Accesses")).expect("a table");
    assert_eq!(table.rows.len(), 200);
    assert_eq!(
        table.conclusion,
        "Hit ratio: 100% (249 hits in 250 accesses). Earlier rows are left out."
    );
}

#[test]
fn waiting_behind_a_crashed_holder_is_explained_by_its_session() {
    let mut run = run(builtin_scenario("zk-lock", "intro"));
    let mut why_c2_waits = |at_us| {
        run.seek_time(at_us, u32::MAX);
        let Panel::Chips { rows, .. } = panel(&run, "Queue") else {
            panic!("the queue has chips")
        };
        let explanation = run
            .explain_panel_item(rows[1].cells[2][0].why.expect("a question"))
            .expect("an answer");
        (
            explanation.sentence,
            run.trace().record(explanation.event).kind,
        )
    };
    let ahead = "c2 waits for /lock because c1's node #0 is ahead of its node #1";
    assert_eq!(why_c2_waits(440_000).0, format!("{ahead}."));
    let sentence =
        format!("{ahead}: c1 has crashed, but its node stays until its session expires.");
    assert_eq!(why_c2_waits(600_000), (sentence, RecordKind::Crash));
}

#[test]
fn a_lost_reply_does_not_read_like_a_lost_update() {
    let mut run = run(builtin_scenario("zk-lock", "intro"));
    run.seek_time(347_000, u32::MAX);
    run.apply_action(
        run.scenario().read_line("crash c1").expect("a command"),
        347_000,
    );
    run.seek_time(400_000, u32::MAX);
    let label = "ok, counter 0 lost: its receiver was down";
    let loss = run
        .trace()
        .ids()
        .find(|&id| run.label(id) == label)
        .expect("the record keeps its label");
    let text = describe_event(&run, loss);
    assert_eq!(
        text,
        "the message “ok, counter 0” is lost: its receiver was down"
    );
    assert_eq!(
        lightcone_spec::migrations::former_wording(
            run.scenario().lab.spec().former,
            "zk-lock",
            &text
        ),
        label
    );
}

#[test]
fn a_search_finds_the_words_in_bands() {
    let run = run(builtin_scenario("zk-lock", "intro"));
    let index = DiagramIndex::of(&run);
    let mut search = Search::new(Query::parse("holds", &run, &index).expect("a query"));
    search.advance(&run, &index, u32::MAX);
    let holders: Vec<&str> = search
        .hits()
        .iter()
        .map(|&id| &*run.names()[usize::from(run.trace().record(id).node)])
        .collect();
    assert_eq!(holders, ["c1", "c2", "c3"]);
}

#[test]
fn mesi_offers_only_its_own_exercise() {
    let exercises = |lab| labs::find(lab).expect("a lab").spec().exercises;
    assert!(exercises("mesi").offered().eq([ExerciseKind::States]));
    assert!(
        exercises("mesi")
            .all()
            .any(|kind| kind == ExerciseKind::Clocks),
        "released links still work"
    );
    assert!(
        exercises("total-order")
            .offered()
            .eq(exercises("total-order").all())
    );
}

#[test]
fn labels_are_words_and_not_ids() {
    let raft = labs::find("raft-lock").expect("a lab").spec();
    let labels: Vec<String> = raft
        .operation("work")
        .expect("an operation")
        .args
        .iter()
        .map(|arg| arg.label())
        .collect();
    assert_eq!(labels, ["Locks", "Mode", "Duration", "Contact first"]);
    assert_eq!(
        raft.setup
            .iter()
            .find(|param| param.name == "noop")
            .expect("a setting")
            .label(),
        "Start each term with a no-op"
    );
    assert_eq!(
        [raft.plain_name("belief"), raft.plain_name("one-vote")],
        ["no conflicting lock holders", "one vote"]
    );
    for spec in LABS.iter().map(|lab| lab.spec()) {
        for params in spec
            .operations
            .iter()
            .map(|operation| operation.args)
            .chain([spec.setup])
        {
            let labels: std::collections::BTreeSet<String> =
                params.iter().map(|param| param.label()).collect();
            assert_eq!(labels.len(), params.len(), "{labels:?}");
            assert!(
                labels
                    .iter()
                    .all(|label| label.starts_with(char::is_uppercase) && !label.contains('_')),
                "{labels:?}"
            );
        }
    }
    let counters =
        TextTable::from_panel(&panel(&run(builtin_scenario("mesi", "intro")), "Counters"))
            .expect("a table");
    let names: Vec<&str> = counters.rows.iter().map(|row| row[0].as_str()).collect();
    assert_eq!(
        names[..5],
        [
            "Reads",
            "Read misses",
            "Writes",
            "Write misses",
            "Write-backs"
        ]
    );
    let run = run(builtin_scenario("raft-lock", "deadlock-two"));
    assert!(
        run.trace()
            .ids()
            .all(|id| !describe_event(&run, id).contains("resource"))
    );
}
