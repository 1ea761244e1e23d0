//! The states that each lane shows, with their words.

use super::Drawing;
use crate::index::BandStart;
use crate::select::wording::Wording;
use lightcone_trace::hints::{BandHint, BandShape, Hue};
use lightcone_trace::{RecordId, RecordKind};
use std::sync::Arc;

/// The number of changes after a drawing's records among which a lane looks for its next word.
const LOOKAHEAD_STATES: usize = 8;

/// A change of a lane's band.
#[derive(Clone, Debug)]
pub(crate) struct State {
    /// The first may lie before the drawing's records.
    pub(crate) record: RecordId,
    /// The position of the mark whose handler has made the change, if it has one.
    pub(crate) mark: Option<usize>,
    /// `None` if only the previous band ends.
    pub(crate) band: Option<Arc<BandHint>>,
    /// Empty if a neighbour says it.
    pub(crate) word: String,
}

impl State {
    fn look(&self) -> Option<(Hue, BandShape)> {
        self.band.as_deref().map(|band| (band.hue, band.shape))
    }

    /// "Waits" is not written just before "Waits for c1".
    fn leave_word_to(&mut self, next: &State) {
        let rest = next.word.strip_prefix(&self.word);
        if self.look() == next.look() && rest.is_some_and(|rest| rest.starts_with(' ')) {
            self.word.clear();
        }
    }
}

impl Drawing<'_> {
    /// The states of a lane that can be seen. Those that differ only in words that are not written are one.
    pub(crate) fn states(&self, lane: usize) -> Vec<State> {
        let starts = match self.lanes.all[lane].is_thin {
            true => &[],
            false => self.bands(lane),
        };
        let mut states: Vec<State> = Vec::new();
        for (position, start) in starts.iter().enumerate() {
            let mut state = self.state_from(start, lane);
            let next = starts.get(position + 1);
            if next.is_some_and(|next| self.is_instant(start, next, lane)) {
                // A crash or a pause still has to end at its mark.
                let previous = states.last().and_then(State::look);
                if previous.is_none_or(|(_, shape)| shape != BandShape::Dashed) {
                    continue;
                }
                (state.band, state.word) = (None, String::new());
            }

            // Of several changes at one mark or in one fold, only the last can be seen.
            states.pop_if(|previous| match previous.mark {
                Some(_) => previous.mark == state.mark,
                None => previous.record == state.record,
            });
            // Rows open with a lane's last state from the start-up, and so does their drawing along an axis.
            if self.selection.wants_rows && self.is_in_start_up(state.record) {
                states.clear();
            }
            let is_box = state
                .look()
                .is_some_and(|(_, shape)| shape == BandShape::Solid);
            match states.last_mut() {
                Some(previous) if previous.look() == state.look() && !is_box => {
                    if previous.word == state.word {
                        continue;
                    }
                    previous.leave_word_to(&state);
                }
                _ => {}
            }
            states.push(state);
        }

        // The next state may lie in a figure's next row, or beyond the edge of the screen.
        let later = self.records.end..self.selection.records.end.min(self.trace.len());
        if let Some(last) = states.last_mut().filter(|_| !later.is_empty()) {
            let starts = self.bands_among(lane, &later).iter().take(LOOKAHEAD_STATES);
            let mut later = starts.map(|start| self.state_from(start, lane));
            if let Some(next) = later.find(|next| next.word != last.word) {
                last.leave_word_to(&next);
            }
        }
        states
    }

    /// Whether a record comes before the first step and the first mark, and lies in no fold.
    pub(crate) fn is_in_start_up(&self, id: RecordId) -> bool {
        let first_step = self.selection.excerpt.events.first();
        first_step.is_none_or(|step| id < step.id)
            && self.marks.first().is_none_or(|mark| id < mark.id)
            && self.start_of_fold(id).is_none()
    }

    fn state_from(&self, start: &BandStart, lane: usize) -> State {
        let band = start.band.as_ref().map(|band| self.words.band(band));
        let word = match band.as_deref() {
            None => "",
            // A crash or a pause covers all tracks of a process, and is named on the first.
            Some(band)
                if band.shape == BandShape::Dashed && self.repeats_track_above(start, lane) =>
            {
                ""
            }
            // A word for each of a follower's terms would add nothing.
            Some(band) if band.hue == Hue::Grey => {
                self.selection.wording.max(Wording::Brief).of_state(band)
            }
            Some(band) => self.selection.wording.of_state(band),
        };
        // All changes within a fold happen at its start, even those at a mark that is drawn after it.
        // Otherwise a later state would seem to come first.
        let fold = self.start_of_fold(start.record);
        State {
            record: fold.unwrap_or(start.record),
            mark: self
                .mark_causing(start.record, lane)
                .filter(|_| fold.is_none()),
            word: word.into(),
            band,
        }
    }

    fn repeats_track_above(&self, start: &BandStart, lane: usize) -> bool {
        let at_start = start.record..start.record + 1;
        let is_same =
            |above: &BandStart| (above.record, &above.band) == (start.record, &start.band);
        self.lanes.all[lane].is_continuation
            && self.bands_among(lane - 1, &at_start).iter().any(is_same)
    }

    /// Whether a state ends at the time at which it began. It counts even then if it lasts from one
    /// handler to the next, and a cache line's state if it lasts from one mark to the next.
    fn is_instant(&self, start: &BandStart, next: &BandStart, lane: usize) -> bool {
        if self.time_of(start.record) != self.time_of(next.record) {
            return false;
        }
        let [Some(first), second] = [start, next].map(|at| self.mark_causing(at.record, lane))
        else {
            return true;
        };
        let shortest = start.band.as_deref().and_then(|band| band.wordings.last());
        if shortest.is_some_and(|word| word.chars().count() == 1) {
            Some(first) == second
        } else {
            self.marks[first].step.contains(&next.record)
        }
    }

    /// The mark whose handler has changed a lane's band at a record. It may be another process's, as
    /// when an expiry makes a client's lock stale.
    fn mark_causing(&self, id: RecordId, lane: usize) -> Option<usize> {
        let first = self.marks.partition_point(|mark| mark.step.end <= id);
        let handler = self.marks[first..]
            .iter()
            .take_while(|mark| mark.step.start <= id);
        let tracks = self.lanes.tracks_around(lane);
        let mut found = None;
        for (position, mark) in (first..).zip(handler) {
            let is_cause = match &mark.bar {
                Some(bar) => bar.lanes.contains(&lane),
                None => mark.lane == lane || !tracks.contains(&mark.lane),
            };
            // A cache changes a line just before it answers the hit that has caused that.
            let is_its_reply = mark.id == id + 1 && self.kind_of(mark.id) == RecordKind::Reply;
            if is_cause && (found.is_none() || mark.id <= id || is_its_reply) {
                found = Some(position);
            }
        }
        found
    }
}
