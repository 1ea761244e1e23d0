//! Edits the sentences and the speaker notes of steps.
//!
//! A text is changed where it is written: among the scenario's own steps, or in its script. Any other
//! becomes a remark on the step's event, so all steps that the user has not touched stay automatic.

use crate::session::{Session, StoryStep, completed_run};
use lightcone_diagram::Rewriting;
use lightcone_diagram::index::tooltips::describe_event;
use lightcone_engine::event_ref::EventRef;
use lightcone_engine::{Attribution, Run};
use lightcone_scenario::{Remark, Scenario, Step};
use lightcone_script::edit::with_sentence;
use lightcone_split::split_point;
use lightcone_trace::RecordId;
use std::ops::Range;

#[derive(Clone, Debug, PartialEq)]
pub enum StepEdit {
    /// Adds a step at the selected event.
    Add,
    SetText(usize, String),
    SetNotes(usize, String),
    /// Exchanges the user's texts of a step and the next one. Steps are always in the order of their
    /// events.
    SwapWithNext(usize),
    MoveToSelection(usize),
    /// Removes the user's sentence from a step, or else the step.
    Delete(usize),
    /// Attaches one of the [`lost_texts`] to the selected event.
    PlaceLost(Remark),
    DeleteLost(Remark),
    SetTitle(String),
    SetSubtitle(String),
}

impl StepEdit {
    /// Whether both change the same text, so that typing it is one step for undo.
    pub(super) fn continues(&self, earlier: &StepEdit) -> bool {
        match (self, earlier) {
            (StepEdit::SetText(a, _), StepEdit::SetText(b, _))
            | (StepEdit::SetNotes(a, _), StepEdit::SetNotes(b, _)) => a == b,
            (StepEdit::SetTitle(_), StepEdit::SetTitle(_))
            | (StepEdit::SetSubtitle(_), StepEdit::SetSubtitle(_)) => true,
            _ => false,
        }
    }

    pub(super) fn undo_label(&self) -> &'static str {
        match self {
            StepEdit::Add => "add a step",
            StepEdit::SetText(..) => "change a step’s text",
            StepEdit::SetNotes(..) => "change speaker notes",
            StepEdit::SwapWithNext(_) => "reorder steps",
            StepEdit::MoveToSelection(_) | StepEdit::PlaceLost(_) => "move a step",
            StepEdit::Delete(_) | StepEdit::DeleteLost(_) => "delete a step",
            StepEdit::SetTitle(_) => "change the title",
            StepEdit::SetSubtitle(_) => "change the subtitle",
        }
    }
}

impl StoryStep {
    /// Its sentence, unless the run has given that.
    pub fn written_text(&self) -> Option<&str> {
        let is_written = self.rewriting.is_some() || !self.event.is_automatic();
        is_written.then_some(&self.original_text)
    }

    fn is(&self, own: &Step) -> bool {
        self.event.step.event == own.event
    }
}

/// The user's sentences and notes that no step shows, mostly because the run lacks their events.
pub fn lost_texts(s: &Session) -> Vec<Remark> {
    let story = &s.view.story;
    let scenario = s.run().scenario();
    let remarks = scenario.remarks().into_iter().zip(story.remark_events());
    let mut lost = Vec::from_iter(
        remarks
            .filter(|(_, id)| id.is_none() || story.steps().is_empty())
            .map(|(remark, _)| remark),
    );
    lost.retain(Remark::has_text);
    let is_skipped = |own: &&Step| story.steps().iter().all(|step| !step.is(own));
    let own_steps = scenario.own_steps();
    lost.extend(
        own_steps
            .iter()
            .filter(is_skipped)
            .map(|own| Remark::unattached(&own.says, &own.notes)),
    );
    lost
}

/// The scenario after an edit of its texts.
pub(super) fn edited(s: &Session, edit: &StepEdit) -> Result<Scenario, String> {
    let step = |index: usize| {
        s.view
            .story
            .steps()
            .get(index)
            .ok_or("That step no longer exists.")
    };
    let selected = || {
        s.view
            .event_for_new_step()
            .ok_or("Select an event that has no step yet.")
    };
    let mut texts = Texts::of(s);
    match edit {
        StepEdit::SetTitle(title) => return Ok(s.document.with_title(title)),
        StepEdit::SetSubtitle(subtitle) => return Ok(s.document.with_subtitle(subtitle)),
        StepEdit::Add => {
            let id = selected()?;
            let sentence = format!("{}.", describe_event(s.run(), id).trim_end_matches('.'));
            texts.remark_at(id).says = one_line(&sentence);
        }
        StepEdit::SetText(index, text) => texts.set_sentence(step(*index)?, &one_line(text)),
        StepEdit::SetNotes(index, notes) => texts.set_notes(step(*index)?, notes),
        StepEdit::SwapWithNext(index) => {
            let pair = [step(*index)?, step(index + 1)?];
            for (to, from) in [(0, 1), (1, 0)].map(|(to, from)| (pair[to], pair[from])) {
                texts.set_notes(to, &from.event.step.notes);
                texts.set_sentence(to, from.written_text().unwrap_or_default());
            }
        }
        StepEdit::MoveToSelection(index) => texts.move_step(step(*index)?, selected()?),
        StepEdit::Delete(index) => texts.delete(step(*index)?),
        StepEdit::PlaceLost(lost) => {
            let id = s.view.selection.selected()[0].ok_or("Select an event first.")?;
            texts.forget(lost);
            let remark = texts.remark_at(id);
            remark.says = one_line(&format!("{} {}", remark.says, lost.says));
            remark.notes = format!("{}\n{}", remark.notes, lost.notes).trim().into();
        }
        StepEdit::DeleteLost(lost) => texts.forget(lost),
    }
    texts.finish()
}

/// Within the limit of a stored step.
fn one_line(text: &str) -> String {
    let text = text.trim().replace(['\n', '\r'], " ");
    text.chars().take(Step::TEXT_CHARS_MAX).collect()
}

struct Texts<'a> {
    session: &'a Session,
    run: Run,
    scenario: Scenario,
    own_steps: Vec<Step>,
    /// Each with its event.
    remarks: Vec<(Remark, Option<RecordId>)>,
}

impl Texts<'_> {
    fn of(session: &Session) -> Texts<'_> {
        let scenario = session.run().scenario().clone();
        let run = completed_run(session.run());
        let attribution = Attribution::of(&run);
        let with_event = |remark: Remark| {
            let event = attribution.event_of(&remark);
            (remark, event)
        };
        Texts {
            session,
            own_steps: scenario.own_steps(),
            remarks: scenario.remarks().into_iter().map(with_event).collect(),
            scenario,
            run,
        }
    }

    fn remark_at(&mut self, id: RecordId) -> &mut Remark {
        let index = self
            .remarks
            .iter()
            .position(|(_, event)| *event == Some(id));
        let index = index.unwrap_or_else(|| {
            let mut remark = Remark::default();
            Attribution::of(&self.run).attach(&mut remark, id);
            self.remarks.push((remark, Some(id)));
            self.remarks.len() - 1
        });
        let (remark, _) = &mut self.remarks[index];
        remark.is_hidden = false;
        remark
    }

    fn remarks_among(&mut self, events: Range<RecordId>) -> impl Iterator<Item = &mut Remark> {
        let remarks = self.remarks.iter_mut();
        remarks.filter_map(move |(remark, event)| events.contains(&(*event)?).then_some(remark))
    }

    fn own_step(&self, step: &StoryStep) -> Option<usize> {
        self.own_steps.iter().position(|own| step.is(own))
    }

    /// An empty sentence removes the user's.
    fn set_sentence(&mut self, step: &StoryStep, text: &str) {
        match (step.rewriting, self.own_step(step)) {
            (Some(Rewriting::Script(at_us)), _) => {
                set_script_sentence(self.session, &mut self.scenario, at_us, text)
            }
            (None, Some(index)) if text.is_empty() => {
                let own = self.own_steps.remove(index);
                self.remark_at(step.event.id).notes = own.notes;
            }
            (None, Some(index)) => self.own_steps[index].says = text.into(),
            _ => {
                let id = step.event.id;
                self.remarks_among(id..id + 1)
                    .for_each(|remark| remark.says.clear());
                self.remark_at(id).says = text.into();
            }
        }
    }

    fn set_notes(&mut self, step: &StoryStep, notes: &str) {
        // The step also shows the notes of the other events that it covers.
        let steps = self.session.view.story.steps();
        let next = steps.iter().find(|other| other.event.id > step.event.id);
        let is_first = steps.first() == Some(step);
        let start = if is_first { 0 } else { step.event.id };
        self.remarks_among(start..next.map_or(RecordId::MAX, |next| next.event.id))
            .for_each(|remark| remark.notes.clear());
        let notes = notes.chars().take(Step::NOTES_CHARS_MAX).collect();
        match self.own_step(step) {
            Some(index) => self.own_steps[index].notes = notes,
            None => self.remark_at(step.event.id).notes = notes,
        }
    }

    fn move_step(&mut self, step: &StoryStep, to: RecordId) {
        if let Some(index) = self.own_step(step) {
            self.own_steps[index].event = EventRef::to_record(&self.run, to).to_string();
            return;
        }
        self.set_notes(step, "");
        self.delete(step);
        let remark = self.remark_at(to);
        remark.says = one_line(&step.original_text);
        remark.notes.clone_from(&step.event.step.notes);
    }

    fn delete(&mut self, step: &StoryStep) {
        match (step.rewriting, self.own_step(step)) {
            (Some(_), _) => self.set_sentence(step, ""),
            (None, Some(index)) => drop(self.own_steps.remove(index)),
            (None, None) => {
                self.set_notes(step, "");
                self.remark_at(step.event.id).is_hidden = true;
            }
        }
    }

    fn forget(&mut self, lost: &Remark) {
        let is_lost = |own: &Step| Remark::unattached(&own.says, &own.notes) == *lost;
        if let Some(index) = self.remarks.iter().position(|(remark, _)| remark == lost) {
            self.remarks.remove(index);
        } else if let Some(index) = self.own_steps.iter().position(is_lost) {
            self.own_steps.remove(index);
        }
    }

    fn finish(mut self) -> Result<Scenario, String> {
        self.scenario.set_own_steps(self.own_steps);
        self.scenario
            .set_remarks(self.remarks.into_iter().map(|(remark, _)| remark).collect());
        let count = self.scenario.remarks().len();
        if count > Step::COUNT_MAX && count > self.session.run().scenario().remarks().len() {
            return Err(format!(
                "You can change at most {} steps of a run.",
                Step::COUNT_MAX
            ));
        }
        Ok(self.scenario)
    }
}

#[split_point("script")]
fn set_script_sentence(s: &Session, scenario: &mut Scenario, at_us: u64, text: &str) {
    let mut sentences = scenario.sentences();
    sentences.insert(at_us, text.into());
    sentences.retain(|_, sentence| !sentence.is_empty());
    scenario.set_sentences(sentences);
    // A swap changes two sentences, one after the other.
    let script = scenario
        .last_script()
        .and_then(|text| s.compile_edit(text).ok());
    if let Some(script) = script {
        scenario.set_script(Some(with_sentence(
            &script,
            &completed_run(s.run()),
            at_us,
            text,
        )));
    }
}
