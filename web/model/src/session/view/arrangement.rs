//! Keeps the diagram's direction and lanes while the user edits a run, and when it is reopened.
//!
//! The planner chooses them for a finished run, so it would choose others after each action. Instead,
//! every edit passes on what was shown before it.

use crate::session::{Session, View, Viewer};
use lightcone_diagram::KeptLanes;
use lightcone_trace::NodeId;

/// How the diagram is laid out before an edit.
pub(crate) struct Arrangement {
    names: Vec<String>,
    is_long: Option<bool>,
    /// `None` if the diagram has chosen none, as in a comparison.
    lanes: Option<KeptLanes>,
    /// The order that the rows have chosen, if it is not the lab's.
    order: Vec<NodeId>,
}

impl Arrangement {
    pub(crate) fn of(s: &Session) -> Arrangement {
        let settings = &s.view.lane_settings;
        let planned = s
            .view
            .planned(&s.document)
            .filter(|_| s.whole_run().is_some() && s.document.comparison().is_none());
        let lanes = planned.map(|selection| &selection.lanes);
        let kept = lanes.map(|lanes| {
            // Toggling them once more leaves the groups that were joined automatically.
            let mut automatic = lanes.clone();
            automatic.toggle_groups(settings.toggled_groups());
            let mut expanded = s.index().group_leaders();
            expanded.retain(|leader| !automatic.joined.contains(leader));
            KeptLanes {
                hidden: lanes.left_out.clone(),
                expanded,
            }
        });
        Arrangement {
            names: s.run().names().to_vec(),
            is_long: s.view.rows.is_long,
            lanes: kept.or_else(|| settings.kept.clone()),
            order: lanes.map_or_else(Vec::new, |lanes| lanes.order.clone()),
        }
    }
}

impl View {
    /// Whether an edited run opens as rows. `None` for a run whose direction is chosen when it opens.
    pub(in crate::session) fn kept_direction(&self) -> Option<bool> {
        let is_kept = self.lane_settings.kept.is_some();
        is_kept.then_some(self.rows.is_long == Some(true))
    }

    pub(in crate::session) fn restore_direction(&mut self, is_rows: bool) {
        self.rows.is_long = Some(is_rows);
    }
}

impl Viewer<'_> {
    /// Call this after an edit, with the arrangement from before it.
    pub(crate) fn keep_arrangement(&mut self, before: Arrangement) {
        // An undo or another branch may lead back to the example.
        if self.run().scenario().builtin().is_some() {
            self.view_mut().lane_settings.kept = None;
            return;
        }
        self.view_mut().rows.is_long = before.is_long;
        match before.lanes.filter(|_| before.names == self.run().names()) {
            Some(lanes) => {
                let settings = &mut self.view_mut().lane_settings;
                settings.kept = Some(lanes);
                if settings.order().is_empty() {
                    settings.set_order(before.order);
                }
            }
            None => self.keep_all_lanes(),
        }
    }

    /// In a run without actions, the user needs the idle lanes and their buttons to add some.
    pub(crate) fn keep_lanes_if_empty(&mut self) {
        if self.document.has_script() && self.run().scenario().acts.is_empty() {
            self.keep_all_lanes();
        }
    }

    fn keep_all_lanes(&mut self) {
        self.view_mut().lane_settings.kept = Some(KeptLanes::for_new_run(self.index()));
    }
}
