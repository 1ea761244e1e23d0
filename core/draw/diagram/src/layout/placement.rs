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
//! much room, a label *gives way*: it slides along its own arrow or band, or changes sides. In a tangle,
//! where no move frees a place, a line joins it to its owner. If the events cannot move, as on an axis that is
//! to scale, [`place_among`] only lets the labels give way.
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

pub(crate) use board::{Place, Placement};
pub(crate) use chart::{Anchor, Arrow, Chart, Form, Label, Need, Node, Part, Stretch, Subject};
pub(crate) use lettering::{StateWord, state_font};
pub(crate) use sweep::{Faults, Room, Sweep};

/// Places the arrows and the labels of a chart whose nodes stand at `xs`, and which ends at `end`.
pub(crate) fn place_among(chart: &Chart, xs: &[f32], end: f32) -> Placement {
    let by_kind = board::place_by_kind(chart, xs.to_vec(), end);
    // A sweep needs each tail before its head, and two ends that are both out of view may be level.
    let is_level = |arrow: &Arrow| xs[arrow.head] <= xs[arrow.tail];
    if chart.may_omit || by_kind.faulty_labels(chart) == 0 || chart.arrows.iter().any(is_level) {
        return by_kind;
    }
    // A sweep has made the room, so another finds the places that it has had in mind.
    let in_time = sweep::place_in_time(chart, xs, end);
    std::cmp::min_by_key(by_kind, in_time, |it| it.faulty_labels(chart))
}
