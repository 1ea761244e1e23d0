//! Arrows, and one label for each kind of message in a round.

use super::bands::BAND_COST;
use super::label_placer::Search;
use super::{FAINT_ALPHA, Font, LABEL_FONT, LINK_DASH, Painter, SMALL_FONT, Size};
use crate::layout::wording::{choose_wordings, wording_at};
use crate::scene::geometry::{centre, distance};
use crate::scene::marks::{arrowhead, cross, point_before_end};
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, LabelHitbox, Point, Rect, ShapeOwner};
use lightcone_trace::hints::{Hue, Stroke};

/// An arrow belongs to the round before it if it starts at most this far after that round's end.
const ROUND_GAP_PX: f32 = 30.0;
/// The gap is larger for lost messages, since they are usually retries.
const LOST_ROUND_GAP_PX: f32 = 140.0;
/// The number of latest rounds that an arrow may join.
const ROUNDS_SEARCHED: usize = 24;
/// A longer round gets another label.
const ROUND_LENGTH_PX: f32 = 380.0;
/// With more rounds than this on a screen, labels would only add to the clutter.
const ROUNDS_MAX: usize = 160;
/// The number of a round's arrows that its label tries.
const ARROWS_TRIED: usize = 8;
/// What it costs a label to lie on a band where no other place exists.
const CRAMPED_COST: f32 = 0.85;
/// The cost of a place beyond the lane that an arrow ends on.
const BEYOND_LANE_COST: f32 = 1.4;
/// A label is left out if its best place costs this much.
const CROWDED_COST: f32 = 2.9;
/// What it is worth that a label keeps its height from one frame to the next.
const STAYING_BONUS: f32 = 6.0;
/// The number of gaps between lanes in which a label looks for a place.
const GAPS_TRIED: usize = 8;
/// The line of a lost message.
const LOST_WIDTH: f32 = 1.1;
const LOST_ALPHA: f32 = 0.65;
const LOST_DASH: (f32, f32) = (4.0, 3.0);

/// How an arrow ends.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub enum ArrowEnd {
    /// With a head, this far before its end point.
    Head(f32),
    /// With a cross, because the message is lost.
    Lost,
}

/// An arrow, ready to be drawn.
#[derive(Clone, Debug)]
pub struct ArrowLine {
    pub hitbox: ArrowHitbox,
    /// The points between its ends, if it is not straight.
    pub(crate) bends: Vec<Point>,
    pub(crate) end: ArrowEnd,
    pub(crate) ink: ColourRole,
    pub(crate) stroke: Stroke,
    pub(crate) alpha: f32,
    /// Overrides the stroke's pattern.
    pub(crate) dash: Option<(f32, f32)>,
    /// Draws the line twice as wide.
    pub(crate) is_heavy: bool,
    /// The label, longest wording first.
    pub(crate) wordings: Vec<String>,
    /// Its label without a value, for an axis that has no room for that.
    pub(crate) bare_label: Option<String>,
    /// The kind of its message. Labels of one kind get the same wording.
    pub(crate) kind: &'static str,
}

impl ArrowLine {
    /// A black arrow without a label, through at least two points.
    pub fn along(path: &[Point], end: ArrowEnd, stroke: Stroke) -> ArrowLine {
        let [from, ref bends @ .., to] = *path else {
            panic!("an arrow has two ends")
        };
        ArrowLine {
            hitbox: ArrowHitbox {
                from,
                to,
                ..ArrowHitbox::default()
            },
            bends: bends.to_vec(),
            end,
            ink: ColourRole::Text,
            stroke,
            alpha: 1.0,
            dash: None,
            is_heavy: false,
            wordings: Vec::new(),
            bare_label: None,
            kind: "",
        }
    }

    /// The line for the time in which its message has arrived, but is not received yet.
    pub(crate) fn into_wait(mut self, label: String) -> ArrowLine {
        self.hitbox.link = true;
        ArrowLine {
            stroke: Stroke::Faint,
            dash: Some(LINK_DASH),
            is_heavy: false,
            wordings: vec![label],
            ..self
        }
    }

    /// Its ends and its bends.
    pub(crate) fn path(&self) -> Vec<Point> {
        [&[self.hitbox.from], &self.bends[..], &[self.hitbox.to]].concat()
    }

    fn is_minor(&self) -> bool {
        self.stroke == Stroke::Faint || self.end == ArrowEnd::Lost || self.alpha < 1.0
    }
}

/// The x at which a path reaches the height `y`, and its slope dx/dy there. If the path ends before
/// that height, its nearest piece is extended.
fn crossing(path: &[Point], y: f32) -> (f32, f32) {
    // This is zero for a piece that spans `y`, and grows with the distance from it.
    let distance_to_y = |piece: &&[Point]| {
        (y - piece[0].1).abs() + (y - piece[1].1).abs() - (piece[1].1 - piece[0].1).abs()
    };
    let sloped = path.windows(2).filter(|piece| piece[0].1 != piece[1].1);
    let piece = sloped
        .min_by(|a, b| distance_to_y(a).total_cmp(&distance_to_y(b)))
        .unwrap_or(path);

    let (start_x, start_y) = piece[0];
    let (end_x, end_y) = piece[1];
    let slope = (end_x - start_x) / (end_y - start_y);
    (start_x + slope * (y - start_y), slope)
}

/// Fits a whole number of dashes between two points, so that the pattern continues after them.
fn fit_dash((dash, gap): (f32, f32), from: Point, to: Point) -> (f32, f32) {
    let periods = distance(from, to) / (dash + gap);
    let stretch = periods / periods.round().max(1.0);
    (dash * stretch, gap * stretch)
}

/// Arrows of one kind that are under way together, and share a label.
#[derive(Debug)]
pub(crate) struct Round {
    /// Positions in the list of arrows, with the strong ones first.
    arrows: Vec<usize>,
    from: f32,
    to: f32,
}

/// Adds the arrow at position `i` to a recent round of its kind, or else to a new one. Returns the
/// position of that round.
fn join_round(rounds: &mut Vec<Round>, lines: &[ArrowLine], i: usize) -> usize {
    let line = &lines[i];
    let (from_x, _) = line.hitbox.from;
    let (to_x, _) = line.hitbox.to;
    let gap_max = match line.end {
        ArrowEnd::Lost => LOST_ROUND_GAP_PX,
        ArrowEnd::Head(_) => ROUND_GAP_PX,
    };
    let accepts_line = |round: &Round| {
        let first = &lines[round.arrows[0]];
        from_x <= round.to + gap_max
            && from_x <= round.from + ROUND_LENGTH_PX
            && first.ink == line.ink
            && first.wordings == line.wordings
    };

    let first_recent = rounds.len().saturating_sub(ROUNDS_SEARCHED);
    let Some(found) = rounds[first_recent..].iter().rposition(accepts_line) else {
        rounds.push(Round {
            arrows: vec![i],
            from: from_x,
            to: to_x,
        });
        return rounds.len() - 1;
    };

    let round = &mut rounds[first_recent + found];
    round.to = round.to.max(to_x);
    let position = if line.is_minor() {
        round.arrows.len()
    } else {
        0
    };
    round.arrows.insert(position, i);
    first_recent + found
}

/// The style of a round's label, which follows the round's first arrow.
fn label_style(first: &ArrowLine) -> Font {
    let is_faint = first.stroke == Stroke::Faint;
    let ink = if first.ink == ColourRole::ink(Hue::Grey) {
        ColourRole::Muted
    } else {
        first.ink
    };
    Font {
        size: if is_faint { SMALL_FONT } else { LABEL_FONT },
        bold: !is_faint,
        ink,
        alpha: first.alpha.max(0.6),
        halo: true,
        ..Font::PLAIN
    }
}

/// A wording of a round's label, at a place beside one of its arrows.
#[derive(Clone, Copy)]
struct LabelChoice<'a> {
    cost: f32,
    rect: Rect,
    text: &'a str,
    line: &'a ArrowLine,
}

impl Painter {
    /// Highlights a piece of the causal path between two selected events.
    pub(crate) fn underlay_path(&mut self, ends: [Point; 2]) {
        self.line(ends, 5.0, None, ColourRole::Accent, 0.42);
    }

    /// Draws arrows, with the faint ones below the others. Returns their rounds.
    pub(crate) fn draw_arrows(&mut self, lines: &[ArrowLine]) -> Vec<Round> {
        let mut rounds: Vec<Round> = Vec::new();
        for (i, line) in lines.iter().enumerate() {
            let round = join_round(&mut rounds, lines, i);
            let cost = if line.is_minor() { 0.55 } else { 1.0 };
            for piece in line.path().windows(2) {
                self.placer.add_line(piece[0], piece[1], cost, round);
            }
        }

        for is_minor in [true, false] {
            for line in lines.iter().filter(|line| line.is_minor() == is_minor) {
                self.draw_arrow(line);
            }
        }
        rounds
    }

    /// How far the arrow of a message from a lane to itself rises above that lane.
    fn loop_height(&self) -> f32 {
        (self.lane_spacing * 0.36).min(22.0)
    }

    pub fn draw_arrow(&mut self, line: &ArrowLine) {
        let ArrowHitbox { mut from, to, .. } = line.hitbox;
        let ink = line.ink;
        let (width, alpha, head, dash) = match line.stroke {
            Stroke::Strong => (1.6, line.alpha, 9.0, None),
            Stroke::Faint => (1.1, line.alpha * FAINT_ALPHA, 8.0, None),
            Stroke::Dashed => (1.2, line.alpha, 8.0, Some((4.0, 2.5))),
        };
        let width = if line.is_heavy { 2.0 * width } else { width };
        let dash = line.dash.or(dash);
        let (bend_width, bend_alpha) = match line.end {
            ArrowEnd::Lost => (LOST_WIDTH, line.alpha * LOST_ALPHA),
            ArrowEnd::Head(_) => (width, alpha),
        };
        let dash = dash.or((line.end == ArrowEnd::Lost).then_some(LOST_DASH));

        self.owner = Some(ShapeOwner::Arrow(self.scene.arrows.len()));
        for &bend in &line.bends {
            // The last piece is straight, so that the head lines up with it.
            if distance(bend, to) > head + self.mark_radius() {
                self.line(
                    [from, bend],
                    bend_width,
                    dash.map(|dash| fit_dash(dash, from, bend)),
                    ink,
                    bend_alpha,
                );
                from = bend;
            }
        }

        // A message from a lane to itself would vanish in the lane, so it makes a loop.
        if line.bends.is_empty() && (from.1 - to.1).abs() < 1.0 {
            let top = (f32::midpoint(from.0, to.0), from.1 - self.loop_height());
            self.line([from, top], width, dash, ink, alpha);
            from = top;
        }

        // Draw the last piece, and keep labels off its cross or head.
        match line.end {
            ArrowEnd::Lost => {
                self.line(
                    [from, point_before_end(from, to, 4.0)],
                    LOST_WIDTH,
                    Some(LOST_DASH),
                    ink,
                    line.alpha * LOST_ALPHA,
                );
                for stroke in cross(to, 3.6, 1.7) {
                    self.add(stroke, ink, line.alpha);
                }
                self.placer.reserve(Rect::around(to, 9.0, 9.0));
            }
            ArrowEnd::Head(distance) => {
                let head = head * self.mark_radius() / super::MARK_RADIUS;
                let tip = point_before_end(from, to, distance);
                let base = point_before_end(from, tip, head * 0.8);
                self.line([from, base], width, dash, ink, alpha);
                let length = (tip.0 - from.0).hypot(tip.1 - from.1);
                self.add(arrowhead(from, tip, head.min(length)), ink, alpha);
                let middle = point_before_end(from, tip, head * 0.55);
                let side = head * 1.15;
                self.placer.reserve(Rect::around(middle, side, side));
            }
        }

        self.owner = None;
        self.scene.arrows.push(line.hitbox);
    }

    /// Writes the label of each round where it crosses least. Those of strong arrows choose first.
    pub(crate) fn label_arrows(&mut self, lines: &[ArrowLine], rounds: &[Round]) {
        let bounds = self.placer.bounds;
        let is_wanted = |round: &Round| {
            let middle = f32::midpoint(round.from, round.to);
            !lines[round.arrows[0]].wordings.is_empty()
                && (bounds.x..=bounds.x + bounds.w).contains(&middle)
        };
        let wanted: Vec<usize> = (0..rounds.len())
            .filter(|&i| is_wanted(&rounds[i]))
            .collect();
        self.scene.named.1 += wanted.len() as u32;
        if wanted.len() > self.per_screen(ROUNDS_MAX) {
            return;
        }

        let first_of = |position: usize| &lines[rounds[wanted[position]].arrows[0]];
        let labels = (0..wanted.len()).map(first_of);
        let labels = Vec::from_iter(labels.map(|line| (line.kind, &line.wordings[..])));
        let choose = |painter: &Painter, position: usize, text| {
            let number = wanted[position];
            painter.choose_label(lines, &rounds[number], number, text, Search::Cheapest)
        };
        let fits = |position: usize, text: &str| {
            let number = wanted[position];
            self.choose_label(lines, &rounds[number], number, text, Search::Any)
                .is_some()
        };
        let texts = if self.has_fixed_wordings {
            Vec::from_iter(labels.iter().map(|(_, wordings)| wording_at(wordings, 0)))
        } else {
            choose_wordings(&labels, &|_| 0, &fits)
        };

        // Each wording gets one place before any gets a second. An arrow that looks like a labelled
        // one and would say the same is understood without its own label.
        let mut is_labelled = vec![false; wanted.len()];
        let mut written = Vec::new();
        let look = |position: usize| (first_of(position).ink, texts[position]);
        for (may_repeat, is_faint) in [(false, false), (false, true), (true, false), (true, true)] {
            for (position, is_done) in is_labelled.iter_mut().enumerate() {
                let first = first_of(position);
                if !*is_done
                    && (first.stroke == Stroke::Faint) == is_faint
                    && written.contains(&look(position)) == may_repeat
                    && let Some(choice) = choose(self, position, texts[position])
                        .or_else(|| choose(self, position, first.bare_label.as_deref()?))
                {
                    self.write_arrow_label(choice, label_style(first));
                    written.push(look(position));
                    *is_done = true;
                }
            }
        }
        let understood = (0..wanted.len()).filter(|&position| written.contains(&look(position)));
        self.scene.named.0 += understood.count() as u32;
    }

    /// A place for the label of the round at position `number`. `None` if
    /// every place is too crowded.
    fn choose_label<'a>(
        &self,
        lines: &'a [ArrowLine],
        round: &Round,
        number: usize,
        text: &'a str,
        search: Search,
    ) -> Option<LabelChoice<'a>> {
        let first = &lines[round.arrows[0]];
        let style = label_style(first);
        let is_faint = first.stroke == Stroke::Faint;
        // The slowest message of a round is usually the one that matters.
        let duration = |line: &ArrowLine| line.hitbox.to.0 - line.hitbox.from.0;
        let longest = round
            .arrows
            .iter()
            .map(|&i| duration(&lines[i]))
            .fold(1.0, f32::max);

        let mut best: Option<LabelChoice> = None;

        // Where no label fits between two bands, that of a strong arrow may lie on them.
        let size = self.text_size(text, style);
        let is_cramped = self.lane_spacing - 2.0 * self.band_half() < size.h;
        let discount = if is_cramped && !is_faint && !self.is_vertical() {
            BAND_COST - CRAMPED_COST
        } else {
            0.0
        };

        for line in round.arrows.iter().take(ARROWS_TRIED).map(|&i| &lines[i]) {
            let short_arrow_penalty = 0.25 * (1.0 - duration(line) / longest);
            let of = (line.hitbox.message, line.hitbox.copy);
            let earlier = self
                .earlier_labels
                .iter()
                .flatten()
                .find(|label| label.of == of);
            // A growing arrow changes its slope, so a new label waits for its arrival.
            if self.earlier_labels.is_some() && line.hitbox.in_flight && earlier.is_none() {
                continue;
            }

            let is_weaker = line.is_minor() && !first.is_minor();
            let weak_arrow_penalty = if is_weaker { 0.3 } else { 0.0 };
            let penalty = short_arrow_penalty - discount + weak_arrow_penalty;

            for (rect, place_penalty) in self.places_beside(line, size) {
                let limit = best.map_or(CROWDED_COST, |best| best.cost);
                let stays =
                    earlier.is_some_and(|label| (label.line.0.1 - centre(rect).1).abs() < 1.0);
                let penalty = place_penalty + penalty - if stays { STAYING_BONUS } else { 0.0 };
                // An arrow that grows through a label does not push it away.
                if penalty >= limit || !(stays || self.placer.is_off_arrows(&rect)) {
                    continue;
                }
                let Some(cost) = self.placer.cost_below(&rect, penalty, limit) else {
                    continue;
                };
                // The slowest test comes last.
                let cost = cost + self.ambiguity_penalty(rect, number);
                if cost < limit {
                    best = Some(LabelChoice {
                        cost,
                        rect,
                        text,
                        line,
                    });
                    if search == Search::Any {
                        return best;
                    }
                }
            }
        }
        best
    }

    /// The penalty for arrows of other rounds near a label, which could be read as theirs.
    fn ambiguity_penalty(&self, label: Rect, round: usize) -> f32 {
        let nearby = self.placer.crossings(&label.padded(12.0, 7.0), Some(round));
        0.2 * nearby.min(3.0)
    }

    fn write_arrow_label(&mut self, choice: LabelChoice, style: Font) {
        let LabelChoice {
            rect, text, line, ..
        } = choice;

        // Later labels must not cover this one, and prefer to keep some distance.
        self.placer.reserve(rect.padded(4.0, 0.5));
        self.placer.add_area(rect.padded(14.0, 8.0), 0.2);

        let (x, y) = centre(rect);
        let ends = if self.is_vertical() {
            ((x, rect.y), (x, rect.y + rect.h))
        } else {
            ((rect.x, y), (rect.x + rect.w, y))
        };
        self.scene.labels.push(LabelHitbox {
            of: (line.hitbox.message, line.hitbox.copy),
            line: ends,
            half: style.size * 0.6,
        });
        self.write(rect, text.into(), style);
    }

    /// The places to the left and right of an arrow, in each gap between lanes that it crosses,
    /// with their penalties.
    fn places_beside(&self, line: &ArrowLine, size: Size) -> Vec<(Rect, f32)> {
        let ArrowHitbox { from, to, .. } = line.hitbox;
        let Size { w, h } = size;
        let rect_at = |x: f32, y: f32| Rect { x, y, w, h };
        let top = from.1.min(to.1);
        let bottom = from.1.max(to.1);

        // An arrow from a lane to itself crosses no gap. Its label goes above or after its loop.
        if bottom - top < 1.0 {
            let y = top - self.loop_height() - h / 2.0 - 2.0;
            let above = Rect::around((f32::midpoint(from.0, to.0), y), w, h);
            let after = rect_at(to.0 + 4.0, y + 2.0);
            return vec![(above, 0.0), (after, 0.2)];
        }

        let path = line.path();
        let crossed_gaps = self
            .lane_ys
            .windows(2)
            .filter(|gap| gap[1] > top + 4.0 && gap[0] < bottom - 4.0);
        let mut places = Vec::new();
        for gap in crossed_gaps.take(GAPS_TRIED) {
            let middle = f32::midpoint(gap[0], gap[1]);
            let reach = ((gap[1] - gap[0] - h) / 2.0 - 5.0).max(0.0);
            for share in [0.0, -0.25, 0.25, -0.5, 0.5, -0.75, 0.75, -1.0, 1.0_f32] {
                let y = middle + share * reach;
                if !(top - h / 2.0..=bottom + h / 2.0).contains(&y) {
                    continue;
                }

                // A slanted arrow needs more distance, or it would touch a corner of the label.
                let (x, slope) = crossing(&path, y);
                let clearance = 5.0 + slope.abs() * h / 2.0;

                // Prefer the middle of the gap, the middle of the arrow, and then the left side.
                let along_arrow = (y - top) / (bottom - top);
                let penalty = share.abs() * 0.12 + 0.25 * (along_arrow - 0.5).abs();
                places.push((rect_at(x - clearance - w, y - h / 2.0), penalty));
                places.push((rect_at(x + clearance, y - h / 2.0), penalty + 0.02));
            }
        }

        // There may be room behind the arrow's tail, and beyond its head on an outer lane.
        let outer_lanes = [(self.lane_ys.first(), -1.0), (self.lane_ys.last(), 1.0)];
        let heads = outer_lanes.into_iter().filter(|(y, _)| *y == Some(&to.1));
        let tail = (from, (from.1 - to.1).signum());
        for (end, side) in heads.map(|(_, side)| (to, side)).chain([tail]) {
            let y = end.1 + side * (self.band_half() + 2.5 + h / 2.0);
            for shift in [0.0, -0.3, 0.3, -0.8, 0.8_f32] {
                let place = Rect::around((end.0 + shift * w, y), w, h);
                places.push((place, BEYOND_LANE_COST + shift.abs()));
            }
        }
        places
    }
}
