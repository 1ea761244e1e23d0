//! Measures sheets in their SVG, using nothing but what is drawn.

use super::{all_kinds, exercise_params, verify_answers};
use crate::common::scaled_cases;
use lightcone_core::labs;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg::write_plain;
use lightcone_exercises::{Edition, Exercise, ExerciseParams, Level, Message};
use lightcone_spec::ExerciseKind;

type Point = (f64, f64);

/// Radius of an event's mark.
const RADIUS: f64 = 4.6;

#[derive(Default)]
struct Drawing {
    lanes: Vec<f64>,
    events: Vec<Point>,
    arrows: Vec<Vec<Point>>,
    /// The centre and text of each arrow's label.
    arrow_labels: Vec<(Point, String)>,
    /// All other text.
    text: String,
}

fn parse_svg(svg: &str) -> Drawing {
    let mut drawing = Drawing::default();
    for line in svg.lines() {
        let value = |name: &str| line.split_once(&format!(" {name}=\""))?.1.split('"').next();
        let number = |text: &str| text.parse::<f64>().expect("the text is a number");
        let point = |x: &str, y: &str| (number(value(x).expect("x")), number(value(y).expect("y")));
        let content = || {
            line.split(['>', '<'])
                .nth(2)
                .expect("the element has content")
        };
        match (line.split(' ').next().unwrap_or(""), value("stroke-width")) {
            ("<circle", None) => drawing.events.push(point("cx", "cy")),
            ("<line", Some("1.5")) => drawing.lanes.push(point("x1", "y1").1),
            ("<line", Some("1.1" | "1.2" | "1.6")) => match drawing.arrows.last_mut() {
                Some(arrow) if arrow.last() == Some(&point("x1", "y1")) => {
                    arrow.push(point("x2", "y2"))
                }
                _ => drawing
                    .arrows
                    .push(vec![point("x1", "y1"), point("x2", "y2")]),
            },
            // An arrowhead starts with its tip.
            ("<polygon", None) => {
                let points = value("points").expect("points");
                let mut numbers = points.split([' ', ',']).map(number);
                let tip = numbers.next().zip(numbers.next());
                drawing.arrows.last_mut().expect("an arrow").extend(tip);
            }
            ("<text", Some(_)) if value("font-weight").is_some() => {
                let (x, baseline) = point("x", "y");
                drawing
                    .arrow_labels
                    .push(((x, baseline - 3.7), content().into()));
            }
            ("<text", _) => drawing.text += &format!("{} ", content()),
            _ => {}
        }
    }
    drawing
        .events
        .sort_by(|a, b| a.1.total_cmp(&b.1).then(a.0.total_cmp(&b.0)));
    drawing
}

fn point_distance(a: Point, b: Point) -> f64 {
    (a.0 - b.0).hypot(a.1 - b.1)
}

fn distance_to_arrow(p: Point, arrow: &[Point]) -> f64 {
    let to_segment = |pair: &[Point]| {
        let a = pair[0];
        let b = pair[1];
        let is_past =
            |a: Point, b: Point| (p.0 - b.0) * (b.0 - a.0) + (p.1 - b.1) * (b.1 - a.1) >= 0.0;
        if is_past(a, b) || is_past(b, a) {
            return point_distance(p, a).min(point_distance(p, b));
        }
        ((b.0 - a.0) * (p.1 - a.1) - (b.1 - a.1) * (p.0 - a.0)).abs() / point_distance(a, b)
    };
    arrow.windows(2).map(to_segment).fold(f64::MAX, f64::min)
}

/// Everything that is wrong with an exercise's picture.
fn find_drawing_problems(exercise: &Exercise) -> Vec<String> {
    let Drawing {
        lanes,
        events,
        arrows,
        arrow_labels: letters,
        text,
    } = parse_svg(&write_plain(&exercise.sheet(false), Theme::Print, ""));
    let ids: Vec<&String> = exercise
        .lanes
        .iter()
        .flat_map(|lane| &lane.events)
        .map(|event| &event.id)
        .collect();
    assert_eq!(ids.len(), events.len());
    assert!(
        !lanes.is_empty()
            && lanes
                .iter()
                .all(|y| events.iter().any(|event| event.1 == *y)),
        "an empty lane"
    );
    let event_at = |p: Point| {
        events
            .iter()
            .position(|event| point_distance(*event, p) < RADIUS + 3.0)
            .map(|i| ids[i])
    };
    let mut problems = Vec::new();
    let mut receipts = 0;
    let mut attached = 0;
    for (i, arrow) in arrows.iter().enumerate() {
        let from = event_at(arrow[0]);
        let to = event_at(arrow[arrow.len() - 1]);
        let matches_arrow = |m: &&Message| {
            Some(&m.sent) == from && to.map_or(m.received.is_empty(), |to| m.received.contains(to))
        };
        let message = exercise
            .messages
            .iter()
            .find(matches_arrow)
            .expect("every arrow is a message");
        receipts += usize::from(to.is_some());
        for (event, id) in events
            .iter()
            .zip(&ids)
            .filter(|(_, id)| ![from, to].contains(&Some(**id)))
        {
            if distance_to_arrow(*event, arrow) - RADIUS < 6.0 {
                problems.push(format!(
                    "{} passes {id} at {:.1} px",
                    message.id,
                    distance_to_arrow(*event, arrow) - RADIUS
                ));
            }
        }
        // A reader takes a letter to belong to the arrow that is clearly the nearest.
        let belongs = |(at, _): &&(Point, String)| {
            let own = distance_to_arrow(*at, arrow);
            own < 15.0
                && arrows
                    .iter()
                    .enumerate()
                    .all(|(j, other)| i == j || distance_to_arrow(*at, other) > own + 3.0)
        };
        let found: Vec<&String> = letters
            .iter()
            .filter(belongs)
            .map(|(_, letter)| letter)
            .collect();
        attached += found.len();
        let is_right = match (exercise.kind, &message.says, to) {
            (ExerciseKind::HoldBack, Some(letter), None) if found.is_empty() => {
                letters.iter().any(|(_, other)| other == letter)
            }
            (ExerciseKind::HoldBack, Some(letter), _) => found == [letter],
            (ExerciseKind::Cut, _, Some(_)) => found == [&message.id],
            (ExerciseKind::States, Some(description), Some(_)) => {
                found.len() == 1 && text.contains(&format!("{}: {description} ", found[0]))
            }
            _ => found.is_empty(),
        };
        if !is_right {
            problems.push(format!("{} is labelled {found:?}", message.id));
        }
    }
    assert_eq!(
        receipts,
        exercise
            .messages
            .iter()
            .map(|message| message.received.len())
            .sum::<usize>()
    );
    if attached != letters.len() {
        problems.push("a letter is between two arrows".into());
    }
    problems
}

/// Whether no answer is right for more than a third of the questions, or half of them if there are
/// only two.
fn has_balanced_answers(kind: ExerciseKind, answers: &[String]) -> bool {
    let count = |answer: &str| answers.iter().filter(|other| *other == answer).count();
    match kind {
        ExerciseKind::Cut => 2 * count("consistent") == answers.len(),
        _ => answers
            .iter()
            .all(|answer| count(answer) <= answers.len().div_ceil(3)),
    }
}

/// Checks sheets of every lab, kind and level.
fn check_edition(edition: Edition) {
    let mut problems = Vec::new();
    for (lab, kind, level) in all_kinds() {
        let context = format!("{} {} {level:?} {edition:?}", lab.spec().id, kind.name());
        let mut all = Vec::new();
        for seed in 0..scaled_cases(20) {
            let exercise = Exercise::random(
                lab,
                ExerciseParams {
                    edition,
                    ..exercise_params(kind, level, seed)
                },
            )
            .expect("an exercise");
            let answers = verify_answers(&exercise);
            let mut found = find_drawing_problems(&exercise);
            assert!(
                exercise
                    .questions
                    .iter()
                    .all(|question| exercise.explain(question, "").ends_with('.')),
                "{context}"
            );
            if edition == Edition::Second {
                if answers.len() < 5 || !has_balanced_answers(kind, &answers) {
                    found.push(format!("uneven: {answers:?}"));
                }
                let idle = exercise.lanes.iter().filter(|lane| lane.events.is_empty());
                found.extend(idle.map(|lane| format!("{} is idle", lane.process)));
            }
            problems.extend(
                found
                    .iter()
                    .map(|problem| format!("{context} {seed}: {problem}")),
            );
            all.extend(answers);
        }
        if kind == ExerciseKind::HoldBack {
            println!(
                "{context}: {} of {} answers are none",
                all.iter().filter(|a| *a == "none").count(),
                all.len()
            );
        }
    }
    assert!(
        problems.is_empty(),
        "{} faults:\n{}",
        problems.len(),
        problems.join("\n")
    );
}

#[test]
fn sheets_of_edition_1_are_correct_and_legible() {
    check_edition(Edition::First);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn sheets_of_edition_2_are_correct_legible_and_even() {
    check_edition(Edition::Second);
}

#[test]
fn a_long_arrow_keeps_clear_of_the_event_just_before_its_target() {
    let lab = labs::find("causal-multicast").expect("the lab is registered");
    let exercise = Exercise::random(lab, exercise_params(ExerciseKind::Order, Level::Three, 271))
        .expect("an exercise");
    assert_eq!(find_drawing_problems(&exercise), [""; 0]);
}

/// Lecturers hold printed keys. If this fails, restore the old behaviour and add an edition; do not
/// change the sums.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn an_edition_keeps_its_questions_and_answers() {
    let checksum = |edition: Edition| {
        let mut sum = 0_u32;
        for (lab, kind, level) in all_kinds() {
            let exercise = Exercise::random(
                lab,
                ExerciseParams {
                    edition,
                    ..exercise_params(kind, level, 7)
                },
            )
            .expect("an exercise");
            let texts = exercise
                .questions
                .iter()
                .flat_map(|question| question.about.iter().chain(&question.accept));
            sum = texts
                .flat_map(|text| text.bytes())
                .fold(sum, |sum, byte| sum.wrapping_mul(31) ^ u32::from(byte));
        }
        sum
    };
    assert_eq!(
        [Edition::First, Edition::Second].map(checksum),
        [1_119_810_167, 4_055_473_433]
    );
}
