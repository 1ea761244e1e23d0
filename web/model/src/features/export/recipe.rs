//! How a report's figure is made of a run, so that it can be made again once the run has changed.

use super::{
    ExportOptions, ExportRange, ViewChoice, ViewMoment, exportable_views, lay_out_picture,
    lay_out_view,
};
use crate::features::documents::report::SavedPicture;
use crate::session::Session;
use lightcone_base::format::join_sentences;
use lightcone_diagram::{FigurePreset, Orientation};
use lightcone_scenario::Shared;
use serde::{Deserialize, Serialize};

/// The [`ExportOptions`] that a report heeds. These names are stored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Recipe {
    /// A view's [key](lightcone_figures::ViewId::to_key). `None` for the diagram.
    view: Option<(String, ViewMoment)>,
    range: ExportRange,
    range_us: (u64, u64),
    steps: (u32, u32),
    is_column: bool,
    is_half_page: bool,
    runs_down: Option<bool>,
    has_sentences: bool,
    has_legend: bool,
    has_marks: bool,
}

impl Recipe {
    pub(crate) fn new(s: &Session, options: &ExportOptions, view: Option<&ViewChoice>) -> Recipe {
        // The cursor will be elsewhere by then.
        let steps = options.chosen_steps(s);
        let moment = |choice: &ViewChoice| match choice.moment {
            ViewMoment::Now if s.is_at_end() => ViewMoment::End,
            moment => moment,
        };
        Recipe {
            view: view.map(|choice| (choice.name.view.to_key(), moment(choice))),
            range: if steps.is_some() {
                ExportRange::Steps
            } else {
                options.range
            },
            range_us: options.range_us,
            steps: steps.unwrap_or(options.steps),
            is_column: options.size == Some(FigurePreset::Column),
            is_half_page: options.is_half_page,
            runs_down: options.orientation.map(|way| way == Orientation::Down),
            has_sentences: !options.omitted.sentences,
            has_legend: !options.omitted.legend,
            has_marks: options.marks,
        }
    }

    fn options(&self) -> ExportOptions {
        let way = |runs_down| {
            if runs_down {
                Orientation::Down
            } else {
                Orientation::Right
            }
        };
        let mut options = ExportOptions {
            range: self.range,
            range_us: self.range_us,
            steps: self.steps,
            size: self.is_column.then_some(FigurePreset::Column),
            is_half_page: self.is_half_page,
            orientation: self.runs_down.map(way),
            marks: self.has_marks,
            ..ExportOptions::figure()
        };
        options.omitted.sentences = !self.has_sentences;
        options.omitted.legend = !self.has_legend;
        options.for_report()
    }

    /// # Errors
    /// If the run no longer has the view, or has too many steps for it.
    pub(crate) fn draw(&self, s: &Session) -> Result<SavedPicture, String> {
        let options = self.options();
        let (scene, caption) = match &self.view {
            Some((key, moment)) => {
                let mut names = exportable_views(s, &[]).into_iter();
                let choice = ViewChoice {
                    name: names
                        .find(|name| name.view.to_key() == *key)
                        .ok_or("The run no longer has this view.")?,
                    moment: *moment,
                };
                (
                    lay_out_view(s, &options, &choice)?.0,
                    choice.caption(s, &options),
                )
            }
            None => {
                let width = FigurePreset::Page.width();
                let figure = lay_out_picture(s, &options, (width, width), None).figure;
                // A figure without its sentences has no texts at all.
                let title = Some(figure.text.title).filter(|title| !title.is_empty());
                let title = title.unwrap_or_else(|| s.title());
                (
                    figure.scene,
                    join_sentences(&[&title, &figure.text.settings]),
                )
            }
        };
        Ok(SavedPicture::new(
            caption,
            &scene,
            Shared::for_figure(&s.document.scenario()),
        ))
    }
}
