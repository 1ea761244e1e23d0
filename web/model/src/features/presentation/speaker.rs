//! The speaker's notes and next step.

use crate::features::guide::{self, GuidePlayer};
use crate::page::Page;
use crate::page::platform::Region;
use crate::session::Session;

/// What the speaker sees, as plain text.
pub struct SpeakerCue {
    pub notes: String,
    /// What the next key press shows; `None` at the end.
    pub next: Option<String>,
}

impl SpeakerCue {
    pub fn current(page: &Page) -> SpeakerCue {
        let cue = guide::with_player(page, |player, _| SpeakerCue::from_guide(player));
        cue.unwrap_or_else(|| SpeakerCue::from_run(&page.store.read()))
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

    fn from_run(s: &Session) -> SpeakerCue {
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
        let next = steps.get(current.map_or(0, |index| index + 1));
        SpeakerCue {
            notes: notes.unwrap_or_default(),
            next: next.map(|step| step.event.step.says.clone()),
        }
    }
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
