//! What the canvas and those around it share: the scene that was painted last, and what the pointer does on it.

use crate::model::command::Command;
use lightcone_core::views::diagram::scene::{Point, Scene};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::WheelEvent;
use yew::Callback;

/// A line by which a wheel turns, in pixels.
const LINE_PX: f64 = 20.0;

/// The scene that was painted last, and the pointer on it; every one is as good as another for a component.
#[derive(Clone, Default)]
pub(crate) struct SceneRef(pub Rc<RefCell<Scene>>, Rc<Pointer>);

#[derive(Default)]
struct Pointer {
    at: Cell<Option<Point>>,
    /// Who is told when that is let go which follows the pointer; none while nothing does.
    on_drag_end: RefCell<Option<Callback<()>>>,
}

impl SceneRef {
    /// Nothing is anywhere, until it is painted again; and what is pulled led from something that may be there no more.
    pub(crate) fn forget(&self) {
        self.0.take();
        self.let_go();
    }

    /// Where the pointer is, while it is on the diagram.
    pub(crate) fn pointer(&self) -> Option<Point> {
        self.1.at.get()
    }

    /// The pointer is there, or on the diagram no more.
    pub(super) fn point(&self, at: Option<Point>) {
        self.1.at.set(at);
    }

    /// Something follows the pointer from now on. False where it did already.
    pub(super) fn pull(&self, let_go: Callback<()>) -> bool {
        self.1.on_drag_end.replace(Some(let_go)).is_none()
    }

    /// Nothing follows it any more.
    pub(super) fn pulled(&self) {
        self.1.on_drag_end.take();
    }

    /// Lets go of what follows the pointer, as if it had never been taken. False when nothing does.
    pub(crate) fn let_go(&self) -> bool {
        let told = self.1.on_drag_end.take();
        told.as_ref().inspect(|told| told.emit(())).is_some()
    }

    /// What a turn of the wheel at a point asks for: to move along the time, or to come closer to what is there.
    pub(crate) fn wheeled(&self, e: &WheelEvent, at: Point) -> Command {
        let scene = self.0.borrow();
        let (left, width) = scene.stretch();
        let unit = if e.delta_mode() == WheelEvent::DOM_DELTA_LINE { LINE_PX } else { 1.0 };
        let (dx, dy) = (e.delta_x() * unit, e.delta_y() * unit);
        if e.shift_key() || dx.abs() > dy.abs() {
            let by = if dx == 0.0 { dy } else { dx };
            return Command::Pan(by / f64::from(width));
        }
        let place = f64::from((scene.along(at).0 - left) / width).clamp(0.0, 1.0);
        Command::Zoom(1.0 + (dy * 0.0016).clamp(-0.33, 0.5), place)
    }

    /// What it asks for that a pointer takes the picture along from a point to another.
    pub(crate) fn dragged(&self, before: Point, at: Point) -> Command {
        let scene = self.0.borrow();
        let along = |p: Point| scene.along(p).0;
        Command::Pan(f64::from((along(before) - along(at)) / scene.stretch().1))
    }
}

impl PartialEq for SceneRef {
    // By hand, because what matters is that it is the same cell.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}
