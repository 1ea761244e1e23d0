//! The available guides and their player.

mod player;
mod results;
mod source;
#[cfg(test)]
mod walk;

pub(crate) use player::{Goal, Player, PlayerRef, Progress, Verdict};
pub(crate) use results::{Outcome, Results};
pub(crate) use source::{Source, same_origin};

pub(crate) use crate::model::command::guide::{GuideCommand, Slide};
use lightcone_core::labs::LABS;
use lightcone_core::tables::LabSpec;

/// The guide that leads through all labs.
pub(crate) const TOUR: &str = "tour";

/// Looks up a guide's name: a lab id or [`TOUR`].
pub(crate) fn named(name: &str) -> Option<&'static str> {
    names().find(|known| *known == name)
}

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    env!("LIGHTCONE_GUIDES").split(',')
}

/// The lab to study after a guide; `None` after the last lab.
pub(crate) fn next_lab(player: &Player) -> Option<&'static LabSpec> {
    let own = player.lab_of(player.at).filter(|_| player.source != Source::Builtin(TOUR));
    let next = LABS.iter().position(|lab| Some(*lab) == own).map_or(0, |place| place + 1);
    LABS[next..].iter().map(|lab| lab.spec()).find(|spec| named(spec.id).is_some())
}
