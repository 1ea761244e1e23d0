//! How time passes: playback, live runs and the talk.

mod commentary;
pub(super) mod cursor;
pub(super) mod live;
pub(super) mod live_speed;
pub(super) mod playback;
mod talk;
pub(super) mod traffic;

use commentary::Commentary;
use live::LiveState;
use playback::Playback;
use talk::Talk;

pub struct Player {
    pub playback: Playback,
    live: LiveState,
    /// `None` unless an audience sees the run.
    talk: Option<Talk>,
    commentary: Commentary,
    /// A guide's text is about single messages, and about the scenario under its own title.
    has_guide: bool,
}

impl Player {
    pub(super) fn new(until_us: u64) -> Player {
        Player {
            playback: Playback::new(until_us as f64),
            live: LiveState::default(),
            talk: None,
            commentary: Commentary::default(),
            has_guide: false,
        }
    }

    pub fn has_guide(&self) -> bool {
        self.has_guide
    }

    pub(crate) fn set_has_guide(&mut self, has_guide: bool) {
        self.has_guide = has_guide;
    }

    /// A presentation goes on with the run that replaces the presented one.
    pub(super) fn take_talk_from(&mut self, previous: &mut Player) {
        self.talk = previous.talk.take();
    }

    /// A live run goes on with its requests after a restart.
    pub(super) fn inherit_live_state(&mut self, previous: &Player) {
        self.live = previous.live.clone();
    }

    pub(super) fn forget_live_state(&mut self) {
        self.live = LiveState::default();
    }
}
