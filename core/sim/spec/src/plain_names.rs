//! The words that people read in place of the ids in files, links and commands.

use crate::{LabSpec, Param, ParamType};
use lightcone_base::format::{capitalised, identifier_to_words};

/// Settings and arguments whose names do not explain themselves.
const PARAM_LABELS: &[(&str, &str)] = &[
    ("acks", "Confirm when stored on"),
    ("answer_ms", "Reply timeout"),
    ("anti_entropy_ms", "Anti-entropy interval"),
    ("as", "Role"),
    ("auto_ack", "Acknowledge automatically"),
    ("bus_ms", "Bus latency"),
    ("check_ms", "Buffer check interval"),
    ("check_quorum", "Step down without a majority"),
    ("disk_ms", "Disk latency"),
    ("election_ms", "Election timeout"),
    ("first_sequence", "First sequence number"),
    ("for_ms", "Duration"),
    ("heartbeat_ms", "Heartbeat interval"),
    ("late_ack", "Late acknowledgements"),
    ("lease_ms", "Lease duration"),
    ("line", "Line size"),
    ("lines", "Lines per cache"),
    ("local_expiry", "Clients expire their own locks"),
    ("lock_type", "Mode"),
    ("max_append_entries", "Entries per append"),
    ("max_receives", "Delivery limit"),
    ("members", "Initial members"),
    ("memory_ms", "Memory latency"),
    ("message_id", "Message"),
    ("min_replicas", "Minimum replicas"),
    ("noop", "Start each term with a no-op"),
    ("per_client", "Settings per client"),
    ("pick", "Random number"),
    ("prevote", "PreVote"),
    ("process_ms", "Processing time"),
    ("resource_id", "Lock"),
    ("resource_ids", "Locks"),
    ("retry_ms", "Retry interval"),
    ("session_ms", "Session timeout"),
    ("shared_percent", "Shared accesses (%)"),
    ("show", "Line shown"),
    ("size", "Cache size"),
    ("snapshot_every", "Entries between snapshots"),
    ("suspect_ms", "Failure timeout"),
    ("tick_ms", "Tick interval"),
    ("transfer_ms", "Transfer latency"),
    ("via", "Contact first"),
    ("visibility_ms", "Visibility timeout"),
    ("wait_ms", "Maximum wait"),
    ("work_ms", "Work time"),
    ("write", "Write policy"),
    ("write_percent", "Writes (%)"),
];

/// Rules, and keys of a record's `data`, whose names do not explain themselves.
const PLAIN_NAMES: &[(&str, &str)] = &[
    ("belief", "no conflicting lock holders"),
    ("change-committed", "done means committed"),
    ("change-current-term", "no change before a commit"),
    ("fitting-reads", "causally consistent reads"),
    ("life", "incarnation"),
    ("news", "clients stay informed"),
    ("noop", "no-op"),
    ("replicas-distinct", "enough copies on disk"),
    ("reply-linearizable", "linearizable replies"),
    ("resource_id", "lock"),
    ("resource_ids", "locks"),
    ("stuck", "progress"),
    ("txn", "transaction number"),
];

fn look_up(table: &[(&str, &'static str)], id: &str) -> Option<&'static str> {
    table
        .iter()
        .find(|(known, _)| *known == id)
        .map(|(_, words)| *words)
}

impl Param {
    /// Its capitalised name for a form, without the unit of time.
    pub fn label(&self) -> String {
        // A program's parameters are all flags or JSON, and its `size` need not be the size of a
        // cache.
        let may_be_from_program = matches!(self.takes, ParamType::Json | ParamType::Bool);
        let is_compound = self.name.contains('_') && !self.name.ends_with("_ms");
        let is_specific = is_compound || matches!(self.name, "noop" | "prevote");
        if (is_specific || !may_be_from_program)
            && let Some(label) = look_up(PARAM_LABELS, self.name)
        {
            return label.into();
        }

        let name = if may_be_from_program {
            self.name
        } else {
            self.name.trim_end_matches("_ms")
        };
        capitalised(&identifier_to_words(name))
    }
}

impl LabSpec {
    /// A rule's name, or a key of a record's `data`, as lowercase words.
    pub fn plain_name(&self, id: &str) -> String {
        match look_up(PLAIN_NAMES, id) {
            Some(name) if self.program.is_none() => name.into(),
            _ => identifier_to_words(id),
        }
    }
}

/// An argument's name within a sentence, for `humanize`, which also handles units.
pub(crate) fn argument_key(param: &Param) -> &'static str {
    match look_up(PLAIN_NAMES, param.name) {
        Some(name) if param.name.contains('_') => name,
        _ => param.name,
    }
}
