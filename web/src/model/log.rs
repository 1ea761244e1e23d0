//! A log of one's own program: read, and looked at event by event. Knows no Yew and no browser.

pub(crate) mod ask;
mod kept;
mod matches;
mod sheet;
#[cfg(test)]
mod tests;

pub(crate) use ask::Ask;
pub(crate) use kept::{Again, Kept};
pub(crate) use matches::{Asked, Matches};
pub(crate) use sheet::Sheet;

use crate::model::{Model, Store};
use lightcone_core::base::text::{head, plain_lines, without_colours};
use lightcone_core::imports::{
    Clocks, Execution, Form, Found, Log, Upload, groups_of, has_json_events, is_json_event, read_found, read_known,
    read_parts, suggested_expression, usual_form,
};
use lightcone_core::views::diagram::LogCutReport;
use lightcone_core::views::diagram::scene::Scene;
use lightcone_core::views::export::Form as Picture;
use std::rc::Rc;

/// What a person can ask of a log.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum LogCommand {
    /// Files with their names and texts are opened, as one log.
    Open(Vec<(String, String)>),
    /// One that was open before a reload.
    Again(Box<Again>),
    /// Back to the simulator.
    Close,
    /// Another execution.
    Execution(usize),
    /// An event is chosen, or none; the second one is compared with the first.
    Choose(Option<u32>),
    /// To an event, and it alone is chosen.
    Visit(u32),
    /// The next event is chosen, or the one before.
    Step { forward: bool },
    /// The pointer is over an event, or over none.
    Hover(Option<u32>),
    /// By a factor, around a place from the left, in pixels; without one around the middle.
    Zoom(f32, Option<f32>),
    /// So far to the right and down, in pixels.
    Pan(f32, f32),
    /// To a step.
    Go(f32),
    /// As much as can be seen at once.
    Fit,
    /// A lane is collapsed, or opened.
    Collapse(u32),
    /// Whether stretches without messages are folded.
    Story { folded: bool },
    /// The stretch that begins with a step is opened, or folded again.
    Break(u32),
    /// A line over the lanes, or none any more.
    Cut,
    /// The line crosses a lane somewhere else, in pixels from the left.
    Cross(u32, f32),
    /// It crosses the lane of the chosen event right behind it.
    CrossHere,
    /// Something is looked for.
    Search(String),
    /// A pattern of messages is looked for, from lane to lane.
    Pattern(Vec<(usize, usize)>),
    /// To the next event that was found, or the one before.
    Hit { forward: bool },
    /// The execution that is compared with the one that is shown, if any is.
    Against(Option<usize>),
    /// To where the two part.
    Part,
    /// The same of the one that is compared.
    Below(Box<LogCommand>),
    /// The log's events and messages in the simulator.
    Replay,
    /// The form for expressions is opened or closed.
    Ask { open: bool },
    /// The expression that is being typed.
    Parser(String),
    /// What parts executions.
    Delimiter(String),
    /// The log is read with what was typed.
    Read,
    /// An expression has found something, or what is wrong with it.
    Found(Box<Asked>, Result<Matches, String>),
    /// An expression that goes on is stopped.
    Stop,
    /// Whether pictures have all of it, and not only what is seen.
    Whole { enabled: bool },
    /// A picture goes into a file.
    Save(Picture),
}

impl LogCommand {
    /// Whether it only moves what is looked at, and comes many times a second.
    pub(crate) fn only_looks(&self) -> bool {
        match self {
            LogCommand::Below(wish) => wish.only_looks(),
            wish => matches!(
                wish,
                LogCommand::Hover(_)
                    | LogCommand::Zoom(..)
                    | LogCommand::Pan(..)
                    | LogCommand::Go(_)
                    | LogCommand::Cross(..)
            ),
        }
    }

    /// Whether it changes what a reload comes back to.
    pub(crate) fn is_for_long(&self) -> bool {
        match self {
            LogCommand::Found(asked, _) => asked.whole,
            LogCommand::Open(_)
            | LogCommand::Again(_)
            | LogCommand::Close
            | LogCommand::Execution(_)
            | LogCommand::Ask { .. }
            | LogCommand::Read => true,
            _ => false,
        }
    }
}

/// A log on the desk.
#[derive(Default)]
pub(crate) struct Desk {
    /// Whether it is shown in place of the simulator.
    pub open: bool,
    /// Names of the files, and the line of the text in which each begins.
    pub files: Vec<(String, usize)>,
    /// The texts, one after the other.
    text: String,
    /// Whether terminal colour codes were removed from them.
    had_colours: bool,
    /// What was read.
    pub log: Log,
    /// The execution that is shown, and how.
    pub shown: usize,
    /// How it is looked at.
    pub sheet: Sheet,
    /// The execution that is compared with it.
    pub other: Option<Other>,
    /// The form for expressions.
    pub ask: Ask,
    /// Whether pictures have all of it.
    pub whole: bool,
}

/// An execution below another one.
pub(crate) struct Other {
    /// Its place in the log.
    pub shown: usize,
    /// How it is looked at.
    pub sheet: Sheet,
    /// The first events in which the two differ, above and below.
    pub part: Option<[Option<u32>; 2]>,
}

/// The desk, from wherever it is used.
pub(crate) type DeskRef = Rc<Store<Desk>>;

/// The desk as a property.
pub(crate) type DeskModel = Model<Desk>;

/// Bytes at the start of a text that show what kind of text it is.
const KIND_BYTES: usize = 4_000;

/// Whether a text is meant as a scenario, even if it has a comment, curly quotes or a Markdown fence.
pub(crate) fn is_scenario(text: &str) -> bool {
    let quoted = || head(text, KIND_BYTES).split(['"', '“', '”', '„', '\'']);
    quoted().any(|word| word == "lightcone/1") || ["format", "lab"].iter().all(|key| quoted().any(|word| word == *key))
}

/// Whether a text is a log in a known form, or starts with its expression.
pub(crate) fn is_log(text: &str) -> bool {
    // Coordinates in a figure and ranges in a scenario can look like clocks.
    if is_scenario(text) || head(text, KIND_BYTES).contains("<svg") {
        return false;
    }
    let text = plain_lines(text);
    let text = without_colours(&text).map_or(text, Into::into);
    match Form::guess(&text) {
        Some(Form::JsonLines) => {
            has_json_events(head(&text, 25 * KIND_BYTES)) || text.trim_start().lines().next().is_some_and(is_json_event)
        }
        known => known.is_some() || Upload::of(&text).is_some(),
    }
}

/// Whether a text may be a log in a form of its own: several lines of plain words.
pub(crate) fn may_be_log(text: &str) -> bool {
    let plain = |c: char| !c.is_control() || c.is_whitespace() || c == '\x1b';
    let lines = text.lines().filter(|line| !line.trim().is_empty()).take(2).count();
    lines == 2
        && !text.trim_start().starts_with(['<', '{'])
        && head(text, KIND_BYTES).chars().all(plain)
        && !is_scenario(text)
}

impl Desk {
    /// Carries out what needs nobody else. What an expression must find, if anything.
    pub(crate) fn carry_out(&mut self, wish: LogCommand) -> Option<Asked> {
        match wish {
            LogCommand::Open(files) => return self.take(files),
            LogCommand::Again(again) => return self.open_again(*again),
            LogCommand::Close => *self = Desk::default(),
            LogCommand::Execution(n) => self.show(n),
            LogCommand::Ask { open } => {
                self.ask.open = open;
                return open.then(|| self.ask.trial(&self.text)).flatten();
            }
            LogCommand::Parser(text) => {
                self.ask.parser = text;
                return self.ask.trial(&self.text);
            }
            LogCommand::Delimiter(text) => {
                self.ask.delimiter = text;
                return self.ask.trial(&self.text);
            }
            LogCommand::Read => return self.read_as_typed(),
            LogCommand::Found(asked, matches) => self.found(&asked, matches),
            LogCommand::Stop => self.ask.stop("It was stopped.".into()),
            LogCommand::Whole { enabled: whole } => self.whole = whole,
            LogCommand::Against(other) => self.compare(other),
            LogCommand::Part => self.show_part(),
            LogCommand::Save(_) | LogCommand::Replay => {}
            LogCommand::Below(wish) => self.look(*wish, true),
            wish => self.look(wish, false),
        }
        None
    }

    /// The execution that is shown.
    pub(crate) fn execution(&self) -> Option<&Execution> {
        self.log.executions.get(self.shown)
    }

    /// The sheet that is meant with its execution.
    pub(crate) fn sheet(&self, below: bool) -> Option<(&Execution, &Sheet)> {
        let (shown, sheet) = match &self.other {
            Some(other) if below => (other.shown, &other.sheet),
            _ if below => return None,
            _ => (self.shown, &self.sheet),
        };
        Some((self.log.executions.get(shown)?, sheet))
    }

    /// Carries out a wish about one of the two. What is moved is moved in both, and what is chosen is chosen in one of them.
    fn look(&mut self, wish: LogCommand, below: bool) {
        let both = matches!(
            wish,
            LogCommand::Zoom(..)
                | LogCommand::Pan(..)
                | LogCommand::Go(_)
                | LogCommand::Fit
                | LogCommand::Story { .. }
                | LogCommand::Search(_)
                | LogCommand::Pattern(_)
        );
        let lets_go = matches!(
            wish,
            LogCommand::Choose(_) | LogCommand::Visit(_) | LogCommand::Step { .. } | LogCommand::Hit { .. }
        );
        let sheets = [Some((self.shown, &mut self.sheet)), self.other.as_mut().map(|o| (o.shown, &mut o.sheet))];
        for (n, (shown, sheet)) in sheets.into_iter().flatten().enumerate() {
            let Some(execution) = self.log.executions.get(shown) else { continue };
            if both || (n == 1) == below {
                sheet.carry_out(execution, wish.clone());
            } else if lets_go {
                sheet.carry_out(execution, LogCommand::Choose(None));
            }
        }
    }

    fn compare(&mut self, other: Option<usize>) {
        self.other = other.and_then(|shown| {
            let (above, below) = (self.log.executions.get(self.shown)?, self.log.executions.get(shown)?);
            let mut sheet = Sheet::new(below, self.sheet.size);
            sheet.carry_out(below, LogCommand::Story { folded: self.sheet.story });
            (sheet.step_px, sheet.scroll) = (self.sheet.step_px, self.sheet.scroll);
            Some(Other { shown, sheet, part: above.first_difference(below) })
        });
        self.show_part();
    }

    /// Chooses the events in which the two executions differ first.
    fn show_part(&mut self) {
        let Some(Other { shown, sheet, part: Some([above, below]) }) = &mut self.other else { return };
        for (shown, sheet, event) in [(self.shown, &mut self.sheet, above), (*shown, sheet, below)] {
            if let (Some(execution), Some(event)) = (self.log.executions.get(shown), event) {
                sheet.carry_out(execution, LogCommand::Visit(*event));
            }
        }
    }

    /// Another size on the screen, in pixels.
    pub(crate) fn resize(&mut self, below: bool, size: (f32, f32)) {
        let (shown, sheet) = match &mut self.other {
            Some(other) if below => (other.shown, &mut other.sheet),
            _ => (self.shown, &mut self.sheet),
        };
        match self.log.executions.get(shown) {
            Some(execution) => sheet.resize(execution, size),
            None => sheet.size = size,
        }
    }

    /// The part of the diagram that is seen, or all of it.
    pub(crate) fn scene(&self, whole: bool) -> Scene {
        self.sheet(false).map(|(execution, sheet)| sheet.scene(execution, whole)).unwrap_or_default()
    }

    fn show(&mut self, n: usize) {
        if let Some(execution) = self.log.executions.get(n) {
            (self.shown, self.other) = (n, None);
            self.sheet = Sheet::new(execution, self.sheet.size);
        }
    }

    /// Puts files onto the desk, one after the other.
    fn take(&mut self, files: Vec<(String, String)>) -> Option<Asked> {
        let size = self.sheet.size;
        *self = Desk { open: true, ..Desk::default() };
        self.sheet.size = size;
        let mut line = 1;
        for (name, text) in files {
            let text = plain_lines(&text);
            // An uploaded expression may match the colours.
            let plain = without_colours(&text)
                .filter(|_| Upload::of(&text).is_none_or(|upload| !upload.parser.to_lowercase().contains("1b")));
            self.had_colours |= plain.is_some();
            let text = plain.map_or(text, Into::into);
            self.files.push((name, line));
            self.text += &text;
            if !text.is_empty() && !text.ends_with('\n') {
                self.text.push('\n');
            }
            line += text.lines().count();
        }
        if let Some(upload) = Upload::of(&self.text) {
            self.ask.parser = upload.parser.to_string();
            self.ask.delimiter = upload.delimiter.unwrap_or_default();
            self.ask.line = Upload::LINE;
            return self.read_as_typed();
        }
        match Form::guess(&self.text) {
            Some(form) => {
                self.ask.parser = form.expression().unwrap_or_default().to_string();
                let log = read_known(&self.text, 1, form);
                self.put(log);
            }
            None => {
                self.ask.open = true;
                self.ask.parser = suggested_expression(&self.text).unwrap_or_default();
            }
        }
        self.ask.open.then(|| self.ask.trial(&self.text)).flatten()
    }

    /// Shows what was read; where that is nothing, asks how to read it.
    fn put(&mut self, log: Log) {
        self.log = log;
        self.ask.open = !self.log.has_events();
        if self.ask.open {
            let first = self.log.executions.iter().find_map(|execution| execution.impossible.first());
            self.ask.trouble = Some(match first {
                Some(remark) => format!("No event was found. Line {}: {}.", remark.line, remark.what),
                None => "No event was found.".into(),
            });
        }
        self.show(0);
    }

    /// Reads the log as the form says: by hand where that finds the same.
    fn read_as_typed(&mut self) -> Option<Asked> {
        let (from, line) = (self.ask.start(&self.text), self.ask.line);
        self.ask.trouble = None;
        let (parser, delimiter) = (self.ask.parser.trim(), self.ask.delimiter.trim());
        if delimiter.is_empty() {
            let form = if parser.is_empty() { Form::guess(&self.text[from..]) } else { usual_form(parser) };
            if let Some(form) = form {
                let log = read_known(&self.text[from..], line, form);
                if log.left_over.is_none() || parser.is_empty() {
                    self.put(log);
                    return None;
                }
            }
        }
        let groups = if parser.is_empty() { Ok(Vec::new()) } else { groups_of(parser) };
        match groups {
            Ok(groups) => {
                self.ask.working = true;
                let (text, parser) = (self.text[from..].to_string(), parser.to_string());
                Some(Asked { text, parser, delimiter: delimiter.to_string(), groups, whole: true })
            }
            Err(what) => {
                (self.ask.open, self.ask.trouble) = (true, Some(sentence(&what)));
                None
            }
        }
    }

    /// Takes in what an expression has found: in the whole log, or in its first lines.
    fn found(&mut self, asked: &Asked, matches: Result<Matches, String>) {
        let read = |found: Found| match Form::guess(&asked.text) {
            Some(form) if asked.parser.is_empty() => read_parts(&asked.text, self.ask.line, form, found.parts),
            _ => read_found(&asked.text, self.ask.line, &found),
        };
        let log = matches.map(|matches| read(matches.found(asked)));
        if !asked.whole {
            return self.ask.tried(log.map_err(|what| sentence(&what)));
        }
        self.ask.working = false;
        match log {
            Ok(log) => self.put(log),
            Err(what) => {
                self.ask.stop(sentence(&what));
                self.ask.open = true;
            }
        }
    }

    /// Sentences about the text around the events that was skipped.
    pub(crate) fn skipped(&self) -> Vec<String> {
        let colours = self.had_colours.then(|| "Skipped terminal colour codes.".to_string());
        self.log.skipped().as_deref().map(sentence).into_iter().chain(colours).collect()
    }

    /// Where a line stands: the file, where there are several, and its line in it.
    pub(crate) fn place(&self, line: usize) -> String {
        let file = self.files.partition_point(|(_, first)| *first <= line).saturating_sub(1);
        match self.files.get(file) {
            Some((name, first)) if self.files.len() > 1 => format!("{name}, line {}", line + 1 - first),
            _ => format!("line {line}"),
        }
    }

    /// The beginning of the log, with the numbers of the lines.
    pub(crate) fn first_lines(&self, count: usize) -> impl Iterator<Item = (usize, &str)> {
        self.text.lines().enumerate().take(count).map(|(n, text)| (n + 1, text))
    }

    /// A line of the log and its neighbours.
    pub(crate) fn lines_around(&self, line: usize) -> Vec<(usize, &str)> {
        let first = line.saturating_sub(2);
        self.text.lines().enumerate().skip(first).take(line + 1 - first).map(|(n, text)| (n + 1, text)).collect()
    }
}

/// Whether a line over the lanes is torn, and what that means.
pub(crate) fn cut_words(execution: &Execution, report: &LogCutReport) -> (bool, String) {
    if execution.clocks == Clocks::Lamport {
        return (false, "Lamport clocks alone do not say which messages cross the line.".into());
    }
    let Some(&(from, to)) = report.backwards.first() else {
        return (false, "✓ Consistent: whatever is known inside happened inside.".into());
    };
    let said = |n: u32| {
        let event = &execution.events[n as usize];
        format!("“{}” at {}", event.text, execution.hosts[event.host as usize])
    };
    let more = match report.backwards.len() - 1 {
        0 => String::new(),
        1 => " So does 1 more message.".into(),
        n => format!(" So do {n} more messages."),
    };
    (true, format!("✕ Not consistent: {}, inside, knows of {}, outside.{more}", said(to), said(from)))
}

/// A message with a capital letter and a full stop.
pub(crate) fn sentence(what: &str) -> String {
    let mut letters = what.chars();
    let first = letters.next().map(|c| c.to_uppercase().to_string()).unwrap_or_default();
    first + letters.as_str().trim_end_matches('.') + "."
}
