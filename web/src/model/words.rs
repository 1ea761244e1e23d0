//! Descriptions of events and metrics that several panels share.

use crate::model::session::Session;
use lightcone_core::engine::Run;
use lightcone_core::trace::RecordId;
pub(crate) use lightcone_core::views::diagram::words::event as words_in;

pub(crate) fn words(s: &Session, id: RecordId) -> String {
    words_in(s.run(), id)
}

/// The protocol's own clock as "before → after", unless it has none or a guide hides it.
pub(crate) fn own_clock(s: &Session, run: &Run, id: RecordId) -> Option<String> {
    lightcone_core::views::diagram::words::own_clock(run, id).filter(|_| !s.is_veiled(id))
}

/// The metrics to list. `X_percent` is left out if there is a metric `X`, because it only adds two decimals.
pub(crate) fn listed_metrics(run: &Run) -> Vec<(&'static str, u64)> {
    let all = run.metrics();
    let is_duplicate = |name: &str| all.iter().any(|(other, _)| name.strip_suffix("_percent") == Some(other));
    all.iter().copied().filter(|(name, _)| !is_duplicate(name)).collect()
}
