//! The model behind the page: a run with its playback, view, branches and undo history.
//!
//! Each feature is a struct that keeps its state to itself, and callers reach it directly, as in
//! `session.playback.is_playing()`. The methods of [`Session`] coordinate several features. They
//! are in `cursor`, `view`, `acting`, `editing`, `branching`, `links`, `live`, `present`,
//! `talk` and `timeline`.

mod command;
pub mod descriptions;
mod document;
pub(crate) mod links;
mod lookahead;
mod player;
pub mod requests;
#[cfg(test)]
mod tests;
mod view;

pub use command::{SessionCommand, ViewCommand};
pub use document::branch_tree::saved::SavedSession;
pub(crate) use document::branch_tree::saved::WorkLink;
pub use document::branch_tree::{Branch, BranchId, BranchTree, CompareTarget, NAME_CHARS_MAX};
pub use document::compare_settings;
pub use document::comparison::{Comparison, FirstDifference, unique_records};
pub use document::debugger::{Debugger, ProcessVariables};
pub use document::drawing::{
    DrawCommand, LanePoint, can_draw, first_free_point, lane_point_of, message_text,
    unused_message_text,
};
pub use document::editing::NameTarget;
pub use document::holding::{HeldMessage, held_messages_to, message_route};
pub(crate) use document::planned_actions::action_label;
pub use document::planned_actions::{ActionRow, network_change_name, parse_millis_as_us};
pub use document::undo::UndoHistory;
pub use links::ViewSettings;
pub(crate) use lookahead::{completed_run, last_significant_arrival_us, run_at_latest_record};
pub use player::cursor::{RECORDS_MAX, SeekProgress};
pub use player::live::LIVE_RECORDS_MAX;
pub use player::playback::{PACES, Playback};
pub use player::traffic::TrafficHalt;
pub use requests::DrawnArrow;
pub use view::cut::CutTool;
pub use view::detail::{DetailSettings, LaneSettings};
pub(crate) use view::question::OpenQuestion;
pub use view::question::QuestionState;
pub use view::search::SearchState;
pub use view::selection::Selection;
pub use view::story::{StepEdit, StoryState, StoryStep};
pub use view::viewport::Viewport;

use document::debugger::HandlerCache;
use document::rebuild::Rebuild;
use document::script::ScriptState;
use document::undo::RunCache;
use lightcone_diagram::{self as diagram, DiagramIndex, Timeline};
use lightcone_engine::Run;
use lightcone_figures::{ViewId, ViewSource};
use lightcone_program as program;
use lightcone_program::examples;
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{BuiltinScenario, ClockLabels, Program};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Frame, Panel, Status};
use player::live::LiveState;
use std::cell::OnceCell;
use std::sync::atomic::{AtomicU32, Ordering};
use view::explanations::Explanations;
use view::forecast::Forecast;
use view::framing::FramingState;
use view::overview::OverviewState;
use view::present::PresentCache;
use view::timeline::TimelineKey;

/// A run with more processes opens without clock labels.
const LABELLED_PROCESSES_MAX: usize = 10;

/// A run and its view.
pub struct Session {
    /// The labs that the run's script may name.
    labs: Labs,
    run: Run,
    index: DiagramIndex,
    /// The state at the cursor.
    frame: Frame,
    /// The lab's views at the cursor, computed on demand.
    panels: OnceCell<Vec<Panel>>,
    handlers: HandlerCache,

    /// Whether the run lasts until it has settled. See [`Session::open_ended`].
    is_open_ended: bool,
    pub playback: Playback,
    pub viewport: Viewport,
    pub detail: DetailSettings,
    pub selection: Selection,
    pub question: QuestionState,
    pub lane_settings: LaneSettings,
    pub search: Option<SearchState>,
    pub cut: Option<CutTool>,
    explanations: Explanations,
    framing: FramingState,
    forecast: Option<Forecast>,
    timeline: Option<(TimelineKey, Timeline)>,
    live: LiveState,
    present: PresentCache,
    pub story: StoryState,
    pub(crate) overview: OverviewState,
    pub(crate) script: ScriptState,

    tree: BranchTree,
    pub undo_history: UndoHistory,
    comparison: Option<Comparison>,
    /// The branch whose run is shown.
    shown_branch: BranchId,
    run_cache: RunCache,
    /// Whether a guide is making the current changes.
    is_guide_acting: bool,
    /// Whether a call to `window.lightcone` is making the current changes.
    is_script_acting: bool,
    /// `None` unless an audience sees the run.
    talk: Option<player::talk::Talk>,
    /// Whether the user has chosen to draw in the diagram.
    drawing: bool,
    /// See [`new_run_generation`].
    run_generation: u32,
    rebuild: Option<Rebuild>,
}

impl Session {
    /// Opens a scenario at its beginning, playing. A scenario with a script opens at its end
    /// instead, where the next line would go.
    pub fn new(labs: Labs, scenario: Scenario) -> Session {
        Session::from_run(labs, Run::new(scenario))
    }

    /// Opens a scenario that a program defines, which may ask to run until the system has settled.
    /// A saved scenario has a fixed end instead.
    pub fn open_ended(labs: Labs, scenario: Scenario) -> Session {
        let mut run = Run::new(scenario);
        run.extend_until_settled();
        Session {
            is_open_ended: true,
            ..Session::from_run(labs, run)
        }
    }

    fn from_run(labs: Labs, mut run: Run) -> Session {
        let default_view = diagram::default_view(run.scenario());
        // Processes accept requests only after they have booted at time 0.
        run.seek_time(0, u32::MAX);
        let until_us = run.scenario().until_us as f64;
        let builtin = run.scenario().builtin().map(|builtin| builtin.id);
        let frame = run.frame();
        let index = DiagramIndex::of(&run);

        // Only an introduction opens with the summary's clocks. Other scenarios keep the lab's,
        // because a course may link to them and refer to those clocks in its text.
        let is_introduction = run
            .scenario()
            .builtin()
            .is_some_and(BuiltinScenario::is_introduction);
        let clocks = if is_introduction {
            index.summary_clocks(&run)
        } else {
            run.scenario().lab.spec().clocks
        };
        let labels = if frame.processes.len() > LABELLED_PROCESSES_MAX {
            ClockLabels::None
        } else {
            clocks
        };

        let mut session = Session {
            labs,
            frame,
            panels: OnceCell::new(),
            handlers: HandlerCache::default(),
            index,

            is_open_ended: false,
            playback: Playback::new(until_us),
            viewport: Viewport::new(default_view),
            detail: DetailSettings::new(labels),
            selection: Selection::default(),
            question: QuestionState::default(),
            lane_settings: LaneSettings::default(),
            search: None,
            cut: None,
            explanations: Explanations::default(),
            framing: FramingState::default(),
            story: StoryState::default(),
            forecast: None,
            timeline: None,
            live: LiveState::default(),
            present: PresentCache::default(),
            overview: OverviewState::default(),
            script: ScriptState::default(),
            tree: BranchTree::new(run.scenario(), builtin),
            undo_history: UndoHistory::default(),
            comparison: None,
            shown_branch: 0,
            run_cache: RunCache::default(),
            is_guide_acting: false,
            is_script_acting: false,
            talk: None,
            drawing: false,
            run_generation: new_run_generation(),
            rebuild: None,

            run,
        };

        session.viewport.reset_window(&session.run);
        session.update_framing();
        if session.has_script() {
            session.pause_in_new_run(until_us as u64);
        }
        session
    }

    pub fn labs(&self) -> Labs {
        self.labs
    }

    pub fn lab(&self) -> &'static dyn Lab {
        self.run.scenario().lab
    }

    /// The current scenario, extended at least to the cursor.
    pub fn scenario(&self) -> Scenario {
        let mut scenario = self.run.scenario().clone();
        scenario.until_us = scenario.until_us.max(self.run.now_us());
        scenario
    }

    /// End of the time slider.
    pub fn end_us(&self) -> f64 {
        let end_us = self.branch_end_us().max(self.playback_end_us());
        end_us.max(self.playback.view_us())
    }

    /// The scenario's end, or that of the compared run if it takes longer.
    fn playback_end_us(&self) -> f64 {
        let compared_us = self.comparison.as_ref().map_or(0, |c| c.end_us);
        self.run.scenario().until_us.max(compared_us) as f64
    }

    pub fn process_name(&self, node: NodeId) -> &str {
        &self.run.display_names()[usize::from(node)]
    }

    pub fn process_status(&self, node: usize) -> Status {
        self.frame.processes[node].status
    }

    pub fn run(&self) -> &Run {
        &self.run
    }

    pub fn index(&self) -> &DiagramIndex {
        &self.index
    }

    pub fn frame(&self) -> &Frame {
        &self.frame
    }

    pub fn tree(&self) -> &BranchTree {
        &self.tree
    }

    pub fn comparison(&self) -> Option<&Comparison> {
        self.comparison.as_ref()
    }

    /// A cache key that changes with every action and whenever the run is replaced.
    pub fn scenario_cache_key(&self) -> ScenarioCacheKey {
        ScenarioCacheKey {
            run_generation: self.run_generation,
            action_count: self.run.applied_action_count(),
        }
    }

    /// A cache key that changes whenever record and message ids become invalid.
    pub fn record_ids_cache_key(&self) -> RecordIdsCacheKey {
        RecordIdsCacheKey {
            run_generation: self.run_generation,
            trace_revision: self.run.trace().revision(),
        }
    }

    /// The lab's views, computed once per cursor position.
    pub fn panels(&self) -> &[Panel] {
        self.panels.get_or_init(|| self.run.views())
    }

    /// The view that the lab or a guide means by a title.
    pub fn view_titled(&self, title: &str) -> ViewId {
        ViewId::from_title(title, self.panels())
    }

    pub fn view_source(&self) -> ViewSource<'_> {
        let mut source = ViewSource::new(
            &self.run,
            &self.index,
            self.detail.clock_labels(),
            self.selection.selected(),
        );
        source.playback_us = Some((self.run.position(), self.playback.now_us()));
        source
    }

    pub fn builtin(&self) -> Option<&'static BuiltinScenario> {
        self.lab()
            .spec()
            .scenarios
            .iter()
            .find(|b| Some(b.id) == self.tree.builtin_id)
    }

    /// The scenario's title or, for a changed run, one that says what happens.
    pub fn title(&self) -> String {
        let uses_story_title =
            self.is_story_current() && !self.overview.has_guide() && !self.is_guide_acting;
        let title = if uses_story_title {
            &self.story.episodes().title
        } else {
            self.run.scenario().name()
        };
        title.to_string()
    }

    /// The title above the diagram, in the user's words. A scenario's title often answers a guide's
    /// question, so the lab's stands in for it meanwhile.
    pub fn shown_title(&self) -> String {
        if self.question.is_open() {
            return self.lab().spec().title.into();
        }
        self.run.scenario().replacements().apply(&self.title())
    }

    pub fn program(&self) -> Option<Program> {
        self.lab().spec().program
    }

    /// Whether the program is one of the gallery's algorithms, unchanged. The examples of the
    /// first topic do not count, because they are meant to be edited.
    pub fn is_gallery_algorithm(&self) -> bool {
        const FIRST_STEPS: &str = examples::ALL[0].topic;
        program::Edition::of(self.run.scenario())
            .is_some_and(|edition| edition.example().topic != FIRST_STEPS)
    }

    fn run_key(&self) -> RunKey {
        // Leave out the end of a growing run. It moves in every frame, and each new key would
        // compile the script again.
        let until_us = if self.is_growing() {
            u64::MAX
        } else {
            self.run.scenario().until_us
        };
        (self.scenario_cache_key(), until_us)
    }

    pub fn has_script(&self) -> bool {
        self.run.scenario().last_script().is_some()
    }

    pub fn is_holding(&self) -> bool {
        self.run
            .scenario()
            .setup
            .is_holding_at(self.playback.now_us())
    }

    /// What a built-in scenario is about, or how things stand at the cursor in any other run.
    pub fn subtitle(&self) -> String {
        let scenario = self.run.scenario();
        if let Some(subtitle) = scenario.subtitle() {
            return subtitle.into();
        }
        if self.is_holding() && self.lists_held_messages() {
            return "Messages are held. Nothing arrives, and no timer fires, until you choose it."
                .into();
        }
        if self.is_prepared() || self.story.current_step(&self.run).is_none() {
            let builtin = self.builtin();
            return builtin
                .map_or(self.lab().spec().says, |builtin| builtin.watch)
                .into();
        }
        self.story_at_cursor().outcome.clone()
    }

    /// The subtitle of the whole run, wherever the cursor is.
    pub fn closing_subtitle(&self) -> String {
        if self.is_prepared() || self.run.scenario().subtitle().is_some() {
            self.subtitle()
        } else {
            self.story.episodes().outcome.clone()
        }
    }

    pub fn debugger(&self) -> Debugger<'_> {
        Debugger {
            run: &self.run,
            frame: &self.frame,
            key: self.record_ids_cache_key(),
            cache: &self.handlers,
            is_playing: self.playback.is_playing(),
        }
    }

    /// Returns the previous run.
    fn replace_run(&mut self, run: Run) -> Run {
        self.run_generation = new_run_generation();
        std::mem::replace(&mut self.run, run)
    }
}

/// A number that no other run of any session has had. So a new session keeps what it has computed
/// when it replaces the page's.
fn new_run_generation() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    NEXT.fetch_add(1, Ordering::Relaxed)
}

/// The default scenario. A test checks that it parses.
pub fn default_scenario(labs: Labs) -> Scenario {
    labs.parse(&labs.native[0].spec().scenarios[0].json())
        .expect("the first scenario is fine")
}

#[cfg(test)]
pub(crate) fn default_session() -> Session {
    Session::new(
        lightcone_labs::BUILT_IN,
        default_scenario(lightcone_labs::BUILT_IN),
    )
}

/// The session of a page whose address names no run.
pub(crate) fn landing_session(labs: Labs) -> Session {
    let scenario = default_scenario(labs);
    let at_us = diagram::landing_time_us(&scenario);
    let mut session = Session::new(labs, scenario);
    session.seek_time(at_us as f64);
    session
}

/// See [`Session::scenario_cache_key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScenarioCacheKey {
    /// Changes whenever the run is replaced.
    pub run_generation: u32,
    action_count: u32,
}

/// See [`Session::record_ids_cache_key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordIdsCacheKey {
    run_generation: u32,
    trace_revision: u32,
}

/// A cache key for a scenario, and the scenario's end in microseconds.
type RunKey = (ScenarioCacheKey, u64);
