//! Stepping through a presentation with keys and clicks.

mod speaker;

pub use speaker::SpeakerCue;
pub(crate) use speaker::open_speaker_view;

use crate::command::SessionCommand;
use crate::controllers::guide::{self, user_allows_animation};
use crate::guide::{GuideCommand, PlaybackTarget, SlideTarget, StepProgress};
use crate::page::{KeyPress, Page, PageMode};
use crate::session::PresentationPlan;
use lightcone_diagram::DiagramView;
use std::cell::RefCell;
use std::rc::Rc;

/// The state of a presentation.
#[derive(Default)]
pub struct PresentationState {
    /// Whether the speaker has moved on yet. Until then, nothing plays.
    has_begun: bool,
    plan: RefCell<Option<Rc<PresentationPlan>>>,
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
        go_to_run_slide(page, SlideTarget::First);
    }
}

/// Whether a guide's step may play instead of jumping to its end.
pub(crate) fn may_animate(page: &Page) -> bool {
    user_allows_animation(page)
        && (page.mode != PageMode::Presentation || page.presentation.has_begun)
}

/// The presented run, simulated once for each scenario.
pub fn current_plan(page: &Page) -> Rc<PresentationPlan> {
    let (s, mut plan) = (page.store.read(), page.presentation.plan.borrow_mut());
    plan.take_if(|plan| !plan.is_up_to_date(&s));
    Rc::clone(plan.get_or_insert_with(|| Rc::new(PresentationPlan::from_session(&s))))
}

/// A guide has its own steps, so the scenario's are not numbered. A presentation numbers only those
/// so far.
pub(crate) fn adapt_view(page: &Page, mut view: DiagramView) -> DiagramView {
    view.fade_idle = page.mode == PageMode::Presentation;
    if page.guide.player.is_some() || page.on_start_screen {
        view.excerpt.events.clear();
    } else if view.fade_idle {
        let plan = current_plan(page);
        let steps_shown = plan.steps.count_before(page.store.read().run().position());
        if view.folded {
            view.left_out.clone_from(&plan.idle_lanes);
        }
        (view.excerpt.events, view.excerpt.numbered) =
            (plan.steps.events[..steps_shown].to_vec(), true);
    }
    view
}

pub fn command_for_key(page: &Page, press: &KeyPress) -> Option<GuideCommand> {
    let key = press.key.as_str();
    // A key that is held down would rush past questions.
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

fn go_to_run_slide(page: &mut Page, slide: SlideTarget) {
    let plan = current_plan(page);
    let animates = user_allows_animation(page);
    page.store.change(|s| {
        s.playback.pause();
        s.selection.set_selected([None, None]);
        match slide {
            SlideTarget::Next => {
                let Some(id) = plan.next_stop(s) else { return };
                s.playback.ignore_stops();
                page.guide.animation_goal =
                    PlaybackTarget::after_event(&plan.run, id).play_or_jump(s, animates);
            }
            SlideTarget::Previous | SlideTarget::First => {
                let previous = plan
                    .previous_stop(s)
                    .filter(|_| slide == SlideTarget::Previous);
                // After a rehearsal, the diagram would otherwise give away the outcome.
                s.restart_unsimulated();
                match previous {
                    Some(id) => PlaybackTarget::after_event(&plan.run, id).jump(s),
                    None => s.pause_at(0.0),
                }
            }
            SlideTarget::Last => match plan.last_stop() {
                Some(last) => PlaybackTarget::after_event(&plan.run, last).jump(s),
                None => {
                    s.handle(SessionCommand::SeekEdge { end: true });
                }
            },
        }
    });
    page.platform.show_first_text_page();
}
