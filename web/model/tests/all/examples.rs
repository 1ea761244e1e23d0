//! Every listed example is fit for a screenshot on a laptop.

use crate::browser::{Browser, Device};
use crate::tab::Tab;
use expect_test::expect_file;
use lightcone_core::labs::LABS;
use lightcone_core::spec::{BuiltinScenario, LabSpec};
use lightcone_diagram::Defects;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_test_support::LAPTOP_DIAGRAM_SIZES;

/// The size of the diagram in a window of 390×844.
const PHONE_DIAGRAM_SIZE: (f64, f64) = (382.0, 300.0);
/// The size of the rows' scrolling area in a window of 1366×650, above a legend of two lines.
const LAPTOP_ROWS_SIZE: (f32, f32) = (634.0, 400.0);

fn listed() -> impl Iterator<Item = (&'static LabSpec, &'static BuiltinScenario)> {
    LABS.iter().flat_map(|lab| {
        let spec = lab.spec();
        let ids = spec.screen.topics.iter().flat_map(|topic| topic.scenarios);
        ids.map(move |id| (spec, spec.scenario(id).expect(id)))
    })
}

fn at_end(spec: &LabSpec, id: &str, size: (f32, f32)) -> Tab {
    let laptop = Device {
        window_width: 1366.0,
        window_height: 650.0,
        canvas_size: (size.0.into(), size.1.into()),
        ..Device::DESKTOP
    };
    at_end_on(laptop, spec.id, id)
}

fn at_end_on(device: Device, lab: &str, id: &str) -> Tab {
    let mut tab = Tab::open_in(Browser::on(device), &format!("#lab={lab}&scenario={id}"));
    tab.go_to_end();
    tab.next_frame(16.0);
    tab.wait_ms(1000.0);
    tab
}

fn faults_of_row(scene: &Scene) -> Vec<String> {
    let mut faults = Vec::new();
    let plot = scene.plot.unwrap();
    let is_inside = |x: f32| (plot.x..=plot.x + plot.w).contains(&x);
    let mut arrows = scene.arrows.iter();
    if !arrows.all(|arrow| is_inside(arrow.from.0) && is_inside(arrow.to.0)) {
        faults.push("it scrolls".into());
    }
    if scene.arrows.iter().any(|arrow| arrow.in_flight) {
        faults.push("it ends with a message in transit".into());
    }
    faults
}

fn faults_of(spec: &LabSpec, builtin: &BuiltinScenario) -> Vec<String> {
    let mut tab = at_end(spec, builtin.id, LAPTOP_DIAGRAM_SIZES[0]);
    if tab.page.shows_rows() {
        tab = at_end(spec, builtin.id, LAPTOP_ROWS_SIZE);
    }
    let session = tab.session();
    let (scene, mut faults) = match session.rows() {
        Some(rows) => {
            let height = rows.range().end - rows.range().start;
            // This bug needs three elections, and only two fit.
            let screens = if builtin.id == "old-reply" { 1.8 } else { 1.0 };
            let scrolls = (height > screens * LAPTOP_ROWS_SIZE.1)
                .then(|| format!("its rows take {height} px"));
            (rows.scene().clone(), Vec::from_iter(scrolls))
        }
        None => (tab.scene().clone(), faults_of_row(&tab.scene())),
    };

    let defects = Defects::of(&scene, &[]);
    if defects.total() > 0 {
        faults.push(format!("{defects:?}"));
    }
    let written: Vec<serde_json::Value> =
        serde_json::from_str(builtin.steps_json().unwrap()).unwrap();
    let told = session.view.story.steps().len();
    if told != written.len() {
        faults.push(format!(
            "{told} steps are told, but {} are written",
            written.len()
        ));
    }
    let panes = tab.page.shown_views();
    let is_shown = |id: &&str| {
        let wanted = tab.session().document.view_with_id(id);
        panes.iter().any(|(_, view)| *view == wanted)
    };
    if panes.len() != 2 || !builtin.lesson.iter().all(is_shown) {
        faults.push(format!("its panes are {panes:?}"));
    }
    faults
}

#[test]
fn no_listed_example_has_a_defect_on_a_laptop() {
    let mut faults = Vec::new();
    for (spec, builtin) in listed() {
        assert!(builtin.is_lesson(), "{}/{}", spec.id, builtin.id);
        let own = faults_of(spec, builtin).into_iter();
        faults.extend(own.map(|fault| format!("{}/{}: {fault}", spec.id, builtin.id)));
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

#[test]
fn a_lesson_plays_through_its_violation_to_the_end() {
    let mut tab = Tab::open("#lab=total-order&scenario=no-acks");
    tab.wait_until_paused();
    assert!(tab.session().run().is_violated() && tab.session().is_at_end());

    let mut tab = Tab::open("#lab=total-order&scenario=broken-no-acks");
    tab.wait_until_paused();
    assert_eq!(tab.session().run().now_us(), 12_000);
}

/// `cargo xtask generate` redraws them, so that a review shows what a change of a rule has altered.
#[test]
fn the_pictures_of_the_introductions_are_current() {
    for spec in LABS.iter().map(|lab| lab.spec()) {
        let id = spec.introduction().unwrap().id;
        let [laptop, larger] = LAPTOP_DIAGRAM_SIZES.map(|size| at_end(spec, id, size));
        assert!(!laptop.page.shows_rows(), "{}", spec.id);
        assert_eq!(Defects::of(&larger.scene(), &[]).total(), 0, "{}", spec.id);

        let picture = svg::write_plain(&laptop.scene(), Theme::Light, spec.title);
        expect_file![format!("../golden/{}.svg", spec.id)].assert_eq(&picture);
    }
}

/// The manual shows this run on a phone.
#[test]
fn the_pictures_on_a_phone_are_current() {
    let phone = Device {
        canvas_size: PHONE_DIAGRAM_SIZE,
        ..Device::PHONE
    };
    let tab = at_end_on(phone, "total-order", "intro");
    assert_eq!(Defects::of(&tab.scene(), &[]).total(), 0);

    let picture = svg::write_plain(&tab.scene(), Theme::Light, "Totally ordered multicast");
    expect_file!["../golden/total-order-phone.svg"].assert_eq(&picture);
}
