//! The search for events, which runs a few milliseconds per frame.

use lightcone_diagram::DiagramIndex;
use lightcone_diagram::index::search::{Query, Search};
use lightcone_engine::Run;
use lightcone_trace::RecordId;

/// Records searched between deadline checks.
pub(in crate::session) const SEARCH_RECORDS_PER_CHECK: u32 = 256;

/// The state of the search field.
pub struct SearchState {
    text: String,
    /// The query's syntax error.
    error: Option<String>,
    search: Search,
    current_hit: Option<RecordId>,
    stopped: bool,
    done: bool,
    /// Length and revision of the trace that `done` refers to.
    trace_version: (u32, u32),
}

impl SearchState {
    /// `None` for a blank text.
    pub(in crate::session) fn new(
        run: &Run,
        index: &DiagramIndex,
        text: String,
    ) -> Option<SearchState> {
        if text.trim().is_empty() {
            return None;
        }
        let (query, error) = match Query::parse(&text, run, index) {
            Ok(query) => (query, None),
            Err(error) => (Query::default(), Some(error)),
        };
        Some(SearchState {
            text,
            error,
            search: Search::new(query),
            current_hit: None,
            stopped: false,
            done: false,
            trace_version: (0, 0),
        })
    }

    /// The current hit's 1-based position.
    pub fn hit_number(&self) -> Option<usize> {
        self.search
            .hits()
            .binary_search(&self.current_hit?)
            .ok()
            .map(|i| i + 1)
    }

    pub fn is_searching(&self) -> bool {
        !self.done && !self.stopped && self.error.is_none()
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    pub fn results(&self) -> &Search {
        &self.search
    }

    pub(in crate::session) fn stop(&mut self) {
        self.stopped = true;
    }

    /// Resumes the search if the trace has changed.
    pub(super) fn refresh(&mut self, run: &Run) {
        let version = (run.trace().len(), run.trace().revision());
        self.done &= self.trace_version == version;
        self.trace_version = version;
    }

    /// Searches until `should_yield` returns true. Returns whether records remain.
    pub(super) fn advance(
        &mut self,
        run: &Run,
        index: &DiagramIndex,
        mut should_yield: impl FnMut() -> bool,
    ) -> bool {
        while self.is_searching() {
            self.done = self.search.advance(run, index, SEARCH_RECORDS_PER_CHECK);
            if !self.done && should_yield() {
                return true;
            }
        }
        false
    }

    /// Moves on from the current hit, or else from the event at the cursor.
    pub(super) fn next_hit(&mut self, cursor: Option<RecordId>, forward: bool) -> Option<RecordId> {
        let hit = self.search.next(self.current_hit.or(cursor), forward)?;
        self.current_hit = Some(hit);
        Some(hit)
    }
}
