//! The console's input history and results.

use crate::session::Session;
use lightcone_core::base::json::JsonValue;
use lightcone_core::trace::{NodeId, RecordId, RecordKind};
use std::cell::RefCell;
use std::rc::Rc;

/// Lines stored for the next visit.
const HISTORY_MAX: usize = 50;
/// Longer lines were probably pasted and are not stored.
const HISTORY_LINE_BYTES_MAX: usize = 400;
/// Lines shown with their results.
const ENTRIES_MAX: usize = 12;

/// The result of a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsoleResult {
    /// A syntax error: 1-based column and message.
    SyntaxError(usize, String),
    /// The first record it caused, with its time, kind and process for [`record_still_matches`].
    Recorded(RecordId, (u64, RecordKind, NodeId)),
    /// It succeeded without a record.
    NoRecord,
    Refused(String),
    Help,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsoleEntry {
    pub line: String,
    pub result: ConsoleResult,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsoleLog {
    /// Input from this and earlier visits, newest last.
    pub history: Vec<String>,
    /// The latest lines of this visit.
    pub entries: Vec<ConsoleEntry>,
}

/// A shared log. It triggers no render itself; the session's change does.
#[derive(Clone, Default)]
pub struct SharedConsoleLog(pub Rc<RefCell<ConsoleLog>>);

impl PartialEq for SharedConsoleLog {
    // Compares by identity.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl ConsoleLog {
    /// Restores the input history.
    pub(crate) fn from_history_text(text: &str) -> ConsoleLog {
        let mut log = ConsoleLog::default();
        text.lines().for_each(|line| log.add_to_history(line));
        log
    }

    /// The input history, for storage.
    pub(crate) fn history_text(&self) -> String {
        self.history.join("\n")
    }

    fn add_to_history(&mut self, line: &str) {
        if line.is_empty() || line.len() > HISTORY_LINE_BYTES_MAX {
            return;
        }
        // A repeated line moves to the end.
        self.history.retain(|l| l != line);
        self.history.push(line.to_string());
        let surplus = self.history.len().saturating_sub(HISTORY_MAX);
        self.history.drain(..surplus);
    }

    /// Executes a line at the cursor.
    pub fn run(&mut self, session: &mut Session, line: &str) {
        let line = line.trim();
        if line.is_empty() {
            return;
        }
        self.add_to_history(line);
        let result = match line {
            "clear" => return self.entries.clear(),
            "help" => ConsoleResult::Help,
            _ => execute_line(session, line),
        };
        self.entries.push(ConsoleEntry { line: line.to_string(), result });
        let surplus = self.entries.len().saturating_sub(ENTRIES_MAX);
        self.entries.drain(..surplus);
    }
}

fn execute_line(session: &mut Session, line: &str) -> ConsoleResult {
    let action = match session.run().scenario().read_line(line) {
        Ok(action) => action,
        Err(e) => {
            let digits = e.path.strip_prefix("column ").unwrap_or_default();
            let end = digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len());
            let subpath = &digits[end..];
            let message =
                if subpath.is_empty() { e.what } else { format!("{}: {}", subpath.trim_start_matches('.'), e.what) };
            return ConsoleResult::SyntaxError(digits[..end].parse().unwrap_or(1), message);
        }
    };
    let before = session.run().position();
    session.apply_action(action);
    session.play_consequences();
    let trace = session.run().trace();
    let new_records = before..session.run().position();
    if let Some(id) = new_records.clone().find(|&id| trace.record(id).kind == RecordKind::Refused) {
        return ConsoleResult::Refused(session.run().label(id));
    }
    match new_records.clone().next() {
        Some(id) => ConsoleResult::Recorded(id, (trace.record(id).at_us, trace.record(id).kind, trace.record(id).node)),
        None => ConsoleResult::NoRecord,
    }
}

/// Whether a record is still the one that a line caused. An action in the past may have replaced it.
pub fn record_still_matches(session: &Session, id: RecordId, signature: (u64, RecordKind, NodeId)) -> bool {
    let trace = session.run().trace();
    id < trace.len() && (trace.record(id).at_us, trace.record(id).kind, trace.record(id).node) == signature
}

/// The reply to a request, if it is before the cursor.
pub fn reply_to(session: &Session, request: RecordId) -> Option<RecordId> {
    let trace = session.run().trace();
    if trace.record(request).kind != RecordKind::Request {
        return None;
    }
    let is_reply = |id: &RecordId| {
        let data = session.run().data(*id);
        let request_id =
            JsonValue::parse(&data).ok()?.object().ok()?.take("request")?.int(0, u64::from(u32::MAX)).ok()?;
        Some(request_id == u64::from(request))
    };
    let replies = (request + 1..session.run().position()).filter(|&id| trace.record(id).kind == RecordKind::Reply);
    replies.into_iter().find(|id| is_reply(id) == Some(true))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_core::labs;
    use lightcone_core::labs::LABS;
    use lightcone_core::scenario::Scenario;

    fn paused_session(lab: usize) -> Session {
        let mut session = Session::new(Scenario::empty(LABS[lab]));
        session.pause();
        session
    }

    #[test]
    fn a_line_is_executed_refused_or_has_an_error_at_a_column() {
        let (mut s, mut log) = (paused_session(0), ConsoleLog::default());
        log.run(&mut s, "crash P1");
        log.run(&mut s, "crash P1");
        log.run(&mut s, "crash P9");
        log.run(&mut s, "help");
        let result: Vec<&ConsoleResult> = log.entries.iter().map(|e| &e.result).collect();
        assert!(
            matches!(result[0], ConsoleResult::Recorded(id, _) if s.run().trace().record(*id).kind == RecordKind::Crash),
            "{result:?}"
        );
        assert!(matches!(result[1], ConsoleResult::Refused(message) if message.contains("P1")), "{result:?}");
        assert!(matches!(result[2], ConsoleResult::SyntaxError(7, message) if message.contains("P9")), "{result:?}");
        assert_eq!(result[3], &ConsoleResult::Help);
        log.run(&mut s, "clear");
        assert!(log.entries.is_empty());
    }

    #[test]
    fn history_is_kept_bounded_and_without_repetition() {
        let (mut s, mut log) = (paused_session(0), ConsoleLog::default());
        for i in 0..HISTORY_MAX + 5 {
            log.run(&mut s, &format!("nonsense {i}"));
        }
        log.run(&mut s, "nonsense 9");
        log.run(&mut s, &"x".repeat(HISTORY_LINE_BYTES_MAX + 1));
        let restored = ConsoleLog::from_history_text(&log.history_text());
        assert_eq!(restored.history, log.history);
        assert_eq!(restored.history.len(), HISTORY_MAX);
        assert_eq!(restored.history.last().map(String::as_str), Some("nonsense 9"));
        assert_eq!(restored.history.iter().filter(|l| *l == "nonsense 9").count(), 1);
    }

    #[test]
    fn the_reply_belongs_to_its_own_request() {
        let lab = LABS.iter().position(|l| !l.spec().http.is_empty()).expect("a lab speaks HTTP");
        let id = LABS[lab].spec().id;
        let json = format!(r#"{{"format":"lightcone/1","lab":"{id}","network":{{"delay_ms":10}}}}"#);
        let (mut s, mut log) = (Session::new(labs::parse(&json).expect("a scenario")), ConsoleLog::default());
        let route = &LABS[lab].spec().http[0];
        let completions: Vec<String> = s
            .run()
            .scenario()
            .complete_line(&format!("{} ", route.method), route.method.len() + 1)
            .into_iter()
            .map(|c| c.text)
            .collect();
        let head = format!("{} {} {}", route.method, completions[0], route.path);
        let body = s.run().scenario().complete_line(&format!("{head} "), head.len() + 1).remove(0).text;
        log.run(&mut s, &format!("{head} {body}"));
        let ConsoleResult::Recorded(id, signature) = log.entries[0].result else { panic!("{:?}", log.entries) };
        assert!(record_still_matches(&s, id, signature));
        s.seek_time(900_000.0);
        let reply = reply_to(&s, id).expect("the request has a reply");
        assert_eq!(s.run().trace().record(reply).kind, RecordKind::Reply);
        s.seek_event(id);
        assert_eq!(reply_to(&s, id), None, "before the cursor came to it");
    }
}
