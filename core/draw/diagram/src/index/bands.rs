//! Joins the bands whose differences say little.

use crate::index::BandStart;
use lightcone_trace::hints::{BandHint, Hue};
use std::sync::Arc;

/// Whether two bands are idle, and are joined where room is short.
pub(crate) fn look_alike(first: &BandStart, second: &BandStart) -> bool {
    merge_idle_bands(&[first.clone(), second.clone()]).len() == 1
}

/// Joins idle bands in a row that have the same shortest wording, such as those of a follower in
/// several terms.
pub(crate) fn merge_idle_bands(starts: &[BandStart]) -> Vec<BandStart> {
    let look = |start: &BandStart| {
        let band = start.band.as_deref().filter(|band| band.hue == Hue::Grey)?;
        Some((band.hue, band.shape, band.wordings.last()?.clone()))
    };
    let merge = |similar: &[BandStart]| match look(&similar[0]) {
        Some((hue, shape, word)) if similar.len() > 1 => BandStart {
            record: similar[0].record,
            band: Some(Arc::new(BandHint {
                shape,
                ..BandHint::new(hue, &[&word])
            })),
        },
        _ => similar[0].clone(),
    };
    starts
        .chunk_by(|a, b| look(a).is_some() && look(a) == look(b))
        .map(merge)
        .collect()
}
