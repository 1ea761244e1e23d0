//! The names of the lanes, with their roles.

use super::RunRow;
use crate::layout::painter::{
    Font, NAME_FONT, NAME_GAP, NAME_MARGIN, NAME_ROW_HEIGHT, SMALL_FONT, Size, THIN_LANE_SPACING,
};
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::scene::theme::ColourRole;
use crate::scene::{NameHitbox, Rect, Shape};
use crate::select::lanes::{Lane, Lanes};
use lightcone_base::sort::sort_by_key;

/// The widest column of names, in pixels and as a share of the picture.
const COLUMN_PX_MAX: f32 = 190.0;
const COLUMN_SHARE_MAX: f32 = 0.34;
/// The room for the chevron that opens or closes a group.
const CHEVRON_PX: f32 = 12.0;
const SUBJECT_PX_MAX: f32 = 60.0;
/// Lanes need this distance to have a second line under their names.
const SUBTITLE_SPACING_MIN: f32 = 34.0;

fn has_chevron(lane: &Lane, view: &DiagramView) -> bool {
    (lane.is_group || lane.leads_open_group)
        && view.cursor.now_us.is_some()
        && view.orientation == Orientation::Right
}

/// The width of the column with the names of tracks.
fn subjects_extent(lanes: &Lanes) -> f32 {
    let labels = lanes
        .all
        .iter()
        .filter_map(|lane| lane.track.as_ref())
        .filter(|row| !row.label.is_empty());
    labels
        .map(|row| Font::SMALL.width(&row.label).min(SUBJECT_PX_MAX) + NAME_MARGIN)
        .fold(0.0, f32::max)
}

/// Room for the names before the start of the axis.
pub(super) fn names_extent(lanes: &Lanes, view: &DiagramView) -> f32 {
    if view.orientation == Orientation::Down {
        return NAME_ROW_HEIGHT;
    }
    let width = |lane: &Lane| {
        let chevron = if has_chevron(lane, view) {
            CHEVRON_PX
        } else {
            0.0
        };
        (Font::NAME.width(&lane.name) + chevron).max(Font::SMALL.width(&lane.subtitle))
    };
    let widest = lanes.all.iter().map(width).fold(0.0, f32::max);
    let needed = widest + subjects_extent(lanes) + NAME_MARGIN + NAME_GAP;
    needed.min(view.width * COLUMN_SHARE_MAX).min(COLUMN_PX_MAX)
}

impl RunRow<'_> {
    pub(super) fn draw_lane_names(&mut self) {
        for (i, lane) in self.drawing.lanes.all.clone().iter().enumerate() {
            if !lane.is_continuation {
                self.draw_lane_name(i, lane);
            }
            if let Some(row) = lane.track.as_ref().filter(|row| !row.label.is_empty()) {
                self.draw_subject(i, &row.label);
            }
        }
        // Users of the scene find a name by its process, so sort by process instead of by lane.
        sort_by_key(&mut self.painter.scene.names, |name| name.node);
    }

    /// Names a track, unless the name would touch that of the next one.
    fn draw_subject(&mut self, lane: usize, subject: &str) {
        let spacing = self
            .painter
            .track_spacing
            .unwrap_or(self.painter.lane_spacing);
        if spacing < SMALL_FONT - 1.0 {
            return;
        }
        let across = if self.painter.is_vertical() {
            self.painter.track_spacing
        } else {
            None
        };
        let text = Font::SMALL.abbreviate(subject, across.unwrap_or(SUBJECT_PX_MAX));
        let Size { w, h } = self.painter.text_size(&text, Font::MUTED);
        let gap = if self.painter.is_vertical() {
            1.0
        } else {
            NAME_MARGIN
        };
        let rect = Rect {
            x: self.plot.x - gap - w,
            y: self.lane_y(lane) - h / 2.0,
            w,
            h,
        };
        self.painter.write_unclipped(rect, text, Font::MUTED);
    }

    fn draw_lane_name(&mut self, position: usize, lane: &Lane) {
        let y = self.painter.scene.lanes[usize::from(lane.node)];
        let is_vertical = self.painter.is_vertical();
        let spacing = self.painter.lane_spacing;
        let breadth = if lane.is_thin {
            THIN_LANE_SPACING[usize::from(is_vertical)].min(spacing)
        } else {
            spacing
        };

        // With very many lanes, small names are better than names on top of each other.
        let room = breadth + y - self.lane_y(position);
        let full_size = if lane.is_thin { SMALL_FONT } else { NAME_FONT };
        let size = full_size.min(room.max(7.0));
        let is_idle = self.view.selection.lanes.faded.contains(&lane.node);
        let ink = if lane.is_thin || is_idle {
            ColourRole::Muted
        } else {
            ColourRole::Text
        };
        let style = Font::NAME.sized(size).in_ink(ink);

        let available_px = if is_vertical {
            breadth - 6.0
        } else {
            self.plot.x - NAME_MARGIN - 8.0 - subjects_extent(&self.drawing.lanes)
        };
        let name = style.truncate(&lane.name, available_px);
        let has_subtitle =
            !lane.subtitle.is_empty() && !lane.is_thin && breadth >= SUBTITLE_SPACING_MIN;
        let shortened = name != lane.name;
        let name_width = style.width(&name);
        let offset = if has_subtitle { -7.0 } else { 0.0 };
        self.painter.write_name(y, offset, name, style);
        if has_subtitle {
            let subtitle = Font::SMALL.truncate(&lane.subtitle, available_px);
            self.painter.write_name(y, 8.0, subtitle, Font::MUTED);
        }

        // The chevron points right for a closed group, and down for an open one.
        if has_chevron(lane, self.view) {
            let (x, y) = (NAME_MARGIN + name_width + 8.0, y + offset);
            let points = if lane.is_group {
                vec![(x - 2.0, y - 4.0), (x + 2.0, y), (x - 2.0, y + 4.0)]
            } else {
                vec![(x - 4.0, y - 2.0), (x, y + 2.0), (x + 4.0, y - 2.0)]
            };
            self.painter
                .add_unclipped(Shape::Path { points, width: 1.6 }, ColourRole::Text, 1.0);
        }

        let rect = self
            .painter
            .name_area(y, breadth)
            .padded(0.0, y - self.lane_y(position));
        self.painter.scene.names.push(NameHitbox {
            node: lane.node,
            rect,
            shortened,
            toggles_group: lane.is_group || lane.leads_open_group,
        });
    }
}
