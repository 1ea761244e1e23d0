//! Everything that can happen to the page, and the work that follows each event.

use super::canvases::DiagramSizeKey;
use super::command::{Command, Effect, ProgramBudget};
use super::jobs::WorkerMessage;
use super::parts::Part;
use super::{KeyPress, Page, PageMode, RunIdentity, WorkerRole};
use crate::features::open_files::message_for_paste;
use crate::features::program::ProgramCommand;
use crate::features::{guide, script};
use crate::persistence::work::EarlierVersion;
use lightcone_guides::glossary::Glossary;
use std::rc::Rc;

/// The time for which a Python program may keep the page busy after a command, and in a frame.
pub(crate) const PROGRAM_COMMAND_BUDGET_MS: f64 = 1_000.0;
const PROGRAM_FRAME_BUDGET_MS: f64 = 100.0;

pub enum Message {
    /// An animation frame, with its time in milliseconds.
    Frame(f64),
    /// A tick that replaces frames in a hidden tab.
    HiddenTabTick,
    /// A script changed the session.
    ChangedByScript,
    /// A size changed, or an embedded page was scrolled into view.
    Resized,
    /// The operating system has switched between light and dark.
    SystemThemeChanged,
    /// A command from the page itself, or from a key.
    Command(Command),
    /// A command from a control, with the run that it was rendered for.
    FromControl(Command, RunIdentity),
    Key(KeyPress),
    Notice {
        text: String,
        is_error: bool,
    },
    NoticeExpired,
    /// The browser did not allow this text to be copied.
    CopyRefused(String),
    /// A message from a worker.
    WorkerReport(WorkerRole, WorkerMessage),
    /// The URL is due to be written.
    WriteUrl,
    /// The tab is being hidden, reloaded or closed.
    Leaving,
    /// The user has returned to this tab, perhaps from another one.
    Focused,
    /// Another tab has saved something.
    WorkChanged,
    EarlierVersionsListed(Vec<EarlierVersion>),
    /// The user has gone back or forward, or changed the address.
    Navigated,
    /// A throttled render of the panels is due.
    RenderPanels,
    GlossaryLoaded(Glossary),
    /// Text that was pasted outside a field.
    Pasted(String),
    Downloaded {
        part: Part,
        succeeded: bool,
    },
}

impl Message {
    pub fn info(text: impl Into<String>) -> Self {
        Self::Notice {
            text: text.into(),
            is_error: false,
        }
    }

    pub fn error(text: impl Into<String>) -> Self {
        Self::Notice {
            text: text.into(),
            is_error: true,
        }
    }

    /// The time after which a program's run yields, or `None` if it must not.
    fn program_budget_ms(&self) -> Option<f64> {
        let budget = match self {
            Message::Command(command) => command.policy().budget,
            Message::Frame(_) | Message::HiddenTabTick => ProgramBudget::Frame,
            // The messages that these stand for have their own budgets.
            Message::FromControl(..) | Message::Pasted(_) | Message::Downloaded { .. } => {
                ProgramBudget::Unlimited
            }
            Message::ChangedByScript
            | Message::Resized
            | Message::SystemThemeChanged
            | Message::Key(_)
            | Message::Notice { .. }
            | Message::NoticeExpired
            | Message::CopyRefused(_)
            | Message::WorkerReport(..)
            | Message::WriteUrl
            | Message::Leaving
            | Message::Focused
            | Message::WorkChanged
            | Message::EarlierVersionsListed(_)
            | Message::Navigated
            | Message::RenderPanels
            | Message::GlossaryLoaded(_) => ProgramBudget::Command,
        };
        match budget {
            ProgramBudget::Frame => Some(PROGRAM_FRAME_BUDGET_MS),
            ProgramBudget::Command => Some(PROGRAM_COMMAND_BUDGET_MS),
            ProgramBudget::Unlimited => None,
        }
    }
}

impl Page {
    /// Returns whether the panels must render again.
    pub fn update(&mut self, message: Message) -> bool {
        // Components render only for a new version of the session. Some also show state that is
        // kept outside it, such as which parts have arrived, and any message may change that.
        if !matches!(message, Message::Frame(_) | Message::HiddenTabTick) {
            self.store.mark_changed();
        }
        let Some(message) = self.hold_back_until_downloaded(message) else {
            return true;
        };

        // The limit lasts until this guard is dropped at the end of the function.
        let _time_limit = message
            .program_budget_ms()
            .map(|budget_ms| self.platform.limit_program_time(budget_ms));

        match message {
            Message::Frame(ms) => return self.on_frame(ms),
            Message::HiddenTabTick => return self.on_hidden_tab_tick(),
            Message::Resized | Message::ChangedByScript => {
                self.canvases.invalidate_diagram();
                if matches!(message, Message::ChangedByScript) {
                    self.on_start_screen = false;
                    self.url.awaits_program = false;
                }
                let width = self.diagram_length();
                // The panes measure themselves when the store changes.
                self.store.change(|s| {
                    if s.view.viewport.has_length_changed(width) {
                        s.viewer().set_diagram_length(width);
                    }
                });
            }
            Message::SystemThemeChanged => self.follow_system_theme(),
            Message::FromControl(command, shown) => {
                if !self.still_applies(&command, &shown) {
                    // The control is out of date. Ignore the click, and render to update it.
                    return true;
                }
                return self.update(Message::Command(command));
            }
            // Open no menu for a lane or event that is gone. The keyboard's focus can outlive it.
            Message::Command(Command::Menu(Some(menu)))
                if !menu.target.exists_in(self.store.read().run()) => {}
            // Nothing on the page changes until the typing pauses.
            Message::Command(command @ Command::Program(ProgramCommand::Type(_))) => {
                self.handle_command(command);
                guide::save_results(self);
                return self.report_unsaved_work();
            }
            Message::Command(command) if command.policy().is_frequent => {
                // The diagram updates immediately; the panels are throttled.
                self.handle_command(command);
                guide::check_progress(self);
                self.platform.request_frame();
                self.schedule_url_write();
                return self.throttle.try_render_panels();
            }
            Message::Command(command) => self.handle_command(command),
            Message::Key(press) => match self.command_for_key(&press) {
                Some(command) if command.policy().effect == Effect::Views => {
                    self.handle_command(command)
                }
                Some(command) => return self.update(Message::Command(command)),
                None => return false,
            },
            Message::Pasted(text) => {
                return message_for_paste(self.labs(), text)
                    .is_some_and(|message| self.update(message));
            }
            Message::Downloaded { part, succeeded } => {
                self.on_downloaded(part, succeeded);
                return true;
            }
            Message::Notice { text, is_error } => self.notices.show(text, is_error),
            Message::CopyRefused(text) => {
                // A modal dialog would keep the user from reaching the text.
                if let Some(close) = self.close_dialog_command() {
                    self.handle_command(close);
                }
                self.notices.offer_to_copy(text);
            }
            Message::NoticeExpired => self.notices.dismiss(),
            Message::GlossaryLoaded(glossary) => self.glossary = Some(Rc::new(glossary)),
            Message::WorkerReport(from, report) => return self.route_worker_report(from, report),
            Message::WriteUrl => return self.on_url_write_due(),
            Message::Leaving => {
                self.url.is_leaving = true;
                self.keep_waiting_script();
                self.save_before_leaving();
                return false;
            }
            Message::Focused => {
                self.url.is_leaving = false;
                // A page that was frozen has missed the changes.
                return self.update(Message::WorkChanged);
            }
            // These save nothing themselves, or two tabs would answer each other without end.
            Message::WorkChanged => {
                self.follow_other_tabs();
                return true;
            }
            Message::EarlierVersionsListed(versions) => {
                self.earlier_versions = versions.into();
                return true;
            }
            Message::RenderPanels => return self.throttle.on_timer_expired(),
            Message::Navigated => self.on_navigation(),
        }

        self.after_change();
        !self.throttle.is_render_deferred()
    }

    /// Returns whether the panels must render again.
    fn on_hidden_tab_tick(&mut self) -> bool {
        if self.is_live_run_suspended() {
            self.throttle.restart_clock();
        } else if self.platform.is_tab_hidden() && self.store.read().player.playback.is_playing() {
            return self.on_animation_frame(self.platform.now_ms());
        }
        false
    }

    /// Returns whether the panels must render again.
    fn on_frame(&mut self, ms: f64) -> bool {
        let records = self.store.read().document.record_ids_cache_key();
        let is_render_due = self.on_animation_frame(ms) | self.canvases.take_resized();
        // Without playback, only the scene has changed, which the overlays follow.
        if is_render_due && !self.store.read().player.playback.is_playing() {
            self.store.mark_changed();
        }
        if let Some(is_due) = self.throttle.take_deferred_render() {
            self.platform.request_frame();
            return is_due;
        }
        // A frame can finish a rebuild. The controls then need the new run's identity.
        return is_render_due || records != self.store.read().document.record_ids_cache_key();
    }

    /// Brings the page up to date after a message that may have changed the run.
    pub(crate) fn after_change(&mut self) {
        if let Some(menu) = &self.dialogs.context_menu
            && !menu.target.exists_in(self.store.read().run())
        {
            self.dialogs.context_menu = None;
        }
        script::after_change(self);
        self.leave_failed_link_if_changed();
        self.end_viewing_if_changed();
        guide::check_progress(self);

        // Update the framing now and not in the next frame, because the list of steps is rendered
        // before the diagram is painted.
        self.update_direction();
        if self.store.read().needs_framing() {
            self.store.view(|s| s.update_framing());
        }

        self.platform.request_frame();
        self.schedule_url_write();
    }

    /// Call this after each render.
    pub fn after_render(&mut self) {
        self.focus_new_step_after_render();
        let arrangement = DiagramSizeKey {
            is_comparing: self.store.read().document.comparison().is_some(),
            diagram_only: self.diagram_only,
            imported: self.imported_kind(),
            is_presenting: self.mode == PageMode::Presentation,
            shows_rows: self.shows_rows(),
        };
        if self.canvases.after_render(arrangement) {
            // The diagrams were resized.
            let width = self.diagram_length();
            self.store.view(|s| s.set_diagram_length(width));
            self.platform.request_frame();
        }
    }
}
