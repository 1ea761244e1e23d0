//! The explanation that the user has asked for, and that of the current event.

use crate::session::{RecordIdsCacheKey, Selection};
use lightcone_engine::Run;
use lightcone_trace::RecordId;
use lightcone_trace::explanation::Explanation;
use std::cell::RefCell;

/// Identifies a record across replacements of the run.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct RecordKey {
    pub ids: RecordIdsCacheKey,
    pub id: RecordId,
}

struct PinnedExplanation {
    cursor: RecordKey,
    selected: [Option<RecordId>; 2],
    explanation: Explanation,
}

#[derive(Default)]
pub(super) struct Explanations {
    /// What the user asked for. It lapses when the cursor or the selection changes.
    pinned: Option<PinnedExplanation>,
    /// The latest explanation, which every frame needs.
    cached: RefCell<Option<(RecordKey, Option<Explanation>)>>,
}

impl Explanations {
    pub(super) fn pin(
        &mut self,
        cursor: RecordKey,
        selection: &Selection,
        explanation: Explanation,
    ) {
        self.pinned = Some(PinnedExplanation {
            cursor,
            selected: selection.selected(),
            explanation,
        });
    }

    pub(super) fn unpin(&mut self) {
        self.pinned = None;
    }

    pub(super) fn pinned(&self, cursor: RecordKey, selection: &Selection) -> Option<&Explanation> {
        let pinned = self.pinned.as_ref()?;
        let is_current = pinned.cursor == cursor && pinned.selected == selection.selected();
        is_current.then_some(&pinned.explanation)
    }

    pub(in crate::session) fn explain(&self, run: &Run, event: RecordKey) -> Option<Explanation> {
        let mut cached = self.cached.borrow_mut();
        cached.take_if(|(key, _)| *key != event);
        let (_, explanation) = cached.get_or_insert_with(|| (event, run.explain(event.id)));
        explanation.clone()
    }
}
