//! Joins the bands whose differences an overview has no room for.

use super::OverviewPlan;
use crate::content::Content;
use crate::index::BandStart;
use lightcone_trace::RecordId;
use lightcone_trace::hints::{BandHint, Hue};
use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

/// The bands of a lane, joined if the view is an overview.
pub(crate) fn drawn_bands<'a>(content: &'a Content, lane: usize) -> Cow<'a, [BandStart]> {
    let Content {
        trace,
        index,
        view,
        records,
        ..
    } = content;
    let lane = &content.lanes.all[lane];
    let Some(plan) = view.mode.plan() else {
        return index.hints.lane_bands(lane, records).into();
    };
    let records = with_whole_folds(plan, records);
    let starts = merge_idle_bands(index.hints.lane_bands(lane, &records));
    merge_folded_bands(plan, &starts, records.end.min(trace.len())).into()
}

/// Joins idle bands in a row that have the same shortest wording, such as those of a follower in
/// several terms.
pub(crate) fn merge_idle_bands(starts: &[BandStart]) -> Vec<BandStart> {
    merge_similar_bands(starts, |band| band.hue == Hue::Grey)
}

/// Whether two bands are idle, and are joined where room is short.
pub(crate) fn look_alike(first: &BandStart, second: &BandStart) -> bool {
    merge_idle_bands(&[first.clone(), second.clone()]).len() == 1
}

/// Joins bands in a row that `may_merge`, if they look alike and have the same shortest wording.
pub(crate) fn merge_similar_bands(
    starts: &[BandStart],
    may_merge: fn(&BandHint) -> bool,
) -> Vec<BandStart> {
    let look = |start: &BandStart| {
        let band = start.band.as_deref().filter(|band| may_merge(band))?;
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

/// Joins the bands of one colour that follow each other in a folded column. Alternating ones stay,
/// and show the turns.
fn merge_folded_bands(
    plan: &OverviewPlan,
    starts: &[BandStart],
    known_records: RecordId,
) -> Vec<BandStart> {
    let key =
        |start: &BandStart| Some((plan.fold_at(start.record)?.first, start.band.as_ref()?.hue));
    let mut merged = Vec::new();
    let mut chunks = starts
        .chunk_by(|a, b| key(a).is_some() && key(a) == key(b))
        .peekable();
    while let Some(similar) = chunks.next() {
        let [
            BandStart {
                record,
                band: Some(first),
            },
            ..,
            BandStart {
                band: Some(last), ..
            },
        ] = similar
        else {
            merged.push(similar[0].clone());
            continue;
        };
        let wordings = range_wordings(first, last, similar.len());
        let names_last_state = wordings.iter().any(|text| text.contains('…'));
        let band = BandHint {
            wordings,
            hue: first.hue,
            ..BandHint::default()
        };
        merged.push(BandStart {
            record: *record,
            band: Some(Arc::new(band)),
        });
        // A state that outlasts the next step gets its own words back.
        let later = plan
            .position_at(*record)
            .and_then(|fold| plan.sections.get(fold + 1));
        let end = chunks.peek().map_or(known_records, |next| next[0].record);
        if let Some(later) = later.filter(|later| later.last < end && !names_last_state) {
            merged.push(BandStart {
                record: later.first,
                band: Some(Arc::clone(last)),
            });
        }
    }
    merged
}

/// Widens a range to whole folded columns, so that a band's count does not depend on how much of it
/// is in view.
fn with_whole_folds(plan: &OverviewPlan, records: &Range<RecordId>) -> Range<RecordId> {
    let start = plan
        .fold_at(records.start)
        .map_or(records.start, |fold| fold.first);
    start
        ..plan
            .fold_at(records.end)
            .map_or(records.end, |fold| fold.last + 1)
}

/// "Candidate, term 3 … 25" and "Candidate ×23". Bands that differ in more than a final number get
/// only common words.
fn range_wordings(first: &BandHint, last: &BandHint, count: usize) -> Vec<String> {
    let range = |(from, to): (&String, &String)| {
        let [from_stem, to_stem] =
            [from, to].map(|text| text.trim_end_matches(|c: char| c.is_ascii_digit()));
        let is_number = to_stem.is_empty() || to_stem.ends_with(' ');
        (from_stem == to_stem && from != to && is_number)
            .then(|| format!("{from} … {}", &to[to_stem.len()..]))
    };
    let pairs = || first.wordings.iter().zip(&last.wordings);
    let is_counted = pairs().any(|pair| range(pair).is_some());
    let common = |word: &String| {
        if is_counted {
            format!("{word} ×{count}")
        } else {
            word.clone()
        }
    };
    let is_shortest = |word: &String| first.wordings.last() == Some(word) && first.hue != Hue::Grey;
    pairs()
        .filter_map(|(from, to)| {
            range((from, to))
                .or_else(|| (from == to && (is_counted || is_shortest(from))).then(|| common(from)))
        })
        .collect()
}
