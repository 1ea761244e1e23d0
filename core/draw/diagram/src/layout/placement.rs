//! Gives each label its place, and makes room for it. Both directions of time share this.
//!
//! | Label | Its place |
//! |---|---|
//! | A message's words | At its arrow, near the sender: above a flat arrow, and to the left of a steep one |
//! | A state or a delivery | On its lane, starting at its event |
//! | A clock, a value or a step's number | Beside its event, on the same side throughout a lane |
//!
//! A layout describes its picture as a [`Chart`]. The [`Sweep`] then takes the events in their order,
//! and moves each on in time until it, its arrows and its labels have room. Where that would take too
//! much room, a label *gives way*: it slides along its own arrow or band, or changes sides. If the events
//! cannot move, as on an axis that is to scale, [`place_among`] only lets the labels give way.
//!
//! Every drawback has a *price*, which is about the pixels of time that avoiding it is worth.
//!
//! Here x always runs along the time axis, and y across it. Only texts know the real direction, since
//! they stay upright.

mod board;
mod chart;
pub mod footprint;
mod lettering;
mod places;
mod routing;
mod sweep;

pub(crate) use board::{Place, Placement, place_among};
pub(crate) use chart::{Anchor, Arrow, Chart, Form, Label, Need, Node, Part, Subject};
pub(crate) use lettering::{StateWord, state_font};
pub(crate) use sweep::{Faults, Room, Sweep};
