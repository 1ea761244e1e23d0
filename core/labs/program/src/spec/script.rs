//! A program's part in the script language.

use super::PROCESSES_SETTING;
use crate::protocol::setup::ProgramLab;
use lightcone_base::json::JsonValue;
use lightcone_protocol::ScriptProfile;
use lightcone_spec::{Delay, LinkChange, LinkSettings};

pub(crate) fn profile(lab: &ProgramLab) -> ScriptProfile {
    let mut profile = ScriptProfile::DEFAULT;
    let description = lab.description;
    let is_count = description
        .default_processes
        .as_ref()
        .is_some_and(|json| json.parse::<u32>().is_ok());
    if !is_count || description.has_setting(PROCESSES_SETTING.name) {
        profile.size_settings = &[];
    }
    let fixed = LinkSettings {
        delay: Delay::Constant(profile.delay_us),
        ..LinkSettings::default()
    };
    let network = declared_network(lab).map_or(fixed, |declared| declared.apply(fixed));
    profile.delay_us = network.delay.mean_us();
    // `FAULTS` states what the algorithm needs. Without it, the network is the only hint.
    profile.needs_fifo = if description.faults.is_some() {
        !description.tolerates("reordering")
    } else {
        network.fifo
    };
    profile.message_names = lab.spec.sorts;
    profile
}

/// The network of the first scenario, which includes `NETWORK`.
fn declared_network(lab: &ProgramLab) -> Option<LinkChange> {
    let (_, json) = lab
        .description
        .scenarios
        .first()?
        .file
        .iter()
        .find(|(key, _)| key == "network")?;
    let mut object = JsonValue::parse(json).ok()?.object().ok()?;
    LinkChange::take(&mut object, false).ok()
}
