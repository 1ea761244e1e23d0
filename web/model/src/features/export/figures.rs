//! The export of a view as a figure, and of a run as slides.

use super::{ExportOptions, ExportRange, ExportedRun, figure_choices};
use crate::session::Session;
use lightcone_base::format::{capitalised, join_sentences};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{Phrase, PhraseLog};
use lightcone_engine::story::Story;
use lightcone_figures::figure::{Moment, ViewFigure};
use lightcone_figures::slides::{Slide, lay_out_slides};
use lightcone_figures::{ViewId, ViewName, ViewSource};
use serde::{Deserialize, Serialize};

/// Reports store these names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ViewMoment {
    Now,
    Start,
    End,
    EveryStep,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ViewChoice {
    pub name: ViewName,
    pub moment: ViewMoment,
}

/// Calls `use_source` with the run at its end, however far the user has played it.
fn at_end<T>(s: &Session, use_source: impl FnOnce(ViewSource<'_>) -> T) -> T {
    let exported = ExportedRun::new(s, ExportRange::Highlights);
    let (run, index) = exported.run_and_index(s);
    let mut source = ViewSource::new(
        run,
        index,
        s.view.detail.clock_labels(),
        s.view.selection.selected(),
    );
    source.card_positions = s.view.card_positions();
    use_source(source)
}

fn as_sentence(clause: String) -> String {
    capitalised(&clause) + "."
}

/// The views that can be exported: those that are `open`, the main one, and then the others.
pub fn exportable_views(s: &Session, open: &[ViewId]) -> Vec<ViewName> {
    at_end(s, |source| {
        let mut names = source.view_names();
        let main = source.main_view();
        let place = |view: &ViewId| open.iter().position(|other| other == view);
        names.sort_by_key(|name| (place(&name.view).unwrap_or(usize::MAX), name.view != main));
        names
    })
}

impl ViewChoice {
    fn figure(&self, options: &ExportOptions) -> ViewFigure {
        let mut figure = ViewFigure::default();
        figure.view.clone_from(&self.name.view);
        figure.preset = options.size;
        figure.has_title = !options.omitted.title;
        figure.moment = match self.moment {
            ViewMoment::Now | ViewMoment::End => Moment::Cursor,
            ViewMoment::Start => Moment::Start,
            ViewMoment::EveryStep => Moment::EveryStep,
        };
        figure
    }

    /// What its title and its settings would say, for a document to write under it.
    pub(super) fn caption(&self, s: &Session, options: &ExportOptions) -> String {
        let [title, settings] = at_end(s, |source| {
            self.figure(options).heading(source, &Story::of(source.run))
        });
        join_sentences(&[&title, &settings])
    }
}

/// The figure, and those of its texts that the user can change.
pub fn lay_out_view(
    s: &Session,
    options: &ExportOptions,
    choice: &ViewChoice,
) -> Result<(Scene, Vec<Phrase>), String> {
    let figure = choice.figure(options);
    let lay_out = |source: ViewSource<'_>| {
        let log = PhraseLog::default();
        let mut logged = source;
        logged.phrase_log = Some(&log);
        let scene = figure.lay_out(logged).map_err(as_sentence)?;
        let phrases = log.locate(&scene);
        Ok((scene, phrases))
    };
    if choice.moment == ViewMoment::Now {
        lay_out(s.view_source())
    } else {
        at_end(s, lay_out)
    }
}

/// The slides of the drawing on screen.
pub fn lay_out_deck(s: &Session, name: &ViewName) -> Result<Vec<Slide>, String> {
    let choices = figure_choices(s);
    at_end(s, |source| lay_out_slides(source, &name.view, &choices)).map_err(as_sentence)
}
