//! The run simulated to its end, kept because each setting and each size needs a new layout.

use super::panels::EarlierPanel;
use crate::session::lookahead::last_significant_arrival_us;
use crate::session::{RunKey, run_at_latest_record};
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_figures::ViewId;
use lightcone_trace::frame::Panel;
use std::cell::OnceCell;

/// A longer run is not fitted to one row. It has a timeline, or rows.
const FITTED_RECORDS_MAX: u32 = 4_000;
/// A longer run is not simulated in advance. For a program, the lower limit applies.
const FORECAST_RECORDS_MAX: u32 = 40_000;
/// Playback continues past the end while messages are under way. The framing follows this many of
/// them in a row.
const OVERRUN_MESSAGES_MAX: usize = 8;

pub(super) struct Forecast {
    key: RunKey,
    run: Run,
    index: DiagramIndex,
    /// The titles of the views that have something to show at the end.
    filled_views: OnceCell<Vec<ViewId>>,
    pub(super) last_filled_panels: OnceCell<Vec<EarlierPanel>>,
}

impl Forecast {
    /// A copy of the run that has been simulated as far as playback would go, if that is quick.
    /// With `awaits_messages`, that is until the messages in transit at the end have arrived. A run
    /// that `is_slow` to simulate gets a lower limit on its records.
    pub(in crate::session) fn new(
        run: &Run,
        index: &DiagramIndex,
        key: RunKey,
        is_slow: bool,
        awaits_messages: bool,
    ) -> Option<Forecast> {
        let records_max = if is_slow {
            FITTED_RECORDS_MAX
        } else {
            FORECAST_RECORDS_MAX
        };
        let budget = records_max.checked_sub(run.trace().len())?;
        let mut run = run_at_latest_record(run);
        let mut until_us = run.scenario().until_us.max(run.now_us());
        let mut index = index.clone();
        for _ in 0..=OVERRUN_MESSAGES_MAX {
            if !run.seek_time(until_us, budget) || run.interruption().is_some() {
                return None;
            }
            index.update(&run);
            if !awaits_messages {
                break;
            }
            let Some(arrival_us) = last_significant_arrival_us(&run, &run.frame(), &index) else {
                break;
            };
            // Continue until that arrival, but to at most twice the scenario's length.
            until_us = arrival_us.min(2 * run.scenario().until_us).max(until_us);
        }
        Some(Forecast {
            key,
            run,
            index,
            filled_views: OnceCell::new(),
            last_filled_panels: OnceCell::new(),
        })
    }

    pub(in crate::session) fn run(&self) -> &Run {
        &self.run
    }

    pub(in crate::session) fn index(&self) -> &DiagramIndex {
        &self.index
    }

    pub(super) fn is_behind(&self, run: &Run) -> bool {
        run.trace().len() > self.run.trace().len()
    }

    pub(super) fn is_for(&self, run: &Run, key: RunKey) -> bool {
        self.key == key && !self.is_behind(run)
    }

    pub(super) fn is_long(&self) -> bool {
        self.run.trace().len() > FITTED_RECORDS_MAX
    }

    /// Whether a view has something to show at the end.
    pub(super) fn fills_view(&self, view: &ViewId) -> bool {
        let filled = self.filled_views.get_or_init(|| {
            let panels = self.run.views().into_iter().filter(has_content);
            let lab = self.run.scenario().lab;
            panels
                .map(|panel| ViewId::own(lab, panel.title()))
                .collect()
        });
        filled.contains(view)
    }
}

pub(super) fn has_content(panel: &Panel) -> bool {
    match panel {
        Panel::Table { rows, .. } => !rows.is_empty(),
        Panel::Chips {
            rows, conclusion, ..
        } => !rows.is_empty() || !conclusion.is_empty(),
        _ => true,
    }
}
