//! What the stage shows, and how large.

use super::talk::{announcement, has_ended, stops};
use crate::features::export::describe_selection;
use crate::page::Page;
use crate::page::screen::ViewId;
use crate::session::{Session, TrafficHalt};
use lightcone_trace::frame::Panel;

/// The stage is magnified from this area, which is that of 1280 × 720 pixels at 1.5 times. The
/// smallest text of a diagram then has 18 pixels.
const AREA_PX: f64 = 1280.0 * 720.0 / (1.5 * 1.5);
/// That smallest text, before magnification.
const FONT_MIN_PX: f64 = 12.0;
/// The height of the title and the buttons, and of a view with a few rows, before magnification.
const BARS_HEIGHT_PX: f64 = 64.0;
const VIEW_HEIGHT_PX: f64 = 170.0;

const TALK_HINT: &str = "Space: next step. ←: back. ?: all keys. Esc: exit.";
const LIVE_HINT: &str = "Space: pause or go on. ?: all keys. Esc: exit.";

/// The factor by which the stage's diagram and views are larger than the page's.
pub fn magnification(page: &Page) -> f64 {
    let area = page.platform.window_width() * page.platform.window_height();
    (area / AREA_PX).sqrt().max(1.0)
}

/// As the main picture, the System view is not magnified, since it chooses its own type. That must
/// be no smaller than the diagram's.
pub fn card_font_min_px(page: &Page) -> f32 {
    // Beside a guide's text, cards of that size would have room for their names alone.
    if page.is_presenting() && page.guide.player.is_none() && page.enlarged_view().is_some() {
        (FONT_MIN_PX * magnification(page)).floor() as f32
    } else {
        0.0
    }
}

/// Whether the stage shows a view as a state machine, which fills its room by itself.
pub fn is_state_machine(page: &Page, view: &ViewId) -> bool {
    let s = page.store.read();
    let panel = view.panel(s.document.panels());
    page.is_presenting()
        && matches!(
            panel,
            Some(Panel::Graph {
                machine: Some(_),
                ..
            })
        )
}

pub(crate) fn views_below_diagram(page: &Page) -> Vec<ViewId> {
    // Two runs need the whole stage for their diagrams, or else for one view.
    if page.store.read().document.comparison().is_some() {
        return Vec::new();
    }
    let height_px = page.platform.window_height() / magnification(page);
    let needed_px = f64::from(page.diagram_height_min_px()) + BARS_HEIGHT_PX + VIEW_HEIGHT_PX;
    let s = page.store.read();
    page.screen.presented_views(&s, needed_px <= height_px)
}

/// The words below the picture.
#[derive(Default, PartialEq)]
pub struct Caption {
    /// The number of the step that it tells.
    pub number: Option<usize>,
    pub text: String,
    /// In smaller type.
    pub remark: String,
}

impl Caption {
    pub fn current(page: &Page) -> Caption {
        let s = page.store.read();
        let text = describe_selection(&s)
            .or_else(|| announcement(page))
            .or_else(|| ends_commentary(&s).then(|| stops(page).closing.clone()));
        if let Some(text) = text {
            return Caption {
                text,
                ..Caption::default()
            };
        }
        if let Some(comment) = s.player.comment(&s.document) {
            return Caption {
                number: None,
                text: s.run().scenario().replacements().apply(&comment.text),
                remark: s
                    .player
                    .traffic_halt(&s.document)
                    .map_or("", TrafficHalt::sentence)
                    .into(),
            };
        }
        let Some(index) = s.view.story.current_step(s.run()) else {
            let hint = if s.player.has_been_live() {
                LIVE_HINT
            } else {
                TALK_HINT
            };
            return Caption {
                number: None,
                text: s.run().scenario().replacements().apply(&s.subtitle()),
                remark: [s.view.story.problems(), &[hint.into()]].concat().join(" "),
            };
        };

        let mut caption = Caption {
            number: s.step_number(index),
            text: s.view.story.steps()[index].event.step.says.clone(),
            remark: String::new(),
        };
        if has_ended(&s)
            && let Some(last) = stops(page).slides.last()
        {
            caption.remark.clone_from(&last.remark);
            // An author's last sentence may no longer be true.
            if last.event.is_none() {
                caption.number = None;
                caption.text.clone_from(&last.says);
            }
        }
        caption
    }
}

/// Whether a detour rests at its end, where its last sentence is no longer news.
fn ends_commentary(s: &Session) -> bool {
    let comment = s.player.comment(&s.document);
    let told_us = comment.map(|comment| s.run().trace().record(comment.record).at_us);
    has_ended(s)
        && s.player.commentary_from_us(&s.document).is_some()
        && told_us < Some(s.player.playback.now_us())
}
