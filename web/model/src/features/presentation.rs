//! Presents the open run on a *stage*: the lab screen with one large picture and the latest
//! sentence.
//!
//! The run stays the page's, so it may be live and accepts every action. A run that is not live is
//! a *talk*, which moves from step to step. An action begins a *detour* from it.

mod speaker;
mod stage;
mod talk;

pub use speaker::SpeakerCue;
pub(crate) use speaker::open_speaker_view;
pub(crate) use stage::views_below_diagram;
pub use stage::{Caption, card_font_min_px, is_state_machine, magnification};
pub(crate) use talk::{before_command, return_to_talk};

use crate::features::guide::{
    self, GuideCommand, SlideTarget, StepProgress, user_allows_animation,
};
use crate::page::command::Command;
use crate::page::platform::Region;
use crate::page::{KeyPress, Page, PageMode};
use crate::persistence::storage::StorageArea;
use crate::session::{LiveCommand, SavedSession};
use lightcone_split::split_point;
use std::cell::RefCell;
use talk::Stops;

const TALK_STORAGE_KEY: &str = "lightcone.talk";
/// The page's shortcuts that lead to something that the stage does not have.
const DISABLED_KEYS: [&str; 5] = ["d", "w", "/", "`", ":"];

/// The state of a presentation.
#[derive(Default)]
pub struct PresentationState {
    /// Whether the speaker has moved on yet. Until then, no step of a guide plays.
    has_begun: bool,
    /// Whether the column with the sliders, requests and rules is open.
    pub shows_controls: bool,
    /// Whether the speaker has acted in a pause, and the sentences about that are still to come.
    pub(crate) has_untold_action: bool,
    stops: RefCell<Option<Stops>>,
}

/// Presents the run, or the guide's step, where it is. Only a live run plays on.
pub(crate) fn start(page: &mut Page) {
    if guide::with_player(page, |player, s| player.has_other_title(s)) == Some(true) {
        guide::leave(page);
    }
    // The last edit may still wait for its timer, and a detour is saved elsewhere.
    page.save_open_run();
    page.mode = PageMode::Presentation;
    page.presentation = PresentationState::default();
    page.notices.dismiss();
    page.guide.skip_animation(&page.store);
    page.store.change(|s| {
        if !s.player.playback.is_live() {
            s.player.playback.pause();
        }
        s.view.selection.select(None);
        s.set_presented(true);
    });
    page.platform.focus_after_render(Region::PresentationText);
}

/// Lets a reload during a detour find the way back to the talk.
pub(crate) fn keep_for_reload(page: &Page) {
    let talk = page
        .store
        .read()
        .player
        .saved_talk(&page.store.read().document);
    let json = talk.map(|talk| talk.to_json(talk.tree.work.version.get()));
    let storage = page.platform.storage();
    storage.replace(StorageArea::Session, TALK_STORAGE_KEY, json.as_deref());
}

/// Starts the presentation that the address asks for. A reload stays where the speaker was.
pub(crate) fn open_linked(page: &mut Page) {
    page.mode = PageMode::Presentation;
    let is_reload = page.platform.is_reload_or_history_navigation();
    let stored = page
        .platform
        .storage()
        .take(StorageArea::Session, TALK_STORAGE_KEY);
    page.store.change(|s| {
        if !is_reload {
            s.viewer().wait_at_start();
        }
        s.set_presented(true);
        if is_reload
            && let Some(json) = stored
            && let Ok(talk) = SavedSession::parse(s.labs(), &json)
        {
            s.resume_detour(talk);
        }
    });
}

pub(crate) fn end(page: &mut Page) {
    page.mode = PageMode::Normal;
    page.store.change(|s| s.set_presented(false));
    page.platform.remove_query_string();
}

/// Whether a guide's step may play instead of jumping to its end.
pub(crate) fn may_animate(page: &Page) -> bool {
    user_allows_animation(page)
        && (page.mode != PageMode::Presentation || page.presentation.has_begun)
}

/// The keys that mean something else on the stage than on the page.
pub(crate) fn command_for_key(page: &Page, press: &KeyPress) -> Option<Command> {
    let has_popup = page.dialogs.help_open || page.dialogs.context_menu.is_some();
    // A key that is held down would rush past questions.
    if press.control || press.alt || has_popup || press.is_repeat {
        return None;
    }
    let slide = |target| Some(GuideCommand::Slide(target).into());
    match press.key.as_str() {
        "Escape" => Some(GuideCommand::Present { enabled: false }.into()),
        "PageDown" => slide(SlideTarget::Next),
        "PageUp" => slide(SlideTarget::Previous),
        // A form field needs the remaining keys itself, except a check box that was clicked.
        _ if press.target.is_form_field && !press.target.is_clicked_check_box => None,
        "Enter" if press.target.is_keyboard_focused_button => None,
        // The button that the speaker has last used keeps the focus, so it must not get Space too.
        " " if press.target.is_keyboard_focused_button && has_choices(page) => None,
        " " if page.presentation.has_untold_action => slide(SlideTarget::Next),
        " " | "k" if is_paused_live_run(page) => Some(LiveCommand::KeepRunning.into()),
        " " | "ArrowRight" | "Enter" => slide(SlideTarget::Next),
        "ArrowLeft" => slide(SlideTarget::Previous),
        "Home" => slide(SlideTarget::First),
        "End" => slide(SlideTarget::Last),
        "s" | "S" => Some(GuideCommand::SpeakerView.into()),
        "r" if page
            .store
            .read()
            .player
            .is_on_detour(&page.store.read().document) =>
        {
            Some(GuideCommand::ReturnToTalk.into())
        }
        key if DISABLED_KEYS.contains(&key) => Some(Command::Refuse(format!(
            "The key {key} works only outside a presentation."
        ))),
        _ => None,
    }
}

/// Whether the user is choosing in a menu, or among a guide's answers.
fn has_choices(page: &Page) -> bool {
    page.platform.has_open_menu() || page.guide.player.is_some()
}

fn is_paused_live_run(page: &Page) -> bool {
    let s = page.store.read();
    s.player.has_been_live() && s.stands_still()
}

/// Whether the page's own shortcut for a key does not apply.
pub(crate) fn is_key_disabled(press: &KeyPress) -> bool {
    press.is_repeat || DISABLED_KEYS.contains(&press.key.as_str())
}

/// Moves through the guide if one is open, else through the steps of the run.
#[split_point("teaching")]
pub(crate) fn go_to_slide(page: &mut Page, slide: SlideTarget) -> Result<(), String> {
    // A prepared step jumps to its end. What is improvised pauses where it is.
    if page
        .store
        .read()
        .player
        .improvised_from_us(&page.store.read().document)
        .is_some()
    {
        page.guide.clear_animation_goal();
    }
    let was_animating = page.guide.skip_animation(&page.store);
    let was_playing = page.store.read().player.playback.is_playing();
    page.store.view(|s| s.player_mut().playback.pause());
    page.presentation.has_begun = true;
    page.notices.dismiss();

    // The first press only stops what moves. The audience also sees all of the text before anything
    // new, such as an answer.
    let was_moving = was_animating || was_playing;
    if slide == SlideTarget::Next && (was_moving || page.platform.show_next_text_page()) {
        return Ok(());
    }
    if page.guide.player.is_some() {
        return go_to_guide_slide(page, slide);
    }
    talk::go_to_stop(page, slide);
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
        SlideTarget::Next => {
            page.notices.info("This is the guide's last step.".into());
            Ok(())
        }
        SlideTarget::Previous => Ok(()),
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
