//! Routes commands and worker messages to the session or to the feature that handles them.

use super::command::{Command, Effect, MenuRequest, Policy};
use super::jobs::WorkerMessage;
use super::platform::Region;
use super::screen::{Section, Sheet};
use super::{Page, WorkerRole};
use crate::features::actions::{self, load};
use crate::features::diagram::cut_placement::toggle_cut_command;
use crate::features::script::ScriptCommand;
use crate::features::{
    branches, challenge, documents, experiment, explore, export, guide, history_check, imported,
    log_viewer, memory_trace, open_files, presentation, program, script, start,
};
use crate::session::{Arrangement, LiveCommand, PlayerCommand, StepEdit, ViewCommand};
use lightcone_scenario::Audience;
use lightcone_split::split_point;
use std::rc::Rc;

impl Page {
    pub fn handle_command(&mut self, command: Command) {
        let command = if self.is_presenting() {
            presentation::before_command(self, command)
        } else {
            command
        };
        let Policy {
            effect,
            keeps_start_screen,
            needs_panels,
            moves_cursor,
            ..
        } = command.policy();
        if needs_panels {
            self.diagram_only = false;
        }

        if moves_cursor {
            self.guide.clear_animation_goal();
        }
        let run_before = self.store.read().document.scenario_cache_key();
        let is_refused = effect == Effect::NeedsValidScript && script::refuse_if_faulty(self);
        if !is_refused {
            self.route_keeping_arrangement(command, effect);
        }
        debug_assert!(
            effect != Effect::Views
                || run_before == self.store.read().document.scenario_cache_key(),
            "a command whose policy says that it only views has changed the run"
        );

        if !keeps_start_screen {
            self.on_start_screen = false;
        }
    }

    /// If the command edits the run, the diagram keeps its direction and its lanes.
    fn route_keeping_arrangement(&mut self, command: Command, effect: Effect) {
        // A guide's runs are prepared ones, and a typed script may describe an entirely new run.
        let is_author = matches!(
            command,
            Command::Guide(_) | Command::Script(ScriptCommand::Edit(_))
        );
        if effect == Effect::Views || is_author {
            return self.route(command);
        }
        let identify = |page: &Page| {
            let document = &page.store.read().document;
            let origin = Rc::clone(&document.tree().original_scenario);
            ((page.entry_tag(), origin), document.scenario_cache_key())
        };
        let (run_before, version_before) = identify(self);
        let arrangement = Arrangement::of(&self.store.read());
        self.route(command);
        let (run, version) = identify(self);
        if version != version_before && run == run_before {
            self.store.view(|s| s.keep_arrangement(arrangement));
        }
    }

    #[deny(
        clippy::wildcard_enum_match_arm,
        reason = "a command without a handler must not compile"
    )]
    fn route(&mut self, command: Command) {
        match command {
            Command::Player(command) => self.route_player_command(command),
            Command::Live(command) => self.route_live_command(command),
            Command::View(command) => self.route_view_command(command),
            Command::Layout(command) => self.handle_layout_command(command),
            Command::Screen(command) => self.handle_screen_command(command),
            Command::ToggleCut => self.toggle_cut(),
            Command::Action(action) => actions::perform_action(self, action),
            Command::ActionJson(json) => actions::perform_json(self, &json),
            Command::ChangeSentMessage(id, change) => {
                actions::change_sent_message(self, id, change)
            }
            Command::RequestFromArrow {
                arrow,
                at_us,
                menu_position,
            } => {
                if let Some(menu) = actions::request_from_arrow(self, arrow, at_us, menu_position) {
                    self.handle_command(Command::Menu(Some(menu)));
                }
            }
            Command::SendAlongArrow(request, arrow) => {
                actions::send_along_arrow(self, request, arrow)
            }
            Command::SetNetwork(change, name) => actions::set_network(self, change, &name),
            Command::ReplayWithNetwork(change, name) => {
                actions::replay_with_network(self, change, &name)
            }
            Command::Actions(all, name) => actions::perform_all(self, all, &name),
            Command::LaneRequest(node, request) => {
                actions::perform_lane_request(self, node, &request)
            }
            Command::Situation(index) => actions::trigger_situation(self, index),
            Command::Draw(command) => actions::handle_draw_command(self, command),
            Command::EditSteps(edit) => self.edit_steps(edit),
            Command::EditVisibility(edit) => {
                self.store
                    .change(|s| crate::session::edit_visibility(s, edit));
                self.dialogs.context_menu = None;
            }
            Command::ToggleSwitch(name) => self.toggle_switch(name),
            Command::SetSetupField(field, json) => self.set_setup_field(field, &json),
            Command::Typed(stage, command) => self.handle_typing(stage, *command),
            Command::Back => self.platform.go_back(),
            Command::StartScreen => self.show_start_screen(),
            Command::Work(command) => start::handle(self, command),
            Command::RunDialog(dialog) => self.dialogs.run_dialog = dialog,
            Command::OpenBuiltin(spec, id) => self.open_builtin(spec, id),
            Command::OpenLab(lab) => self.open_lab(lab.id),
            Command::Reset => self.reset_run(),
            Command::OpenFiles(files) => open_files::open(self, files),
            Command::OpenScript(text) => self.open_script_text(&text),
            Command::OpenText(text) => self.open_user_scenario(&text),
            Command::WithWarnings(command, warnings) => {
                self.notices.dismiss();
                self.handle_command(*command);
                self.notices.add_warnings(warnings);
            }
            Command::Branch(command) => branches::handle(self, command),
            Command::Challenge(command) => challenge::handle(self, command),
            Command::Script(command) => script::handle(self, command),
            Command::Exercise(command) => documents::handle(self, command),
            Command::AddRunToReport => documents::report::add_open_run(self),
            Command::UpdateFigure(id) => documents::report::update_figure(self, id),
            Command::AddPictureToReport(picture) => documents::report::add_picture(self, picture),
            Command::Report { open } => documents::report::show_dialog(self, open),
            Command::Experiment(command) => experiment::handle(self, command),
            Command::Explore(command) => explore::handle(self, command),
            Command::ExportDialog(command) => export::handle(self, command),
            Command::QuickExport(format) => export::quick_export(self, format),
            Command::Guide(command) => guide::handle(self, command),
            Command::History(command) => history_check::handle(self, command),
            Command::Imported(command) => imported::handle(self, command),
            Command::GenerateLoad(index) => load::generate(self, index),
            Command::Log(command) => log_viewer::handle(self, command),
            Command::MemoryTrace(command) => memory_trace::handle(self, command),
            Command::Program(command) => {
                guide::on_program_command(self, &command);
                program::handle(self, command);
            }
            Command::CancelJob => self.cancel_job(),
            Command::RetryDownload => self.retry_download(),
            Command::CopyLink => self.copy_link(Audience::Reader),
            Command::CopyLinkWithNotes => self.copy_link(Audience::Speaker),
            Command::CopyText(subject, text) => self.copy_text(subject, &text),
            Command::DiagramOnly => self.toggle_diagram_only(),
            Command::ToggleTheme => self.toggle_theme(),
            Command::Help { open } => self.dialogs.help_open = open,
            Command::Menu(menu) => self.set_context_menu(menu),
            Command::Refuse(reason) => self.notices.info(reason),
            Command::DismissNotice => self.dismiss_notice(),
        }
    }

    fn route_player_command(&mut self, command: PlayerCommand) {
        if command == PlayerCommand::TogglePlay {
            self.throttle.restart_clock();
        }
        self.store.view(|s| s.handle_player_command(command));
        self.dialogs.context_menu = None;
    }

    fn route_live_command(&mut self, command: LiveCommand) {
        if command == LiveCommand::KeepRunning {
            self.throttle.restart_clock();
        }
        if matches!(command, LiveCommand::Settle | LiveCommand::KeepRunning) {
            // Dismiss the notice, because its undo button would now undo the wrong step.
            self.notices.dismiss();
        }
        self.store.change(|s| s.handle_live_command(command));
        self.dialogs.context_menu = None;
    }

    fn route_view_command(&mut self, command: ViewCommand) {
        use ViewCommand::{
            CompareWith, Explain, Highlight, Hover, HoverCompared, HoverMessage, Select,
        };
        if matches!(command, Explain(_) | Highlight(_)) {
            self.scroll_to_diagram();
        }
        // Hovering must not close the menu: its own backdrop ends the hover.
        if !matches!(command, Hover(_) | HoverMessage(_) | HoverCompared(_)) {
            self.dialogs.context_menu = None;
        }

        let selects = matches!(command, Select(_) | CompareWith(_) | Explain(_));
        self.store.view(|s| s.handle_view_command(command));
        if selects {
            self.follow_selection_on_phone();
        }
    }

    fn toggle_cut(&mut self) {
        let command = toggle_cut_command(&self.store.read(), &self.canvases.scene);
        self.store.view(|s| s.handle_view_command(command));
        self.platform.focus(Region::Diagram);
    }

    #[split_point("details", Page)]
    fn edit_steps(&mut self, edit: StepEdit) {
        let adds_step = edit == StepEdit::Add;
        match self.store.change(|s| s.edit_steps(edit)) {
            Ok(()) => self.show_step_editor(adds_step),
            Err(message) => self.notices.error(message),
        }
    }

    fn cancel_job(&mut self) {
        // During a long seek, the progress bar shows the seek and not the export.
        if self
            .store
            .read()
            .player
            .playback
            .long_seek_target_us()
            .is_some()
        {
            self.store.view(|s| s.cancel_long_seek());
        } else {
            self.export.cancel();
        }
    }

    fn set_context_menu(&mut self, menu: Option<MenuRequest>) {
        // Opening a menu pauses playback. A live run is not paused, because it is suspended while
        // the menu is open and continues afterwards.
        if menu.is_some() && !self.store.read().player.playback.is_live() {
            self.store.view(|s| s.player_mut().playback.pause());
        }
        self.dialogs.context_menu = menu;
    }

    /// A phone shows "Why?" in the place of its pane while an event is selected.
    pub(crate) fn follow_selection_on_phone(&mut self) {
        let why = Sheet::Section(Section::Why);
        let is_selected = match self.imported_file() {
            Some(file) => file.selected_position().is_some(),
            None => self.store.read().view.selection.selected()[0].is_some(),
        };
        let stays_open = matches!(
            self.screen.sheet,
            Sheet::Section(Section::Steps) | Sheet::Code | Sheet::Script
        );
        if stays_open {
            return;
        }

        let has_room = self.screen.tool.is_none() || self.imported_kind().is_some();
        if is_selected && has_room {
            self.screen.sheet = why;
        } else if self.screen.sheet == why {
            self.screen.sheet = Sheet::Pane;
        }
    }

    /// Routes a worker's message. The run is unaffected, so only the panels render.
    #[split_point("tools", Page)]
    pub(super) fn route_worker_report(&mut self, role: WorkerRole, report: WorkerMessage) -> bool {
        match role {
            WorkerRole::Export => export::on_worker_message(self, report),
            WorkerRole::Search => explore::on_worker_message(self, report),
            WorkerRole::Challenge => challenge::on_worker_message(self, report),
            WorkerRole::HistoryCheck => history_check::on_worker_message(self, report),
            WorkerRole::Experiment => return experiment::on_worker_message(self, report),
            WorkerRole::Tests => program::on_tests_message(self, report),
        }
        true
    }
}
