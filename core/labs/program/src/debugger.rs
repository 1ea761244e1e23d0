//! Asks the interpreter for a process's variables, and for the course of its latest handler.

use crate::checks::stored_process;
use crate::labels;
use crate::memory::{Memory, StoredProcess};
use crate::protocol::Python;
use crate::setup::Settings;
use lightcone_protocol::{Context, Interrupt, ProcessView};
use lightcone_python_rpc::{Call, Failure, Input};
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::frame::Band;
use serde::de::DeserializeOwned;

/// These calls are for display, so one that is stopped must not interrupt the run.
fn ask<T: DeserializeOwned>(
    settings: &Settings,
    call: &Call,
    memory: &Memory,
) -> Result<T, Failure> {
    let json: String = settings
        .lab
        .source
        .call(call, &[memory], &Interrupt::default())?;
    serde_json::from_str(&json).map_err(|_| Failure {
        line: 1,
        error: "the values are too large to show".into(),
    })
}

fn saved_variables(settings: &Settings, process: StoredProcess<'_>) -> Vec<Variable> {
    ask(
        settings,
        &Call::Variables(process.reference()),
        process.memory,
    )
    .unwrap_or_else(|Failure { line, error }| {
        vec![Variable {
            name: format!("line {line}"),
            detail: error.clone(),
            text: error,
            items: None,
        }]
    })
}

pub(crate) fn variables(ctx: &Context<Python>, process: &ProcessView<'_, Python>) -> Vec<Variable> {
    saved_variables(&ctx.setup, stored_process(process))
}

pub(crate) fn trace_last_handler(
    ctx: &Context<Python>,
    process: &ProcessView<'_, Python>,
) -> Option<(Vec<Variable>, HandlerTrace)> {
    let (Call::Step(step), memory) = process.durable.last_step.as_deref()? else {
        return None;
    };
    let before = StoredProcess {
        is_up: !matches!(step.input, Input::Start),
        memory,
    };
    Some((
        saved_variables(&ctx.setup, before),
        ask(&ctx.setup, &Call::Trace(step.clone()), memory).unwrap_or_default(),
    ))
}

pub(crate) fn handler_findings(
    ctx: &Context<Python>,
    process: &ProcessView<'_, Python>,
) -> Vec<String> {
    /// The part of the answer for which the released [`HandlerTrace`] has no field.
    #[derive(Default, serde::Deserialize)]
    struct Answer {
        findings: Vec<String>,
    }
    let Some((Call::Step(step), memory)) = process.durable.last_step.as_deref() else {
        return Vec::new();
    };
    ask::<Answer>(&ctx.setup, &Call::Trace(step.clone()), memory)
        .unwrap_or_default()
        .findings
}

/// The band that shows a variable.
pub(crate) fn variable_band(settings: &Settings, name: &str, memory: &Memory) -> Option<Band> {
    let variables = saved_variables(
        settings,
        StoredProcess {
            is_up: true,
            memory,
        },
    );
    let variable = variables
        .into_iter()
        .find(|variable| variable.name == name)?;
    Some(labels::band(settings.lab.description, &variable.text))
}
