//! Jobs and answers as JSON. Page and worker are the same build, so the format need not be stable.

use super::{ExperimentJob, Job, TestJob, WorkerMessage};
use crate::features::export::RecordSelection;
use lightcone_consistency::Model;
use lightcone_engine::explore::{Condition, Fault, Limits};
use lightcone_export::ExportFormat;
use lightcone_scenario::Labs;
use lightcone_split::split_point;
use serde::{Deserialize, Serialize};
use std::error::Error;

/// A [`Job`] with core's types as text. Rules and conditions can only be parsed once the lab is
/// known.
#[derive(Serialize, Deserialize)]
enum WireJob {
    Explore {
        scenario: String,
        runs: u64,
        faults: Vec<String>,
        max_faults: Option<u32>,
        watched: Vec<String>,
        condition: Option<String>,
    },
    Shrink {
        scenario: String,
    },
    ExportRecords {
        scenario: String,
        record_count: u32,
        format: String,
        selection: RecordSelection,
    },
    CheckHistory {
        text: String,
        model: String,
    },
    Test(TestJob),
    Experiment(ExperimentJob),
}

pub fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("derived types without maps always serialize")
}

impl Job {
    #[split_point("tools", Job)]
    pub fn to_json(&self) -> String {
        to_json(&match self {
            Job::Explore {
                scenario,
                runs,
                limits,
            } => WireJob::Explore {
                scenario: scenario.to_json_line(),
                runs: *runs,
                faults: limits
                    .faults
                    .iter()
                    .map(|fault| fault.name().into())
                    .collect(),
                max_faults: limits.most,
                watched: limits.watched.iter().map(ToString::to_string).collect(),
                condition: limits
                    .condition
                    .as_ref()
                    .map(|condition| condition.text().into()),
            },
            Job::Shrink { scenario } => WireJob::Shrink {
                scenario: scenario.to_json_line(),
            },
            Job::ExportRecords {
                scenario,
                record_count,
                format,
                selection,
            } => WireJob::ExportRecords {
                scenario: scenario.to_json_line(),
                record_count: *record_count,
                format: format.extension().into(),
                selection: selection.clone(),
            },
            Job::CheckHistory { text, model } => WireJob::CheckHistory {
                text: text.clone(),
                model: model.name().into(),
            },
            Job::Experiment(job) => WireJob::Experiment(job.clone()),
            Job::Test(job) => WireJob::Test(job.clone()),
        })
    }

    pub(super) fn from_json(labs: Labs, text: &str) -> Result<Job, Box<dyn Error>> {
        Ok(match serde_json::from_str(text)? {
            WireJob::Explore {
                scenario,
                runs,
                faults,
                max_faults,
                watched,
                condition,
            } => {
                let scenario = labs.parse(&scenario)?;
                let spec = scenario.lab.spec();
                let faults: Option<_> = faults.iter().map(|name| Fault::from_name(name)).collect();
                let watched: Option<_> = watched
                    .iter()
                    .map(|name| spec.rule(name).map(|rule| rule.name))
                    .collect();
                let limits = Limits {
                    faults: faults.ok_or("there is no such fault")?,
                    most: max_faults,
                    watched: watched.ok_or("the lab has no such rule")?,
                    condition: condition
                        .map(|text| Condition::parse(&text, spec))
                        .transpose()?,
                };
                Job::Explore {
                    scenario,
                    runs,
                    limits,
                }
            }
            WireJob::Shrink { scenario } => Job::Shrink {
                scenario: labs.parse(&scenario)?,
            },
            WireJob::ExportRecords {
                scenario,
                record_count,
                format,
                selection,
            } => {
                let format =
                    ExportFormat::from_extension(&format).ok_or("there is no such format")?;
                Job::ExportRecords {
                    scenario: labs.parse(&scenario)?,
                    record_count,
                    format,
                    selection,
                }
            }
            WireJob::CheckHistory { text, model } => {
                let model = Model::ALL.into_iter().find(|known| known.name() == model);
                Job::CheckHistory {
                    text,
                    model: model.ok_or("there is no such model")?,
                }
            }
            WireJob::Experiment(job) => Job::Experiment(job),
            WireJob::Test(job) => Job::Test(job),
        })
    }
}

impl WorkerMessage {
    pub fn to_json(&self) -> String {
        to_json(self)
    }

    /// Malformed text becomes a [`WorkerMessage::Error`].
    #[split_point("tools")]
    pub fn from_json(text: &str) -> WorkerMessage {
        serde_json::from_str(text).unwrap_or_else(|e| WorkerMessage::Error(e.to_string()))
    }
}
