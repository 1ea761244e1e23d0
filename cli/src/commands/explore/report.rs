//! The files that a search writes: its report, and its state for resuming.

use super::Shard;
use crate::input;
use crate::terminal::{Context, Failure, file_error};
use lightcone_analysis::violation_summary::summary_steps;
use lightcone_base::json::{InputError, JsonObject, JsonValue, ObjectReader, quote};
use lightcone_engine::explore::{Coverage, FailingRun, Limits, Search};
use lightcone_engine::shrink::{MinimisedRun, RunSize};
use lightcone_engine::{Run, ViolationReport};
use lightcone_scenario::{PROGRAM_KEY, Scenario};
use lightcone_trace::explanation::Explanation;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The `format` of a state file.
const STATE_FORMAT: &str = "lightcone-search/1";
/// The `format` of a random search's report.
const REPORT_FORMAT: &str = "lightcone-explore/1";
/// The `format` of a systematic search's report.
const SYSTEMATIC_REPORT_FORMAT: &str = "lightcone-orders/1";

/// The inputs that determine a search.
#[derive(Clone, Copy)]
pub(super) struct SearchInputs<'a> {
    pub(super) base: &'a Scenario,
    pub(super) limits: &'a Limits,
}

impl SearchInputs<'_> {
    /// The limits as JSON. Reports and states are matched by comparing this text.
    fn limits_json(&self) -> String {
        let Limits {
            faults,
            most,
            watched,
            condition,
        } = self.limits;
        let mut o = JsonObject::new();
        o.list("faults", faults.iter().map(|fault| quote(fault.name())));
        o.raw("most", &most.map_or("null".to_string(), |n| n.to_string()));
        o.list("watched", watched.iter().map(|rule| quote(rule)));
        o.raw(
            "condition",
            &condition
                .as_ref()
                .map_or("null".to_string(), |c| quote(c.text())),
        );
        o.end()
    }
}

/// A scenario without its title and captions. They do not affect a search, so rewording them must
/// not either.
fn without_texts(scenario: &Scenario) -> Scenario {
    Scenario {
        title: String::new(),
        steps: Vec::new(),
        ..scenario.clone()
    }
}

/// The result to print, including the smallest failing scenario.
pub(super) fn format_result(mut result: JsonObject, failing: Option<&Scenario>) -> String {
    if let Some(scenario) = failing {
        result.raw("bad", &scenario.to_json_line());
    }
    format!("{}\n", result.end())
}

/// A violation as another replay words it.
fn reworded(violation: &ViolationReport, run: &Run) -> ViolationReport {
    run.violations()
        .into_iter()
        .find(|other| other.rule == violation.rule)
        .unwrap_or_else(|| violation.clone())
}

pub(super) fn violation_json(failing_run: &FailingRun) -> String {
    let mut violation = failing_run.violation.clone();
    if failing_run.scenario.has_user_names() {
        let mut run = lightcone_engine::run(failing_run.scenario.clone());
        if failing_run.liveness {
            run.settle();
        }
        violation = reworded(&violation, &run.with_ids());
    }
    let mut v = JsonObject::new();
    v.int("run", failing_run.number)
        .int("seed", failing_run.scenario.seed);
    v.text("rule", failing_run.violation.rule)
        .text("explain", &violation.explain)
        .bool("settle", failing_run.liveness);
    v.end()
}

/// The result of minimising: sizes before and after, what each pass did, and the steps to the
/// violation.
pub(super) fn minimised_json(minimised: &MinimisedRun) -> String {
    let replay = minimised.replay();
    let run = replay.with_ids();
    let violation = reworded(&minimised.violation, &run);
    let steps = summary_steps(&run, &violation);
    let mut o = JsonObject::new();
    o.int("runs", minimised.runs)
        .text("rule", minimised.violation.rule)
        .text("explain", &violation.explain);
    o.int("record", minimised.violation.id)
        .bool("settle", minimised.settle);
    o.raw("before", &size_json(minimised.before))
        .raw("after", &size_json(minimised.after));
    o.list(
        "passes",
        minimised.stages.iter().map(|stage| {
            let mut o = JsonObject::new();
            o.text("pass", stage.pass.description())
                .int("runs", stage.tried)
                .int("kept", stage.kept);
            o.raw("size", &size_json(stage.size)).end()
        }),
    );
    let step = |step: &Explanation| {
        let mut o = JsonObject::new();
        o.text("text", &step.sentence).int("record", step.event);
        o.list("messages", step.arrows.iter().map(u32::to_string))
            .end()
    };
    o.list("steps", steps.iter().map(step)).end()
}

fn size_json(size: RunSize) -> String {
    let mut o = JsonObject::new();
    o.int("acts", size.acts as u64)
        .int("processes", size.processes as u64)
        .int("events", size.events)
        .end()
}

fn features_json(coverage: &Coverage) -> impl Iterator<Item = String> {
    coverage
        .features()
        .map(|feature| quote(&format!("{feature:016x}")))
}

fn read_features(doc: &JsonValue<'_>) -> Result<Coverage, InputError> {
    let parse_feature = |doc: JsonValue<'_>| {
        let text = doc.string()?;
        u64::from_str_radix(&text, 16).or_else(|_| doc.error("expected up to 16 hex digits"))
    };
    doc.list()?.into_iter().map(parse_feature).collect()
}

/// The report file: the result, the searched scenario, the failing one and the coverage.
pub(super) fn random_report_json(
    mut result: JsonObject,
    inputs: SearchInputs<'_>,
    shard: Shard,
    coverage: &Coverage,
    failing: Option<&Scenario>,
) -> String {
    result
        .text("format", REPORT_FORMAT)
        .raw("scenario", &inputs.base.to_json_line())
        .raw("limits", &inputs.limits_json());
    // Without it, two shards could write the same text, which a merge takes for one report.
    result.list("shard", [shard.number.to_string(), shard.count.to_string()]);
    result.raw(
        "bad",
        &failing.map_or("null".into(), Scenario::to_json_line),
    );
    result.list("features", features_json(coverage)).end() + "\n"
}

/// The report file of a systematic search.
pub(super) fn systematic_report_json(
    mut result: JsonObject,
    base: &Scenario,
    failing: Option<&Scenario>,
) -> String {
    result
        .text("format", SYSTEMATIC_REPORT_FORMAT)
        .raw("scenario", &base.to_json_line());
    format!(
        "{}\n",
        result
            .raw(
                "bad",
                &failing.map_or("null".to_string(), Scenario::to_json_line)
            )
            .end()
    )
}

/// The state file for `--resume`.
pub(super) fn state_json(
    search: &Search,
    inputs: SearchInputs<'_>,
    shard: Shard,
    run_count: u64,
) -> String {
    let mut o = JsonObject::new();
    let json = |scenario: &Scenario| without_texts(scenario).to_json_line();
    o.text("format", STATE_FORMAT)
        .raw("scenario", &json(inputs.base))
        .raw("limits", &inputs.limits_json());
    o.list("shard", [shard.number.to_string(), shard.count.to_string()]);
    o.int("next", search.next_run_number())
        .int("tried", run_count);
    o.list("features", features_json(search.coverage()))
        .list("kept", search.corpus().iter().map(json));
    format!("{}\n", o.end())
}

/// The text of the program in a state file. [`load_state`] reports any errors.
pub(super) fn saved_program(path: &Path) -> Option<String> {
    let text = input::read_text(path).ok()?;
    let mut keys = ["scenario", "setup", PROGRAM_KEY].into_iter();
    keys.try_fold(JsonValue::parse(&text).ok()?, |doc, key| {
        doc.object().ok()?.take(key)
    })?
    .string()
    .ok()
}

/// Reads a state file, which must belong to the same search. Also returns the number of runs tried.
pub(super) fn read_state(
    text: &str,
    inputs: SearchInputs<'_>,
    shard: Shard,
) -> Result<(Search, u64), InputError> {
    let mut object = read_object(text, STATE_FORMAT)?;
    let scenario = object.need("scenario")?;
    if without_texts(&lightcone_labs::parse(scenario.payload()?.json())?)
        != without_texts(inputs.base)
    {
        return scenario.error("this state file is from a search of another scenario");
    }
    let limits = object.need("limits")?;
    if limits.payload()?.json() != inputs.limits_json() {
        return limits
            .error("this state file is from a search with different rules, conditions or faults");
    }
    let saved_shard = object.need("shard")?;
    let numbers = saved_shard
        .list()?
        .iter()
        .map(|n| n.int(1, u64::MAX))
        .collect::<Result<Vec<u64>, InputError>>()?;
    if numbers != [shard.number, shard.count] {
        return saved_shard.error("this state file is from another shard");
    }
    let next = object.need("next")?.int(0, u64::MAX / 2)?;
    let run_count = object.need("tried")?.int(0, u64::MAX / 2)?;
    let coverage = read_features(&object.need("features")?)?;
    let corpus = object.need("kept")?.list()?;
    let with_texts = |corpus| Scenario {
        title: inputs.base.title.clone(),
        steps: inputs.base.steps.clone(),
        ..corpus
    };
    let corpus = corpus
        .iter()
        .map(|doc| lightcone_labs::parse(doc.payload()?.json()).map(with_texts))
        .collect::<Result<Vec<_>, InputError>>()?;
    object.finish()?;
    Ok((
        Search::resume(inputs.base.clone(), next, coverage, corpus),
        run_count,
    ))
}

/// Merges reports, keeping the failing run with the lowest number. Also returns whether there is
/// one.
pub(super) fn merge(paths: &[PathBuf]) -> Result<(String, bool), Failure> {
    let mut runs = 0_u64;
    let mut coverage = Coverage::default();
    let mut first: Option<ReportedFailure> = None;
    let mut inputs: Option<(Scenario, String)> = None;
    let mut report_texts: BTreeSet<String> = BTreeSet::new();
    let identity =
        |(scenario, limits): &(Scenario, String)| (without_texts(scenario), limits.clone());

    for path in paths {
        let text = input::read_text(path)?;
        if !report_texts.insert(text.clone()) {
            return Err(file_error(
                path,
                "this report was given more than once, so its runs would count twice",
            ));
        }

        let report = read_report(&text).in_file(path)?;
        runs = runs.saturating_add(report.runs);
        coverage.add(&report.coverage);

        if let Some(earlier) = &inputs
            && identity(earlier) != identity(&report.inputs)
        {
            return Err(file_error(
                path,
                "this report is from another search with a different scenario or different limits",
            ));
        }
        inputs = Some(report.inputs);

        if let Some(failing) = report.failing_run
            && first
                .as_ref()
                .is_none_or(|f| failing.run_number < f.run_number)
        {
            first = Some(failing);
        }
    }

    let violation = first.as_ref().map_or("null", |f| &f.violation_json);
    let failing = first.as_ref().map_or("null", |f| &f.scenario_json);
    let (scenario, limits) = match inputs {
        Some((scenario, limits)) => (scenario.to_json_line(), limits),
        None => ("null".into(), "null".into()),
    };

    let mut object = JsonObject::new();
    object
        .int("runs", runs)
        .int("coverage", coverage.len() as u64)
        .raw("violation", violation);
    if let Some(first) = &first
        && first.minimised_json != "null"
    {
        object.raw("shrunk", &first.minimised_json);
    }
    object
        .text("format", REPORT_FORMAT)
        .raw("scenario", &scenario)
        .raw("limits", &limits)
        .raw("bad", failing)
        .list("features", features_json(&coverage));
    Ok((object.end() + "\n", first.is_some()))
}

struct ShardReport {
    runs: u64,
    coverage: Coverage,
    /// The scenario and the limits.
    inputs: (Scenario, String),
    failing_run: Option<ReportedFailure>,
}

/// The failing run in a shard's report.
struct ReportedFailure {
    run_number: u64,
    violation_json: String,
    /// `null` if the run was not minimised.
    minimised_json: String,
    scenario_json: String,
}

fn read_report(text: &str) -> Result<ShardReport, InputError> {
    let mut object = read_object(text, REPORT_FORMAT)?;
    let runs = object.need("runs")?.int(0, u64::MAX / 2)?;
    let coverage = read_features(&object.need("features")?)?;
    let scenario = lightcone_labs::parse(object.need("scenario")?.payload()?.json())?;
    let limits = object.need("limits")?.payload()?.json().to_string();
    let violation = object.need("violation")?;
    let text = |doc: Option<JsonValue<'_>>| match doc {
        Some(doc) => doc.payload().map(|p| p.json().to_string()),
        None => Ok("null".to_string()),
    };
    let minimised_json = text(object.take("shrunk"))?;
    let failing_scenario = object.need("bad")?;
    let failing = if violation.is_null() {
        None
    } else {
        Some(ReportedFailure {
            run_number: violation.object()?.need("run")?.int(0, u64::MAX)?,
            violation_json: text(Some(violation))?,
            minimised_json,
            scenario_json: lightcone_labs::parse(failing_scenario.payload()?.json())?
                .to_json_line(),
        })
    };
    Ok(ShardReport {
        runs,
        coverage,
        inputs: (scenario, limits),
        failing_run: failing,
    })
}

fn read_object<'a>(text: &'a str, expected: &str) -> Result<ObjectReader<'a>, InputError> {
    let mut object = JsonValue::parse(text)?.object()?;
    let format = object.need("format")?;
    if format.string()? != expected {
        return format.error(format!("expected the format {}", quote(expected)));
    }
    Ok(object)
}
