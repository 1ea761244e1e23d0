//! The full state machine, against the protocols' table and against runs.

use super::random_scenario_json;
use crate::common::{parse_scenario, scaled_cases};
use crate::figures::views::{assert_legible, draw, play, texts, words};
use lightcone_coherence::{CacheAction, CacheEvent, CoherenceProtocol, lookup_transition};
use lightcone_diagram::scene::{Point, Shape};
use lightcone_engine::{Run, run};
use lightcone_trace::frame::{Highlight, MachineTransition};
use std::collections::BTreeSet;

const PAGE: Point = (760.0, 3_200.0);

/// Twelve accesses with hits, sharing and evictions.
fn exercise(protocol: CoherenceProtocol) -> Run {
    let (protocol, write) = protocol.settings();
    let script = format!(
        "lab mesi\nset protocol={protocol} write={write} lines=1
        C1 read x\nC1 write x 1\nC1 read x\nC2 read x\nC3 read x\nC2 write x 2
        C3 write x 3\nC3 read y\nC3 read y\nC1 read y\nC1 read y\nC1 write x 4"
    );
    run(lightcone_core::script::compile(&script, None)
        .unwrap()
        .scenario)
}

fn edges(run: &Run, keep: impl Fn(&MachineTransition) -> bool) -> Vec<String> {
    let machine = lightcone_engine::state_machine(run).unwrap();
    let kept = machine.transitions.iter().filter(|edge| keep(edge));
    let mut edges = Vec::from_iter(kept.map(|edge| {
        let [from, to] = [edge.from, edge.to].map(|state| machine.states[state].letter);
        format!("{from}→{to} {}", edge.label)
    }));
    edges.sort();
    edges
}

fn table(protocol: CoherenceProtocol) -> BTreeSet<String> {
    let mut edges = BTreeSet::new();
    for &from in protocol.states() {
        for event in CacheEvent::ALL {
            let Some(entry) = lookup_transition(protocol, from, event) else {
                continue;
            };
            let to_if_shared = match (event, entry.does) {
                (CacheEvent::PrRd, CacheAction::Ask(_)) => protocol.after_read(true),
                (CacheEvent::PrWr, CacheAction::Ask(_)) => protocol.after_write(entry.to, true),
                _ if from.is_valid() => entry.to,
                // A cache ignores what happens to a line that it does not have.
                _ => continue,
            };
            let action = match entry.does {
                CacheAction::Hit | CacheAction::Nothing => "–".into(),
                CacheAction::Ask(transaction) => format!("{transaction:?}"),
                other => format!("{other:?}"),
            };
            for to in [entry.to, to_if_shared] {
                edges.insert(format!("{from:?}→{to:?} {event:?} / {action}"));
            }
        }
    }
    edges
}

/// Every transition has its label, which no other text or arrow touches.
fn assert_clean(run: &Run, name: &str) {
    let drawing = draw(run, "Transitions", PAGE);
    assert_legible(&drawing, name);
    let mut labels = texts(&drawing.items);
    labels.retain(|(text, _)| text.split(' ').nth(1) == Some("/"));
    assert_eq!(labels.len(), edges(run, |_| true).len(), "{name}");
    for item in &drawing.items {
        let points = match &item.shape {
            Shape::Path { points, .. } | Shape::Polygon(points) => points.clone(),
            Shape::Line { from, to, .. } => vec![*from, *to],
            _ => continue,
        };
        for (text, rect) in &labels {
            assert!(
                !points.iter().any(|point| rect.contains(*point)),
                "{name}: {text}"
            );
        }
    }
}

#[test]
fn each_protocol_is_drawn_with_exactly_its_table() {
    for protocol in CoherenceProtocol::ALL {
        let run = exercise(protocol);
        assert_eq!(edges(&run, |_| true), Vec::from_iter(table(protocol)));
        assert_clean(&run, protocol.name());
    }
}

#[test]
fn accesses_number_their_hits_snoops_and_evictions() {
    let run = exercise(CoherenceProtocol::Mesi);
    let taken = |number| edges(&run, |edge| edge.numbers.contains(&number)).join("; ");
    assert_eq!(
        Vec::from_iter((1..=8).map(taken)),
        [
            "I→E PrRd / BusRd",
            "E→M PrWr / –",
            "M→M PrRd / –",
            "I→S PrRd / BusRd; M→S BusRd / Flush",
            "I→S PrRd / BusRd; S→S BusRd / –",
            "S→I BusUpgr / –; S→M PrWr / BusUpgr",
            "I→M PrWr / BusRdX; M→I BusRdX / Flush",
            "I→E PrRd / BusRd; M→I Evict / WriteBack",
        ]
    );
    let drawing = draw(&run, "Transitions", PAGE);
    for text in ["4–5, 10", "C3 reads y", "PrRd / BusRd if not shared"] {
        assert!(words(&drawing.items).contains(&text), "{text}");
    }
    let large = draw(&run, "Transitions", (1_200.0, 620.0));
    assert!(words(&large.items).contains(&"BusRd / Flush") && large.height <= 620.0);
    let pane = draw(&run, "Transitions", (430.0, 260.0));
    assert!(pane.width <= 430.0 && pane.height <= 260.0);
}

#[test]
fn a_broken_rule_adds_a_wrong_transition() {
    for (scenario, wrong) in [
        ("broken-no-invalidate", "S→S BusUpgr / –"),
        ("broken-no-flush", "M→S BusRd / –"),
        ("broken-exclusive", "I→E PrRd / BusRd"),
        ("broken-upgrade", "I→M PrWr / BusUpgr"),
    ] {
        let run = play("mesi", scenario);
        let found = edges(&run, |edge| edge.mark == Highlight::Bad);
        assert!(found.contains(&wrong.into()), "{scenario}: {found:?}");
        assert_clean(&run, scenario);
    }
}

#[test]
fn random_runs_are_legible_and_leave_the_table_only_with_a_switch() {
    let switches = [
        "no-invalidate",
        "no-flush",
        "exclusive-without-snoop",
        "stale-upgrade",
    ];
    for seed in 0..scaled_cases(300).max(8) {
        for switch in ["", switches[seed as usize % switches.len()]] {
            let name = format!("seed {seed} {switch}");
            let mut run = run(parse_scenario(&random_scenario_json(seed, switch)));
            let end = run.position();
            for quarter in 1..=4 {
                run.seek(end * quarter / 4);
                let wrong = edges(&run, |edge| edge.mark == Highlight::Bad);
                assert!(wrong.is_empty() || !switch.is_empty(), "{name}: {wrong:?}");
                assert_clean(&run, &name);
            }
        }
    }
}
