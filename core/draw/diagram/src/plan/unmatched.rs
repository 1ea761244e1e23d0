//! Finds the labels of a script that miss the words which their author meant.

use crate::index::DiagramIndex;
use crate::index::axis::Axis;
use crate::layout::legend::add_footer_in_words;
use crate::layout::view::DiagramView;
use crate::plan::entry::lay_out;
use crate::select::choices::Choices;
use crate::select::selection::Selection;
use crate::select::words::{PhraseLog, Words};
use lightcone_base::format::{capitalised, replace_words};
use lightcone_base::json::quote;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_scenario::Scenario;
use lightcone_trace::frame::Panel;

/// A longer run is drawn without words, and would delay each edit.
const RECORDS_MAX: u32 = 2_000;
/// Wide enough that no label is left out.
const WIDTH_PX: f32 = 8_000.0;

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnmatchedLabel {
    pub note: String,
    /// A line of a script that replaces the same words with a capital.
    pub line: Option<String>,
}

/// The labels that replace nothing, or that leave the same words with a capital as they are.
pub fn unmatched_labels(scenario: &Scenario) -> Vec<UnmatchedLabel> {
    let replacements = scenario.replacements();
    if replacements.pairs().is_empty() {
        return Vec::new();
    }
    let mut run = Run::new(scenario.clone());
    if !run.seek_time(scenario.until_us, RECORDS_MAX) {
        return Vec::new();
    }
    let texts = original_texts(&run);
    let has = |text: &str, old: &str| replace_words(text, &[(old, "")]) != text;

    let unmatched = |(old, new): &(String, String)| {
        let capital = capitalised(old);
        let is_left =
            |text: &String| has(text, &capital) && has(&replacements.apply(text), &capital);
        if capital != *old && !has(new, &capital) && texts.iter().any(is_left) {
            return Some(UnmatchedLabel {
                note: format!(
                    "the label {} does not match {}",
                    quote(old),
                    quote(&capital)
                ),
                line: Some(format!(
                    "label {} {}",
                    quote(&capital),
                    quote(&capitalised(new))
                )),
            });
        }
        let is_unused = !texts.iter().any(|text| has(text, old));
        is_unused.then(|| UnmatchedLabel {
            note: format!(
                "the label {} matches no words of the diagram or its steps",
                quote(old)
            ),
            line: None,
        })
    };
    replacements.pairs().iter().filter_map(unmatched).collect()
}

/// The words of a run's diagram, story and tables, before any replacement.
fn original_texts(run: &Run) -> Vec<String> {
    let index = DiagramIndex::of(run);
    let log = PhraseLog::default();
    let choices = Choices::of(run, &index);
    let end = index.end(Axis::Story, run.scenario().until_us as f64);
    let mut view = DiagramView::whole(WIDTH_PX, run.names().len(), 0.0, end);
    view.axis = Axis::Story;
    view.selection = Selection::unplanned(run, &index, &choices);
    view.selection.phrase_log = Some(log.clone());
    let mut scene = lay_out(run, &index, &view, &run.frame());
    add_footer_in_words(&mut scene, &Words::of(run, &view.selection));
    let phrases = log.0.take().into_values().flatten();
    let mut texts = Vec::from_iter(phrases.map(|phrase| phrase.original));

    let story = Story::of(run);
    texts.push(story.describe_setup());
    texts.extend([story.title, story.outcome]);
    texts.extend(
        story
            .steps
            .into_iter()
            .flat_map(|step| [step.heading, step.text]),
    );
    texts.extend(run.scenario().sentences().into_values());
    for panel in run.views() {
        texts.push(panel.title().into());
        if let Panel::Table { columns, .. } = panel {
            texts.extend(columns);
        }
    }
    texts
}
