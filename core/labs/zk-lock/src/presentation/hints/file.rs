//! Hints for the shared file. It has a counter and lines of text, but most runs use only one of
//! them. The diagram shows each from the first request that needs it.

use super::Cx;
use crate::protocol::file::{FileOp, Lines};
use crate::protocol::note::AccessNote;
use crate::protocol::{Ctx, Job, Note, Zxid, setup};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_lab_common::user_text::diagram_text;
use lightcone_spec::Values;
use lightcone_trace::RecordKind;
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint};
use std::rc::Rc;

/// More lines than this are only counted.
const LINES_NAMED_MAX: usize = 3;

#[derive(Clone, Default)]
pub(super) struct FileHints {
    pub(super) is_counter: bool,
    is_text: bool,
    is_up: bool,
    counter: u64,
    lines: Lines,
    highest_token: Option<Zxid>,
}

/// The lines if they are few, and their number. The longer wording comes first.
fn text_wordings(lines: &Lines) -> Vec<String> {
    let count = pluralize(lines.len() as u64, "line", "lines");
    match lines.len() {
        0 => vec!["empty".into()],
        1..=LINES_NAMED_MAX => {
            let quoted = lines
                .values()
                .map(|line| format!("“{}”", diagram_text(line)));
            vec![Vec::from_iter(quoted).join(", "), count]
        }
        _ => vec![count],
    }
}

impl FileHints {
    pub(super) fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let setup = &cx.ctx.setup;
        let file = setup.file_node();
        if cx.record.node == file {
            self.is_up = cx.band.is_some();
        }
        let has_changed = match cx.note() {
            Some(Note::Accessed(access)) => {
                let token = access.request.token;
                if let Some(highest) = self.highest_token.filter(|highest| token < *highest) {
                    hints.push(Hint::Callout(format!("Token {token} < {highest}")));
                }
                self.highest_token = self.highest_token.max(Some(token));
                self.apply(access)
            }
            _ if cx.record.node == file && cx.record.kind == RecordKind::Boot => {
                self.counter = setup.initial_counter;
                self.lines = setup.initial_lines.clone();
                self.is_counter = self.counter != 0;
                self.is_text = !self.lines.is_empty();
                false
            }
            _ => self.observe_request(cx),
        };
        if has_changed && self.is_up {
            hints.push(Hint::Band(file, self.band(cx.ctx)));
        }
    }

    /// Notes whether a request is for the counter or the text. Returns whether it is the first of
    /// either kind. A band that is there already changes only with an access.
    fn observe_request(&mut self, cx: &Cx<'_>) -> bool {
        let (RecordKind::Request, Some(request)) = (cx.record.kind, cx.request()) else {
            return false;
        };
        let args = Values::new(request.operation.args, &request.args);
        let is_first = !self.is_counter && !self.is_text;
        let is_used = match setup::parse_request(request.operation.name, args) {
            Ok(Job::Increment { .. }) => &mut self.is_counter,
            Ok(Job::Append { .. } | Job::Write { .. }) => &mut self.is_text,
            _ => return false,
        };
        *is_used = true;
        is_first
    }

    /// Returns whether the access writes to the file.
    fn apply(&mut self, access: &AccessNote) -> bool {
        match &access.request.op {
            _ if !access.accepted => return false,
            FileOp::Read => return false,
            FileOp::SetCounter(value) => self.counter = *value,
            FileOp::Append(line) => self.lines.push(Rc::clone(line)),
            FileOp::Replace(line) => self.lines = Lines::from_iter([Rc::clone(line)]),
        }
        true
    }

    pub(super) fn band(&self, ctx: &Ctx) -> Option<BandHint> {
        let counter = self.counter;
        let mut wordings = match (self.is_counter, self.is_text) {
            (false, false) => return None,
            (false, true) => text_wordings(&self.lines),
            (true, false) => vec![format!("counter = {counter}"), counter.to_string()],
            (true, true) => mixed_wordings(counter, &self.lines),
        };
        wordings[0] = capitalised(&wordings[0]);
        let setup = &ctx.setup;
        let is_initial = counter == setup.initial_counter && self.lines == setup.initial_lines;
        Some(BandHint {
            wordings,
            hue: if is_initial { Hue::Grey } else { Hue::Blue },
            ..BandHint::default()
        })
    }

    /// The reply to a read.
    pub(super) fn read_reply(&self, counter: u64, lines: &Lines) -> MessageHint {
        let wordings = match (self.is_counter, self.is_text) {
            (false, _) => text_wordings(lines),
            (true, false) => vec![counter.to_string()],
            (true, true) => mixed_wordings(counter, lines),
        };
        MessageHint {
            wordings: Some(wordings),
            ..MessageHint::new(Hue::Green).faint()
        }
    }
}

/// The wordings for a file that is both a counter and a text.
fn mixed_wordings(counter: u64, lines: &Lines) -> Vec<String> {
    let count = pluralize(lines.len() as u64, "line", "lines");
    vec![
        format!("counter = {counter}, {count}"),
        format!("{counter}, {count}"),
    ]
}
