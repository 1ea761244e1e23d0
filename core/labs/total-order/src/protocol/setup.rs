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
    /// Messages such as "deposit 100" change the account.
    pub(crate) text_amounts: bool,
    /// Broken on purpose: links may lose, duplicate and reorder messages.
    pub(crate) raw_links: bool,
    /// Broken on purpose: processes send no acknowledgements and deliver at once.
    pub(crate) no_acks: bool,
    /// Broken on purpose: equal timestamps are ordered by arrival, not by process number.
    pub(crate) no_tiebreak: bool,
    /// Broken on purpose: a message is delivered on arrival, or at its sender when it is sent.
    pub(crate) deliver_on_receive: bool,
    /// A sequencer orders the multicasts, instead of Lamport's algorithm.
    pub(crate) sequencer: bool,
    /// Broken on purpose: a numbered message is delivered even if a lower number is missing.
    pub(crate) skip_gaps: bool,
    /// Broken on purpose: the sequencer loses its counter in a crash.
    pub(crate) counter_in_memory: bool,
}

impl Setup {
    pub(crate) fn new(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        let processes = peers::group_size(values);
        let skip_gaps = broken.contains(&"skip-gaps");
        let counter_in_memory = broken.contains(&"counter-in-memory");
        Ok(Setup {
            // `skip-gaps` and `counter-in-memory` break the sequencer, so they also turn it on.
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
