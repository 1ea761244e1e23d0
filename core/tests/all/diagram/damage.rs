//! A canvas is painted again only where the next scene differs.

use lightcone_diagram::Repaint;
use lightcone_diagram::scene::geometry::Orientation;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{EventHitbox, Rect, Scene, SceneItem, Shape};

fn discs(xs: &[f32]) -> Scene {
    let disc = |x: &f32| SceneItem {
        shape: Shape::Disc {
            at: (*x, 50.0),
            r: 2.0,
        },
        ink: ColourRole::Paper,
        alpha: 1.0,
        clipped: false,
        part: None,
    };
    Scene {
        width: 200.0,
        height: 100.0,
        items: xs.iter().map(disc).collect(),
        ..Scene::default()
    }
}

#[test]
fn the_damage_covers_added_removed_and_reordered_items() {
    let span = |xs: &[f32]| {
        discs(xs)
            .damage_since(&discs(&[10.0, 50.0, 90.0]))
            .map(|r| (r.x, r.x + r.w))
    };
    assert_eq!(span(&[10.0, 50.0, 90.0]), None);
    assert_eq!(span(&[10.0, 30.0, 50.0, 90.0]), Some((25.0, 35.0)));
    assert_eq!(span(&[10.0, 90.0]), Some((45.0, 55.0)));
    assert_eq!(span(&[10.0, 50.0]), Some((85.0, 95.0)));
    assert_eq!(span(&[10.0, 60.0, 90.0]), Some((45.0, 65.0)));
    assert_eq!(span(&[50.0, 10.0, 90.0]), Some((5.0, 15.0)));
}

#[test]
fn another_size_damages_everything() {
    let wider = Scene {
        width: 300.0,
        ..discs(&[10.0])
    };
    assert_eq!(
        wider.damage_since(&discs(&[10.0])),
        Some(Rect {
            x: 0.0,
            y: 0.0,
            w: 300.0,
            h: 100.0
        })
    );
}

/// A band from the left edge to `now`, and an event at `event`.
fn live(event: f32, now: f32) -> Scene {
    let band = Rect {
        x: 20.0,
        y: 40.0,
        w: now - 20.0,
        h: 20.0,
    };
    let mut scene = discs(&[event]);
    scene
        .items
        .insert(0, SceneItem::new(Shape::Fill(band), ColourRole::Accent));
    for item in &mut scene.items {
        item.clipped = true;
    }
    scene.clip = Some(Rect {
        x: 20.0,
        y: 0.0,
        w: 160.0,
        h: 100.0,
    });
    scene.events = vec![EventHitbox {
        id: 7,
        at: (event, 50.0),
        folded: false,
    }];
    scene
}

fn repaint(next: &Scene, scale: f32) -> (Option<f32>, Vec<(f32, f32)>) {
    let repaint = Repaint::between(&live(100.0, 140.0), next, scale);
    let spans = repaint.areas.iter().map(|area| (area.x, area.x + area.w));
    (
        repaint.scroll.map(|scroll| scroll.distance_px),
        spans.collect(),
    )
}

#[test]
fn a_growing_band_is_painted_only_at_its_end() {
    assert_eq!(repaint(&live(100.0, 140.0), 1.0), (None, vec![]));
    assert_eq!(
        repaint(&live(100.0, 150.0), 1.0),
        (None, vec![(136.0, 160.0)])
    );
}

#[test]
fn a_scrolling_picture_keeps_its_middle() {
    let ends = vec![(8.0, 24.0), (128.0, 144.0), (176.0, 184.0)];
    assert_eq!(repaint(&live(98.0, 140.0), 1.0), (Some(-2.0), ends));
}

#[test]
fn only_whole_pixels_of_the_device_are_moved() {
    assert_eq!(
        repaint(&live(99.0, 140.0), 1.5),
        (None, vec![(88.0, 112.0)])
    );
    assert_eq!(repaint(&live(99.5, 140.0), 2.0).0, Some(-0.5));
}

#[test]
fn rows_are_painted_only_where_the_veil_has_moved() {
    let rows = |cursor: f32| {
        let veil = Rect {
            x: 0.0,
            y: cursor,
            w: 200.0,
            h: 100.0 - cursor,
        };
        let mut scene = discs(&[10.0, 190.0]);
        scene.orientation = Orientation::Down;
        let veil = SceneItem::new(Shape::Fill(veil), ColourRole::Paper);
        scene.items.push(veil);
        scene
    };
    let strip = Rect {
        x: 0.0,
        y: 16.0,
        w: 200.0,
        h: 16.0,
    };
    assert_eq!(
        Repaint::between(&rows(20.0), &rows(22.0), 1.0).areas,
        [strip]
    );
}
