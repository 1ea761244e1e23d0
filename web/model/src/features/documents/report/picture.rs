//! A picture in a report. It is stored as its shapes, so it stays exactly as it was added.

use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Scene, SceneItem, Shape};
use lightcone_scenario::Shared;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedPicture {
    pub(super) heading: String,
    pages: Vec<SavedPage>,
    /// The scenario that a file of this picture would contain.
    pub(super) scenario: Option<Shared>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct SavedPage {
    size: (f32, f32),
    millimetres: Option<f32>,
    /// Each with its colour and opacity.
    shapes: Vec<(Shape, ColourRole, f32)>,
}

impl SavedPicture {
    pub(crate) fn new(heading: &str, pages: &[Scene], scenario: Option<Shared>) -> SavedPicture {
        let save = |page: &Scene| {
            let items = page.with_clip_applied().items.into_iter();
            SavedPage {
                size: (page.width, page.height),
                millimetres: page.millimetres,
                shapes: Vec::from_iter(items.map(|item| (item.shape, item.ink, item.alpha))),
            }
        };
        SavedPicture {
            heading: heading.into(),
            pages: Vec::from_iter(pages.iter().map(save)),
            scenario,
        }
    }

    pub(crate) fn has_scenario(&self) -> bool {
        self.scenario.is_some()
    }

    pub(super) fn scenes(&self) -> Vec<Scene> {
        let item = |(shape, ink, alpha): (Shape, ColourRole, f32)| SceneItem {
            alpha,
            ..SceneItem::new(shape, ink)
        };
        Vec::from_iter(self.pages.iter().map(|page| Scene {
            width: page.size.0,
            height: page.size.1,
            millimetres: page.millimetres,
            items: Vec::from_iter(page.shapes.iter().cloned().map(item)),
            ..Scene::default()
        }))
    }
}
