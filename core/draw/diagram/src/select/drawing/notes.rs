//! The words of a drawing's arrows, and the remarks that explain it.

use super::{Drawing, Mark, Transmission};
use crate::index::message_kinds::label_wordings;
use crate::select::values::Values;
use lightcone_trace::hints::{MessageHint, RunHints};
use lightcone_trace::{MessageId, RecordId};

/// A remark names only the outer two of more clock entries than this.
const ENTRIES_NAMED_MAX: usize = 4;

/// More texts would take the room of the diagram. The steps quote each of them too.
const LETTERS_EXPLAINED_MAX: usize = 8;

impl Drawing<'_> {
    /// The label of one copy of a message. It may be empty.
    pub(crate) fn message_label(
        &self,
        message: MessageId,
        copy: u16,
        hint: &MessageHint,
    ) -> String {
        self.choose_label(self.original_wordings(message, copy, hint))
    }

    fn choose_label(&self, mut wordings: Vec<String>) -> String {
        self.words.reword_wordings(&mut wordings);
        self.selection.wording.of_message(wordings)
    }

    fn original_wordings(&self, message: MessageId, copy: u16, hint: &MessageHint) -> Vec<String> {
        let wordings = label_wordings(self.run, self.index, message, copy, hint);
        let value = self.value_on(message).filter(|_| copy <= 1);
        // No shorter wording remains, since a step rests on the value.
        match (value, wordings.last()) {
            (Some(value), Some(shortest)) => vec![format!("{shortest} ({value})")],
            (Some(value), None) => vec![value.into()],
            (None, _) => wordings,
        }
    }

    pub(crate) fn value_on(&self, message: MessageId) -> Option<&str> {
        Some(self.selection.values()?.on_arrows.get(&message)?)
    }

    /// Whether a mark's note is a value that a step rests on.
    pub(crate) fn has_value(&self, mark: &Mark) -> bool {
        let is_named =
            |values: &Values| mark.records().any(|id| values.at_events.contains_key(&id));
        self.selection.values().is_some_and(is_named)
    }

    pub(super) fn value_at(&self, id: RecordId) -> Option<String> {
        self.selection.values()?.at_events.get(&id).cloned()
    }

    /// The same for an arrow, which may be a link-layer frame or start at a retransmission.
    pub(crate) fn label_of(&self, drawn: &Transmission) -> String {
        let arrow = drawn.arrow;
        if arrow.link {
            return String::new();
        }
        let mut wordings = self.original_wordings(arrow.message, arrow.copy, &drawn.hint);
        if let Some(shortest) = wordings.last()
            && drawn.start != arrow.origin
        {
            wordings = vec![format!("{shortest} resent"), "resent".into()];
        }
        self.choose_label(wordings)
    }

    /// The label of an arrow that has none where a box at one of its ends says what it carries.
    pub(crate) fn label_without_box(&self, drawn: &Transmission) -> String {
        // A message that leaves a box at its end carries what the footnote says.
        let starts = self.bands(drawn.lanes[0]);
        let earlier = starts.partition_point(|start| start.record <= drawn.arrow.origin);
        let footnote = match &starts[..earlier] {
            [.., last_box, end] if end.band.is_none() => last_box
                .band
                .as_ref()
                .and_then(|band| band.footnote.clone()),
            _ => None,
        };
        let label = footnote.unwrap_or_else(|| self.run.display_message_label(drawn.arrow.message));
        self.words.label(&label)
    }

    /// What the lab calls its chips, strokes and bands.
    pub(crate) fn symbol_meanings(&self) -> &RunHints {
        &self.index.hints.run
    }

    /// Whether a faint arrow means what [`Self::symbol_meanings`] says.
    pub(crate) fn explains_faint_arrows(&self) -> bool {
        self.index.hints.is_from_lab()
    }

    /// Whether the user has named an event.
    pub(crate) fn is_named(&self, id: RecordId) -> bool {
        self.run.event_name(id).is_some()
    }

    /// Whether the user or a caption has named any event.
    pub(crate) fn has_names(&self) -> bool {
        self.run.has_event_names() || !self.selection.named.is_empty()
    }

    /// Gives the text of each letter that a chip or an arrow has.
    pub(crate) fn explain_letters(&self) -> Vec<String> {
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

    pub(crate) fn explain_bars(&self) -> Option<String> {
        let mut bars = self.plan?.bars.range(self.selection.records.clone());
        // A round within a group's lane has no bar.
        bars.any(|(&id, _)| self.bar(id).is_some())
            .then(|| "Bar: a round of messages, led by the filled dot.".into())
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

    /// Names the clocks, or says how to read vectors in which changes are marked.
    pub(crate) fn explain_clocks(&self) -> Option<String> {
        let clocks = self.marks.iter().flat_map(|mark| &mark.clock);
        match clocks.map(|clock| clock.runs.len()).max()? {
            0 => None,
            1 => Some(format!(
                "{}.",
                self.index.clock_title(self.selection.labels)?
            )),
            _ => Some(explain_vectors(self.run.display_names(), ENTRIES_NAMED_MAX)),
        }
    }
}

/// Says how to read vectors. Of more than `named_max` entries, it names only the outer two.
pub(crate) fn explain_vectors(names: &[String], named_max: usize) -> String {
    let entries = match names {
        [first, .., last] if names.len() > named_max => format!("{first}, …, {last}"),
        _ => names.join(", "),
    };
    format!("Clocks read ({entries}). Bold: changed by this event.")
}
