//! Says why a line starts late, and rewrites a script so that it starts at another moment.

use crate::CompiledScript;
use crate::command::Verb;
use crate::edit::Editor;
use crate::parse::Statement;
use crate::vocabulary::Vocabulary;
use lightcone_engine::Run;
use lightcone_scenario::console::Keyword;
use std::collections::BTreeMap;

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

impl CompiledScript {
    /// The moments at which a line can start. Those that would make the script fail are left out.
    pub fn start_choices(&self, line: usize) -> Vec<StartChoice> {
        let Some(command) = self
            .placements
            .iter()
            .find(|placement| placement.line == line)
        else {
            return Vec::new();
        };
        let editor = Editor::new(self, &Run::new(self.scenario.clone()));
        let choice = |start: Start| {
            let edited = editor.clone().set_start(command, start).ok()?;
            let is_missed = edited
                .added?
                .trigger
                .is_some_and(|trigger| trigger.is_missed);
            let text = edited.compiled.text().into();
            (edited.dropped.is_empty() && !is_missed).then_some(StartChoice { start, text })
        };
        let all = [Start::PlayedOut, Start::AfterReply, Start::Together];
        all.into_iter().filter_map(choice).collect()
    }

    /// A clause for each line that waited for a delayed message or a timeout.
    pub fn waits(&self) -> impl Iterator<Item = String> {
        self.placements.iter().filter_map(|placement| {
            let reason = placement.waited_for.as_ref()?;
            Some(format!("line {} waited for {reason}", placement.line))
        })
    }
}
