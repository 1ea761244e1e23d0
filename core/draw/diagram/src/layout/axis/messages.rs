//! The arrows of messages, from the send to the receive or the loss.

use super::RunRow;
use crate::layout::painter::{ArrowEnd, ArrowLine, FORBIDDEN, LabelPlacer, WAITING_DASH};
use crate::scene::geometry::{centre, lerp, point_on_path};
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, Point, Rect, Shape, ShapeOwner};
use crate::select::drawing::{EarlyArrival, Flight, Transmission};
use crate::select::times::Axis;
use lightcone_base::sort::sort_by_key;
use lightcone_trace::hints::{Hue, MessageHint, Stroke};
use lightcone_trace::{DropReason, RecordId};

/// The opacity of an arrow that only passes through the picture, or is beside the point of an
/// explanation.
const MINOR_ALPHA: f32 = 0.35;
/// How far the arrow of a held message reaches towards its receiver.
const HELD_FRACTION: f32 = 0.85;
/// A still picture must show where a message in transit is going. So its arrow is at least this
/// long on the axis, and stops this share of the lanes' spacing before its receiver.
const STILL_LENGTH_MIN: f32 = 24.0;
const STILL_GAP: f32 = 0.35;
const DOT_RADIUS: f32 = 3.6;
/// The side of the square around a cross that other arrows should stay out of.
const CROSS_ROOM: f32 = 14.0;

impl RunRow<'_> {
    /// The arrows in view, from left to right.
    pub(super) fn arrow_lines(&self) -> Vec<ArrowLine> {
        let mut arrows = Vec::from_iter(&self.drawing.arrows);
        sort_by_key(&mut arrows, |drawn| drawn.arrow.origin);
        let mut lines = Vec::from_iter(arrows.into_iter().map(|drawn| self.finished_line(drawn)));

        let waiting = self.drawing.arrows.iter();
        lines.extend(waiting.filter_map(|drawn| self.waiting_line(drawn)));

        // Add the messages whose ends are not known yet.
        let is_in_tray = self.view.cursor.now_us.is_some() && self.drawing.has_tray();
        let unfinished = self.moment.flights.iter().filter(|flight| {
            !is_in_tray && self.drawing.shows_flight(flight) && known_line(&lines, flight).is_none()
        });
        let growing: Vec<ArrowLine> = unfinished
            .filter_map(|flight| self.growing_line(flight))
            .collect();
        lines.extend(growing);
        if self.is_finished_figure() {
            self.add_waiting_lines(&mut lines);
        }

        lines.retain(|line| {
            line.hitbox.to.0 >= self.plot.x - 8.0 && line.hitbox.from.0 <= self.plot.right() + 8.0
        });
        if !self.is_draft {
            self.move_crosses_off_arrows(&mut lines);
        }
        lines
    }

    fn is_finished_figure(&self) -> bool {
        self.view.footer && self.x_of_now().is_none()
    }

    /// Adds the messages that wait at a paused process, and so are not in transit.
    fn add_waiting_lines(&self, lines: &mut Vec<ArrowLine>) {
        for message in self.drawing.unreceived_messages() {
            let mut flights = self.moment.flights.iter();
            if flights.any(|flight| flight.message == message.id) {
                continue;
            }

            // The arrow stops just short of the receiver's band.
            let [sender, receiver] = message.lanes;
            let (from, _) = self.end_point(message.send, sender, receiver);
            let way = self.lane_y(receiver) - from.1;
            let shortfall = (self.painter.band_half() + 2.0).copysign(way);
            let hitbox = ArrowHitbox {
                message: message.id,
                copy: 1,
                origin: message.send,
                from,
                to: (
                    from.0 + 0.3 * way.abs().max(STILL_LENGTH_MIN),
                    from.1 + way - shortfall,
                ),
                in_flight: true,
                ..ArrowHitbox::default()
            };
            lines.push(ArrowLine {
                dash: Some(WAITING_DASH),
                ..self.styled_line(hitbox, message.hint, ArrowEnd::Head(0.0))
            });
        }
    }

    /// Moves the crosses of lost messages off other arrows, which would otherwise look lost too.
    fn move_crosses_off_arrows(&self, lines: &mut [ArrowLine]) {
        let (lost, others): (Vec<_>, Vec<_>) = lines
            .iter_mut()
            .partition(|line| line.end == ArrowEnd::Lost);
        if lost.is_empty() {
            return;
        }

        let mut placer = LabelPlacer::new(self.painter.bounds);
        for line in others {
            placer.add_line(line.hitbox.from, line.hitbox.to);
        }

        // Only the story axis lets a cross move in time. On the others, its position says exactly
        // when the message was lost.
        let shifts: &[f32] = match self.view.axis {
            Axis::Story => &[0.0, 7.0, -7.0, 14.0, -14.0],
            _ => &[0.0],
        };
        for line in lost {
            let ArrowHitbox { from, to, .. } = line.hitbox;
            // A cross stays on the band of a crashed receiver, or else between its two lanes.
            let reach = if self.painter.lane_ys.contains(&to.1) {
                self.painter.band_half()
            } else {
                let spacing = self.painter.track_spacing;
                0.3 * spacing.unwrap_or(self.painter.lane_spacing)
            };
            let place = |dx: f32, dy: f32| {
                let room = Rect::around((to.0 + dx, to.1 + dy), CROSS_ROOM, CROSS_ROOM);
                (room, 0.02 * dx.abs() + 0.005 * dy.abs())
            };
            let mut places = shifts
                .iter()
                .filter(|&dx| to.0 + dx > from.0)
                .flat_map(|&dx| [0.0, 0.5, -0.5, 1.0, -1.0].map(|share| place(dx, share * reach)));
            if (0.5..FORBIDDEN).contains(&placer.cover(&place(0.0, 0.0).0))
                && let Some((room, _)) = placer.cheapest(&mut places, FORBIDDEN)
            {
                line.hitbox.to = centre(room);
            }
        }
    }

    /// The end of an arrow at a record: its mark, or the edge of the box that stands for it. Also
    /// returns how far before that point an arrowhead must stop.
    fn end_point(&self, id: RecordId, lane: usize, other_lane: usize) -> (Point, f32) {
        let spot = self.spot_of(id).map(|spot| spot.at);
        let (x, y) = spot.unwrap_or((self.projection.x_of(id), self.lane_y(lane)));
        if self.is_in_box(x, lane) {
            let y = self.lane_y(lane);
            let to_edge = self
                .painter
                .band_half()
                .copysign(self.lane_y(other_lane) - y);
            return ((x, y + to_edge), 0.0);
        }

        let head_gap = if spot.is_some() {
            self.painter.mark_radius() + 0.8
        } else {
            0.0
        };
        ((x, y), head_gap)
    }

    fn finished_line(&self, drawn: &Transmission) -> ArrowLine {
        let arrow = drawn.arrow;
        let [sender, receiver] = drawn.lanes;
        let (from, _) = self.end_point(drawn.start, sender, receiver);
        let arrival = drawn.arrival.map_or(arrow.end, EarlyArrival::record);
        let (to, end) = match self.drawing.loss_of(drawn) {
            Some(reason) => (self.loss_point(drawn, reason, from), ArrowEnd::Lost),
            None => {
                let (to, distance) = self.end_point(arrival, receiver, sender);
                (to, ArrowEnd::Head(distance))
            }
        };
        let hitbox = ArrowHitbox {
            message: arrow.message,
            copy: arrow.copy,
            origin: arrow.origin,
            end: Some(arrow.end),
            from,
            to,
            in_flight: false,
            link: arrow.link,
        };

        let mut line = self.styled_line(hitbox, &drawn.hint, end);
        line.start = self.drawing.marked_record(drawn.start);
        line.arrival = Some(self.drawing.marked_record(arrival));
        line.label = self.drawing.label_of(drawn);
        if line.label.is_empty() && self.drawing.ends_in_foreign_box(drawn) {
            line.label = self.drawing.label_without_box(drawn);
        }
        if end != ArrowEnd::Lost {
            line.alpha = line.alpha.min(self.drawing.alpha_of(arrow.end));
        }

        // Fade an arrow that touches a thin lane, or has neither end in the picture.
        let is_thin = drawn
            .lanes
            .iter()
            .any(|&lane| self.drawing.lanes.all[lane].is_thin);
        let is_passing = from.0 < self.plot.x && to.0 > self.plot.right() && self.view.rows <= 1;
        if (is_thin || is_passing) && !self.is_evidence(&hitbox) {
            line.alpha = line.alpha.min(MINOR_ALPHA);
        }
        // Only what the explanation is about keeps its label.
        if line.alpha <= MINOR_ALPHA && self.drawing.focus().is_none() || is_thin || is_passing {
            line.label.clear();
        }
        line
    }

    /// The wait of a message that has arrived early, along its receiver's lane.
    fn waiting_line(&self, drawn: &Transmission) -> Option<ArrowLine> {
        let label = drawn.arrival?.label();
        let mut line = self.finished_line(drawn);
        let (to, gap) = self.end_point(drawn.arrow.end, drawn.lanes[1], drawn.lanes[0]);
        line.hitbox.from = line.hitbox.to;
        line.hitbox.to = to;
        line.end = ArrowEnd::Head(gap);
        line.start = line.arrival?;
        line.arrival = Some(self.drawing.marked_record(drawn.arrow.end));
        Some(line.into_wait(self.drawing.words.label(label)))
    }

    fn styled_line(&self, hitbox: ArrowHitbox, hint: &MessageHint, end: ArrowEnd) -> ArrowLine {
        let mut line = self.drawing.styled_line(hitbox, hint);
        line.end = end;
        if self.is_evidence(&hitbox) {
            line.alpha = 1.0;
        } else if !self.view.pointer.evidence.is_empty() && self.drawing.focus().is_none() {
            line.alpha = MINOR_ALPHA;
        }
        if hitbox.in_flight {
            line.start = self.drawing.marked_record(hitbox.origin);
            if !hitbox.link && line.alpha >= 1.0 {
                line.label = self
                    .drawing
                    .message_label(hitbox.message, hitbox.copy, hint);
            }
        }
        line
    }

    /// Where a lost message ends: on the lane of a crashed receiver, at the edge of a partition's
    /// box, or just short of the receiver.
    fn loss_point(&self, drawn: &Transmission, reason: DropReason, from: Point) -> Point {
        let id = drawn.arrow.end;
        let [sender, receiver] = drawn.lanes;
        let x = self.projection.x_of(id).max(from.0 + 7.0);
        if reason == DropReason::Crashed || sender == receiver {
            return (x, self.lane_y(receiver));
        }
        if reason == DropReason::Partition
            && let Some(side) = self.drawing.side_that_stops(id, drawn.lanes)
        {
            let goes_down = sender < receiver;
            let is_at_lower_edge = side.lanes.contains(&sender) == goes_down;
            return (x, self.edges_of(&side)[usize::from(is_at_lower_edge)]);
        }
        let last = if sender < receiver {
            receiver - 1
        } else {
            receiver + 1
        };
        (x, f32::midpoint(self.lane_y(last), self.lane_y(receiver)))
    }

    /// A message in transit whose end is not known yet.
    fn growing_line(&self, flight: &Flight) -> Option<ArrowLine> {
        let sender = self.drawing.lanes.of_node(flight.nodes[0])?;
        let receiver = self.drawing.lanes.of_node(flight.nodes[1])?;
        let (from, _) = self.end_point(flight.origin, sender, receiver);

        // Along the axis, the arrow reaches the current time. Only a held message can be in transit
        // beyond its planned arrival.
        let cursor_us = self
            .view
            .cursor
            .now_us
            .or(self.view.cursor.seen_us)
            .unwrap_or(self.moment.at_us.max(self.times.end_us()))
            .max(flight.sent_us);
        let is_held = self.times.holds_messages_at(cursor_us);
        let tip_us = if is_held {
            cursor_us
        } else {
            cursor_us.min(flight.arrive_us.max(flight.sent_us))
        };
        // A slide in motion has a cursor, but hides it.
        let is_still = self.view.cursor.now_us.is_none()
            && self.view.cursor.seen_us.is_some()
            && !self.view.cursor.is_hidden;
        let x = self
            .x_of_now()
            .unwrap_or_else(|| self.projection.x_of_time(tip_us as f64))
            .max(from.0 + if is_still { STILL_LENGTH_MIN } else { 0.5 });

        // Across the lanes, it covers a fraction of the way to the receiver.
        let progress = (tip_us - flight.sent_us) as f32
            / (flight.arrive_us.max(flight.sent_us + 1) - flight.sent_us) as f32;
        let way = self.lane_y(receiver) - from.1;
        let fraction = if is_still {
            (1.0 - STILL_GAP * self.painter.lane_spacing / way.abs()).max(0.5)
        } else if is_held {
            HELD_FRACTION
        } else {
            progress.clamp(0.03, 0.93)
        };
        let to = (x, from.1 + way * fraction);

        let frame_hint = MessageHint::new(Hue::Grey).faint();
        let mut line = self.styled_line(
            in_transit(flight, from, to),
            self.drawing.hint_of(flight).unwrap_or(&frame_hint),
            ArrowEnd::Head(0.0),
        );
        if is_held && !is_still {
            line.dash = Some(WAITING_DASH);
        }
        Some(line)
    }

    /// Puts a dot on each arrow whose message is in transit at the cursor.
    pub(super) fn draw_messages_in_transit(&mut self, lines: &[ArrowLine]) {
        let Some(x) = self.x_of_now() else { return };
        for flight in &self.moment.flights {
            let Some(line) = known_line(lines, flight) else {
                continue;
            };
            let ArrowHitbox { from, to, .. } = line.hitbox;
            let fraction = ((x - from.0) / (to.0 - from.0).max(0.01)).clamp(0.02, 0.97);
            let at = point_on_path(&line.path(), lerp(from, to, fraction).0, |point| point.0);
            let fading = if line.stroke == Stroke::Faint {
                0.6
            } else {
                1.0
            };
            let dot = Shape::Disc { at, r: DOT_RADIUS };

            self.painter.owner = Some(ShapeOwner::Arrow(self.painter.scene.arrows.len()));
            self.painter.add(dot, line.ink, line.alpha * fading);
            self.painter.owner = None;
            self.painter.scene.arrows.push(in_transit(flight, from, at));
        }
    }

    fn is_evidence(&self, arrow: &ArrowHitbox) -> bool {
        self.drawing.is_evidence(arrow.message, arrow.origin)
    }

    /// Underlays the arrows behind an explanation, and one causal path between the two selected
    /// events.
    pub(super) fn highlight(&mut self, lines: &[ArrowLine]) {
        for line in lines {
            if self.is_evidence(&line.hitbox) {
                self.painter.line(
                    [line.hitbox.from, line.hitbox.to],
                    8.0,
                    None,
                    ColourRole::Accent,
                    0.22,
                );
            }
        }
        let path = self.drawing.causal_path();
        let points = Vec::from_iter(path.into_iter().filter_map(|id| self.point_of(id)));
        for pair in points.windows(2) {
            self.painter.underlay_path([pair[0], pair[1]]);
        }
    }
}

/// The finished arrow of a message that is in transit at the cursor, if the run is known beyond the
/// cursor.
fn known_line<'a>(lines: &'a [ArrowLine], flight: &Flight) -> Option<&'a ArrowLine> {
    lines.iter().find(|line| {
        let ArrowHitbox {
            origin,
            message,
            copy,
            in_flight,
            ..
        } = line.hitbox;
        !in_flight && (origin, message, copy) == (flight.origin, flight.message, flight.copy)
    })
}

fn in_transit(flight: &Flight, from: Point, to: Point) -> ArrowHitbox {
    let Flight {
        copy, origin, link, ..
    } = *flight;
    ArrowHitbox {
        message: flight.message,
        copy,
        origin,
        end: None,
        from,
        to,
        in_flight: true,
        link,
    }
}
