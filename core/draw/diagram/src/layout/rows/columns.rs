//! Divides the width among the lanes, the steps' numbers and their sentences.

use super::graph::room_for_chip;
use super::steps::TextStyle;
use super::{Style, TEXT_COLUMN_WIDTH_MIN};
use crate::layout::painter::Font;
use crate::layout::screen_rows::LaneHeading;
use crate::layout::view::DiagramView;
use crate::scene::Point;
use crate::select::drawing::{Drawing, Side};
use crate::select::lanes::Lanes;

/// The lanes' share of the width beside sentences: for up to four lanes, five, and more.
const LANE_SHARES: [f32; 3] = [0.55, 0.59, 0.62];
/// The same beside an author's sentences, which are few and short.
const AUTHORED_LANE_SHARE: f32 = 0.66;
/// The additional share of the width that the lanes get if events have clocks beside them.
const CLOCK_SHARE: f32 = 0.06;
pub(super) const NUMBER_RADIUS: f32 = 8.5;
/// The width of the column of the steps' numbers.
const NUMBER_COLUMN_PX: f32 = 2.0 * NUMBER_RADIUS + 8.0;
/// The width of the column of the steps' times, in a figure without sentences.
const TIME_COLUMN_PX: f32 = 56.0;
/// The largest distance between lanes. With more, arrows would be too flat to show their direction
/// in time.
const PITCH_MAX: f32 = 170.0;
/// The least distance between lanes that make room for wide clocks, and the room beside a clock.
const CLOCK_PITCH_MIN: f32 = 64.0;
const CLOCK_GAP: f32 = 14.0;
/// The least room outside an outer lane.
const MARGIN_MIN: f32 = 30.0;
/// The room beside a tag in the margin, for its padding and half of its band.
const TAG_SURROUNDINGS_PX: f32 = 16.0;
/// A wider tag in the margin has to take two lines.
const TAG_LINE_WIDTH_MAX: f32 = 56.0;
/// The bounds on the distance between the tracks of a lane.
const TRACK_SPACING_MIN: f32 = 19.0;
const TRACK_SPACING_MAX: f32 = 40.0;
const NAME_FONT: Font = Font::PLAIN.bold();
const NAME_ROW_PX: f32 = 15.0;
/// Names that would collide alternate between up to this many rows.
const NAME_ROWS_MAX: usize = 3;

/// A text above the lanes.
pub(super) struct Heading {
    /// The lane, if this is its name.
    pub(super) named_lane: Option<usize>,
    /// The middle of its baseline.
    pub(super) at: Point,
    pub(super) text: String,
    pub(super) font: Font,
}

pub(super) struct Columns {
    /// The position of each lane and track.
    pub(super) xs: Vec<f32>,
    /// The room from the last track of a lane to the next lane.
    pub(super) pitch: f32,
    /// Where the lanes' area ends, and the steps' numbers begin.
    pub(super) lanes_right: f32,
    pub(super) text_left: f32,
    /// `None` if the steps have no sentences.
    pub(super) text_width: Option<f32>,
    pub(super) text: TextStyle,
    pub(super) shows_times: bool,
    pub(super) headings: Vec<Heading>,
    /// The lower edge of the headings.
    pub(super) top: f32,
}

impl Columns {
    pub(super) fn new(
        drawing: &Drawing,
        view: &DiagramView,
        has_sentences: bool,
        style: Style,
    ) -> Columns {
        let has_steps = !view.selection.excerpt.events.is_empty();
        let shows_times = has_steps
            && !(style.is_dense && has_sentences)
            && view.width >= TEXT_COLUMN_WIDTH_MIN
            && !drawing.times().is_only_order();
        let has_sentences = has_sentences && has_steps;
        let lanes_right = if has_sentences {
            let for_clocks = if has_clocks(drawing) {
                CLOCK_SHARE
            } else {
                0.0
            };
            let share = if drawing.is_authored() {
                AUTHORED_LANE_SHARE
            } else {
                LANE_SHARES[drawing.lanes.count().clamp(4, 6) - 4]
            };
            view.width * (share + for_clocks - style.narrowing)
        } else if shows_times {
            view.width - NUMBER_COLUMN_PX - TIME_COLUMN_PX
        } else {
            view.width - NUMBER_COLUMN_PX
        };
        let text_left = lanes_right + NUMBER_COLUMN_PX;
        let mut columns = Columns {
            xs: Vec::new(),
            pitch: 0.0,
            lanes_right,
            text_left,
            text_width: has_sentences.then_some(view.width - text_left - 4.0),
            text: if style.is_dense {
                TextStyle::DENSE
            } else {
                TextStyle::PLAIN
            },
            shows_times,
            headings: Vec::new(),
            top: 0.0,
        };
        columns.space_lanes(drawing);
        columns.add_headings(&drawing.lanes);
        columns
    }

    fn space_lanes(&mut self, drawing: &Drawing) {
        let lanes = &drawing.lanes.all;
        let count = drawing.lanes.count();
        let Some(last) = lanes.len().checked_sub(1) else {
            return;
        };
        // A margin takes at most about what one lane would get.
        let mut margin_max = self.lanes_right / (count as f32 + 1.0);
        // A clock on an outer lane has no other place, so the lanes may move closer for it.
        let clocks = drawing.marks.iter().flat_map(|mark| &mark.clock);
        let widest_clock = clocks.map(|clock| clock.width()).fold(0.0, f32::max);
        let spare = self.lanes_right - CLOCK_PITCH_MIN * (count - 1) as f32;
        margin_max = margin_max.max((widest_clock + CLOCK_GAP).min(spare / 2.0));
        let left = margin(drawing, 0, margin_max);
        // Words, unlike clocks and chips, may reach into the column of the steps' numbers.
        let has_chips = drawing.marks.iter().any(|mark| mark.chip.is_some());
        let right_share = if has_clocks(drawing) || has_chips {
            1.0
        } else {
            0.8
        };
        let right = margin(drawing, last, right_share * margin_max);
        let room = self.lanes_right - left - right;

        let tracks = lanes.iter().flat_map(|lane| &lane.track);
        let widest = tracks.fold(0.0, |widest: f32, track| {
            widest.max(Font::SMALL.width(&track.label) + LaneHeading::GAP_PX)
        });
        // A tag that covered the next track too could belong to either.
        let later_tracks = (1..lanes.len()).filter(|&lane| lanes[lane].is_continuation);
        let states = later_tracks
            .flat_map(|lane| [lane - 1, lane])
            .flat_map(|lane| drawing.states(lane));
        let reaches =
            states.map(|state| (Font::SMALL.bold().width(&state.word) + TAG_SURROUNDINGS_PX) / 2.0);
        let track_spacing = reaches
            .fold(widest, f32::max)
            .clamp(TRACK_SPACING_MIN, TRACK_SPACING_MAX)
            .min(room / (lanes.len() + count / 2) as f32);
        let tracks_px = track_spacing * (lanes.len() - count) as f32;
        let gaps = (count - 1) as f32;
        self.pitch = ((room - tracks_px) / gaps.max(1.0)).min(PITCH_MAX);

        let mut x = left + (room - tracks_px - gaps * self.pitch) / 2.0;
        for (position, lane) in lanes.iter().enumerate() {
            if lane.is_continuation {
                x += track_spacing;
            } else if position > 0 {
                x += self.pitch;
            }
            self.xs.push(x);
        }
    }

    fn add_headings(&mut self, lanes: &Lanes) {
        let mut names = Vec::new();
        // Each with whether it is a role.
        let mut subtitles = Vec::new();
        for (position, lane) in lanes.all.iter().enumerate() {
            let x = self.xs[position];
            let last = lanes.tracks_from(position).end - 1;
            let track_label = lane.track.as_ref().map_or("", |track| &track.label);
            if !track_label.is_empty() {
                subtitles.push(((None, x, track_label), false));
            } else if !lane.is_continuation && last == position && !lane.subtitle.is_empty() {
                subtitles.push(((None, x, lane.subtitle.as_str()), true));
            }
            if !lane.is_continuation {
                let middle = f32::midpoint(x, self.xs[last]);
                names.push((Some(position), middle, lane.name.as_str()));
            }
        }
        self.add_heading_rows(&names, NAME_FONT);

        // Tracks need their labels. Roles are optional, so write them only if all fit in one row.
        let mut titles = Vec::from_iter(subtitles.iter().map(|(title, _)| *title));
        if rows_needed(&titles, Font::MUTED) > 1 {
            let labels = subtitles.iter().filter(|(_, is_role)| !is_role);
            titles = labels.map(|(title, _)| *title).collect();
        }
        self.add_heading_rows(&titles, Font::MUTED);
        self.top += 6.0;
    }

    fn add_heading_rows(&mut self, texts: &[Title<'_>], font: Font) {
        if texts.is_empty() {
            return;
        }
        let rows = rows_needed(texts, font);
        let x_of = |position: usize| texts.get(position).map(|(_, x, _)| *x);
        for (position, &(named_lane, x, text)) in texts.iter().enumerate() {
            let mut room = 2.0 * x.min(self.lanes_right + 20.0 - x);
            if rows == NAME_ROWS_MAX {
                let neighbours = [position.wrapping_sub(rows), position + rows].map(x_of);
                let distances = neighbours.into_iter().flatten().map(|at| (at - x).abs());
                room = room.min(distances.fold(f32::MAX, f32::min) - LaneHeading::GAP_PX);
            }
            let text = font.abbreviate(text, room);
            let baseline = self.top + NAME_ROW_PX * (position % rows + 1) as f32;
            self.headings.push(Heading {
                named_lane,
                at: (x, baseline),
                text,
                font: font.centred(),
            });
        }
        self.top += NAME_ROW_PX * rows as f32;
    }

    /// The distance from a lane to the edge of its side of a partition, and to the end of an arrow
    /// that does not arrive.
    pub(super) fn side_padding(&self) -> f32 {
        (0.42 * self.pitch).min(32.0)
    }

    /// The left and the right edge of the box around a side of a partition.
    pub(super) fn edges_of(&self, side: &Side) -> [f32; 2] {
        [
            (self.xs[side.lanes.start] - self.side_padding()).max(1.0),
            (self.xs[side.lanes.end - 1] + self.side_padding()).min(self.lanes_right),
        ]
    }

    /// The number of lanes under a stretch of the width.
    pub(super) fn lanes_under(&self, left: f32, right: f32) -> usize {
        let first = self.xs.partition_point(|x| *x < left);
        self.xs
            .partition_point(|x| *x <= right)
            .saturating_sub(first)
    }
}

fn has_clocks(drawing: &Drawing) -> bool {
    drawing.marks.iter().any(|mark| mark.clock.is_some())
}

/// A heading before it has a row: the lane if the text is its name, the x of the text's middle, and
/// the text.
type Title<'a> = (Option<usize>, f32, &'a str);

/// The fewest rows between which texts must alternate so that none collide.
fn rows_needed(texts: &[Title<'_>], font: Font) -> usize {
    let fits = |rows: &usize| {
        let mut pairs = texts.iter().zip(texts.iter().skip(*rows));
        pairs.all(|((_, left_x, left), (_, right_x, right))| {
            (font.width(left) + font.width(right)) / 2.0 + LaneHeading::GAP_PX <= right_x - left_x
        })
    };
    (1..NAME_ROWS_MAX).find(fits).unwrap_or(NAME_ROWS_MAX)
}

/// The room outside an outer lane, for its name, tags, clocks and chips.
fn margin(drawing: &Drawing, lane: usize, margin_max: f32) -> f32 {
    let outer = &drawing.lanes.all[lane];
    let mut wanted = MARGIN_MIN;
    for state in drawing
        .states(lane)
        .iter()
        .filter(|state| !state.word.is_empty())
    {
        wanted = wanted.max(room_for_tag(&state.word));
    }
    for mark in drawing.marks.iter().filter(|mark| mark.lane == lane) {
        let clock = mark.clock.as_ref().map_or(0.0, |clock| clock.width());
        let note = mark.note.as_ref().map_or(0.0, |n| Font::SMALL.width(n));
        let chip = mark
            .chip
            .as_deref()
            .map_or(0.0, |text| room_for_chip(drawing, text));
        wanted = wanted.max(clock.max(note) + CLOCK_GAP).max(chip + 1.0);
    }
    let name = (NAME_FONT.width(&outer.name) / 2.0 + 3.0).min(1.5 * margin_max);
    wanted.min(margin_max).max(name)
}

/// A tag can break between words, but each word must fit.
fn room_for_tag(text: &str) -> f32 {
    let font = Font::SMALL.bold();
    let line = font.width(text).min(TAG_LINE_WIDTH_MAX);
    let words = text.split(' ').map(|word| font.width(word));
    words.fold(line, f32::max) + TAG_SURROUNDINGS_PX
}
