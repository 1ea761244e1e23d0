//! The moments that a link can name: a scenario's chapters, or else events such as a crash or a new
//! leader.

use super::Session;
use lightcone_diagram::KeyMoment;
use lightcone_lab_common::legacy_moment_names;
use lightcone_spec::Chapter;
use lightcone_trace::{RecordId, RecordKind};

/// Characters of a link's value quoted in an error.
const QUOTED_CHARS_MAX: usize = 40;
/// Records simulated per look-ahead, so that a long run does not block the page.
pub(super) const LOOKAHEAD_RECORDS_MAX: u32 = 50_000;

fn chapter_moment(chapter: &Chapter) -> KeyMoment {
    KeyMoment {
        at_us: chapter.at_us,
        record: None,
        words: format!("{} {}", chapter.name, chapter.says),
    }
}

impl Session {
    /// The built-in scenario's scripted chapters, if any.
    pub(crate) fn scripted_chapters(&self) -> Vec<&'static Chapter> {
        let Some(builtin) = self.builtin() else {
            return Vec::new();
        };
        let spec = self.lab().spec();
        let own = spec
            .chapters
            .iter()
            .filter(|chapter| chapter.scenario == builtin.id);
        own.chain(legacy_moment_names::legacy_chapters(
            spec.id,
            Some(builtin.id),
        ))
        .collect()
    }

    /// The key moments known so far, in time order.
    pub(crate) fn key_moments(&self) -> Vec<KeyMoment> {
        let scripted = self.scripted_chapters();
        if !scripted.is_empty() {
            return scripted.into_iter().map(chapter_moment).collect();
        }
        self.index.moments(&self.run)
    }

    /// Simulates ahead to find key moments, unless they are scripted.
    pub(crate) fn find_moments(&mut self) {
        if self.scripted_chapters().is_empty() {
            self.simulate_ahead();
        }
    }

    /// Simulates to the end, or [`LOOKAHEAD_RECORDS_MAX`] records, without moving the cursor.
    pub(crate) fn simulate_ahead(&mut self) {
        let position = self.run.position();
        self.run
            .seek_time(self.run.scenario().until_us, LOOKAHEAD_RECORDS_MAX);
        self.run.seek(position);
        self.index.update(&self.run);
    }

    /// Goes to a moment given by an event's id, by its 1-based number or by part of its label.
    pub(crate) fn seek_named_moment(&mut self, query: &str) -> Result<(), String> {
        if let Some(id) = self.record_with_id(query) {
            self.inspect_record(id);
            return Ok(());
        }
        self.find_moments();
        let all = self.key_moments();
        let number = query.trim().parse::<usize>().ok();
        // A link may name a message with or without its quotes.
        let normalise = |text: &str| text.trim().to_lowercase().replace(['"', '“', '”'], "");
        let needle = normalise(query);
        let matches = |text: &str| !needle.is_empty() && normalise(text).contains(&needle);
        // The former wording comes first, so that an existing link still opens the same moment.
        let matches_legacy_name = |m: &&KeyMoment| {
            matches(&legacy_moment_names::legacy_text(
                self.lab().spec().id,
                self.builtin_id(),
                &m.words,
            ))
        };
        // Rewording can lengthen a label so much that its last event is left out.
        let unabridged = self.index.unabridged_moments(&self.run);
        let by_label = || {
            let listed = all
                .iter()
                .find(matches_legacy_name)
                .or_else(|| all.iter().find(|m| matches(&m.words)));
            listed.or_else(|| unabridged.iter().find(matches_legacy_name))
        };
        let Some(found) = number.map_or_else(by_label, |n| all.get(n.checked_sub(1)?)) else {
            let first = all
                .first()
                .map(|m| format!(", starting with “{}”", m.words))
                .unwrap_or_default();
            let query: String = query.chars().take(QUOTED_CHARS_MAX).collect();
            return Err(format!(
                "There is no moment “{query}”: this run has {}{first}.",
                all.len()
            ));
        };
        self.go_to_moment(found);
        Ok(())
    }

    /// Finds the event `KIND.PROCESS.N` or `KIND.N`. Its parts come from the trace format, so
    /// rewording cannot break it.
    fn record_with_id(&mut self, id: &str) -> Option<RecordId> {
        let (event, n) = id.trim().rsplit_once('.')?;
        let n = n.parse::<usize>().ok()?.checked_sub(1)?;
        let (kind, process) = event
            .split_once('.')
            .map_or((event, None), |(kind, process)| (kind, Some(process)));
        let kind = RecordKind::ALL
            .into_iter()
            .find(|candidate| candidate.name() == kind)?;
        self.simulate_ahead();
        let (trace, names) = (self.run.trace(), self.run.names());
        let matches = |id: &RecordId| {
            let record = trace.record(*id);
            let name = names.get(usize::from(record.node)).map(String::as_str);
            record.kind == kind && (process.is_none() || name == process)
        };
        (0..trace.len()).filter(matches).nth(n)
    }

    fn go_to_moment(&mut self, moment: &KeyMoment) {
        match moment.record {
            Some(id) => self.inspect_record(id),
            None => self.pause_at(moment.at_us as f64),
        }
    }

    /// Stops just after a record and clears the selection, so that the inspector explains this
    /// record.
    pub(crate) fn inspect_record(&mut self, id: RecordId) {
        self.selection.selected = [None; 2];
        self.seek_event(id);
    }

    /// Seeks and pauses.
    pub(crate) fn pause_at(&mut self, at_us: f64) {
        self.playback.playing = false;
        self.seek_time(at_us);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn an_election_has_moments_for_its_timer_its_leader_and_the_first_reply() {
        let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
        let builtin = lab
            .spec()
            .scenario("leader-crash")
            .expect("the lab and scenario are built in");
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&builtin.json()).expect("built-in scenarios parse"),
        );
        s.find_moments();
        let words: Vec<String> = s
            .key_moments()
            .into_iter()
            .map(|moment| moment.words)
            .collect();
        let joined = words.join("; ");
        for part in ["first timer", "leads", "crash", "first reply"] {
            assert!(joined.contains(part), "{joined}");
        }
    }

    #[test]
    fn a_moment_is_found_by_its_number_or_label() {
        let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
        let builtin = lab
            .spec()
            .scenario("leader-crash")
            .expect("the lab and scenario are built in");
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&builtin.json()).expect("built-in scenarios parse"),
        );
        s.seek_named_moment("first answer")
            .expect("the former wording still works");
        s.seek_named_moment("Crash").expect("there is a crash");
        let crash = s.playback.view_us;
        let index = s
            .key_moments()
            .iter()
            .position(|m| m.at_us == crash as u64)
            .expect("the crash is a key moment");
        s.seek_named_moment("1")
            .expect("the run has a first moment");
        assert!(s.playback.view_us < crash);
        s.seek_named_moment(&(index + 1).to_string())
            .expect("a moment is found by its number");
        assert_eq!(s.playback.view_us, crash);
        for invalid in [
            "0",
            "1000",
            "",
            "nothing of the kind",
            "-1",
            "99999999999999999999",
        ] {
            let e = s.seek_named_moment(invalid).expect_err(invalid);
            assert!(
                e.contains("There is no moment") && e.contains("starting with"),
                "{e}"
            );
            assert_eq!(s.playback.view_us, crash, "nothing is lost");
        }
    }

    #[test]
    fn a_new_leader_is_shown_at_the_vote_that_completes_its_majority() {
        let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
        for (id, vote) in [
            ("split-vote", "S4 receives vote yes term 2 from S1"),
            ("first-election", "S2 receives vote yes term 1 from S3"),
        ] {
            let builtin = lab
                .spec()
                .scenario(id)
                .expect("the lab and scenario are built in");
            let mut s = Session::new(
                BUILT_IN,
                labs::parse(&builtin.json()).expect("built-in scenarios parse"),
            );
            s.set_selection([Some(0), None]);
            s.seek_named_moment("leads").expect("a leader is elected");
            assert_eq!(
                s.inspected_event()
                    .map(|id| crate::descriptions::event_description(&s, id))
                    .as_deref(),
                Some(vote)
            );
        }
    }

    #[test]
    fn a_link_may_use_the_former_wording_of_a_lab() {
        for (lab, former, current) in [
            ("raft-lock", "S1 leads again", "(c) S5 is down"),
            ("raft-lock", "lease over: lets go", "lease expired"),
            (
                "queue",
                "visibility timeout over",
                "visibility timeout expired",
            ),
            ("queue", "w1: works", "w1: processing"),
            ("raft-lock", "S2: candidate 2", "S2: candidate (term 2)"),
            ("total-order", "P2: deliver P1#1", "P2 delivers P1#1"),
        ] {
            let time = |builtin: &lightcone_spec::BuiltinScenario, words| {
                let mut s = Session::new(
                    BUILT_IN,
                    labs::parse(&builtin.json()).expect("built-in scenarios parse"),
                );
                s.seek_named_moment(words).ok().map(|()| s.playback.view_us)
            };
            let mut all = labs::find(lab)
                .expect("the lab and scenario are built in")
                .spec()
                .scenarios
                .iter();
            let (builtin, at) = all
                .find_map(|builtin| Some((builtin, time(builtin, current)?)))
                .expect(current);
            assert_eq!(time(builtin, former), Some(at), "{former}");
        }
    }

    #[test]
    fn a_link_may_name_an_event_by_its_id() {
        let builtin = labs::find("raft-lock")
            .and_then(|lab| lab.spec().scenario("leader-crash"))
            .expect("a scenario");
        let time = |query| {
            let mut s = Session::new(BUILT_IN, labs::parse(&builtin.json()).expect("a scenario"));
            s.seek_named_moment(query).ok().map(|()| s.playback.view_us)
        };
        assert_eq!(["crash.S1.1", "crash.1"].map(time), [Some(400_000.0); 2]);
        assert_eq!(
            ["crash.S2.1", "crash.S1.2", "crash.S1.0", "fall.S1.1"].map(time),
            [None; 4]
        );
        assert!(time("S2: candidate 2").is_some_and(|us| us > 400_000.0));
    }

    #[test]
    fn a_link_may_name_a_message_without_quotes() {
        let mut s = crate::session::default_session();
        s.seek_named_moment("P2 receives m1 from P1")
            .expect("the first arrival is a key moment");
        assert_eq!(
            s.frame().event.map(|id| s.run().label(id)).as_deref(),
            Some("m1")
        );
    }
}
