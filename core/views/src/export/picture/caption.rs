//! The text under a figure.

use crate::diagram::scene::{Anchor, Item, Point, Scene, Shape};
use crate::diagram::theme::Ink;
use crate::diagram::{Index, Preset, View, font, lay_out};
use lightcone_engine::Run;
use lightcone_trace::frame::Frame;

/// Font size, line height and vertical padding, in pixels.
const SIZE: f32 = 12.0;
const LINE: f32 = 16.0;
const ABOVE: f32 = 8.0;
const BELOW: f32 = 8.0;
/// Room on both sides.
const MARGIN: f32 = 10.0;
/// Room for a step's number.
const INDENT: f32 = 20.0;
/// The share of a slide that the diagram keeps, however long the caption is.
const SLIDE_SHARE: f32 = 0.5;

/// Lays out a view above its legend, its `caption` and the numbered sentences of its key events.
pub fn captioned(run: &Run, index: &Index, mut view: View, frame: &Frame, caption: &str) -> Scene {
    view.excerpt.numbered = true;
    let add_text = |scene: &mut Scene, view: &View| {
        add(scene, caption);
        for (i, event) in view.excerpt.events.iter().enumerate() {
            add_step(scene, i + 1, &event.step.says);
        }
    };
    // A slide has a fixed height and no room for a legend, which the speaker can explain.
    let is_slide = view.millimetres == Some(Preset::Slide.width_mm());
    if is_slide {
        let mut text = Scene { width: view.width, ..Scene::default() };
        add_text(&mut text, &view);
        view.height -= text.height.min(view.height * (1.0 - SLIDE_SHARE));
    }
    let mut scene = lay_out(run, index, &view, frame);
    if !is_slide {
        super::add_legend(&mut scene, run);
    }
    add_text(&mut scene, &view);
    scene
}

/// The caption of a run: lab, scenario title, seed and an optional link.
pub fn words(run: &Run, link: Option<&str>) -> String {
    let scenario = run.scenario();
    let lab = scenario.lab.spec().title;
    // The title alone would suggest the unmodified built-in scenario.
    let changed = if scenario.is_changed() { ", modified" } else { "" };
    let stop = if changed.is_empty() && scenario.title.ends_with(['.', '?', '!']) { "" } else { "." };
    let title = if scenario.title.is_empty() { String::new() } else { format!(" {}{changed}{stop}", scenario.title) };
    let link = link.map(|link| format!(" {link}")).unwrap_or_default();
    format!("{lab}.{title} Seed {}.{link}", scenario.seed)
}

/// The height that a caption adds, in pixels.
fn height(width: f32, text: &str) -> f32 {
    ABOVE + LINE * lines(width, text).len() as f32 + BELOW
}

/// Adds a caption below a picture, increasing its height.
pub fn add(scene: &mut Scene, text: &str) {
    write(scene, (MARGIN, scene.height + ABOVE), lines(scene.width, text));
    scene.height += height(scene.width, text);
}

/// Continues a caption with a numbered sentence.
fn add_step(scene: &mut Scene, number: usize, text: &str) {
    let (top, lines) = (scene.height - BELOW + 1.0, lines(scene.width - INDENT, text));
    scene.height += LINE * lines.len() as f32 + 1.0;
    scene.items.extend(badge((MARGIN + LINE / 2.0, top + LINE / 2.0), number).map(item));
    write(scene, (MARGIN + INDENT, top), lines);
}

/// A numbered disc.
fn badge(at: Point, number: usize) -> [(Shape, Ink); 2] {
    let (text, baseline) = (number.to_string(), (at.0, at.1 + SIZE / 3.0));
    let digits = Shape::Text {
        at: baseline,
        size: SIZE - 1.0,
        bold: true,
        anchor: Anchor::Middle,
        text,
        halo: false,
        along: None,
    };
    [(Shape::Disc { at, r: (LINE - 1.0) / 2.0 }, Ink::Text), (digits, Ink::Paper)]
}

fn write(scene: &mut Scene, (left, top): Point, lines: Vec<String>) {
    for (i, text) in lines.into_iter().enumerate() {
        let at = (left, top + LINE * i as f32 + SIZE);
        let shape = Shape::Text { at, size: SIZE, bold: false, anchor: Anchor::Start, text, halo: false, along: None };
        scene.items.push(item((shape, Ink::Text)));
    }
}

fn item((shape, ink): (Shape, Ink)) -> Item {
    Item { shape, ink, alpha: 1.0, clipped: false, part: None }
}

fn lines(width: f32, text: &str) -> Vec<String> {
    broken(text, SIZE, width - 2.0 * MARGIN)
}

/// Wraps a text to `room` pixels, splitting words that are too long.
pub(crate) fn broken(text: &str, size: f32, room: f32) -> Vec<String> {
    let fits = |line: &str| font::text_width(line, size, false) <= room;
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let last = lines.last_mut().expect("there is always one line");
        let longer = if last.is_empty() { word.to_string() } else { format!("{last} {word}") };
        if fits(&longer) {
            *last = longer;
            continue;
        }
        if !last.is_empty() {
            lines.push(String::new());
        }
        for c in word.chars() {
            let last = lines.last_mut().expect("there is always one line");
            if last.is_empty() || fits(&format!("{last}{c}")) {
                last.push(c);
            } else {
                lines.push(c.to_string());
            }
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caption_breaks_into_lines_that_fit_and_loses_nothing() {
        let text = "A lab whose title is long: and a scenario, too, with averyveryverylongwordinit, seed 42";
        for width in [90.0, 200.0, 4_000.0] {
            let lines = lines(width, text);
            assert!(lines.iter().all(|line| font::text_width(line, SIZE, false) <= width - 2.0 * MARGIN), "{lines:?}");
            assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
        }
        let mut scene = Scene { width: 200.0, height: 100.0, ..Scene::default() };
        add(&mut scene, text);
        assert_eq!(scene.height, 100.0 + height(200.0, text));
    }
}
