//! Each event's clock before and after, and the comparison of two clocks.

use crate::view::ViewSource;
use crate::view_id::ViewId;
use lightcone_base::clock::{self, Relation};
use lightcone_diagram::display_event_name;
use lightcone_diagram::index::tooltips::{comparison_names, describe_event, explain_comparison};
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use lightcone_trace::causality::{previous_event, relation};
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::hints::Hue;
use std::cmp::Ordering;

/// How far back the partner of an event is searched for, in records.
const PARTNER_DISTANCE_MAX: usize = 200;
/// The table lists only this many of the latest events, which is more than a figure has room for.
const EVENTS_MAX: usize = 1_000;

/// The vector clocks of two events.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ClockComparison {
    pub names: [String; 2],
    pub clocks: [Vec<u32>; 2],
    /// A sentence on the events' relation, and one on how the clocks show it or fail to.
    pub verdict: String,
    pub reason: String,
}

pub fn format_clock(clock: &[u32]) -> String {
    match clock {
        [number] => number.to_string(),
        _ => format!(
            "({})",
            clock
                .iter()
                .map(u32::to_string)
                .collect::<Vec<_>>()
                .join(", ")
        ),
    }
}

/// One entry of two clocks, with the larger value highlighted.
fn comparison_row(process: &str, left: u32, right: u32) -> ChipRow {
    let entry = |value: u32, other| {
        if value > other {
            Chip::new(value.to_string(), ChipStyle::Bold, Hue::Blue)
        } else {
            Chip::text(value.to_string())
        }
    };
    let symbol = match left.cmp(&right) {
        Ordering::Less => "<",
        Ordering::Equal => "=",
        Ordering::Greater => ">",
    };
    let chips = [
        Chip::bold(process),
        entry(left, right),
        Chip::text(symbol),
        entry(right, left),
    ];
    ChipRow::new(chips.map(|chip| vec![chip]).into())
}

impl ViewSource<'_> {
    /// The name that the diagram gives an event, such as `a3`, or else its process and number, such
    /// as `P1.3`.
    pub fn short_name(&self, id: RecordId) -> Option<String> {
        self.index
            .drawn_name(id)
            .map(String::from)
            .or_else(|| display_event_name(self.run, id))
    }

    fn has_distinct_clock(&self) -> bool {
        self.run.scenario().lab.spec().own_clock.is_some()
    }

    /// The clocks in the table: those of the diagram, or else the protocol's if it has any.
    pub fn listed_clocks(&self) -> ClockLabels {
        match self.clocks {
            ClockLabels::None if self.has_distinct_clock() => ClockLabels::Own,
            ClockLabels::None | ClockLabels::Both => ClockLabels::Vector,
            labels => labels,
        }
    }

    pub fn has_clock_row(&self, id: RecordId) -> bool {
        match self.listed_clocks() {
            ClockLabels::Own => self.run.protocol_clock(id).is_some(),
            _ => self.run.trace().record(id).kind.ticks(),
        }
    }

    pub fn clocks_before_and_after(&self, id: RecordId) -> [Vec<u32>; 2] {
        let run = self.run;
        let trace = self.run.trace();
        let events = [previous_event(trace, id), Some(id)];
        if self.clocks == ClockLabels::Lamport {
            let initial = run.initial_lamport(trace.record(id).node);
            return events.map(|id| vec![id.map_or(initial, |id| trace.record(id).lamport)]);
        }

        // A lab's clock stands in for the simulator's only if it is meant to equal it.
        let uses_own = self.listed_clocks() == ClockLabels::Own || !self.has_distinct_clock();
        if uses_own && let Some(clocks) = run.protocol_clock(id) {
            return clocks.into();
        }

        events.map(|id| {
            id.and_then(|id| run.observer_clock(id))
                .unwrap_or_else(|| vec![0; run.names().len()])
        })
    }

    /// Chooses two events to compare: an earlier partner, and the last event up to `record`. The
    /// partner is concurrent if possible, or else at another process if possible.
    pub fn with_partner(&self, record: RecordId) -> Option<(RecordId, RecordId, Relation)> {
        let trace = self.run.trace();
        let ticks = |id: &RecordId| trace.record(*id).kind.ticks();
        let event = (0..=record).rev().take(PARTNER_DISTANCE_MAX).find(ticks)?;

        let earlier = (0..event).rev().take(PARTNER_DISTANCE_MAX).filter(ticks);
        let pairs: Vec<_> = earlier
            .filter_map(|other| Some((other, event, relation(trace, other, event)?)))
            .collect();

        let elsewhere = pairs
            .iter()
            .find(|(other, ..)| trace.record(*other).node != trace.record(event).node);
        pairs
            .iter()
            .find(|(.., relation)| *relation == Relation::Concurrent)
            .or(elsewhere)
            .or(pairs.first())
            .copied()
    }

    pub fn compare_clocks(&self, a: RecordId, b: RecordId, relation: Relation) -> ClockComparison {
        let run = self.run;
        let correct = [a, b].map(|id| run.observer_clock(id).unwrap_or_default());
        let own = |id| run.own_clock(id).map(|(_, after)| after);
        let own_clocks = if self.has_distinct_clock() {
            None
        } else {
            own(a).zip(own(b)).map(<[Vec<u32>; 2]>::from)
        };
        let owner = if own_clocks.is_some() {
            ""
        } else {
            " These are the simulator's clocks."
        };
        let clocks = own_clocks.unwrap_or_else(|| correct.clone());

        // The lab's clocks may be wrong, and then suggest another relation than the true one.
        let apparent = clock::compare(&clocks[0], &clocks[1]);
        let reason = match (apparent == relation, apparent) {
            (true, Relation::Before | Relation::After) => {
                "No entry of the earlier clock is larger.".into()
            }
            (true, Relation::Concurrent) => "Each clock is ahead in some entry.".into(),
            (true, Relation::Equal) => String::new(),
            // The clocks of events that do not tick may not show their relation.
            (false, _) if clocks == correct => explain_comparison(run, a, b).unwrap_or_default(),
            (false, Relation::Concurrent) => {
                "But these wrong clocks make them look concurrent.".into()
            }
            (false, _) => "But these clocks are wrong, and do not show it.".into(),
        };

        let [first, second] = comparison_names(run, a, b);
        let first = self.short_name(a).unwrap_or(first);
        let second = self.short_name(b).unwrap_or(second);
        let verdict = match relation {
            Relation::Before => format!("{first} happened before {second}."),
            Relation::After => format!("{second} happened before {first}."),
            Relation::Concurrent => format!("{first} and {second} are concurrent."),
            Relation::Equal => format!("{first} and {second} are the same event."),
        };
        ClockComparison {
            names: [first, second],
            clocks,
            verdict,
            reason: reason + owner,
        }
    }

    /// The first `column_count` cells of an event's row in the table of clocks.
    fn clock_row(&self, id: RecordId, column_count: usize) -> ChipRow {
        let [before, after] = self
            .clocks_before_and_after(id)
            .map(|clock| format_clock(&clock));
        let lamport = self.run.trace().record(id).lamport.to_string();
        let chips = [
            self.short_name(id)
                .map_or_else(|| Chip::muted("–"), Chip::bold),
            Chip::text(describe_event(self.run, id)),
            Chip::muted(before),
            Chip::bold(after),
            Chip::text(lamport),
        ];
        let cells = chips.into_iter().take(column_count).map(|chip| vec![chip]);
        ChipRow::new(cells.collect())
    }

    /// The table of clocks, and the number of earlier events that it leaves out.
    pub(crate) fn clock_panel(&self) -> (Panel, usize) {
        let all_columns = &["Event", "What happens", "Before", "After", "Lamport"];
        let column_count = if self.clocks == ClockLabels::Both {
            5
        } else {
            4
        };
        let columns = &all_columns[..column_count];

        let end = match self.lists_later_events {
            true => self.run.trace().len(),
            false => self.run.position(),
        };
        let events = Vec::from_iter((0..end).filter(|id| self.has_clock_row(*id)));
        let omitted = events.len().saturating_sub(EVENTS_MAX.min(self.listed_max));
        let rows = events[omitted..]
            .iter()
            .map(|&id| self.clock_row(id, column_count));

        let conclusion = if omitted > 0 {
            format!("The table starts after the first {omitted} events.")
        } else {
            String::new()
        };
        let description = format!(
            "{} before and after each event.",
            self.index
                .clock_title(self.listed_clocks())
                .unwrap_or_default()
        );
        let title = ViewId::ClockTable.title();
        let panel = Panel::chips(&title, &description, columns, rows.collect(), conclusion);
        (panel, omitted)
    }

    pub(crate) fn relation_panel(&self) -> Panel {
        // Unless two events are selected, compare the selected or the latest one with a partner.
        let pair = match self.selected {
            [Some(a), Some(b)] => relation(self.run.trace(), a, b).map(|relation| (a, b, relation)),
            [selected, _] => selected
                .or(self.run.position().checked_sub(1))
                .and_then(|record| self.with_partner(record)),
        };
        let Some((a, b, relation)) = pair else {
            return Panel::chips(
                &ViewId::Relation.title(),
                "",
                &[],
                Vec::new(),
                "Fewer than two events have happened.",
            );
        };

        let ClockComparison {
            names,
            clocks: [first, second],
            verdict,
            reason,
        } = self.compare_clocks(a, b, relation);
        let rows = self
            .run
            .display_names()
            .iter()
            .zip(first.into_iter().zip(second))
            .map(|(process, (left, right))| comparison_row(process, left, right))
            .collect();
        let events = format!(
            "{}: {}. {}: {}.",
            names[0],
            describe_event(self.run, a),
            names[1],
            describe_event(self.run, b)
        );
        Panel::chips(
            &ViewId::Relation.title(),
            &events,
            &["Entry", &names[0], "", &names[1]],
            rows,
            format!("{verdict} {reason}"),
        )
    }
}
