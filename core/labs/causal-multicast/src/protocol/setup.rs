//! The lab's settings.

use lightcone_lab_common::peers::{self, Vector};
use lightcone_protocol::InvalidValue;
use lightcone_spec::Values;

/// The lab's settings.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) processes: usize,
    /// Initial V of each process.
    pub(crate) clocks: Vec<Vector>,
    pub(crate) unordered_links: bool,
    pub(crate) raw_links: bool,
    pub(crate) no_buffer: bool,
    pub(crate) tick_on_receive: bool,
    pub(crate) tick_on_local: bool,
    pub(crate) single_pass: bool,
    pub(crate) deliver_before_disk: bool,
}

impl Setup {
    pub(crate) fn new(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        let processes = peers::group_size(values);
        Ok(Setup {
            processes,
            clocks: peers::initial_vectors(values, processes)?,
            unordered_links: values.text("links") == "unordered",
            raw_links: broken.contains(&"raw-links"),
            tick_on_local: broken.contains(&"tick-on-local"),
            no_buffer: broken.contains(&"no-buffer"),
            tick_on_receive: broken.contains(&"tick-on-receive"),
            single_pass: broken.contains(&"single-pass"),
            deliver_before_disk: broken.contains(&"deliver-before-disk"),
        })
    }
}
