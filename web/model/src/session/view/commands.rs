//! Handles the commands that change the lanes, the detail, the search, the cut and the selection.

use crate::session::{
    CutTool, Document, DrawCommand, SearchState, Session, View, ViewCommand, Viewer, can_draw,
    lane_point_of,
};
use lightcone_diagram::{Axis, IdleGap};
use lightcone_trace::NodeId;

fn nearest_gap_us(s: &Session) -> Option<u64> {
    let (from, to) = s.view.viewport.window();
    let now = s.cursor_units();
    let known_us = s.run().trace().last_us().max(s.player.playback.now_us());
    let distance = |gap: &IdleGap| (f64::midpoint(gap.from, gap.to) - now).abs();
    let gaps = s.index().gaps(from, to, known_us).into_iter();
    let nearest = gaps.min_by(|a, b| distance(a).total_cmp(&distance(b)))?;
    Some(nearest.from_us)
}

impl View {
    pub fn is_drawing(&self, document: &Document) -> bool {
        self.drawing
            && self.viewport.axis() == Axis::Time
            && self.cut.is_none()
            && can_draw(document.run())
    }

    /// The command that deletes the event selected last.
    pub fn delete_selected_command(&self, document: &Document) -> Option<DrawCommand> {
        if !self.is_drawing(document) {
            return None;
        }
        let [first, second] = self.selection.selected();
        lane_point_of(document.run(), second.or(first)?).map(DrawCommand::Delete)
    }
}

impl Viewer<'_> {
    pub fn handle_view_command(&mut self, command: ViewCommand) {
        match command {
            ViewCommand::Hover(event) => self.view_mut().selection.set_hover(event),
            ViewCommand::HoverMessage(message) => {
                self.view_mut().selection.point_at_message(message)
            }
            ViewCommand::Select(event) => self.select_event(event),
            ViewCommand::CompareWith(event) => self.select_second_event(event),
            ViewCommand::SelectNext { forward, extend } => self.select_next(forward, extend),
            ViewCommand::ZoomAtCursor(factor) => {
                self.zoom(factor, self.view.viewport.fraction_of(self.cursor_units()))
            }
            ViewCommand::Zoom { factor, centre } => self.zoom(factor, centre),
            ViewCommand::Pan(fraction) => self.view_mut().viewport.pan(fraction),
            ViewCommand::Fit => self.show_whole_run(),
            ViewCommand::FollowCursor if self.view.has_timeline(&self.document) => self.fit(),
            ViewCommand::FollowCursor => {
                let now = self.cursor_units();
                self.view_mut().viewport.resume_following(now);
            }
            ViewCommand::SetClockLabels(labels) => self.view_mut().detail.set_clock_labels(labels),
            ViewCommand::SetAxis(axis) => self.set_axis(axis),
            ViewCommand::ToggleMessageKind(kind) => self.view_mut().detail.toggle_hidden(kind),

            ViewCommand::PlaceCards(positions) => self.view_mut().card_positions = positions,
            ViewCommand::ToggleLane(node) => self.view_mut().lane_settings.toggle_lane(node),
            ViewCommand::ToggleGroup(node) => {
                let leader = self.index().group_leader(node);
                self.view_mut().lane_settings.toggle_group(leader);
            }
            ViewCommand::MoveLane(node, index) => self.move_lane(node, index),
            ViewCommand::HoverCompared(event) => self.cursor().point_at_compared_event(event),
            ViewCommand::Search(text) => self.start_search(text),
            ViewCommand::StopSearch => {
                if let Some(search) = &mut self.view_mut().search {
                    search.stop();
                }
            }
            ViewCommand::NextHit { forward } => self.go_to_next_hit(forward),

            ViewCommand::PlaceCut(handles) => {
                let selected_lane = self.view.cut.as_ref().map_or(0, CutTool::selected_lane);
                self.view_mut().cut = Some(CutTool::new(handles, selected_lane));
            }
            ViewCommand::MoveCutHandle(node, position, bound) => {
                if let Some(cut) = &mut self.view_mut().cut {
                    cut.move_handle(node, position, bound);
                }
            }
            ViewCommand::StepCutHandle { forward } => self.step_cut_handle(forward),
            ViewCommand::SelectCutHandle(node) => {
                if let Some(cut) = &mut self.view_mut().cut {
                    cut.set_selected_lane(node);
                }
            }
            ViewCommand::RemoveCut => self.view_mut().cut = None,
            ViewCommand::ToggleGap(from_us) => self.toggle_gap(from_us),
            ViewCommand::SetDetail(level) => self.view_mut().detail.choose_level(level),
            ViewCommand::ToggleRows => self.toggle_rows(),
            ViewCommand::PaintRows(window) => self.view_mut().rows.set_window(window),
            ViewCommand::Explain(question) => self.explain_panel_item(question),
            ViewCommand::Highlight(step) => self.highlight_violation_step(step),
            ViewCommand::ToggleRoutine => self.view_mut().detail.toggle_routine(),
        }
        self.refresh_tools();
    }

    /// Expands or collapses a gap in the story axis: the given one, or the one nearest the cursor.
    pub(in crate::session) fn toggle_gap(&mut self, from_us: Option<u64>) {
        if self.view.viewport.axis() == Axis::Story
            && !self.shows_rows()
            && let Some(from_us) = from_us.or_else(|| nearest_gap_us(self))
        {
            self.cursor().toggle_gap(from_us);
        }
    }

    fn move_lane(&mut self, node: NodeId, index: usize) {
        if usize::from(node) >= self.run().names().len() {
            return;
        }
        let mut order = self.lanes();
        order.retain(|lane| *lane != node);
        order.insert(index.min(order.len()), node);
        self.set_lane_order(order);
    }

    pub(in crate::session) fn start_search(&mut self, text: String) {
        self.cursor().update_index();
        self.view_mut().search = SearchState::new(self.run(), self.index(), text);
    }

    /// Searches until `should_yield` returns true. Returns whether records remain.
    pub(crate) fn continue_search(&mut self, should_yield: impl FnMut() -> bool) -> bool {
        let (view, document) = self.view_and_document();
        view.search
            .as_mut()
            .is_some_and(|search| search.advance(document.run(), document.index(), should_yield))
    }

    /// Selects the next or previous hit and goes there.
    fn go_to_next_hit(&mut self, forward: bool) {
        let (view, document) = self.view_and_document();
        if let Some(search) = &mut view.search
            && let Some(id) = search.next_hit(document.frame().event, forward)
        {
            view.lane_settings
                .expand(document.run().trace().record(id).node);
            self.seek_event(id);
            self.view_mut().selection.select(Some(id));
            let position = self.view.viewport.position_of(self.run(), self.index(), id);
            self.view_mut().viewport.centre_if_hidden(position);
        }
    }

    fn step_cut_handle(&mut self, forward: bool) {
        let (view, document) = self.view_and_document();
        if let Some(cut) = &mut view.cut
            && let Some(id) = cut.adjacent_event(document.run(), &view.detail, forward)
        {
            let position = view
                .viewport
                .position_of(document.run(), document.index(), id);
            let bound = if forward { id + 1 } else { id };
            cut.move_handle(cut.selected_lane(), position, bound);
        }
    }

    /// Resets everything that refers to the records or lanes of a run that has been replaced.
    pub(in crate::session) fn forget_records(&mut self) {
        let lane_count = self.run().names().len();
        let view = self.view_mut();
        view.selection.set_hover(None);
        view.selection.select(None);
        view.cut.take_if(|cut| cut.lane_count() != lane_count);
        if let Some(search) = view.search.take() {
            self.start_search(search.text().into());
        }
    }

    /// Brings the search and the cut up to date with the trace.
    pub(in crate::session) fn refresh_tools(&mut self) {
        let (view, document) = self.view_and_document();
        if let Some(search) = &mut view.search {
            search.refresh(document.run());
        }
        if let Some(cut) = &mut view.cut {
            cut.refresh(document.run(), document.index(), view.viewport.axis());
        }
    }

    pub(in crate::session) fn toggle_drawing(&mut self) {
        self.view_mut().drawing = !self.view.is_drawing(&self.document);
        if self.view.drawing {
            self.view_mut().cut = None;
            self.player_mut().playback.pause();
            self.seek_time(self.document.branch_end_us());
            self.set_axis(Axis::Time);
        }
    }
}
