//! The whole state of the page.
//!
//! [`Page::update`] takes a [`Message`], such as a command or a key, and passes it to the
//! handler of its feature. Components read the page, and never change it. `window.lightcone`
//! changes the session directly, and then sends [`Message::ChangedByScript`].

mod addresses;
mod animation_frame;
mod canvases;
pub mod command;
mod downloads;
mod frame_throttle;
mod history;
pub mod jobs;
mod keys;
mod messages;
mod notices;
pub(crate) mod open_run;
pub mod panel_layout;
pub mod parts;
pub mod platform;
mod routing;
mod rows;
mod run_identity;
mod saved_files;
mod saving;
pub mod screen;
mod startup;
mod theme;
mod typing;
mod url_sync;
mod visibility;
mod workers;

pub use addresses::run_link;
pub use canvases::Canvases;
pub use downloads::Downloads;
pub use keys::{KeyPress, KeyTarget};
pub use messages::Message;
pub(crate) use messages::PROGRAM_COMMAND_BUDGET_MS;
pub use notices::Notices;
pub(crate) use notices::SAVE_FILE_BUTTON;
pub use rows::PanePlace;
pub use run_identity::RunIdentity;

pub(crate) use addresses::{has_stored_session, linked_version};
pub(crate) use saving::mark_as_viewed;
pub use visibility::{PaneHeight, Progress, SECTIONS};
pub(crate) use workers::NO_WORKERS_MESSAGE;
pub use workers::WorkerRole;

use crate::Store;
use crate::features::imported::ImportedScreen;
use crate::features::{
    challenge, documents, embed, experiment, explore, export, guide, history_check, log_viewer,
    memory_trace, presentation, program, script,
};
use crate::persistence::work::{EarlierVersion, WorkStore};
use command::{Command, MenuRequest, RunDialog};
use frame_throttle::FrameThrottle;
use lightcone_diagram::scene::theme::Theme;
use lightcone_guides::glossary::Glossary;
use lightcone_scenario::Labs;
use panel_layout::PanelLayout;
use platform::{Callback, Platform, Region, callback};
use screen::ScreenState;
use std::rc::Rc;
use url_sync::UrlState;

/// Short, so that the notice is gone before the user takes a screenshot.
const DIAGRAM_ONLY_NOTICE_MS: u32 = 2_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PageMode {
    Normal,
    Presentation,
    /// The page is embedded in another one, and shows only the listed parts.
    Embed(Vec<&'static str>),
}

impl PageMode {
    pub fn is_embedded(&self) -> bool {
        matches!(self, PageMode::Embed(_))
    }
}

#[derive(Default)]
pub struct Dialogs {
    pub context_menu: Option<MenuRequest>,
    pub help_open: bool,
    pub run_dialog: Option<RunDialog>,
}

impl Dialogs {
    /// The command that closes the help or the context menu, if one is open.
    pub(crate) fn close_popup_command(&self) -> Option<Command> {
        if self.help_open {
            Some(Command::Help { open: false })
        } else {
            self.context_menu.map(|_| Command::Menu(None))
        }
    }
}

/// The state that all features share, followed by the state of each feature.
pub struct Page {
    pub platform: Rc<dyn Platform>,
    pub store: Rc<Store>,
    pub work: Rc<WorkStore>,
    pub(crate) throttle: FrameThrottle,
    pub canvases: Canvases,
    pub notices: Notices,
    pub dialogs: Dialogs,
    pub downloads: Downloads,
    pub screen: ScreenState,
    pub(crate) url: UrlState,
    pub theme: Theme,
    pub layout: PanelLayout,
    pub mode: PageMode,
    /// Only the diagram is shown, for a screenshot.
    pub diagram_only: bool,
    pub on_start_screen: bool,
    /// Of all items, newest first, as the start screen has last listed them.
    pub earlier_versions: Rc<[EarlierVersion]>,
    /// `None` until it is fetched.
    pub glossary: Option<Rc<Glossary>>,
    parent_page: Option<embed::ParentPage>,

    pub challenge: challenge::Challenges,
    pub script: script::ScriptPanel,
    pub documents: documents::DocumentDialogs,
    pub experiment: experiment::ExperimentScreen,
    pub explore: explore::Exploration,
    pub export: export::ExportState,
    pub guide: guide::GuideState,
    pub history_check: history_check::HistoryCheck,
    pub imported: ImportedScreen,
    pub log_viewer: log_viewer::LogViewer,
    pub memory_trace: memory_trace::MemoryTraceViewer,
    pub presentation: presentation::PresentationState,
    pub program: program::ProgramState,
}

impl Page {
    pub fn labs(&self) -> Labs {
        self.platform.labs()
    }

    /// A callback that sends the page a message.
    pub fn callback<T>(&self, to_message: impl FnOnce(T) -> Message + 'static) -> Callback<T> {
        callback(&self.platform, to_message)
    }

    /// The width of the diagram's time axis, with the lanes' names.
    pub(crate) fn diagram_length(&self) -> f64 {
        self.canvases.diagram_length()
    }

    /// Toggles showing only the diagram.
    pub(crate) fn toggle_diagram_only(&mut self) {
        self.diagram_only = !self.diagram_only;
        self.notices.dismiss();
        if self.diagram_only {
            self.platform.focus(Region::Diagram);
            self.notices
                .info("Showing only the diagram. Press d or Esc to bring back the panels.".into());
            self.notices.expire_in(DIAGRAM_ONLY_NOTICE_MS);
        }
    }
}
