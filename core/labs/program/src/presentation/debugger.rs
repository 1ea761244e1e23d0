//! Asks the interpreter for a process's variables, and for the course of its latest handler.

use crate::interpreter::memory::StoredProcess;
use crate::protocol::values::{ask, saved_variables};
use crate::protocol::{Python, stored_process};
use lightcone_protocol::{Context, ProcessView};
use lightcone_python_rpc::{Call, Input};
use lightcone_trace::debugger::{HandlerTrace, Variable};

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
    /// The part of the answer for which [`HandlerTrace`] has no field.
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
