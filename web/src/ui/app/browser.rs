//! The model's [`Platform`] in a real browser.

use crate::platform::{
    self, FrameScheduler, IndexedDb, NonBlockingGuard, ResizeWatcher, WebStorage, WorkerHandle,
};
use crate::ui::controls::scroll_into_view::PendingScrolls;
use crate::ui::presentation::{self, TextFit};
use crate::ui::screen::hide_cut_lines;
use crate::ui::system::SystemAnimation;
use gloo_timers::callback::Timeout;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::log_viewer::{MatchJob, Utf16Matches};
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::page::Message;
use lightcone_model::page::jobs::{Job, WorkerMessage};
use lightcone_model::page::parts::Part;
use lightcone_model::page::platform::{
    Callback, CanvasId, DeckFile, DecodedFiles, FigureFile, Guard, HistoryEntryId, Listener,
    Platform, PngImage, Region, StoppedLoad, Worker,
};
use lightcone_model::persistence::storage::{Archive, Storage, StorageHost};
use lightcone_model::session::Session;
use lightcone_scenario::Labs;
use lightcone_split::split_point;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::NodeRef;

/// A change to any of these needs the whole scene painted again.
#[derive(Clone, PartialEq)]
struct PaintTarget {
    context: CanvasRenderingContext2d,
    theme: Theme,
    scale: f64,
}

pub(super) struct Browser {
    pub diagram: NodeRef,
    pub compared: NodeRef,
    pub history: NodeRef,
    /// For the open run, and for the one that it is compared with.
    pub system_animations: [SystemAnimation; 2],
    on_message: yew::Callback<Message>,
    frames: FrameScheduler,
    resize_watchers: [(CanvasId, ResizeWatcher); 2],
    diagram_target: RefCell<Option<PaintTarget>>,
    scrolls: RefCell<PendingScrolls>,
    /// What gets the focus once a slow render has created it.
    pending_focus: Rc<Cell<Option<Region>>>,
    text_fit: RefCell<TextFit>,
}

impl Browser {
    pub(super) fn new(on_message: yew::Callback<Message>) -> Browser {
        let on_frame = on_message.reform(Message::Frame);
        let on_resize = on_message.reform(|()| Message::Resized);
        Browser {
            diagram: NodeRef::default(),
            compared: NodeRef::default(),
            history: NodeRef::default(),
            system_animations: Default::default(),
            on_message,
            frames: FrameScheduler::new(move |ms| on_frame.emit(ms)),
            resize_watchers: [CanvasId::Diagram, CanvasId::History].map(|canvas| {
                let on_resize = on_resize.clone();
                (canvas, ResizeWatcher::new(move || on_resize.emit(())))
            }),
            diagram_target: RefCell::default(),
            scrolls: RefCell::default(),
            pending_focus: Rc::default(),
            text_fit: RefCell::default(),
        }
    }

    /// Fits a presentation's text into its column. The next presentation measures it anew.
    pub(super) fn fit_text(&self, is_presenting: bool) {
        if is_presenting {
            self.text_fit.borrow_mut().update();
        } else {
            self.text_fit.take();
        }
    }

    pub(super) fn after_render(&self) {
        if let Some(region) = self.pending_focus.take() {
            platform::focus_selector(selector(region));
        }
        self.scrolls.borrow_mut().after_render();
        hide_cut_lines();
        for (canvas, watcher) in &self.resize_watchers {
            watcher.observe(self.canvas(*canvas).map(Into::into));
        }
    }

    fn canvas(&self, canvas: CanvasId) -> Option<HtmlCanvasElement> {
        match canvas {
            CanvasId::Diagram => self.diagram.cast(),
            CanvasId::Compared => self.compared.cast(),
            CanvasId::History => self.history.cast(),
        }
    }
}

fn selector(region: Region) -> &'static str {
    match region {
        Region::Diagram => "#diagram",
        Region::DiagramCard => ".card.diagram",
        Region::SearchField => "#search",
        Region::FirstSection => ".section:not([hidden])",
        Region::PointedSection => ".section.pointed",
        Region::SettingsSection => ".section.settings",
        Region::StepsSection => ".section.steps",
        Region::RulesSection => ".section.rules",
        Region::Switches => ".breaks",
        Region::GuideAnswer => ".guide .ask [role=status]",
        Region::GuideNavigation => ".guide-foot",
        Region::PresentationText => ".present :is(.guide, .caption)",
        Region::Faults => ".section:not([hidden]) .fault-buttons button",
    }
}

fn paint_offscreen(image: PngImage<'_>) -> Option<HtmlCanvasElement> {
    let (width, height) = image.size_px;
    let (canvas, context) = platform::offscreen_canvas(width, height)?;
    platform::paint(&context, image.scene, image.theme, image.scale);
    Some(canvas)
}

#[split_point("tools")]
fn download_scenes_as_pdf(
    pages: Vec<Scene>,
    theme: Theme,
    title: String,
    file: FigureFile,
    on_error: Callback<String>,
) {
    let pages = pages.into_iter().map(Into::into).collect();
    platform::download_pdf(pages, theme, title, file, on_error);
}

impl StorageHost for Browser {
    fn storage(&self) -> &dyn Storage {
        &WebStorage
    }

    fn archive(&self) -> &dyn Archive {
        &IndexedDb
    }

    fn unix_time_ms(&self) -> u64 {
        js_sys::Date::now() as u64
    }
}

impl Platform for Browser {
    fn labs(&self) -> Labs {
        BUILT_IN
    }

    fn send(&self, message: Message) {
        self.on_message.emit(message);
    }

    fn set_timeout(&self, delay_ms: u32, message: Message) -> Guard {
        let on_message = self.on_message.clone();
        Box::new(Timeout::new(delay_ms, move || on_message.emit(message)))
    }

    fn request_frame(&self) {
        self.frames.request_frame();
    }

    fn now_ms(&self) -> f64 {
        platform::now_ms()
    }

    fn current_url(&self) -> String {
        platform::current_url()
    }

    fn base_url(&self) -> String {
        platform::base_url()
    }

    fn url_fragment(&self) -> String {
        platform::url_fragment()
    }

    fn query_param(&self, name: &str) -> Option<String> {
        platform::query_param(name)
    }

    fn replace_fragment(&self, fragment: &str) {
        platform::replace_fragment(fragment);
    }

    fn remove_query_string(&self) {
        platform::remove_query_string();
    }

    fn navigate_to_fragment(&self, fragment: &str) {
        let _ = platform::window().location().set_hash(fragment);
    }

    fn set_history_entry_id(&self, id: HistoryEntryId) {
        platform::set_history_entry_id(id);
    }

    fn go_back(&self) {
        platform::go_back();
    }

    fn push_history_entry(&self) {
        platform::push_history_entry();
    }

    fn history_entry_id(&self) -> Option<HistoryEntryId> {
        platform::history_entry_id()
    }

    fn ensure_history_entry_id(&self) -> HistoryEntryId {
        platform::ensure_history_entry_id()
    }

    fn is_reload_or_history_navigation(&self) -> bool {
        platform::is_reload_or_history_navigation()
    }

    fn window_width(&self) -> f64 {
        platform::window_width()
    }

    fn window_height(&self) -> f64 {
        platform::window_height()
    }

    fn is_scrolled_away(&self) -> bool {
        platform::is_scrolled_away()
    }

    fn is_narrow_screen(&self) -> bool {
        platform::is_narrow_screen()
    }

    fn has_open_menu(&self) -> bool {
        platform::has_open_menu()
    }

    fn is_tab_hidden(&self) -> bool {
        platform::is_tab_hidden()
    }

    fn prefers_dark_theme(&self) -> bool {
        platform::prefers_dark_theme()
    }

    fn prefers_reduced_motion(&self) -> bool {
        platform::matches_media("(prefers-reduced-motion: reduce)")
    }

    fn set_title(&self, title: &str) {
        platform::set_title(title);
    }

    fn set_theme(&self, theme: Theme) {
        platform::set_root_attribute(
            "data-theme",
            if theme == Theme::Dark {
                "dark"
            } else {
                "light"
            },
        );
    }

    fn set_crash_report_scenario(&self, json: String) {
        platform::set_crash_report_scenario(json);
    }

    fn post_to_parent(&self, json: &str, origin: &str) {
        // A parent page may answer its first message by calling `window.lightcone`.
        platform::publish_api();
        platform::post_to_parent(json, origin);
    }

    fn open_speaker_view(&self) -> bool {
        let features = "popup,width=1000,height=640";
        let opened = platform::window().open_with_url_and_target_and_features(
            "speaker.html",
            "speaker",
            features,
        );
        matches!(opened, Ok(Some(_)))
    }

    fn print(&self) {
        platform::print();
    }

    fn focus(&self, region: Region) {
        platform::focus_selector(selector(region));
    }

    fn focus_after_render(&self, region: Region) {
        // After a slow render, Yew runs effects only once waiting keys have been handled.
        let pending = Rc::clone(&self.pending_focus);
        spawn_local(async move {
            if platform::has_element(selector(region)) {
                platform::focus_selector(selector(region));
            } else {
                pending.set(Some(region));
            }
        });
    }

    fn select_step_text(&self) {
        platform::select_text_area(".step-editor.current textarea");
    }

    fn scroll_into_view(&self, region: Region) {
        self.scrolls.borrow_mut().show(selector(region));
    }

    fn scroll_to_top(&self, region: Region) {
        self.scrolls.borrow_mut().show_at_top(selector(region));
    }

    fn show_next_text_page(&self) -> bool {
        // The layout may have changed since the last render.
        self.text_fit.borrow_mut().update();
        presentation::scroll_to_next_page()
    }

    fn show_first_text_page(&self) {
        presentation::scroll_to_first_page();
    }

    fn canvas_size(&self, canvas: CanvasId) -> Option<(f64, f64)> {
        let canvas = self.canvas(canvas)?;
        Some((canvas.client_width().into(), canvas.client_height().into()))
    }

    fn paint(&self, canvas: CanvasId, scene: &Scene, previous: Option<&Scene>, theme: Theme) {
        let Some(surface) = self.canvas(canvas).as_ref().and_then(platform::fit_canvas) else {
            return;
        };
        let scale = surface.scale;
        let target = Some(PaintTarget {
            context: surface.context.clone(),
            theme,
            scale,
        });

        // Only the diagram is repainted in part, and only if its canvas, theme and scale are the
        // same as last time.
        let mut is_same_target = false;
        if canvas == CanvasId::Diagram {
            let last_target = self.diagram_target.replace(target.clone());
            is_same_target = last_target == target;
        }

        if is_same_target && let Some(previous) = previous {
            platform::repaint(&surface.context, previous, scene, theme, scale);
        } else {
            platform::paint(&surface.context, scene, theme, scale);
        }
    }

    fn animate_system(&self, session: &Session) {
        for animation in &self.system_animations {
            animation.on_animation_frame(session);
        }
    }

    fn fetch(&self, path: &str, on_done: Callback<Option<Vec<u8>>>) {
        platform::fetch_files([path], |files| on_done(files.map(|[bytes]| bytes)));
    }

    fn file_name_and_size(&self, file: FileId) -> (String, f64) {
        platform::file_name_and_size(file)
    }

    fn read_chunk(&self, file: FileId, from: f64, to: f64, on_done: Callback<Option<Vec<u8>>>) {
        platform::read_chunk(file, from, to, on_done);
    }

    fn read_texts(&self, files: Vec<FileId>, on_done: Callback<DecodedFiles>) {
        platform::read_texts(files, on_done);
    }

    fn release_file(&self, file: FileId) {
        platform::release_file(file);
    }

    fn has_glyph(&self, character: char) -> bool {
        platform::has_glyph(character)
    }

    fn download_text(&self, text: &str, name: &str, media_type: &str) {
        platform::download_text(text, name, media_type);
    }

    fn download_png(&self, image: PngImage<'_>, file: FigureFile, on_error: Callback<()>) {
        let millimetres = image.scene.millimetres;
        let Some(canvas) = paint_offscreen(image) else {
            return on_error(());
        };
        platform::download_png(canvas, millimetres, file, on_error);
    }

    fn download_pdf(
        &self,
        pages: Vec<Scene>,
        theme: Theme,
        title: String,
        file: FigureFile,
        on_error: Callback<String>,
    ) {
        download_scenes_as_pdf(pages, theme, title, file, on_error);
    }

    fn download_slides(&self, deck: DeckFile, on_error: Callback<String>) {
        platform::download_slides(deck, on_error);
    }

    fn copy_to_clipboard(&self, text: &str, on_done: Callback<bool>) {
        platform::copy_to_clipboard(text, on_done);
    }

    fn copy_html(&self, html: &str, text: &str, on_done: Callback<bool>) {
        platform::copy_html(html, text, on_done);
    }

    fn copy_png(&self, image: PngImage<'_>, on_done: Callback<bool>) {
        match paint_offscreen(image) {
            Some(canvas) => platform::copy_png(&canvas, on_done),
            None => on_done(false),
        }
    }

    fn start_worker(
        &self,
        job: &Job,
        on_report: Listener<WorkerMessage>,
    ) -> Option<Box<dyn Worker>> {
        Some(Box::new(WorkerHandle::start(
            &job.to_json(),
            move |report| on_report(report),
        )?))
    }

    fn start_regex_worker(
        &self,
        job: &MatchJob,
        on_result: Listener<Result<Utf16Matches, String>>,
    ) -> Option<Guard> {
        platform::start_regex_worker(job, on_result)
    }

    fn has_part(&self, part: Part) -> bool {
        platform::has_part(part)
    }

    fn load_part(&self, part: Part, on_done: Callback<bool>) {
        spawn_local(async move { on_done(platform::load_part(part).await) });
    }

    fn on_downloads_finished(&self) {
        platform::publish_api();
    }

    fn limit_program_time(&self, budget_ms: f64) -> Guard {
        Box::new(NonBlockingGuard::new(budget_ms))
    }

    fn take_stopped_load(&self) -> Option<StoppedLoad> {
        platform::take_stopped_load()
    }

    fn allow_unfinished_program(&self) {
        platform::allow_unfinished_program();
    }
}
