//! An open log, as stored for a reload. The format is private to the page.

use super::{Asked, Viewer};
use crate::model::branches::kept_object;
use crate::model::branches::opened::TEXT_MAX;
use lightcone_core::base::json::{InputError, JsonObject, list};

const FORMAT: &str = "lightcone-log/1";

#[derive(Debug, PartialEq)]
pub(crate) enum Kept {
    Log(Box<Again>),
    /// Has the name of the first file.
    TooLong(String),
}

/// Everything needed to reopen a log.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Again {
    files: Vec<(String, String)>,
    parser: String,
    delimiter: String,
    /// Whether the expression form was open.
    asks: bool,
    shown: usize,
}

impl Viewer {
    /// The log and its expressions as JSON; `None` if no log is open. Omits the text unless there is `room`.
    pub(crate) fn to_keep(&self, room: bool) -> Option<String> {
        if !self.open {
            return None;
        }
        let fits = room && self.text.len() <= TEXT_MAX;
        let mut lines = self.text.split_inclusive('\n');
        let files = self.files.iter().enumerate().map(|(n, (name, first))| {
            let mut o = JsonObject::new();
            o.text("name", name);
            if fits {
                let count = self.files.get(n + 1).map_or(usize::MAX, |(_, next)| next - first);
                o.text("text", &lines.by_ref().take(count).collect::<String>());
            }
            o.end()
        });
        let mut o = JsonObject::new();
        o.text("format", FORMAT).raw("files", &list(files));
        o.text("parser", &self.ask.parser).text("delimiter", &self.ask.delimiter);
        Some(o.bool("asks", self.ask.open).int("shown", self.shown as u32).end())
    }

    /// Reopens a log. It is parsed a second time only if the user had changed the expressions.
    pub(super) fn open_again(&mut self, again: Again) -> Option<Asked> {
        let found = self.take(again.files);
        let by_itself = (&self.ask.parser, &self.ask.delimiter, self.ask.open);
        let asked = if by_itself == (&again.parser, &again.delimiter, again.asks) {
            found
        } else {
            (self.ask.parser, self.ask.delimiter) = (again.parser, again.delimiter);
            self.ask.open |= again.asks;
            if again.asks { self.ask.trial(&self.text) } else { self.read_as_typed() }
        };
        self.show(again.shown);
        asked
    }
}

impl Kept {
    pub(crate) fn parse(text: &str) -> Result<Kept, InputError> {
        let mut o = kept_object(text, FORMAT)?;
        let mut files = Vec::new();
        for file in o.need("files")?.list()? {
            let mut file = file.object()?;
            let name = file.need("name")?.string()?;
            let Some(text) = file.take("text") else { return Ok(Kept::TooLong(name)) };
            files.push((name, text.string()?));
        }
        let (parser, delimiter) = (o.need("parser")?.string()?, o.need("delimiter")?.string()?);
        let (asks, shown) = (o.need("asks")?.bool()?, o.need("shown")?.int(0, u64::from(u32::MAX))? as usize);
        Ok(Kept::Log(Box::new(Again { files, parser, delimiter, asks, shown })))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::log::LogCommand;

    fn reopened(viewer: &Viewer) -> Viewer {
        let kept = Kept::parse(&viewer.to_keep(true).expect("it is open")).expect("it was just written");
        let Kept::Log(log) = kept else { panic!("it is short") };
        let mut again = Viewer::default();
        again.carry_out(LogCommand::Again(log));
        again
    }

    #[test]
    fn a_log_is_there_again_with_its_files_its_expression_and_the_execution_that_was_shown() {
        let mut viewer = Viewer::default();
        assert_eq!(viewer.to_keep(true), None);
        let two = "== one\na {\"a\":1}\nö\n== two\na {\"a\":1}\nother\na {\"a\":2}\nmore\n";
        let files = [("a.log", two), ("b.log", "b {\"b\":1}\n“c”")].map(|(name, text)| (name.into(), text.into()));
        viewer.carry_out(LogCommand::Open(files.to_vec()));
        let again = reopened(&viewer);
        let events = |viewer: &Viewer| viewer.log.executions.iter().map(|e| format!("{e:?}")).collect::<Vec<_>>();
        assert_eq!((&again.files, &again.text, events(&again)), (&viewer.files, &viewer.text, events(&viewer)));
        assert!(again.open && again.ask.open == viewer.ask.open && again.ask.parser == viewer.ask.parser);
        viewer.carry_out(LogCommand::Execution(viewer.log.executions.len() - 1));
        assert_eq!(reopened(&viewer).shown, viewer.shown);
    }

    #[test]
    fn one_that_is_too_long_is_kept_by_its_name() {
        let mut viewer = Viewer::default();
        let long = "a {\"a\":1}\nx\n".repeat(TEXT_MAX / 12 + 1);
        viewer.carry_out(LogCommand::Open(vec![("long.log".into(), long)]));
        let kept = viewer.to_keep(true).expect("it is open");
        assert!(kept.len() < 300);
        assert_eq!(Kept::parse(&kept), Ok(Kept::TooLong("long.log".into())));
        for end in 0..kept.len() {
            assert!(Kept::parse(&kept[..end]).is_err());
        }
    }
}
