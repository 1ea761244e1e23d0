//! Parts of the tables of chips that several labs show.

use lightcone_protocol::{Context, ProcessView, Protocol};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Chip, ChipStyle};
use lightcone_trace::hints::Hue;

/// A table of events lists only this many of the latest. Assignments have a few dozen.
pub const ROWS_MAX: usize = 200;

/// The end of a conclusion, if a table has left rows out.
pub const fn omission_note(has_omitted_rows: bool) -> &'static str {
    if has_omitted_rows {
        " Earlier rows are left out."
    } else {
        ""
    }
}

/// A cell without a value.
pub fn dash() -> Vec<Chip> {
    vec![Chip::muted("–")]
}

/// A row's header: the name of a process, and whether it is down.
pub fn process_header<P: Protocol>(
    ctx: &Context<P>,
    processes: &[ProcessView<'_, P>],
    node: NodeId,
) -> Vec<Chip> {
    let mut chips = vec![Chip::bold(ctx.name(node))];
    if processes[usize::from(node)].state.is_none() {
        chips.push(Chip::new("crashed", ChipStyle::Text, Hue::Red));
    }
    chips
}
