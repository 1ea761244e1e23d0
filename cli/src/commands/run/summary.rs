//! The result of a run for people: its size, its steps, its rules, and how to look at a violation.

use super::Options;
use crate::terminal::{BOLD, ERROR_STYLE, FAINT, SUCCESS_STYLE, escape_controls, shell_quote};
use lightcone_base::format::pluralize;
use lightcone_base::json::millis_text;
use lightcone_diagram::KeyEvent;
use lightcone_engine::measure::Measurements;
use lightcone_engine::story::Story;
use lightcone_engine::{RulesVerdict, Run, UncheckedReason, unchecked_reasons};
use lightcone_trace::Action;
use std::collections::BTreeMap;

const LOAD_MEASURES: usize = 6;

/// The summary, with ANSI styles, wrapped at `width` columns.
pub(super) fn format_summary(
    run: &Run,
    measured: &Measurements,
    story: &Story,
    steps: &[KeyEvent],
    options: &Options,
    width: usize,
) -> String {
    let scenario = run.scenario();
    let title = escape_controls(&story.title);
    let lab = scenario.lab.spec().id;
    let mut lines = vec![
        format!("{BOLD}{title}{BOLD:#} ({lab}, seed {})", scenario.seed),
        format!(
            "{} and {} in {} ms; trace hash {:016x}",
            pluralize(run.trace().len(), "event", "events"),
            pluralize(run.trace().message_count(), "message", "messages"),
            millis_text(scenario.until_us),
            run.hash()
        ),
        String::new(),
    ];
    lines.extend(steps.iter().map(|step| {
        let number = step.number.map(|number| format!("{number}. "));
        number.unwrap_or_default() + &escape_controls(&step.step.says)
    }));
    lines.extend([escape_controls(&story.outcome), String::new()]);
    lines.extend(load_lines(run, measured));
    lines.extend(rule_lines(run));
    let wrapping = textwrap::Options::new(width)
        .subsequent_indent("  ")
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    let wrapped: Vec<String> = lines
        .iter()
        .map(|line| textwrap::fill(line, &wrapping))
        .collect();
    // Commands are not wrapped, so that they can be copied.
    format!(
        "{}\n\n{}\n",
        wrapped.join("\n"),
        suggested_commands(run, options).join("\n")
    )
}

/// The leading measures of a run with a workload.
fn load_lines(run: &Run, measured: &Measurements) -> Vec<String> {
    let mut actions = run.scenario().acts.iter();
    let has_load = actions.any(|planned| matches!(planned.act, Action::Workload(_)));
    if !has_load {
        return Vec::new();
    }
    measured
        .texts()
        .take(LOAD_MEASURES)
        .map(|(measure, text)| format!("{}: {text}", measure.name))
        .chain([String::new()])
        .collect()
}

fn rule_lines(run: &Run) -> Vec<String> {
    let violations = run.violations();
    let unchecked = unchecked_reasons(run);
    let holds = |name: &&str| {
        violations.iter().all(|v| v.rule != *name) && unchecked.iter().all(|(rule, _)| rule != name)
    };
    let rules = run.scenario().lab.spec().rules;
    let held: Vec<&str> = rules.iter().map(|rule| rule.name).filter(holds).collect();

    let mut lines = Vec::new();
    for violation in &violations {
        lines.push(format!(
            "{ERROR_STYLE}✗ {} violated{ERROR_STYLE:#} at event {}: {}",
            violation.rule,
            violation.id,
            escape_controls(&violation.explain)
        ));
    }
    let verdict = RulesVerdict::of(run);
    if let RulesVerdict::ViolatedInTheEnd(rule) = verdict {
        lines.push(format!(
            "{ERROR_STYLE}! {rule} is violated in the end{ERROR_STYLE:#}, as --settle shows"
        ));
    }
    let broken = run.broken_assumptions();
    for assumption in broken {
        lines.push(format!("! {}", escape_controls(&assumption.explain)));
    }

    // If the run breaks an assumption, the other rules may have held only by luck.
    if !held.is_empty() && !broken.is_empty() {
        lines.push(format!(
            "{FAINT}– not violated, but not guaranteed:{FAINT:#} {}",
            held.join(", ")
        ));
    } else if !held.is_empty() {
        let (style, sign) = match verdict {
            RulesVerdict::AllHold => (SUCCESS_STYLE, '✓'),
            _ => (FAINT, '–'),
        };
        lines.push(format!(
            "{style}{sign} {} held:{style:#} {}",
            pluralize(held.len() as u32, "rule", "rules"),
            held.join(", ")
        ));
    }

    let mut by_reason: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (rule, reason) in &unchecked {
        let reason = match reason {
            UncheckedReason::NotSettled => "add --settle to check liveness",
            _ => reason.clause(),
        };
        by_reason.entry(reason).or_default().push(rule);
    }
    for (reason, rules) in by_reason {
        lines.push(format!(
            "{FAINT}– not checked:{FAINT:#} {} ({reason})",
            rules.join(", ")
        ));
    }
    lines
}

fn suggested_commands(run: &Run, options: &Options) -> Vec<String> {
    let name = shell_quote(&options.scenario) + &options.scenario_options.to_arguments();
    let until = options.until_us.map_or(String::new(), |us| {
        format!(" --until-ms {}", millis_text(us))
    });
    let changes = until + if options.settle { " --settle" } else { "" };
    let mut lines = Vec::new();
    if !options.diagram {
        lines.push(format!("Diagram: lightcone run {name}{changes} --diagram"));
    }
    // `render` lacks `--until-ms` and `--settle`, so suggest it only if neither was given.
    if run.is_violated() && changes.is_empty() {
        lines.push(format!(
            "Figure:  lightcone render {name} --preset page -o violation.svg"
        ));
    }
    lines.push(format!("Details: lightcone run {name}{changes} --json"));
    lines
}
