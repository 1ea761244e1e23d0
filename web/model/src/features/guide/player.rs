//! Plays a guide and tracks the user's progress.

use super::{GuideResults, GuideSource, StepOutcome};
use crate::page::screen::ViewId;
use crate::session::{OpenQuestion, Session, ViewCommand};
use lightcone_engine::Run;
use lightcone_guides::language::{Answer, Query, SeekTarget, StepCommand, simulate_to_end};
use lightcone_guides::submission::Solution;
use lightcone_guides::task::{
    DiagramSelection, TaskCheck, TaskVerdict, actions_used, cut_after, only_adds_actions,
};
use lightcone_guides::{Guide, GuideStep, LocatedCommand, load_scenario};
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_split::split_point;
use lightcone_trace::causality::chain_of_causes;
use lightcone_trace::{RecordId, RecordKind};
use std::cell::RefCell;
use std::rc::Rc;

/// A point where playback stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlaybackTarget {
    pub at_us: u64,
    /// Number of records before the cursor, if the time alone is ambiguous.
    pub position: Option<u32>,
    /// Events to select on arrival.
    pub select: [Option<RecordId>; 2],
}

impl PlaybackTarget {
    fn from_seek_target(
        seek_target: &SeekTarget,
        completed_run: &Run,
    ) -> Result<PlaybackTarget, String> {
        let (at_us, position) = seek_target.find(completed_run)?;
        Ok(PlaybackTarget {
            at_us,
            position,
            select: [None, None],
        })
    }

    /// Just after an event.
    pub(crate) fn after_event(run: &Run, id: RecordId) -> PlaybackTarget {
        PlaybackTarget {
            at_us: run.trace().record(id).at_us,
            position: Some(id + 1),
            select: [None, None],
        }
    }

    /// Jumps to the goal.
    pub(crate) fn jump(self, session: &mut Session) {
        session.player.playback.pause();
        session.viewer().seek_time(self.at_us as f64);
        if let Some(position) = self
            .position
            .filter(|&position| position != session.run().position())
        {
            session.viewer().seek_event(position.saturating_sub(1));
            session.viewer().approach_during_question(self.at_us);
        }
        if self.select[0].is_some() {
            session.view.selection.set_selected(self.select);
        }
    }

    /// Starts playing to the goal and returns it, or jumps there and returns `None`.
    pub(crate) fn play_or_jump(
        self,
        session: &mut Session,
        animate: bool,
    ) -> Option<PlaybackTarget> {
        if !animate || session.player.playback.view_us() >= self.at_us as f64 {
            self.jump(session);
            return None;
        }
        session.viewer().play_and_follow();
        Some(self)
    }
}

/// The state of a question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AnswerStatus {
    #[default]
    Unanswered,
    Wrong,
    Right,
    /// The user asked for the answer.
    Revealed,
}

impl AnswerStatus {
    pub fn is_resolved(self) -> bool {
        matches!(self, AnswerStatus::Right | AnswerStatus::Revealed)
    }
}

/// The user's progress on one step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepProgress {
    pub status: AnswerStatus,
    /// The latest answer.
    pub answer: Vec<String>,
    /// Whether the step's task is done.
    pub is_task_done: bool,
    /// Whether the outcome has been recorded.
    is_attempted: bool,
}

/// A guide and the user's position in it.
pub struct GuidePlayer {
    pub source: GuideSource,
    pub guide: Guide,
    /// Index of the current step.
    pub current_step: usize,
    /// Whether the results are shown instead of the step.
    pub is_finished: bool,
    pub progress: Vec<StepProgress>,
    pub results: GuideResults,
    /// Whether the results are in the browser's storage.
    pub is_saved: bool,
    /// Highlighted parts of the page.
    pub highlighted_parts: Vec<&'static str>,
    /// The lab views that the step names.
    pub lab_panels: Rc<[String]>,
    /// Whether the user wants more panes and sections than the steps need.
    pub shows_all_controls: bool,
    pub correct_answer: Option<Answer>,
    /// The protocol's explanation of the answer.
    pub explanation: Option<(String, &'static str)>,
    question_events: Vec<RecordId>,
    /// Where the current step's last `seek` has put the cursor, unless the step has acted since.
    step_start: Option<PlaybackTarget>,
    expected_scenario: Option<Scenario>,
    /// The program of the current programming task that was last seen running.
    pub(super) running_source: Option<&'static str>,
}

#[derive(Clone)]
pub struct SharedGuidePlayer(pub Rc<RefCell<GuidePlayer>>);

impl PartialEq for SharedGuidePlayer {
    // Compares by identity.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl GuidePlayer {
    pub(crate) fn asks_questions(&self) -> bool {
        self.guide.steps.iter().any(|step| step.question.is_some())
    }

    pub fn new(source: GuideSource, guide: Guide, results: GuideResults) -> GuidePlayer {
        GuidePlayer {
            progress: vec![StepProgress::default(); guide.steps.len()],
            source,
            guide,
            results,
            current_step: 0,
            is_saved: false,
            is_finished: false,
            highlighted_parts: Vec::new(),
            lab_panels: Rc::default(),
            shows_all_controls: false,
            correct_answer: None,
            explanation: None,
            question_events: Vec::new(),
            step_start: None,
            expected_scenario: None,
            running_source: None,
        }
    }

    /// The current step.
    pub fn step(&self) -> &GuideStep {
        &self.guide.steps[self.current_step]
    }

    /// The views that the step's commands, or the link that the reader has followed, name.
    pub fn named_views(&self, s: &Session) -> Vec<ViewId> {
        let titles = self.lab_panels.iter();
        titles.map(|title| s.document.view_titled(title)).collect()
    }

    /// The lab of the last scenario loaded up to `step`.
    pub fn lab_at_step(&self, step: usize) -> Option<&'static dyn Lab> {
        let steps = &self.guide.steps[..=step.min(self.guide.steps.len() - 1)];
        steps
            .iter()
            .rev()
            .find_map(|step| Some(step.start.as_ref()?.lab))
    }

    /// Whether the user has deviated from the step, which pauses the guide.
    pub fn has_deviated(&self, session: &Session) -> bool {
        let has_task = self.step().check.is_some();
        let differs = |expected: &Scenario| !has_task && expected != session.run().scenario();
        self.is_other_scenario_open(session) || self.expected_scenario.as_ref().is_some_and(differs)
    }

    /// Whether the run has a script or other words of the user's that the guide would not bring back.
    pub(crate) fn has_unkept_text(&self, session: &Session) -> bool {
        let scenario = session.run().scenario();
        let solutions = self
            .results
            .submission
            .iter()
            .flat_map(|answer| &answer.solutions);
        let kept = solutions
            .chain(&self.results.attempts)
            .flatten()
            .map(|run| &run.scenario);
        // Once the run is an item, all further edits go there too.
        let is_item = session.document.tree().work.version.get().is_some();
        let Some(start) = &self.expected_scenario else {
            return false;
        };
        let is_program_task = self.step().programming_task().is_some();
        !is_program_task
            && scenario.steps != start.steps
            && (is_item || kept.into_iter().all(|kept| kept.steps != scenario.steps))
    }

    /// Whether the open lab or scenario is not the step's.
    pub fn is_other_scenario_open(&self, session: &Session) -> bool {
        if self.step().programming_task().is_some() {
            return self.open_task_program(session).is_none();
        }
        let open_scenario = session.run().scenario();
        // A task may be solved in another scenario of the same lab.
        let has_task = self.step().check.is_some();
        let in_other_lab = self
            .expected_scenario
            .as_ref()
            .is_some_and(|expected| expected.lab.spec().id != open_scenario.lab.spec().id);
        in_other_lab || (!has_task && self.has_other_title(session))
    }

    /// Whether the guide cannot tell which controls the user needs, as in a task that takes more
    /// than pressing Play.
    pub fn needs_all_controls(&self, session: &Session) -> bool {
        let is_free = |check: &TaskCheck| check.solution_commands.is_empty() || !only_plays(check);
        self.guide.is_assignment
            || self.step().check.as_ref().is_some_and(is_free)
            || self.is_other_scenario_open(session)
    }

    /// Whether the user has opened another scenario than the step's.
    pub(crate) fn has_other_title(&self, session: &Session) -> bool {
        self.expected_scenario
            .as_ref()
            .is_some_and(|expected| expected.title != session.run().scenario().title)
    }

    /// Goes to a step by replaying the moves since the last scenario was loaded, so a step always
    /// looks the same. A step that only plays on continues from the cursor. Fails if the guide
    /// refers to something that does not exist.
    pub fn go_to_step(
        &mut self,
        session: &mut Session,
        step: usize,
        animate: bool,
    ) -> Result<Option<PlaybackTarget>, String> {
        let step = step.min(self.guide.steps.len() - 1);
        if step != self.current_step {
            self.finish_attempt(self.current_step);
        }
        let commands = &self.guide.steps[step].commands;
        let continues_playback = !commands
            .iter()
            .any(|c| matches!(c.command, StepCommand::Seek(_) | StepCommand::Load(_)));
        let is_next_step = self.expected_scenario.is_some()
            && step == self.current_step + 1
            && !self.has_deviated(session);
        let last_load_step = (0..=step)
            .rev()
            .find(|&i| self.guide.steps[i].start.is_some())
            .unwrap_or(0);
        let first = if continues_playback && is_next_step {
            step
        } else {
            last_load_step
        };
        session.viewer().leave_guide_step();
        session.view.selection.set_selected([None, None]);
        if self.expected_scenario.is_some() && step == self.current_step + 1 {
            self.mark_read();
        }
        self.current_step = step;
        self.is_finished = false;
        self.highlighted_parts.clear();
        self.lab_panels = Rc::default();
        self.step_start = None;
        let mut target = None;
        // Only the last position of the earlier steps is visited, so later events stay unknown.
        for i in first..=step {
            if i == step
                && continues_playback
                && let Some(destination) = target.take()
            {
                PlaybackTarget::jump(destination, session);
            }
            for LocatedCommand { command, .. } in self.guide.steps[i].commands.clone() {
                target = self.run_command(session, &command, target, i == step)?;
            }
        }
        if step == 0 || first < step || !continues_playback {
            session.view.viewport.follow_cursor();
        }
        simulate_to_event(
            session,
            session.view.selection.highlighted().iter().copied().max(),
        );
        self.prepare_question(session)?;
        if let Some(start) = self.step_start
            && session.view.question.open().is_some()
        {
            start.jump(session);
        }
        self.expected_scenario = Some(session.run().scenario().clone());
        self.running_source = self
            .open_task_program(session)
            .map(|program| program.source);
        if self.open_saved_attempt(session) {
            return Ok(None);
        }
        Ok(target.and_then(|target: PlaybackTarget| target.play_or_jump(session, animate)))
    }

    /// Resumes at a step without changing the restored run.
    pub(crate) fn resume_at_step(
        &mut self,
        session: &mut Session,
        step: usize,
    ) -> Result<(), String> {
        // A student's program may never finish, so it must not run here.
        let start = self
            .guide
            .steps
            .get(step)
            .filter(|step| step.programming_task().is_some());
        let start = start
            .and_then(|step| step.start.as_ref())
            .unwrap_or(session.run().scenario());
        let mut scratch = Session::new(session.labs(), start.clone());
        self.go_to_step(&mut scratch, step, false)?;
        self.resume_program(session);
        if !self.has_deviated(session) {
            session
                .view
                .selection
                .set_highlighted(scratch.view.selection.highlighted().to_vec());
            simulate_to_event(
                session,
                session.view.selection.highlighted().iter().copied().max(),
            );
            session
                .viewer()
                .set_question(scratch.view.question.open().cloned());
            // A link may have only the time, which the answer shares with the question.
            if scratch.view.question.open().is_some()
                && session.player.playback.view_us() == scratch.player.playback.view_us()
            {
                let position = Some(scratch.run().position());
                PlaybackTarget {
                    at_us: scratch.player.playback.now_us(),
                    position,
                    select: [None; 2],
                }
                .jump(session);
            }
        }
        Ok(())
    }

    /// Performs one move. Returns where the cursor goes after all moves.
    fn run_command(
        &mut self,
        s: &mut Session,
        command: &StepCommand,
        target: Option<PlaybackTarget>,
        is_current_step: bool,
    ) -> Result<Option<PlaybackTarget>, String> {
        if matches!(
            command,
            StepCommand::Load(_) | StepCommand::Act(_) | StepCommand::Play(_)
        ) {
            self.step_start = None;
        }
        s.as_guide(|s| self.apply_command(s, command, target, is_current_step))
    }

    /// Applies one command of a step. `target` is where earlier commands have asked the cursor to
    /// go, if it has not gone there yet. Returns the target that is pending afterwards.
    fn apply_command(
        &mut self,
        s: &mut Session,
        command: &StepCommand,
        target: Option<PlaybackTarget>,
        is_current_step: bool,
    ) -> Result<Option<PlaybackTarget>, String> {
        match command {
            StepCommand::Load(name) => {
                let next = paused_session(s, load_scenario(s.labs(), name)?);
                s.replace(next, String::new());
                return Ok(None);
            }
            StepCommand::Act(line) => {
                if let Some(target) = target {
                    target.jump(s);
                }
                let action = s
                    .run()
                    .scenario()
                    .read_line(line)
                    .map_err(|e| e.to_string())?;
                s.apply_action(action);
                s.player.playback.pause();
                return Ok(None);
            }
            StepCommand::Seek(seek_target) => {
                let destination =
                    PlaybackTarget::from_seek_target(seek_target, &simulate_to_end(s.run()))?;
                if is_current_step {
                    destination.jump(s);
                    self.step_start = Some(destination);
                    return Ok(None);
                }
                return Ok(Some(destination));
            }
            StepCommand::Play(seek_target) => {
                if let Some(target) = target
                    && is_current_step
                {
                    target.jump(s);
                }
                return PlaybackTarget::from_seek_target(seek_target, &simulate_to_end(s.run()))
                    .map(Some);
            }
            StepCommand::Labels(labels) => s.view.detail.set_clock_labels(*labels),
            StepCommand::Axis(axis) => s.viewer().set_axis(*axis),
            StepCommand::Hide(name, hide) => {
                let kinds = s.index().kinds();
                if let Some(&kind) = kinds.iter().find(|kind| **kind == name.as_str())
                    && s.view.detail.hidden_kinds().contains(&kind) != *hide
                {
                    s.view.detail.toggle_hidden(kind);
                }
            }
            StepCommand::Fit => s.viewer().fit(),
            // These commands apply only to their own step, so those of earlier steps are skipped.
            StepCommand::Ring(_)
            | StepCommand::Point(_)
            | StepCommand::View(_)
            | StepCommand::Choose(..)
                if !is_current_step => {}
            StepCommand::View(titles) => self.lab_panels = titles.as_slice().into(),
            StepCommand::Point(panels) => self.highlighted_parts.clone_from(panels),
            StepCommand::Ring(events) => {
                let completed_run = simulate_to_end(s.run());
                let ringed = events
                    .iter()
                    .map(|e| e.require(&completed_run))
                    .collect::<Result<_, _>>()?;
                s.view.selection.set_highlighted(ringed);
            }
            StepCommand::Choose(a, b) => {
                let completed_run = simulate_to_end(s.run());
                let selected = [
                    Some(a.require(&completed_run)?),
                    b.as_ref().map(|b| b.require(&completed_run)).transpose()?,
                ];
                simulate_to_event(s, selected[0].max(selected[1]));
                s.view.selection.set_selected(selected);
            }
            StepCommand::Cut(events) => {
                let cut = cut_after(events, &simulate_to_end(s.run()))?;
                simulate_to_event(s, cut.iter().max().and_then(|bound| bound.checked_sub(1)));
                draw_cut(s, &cut);
            }
        }
        Ok(target)
    }

    /// Computes the answer and hides it.
    fn prepare_question(&mut self, s: &mut Session) -> Result<(), String> {
        self.correct_answer = None;
        self.explanation = None;
        self.question_events.clear();
        let Some(question) = &self.guide.steps[self.current_step].question else {
            return Ok(());
        };
        let completed_run = simulate_to_end(s.run());
        self.correct_answer = Some(question.query.answer(&completed_run, &question.choices)?);
        self.question_events = question
            .query
            .events()
            .into_iter()
            .map(|e| e.require(&completed_run))
            .collect::<Result<_, _>>()?;
        if let Query::Order(e) = &question.query {
            self.question_events.extend(e.all(&completed_run).last());
        }
        if !matches!(question.query, Query::Relation(..) | Query::Order(_)) {
            self.explanation = self
                .question_events
                .first()
                .and_then(|&id| completed_run.rule_for_event(id));
        }
        if !self.progress[self.current_step].status.is_resolved() {
            let trace = completed_run.trace();
            let circled = s
                .view
                .selection
                .highlighted()
                .iter()
                .filter(|id| **id < trace.len());
            let arrival_of = |id: &RecordId| {
                let mut chain = chain_of_causes(trace, *id);
                let input = chain.find(|id| trace.record(*id).kind == RecordKind::Receive)?;
                trace.record(input).message_id()
            };
            let points_at_explanation = self.highlighted_parts.contains(&"inspect")
                || self.named_views(s).contains(&ViewId::Relation);
            let open = OpenQuestion {
                clocks_hidden_from: if question.query.is_clock() {
                    self.question_events.first().copied()
                } else {
                    None
                },
                hides_explanations: matches!(question.query, Query::Relation(..))
                    || !points_at_explanation,
                awaited: circled.clone().filter_map(arrival_of).collect(),
                circled: circled.map(|id| (*id, *trace.record(*id))).collect(),
            };
            s.viewer().set_question(Some(open));
        }
        Ok(())
    }

    pub(crate) fn submit_answer(
        &mut self,
        s: &mut Session,
        answer: Vec<String>,
        animate: bool,
    ) -> Option<PlaybackTarget> {
        let is_right = self
            .correct_answer
            .as_ref()
            .is_some_and(|a| a.is_correct(&answer));
        let progress = &mut self.progress[self.current_step];
        progress.answer = answer;
        progress.status = if is_right {
            AnswerStatus::Right
        } else {
            AnswerStatus::Wrong
        };
        self.record_outcome(
            self.current_step,
            if is_right {
                StepOutcome::Right
            } else {
                StepOutcome::Missed
            },
        );
        if is_right {
            self.reveal_answer(s, animate)
        } else {
            None
        }
    }

    /// Reveals the answer or performs the task.
    pub(crate) fn show_solution(
        &mut self,
        s: &mut Session,
        animate: bool,
    ) -> Result<Option<PlaybackTarget>, String> {
        // Playing the run gives nothing away.
        if !self.step().check.as_ref().is_some_and(only_plays) {
            self.record_outcome(self.current_step, StepOutcome::Missed);
        }
        if let Some(answer) = &self.correct_answer {
            let progress = &mut self.progress[self.current_step];
            progress.status = AnswerStatus::Revealed;
            progress.answer = answer.correct_input();
            return Ok(self.reveal_answer(s, animate));
        }
        // The user may have changed the run so that the task's events no longer happen.
        self.perform_task(s, animate).or_else(|_| {
            self.go_to_step(s, self.current_step, false)?;
            self.perform_task(s, animate)
        })
    }

    fn perform_task(
        &mut self,
        s: &mut Session,
        animate: bool,
    ) -> Result<Option<PlaybackTarget>, String> {
        let commands = self
            .step()
            .check
            .as_ref()
            .map(|c| c.solution_commands.clone())
            .unwrap_or_default();
        let mut target = None;
        for LocatedCommand { command, .. } in commands {
            target = self.run_command(s, &command, target, true)?;
        }
        Ok(target.and_then(|target| target.play_or_jump(s, animate)))
    }

    /// Shows what the question hid, and plays to the events in question.
    fn reveal_answer(&self, s: &mut Session, animate: bool) -> Option<PlaybackTarget> {
        s.viewer().set_question(None);
        simulate_to_event(s, s.view.selection.highlighted().iter().copied().max());
        let completed_run = simulate_to_end(s.run());
        let select = [
            self.question_events.first().copied(),
            self.question_events.get(1).copied(),
        ];
        let last = self.question_events.iter().copied().max()?;
        if last < s.run().position() {
            s.view.selection.set_selected(select);
            return None;
        }
        PlaybackTarget {
            select,
            ..PlaybackTarget::after_event(&completed_run, last)
        }
        .play_or_jump(s, animate)
    }

    /// Checks whether the user has completed the task, and otherwise remembers their attempt.
    #[split_point("teaching", GuidePlayer)]
    pub(crate) fn check_progress(&mut self, s: &Session) {
        if self.step().programming_task().is_some() {
            return self.check_program_progress(s);
        }
        if self.progress[self.current_step].is_task_done {
            return;
        }
        match &self.step().check {
            Some(check) if self.check_task(s) == TaskVerdict::Solved => self.record_solution(
                self.current_step,
                Solution::new(check, s.run(), current_marks(s)),
            ),
            _ => self.save_attempt(s),
        }
    }

    fn record_solution(&mut self, step: usize, solution: Solution) {
        self.progress[step].is_task_done = true;
        if let Some((slot, attempt)) = self.solution_slots(step) {
            *slot = Some(solution);
            *attempt = None;
        }
        self.record_outcome(step, StepOutcome::Right);
    }

    /// Remembers the actions that the student has added to a task of an assignment.
    fn save_attempt(&mut self, s: &Session) {
        let scenario = s.run().scenario();
        let is_same_task = self
            .expected_scenario
            .as_ref()
            .is_some_and(|start| only_adds_actions(start, scenario))
            && !self.has_other_title(s);
        let has_actions = self.actions_used(s) > 0;
        if let Some((_, attempt)) = self.solution_slots(self.current_step)
            && is_same_task
            && attempt
                .as_ref()
                .is_none_or(|attempt| attempt.scenario != *scenario)
        {
            let events = s.run().position();
            *attempt = has_actions.then(|| Solution {
                scenario: scenario.clone(),
                events,
                selection: DiagramSelection::default(),
            });
        }
    }

    /// Plays a step's attempt to its end, so that it counts even if the student never pressed Play.
    fn finish_attempt(&mut self, step: usize) {
        let attempt = self
            .solution_slots(step)
            .and_then(|(_, attempt)| attempt.clone());
        let GuideStep { check, start, .. } = &self.guide.steps[step];
        if let (Some(attempt), Some(check), Some(start)) = (attempt, check, start)
            && let Some(solution) = attempt.played_to_end(check, start)
        {
            self.record_solution(step, solution);
        }
    }

    /// Whether the open run solves the step's task.
    pub fn check_task(&self, s: &Session) -> TaskVerdict {
        match (&self.step().check, &self.expected_scenario) {
            (Some(check), Some(start)) if !self.is_other_scenario_open(s) => {
                check.evaluate(start, s.run(), &current_marks(s))
            }
            _ => TaskVerdict::Unsolved,
        }
    }

    /// The number of actions that the user has added to the step's run.
    pub fn actions_used(&self, s: &Session) -> u64 {
        self.expected_scenario
            .as_ref()
            .map_or(0, |start| actions_used(start, s.run().scenario()))
    }

    /// The places for a step's solution and attempt, if the step is a task of an assignment.
    fn solution_slots(
        &mut self,
        step: usize,
    ) -> Option<(&mut Option<Solution>, &mut Option<Solution>)> {
        let task = self
            .guide
            .tasks()
            .position(|task| task.step_index == step)?;
        self.results
            .submission
            .as_mut()?
            .solutions
            .get_mut(task)
            .zip(self.results.attempts.get_mut(task))
    }

    /// Opens the step's recorded solution or attempt. Returns whether there is one.
    fn open_saved_attempt(&mut self, s: &mut Session) -> bool {
        let Some((solution, attempt)) = self.solution_slots(self.current_step) else {
            return false;
        };
        let is_solved = solution.is_some();
        let Some(Solution {
            scenario,
            events,
            selection: marks,
        }) = solution.as_ref().or(attempt.as_ref()).cloned()
        else {
            return false;
        };
        let mut next = paused_session(s, scenario);
        next.view
            .detail
            .set_clock_labels(s.view.detail.clock_labels());
        next.viewer().seek_event(events.saturating_sub(1));
        next.viewer().fit();
        next.view.selection.set_selected(
            marks
                .selected
                .map(|id| id.filter(|id| *id < next.run().trace().len())),
        );
        draw_cut(&mut next, &marks.cut);
        s.as_guide(|s| s.replace(next, String::new()));
        self.progress[self.current_step].is_task_done = is_solved;
        true
    }

    /// Records how the step went. Only the first attempt counts.
    fn record_outcome(&mut self, step: usize, outcome: StepOutcome) {
        if !std::mem::replace(&mut self.progress[step].is_attempted, true) {
            self.results.outcomes[step] = outcome;
        }
    }

    fn mark_read(&mut self) {
        let outcome = &mut self.results.outcomes[self.current_step];
        if *outcome == StepOutcome::Unseen {
            *outcome = StepOutcome::Read;
        }
    }

    /// Forgets a step's answer, solution or attempt, so that the user can try again.
    pub(crate) fn reset_step(&mut self, step: usize) {
        self.progress[step] = StepProgress::default();
        self.reset_program(step);
        if let Some((solution, attempt)) = self.solution_slots(step) {
            *solution = None;
            *attempt = None;
        }
    }

    /// Moves on from the last step to the results.
    pub fn finish(&mut self) {
        (0..self.guide.steps.len()).for_each(|step| self.finish_attempt(step));
        self.mark_read();
        self.highlighted_parts.clear();
        self.is_finished = true;
    }

    /// Whether the step's question has been answered or its task done.
    pub fn is_solved(&self) -> bool {
        self.progress[self.current_step].status.is_resolved()
            || self.progress[self.current_step].is_task_done
    }

    /// Whether the step has an answer or a solution that is still to be shown.
    pub(crate) fn has_unrevealed_solution(&self) -> bool {
        let step = self.step();
        let progress = &self.progress[self.current_step];
        (step.question.is_some() && !progress.status.is_resolved())
            || (step
                .check
                .as_ref()
                .is_some_and(|check| !check.solution_commands.is_empty())
                && !progress.is_task_done)
    }
}

fn only_plays(check: &TaskCheck) -> bool {
    let mut commands = check.solution_commands.iter();
    commands.all(|c| matches!(c.command, StepCommand::Play(_)))
}

/// A session paused at the start of a scenario.
fn paused_session(previous: &Session, scenario: Scenario) -> Session {
    let mut session = Session::new(previous.labs(), scenario);
    session.player.playback.pause();

    session
}

/// Simulates far enough to show a future event.
fn simulate_to_event(s: &mut Session, event: Option<RecordId>) {
    if let Some(id) = event.filter(|&id| id >= s.run().trace().len()) {
        let completed_run = simulate_to_end(s.run());
        // A later action of the step may have shortened the run.
        s.viewer().simulate_until(
            completed_run
                .trace()
                .record(id.min(completed_run.trace().len() - 1))
                .at_us,
        );
    }
}

fn current_marks(s: &Session) -> DiagramSelection {
    let handles = s.view.cut.iter().flat_map(|cut| cut.line().handles);
    DiagramSelection {
        selected: s.view.selection.selected(),
        cut: handles.map(|(_, bound)| bound).collect(),
    }
}

/// Draws a cut in the form of [`DiagramSelection::cut`].
fn draw_cut(s: &mut Session, cut: &[RecordId]) {
    let trace = s.run().trace();
    let handle = |bound: RecordId| {
        (
            s.index()
                .units(s.view.viewport.axis(), trace, bound.saturating_sub(1)),
            bound,
        )
    };
    if cut.len() == trace.width() {
        let handles = cut
            .iter()
            .map(|bound| handle(trace.len().min(*bound)))
            .collect();
        s.viewer()
            .handle_view_command(ViewCommand::PlaceCut(handles));
    }
}

#[cfg(test)]
mod tests;
