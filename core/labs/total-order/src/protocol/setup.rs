//! The lab's settings.

use lightcone_lab_common::peers;
use lightcone_protocol::InvalidValue;
use lightcone_spec::Values;

/// The lab's settings.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) processes: usize,
    /// Initial clock of each process.
    pub(crate) clocks: Vec<u32>,
    pub(crate) text_amounts: bool,
    pub(crate) raw_links: bool,
    pub(crate) no_acks: bool,
    pub(crate) no_tiebreak: bool,
    pub(crate) deliver_on_receive: bool,
    pub(crate) sequencer: bool,
    pub(crate) skip_gaps: bool,
    pub(crate) counter_in_memory: bool,
}

impl Setup {
    pub(crate) fn new(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        let processes = peers::group_size(values);
        let skip_gaps = broken.contains(&"skip-gaps");
        let counter_in_memory = broken.contains(&"counter-in-memory");
        Ok(Setup {
            // These two switches break the sequencer, so they also turn it on.
            sequencer: values.text("algorithm") == "sequencer" || skip_gaps || counter_in_memory,
            skip_gaps,
            counter_in_memory,
            processes,
            clocks: peers::initial_counters(values, processes)?,
            text_amounts: values.flag("text_amounts"),
            raw_links: broken.contains(&"raw-links"),
            no_acks: broken.contains(&"no-acks"),
            no_tiebreak: broken.contains(&"no-tiebreak"),
            deliver_on_receive: broken.contains(&"deliver-on-receive"),
        })
    }
}
