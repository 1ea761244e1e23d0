use crate::common::choices;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::{Point, Rect, SceneItem, Shape, TextAnchor};
use lightcone_diagram::{DetailLevel, DiagramIndex};
use lightcone_engine::Run;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::slides::lay_out_slides;
use lightcone_figures::{Drawing, ViewId, ViewSource};

/// The narrow pane at 1366×650.
const PANE: Point = (400.0, 190.0);

pub(crate) fn play(lab: &str, scenario: &str) -> Run {
    let builtin = lightcone_labs::find(lab)
        .unwrap()
        .spec()
        .scenario(scenario)
        .unwrap();
    lightcone_engine::run(lightcone_labs::parse(&builtin.json()).unwrap())
}

pub(crate) fn draw(run: &Run, title: &str, room: Point) -> Drawing {
    let index = DiagramIndex::of(run);
    let source = ViewSource::of(run, &index);
    source.view(&source.find_view(title).unwrap()).draw(room)
}

/// The horizontal texts with their boxes.
pub(crate) fn texts(items: &[SceneItem]) -> Vec<(&str, Rect)> {
    let boxes = items.iter().filter_map(|item| {
        let Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            along: None,
            ..
        } = &item.shape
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
            text.as_str(),
            Rect {
                x,
                y: at.1 - 0.7 * size,
                w,
                h: 0.7 * size,
            },
        ))
    });
    boxes.collect()
}

pub(crate) fn words(items: &[SceneItem]) -> Vec<&str> {
    texts(items).into_iter().map(|(text, _)| text).collect()
}

pub(crate) fn assert_legible(drawing: &Drawing, name: &str) {
    let texts = texts(&drawing.items);
    assert!(!texts.is_empty(), "{name} is blank");
    let bounds = Rect {
        x: 0.0,
        y: 0.0,
        w: drawing.width,
        h: drawing.height,
    }
    .padded(1.0, 1.0);
    for (index, (text, rect)) in texts.iter().enumerate() {
        let corners = [(rect.x, rect.y), (rect.x + rect.w, rect.y + rect.h)];
        assert!(
            corners.iter().all(|corner| bounds.contains(*corner)),
            "{name}: {text} is cut off"
        );
        assert_eq!(
            texts[..index]
                .iter()
                .find(|(_, other)| other.overlaps(rect)),
            None,
            "{name}: {text}"
        );
    }
}

fn figure(run: &Run, title: &str, moment: Moment) -> Vec<SceneItem> {
    let mut figure = ViewFigure::default();
    figure.view = ViewId::from_title(run.scenario().lab, title, &run.views());
    figure.moment = moment;
    figure
        .lay_out(ViewSource::of(run, &DiagramIndex::of(run)))
        .unwrap()
        .items
}

#[test]
fn no_text_of_any_view_is_covered_or_cut_off() {
    for lab in lightcone_labs::native_lab_ids() {
        let mut run = play(
            lab,
            lightcone_labs::find(lab).unwrap().spec().scenarios[0].id,
        );
        let index = DiagramIndex::of(&run);
        let end = run.position();
        for position in [0, end / 2, end] {
            run.seek(position);
            let source = ViewSource::of(&run, &index);
            for name in source.view_names() {
                let view = source.view(&name.view);
                for room in [(300.0, 160.0), (760.0, 400.0)] {
                    assert_legible(
                        &view.draw(room),
                        &format!("{lab} {} at {position} in {room:?}", name.id),
                    );
                }
            }
        }
    }
}

#[test]
fn the_ring_and_the_wait_for_graph_fit_a_small_pane() {
    for (lab, scenario, title, expected) in [
        ("queue", "join", "Ring", "logs: b1 → b4"),
        ("queue", "one-point", "Ring", "tasks: b4 → b6"),
        (
            "raft-lock",
            "deadlock-three",
            "Who waits for whom",
            "client_A",
        ),
    ] {
        let drawing = draw(&play(lab, scenario), title, PANE);
        assert_legible(&drawing, scenario);
        assert!(
            drawing.width <= PANE.0 && drawing.height <= PANE.1,
            "{scenario}"
        );
        assert!(words(&drawing.items).contains(&expected), "{scenario}");
    }
}

#[test]
fn figure_8_has_the_papers_leaders_and_a_colour_for_each_term() {
    let items = figure(&play("raft-lock", "figure-8"), "Logs", Moment::EveryStep);
    let leaders = Vec::from_iter(
        words(&items)
            .into_iter()
            .filter(|text| text.starts_with("Leader")),
    );
    assert_eq!(
        leaders,
        [
            "Leader, term 1",
            "Leader, term 2",
            "Leader, term 3",
            "Leader, term 4"
        ]
    );
    let ink = |term: &str| {
        let is_entry = |item: &&SceneItem| matches!(&item.shape, Shape::Text { text, size: 14.0, .. } if text == term);
        items.iter().find(is_entry).unwrap().ink
    };
    assert_ne!(ink("1"), ink("2"));
}

#[test]
fn a_step_on_a_request_shows_what_the_request_leads_to() {
    let items = figure(
        &play("raft-lock", "deadlock-three"),
        "Who waits for whom",
        Moment::Step(1),
    );
    let edges = Vec::from_iter(
        words(&items)
            .into_iter()
            .filter(|text| ["a", "b", "c"].contains(text)),
    );
    assert_eq!(edges, ["b"]);
}

#[test]
fn a_chart_has_scales_units_and_a_legend() {
    let drawing = draw(
        &play("mesi", "all-states"),
        "Chart: Hits so far",
        (600.0, 300.0),
    );
    for text in [
        "reads: 40 %",
        "writes: 67 %",
        "20",
        "200",
        "Simulated time (ms)",
    ] {
        assert!(words(&drawing.items).contains(&text), "{text}");
    }
}

#[test]
fn slides_keep_their_lanes_in_place_and_reveal_nothing_early() {
    let run = play("raft-lock", "figure-8");
    let index = DiagramIndex::of(&run);
    for detail in [
        DetailLevel::Overview,
        DetailLevel::Summary,
        DetailLevel::EveryEvent,
    ] {
        let logs = ViewId::own(run.scenario().lab, "Logs");
        let slides = lay_out_slides(
            ViewSource::of(&run, &index),
            &logs,
            &choices(&run, &index, detail),
        )
        .unwrap();
        assert_eq!(slides.len(), 4);
        let lanes = |page: usize| {
            Vec::from_iter(
                texts(&slides[page].scene.items)
                    .into_iter()
                    .filter(|(text, _)| ["S1", "S5"].contains(text)),
            )
        };
        assert!(lanes(0).len() >= 4);
        for (page, slide) in slides.iter().enumerate() {
            assert_eq!(lanes(page), lanes(0), "{detail:?}");
            assert_eq!(
                words(&slide.scene.items).contains(&"Leader, term 4"),
                page == 3,
                "{detail:?}"
            );
        }
    }
}

#[test]
fn each_slide_of_a_long_deck_draws_its_own_step() {
    let lines = (0..60).map(|i| {
        format!(
            "P{} send P{} m{i}\n> Step {i}.\n",
            i % 3 + 1,
            (i + 1) % 3 + 1
        )
    });
    let run =
        crate::sentences::run_script(&format!("lab vector-clocks\n{}", String::from_iter(lines)));
    let index = DiagramIndex::of(&run);
    let detail = DetailLevel::Automatic;
    let view = ViewId::ClockTable;
    let slides = lay_out_slides(
        ViewSource::of(&run, &index),
        &view,
        &choices(&run, &index, detail),
    )
    .unwrap();
    assert_eq!(slides.len(), 60);
    for (page, slide) in slides.iter().enumerate() {
        let words = words(&slide.scene.items);
        let draws = |message: usize| words.contains(&&*format!("m{message}"));
        assert!(draws(page) && !draws(page + 1), "{page}: {words:?}");
        assert!(page < 20 || !draws(page - 20), "{page}: {words:?}");
    }
    assert!(words(&slides[59].scene.items).contains(&"Rows 115 to 120 of 120"));
}

#[test]
fn a_slide_abridges_long_lists_and_keeps_every_process() {
    let lines = (0..40).map(|i| format!("P{} multicast m{i}\n> Step {i}.\n", i % 3 + 1));
    let script = format!("lab total-order\n{}", String::from_iter(lines));
    let run = crate::sentences::run_script(&script);
    let index = DiagramIndex::of(&run);
    let view = ViewId::own(run.scenario().lab, "Deliveries");
    let slides = lay_out_slides(
        ViewSource::of(&run, &index),
        &view,
        &choices(&run, &index, DetailLevel::EveryEvent),
    )
    .unwrap();

    let words = words(&slides[39].scene.items).join(" ");
    let latest = Vec::from_iter((27..40).map(|i| format!("m{i}"))).join(" ");
    for process in ["P1", "P2", "P3"] {
        let row = format!("{process} m0 m1 … {latest} ");
        assert!(words.contains(&row), "{words}");
    }
}

#[test]
fn a_series_starts_with_the_ring_before_a_broker_leaves() {
    let text = r#"lab queue
        set ring_size=360 replicas=1 positions={"b1":200,"b2":290,"b3":81,"k":58}
        b3 leave"#;
    let script = lightcone_core::script::compile(text, None).unwrap();
    let items = figure(
        &lightcone_engine::run(script.scenario),
        "Ring",
        Moment::EveryStep,
    );
    let words = words(&items);
    let end = words.iter().position(|text| *text == "At the start.");
    let first_picture = &words[..end.unwrap()];
    for text in ["b3", "81", "owner b3"] {
        assert!(first_picture.contains(&text), "{first_picture:?}");
    }
}

#[test]
fn the_start_has_roles_but_no_request_or_fault() {
    for (actions, has_leader) in [
        ("client_A acquire a", true),
        ("crash S2\nclient_A acquire a", true),
        // Without a request, the election is what the run is about.
        ("crash S2", false),
    ] {
        let text = format!("lab raft-lock\nset servers=3\ntimeout S2\n{actions}");
        let script = lightcone_core::script::compile(&text, None).unwrap();
        let run = lightcone_engine::run(script.scenario);
        let logs = figure(&run, "Logs", Moment::Start);
        assert_eq!(
            words(&logs).contains(&"Leader, term 1"),
            has_leader,
            "{actions}"
        );
        assert!(!words(&logs).contains(&"Crashed"), "{actions}");

        let has_holder = |moment| {
            words(&figure(&run, "Locks", moment))
                .concat()
                .contains("client_A")
        };
        assert_eq!(
            [Moment::Start, Moment::Cursor].map(has_holder),
            [false, has_leader],
            "{actions}"
        );
    }
}

#[test]
fn a_lab_can_name_the_system_by_either_title() {
    let run = play("mesi", "intro");
    for title in ["System", "Cluster"] {
        assert_eq!(
            ViewId::from_title(run.scenario().lab, title, &run.views()),
            ViewId::System
        );
    }
}

/// Slides show it, wherever the page puts the system.
#[test]
fn each_lab_keeps_its_main_view() {
    let expected = [
        ("vector-clocks", "Clock table"),
        ("causal-multicast", "Deliveries"),
        ("total-order", "Deliveries"),
        ("causal-kv", "Buffers"),
        ("raft-lock", "Logs"),
        ("zk-lock", "Queue"),
        ("queue", "Deliveries"),
        ("mesi", "Transitions"),
    ];
    for (lab, title) in expected {
        let run = play(lab, "intro");
        let main = ViewSource::of(&run, &DiagramIndex::of(&run)).main_view();
        assert_eq!(main.title(), title, "{lab}");
    }
}

#[test]
fn a_log_explains_its_marks_and_has_wedges_only_where_they_fit() {
    let words_of = |id: &str, room: Point| {
        let drawing = draw(&play("raft-lock", id), "Logs", room);
        assert_legible(&drawing, id);
        words(&drawing.items).join("|")
    };
    for (id, expected) in [
        ("repair", "2→3|2→4"),
        ("repair", "overwritten"),
        ("stale-append", "deleted"),
        ("install", "snapshot"),
        ("joint", "c|configuration"),
    ] {
        assert!(words_of(id, PANE).contains(expected), "{id}: {expected}");
    }
    assert!(words_of("count-old", (600.0, 240.0)).contains("nextIndex"));
    assert!(!words_of("count-old", (600.0, 140.0)).contains("nextIndex"));
}
