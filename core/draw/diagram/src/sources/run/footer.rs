//! Collects what the legend and the note of a diagram say.

use super::RunRow;
use crate::Axis;
use crate::content::{Mark, WITHIN_GROUP};
use crate::layout::{ArrowEnd, ArrowLine};
use crate::legend::{DiagramNote, LegendSymbol, explain_vectors};
use lightcone_base::format::pluralize;
use lightcone_trace::hints::Stroke;
use lightcone_trace::{NodeId, RecordKind};

/// The note counts more idle processes than this instead of naming them, and more clock entries
/// than that.
const IDLE_NAMED_MAX: usize = 2;
const ENTRIES_NAMED_MAX: usize = 4;

impl RunRow<'_> {
    pub(super) fn describe_symbols(&mut self, lines: &[ArrowLine]) {
        let spots = || {
            self.spots
                .iter()
                .filter(|spot| self.is_in_row(spot.x) && !self.is_in_box(spot.x, spot.lane))
        };
        let has_kind = |kind: RecordKind| match kind {
            RecordKind::Drop => lines.iter().any(|line| line.end == ArrowEnd::Lost),
            _ => spots().any(|spot| spot.kind == kind),
        };
        let has_stroke = |stroke: Stroke| {
            lines
                .iter()
                .any(|line| line.stroke == stroke && !line.hitbox.link)
        };
        let has_band = |letter: &str| {
            self.bands
                .iter()
                .any(|band| band.hint.wordings.last().is_some_and(|word| word == letter))
        };
        // Where letters need the room, dots and rings go without saying.
        let is_obvious = |kind: RecordKind| {
            self.has_columns() && matches!(kind, RecordKind::Send | RecordKind::Receive)
        };
        let mut legend = LegendSymbol::all(self.index);
        legend.retain(|&(symbol, _)| match symbol {
            LegendSymbol::Band(key) => has_band(key.letter),
            LegendSymbol::Event(kind) => has_kind(kind) && !is_obvious(kind),
            LegendSymbol::Routine => has_stroke(Stroke::Faint) && self.index.hints.is_from_lab(),
            LegendSymbol::Notification => has_stroke(Stroke::Dashed),
            LegendSymbol::Violation => self
                .view
                .lit
                .iter()
                .any(|&id| self.content.mark_of(id).is_some() && !self.involved.contains(&id)),
            LegendSymbol::Tear | LegendSymbol::Vote { .. } => false,
        });
        self.painter.scene.legend = legend;
    }

    pub(super) fn write_note(&mut self) {
        let mut remarks = Vec::new();
        if self.content.is_dense {
            remarks.push("Too many events to draw. Zoom in to see messages.".into());
        }
        let is_to_scale = self
            .projection
            .scale
            .is_some_and(|scale| scale.is_to_scale && scale.silences.is_empty());
        if self.view.is_overview() {
            remarks.push(
                if self.view.axis == Axis::Time {
                    "Overview."
                } else {
                    "Overview, not to scale."
                }
                .into(),
            );
            if self.content.marks.iter().any(|mark| mark.bar.is_some()) {
                remarks.push("A bar is a round of messages between the marked processes.".into());
            }
            self.content.hidden = vec!["minor messages"];
        } else if self.shows_only_order() {
            remarks.push("Only the order of events is given, so the axis has no times.".into());
        } else if self.view.axis == Axis::Story && !is_to_scale {
            remarks.push("Not to scale.".into());
        }
        if self.run.scenario().setup.ends_holding()
            && self.view.seen_us.is_none()
            && self
                .painter
                .scene
                .arrows
                .iter()
                .any(|arrow| arrow.in_flight)
        {
            remarks.push("Dashed arrows that end between lanes are still in transit.".into());
        }
        remarks.extend(self.explain_sides());
        let has_thin_ring = |mark: &Mark| {
            let represents = |id| id == mark.id || mark.shared.contains(&id);
            self.emphasis(&represents).is_involved
        };
        if !self.content.is_dense && self.content.marks.iter().any(has_thin_ring) {
            remarks.push("Thin ring: involved in the violation.".into());
        }
        remarks.extend(self.explain_clocks());
        if self.painter.scene.clockless > 0 && !self.content.is_dense {
            let noun = if self.view.labels == lightcone_spec::ClockLabels::None {
                "name"
            } else {
                "clock"
            };
            remarks.push(format!(
                "No room for {}.",
                pluralize(self.painter.scene.clockless, noun, &format!("{noun}s"))
            ));
        }
        let between = self
            .index
            .hints
            .run
            .groups
            .first()
            .map(|group| format!("traffic between {}", group.plural));
        let name = |&plural: &&str| {
            between
                .clone()
                .filter(|_| plural == WITHIN_GROUP)
                .unwrap_or_else(|| plural.into())
        };
        let hidden = self
            .idle_lanes()
            .into_iter()
            .chain(self.content.hidden.iter().map(name))
            .collect();
        self.painter.scene.note = DiagramNote { remarks, hidden };
    }

    /// Names the clocks, or says how to read vectors in which changes are marked.
    fn explain_clocks(&self) -> Option<String> {
        let clocks = self.content.marks.iter().flat_map(|mark| &mark.clock);
        match clocks.map(|clock| clock.runs.len()).max()? {
            0 => None,
            1 => Some(format!("{}.", self.index.clock_title(self.view.labels)?)),
            _ => Some(explain_vectors(self.run.display_names(), ENTRIES_NAMED_MAX)),
        }
    }

    /// The lanes that are left out, such as "idle clients".
    fn idle_lanes(&self) -> Option<String> {
        let all = 0..self.run.names().len() as NodeId;
        let idle: Vec<NodeId> = all
            .clone()
            .filter(|&node| {
                self.content.lanes.of_node(node).is_none() && self.index.filter().is_none()
            })
            .collect();
        let role = self.run.role(*idle.first()?);
        let is_whole_role = idle.len() > 1
            && all
                .into_iter()
                .all(|node| idle.contains(&node) == (self.run.role(node) == role));
        Some(match idle.len() {
            _ if is_whole_role && !role.ends_with('s') => format!("idle {}s", role.to_lowercase()),
            ..=IDLE_NAMED_MAX => {
                let names: Vec<&str> = idle
                    .iter()
                    .map(|&node| self.run.display_names()[usize::from(node)].as_str())
                    .collect();
                format!("idle {}", names.join(" and "))
            }
            count => format!("{count} idle processes"),
        })
    }
}
