//! Long seeks, which run a few milliseconds per frame and can be cancelled.

use super::Session;

/// Records simulated synchronously: tens of milliseconds in the busiest lab.
const AT_ONCE: u32 = 10_000;
/// Records between deadline checks.
const RECORDS_A_LOOK: u32 = 64;
/// A seek stops at this many records, which take a few hundred megabytes.
pub(crate) const RECORDS_MAX: u32 = 1_000_000;

/// The state of a long seek.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Ahead {
    Going,
    There,
    /// The run has [`RECORDS_MAX`] records and goes no further.
    Full,
}

impl Session {
    /// Seeks immediately if that is quick. Otherwise [`Session::go_ahead`] continues in each frame.
    pub(crate) fn seek_far(&mut self, at_us: f64) {
        if self.playback.awaited.take().is_some_and(|awaited| awaited.plays) {
            self.playback.playing = false;
        }
        self.playback.ahead = None;
        if self.run.seek_time(at_us.max(0.0) as u64, AT_ONCE) {
            self.seek_time(at_us);
            return;
        }
        self.playback.playing = false;
        self.playback.ahead = Some(at_us);
        self.show_ahead();
    }

    /// Pauses and seeks synchronously. Returns false if it stopped at [`RECORDS_MAX`].
    pub(crate) fn run_until(&mut self, at_us: f64) -> bool {
        self.playback.playing = false;
        let left = RECORDS_MAX.saturating_sub(self.run.trace().len());
        let there = self.run.seek_time(at_us.max(0.0) as u64, left);
        self.seek_time(if there { at_us } else { self.run.now_us() as f64 });
        there
    }

    /// Target and current time of a long seek, in microseconds.
    pub(crate) fn ahead(&self) -> Option<(f64, f64)> {
        self.playback.ahead.map(|goal| (goal, self.run.now_us() as f64))
    }

    /// Continues the seek until `is_time` returns true.
    pub(crate) fn go_ahead(&mut self, mut is_time: impl FnMut() -> bool) -> Ahead {
        let Some(goal) = self.playback.ahead else { return Ahead::There };
        loop {
            if self.run.seek_time(goal as u64, RECORDS_A_LOOK) {
                self.seek_time(goal);
                return Ahead::There;
            }
            if self.run.trace().len() >= RECORDS_MAX {
                self.stop_ahead();
                return Ahead::Full;
            }
            if is_time() {
                return Ahead::Going;
            }
        }
    }

    /// Updates the view to the seek's progress.
    pub(crate) fn show_ahead(&mut self) {
        self.playback.view_us = self.run.now_us() as f64;
        self.moved();
        self.keep_in_view();
    }

    pub(crate) fn stop_ahead(&mut self) {
        if self.playback.ahead.take().is_some() {
            self.show_ahead();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{AT_ONCE, Ahead, RECORDS_MAX};
    use crate::model::command::Command;
    use crate::model::session::Session;
    use lightcone_core::labs;

    fn long(until_ms: u64) -> Session {
        let text = format!(r#"{{"format":"lightcone/1","lab":"raft-lock","until_ms":{until_ms}}}"#);
        let mut session = Session::new(labs::parse(&text).expect("a scenario"));
        session.pause();
        session
    }

    #[test]
    fn the_end_of_a_long_run_is_reached_in_pieces_and_is_the_same() {
        let mut pieces = long(300_000);
        let _ = pieces.carry_out(Command::Edge { end: true });
        assert!(pieces.ahead().is_some() && pieces.run().trace().len() <= AT_ONCE + 100);
        let mut frames = 0;
        while pieces.go_ahead(|| true) == Ahead::Going {
            pieces.show_ahead();
            frames += 1;
        }
        assert!(frames > 10, "{frames}");
        let mut whole = long(300_000);
        whole.seek_time(3e8);
        assert_eq!(pieces.view_us(), whole.view_us());
        assert_eq!(pieces.run().hash(), whole.run().hash());
    }

    #[test]
    fn it_stops_where_it_is_told_to_and_before_memory_is_full() {
        let mut session = long(3_600_000_000);
        let _ = session.carry_out(Command::Edge { end: true });
        session.go_ahead(|| true);
        session.stop_ahead();
        assert_eq!(session.ahead(), None);
        assert_eq!(session.view_us(), session.run().now_us() as f64);
        // Going somewhere else stops it, too.
        let _ = session.carry_out(Command::Edge { end: true });
        let _ = session.carry_out(Command::Seek(1000.0));
        assert_eq!((session.ahead(), session.view_us()), (None, 1000.0));
        let _ = session.carry_out(Command::Edge { end: true });
        assert_eq!(session.go_ahead(|| false), Ahead::Full);
        assert!(session.run().trace().len() >= RECORDS_MAX);
    }
}
