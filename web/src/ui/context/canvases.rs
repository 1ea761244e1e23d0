//! The canvases, their sizes and the scenes last painted on them.

use crate::platform::{self, ResizeWatcher, Surface};
use crate::ui::cluster::MessageAnimation;
use crate::ui::diagram::{Footer, SceneRef};
use lightcone_core::diagram::Orientation;
use lightcone_core::diagram::scene::Scene;
use lightcone_core::diagram::theme::Theme;
use lightcone_core::trace::RecordId;
use std::cell::RefCell;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::prelude::*;

/// What determines the diagram's size.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) struct DiagramSizeKey {
    pub is_comparing: bool,
    pub diagram_only: bool,
    pub is_log_open: bool,
    pub presentation_height: i32,
}

pub(crate) struct Canvases {
    pub diagram: NodeRef,
    pub scene: SceneRef,
    /// The second diagram of a comparison.
    pub compared: NodeRef,
    pub compared_scene: SceneRef,
    pub cluster_animation: MessageAnimation,
    footer: RefCell<Footer>,
    /// The canvas that shows `scene`, with its theme and scale.
    painted_on: RefCell<Option<(CanvasRenderingContext2d, Theme, f64)>>,
    resize_observer: ResizeWatcher,
    size_key: DiagramSizeKey,
    /// Overlays must be rendered again after the next paint.
    resized: bool,
}

/// The surface of a canvas, if it is visible.
pub(crate) fn drawing_context(canvas: &NodeRef) -> Option<Surface> {
    platform::fit_canvas(&canvas.cast()?).filter(|surface| surface.width >= 2.0 && surface.height >= 2.0)
}

impl Canvases {
    pub(crate) fn new(on_resize: Callback<()>) -> Canvases {
        Canvases {
            diagram: NodeRef::default(),
            scene: SceneRef::default(),
            compared: NodeRef::default(),
            compared_scene: SceneRef::default(),
            cluster_animation: MessageAnimation::default(),
            footer: RefCell::default(),
            painted_on: RefCell::default(),
            resize_observer: ResizeWatcher::new(move || on_resize.emit(())),
            size_key: DiagramSizeKey::default(),
            resized: false,
        }
    }

    pub(crate) fn scenes(&self) -> [SceneRef; 2] {
        [self.scene.clone(), self.compared_scene.clone()]
    }

    /// Called after each render. Returns whether the arrangement changed.
    pub(crate) fn after_render(&mut self, size_key: DiagramSizeKey) -> bool {
        self.resize_observer.observe(self.diagram.cast());
        let changed = std::mem::replace(&mut self.size_key, size_key) != size_key;
        self.resized |= changed;
        changed
    }

    pub(crate) fn take_resized(&mut self) -> bool {
        std::mem::take(&mut self.resized)
    }

    /// The diagram's size along the time axis in pixels, or the window's width while the diagram has no size.
    pub(crate) fn diagram_length(&self, orientation: Orientation) -> f64 {
        let length = self.diagram.cast::<HtmlCanvasElement>().map(|canvas| match orientation {
            Orientation::Right => f64::from(canvas.client_width()),
            Orientation::Down => f64::from(canvas.client_height()),
        });
        length.filter(|&length| length > 2.0).unwrap_or_else(platform::window_width)
    }

    /// The diagram's size in pixels, or a default if it is not mounted.
    pub(crate) fn diagram_size(&self) -> (f32, f32) {
        let canvas = self.diagram.cast::<HtmlCanvasElement>();
        canvas.map_or((1200.0, 400.0), |c| (c.client_width().max(320) as f32, c.client_height().max(160) as f32))
    }

    /// A function that finds a visible event's position in the browser window.
    pub(crate) fn event_locator(&self) -> impl Fn(RecordId) -> Option<(f64, f64)> + use<> {
        let (scene, canvas) = (self.scene.clone(), self.diagram.clone());
        move |id| {
            let scene = scene.painted.borrow();
            let at = scene.position_of(id)?;
            let rect = canvas.cast::<HtmlCanvasElement>()?.get_bounding_client_rect();
            let inside = scene.clip.is_some_and(|clip| clip.contains(at));
            inside.then(|| (rect.left() + f64::from(at.0), rect.top() + f64::from(at.1)))
        }
    }

    /// Makes the next frame paint the whole diagram, for a change that its scene does not show, such as a new font.
    pub(crate) fn invalidate_diagram(&self) {
        self.painted_on.take();
    }

    /// Paints what has changed, and keeps the scene for hit testing. Returns whether the lanes moved or the legend changed.
    pub(crate) fn paint_diagram(
        &self,
        context: &CanvasRenderingContext2d,
        scene: Scene,
        theme: Theme,
        scale: f64,
    ) -> bool {
        let target = Some((context.clone(), theme, scale));
        if self.painted_on.replace(target.clone()) != target {
            platform::paint(context, &scene, theme, scale);
        } else if let Some(area) = scene.damage_since(&self.scene.painted.borrow()) {
            platform::paint_area(context, &scene, area, theme, scale);
        }
        let footer = Footer { symbols: scene.legend.clone(), note: scene.note.clone() };
        let legend_changed = self.footer.replace(footer.clone()) != footer;
        let mut current = self.scene.painted.borrow_mut();
        let moved = (&current.lanes, current.plot) != (&scene.lanes, scene.plot);
        *current = scene;
        moved || legend_changed
    }

    /// The legend and the note of the scene that was painted last.
    pub(crate) fn footer(&self) -> Footer {
        self.footer.borrow().clone()
    }
}
