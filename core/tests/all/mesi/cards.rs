//! The cards against the view of the caches, in random runs with faults.

use super::random_scenario_json;
use crate::common::{parse_scenario, scaled_cases};
use lightcone_engine::run;
use lightcone_trace::cards::{Card, Cards, ItemStyle, RowKind};
use lightcone_trace::frame::{BusPanelData, CachePanelData, MemoryLine, Panel};
use lightcone_trace::hints::Hue;
use std::collections::BTreeSet;

const FRAMES_PER_RUN: u32 = 60;

/// The difficult cases that the runs have reached.
type Seen = BTreeSet<&'static str>;

fn line_name(text: &str) -> &str {
    text.split(' ').next().unwrap()
}

fn check_cache(card: &Card, cache: &CachePanelData, seen: &mut Seen) {
    if !cache.up {
        seen.insert("crash");
        return assert!(card.rows.is_empty() && card.state.is_empty());
    }
    let ways = Vec::from_iter(cache.sets.iter().flat_map(|set| &set.places));
    let way = |line: &str| ways.iter().find(|way| way.line == line).unwrap();

    let mut valid_count = 0;
    for row in &card.rows {
        if row.label == "needs" {
            assert_eq!(Some(&row.items[0].text), cache.waits.as_ref());
            continue;
        }
        if row.kind == RowKind::List {
            seen.insert("many lines");
            valid_count += row.count;
            for item in &row.items {
                let (line, state) = item.text.split_once(": ").unwrap();
                assert_eq!(way(line).state, state);
            }
            continue;
        }
        let [state, line] = row.items.as_slice() else {
            panic!("a correct protocol has no stale copy: {row:?}");
        };
        let way = way(line_name(&line.text));
        assert_eq!(state.text, way.state);
        assert_eq!(state.style == ItemStyle::Filled, way.dirty);
        valid_count += usize::from(way.state != "I");
        if way.state != "I" && !way.line.starts_with("0x") {
            let expected = format!("{} = {}", way.line, way.value);
            assert_eq!(line.text, expected.replace("= –", "(no value)"));
        }
    }
    assert_eq!(
        valid_count,
        ways.iter().filter(|way| way.state != "I").count()
    );

    let state = card.state.last().unwrap();
    match (&cache.waits, card.summary.last()) {
        (Some(request), _) => {
            assert_eq!(state, "Waits");
            assert!(card.state[0].ends_with(request.split_once(' ').unwrap().1));
        }
        (None, Some(line)) => assert!(state.starts_with(&way(line).state)),
        (None, None) => assert_eq!((state.as_str(), valid_count), ("Empty", 0)),
    }
}

fn check_bus(card: &Card, bus: &BusPanelData, seen: &mut Seen) {
    assert_eq!(card.hue == Hue::Grey, bus.now.is_none());
    let Some(now) = &bus.now else { return };
    let parts = Vec::from_iter(card.state[0].split(" · "));
    assert!(parts[0].ends_with(&format!("{} {}", now.what, now.line)));
    assert!(parts[0].starts_with(&now.by) || now.what == "Rescue");
    for (cache, answer) in &now.answers {
        assert_eq!(parts[1].contains(cache), answer.is_none(), "{now:?}");
    }
    assert_eq!(parts.len() > 2, !bus.queue.is_empty());
    for request in &bus.queue {
        seen.insert("queued");
        assert!(parts[2].contains(&request.by));
    }
}

/// Only for an idle bus, since the panel does not know of values in transit.
fn check_memory(card: &Card, memory: &[MemoryLine], caches: &[CachePanelData], seen: &mut Seen) {
    let sets = caches.iter().flat_map(|cache| &cache.sets);
    let dirty = Vec::from_iter(sets.flat_map(|set| &set.places).filter(|way| way.dirty));
    let mut lines = BTreeSet::from_iter(memory.iter().map(|line| &line.line));
    lines.extend(dirty.iter().map(|way| &way.line));

    let mut count = 0;
    for row in &card.rows {
        if row.kind == RowKind::List {
            seen.insert("much memory");
            count += row.count;
            continue;
        }
        count += 1;
        let name = line_name(&row.items[0].text);
        let value = memory
            .iter()
            .find(|line| line.line == name)
            .map(|line| &line.value);
        let is_stale = dirty
            .iter()
            .any(|way| way.line == name && Some(&way.value) != value);
        assert_eq!(
            row.items.last().unwrap().style == ItemStyle::Remark,
            is_stale
        );
        seen.extend(is_stale.then_some("stale"));
        if let Some(value) = value.filter(|_| !name.starts_with("0x")) {
            assert_eq!(row.items[0].text, format!("{name} = {value}"));
        }
    }
    assert_eq!(count, lines.len());
}

fn sizes(cards: &Cards) -> Vec<(u8, u8)> {
    Vec::from_iter(
        cards
            .cards
            .iter()
            .map(|card| (card.width_em, card.row_count)),
    )
}

#[test]
fn cards_agree_with_the_state_and_keep_their_size() {
    let mut seen = Seen::new();
    for seed in 0..scaled_cases(300).max(12) {
        println!("seed {seed}");
        let mut run = run(parse_scenario(&random_scenario_json(seed, "")));
        let last = run.cards().unwrap();
        let end = run.position();
        for frame in 0..=FRAMES_PER_RUN {
            run.seek(end * frame / FRAMES_PER_RUN);
            let cards = run.cards().unwrap();
            assert_eq!(cards.arrangement, last.arrangement);
            assert_eq!(sizes(&cards), sizes(&last));
            for card in &cards.cards {
                assert!(card.rows.len() <= usize::from(card.row_count));
            }

            let Panel::Caches {
                caches,
                bus,
                memory,
                ..
            } = &run.panels()[0]
            else {
                panic!("the first panel has the caches");
            };
            for (card, cache) in cards.cards.iter().zip(caches) {
                check_cache(card, cache, &mut seen);
            }
            let bus_card = &cards.cards[caches.len()];
            check_bus(bus_card, bus, &mut seen);
            if bus.now.is_none() {
                check_memory(bus_card, memory, caches, &mut seen);
            }
        }
    }
    assert_eq!(
        seen,
        ["crash", "many lines", "much memory", "queued", "stale"].into()
    );
}

#[test]
fn memory_is_stale_until_a_flush_arrives() {
    let script = "lab mesi\nC1 write x 1\nC2 read x";
    let mut run = run(lightcone_core::script::compile(script, None)
        .unwrap()
        .scenario);
    let mut states = Vec::new();
    for position in run.trace().count_until(0)..=run.position() {
        run.seek(position);
        let cards = run.cards().unwrap().cards;
        states.push(format!("{}, {}", cards[0].state[0], cards[3].summary[0]));
    }
    states.dedup();
    let expected = ["Modified, stale", "Shared, stale", "Shared, x = 1"];
    assert_eq!(states[states.len() - 3..], expected);
}
