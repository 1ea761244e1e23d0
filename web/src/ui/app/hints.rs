//! Hints for a first visit: change a message, crash a process, go back in time. A followed hint never returns.

use super::App;
use super::mode::Mode;
use crate::model::command::Command;
use crate::platform;
use lightcone_core::views::diagram::scene::Scene;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

const GO_BACK: &str = "Drag the time slider to the left and try something else. The original run is kept.";

const HINTS: [Hint; 3] = [
    Hint {
        class: "at-message",
        title: "Message in transit.",
        mouse: "Drag its arrowhead to change when it arrives, or click it for options.",
        touch: "Drag its arrowhead to change when it arrives, or tap it for options.",
    },
    Hint {
        class: "at-lane",
        title: "Break something.",
        mouse: "Click a process's name, then select “crash” from its menu.",
        touch: "Tap a process's name, then select “crash” from its menu.",
    },
    Hint { class: "at-time", title: "Go back in time.", mouse: GO_BACK, touch: GO_BACK },
];
/// Bit mask of all hints.
const ALL: u8 = (1 << HINTS.len()) - 1;

/// Distance between a hint and its message, in pixels.
const APART: f32 = 30.0;

struct Hint {
    class: &'static str,
    title: &'static str,
    mouse: &'static str,
    touch: &'static str,
}

pub(super) struct Hints {
    followed: u8,
    /// The user has opened another scenario, and needs no hints on this visit.
    rests: bool,
    place: NodeRef,
}

impl Hints {
    pub(super) fn new() -> Hints {
        Hints { followed: platform::hints_followed(), rests: false, place: NodeRef::default() }
    }

    fn next(&self) -> Option<usize> {
        (0..HINTS.len()).find(|i| self.followed & (1 << i) == 0)
    }

    fn follow(&mut self, hints: u8) {
        if self.followed | hints != self.followed {
            self.followed |= hints;
            platform::keep_hints(self.followed);
        }
    }
}

impl App {
    /// Marks the hints that a command follows.
    pub(super) fn note_hint(&mut self, command: &Command) {
        let back = |us: f64| us < self.store.read().view_us();
        let follows = match command {
            Command::Act(act) if act.kind() == "message" => 1,
            Command::Act(act) if act.kind() == "crash" => 2,
            Command::Back(..) => 1 | 4,
            Command::Seek(us) | Command::Visit(us) if back(*us) => 4,
            Command::Step { forward: false } | Command::Edge { end: false } | Command::Moment { forward: false } => 4,
            Command::Skip(share) if *share < 0.0 => 4,
            Command::NoHints => ALL,
            Command::Builtin(..) | Command::RunDialog(_) | Command::Draw(_) => {
                self.hints.rests = true;
                return;
            }
            _ => return,
        };
        self.hints.follow(follows);
    }

    fn hint(&self) -> Option<&'static Hint> {
        let wanted = self.mode == Mode::Usual && self.guidance.player.is_none() && !self.hints.rests;
        self.hints.next().filter(|_| wanted).map(|i| &HINTS[i])
    }

    pub(super) fn hint_view(&self, on: &Callback<Command>) -> Html {
        let Some(hint) = self.hint() else { return html! {} };
        html! {
            <div ref={self.hints.place.clone()} class={classes!("hint", hint.class)} role="note" hidden={hint.class != "at-time"}>
                <p>
                    <b>{ hint.title }</b>{ " " }<span class="for-mouse">{ hint.mouse }</span><span class="for-touch">{ hint.touch }</span>
                </p>
                <button class="plain" aria-label="Hide hints" onclick={on.reform(|_| Command::NoHints)}>{ "×" }</button>
            </div>
        }
    }

    /// Positions the hint over a freshly painted scene.
    pub(super) fn place_hint(&self, scene: &Scene, zoom: f64) {
        let Some(element) = self.hints.place.cast::<HtmlElement>() else { return };
        let high = element.offset_height() as f32 / zoom as f32;
        let at = match self.hint().map(|hint| hint.class) {
            // On the sender's side of the message, if there is room.
            Some("at-message") => scene.arrows.iter().find(|a| a.in_flight && !a.link).map(|a| {
                let above = a.from.1.min(a.to.1) - high - APART;
                let below = a.from.1.max(a.to.1) + APART;
                (a.to.0, if above > 0.0 && (a.to.1 > a.from.1 || below + high > scene.height) { above } else { below })
            }),
            // Between its lane and the next one.
            Some("at-lane") => {
                scene.names.get(1).map(|name| (name.rect.x + name.rect.w, name.rect.y + name.rect.h - high / 2.0))
            }
            _ => return,
        };
        element.set_hidden(at.is_none());
        let Some((x, y)) = at else { return };
        let stage = self.canvases.diagram.cast::<HtmlElement>().and_then(|canvas| canvas.parent_element());
        let top = stage.and_then(|stage| stage.dyn_into::<HtmlElement>().ok()).map_or(0, |stage| stage.offset_top());
        let room = (f64::from(scene.width) * zoom) as i32 - element.offset_width() - 12;
        let (x, y) = ((f64::from(x) * zoom) as i32 + 18, (f64::from(y) * zoom) as i32 + top);
        let _ = element.set_attribute("style", &format!("transform:translate({}px,{y}px)", x.min(room).max(8)));
    }
}
