//! The picture of the system. Each lab tests that its cards agree with its state; these tests check
//! that the picture agrees with the cards, and can be read.

use super::effects::scripted;
use super::overlapping_runs::{LAB_IDS, overlapping_scenario_json};
use super::views::{assert_legible, texts, words};
use crate::common::choices;
use crate::common::{parse_scenario, run_builtin_with_index, run_with_index};
use lightcone_diagram::DetailLevel;
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::scene::geometry::{centre, distance, distance_to_segment, lerp};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_engine::Run;
use lightcone_engine::explore::random_scenario;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::slides::{Slide, lay_out_slides};
use lightcone_figures::system::{
    DrawnCard, DrawnMessage, PaintOptions, Painter, Picture, RecentCards, System,
};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_test_support::scaled_cases;
use lightcone_trace::cards::{Card, RowKind};
use lightcone_trace::frame::{Panel, Status};
use lightcone_trace::hints::Hue;
use serde_json::{Value, json};

const PANE: Point = (410.0, 200.0);
const PAGE: Point = (640.0, 360.0);
const PROJECTOR: Point = (1280.0, 560.0);
const PHONE: Point = (380.0, 420.0);

fn system_of(run: &Run, index: &DiagramIndex) -> System {
    System::new(ViewSource::of(run, index), &run.frame(), &[])
}

fn paint(run: &Run, index: &DiagramIndex, room: Point) -> Picture {
    let mut system = system_of(run, index);
    RecentCards::default().mark_changes(ViewSource::of(run, index), &mut system, false);
    Painter::default().paint(&system, &PaintOptions::new(room, run.now_us() as f64))
}

/// Peers with vector clocks, just after some actions. Messages take 100 ms.
fn peers(count: usize, actions: &[Value], until_ms: u64) -> (Run, DiagramIndex) {
    let acts = Vec::from_iter(actions.iter().map(|act| json!({"at_ms": 1, "act": act})));
    let scenario = json!({
        "format": "lightcone/1",
        "lab": "vector-clocks",
        "setup": {"processes": count},
        "network": {"delay_ms": 100},
        "acts": acts,
        "until_ms": until_ms,
    });
    run_with_index(&scenario.to_string())
}

fn send(from: &str, to: &str) -> Value {
    json!({"request": {"node": from, "op": "send", "args": {"to": to, "message": "hi"}}})
}

fn pill_rect(message: &DrawnMessage, now_us: f64) -> Option<Rect> {
    let (width, height) = message.size();
    message.text()?;
    Some(Rect::around(message.centre(now_us), width, height))
}

fn assert_nothing_overlaps(picture: &Picture, now_us: f64, name: &str) {
    let mut boxes = Vec::from_iter(picture.cards.iter().map(|card| card.rect));
    boxes.extend(picture.cards.iter().filter_map(|card| card.bar));
    boxes.extend(picture.messages.iter().filter_map(|m| pill_rect(m, now_us)));
    for (i, rect) in boxes.iter().enumerate() {
        let covered = boxes[..i].iter().position(|other| other.overlaps(rect));
        assert_eq!(covered, None, "{name}: box {i}");
    }
    let are_pills = picture.messages.iter().map(|m| m.text().is_some());
    assert!(are_pills.is_sorted(), "{name}: a dot may cover a pill");
}

fn assert_arrows_avoid_cards(picture: &Picture, name: &str) {
    for message in &picture.messages {
        for pair in message.arrow().windows(2) {
            for step in 0..=20 {
                let at = lerp(pair[0], pair[1], step as f32 / 20.0);
                let under = picture.cards.iter().position(|card| card.rect.contains(at));
                assert_eq!(under, None, "{name}: {}", message.flight.description);
            }
        }
    }
}

/// Returns the number of rows that end in a count.
fn assert_card_is_true(drawn: &DrawnCard, card: &Card, status: Status, name: &str) -> usize {
    let texts = texts(&drawn.drawing.items);
    for (text, rect) in &texts {
        let holds = |area: &Rect| {
            area.contains((rect.x, rect.y)) && area.contains((rect.x + rect.w, rect.y + rect.h))
        };
        assert!(
            holds(&drawn.rect) || drawn.bar.iter().any(holds),
            "{name}: {text} sticks out"
        );
    }
    let is_state = |text: &str| match status {
        Status::Up => card.state.iter().any(|state| text.ends_with(state)),
        Status::Paused => text.to_lowercase().contains("paused"),
        Status::Crashed => text.ends_with("Crashed"),
    };
    let has_state = status != Status::Up || card.hue != Hue::Grey;
    if has_state && texts.len() > 1 {
        assert!(
            texts.iter().any(|(text, _)| is_state(text)),
            "{name}: {texts:?}, {card:?}"
        );
    }

    let mut counted_rows = 0;
    for row in &card.rows {
        let label = texts.iter().skip(2).find(|(text, _)| *text == row.label);
        let (Some((_, label)), RowKind::List | RowKind::Log) = (label, row.kind) else {
            continue;
        };
        let mut shown = 0;
        for (text, rect) in &texts {
            if rect.x > label.x && (centre(*rect).1 - centre(*label).1).abs() < 2.0 && *text != "–"
            {
                let count = text.strip_prefix('+').or(text.strip_suffix(" more"));
                let count = count.and_then(|count| count.parse().ok());
                counted_rows += usize::from(count.is_some());
                shown += count.unwrap_or(1);
            }
        }
        assert_eq!(shown, row.count, "{name}: {} in {texts:?}", row.label);
    }
    counted_rows
}

/// A user's run for an even seed, and a search's run with the settings of an example for an odd one.
fn run_with_faults(lab: &str, seed: u64) -> Run {
    if seed.is_multiple_of(2) {
        return lightcone_engine::run(parse_scenario(&overlapping_scenario_json(lab, seed)));
    }
    let examples = lightcone_labs::find(lab).unwrap().spec().scenarios;
    let example = parse_scenario(&examples[seed as usize / 2 % examples.len()].json());
    let mut run = Run::new(random_scenario(example.lab, &example.setup, seed));
    run.seek_time(run.scenario().until_us, 1_500);
    run
}

#[test]
fn frames_with_faults_are_true_and_legible_and_no_card_moves() {
    let mut counted_rows = 0;
    let mut pills = 0;
    for lab in LAB_IDS {
        for seed in 0..2 * scaled_cases(40) {
            let mut run = run_with_faults(lab, seed);
            let index = DiagramIndex::of(&run);
            let end = run.position();
            let mut views =
                [PANE, PAGE, PROJECTOR, PHONE].map(|room| (room, Painter::default(), None));
            let start = run.trace().count_until(0);
            for position in (0..=8).map(|eighth| start + (end - start) * eighth / 8) {
                run.seek(position);
                let system = system_of(&run, &index);
                let cards = run.cards().unwrap().cards;
                for (room, painter, first_places) in &mut views {
                    let name = &format!("{lab}, seed {seed}, position {position}, {room:?}");
                    let now_us = run.now_us() as f64;
                    let picture = painter.paint(&system, &PaintOptions::new(*room, now_us));

                    let places = Vec::from_iter(picture.cards.iter().map(|card| card.rect));
                    assert_eq!(
                        first_places.get_or_insert(places.clone()),
                        &places,
                        "{name}"
                    );
                    for (node, (drawn, card)) in (0..).zip(picture.cards.iter().zip(&cards)) {
                        counted_rows += assert_card_is_true(drawn, card, run.status(node), name);
                    }
                    pills += picture
                        .messages
                        .iter()
                        .filter_map(DrawnMessage::text)
                        .count();
                    assert_nothing_overlaps(&picture, now_us, name);
                    assert_arrows_avoid_cards(&picture, name);
                    assert_legible(&picture.into_drawing(now_us), name);
                }
            }
        }
    }
    assert!(
        counted_rows >= 20 && pills >= 200,
        "{counted_rows} counts, {pills} pills"
    );
}

#[test]
fn moving_pills_keep_their_words_and_neither_jump_nor_collide() {
    for (lab, example) in [
        ("raft-lock", "first-election"),
        ("total-order", "overtaking"),
    ] {
        let (mut run, index) = run_builtin_with_index(lab, example);
        let end = run.position().min(120);
        let mut painter = Painter::default();
        let mut previous = Picture::default();
        let mut travelled = 0.0;
        for position in 0..end {
            run.seek(position);
            let (now_us, next_us) = (
                run.now_us() as f64,
                run.trace().record(position).at_us as f64,
            );
            let mut options = PaintOptions::new(PROJECTOR, now_us);
            options.is_moving = true;
            let picture = painter.paint(&system_of(&run, &index), &options);

            let name = &format!("{lab}, position {position}");
            for message in &picture.messages {
                let mut earlier = previous.messages.iter().filter(|m| m.text().is_some());
                if let Some(earlier) = earlier.find(|m| m.flight.key == message.flight.key) {
                    assert_eq!(message.text(), earlier.text(), "{name}");
                    assert_eq!(message.centre(now_us), earlier.centre(now_us), "{name}");
                    travelled += distance(message.centre(now_us), message.centre(next_us));
                }
            }
            for step in 0..=10 {
                let at_us = now_us + (next_us - now_us) * f64::from(step) / 10.0;
                assert_nothing_overlaps(&picture, at_us, name);
            }
            previous = picture;
        }
        assert!(travelled > 1_000.0, "{lab}: {travelled}");
    }
}

#[test]
fn any_number_of_peers_fits_and_no_arrow_passes_under_a_card() {
    for count in [2, 4, 7, 9, 14, 26] {
        let sends = Vec::from_iter((2..=count).map(|to| send("P1", &format!("P{to}"))));
        let (run, index) = peers(count, &sends, 50);
        for room in [PANE, PROJECTOR, PHONE] {
            let name = &format!("{count} peers in {room:?}");
            let picture = paint(&run, &index, room);
            assert_eq!(
                (picture.size, picture.messages.len()),
                (room, count - 1),
                "{name}"
            );
            assert_nothing_overlaps(&picture, 1_000.0, name);
            assert_arrows_avoid_cards(&picture, name);
        }
    }
}

#[test]
fn a_card_loses_its_rows_and_then_its_state_as_the_room_shrinks() {
    let (run, index) = run_builtin_with_index("raft-lock", "first-election");
    let leader = |room| words(&paint(&run, &index, room).cards[1].drawing.items).join(" ");
    assert_eq!(leader((880.0, 560.0)), "S2 Leader term 1 log 1 1 1 1");
    assert_eq!(leader(PANE), "S2 Leader term 1");
    assert_eq!(leader((230.0, 110.0)), "S2");
    assert!(paint(&run, &index, PROJECTOR).font_px >= 20.0);
}

fn wall_of(picture: &Picture) -> Option<&[Point]> {
    picture
        .ground
        .items
        .iter()
        .find_map(|item| match &item.shape {
            Shape::Path { points, .. } if item.ink == ColourRole::Bad => Some(&points[..]),
            _ => None,
        })
}

#[test]
fn messages_end_at_the_wall_of_a_partition() {
    let partition = json!({"partition": {"groups": [["P1", "P2"]]}});
    let (run, index) = peers(5, &[partition, send("P1", "P4"), send("P1", "P2")], 50);
    let picture = paint(&run, &index, PROJECTOR);
    assert!(words(&picture.labels.items).contains(&"Partition"));

    let ends_at_wall = picture.messages.iter().map(|message| {
        let end = message.arrow().pop().unwrap();
        let mut pieces = wall_of(&picture).unwrap().windows(2);
        pieces.any(|pair| distance_to_segment(end, pair[0], pair[1]) < 0.5)
    });
    assert_eq!(Vec::from_iter(ends_at_wall), [true, false]);
}

#[test]
fn sides_that_no_wall_separates_are_named() {
    for (groups, numbers) in [
        (json!([["P1", "P3"]]), "12122"),
        (json!([["P1"], ["P2"]]), "12333"),
    ] {
        let (run, index) = peers(5, &[json!({"partition": {"groups": groups}})], 50);
        let picture = paint(&run, &index, PROJECTOR);
        assert_eq!(wall_of(&picture), None);
        let labels = words(&picture.labels.items);
        let sides = labels
            .iter()
            .filter_map(|label| label.strip_prefix("Side "));
        assert_eq!(String::from_iter(sides), numbers);
    }
}

#[test]
fn a_faulty_link_states_its_value_once() {
    let links = [
        json!({"link": {"from": "P1", "to": "P2", "delay_ms": 80}}),
        json!({"link": {"from": "P2", "to": "P1", "delay_ms": 80}}),
        json!({"link": {"from": "P3", "to": "P1", "loss": 0.5}}),
    ];
    let (run, index) = peers(3, &links, 50);
    let picture = paint(&run, &index, PROJECTOR);
    assert_eq!(words(&picture.labels.items), ["80 ms", "P3→P1: 50 % loss"]);
}

#[test]
fn links_show_between_five_peers_or_for_the_card_under_the_pointer() {
    let link_count = |count, pointed| {
        let (run, index) = peers(count, &[], 50);
        let mut options = PaintOptions::new(PROJECTOR, 0.0);
        options.pointed = pointed;
        Painter::default()
            .paint(&system_of(&run, &index), &options)
            .links
            .len()
    };
    assert_eq!(
        [
            link_count(5, None),
            link_count(6, None),
            link_count(6, Some(2))
        ],
        [10, 0, 5]
    );

    // Caches are wired to the bus, and not to each other.
    let (run, index) = run_with_index(r#"{"format":"lightcone/1","lab":"mesi"}"#);
    let ends = paint(&run, &index, PAGE)
        .links
        .into_iter()
        .map(|link| link.ends);
    assert_eq!(Vec::from_iter(ends), [(0, 3), (1, 3), (2, 3)]);
}

#[test]
fn only_the_entries_that_have_just_changed_are_underlined() {
    let underlines = |until_ms| {
        let (run, index) = peers(3, &[send("P1", "P2")], until_ms);
        let count = |card: &DrawnCard| {
            let items = card.drawing.items.iter();
            items
                .filter(|item| matches!(item.shape, Shape::Line { .. }))
                .count()
        };
        Vec::from_iter(paint(&run, &index, PAGE).cards.iter().map(count))
    };
    assert_eq!(underlines(50), [1, 0, 0]);
    assert_eq!(underlines(150), [0, 2, 0]);
}

#[test]
fn the_marks_of_a_paused_run_do_not_depend_on_how_the_cursor_got_there() {
    let (mut run, index) = run_builtin_with_index("causal-kv", "intro");
    let mut recent = RecentCards::default();
    for position in [6, 15, 16, 27, 9, 35] {
        run.seek(position);
        let [remembered, replayed] = [&mut recent, &mut RecentCards::default()].map(|cards| {
            let mut system = system_of(&run, &index);
            cards.mark_changes(ViewSource::of(&run, &index), &mut system, false);
            system
        });
        assert_eq!(remembered, replayed, "position {position}");
    }
}

#[test]
fn a_card_that_is_dropped_on_another_lands_beside_it() {
    let (run, index) = peers(3, &[send("P1", "P3")], 50);
    let target = centre(paint(&run, &index, PAGE).cards[1].rect);
    let mut options = PaintOptions::new(PAGE, 1_000.0);
    options.user_positions = vec![Some((target.0 / PAGE.0, target.1 / PAGE.1))];
    let picture = Painter::default().paint(&system_of(&run, &index), &options);

    assert_nothing_overlaps(&picture, 1_000.0, "after the drop");
    assert_eq!(centre(picture.cards[1].rect), target);
    assert!(distance(centre(picture.cards[0].rect), target) < 1.5 * picture.cards[0].rect.h);
}

#[test]
fn before_it_starts_a_process_shows_its_role_and_has_not_crashed() {
    let (mut run, index) = run_builtin_with_index("raft-lock", "first-election");
    run.seek(0);
    let picture = paint(&run, &index, PAGE);
    assert_eq!(
        words(&picture.cards[0].drawing.items)[..2],
        ["S1", "Server"]
    );
    assert_eq!(
        words(&picture.cards[5].drawing.items)[..2],
        ["client_A", "Client"]
    );
}

#[test]
fn on_slides_it_takes_the_place_of_the_diagram() {
    let (run, index) = run_builtin_with_index("raft-lock", "minority-leader");
    let slides = lay_out_slides(
        ViewSource::of(&run, &index),
        &ViewId::System,
        &choices(&run, &index, DetailLevel::EveryEvent),
    )
    .unwrap();
    let counts = |word: &str| {
        let count = |slide: &Slide| {
            words(&slide.scene.items)
                .iter()
                .filter(|text| **text == word)
                .count()
        };
        Vec::from_iter(slides.iter().map(count))
    };
    // On its card, and at its log.
    assert_eq!(counts("S1"), [2, 2, 2, 2]);
    assert_eq!(counts("Leader"), [1, 1, 2, 1]);
    assert_eq!(counts("Partition"), [1, 1, 1, 0]);
}

fn step_words(script: &str, step: usize) -> Vec<String> {
    let (run, index) = scripted(script);
    let mut figure = ViewFigure::default();
    figure.view = ViewId::System;
    figure.moment = Moment::Step(step);
    let scene = figure.lay_out(ViewSource::of(&run, &index)).unwrap();
    Vec::from_iter(
        texts(&scene.items)
            .into_iter()
            .map(|(text, _)| text.to_string()),
    )
}

#[test]
fn a_step_shows_its_messages_and_no_heartbeats() {
    let multicast = step_words("lab vector-clocks\nP1 multicast hello", 1);
    assert!(
        multicast.contains(&"hello (1,0,0)".to_string()),
        "{multicast:?}"
    );
    // The cards have the clocks that the sentence names: (1,0,0), (1,1,0) and (1,0,1).
    let cards = &multicast[..24];
    assert_eq!(
        cards.iter().filter(|text| *text == "1").count(),
        5,
        "{multicast:?}"
    );
    let delivery = step_words("lab queue\np1 produce orders book\nw1 consume orders", 2);
    assert!(
        delivery.iter().all(|text| text != "heartbeat"),
        "{delivery:?}"
    );
}

#[test]
fn a_step_keeps_its_multicast_and_leaves_out_a_round_of_acknowledgements() {
    let script = "lab total-order; set processes=4 network.delay=10; P3 multicast A";
    let words = step_words(script, 1);
    let count = |wanted: &str| words.iter().filter(|text| *text == wanted).count();
    assert_eq!(
        (count("A, timestamp 1"), count("ack A")),
        (3, 0),
        "{words:?}"
    );
}

#[test]
fn an_authors_step_shows_the_messages_of_its_handler() {
    let (run, index) = run_builtin_with_index("raft-lock", "figure-8-c");
    let mut figure = ViewFigure::default();
    figure.view = ViewId::System;
    figure.moment = Moment::Step(2);
    let scene = figure.lay_out(ViewSource::of(&run, &index)).unwrap();
    assert!(words(&scene.items).contains(&"Rejected"));
}

#[test]
fn a_bus_is_not_idle_under_the_messages_of_a_step() {
    let words = step_words("lab mesi; C1 write x 1", 1);
    assert!(words.contains(&"BusRdX x".to_string()), "{words:?}");
    assert!(!words.contains(&"Idle".to_string()), "{words:?}");
}

#[test]
fn a_step_marks_only_what_it_has_changed() {
    let (run, index) = run_builtin_with_index("vector-clocks", "overtaken");
    let underline_count = |step| {
        let mut figure = ViewFigure::default();
        figure.view = ViewId::System;
        figure.moment = Moment::Step(step);
        let scene = figure.lay_out(ViewSource::of(&run, &index)).unwrap();
        let is_underline = |item: &&lightcone_diagram::scene::SceneItem| {
            item.ink == ColourRole::Text
                && matches!(item.shape, Shape::Line { from, to, .. } if from.1 == to.1 && (to.0 - from.0).abs() < 40.0)
        };
        scene.items.iter().filter(is_underline).count()
    };
    // m2 changes both of P2's entries, and the late m1 only its own.
    assert_eq!(underline_count(2), underline_count(3) + 1);
}

#[test]
fn a_queued_message_keeps_its_timestamp_and_a_stored_key_its_value() {
    let queued = step_words(
        "lab total-order\nP2 multicast \"deposit 200\" & P3 multicast \"add 5%\"",
        2,
    );
    assert!(queued.contains(&"+200.00 @1".to_string()), "{queued:?}");
    let stored = step_words(
        "lab causal-kv\nclient1 put x apple\nclient1 put y pear\nclient1 put z plum",
        3,
    );
    assert!(stored.contains(&"z = plum".to_string()), "{stored:?}");
    assert!(!stored.contains(&"x".to_string()), "{stored:?}");
}

#[test]
fn a_message_that_is_dropped_or_goes_to_a_crashed_process_ends_in_a_cross() {
    let cross_count = |actions: &[Value]| {
        let (run, index) = peers(3, actions, 2);
        let picture = paint(&run, &index, PAGE);
        picture
            .lines
            .items
            .iter()
            .filter(|item| item.ink == ColourRole::Bad)
            .count()
            / 2
    };
    assert_eq!(cross_count(&[send("P1", "P2")]), 0);
    assert_eq!(
        cross_count(&[json!({"crash": {"node": "P2"}}), send("P1", "P2")]),
        1
    );
    let drop = json!({"message": {"from": "P1", "to": "P2", "n": 1, "drop": true}});
    assert_eq!(cross_count(&[send("P1", "P2"), drop]), 1);
}

/// The rows of the table beside the cards, from the indices on, for servers with these logs. Each
/// entry must stand below an index.
fn log_table(logs: &[Vec<u32>; 3]) -> [String; 4] {
    let scenario = json!({
        "format": "lightcone/1", "lab": "raft-lock", "until_ms": 1,
        "setup": {"servers": 3, "logs": {"S1": logs[0], "S2": logs[1], "S3": logs[2]}},
    });
    let (run, index) = run_with_index(&scenario.to_string());
    let picture = paint(&run, &index, PROJECTOR);
    let cards_end = picture
        .cards
        .iter()
        .map(|card| card.rect.x + card.rect.w)
        .fold(0.0, f32::max);
    let mut table = texts(&picture.labels.items);
    table.retain(|(_, rect)| rect.x > cards_end);
    let row = |y: f32| {
        Vec::from_iter(
            table
                .iter()
                .filter(|(_, rect)| (centre(*rect).1 - y).abs() < 8.0),
        )
    };
    let y_of = |word: &str| centre(table.iter().find(|(text, _)| *text == word).unwrap().1).1;

    let indices = row(y_of("Logs").midpoint(y_of("S1")));
    let servers = ["S1", "S2", "S3"].map(|server| row(y_of(server)).split_off(1));
    for ((_, entry), (_, index)) in servers.iter().flat_map(|row| row.iter().zip(&indices)) {
        assert!((centre(*entry).0 - centre(*index).0).abs() < 1.0);
    }
    let [first, second, third] = servers;
    [indices, first, second, third]
        .map(|row| Vec::from_iter(row.iter().map(|(text, _)| text.to_string())).join(" "))
}

/// A log with these numbers of entries from the terms 1, 2 and so on.
fn log_of(counts: &[usize]) -> Vec<u32> {
    Vec::from_iter(
        (1..)
            .zip(counts)
            .flat_map(|(term, &count)| vec![term; count]),
    )
}

#[test]
fn long_logs_stand_beside_the_cards_and_show_where_they_part() {
    let cases: [([&[usize]; 3], [&str; 4]); 6] = [
        // Equal logs show their latest entries.
        (
            [&[12], &[12], &[11]],
            [
                "4 5 6 7 8 9 10 11 12",
                "1 1 1 1 1 1 1 1 1",
                "1 1 1 1 1 1 1 1 1",
                "1 1 1 1 1 1 1 1",
            ],
        ),
        // Followers lag.
        (
            [&[12], &[5], &[1]],
            ["1 2 … 5 6 … 10 11 12", "1 1 … 1 1 … 1 1 1", "1 1 … 1", "1"],
        ),
        // A new leader has left a stale one behind.
        (
            [&[3], &[1, 11], &[1, 11]],
            [
                "1 2 3 4 … 9 10 11 12",
                "1 1 1",
                "1 2 2 2 … 2 2 2 2",
                "1 2 2 2 … 2 2 2 2",
            ],
        ),
        // The stale leader has the longest log.
        (
            [&[15], &[1, 1], &[1, 1]],
            ["1 2 3 … 11 12 13 14 15", "1 1 1 … 1 1 1 1 1", "1 2", "1 2"],
        ),
        // The conflict is far from the end of every log.
        (
            [&[40], &[5, 35], &[5, 35]],
            [
                "5 6 … 35 36 37 38 39 40",
                "1 1 … 1 1 1 1 1 1",
                "1 2 … 2 2 2 2 2 2",
                "1 2 … 2 2 2 2 2 2",
            ],
        ),
        // Its place stays in view after the repair.
        (
            [&[1, 11], &[1, 11], &[1, 11]],
            [
                "1 2 … 7 8 9 10 11 12",
                "1 2 … 2 2 2 2 2 2",
                "1 2 … 2 2 2 2 2 2",
                "1 2 … 2 2 2 2 2 2",
            ],
        ),
    ];
    for (logs, expected) in cases {
        assert_eq!(log_table(&logs.map(log_of)), expected);
    }
}

#[test]
fn the_view_of_the_logs_shows_where_they_part_too() {
    let scenario = json!({
        "format": "lightcone/1", "lab": "raft-lock", "until_ms": 1,
        "setup": {"servers": 3, "logs": {"S1": log_of(&[3]), "S2": log_of(&[1, 29]), "S3": log_of(&[1, 29])}},
    });
    let (run, _) = run_with_index(&scenario.to_string());
    let views = run.views();
    let Some(Panel::Matrix { columns, rows, .. }) =
        views.iter().find(|view| view.title() == "Logs")
    else {
        panic!("the lab has a matrix of its logs");
    };
    assert_eq!(
        columns.join(" "),
        "1 2 3 4 … 20 21 22 23 24 25 26 27 28 29 30"
    );
    let entries = |row: usize| String::from_iter(rows[row].cells.iter().map(|cell| &*cell.text));
    assert_eq!([entries(0), entries(1)], ["111", "1222…22222222222"]);
}
