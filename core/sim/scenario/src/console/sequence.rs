//! Sequences in textbook notation, such as `C1 R A, C2 W A`.

use super::accepted_operations;
use super::tokenize::tokenize;
use crate::ParseContext;
use lightcone_base::format::shorten;
use lightcone_base::json::InputError;
use lightcone_spec::ParamType;
use lightcone_trace::Action;

/// Far more than anyone types.
const STEPS_MAX: usize = 1_000;

/// Parses console lines separated by commas, semicolons or line breaks. Case does not matter in the
/// names of processes and operations, an operation may be abbreviated or conjugated
/// (`C1 writes x`), and a missing value is the number of its step.
pub fn parse_sequence(text: &str, cx: &ParseContext<'_>) -> Result<Vec<Action>, InputError> {
    let step = |(number, line): (usize, &str)| {
        let location = format!("step {number}, “{}”", shorten(line, 40));
        if number > STEPS_MAX {
            return Err(InputError::new(
                location,
                format!("a sequence can have at most {STEPS_MAX} steps"),
            ));
        }
        super::parse(
            expand_abbreviation(line, number, cx)
                .as_deref()
                .unwrap_or(line),
            cx,
        )
        .map_err(|error| InputError::new(location, error.what))
    };
    (1..).zip(split_steps(text)).map(step).collect()
}

/// Splits at the separators outside quotes and brackets.
fn split_steps(text: &str) -> impl Iterator<Item = &str> {
    let (mut depth, mut quoted, mut escaped) = (0, false, false);
    let is_separator = move |c: char| {
        quoted ^= c == '"' && !escaped;
        escaped = !escaped && c == '\\';
        if !quoted {
            depth += i32::from("[{".contains(c)) - i32::from("]}".contains(c));
        }
        !quoted && depth == 0 && ",;\n".contains(c)
    };
    text.split(is_separator)
        .map(str::trim)
        .filter(|line| !line.is_empty())
}

/// An abbreviated request as a full console line.
fn expand_abbreviation(line: &str, number: usize, cx: &ParseContext<'_>) -> Option<String> {
    let tokens = tokenize(line).ok()?;
    let [node, name, given @ ..] = &tokens[..] else {
        return None;
    };
    let node = cx
        .names
        .iter()
        .find(|known| known.eq_ignore_ascii_case(node.text.trim_end_matches(':')))?;
    let typed = name.text.to_lowercase();
    let abbreviated = || accepted_operations(node, cx).find(|o| o.name.starts_with(&typed));
    let conjugated = || cx.spec.operation(typed.strip_suffix('s')?);
    let operation = cx
        .spec
        .operation(&typed)
        .or_else(abbreviated)
        .or_else(conjugated)?;
    let lacks_value = operation
        .args
        .get(given.len())
        .is_some_and(|p| p.default.is_none() && p.takes == ParamType::Json);
    let value = if lacks_value {
        number.to_string()
    } else {
        String::new()
    };
    Some(format!(
        "{node} {}{} {value}",
        operation.name,
        &line[name.end..]
    ))
}
