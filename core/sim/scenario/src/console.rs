//! Console commands: `P1 send P2 "hello"`, `crash P1`, `partition P1 P2 | P3`, or an HTTP-style
//! request.
//!
//! A line is translated to an action's JSON and parsed from that, so the console, files and links
//! accept the same actions. [`complete`] provides completions.

mod commands;
mod complete;
mod sequence;
mod tokenize;
mod write;

pub use commands::{COMMANDS, CommandSpec};
pub use complete::{Completion, complete};
pub use sequence::parse_sequence;
#[doc(hidden)]
pub use tokenize::delimited_len;
pub use write::write;

use super::http::{self, column};
use super::{ParseContext, read_action};
use commands::{NamedArg, NamedArgType, PositionalArg, PositionalArgType};
use lightcone_base::json::{InputError, JsonObject, JsonValue, list, quote};
use lightcone_spec::{Operation, Param, ParamType};
use lightcone_trace::Action;
use tokenize::{Token, tokenize};

/// Parses a console line. Errors give the column.
pub fn parse(line: &str, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    if is_http(line, cx) {
        let action = http::parse(line, cx)?;
        cx.validate_request(&action)
            .map_err(|invalid| InputError::new("column 1", invalid.to_string()))?;
        return Ok(action);
    }
    let translated = translate(line, cx)?;
    let doc = JsonValue::parse(&translated.json).map_err(|e| translated.with_error_column(&e))?;
    read_action(&doc, cx).map_err(|e| translated.with_error_column(&e))
}

/// Whether a line starts with an HTTP method: an upper-case word that is not a process name.
fn is_http(line: &str, cx: &ParseContext<'_>) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    first.len() > 2
        && first.bytes().all(|b| b.is_ascii_uppercase())
        && !cx.names.iter().any(|n| n == first)
}

/// A line as the JSON of an action.
struct JsonCommand {
    json: String,
    /// Maps JSON paths to columns of the line.
    path_columns: Vec<(String, usize)>,
}

impl JsonCommand {
    /// The error with the column in place of the path.
    fn with_error_column(&self, e: &InputError) -> InputError {
        let rest = |path: &str| {
            e.path
                .strip_prefix(path)
                .filter(|r| r.is_empty() || r.starts_with(['.', '[']))
        };
        let found = self
            .path_columns
            .iter()
            .filter_map(|(path, column)| Some((rest(path)?, *column)));
        match found.min_by_key(|(rest, _)| rest.len()) {
            Some((rest, column)) => {
                InputError::new(format!("column {column}{rest}"), e.what.clone())
            }
            None => InputError::new("column 1", e.what.clone()),
        }
    }
}

/// Translates a line to JSON, recording the column of each value.
struct JsonTranslator<'a> {
    line: &'a str,
    path_columns: Vec<(String, usize)>,
}

impl<'a> JsonTranslator<'a> {
    fn value_column(&self, token: &Token<'a>) -> usize {
        column(self.line, token.value_offset)
    }

    fn error_at<T>(&self, token: &Token<'a>, message: impl Into<String>) -> Result<T, InputError> {
        Err(InputError::new(
            format!("column {}", column(self.line, token.offset)),
            message,
        ))
    }

    /// Reports missing input at the end of the line.
    fn error_at_end<T>(&self, message: impl Into<String>) -> Result<T, InputError> {
        Err(InputError::new(
            format!("column {}", self.end_column()),
            message,
        ))
    }

    fn end_column(&self) -> usize {
        column(self.line, self.line.trim_end().len())
    }

    fn record_column(&mut self, path: impl Into<String>, token: &Token<'a>) {
        let column = self.value_column(token);
        self.path_columns.push((path.into(), column));
    }

    fn finish(self, kind: &str, mut inner: JsonObject) -> JsonCommand {
        JsonCommand {
            json: JsonObject::new().raw(kind, &inner.end()).end(),
            path_columns: self.path_columns,
        }
    }
}

fn translate(line: &str, cx: &ParseContext<'_>) -> Result<JsonCommand, InputError> {
    let start = line.len() - line.trim_start().len();
    if line.trim_start().starts_with('{') {
        return Ok(JsonCommand {
            json: line.to_string(),
            path_columns: vec![("$".into(), column(line, start))],
        });
    }
    let tokens = tokenize(line)?;
    let mut translator = JsonTranslator {
        line,
        path_columns: Vec::new(),
    };
    let Some((first, rest)) = tokens.split_first() else {
        return translator.error_at_end(
            "a line must start with a process, a command such as crash, a method such as GET, or {",
        );
    };
    translator
        .path_columns
        .push(("$".into(), column(line, start)));
    if first.key.is_none() && cx.names.iter().any(|name| name == first.text) {
        return translate_request(translator, first, rest, cx);
    }
    let command = COMMANDS
        .iter()
        .find(|command| first.key.is_none() && command.name == first.text);
    match command {
        Some(command) if command.name == "partition" => {
            translate_partition(translator, command, rest)
        }
        Some(command) => translate_command(translator, command, rest, cx),
        None => {
            let command_names: Vec<&str> = COMMANDS.iter().map(|command| command.name).collect();
            let found = quote(&line[first.offset..first.end]);
            let message = format!(
                "{found} is neither a process ({}) nor a command ({})",
                cx.names.join(", "),
                command_names.join(", ")
            );
            translator.error_at(first, message)
        }
    }
}

/// Translates `P1 send P2 "hello"`. Arguments are positional or `name=value`.
fn translate_request<'a>(
    mut translator: JsonTranslator<'a>,
    node: &Token<'a>,
    rest: &[Token<'a>],
    cx: &ParseContext<'_>,
) -> Result<JsonCommand, InputError> {
    let Some((name, values)) = rest.split_first() else {
        let operation_names = accepted_operations(node.text, cx)
            .map(|o| o.name)
            .collect::<Vec<_>>()
            .join(", ");
        if operation_names.is_empty() {
            return translator.error_at_end(format!("{} accepts no requests", node.text));
        }
        return translator.error_at_end(format!(
            "expected an operation for {}: {operation_names}",
            node.text
        ));
    };
    translator.record_column("$.request.node", node);
    translator.record_column("$.request.op", name);
    let end = translator.end_column();
    translator.path_columns.push(("$.request.args".into(), end));
    let mut inner = JsonObject::new();
    inner
        .text("node", node.text)
        .raw("op", &to_json_string(name.text));
    if let Some(operation) = find_operation(name.text, values, cx) {
        inner.raw(
            "args",
            &translate_args(&mut translator, operation, values, "$.request.args", true)?.end(),
        );
    }
    Ok(translator.finish("request", inner))
}

/// A listed operation. If the lab takes any request, it also has the arguments that are named in
/// `tokens`.
fn find_operation(
    name: &str,
    tokens: &[Token<'_>],
    cx: &ParseContext<'_>,
) -> Option<&'static Operation> {
    let keys: Vec<String> = tokens
        .iter()
        .filter_map(|token| token.key.map(String::from))
        .collect();
    crate::local_messages::with_added_arguments(cx.spec, name, &keys)
        .or_else(|| cx.spec.operation(name))
}

/// The operations that a process accepts.
fn accepted_operations<'a>(
    node: &str,
    cx: &ParseContext<'a>,
) -> impl Iterator<Item = &'static Operation> + use<'a> {
    let role = cx
        .names
        .iter()
        .position(|name| name == node)
        .map(|i| cx.roles[i]);
    let fits = move |o: &&Operation| role.is_some_and(|role| o.is_taken_by(role));
    cx.spec.operations.iter().filter(fits)
}

fn translate_args<'a>(
    translator: &mut JsonTranslator<'a>,
    operation: &'static Operation,
    values: &[Token<'a>],
    path: &str,
    allow_positional: bool,
) -> Result<JsonObject, InputError> {
    let mut given: Vec<(&'static Param, &Token<'a>)> = Vec::new();
    let (mut index, names) = (
        0,
        operation
            .args
            .iter()
            .map(|p| p.name)
            .collect::<Vec<_>>()
            .join(", "),
    );
    let usage_hint = match names.as_str() {
        "" => format!("{} takes no arguments", operation.name),
        names => format!("{} takes {names}", operation.name),
    };
    for token in values {
        let param = match token.key {
            Some(key) => operation.args.iter().find(|p| p.name == key),
            None if allow_positional => {
                index += 1;
                operation.args.get(index - 1)
            }
            None => None,
        };
        match param {
            Some(param) if given.iter().any(|(p, _)| p.name == param.name) => {
                return translator.error_at(token, format!("{} is given twice", param.name));
            }
            Some(param) => given.push((param, token)),
            None if token.key.is_some() || operation.args.is_empty() => {
                return translator.error_at(token, usage_hint);
            }
            None => {
                return translator.error_at(
                    token,
                    format!("{usage_hint}; put quotes around text that contains spaces"),
                );
            }
        }
    }
    let mut inner = JsonObject::new();
    for param in operation.args {
        if let Some((_, token)) = given.iter().find(|(p, _)| p.name == param.name) {
            translator.record_column(format!("{path}.{}", param.name), token);
            inner.raw(param.name, &value_json(param.takes, token.text));
        }
    }
    Ok(inner)
}

/// Converts a word to JSON for the expected type. Names and strings need no quotes.
fn value_json(param_type: ParamType, text: &str) -> String {
    match param_type {
        ParamType::Text { .. }
        | ParamType::Choice(_)
        | ParamType::Node(_)
        | ParamType::NodeOr { .. } => to_json_string(text),
        _ => to_json_value(text),
    }
}

/// Quotes the text unless it is already quoted.
fn to_json_string(text: &str) -> String {
    if text.starts_with('"') {
        text.to_string()
    } else {
        quote(text)
    }
}

/// Keeps valid JSON and quotes anything else.
fn to_json_value(text: &str) -> String {
    if JsonValue::parse(text).is_ok() {
        text.to_string()
    } else {
        quote(text)
    }
}

/// `partition P1 P2 | P3`.
fn translate_partition<'a>(
    mut translator: JsonTranslator<'a>,
    command: &CommandSpec,
    rest: &[Token<'a>],
) -> Result<JsonCommand, InputError> {
    let mut groups: Vec<Vec<String>> = vec![Vec::new()];
    for token in rest {
        let mut offset = token.value_offset;
        if token.key.is_some() {
            return translator.error_at(
                token,
                format!("expected process names, as in: {}", command.usage),
            );
        }
        for (i, piece) in token.text.split('|').enumerate() {
            if i > 0 {
                groups.push(Vec::new());
            }
            if !piece.is_empty() {
                let group = groups.len() - 1;
                let path = format!("$.partition.groups[{group}][{}]", groups[group].len());
                translator
                    .path_columns
                    .push((path, column(translator.line, offset)));
                groups[group].push(to_json_string(piece));
            }
            offset += piece.len() + 1;
        }
    }
    if groups.iter().any(Vec::is_empty) {
        return translator.error_at_end(format!(
            "each side needs a process, as in: {}",
            command.usage
        ));
    }
    let mut inner = JsonObject::new();
    inner.list("groups", groups.iter().map(list));
    Ok(translator.finish("partition", inner))
}

/// A verb's usage example, with this run's process names.
fn usage_example(command: &CommandSpec, cx: &ParseContext<'_>) -> String {
    let word = |word: &str| {
        let index = word
            .strip_prefix('P')
            .and_then(|n| n.parse::<usize>().ok())
            .and_then(|n| n.checked_sub(1));
        index
            .and_then(|index| cx.names.get(index))
            .map_or(word.to_string(), Clone::clone)
    };
    command
        .usage
        .split(' ')
        .map(word)
        .collect::<Vec<_>>()
        .join(" ")
}

/// Translates a verb with its positional and named arguments.
fn translate_command<'a>(
    mut translator: JsonTranslator<'a>,
    command: &'static CommandSpec,
    rest: &[Token<'a>],
    cx: &ParseContext<'_>,
) -> Result<JsonCommand, InputError> {
    let mut inner = JsonObject::new();
    let (positional, named): (Vec<&Token<'a>>, Vec<&Token<'a>>) =
        rest.iter().partition(|token| token.key.is_none());
    for (
        i,
        PositionalArg {
            key,
            arg_type: takes,
        },
    ) in command.positional_args.iter().enumerate()
    {
        let Some(token) = positional.get(i) else {
            return translator.error_at_end(format!(
                "missing argument; example: {}",
                usage_example(command, cx)
            ));
        };
        match takes {
            PositionalArgType::Keyword if token.text != *key => {
                return translator.error_at(
                    token,
                    format!("expected \"{key}\", as in: {}", command.usage),
                );
            }
            PositionalArgType::Keyword => continue,
            PositionalArgType::Number
                if let Some((from, to, n)) =
                    split_link_message_ref(token.text).filter(|_| *key == "id") =>
            {
                inner
                    .text("from", from)
                    .text("to", to)
                    .raw("n", &to_json_value(n))
            }
            PositionalArgType::Number => inner.raw(key, &to_json_value(token.text)),
            PositionalArgType::Node | PositionalArgType::Timer | PositionalArgType::Operation => {
                inner.raw(key, &to_json_string(token.text))
            }
        };
        translator.record_column(format!("$.{}.{key}", command.action_kind), token);
    }
    if let Some(token) = positional.get(command.positional_args.len()) {
        return translator.error_at(
            token,
            format!("too many arguments; example: {}", command.usage),
        );
    }
    if let Some((key, value)) = command.fixed_field {
        inner.raw(key, value);
    }
    let operation = match command.positional_args {
        [
            PositionalArg {
                arg_type: PositionalArgType::Operation,
                ..
            },
        ] => {
            let is_own = |key: &str| {
                command
                    .named_args
                    .iter()
                    .any(|own| own.name == key || own.json_key == key)
            };
            let others: Vec<Token<'a>> = named
                .iter()
                .filter(|t| !t.key.is_some_and(is_own))
                .copied()
                .cloned()
                .collect();
            find_operation(positional[0].text, &others, cx)
        }
        _ => None,
    };
    let (mut arguments, mut given_keys): (Vec<Token<'a>>, Vec<&'static str>) =
        (Vec::new(), Vec::new());
    for token in named {
        let name = token.key.unwrap_or_default();
        let matches_name = |key: &&NamedArg| key.name == name || key.json_key == name;
        match command.named_args.iter().find(matches_name) {
            Some(key) if given_keys.contains(&key.name) => {
                return translator.error_at(token, format!("{} is given twice", key.name));
            }
            Some(key) => {
                given_keys.push(key.name);
                translator
                    .record_column(format!("$.{}.{}", command.action_kind, key.json_key), token);
                inner.raw(key.json_key, &named_arg_json(key.arg_type, token.text));
            }
            None if operation.is_some_and(|o| o.args.iter().any(|p| p.name == name)) => {
                arguments.push(token.clone())
            }
            None => {
                return translator.error_at(
                    token,
                    format!("unknown argument {name}; example: {}", command.usage),
                );
            }
        }
    }
    if let Some(operation) = operation {
        if !given_keys.contains(&"nodes") {
            let fits = |role: &&str| operation.is_taken_by(role);
            let nodes = cx.names.iter().zip(cx.roles).filter(|(_, role)| fits(role));
            inner.list("nodes", nodes.map(|(name, _)| quote(name)));
        }
        let path = format!("$.{}.args", command.action_kind);
        inner.raw(
            "args",
            &translate_args(&mut translator, operation, &arguments, &path, false)?.end(),
        );
    }
    let end = translator.end_column();
    // Report missing keys at the end of the line.
    translator
        .path_columns
        .push((format!("$.{}", command.action_kind), end));
    Ok(translator.finish(command.action_kind, inner))
}

/// Splits `P1->P2#3`, the third message on a link.
fn split_link_message_ref(text: &str) -> Option<(&str, &str, &str)> {
    let (link, n) = text.split_once('#')?;
    link.split_once("->").map(|(from, to)| (from, to, n))
}

/// The value of a verb's key as JSON.
fn named_arg_json(arg_type: NamedArgType, text: &str) -> String {
    match arg_type {
        NamedArgType::Nodes if !text.starts_with('[') => list(text.split(',').map(quote)),
        NamedArgType::Delay => match text.split_once("..") {
            Some((min, max)) => format!(
                "{{\"uniform\":{}}}",
                list([to_json_value(min), to_json_value(max)])
            ),
            None => to_json_value(text),
        },
        NamedArgType::Nodes | NamedArgType::Number | NamedArgType::Bool => to_json_value(text),
    }
}
