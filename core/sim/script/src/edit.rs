//! Changes a script for a user who clicks, and keeps the rest of the text as it was written.

mod commands;
mod names;
mod rows;

pub use commands::{EditedScript, Insertion, compile_possible, insert};
pub use names::{rename_event, rename_process};
pub use rows::with_rows_of;

use crate::parse::Script;
use crate::print::{header_lines, print, settings, with_time, write_action};
use crate::source::{LineKind, fragments, lines, with_keyword};
use crate::vocabulary::Vocabulary;
use crate::{CompiledScript, Result, compile_script};
use lightcone_base::json::millis_text;
use lightcone_scenario::{Labs, Scenario};
use lightcone_trace::{ActionTime, PlannedAction};
use std::ops::Range;

/// Of spans that overlap, the first counts.
pub(crate) fn replace_spans(text: &str, mut replacements: Vec<(Range<usize>, String)>) -> String {
    replacements.sort_by_key(|(span, _)| span.start);
    let (mut result, mut copied) = (String::new(), 0);
    for (span, replacement) in replacements {
        if span.start >= copied {
            result.extend([&text[copied..span.start], &replacement]);
            copied = span.end;
        }
    }
    result + &text[copied..]
}

/// The line that contains a byte, with its line break.
fn line_around(text: &str, offset: usize) -> Range<usize> {
    text[..offset].rfind('\n').map_or(0, |end| end + 1)
        ..text[offset..]
            .find('\n')
            .map_or(text.len(), |len| offset + len + 1)
}

/// `offset` is the start of a line, or the end of the text.
fn insert_line(text: &str, offset: usize, line: &str) -> String {
    let (before, after) = text.split_at(offset);
    format!(
        "{before}{}{line}\n{after}",
        if before.is_empty() || before.ends_with('\n') {
            ""
        } else {
            "\n"
        }
    )
}

/// Adds a line at the end, but inside a Markdown fence.
fn append_line(text: &str, line: &str) -> String {
    insert_line(
        text,
        fragments(text)
            .last()
            .map_or(text.len(), |last| line_around(text, last.offset).end),
        line,
    )
}

fn add_header_line(text: &str, line: &str) -> String {
    let lines = lines(text);
    let leading = lines.iter().take_while(|line| line.kind != LineKind::Body);
    let last = leading
        .filter(|line| matches!(line.kind, LineKind::Header(_)))
        .last();
    let start = lines
        .first()
        .map_or(0, |first| line_around(text, first.whole.offset).start);
    insert_line(
        text,
        last.map_or(start, |last| line_around(text, last.whole.offset).end),
        line,
    )
}

/// Replaces all lines with a keyword by one, or by none if the value is empty.
fn set_header_line(text: &str, keyword: &'static str, value: &str) -> String {
    let mut line = (!value.is_empty()).then(|| format!("{keyword} {value}\n"));
    let replaced = with_keyword(&lines(text), keyword)
        .map(|old| {
            (
                line_around(text, old.whole.offset),
                line.take().unwrap_or_default(),
            )
        })
        .collect();
    line.map_or_else(
        || replace_spans(text, replaced),
        |line| add_header_line(text, line.trim_end()),
    )
}

fn set_setting(text: &str, key: &str, value: &str) -> Result<String> {
    let words = crate::header::words_after(&lines(text), "set")?;
    let is_key = |typed: &String| {
        typed.eq_ignore_ascii_case(key) || (key.contains('.') && typed.starts_with(key))
    };
    Ok(
        match words
            .iter()
            .find(|word| word.key.as_ref().is_some_and(is_key))
        {
            Some(word) => replace_spans(text, vec![(word.span.clone(), format!("{key}={value}"))]),
            None => add_header_line(text, &format!("set {key}={value}")),
        },
    )
}

/// The scenario's last script, with the title, seed, settings and switches that the scenario has
/// now.
pub fn with_current_settings(labs: Labs, scenario: &Scenario) -> Result<String> {
    let mut text = scenario.last_script().unwrap_or_default().to_string();
    let written = Script::without_statements(labs, &lines(&text), Some(scenario))?.scenario;
    for (old, (keyword, value)) in header_lines(labs, &written)
        .into_iter()
        .zip(header_lines(labs, scenario))
    {
        if old.1 != value {
            text = set_header_line(&text, keyword, &value);
        }
    }
    let old_settings = settings(&written);
    let mut changed = settings(scenario)
        .into_iter()
        .filter(|setting| !old_settings.contains(setting));
    changed.try_fold(text, |text, (key, value)| set_setting(&text, key, &value))
}

/// Compiles a scenario's script again after a change of its seed, settings or switches, so that its
/// order still holds. A scenario without a script stays as it is.
pub fn recompile(labs: Labs, scenario: Scenario) -> Result<Scenario> {
    if scenario.last_script().is_none() || scenario.script().is_some() {
        return Ok(scenario);
    }
    Ok(compile_script(
        labs,
        &with_current_settings(labs, &scenario)?,
        Some(&scenario),
    )?
    .scenario)
}

fn in_order(scenario: &Scenario) -> Vec<&PlannedAction> {
    let mut actions: Vec<&PlannedAction> = scenario.acts.iter().collect();
    actions.sort_by_key(|planned| {
        if let ActionTime::At(us) = planned.when {
            us
        } else {
            u64::MAX
        }
    });
    actions
}

fn has_same_actions(a: &Scenario, b: &Scenario) -> bool {
    in_order(a) == in_order(b) && a.setup.hold_periods() == b.setup.hold_periods()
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
        .chain([print(labs, scenario)])
        .collect();
    compile_script(labs, &text, Some(scenario))
}

/// The user's own script, if changing its settings or adding lines makes it give exactly this run.
pub fn updated_script(labs: Labs, scenario: &Scenario) -> Option<CompiledScript> {
    scenario.last_script()?;
    let fits = |compiled: &CompiledScript| {
        has_same_actions(&compiled.scenario, scenario)
            && compiled.scenario.until_us == scenario.until_us
    };
    let mut text = with_current_settings(labs, scenario).ok()?;
    let compiled = compile_script(labs, &text, Some(scenario)).ok()?;
    if fits(&compiled) {
        return Some(compiled);
    }
    let end = fragments(&text)
        .last()
        .filter(|line| line.split_first().0 == "until");
    text = replace_spans(
        &text,
        Vec::from_iter(end.map(|line| (line_around(&text, line.offset), String::new()))),
    );
    let vocabulary = Vocabulary::of(scenario);
    let added = scenario.acts.get(compiled.scenario.acts.len()..)?.iter();
    let added: String = added
        .map(|planned| with_time(planned.when, &write_action(&planned.act, &vocabulary)) + "\n")
        .collect();
    text = append_line(
        &text,
        &format!("{added}until {}", millis_text(scenario.until_us)),
    );
    compile_script(labs, &text, Some(scenario))
        .ok()
        .filter(fits)
}
