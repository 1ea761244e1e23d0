//! The speaker's notes and next step.

use super::talk::next_caption;
use crate::features::guide::{self, GuidePlayer};
use crate::page::Page;
use crate::page::platform::Region;

/// What the speaker sees, as plain text.
pub struct SpeakerCue {
    pub notes: String,
    /// What the next key press shows; `None` at the end.
    pub next: Option<String>,
}

impl SpeakerCue {
    pub fn current(page: &Page) -> SpeakerCue {
        let cue = guide::with_player(page, |player, _| SpeakerCue::from_guide(player));
        cue.unwrap_or_else(|| SpeakerCue::from_run(page))
    }

    fn from_guide(player: &GuidePlayer) -> SpeakerCue {
        // The next key press reveals the step's answer or solution before it moves on.
        let next = if player.has_unrevealed_solution() {
            match &player.correct_answer {
                Some(answer) => Some(format!("The answer: {}", answer.text())),
                None => Some("The solution of the task".into()),
            }
        } else {
            let next_step = player.guide.steps.get(player.current_step + 1);
            next_step.map(|step| step.title.clone())
        };
        SpeakerCue {
            notes: player.step().notes.clone(),
            next,
        }
    }

    fn from_run(page: &Page) -> SpeakerCue {
        let s = page.store.read();
        let steps = s.view.story.steps();
        let current = s.view.story.current_step(s.run());
        let notes = current.map(|index| {
            let event = &steps[index].event;
            // If the step has no notes, show the lab's explanation of its event instead.
            if event.step.notes.is_empty()
                && let Some((explanation, _reference)) = s.run().rule_for_event(event.id)
            {
                explanation
            } else {
                event.step.notes.clone()
            }
        });
        let prepared = steps
            .get(current.map_or(0, |index| index + 1))
            .filter(|_| s.player.commentary_from_us(&s.document).is_none());
        let next = match prepared {
            _ if s.player.has_been_live() => Some(next_in_live_run(page)),
            Some(step) => Some(step.event.step.says.clone()),
            None => next_caption(page),
        };
        SpeakerCue {
            notes: notes.unwrap_or_default(),
            next,
        }
    }
}

/// Space pauses and resumes a live run, but first tells what an action in the pause leads to.
fn next_in_live_run(page: &Page) -> String {
    if page.store.read().player.playback.is_playing() {
        return "The run pauses.".into();
    }
    let has_news = page.presentation.has_untold_action;
    let caption = has_news.then(|| next_caption(page)).flatten();
    caption.unwrap_or_else(|| "The run continues.".into())
}

pub(crate) fn open_speaker_view(page: &mut Page) {
    if !page.platform.open_speaker_view() {
        page.notices.error(
            "The browser blocked the speaker view. Allow pop-ups for this page and try again."
                .into(),
        );
    }
    // Take the focus off the button, or the next Space would press it again.
    page.platform.focus(Region::PresentationText);
}
