//! Says why a line starts late, and rewrites a script so that it starts at another moment.

use crate::CompiledScript;
use crate::command::Verb;
use crate::edit::line_around;
use crate::parse::{Script, Statement};
use crate::source::{body, lines};
use crate::vocabulary::Vocabulary;
use lightcone_engine::Run;
use lightcone_scenario::console::Keyword;
use std::collections::BTreeMap;
use std::ops::Range;

/// The most records that are simulated to find a reply.
const RECORDS_MAX: u32 = 200_000;

/// Marks the lines between a request such as `consume` and its process's `ack`, which would come too
/// late if they waited for every timeout. A fault or a `wait` in between means that it should.
pub(crate) fn mark_timely(statements: &mut [Statement], vocabulary: &Vocabulary) {
    use Keyword::{Crash, Partition, Pause};
    // For each process, the index of its latest request since the last fault or wait.
    let mut latest_requests = BTreeMap::new();
    for i in 0..statements.len() {
        match statements[i].command.verb {
            Verb::Wait | Verb::Until | Verb::Action(Crash | Pause | Partition) => {
                latest_requests.clear();
            }
            Verb::Request(Some(operation)) => {
                let process = vocabulary.find(&statements[i].first_word().whole_value());
                let previous = latest_requests.insert(process, i);
                if let Some(previous) = previous
                    && vocabulary.profile.operation(operation.name).is_timely
                {
                    for statement in &mut statements[previous + 1..=i] {
                        statement.is_timely = true;
                    }
                }
            }
            _ => {}
        }
    }
}

/// When a line starts, relative to the command above it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Start {
    PlayedOut,
    AfterReply,
    Together,
}

impl Start {
    pub fn label(self) -> &'static str {
        match self {
            Start::PlayedOut => "After everything has played out",
            Start::AfterReply => "After the previous reply",
            Start::Together => "Together with the previous line",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StartChoice {
    pub start: Start,
    /// The whole script with this choice.
    pub text: String,
}

/// A script that is cut before a line, without the words that gave that line its time.
struct Cut {
    above: String,
    below: String,
}

impl Cut {
    fn with_wait(&self, wait_ms: Option<u64>) -> String {
        let wait = wait_ms.map_or(String::new(), |ms| format!("wait {ms}\n"));
        format!("{}{wait}{}", self.above, self.below)
    }
}

/// Removes a wait with its comma, or with its line if nothing else is there. Its sentence stays.
fn remove_wait(text: &mut String, span: &Range<usize>) {
    let start = text[..span.start]
        .trim_end_matches([' ', '\t', ',', ';'])
        .len();
    text.replace_range(start..span.end, "");
    let line = line_around(text, start);
    if text[line.clone()].trim().is_empty() {
        text.replace_range(line, "");
    }
}

/// `None` unless the line starts with a command that follows another one.
fn cut_before(text: &str, statements: &[Statement], line: usize) -> Option<Cut> {
    let is_on_line = |statement: &Statement| statement.first_word().line == line;
    let index = statements.iter().position(is_on_line)?;
    let first = &statements[index];
    let last = &statements[statements.iter().rposition(is_on_line)?];
    let is_wait = |statement: &Statement| statement.command.verb == Verb::Wait;
    let mut earlier = statements[..index].iter();
    let is_first_command =
        earlier.all(|other| is_wait(other) || other.command.verb.only_configures());
    if is_first_command || first.is_in_row || is_wait(first) {
        return None;
    }

    let mut above = text.to_string();
    if first.time.is_some() || first.is_simultaneous {
        // What surrounds the commands is their time, such as `at 40:` or `meanwhile`.
        let whole = body(&lines(text))
            .find(|other| other.whole.line == line)?
            .whole;
        let commands = text.get(first.span.start..last.span.end)?;
        above.replace_range(whole.offset..whole.offset + whole.text.len(), commands);
    }
    let below = above.split_off(line_around(text, first.span.start).start);

    // The waits directly before the line also give it its time, so remove them.
    for wait in statements[..index]
        .iter()
        .rev()
        .take_while(|other| is_wait(other))
    {
        // A phrase may imply a wait that has no words of its own. Give up unless the wait's span is
        // a valid part of the text above the line.
        let _wait_text = above.get(wait.span.clone())?;
        remove_wait(&mut above, &wait.span);
    }
    Some(Cut { above, below })
}

impl CompiledScript {
    /// The moments at which a line can start. Those that would make the script fail are left out.
    pub fn start_choices(&self, line: usize) -> Vec<StartChoice> {
        let script = Script::parse(self.labs, self.text(), Some(&self.scenario)).ok();
        let Some(cut) = script.and_then(|script| cut_before(self.text(), &script.statements, line))
        else {
            return Vec::new();
        };
        let mut choices = Vec::new();
        let mut waits = Vec::new();
        let mut text = cut.with_wait(None);
        // A timely line lets the run play out only if it is told to.
        if Script::parse(self.labs, &text, Some(&self.scenario)).is_ok_and(|script| {
            let mut below = script
                .statements
                .iter()
                .filter(|s| s.span.start >= cut.above.len());
            below.next().is_some_and(|statement| statement.is_timely)
        }) {
            text = format!("{}wait\n{}", cut.above, cut.below);
        }
        if let Ok(played_out) = self.compile_edit(&text) {
            choices.push(StartChoice {
                start: Start::PlayedOut,
                text,
            });
            // Measure the reply in this version. It is the only one in which the line starts too
            // late to influence that reply.
            if let Some(reply_ms) = played_out.reply_ms_before(cut.above.len()) {
                waits.push((Start::AfterReply, reply_ms));
            }
        }
        waits.push((Start::Together, 0));

        for (start, wait_ms) in waits {
            let text = cut.with_wait(Some(wait_ms));
            if self.compile_edit(&text).is_ok() {
                choices.push(StartChoice { start, text });
            }
        }
        choices
    }

    /// The shortest `wait`, in ms, that outlasts the reply to the last command before the byte at
    /// `offset`.
    fn reply_ms_before(&self, offset: usize) -> Option<u64> {
        let index = self
            .placements
            .iter()
            .position(|placement| placement.span.start >= offset)?;
        let previous = self.placements[..index].last()?;
        let mut run = Run::new(self.scenario.clone());
        let next_command_us = self.placements[index].at_us(&run)?;
        run.seek_time(next_command_us.checked_sub(1)?, RECORDS_MAX);
        let reply_us = run.trace().record(previous.reply(&run)?).at_us;
        Some((reply_us - previous.at_us(&run)?) / 1_000 + 1)
    }

    /// A clause for each line that waited for a delayed message or a timeout.
    pub fn waits(&self) -> impl Iterator<Item = String> {
        self.placements.iter().filter_map(|placement| {
            let reason = placement.waited_for.as_ref()?;
            Some(format!("line {} waited for {reason}", placement.line))
        })
    }
}
