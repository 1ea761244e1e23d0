//! What the page needs from its surroundings. The browser provides it, and tests provide a
//! simulated one.

use super::Message;
use super::jobs::{Job, WorkerMessage};
use super::parts::Part;
use crate::features::log_viewer::{MatchJob, Utf16Matches};
use crate::features::memory_trace::FileId;
use crate::persistence::storage::StorageHost;
use crate::session::Session;
use lightcone_base::decode::DecodedText;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_figures::slides::{Slide, SlideFormat};
use lightcone_python_rpc::StopReason;
use lightcone_scenario::Labs;
use lightcone_scenario::Shared;
use std::any::Any;
use std::rc::Rc;

/// Gets the result of an asynchronous call.
pub type Callback<T> = Box<dyn FnOnce(T)>;

/// Gets each message of a worker.
pub type Listener<T> = Rc<dyn Fn(T)>;

/// Dropping it cancels what the call has started.
pub type Guard = Box<dyn Any>;

/// The names and texts of files, or the first error.
pub type DecodedFiles = Result<Vec<(String, DecodedText)>, String>;

/// Identifies an entry of the browser's history, also after a reload.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HistoryEntryId(pub f64);

impl HistoryEntryId {
    /// Names the entry in session storage.
    pub(crate) fn tag(self) -> String {
        self.0.to_bits().to_string()
    }

    pub(crate) fn from_tag(tag: &str) -> Option<HistoryEntryId> {
        Some(HistoryEntryId(f64::from_bits(tag.parse().ok()?)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CanvasId {
    Diagram,
    /// The second diagram of a comparison.
    Compared,
    /// The open run's history, below its diagram.
    History,
}

/// A part of the screen that can get the focus or be scrolled to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Region {
    Diagram,
    /// The diagram with its legend.
    DiagramCard,
    SearchField,
    FirstSection,
    /// The section that a guide points to.
    PointedSection,
    SettingsSection,
    StepsSection,
    RulesSection,
    Switches,
    GuideAnswer,
    GuideNavigation,
    PresentationText,
    /// The first of the menus of faults.
    Faults,
}

/// A scene to be rasterised.
#[derive(Clone, Copy)]
pub struct PngImage<'a> {
    pub scene: &'a Scene,
    pub theme: Theme,
    pub scale: f64,
    pub size_px: (u32, u32),
}

/// A PNG or PDF to be saved.
pub struct FigureFile {
    pub name: String,
    /// The scenario or script as which it reopens.
    pub source: Option<Shared>,
}

/// Slides to be written.
pub struct DeckFile {
    pub slides: Vec<Slide>,
    pub format: SlideFormat,
    pub theme: Theme,
    pub title: String,
    /// The file's name without its extension.
    pub stem: String,
    /// The scenario as which a PDF reopens.
    pub source: Option<Shared>,
}

/// A program whose module was stopped while loading.
pub struct StoppedLoad {
    pub source: String,
    pub reason: StopReason,
}

/// A running job. Dropping it terminates the worker.
pub trait Worker {
    /// Pauses after the current slice, or resumes.
    fn set_paused(&self, paused: bool);
}

pub trait Platform: StorageHost {
    /// The labs that the page offers.
    fn labs(&self) -> Labs;

    // Messages and time.

    /// Queues a message, which the page gets after the current one.
    fn send(&self, message: Message);
    fn set_timeout(&self, delay_ms: u32, message: Message) -> Guard;
    /// Requests a [`Message::Frame`] unless one is pending.
    fn request_frame(&self);
    /// Milliseconds since the page was opened.
    fn now_ms(&self) -> f64;

    // The address and the history.

    fn current_url(&self) -> String;
    /// The URL without query and fragment.
    fn base_url(&self) -> String;
    /// The part of the address after `#`.
    fn url_fragment(&self) -> String;
    fn query_param(&self, name: &str) -> Option<String>;
    /// Changes the current entry's address without navigating.
    fn replace_fragment(&self, fragment: &str);
    fn remove_query_string(&self);
    /// Follows a link, which causes a [`Message::Navigated`].
    fn navigate_to_fragment(&self, fragment: &str);
    /// Adds an entry with the same address as the current one.
    fn push_history_entry(&self);
    fn go_back(&self);
    fn set_history_entry_id(&self, id: HistoryEntryId);
    /// `None` if the user has just followed a link or typed an address.
    fn history_entry_id(&self) -> Option<HistoryEntryId>;
    /// Gives the current entry an id unless it has one.
    fn ensure_history_entry_id(&self) -> HistoryEntryId;
    /// Whether the page was loaded by a reload, Back or Forward.
    fn is_reload_or_history_navigation(&self) -> bool;

    // The window.

    fn window_width(&self) -> f64;
    fn window_height(&self) -> f64;
    fn is_narrow_screen(&self) -> bool;
    fn is_tab_hidden(&self) -> bool;
    /// Whether the page is embedded in one that has been scrolled elsewhere.
    fn is_scrolled_away(&self) -> bool;
    /// Whether the menu of a button is open. The browser opens and closes those by itself.
    fn has_open_menu(&self) -> bool;
    fn prefers_dark_theme(&self) -> bool;
    fn prefers_reduced_motion(&self) -> bool;
    fn set_title(&self, title: &str);
    fn set_theme(&self, theme: Theme);
    /// Keeps the scenario for the panel that appears after a panic.
    fn set_crash_report_scenario(&self, json: String);
    /// Posts JSON to the embedding page, if it has this origin.
    fn post_to_parent(&self, json: &str, origin: &str);
    /// Returns false if the browser blocks the window.
    fn open_speaker_view(&self) -> bool;
    fn print(&self);

    // Focus and scrolling.

    fn focus(&self, region: Region);
    /// For a region that the current command brings onto the screen.
    fn focus_after_render(&self, region: Region);
    /// Focuses the editor of the current step, and selects its text.
    fn select_step_text(&self);
    /// Scrolls as little as possible, after the next render.
    fn scroll_into_view(&self, region: Region);
    /// Scrolls a region to the top, after the next render.
    fn scroll_to_top(&self, region: Region);
    /// Turns the page of a presentation's text. Returns false if all of it has been shown.
    fn show_next_text_page(&self) -> bool;
    fn show_first_text_page(&self);

    // Painting.

    /// Width and height in CSS pixels; `None` if the canvas is not mounted.
    fn canvas_size(&self, canvas: CanvasId) -> Option<(f64, f64)>;
    /// With the scene that was painted last, only the difference needs painting.
    fn paint(&self, canvas: CanvasId, scene: &Scene, previous: Option<&Scene>, theme: Theme);
    /// Moves the messages and timers of the System view.
    fn animate_system(&self, session: &Session);

    // Files.

    /// Fetches a file of this site; `None` on failure.
    fn fetch(&self, path: &str, on_done: Callback<Option<Vec<u8>>>);
    /// The size is in bytes.
    fn file_name_and_size(&self, file: FileId) -> (String, f64);
    /// Reads the bytes `from..to`; `None` on failure.
    fn read_chunk(&self, file: FileId, from: f64, to: f64, on_done: Callback<Option<Vec<u8>>>);
    /// Reads, decodes and releases text files.
    fn read_texts(&self, files: Vec<FileId>, on_done: Callback<DecodedFiles>);
    fn release_file(&self, file: FileId);

    // Downloads and the clipboard.

    /// Whether one of the browser's fonts has a character.
    fn has_glyph(&self, character: char) -> bool;
    fn download_text(&self, text: &str, name: &str, media_type: &str);
    fn download_png(&self, image: PngImage<'_>, file: FigureFile, on_error: Callback<()>);
    /// `on_error` gets a sentence for the user.
    fn download_pdf(
        &self,
        pages: Vec<Scene>,
        theme: Theme,
        title: String,
        file: FigureFile,
        on_error: Callback<String>,
    );
    fn download_slides(&self, deck: DeckFile, on_error: Callback<String>);
    /// `on_done` gets whether it worked.
    fn copy_to_clipboard(&self, text: &str, on_done: Callback<bool>);
    /// `text` is for programs that take no HTML.
    fn copy_html(&self, html: &str, text: &str, on_done: Callback<bool>);
    fn copy_png(&self, image: PngImage<'_>, on_done: Callback<bool>);

    // Workers. Starting one gives `None` if the browser has none.

    fn start_worker(
        &self,
        job: &Job,
        on_report: Listener<WorkerMessage>,
    ) -> Option<Box<dyn Worker>>;
    fn start_regex_worker(
        &self,
        job: &MatchJob,
        on_result: Listener<Result<Utf16Matches, String>>,
    ) -> Option<Guard>;

    // Code that is downloaded on demand.

    fn has_part(&self, part: Part) -> bool;
    /// `on_done` gets whether the download worked.
    fn load_part(&self, part: Part, on_done: Callback<bool>);
    /// Everything has arrived, or something has failed. This may be called repeatedly.
    fn on_downloads_finished(&self);

    // The Python interpreter.

    /// While the guard exists, a program interrupts its run after this time instead of blocking the
    /// page.
    fn limit_program_time(&self, budget_ms: f64) -> Guard;
    /// A program that was stopped while loading, if that happened since the last call.
    fn take_stopped_load(&self) -> Option<StoppedLoad>;
    /// Lets the program run that was held back because it did not finish on an earlier visit.
    fn allow_unfinished_program(&self);
}

/// A callback that sends the page a message.
pub(crate) fn callback<T>(
    platform: &Rc<dyn Platform>,
    to_message: impl FnOnce(T) -> Message + 'static,
) -> Callback<T> {
    let platform = Rc::clone(platform);
    Box::new(move |result| platform.send(to_message(result)))
}
