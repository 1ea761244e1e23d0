//! What a report stores of a whole run.

use crate::features::export::figure_choices;
use crate::page::parts::Part;
use crate::page::platform::Platform;
use crate::session::links::{AXIS_NAMES, CLOCK_LABEL_NAMES, DETAIL_NAMES, name_of, parse_name};
use crate::session::{Session, fingerprint};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{Axis, FigurePreset};
use lightcone_diagram::{Choices, DetailLevel, DiagramIndex, KeptLanes};
use lightcone_engine::Run;
use lightcone_exercises::report::DrawnRun;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_spec::ClockLabels;
use lightcone_trace::NodeId;
use lightcone_trace::RecordId;
use serde::{Deserialize, Serialize};
use std::cell::{OnceCell, RefCell};
use std::ops::Range;
use std::rc::Rc;

/// Records to simulate beyond those already played, so that a short run is complete.
const RECORDS_AHEAD: u32 = 20_000;

/// When a figure of a released version shows the system. These names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum SystemMoment {
    Start,
    End,
}

impl SystemMoment {
    pub(super) fn heading(self) -> &'static str {
        match self {
            SystemMoment::Start => "The system at the start",
            SystemMoment::End => "The system at the end",
        }
    }

    fn draw(self, run: &Run) -> Result<Scene, String> {
        let mut figure = ViewFigure::default();
        figure.view = ViewId::System;
        figure.preset = Some(FigurePreset::Page);
        figure.moment = match self {
            SystemMoment::Start => Moment::Start,
            SystemMoment::End => Moment::Cursor,
        };
        let mut run = run.fork();
        run.seek(run.trace().len());
        figure.lay_out(ViewSource::of(&run, &DiagramIndex::of(&run)))
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct SavedRun {
    scenario: String,
    pub(super) fingerprint: u64,
    pub(super) title: String,
    pub(super) is_program: bool,
    records: u32,
    /// The view settings, by their names in a link.
    axis: String,
    labels: String,
    detail: String,
    #[serde(default)]
    lanes: SavedLanes,
    visible: Range<RecordId>,
    #[serde(skip)]
    run: OnceCell<Result<Run, String>>,
    /// The figure that was drawn last.
    #[serde(skip)]
    figures: RefCell<Option<(FigureKey, Rc<DrawnRun>)>>,
    /// The picture for each [`SystemMoment`], since every edit lays the report out again.
    #[serde(skip)]
    systems: [OnceCell<Result<Scene, String>>; 2],
}

/// The rest of a run's [`Choices`].
#[derive(Clone, Default, Serialize, Deserialize)]
struct SavedLanes {
    hidden_kinds: Vec<String>,
    collapsed: Vec<NodeId>,
    order: Vec<NodeId>,
    toggled_groups: Vec<NodeId>,
    expanded: Option<Vec<NodeId>>,
}

/// Whether a figure has only the visible part of the run, and the questions whose events it names.
type FigureKey = (bool, Vec<[String; 2]>);

impl SavedRun {
    pub(super) fn of(s: &Session) -> SavedRun {
        let mut run = s.run().fork();
        run.seek(run.trace().len());
        if run.now_us() <= run.scenario().until_us {
            run.seek_time(run.scenario().until_us, RECORDS_AHEAD);
        }
        run.extend(run.now_us());
        let choices = figure_choices(s);
        SavedRun {
            scenario: run.scenario().to_json_line(),
            fingerprint: fingerprint(&s.document.scenario()),
            title: s.title(),
            is_program: s.document.program().is_some(),
            records: run.trace().len(),
            axis: name_of(&AXIS_NAMES, s.view.viewport.axis()).into(),
            labels: name_of(&CLOCK_LABEL_NAMES, s.view.detail.clock_labels()).into(),
            detail: name_of(&DETAIL_NAMES, choices.detail).into(),
            lanes: SavedLanes {
                hidden_kinds: Vec::from_iter(choices.hidden.iter().map(ToString::to_string)),
                collapsed: choices.collapsed,
                order: choices.order,
                toggled_groups: choices.toggled_groups,
                expanded: choices.kept_lanes.map(|kept| kept.expanded),
            },
            visible: s.visible_records(),
            run: Ok(run).into(),
            figures: RefCell::default(),
            systems: Default::default(),
        }
    }

    /// The run, which is simulated when it is first needed.
    pub(super) fn simulate(&self, platform: &dyn Platform) -> Result<&Run, String> {
        if self.is_program && !platform.has_part(Part::Interpreter) {
            // Another tab has added it while the dialog was open.
            return Err("Open the report again to load the Python interpreter.".into());
        }
        let run = self.run.get_or_init(|| {
            let scenario = platform.labs().parse(&self.scenario);
            let mut run = Run::new(scenario.map_err(|error| error.to_string())?);
            let missing = self.records.saturating_sub(run.trace().len());
            run.seek_time(run.scenario().until_us, missing);
            Ok(run)
        });
        Ok(run.as_ref()?)
    }

    fn choices(&self, run: &Run) -> Choices {
        let index = DiagramIndex::of(run);
        let SavedLanes {
            hidden_kinds,
            collapsed,
            order,
            toggled_groups,
            expanded,
        } = self.lanes.clone();
        let mut choices = Choices {
            detail: parse_name(&DETAIL_NAMES, Some(&self.detail))
                .unwrap_or(DetailLevel::EveryEvent),
            labels: parse_name(&CLOCK_LABEL_NAMES, Some(&self.labels)).unwrap_or(ClockLabels::None),
            collapsed,
            order,
            toggled_groups,
            kept_lanes: expanded.map(|expanded| KeptLanes {
                expanded,
                ..KeptLanes::default()
            }),
            ..Choices::of(run, &index)
        };
        let is_hidden = |kind: &&&str| hidden_kinds.iter().any(|hidden| hidden == **kind);
        choices
            .hidden
            .extend(index.kinds().iter().filter(is_hidden));
        choices
    }

    /// Draws the run when it is first needed.
    pub(super) fn draw(
        &self,
        platform: &dyn Platform,
        visible_only: bool,
        questions: &[[String; 2]],
    ) -> Result<(&Run, Rc<DrawnRun>), String> {
        let run = self.simulate(platform)?;
        let key = (visible_only, questions.to_vec());
        let mut cached = self.figures.borrow_mut();
        cached.take_if(|(known, _)| *known != key);
        let (_, figures) = cached.get_or_insert_with(|| {
            let visible = self.visible.start..self.visible.end.min(run.trace().len());
            let figures = DrawnRun::of(
                run,
                parse_name(&AXIS_NAMES, Some(&self.axis)).unwrap_or(Axis::Story),
                self.choices(run),
                visible_only.then_some(visible),
                questions,
            );
            (key, Rc::new(figures))
        });
        Ok((run, Rc::clone(figures)))
    }

    pub(super) fn draw_system(&self, run: &Run, moment: SystemMoment) -> Result<Scene, String> {
        self.systems[moment as usize]
            .get_or_init(|| moment.draw(run))
            .clone()
    }
}
