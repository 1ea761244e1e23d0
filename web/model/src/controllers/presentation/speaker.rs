//! The speaker's notes and next step.

use super::Slides;
use crate::controllers::guide;
use crate::guide::GuidePlayer;
use crate::page::Page;
use crate::platform::Region;

/// What the speaker sees, as plain text.
pub struct SpeakerCue {
    /// The words on a run's slide. A guide has its own panel.
    pub says: String,
    pub notes: String,
    /// What the next key press shows; `None` at the end.
    pub next: Option<String>,
}

impl SpeakerCue {
    pub fn current(page: &Page) -> SpeakerCue {
        let cue = guide::with_player(page, |player, _| SpeakerCue::from_guide(player));
        cue.unwrap_or_else(|| SpeakerCue::from_run(&Slides::current(page)))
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
            says: String::new(),
            notes: player.step().notes.clone(),
            next,
        }
    }

    fn from_run(slides: &Slides) -> SpeakerCue {
        let Slides {
            run, deck, number, ..
        } = slides;
        let stop = &deck.stops[*number];
        // If the slide has no notes, show the lab's explanation of its event instead.
        let notes = if stop.notes.is_empty()
            && let Some(event) = stop.event
            && let Some((explanation, _reference)) = run.rule_for_event(event)
        {
            explanation
        } else {
            stop.notes.clone()
        };
        SpeakerCue {
            says: format!("{} {}", stop.says, stop.remark).trim().into(),
            notes,
            next: deck.stops.get(number + 1).map(|next| next.says.clone()),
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
