//! How the user did in a guide. Unlike the answers on screen, this is kept between visits.
//!
//! The *stored form* has up to four lines:
//!
//! 1. One [`StepOutcome`] character per step.
//! 2. The answer file of an assignment, as JSON.
//! 3. The unfinished attempts, in the same format.
//! 4. Each task's `passed_version`, separated by commas.
//!
//! Lines 3 and 4 are left out if neither has any content.

use super::TaskProgram;
use lightcone_guides::submission::{AnswerFile, Solution, Submission};
use lightcone_guides::task::only_adds_actions;
use lightcone_guides::{Guide, GuideTask, match_steps};

/// How a step went. The value is its stored form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum StepOutcome {
    Unseen = b'.',
    /// The user moved on without trying its question or task, if it has one.
    Read = b'r',
    /// The first answer was wrong, or the user asked for the solution.
    Missed = b'-',
    Right = b'+',
}

/// What the start screen says about a guide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuideProgress {
    NotBegun,
    /// The index of the first step that the user has not seen, or else has skipped.
    ContinuesAt(usize),
    /// The user has tried every question and task.
    Completed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuideResults {
    /// The outcome of each step.
    pub outcomes: Vec<StepOutcome>,
    /// The answer so far, if the guide is an assignment.
    pub submission: Option<Submission>,
    /// For each task of an assignment, the student's run if it has actions but is not a solution
    /// yet.
    pub attempts: Vec<Option<Solution>>,
    /// The student's program for each task of an assignment. Only programming tasks use theirs.
    pub programs: Vec<TaskProgram>,
}

impl GuideResults {
    /// Parses the stored form, ignoring what does not fit the guide.
    pub fn parse(guide: &Guide, stored: &str) -> GuideResults {
        let mut lines = stored.lines();
        let [codes, answer, attempts, passed_versions] =
            [(); 4].map(|()| lines.next().unwrap_or_default());
        let outcome = |code| {
            [StepOutcome::Read, StepOutcome::Missed, StepOutcome::Right]
                .into_iter()
                .find(|o| *o as u8 == code)
        };
        let [answer, attempts] =
            [answer, attempts].map(|json| AnswerFile::parse(json).unwrap_or_default());
        // All lines are in the order of the answer's copy, and the author may have added steps.
        let matches = match_steps(&guide.handout, &answer.handout);
        let outcomes = matches.steps.iter().map(|step| {
            let code = step.and_then(|i| codes.as_bytes().get(i).copied());
            code.and_then(outcome).unwrap_or(StepOutcome::Unseen)
        });
        let mut results = GuideResults {
            outcomes: outcomes.collect(),
            submission: None,
            attempts: Vec::new(),
            programs: Vec::new(),
        };
        results.adopt_submission(guide, &answer, &answer.verify_without_programs(guide));
        let passed_versions = Vec::from_iter(passed_versions.split(','));
        for (program, task) in results.programs.iter_mut().zip(&matches.tasks) {
            program.passed_version = task.and_then(|i| passed_versions.get(i)?.parse().ok());
        }

        // Restore an attempt only if it still differs from its task's start by added actions alone.
        for ((GuideTask { step, .. }, slot), task) in
            guide.tasks().zip(&mut results.attempts).zip(matches.tasks)
        {
            let (Some(task), Some(start), None) = (task, &step.start, step.programming_task())
            else {
                continue;
            };
            let attempt = attempts.run(task).and_then(|run| run.load(start));
            *slot = attempt
                .ok()
                .filter(|attempt| only_adds_actions(start, &attempt.scenario));
        }
        results
    }

    /// Continues with an answer, keeping its programs and the solutions that have passed a replay.
    pub(crate) fn adopt_submission(
        &mut self,
        guide: &Guide,
        answer: &AnswerFile,
        verdicts: &[Result<Solution, String>],
    ) {
        if guide.is_assignment {
            let solutions = verdicts
                .iter()
                .map(|verdict| verdict.clone().ok())
                .collect();
            self.submission = Some(Submission {
                name: answer.name.clone(),
                handout: guide.handout.clone(),
                solutions,
            });
            self.attempts = vec![None; verdicts.len()];
            let untested = |source| TaskProgram {
                source,
                passed_version: None,
            };
            self.programs = answer.programs(guide).into_iter().map(untested).collect();
        }
    }

    /// Puts the student's name on the answer.
    pub(crate) fn set_student_name(&mut self, name: String) {
        if let Some(answer) = &mut self.submission {
            answer.name = name;
        }
    }

    /// The text of the answer file, if the guide is an assignment.
    pub(crate) fn answer_json(&self) -> Option<String> {
        let sources: Vec<Option<&str>> = self
            .programs
            .iter()
            .map(|program| program.source.as_deref())
            .collect();
        Some(self.submission.as_ref()?.json_with_programs(&sources))
    }

    /// The stored form.
    pub(crate) fn to_text(&self) -> String {
        let codes: String = self
            .outcomes
            .iter()
            .map(|outcome| char::from(*outcome as u8))
            .collect();
        let text = format!("{codes}\n{}", self.answer_json().unwrap_or_default());
        if self.attempts.iter().all(Option::is_none)
            && self.programs.iter().all(|p| p.passed_version.is_none())
        {
            return text;
        }
        let attempts = Submission {
            solutions: self.attempts.clone(),
            ..Submission::default()
        }
        .json();
        let version = |program: &TaskProgram| {
            program
                .passed_version
                .map(|v| v.to_string())
                .unwrap_or_default()
        };
        format!(
            "{text}\n{attempts}\n{}",
            self.programs
                .iter()
                .map(version)
                .collect::<Vec<_>>()
                .join(",")
        )
    }

    /// Takes up, task by task, what another tab has done since `base`.
    pub(crate) fn merge(&mut self, base: &GuideResults, theirs: GuideResults) {
        merge_each(
            &mut self.outcomes,
            &base.outcomes,
            theirs.outcomes,
            |outcome| match outcome {
                StepOutcome::Unseen => 0,
                StepOutcome::Read => 1,
                StepOutcome::Missed => 2,
                StepOutcome::Right => 3,
            },
        );
        let exists = |run: &Option<Solution>| u8::from(run.is_some());
        merge_each(&mut self.attempts, &base.attempts, theirs.attempts, exists);
        // If both tabs have edited a program, the other text stays among the user's programs.
        merge_each(
            &mut self.programs,
            &base.programs,
            theirs.programs,
            |program| program.source.is_some().into(),
        );
        if let Some(ours) = &mut self.submission
            && let Some(base) = &base.submission
            && let Some(theirs) = theirs.submission
        {
            merge_each(
                &mut ours.solutions,
                &base.solutions,
                theirs.solutions,
                exists,
            );
            // Take their name only if it is new. Storing trims a name, so theirs may just be ours
            // without the space that the user has typed last.
            let is_their_name_new = !["", base.name.trim()].contains(&theirs.name.as_str());
            if ours.name == base.name && is_their_name_new {
                ours.name = theirs.name;
            }
        }
    }

    /// From the stored form: the number of completed steps, and the index of the first step that is
    /// not.
    pub fn parse_progress(stored: &str) -> (usize, usize) {
        let unseen = || {
            stored
                .lines()
                .take(1)
                .flat_map(str::bytes)
                .map(|code| code == StepOutcome::Unseen as u8)
        };
        (
            unseen().filter(|unseen| !unseen).count(),
            unseen().position(|unseen| unseen).unwrap_or(0),
        )
    }

    /// From the stored form. `asks` says for each step whether it has a question or a task.
    pub fn progress(stored: &str, asks: &[bool]) -> GuideProgress {
        let (seen_count, first_unseen) = GuideResults::parse_progress(stored);
        let is_skipped = |(code, asks): (u8, &bool)| *asks && code == StepOutcome::Read as u8;
        match stored.bytes().zip(asks).position(is_skipped) {
            _ if seen_count == 0 => GuideProgress::NotBegun,
            _ if seen_count < asks.len() => GuideProgress::ContinuesAt(first_unseen),
            Some(skipped) => GuideProgress::ContinuesAt(skipped),
            None => GuideProgress::Completed,
        }
    }
}

/// A three-way merge that never lowers `progress`: the other tab may not have seen `base`, so a
/// value that it lacks is not one that the user has discarded.
fn merge_each<T: PartialEq>(ours: &mut [T], base: &[T], theirs: Vec<T>, progress: fn(&T) -> u8) {
    for ((ours, base), theirs) in ours.iter_mut().zip(base).zip(theirs) {
        // If only the other tab has changed the value, it wins a tie. If this tab has changed it,
        // the other tab's value must be a change too, and a further one.
        let is_better = if ours == base {
            progress(&theirs) >= progress(ours)
        } else {
            theirs != *base && progress(&theirs) > progress(ours)
        };
        if is_better {
            *ours = theirs;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::features::guide::{GuidePlayer, GuideSource, next_lab};
    use crate::session::{Session, default_session};
    use lightcone_labs::BUILT_IN;

    /// Opens the example on a page of the manual.
    fn open_example(page: &str, stored: &str) -> (GuidePlayer, Session) {
        let (_, text) = page
            .split("````")
            .nth(1)
            .and_then(|block| block.split_once('\n'))
            .expect("an example");
        let guide = lightcone_guides::check_guide(BUILT_IN, text).expect("a guide");
        let results = GuideResults::parse(&guide, stored);
        (
            GuidePlayer::new(GuideSource::from_text(text), guide, results),
            default_session(),
        )
    }

    /// The points for each task, as the grader would give them.
    fn grades(player: &GuidePlayer) -> Vec<Result<u32, String>> {
        let answer = AnswerFile::parse(&player.results.answer_json().expect("an answer"));
        let verdicts = answer
            .expect("an answer file")
            .verify(&player.guide)
            .into_iter()
            .zip(player.guide.tasks());
        verdicts
            .map(|(verdict, task)| verdict.map(|_| task.check.points))
            .collect()
    }

    const TWO_TASKS: &str = "````\n---\ntitle: T\nkind: assignment\n---\n\
        ## A\n```scenario\n{\"format\": \"lightcone/1\", \"lab\": \"vector-clocks\"}\n```\n```check\nuntil: receive P2\n```\n\
        ## B\n```scenario\n{\"format\": \"lightcone/1\", \"lab\": \"vector-clocks\"}\n```\n```check\nuntil: receive P3\n```\n````";

    /// Acts without playing, and lets the player look as the page does after every command.
    fn act_without_playing(player: &mut GuidePlayer, s: &mut Session, line: &str) {
        s.apply_action(s.run().scenario().read_line(line).expect(line));
        player.check_progress(s);
        assert!(!player.is_solved());
    }

    #[test]
    fn actions_that_solve_a_task_count_even_if_the_student_moves_on_without_playing() {
        let (mut player, mut s) = open_example(TWO_TASKS, "");
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        act_without_playing(&mut player, &mut s, "P1 send P2");
        player
            .go_to_step(&mut s, 1, false)
            .expect("the guide has this step");
        assert_eq!(
            (grades(&player)[0].clone(), player.actions_used(&s)),
            (Ok(1), 0)
        );
        act_without_playing(&mut player, &mut s, "P1 send P3");
        // The student closes the page, and hands in on the next visit.
        let (mut player, _) = open_example(TWO_TASKS, &player.results.to_text());
        player.finish();
        assert_eq!(grades(&player), [Ok(1), Ok(1)]);
    }

    #[test]
    fn work_stays_with_its_task_when_the_assignment_is_edited() {
        let (mut player, mut s) = open_example(TWO_TASKS, "");
        for (step, line) in [(0, "P1 send P2"), (1, "P1 send P2")] {
            player.go_to_step(&mut s, step, false).expect("a step");
            act_without_playing(&mut player, &mut s, line);
        }
        player.finish();
        let stored = player.results.to_text();

        let new_task =
            "## A\n```do\nload vector-clocks/textbook\n```\n```check\nuntil: crash P1\n```\n";
        let inserted = TWO_TASKS.replace("## A\n", &format!("{new_task}## Renamed\n"));
        let (mut player, mut s) = open_example(&inserted, &stored);
        let solved = Vec::from_iter(grades(&player).iter().map(Result::is_ok));
        assert_eq!(solved, [false, true, false]);
        assert_eq!(player.results.outcomes[0], StepOutcome::Unseen);
        player.go_to_step(&mut s, 2, false).expect("a step");
        assert_eq!(player.actions_used(&s), 1);

        // This task has neither its heading nor its instructions any more.
        let rewritten =
            |text: &str| text.replace("until: receive P2", "points: 2\nuntil: receive P2");
        let (player, _) = open_example(&rewritten(TWO_TASKS).replace("## A", "## C"), &stored);
        assert_eq!(grades(&player)[0], Ok(2));
    }

    #[test]
    fn an_unfinished_attempt_is_kept_until_the_step_is_restarted() {
        let (mut player, mut s) = open_example(TWO_TASKS, "");
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        act_without_playing(&mut player, &mut s, "P1 send P3");
        for (step, actions) in [(1, 0), (0, 1), (1, 0)] {
            player
                .go_to_step(&mut s, step, false)
                .expect("the guide has this step");
            player.check_progress(&s);
            assert_eq!(
                (player.actions_used(&s), player.is_solved()),
                (actions, false)
            );
        }
        let (mut player, mut s) = open_example(TWO_TASKS, &player.results.to_text());
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        assert_eq!(player.actions_used(&s), 1);
        player.reset_step(0);
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        assert_eq!(player.actions_used(&s), 0);
    }

    #[test]
    fn solutions_made_in_the_page_pass_the_grader_and_open_again() {
        let page = include_str!("../../../../../docs/assignments.md");
        let (mut player, mut s) = open_example(page, "");
        for step in 0..3 {
            player
                .go_to_step(&mut s, step, false)
                .expect("the guide has this step");
            player.check_progress(&s);
            assert!(!player.is_solved());
            player.show_solution(&mut s, false).expect("a solution");
            s.viewer().seek_end();
            player.check_progress(&s);
        }
        let (mut player, mut s) = open_example(page, &player.results.to_text());
        assert_eq!(grades(&player), [Ok(3), Ok(1), Ok(2)]);
        for step in 0..3 {
            player
                .go_to_step(&mut s, step, false)
                .expect("the guide has this step");
            assert_eq!(
                player.check_task(&s),
                lightcone_guides::task::TaskVerdict::Solved
            );
        }
        player.reset_step(1);
        assert_eq!(
            grades(&player),
            [Ok(3), Err("No solution was handed in.".into()), Ok(2)]
        );
    }

    #[test]
    fn the_first_attempt_counts_until_the_step_is_tried_again() {
        let (mut player, mut s) = open_example(include_str!("../../../../../docs/guides.md"), "");
        let right = ["2", "1", "0"].map(String::from);
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        player.submit_answer(&mut s, Vec::new(), false);
        player.submit_answer(&mut s, right.to_vec(), false);
        player
            .go_to_step(&mut s, 1, false)
            .expect("the guide has this step");
        assert_eq!(GuideResults::parse_progress(&player.results.to_text()).0, 1);
        player.finish();
        assert_eq!(
            GuideResults::parse(&player.guide, &player.results.to_text()).outcomes,
            [StepOutcome::Missed, StepOutcome::Read]
        );
        assert_eq!(
            next_lab(BUILT_IN, &player).map(|lab| lab.id),
            Some("total-order")
        );
        player.reset_step(0);
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        player.submit_answer(&mut s, right.to_vec(), false);
        assert_eq!(player.results.outcomes[0], StepOutcome::Right);
    }
}
