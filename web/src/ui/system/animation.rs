//! Moves the messages and the dials.
//!
//! The view renders when the cursor passes an event, but messages move in every frame. So each
//! frame sets positions directly on the rendered elements.

use super::shown_run;
use crate::platform;
use lightcone_diagram::write::svg::format_number;
use lightcone_figures::system::Picture;
use lightcone_model::session::Session;
use lightcone_trace::RecordId;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

#[derive(Default)]
struct AnimationState {
    messages_element: NodeRef,
    dials_element: NodeRef,
    picture: RefCell<Rc<Picture>>,
    /// The cursor that the picture shows. `None` if the view is hidden, or the user prefers reduced
    /// motion.
    position: Cell<Option<RecordId>>,
    is_compared: Cell<bool>,
    on_outdated: RefCell<Callback<()>>,
}

/// The rendered picture, shared by the page and the view.
#[derive(Clone, Default)]
pub(crate) struct SystemAnimation(Rc<AnimationState>);

impl PartialEq for SystemAnimation {
    // Compares by identity.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl SystemAnimation {
    /// The parent element of the messages.
    pub(super) fn messages_element(&self) -> NodeRef {
        self.0.messages_element.clone()
    }

    /// The parent element of the dials.
    pub(super) fn dials_element(&self) -> NodeRef {
        self.0.dials_element.clone()
    }

    /// Sets what to call when the cursor has left the rendered picture behind.
    pub(super) fn set_on_outdated(&self, callback: Callback<()>) {
        self.0.on_outdated.replace(callback);
    }

    pub(super) fn stop(&self) {
        self.0.position.set(None);
    }

    fn cursor(&self, s: &Session) -> RecordId {
        let (_, frame) = shown_run(s, self.0.is_compared.get());
        frame.position
    }

    pub(super) fn set_rendered(&self, picture: &Rc<Picture>, s: &Session, is_compared: bool) {
        self.0.is_compared.set(is_compared);
        let is_static =
            picture.cards.is_empty() || platform::matches_media("(prefers-reduced-motion: reduce)");
        self.0.position.set((!is_static).then(|| self.cursor(s)));
        self.0.picture.replace(Rc::clone(picture));
        self.update_positions(s.player.playback.view_us());
    }

    pub(crate) fn on_animation_frame(&self, s: &Session) {
        match self.0.position.get() {
            None => {}
            Some(position) if position == self.cursor(s) => {
                self.update_positions(s.player.playback.view_us());
            }
            Some(_) => self.0.on_outdated.borrow().emit(()),
        }
    }

    fn update_positions(&self, now_us: f64) {
        let picture = self.0.picture.borrow();
        for (element, message) in children(&self.0.messages_element).zip(&picture.messages) {
            let (x, y) = message.centre(now_us);
            let transform = format!("translate({} {})", format_number(x), format_number(y));
            update_attribute(&element, "transform", &transform);
        }

        for (element, dial) in children(&self.0.dials_element).zip(&picture.dials) {
            // Round to quarters of a pixel, so that many frames leave the attribute as it is.
            let length = (4.0 * dial.remaining_px(now_us)).round() / 4.0;
            // One dash for the remaining time, and a gap that is longer than any dial.
            let dashes = format!("{} 9999", format_number(length));
            update_attribute(&element, "stroke-dasharray", &dashes);
        }
    }
}

fn children(parent: &NodeRef) -> impl Iterator<Item = Element> {
    let first = parent
        .cast::<Element>()
        .and_then(|parent| parent.first_element_child());
    std::iter::successors(first, Element::next_element_sibling)
}

/// Sets an attribute only if it changes. Setting the same value would make the browser compute
/// styles and paint again.
fn update_attribute(element: &Element, name: &str, value: &str) {
    if element.get_attribute(name).as_deref() != Some(value) {
        let _ = element.set_attribute(name, value);
    }
}
