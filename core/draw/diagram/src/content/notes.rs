//! What every layout says about its content: labels, rings, the legend and the note.

use super::{Content, Mark, Transmission, WITHIN_GROUP};
use crate::layout::{ArrowEnd, ArrowLine, DUPLICATE_DASH, Emphasis, LINK_DASH};
use crate::legend::{LegendSymbol, explain_vectors};
use crate::message_kinds::label_wordings;
use crate::scene::ArrowHitbox;
use crate::theme::ColourRole;
use crate::visible_records;
use lightcone_base::format::pluralize;
use lightcone_spec::ClockLabels;
use lightcone_trace::hints::{BandHint, MessageHint, Stroke};
use lightcone_trace::{DropReason, MessageId, NodeId, RecordId, RecordKind, drop_reason};
use std::collections::BTreeSet;

/// The note counts more idle processes than this instead of naming them, and more clock entries
/// than that.
const IDLE_NAMED_MAX: usize = 2;
const ENTRIES_NAMED_MAX: usize = 4;

/// What a layout has drawn, as far as the legend explains it.
pub(crate) struct DrawnSymbols<'a> {
    pub(crate) kinds: BTreeSet<RecordKind>,
    pub(crate) lines: &'a [ArrowLine],
    pub(crate) bands: Vec<&'a BandHint>,
}

impl Content<'_> {
    /// The label of one copy of a message, longest wording first.
    pub(crate) fn message_wordings(
        &self,
        message: MessageId,
        copy: u16,
        hint: &MessageHint,
    ) -> Vec<String> {
        let mut wordings = self.original_wordings(message, copy, hint);
        self.words.reword_wordings(&mut wordings);
        wordings
    }

    fn original_wordings(&self, message: MessageId, copy: u16, hint: &MessageHint) -> Vec<String> {
        label_wordings(self.run, self.index, message, copy, hint)
    }

    /// The same for an arrow, which may be a link-layer frame or start at a retransmission.
    pub(crate) fn wordings_of(&self, drawn: &Transmission) -> Vec<String> {
        let arrow = drawn.arrow;
        if arrow.link {
            return Vec::new();
        }
        let mut wordings = self.original_wordings(arrow.message, arrow.copy, &drawn.hint);
        if let Some(shortest) = wordings.last()
            && drawn.start != arrow.origin
        {
            wordings = vec![format!("{shortest} resent"), "resent".into()];
        }
        self.words.reword_wordings(&mut wordings);
        wordings
    }

    /// The label of an arrow that has none where a box at one of its ends says what it carries.
    pub(crate) fn label_without_box(&self, drawn: &Transmission) -> Vec<String> {
        let label = self.run.display_message_label(drawn.arrow.message);
        vec![self.words.label(&label)]
    }

    /// The line of a message as every layout styles it. It has no place yet.
    pub(crate) fn styled_line(&self, hitbox: ArrowHitbox, hint: &MessageHint) -> ArrowLine {
        // A message that makes the cut inconsistent, or that is delayed, stands out.
        let ArrowHitbox { message, copy, .. } = hitbox;
        let is_backwards = !hitbox.link && self.view.crosses_cut_backwards(message);
        let is_delayed = !hitbox.link && self.index.delayed().contains(&(message, copy));
        let is_heavy = is_backwards || is_delayed;
        let stroke = if is_heavy {
            Stroke::Strong
        } else if !hitbox.link && self.is_in_tail(message) {
            Stroke::Faint
        } else {
            hint.stroke
        };
        ArrowLine {
            hitbox,
            bends: Vec::new(),
            end: ArrowEnd::Head(0.0),
            ink: if is_backwards {
                ColourRole::Bad
            } else {
                ColourRole::ink(hint.hue)
            },
            stroke,
            alpha: if is_backwards {
                1.0
            } else {
                self.alpha_of(hitbox.origin)
            },
            dash: if hitbox.link {
                Some(LINK_DASH)
            } else {
                (copy > 1).then_some(DUPLICATE_DASH)
            },
            is_heavy,
            wordings: Vec::new(),
        }
    }

    /// The lit records, except those that only lead up to a violation. A violation cites the
    /// offending one last.
    pub(crate) fn offending_records(&self) -> Vec<RecordId> {
        let violations = self.run.violations();
        let mut offending = self.view.lit.clone();
        offending.retain(|id| {
            let is_last = violations
                .iter()
                .any(|found| found.events.last() == Some(id));
            is_last || !violations.iter().any(|found| found.events.contains(id))
        });
        offending
    }

    /// The emphasis of the records that a mark stands for.
    pub(crate) fn emphasis(
        &self,
        offending: &[RecordId],
        represents: &dyn Fn(RecordId) -> bool,
    ) -> Emphasis {
        let view = self.view;
        let includes = |ids: &[RecordId]| ids.iter().copied().any(represents);
        let mut chosen = view.chosen.into_iter().flatten().chain(view.focus);
        let is_wrong = includes(offending);
        Emphasis {
            is_selected: chosen.any(represents) || includes(&view.ringed),
            is_wrong,
            is_involved: !is_wrong && includes(&view.lit),
            is_found: includes(&view.hits),
        }
    }

    pub(crate) fn legend(&self, drawn: &DrawnSymbols<'_>) -> Vec<(LegendSymbol, &'static str)> {
        let has_stroke = |stroke: Stroke| {
            let mut lines = drawn.lines.iter();
            lines.any(|line| line.stroke == stroke && !line.hitbox.link)
        };
        let has_band = |letter: &str| {
            let mut words = drawn.bands.iter().filter_map(|band| band.wordings.last());
            words.any(|word| word == letter)
        };
        let mut legend = LegendSymbol::all(self.index);
        legend.retain(|&(symbol, _)| match symbol {
            LegendSymbol::Band(key) => has_band(key.letter),
            LegendSymbol::Event(RecordKind::Drop) => {
                drawn.lines.iter().any(|line| line.end == ArrowEnd::Lost)
            }
            LegendSymbol::Event(kind) => drawn.kinds.contains(&kind),
            LegendSymbol::Routine => has_stroke(Stroke::Faint) && self.index.hints.is_from_lab(),
            LegendSymbol::Notification => has_stroke(Stroke::Dashed),
            LegendSymbol::Violation => {
                let mut offending = self.offending_records().into_iter();
                offending.any(|id| self.mark_of(id).is_some())
            }
            LegendSymbol::Tear | LegendSymbol::Vote { .. } => false,
        });
        legend
    }

    /// Explains the thin rings and the clocks. `clockless` is the number of clocks without room.
    pub(crate) fn remarks_on_marks(&self, clockless: u32) -> Vec<String> {
        let mut remarks = Vec::new();
        let offending = self.offending_records();
        let has_thin_ring = |mark: &Mark| {
            let represents = |id| id == mark.id || mark.shared.contains(&id);
            self.emphasis(&offending, &represents).is_involved
        };
        if !self.is_dense && self.marks.iter().any(has_thin_ring) {
            remarks.push("Thin ring: involved in the violation.".into());
        }
        remarks.extend(self.explain_clocks());
        if clockless > 0 && !self.is_dense {
            let missing = match self.view.labels {
                ClockLabels::None => pluralize(clockless, "name", "names"),
                _ => pluralize(clockless, "clock", "clocks"),
            };
            remarks.push(format!("No room for {missing}."));
        }
        remarks
    }

    /// Names the processes that share a lane, since the sentences speak of them singly.
    pub(crate) fn explain_group(&self) -> Option<String> {
        let lane = self.lanes.all.iter().find(|lane| lane.is_group)?;
        let names = (0..).zip(self.run.display_names());
        let members =
            names.filter(|(node, _)| self.lanes.of_node(*node) == self.lanes.of_node(lane.node));
        let members = Vec::from_iter(members.map(|(_, name)| name.as_str()));
        Some(format!("{}: {}.", lane.name, members.join(", ")))
    }

    /// What is not drawn, as plurals.
    pub(crate) fn hidden_things(&self) -> Vec<String> {
        let mut hidden = Vec::from_iter(self.idle_lanes());
        hidden.extend(self.undrawn_losses());
        if self.view.is_overview() {
            if self.has_undrawn_messages() {
                hidden.push("minor messages".into());
            }
            return hidden;
        }
        if self.view.skips_background() {
            // A list that changes as the picture scrolls would wrap, and move the lanes.
            let has_background = self.index.foreground.len() < self.trace.len() as usize;
            if has_background || !self.hidden.is_empty() {
                hidden.push("bookkeeping".into());
            }
            return hidden;
        }
        for &plural in &self.hidden {
            hidden.push(match self.index.hints.run.groups.first() {
                Some(group) if plural == WITHIN_GROUP => {
                    format!("traffic between {}", group.plural)
                }
                _ => plural.into(),
            });
        }
        hidden
    }

    /// Whether an overview leaves out a message for which no bar or fold stands.
    fn has_undrawn_messages(&self) -> bool {
        // Each row of a figure that wraps has to give the same answer.
        let (first, end) = visible_records(self.trace, self.index, self.view);
        let is_closed = |id| {
            let plan = self.view.mode.plan();
            plan.is_some_and(|plan| plan.bar_of(id).is_some() || plan.fold_at(id).is_some())
        };
        (first..end).any(|id| {
            let mut sent = self.trace.record(id).sent_messages();
            sent.any(|message| !self.shows_message(message)) && !is_closed(id)
        })
    }

    /// Counts the random losses that a figure has no cross for. The screen has its metrics.
    fn undrawn_losses(&self) -> Option<String> {
        if !self.view.footer || self.is_dense {
            return None;
        }
        // Each row of a figure that wraps has to give the same count.
        let (first, end) = visible_records(self.trace, self.index, self.view);
        let is_undrawn_loss = |&id: &RecordId| {
            let record = self.trace.record(id);
            record.kind == RecordKind::Drop
                && drop_reason(record) == DropReason::Loss
                && record
                    .message_id()
                    .is_some_and(|message| !self.shows_message(message))
                && !self.index.excludes(id)
        };
        let count = (first..end).filter(is_undrawn_loss).count() as u64;
        (count > 0).then(|| pluralize(count, "lost message", "lost messages"))
    }

    /// Names the clocks, or says how to read vectors in which changes are marked.
    fn explain_clocks(&self) -> Option<String> {
        let clocks = self.marks.iter().flat_map(|mark| &mark.clock);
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
            .filter(|&node| self.lanes.of_node(node).is_none() && self.index.filter().is_none())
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
