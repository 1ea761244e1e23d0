//! What a report stores of a figure. These names are stored too.

use super::SavedPicture;
use super::origin::Origin;
use super::run::{SavedRun, SystemMoment};
use crate::features::export::{Recipe, short_link};
use crate::page::platform::Platform;
use crate::persistence::migrations::reports::{is_private, is_private_link};
use crate::persistence::share_link::WRITTEN_CHARS_MAX;
use crate::session::Session;
use lightcone_base::format::join_sentences;
use lightcone_engine::Run;
use lightcone_exercises::report::{self, DrawnRun, Source, move_questions};
use lightcone_figures::experiment::chart_scene;
use lightcone_scenario::{Audience, Shared};
use lightcone_script::experiment::Results;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

const PROGRAM_HAS_NO_LINK: &str = "This run has no link, because that would contain its program.";
const RUN_HAS_NO_LINK: &str =
    "This run is too long for a link. Hand in its scenario file with the report.";
const EXPERIMENT_HAS_NO_LINK: &str =
    "This experiment is too long for a link, or has its own program.";

#[derive(Serialize, Deserialize)]
pub(super) enum Content {
    /// With its tables.
    Run(Rc<SavedRun>),
    Experiment(Rc<Results>),
    Picture {
        picture: Rc<SavedPicture>,
    },
    /// Only the reports of released versions have this.
    System(Rc<SavedRun>, SystemMoment),
}

#[derive(Serialize, Deserialize)]
pub struct Figure {
    pub(super) content: Content,
    /// About the events of a whole run.
    pub questions: Vec<[String; 2]>,
    /// Only the reports of released versions have this choice.
    pub visible_only: bool,
    pub(super) link_fragment: Option<String>,
    script: String,
    /// `None` unless it can be drawn again from a run.
    pub(super) origin: Option<Origin>,
    /// `None` for a whole run.
    pub(super) recipe: Option<Recipe>,
}

impl Figure {
    pub(super) fn new(content: Content, link_fragment: Option<String>) -> Figure {
        Figure {
            content,
            questions: Vec::new(),
            visible_only: false,
            link_fragment: link_fragment.filter(|text| text.len() <= WRITTEN_CHARS_MAX),
            script: String::new(),
            origin: None,
            recipe: None,
        }
    }

    /// A picture of a run, or without a recipe all of it.
    pub(super) fn of_run(s: &Session, recipe: Option<Recipe>) -> Result<Figure, String> {
        let content = match &recipe {
            Some(recipe) => Content::Picture {
                picture: Rc::new(recipe.draw(s)?),
            },
            None => Content::Run(Rc::new(SavedRun::of(s))),
        };
        Ok(Figure {
            script: s.script_text(),
            origin: Some(Origin::of(s)),
            recipe,
            ..Figure::new(content, short_link(s, Audience::Onlooker))
        })
    }

    pub(super) fn run(&self) -> Option<&SavedRun> {
        match &self.content {
            Content::Run(run) | Content::System(run, _) => Some(run),
            Content::Experiment(_) | Content::Picture { .. } => None,
        }
    }

    /// Whether it shows a session's run as that is now.
    pub fn shows_run_of(&self, s: &Session) -> bool {
        self.origin
            .is_some_and(|origin| origin.fingerprint == Origin::of(s).fingerprint)
    }

    /// `None` unless this is a whole run that can be drawn.
    pub(super) fn drawn_run(&self, platform: &dyn Platform) -> Option<(&Run, Rc<DrawnRun>)> {
        let Content::Run(saved) = &self.content else {
            return None;
        };
        saved
            .draw(platform, self.visible_only, &self.questions)
            .ok()
    }

    /// A few words that need no simulation.
    pub(super) fn title(&self) -> &str {
        match &self.content {
            Content::Run(run) | Content::System(run, _) => &run.title,
            Content::Experiment(results) => &results.title,
            Content::Picture { picture } => {
                let first = picture
                    .heading
                    .split_inclusive(". ")
                    .next()
                    .unwrap_or_default();
                first.trim_end_matches(['.', ' '])
            }
        }
    }

    /// The caption that it comes with.
    pub(super) fn caption(&self, platform: &dyn Platform) -> String {
        match &self.content {
            Content::Run(saved) => {
                let drawn = self.drawn_run(platform);
                drawn.map_or_else(|| saved.title.clone(), |(_, drawn)| drawn.caption.clone())
            }
            Content::System(saved, moment) => match saved.simulate(platform) {
                Ok(run) => run.scenario().replacements().apply(moment.heading()),
                Err(_) => moment.heading().into(),
            },
            Content::Experiment(results) => {
                // Only a stopped experiment has to say how far it has got.
                let is_stopped = results.outcomes.len() < results.run_count;
                let mut sentences = vec![results.title.clone(), results.conditions.clone()];
                sentences.extend(is_stopped.then(|| results.status()));
                sentences.extend(results.problems().into_iter().map(|(sentence, _)| sentence));
                join_sentences(&Vec::from_iter(sentences.iter().map(String::as_str)))
            }
            Content::Picture { picture } => picture.heading.clone(),
        }
    }

    /// Takes the place of an earlier figure, whose questions stay with their events.
    pub(super) fn succeed(&mut self, earlier: &Figure, platform: &dyn Platform) {
        self.questions.clone_from(&earlier.questions);
        if !self.questions.is_empty()
            && let (Some(old), Some(new)) = (earlier.run(), self.run())
            && let (Ok(old), Ok(new)) = (old.simulate(platform), new.simulate(platform))
        {
            let mut questions = self.questions.clone();
            move_questions(&mut questions, old, new);
            self.questions = questions;
        }
    }

    pub(super) fn has_same_content(&self, other: &Figure) -> bool {
        match (&self.content, &other.content) {
            (Content::Run(a), Content::Run(b)) => a.fingerprint == b.fingerprint,
            (Content::Experiment(a), Content::Experiment(b)) => a.text == b.text,
            (Content::Picture { picture: a }, Content::Picture { picture: b }) => a == b,
            _ => false,
        }
    }

    fn source(&self, platform: &dyn Platform, scenario: Option<Shared>) -> Source {
        let (script, why_no_link) = match (&self.content, &scenario) {
            (Content::Experiment(results), _) => (&results.text, EXPERIMENT_HAS_NO_LINK),
            (_, Some(_)) => (&self.script, RUN_HAS_NO_LINK),
            (Content::Picture { .. }, None) if self.origin.is_none() => (&self.script, ""),
            (_, None) => (&self.script, PROGRAM_HAS_NO_LINK),
        };
        let fragment = self.link_fragment.as_ref();
        let public = fragment.filter(|fragment| !is_private_link(platform.labs(), fragment));
        Source {
            script: script.clone(),
            link: public
                .map(|fragment| format!("{}#{fragment}", platform.base_url()))
                .ok_or(why_no_link),
            scenario,
        }
    }

    pub(super) fn lay_out(
        &self,
        platform: &dyn Platform,
        caption: String,
    ) -> Result<report::Figure, String> {
        let mut figure = report::Figure::default();
        let scenario = match &self.content {
            Content::Run(saved) => {
                let (run, drawn) = saved.draw(platform, self.visible_only, &self.questions)?;
                figure = report::Figure::of_run(run, &drawn, &self.questions);
                Shared::for_figure(run.scenario())
            }
            Content::System(saved, moment) => {
                let run = saved.simulate(platform)?;
                figure.pictures.push(saved.draw_system(run, *moment)?);
                Shared::for_figure(run.scenario())
            }
            Content::Picture { picture } => {
                figure.pictures = picture.scenes();
                picture
                    .scenario
                    .clone()
                    .filter(|scenario| !is_private(scenario.text()))
            }
            Content::Experiment(results) => {
                for measure in 0..results.measures.len() {
                    figure.pictures.push(chart_scene(
                        results,
                        measure,
                        report::Figure::CHART_WIDTH,
                    ));
                    figure.tables.push(results.table(measure));
                }
                None
            }
        };
        Ok(report::Figure {
            caption,
            source: self.source(platform, scenario),
            ..figure
        })
    }
}
