//! Positions calls, returns and linearization points in order, far enough apart for all labels.

use super::{MARGIN_PX, OperationBar, POINT_RADIUS_PX, TAIL_PX};
use lightcone_consistency::{CheckResult, Consistency, History};
use std::collections::BTreeMap;

/// Minimum distance between two calls or returns.
const STEP_PX: f32 = 10.0;
/// Room for a linearization point with three digits.
const POINT_WIDTH_PX: f32 = 2.0 * POINT_RADIUS_PX + 8.0;

/// A call or a return.
struct Endpoint {
    /// Position in the history.
    position: usize,
    bar: usize,
    is_return: bool,
}

pub(super) struct HistoryAxis {
    /// History position and x of each call and return, in order.
    endpoints: Vec<(usize, f32)>,
    /// The x range of each operation.
    pub(super) ranges: BTreeMap<usize, (f32, f32)>,
    /// Where each operation took effect.
    pub(super) linearization_xs: BTreeMap<usize, f32>,
    pub(super) width: f32,
}

impl HistoryAxis {
    pub(super) fn new(
        history: &History,
        judgements: &[CheckResult],
        bars: &[OperationBar],
    ) -> HistoryAxis {
        let mut endpoints: Vec<Endpoint> = Vec::with_capacity(2 * bars.len());
        for (bar, place) in bars.iter().enumerate() {
            let operation = &history.operations[place.operation];
            endpoints.push(Endpoint {
                position: operation.invoked.place,
                bar,
                is_return: false,
            });
            endpoints.extend(operation.returned.map(|mark| Endpoint {
                position: mark.place,
                bar,
                is_return: true,
            }));
        }
        endpoints.sort_by_key(|end| (end.position, end.is_return));
        // Per operation: the indices of its call and return in `endpoints`.
        let mut spans: BTreeMap<usize, (usize, Option<usize>)> = BTreeMap::new();
        for (n, end) in endpoints.iter().enumerate() {
            let span = spans.entry(bars[end.bar].operation).or_insert((n, None));
            if end.is_return {
                span.1 = Some(n);
            }
        }
        let slots: Vec<Vec<(usize, usize)>> = judgements
            .iter()
            .map(|judgement| linearization_slots(judgement, &spans))
            .collect();
        let mut counts = vec![0; endpoints.len()];
        for order in &slots {
            let mut own: BTreeMap<usize, usize> = BTreeMap::new();
            order
                .iter()
                .for_each(|(_, slot)| *own.entry(*slot).or_default() += 1);
            own.into_iter()
                .for_each(|(slot, count)| counts[slot] = counts[slot].max(count));
        }
        let xs = endpoint_xs(&endpoints, bars, &counts, &spans);
        let last = xs.last().copied().unwrap_or(0.0);
        let slot_range = |slot: usize| {
            let from = xs[slot];
            (
                from,
                xs.get(slot + 1)
                    .copied()
                    .unwrap_or(from + counts[slot] as f32 * POINT_WIDTH_PX + STEP_PX),
            )
        };
        let mut linearization_xs = BTreeMap::new();
        for order in &slots {
            for group in order.chunk_by(|a, b| a.1 == b.1) {
                let (from, to) = slot_range(group[0].1);
                for (place, (operation, _)) in group.iter().enumerate() {
                    let fraction = (place as f32 + 0.5) / group.len() as f32;
                    linearization_xs.insert(*operation, from + (to - from) * fraction);
                }
            }
        }
        let mut ranges = BTreeMap::new();
        for bar in bars {
            let (call, returned) = spans[&bar.operation];
            let from = xs[call];
            let open = (from + bar.label_width()).max(
                linearization_xs
                    .get(&bar.operation)
                    .map_or(0.0, |x| x + POINT_RADIUS_PX + 3.0),
            );
            ranges.insert(bar.operation, (from, returned.map_or(open, |n| xs[n])));
        }
        let width = ranges.values().map(|(_, to)| *to).fold(last, f32::max) + TAIL_PX + MARGIN_PX;
        let endpoints = endpoints
            .iter()
            .zip(xs)
            .map(|(end, x)| (end.position, x))
            .collect();
        HistoryAxis {
            endpoints,
            ranges,
            linearization_xs,
            width,
        }
    }

    /// The x halfway between the calls or returns on either side of a history position.
    pub(super) fn x_at_position(&self, place: usize) -> f32 {
        let next = self.endpoints.partition_point(|(other, _)| *other <= place);
        match (
            self.endpoints[..next].last().map(|(_, x)| *x),
            self.endpoints.get(next),
        ) {
            (Some(before), Some((_, after))) => f32::midpoint(before, *after),
            (None, Some((_, after))) => after - STEP_PX / 2.0,
            (Some(before), None) => before + STEP_PX / 2.0,
            (None, None) => 0.0,
        }
    }
}

/// Pairs each operation with the call or return after which it took effect, as near its middle as
/// the order allows.
fn linearization_slots(
    judgement: &CheckResult,
    spans: &BTreeMap<usize, (usize, Option<usize>)>,
) -> Vec<(usize, usize)> {
    if judgement.consistency != Consistency::Linearizable {
        return Vec::new();
    }
    let known = judgement.order.iter().filter(|n| spans.contains_key(n));
    let mut slots: Vec<(usize, usize)> = Vec::new();
    // A point cannot precede the call of an earlier operation...
    for n in known {
        let earliest = slots.last().map_or(0, |(_, slot)| *slot).max(spans[n].0);
        slots.push((*n, earliest));
    }
    // ...or follow the return of a later one.
    let mut latest = usize::MAX;
    for (n, slot) in slots.iter_mut().rev() {
        // An operation that never returned takes its earliest slot.
        latest = latest
            .min(spans[n].1.map_or(*slot, |returned| returned - 1))
            .max(*slot);
        *slot = usize::midpoint(*slot, latest);
    }
    slots
}

/// The x of each call and return.
fn endpoint_xs(
    endpoints: &[Endpoint],
    bars: &[OperationBar],
    counts: &[usize],
    spans: &BTreeMap<usize, (usize, Option<usize>)>,
) -> Vec<f32> {
    let mut xs: Vec<f32> = Vec::with_capacity(endpoints.len());
    for (n, end) in endpoints.iter().enumerate() {
        let before = xs.last().map_or(STEP_PX, |x| {
            x + (counts[n - 1] as f32 * POINT_WIDTH_PX + 4.0).max(STEP_PX)
        });
        let bar = &bars[end.bar];
        let label_end = if end.is_return {
            xs[spans[&bar.operation].0] + bar.label_width()
        } else {
            0.0
        };
        xs.push(before.max(label_end));
    }
    xs
}
