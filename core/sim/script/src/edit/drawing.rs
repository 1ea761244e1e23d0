//! Writes a drawing into a script. Its events stay where the user has put them, so each has a time.

use super::causes::MessageLine;
use super::editor::{EditedScript, Editor};
use crate::messages::MessageEdit;
use crate::print::{with_time, write_action};
use crate::source::{LineKind, lines};
use crate::vocabulary::Vocabulary;
use crate::{Placement, Result, edit::line_around};
use lightcone_base::json::millis_text;
use lightcone_trace::{Action, ActionTime, NodeId, RecordId};
use std::rc::Rc;

/// An action of a drawing, with the messages that it sends.
#[derive(Clone, Debug)]
pub struct DrawnAction {
    /// Its record in the run before the edit. `None` if it is new.
    pub source: Option<RecordId>,
    pub at_us: u64,
    pub action: Action,
    /// Each receiver and the time of arrival; `None` if the message is lost.
    pub arrivals: Vec<(NodeId, Option<u64>)>,
}

impl Editor {
    /// Replaces all commands by a drawing's. Each keeps its sentence, and its events their names.
    pub fn redraw(mut self, drawing: &[DrawnAction]) -> Result<EditedScript> {
        let old = Rc::clone(&self.old);
        let scenario = &old.script.scenario;
        let mut sentences = scenario.sentences();
        let opening_sentence = sentences.remove(&0);
        self.remove_body();
        if let Some(text) = opening_sentence {
            self.draft.add_line(None, "> ", &text);
        }

        let at = |us| with_time(ActionTime::At(us), "");
        for period in scenario.setup.hold_periods() {
            self.draft.add_line(None, &at(period.from_us), "hold");
        }
        let vocabulary = Vocabulary::of(scenario);
        let records = Vec::from_iter(old.script.placements.iter().map(|p| p.record(&old.run)));
        let mut in_order = Vec::from_iter(drawing);
        in_order.sort_by_key(|drawn| drawn.at_us);
        for drawn in &in_order {
            let id = records
                .iter()
                .position(|record| record.is_some() && *record == drawn.source);
            let span = self.draft.add_line(
                None,
                &at(drawn.at_us),
                &write_action(&drawn.action, &vocabulary),
            );
            let id = self.draft.mark(id, span);
            self.edited.push(id);
            let old_us = drawn
                .source
                .map(|source| old.run.trace().record(source).at_us);
            self.draft
                .add_sentences(id, old_us.and_then(|us| sentences.remove(&us)).as_slice());
        }
        self.lost_sentences.extend(sentences.into_values());
        // Rows have named and counted the processes, which header lines must do now.
        if old.script.placements.iter().any(Placement::is_in_row) {
            self.set_settings(self.previous.clone())?;
        }
        self.fix_arrivals(&in_order)?;

        for us in scenario
            .setup
            .hold_periods()
            .iter()
            .filter_map(|period| period.until_us)
        {
            self.draft.add_line(None, &at(us), "continue");
        }
        let times_us = drawing.iter().flat_map(|drawn| {
            let arrivals_us = drawn.arrivals.iter().filter_map(|(_, at_us)| *at_us);
            arrivals_us.chain([drawn.at_us])
        });
        let until_us = times_us.fold(scenario.until_us, u64::max);
        self.draft
            .add_line(None, "", &format!("until {}", millis_text(until_us)));
        Ok(self.in_rows(self.clone().finish()?))
    }

    fn remove_body(&mut self) {
        let text = self.old.script.text();
        for line in lines(text).iter().rev() {
            if matches!(line.kind, LineKind::Body | LineKind::Sentence) {
                self.draft.replace(line_around(text, line.whole.offset), "");
            }
        }
    }

    /// Adds a line for each message. What a process sends does not depend on when messages arrive.
    fn fix_arrivals(&mut self, drawing: &[&DrawnAction]) -> Result<()> {
        let sent = self.simulate()?;
        let trace = sent.run.trace();
        let mut added = Vec::new();
        for (drawn, id) in drawing.iter().zip(&self.edited) {
            let placement = self
                .draft
                .span(*id)
                .and_then(|span| sent.placement_at(span.start));
            let Some(send) = placement.and_then(|placement| placement.event(&sent.run)) else {
                continue;
            };
            for message in trace.record(send).sent_messages() {
                let mut arrivals = drawn.arrivals.iter();
                if let Some((_, arrival)) =
                    arrivals.find(|(to, _)| *to == trace.message(message).to)
                {
                    let edit = arrival.map_or(MessageEdit::Drop, |us| {
                        MessageEdit::DeliverIn(us - drawn.at_us)
                    });
                    added.push(MessageLine::new(&sent.script, &sent.run, message, 0, edit));
                }
            }
        }

        // From the bottom up, so that the commands above keep their bytes.
        for lines in added.chunk_by(|a, b| a.next == b.next).rev() {
            let next = lines[0]
                .next
                .map(|index| sent.script.placements[index].span.start);
            let next = next.and_then(|offset| self.draft.command_at(offset));
            for line in lines {
                self.draft.add_line(next, &line.timing, &line.command);
            }
        }
        Ok(())
    }
}
