//! The figures of two runs as one figure, each below its run's name.

use crate::drawing::{Drawing, Font};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Rect, Scene};

const MARGIN: f32 = 6.0;
const NAME_FONT: Font = Font::NAME.sized(16.0);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    OneBelowAnother,
    SideBySide,
}

/// Puts each figure below its name. The figures have one scale.
pub fn combine(figures: &[(String, Scene)], order: Order) -> Scene {
    let widest = figures.iter().map(|(_, scene)| scene);
    let Some(widest) = widest.max_by(|a, b| a.width.total_cmp(&b.width)) else {
        return Scene::default();
    };

    let mut page = Drawing::new(widest.width, 0.0);
    let mut clips = Vec::new();
    for (index, (name, scene)) in figures.iter().enumerate() {
        let (x, y) = match order {
            Order::OneBelowAnother => (0.0, page.height),
            Order::SideBySide => (index as f32 * widest.width, 0.0),
        };
        let mut heading = Drawing::new(widest.width - 2.0 * MARGIN, 0.0);
        heading.append_paragraph(name, NAME_FONT);
        let top = y + 2.0 * MARGIN + heading.height;
        page.place(heading, (x + MARGIN, y + 2.0 * MARGIN));

        let mut figure = Drawing::new(widest.width, scene.height);
        figure.items.clone_from(&scene.items);
        page.place(figure, (x, top));
        clips.extend(scene.clip.map(|clip| Rect {
            x: clip.x + x,
            ..clip
        }));
    }
    // Without a rule, the numbers at the edge of one figure would seem to belong to the next.
    if order == Order::SideBySide {
        for index in 1..figures.len() {
            let x = index as f32 * widest.width;
            page.line(
                (x, MARGIN),
                (x, page.height - MARGIN),
                1.0,
                ColourRole::Lane,
            );
        }
    }
    // The events and arrows that the shapes belonged to are those of different runs.
    for item in &mut page.items {
        item.part = None;
    }

    // A scene has one clip, and the figures need only its sides.
    let left = clips.iter().map(|clip| clip.x).reduce(f32::min);
    let right = clips.iter().map(|clip| clip.x + clip.w).reduce(f32::max);
    let clip = left.zip(right).map(|(left, right)| Rect {
        x: left,
        y: 0.0,
        w: right - left,
        h: page.height,
    });
    let millimetres = widest
        .millimetres
        .map(|width_mm| width_mm * page.width / widest.width);
    Scene {
        clip,
        ..page.into_scene(millimetres)
    }
}
