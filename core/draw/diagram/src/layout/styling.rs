//! How both layouts of a run show its drawing: strokes, rings, the legend and the note.

use crate::layout::legend::LegendSymbol;
use crate::layout::painter::{
    ArrowEnd, ArrowLine, CONCURRENT_ALPHA, DUPLICATE_DASH, Emphasis, LINK_DASH,
};
use crate::scene::ArrowHitbox;
use crate::scene::footer::{DiagramNote, HiddenEntry};
use crate::scene::theme::ColourRole;
use crate::select::drawing::{Drawing, Mark, Omission};
use lightcone_base::format::pluralize;
use lightcone_spec::ClockLabels;
use lightcone_trace::hints::{BandHint, MessageHint, Stroke};
use lightcone_trace::{RecordId, RecordKind};
use std::collections::BTreeSet;

/// What a layout has drawn, as far as the legend explains it.
pub(crate) struct DrawnSymbols<'a> {
    pub(crate) kinds: BTreeSet<RecordKind>,
    pub(crate) lines: &'a [ArrowLine],
    pub(crate) bands: Vec<&'a BandHint>,
}

impl Drawing<'_> {
    pub(crate) fn alpha_of(&self, id: RecordId) -> f32 {
        if self.is_faded(id) {
            CONCURRENT_ALPHA
        } else {
            1.0
        }
    }

    /// The line of a message as every layout styles it. It has no place yet.
    pub(crate) fn styled_line(&self, hitbox: ArrowHitbox, hint: &MessageHint) -> ArrowLine {
        // A message that makes the cut inconsistent, or that is delayed, stands out.
        let ArrowHitbox { message, copy, .. } = hitbox;
        let is_backwards = !hitbox.link && self.pointer.crosses_cut_backwards(message);
        let is_delayed = !hitbox.link && self.is_delayed(message, copy);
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
            label: String::new(),
            start: hitbox.origin,
            arrival: hitbox.end,
            is_reaction: !hitbox.link && self.is_reaction(hitbox.origin),
        }
    }

    /// The emphasis of the records that a mark stands for.
    pub(crate) fn emphasis(
        &self,
        offending: &[RecordId],
        represents: &dyn Fn(RecordId) -> bool,
    ) -> Emphasis {
        let pointer = self.pointer;
        let includes = |ids: &[RecordId]| ids.iter().copied().any(represents);
        let mut chosen = pointer.chosen.into_iter().flatten().chain(pointer.focus);
        let is_wrong = includes(offending);
        Emphasis {
            is_selected: chosen.any(represents) || includes(&pointer.ringed),
            is_wrong,
            is_involved: !is_wrong && includes(&self.selection.lit),
            is_found: includes(&pointer.hits),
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
        let mut legend = LegendSymbol::meanings(self.symbol_meanings());
        legend.retain(|&(symbol, _)| match symbol {
            LegendSymbol::Band(key) => has_band(key.letter),
            LegendSymbol::Event(RecordKind::Drop) => {
                drawn.lines.iter().any(|line| line.end == ArrowEnd::Lost)
            }
            LegendSymbol::Event(kind) => drawn.kinds.contains(&kind),
            LegendSymbol::Routine => has_stroke(Stroke::Faint) && self.explains_faint_arrows(),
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
            self.emphasis(&offending, &|id| mark.stands_for(id))
                .is_involved
        };
        if !self.is_dense && self.marks.iter().any(has_thin_ring) {
            remarks.push("Thin ring: involved in the violation.".into());
        }
        remarks.extend(self.explain_letters());
        remarks.extend(self.explain_clocks());
        if clockless > 0 && !self.is_dense {
            let missing = match self.selection.labels {
                ClockLabels::None => pluralize(clockless, "name", "names"),
                _ => pluralize(clockless, "clock", "clocks"),
            };
            remarks.push(format!("No room for {missing}."));
        }
        remarks
    }

    /// A layout's remarks, with the list of what is hidden. The reader of a figure misses hidden
    /// events only if they make the simulator's clocks jump.
    pub(crate) fn note(&self, remarks: Vec<String>, is_figure: bool) -> DiagramNote {
        let counts_events = !matches!(self.selection.labels, ClockLabels::None | ClockLabels::Own);
        let mut omissions = self.omissions();
        omissions.retain(|omission| !omission.is_of_events || counts_events || !is_figure);
        let entry = |Omission { text, elements, .. }| HiddenEntry { text, elements };
        let hidden = omissions.into_iter().map(entry).collect();
        DiagramNote { remarks, hidden }
    }
}
