//! Chooses the state that a pane shows.
//!
//! Queues drain and waits end, so an example's panes would often be empty once it has been told.
//! From its last step on, such a pane keeps the latest state in which it had something to show.

use crate::session::Session;
use lightcone_engine::Run;
use lightcone_figures::ViewId;
use lightcone_trace::RecordId;
use lightcone_trace::frame::{ChipStyle, Panel};

/// A view as it was at a time.
pub(super) struct EarlierPanel {
    pub panel: Panel,
    pub at_us: u64,
}

impl Session {
    /// The data of one of the lab's views, and its time if that is not the cursor's.
    pub fn shown_panel(&self, view: &ViewId) -> Option<(&Panel, Option<u64>)> {
        let current = view.panel(self.document.panels())?;
        let earlier = is_empty(current)
            .then(|| earlier_panel(self, view))
            .flatten();
        Some(earlier.map_or((current, None), |earlier| {
            (&earlier.panel, Some(earlier.at_us))
        }))
    }
}

fn earlier_panel<'a>(s: &'a Session, view: &ViewId) -> Option<&'a EarlierPanel> {
    let steps = s.view.story.steps();
    let is_told = steps.last()?.stop < s.run().position();
    // A guide speaks of the current state, and a program's earlier views need its interpreter.
    let is_example = s.is_prepared() && !s.player.has_guide() && s.document.program().is_none();
    if !is_example || !is_told || s.view.selection.selected()[0].is_some() {
        return None;
    }
    let (run, _) = s.whole_run()?;
    let kept = s
        .view
        .forecast
        .as_ref()?
        .last_filled_panels
        .get_or_init(|| {
            last_filled_panels(run, &Vec::from_iter(steps.iter().map(|step| step.stop)))
        });
    kept.iter().find(|earlier| view.identifies(&earlier.panel))
}

/// Each view at the last of some records after which it is not empty.
fn last_filled_panels(whole: &Run, stops: &[RecordId]) -> Vec<EarlierPanel> {
    let mut run = whole.fork();
    let mut kept: Vec<EarlierPanel> = Vec::new();
    for &stop in stops {
        let at_us = whole.trace().record(stop).at_us;
        run.seek(whole.trace().count_until(at_us));
        for mut panel in run.views().into_iter().filter(|panel| !is_empty(panel)) {
            remove_questions(&mut panel);
            kept.retain(|earlier| earlier.panel.title() != panel.title());
            kept.push(EarlierPanel { panel, at_us });
        }
    }
    kept
}

/// A question is answered at the cursor, where nothing waits any more.
fn remove_questions(panel: &mut Panel) {
    match panel {
        Panel::Table { rows, .. } | Panel::Lists { lists: rows, .. } => {
            for cell in rows.iter_mut().flat_map(|(_, cells)| cells) {
                cell.why = None;
            }
        }
        Panel::Chips { rows, .. } => {
            for chip in rows.iter_mut().flat_map(|row| &mut row.cells).flatten() {
                chip.why = None;
            }
        }
        Panel::Graph { nodes, .. } => {
            for node in nodes {
                node.why = None;
            }
        }
        _ => {}
    }
}

fn is_empty(panel: &Panel) -> bool {
    match panel {
        Panel::Table { rows, .. } => rows.is_empty(),
        // What is there has a coloured box. Other text names a row, or says what has gone.
        Panel::Chips { rows, .. } => {
            let mut chips = rows.iter().flat_map(|row| row.cells.iter().flatten());
            !chips.any(|chip| matches!(chip.style, ChipStyle::Soft | ChipStyle::Filled))
        }
        Panel::Lists { lists, .. } => lists.iter().all(|(_, items)| items.is_empty()),
        Panel::Graph { edges, .. } => edges.is_empty(),
        _ => false,
    }
}
