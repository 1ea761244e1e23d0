//! Forms for requests, loads, the network, faults and the setup.

mod act;
mod argument;
mod breaks;
mod faults;
mod field;
mod load;
mod load_card;
mod network;
mod run_dialog;
mod seed;
mod setup;
mod situations;

pub(crate) use act::ActPanel;
pub(crate) use breaks::Breaks;
pub(crate) use faults::Faults;
pub(crate) use load_card::LoadCard;
pub(crate) use network::NetworkPanel;
pub(crate) use run_dialog::{CompareDialog, NewRunDialog};
pub(crate) use setup::SetupPanel;
