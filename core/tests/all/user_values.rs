//! Sentences quote the user's values whole, and different values look different in a diagram.

use crate::sentences::{run_script, step_with, steps};
use lightcone_engine::HintedRecord;
use lightcone_trace::hints::Hint;
use std::collections::{BTreeMap, BTreeSet};

/// All hints for the diagram of a script.
fn hints(script: &str) -> Vec<Hint> {
    let run = run_script(script);
    let (_, mut source) = run.start_hints().expect("the lab has hints");
    let mut changes = run.trace().bands.iter_from(0).peekable();
    let mut bands = BTreeMap::new();
    let mut hints = Vec::new();
    for id in run.trace().ids() {
        let mut changes_band = false;
        while let Some(change) = changes.next_if(|change| change.record <= id) {
            bands.insert(change.node, change.band);
            changes_band = true;
        }
        let band = bands.get(&run.trace().record(id).node).copied().flatten();
        let record = HintedRecord {
            id,
            band,
            changes_band,
        };
        run.collect_hints(&mut source, record, &mut hints);
    }
    hints
}

fn chips(script: &str) -> BTreeSet<String> {
    let text = |hint| match hint {
        Hint::Chip(text, _) => Some(text),
        _ => None,
    };
    hints(script).into_iter().filter_map(text).collect()
}

/// The longest wording of each arrow and each band.
fn labels(script: &str) -> BTreeSet<String> {
    let longest = |hint| match hint {
        Hint::Message(_, message) => message.wordings?.first().cloned(),
        Hint::Band(_, band) => band?.wordings.first().cloned(),
        _ => None,
    };
    hints(script).into_iter().filter_map(longest).collect()
}

#[test]
fn steps_quote_values_and_names_whole_in_every_lab() {
    let value = "Soup and bread for the table 4";
    let name = "kitchen_orders_on_the_floor_1";
    for (lab, request) in [
        ("vector-clocks", "P1 send P2 VALUE"),
        ("causal-multicast", "P1 multicast VALUE"),
        ("total-order", "P1 multicast VALUE"),
        ("causal-kv", "client1 put node1 NAME VALUE"),
        ("queue", "p1 produce NAME VALUE"),
        ("mesi", "C1 write NAME VALUE"),
        ("raft-lock", "timeout S1\nclient_A acquire NAME"),
        ("zk-lock", "c1 create /NAME\nc1 append VALUE"),
    ] {
        let line = request
            .replace("VALUE", &format!("\"{value}\""))
            .replace("NAME", name);
        let steps = steps(&format!("lab {lab}\n{line}"));
        let text = String::from_iter(steps.into_iter().map(|(_, text)| text));
        assert!(!text.contains('…'), "{text}");
        assert_eq!(text.contains(value), request.contains("VALUE"), "{text}");
        assert_eq!(text.contains(name), request.contains("NAME"), "{text}");
    }
}

#[test]
fn a_violation_quotes_values_whole() {
    let question = "Shall we have lunch at the station?";
    let script = format!(
        "lab causal-multicast\nbreak no-buffer\ndelay P1->P3 70\n\
         at 0: P1 multicast \"{question}\"\nat 20: P2 multicast yes"
    );
    let (_, text) = step_with(&script, "is violated");
    assert!(text.contains(question), "{text}");
}

#[test]
fn long_messages_get_letters() {
    let labels = labels(
        "lab queue\np1 produce kitchen_orders_floor_1 \"Soup for the table 4\"\n\
         p1 produce kitchen_orders_floor_2 \"Soup for the table 7\"",
    );
    for label in ["produce A", "produce B"] {
        assert!(labels.contains(label), "{labels:#?}");
    }
}

#[test]
fn different_values_get_different_chips() {
    let values = [
        "Meet at 5 at the station",
        "Meet at 7 at the station",
        "Meet at 7 at the old station",
        "Meet at 7 at the new station",
        "aaaaaaaaaaaaaaaaXaaaaaaaaaaaaaaaa",
        "aaaaaaaaaaaaaaaaaXaaaaaaaaaaaaaaa",
        "aaaaaaaaaaaaaaaaaaXaaaaaaaaaaaaaa",
        "aaaaaaaaaaaaaaaaaaaXaaaaaaaaaaaaa",
    ];
    for (lab, request) in [
        ("causal-multicast", "P1 multicast"),
        ("total-order", "P1 multicast"),
        ("causal-kv", "client1 put node1 x"),
    ] {
        // The first value comes twice, and must keep its chip.
        let requests = values.iter().chain(&values[..1]);
        let lines = String::from_iter(requests.map(|value| format!("{request} \"{value}\"\n")));
        let chips = chips(&format!("lab {lab}\n{lines}"));
        assert_eq!(chips.len(), values.len(), "{chips:#?}");
    }
}

#[test]
fn the_chips_of_the_store_have_a_key_and_a_value() {
    let chips = chips(
        "lab causal-kv\nclient1 put node1 x 1\nclient1 put node1 x 2\n\
         client1 put node1 kitchen_orders_floor_1 \"Soup for the table 4\"",
    );
    assert_eq!(Vec::from_iter(chips), ["A=B", "x=1", "x=2"]);
}

#[test]
fn a_text_file_is_not_shown_as_a_counter() {
    let text = labels("lab zk-lock\nc1 append milk\nc2 append eggs\nc3 read");
    assert!(text.contains("“milk”, “eggs”"), "{text:#?}");
    let is_counter = |label: &String| label.contains("ounter") || label == "0";
    assert!(!text.iter().any(is_counter), "{text:#?}");

    let counter = labels("lab zk-lock\nc1 increment");
    for label in ["Counter = 0", "0", "Counter = 1"] {
        assert!(counter.contains(label), "{counter:#?}");
    }
}
