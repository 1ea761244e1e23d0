//! What every layout says about its content: labels, rings, the legend and the note.

use super::{Content, Mark, Transmission, WITHIN_GROUP};
use crate::index::folding::REDIRECTS;
use crate::index::message_kinds::kind_of_message;
use crate::index::message_kinds::label_wordings;
use crate::layout::axis::visible_records;
use crate::layout::legend::{LegendSymbol, explain_vectors};
use crate::layout::painter::{ArrowEnd, ArrowLine, DUPLICATE_DASH, Emphasis, LINK_DASH};
use crate::scene::ArrowHitbox;
use crate::scene::theme::ColourRole;
use lightcone_base::format::pluralize;
use lightcone_spec::ClockLabels;
use lightcone_trace::NONE;
use lightcone_trace::hints::{BandHint, MessageHint, Stroke};
use lightcone_trace::{DropReason, MessageId, NodeId, RecordId, RecordKind, drop_reason};
use std::collections::BTreeSet;

/// The note counts more idle processes than this instead of naming them, and more clock entries
/// than that.
const IDLE_NAMED_MAX: usize = 2;
const ENTRIES_NAMED_MAX: usize = 4;
/// A figure names at most so many kinds of bookkeeping, and otherwise sums them up.
const HIDDEN_NAMED_MAX: usize = 2;
const MINOR_MESSAGES: &str = "minor messages";
/// More texts would take the room of the diagram. The steps quote each of them too.
const LETTERS_EXPLAINED_MAX: usize = 8;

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
            kind: kind_of_message(self.run, Some(message), hitbox.link || message == NONE),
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
        remarks.extend(self.explain_letters());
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

    /// Gives the text of each letter that a chip or an arrow has.
    fn explain_letters(&self) -> Vec<String> {
        let letters = &self.index.hints.summary.letters;
        if letters.is_empty() {
            return Vec::new();
        }
        let chips = self.marks.iter().filter_map(|mark| self.hints(mark.id));
        let chips = chips.filter_map(|hints| Some(&hints.chip.as_ref()?.0));
        let labels = self.arrows.iter().flat_map(|drawn| &drawn.hint.wordings);
        let texts = chips.chain(labels.flatten());
        let words = Vec::from_iter(texts.flat_map(|text| text.split([' ', ',', '='])));
        let used = letters
            .iter()
            .filter(|(letter, _)| words.contains(&letter.as_str()));
        let explain = |(letter, text)| format!("{letter}: “{text}”.");
        used.take(LETTERS_EXPLAINED_MAX).map(explain).collect()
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
            hidden.extend(self.undrawn_messages().into_iter().map(String::from));
            return hidden;
        }
        if self.view.skips_background() {
            // A list that changes as the picture scrolls would wrap, and move the lanes.
            let has_background = self.index.foreground.len() < self.trace.len() as usize;
            if has_background || !self.hidden.is_empty() {
                hidden.extend(self.index.hints.summary.names().map(String::from));
                hidden.push("bookkeeping".into());
            }
            return hidden;
        }
        // A figure has no button that shows what is hidden, so a long list would not help.
        let (folds, mut rest): (Vec<&str>, Vec<&str>) = self.hidden.iter().partition(|name| {
            self.index
                .hints
                .summary
                .names()
                .chain([REDIRECTS])
                .any(|fold| fold == **name)
        });
        if self.view.footer && rest.len() > HIDDEN_NAMED_MAX {
            rest = vec![MINOR_MESSAGES];
        }
        for plural in folds.into_iter().chain(rest) {
            hidden.push(match self.index.hints.run.groups.first() {
                Some(group) if plural == WITHIN_GROUP => {
                    format!("traffic between {}", group.plural)
                }
                _ => plural.into(),
            });
        }
        hidden
    }

    /// What an overview calls the messages that it leaves out, unless a bar or a column stands for
    /// them.
    fn undrawn_messages(&self) -> Vec<&'static str> {
        // Each row of a figure that wraps has to give the same answer.
        let (first, end) = visible_records(self.trace, self.index, self.view);
        let Some(plan) = self.plan else {
            return Vec::new();
        };

        let mut names = Vec::from_iter(plan.folded.iter().copied());
        let is_grouped = |&node: &NodeId| self.lanes.is_grouped(node);
        if plan.redirecting.iter().any(is_grouped) {
            names.push(REDIRECTS);
        }
        let is_minor = |message| !self.shows_message(message) && self.fold_of(message).is_none();
        let has_minor = (first..end).any(|id| {
            let mut sent = self.trace.record(id).sent_messages();
            sent.any(is_minor) && plan.bar_of(id).is_none() && plan.fold_at(id).is_none()
        });
        names.extend(has_minor.then_some(MINOR_MESSAGES));
        names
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
