//! Playback, live runs and the talk.

pub(super) mod cursor;
pub(super) mod live;
pub(super) mod live_speed;
pub(super) mod moments;
pub(super) mod playback;
pub(super) mod talk;
pub(super) mod traffic;
