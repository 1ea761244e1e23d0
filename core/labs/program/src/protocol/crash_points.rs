//! Decides where a search may crash a handler.
//!
//! The simulator saves a handler's disk before its first effect. So a crash between two effects
//! could keep a write that the program makes only after them.

use super::Python;
use lightcone_protocol::{Context, Interrupt, ProcessView};
use lightcone_python_rpc::{Call, Input};
use lightcone_trace::RecordKind;

pub(crate) fn can_lose_effects(
    ctx: &Context<Python>,
    process: &ProcessView<'_, Python>,
    pending: &[RecordKind],
) -> bool {
    // A crash must not hide an exception.
    let Some(versions) = disk_versions(ctx, process) else {
        return false;
    };
    let [before, at_outputs @ .., after] = &versions[..] else {
        return false;
    };

    let lost_messages = pending
        .iter()
        .filter(|kind| **kind == RecordKind::Send)
        .count();
    let lost_results = pending
        .iter()
        .filter(|kind| matches!(kind, RecordKind::Deliver | RecordKind::Reply))
        .count();
    let done_count = at_outputs
        .len()
        .saturating_sub(lost_messages + lost_results);
    let (done, lost) = at_outputs.split_at(done_count);

    // The crash would keep a write that the program makes only after a lost output.
    if lost.iter().any(|version| version != after) {
        return false;
    }

    if before == after {
        // No program can guard against losing an input before it has done anything. But a restart
        // repeats `start`.
        let is_start = match process.durable.last_step.as_deref() {
            Some((Call::Step(step), _)) => matches!(step.input, Input::Start),
            _ => false,
        };
        return !done.is_empty() || is_start;
    }

    // No program could deliver exactly once if a crash separated the delivery from the write that
    // records it.
    lost_results == 0
}

/// See [`Call::DiskVersions`]. `None` if the handler has failed.
fn disk_versions(ctx: &Context<Python>, process: &ProcessView<'_, Python>) -> Option<Vec<u64>> {
    process.state?.memory.as_ref()?;
    let (Call::Step(step), memory) = process.durable.last_step.as_deref()? else {
        return None;
    };
    ctx.setup
        .lab
        .source
        .call(
            &Call::DiskVersions(step.clone()),
            &[memory],
            &Interrupt::default(),
        )
        .ok()
}
