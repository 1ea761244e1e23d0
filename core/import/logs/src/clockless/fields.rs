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
    let (preposition, peer_keys) = match &*event.text {
        text if text.contains(' ') => return,
        text if SEND_STEMS.starts(text) => ("to", RECEIVER_KEYS),
        text if RECEIVE_STEMS.starts(text) => ("from", SENDER_KEYS),
        _ => return,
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
    /// The process of an event that is not a receipt, and of one that is.
    hosts: [usize; 2],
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
        let ends = || {
            Some([
                find(&|name| SENDER_KEYS.contains(name))?,
                find(&|name| RECEIVER_KEYS.contains(name))?,
            ])
        };
        Some(TableColumns {
            delimiter,
            hosts: own.map(|own| [own; 2]).or_else(ends)?,
            text,
        })
    }

    pub(crate) fn host(self, text: &str) -> usize {
        self.hosts[usize::from(RECEIVE_STEMS.starts(text))]
    }
}
