//! The screen and every export draw the same. These tests read the finished scenes.

use crate::browser::{Browser, Device};
use crate::changing_runs::{new_run, written};
use crate::helpers::pause_at_ms;
use crate::random_changes::{act, labs_with_seeds};
use crate::tab::Tab;
use lightcone_base::random::Rng;
use lightcone_diagram::scene::geometry::{distance, lerp};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{LabelHitbox, Point, Scene, SceneItem, Shape, ShapeOwner};
use lightcone_diagram::{
    Caption, Choices, DetailLevel, DiagramIndex, FigurePreset, FigureRequest, FigureSize,
    Orientation, RunFigure, fit_figure, lay_out,
};
use lightcone_export::ExportFormat;
use lightcone_labs::{LABS, PROGRAMMABLE};
use lightcone_model::features::export::{
    ExportOptions, ViewChoice, ViewMoment, exportable_views, lay_out_picture, lay_out_view,
    records_text,
};
use lightcone_spec::ClockLabels;
use lightcone_test_support::{check_each, sampled_cases};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::BTreeSet;

/// The screen may add idle lanes, and a figure lists hidden events only beside their clocks.
const SCREEN_ONLY: [&str; 5] = [
    "idle ",
    "timers",
    "disk writes",
    "applied entries",
    "link-layer frames",
];

/// What a reader sees in a scene, wherever it stands.
#[derive(Debug, PartialEq)]
pub(crate) struct Seen {
    pub(crate) lanes: BTreeSet<NodeId>,
    /// Each message and copy, with its loss. One that is lost and sent again has two arrows.
    pub(crate) arrows: BTreeSet<(MessageId, u16, Option<RecordId>)>,
    /// The list of what is hidden.
    pub(crate) hidden: Vec<String>,
}

impl Seen {
    pub(crate) fn of(tab: &Tab, scene: &Scene) -> Seen {
        let session = tab.session();
        let trace = session.run().trace();
        // An axis may have what playback would add after the end.
        let arrows = scene
            .arrows
            .iter()
            .filter(|arrow| !arrow.link && arrow.origin < session.run().position());
        let is_loss =
            |&end: &RecordId| end < trace.len() && trace.record(end).kind == RecordKind::Drop;
        let hidden = scene.footer.note.hidden.iter().map(|entry| &entry.text);
        let is_same_everywhere =
            |text: &&String| !SCREEN_ONLY.iter().any(|words| text.contains(words));
        Seen {
            lanes: scene.names.iter().map(|name| name.node).collect(),
            arrows: arrows
                .map(|arrow| (arrow.message, arrow.copy, arrow.end.filter(is_loss)))
                .collect(),
            hidden: hidden.filter(is_same_everywhere).cloned().collect(),
        }
    }
}

/// The numbers that stand in discs, with their positions.
fn numbers(scene: &Scene) -> impl Iterator<Item = (Point, usize)> {
    let number = |[disc, digits]: &[SceneItem; 2]| match (&disc.shape, &digits.shape) {
        (Shape::Disc { .. }, Shape::Text { at, text, .. }) if digits.ink == ColourRole::Paper => {
            Some((*at, text.parse().ok()?))
        }
        _ => None,
    };
    scene.items.array_windows().filter_map(number)
}

fn texts(scene: &Scene) -> impl Iterator<Item = (&SceneItem, Point, &str)> {
    scene.items.iter().filter_map(|item| match &item.shape {
        Shape::Text { at, text, .. } => Some((item, *at, text.as_str())),
        _ => None,
    })
}

/// The words on the chips. A crowded page joins those of one event with commas.
fn chips(scene: &Scene) -> Vec<String> {
    let is_on_chip = |(item, at, _): &(&SceneItem, Point, &str)| {
        let mut boxes = scene.ballots.iter();
        boxes.any(|(area, id)| item.part == Some(ShapeOwner::Event(*id)) && area.contains(*at))
    };
    let words = texts(scene)
        .filter(is_on_chip)
        .flat_map(|(.., text)| text.split(", "));
    let mut words = Vec::from_iter(words.map(String::from));
    words.sort();
    words
}

/// Each text with the position of its first line. A label may be written on two.
fn labels(scene: &Scene) -> Vec<(Point, String)> {
    let lines = Vec::from_iter(texts(scene));
    let labels = lines.chunk_by(|(first, above, _), (second, below, _)| {
        first.ink == second.ink && (distance(*above, *below) - 12.5).abs() < 0.01
    });
    let joined = |lines: &[(&SceneItem, Point, &str)]| {
        let texts = Vec::from_iter(lines.iter().map(|(.., text)| *text));
        (lines[0].1, texts.join(" "))
    };
    labels.map(joined).collect()
}

/// The different labels of the arrows. One that repeats may be left out.
fn arrow_words(scene: &Scene) -> BTreeSet<String> {
    let labels = labels(scene);
    let text_of = |hitbox: &LabelHitbox| {
        let middle = lerp(hitbox.line.0, hitbox.line.1, 0.5);
        let nearest = labels
            .iter()
            .min_by_key(|(at, _)| distance(*at, middle) as u32);
        nearest.unwrap().1.clone()
    };
    scene.labels.iter().map(text_of).collect()
}

/// The texts that are a wording of some state of the run.
fn state_words(tab: &Tab, scene: &Scene) -> BTreeSet<String> {
    let session = tab.session();
    let (index, trace) = (session.index(), session.run().trace());
    let states = (0..session.run().position())
        .filter_map(|id| index.band_hint(trace.record(id).node, id + 1))
        .flat_map(|band| &band.wordings);
    let states = BTreeSet::from_iter(states);
    // A counter's shortest wording is a number, but a step's number in its disc is no state.
    let discs = Vec::from_iter(numbers(scene).map(|(at, _)| at));
    let labels = labels(scene).into_iter();
    let written = labels.filter_map(|(at, text)| (!discs.contains(&at)).then_some(text));
    written.filter(|text| states.contains(text)).collect()
}

/// The vector clocks, which are written in pieces where an entry is bold.
fn vectors(scene: &Scene) -> Vec<String> {
    let plot = scene.clip.unwrap();
    let pieces = texts(scene).filter(|(item, at, _)| item.clipped && plot.contains(*at));
    let is_digits = |text: &&str| {
        text.chars()
            .all(|c| c.is_ascii_digit() || "(), ".contains(c))
    };
    let all = String::from_iter(pieces.map(|(.., text)| text).filter(is_digits)).replace(' ', "");
    let inner = all
        .split('(')
        .filter_map(|text| Some(text.split_once(')')?.0));
    let mut vectors = Vec::from_iter(inner.map(String::from));
    vectors.sort();
    vectors
}

/// All of the diagram on screen, as if the window were long enough not to scroll.
pub(crate) fn screen(tab: &Tab) -> Scene {
    let session = tab.session();
    let mut scene = match session.rows() {
        Some(rows) => rows.scene().clone(),
        None => {
            let (width, height) = (tab.scene().width, tab.scene().height);
            let mut view = session.diagram_view(width, height);
            if let Some(scale) = view.scale.clone() {
                (view.from, view.to) = scale.range();
                view.width += (scale.length() as f32 - tab.scene().plot_span().1).max(0.0);
            }
            view = session.with_steps(view);
            lay_out(session.run(), session.index(), &view, session.frame())
        }
    };
    let faded = session.diagram_view(1.0, 1.0).selection.lanes.faded;
    scene.names.retain(|name| !faded.contains(&name.node));
    scene
}

fn sizes() -> Vec<ExportOptions> {
    let page = ExportOptions::figure();
    let sized = |size| ExportOptions { size, ..page };
    let turned = |to| ExportOptions {
        orientation: Some(to),
        ..page
    };
    vec![
        page,
        ExportOptions {
            is_half_page: true,
            ..page
        },
        turned(Orientation::Right),
        turned(Orientation::Down),
        sized(Some(FigurePreset::Column)),
        sized(Some(FigurePreset::Slide)),
        sized(None),
    ]
}

pub(crate) fn exported(tab: &Tab, options: &ExportOptions) -> RunFigure {
    lay_out_picture(&tab.session(), options, (863.0, 400.0), None).figure
}

/// What `lightcone render --preset page --caption` draws of the run's file.
pub(crate) fn rendered(tab: &Tab) -> RunFigure {
    let file = tab.session().document.scenario().to_json();
    let run = lightcone_engine::run(lightcone_labs::parse(&file).unwrap());
    let index = DiagramIndex::of(&run);
    let request = FigureRequest {
        has_caption: true,
        ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), None)
    };
    let view = fit_figure(&run, &index, &Choices::of(&run, &index), request);
    RunFigure::new(
        &run,
        &index,
        &view,
        &run.frame(),
        Some(&Caption::of(&run, None)),
    )
}

#[track_caller]
fn assert_same(tab: &Tab, on_screen: &Scene, figure: &RunFigure, context: &str) {
    assert_eq!(
        Seen::of(tab, &figure.scene),
        Seen::of(tab, on_screen),
        "{context}"
    );

    assert_eq!(chips(&figure.scene), chips(on_screen), "{context}");
    // Along an axis, a box on the bus has the words of a transaction's arrows.
    let is_turned = figure.scene.orientation != on_screen.orientation;
    if !is_turned || tab.session().lab().spec().id != "mesi" {
        assert_eq!(
            arrow_words(&figure.scene),
            arrow_words(on_screen),
            "{context}"
        );
    }
    assert_eq!(
        state_words(tab, &figure.scene),
        state_words(tab, on_screen),
        "{context}"
    );
    // A clock without room is counted in the note.
    let has_vectors = tab.session().view.detail.clock_labels() == ClockLabels::Vector;
    if has_vectors && figure.scene.counts.clockless + on_screen.counts.clockless == 0 {
        assert_eq!(vectors(&figure.scene), vectors(on_screen), "{context}");
    }

    let session = tab.session();
    let steps = session.view.story.steps().iter().map(|step| &step.event);
    let steps = Vec::from_iter(steps.filter_map(|step| Some((step.number?, &step.step.says))));
    assert_eq!(figure.text.steps.len(), steps.len(), "{context}");
    for ((number, text), (own_number, own_text)) in figure.text.steps.iter().zip(&steps) {
        // A figure puts the name of its event before an author's sentence.
        assert!(
            number == own_number && text.ends_with(*own_text),
            "{context}: {text}"
        );
    }
    let all = BTreeSet::from_iter(1..=steps.len());
    let numbers = |scene| BTreeSet::from_iter(numbers(scene).map(|(_, number)| number));
    assert!(numbers(on_screen).is_subset(&all), "{context}");
    if !figure.has_dropped_sentences() {
        assert_eq!(numbers(&figure.scene), all, "{context}");
    }
}

#[track_caller]
pub(crate) fn assert_one_drawing(tab: &Tab, name: &str) {
    let on_screen = screen(tab);
    check_each(sizes(), |options| {
        let context = format!("{name} as {:?} {:?}", options.size, options.orientation);
        assert_same(tab, &on_screen, &exported(tab, options), &context);
    });

    let mermaid = ExportOptions {
        format: ExportFormat::Mermaid,
        ..ExportOptions::figure()
    };
    let text = records_text(&tab.session(), &mermaid);
    let is_arrow = |line: &&str| {
        ["->>", "-x", "-)"]
            .iter()
            .any(|head| line.split(':').next().unwrap().contains(head))
    };
    let lanes = text
        .lines()
        .filter(|line| line.trim().starts_with("participant"));
    let seen = Seen::of(tab, &on_screen);
    assert_eq!(
        [lanes.count(), text.lines().filter(is_arrow).count()],
        [seen.lanes.len(), seen.arrows.len()],
        "{name}:\n{text}"
    );
}

/// The same link in an embed that is too low for rows.
fn in_low_embed(link: &str) -> Tab {
    let device = Device {
        window_height: 360.0,
        canvas_size: (700.0, 220.0),
        ..Device::default()
    };
    let mut tab = Tab::open_in(Browser::on(device), &format!("?embed{link}"));
    tab.go_to_end();
    tab
}

fn assert_example_has_one_drawing(lab: &str, id: &str) {
    let name = format!("{lab}/{id}");
    let tab = Tab::at_end(lab, id);
    assert_one_drawing(&tab, &name);

    let on_screen = screen(&tab);
    assert_same(
        &tab,
        &on_screen,
        &rendered(&tab),
        &format!("{name} on the command line"),
    );
    let embed = in_low_embed(&format!("#lab={lab}&scenario={id}"));
    assert!(!embed.page.shows_rows());
    assert_eq!(
        Seen::of(&embed, &screen(&embed)),
        Seen::of(&tab, &on_screen),
        "{name} in an embed"
    );
}

#[test]
fn examples_have_one_drawing() {
    let specs = LABS.iter().map(|lab| lab.spec());
    let all = specs.flat_map(|spec| spec.scenarios.iter().map(|example| (spec.id, example.id)));
    check_each(sampled_cases(all), |(lab, id)| {
        assert_example_has_one_drawing(lab, id);
    });
}

#[test]
fn the_gallery_has_one_drawing() {
    for example in sampled_cases(lightcone_program::examples::ALL) {
        let lab = PROGRAMMABLE[0].spec().id;
        let mut tab = Tab::open(&format!("#lab={lab}/{}", example.id));
        tab.go_to_end();
        assert!(!tab.scene().arrows.is_empty(), "{}", tab.notice());
        assert_one_drawing(&tab, example.id);
    }
}

#[test]
fn clicked_runs_have_one_drawing_and_so_have_their_scripts() {
    check_each(labs_with_seeds(10), |&(lab, seed)| {
        let mut rng = Rng::new(seed);
        let mut tab = new_run(lab, None);
        for _ in 0..2 + seed % 4 {
            act(&mut tab, &mut rng);
            tab.go_to_end();
        }
        let script = tab.session().script_text();
        assert_one_drawing(&tab, &script);

        let reopened = written(&script);
        assert_one_drawing(&reopened, &script);
        assert_same(&reopened, &screen(&reopened), &rendered(&reopened), &script);
    });
}

#[test]
fn a_clicked_raft_run_keeps_its_election_and_its_answers() {
    let mut tab = written("lab raft-lock\nseed 5\nset servers=3");
    for request in ["client_A acquire a", "client_B acquire a"] {
        tab.perform(request);
        tab.go_to_end();
    }
    assert_one_drawing(&tab, "two requests");
    let figure = exported(&tab, &ExportOptions::figure());
    let words = Vec::from_iter(texts(&figure.scene).map(|(.., text)| text));
    for word in ["S1", "S2", "S3", "RequestVote", "queued"] {
        assert!(words.contains(&word), "{word}: {words:?}");
    }
}

#[test]
fn the_exported_clock_table_has_the_rows_of_its_pane() {
    let mut tab = written("P1 send P2 tea\nP2 send P3 milk\nP3 send P1 sugar\nP1 local");
    let first_step_ms = tab.session().view.story.steps()[0].at_us as f64 / 1000.0;
    pause_at_ms(&mut tab, first_step_ms);
    let session = tab.session();
    let mut views = exportable_views(&session, &[]).into_iter();
    let choice = ViewChoice {
        name: views.find(|view| view.title == "Clock table").unwrap(),
        moment: ViewMoment::Now,
    };
    let (scene, _) = lay_out_view(&session, &ExportOptions::figure(), &choice).unwrap();
    let words = Vec::from_iter(texts(&scene).map(|(.., text)| text));
    for name in ["a1", "b1", "b2", "c1", "c2", "a2", "a3"] {
        assert!(words.contains(&name), "{name}: {words:?}");
    }
}

#[test]
fn less_detail_is_offered_only_if_it_changes_the_drawing() {
    let offer = |id| Tab::at_end("raft-lock", id).session().less_detail();
    assert_eq!(
        ["leader-crash", "broken-figure-8"].map(offer),
        [Some(DetailLevel::Overview), None]
    );
}
