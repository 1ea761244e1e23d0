//! Logs that name their parts: JSON objects, and tables with a header.

use super::vocabulary::{RECEIVE_STEMS, SEND_STEMS};
use lightcone_execution::LogEvent;
use lightcone_execution::text::{Words, is_process_noun};

pub(super) const SENDER_KEYS: Words = Words("from src source sender peer");
pub(super) const RECEIVER_KEYS: Words =
    Words("to dst dest destination receiver recipient target peer");
const KIND_KEYS: Words = Words("type msg_type message_type kind msg message");
const HEADER_LINE_MAX: usize = 10;
/// By priority.
const TEXT_KEYS: [&str; 6] = ["event", "action", "message", "msg", "text", "description"];

/// Turns the text `send` with the fields `type` and `to` into "send PING to B".
pub(super) fn complete_text(event: &mut LogEvent) {
    if event.text.contains(' ') {
        return;
    }
    let (preposition, peer_keys) = if SEND_STEMS.starts(&event.text) {
        ("to", RECEIVER_KEYS)
    } else if RECEIVE_STEMS.starts(&event.text) {
        ("from", SENDER_KEYS)
    } else {
        return;
    };

    let value = |keys: Words| {
        event
            .fields
            .iter()
            .find(|(name, value)| keys.contains(name) && !value.is_empty())
    };
    let kind = value(KIND_KEYS)
        .map(|(_, kind)| format!(" {kind}"))
        .unwrap_or_default();
    let peer = value(peer_keys)
        .map(|(_, peer)| format!(" {preposition} {peer}"))
        .unwrap_or_default();
    event.text = format!("{}{kind}{peer}", event.text).into();
}

/// Where the rows of a table have their process and text.
#[derive(Clone, Copy)]
pub(crate) struct TableColumns {
    pub(crate) delimiter: u8,
    /// The process of an event that is not a receipt.
    actor: usize,
    /// The process of a receipt.
    receiver: usize,
    pub(crate) text: usize,
}

impl TableColumns {
    /// Finds the header, which may stand below a title or Excel's `sep=,`.
    pub(crate) fn find_header<'a>(
        text: &'a str,
        process: Option<&str>,
    ) -> Option<(&'a str, TableColumns)> {
        text.lines()
            .take(HEADER_LINE_MAX)
            .find_map(|line| Some((line, TableColumns::from_header(line, process)?)))
    }

    /// Reads a header such as `time,node,event`. `process` is the user's choice of a column.
    fn from_header(line: &str, process: Option<&str>) -> Option<TableColumns> {
        let delimiter = b",;\t"
            .iter()
            .copied()
            .find(|delimiter| line.contains(char::from(*delimiter)))?;
        let names: Vec<&str> = line
            .split(char::from(delimiter))
            .map(|name| name.trim_matches([' ', '"']))
            .collect();

        let find = |fits: &dyn Fn(&str) -> bool| names.iter().position(|name| fits(name));
        let text = TEXT_KEYS
            .iter()
            .find_map(|key| find(&|name| name.eq_ignore_ascii_case(key)))?;

        let own = match process {
            Some(process) => Some(find(&|name| name.eq_ignore_ascii_case(process))?),
            None => {
                find(&|name| name.len() > 2 && is_process_noun(name) && !SENDER_KEYS.contains(name))
            }
        };
        // Without a column for the process, as in `from,to,event`, the sender or the receiver acts.
        let actor = own.or_else(|| find(&|name| SENDER_KEYS.contains(name)))?;
        let receiver = own.or_else(|| find(&|name| RECEIVER_KEYS.contains(name)))?;
        Some(TableColumns {
            delimiter,
            actor,
            receiver,
            text,
        })
    }

    /// The column with the process of an event that has this text.
    pub(crate) fn host(self, text: &str) -> usize {
        if RECEIVE_STEMS.starts(text) {
            self.receiver
        } else {
            self.actor
        }
    }
}
