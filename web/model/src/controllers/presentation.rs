//! Stepping through a presentation with keys and clicks.

mod slides;
mod speaker;

pub(crate) use slides::{lay_out_slide, zoom};
pub use speaker::SpeakerCue;
pub(crate) use speaker::open_speaker_view;

use crate::controllers::guide::{self, user_allows_animation};
use crate::guide::{GuideCommand, PlaybackTarget, SlideTarget, StepProgress};
use crate::page::{KeyPress, Page, PageMode};
use slides::Slides;
use std::cell::RefCell;

/// The state of a presentation.
#[derive(Default)]
pub struct PresentationState {
    /// Whether the speaker has moved on yet. Until then, nothing plays.
    has_begun: bool,
    slides: RefCell<Option<Slides>>,
}

/// Presents the guide's current step, or else the run from its start.
pub(crate) fn start(page: &mut Page) {
    if guide::with_player(page, |player, s| player.has_other_title(s)) == Some(true) {
        guide::leave(page);
    }
    page.mode = PageMode::Presentation;
    page.presentation = PresentationState::default();
    page.guide.skip_animation(&page.store);
    page.store.change(|s| s.playback.pause());
    if page.guide.player.is_none() {
        page.store.change(|s| s.pause_at(0.0));
    }
}

/// Whether a guide's step may play instead of jumping to its end.
pub(crate) fn may_animate(page: &Page) -> bool {
    user_allows_animation(page)
        && (page.mode != PageMode::Presentation || page.presentation.has_begun)
}

pub fn command_for_key(page: &Page, press: &KeyPress) -> Option<GuideCommand> {
    let key = press.key.as_str();
    // Ignore repeats, because a key that is held down would rush past questions.
    if page.mode != PageMode::Presentation || press.is_repeat || press.control || press.alt {
        return None;
    }
    if key == "Escape" {
        return Some(GuideCommand::Present { enabled: false });
    }
    let is_typing = press.target.is_form_field;
    match key {
        "PageDown" => Some(GuideCommand::Slide(SlideTarget::Next)),
        "PageUp" => Some(GuideCommand::Slide(SlideTarget::Previous)),
        // A form field needs the remaining keys itself.
        _ if is_typing => None,
        " " | "Enter" if press.target.is_keyboard_focused_button => None,
        " " | "ArrowRight" | "Enter" => Some(GuideCommand::Slide(SlideTarget::Next)),
        "ArrowLeft" => Some(GuideCommand::Slide(SlideTarget::Previous)),
        "s" | "S" => Some(GuideCommand::SpeakerView),
        "Home" => Some(GuideCommand::Slide(SlideTarget::First)),
        "End" => Some(GuideCommand::Slide(SlideTarget::Last)),
        _ => None,
    }
}

/// A presentation disables all other shortcuts except the theme.
pub(crate) fn is_key_disabled(page: &Page, press: &KeyPress) -> bool {
    page.mode == PageMode::Presentation && press.key != "t"
}

/// Moves through the guide if one is open, else through the events of the run.
pub(crate) fn go_to_slide(page: &mut Page, slide: SlideTarget) -> Result<(), String> {
    let was_animating = page.guide.skip_animation(&page.store);
    page.presentation.has_begun = true;
    page.notices.dismiss();

    // The audience sees the end of an animation and all of the text before anything new, such as an
    // answer.
    if slide == SlideTarget::Next && (was_animating || page.platform.show_next_text_page()) {
        return Ok(());
    }
    if page.guide.player.is_some() {
        return go_to_guide_slide(page, slide);
    }
    go_to_run_slide(page, slide);
    Ok(())
}

fn go_to_guide_slide(page: &mut Page, slide: SlideTarget) -> Result<(), String> {
    let state = guide::with_player(page, |p, _| {
        (
            p.current_step,
            p.guide.steps.len() - 1,
            p.has_unrevealed_solution(),
            p.is_solved(),
        )
    });
    let Some((current, last, awaits_answer, is_solved)) = state else {
        return Ok(());
    };
    let forget_from = |step: usize| {
        guide::with_player(page, |p, _| {
            p.progress[step..].fill(StepProgress::default())
        })
    };
    match slide {
        SlideTarget::Next if awaits_answer => guide::show_solution(page),
        SlideTarget::Next if current < last => guide::enter_step(page, current + 1),
        SlideTarget::Previous if is_solved => {
            forget_from(current);
            return_to_step(page, current)
        }
        SlideTarget::Previous if current > 0 => return_to_step(page, current - 1),
        SlideTarget::First => {
            forget_from(0);
            return_to_step(page, 0)
        }
        SlideTarget::Last => guide::enter_step(page, last),
        SlideTarget::Next | SlideTarget::Previous => Ok(()),
    }
}

/// Shows a step as it was left, without playing it again.
fn return_to_step(page: &mut Page, step: usize) -> Result<(), String> {
    guide::enter_step(page, step)?;
    page.guide.skip_animation(&page.store);
    guide::with_player_and_session_mut(page, |p, s| {
        if p.is_solved() {
            p.show_solution(s, false)
        } else {
            Ok(None)
        }
    })
    .transpose()?;
    Ok(())
}

fn go_to_run_slide(page: &mut Page, target: SlideTarget) {
    let mut slides = Slides::current(page);
    let last = slides.deck.stops.len() - 1;
    slides.number = match target {
        SlideTarget::Next => last.min(slides.number + 1),
        SlideTarget::Previous => slides.number.saturating_sub(1),
        SlideTarget::First => 0,
        SlideTarget::Last => last,
    };
    let stop = &slides.deck.stops[slides.number];
    let goal = PlaybackTarget {
        at_us: stop.end_us,
        position: (stop.end_us > 0).then_some(stop.end),
        select: [None; 2],
    };
    drop(slides);
    let animates = target == SlideTarget::Next && user_allows_animation(page);
    page.guide.animation_goal = page.store.change(|s| {
        s.playback.ignore_stops();
        goal.play_or_jump(s, animates)
    });
}
