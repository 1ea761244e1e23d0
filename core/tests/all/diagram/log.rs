//! The diagram of an imported log.

use lightcone_base::random::Rng;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Rect, Scene, SceneItem, Shape};
use lightcone_diagram::write::svg;
use lightcone_diagram::{Defects, FigurePreset, LogFigure, LogGeometry, lay_out_log};
use lightcone_execution::Execution;
use lightcone_log_import::{LogParser, read_log};

#[test]
fn every_event_has_its_mark_and_every_message_runs_to_the_right() {
    let text = "a {\"a\":1}\nsends <x> & y\nb {\"a\":1,\"b\":1}\nreceives\nb {\"a\":1,\"b\":2}\nthinks\na {\"a\":2,\"b\":4}\nreceives\n\
                    b {\"a\":1,\"b\":5}\nrests\n";
    let log = read_log(
        text,
        1,
        &LogParser::detect(text).expect("a known form"),
        None,
    );
    let scene = lay_out_log(&log.executions[0], false);
    assert_eq!(
        (scene.events.len(), scene.arrows.len(), scene.lanes.len()),
        (5, 2, 2)
    );
    assert!(scene.arrows.iter().all(|arrow| arrow.from.0 < arrow.to.0));
    let dashed = |item: &&SceneItem| {
        item.part.is_some() && matches!(item.shape, Shape::Line { dash: Some(_), .. })
    };
    assert_eq!(
        scene.items.iter().filter(dashed).count(),
        1,
        "the sending of one message is missing"
    );
    let svg = svg::write_log(&scene, &log.executions[0], Theme::Light, "A log");
    assert_eq!(svg.matches("data-event=").count(), 5);
    assert!(
        svg.contains("sends &lt;x&gt; &amp; y") && svg.contains("data-line=\"1\""),
        "{svg}"
    );
    assert_eq!(svg.matches("<g ").count(), svg.matches("</g>").count());
}

fn read(text: &str) -> Execution {
    read_log(
        text,
        1,
        &LogParser::detect(text).expect("a known form"),
        None,
    )
    .executions
    .remove(0)
}

#[test]
fn an_arrow_goes_around_an_event_that_lies_on_its_line() {
    let execution = read(
        r#"A {"A":1} sends m1 to C
B {"B":1} starts
B {"B":2} sends m2 to A
C {"C":1} starts
C {"C":2} loads
C {"A":1,"C":3} receives m1
A {"A":2,"B":2} receives m2
"#,
    );
    let scene = LogFigure::default().lay_out(&execution).scene;
    assert_eq!(scene.arrows.len(), 2);
    assert_eq!(Defects::of(&scene, &[]).arrows_through_marks, 0);
}

/// A log with vector clocks. The text of event `n` ends in `#n`.
fn random_log(seed: u64, events: usize) -> Execution {
    let mut rng = Rng::new(seed);
    let hosts = rng.range(2, 12) as usize;
    let mut clocks = vec![vec![0; hosts]; hosts];
    let mut text = String::new();
    for n in 0..events {
        let [host, other] = [(); 2].map(|()| rng.range(0, hosts as u64 - 1) as usize);
        let heard = clocks[other].clone();
        lightcone_base::clock::merge(&mut clocks[host], &heard);
        clocks[host][host] += 1;
        let entries = Vec::from_iter(
            clocks[host]
                .iter()
                .enumerate()
                .map(|(host, entry)| format!("\"p{host}\":{entry}")),
        );
        text += &format!(
            "p{host} {{{}}}\n{}#{n}\n",
            entries.join(","),
            "works ".repeat(rng.range(1, 7) as usize)
        );
    }
    read(&text)
}

/// The texts of a scene. Panics if two overlap, or one leaves the picture.
pub(super) fn separate_texts(scene: &Scene) -> Vec<&str> {
    let mut texts: Vec<(Rect, &str)> = Vec::new();
    for item in &scene.items {
        let Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            ..
        } = &item.shape
        else {
            continue;
        };
        let w = text_width(text, *size, *bold);
        let x = at.0 - [0.0, w / 2.0, w][*anchor as usize];
        let rect = Rect {
            x,
            y: at.1 - 0.75 * size,
            w,
            h: 0.9 * size,
        }
        .padded(-0.1, 0.0);
        assert!(
            rect.x >= 0.0 && rect.x + rect.w <= scene.width && at.1 <= scene.height,
            "{text}"
        );
        assert_eq!(
            texts.iter().find(|(other, _)| other.overlaps(&rect)),
            None,
            "{text}"
        );
        texts.push((rect, text));
    }
    texts.into_iter().map(|(_, text)| text).collect()
}

#[test]
fn a_wrapped_figure_keeps_every_text_and_draws_an_arrow_at_most_twice() {
    for seed in 0..12 {
        let execution = random_log(seed, 70);
        let placements = execution.placements();
        let message_count = placements.iter().map(|place| place.heard.len()).sum();
        for preset in FigurePreset::ALL.map(Some).into_iter().chain([None]) {
            let mut options = LogFigure::default();
            options.preset = preset;
            options.is_unbounded = true;
            let figure = options.lay_out(&execution);
            let labelled = separate_texts(&figure.scene)
                .iter()
                .filter(|text| text.contains('#'))
                .count();
            assert_eq!(
                (labelled + figure.omitted, figure.scene.counts.clockless),
                (70, 0),
                "{seed} {preset:?}"
            );
            if preset != Some(FigurePreset::Slide) {
                let mut counts = vec![0; message_count];
                figure
                    .scene
                    .arrows
                    .iter()
                    .for_each(|arrow| counts[arrow.message as usize] += 1);
                assert!(
                    figure.omitted == 0 && counts.iter().all(|count| (1..=2).contains(count)),
                    "{seed} {preset:?}"
                );
            }
        }
    }
}

#[test]
fn a_small_log_fills_a_viewport() {
    let execution = read(
        "A {\"A\":1} asks\nB {\"A\":1,\"B\":1} hears\nC {\"A\":1,\"B\":1,\"C\":1} hears too\n",
    );
    let geometry = LogGeometry::new(&execution);
    let scene = geometry.lay_out(&execution, &geometry.fit(&execution, (1_000.0, 500.0)));
    let first = scene.events[0].at;
    let last = scene.events[2].at;
    assert!(
        last.0 - first.0 > 600.0 && last.1 - first.1 > 300.0,
        "{first:?} {last:?}"
    );
    assert!(separate_texts(&scene).contains(&"hears too"));
}

#[test]
fn a_wrong_clock_is_marked_with_the_line_in_its_file() {
    let execution = read("A {\"A\":1} asks\nB {\"A\":1,\"B\":1} hears\nB {\"B\":2} forgets\n");
    let files = vec![("logs/a.log".into(), 1), ("logs/b.log".into(), 2)];
    let mut options = LogFigure::default();
    options.files = files;
    let scene = options.lay_out(&execution).scene;
    assert!(separate_texts(&scene).contains(&"line 2 of b.log"));
    assert!(
        scene
            .footer
            .note
            .text()
            .contains("Line 2 of b.log: B's entry for A falls")
    );
    let is_ring =
        |item: &SceneItem| matches!(item.shape, Shape::Ring { at, .. } if at == scene.events[2].at);
    assert!(
        scene
            .items
            .iter()
            .any(|item| item.ink == ColourRole::Bad && is_ring(item))
    );
}

#[test]
fn a_time_on_the_axis_is_true_of_its_whole_column() {
    for (minute, label) in [(10, ">08:10:00<"), (25, ">from 08:10:00<")] {
        let start = format!("08:10:00 [P1] wakes\n08:{minute}:00 [P2] wakes\n");
        let execution = read(&(start + &"08:30:00 [P1] works\n08:30:00 [P2] works\n".repeat(12)));
        let scene = LogFigure::default().lay_out(&execution).scene;
        let svg = svg::write_log(&scene, &execution, Theme::Light, "A log");
        assert!(svg.contains(label), "{svg}");
    }
}
