//! The export of both runs of a comparison as one figure.

use super::{ExportOptions, ExportRange, ViewChoice, ViewMoment, lay_out_picture, lay_out_view};
use crate::session::Session;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{FigurePreset, FigureRequest};
use lightcone_figures::ViewName;
use lightcone_figures::comparison::stack;

/// The figure of each run, with the run's name.
pub struct ComparisonFigure(Vec<(String, Scene)>);

impl ComparisonFigure {
    /// Lays out a view as it is now, or with `None` the diagram of all steps.
    pub fn new(
        s: &Session,
        options: &ExportOptions,
        view: Option<&ViewName>,
    ) -> Result<ComparisonFigure, String> {
        let runs = s.compared_sessions().ok_or("No runs are being compared.")?;
        let mut options = ExportOptions {
            range: ExportRange::Highlights,
            size: options.size.or(Some(FigurePreset::Page)),
            marks: false,
            ..*options
        };
        // Both runs have the same title, so their names take its place.
        options.omitted.title = true;

        let mut figures = Vec::new();
        for (name, run) in runs {
            let scene = match view {
                Some(view) => {
                    let choice = ViewChoice {
                        name: view.clone(),
                        moment: ViewMoment::Now,
                    };
                    lay_out_view(&run, &options, &choice)?.0
                }
                None => {
                    let width = FigurePreset::Page.width();
                    let picture = lay_out_picture(&run, &options, (width, width), None);
                    picture.figure.scene
                }
            };
            figures.push((name, scene));
        }
        Ok(ComparisonFigure(figures))
    }

    pub fn scene(&self) -> Scene {
        stack(&self.0)
    }

    /// One page, or one for each run if they are too tall together.
    pub(crate) fn pages(&self) -> Vec<Scene> {
        let whole = self.scene();
        let height_mm = whole.millimetres.unwrap_or(0.0) * whole.height / whole.width;
        if height_mm <= FigureRequest::PAGE_HEIGHT_MM {
            vec![whole]
        } else {
            self.0.chunks(1).map(stack).collect()
        }
    }
}
