//! Rebuilds the run after its program has changed, and links events to the program's lines.

use super::Session;
use super::framing::initial_axis;
use lightcone_diagram::default_view;
use lightcone_program as program;
use lightcone_program::examples;
use lightcone_protocol::{InterruptionKind, Lab};
use lightcone_scenario::Labs;
use lightcone_scenario::Scenario;
use lightcone_spec::{BuiltinScenario, Program};
use std::rc::Rc;

/// The branches of edits are named like this, followed by a number.
const EDIT_BRANCH_PREFIX: &str = "edit ";
/// Older ones are removed unless the user has renamed them.
const EDIT_BRANCHES_MAX: usize = 6;
/// Records that are simulated right after an edit. More would interrupt typing.
const SYNCHRONOUS_RECORDS_MAX: u32 = 4_000;
const HIGHLIGHTED_EVENTS_MAX: usize = 500;

fn parse_builtin(labs: Labs, builtin: &BuiltinScenario) -> Option<Scenario> {
    labs.parse(&builtin.json()).ok()
}

/// Applies the user's changes to `base` to a new version of it.
fn rebase(edited: Scenario, base: &Scenario, new: &Scenario) -> Scenario {
    fn pick<T: PartialEq + Clone>(edited: T, base: &T, new: &T) -> T {
        if new == base { edited } else { new.clone() }
    }
    let added = edited
        .acts
        .iter()
        .filter(|action| !base.acts.contains(action));
    let merged = new.acts.iter().chain(added).cloned().collect();
    Scenario {
        lab: new.lab,
        title: pick(edited.title, &base.title, &new.title),
        seed: pick(edited.seed, &base.seed, &new.seed),
        setup: pick(edited.setup, &base.setup, &new.setup),
        network: pick(edited.network, &base.network, &new.network),
        until_us: pick(edited.until_us, &base.until_us, &new.until_us),
        steps: edited.steps,
        acts: if new.acts == base.acts {
            edited.acts
        } else {
            merged
        },
    }
}

impl Session {
    pub fn program(&self) -> Option<Program> {
        self.lab().spec().program
    }

    /// Whether the program is one of the gallery's algorithms, unchanged. The first steps are there
    /// to be edited.
    pub fn is_gallery_algorithm(&self) -> bool {
        const FIRST_STEPS: &str = examples::ALL[0].topic;
        program::Edition::of(self.run.scenario())
            .is_some_and(|edition| edition.example().topic != FIRST_STEPS)
    }

    /// A session with another version of the program, in a new branch. It has the same actions,
    /// except for changes to the program's own scenario.
    pub(crate) fn with_program(&self, lab: &'static dyn Lab) -> Session {
        let builtin = self
            .builtin_id
            .and_then(|id| lab.spec().scenario(id).or(lab.spec().scenarios.first()));
        let base = self
            .builtin()
            .and_then(|builtin| parse_builtin(self.labs(), builtin))
            .unwrap_or_else(|| (*self.tree.original_scenario).clone())
            .with_lab(lab);
        let origin = builtin
            .and_then(|builtin| parse_builtin(self.labs(), builtin))
            .unwrap_or_else(|| base.clone());
        let mut next =
            self.restarted_with(rebase(self.run.scenario().with_lab(lab), &base, &origin));
        let until_us = next.run.scenario().until_us;
        let is_complete = next.run.seek_time(until_us, SYNCHRONOUS_RECORDS_MAX);

        let mut tree = self.tree.clone();
        tree.update_current(self.run.scenario(), self.run.trace().len());
        let number = |name: &str| name.strip_prefix(EDIT_BRANCH_PREFIX)?.parse::<u32>().ok();
        let edits: Vec<_> = tree
            .branches()
            .iter()
            .filter_map(|b| Some((number(&b.name)?, b.id)))
            .collect();
        tree.fork(
            &format!(
                "{EDIT_BRANCH_PREFIX}{}",
                edits
                    .last()
                    .map_or(1, |(number, _)| number.saturating_add(1))
            ),
            0,
            0,
        );
        edits
            .iter()
            .rev()
            .skip(EDIT_BRANCHES_MAX - 1)
            .for_each(|(_, id)| tree.remove(*id));
        tree.update_current(next.run.scenario(), next.run.trace().len());
        (tree.original_scenario, tree.builtin_id) =
            (Rc::new(origin), builtin.map(|builtin| builtin.id));
        (next.shown_branch, next.builtin_id, next.tree) =
            (tree.current().id, tree.builtin_id, tree);

        next.pause();
        next.on_run_replaced(
            if is_complete {
                until_us
            } else {
                next.run.now_us()
            } as f64,
            None,
        );
        // A run of another shape may need another axis, unless the user has chosen one.
        let is_default_axis = self.axis() == initial_axis(&default_view(self.run.scenario()));
        next.set_axis(if is_default_axis {
            initial_axis(&next.viewport.default_view)
        } else {
            self.axis()
        });
        next
    }

    /// Why the cursor cannot move on, if it is at the last record of an interrupted run.
    pub(super) fn blocking_interruption(&self) -> Option<InterruptionKind> {
        let is_at_head = self.run.position() == self.run.trace().len();
        self.run
            .interruption()
            .filter(|_| is_at_head)
            .map(|interruption| interruption.kind)
    }

    /// Continues an interrupted run up to the time that is shown.
    pub(crate) fn resume_interrupted(&mut self) {
        let (position, was_blocked) = (self.run.position(), self.blocking_interruption().is_some());
        if self
            .run
            .interruption()
            .is_some_and(|interruption| interruption.kind != InterruptionKind::Yielded)
        {
            // The event may lie after that time, if the page was looking ahead.
            self.run.seek(self.run.trace().len() + 1);
            self.run.seek(position);
            self.on_cursor_moved();
        }
        if self.is_open_ended {
            self.run.extend_until_settled();
        }
        if was_blocked {
            self.start_long_seek(
                self.playback
                    .long_seek_target_us
                    .unwrap_or(self.playback.view_us),
            );
        }
    }

    /// Highlights the events of a line or, if it has none, those of its handler.
    pub(crate) fn select_source_line(&mut self, line: u32) {
        let Some(Program { source, .. }) = self.program() else {
            return;
        };
        let events = |(first, last)| -> Vec<_> {
            let is_inside = |id: &u32| {
                self.run
                    .source_line(*id)
                    .is_some_and(|line| (first..=last).contains(&line))
            };
            (0..self.run.position())
                .rev()
                .filter(is_inside)
                .take(HIGHLIGHTED_EVENTS_MAX)
                .collect()
        };
        let line_events = events((line, line));
        self.selection.highlighted = if line_events.is_empty() {
            events(program::source_edit::function_around(source, line))
        } else {
            line_events
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_scenario;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn a_changed_scenario_function_keeps_what_the_user_has_added() {
        let full = default_scenario(BUILT_IN);
        let with = |indices: &[usize], seed| Scenario {
            acts: indices.iter().map(|i| full.acts[*i].clone()).collect(),
            seed,
            ..full.clone()
        };
        assert_eq!(
            rebase(with(&[0, 2], 9), &with(&[0], 1), &with(&[1], 1)),
            with(&[1, 2], 9)
        );
        assert_eq!(
            rebase(with(&[2], 1), &with(&[0], 1), &with(&[0], 5)),
            with(&[2], 5)
        );
    }
}
