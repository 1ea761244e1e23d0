//! Sequences in textbook notation, such as `C1 R A, C2 W A`.

use crate::ParseContext;
use crate::words::{Dialect, Fragment, Word};
use lightcone_base::format::shorten;
use lightcone_base::json::InputError;
use lightcone_spec::{Operation, ParamType};
use lightcone_trace::Action;

/// The most steps in a sequence. This is far more than anyone types.
const STEPS_MAX: usize = 1_000;
/// How much of a step an error quotes.
const CITED_CHARS_MAX: usize = 40;

/// Parses console lines separated by commas, semicolons or line breaks. Case does not matter in the
/// names of processes and operations, an operation may be abbreviated or conjugated
/// (`C1 writes x`), and a missing value is the number of its step.
pub fn parse_sequence(text: &str, cx: &ParseContext<'_>) -> Result<Vec<Action>, InputError> {
    let step = |(number, line): (usize, &str)| {
        let action = if number > STEPS_MAX {
            Err(format!("a sequence can have at most {STEPS_MAX} steps"))
        } else if let Some(words) = expand_abbreviation(line, number, cx) {
            super::parse_words(&words, cx).map_err(|error| error.message)
        } else {
            super::parse(line, cx).map_err(|error| error.what)
        };
        let location = format!("step {number}, “{}”", shorten(line, CITED_CHARS_MAX));
        action.map_err(|problem| InputError::new(location, problem))
    };
    (1..).zip(split_steps(text)).map(step).collect()
}

/// Splits at the separators outside quotes and brackets.
fn split_steps(text: &str) -> impl Iterator<Item = &str> {
    let mut depth = 0;
    let mut quoted = false;
    let mut escaped = false;
    let is_separator = move |c: char| {
        if c == '"' && !escaped {
            quoted = !quoted;
        }
        escaped = !escaped && c == '\\';
        match c {
            '[' | '{' if !quoted => depth += 1,
            ']' | '}' if !quoted => depth -= 1,
            _ => {}
        }
        !quoted && depth == 0 && ",;\n".contains(c)
    };
    text.split(is_separator)
        .map(str::trim)
        .filter(|line| !line.is_empty())
}

/// The words of a request, with its process and operation spelled out. `None` if the line does not
/// start with a process and an operation. `number` is the step's, counted from 1.
fn expand_abbreviation(line: &str, number: usize, cx: &ParseContext<'_>) -> Option<Vec<Word>> {
    let mut words = Fragment::of(line).words(Dialect::Console).ok()?;
    let [process, name, ..] = &mut words[..] else {
        return None;
    };
    let label = process.text.trim_end_matches(':');
    let id = cx.names.iter().find(|id| id.eq_ignore_ascii_case(label))?;

    let typed = name.text.to_lowercase();
    let abbreviated = cx
        .operations_of(cx.find_node(id)?)
        .find(|o| o.name.starts_with(&typed));
    let conjugated = || cx.spec.operation(typed.strip_suffix('s')?);
    let operation = cx
        .spec
        .operation(&typed)
        .or(abbreviated)
        .or_else(conjugated)?;

    *process = process.with_text(id);
    name.key = None;
    expand_request(&mut words, operation, number);
    Some(words)
}

/// Spells out the operation of `C1 W x`, and adds `number` if the value is missing.
pub fn expand_request(words: &mut Vec<Word>, operation: &Operation, number: usize) {
    words[1].text = operation.name.into();
    // The first two words are the process and the operation.
    let given_count = words.len() - 2;
    let first_missing = operation.args.get(given_count);
    if first_missing.is_some_and(|param| param.default.is_none() && param.takes == ParamType::Json)
    {
        words.push(words[1].with_text(number.to_string()));
    }
}
