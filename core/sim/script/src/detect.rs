//! Recognises scripts among other texts, without compiling them.

use crate::command::Verb;
use crate::curl;
use crate::header::labs_called;
use crate::http::may_have_request;
use crate::notation::arrows::{is_diagram_start, is_plain_arrow};
use crate::notation::compact::split_event;
use crate::parse::{Script, Statement, read_statements};
use crate::rows::is_row_verb;
use crate::source::{Line, LineKind, body, lines, with_keyword};
use crate::words::find_keyword;
use lightcone_base::decode::truncate_to_bytes;
use lightcone_scenario::Labs;
use lightcone_split::split_point;

/// Only this many bytes at the start of a text are examined.
const HEAD_BYTES: usize = 8_000;

/// The text of the `lab` line.
pub fn lab_id(text: &str) -> Option<&str> {
    with_keyword(&lines(text), "lab")
        .next()
        .map(|line| line.rest.text)
}

/// The id of a script's lab, as far as the text tells it. Without a `lab` line, HTTP requests choose
/// the lab by their paths, and only the labs themselves know those.
pub fn lab_id_or_default(labs: Labs, text: &str) -> Option<&str> {
    let has_request = || body(&lines(text)).any(|line| may_have_request(line.whole));
    lab_id(text).or_else(|| (!has_request()).then(|| labs.native[0].summary().id))
}

/// Whether a `lab` line names the user's Python file.
pub fn is_program_file(lab_id: &str) -> bool {
    lab_id.to_lowercase().ends_with(".py")
}

/// The text of the `title` line.
pub fn title(text: &str) -> Option<&str> {
    with_keyword(&lines(text), "title")
        .next()
        .map(|line| line.rest.text)
}

/// Whether a text is meant as a script or in one of the other notations, even if it has mistakes.
///
/// Logs also have lines such as `P1: send m1`, so without a header every line must have the form of
/// a script's.
pub fn is_script(labs: Labs, text: &str) -> bool {
    let mut lines = lines(truncate_to_bytes(text, HEAD_BYTES));
    if text.len() > HEAD_BYTES && lines.len() > 1 {
        // Ignore the last line, which may be cut off.
        lines.pop();
    }

    // Mermaid's settings start with `%%{` and can span several lines, so the diagram may start on
    // any later line.
    if lines
        .first()
        .is_some_and(|line| line.whole.text.starts_with("%%{"))
    {
        return lines.iter().any(|line| is_diagram_start(line.whole.text));
    }
    // Skip comments, including Mermaid's (`%%`) and PlantUML's (`'`).
    lines
        .retain(|line| line.kind != LineKind::Comment && !line.whole.text.starts_with(['%', '\'']));
    let Some(first) = lines.first().map(|line| line.whole.text) else {
        return false;
    };
    // Mermaid may start with front matter between two `---` lines. The diagram must follow it.
    if first == "---" {
        let after_front_matter = lines[1..]
            .iter()
            .skip_while(|line| line.whole.text != first)
            .nth(1);
        return after_front_matter.is_some_and(|line| is_diagram_start(line.whole.text));
    }
    let is_markup_or_json = first.starts_with(['<', '{']);
    if is_markup_or_json {
        return false;
    }

    let body: Vec<Line<'_>> = body(&lines).collect();
    is_diagram_start(first)
        || has_header(labs, &lines)
        || is_demo(&body)
        || are_arrows(&body)
        || are_compact_rows(&body)
        || are_rows_or_commands(labs, &body)
}

fn has_header(labs: Labs, lines: &[Line<'_>]) -> bool {
    let mut leading = lines.iter().take_while(|line| line.kind != LineKind::Body);
    let names_lab = |line: &Line<'_>| {
        line.kind == LineKind::Header("lab")
            && (is_program_file(line.rest.text) || !labs_called(labs, line.rest.text).is_empty())
    };
    let starts_with_header = leading.any(|line| {
        let (first_word, _) = line.whole.split_first();
        names_lab(line) || ["lab", "title", "names"].contains(&first_word)
    });

    // Further down, only `lab mesi` counts, because `lab: mesi` is more likely to be YAML.
    starts_with_header
        || lines
            .iter()
            .any(|line| line.whole.text.starts_with("lab ") && names_lab(line))
}

/// Whether at least a third of the lines call curl. A demo may start its services first, while a
/// log that mentions curl mostly has other lines.
fn is_demo(body: &[Line<'_>]) -> bool {
    let is_call = |line: &&Line<'_>| curl::command_of(line.whole).is_some();
    let calls = body.iter().filter(is_call).count();
    calls > 0 && calls * 3 >= body.len()
}

/// Whether a line seems to contain a clock or JSON, which suggests a log.
fn has_data(line: &Line<'_>) -> bool {
    line.whole.text.contains(['{', '['])
}

fn are_arrows(body: &[Line<'_>]) -> bool {
    let is_arrow = |line: &Line<'_>| is_plain_arrow(line.whole.text) && !has_data(line);
    let is_declaration = |line: &Line<'_>| {
        find_keyword(line.whole.split_first().0, ["participant", "actor", "note"]).is_some()
    };
    body.iter().any(is_arrow)
        && body
            .iter()
            .all(|line| is_arrow(line) || is_declaration(line))
}

/// Whether all lines are rows in the compact notation, in which no word is longer than `NULL`.
fn are_compact_rows(body: &[Line<'_>]) -> bool {
    let mut events = Vec::new();
    for line in body {
        match line.whole.split_label() {
            Some((_, rest)) if !has_data(line) => events.extend(rest.text.split_whitespace()),
            _ => return false,
        }
    }
    let are_short = events
        .iter()
        .all(|word| word.chars().count() <= "NULL".len());
    are_short && events.iter().any(|word| split_event(word).is_some())
}

#[split_point("script")]
fn are_rows_or_commands(labs: Labs, body: &[Line<'_>]) -> bool {
    let Ok(Script {
        rows, vocabulary, ..
    }) = Script::without_statements(labs, body, None)
    else {
        return false;
    };
    let has_row_verb = body
        .iter()
        .flat_map(|line| line.whole.text.split([' ', '\t', ',', ':']))
        .any(is_row_verb);
    let is_command = |statement: &Statement| {
        statement.command.verb != Verb::Json && statement.is_valid(&vocabulary)
    };
    let is_script_line = |line: &Line<'_>| {
        if rows.has_line(line) {
            return has_row_verb && !has_data(line);
        }
        read_statements(line.whole, &vocabulary)
            .is_ok_and(|statements| statements.iter().all(is_command))
    };
    !body.is_empty() && body.iter().all(is_script_line)
}
