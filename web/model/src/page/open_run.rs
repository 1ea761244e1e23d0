//! Replaces the open run with a scenario, a new run or the same run with another setup.

use super::command::Command;
use super::screen::Section;
use super::screen::handlers::load_saved_layout;
use super::{Page, PageMode, mark_as_viewed};
use crate::features::branches::BranchCommand;
use crate::features::log_viewer::to_sentence;
use crate::features::{experiment, guide, program, script};
use crate::session::{Session, compare_settings};
use lightcone_base::format::identifier_to_words;
use lightcone_base::json::strip_comments;
use lightcone_scenario::Scenario;
use lightcone_script::compile;
use lightcone_script::experiment::is_experiment;
use lightcone_spec::LabSpec;
use lightcone_split::split_point;
use std::rc::Rc;

/// The notice's button after a run was replaced.
pub(crate) const UNDO_BUTTON: (&str, Command) = ("Undo", Command::Branch(BranchCommand::Undo));

impl Page {
    /// Shows another item, with its own undo history.
    pub(crate) fn switch_to(&mut self, mut session: Session) {
        let history = std::mem::take(&mut session.document.undo_history);
        self.replace_session(session, String::new());
        self.store.change(|s| s.document.undo_history = history);
    }

    /// Replaces the session, as an edit. `undo_label` labels the undo step.
    pub(crate) fn replace_session(&mut self, mut session: Session, undo_label: String) {
        session.viewer().set_diagram_length(self.diagram_length());
        self.guide.clear_animation_goal();
        // The dialog would take the previous run for the open one.
        self.documents.report_open = false;
        self.experiment.close();
        self.on_start_screen = false;
        self.url.awaits_program = false;
        if session.run().scenario().name() != self.store.read().run().scenario().name() {
            self.screen.forget_views();
        }
        if self.mode == PageMode::Presentation {
            session.viewer().wait_at_start();
        }
        let before = self.store.read().lab().spec().id;
        let lab = session.lab().spec().id;
        if before != lab && self.mode == PageMode::Normal {
            self.layout = load_saved_layout(self.platform.storage(), lab);
            self.screen.collapse_sections();
        }
        let files = |s: &Session| {
            s.document
                .program()
                .map(|program| (program.source, program.tests))
        };
        if files(&session) != files(&self.store.read()) {
            program::set_code_choice(self, None);
        }
        let is_other_run = session.document.tree().original_scenario
            != self.store.read().document.tree().original_scenario;
        let shows_script = session.document.has_script() && !session.view.hides_script;
        self.store.change(|s| s.replace(session, undo_label));
        self.uncover_diagram();
        if is_other_run {
            // The details of a violation would now be those of another run.
            self.screen.collapse(Section::Rules);
            script::show(self, shows_script);
        }
        self.throttle.restart_clock();
    }

    pub(crate) fn open_scenario_json(&mut self, text: &str) {
        if let Some(session) = self.parse_session(text) {
            self.open_session(session);
        }
    }

    /// Tells the user if the scenario is invalid.
    pub(crate) fn parse_session(&mut self, text: &str) -> Option<Session> {
        let labs = self.labs();
        let report = |e| {
            self.notices
                .error(format!("The scenario cannot be opened. {e}"))
        };
        let scenario = labs.parse(text).map_err(report).ok()?;
        let builtins = scenario.lab.spec().scenarios;
        let is_definition = builtins.iter().any(|builtin| builtin.json() == text);
        Some(if is_definition {
            Session::open_ended(labs, scenario)
        } else {
            Session::new(labs, scenario)
        })
    }

    #[split_point("tools", Page)]
    pub(crate) fn open_script_text(&mut self, text: &str) {
        if is_experiment(text) {
            return experiment::open_file(self, text);
        }
        match compile(self.labs(), text, None) {
            Ok(compiled) => {
                let notes = Vec::from_iter(compiled.notes.iter().map(|note| to_sentence(note)));
                self.open_session(Session::of_script(self.labs(), compiled));
                self.notices.add_warnings(notes);
            }
            Err(error) => {
                self.notices
                    .error(to_sentence(&format!("The script has an error at {error}")));
                script::show_faulty_text(self, text.into());
            }
        }
    }

    pub(crate) fn open_session(&mut self, next: Session) {
        self.notices.dismiss();
        program::before_opening(self, next.lab());
        let was_custom_run = self.store.read().document.scenario().builtin().is_none();
        let previous = Rc::clone(&self.store.read().document.tree().work);
        self.open_in_new_history_entry(next);
        if was_custom_run {
            let text = if previous
                .version
                .get()
                .is_some_and(|version| self.work.is_saved(version))
            {
                "Your previous run is saved under Your work on the start screen."
            } else {
                "Back returns to your previous run."
            };
            self.notices.info(text.into());
            self.notices.add_button(("Back", Command::Back));
        }
        self.warn_about_setup();
    }

    /// Restarts the scenario without the user's actions. An embed keeps those of its author.
    pub(crate) fn reset_run(&mut self) {
        if self.mode.is_embedded() {
            self.notices.dismiss();
            self.throttle.restart_clock();
            return self.store.change(Session::return_to_origin);
        }
        let text = self
            .store
            .read()
            .document
            .tree()
            .original_scenario
            .to_json();
        if let Some(mut session) = self.parse_session(&text) {
            session.viewer().keep_lanes_if_empty();
            self.add_history_entry();
            self.replace_session(session, "reset the run".into());
            self.store.change(Session::restart_talk);
            self.notices
                .info("Undo returns to your previous run.".into());
            self.notices.add_button(UNDO_BUTTON);
        }
    }

    pub(crate) fn open_builtin(&mut self, spec: &'static LabSpec, id: &str) {
        if let Some(builtin) = spec.scenario(id) {
            self.open_scenario_json(&builtin.json());
        }
    }

    pub(crate) fn open_lab(&mut self, id: &str) {
        if let Some(builtin) = self
            .labs()
            .find(id)
            .and_then(|lab| lab.spec().introduction())
        {
            self.open_scenario_json(&builtin.json());
        }
    }

    /// Opens a scenario from a file. A user's own run is shown at its end.
    #[split_point("tools", Page)]
    pub(crate) fn open_user_scenario(&mut self, text: &str) {
        match strip_comments(text) {
            Ok(json) => {
                if let Some(session) = self.parse_session(&json) {
                    // A script's session starts at its end already.
                    let seeks_end = session.document.scenario().builtin().is_none()
                        && !session.document.has_script();
                    self.open_session(session);
                    if seeks_end && self.mode != PageMode::Presentation {
                        self.store.view(|s| s.seek_edge(true));
                    }
                }
            }
            Err(error) => self.notices.error(format!(
                "The file cannot be opened. {}",
                to_sentence(&error)
            )),
        }
    }

    /// Opens a run that the page has written. It becomes the user's work with their first edit.
    pub(crate) fn open_new_run(&mut self, scenario: Scenario) {
        program::before_opening(self, scenario.lab);
        // The address of a run that is only viewed would hold the user's program.
        let is_example = !scenario.has_own_program();
        let mut session = Session::new(self.labs(), scenario);
        session.viewer().keep_lanes_if_empty();
        if is_example {
            mark_as_viewed(&mut session);
        }
        self.dialogs.run_dialog = None;
        self.notices.dismiss();
        guide::leave(self);
        self.open_in_new_history_entry(session);
        self.warn_about_setup();
    }

    pub(crate) fn toggle_switch(&mut self, name: &'static str) {
        let next = self.store.read().with_switch_toggled(name);
        self.restart_with_setup(next, format!("switch “{}”", identifier_to_words(name)));
    }

    /// Restarts the run, unless the field affects only the display.
    #[split_point("details", Page)]
    pub(crate) fn set_setup_field(&mut self, field: &'static str, json: &str) {
        let result = if self.store.read().lab().spec().shows == Some(field) {
            self.store
                .change(|s| s.document.set_display_setting(field, json))
        } else {
            let next = self.store.read().with_setup(field, json);
            next.map(|next| self.restart_with_setup(next, format!("set {field} to {json}")))
        };
        if let Err(e) = result {
            self.notices.error(compare_settings::describe_error(
                self.store.read().lab().spec(),
                &e,
            ));
        }
    }

    /// Restarts the run with a changed setup.
    fn restart_with_setup(&mut self, next: Session, undo_label: String) {
        self.replace_session(next, undo_label);
        self.notices.info(
            "This setting applies from the start, so the run was restarted. Undo returns to your \
             previous run."
                .into(),
        );
        self.notices.add_button(UNDO_BUTTON);
        self.warn_about_setup();
    }

    fn warn_about_setup(&mut self) {
        let warnings = self.store.read().document.scenario().warnings();
        self.notices.add_warnings(
            warnings
                .iter()
                .map(|warning| to_sentence(warning))
                .collect(),
        );
    }
}
