//! The diagram stays legible as the page frames it, even if it is small.

use crate::browser::Browser;
use crate::guides::player;
use crate::helpers::{pause_at_ms, view_table};
use crate::overlaps::{bounding_box, find_overlaps, text_boxes};
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_core::trace::hints::Hue;
use lightcone_diagram::Choices;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Rect, Scene, SceneItem, Shape, ShapeOwner};
use lightcone_diagram::{Axis, DetailLevel};
use lightcone_exercises::report::{DrawnRun, complete_table};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{PlayerCommand, ViewCommand};

/// The diagram on a phone, on a laptop beside the script, and on a laptop above a tool.
const SIZES: [(f64, f64); 3] = [(390.0, 280.0), (620.0, 280.0), (970.0, 130.0)];
/// Two labels in a row that are closer than this read as one.
const GAP_MIN: f32 = 9.0;

fn open(link: &str, size: (f64, f64)) -> Tab {
    let browser = Browser::default();
    browser.device.borrow_mut().canvas_size = size;
    Tab::open_in(browser, link)
}

fn texts(scene: &Scene, is_wanted: impl Fn(&SceneItem) -> bool) -> Vec<(Rect, &str)> {
    let items = scene.items.iter().filter(|item| is_wanted(item));
    items.flat_map(text_boxes).collect()
}

/// The bands, boxes and frames of one colour.
fn areas(scene: &Scene, ink: ColourRole, is_opaque: bool) -> Vec<Rect> {
    let area = |item: &SceneItem| match &item.shape {
        Shape::Polygon(points) if item.ink == ink && item.part.is_none() => {
            let ((x, y), (right, bottom)) = bounding_box(points);
            let (w, h) = (right - x, bottom - y);
            ((item.alpha == 1.0) == is_opaque).then_some(Rect { x, y, w, h })
        }
        _ => None,
    };
    scene.items.iter().filter_map(area).collect()
}

fn find_flaws(scene: &Scene) -> Vec<String> {
    // Chips and question marks are opaque, and may cover a corner of an arrowhead.
    let mut without_arrows = scene.clone();
    without_arrows
        .items
        .retain(|item| !matches!(item.part, Some(ShapeOwner::Arrow(_))));
    let mut flaws = find_overlaps(&without_arrows);
    let (plot, clip) = scene.plot.zip(scene.clip).expect("a diagram has a plot");
    for (rect, text) in texts(scene, |item| item.clipped) {
        if rect.x < clip.x || rect.x + rect.w > clip.x + clip.w {
            flaws.push(format!("“{text}” is clipped"));
        }
    }
    let callouts = texts(scene, |item| {
        item.ink == ColourRole::Text && matches!(item.shape, Shape::Text { halo: true, .. })
    });
    for (i, (rect, text)) in callouts.iter().enumerate() {
        for (other_rect, other) in &callouts[..i] {
            if rect.padded(GAP_MIN, -4.0).overlaps(other_rect) {
                flaws.push(format!("“{text}” and “{other}” run together"));
            }
        }
    }
    let headings = texts(scene, |item| item.ink == ColourRole::Text && item.clipped);
    for item in &scene.items {
        if let Shape::Disc { at, r } = item.shape
            && at.1 < plot.y
        {
            let before = (at.0 - r - GAP_MIN, at.1);
            let touching = headings.iter().filter(|(rect, _)| rect.contains(before));
            flaws.extend(touching.map(|(_, text)| format!("“{text}” touches the next number")));
        }
    }

    let words = texts(scene, |item| item.ink == ColourRole::Paper);
    for area in areas(scene, ColourRole::ink(Hue::Black), true) {
        if !words.iter().any(|(word, _)| word.overlaps(&area)) {
            flaws.push(format!("the box {area:?} is blank"));
        }
    }
    flaws
}

#[derive(Default)]
struct Flaws(Vec<String>);

impl Flaws {
    fn check(&mut self, name: &str, scene: &Scene) {
        let place = format!("{name}, {}×{}", scene.width, scene.height);
        let flaws = find_flaws(scene).into_iter();
        self.0.extend(flaws.map(|flaw| format!("{place}: {flaw}")));
    }

    /// The canvas has only the part of the rows that is in view, so those are checked as a whole.
    fn check_screen(&mut self, name: &str, tab: &Tab) {
        match tab.session().rows() {
            Some(rows) => self.check(name, rows.scene()),
            None => self.check(name, &tab.scene()),
        }
    }

    /// Checks the end of a run, all of it at once, and its last steps.
    fn check_run(&mut self, name: &str, mut tab: Tab) {
        tab.go_to_end();
        self.check_screen(name, &tab);
        let step_count = tab.session().view.story.steps().len();
        for step in (1..=step_count).rev().take(4) {
            tab.run(PlayerCommand::SeekStep { forward: false }.into());
            self.check_screen(&format!("{name}, step {step}"), &tab);
        }
        tab.go_to_end();
        tab.run(ViewCommand::Fit.into());
        self.check_screen(&format!("{name}, fitted"), &tab);
    }

    #[track_caller]
    fn assert_none(self) {
        assert!(self.0.is_empty(), "{}", self.0.join("\n"));
    }
}

fn open_script(script: &str, size: (f64, f64)) -> Tab {
    let mut tab = open("#lab=vector-clocks", size);
    tab.paste(script);
    let lab = tab.session().run().scenario().lab.spec().id;
    assert!(
        script.starts_with(&format!("lab {lab}")),
        "{}",
        tab.notice()
    );
    tab
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn introductions_and_example_scripts_are_legible() {
    let mut flaws = Flaws::default();
    for size in [SIZES[0], SIZES[2]] {
        for lab in LABS {
            let id = lab.spec().id;
            flaws.check_run(id, open(&format!("#lab={id}"), size));
            for (i, script) in lab.script_profile().examples.iter().enumerate() {
                flaws.check_run(&format!("{id}, script {i}"), open_script(script.text, size));
            }
        }
    }
    flaws.assert_none();
}

#[test]
fn crowded_runs_are_legible() {
    let mut flaws = Flaws::default();
    for size in SIZES {
        let many_keys = "lab mesi\nworkload access keys=16 count=60 every=50";
        flaws.check_run("many keys", open_script(many_keys, size));
        let held = "lab raft-lock\nat 500: client_A acquire a\nat 515: hold\nclient_B acquire a";
        flaws.check_run("held", open_script(held, size));
        for id in ["minority-leader", "leader-crash"] {
            flaws.check_run(id, open(&format!("#lab=raft-lock&scenario={id}"), size));
        }
    }
    flaws.assert_none();
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn guides_are_legible() {
    let mut flaws = Flaws::default();
    for size in SIZES {
        for guide in ["mesi", "raft-lock"] {
            let mut tab = open(&format!("#guide={guide}"), size);
            let step_count = player(&tab).guide.steps.len();
            for step in 0..step_count {
                tab.run(Command::Guide(GuideCommand::GoToStep(step)));
                flaws.check(&format!("guide {guide} {}", step + 1), &tab.scene());
            }
        }
    }
    flaws.assert_none();
}

#[test]
fn the_labels_of_a_state_diagram_stay_apart() {
    let mut flaws = Vec::new();
    for protocol in ["msi", "mesi", "mosi", "moesi", "mesif"] {
        let script = format!("lab mesi\nset protocol={protocol}\nC1 write x 1\nC3 read x");
        let mut tab = open_script(&script, SIZES[0]);
        tab.go_to_end();
        let session = tab.session();
        let view = ViewSource::of(session.run(), session.index())
            .view(&ViewId::own(session.lab(), "Transitions"));
        for room in [(340.0, 140.0), (400.0, 190.0), (480.0, 300.0)] {
            let drawing = view.draw(room);
            let scene = Scene {
                width: drawing.width,
                height: drawing.height,
                items: drawing.items,
                ..Scene::default()
            };
            let overlaps = find_overlaps(&scene).into_iter();
            flaws.extend(overlaps.map(|overlap| format!("{protocol} in {room:?}: {overlap}")));
        }
    }
    Flaws(flaws).assert_none();
}

#[test]
fn times_are_rounded_except_in_csv() {
    let mut tab = open_script("lab causal-multicast\nat 618.512: P1 multicast a", SIZES[1]);
    tab.go_to_end();
    let lab = tab.session().lab();
    assert_eq!(
        view_table(
            &tab,
            lab.script_profile().view_title(lab.spec().screen.table)
        )
        .rows[0][2],
        "619 ms"
    );
    assert_eq!(complete_table(tab.session().run()).rows[0][2], "618.512 ms");
    pause_at_ms(&mut tab, 618.75);
    assert!(
        texts(&tab.scene(), |item| item.ink == ColourRole::Accent)
            .iter()
            .any(|(_, text)| *text == "619 ms")
    );
}

#[test]
fn report_figures_are_legible() {
    let tab = Tab::at_end("raft-lock", "leader-crash");
    let session = tab.session();
    let mut flaws = Vec::new();
    let whole = Some(session.run().trace().ids());
    for detail in [
        DetailLevel::EveryEvent,
        DetailLevel::Summary,
        DetailLevel::Overview,
    ] {
        for range in [None, whole.clone()] {
            let choices = Choices {
                detail,
                ..session.choices()
            };
            let report = DrawnRun::of(session.run(), Axis::Story, choices, range, &[]);
            for (i, figure) in report.picture.unwrap().pages(232.0).iter().enumerate() {
                let overlaps = find_overlaps(figure).into_iter();
                flaws.extend(overlaps.map(|flaw| format!("page {i}, {detail:?}: {flaw}")));
            }
        }
    }
    assert_eq!(flaws, [""; 0]);
}

#[test]
fn a_phone_shows_the_transactions_and_states_of_a_whole_run() {
    let mut tab = open("#lab=mesi", SIZES[0]);
    tab.go_to_end();
    tab.run(ViewCommand::Fit.into());
    let scene = tab.scene();

    let words_on = |lane: usize| {
        let mut words = texts(&scene, |item| item.clipped);
        words.retain(|(rect, _)| rect.contains((rect.x, scene.lanes[lane])));
        Vec::from_iter(words.into_iter().map(|(_, word)| word))
    };
    assert_eq!(words_on(0), ["I", "M", "S", "I"]);
    // The band of E is too short, and an arrow crosses the last one, so their letters stand above them.
    let mut above = texts(&scene, |item| item.clipped);
    above.retain(|(rect, word)| {
        rect.y + rect.h < scene.lanes[0] && ["M", "E", "S", "I"].contains(word)
    });
    assert_eq!(
        Vec::from_iter(above.into_iter().map(|(_, letter)| letter)),
        ["E", "S"]
    );
    assert_eq!(words_on(3), ["BusRd", "BusRd", "Upgr", "RdX", "BusRd"]);
}
