//! A simulated browser with a virtual clock. It records what leaves the page.

use crate::network::Network;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::picture::source::decode_source;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::log_viewer::{MatchJob, Utf16Matches};
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::page::Message;
use lightcone_model::page::jobs::{Job, JobRunner, WorkerMessage};
use lightcone_model::page::parts::Part;
use lightcone_model::page::platform::{
    Callback, CanvasId, DeckFile, DecodedFiles, FigureFile, Guard, HistoryEntryId, Listener,
    Platform, PngImage, Region, StoppedLoad, Worker,
};
use lightcone_model::persistence::storage::{
    Archive, ArchiveEntry, Reply, Storage, StorageArea, StorageHost,
};
use lightcone_model::session::Session;
use lightcone_scenario::Labs;
use percent_encoding::percent_decode_str;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::rc::{Rc, Weak};

pub(crate) const SITE: &str = "https://example.org/lightcone/";

/// Each look at the clock takes this long, so that time-sliced work yields as it does in a real
/// browser.
const CLOCK_READ_MS: f64 = 0.5;

thread_local! {
    /// Unlike a tab's clock, it is shared by a test's tabs. It starts after the fixtures were made.
    static UNIX_TIME_MS: Cell<u64> = const { Cell::new(2_000_000_000_000) };
}

/// The properties of the device, and the user's preferences.
#[derive(Clone)]
pub(crate) struct Device {
    pub window_width: f64,
    pub window_height: f64,
    pub canvas_size: (f64, f64),
    pub prefers_dark_theme: bool,
    pub prefers_reduced_motion: bool,
    pub is_tab_hidden: bool,
    pub is_scrolled_away: bool,
    pub has_open_menu: bool,
    pub has_clipboard: bool,
    pub has_workers: bool,
    pub has_archive: bool,
    /// The size of all keys and values that an area of storage accepts.
    pub storage_bytes_max: usize,
}

impl Device {
    pub(crate) const DESKTOP: Device = Device {
        window_width: 1440.0,
        window_height: 900.0,
        canvas_size: (1080.0, 440.0),
        prefers_dark_theme: false,
        prefers_reduced_motion: true,
        is_tab_hidden: false,
        is_scrolled_away: false,
        has_open_menu: false,
        has_clipboard: true,
        has_workers: true,
        has_archive: true,
        storage_bytes_max: 5_000_000,
    };
    pub(crate) const PHONE: Device = Device {
        window_width: 390.0,
        canvas_size: (390.0, 320.0),
        ..Device::DESKTOP
    };
}

/// What has left the page.
#[derive(Default)]
pub(crate) struct Output {
    pub title: String,
    pub clipboard: String,
    /// Names and texts. The text of a PNG or PDF is empty.
    pub downloads: Vec<(String, String)>,
    pub persistence_requests: u32,
    pub deck_source: Option<String>,
    pub parent_messages: Vec<String>,
}

struct HistoryEntry {
    /// The query string and the fragment, with their `?` and `#`.
    address: String,
    id: Option<HistoryEntryId>,
}

struct Timer {
    due_ms: f64,
    message: Message,
    guard: Weak<()>,
}

struct RunningJob {
    runner: RefCell<JobRunner>,
    is_paused: Cell<bool>,
    on_report: Listener<WorkerMessage>,
}

struct WorkerHandle(Rc<RunningJob>);

impl Worker for WorkerHandle {
    fn set_paused(&self, paused: bool) {
        self.0.is_paused.set(paused);
    }
}

type StoredValues = Rc<RefCell<BTreeMap<String, String>>>;

impl Default for Device {
    fn default() -> Device {
        Device::DESKTOP
    }
}

/// One tab of a browser.
#[derive(Default)]
pub(crate) struct Browser {
    pub device: RefCell<Device>,
    pub output: RefCell<Output>,
    /// Files that the site has besides the built-in guides, by path.
    pub site_files: RefCell<BTreeMap<String, String>>,
    /// The page's address, if it is not [`SITE`].
    pub site: Option<&'static str>,
    pub network: Network,
    local_storage: StoredValues,
    session_storage: StoredValues,
    archive: StoredValues,
    /// What the archive has been asked to do. It answers in the next frame.
    archive_requests: RefCell<VecDeque<Reply<()>>>,
    /// The number of changes to local storage by all tabs, and how many this tab knows of.
    change_count: Rc<Cell<u32>>,
    known_change_count: Cell<u32>,
    history: RefCell<Vec<HistoryEntry>>,
    history_index: Cell<usize>,
    was_reloaded: Cell<bool>,
    clock_ms: Cell<f64>,
    messages: RefCell<VecDeque<Message>>,
    timers: RefCell<Vec<Timer>>,
    is_frame_requested: Cell<bool>,
    jobs: RefCell<Vec<Weak<RunningJob>>>,
    picked_files: RefCell<Vec<(String, Vec<u8>)>>,
}

impl Browser {
    pub(crate) fn on(device: Device) -> Browser {
        Browser {
            device: device.into(),
            ..Browser::default()
        }
    }

    /// Another tab, which shares the local storage.
    pub(crate) fn new_tab(&self) -> Browser {
        Browser {
            device: self.device.clone(),
            site_files: self.site_files.clone(),
            local_storage: Rc::clone(&self.local_storage),
            archive: Rc::clone(&self.archive),
            change_count: Rc::clone(&self.change_count),
            known_change_count: Cell::new(self.change_count.get()),
            ..Browser::default()
        }
    }

    /// Adds a history entry in the place of those after the current one.
    pub(crate) fn push_address(&self, address: String) {
        let mut history = self.history.borrow_mut();
        history.truncate(self.history_index.get() + 1);
        self.history_index.set(history.len());
        history.push(HistoryEntry { address, id: None });
    }

    pub(crate) fn move_in_history(&self, offset: isize) {
        let index = self.history_index.get().checked_add_signed(offset);
        let index = index.filter(|index| *index < self.history.borrow().len());
        self.history_index
            .set(index.expect("the history has such an entry"));
        self.send(Message::Navigated);
    }

    /// Drops what the previous page was waiting for.
    pub(crate) fn unload(&self) {
        self.was_reloaded.set(true);
        self.messages.take();
        self.timers.take();
        self.jobs.take();
        self.archive_requests.take();
    }

    pub(crate) fn pick_file(&self, name: &str, bytes: &[u8]) -> FileId {
        let mut files = self.picked_files.borrow_mut();
        files.push((name.into(), bytes.into()));
        FileId(files.len() as u32 - 1)
    }

    pub(crate) fn next_message(&self) -> Option<Message> {
        self.messages.borrow_mut().pop_front()
    }

    /// Lets time pass, and queues the messages of timers, workers and the next frame.
    pub(crate) fn advance(&self, ms: f64) {
        let now_ms = self.clock_ms.get() + ms;
        self.clock_ms.set(now_ms);
        UNIX_TIME_MS.set(UNIX_TIME_MS.get() + ms as u64);
        self.answer_archive_requests();
        if self.known_change_count.replace(self.change_count.get()) != self.change_count.get() {
            self.send(Message::WorkChanged);
        }
        for timer in self
            .timers
            .borrow_mut()
            .extract_if(.., |timer| timer.due_ms <= now_ms)
        {
            if timer.guard.strong_count() > 0 {
                self.send(timer.message);
            }
        }
        for job in self.jobs.borrow().iter().filter_map(Weak::upgrade) {
            if !job.is_paused.get()
                && let Some(report) = job.runner.borrow_mut().step()
            {
                (job.on_report)(WorkerMessage::from_json(&report.to_json()));
            }
        }
        if self.is_tab_hidden() {
            self.send(Message::HiddenTabTick);
        } else if self.is_frame_requested.take() {
            self.send(Message::Frame(now_ms));
        }
    }

    pub(crate) fn answer_archive_requests(&self) {
        // An answer may lead to another request.
        let next = || self.archive_requests.borrow_mut().pop_front();
        while let Some(request) = next() {
            request(());
        }
    }

    fn ask_archive<T: 'static>(
        &self,
        request: impl FnOnce(&mut BTreeMap<String, String>) -> T + 'static,
        on_done: impl FnOnce(Option<T>) + 'static,
    ) {
        let archive = self
            .device
            .borrow()
            .has_archive
            .then(|| Rc::clone(&self.archive));
        self.archive_requests
            .borrow_mut()
            .push_back(Box::new(move |()| {
                let answer = archive.map(|archive| request(&mut archive.borrow_mut()));
                on_done(answer);
            }));
    }

    /// A browser tells only the other tabs.
    fn count_change(&self, area: StorageArea) {
        if area == StorageArea::Local {
            for count in [&*self.change_count, &self.known_change_count] {
                count.set(count.get() + 1);
            }
        }
    }

    /// As Chromium does if a reload of `address` has begun before the page wrote another.
    pub(crate) fn forget_entry(&self, address: String) {
        self.with_entry(|entry| *entry = HistoryEntry { address, id: None });
    }

    pub(crate) fn can_go_back(&self) -> bool {
        self.history_index.get() > 0
    }

    fn with_entry<T>(&self, access: impl FnOnce(&mut HistoryEntry) -> T) -> T {
        access(&mut self.history.borrow_mut()[self.history_index.get()])
    }

    fn address(&self) -> String {
        self.with_entry(|entry| entry.address.clone())
    }

    fn query_string(&self) -> String {
        self.address().split('#').next().unwrap_or_default().into()
    }

    fn area(&self, area: StorageArea) -> &StoredValues {
        match area {
            StorageArea::Session => &self.session_storage,
            StorageArea::Local => &self.local_storage,
        }
    }
}

/// The site serves a built-in guide's Markdown under another extension, after a blank line.
fn builtin_guide(path: &str) -> Option<String> {
    let name = path.strip_prefix("guides/")?.strip_suffix(".txt")?;
    std::fs::read_to_string(lightcone_guides::guides_folder().join(format!("{name}.md")))
        .ok()
        .map(|text| format!("\n{text}"))
}

impl Storage for Browser {
    fn read(&self, area: StorageArea, key: &str) -> Option<String> {
        self.area(area).borrow().get(key).cloned()
    }

    fn request_persistence(&self) {
        self.output.borrow_mut().persistence_requests += 1;
    }

    fn keys(&self, area: StorageArea) -> Vec<String> {
        self.area(area).borrow().keys().cloned().collect()
    }

    fn write(&self, area: StorageArea, key: &str, value: &str) -> bool {
        let stored = self.area(area).borrow();
        let others = stored.iter().filter(|(other, _)| *other != key);
        let used: usize = others.map(|(key, value)| key.len() + value.len()).sum();
        drop(stored);
        let fits = used + key.len() + value.len() <= self.device.borrow().storage_bytes_max;
        if fits {
            self.area(area)
                .borrow_mut()
                .insert(key.into(), value.into());
            self.count_change(area);
        }
        fits
    }

    fn remove(&self, area: StorageArea, key: &str) {
        if self.area(area).borrow_mut().remove(key).is_some() {
            self.count_change(area);
        }
    }
}

impl Archive for Browser {
    fn keys(&self, on_done: Reply<Option<Vec<String>>>) {
        self.ask_archive(|all| all.keys().cloned().collect(), on_done);
    }

    fn read(&self, key: Option<String>, on_done: Reply<Option<Vec<ArchiveEntry>>>) {
        let is_wanted =
            move |(other, _): &ArchiveEntry| key.as_ref().is_none_or(|key| key == other);
        self.ask_archive(
            |all| all.clone().into_iter().filter(is_wanted).collect(),
            on_done,
        );
    }

    fn write(&self, entries: Vec<ArchiveEntry>, on_done: Reply<bool>) {
        self.ask_archive(|all| all.extend(entries), |done| on_done(done.is_some()));
    }

    fn remove(&self, keys: Vec<String>, on_done: Reply<bool>) {
        self.ask_archive(
            move |all| all.retain(|key, _| !keys.contains(key)),
            |done| on_done(done.is_some()),
        );
    }
}

impl StorageHost for Browser {
    fn storage(&self) -> &dyn Storage {
        self
    }

    fn archive(&self) -> &dyn Archive {
        self
    }

    fn unix_time_ms(&self) -> u64 {
        UNIX_TIME_MS.replace(UNIX_TIME_MS.get() + 1)
    }
}

impl Platform for Browser {
    fn labs(&self) -> Labs {
        BUILT_IN
    }

    fn send(&self, message: Message) {
        self.messages.borrow_mut().push_back(message);
    }

    fn set_timeout(&self, delay_ms: u32, message: Message) -> Guard {
        let guard = Rc::new(());
        let due_ms = self.clock_ms.get() + f64::from(delay_ms);
        self.timers.borrow_mut().push(Timer {
            due_ms,
            message,
            guard: Rc::downgrade(&guard),
        });
        Box::new(guard)
    }

    fn request_frame(&self) {
        self.is_frame_requested.set(true);
    }

    fn now_ms(&self) -> f64 {
        self.clock_ms.replace(self.clock_ms.get() + CLOCK_READ_MS)
    }

    fn current_url(&self) -> String {
        format!("{SITE}{}", self.address())
    }

    fn base_url(&self) -> String {
        self.site.unwrap_or(SITE).into()
    }

    fn url_fragment(&self) -> String {
        self.address()
            .split_once('#')
            .map_or("", |(_, fragment)| fragment)
            .into()
    }

    fn query_param(&self, name: &str) -> Option<String> {
        let query = self.query_string();
        let mut pairs = query
            .split(['?', '&'])
            .map(|pair| pair.split_once('=').unwrap_or((pair, "")));
        let (_, value) = pairs.find(|(key, _)| *key == name)?;
        Some(percent_decode_str(value).decode_utf8_lossy().into())
    }

    fn replace_fragment(&self, fragment: &str) {
        let address = format!("{}#{fragment}", self.query_string());
        self.with_entry(|entry| entry.address = address);
    }

    fn remove_query_string(&self) {
        let address = format!("#{}", self.url_fragment());
        self.with_entry(|entry| entry.address = address);
    }

    fn navigate_to_fragment(&self, fragment: &str) {
        if fragment != self.url_fragment() {
            self.push_address(format!("{}#{fragment}", self.query_string()));
        }
        self.send(Message::Navigated);
    }

    fn push_history_entry(&self) {
        self.push_address(self.address());
    }

    fn set_history_entry_id(&self, id: HistoryEntryId) {
        self.with_entry(|entry| entry.id = Some(id));
    }

    fn go_back(&self) {
        self.move_in_history(-1);
    }

    fn history_entry_id(&self) -> Option<HistoryEntryId> {
        self.with_entry(|entry| entry.id)
    }

    fn ensure_history_entry_id(&self) -> HistoryEntryId {
        self.with_entry(|entry| *entry.id.get_or_insert(HistoryEntryId(self.now_ms())))
    }

    fn is_reload_or_history_navigation(&self) -> bool {
        self.was_reloaded.get()
    }

    fn window_width(&self) -> f64 {
        self.device.borrow().window_width
    }

    fn window_height(&self) -> f64 {
        self.device.borrow().window_height
    }

    fn is_scrolled_away(&self) -> bool {
        self.device.borrow().is_scrolled_away
    }

    fn is_narrow_screen(&self) -> bool {
        self.window_width() <= 900.0
    }

    fn has_open_menu(&self) -> bool {
        self.device.borrow().has_open_menu
    }

    fn is_tab_hidden(&self) -> bool {
        self.device.borrow().is_tab_hidden
    }

    fn prefers_dark_theme(&self) -> bool {
        self.device.borrow().prefers_dark_theme
    }

    fn prefers_reduced_motion(&self) -> bool {
        self.device.borrow().prefers_reduced_motion
    }

    fn set_title(&self, title: &str) {
        self.output.borrow_mut().title = title.into();
    }

    fn post_to_parent(&self, json: &str, _origin: &str) {
        self.output.borrow_mut().parent_messages.push(json.into());
    }

    fn open_speaker_view(&self) -> bool {
        true
    }

    fn show_next_text_page(&self) -> bool {
        false
    }

    fn canvas_size(&self, _canvas: CanvasId) -> Option<(f64, f64)> {
        Some(self.device.borrow().canvas_size)
    }

    fn fetch(&self, path: &str, on_done: Callback<Option<Vec<u8>>>) {
        let text = self
            .site_files
            .borrow()
            .get(path.trim_start_matches("/lightcone/"))
            .cloned()
            .or_else(|| builtin_guide(path));
        on_done(text.map(String::into_bytes));
    }

    fn file_name_and_size(&self, file: FileId) -> (String, f64) {
        let (name, bytes) = &self.picked_files.borrow()[file.0 as usize];
        (name.clone(), bytes.len() as f64)
    }

    fn read_chunk(&self, file: FileId, from: f64, to: f64, on_done: Callback<Option<Vec<u8>>>) {
        let (_, bytes) = &self.picked_files.borrow()[file.0 as usize];
        let [from, to] = [from, to].map(|offset| bytes.len().min(offset as usize));
        on_done(Some(bytes[from..to].to_vec()));
    }

    fn read_texts(&self, files: Vec<FileId>, on_done: Callback<DecodedFiles>) {
        let read = |file: FileId| {
            let (name, bytes) = &self.picked_files.borrow()[file.0 as usize];
            let decoded = decode_source(bytes).map_err(|error| format!("{name}: {error}"))?;
            Ok((name.clone(), decoded))
        };
        on_done(files.into_iter().map(read).collect());
    }

    /// This browser has no font for Chinese.
    fn has_glyph(&self, character: char) -> bool {
        !('\u{4e00}'..='\u{9fff}').contains(&character)
    }

    fn download_text(&self, text: &str, name: &str, _media_type: &str) {
        self.output
            .borrow_mut()
            .downloads
            .push((name.into(), text.into()));
    }

    fn download_png(&self, _image: PngImage<'_>, file: FigureFile, _on_error: Callback<()>) {
        self.download_text(&source_text(file.source), &file.name, "image/png");
    }

    fn download_pdf(
        &self,
        _pages: Vec<Scene>,
        _theme: Theme,
        _title: String,
        file: FigureFile,
        _on_error: Callback<String>,
    ) {
        self.download_text(&source_text(file.source), &file.name, "application/pdf");
    }

    fn download_slides(&self, deck: DeckFile, _on_error: Callback<String>) {
        self.download_text(&format!("{} slides", deck.slides.len()), &deck.stem, "");
        self.output.borrow_mut().deck_source = deck.source.map(|source| source.text().into());
    }

    fn copy_to_clipboard(&self, text: &str, on_done: Callback<bool>) {
        let has_clipboard = self.device.borrow().has_clipboard;
        if has_clipboard {
            self.output.borrow_mut().clipboard = text.into();
        }
        on_done(has_clipboard);
    }

    fn copy_html(&self, html: &str, _text: &str, on_done: Callback<bool>) {
        self.copy_to_clipboard(html, on_done);
    }

    fn copy_png(&self, _image: PngImage<'_>, on_done: Callback<bool>) {
        self.copy_to_clipboard("", on_done);
    }

    fn start_worker(
        &self,
        job: &Job,
        on_report: Listener<WorkerMessage>,
    ) -> Option<Box<dyn Worker>> {
        if !self.device.borrow().has_workers {
            return None;
        }
        let runner = JobRunner::from_json(BUILT_IN, &job.to_json()).into();
        let job = Rc::new(RunningJob {
            runner,
            is_paused: Cell::new(false),
            on_report,
        });
        self.jobs.borrow_mut().push(Rc::downgrade(&job));
        Some(Box::new(WorkerHandle(job)))
    }

    fn start_regex_worker(
        &self,
        _job: &MatchJob,
        _on_result: Listener<Result<Utf16Matches, String>>,
    ) -> Option<Guard> {
        None
    }

    fn has_part(&self, part: Part) -> bool {
        self.network.has_part(part)
    }

    fn load_part(&self, part: Part, on_done: Callback<bool>) {
        self.network.download(part, on_done);
    }

    fn limit_program_time(&self, _budget_ms: f64) -> Guard {
        Box::new(())
    }

    fn take_stopped_load(&self) -> Option<StoppedLoad> {
        None
    }

    // Only a real browser can check the rest.
    fn set_theme(&self, _theme: Theme) {}
    fn set_crash_report_scenario(&self, _json: String) {}
    fn print(&self) {}
    fn on_downloads_finished(&self) {}
    fn focus(&self, _region: Region) {}
    fn select_step_text(&self) {}
    fn scroll_into_view(&self, _region: Region) {}
    fn scroll_to_top(&self, _region: Region) {}
    fn show_first_text_page(&self) {}
    fn paint(&self, _canvas: CanvasId, _scene: &Scene, _previous: Option<&Scene>, _theme: Theme) {}
    fn focus_after_render(&self, _region: Region) {}
    fn animate_system(&self, _session: &Session) {}
    fn release_file(&self, _file: FileId) {}
    fn allow_unfinished_program(&self) {}
}

fn source_text(source: Option<lightcone_scenario::Shared>) -> String {
    source.map_or(String::new(), |source| source.text().into())
}
