//! Forms for requests, the network, faults and the setup.

mod argument;
mod at_once;
mod change_action;
mod faults;
mod field;
mod link;
mod network;
mod partition;
mod request;
mod run_dialog;
mod run_switches;
mod setup;
mod slider;
mod switches;

pub(crate) use at_once::AtOnceForm;
pub(crate) use change_action::ChangeActionForm;
pub(crate) use faults::FaultButtons;
pub(crate) use link::LinkForm;
pub(crate) use network::NetworkSection;
pub(crate) use request::RequestSection;
pub(crate) use run_dialog::{CompareDialog, NewRunDialog};
pub(crate) use setup::SettingsSection;
pub(crate) use switches::SwitchesPanel;
