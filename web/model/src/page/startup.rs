//! Builds the page from the URL and from what earlier visits have stored.

use super::addresses::recover_entry_id;
use super::frame_throttle::FrameThrottle;
use super::platform::Platform;
use super::screen::ScreenState;
use super::screen::handlers::{TOOL_STORAGE_KEY, load_saved_layout};
use super::theme::initial_theme;
use super::url_sync::{UrlState, initial_session, is_start_url};
use super::{Canvases, Dialogs, Downloads, Notices, PROGRAM_COMMAND_BUDGET_MS, Page, PageMode};
use crate::Store;
use crate::features::diagram::canvas_state::SceneRef;
use crate::features::imported::{self, ImportedScreen};
use crate::features::memory_trace::{self, MEMORY_TRACE_STORAGE_KEY};
use crate::features::{
    challenge, documents, embed, experiment, explore, export, guide, history_check, log_viewer,
    presentation, program, script, start,
};
use crate::persistence::storage::StorageArea;
use crate::persistence::work::WorkStore;
use crate::session::Session;
use std::cell::Cell;
use std::rc::Rc;

/// `static/recover.js` sets this before it reloads the page, because the site has been replaced.
const UPDATED_KEY: &str = "lightcone.updated";
const UPDATED_NOTICE: &str = "Lightcone has been updated, and your work is kept. If you were \
                              opening a file or starting a search, do that again.";

impl Page {
    pub fn open(platform: Rc<dyn Platform>) -> Page {
        let _non_blocking = platform.limit_program_time(PROGRAM_COMMAND_BUDGET_MS);
        recover_entry_id(&*platform);
        let work = Rc::new(WorkStore::new(platform.clone()));
        let (session, problem) = initial_session(&*platform, &work);
        let mut page = Page::new(platform, work, session);
        let is_explained = page.finish_startup();
        if let Some(problem) = problem
            && !is_explained
        {
            page.report_link_problem(problem);
            page.schedule_url_write();
        }
        page
    }

    fn new(platform: Rc<dyn Platform>, work: Rc<WorkStore>, session: Session) -> Page {
        let canvases = Canvases::new(Rc::clone(&platform));
        Page {
            layout: load_saved_layout(platform.storage(), session.lab().spec().id),
            store: Store::new(
                session,
                session_change_hook(Rc::clone(&platform), canvases.scenes()),
            ),
            throttle: FrameThrottle::new(Rc::clone(&platform)),
            canvases,
            notices: Notices::new(Rc::clone(&platform)),
            dialogs: Dialogs::default(),
            downloads: Downloads::default(),
            screen: ScreenState::default(),
            url: UrlState::new(&*platform),
            theme: initial_theme(&*platform),
            mode: PageMode::Normal,
            diagram_only: false,
            on_start_screen: is_start_url(&*platform),
            earlier_versions: Rc::default(),
            glossary: None,
            parent_page: None,
            challenge: challenge::Challenges::new(platform.labs(), &work),
            script: script::ScriptPanel::new(platform.storage()),
            documents: documents::DocumentDialogs::default(),
            experiment: experiment::ExperimentScreen::default(),
            explore: explore::Exploration::default(),
            export: export::ExportState::default(),
            guide: guide::GuideState::default(),
            history_check: history_check::HistoryCheck::default(),
            imported: ImportedScreen::default(),
            log_viewer: log_viewer::LogViewer::default(),
            memory_trace: memory_trace::MemoryTraceViewer::default(),
            presentation: presentation::PresentationState::default(),
            program: program::ProgramState::default(),
            work,
            platform,
        }
    }

    /// Applies the URL and the stored state. Returns whether the editor explains why the link did
    /// not open.
    fn finish_startup(&mut self) -> bool {
        self.platform.set_theme(self.theme);
        if self.platform.query_param("present").is_some() {
            presentation::open_linked(self);
        } else {
            self.parent_page = embed::apply_query(self);
        }
        let width = self.diagram_length();
        self.store.view(|s| s.set_diagram_length(width));
        self.work.set_read_only(self.mode.is_embedded());
        self.restore_trace_and_tool();
        guide::open_linked_guide(self);
        documents::open_linked_exercise(self);
        let is_explained = program::show_interrupted_link_program(self);
        program::restore_editor(self);
        script::restore(self);
        self.update_direction();
        imported::restore(self);
        experiment::open_linked(self);
        program::follow_item(self);
        start::list_work(self);
        if self
            .platform
            .storage()
            .take(StorageArea::Session, UPDATED_KEY)
            .is_some()
        {
            self.notices.info(UPDATED_NOTICE.into());
            self.notices.keep_until_dismissed();
        }
        self.platform.request_frame();
        is_explained
    }

    /// Restores the memory trace and the open tool.
    fn restore_trace_and_tool(&mut self) {
        let [trace, tool] = [MEMORY_TRACE_STORAGE_KEY, TOOL_STORAGE_KEY]
            .map(|key| self.platform.storage().take(StorageArea::Session, key));
        if !self.platform.is_reload_or_history_navigation() || self.mode.is_embedded() {
            return;
        }
        memory_trace::restore(self, trace);
        self.restore_tool(tool);
    }
}

/// The store's change hook. Saves a changed scenario for the failure panel, and discards scenes
/// with stale record ids.
fn session_change_hook(platform: Rc<dyn Platform>, scenes: [SceneRef; 2]) -> impl Fn(&Session) {
    let scenario = Cell::new(None);
    let records = Cell::new(None);
    move |session| {
        let key = Some(session.document.scenario_cache_key());
        if scenario.replace(key) != key {
            platform.set_crash_report_scenario(session.document.scenario().to_json());
        }
        let key = Some(session.document.record_ids_cache_key());
        if records.replace(key) != key {
            scenes.iter().for_each(SceneRef::clear);
        }
    }
}
