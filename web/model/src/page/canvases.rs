//! The sizes of the canvases, and the scenes last painted on them.

use super::platform::{CanvasId, Platform};
use crate::features::diagram::canvas_state::SceneRef;
use crate::features::imported::ImportedKind;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::footer::Footer;
use lightcone_diagram::scene::theme::Theme;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// A smaller canvas is hidden or not laid out yet.
const VISIBLE_SIDE_MIN_PX: f64 = 2.0;

/// What determines the diagram's size.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct DiagramSizeKey {
    pub is_comparing: bool,
    pub diagram_only: bool,
    pub imported: Option<ImportedKind>,
    pub is_presenting: bool,
    pub shows_rows: bool,
}

pub struct Canvases {
    platform: Rc<dyn Platform>,
    pub scene: SceneRef,
    /// The second diagram of a comparison.
    pub compared_scene: SceneRef,
    footer: RefCell<Footer>,
    /// Unlike the scene, these outlast an action, so that the buttons at the lanes do not flicker.
    lane_positions: RefCell<Vec<f32>>,
    needs_full_paint: Cell<bool>,
    size_key: DiagramSizeKey,
    /// Overlays must be rendered again after the next paint.
    resized: bool,
}

impl Canvases {
    pub(super) fn new(platform: Rc<dyn Platform>) -> Canvases {
        Canvases {
            platform,
            scene: SceneRef::default(),
            compared_scene: SceneRef::default(),
            footer: RefCell::default(),
            lane_positions: RefCell::default(),
            needs_full_paint: Cell::new(true),
            size_key: DiagramSizeKey::default(),
            resized: false,
        }
    }

    pub fn scenes(&self) -> [SceneRef; 2] {
        [self.scene.clone(), self.compared_scene.clone()]
    }

    /// Returns whether the arrangement changed.
    pub(super) fn after_render(&mut self, size_key: DiagramSizeKey) -> bool {
        let changed = std::mem::replace(&mut self.size_key, size_key) != size_key;
        self.resized |= changed;
        changed
    }

    pub(super) fn take_resized(&mut self) -> bool {
        std::mem::take(&mut self.resized)
    }

    pub(crate) fn visible_size(&self, canvas: CanvasId) -> Option<(f64, f64)> {
        self.platform
            .canvas_size(canvas)
            .filter(|(width, height)| width.min(*height) >= VISIBLE_SIDE_MIN_PX)
    }

    /// Whether the latest render has arranged the screen for rows.
    pub(super) fn is_arranged_for_rows(&self) -> bool {
        self.size_key.shows_rows
    }

    /// The width of the diagram in pixels, or the window's while the diagram has no size.
    pub(super) fn diagram_length(&self) -> f64 {
        let size = self.platform.canvas_size(CanvasId::Diagram);
        size.map(|(width, _)| width)
            .filter(|&length| length > VISIBLE_SIDE_MIN_PX)
            .unwrap_or_else(|| self.platform.window_width())
    }

    /// The diagram's size in pixels, or a default if it is not mounted.
    pub fn diagram_size(&self) -> (f32, f32) {
        let (width, height) = self
            .platform
            .canvas_size(CanvasId::Diagram)
            .unwrap_or((1200.0, 400.0));
        (width.max(320.0) as f32, height.max(160.0) as f32)
    }

    /// Makes the next frame paint the whole diagram, for a change that its scene does not show,
    /// such as a new font.
    pub(crate) fn invalidate_diagram(&self) {
        self.needs_full_paint.set(true);
    }

    /// Paints a whole scene, and keeps it for hit testing.
    pub(crate) fn paint(&self, canvas: CanvasId, scene: Scene, theme: Theme) {
        self.platform.paint(canvas, &scene, None, theme);
        let scene_ref = match canvas {
            CanvasId::Diagram => &self.scene,
            CanvasId::Compared => &self.compared_scene,
            // Its geometry does the hit testing.
            CanvasId::History => return,
        };
        scene_ref.painted.replace(scene);
    }

    /// Paints what has changed, and keeps the scene for hit testing. Returns whether the lanes
    /// moved or the legend changed.
    pub(crate) fn paint_diagram(&self, scene: Scene, theme: Theme) -> bool {
        let mut current = self.scene.painted.borrow_mut();
        let previous = (!self.needs_full_paint.take()).then_some(&*current);
        self.platform
            .paint(CanvasId::Diagram, &scene, previous, theme);
        let legend_changed = self.footer.replace(scene.footer.clone()) != scene.footer;
        let moved = (&current.lanes, current.plot) != (&scene.lanes, scene.plot);
        self.lane_positions.borrow_mut().clone_from(&scene.lanes);
        *current = scene;
        moved || legend_changed
    }

    /// Where the lane of each process was painted last.
    pub fn lane_positions(&self) -> Vec<f32> {
        self.lane_positions.borrow().clone()
    }

    /// The footer of the scene that was painted last.
    pub fn footer(&self) -> Footer {
        self.footer.borrow().clone()
    }
}
