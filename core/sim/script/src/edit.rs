//! Changes a script for a user who clicks, and keeps the rest of the text as it was written.

mod causes;
mod commands;
mod comparison;
mod draft;
mod drawing;
mod editor;
mod names;
mod rows;
mod texts;

pub use commands::Insertion;
pub use drawing::DrawnAction;
pub use editor::{EditedScript, Editor};
pub use names::{rename_event, rename_process};
use rows::with_rows_of;
pub use texts::with_sentence;

use crate::migrations::unaffected_script;
use crate::parse::Script;
use crate::print::{
    ActionWriter, changed_settings, header_lines, label_lines, print_with, sort_key,
};
use crate::source::{LineKind, fragments, lines, with_keyword};
use crate::{CompiledScript, Result, compile_script};
use lightcone_base::json::millis_text;
use lightcone_scenario::{Labs, Scenario};
use lightcone_trace::PlannedAction;
use std::ops::Range;

/// Replaces several spans of a text. If spans overlap, only the first is replaced.
pub(crate) fn replace_spans(text: &str, mut replacements: Vec<(Range<usize>, String)>) -> String {
    replacements.sort_by_key(|(span, _)| span.start);
    let mut result = String::new();
    let mut copied = 0;
    for (span, replacement) in replacements {
        if span.start >= copied {
            result.extend([&text[copied..span.start], &replacement]);
            copied = span.end;
        }
    }
    result + &text[copied..]
}

fn replace_span(text: &str, span: Range<usize>, replacement: &str) -> String {
    [&text[..span.start], replacement, &text[span.end..]].concat()
}

/// The line that contains a byte, with its line break.
pub(crate) fn line_around(text: &str, offset: usize) -> Range<usize> {
    let (before, after) = text.split_at(offset);
    let mut start = before.rfind('\n').map_or(0, |end| end + 1);
    let end = after.find('\n').map_or(text.len(), |len| offset + len + 1);
    for line in crate::source::split_lines(&text[start..end]) {
        if offset < start + line.len() || start + line.len() == end {
            return start..start + line.len();
        }
        start += line.len();
    }
    start..end
}

/// `offset` is the start of a line, or the end of the text.
pub(crate) fn insert_line(text: &str, offset: usize, line: &str) -> String {
    let (before, after) = text.split_at(offset);
    let is_at_line_start = before.is_empty() || before.ends_with('\n');
    let line_break = if is_at_line_start { "" } else { "\n" };
    format!("{before}{line_break}{line}\n{after}")
}

/// Adds a line at the end, but inside a Markdown fence.
pub(crate) fn append_line(text: &str, line: &str) -> String {
    let offset = match fragments(text).last() {
        Some(last) => line_around(text, last.offset).end,
        None => text.len(),
    };
    insert_line(text, offset, line)
}

/// Adds a line after the header lines at the top, or before the first line if there are none.
fn add_header_line(text: &str, line: &str) -> String {
    let lines = lines(text);
    let leading = lines.iter().take_while(|line| line.kind != LineKind::Body);
    let last = leading
        .filter(|line| matches!(line.kind, LineKind::Header(_)))
        .last();
    let offset = match (last, lines.first()) {
        (Some(last), _) => line_around(text, last.whole.offset).end,
        (None, Some(first)) => line_around(text, first.whole.offset).start,
        (None, None) => 0,
    };
    insert_line(text, offset, line)
}

/// Replaces all lines with a keyword by one, or by none if the value is empty.
fn set_header_line(text: &str, keyword: &'static str, value: &str) -> String {
    let line = (!value.is_empty()).then(|| format!("{keyword} {value}"));
    set_header_lines(text, keyword, line.as_slice())
}

/// Replaces all lines with a keyword by others, in the place of the first.
fn set_header_lines(text: &str, keyword: &'static str, new: &[String]) -> String {
    let mut line = (!new.is_empty()).then(|| new.join("\n") + "\n");
    let mut replaced = Vec::new();
    for old in with_keyword(&lines(text), keyword) {
        replaced.push((
            line_around(text, old.whole.offset),
            line.take().unwrap_or_default(),
        ));
    }
    match line {
        Some(line) => add_header_line(text, line.trim_end()),
        None => replace_spans(text, replaced),
    }
}

fn update_settings(mut text: String, old: &Scenario, new: &Scenario) -> Result<String> {
    for (key, value) in changed_settings(old, new) {
        let words = crate::header::words_after(&lines(&text), "set")?;
        let is_key = |typed: &String| crate::header::find_key(typed, &[key]).is_some();
        let is_choice =
            |word: &_| crate::header::choice_key(new.lab.spec().setup, word) == Some(key);
        let existing = words
            .into_iter()
            .find(|word| word.key.iter().any(is_key) || is_choice(word));
        text = match existing {
            Some(word) => replace_span(&text, word.span, &format!("{key}={value}")),
            None => add_header_line(&text, &format!("set {key}={value}")),
        };
    }
    Ok(text)
}

/// The scenario's last script, with the title, seed, settings, switches and labels that the
/// scenario has now.
pub fn with_current_settings(labs: Labs, scenario: &Scenario) -> Result<String> {
    let mut text = scenario.last_script().unwrap_or_default().to_string();
    let written = Script::without_statements(labs, &lines(&text), Some(scenario))?.scenario;

    let old_lines = header_lines(labs, &written);
    let new_lines = header_lines(labs, scenario);
    for ((_, old_value), (keyword, value)) in old_lines.into_iter().zip(new_lines) {
        if old_value != value {
            text = set_header_line(&text, keyword, &value);
        }
    }
    if written.replacements() != scenario.replacements() {
        text = set_header_lines(&text, "label", &label_lines(scenario));
    }
    update_settings(text, &written, scenario)
}

/// Compiles a scenario's script again after a change of its seed, settings or switches, so that its
/// order still holds. A scenario without a script stays as it is.
pub fn recompile(labs: Labs, scenario: Scenario) -> Result<Scenario> {
    if scenario.last_script().is_none() || scenario.script().is_some() {
        return Ok(scenario);
    }
    Ok(compile_current(labs, &scenario)?.scenario)
}

/// The script without its title, which belongs to the example that it was.
pub fn without_title(script: &CompiledScript) -> Result<CompiledScript> {
    script.compile_edit(&set_header_line(script.text(), "title", ""))
}

fn in_order(scenario: &Scenario) -> Vec<&PlannedAction> {
    let mut actions: Vec<&PlannedAction> = scenario.acts.iter().collect();
    actions.sort_by_key(|planned| sort_key(planned.when));
    actions
}

fn compile_current(labs: Labs, scenario: &Scenario) -> Result<CompiledScript> {
    let text = with_current_settings(labs, scenario)?;
    compile_script(labs, &text, Some(scenario))
}

/// The script that gives exactly this run. It is the user's own if a few more lines can make it
/// fit, and otherwise keeps its comments.
pub fn script_of(labs: Labs, scenario: &Scenario) -> Result<CompiledScript> {
    if let Some(updated) = updated_script(labs, scenario) {
        return Ok(updated);
    }
    let old_lines = lines(scenario.last_script().unwrap_or_default());
    let comments = old_lines
        .iter()
        .filter(|line| line.kind == LineKind::Comment);
    let text: String = comments
        .map(|line| format!("{}\n", line.whole.text))
        .chain([print_with(labs, scenario, ActionWriter::lasting(scenario))])
        .collect();
    compile_script(labs, &text, Some(scenario))
}

/// The user's own script, if changing its settings or adding lines makes it give exactly this run.
pub fn updated_script(labs: Labs, scenario: &Scenario) -> Option<CompiledScript> {
    scenario.last_script()?;
    let fits = |compiled: &CompiledScript| {
        let new = &compiled.scenario;
        in_order(new) == in_order(scenario)
            && new.setup.hold_periods() == scenario.setup.hold_periods()
            && new.until_us == scenario.until_us
    };
    let compiled =
        unaffected_script(labs, scenario).or_else(|| compile_current(labs, scenario).ok())?;
    if fits(&compiled) {
        return Some(compiled);
    }

    // Try adding the actions that the script lacks, each with its exact time, and a new end.
    let mut text = compiled.text().to_string();
    if let Some(last) = fragments(compiled.text()).last()
        && last.split_first().0 == "until"
    {
        text.drain(line_around(&text, last.offset));
    }
    let mut writer = ActionWriter::lasting(scenario);
    let mut added = Vec::new();
    for planned in scenario.acts.get(compiled.scenario.acts.len()..)? {
        added.push(writer.line(planned));
    }
    added.push(format!("until {}", millis_text(scenario.until_us)));
    text = append_line(&text, &added.join("\n"));
    compile_script(labs, &text, Some(scenario))
        .ok()
        .filter(fits)
}
