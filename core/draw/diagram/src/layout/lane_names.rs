//! The names of the lanes, with their roles.

use super::{RowLayout, THIN_LANE_SPACING};
use crate::font::text_width;
use crate::label_placer::Size;
use crate::lanes::{Lane, Lanes};
use crate::painter::{NAME_FONT, SMALL_FONT, TextStyle, truncate_to_width};
use crate::scene::{NameHitbox, Rect, Shape};
use crate::theme::ColourRole;
use crate::{DiagramView, Orientation};

/// The height of the row of names when time runs downwards.
const ROW_HEIGHT: f32 = 44.0;
/// The widest column of names, in pixels and as a share of the picture.
const COLUMN_MAX: (f32, f32) = (190.0, 0.34);
/// The room before a name, after it, and for the chevron that opens or closes a group.
const MARGIN: f32 = 6.0;
const GAP: f32 = 14.0;
const CHEVRON_PX: f32 = 12.0;
const SUBJECT_PX_MAX: f32 = 60.0;
/// Lanes need this distance to have a second line under their names.
const SUBTITLE_SPACING_MIN: f32 = 34.0;

fn has_chevron(lane: &Lane, view: &DiagramView) -> bool {
    (lane.is_group || lane.leads_open_group)
        && view.now_us.is_some()
        && view.orientation == Orientation::Right
}

fn subjects_extent(lanes: &Lanes) -> f32 {
    let labels = lanes
        .all
        .iter()
        .filter_map(|lane| lane.track.as_ref())
        .filter(|row| !row.label.is_empty());
    labels
        .map(|row| text_width(&row.label, SMALL_FONT, false).min(SUBJECT_PX_MAX) + MARGIN)
        .fold(0.0, f32::max)
}

/// Room for the names before the start of the axis.
pub(super) fn names_extent(lanes: &Lanes, view: &DiagramView) -> f32 {
    if view.orientation == Orientation::Down {
        return ROW_HEIGHT;
    }
    let width = |lane: &Lane| {
        let chevron = if has_chevron(lane, view) {
            CHEVRON_PX
        } else {
            0.0
        };
        (text_width(&lane.name, NAME_FONT, true) + chevron).max(text_width(
            &lane.subtitle,
            SMALL_FONT,
            false,
        ))
    };
    (lanes.all.iter().map(width).fold(0.0, f32::max) + subjects_extent(lanes) + MARGIN + GAP)
        .min(view.width * COLUMN_MAX.1)
        .min(COLUMN_MAX.0)
}

impl RowLayout<'_> {
    pub(super) fn draw_lane_names(&mut self) {
        for (i, lane) in self.content.lanes.all.clone().iter().enumerate() {
            if !lane.is_continuation {
                self.draw_lane_name(i, lane);
            }
            if let Some(row) = lane.track.as_ref().filter(|row| !row.label.is_empty()) {
                self.draw_subject(i, &row.label);
            }
        }
        // Users of the scene find a name by its process.
        self.painter
            .scene
            .names
            .sort_unstable_by_key(|name| name.node);
    }

    fn draw_subject(&mut self, lane: usize, subject: &str) {
        let across = self
            .painter
            .track_spacing
            .filter(|_| self.painter.is_vertical());
        let text = truncate_to_width(subject, SMALL_FONT, false, across.unwrap_or(SUBJECT_PX_MAX));
        let Size { w, h } = self.painter.text_size(&text, TextStyle::MUTED);
        let gap = if self.painter.is_vertical() {
            1.0
        } else {
            MARGIN
        };
        let rect = Rect {
            x: self.plot.x - gap - w,
            y: self.lane_y(lane) - h / 2.0,
            w,
            h,
        };
        self.painter.add_unclipped(
            self.painter.text_shape(rect, None, text, TextStyle::MUTED),
            ColourRole::Muted,
            1.0,
        );
    }

    fn draw_lane_name(&mut self, number: usize, lane: &Lane) {
        let (y, tracks) = (
            self.painter.scene.lanes[usize::from(lane.node)],
            self.content.lanes.tracks_from(number),
        );
        let (is_vertical, spacing) = (self.painter.is_vertical(), self.painter.lane_spacing);
        let breadth = if lane.is_thin {
            THIN_LANE_SPACING[usize::from(is_vertical)].min(spacing)
        } else {
            spacing
        };
        // With very many lanes, small names are better than names on top of each other.
        let size = if lane.is_thin { SMALL_FONT } else { NAME_FONT }.min(breadth.max(7.0));
        let is_idle = self.view.fade_idle
            && !self
                .content
                .marks
                .iter()
                .any(|mark| tracks.contains(&mark.lane) && mark.id < self.frame.position);
        let style = TextStyle::bold(
            size,
            if lane.is_thin || is_idle {
                ColourRole::Muted
            } else {
                ColourRole::Text
            },
        );
        let available_px = if is_vertical {
            breadth - 6.0
        } else {
            self.plot.x - MARGIN - 8.0 - subjects_extent(&self.content.lanes)
        };
        let name = truncate_to_width(&lane.name, size, true, available_px);
        let has_subtitle =
            !lane.subtitle.is_empty() && !lane.is_thin && breadth >= SUBTITLE_SPACING_MIN;
        let subtitle = has_subtitle
            .then(|| truncate_to_width(&lane.subtitle, SMALL_FONT, false, available_px));
        let (shortened, name_width) = (name != lane.name, text_width(&name, size, true));
        let lines = [
            (Some(name), style, if has_subtitle { -7.0 } else { 0.0 }),
            (subtitle, TextStyle::MUTED, 8.0),
        ];
        for (text, style, offset) in lines {
            let Some(text) = text else { continue };
            let Size { w, h } = self.painter.text_size(&text, style);
            let shape = match is_vertical {
                true => self.painter.text_shape(
                    Rect::around((ROW_HEIGHT / 2.0 - 4.0 + offset, y), w, h),
                    None,
                    text,
                    style,
                ),
                false => self.painter.text_shape(
                    Rect {
                        x: MARGIN,
                        y: y + offset - h / 2.0,
                        w,
                        h,
                    },
                    Some(0.0),
                    text,
                    style,
                ),
            };
            self.painter.add_unclipped(shape, style.ink, 1.0);
        }
        if has_chevron(lane, self.view) {
            let (x, y) = (
                MARGIN + name_width + 8.0,
                y + if has_subtitle { -7.0 } else { 0.0 },
            );
            let points = if lane.is_group {
                vec![(x - 2.0, y - 4.0), (x + 2.0, y), (x - 2.0, y + 4.0)]
            } else {
                vec![(x - 4.0, y - 2.0), (x, y + 2.0), (x + 4.0, y - 2.0)]
            };
            self.painter
                .add_unclipped(Shape::Path { points, width: 1.6 }, ColourRole::Text, 1.0);
        }
        let rect = Rect {
            x: 0.0,
            y: y - breadth / 2.0,
            w: self.plot.x - 4.0,
            h: breadth,
        }
        .padded(0.0, y - self.lane_y(number));
        self.painter.scene.names.push(NameHitbox {
            node: lane.node,
            rect,
            shortened,
            toggles_group: lane.is_group || lane.leads_open_group,
        });
    }
}
