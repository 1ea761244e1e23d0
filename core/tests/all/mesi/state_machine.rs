//! The full state machine, against published tables and against runs.

use super::random_scenario_json;
use crate::common::{assert_told_in_order, parse_scenario, scaled_cases};
use crate::figures::views::{assert_legible, draw, play, texts, words};
use lightcone_coherence::CoherenceProtocol;
use lightcone_diagram::scene::{Point, Shape};
use lightcone_engine::{Run, run};
use lightcone_trace::frame::{Highlight, MachineTransition, Panel, state_tone};
use std::collections::BTreeSet;

const PAGE: Point = (760.0, 3_200.0);

/// Twelve accesses with hits, sharing and evictions.
fn exercise(protocol: CoherenceProtocol, supplier: &str) -> Run {
    let (protocol, write) = protocol.settings();
    let script = format!(
        "lab mesi\nset protocol={protocol} write={write} supplier={supplier} lines=1
        C1 read x\nC1 write x 1\nC1 read x\nC2 read x\nC3 read x\nC2 write x 2
        C3 write x 3\nC3 read y\nC3 read y\nC1 read y\nC1 read y\nC1 write x 4"
    );
    run(lightcone_core::script::compile(&script, None)
        .unwrap()
        .scenario)
}

fn edges(run: &Run, keep: impl Fn(&MachineTransition) -> bool) -> Vec<String> {
    let machine = run.views().into_iter().find_map(|panel| match panel {
        Panel::Graph { machine, .. } => machine,
        _ => None,
    });
    let machine = machine.unwrap();
    let kept = machine.transitions.iter().filter(|edge| keep(edge));
    let mut edges = Vec::from_iter(kept.map(|edge| {
        let [from, to] = [edge.from, edge.to].map(|state| machine.states[state].letter);
        format!("{from}→{to} {}", edge.label)
    }));
    edges.sort();
    edges
}

/// The supplier of clean lines that a protocol's source assumes, and its transitions.
///
/// We split what the sources call a flush: `Flush` also writes memory, `Supply` passes on a dirty
/// line without doing so, and `FlushOpt` passes on a clean one. Evictions are in no table but
/// Firefly's. They follow from which states the sources call dirty.
fn published(protocol: CoherenceProtocol) -> (&'static str, &'static str) {
    match protocol {
        // Virtual Labs (IIIT Hyderabad), "Cache Coherence: MSI", Theory, "State Transition Rules".
        CoherenceProtocol::Msi => (
            "memory",
            "I→S PrRd / BusRd; I→M PrWr / BusRdX
            S→S PrRd / –; S→M PrWr / BusUpgr; S→S BusRd / –; S→I BusRdX / –; S→I BusUpgr / –
            M→M PrRd / –; M→M PrWr / –; M→S BusRd / Flush; M→I BusRdX / Flush
            S→I Evict / –; M→I Evict / WriteBack",
        ),
        // University of Washington, CSEP 524 (autumn 2002), lecture 4, "Critique of MSI".
        CoherenceProtocol::MsiRdx => (
            "memory",
            "I→S PrRd / BusRd; I→M PrWr / BusRdX
            S→S PrRd / –; S→M PrWr / BusRdX; S→S BusRd / –; S→I BusRdX / –
            M→M PrRd / –; M→M PrWr / –; M→S BusRd / Flush; M→I BusRdX / Flush
            S→I Evict / –; M→I Evict / WriteBack",
        ),
        // Wikipedia, "MESI protocol", Tables 1.1 and 1.2. Culler's slide "MESI State Transition
        // Diagram" (Berkeley CS 258, 1999, lecture 7) writes Flush′ for FlushOpt.
        CoherenceProtocol::Mesi => (
            "cache",
            "I→E PrRd / BusRd; I→S PrRd / BusRd; I→M PrWr / BusRdX
            E→E PrRd / –; E→M PrWr / –; E→S BusRd / FlushOpt; E→I BusRdX / FlushOpt
            S→S PrRd / –; S→M PrWr / BusUpgr
            S→S BusRd / FlushOpt; S→I BusRdX / FlushOpt; S→I BusUpgr / –
            M→M PrRd / –; M→M PrWr / –; M→S BusRd / Flush; M→I BusRdX / Flush
            E→I Evict / –; S→I Evict / –; M→I Evict / WriteBack",
        ),
        // Imperial College, Advanced Computer Architecture (2003), chapter 7, "The Berkeley
        // Protocol". Its states VALID, SHARED-DIRTY and DIRTY are S, O and M.
        CoherenceProtocol::Mosi => (
            "memory",
            "I→S PrRd / BusRd; I→M PrWr / BusRdX
            S→S PrRd / –; S→M PrWr / BusUpgr; S→S BusRd / –; S→I BusRdX / –; S→I BusUpgr / –
            O→O PrRd / –; O→M PrWr / BusUpgr
            O→O BusRd / Supply; O→I BusRdX / Supply; O→I BusUpgr / –
            M→M PrRd / –; M→M PrWr / –; M→O BusRd / Supply; M→I BusRdX / Supply
            S→I Evict / –; O→I Evict / WriteBack; M→I Evict / WriteBack",
        ),
        // Wikipedia, "MOESI protocol", which describes it as MESI with the state O of the above.
        CoherenceProtocol::Moesi => (
            "memory",
            "I→E PrRd / BusRd; I→S PrRd / BusRd; I→M PrWr / BusRdX
            E→E PrRd / –; E→M PrWr / –; E→S BusRd / –; E→I BusRdX / –
            S→S PrRd / –; S→M PrWr / BusUpgr; S→S BusRd / –; S→I BusRdX / –; S→I BusUpgr / –
            O→O PrRd / –; O→M PrWr / BusUpgr
            O→O BusRd / Supply; O→I BusRdX / Supply; O→I BusUpgr / –
            M→M PrRd / –; M→M PrWr / –; M→O BusRd / Supply; M→I BusRdX / Supply
            E→I Evict / –; S→I Evict / –; O→I Evict / WriteBack; M→I Evict / WriteBack",
        ),
        // Wikipedia, "MESIF protocol": as MESI, but the latest reader of a shared line gets F, and
        // caches in S do not respond.
        CoherenceProtocol::Mesif => (
            "cache",
            "I→E PrRd / BusRd; I→F PrRd / BusRd; I→M PrWr / BusRdX
            E→E PrRd / –; E→M PrWr / –; E→S BusRd / FlushOpt; E→I BusRdX / FlushOpt
            F→F PrRd / –; F→M PrWr / BusUpgr
            F→S BusRd / FlushOpt; F→I BusRdX / FlushOpt; F→I BusUpgr / –
            S→S PrRd / –; S→M PrWr / BusUpgr; S→S BusRd / –; S→I BusRdX / –; S→I BusUpgr / –
            M→M PrRd / –; M→M PrWr / –; M→S BusRd / Flush; M→I BusRdX / Flush
            E→I Evict / –; F→I Evict / –; S→I Evict / –; M→I Evict / WriteBack",
        ),
        // Tables F.9 and F.10, "Firefly CPU actions" and "Firefly bus actions", of the textbook at
        // progettoatena.it/manuali/computer_architecture. Its "bus write miss" is our BusRd with
        // the BusUpd after it.
        CoherenceProtocol::Firefly => (
            "cache",
            "I→E PrRd / BusRd; I→S PrRd / BusRd; I→M PrWr / BusRd; I→S PrWr / BusRd, BusUpd
            E→E PrRd / –; E→M PrWr / –; E→S BusRd / FlushOpt
            S→S PrRd / –; S→E PrWr / BusUpd; S→S PrWr / BusUpd
            S→S BusRd / FlushOpt; S→S BusUpd / –
            M→M PrRd / –; M→M PrWr / –; M→S BusRd / Flush
            E→I Evict / –; S→I Evict / –; M→I Evict / WriteBack",
        ),
        // CSEP 524, as above, "Write-through Coherency".
        CoherenceProtocol::Through => (
            "memory",
            "I→V PrRd / BusRd; I→I PrWr / BusWr
            V→V PrRd / –; V→V PrWr / BusWr; V→V BusRd / –; V→I BusWr / –; V→I Evict / –",
        ),
        // The same, except that a write miss first fetches the line.
        CoherenceProtocol::ThroughAllocate => (
            "memory",
            "I→V PrRd / BusRd; I→V PrWr / BusRd, BusWr
            V→V PrRd / –; V→V PrWr / BusWr; V→V BusRd / –; V→I BusWr / –; V→I Evict / –",
        ),
    }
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
fn each_state_of_a_protocol_has_a_colour_of_its_own() {
    for protocol in CoherenceProtocol::ALL {
        let states = protocol.states();
        let tones = BTreeSet::from_iter(states.iter().copied().map(state_tone));
        assert_eq!(tones.len(), states.len(), "{}", protocol.name());
    }
}

#[test]
fn each_protocol_is_drawn_as_it_is_published() {
    for protocol in CoherenceProtocol::ALL {
        let (supplier, table) = published(protocol);
        let mut table = Vec::from_iter(table.split([';', '\n']).map(str::trim));
        table.sort_unstable();
        let run = exercise(protocol, supplier);
        assert_eq!(edges(&run, |_| true), table, "{}", protocol.name());
        assert_clean(&run, protocol.name());
    }
}

#[test]
fn accesses_number_their_hits_snoops_and_evictions() {
    let run = exercise(CoherenceProtocol::Mesi, "cache");
    let taken = |number| edges(&run, |edge| edge.numbers.contains(&number)).join("; ");
    assert_eq!(
        Vec::from_iter((1..=8).map(taken)),
        [
            "I→E PrRd / BusRd",
            "E→M PrWr / –",
            "M→M PrRd / –",
            "I→S PrRd / BusRd; M→S BusRd / Flush",
            "I→S PrRd / BusRd; S→S BusRd / FlushOpt",
            "S→I BusUpgr / –; S→M PrWr / BusUpgr",
            "I→M PrWr / BusRdX; M→I BusRdX / Flush",
            "I→E PrRd / BusRd; M→I Evict / WriteBack",
        ]
    );
    let drawing = draw(&run, "Transitions", PAGE);
    for text in ["4–5, 10", "C3 reads y", "to E if not shared"] {
        assert!(words(&drawing.items).contains(&text), "{text}");
    }
    let large = draw(&run, "Transitions", (1_200.0, 620.0));
    assert!(words(&large.items).contains(&"BusRd / Flush") && large.height <= 620.0);
    let pane = draw(&run, "Transitions", (430.0, 260.0));
    assert!(pane.width <= 430.0 && pane.height <= 260.0);
}

#[test]
fn a_write_miss_takes_one_arrow_with_both_its_transactions() {
    let run = exercise(CoherenceProtocol::Firefly, "memory");
    assert_eq!(
        edges(&run, |edge| edge.numbers.contains(&12) && !edge.is_forced),
        ["I→S PrWr / BusRd, BusUpd"]
    );
    assert_told_in_order(
        "lab mesi\nset protocol=firefly\nC1 read a\nC2 read a\nC3 write a 7",
        &["C1 takes the new value of a", "C2 takes the new value of a"],
    );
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
