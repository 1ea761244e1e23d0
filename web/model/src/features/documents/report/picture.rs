//! A picture in a report. It is stored as its shapes, so it stays exactly as it was added.

use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{PageBreaks, Scene, SceneItem, Shape};
use lightcone_scenario::Shared;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedPicture {
    /// The caption that it comes with.
    pub(super) heading: String,
    /// Only a released version has stored several.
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
    #[serde(default)]
    breaks: PageBreaks,
}

impl SavedPicture {
    pub(crate) fn new(caption: String, scene: &Scene, scenario: Option<Shared>) -> SavedPicture {
        let items = scene.with_clip_applied().items.into_iter();
        let page = SavedPage {
            size: (scene.width, scene.height),
            millimetres: scene.millimetres,
            shapes: Vec::from_iter(items.map(|item| (item.shape, item.ink, item.alpha))),
            breaks: scene.breaks.clone(),
        };
        SavedPicture {
            heading: caption,
            pages: vec![page],
            scenario,
        }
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
            breaks: page.breaks.clone(),
            ..Scene::default()
        }))
    }
}
