//! Hints for the diagram: large clocks, and a name for every event.

use super::VectorClocks;
use lightcone_protocol::{Context, DiagramHints, HintContext};
use lightcone_trace::hints::{Hint, RunHints};

/// Nobody refers to later events of a process by name, and a million names would take 100 MB.
const NAMED_EVENTS_MAX: u32 = 999;

#[derive(Clone)]
pub(super) struct Hints;

impl DiagramHints<VectorClocks> for Hints {
    fn for_run(&self, _ctx: &Context<VectorClocks>) -> RunHints {
        RunHints {
            features_clocks: true,
            ..RunHints::default()
        }
    }

    /// P1's events are a1, a2 and so on; P2's are b1, b2.
    fn observe(&mut self, cx: &HintContext<'_, VectorClocks>, hints: &mut Vec<Hint>) {
        if cx.record.kind.ticks()
            && cx.record.tick <= NAMED_EVENTS_MAX
            && let Some(letter) = ('a'..='z').nth(usize::from(cx.record.node))
        {
            hints.push(Hint::Name(format!("{letter}{}", cx.record.tick)));
        }
    }
}
