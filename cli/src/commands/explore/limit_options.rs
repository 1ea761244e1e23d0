//! The options for what a search looks for and which faults it may inject.

use crate::option_parsers::number;
use crate::terminal::{Context, Failure, input_error, unknown_name};
use lightcone_engine::explore::{Condition, Fault, Limits};
use lightcone_spec::LabSpec;

/// The largest value of `--max-faults`.
const FAULTS_MAX: u64 = 1_000;

#[derive(clap::Args)]
pub(super) struct LimitOptions {
    /// Check only these rules, separated by commas
    #[arg(long, value_name = "RULES")]
    watch: Option<String>,
    /// Search for a condition instead, such as '2 candidate and message over 500 ms'; combine with
    /// and, or, not, within 300 ms
    #[arg(long, value_name = "TEXT")]
    condition: Option<String>,
    /// Allow only these faults: crash, pause, partition, loss, duplication, delay, reordering; or
    /// none
    #[arg(long)]
    faults: Option<String>,
    /// Maximum number of faults per run [default with --systematic: 0]
    #[arg(long, value_name = "N", value_parser = number(0, FAULTS_MAX))]
    max_faults: Option<u64>,
}

impl LimitOptions {
    /// Checks the options against a lab.
    pub(super) fn to_limits(&self, spec: &'static LabSpec) -> Result<Limits, Failure> {
        let mut limits = Limits {
            most: self.max_faults.map(|n| n as u32),
            ..Limits::from_spec(spec)
        };
        if let Some(rules) = &self.watch {
            let known = Vec::from_iter(spec.rules.iter().map(|rule| rule.name));
            limits.watched = parse_name_list("--watch", "rule", rules, &known, |name| name)?;
        }
        if let Some(faults) = &self.faults {
            limits.faults = parse_name_list("--faults", "fault", faults, &Fault::ALL, Fault::name)?;
        }
        if let Some(text) = &self.condition {
            limits.condition =
                Some(Condition::parse(text, spec).map_err(|e| input_error(format!("--{e}")))?);
        }
        Ok(limits)
    }
}

/// Parses a comma-separated list of names, or `none`.
fn parse_name_list<T: Copy>(
    option: &str,
    noun: &str,
    text: &str,
    known: &[T],
    name_of: fn(T) -> &'static str,
) -> Result<Vec<T>, Failure> {
    if text == "none" {
        return Ok(Vec::new());
    }
    let names = Vec::from_iter(known.iter().copied().map(name_of));
    let read = |name: &str| match names.iter().position(|known| *known == name) {
        Some(index) => Ok(known[index]),
        None => Err(unknown_name(noun, name, &names)).context(option),
    };
    text.split(',').map(str::trim).map(read).collect()
}
