//! What a report stores of a run or an experiment.

use super::SavedPicture;
use crate::features::export::figure_choices;
use crate::page::parts::Part;
use crate::page::platform::Platform;
use crate::persistence::migrations::reports::{is_private, is_private_link};
use crate::persistence::share_link::WRITTEN_CHARS_MAX;
use crate::session::Session;
use crate::session::links::{AXIS_NAMES, CLOCK_LABEL_NAMES, DETAIL_NAMES, name_of, parse_name};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{Axis, FigurePreset};
use lightcone_diagram::{Choices, DetailLevel, DiagramIndex, KeptLanes};
use lightcone_engine::Run;
use lightcone_exercises::report::{
    Report, ReportFigures, ReportInput, ReportSection, begin_with_system, move_questions,
};
use lightcone_figures::experiment::chart_scene;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_script::experiment::Results;
use lightcone_spec::ClockLabels;
use lightcone_trace::NodeId;
use lightcone_trace::RecordId;
use serde::{Deserialize, Serialize};
use std::cell::{OnceCell, RefCell};
use std::ops::Range;
use std::rc::Rc;
use xxhash_rust::xxh64::xxh64;

/// Records to simulate beyond those already played, so that a short run is complete.
const RECORDS_AHEAD: u32 = 20_000;

/// When the picture at the beginning of a section shows the system. These names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SystemMoment {
    Start,
    End,
}

impl SystemMoment {
    fn heading(self) -> &'static str {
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
pub(crate) struct SavedRun {
    scenario: String,
    /// A hash of the scenario without its end, since playing on does not make it another run.
    fingerprint: u64,
    /// The lab and the scenario's name, which edited versions of a run share.
    pub(super) origin: String,
    title: String,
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
    /// The figures that were drawn last.
    #[serde(skip)]
    figures: RefCell<Option<(FigureKey, Rc<ReportFigures>)>>,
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

/// Whether figures have only the visible part of the run, and the questions whose events they name.
type FigureKey = (bool, Vec<[String; 2]>);

impl SavedRun {
    pub(crate) fn of(s: &Session) -> SavedRun {
        let mut run = s.run().fork();
        run.seek(run.trace().len());
        if run.now_us() <= run.scenario().until_us {
            run.seek_time(run.scenario().until_us, RECORDS_AHEAD);
        }
        run.extend(run.now_us());
        let mut endless = s.document.scenario();
        endless.until_us = 0;
        let choices = figure_choices(s);
        // An example loses its title with the first edit.
        let named = match &*run.scenario().title {
            "" => &s.document.tree().original_scenario,
            _ => run.scenario(),
        };
        SavedRun {
            scenario: run.scenario().to_json_line(),
            fingerprint: xxh64(endless.to_json_line().as_bytes(), 0),
            origin: format!("{}.{}", s.lab().spec().id, named.name()),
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
    fn simulate(&self, platform: &dyn Platform) -> Result<&Run, String> {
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
        section: &Section,
    ) -> Result<(&Run, Rc<ReportFigures>), String> {
        let run = self.simulate(platform)?;
        let key = (section.visible_only, section.input.questions.clone());
        let mut cached = self.figures.borrow_mut();
        cached.take_if(|(known, _)| *known != key);
        let (_, figures) = cached.get_or_insert_with(|| {
            let visible = self.visible.start..self.visible.end.min(run.trace().len());
            let figures = ReportFigures::of(
                run,
                parse_name(&AXIS_NAMES, Some(&self.axis)).unwrap_or(Axis::Story),
                self.choices(run),
                section.visible_only.then_some(visible),
                &section.input.questions,
            );
            (key, Rc::new(figures))
        });
        Ok((run, Rc::clone(figures)))
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Content {
    Run(Rc<SavedRun>),
    Experiment(Rc<Results>),
    Picture { picture: Rc<SavedPicture> },
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Section {
    /// Its title is the section's heading.
    pub input: ReportInput,
    /// Only the reports of released versions have this choice, and the next.
    pub visible_only: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub system: Option<SystemMoment>,
    pub(super) content: Content,
    pub(super) link_fragment: Option<String>,
}

impl Section {
    pub(crate) fn new(content: Content, link_fragment: Option<String>) -> Section {
        Section {
            input: ReportInput::default(),
            visible_only: false,
            system: None,
            content,
            link_fragment: link_fragment.filter(|text| text.len() <= WRITTEN_CHARS_MAX),
        }
    }

    pub fn heading(&self) -> &str {
        match (self.input.title.trim(), &self.content) {
            ("", Content::Run(run)) => &run.title,
            ("", Content::Experiment(results)) => &results.title,
            ("", Content::Picture { picture }) => &picture.heading,
            (heading, _) => heading,
        }
    }

    pub(super) fn run(&self) -> Option<&SavedRun> {
        match &self.content {
            Content::Run(run) => Some(run),
            Content::Experiment(_) | Content::Picture { .. } => None,
        }
    }

    /// Call this before the section takes the run of another.
    pub(super) fn move_questions_to(&mut self, other: &Section, platform: &dyn Platform) {
        let (Content::Run(old), Some(new)) = (&self.content, other.run()) else {
            return;
        };
        if !self.input.questions.is_empty()
            && let (Ok(old), Ok(new)) = (old.simulate(platform), new.simulate(platform))
        {
            move_questions(&mut self.input.questions, old, new);
        }
    }

    pub(super) fn has_same_content(&self, other: &Section) -> bool {
        match (&self.content, &other.content) {
            (Content::Run(a), Content::Run(b)) => a.fingerprint == b.fingerprint,
            (Content::Experiment(a), Content::Experiment(b)) => a.text == b.text,
            (Content::Picture { picture: a }, Content::Picture { picture: b }) => a == b,
            _ => false,
        }
    }

    fn public_link(&self, platform: &dyn Platform) -> Option<&String> {
        let fragment = self.link_fragment.as_ref();
        fragment.filter(|fragment| !is_private_link(platform.labs(), fragment))
    }

    pub(super) fn lay_out(&self, platform: &dyn Platform) -> Result<ReportSection, String> {
        let fragment = self.public_link(platform);
        let link = fragment.map(|fragment| format!("{}#{fragment}", platform.base_url()));
        match &self.content {
            Content::Run(saved) => {
                let (run, drawing) = saved.draw(platform, self)?;
                let report = Report {
                    run,
                    drawing: &drawing,
                    draft: &self.input,
                    link: link.as_deref(),
                };
                let mut section = report.section();
                if let Some(moment) = self.system {
                    let picture = saved.systems[moment as usize].get_or_init(|| moment.draw(run));
                    let heading = run.scenario().replacements().apply(moment.heading());
                    begin_with_system(&mut section, picture.clone()?, &heading);
                }
                Ok(section)
            }
            Content::Picture { picture } => {
                let mut scenario = picture.scenario.clone();
                scenario.take_if(|scenario| is_private(scenario.text()));
                let mut section = ReportSection::picture(picture.scenes(), scenario);
                section.heading = self.heading().into();
                section.caption.clone_from(&self.input.caption);
                section.link = link;
                Ok(section)
            }
            Content::Experiment(results) => {
                let chart = |measure| chart_scene(results, measure, ReportSection::CHART_WIDTH);
                let (charts, tables) = (0..results.measures.len())
                    .map(|measure| (chart(measure), results.table(measure)))
                    .unzip();
                let mut section = ReportSection::experiment(&results.text, charts, tables);
                section.heading = self.heading().into();
                section.caption.clone_from(&self.input.caption);
                section.note = results.caption();
                section.link = link;
                Ok(section)
            }
        }
    }
}
