//! The chart of a row: what its arrows and labels have to keep off, and the labels of its events.

use super::RunRow;
use super::bars::FOLD_Y;
use crate::layout::painter::{
    ArrowLine, BAR_DOT_RADIUS, BAR_OVERHANG, BAR_THICKNESS, BandSpan, Font, MarkSpot, Sketch,
};
use crate::layout::placement::footprint::Footprint;
use crate::layout::placement::{Anchor, Form, Label, Need, Node, Part, Placement, Subject};
use crate::scene::geometry::centre;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect};
use crate::select::drawing::Mark;
use lightcone_trace::RecordId;
use std::collections::BTreeSet;
use std::ops::Range;

/// With more marks than this on a screen, there is no room for notes.
const ANNOTATED_MARKS_MAX: usize = 500;
/// With more arrows than this on a screen, all stay straight, since curves would only add to the clutter.
const CURVED_ARROWS_MAX: usize = 120;
/// An axis that is drawn shorter by more than this factor no longer has the room that it has made for labels.
const COMPRESSION_MAX: f32 = 2.0;
/// A band that began before the picture must show this much to need its word.
const CUT_OFF_BAND_PX: f32 = 110.0;
/// The price of leaving out what the lab says about an event, in a run without steps.
const CALLOUT_PRICE: f32 = 120.0;
/// The price of dropping the first word under a box: "data from memory" becomes "from memory".
const SHORT_FOOTNOTE: f32 = 90.0;
/// A gap between lanes in which a label can move out of an arrow's way.
const WIDE_GAP_PX: f32 = 20.0;
/// How far the ring of a violation reaches beyond its mark.
const RING_PX: f32 = 5.0;

/// The distance between the places that chips try along their lane, and its price for each pixel.
const CHIP_STEP_PX: f32 = 5.0;
const CHIP_LATE: f32 = 0.85;
/// How far chips may leave their lane as a share of their height, the price of that, and how many steps
/// they may then take along it. At 0.4 they still touch the lane.
const CHIP_LIFTS: [(f32, f32, u8); 4] = [
    (0.0, 0.0, 24),
    (0.4, 20.0, 12),
    (0.7, 26.0, 6),
    (1.0, 40.0, 6),
];
/// The price of chips that hang from their event, just above or below it.
const CHIP_HANGING: f32 = 45.0;
/// For each pixel by which they then start before it. They would seem to precede their cause.
const CHIP_EARLY: f32 = 0.25;

impl RunRow<'_> {
    /// The marks are its first nodes.
    pub(super) fn sketch(&self, lines: &[ArrowLine], earlier_words: BTreeSet<String>) -> Sketch {
        let has_bands = |y: f32| self.bands.iter().any(|band| band.y == y);
        let mut sketch = Sketch::new(&self.painter, &has_bands);
        let has_room = self.projection.scale.is_some() && !self.view.is_timeline();
        let is_still = self.view.cursor.now_us.is_none() || self.times.is_only_order();
        let is_squeezed = self.projection.scale.is_some_and(|scale| {
            scale.squeezed_for.is_some() || self.projection.compression() > COMPRESSION_MAX
        });
        sketch.chart.may_omit = (!has_room || is_squeezed) && !self.is_draft;
        sketch.chart.earlier_words = earlier_words;
        sketch.is_wrapped = self.view.rows > 1;
        sketch.has_next_row = !self.is_last_row;
        // In a low diagram, a multicast's own arrows fill the first gap.
        let is_wide = |[(above, half_above), (below, half_below)]: &[(f32, f32); 2]| {
            below - half_below - above - half_above >= WIDE_GAP_PX
        };
        sketch.chart.keeps_first_gap =
            self.view.is_timeline() && sketch.chart.lanes.array_windows().any(is_wide);
        sketch.chart.is_playing = self.view.cursor.is_playing;
        // A live run is laid out for each frame, and its arrows would bend back and forth.
        sketch.chart.may_curve = (has_room || is_still && !self.view.is_timeline())
            && lines.len() <= self.painter.per_screen(CURVED_ARROWS_MAX);

        for (mark, spot) in self.drawing.marks.iter().zip(&self.spots) {
            sketch.add_node(self.node_of(mark, spot), spot.x, Some(mark.id));
        }
        self.add_chips(&mut sketch);
        sketch.add_arrows(&self.painter, lines);
        self.add_folds(&mut sketch);
        self.add_bands(&mut sketch);
        self.add_partitions(&mut sketch);
        if !self.is_draft {
            self.add_cuts(&mut sketch);
        }
        if self.drawing.is_dense {
            for (id, spot) in self.lone_marks() {
                let node = self.node_of_spot(&spot, &|other| other == id);
                sketch.add_node(node, spot.x, Some(id));
            }
        } else {
            self.add_clocks(&mut sketch);
            let with_callouts = self.add_steps(&mut sketch, lines);
            self.add_notes(&mut sketch, &with_callouts);
            self.add_selection_letters(&mut sketch);
        }
        sketch
    }

    fn node_of(&self, mark: &Mark, spot: &MarkSpot) -> Node {
        let y = spot.at.1;
        if let Some(bar) = &mark.bar {
            let ys = Vec::from_iter(bar.lanes.iter().map(|&lane| self.lane_y(lane)));
            let (top, bottom) = (ys[0], ys[ys.len() - 1]);
            let middle = (0.0, f32::midpoint(top, bottom));
            let body = Rect::around(middle, BAR_THICKNESS, bottom - top + 2.0 * BAR_OVERHANG);
            let mut node = Node::with(y, Part::Body, Footprint::of_rect(body));
            let dot = |y: f32| (Part::Mark, Footprint::disc((0.0, y), BAR_DOT_RADIUS));
            node.parts.extend(ys.into_iter().map(dot));
            node.half.1 = BAR_OVERHANG;
            return node;
        }
        if self.is_in_box(spot.x, spot.lane) {
            return Node::point(y);
        }
        self.node_of_spot(spot, &|id| mark.stands_for(id))
    }

    fn node_of_spot(&self, spot: &MarkSpot, stands_for: &dyn Fn(RecordId) -> bool) -> Node {
        let y = spot.at.1;
        let area = self.painter.spot_rect(spot);
        let mut node = match (&spot.chip, spot.pin) {
            // The tip of a mark that is stacked beside its lane must not reach the word there.
            (None, _) if y != self.lane_y(spot.lane) => Node::disc(y, 0.55 * area.w),
            (None, _) => Node::disc(y, 0.45 * area.w),
            (Some(_), Some((_, pin_y))) => Node::disc(pin_y, self.painter.mark_radius()),
            (Some(_), None) => Node::point(y),
        };
        node.y = y;
        node.half = (area.w / 2.0, area.h / 2.0);
        // A click must move no label, so only the rings of violations take room.
        let emphasis = self.emphasis(stands_for);
        if (emphasis.is_wrong || emphasis.is_involved) && spot.chip.is_none() {
            let radius = node.half.0 + RING_PX;
            node.parts
                .push((Part::Line, Footprint::disc((0.0, y), radius)));
            node.half = (radius, radius);
        }
        node
    }

    /// The chips of one event are one label, so that they stay in a row.
    fn add_chips(&self, sketch: &mut Sketch) {
        let marks = &self.drawing.marks;
        let spots = &self.spots;
        let chips = Vec::from_iter((0..spots.len()).filter(|&i| spots[i].chip.is_some()));
        let is_same_row = |&a: &usize, &b: &usize| {
            b == a + 1 && marks[a].step == marks[b].step && spots[a].at.1 == spots[b].at.1
        };
        for row in chips.chunk_by(is_same_row) {
            let row = row[0]..row[row.len() - 1] + 1;
            let [first, last] = [row.start, row.end - 1].map(|i| self.painter.spot_rect(&spots[i]));
            let home = Rect {
                w: last.right() - first.x,
                ..first
            };
            let middle = centre(home).0;
            // They must not reach the lane's next event, whose effect they would seem to be.
            let next = self.next_on_lane(row.end - 1);
            let has_room = |&next: &usize| {
                home.right() <= spots[next].x - sketch.chart.nodes[next].half.0 + CHIP_STEP_PX
            };
            let lead = middle - spots[row.start].x;
            let mut offsets = match next {
                Some(next) if !has_room(&next) => vec![(0.0, (lead, 0.0))],
                _ => offsets_of_chips(lead, (home.w, home.h)),
            };
            // Nor may they be nearer to another lane than to their own.
            let y = spots[row.start].at.1;
            let lane_at = |y: f32| self.painter.scene.lane_with_nearest_middle(y);
            let own_lane = lane_at(y);
            offsets.retain(|&(_, (_, dy))| lane_at(y + dy) == own_lane);
            let label = sketch.chart.add_label(Label {
                anchor: Anchor::Offsets {
                    node: row.start,
                    offsets,
                    until: next.filter(has_room),
                },
                need: Need::Essential,
                font: Font::PLAIN,
                forms: vec![Form {
                    size: self.painter.scene.along((home.w, home.h)),
                    ..Form::default()
                }],
                subject: Subject::Chips(row.clone()),
            });
            for i in row {
                sketch.chart.nodes[i].chip = Some((label, spots[i].at.0 - middle));
            }
        }
    }

    /// The first mark of a later step on the same lane, if it is near.
    fn next_on_lane(&self, mark: usize) -> Option<usize> {
        const MARKS_AHEAD_MAX: usize = 64;
        let marks = &self.drawing.marks;
        let mut later = (mark + 1..marks.len()).take(MARKS_AHEAD_MAX);
        later.find(|&next| {
            marks[next].lane == marks[mark].lane && marks[next].step != marks[mark].step
        })
    }

    fn add_bands(&self, sketch: &mut Sketch) {
        let folds = Vec::from_iter(self.drawing.folds().into_iter().map(|(records, _)| records));
        let spans = Vec::from_iter(
            self.bands
                .iter()
                .map(|band| self.span_of(sketch, band, &folds)),
        );
        sketch.add_bands(&self.painter, &self.bands, &spans);

        let boxes = self
            .bands
            .iter()
            .zip(spans)
            .filter(|(band, _)| band.is_solid());
        for (band, [start, _]) in boxes {
            let mut area = self.painter.band_rect(band);
            if self.is_draft {
                area.w += band.box_length_min() - (band.to - band.from);
            } else {
                sketch.add_box(&self.painter, area);
            }
            if let (Some(node), Some(footnote)) = (start, &band.hint.footnote) {
                self.add_footnote(sketch, node, area, footnote);
            }
        }
    }

    /// The nodes at which a band starts and ends.
    fn span_of(
        &self,
        sketch: &mut Sketch,
        band: &BandSpan,
        folds: &[Range<RecordId>],
    ) -> [Option<usize>; 2] {
        // A fold's column covers a band that starts in it, so its word needs room after that.
        let mut records = band.records;
        if let Some(fold) = folds
            .iter()
            .find(|fold| records[0].is_some_and(|id| fold.contains(&id)))
        {
            records[0] = Some(fold.end - 1);
        }
        let mut node_of = |end: usize, x: f32| {
            let id = records[end]?;
            let mark = self
                .drawing
                .mark_of(id)
                .filter(|&mark| self.drawing.marks[mark].id == id && !self.drawing.is_dense);
            let id = Some(id).filter(|id| self.drawing.records.contains(id));
            // A band that a fold ends shares its node, so that the fold moves on for the band's word.
            let is_fold = folds.iter().any(|fold| Some(fold.start) == id);
            let y = if is_fold { FOLD_Y } else { band.y };
            Some(mark.unwrap_or_else(|| sketch.node_at((x, y), id)))
        };
        let start_x = records[0].map_or(band.from, |id| self.projection.x_of(id));
        let has_begun_before = start_x < band.from && band.to - band.from >= CUT_OFF_BAND_PX;
        let end_x = records[1].map_or(band.to, |id| self.projection.x_of(id));
        let mut span = [
            node_of(0, start_x).filter(|_| !has_begun_before),
            node_of(1, end_x),
        ];
        // The last band of a live run ends where the run has got to.
        if span[1].is_none() && band.to < self.plot.right() {
            span[1] = Some(sketch.node_at((band.to, band.y), None));
        }
        span
    }

    /// Adds a text under the box that starts at a node.
    fn add_footnote(&self, sketch: &mut Sketch, node: usize, area: Rect, text: &str) {
        let mut forms = sketch.chart.forms_of(text, Font::MUTED);
        forms.truncate(1);
        let below = area.h / 2.0 + 4.0 + self.painter.scene.along(forms[0].size).1 / 2.0;
        if let Some((_, rest)) = text.split_once(' ') {
            let short = sketch.chart.forms_of(rest, Font::MUTED).swap_remove(0);
            forms.push(Form {
                price: SHORT_FOOTNOTE,
                ..short
            });
        }
        let middle = centre(area).0 - sketch.xs[node];
        let shifts = [0.0, 4.0, -4.0, 8.0, -8.0, 14.0, -14.0_f32];
        sketch.chart.add_label(Label {
            subject: Subject::Note,
            anchor: Anchor::Offsets {
                node,
                offsets: Vec::from(shifts.map(|dx| (3.0 * dx.abs(), (middle + dx, below)))),
                until: None,
            },
            need: Need::Needed,
            font: Font::MUTED,
            forms,
        });
    }

    /// The side of a lane on which its events' labels stand: above it, and below the last of several.
    pub(super) fn side_of(&self, y: f32) -> f32 {
        let is_last = matches!(self.painter.lane_ys[..], [_, .., last] if y >= last - 1.0);
        if is_last { 1.0 } else { -1.0 }
    }

    fn at_mark(&self, mark: usize) -> Anchor {
        Anchor::Event {
            node: mark,
            side: self.side_of(self.lane_y(self.spots[mark].lane)),
        }
    }

    fn marks_in_row(&self) -> impl Iterator<Item = (usize, &Mark)> {
        let marks = self.drawing.marks.iter().enumerate();
        marks.filter(|&(i, _)| self.is_in_row(self.spots[i].x))
    }

    fn add_clocks(&self, sketch: &mut Sketch) {
        // Searching for places that cannot exist would only slow down a long run.
        let needed_px: f32 = self
            .marks_in_row()
            .map(|(i, _)| self.spots[i].clock_px)
            .sum();
        let is_hopeless = needed_px > 4.0 * self.plot.w * self.painter.lane_ys.len() as f32;
        for (position, mark) in self.marks_in_row() {
            let Some(clock) = &mark.clock else { continue };
            let mut forms = clock.forms();
            if is_hopeless && !self.drawing.is_named(mark.id) {
                forms.clear();
            }
            sketch.chart.add_label(Label {
                subject: Subject::Clock(position),
                anchor: self.at_mark(position),
                need: Need::Essential,
                font: Font::MUTED,
                forms,
            });
        }
    }

    /// Adds the names of bars, the notes, and the callouts that no step has.
    fn add_notes(&self, sketch: &mut Sketch, with_callouts: &[usize]) {
        let has_room = self.spots.len() <= self.painter.per_screen(ANNOTATED_MARKS_MAX);
        // Steps say what matters; without them, the lab's callouts do.
        let has_steps = self.view.selection.excerpt.events.len() > 1;
        for (position, mark) in self.marks_in_row() {
            let chart = &mut sketch.chart;
            let faded = |font: Font| Font {
                alpha: self.spots[position].alpha,
                ..font
            };
            if let Some(bar) = &mark.bar {
                let font = Font::SMALL.bold().in_hue(bar.hue);
                chart.add_note(Anchor::Bar(position), Need::Essential, &bar.name, font);
            }
            match &mark.note {
                Some(value) if self.drawing.has_value(mark) => {
                    chart.add_note(
                        self.at_mark(position),
                        Need::Essential,
                        value,
                        faded(Font::SMALL),
                    );
                }
                Some(note) if has_room => {
                    chart.add_note(
                        self.at_mark(position),
                        Need::Needed,
                        note,
                        faded(Font::MUTED),
                    );
                }
                _ => {}
            }
            // No arrow explains what a group does on its own.
            let need = if self.drawing.is_groups_own_doing(mark) {
                Some(Need::Needed)
            } else {
                (!has_steps).then_some(Need::Optional(CALLOUT_PRICE))
            };
            if let Some((callout, need)) = mark.callout.as_ref().zip(need)
                && has_room
                && !with_callouts.contains(&position)
            {
                chart.add_note(
                    self.at_mark(position),
                    need,
                    callout,
                    faded(Font::SMALL.bold()),
                );
            }
        }
    }

    /// Adds "a" and "b" at the two events that are being compared.
    fn add_selection_letters(&self, sketch: &mut Sketch) {
        // They would be mistaken for the names that the user or a caption has given.
        if self.drawing.has_names() {
            return;
        }
        for (id, letter) in self.view.pointer.chosen.into_iter().zip(["a", "b"]) {
            let mark = id.and_then(|id| self.drawing.mark_of(id));
            if let Some(mark) = mark.filter(|&mark| self.is_in_row(self.spots[mark].x)) {
                let font = Font::NAME.in_ink(ColourRole::Accent);
                sketch
                    .chart
                    .add_note(self.at_mark(mark), Need::Essential, letter, font);
            }
        }
    }

    /// Moves the chips to their places. In a crowded view, one that would hide the head of an arrow becomes an
    /// ordinary mark on its event.
    pub(super) fn move_chips(&mut self, sketch: &Sketch, placement: &Placement) {
        let chart = &sketch.chart;
        for (position, spot) in self.spots.iter_mut().enumerate() {
            let Some((label, _)) = chart.nodes[position].chip else {
                continue;
            };
            let hides_head = placement.places[label].is_some_and(|place| place.hides_head());
            if hides_head && chart.may_omit && self.drawing.marks[position].is_attached {
                spot.chip = None;
                spot.at = spot.pin.take().unwrap_or((spot.x, spot.at.1));
            } else {
                spot.at = placement.point_of(chart, position);
            }
        }
    }

    pub(super) fn write_labels(
        &mut self,
        sketch: &Sketch,
        placement: &Placement,
        lines: &[ArrowLine],
    ) {
        let lines = Vec::from_iter(lines);
        let chart = &sketch.chart;
        for (label, place) in placement.placed(chart) {
            match &label.subject {
                Subject::Chips(_) => {}
                &Subject::Clock(mark) => {
                    let clock = self.drawing.marks[mark].clock.as_ref();
                    let clock = clock
                        .expect("only a clock has this label")
                        .in_form(place.form);
                    let area = place.area.bounds();
                    if place.is_crossed() {
                        self.painter.clear_behind(area);
                    }
                    self.painter
                        .write_clock(area, &clock, self.spots[mark].alpha);
                }
                Subject::Number(steps) => {
                    self.draw_numbers(chart, placement, label, place, steps.clone())
                }
                _ => self.painter.write_words(sketch, label, place, &lines),
            }
        }
        let scene = &mut self.painter.scene;
        scene.counts.named = placement.count(chart, |subject| {
            matches!(subject, Subject::Message | Subject::State(_))
        });
        scene.counts.clockless = placement.missing_clocks(chart);
    }
}

/// The places of a row of chips, as distances from its event. `lead` is the one on its lane.
fn offsets_of_chips(lead: f32, (width, height): Point) -> Vec<(f32, Point)> {
    let mut offsets = Vec::new();
    for (lift, price, steps) in CHIP_LIFTS {
        for late in (0..=steps).map(|step| CHIP_STEP_PX * f32::from(step)) {
            let sides = [-lift, lift].into_iter().take(1 + usize::from(lift > 0.0));
            offsets
                .extend(sides.map(|side| (price + CHIP_LATE * late, (lead + late, side * height))));
        }
    }
    // They move back only as far as they still reach over their event.
    for step in 1..=(width / CHIP_STEP_PX) as u32 + 1 {
        let back = CHIP_STEP_PX * step as f32;
        let start = lead - back - width / 2.0;
        let price = CHIP_HANGING + CHIP_EARLY * (-start - height / 2.0).max(0.0);
        offsets.extend([height, -height].map(|y| (price, (lead - back, y))));
    }
    offsets
}
