//! The speaker's notes and next step.

use super::current_plan;
use crate::controllers::guide;
use crate::guide::GuidePlayer;
use crate::page::Page;
use crate::platform::Region;
use crate::session::{PresentationPlan, Session};

/// What only the speaker sees, as plain text.
pub struct SpeakerCue {
    pub notes: String,
    /// What the next key press shows; `None` at the end.
    pub next: Option<String>,
}

impl SpeakerCue {
    pub fn current(page: &Page) -> SpeakerCue {
        let cue = guide::with_player(page, |player, _| SpeakerCue::from_guide(player));
        cue.unwrap_or_else(|| SpeakerCue::from_run(&current_plan(page), &page.store.read()))
    }

    fn from_guide(player: &GuidePlayer) -> SpeakerCue {
        let next = match &player.correct_answer {
            _ if !player.has_unrevealed_solution() => player
                .guide
                .steps
                .get(player.current_step + 1)
                .map(|step| step.title.clone()),
            Some(answer) => Some(format!("The answer: {}", answer.text())),
            None => Some("The solution of the task".into()),
        };
        SpeakerCue {
            notes: player.step().notes.clone(),
            next,
        }
    }

    fn from_run(plan: &PresentationPlan, s: &Session) -> SpeakerCue {
        let (done, upcoming) = plan
            .steps
            .events
            .split_at(plan.steps.count_before(s.run().position()));
        // Without notes of their own, speakers get the lab's explanation of the event.
        let explanation = || {
            plan.run
                .rule_for_event(plan.current_stop(s)?)
                .map(|(text, _)| text)
        };
        let notes = done
            .last()
            .map(|event| event.step.notes.clone())
            .filter(|notes| !notes.is_empty());
        let next = upcoming.first().map(|event| event.step.says.clone());
        SpeakerCue {
            notes: notes.or_else(explanation).unwrap_or_default(),
            next,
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
    // Otherwise the next Space would press the button again.
    page.platform.focus(Region::PresentationText);
}
