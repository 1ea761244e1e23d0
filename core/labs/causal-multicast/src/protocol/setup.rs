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
    /// Broken on purpose: a lost message is never resent.
    pub(crate) raw_links: bool,
    /// Broken on purpose: a message is delivered on arrival, whatever its timestamp.
    pub(crate) no_buffer: bool,
    /// Broken on purpose: a process increments its own component on each receive.
    pub(crate) tick_on_receive: bool,
    /// Broken on purpose: a process increments its own component on each local event.
    pub(crate) tick_on_local: bool,
    /// Broken on purpose: the buffer is scanned only once for each arrival.
    pub(crate) single_pass: bool,
    /// Broken on purpose: a delivery is saved too late, so a crash can repeat it.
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
