//! The words around a figure: its title and settings, its steps and its outcome.

use super::highlights::Highlights;
use super::selection::Selection;
use super::source::Source;
use lightcone_base::format::join_sentences;
use lightcone_engine::Run;
use lightcone_engine::story::{Story, builder_for_clocks, part_for_clocks};
use lightcone_spec::ClockLabels;
use lightcone_trace::{Action, DropReason, PlannedAction, RecordId, RecordKind, drop_reason};
use std::ops::Range;
use std::sync::Arc;

/// The caption of a finished figure in the user's words, with what the picture leaves out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FigureText {
    pub title: String,
    pub settings: String,
    /// With their numbers.
    pub steps: Vec<(usize, String)>,
    /// The closing sentence, and those about what the user has marked.
    pub closing: Vec<String>,
}

/// What a figure says of a part of its run, in the place of the run's title and closing sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PartText {
    caption: Caption,
    outcome: String,
}

impl PartText {
    /// `None` if the records have the whole story.
    fn of(
        run: &Run,
        story: &Story,
        records: &Range<RecordId>,
        labels: ClockLabels,
    ) -> Option<PartText> {
        let mut steps = story.steps.iter();
        if steps.all(|step| records.contains(&step.first) && records.contains(&step.told_until)) {
            return None;
        }
        let part = part_for_clocks(run, records.clone(), labels);
        Some(PartText {
            caption: Caption::of_story(run, &part, None),
            outcome: part.outcome,
        })
    }
}

/// What stands above a figure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Caption {
    pub title: String,
    /// The lab, what was run if it is unusual, and the seed.
    pub settings: String,
    pub link: Option<String>,
}

impl Caption {
    /// The title and the settings as the sentences under a figure in a document.
    pub fn in_one_line(&self) -> String {
        join_sentences(&[&self.title, &self.settings])
    }
}

/// A sentence for a run whose links may lose messages, but have not. A reader would look for them.
fn missing_loss(run: &Run) -> Option<&'static str> {
    let scenario = run.scenario();
    let starts_loss = |planned: &PlannedAction| match planned.act {
        Action::Network(change) | Action::Link { change, .. } => change.loss_ppm > Some(0),
        _ => false,
    };
    if scenario.network.loss_ppm == 0 && !scenario.acts.iter().any(starts_loss) {
        return None;
    }
    let trace = run.trace();
    let mut reasons = trace
        .ids_of(RecordKind::Drop)
        .map(|id| drop_reason(trace.record(id)))
        .peekable();
    if reasons.peek().is_none() {
        return Some("No message was lost");
    }
    let is_never_random = reasons.all(|reason| reason != DropReason::Loss);
    is_never_random.then_some("No message was lost at random")
}

impl Caption {
    pub fn of(run: &Run, link: Option<&str>) -> Caption {
        Caption::of_story(run, &Story::of(run), link)
    }

    /// A caption without a title.
    pub fn plain(text: &str) -> Caption {
        Caption {
            settings: text.into(),
            ..Caption::default()
        }
    }

    fn of_story(run: &Run, story: &Story, link: Option<&str>) -> Caption {
        let scenario = run.scenario();
        let mut title = story.title.clone();
        let mut sentences = Vec::new();
        if title == scenario.lab.spec().title {
            title.clone_from(&story.variant);
        } else {
            sentences.push(story.variant.clone());
        }
        sentences.extend(story.conditions.iter().cloned());
        sentences.extend(missing_loss(run).map(String::from));
        sentences.push(format!("Seed {}", scenario.seed));
        Caption {
            title,
            settings: join_sentences(&Vec::from_iter(sentences.iter().map(String::as_str))),
            link: link.map(String::from),
        }
    }
}

impl Source<'_> {
    pub(crate) fn caption(self, selection: &Selection) -> Caption {
        Caption::of_story(self.run, &selection.story(), None)
    }

    /// `None` if the records have the whole story, or the run is filtered.
    pub(crate) fn part_text(
        self,
        selection: &Selection,
        records: &Range<RecordId>,
    ) -> Option<PartText> {
        if self.index.filter().is_some() {
            return None;
        }
        PartText::of(self.run, &selection.story(), records, selection.labels)
    }

    /// The words of a figure that ends before the record `end`. The `remarks` close it.
    pub(crate) fn figure_text(
        self,
        selection: &Selection,
        caption: &Caption,
        part: Option<&PartText>,
        remarks: &[String],
        end: RecordId,
    ) -> FigureText {
        let Source { run, index, .. } = self;
        let mut story = selection.story();
        if story.steps.is_empty() {
            story = Arc::new(builder_for_clocks(run, selection.labels).build(run));
        }
        let words = self.words(selection);
        let caption = part.map_or(caption, |part| &part.caption);
        let outcome = match part {
            Some(part) => Some(&part.outcome),
            None => self.closes_story(&story, end).then_some(&story.outcome),
        };
        // The selection has its steps in the user's words already, but the log needs their originals.
        if selection.phrase_log.is_some() {
            let all = run.trace().ids();
            for event in Highlights::before_replacements(run, index, &story, &all).events {
                words.sentences(&event.step.says);
            }
        }
        let steps = selection.excerpt.events.iter();
        let closing = outcome.into_iter().chain(remarks);
        FigureText {
            title: words.sentences(&caption.title),
            settings: words.sentences(&caption.settings),
            steps: steps
                .filter_map(|event| Some((event.number?, event.step.says.clone())))
                .collect(),
            closing: closing.map(|text| words.sentences(text)).collect(),
        }
    }

    /// False if a figure ends before the story does, or a built-in scenario's steps already close it.
    fn closes_story(self, story: &Story, end: RecordId) -> bool {
        let scenario = self.run.scenario();
        let is_prepared = scenario.own_steps().is_empty()
            && scenario.remarks().is_empty()
            && scenario.subtitle().is_none()
            && scenario.automatic_steps_from_us().is_none()
            && !scenario.effective_steps().is_empty();
        let reaches_end =
            story.steps.last().is_none_or(|last| last.first < end) || scenario.subtitle().is_some();
        reaches_end && !is_prepared && self.index.filter().is_none()
    }
}
