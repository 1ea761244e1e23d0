//! The text under a figure.

use crate::diagram::font;
use crate::diagram::scene::{Anchor, Item, Scene, Shape};
use crate::diagram::theme::Ink;
use lightcone_engine::Run;

/// Font size, line height and vertical padding, in pixels.
const SIZE: f32 = 12.0;
const LINE: f32 = 16.0;
const ABOVE: f32 = 8.0;
const BELOW: f32 = 8.0;
/// Room on both sides.
const MARGIN: f32 = 10.0;

/// The caption of a run: lab, scenario title, seed and an optional link.
pub fn words(run: &Run, link: Option<&str>) -> String {
    let scenario = run.scenario();
    let lab = scenario.lab.spec().title;
    // The title alone would suggest the unmodified built-in scenario.
    let changed = if scenario.is_changed() { ", modified" } else { "" };
    let title = if scenario.title.is_empty() { String::new() } else { format!(" {}{changed}.", scenario.title) };
    let link = link.map(|link| format!(" {link}")).unwrap_or_default();
    format!("{lab}.{title} Seed {}.{link}", scenario.seed)
}

/// The height that a caption adds, in pixels.
pub fn height(width: f32, text: &str) -> f32 {
    ABOVE + LINE * lines(width, text).len() as f32 + BELOW
}

/// Adds a caption below a picture, increasing its height.
pub fn add(scene: &mut Scene, text: &str) {
    let top = scene.height + ABOVE;
    for (i, text) in lines(scene.width, text).into_iter().enumerate() {
        let at = (MARGIN, top + LINE * i as f32 + SIZE);
        let shape = Shape::Text { at, size: SIZE, bold: false, anchor: Anchor::Start, text, halo: false, along: None };
        scene.items.push(Item { shape, ink: Ink::Text, alpha: 1.0, clipped: false, part: None });
    }
    scene.height += height(scene.width, text);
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
