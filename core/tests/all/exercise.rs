//! Solves exercises independently, using only the information given to the student.

mod sheets;

use crate::common::{sampled_cases, scaled_cases, scaled_minimum};
use lightcone_core::engine::run;
use lightcone_core::labs::{LABS, parse};
use lightcone_core::protocol::Lab;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::{Rect, Shape, TextAnchor};
use lightcone_exercises::{Edition, Exercise, ExerciseParams, Level, Question};
use lightcone_spec::ExerciseKind;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Every kind of every lab at each level.
fn all_kinds() -> impl Iterator<Item = (&'static dyn Lab, ExerciseKind, Level)> {
    let kinds = |lab: &&'static dyn Lab| {
        let lab = *lab;
        lab.spec()
            .exercises
            .all()
            .flat_map(move |kind| Level::ALL.map(|level| (lab, kind, level)))
    };
    LABS.iter().flat_map(kinds)
}

fn exercise_params(kind: ExerciseKind, level: Level, seed: u64) -> ExerciseParams {
    ExerciseParams {
        kind,
        level,
        seed,
        edition: Edition::First,
    }
}

type Clocks = BTreeMap<String, Vec<u32>>;

fn string_list(value: &Value) -> Vec<String> {
    value
        .as_array()
        .expect("the field is an array")
        .iter()
        .map(|v| v.as_str().expect("the field is a string").to_string())
        .collect()
}

/// Computes each event's vector clock by repeatedly advancing each lane as far as the known sends
/// allow.
fn compute_clocks(given: &Value) -> Clocks {
    let lanes = given["lanes"].as_array().expect("lanes");
    let total: usize = lanes
        .iter()
        .map(|l| l["events"].as_array().expect("events").len())
        .sum();
    let mut solved = BTreeMap::new();
    let mut sent = BTreeMap::new();
    let mut at = vec![(0, vec![0u32; lanes.len()]); lanes.len()];
    while solved.len() < total {
        let before = solved.len();
        for (me, lane) in lanes.iter().enumerate() {
            while let Some(event) = lane["events"].get(at[me].0) {
                let messages = string_list(&event["messages"]);
                if event["does"] == "receive" {
                    let Some(carried): Option<&Vec<u32>> = sent.get(&messages[0]) else {
                        break;
                    };
                    at[me]
                        .1
                        .iter_mut()
                        .zip(carried)
                        .for_each(|(mine, other)| *mine = (*mine).max(*other));
                }
                at[me].1[me] += 1;
                at[me].0 += 1;
                if event["does"] == "send" {
                    sent.extend(
                        messages
                            .into_iter()
                            .map(|message| (message, at[me].1.clone())),
                    );
                }
                solved.insert(
                    event["id"].as_str().expect("an id").to_string(),
                    at[me].1.clone(),
                );
            }
        }
        assert!(
            solved.len() > before,
            "a receive without a sending: {given}"
        );
    }
    solved
}

fn is_at_most(a: &[u32], b: &[u32]) -> bool {
    a.iter().zip(b).all(|(x, y)| x <= y)
}

fn relation_symbol(a: &[u32], b: &[u32]) -> &'static str {
    match (is_at_most(a, b), is_at_most(b, a)) {
        (true, _) => "→",
        (_, true) => "←",
        _ => "∥",
    }
}

/// All permutations.
fn permutations(left: &[String]) -> Vec<Vec<String>> {
    if left.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for (i, first) in left.iter().enumerate() {
        let rest = [&left[..i], &left[i + 1..]].concat();
        all.extend(
            permutations(&rest)
                .into_iter()
                .map(|order| [vec![first.clone()], order].concat()),
        );
    }
    all
}

/// The messages received inside a cut but sent outside it, formatted as answers.
fn cut_answers(given: &Value, about: &[String]) -> BTreeSet<String> {
    let parse_event = |event: &str| {
        let (process, number) = event.rsplit_once('.').expect("process and number");
        (
            process.to_string(),
            number.parse::<u32>().expect("the text is a number"),
        )
    };
    let bounds: BTreeMap<String, u32> = about.iter().map(|event| parse_event(event)).collect();
    let inside = |event: &str| parse_event(event).1 <= bounds[&parse_event(event).0];
    let crosses_backwards = |message: &&Value| {
        let received = string_list(&message["received"]);
        !inside(message["sent"].as_str().expect("an event"))
            && received.iter().any(|event| inside(event))
    };
    let messages = given["messages"].as_array().expect("messages").iter();
    let found: BTreeSet<String> = messages
        .filter(crosses_backwards)
        .map(|message| {
            message["id"]
                .as_str()
                .expect("the field is a string")
                .to_string()
        })
        .collect();
    if found.is_empty() {
        BTreeSet::from(["consistent".to_string()])
    } else {
        found
    }
}

/// All events in the order in which they are drawn, each with its process.
fn events_in_drawing_order(given: &Value) -> Vec<(usize, &Value)> {
    let lanes = given["lanes"].as_array().expect("lanes").iter().enumerate();
    let events = |(me, lane): (usize, &'_ Value)| {
        let lane = lane["events"].as_array().expect("events").len();
        (0..lane).map(move |i| (me, i)).collect::<Vec<_>>()
    };
    let mut all: Vec<(usize, &Value)> = lanes
        .flat_map(events)
        .map(|(me, i)| (me, &given["lanes"][me]["events"][i]))
        .collect();
    all.sort_by_key(|(_, event)| event["place"].as_u64());
    all
}

/// The annotation of the first message that an event sends or receives.
fn message_annotation(given: &Value, event: &Value) -> Option<String> {
    let message = string_list(&event["messages"]).into_iter().next()?;
    let known = given["messages"]
        .as_array()
        .expect("messages")
        .iter()
        .find(|m| m["id"] == message.as_str());
    known?["says"].as_str().map(String::from)
}

/// The messages held back after each event in causal multicast. A multicast's vector counts its
/// sender's deliveries.
fn causal_hold_back_answers(given: &Value) -> BTreeMap<String, String> {
    let count = given["lanes"].as_array().expect("lanes").len();
    let mut delivered = vec![vec![0u32; count]; count];
    let mut held_back: Vec<BTreeMap<String, (usize, Vec<u32>)>> = vec![BTreeMap::new(); count];
    let mut sent = BTreeMap::new();
    let mut found = BTreeMap::new();
    for (me, event) in events_in_drawing_order(given) {
        match message_annotation(given, event) {
            Some(name) if event["does"] == "send" => {
                delivered[me][me] += 1;
                sent.insert(name, (me, delivered[me].clone()));
            }
            Some(name) => drop(held_back[me].insert(name.clone(), sent[&name].clone())),
            None => {}
        }
        let ready = |(from, stamp): &(usize, Vec<u32>), has: &[u32]| {
            (0..count).all(|k| {
                if k == *from {
                    stamp[k] == has[k] + 1
                } else {
                    stamp[k] <= has[k]
                }
            })
        };
        while let Some(next) = held_back[me]
            .iter()
            .find(|(_, m)| ready(m, &delivered[me]))
            .map(|(name, _)| name.clone())
        {
            let (from, _) = held_back[me].remove(&next).expect("it waits");
            delivered[me][from] += 1;
        }
        let left: Vec<&str> = held_back[me].keys().map(String::as_str).collect();
        found.insert(event["id"].as_str().expect("an id").into(), left.join(", "));
    }
    found
}

/// The messages held back after each event in totally ordered multicast, which delivers in Lamport
/// order once every process has been heard from.
fn total_order_hold_back_answers(given: &Value) -> BTreeMap<String, String> {
    let count = given["lanes"].as_array().expect("lanes").len();
    let mut clocks = vec![0u32; count];
    let mut heard = vec![vec![0u32; count]; count];
    let mut queues: Vec<BTreeMap<(u32, usize), String>> = vec![BTreeMap::new(); count];
    let mut sent: BTreeMap<String, (usize, u32)> = BTreeMap::new();
    let mut found = BTreeMap::new();
    for (me, event) in events_in_drawing_order(given) {
        let messages = string_list(&event["messages"]);
        if event["does"] == "receive" {
            let (from, stamp) = sent[&messages[0]];
            clocks[me] = clocks[me].max(stamp) + 1;
            heard[me][from] = heard[me][from].max(stamp);
            queues[me].extend(message_annotation(given, event).map(|name| ((stamp, from), name)));
        } else {
            clocks[me] += 1;
            sent.extend(
                messages
                    .into_iter()
                    .map(|message| (message, (me, clocks[me]))),
            );
            if event["does"] == "send" {
                queues[me]
                    .extend(message_annotation(given, event).map(|name| ((clocks[me], me), name)));
            }
        }
        while let Some((&(stamp, from), _)) = queues[me].first_key_value() {
            if (0..count).any(|q| q != me && q != from && heard[me][q] < stamp) {
                break;
            }
            queues[me].pop_first();
        }
        let mut left: Vec<&str> = queues[me].values().map(String::as_str).collect();
        left.sort_unstable();
        found.insert(event["id"].as_str().expect("an id").into(), left.join(", "));
    }
    found
}

/// Role and term after each event, following the rules on the exercise sheet.
fn raft_role_answers(given: &Value) -> BTreeMap<String, String> {
    let servers = given["lanes"]
        .as_array()
        .expect("lanes")
        .iter()
        .filter(|l| {
            l["process"]
                .as_str()
                .expect("the field is a string")
                .starts_with('S')
        });
    let majority = servers.count() / 2 + 1;
    let count = given["lanes"].as_array().expect("lanes").len();
    let mut now = vec![("follower", 0u32, [0usize; 2]); count];
    let mut found = BTreeMap::new();
    for (me, event) in events_in_drawing_order(given) {
        let (role, term, votes) = &mut now[me];
        if event["says"] == "election timeout" {
            *role = "candidate";
            *term += 1;
            *votes = [1, 0];
        }
        if let Some(description) = message_annotation(given, event)
            && event["does"] == "receive"
        {
            let of_term = description
                .rsplit_once("term ")
                .and_then(|(_, n)| n.trim_start_matches("is ").parse::<u32>().ok());
            let leads = description.starts_with("append") || description.starts_with("heartbeat");
            if let Some(of_term) = of_term.filter(|t| t > term || (t == term && leads)) {
                *role = "follower";
                *term = of_term;
            }
            for (i, (word, then)) in [("yes", "leader"), ("no", "follower")]
                .into_iter()
                .enumerate()
            {
                if *role == "candidate" && description == format!("vote {word} term {term}") {
                    votes[i] += 1;
                    *role = if votes[i] >= majority {
                        then
                    } else {
                        "candidate"
                    };
                }
            }
        }
        found.insert(
            event["id"].as_str().expect("an id").into(),
            format!("{role} {term}"),
        );
    }
    found
}

/// The states of a line in all caches after each access (MESI).
fn mesi_state_answers(given: &Value) -> BTreeMap<String, String> {
    let mut states = vec!['I'; given["lanes"].as_array().expect("lanes").len()];
    let mut found = BTreeMap::new();
    for (me, event) in events_in_drawing_order(given) {
        if event["says"]
            .as_str()
            .expect("an access")
            .starts_with("write")
        {
            states.fill('I');
            states[me] = 'M';
        } else if states[me] == 'I' {
            let shared = states.iter().any(|state| *state != 'I');
            states
                .iter_mut()
                .filter(|state| **state != 'I')
                .for_each(|state| *state = 'S');
            states[me] = if shared { 'S' } else { 'E' };
        }
        let texts: Vec<String> = states.iter().map(char::to_string).collect();
        found.insert(
            event["id"].as_str().expect("an id").into(),
            texts.join(", "),
        );
    }
    found
}

/// All correct answers to a question, computed from the given information.
fn correct_answers(given: &Value, solved: &Clocks, about: &[String]) -> BTreeSet<String> {
    let one = |answer: String| BTreeSet::from([answer]);
    match given["kind"].as_str().expect("a record has a kind") {
        "clocks" => {
            let parts: Vec<String> = solved[&about[0]].iter().map(u32::to_string).collect();
            one(format!("({})", parts.join(", ")))
        }
        "relation" => one(relation_symbol(&solved[&about[0]], &solved[&about[1]]).to_string()),
        "order" => {
            let fits = |order: &Vec<String>| {
                let later = |i: usize| order[i + 1..].iter();
                (0..order.len()).all(|i| {
                    later(i).all(|b| relation_symbol(&solved[&order[i]], &solved[b]) != "←")
                })
            };
            permutations(about)
                .into_iter()
                .filter(fits)
                .map(|order| order.join(", "))
                .collect()
        }
        "cut" => cut_answers(given, about),
        kind => {
            let after = match (kind, given["scenario"]["lab"].as_str().expect("a lab")) {
                ("hold-back", "causal-multicast") => causal_hold_back_answers(given),
                ("hold-back", "total-order") => total_order_hold_back_answers(given),
                ("states", "raft-lock") => raft_role_answers(given),
                ("states", "mesi") => mesi_state_answers(given),
                other => panic!("nobody has answered {other:?} yet"),
            };
            one(after[&about[0]].clone())
                .into_iter()
                .map(|a| if a.is_empty() { "none".into() } else { a })
                .collect()
        }
    }
}

/// Checks an exercise's answers and returns the first correct one for each question.
fn verify_answers(exercise: &Exercise) -> Vec<String> {
    let data: Value = serde_json::from_str(
        &exercise
            .json()
            .expect("the exercise can be written as JSON"),
    )
    .expect("the text is valid JSON");
    let solved = compute_clocks(&data);
    let mut found = Vec::new();
    for question in data["questions"].as_array().expect("questions") {
        let expected = correct_answers(&data, &solved, &string_list(&question["about"]));
        let accepted = string_list(&question["accept"]);
        assert_eq!(
            accepted.iter().cloned().collect::<BTreeSet<_>>(),
            expected,
            "{data}"
        );
        assert_eq!(
            accepted.len(),
            expected.len(),
            "no answer stands there twice: {data}"
        );
        found.push(accepted[0].clone());
    }
    assert!(!found.is_empty(), "{data}");
    found
}

#[test]
fn random_exercises_can_be_solved_from_the_given_information() {
    let mut exercise_count = BTreeMap::<(&str, u8), u64>::new();
    let mut answers_by_kind = BTreeMap::<&str, BTreeSet<String>>::new();
    for (number, lab) in (0..).zip(LABS) {
        for (kind, level) in lab
            .spec()
            .exercises
            .all()
            .flat_map(|k| Level::ALL.map(|l| (k, l)))
        {
            // Some kinds exist in only one lab.
            let labs = LABS
                .iter()
                .filter(|lab| lab.spec().exercises.all().any(|other| other == kind))
                .count() as u64;
            for seed in 0..scaled_cases(320).div_ceil(labs) {
                // Neighbouring labs have different seeds.
                let seed = seed * 1_000 + number;
                let exercise = Exercise::random(*lab, exercise_params(kind, level, seed))
                    .expect("a random run has something to ask");
                answers_by_kind
                    .entry(kind.name())
                    .or_default()
                    .extend(verify_answers(&exercise));
                *exercise_count
                    .entry((kind.name(), u8::from(level)))
                    .or_default() += 1;
            }
        }
    }
    assert!(
        exercise_count.len() == 18 && exercise_count.values().all(|&n| n >= scaled_cases(320)),
        "{exercise_count:?}"
    );
    assert_eq!(
        answers_by_kind["relation"].len(),
        3,
        "each of the three relations is asked for"
    );
    assert!(
        answers_by_kind["cut"].contains("consistent") && answers_by_kind["cut"].len() > 3,
        "{:?}",
        answers_by_kind["cut"]
    );
}

#[test]
fn exercises_from_builtin_scenarios_can_be_solved_from_the_given_information() {
    let mut exercise_count = 0;
    for lab in LABS {
        for builtin in sampled_cases(lab.spec().scenarios) {
            let run = run(parse(&builtin.json()).expect("the scenario is valid"));
            for (kind, level) in lab
                .spec()
                .exercises
                .all()
                .flat_map(|k| Level::ALL.map(|l| (k, l)))
            {
                let Ok(exercise) = Exercise::of(&run, exercise_params(kind, level, 1)) else {
                    continue;
                };
                verify_answers(&exercise);
                verify_answers(
                    &Exercise::of(
                        &run,
                        ExerciseParams {
                            edition: Edition::Second,
                            ..exercise_params(kind, level, 1)
                        },
                    )
                    .expect("the same run"),
                );
                exercise_count += 1;
            }
        }
    }
    assert!(exercise_count > scaled_minimum(300), "{exercise_count}");
}

#[test]
fn the_seed_determines_the_exercise() {
    for lab in LABS {
        let mut seen = BTreeSet::new();
        for seed in 0..20 {
            let make = || {
                Exercise::random(
                    *lab,
                    exercise_params(ExerciseKind::Clocks, Level::Two, seed),
                )
                .expect("an exercise")
            };
            let exercise = make();
            let again = make();
            assert_eq!(exercise.json(), again.json());
            let Exercise {
                lanes,
                messages,
                questions,
                ..
            } = exercise;
            assert!(
                seen.insert(format!("{lanes:?} {messages:?} {questions:?}")),
                "{} {seed}",
                lab.spec().id
            );
        }
    }
}

#[test]
fn the_embedded_scenario_reproduces_the_exercise() {
    let lab = LABS[0];
    let exercise = Exercise::random(lab, exercise_params(ExerciseKind::Cut, Level::Three, 7))
        .expect("an exercise");
    let data: Value = serde_json::from_str(
        &exercise
            .json()
            .expect("the exercise can be written as JSON"),
    )
    .expect("the text is valid JSON");
    let run = run(parse(&data["scenario"].to_string()).expect("the scenario is valid"));
    assert_eq!(
        Exercise::of(&run, exercise_params(ExerciseKind::Cut, Level::Three, 7)),
        Ok(exercise)
    );
    assert!(data["messages"].as_array().expect("messages").len() > 3);
}

#[test]
fn exercise_settings_and_operations_exist_in_their_lab() {
    for lab in LABS {
        let spec = lab.spec();
        for (field, sizes) in spec.exercises.size {
            for size in sizes {
                let plain = lightcone_core::scenario::Scenario::empty(*lab);
                assert!(
                    plain.with_setup_field(field, &size.to_string()).is_ok(),
                    "{} {field} {size}",
                    spec.id
                );
            }
        }
        for own in spec.exercises.own {
            let plain = lightcone_core::scenario::Scenario::empty(*lab);
            let values = own
                .setup
                .iter()
                .flat_map(|(field, values)| values.map(|value| (*field, value)));
            for (field, value) in own.needs.iter().copied().chain(values) {
                assert!(
                    plain.with_setup_field(field, value).is_ok(),
                    "{} {field} {value}",
                    spec.id
                );
            }
            assert!(
                own.turns
                    .iter()
                    .all(|(name, _)| spec.operation(name).is_some()),
                "{}",
                spec.id
            );
        }
        for name in spec.exercises.operations {
            assert!(spec.operation(name).is_some(), "{} {name}", spec.id);
        }
    }
}

/// A text's bounding box.
fn text_bounds(shape: &Shape) -> Option<(Rect, &str)> {
    let Shape::Text {
        at,
        size,
        bold,
        anchor,
        text,
        along: None,
        ..
    } = shape
    else {
        return None;
    };
    let w = text_width(text, *size, *bold);
    let x = match anchor {
        TextAnchor::Start => at.0,
        TextAnchor::Middle => at.0 - w / 2.0,
        TextAnchor::End => at.0 - w,
    };
    Some((
        Rect {
            x,
            y: at.1 - size * 0.72,
            w,
            h: size * 0.74,
        },
        text,
    ))
}

#[test]
fn sheet_texts_do_not_overlap_and_stay_on_the_page() {
    for (lab, kind, level) in all_kinds() {
        for seed in 0..scaled_cases(6) {
            let exercise =
                Exercise::random(lab, exercise_params(kind, level, seed)).expect("an exercise");
            for with_answers in [false, true] {
                let sheet = exercise.sheet(with_answers);
                let texts: Vec<(Rect, &str)> = sheet
                    .items
                    .iter()
                    .filter_map(|item| text_bounds(&item.shape))
                    .collect();
                let what = format!("{} {kind:?} {level:?} {seed} {with_answers}", lab.spec().id);
                for (i, (rect, text)) in texts.iter().enumerate() {
                    let inside = rect.x >= 30.0
                        && rect.x + rect.w <= sheet.width - 30.0
                        && rect.y + rect.h <= sheet.height - 20.0;
                    assert!(inside, "{what}: {text}");
                    if let Some((_, other)) = texts[i + 1..]
                        .iter()
                        .find(|(other, _)| other.overlaps(rect))
                    {
                        panic!("{what}: {text} on {other}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_right_answer_is_right_in_every_notation() {
    use ExerciseKind::{Clocks, HoldBack, Order, Relation, States};
    let cases: [(ExerciseKind, &str, &[&str], &[&str]); 8] = [
        (
            Clocks,
            "(3,0,1)",
            &["3 0 1", "[3, 0, 1]", "<3,0,1>", "(3,0,1)."],
            &["3 0", "301", "(3,1,0)"],
        ),
        (
            Order,
            "P3.1, P1.1, P2.1",
            &["P3.1 → P1.1 → P2.1", "p3.1 -> p1.1 -> p2.1"],
            &["P1.1, P3.1, P2.1", "P31 P11 P21"],
        ),
        (
            HoldBack,
            "a, b",
            &["b and a", "{a, b}", "a b."],
            &["a", "ab", "a, c"],
        ),
        (
            States,
            "M, I",
            &["MI", "m/i", "M and I"],
            &["IM", "M", "M, S"],
        ),
        (
            States,
            "candidate 1",
            &["candidate, term 1", "Candidate term 1"],
            &["candidate 2", "candidate1"],
        ),
        (
            Relation,
            "→",
            &["→", "->", " --> ", "a.1->b.2", "B.2 <- A.1"],
            &["", "←", "∥", "<-", "<->", "B.2 -> A.1"],
        ),
        (
            Relation,
            "←",
            &["<-", "B.2 → A.1"],
            &["->", "||", "A.1 <- B.3"],
        ),
        (
            Relation,
            "∥",
            &["||", "Concurrent", "B.2||A.1"],
            &["", "|", "->"],
        ),
    ];
    for (kind, correct, same, other) in cases {
        let question = Question {
            about: vec!["A.1".into(), "B.2".into()],
            accept: vec![correct.into()],
            ..Question::default()
        };
        for given in same {
            assert!(question.accepts(given, kind), "{given} is {correct}");
        }
        for given in other {
            assert!(!question.accepts(given, kind), "{given} is not {correct}");
        }
    }
}

#[test]
fn a_wrong_answer_is_explained_by_its_own_mistake() {
    use ExerciseKind::{Clocks, Cut, Order, Relation};
    let run = run(parse(&LABS[0].spec().scenarios[0].json()).expect("the textbook example"));
    for (kind, about, correct, given, reason) in [
        (
            Clocks,
            "P3.2",
            "(2, 3, 2)",
            "3 3 2",
            "The last event of P1 that happened before this one is P1.2.",
        ),
        (
            Clocks,
            "P3.2",
            "(2, 3, 2)",
            "2 3 1",
            "P3 has had 2 events, counting this one.",
        ),
        (
            Clocks,
            "P3.2",
            "(2, 3, 2)",
            "2 3",
            "The clock needs one number each for P1, P2 and P3.",
        ),
        (
            Relation,
            "P2.2 P1.1",
            "←",
            "||",
            "P1.1 happened before P2.2: follow the path P1.1 → P1.2 → P2.1 → P2.2.",
        ),
        (
            Relation,
            "P1.3 P3.2",
            "∥",
            "->",
            "No path along lanes and arrows leads from P1.3 to P3.2 or back",
        ),
        (
            Order,
            "P1.1 P2.3 P3.2",
            "P1.1, P2.3, P3.2",
            "P1.1 P3.2 P2.3",
            "P2.3 happened before P3.2",
        ),
        (
            Cut,
            "P1.1 P2.3 P3.0",
            "m1",
            "consistent",
            "m1 is received inside the cut, at P2.1, but sent outside",
        ),
        (
            Cut,
            "P1.1 P2.3 P3.0",
            "m1",
            "m2",
            "m2 is sent inside the cut and not received inside it.",
        ),
    ] {
        let exercise =
            Exercise::of(&run, exercise_params(kind, Level::Two, 1)).expect("an exercise");
        let about = about.split(' ').map(String::from).collect();
        let text = exercise.explain(
            &Question {
                about,
                accept: vec![correct.into()],
                ..Question::default()
            },
            given,
        );
        assert!(text.starts_with(reason), "{given}: {text}");
    }
}
