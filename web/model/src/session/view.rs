//! How the run is shown: the viewport, the detail, the framing and the selection.

pub(super) mod arrangement;
mod commands;
pub(super) mod cut;
pub(super) mod detail;
mod diagram;
mod explaining;
mod explanations;
mod fitting;
mod forecast;
mod framing;
mod panels;
mod planning;
mod present;
pub(super) mod question;
pub(super) mod rows;
mod scrolling;
pub(super) mod search;
pub(super) mod selection;
pub(super) mod story;
mod timeline;
pub(super) mod viewport;

use super::{CutTool, DetailSettings, Document, LaneSettings, SearchState};
use explanations::Explanations;
use forecast::Forecast;
use framing::FramingState;
use lightcone_diagram::scene::Point;
use lightcone_diagram::{KeptLanes, Timeline, default_clocks, default_view};
use lightcone_engine::Run;
use planning::Plan;
use present::PresentCache;
use question::QuestionState;
use rows::RowsState;
use selection::Selection;
use story::StoryState;
use timeline::TimelineKey;
use viewport::Viewport;

pub struct View {
    pub viewport: Viewport,
    pub detail: DetailSettings,
    pub lane_settings: LaneSettings,
    /// Where the user has put each card of the System view, in shares of the picture's size.
    card_positions: Vec<Option<Point>>,
    /// Whether the user has chosen to draw in the diagram.
    drawing: bool,
    /// Whether the run has a script, and the user has left its panel closed.
    pub(crate) hides_script: bool,

    pub selection: Selection,
    pub search: Option<SearchState>,
    pub cut: Option<CutTool>,
    pub question: QuestionState,
    explanations: Explanations,

    // These are derived from the run and the settings.
    forecast: Option<Forecast>,
    pub story: StoryState,
    present: PresentCache,
    plan: Option<Plan>,
    framing: FramingState,
    rows: RowsState,
    timeline: Option<(TimelineKey, Timeline)>,
}

impl View {
    pub(super) fn new(document: &Document) -> View {
        let run = document.run();
        let mut viewport = Viewport::new(default_view(run.scenario()));
        viewport.reset_window(run);
        View {
            viewport,
            detail: DetailSettings::new(default_clocks(run, document.index())),
            lane_settings: LaneSettings::default(),
            card_positions: Vec::new(),
            drawing: false,
            hides_script: false,
            selection: Selection::default(),
            search: None,
            cut: None,
            question: QuestionState::default(),
            explanations: Explanations::default(),
            forecast: None,
            story: StoryState::default(),
            present: PresentCache::default(),
            plan: None,
            framing: FramingState::default(),
            rows: RowsState::default(),
            timeline: None,
        }
    }

    pub fn card_positions(&self) -> &[Option<Point>] {
        &self.card_positions
    }

    /// Whether the run has been simulated to its end in advance.
    pub(super) fn has_forecast(&self) -> bool {
        self.forecast.is_some()
    }

    pub(super) fn stop_drawing(&mut self) {
        self.drawing = false;
    }

    /// Call this when the user has typed the run's script.
    pub(super) fn forget_direction(&mut self) {
        self.rows.forget_direction();
    }

    /// Call this when the run has other processes.
    pub(super) fn forget_lanes(&mut self) {
        let was_kept = self.lane_settings.kept.is_some();
        self.lane_settings = LaneSettings::default();
        self.lane_settings.kept = was_kept.then(KeptLanes::default);
        self.card_positions.clear();
        self.search = None;
        self.cut = None;
    }

    /// Takes over the settings from before a restart.
    pub(super) fn inherit(&mut self, previous: &View, run: &Run) {
        self.viewport.inherit(&previous.viewport, run);
        self.detail = previous.detail.clone();
        self.lane_settings = previous.lane_settings.clone();
        self.card_positions.clone_from(&previous.card_positions);
    }
}
