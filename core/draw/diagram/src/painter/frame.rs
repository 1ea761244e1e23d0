//! What surrounds the lanes of a log or a history: their names and the ruler.

use super::{NAME_FONT, Painter, TextStyle, truncate_to_width};
use crate::font::text_width;
use crate::scene::{NameHitbox, Rect, Shape, TextAnchor};
use crate::theme::ColourRole;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;

/// The widest name, in pixels and as a share of the picture.
const NAME_MAX: (f32, f32) = (200.0, 0.27);
/// The room before a name and after it.
const MARGIN: f32 = 6.0;
const GAP: f32 = 14.0;
const TICK_BASELINE: f32 = 15.0;

/// The names of all lanes, shortened to fit a picture.
pub(crate) struct NameColumn {
    /// Each name, and whether it is shortened.
    names: Vec<(String, bool)>,
    pub(crate) width: f32,
}

impl NameColumn {
    pub(crate) fn new(names: &[&str], picture_width: f32) -> NameColumn {
        let short = shorten_names(names, NAME_FONT, NAME_MAX.0.min(picture_width * NAME_MAX.1));
        let widest = short
            .values()
            .map(|name| text_width(name, NAME_FONT, true))
            .fold(0.0, f32::max);
        let names = names
            .iter()
            .map(|name| (short[name].clone(), short[name] != *name))
            .collect();
        NameColumn {
            names,
            width: MARGIN + widest + GAP,
        }
    }
}

/// Shortens bold names so that different ones stay different.
fn shorten_names<'a>(names: &[&'a str], size: f32, available_px: f32) -> BTreeMap<&'a str, String> {
    let cut = |text: &str, px: f32| truncate_to_width(text, size, true, px);
    let mut short: BTreeMap<&str, String> = names
        .iter()
        .map(|name| (*name, cut(name, available_px)))
        .collect();
    // Drop the words that they share, and then the letters.
    for keeps_words in [true, true, false] {
        for group in collisions(&short) {
            let (first, last) = (group[0], group[group.len() - 1]);
            let shared = first
                .chars()
                .zip(last.chars())
                .take_while(|(a, b)| a == b)
                .map(|(c, _)| c.len_utf8())
                .sum();
            let start = first[..shared]
                .trim_end_matches(|c: char| keeps_words && c.is_alphanumeric())
                .len();
            for name in group
                .into_iter()
                .filter(|name| (1..name.len()).contains(&start))
            {
                short.insert(name, cut(&format!("…{}", &name[start..]), available_px));
            }
        }
    }
    for (name, number) in collisions(&short).concat().into_iter().zip(1..) {
        let suffix = format!(" #{number}");
        short.insert(
            name,
            cut(name, available_px - text_width(&suffix, size, true)) + &suffix,
        );
    }
    short
}

/// The sorted groups of names that have the same short form.
fn collisions<'a>(short: &BTreeMap<&'a str, String>) -> Vec<Vec<&'a str>> {
    let mut groups: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    short
        .iter()
        .for_each(|(name, short)| groups.entry(short).or_default().push(name));
    groups
        .into_values()
        .filter(|group| group.len() > 1)
        .collect()
}

impl Painter {
    pub(crate) fn draw_name(&mut self, column: &NameColumn, lane: usize, y: f32) {
        let (name, shortened) = column.names[lane].clone();
        self.write_at_left(y, name, TextStyle::bold(NAME_FONT, ColourRole::Text));
        let rect = Rect {
            x: 0.0,
            y: y - 12.0,
            w: column.width - 4.0,
            h: 24.0,
        };
        self.scene.names.push(NameHitbox {
            node: lane as NodeId,
            rect,
            shortened,
            toggles_group: false,
        });
    }

    /// Writes a text that does not scroll, in line with the names.
    pub(crate) fn write_at_left(&mut self, y: f32, text: String, style: TextStyle) {
        self.add_unclipped(
            style.shape((MARGIN, y + style.size * 0.35), TextAnchor::Start, text),
            style.ink,
            1.0,
        );
    }

    pub(crate) fn write_in_ruler(&mut self, x: f32, text: String) {
        self.add_unclipped(
            TextStyle::MUTED.shape((x, TICK_BASELINE), TextAnchor::Middle, text),
            ColourRole::Muted,
            1.0,
        );
    }

    /// Draws a labelled grid line.
    pub(crate) fn draw_tick(&mut self, x: f32, label: String) {
        let Rect { y, h, .. } = self.placer.bounds;
        let line = Shape::Line {
            from: (x, y),
            to: (x, y + h - 8.0),
            width: 1.0,
            dash: None,
        };
        self.add_unclipped(line, ColourRole::Grid, 1.0);
        self.write_in_ruler(x, label);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    #[test]
    fn a_shortened_name_keeps_the_word_that_differs() {
        let names = [
            "coursework-lockservice-node1-1",
            "coursework-lockservice-node2-1",
            "db",
        ];
        assert_eq!(
            Vec::from_iter(shorten_names(&names, 14.0, 120.0).into_values()),
            ["…node1-1", "…node2-1", "db"]
        );
    }

    proptest! {
        #[test]
        fn shortened_names_fit_and_stay_distinct(
            names in prop::collection::btree_set("(aaaaaaaaaaaa|é|b|-){1,6}", 1..12),
            px in 50.0..200.0_f32,
        ) {
            let short = shorten_names(&Vec::from_iter(names.iter().map(String::as_str)), 14.0, px);
            prop_assert_eq!(BTreeSet::from_iter(short.values()).len(), names.len());
            prop_assert!(short.values().all(|name| text_width(name, 14.0, true) <= px));
        }
    }
}
