//! The names of the lanes.

use super::{Font, Painter, Size};
use crate::scene::{NameHitbox, Rect};
use lightcone_trace::NodeId;
use std::collections::BTreeMap;

/// The widest name, in pixels and as a share of the picture.
const NAME_PX_MAX: f32 = 200.0;
const NAME_SHARE_MAX: f32 = 0.27;
/// The room before a name and after it.
pub(crate) const NAME_MARGIN: f32 = 6.0;
pub(crate) const NAME_GAP: f32 = 14.0;
/// The height of the row of names when time runs downwards.
pub(crate) const NAME_ROW_HEIGHT: f32 = 44.0;

/// The names of all lanes, shortened to fit a picture.
pub struct NameColumn {
    names: Vec<FittedName>,
    pub width: f32,
}

struct FittedName {
    text: String,
    is_shortened: bool,
}

impl NameColumn {
    pub fn new(names: &[&str], picture_width: f32) -> NameColumn {
        let short = shorten_names(names, NAME_PX_MAX.min(picture_width * NAME_SHARE_MAX));
        let widest = short
            .values()
            .map(|name| Font::NAME.width(name))
            .fold(0.0, f32::max);
        let names = names
            .iter()
            .map(|name| FittedName {
                text: short[name].clone(),
                is_shortened: short[name] != *name,
            })
            .collect();
        NameColumn {
            names,
            width: NAME_MARGIN + widest + NAME_GAP,
        }
    }
}

/// Shortens bold names so that different ones stay different.
pub fn shorten_names<'a>(names: &[&'a str], available_px: f32) -> BTreeMap<&'a str, String> {
    let cut = |text: &str, px: f32| Font::NAME.truncate(text, px);
    let mut short: BTreeMap<&str, String> = names
        .iter()
        .map(|name| (*name, cut(name, available_px)))
        .collect();

    // Where short names collide, drop the words that they start with, so that "lock-node1" becomes
    // "…node1". The last pass also drops the shared letters of a word.
    for keeps_words in [true, true, false] {
        for group in collisions(&short) {
            // The group is sorted, so all its names share the prefix of the first and the last.
            let first = group[0];
            let last = group[group.len() - 1];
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

    // Number the names that still collide.
    for (name, number) in collisions(&short).concat().into_iter().zip(1..) {
        let suffix = format!(" #{number}");
        short.insert(
            name,
            cut(name, available_px - Font::NAME.width(&suffix)) + &suffix,
        );
    }
    short
}

/// The sorted groups of names that have the same short form.
fn collisions<'a>(short: &BTreeMap<&'a str, String>) -> Vec<Vec<&'a str>> {
    let mut groups: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (name, short_name) in short {
        groups.entry(short_name).or_default().push(name);
    }
    groups
        .into_values()
        .filter(|group| group.len() > 1)
        .collect()
}

impl Painter {
    /// Draws a lane up to `end_x`, with its name from a column.
    pub fn draw_named_lane(&mut self, column: &NameColumn, lane: usize, y: f32, end_x: f32) {
        self.draw_lane(y, self.plot.x, end_x, 1.0);
        let name = &column.names[lane];
        self.write_name(y, 0.0, name.text.clone(), Font::NAME);
        self.scene.names.push(NameHitbox {
            node: lane as NodeId,
            rect: self.name_area(y, 24.0),
            shortened: name.is_shortened,
            toggles_group: false,
        });
    }

    /// Writes one line of a lane's name, `offset` pixels lower than a single line would stand.
    pub(crate) fn write_name(&mut self, y: f32, offset: f32, text: String, style: Font) {
        let Size { w, h } = self.text_size(&text, style);
        if self.is_vertical() {
            let x = NAME_ROW_HEIGHT / 2.0 - 4.0 + offset;
            self.write_unclipped(Rect::around((x, y), w, h), text, style);
        } else {
            let rect = Rect {
                x: NAME_MARGIN,
                y: y + offset - h / 2.0,
                w,
                h,
            };
            self.add_unclipped(
                self.text_shape(rect, Some(0.0), text, style),
                style.ink,
                1.0,
            );
        }
    }

    /// Where a click hits the name of a lane.
    pub(crate) fn name_area(&self, y: f32, breadth: f32) -> Rect {
        Rect {
            x: 0.0,
            y: y - breadth / 2.0,
            w: self.plot.x - 4.0,
            h: breadth,
        }
    }
}
