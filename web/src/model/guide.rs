//! The available guides and their player.

mod player;
#[cfg(test)]
mod walk;

pub(crate) use player::{Goal, Player, PlayerRef, Progress, Verdict};

pub(crate) use crate::model::command::guide::{GuideCommand, Slide};

/// The guide that leads through all labs.
pub(crate) const TOUR: &str = "tour";

/// Looks up a guide's name: a lab id or [`TOUR`].
pub(crate) fn named(name: &str) -> Option<&'static str> {
    names().find(|known| *known == name)
}

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    env!("LIGHTCONE_GUIDES").split(',')
}
