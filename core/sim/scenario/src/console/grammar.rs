//! Turns the words of a command into an action, for scripts, guides and console lines alike.
//!
//! Each value goes through the reader that a scenario's JSON uses, so a line allows nothing that a
//! file does not.
//!
//! A word has a *key* if it is written as `key=value`, and is *positional* otherwise. A command's
//! *options* are the keys that [`COMMANDS`] lists for it.

use super::commands::{ArgType, COMMANDS, CommandSpec, Keyword};
use crate::words::{Fragment, Result, TextError, Word, join, to_json, with_names};
use crate::{ParseContext, actions};
use lightcone_base::json::{InputError, JsonValue, list, quote};
use lightcone_spec::{Delay, Fields, LinkChange, Operation, Param, ParamType};
use lightcone_trace::{Action, MessageChange, MessageSelector, NodeId, RequestAction, Workload};
use std::collections::BTreeMap;

/// Reads a command with exact keywords and ids. Other spellings are the caller's to replace.
pub fn parse_words(words: &[Word], cx: &ParseContext<'_>) -> Result<Action> {
    let (Some((first, rest)), Some(last)) = (words.split_first(), words.last()) else {
        return Fragment::of("").error(
            "a line must start with a process, a command such as crash, a method such as GET, or {",
        );
    };
    let mut end = last.with_text("");
    end.column += last.to_source().chars().count();
    let parser = Parser { cx, end };
    let name = first.to_source();
    if let Some(node) = cx.find_node(&name) {
        parser.request(node, first, rest)
    } else if let Some(command) = CommandSpec::find(&name) {
        parser.command(command, rest)
    } else {
        first.error(format!(
            "{} is neither a process ({}) nor a command ({})",
            quote(&name),
            cx.names.join(", "),
            COMMANDS.map(|command| command.name).join(", ")
        ))
    }
}

impl Word {
    /// Reads `json`, which stands for the word's value. An error points into that value.
    pub(super) fn read_json<T>(
        &self,
        json: &str,
        read: impl FnOnce(&JsonValue<'_>) -> Result<T, InputError>,
    ) -> Result<T> {
        let value = JsonValue::parse(json).and_then(|doc| read(&doc));
        value.map_err(|error| self.value_error(error.path.trim_start_matches('$'), error.what))
    }

    /// An error at the word's value, which starts after `key=` if the word has a key.
    fn value_error(&self, path: &str, message: String) -> TextError {
        TextError {
            line: self.line,
            column: self.column + self.key.as_ref().map_or(0, |key| key.len() + 1),
            path: path.into(),
            message,
        }
    }

    /// Reads a value that may be shorter than its JSON: text without quotes, processes as `P1,P2`,
    /// or a uniform delay as `5..20`.
    fn read_as<T>(
        &self,
        arg_type: ArgType,
        read: impl FnOnce(&JsonValue<'_>) -> Result<T, InputError>,
    ) -> Result<T> {
        let text = &self.text;
        let json = match arg_type {
            ArgType::Text if !self.is_quoted() => quote(text),
            ArgType::Nodes if !text.starts_with('[') => list(text.split(',').map(quote)),
            ArgType::Delay if let Some((min, max)) = text.split_once("..") => {
                format!("{{\"uniform\":[{},{}]}}", to_json(min), to_json(max))
            }
            _ => to_json(text),
        };
        self.read_json(&json, read)
    }
}

/// Words by the name of the argument that they give.
#[derive(Default)]
struct Arguments<'a> {
    by_name: BTreeMap<&'static str, &'a Word>,
}

impl<'a> Arguments<'a> {
    /// Matches words to an operation's parameters, by key or by position.
    fn of(operation: &Operation, words: &'a [Word]) -> Result<Self> {
        let mut given = Arguments::default();
        let mut in_order = operation.args.iter();
        for word in words {
            let param = match word.key {
                Some(_) => operation.args.iter().find(|param| word.has_key(param.name)),
                None => in_order.next(),
            };
            let Some(param) = param else {
                let names = join(operation.args.iter().map(|param| param.name), ", ");
                let takes = if names.is_empty() {
                    "no arguments"
                } else {
                    &names
                };
                // A surplus word without a key may be the rest of a text that lacks its quotes.
                let hint = if word.key.is_none() && !names.is_empty() {
                    "; put quotes around text that contains spaces"
                } else {
                    ""
                };
                return word.error(format!("{} takes {takes}{hint}", operation.name));
            };
            given.insert(param.name, word)?;
        }
        Ok(given)
    }

    fn insert(&mut self, name: &'static str, word: &'a Word) -> Result<()> {
        match self.by_name.insert(name, word) {
            Some(_) => word.error(format!("{name} is given twice")),
            None => Ok(()),
        }
    }

    fn read<T>(
        &self,
        name: &str,
        arg_type: ArgType,
        read: impl FnOnce(&JsonValue<'_>) -> Result<T, InputError>,
    ) -> Result<Option<T>> {
        self.by_name
            .get(name)
            .map(|word| word.read_as(arg_type, read))
            .transpose()
    }

    fn link_change(&self) -> Result<LinkChange> {
        let probability = |name| self.read(name, ArgType::Json, |doc| doc.probability());
        let flag = |name| self.read(name, ArgType::Bool, |doc| doc.bool());
        Ok(LinkChange {
            delay: self.read("delay", ArgType::Delay, Delay::read)?,
            loss_ppm: probability("loss")?,
            duplicate_ppm: probability("duplicate")?,
            fifo: flag("fifo")?,
            blocked: flag("blocked")?,
            reset: false,
        })
    }
}

struct Parser<'a> {
    cx: &'a ParseContext<'a>,
    /// An empty word after the last one, where whatever is missing is reported.
    end: Word,
}

impl Parser<'_> {
    fn missing<T>(&self, name: &str) -> Result<T> {
        self.end.error(format!("the key \"{name}\" is missing"))
    }

    /// Reads an argument that is only a part of a word, or a default. An error is reported at the
    /// end of the line, with `name` as its path.
    fn read_part<T>(
        &self,
        name: &str,
        json: &str,
        read: impl FnOnce(&JsonValue<'_>) -> Result<T, InputError>,
    ) -> Result<T> {
        self.end
            .read_json(json, |doc| read(&doc.clone().with_path(format!(".{name}"))))
    }

    fn operation(&self, name: &Word, values: &[Word]) -> Result<&'static Operation> {
        let keys: Vec<String> = values.iter().filter_map(|word| word.key.clone()).collect();
        name.read_as(ArgType::Text, |doc| self.cx.read_operation(doc, &keys))
    }

    /// Reads the given arguments of an operation. Fails if a required one is missing.
    fn fields(
        &self,
        operation: &Operation,
        given: &Arguments<'_>,
        is_required: fn(&Param) -> bool,
    ) -> Result<Fields> {
        let mut fields = Fields::default();
        for param in operation.args {
            let arg_type = match param.takes {
                ParamType::Text { .. }
                | ParamType::Choice(_)
                | ParamType::Node(_)
                | ParamType::NodeOr { .. } => ArgType::Text,
                _ => ArgType::Json,
            };
            match given.read(param.name, arg_type, |doc| self.cx.read_value(doc, param))? {
                Some(value) => fields.set(param.name, value),
                None if is_required(param) => return self.missing(param.name),
                None => {}
            }
        }
        Ok(fields)
    }

    /// `P1 send P2 "hello"`. Arguments are positional or `name=value`.
    fn request(&self, node: NodeId, process: &Word, words: &[Word]) -> Result<Action> {
        let cx = self.cx;
        let Some((name, values)) = words.split_first() else {
            let accepted = join(cx.operations_of(node).map(|operation| operation.name), ", ");
            return self.end.error(if accepted.is_empty() {
                format!("{} accepts no requests", process.text)
            } else {
                format!("expected an operation for {}: {accepted}", process.text)
            });
        };
        let operation = self.operation(name, values)?;
        let given = Arguments::of(operation, values)?;
        let operation = cx.narrow(operation, Some(node), |name| {
            given.by_name.contains_key(name)
        });
        // The process is known already. Read it again to check that its role has this operation.
        process.read_as(ArgType::Text, |doc| cx.read_node(doc, operation.at))?;
        let args = self.fields(operation, &given, |param| param.default.is_none())?;
        let action = Action::Request(RequestAction {
            node,
            operation,
            args,
        });
        cx.validate(action)
            .map_err(|invalid| match given.by_name.get(invalid.name) {
                Some(word) => word.value_error(&invalid.path, invalid.what),
                None => self
                    .end
                    .value_error(&format!(".{}{}", invalid.name, invalid.path), invalid.what),
            })
    }

    /// Reads the words after a command's keyword.
    fn command(&self, command: &CommandSpec, words: &[Word]) -> Result<Action> {
        if command.keyword == Keyword::Partition {
            return self.partition(command, words);
        }
        let positional = self.positional(command, words)?;
        if command.keyword == Keyword::Workload {
            return self.workload(command, positional[0], words);
        }
        let options = read_options(command, words, &[])?;
        Ok(match (command.keyword, &positional[..]) {
            (Keyword::Crash, [node]) => Action::Crash(self.node(node)?),
            (Keyword::Restart, [node]) => Action::Restart(self.node(node)?),
            (Keyword::Pause, [node]) => Action::Pause(self.node(node)?),
            (Keyword::Resume, [node]) => Action::Resume(self.node(node)?),
            (Keyword::Heal, []) => Action::Heal,
            (Keyword::Settle, []) => Action::Settle,
            (Keyword::Link, [from, to]) => Action::Link {
                from: self.node(from)?,
                to: self.node(to)?,
                change: options.link_change()?,
            },
            (Keyword::Network, []) => Action::Network(options.link_change()?),
            (Keyword::Drop, [message]) => Action::Message {
                which: self.selector(message)?,
                surgery: MessageChange::Drop,
            },
            (Keyword::Duplicate, [message]) => Action::Message {
                which: self.selector(message)?,
                surgery: MessageChange::Duplicate,
            },
            (Keyword::Deliver, [message, _in, delay]) => Action::Message {
                which: self.selector(message)?,
                surgery: MessageChange::DeliverIn(delay.read(actions::read_duration_us)?),
            },
            (Keyword::Timeout, [node, timer]) => Action::Timeout {
                node: self.node(node)?,
                timer: timer.read_as(ArgType::Text, |doc| self.cx.read_timer(doc))?,
            },
            (Keyword::Timer, [node, timer, _in, delay]) => Action::Timer {
                node: self.node(node)?,
                timer: timer.read_as(ArgType::Text, |doc| self.cx.read_timer(doc))?,
                due_in_us: delay.read(actions::read_duration_us)?,
            },
            _ => unreachable!("each command has the arguments that COMMANDS lists"),
        })
    }

    /// Reads the name of a process of any role.
    fn node(&self, word: &Word) -> Result<NodeId> {
        word.read_as(ArgType::Text, |doc| self.cx.read_node(doc, &[]))
    }

    /// The words without a key, if there is exactly one for each positional argument.
    fn positional<'w>(&self, command: &CommandSpec, words: &'w [Word]) -> Result<Vec<&'w Word>> {
        let usage = command.usage;
        let positional: Vec<&Word> = words.iter().filter(|word| word.key.is_none()).collect();
        for (word, arg_type) in positional.iter().zip(command.positional) {
            if *arg_type == ArgType::In && word.text != "in" {
                return word.error(format!("expected \"in\", as in: {usage}"));
            }
        }
        match positional.get(command.positional.len()..) {
            Some([]) => Ok(positional),
            Some([extra, ..]) => extra.error(format!("too many arguments; example: {usage}")),
            None => self.end.error(format!(
                "missing argument; example: {}",
                with_names(usage, self.cx.names)
            )),
        }
    }

    /// A message's id, or `P1->P2#3` for the third message on a link.
    fn selector(&self, word: &Word) -> Result<MessageSelector> {
        let Some((from, to, n)) = word.split_link() else {
            return word.read(actions::read_id).map(MessageSelector::Id);
        };
        let node =
            |name, text| self.read_part(name, &quote(text), |doc| self.cx.read_node(doc, &[]));
        Ok(MessageSelector::OnLink {
            from: node("from", from)?,
            to: node("to", to)?,
            n: self.read_part("n", &to_json(n), actions::read_number_on_link)?,
        })
    }

    /// Reads the sides of a partition, as in `P1 P2 | P3`.
    fn partition(&self, command: &CommandSpec, words: &[Word]) -> Result<Action> {
        let usage = command.usage;
        if let Some(word) = words.iter().find(|word| word.key.is_some()) {
            return word.error(format!("expected process names, as in: {usage}"));
        }
        let words: Vec<Word> = words.iter().flat_map(Word::split_sides).collect();
        let sides = words.split(|word| word.is("|"));
        if sides.clone().any(<[Word]>::is_empty) {
            return self
                .end
                .error(format!("each side needs a process, as in: {usage}"));
        }
        let mut seen = Vec::new();
        let mut member =
            |word: &Word| word.read_as(ArgType::Text, |doc| self.cx.read_member(doc, &mut seen));
        let groups = sides.map(|side| side.iter().map(&mut member).collect());
        groups.collect::<Result<_>>().map(Action::Partition)
    }

    /// Reads a `workload` command. Its `key=value` words are a mix of the command's own options,
    /// such as `count`, and arguments for the operation called `name`.
    fn workload(&self, command: &CommandSpec, name: &Word, words: &[Word]) -> Result<Action> {
        let cx = self.cx;
        let mut operation_words = words.to_vec();
        operation_words.retain(|word| word.key.is_some() && command.option(word).is_none());

        // An error in the options is reported before an unknown operation. So check the options
        // first, as if an unknown operation had no parameters.
        let operation_or_error = self.operation(name, &operation_words);
        let params: &[Param] = match &operation_or_error {
            Ok(operation) => operation.args,
            Err(_) => &[],
        };
        let options = read_options(command, words, params)?;
        let operation = operation_or_error?;

        // Older programs may declare their own `arrivals` parameter. If so, pass the word to the
        // operation instead of reading it as an option.
        let mut is_poisson = false;
        if params.iter().any(|param| param.name == "arrivals") {
            if let Some(&word) = options.by_name.get("arrivals") {
                operation_words.push(word.clone());
            }
        } else {
            is_poisson = options
                .read("arrivals", ArgType::Text, actions::read_is_poisson)?
                .unwrap_or(false);
        }
        let given = Arguments::of(operation, &operation_words)?;

        let read_nodes = |doc: &JsonValue<'_>| cx.read_workload_nodes(doc, operation);
        let nodes = match options.read("nodes", ArgType::Nodes, read_nodes)? {
            Some(nodes) => nodes,
            None => {
                let all = list(cx.processes_with(operation.at).map(|(name, _)| quote(name)));
                self.read_part("nodes", &all, read_nodes)?
            }
        };
        let Some(count) = options.read("count", ArgType::Json, actions::read_count)? else {
            return self.missing("count");
        };
        let every_us = match (options.by_name.get("every"), options.by_name.get("rate")) {
            (Some(every), None) => every.read_as(ArgType::Json, actions::read_interval_us)?,
            (None, Some(rate)) => rate.read_as(ArgType::Json, actions::read_rate_as_interval_us)?,
            _ => return self.end.error(actions::NEEDS_ONE_INTERVAL),
        };

        // Unlike a single request, a workload may omit any argument.
        let mut args = self.fields(operation, &given, |_| false)?;
        args.set_poisson_arrivals(is_poisson);
        Ok(Action::Workload(Workload {
            operation,
            nodes,
            count,
            every_us,
            args,
        }))
    }
}

/// The command's own `name=value` arguments. Any other must be one of `params`.
fn read_options<'a>(
    command: &CommandSpec,
    words: &'a [Word],
    params: &[Param],
) -> Result<Arguments<'a>> {
    let mut options = Arguments::default();
    for word in words {
        if let Some((name, _)) = command.option(word) {
            options.insert(name, word)?;
        } else if let Some(key) = &word.key
            && params.iter().all(|param| param.name != key)
        {
            return word.error(format!(
                "unknown argument {key}; example: {}",
                command.usage
            ));
        }
    }
    Ok(options)
}
