//! What the lab screen shows around the diagram: two panes or a tool, and a column of sections.
//!
//! A *pane* is one of the two places below the diagram: 0 is the left one, and 1 the right one. It
//! shows a *view*, such as a table or the system, which a [`ViewId`] identifies. The *lesson's*
//! views are those that a guide's step or the scenario is about.

pub(super) mod handlers;

use crate::session::Session;
use lightcone_guides::GuideStep;
use lightcone_program::VARIABLES_VIEW;
use lightcone_spec::BuiltinScenario;
use lightcone_trace::frame::Panel;

pub use lightcone_figures::ViewId;

const LEFT_PANE: usize = 0;
const RIGHT_PANE: usize = 1;

/// A tool takes the place of both panes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    Events,
    Metrics,
    /// The consistency check of client operations.
    History,
    MemoryTrace,
    Branches,
    Explore,
}

impl Tool {
    /// All tools, with the id for storage and styles, and the title.
    pub const ALL: [(Tool, &'static str, &'static str); 6] = [
        (Tool::Events, "events", "Events"),
        (Tool::Metrics, "metrics", "Metrics"),
        (Tool::History, "history", "History"),
        (Tool::MemoryTrace, "memory", "Memory trace"),
        (Tool::Branches, "branches", "Branches"),
        (Tool::Explore, "explore", "Explore"),
    ];

    pub fn id(self) -> &'static str {
        Tool::ALL
            .iter()
            .find(|(tool, ..)| *tool == self)
            .map_or("", |(_, id, _)| id)
    }

    pub fn title(self) -> &'static str {
        Tool::ALL
            .iter()
            .find(|(tool, ..)| *tool == self)
            .map_or("", |(.., title)| title)
    }
}

/// A part of the column beside the diagram. Each has a short form and an expanded one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    /// Shown only while it is expanded.
    Settings,
    Steps,
    Network,
    Request,
    Why,
    Rules,
}

impl Section {
    /// The section that contains a part of the page, as guides and embeds name it.
    pub fn of_part(part: &str) -> Option<Section> {
        Some(match part {
            "act" => Section::Request,
            "network" | "faults" => Section::Network,
            "setup" => Section::Settings,
            "inspect" => Section::Why,
            "rules" | "switches" => Section::Rules,
            _ => return None,
        })
    }
}

/// What a phone shows below the diagram.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sheet {
    /// One pane, or the tool.
    #[default]
    Pane,
    Section(Section),
    /// The editor.
    Code,
    Script,
}

#[derive(Clone, Debug, PartialEq)]
pub enum ScreenCommand {
    /// `None` returns to the panes.
    OpenTool(Option<Tool>),
    /// Shows a view in the left (0) or right (1) pane.
    SetPane(usize, ViewId),
    /// Makes a view the main picture, whatever the panes show.
    Enlarge(ViewId),
    Expand(Section, bool),
    ShowSheet(Sheet),
    /// Moves the focus to the menus of faults, which a narrow screen has to show first.
    SkipToFaults,
    Search {
        open: bool,
    },
}

#[derive(Default)]
pub struct ScreenState {
    pub tool: Option<Tool>,
    /// The view that the user has chosen for each pane.
    chosen_views: [Option<ViewId>; 2],
    /// The pane that was set last, which is the one that a phone shows.
    last_pane: Option<usize>,
    /// The views that a guide's step names.
    pub guide_views: Vec<ViewId>,
    expanded: Vec<Section>,
    pub sheet: Sheet,
    pub is_search_open: bool,
    /// Whether a step was added since the last render.
    pub has_new_step: bool,
}

/// The lab's own views, then those of every lab.
pub fn all_views(s: &Session) -> impl Iterator<Item = ViewId> {
    let own = s
        .document
        .panels()
        .iter()
        .map(|panel| ViewId::own(s.lab(), panel.title()));
    own.chain(ViewId::COMMON)
}

/// The view that sums up this one and another, as "Votes and logs" does for "Logs".
pub fn combined_view(s: &Session, view: &ViewId) -> Option<ViewId> {
    let (id, parts) = s.lab().script_profile().combined_view?;
    let combined = s.document.view_with_id(id);
    let is_part = parts.iter().any(|part| view.is_own(part));
    (is_part && has_view(s, &combined)).then_some(combined)
}

/// Whether it is the view of a program's variables.
pub fn is_variables(view: &ViewId) -> bool {
    view.is_own(VARIABLES_VIEW)
}

/// The views that the lab asks for.
pub(crate) fn lab_panes(s: &Session) -> [ViewId; 2] {
    let ids = s.lab().spec().screen.panes;
    ids.map(|id| s.document.view_with_id(id))
}

pub(crate) fn links_to_view(s: &Session, step: &GuideStep, view: &ViewId) -> bool {
    step.linked_views()
        .any(|title| s.document.view_titled(title) == *view)
}

pub(crate) fn has_view(s: &Session, view: &ViewId) -> bool {
    ViewId::COMMON.contains(view) || view.panel(s.document.panels()).is_some()
}

/// Pictures go into the narrow left pane, and tables into the wide right one.
fn preferred_pane(s: &Session, view: &ViewId) -> usize {
    let panel = view.panel(s.document.panels());
    let is_picture = matches!(panel, Some(Panel::Graph { .. } | Panel::Ring { .. }));
    if is_picture || matches!(view, ViewId::System | ViewId::Relation) {
        LEFT_PANE
    } else {
        RIGHT_PANE
    }
}

/// The pane of the main view. A program's main view is its first, and a lab's is its second.
fn main_pane(s: &Session) -> usize {
    if s.document.program().is_some() {
        LEFT_PANE
    } else {
        RIGHT_PANE
    }
}

impl ScreenState {
    /// The screen at the start of a guide's step.
    pub(crate) fn for_guide(guide_views: Vec<ViewId>) -> ScreenState {
        ScreenState {
            guide_views,
            ..ScreenState::default()
        }
    }

    pub fn is_expanded(&self, section: Section) -> bool {
        self.expanded.contains(&section)
    }

    pub(crate) fn has_expanded_section(&self) -> bool {
        !self.expanded.is_empty()
    }

    pub(crate) fn set_expanded(&mut self, section: Section, is_expanded: bool) {
        self.expanded.retain(|other| *other != section);
        if is_expanded {
            self.expanded.push(section);
        }
    }

    pub(crate) fn collapse(&mut self, section: Section) {
        self.expanded.retain(|other| *other != section);
    }

    pub(crate) fn collapse_sections(&mut self) {
        self.expanded.clear();
    }

    /// Puts a view into a pane. `shown` are the views in the panes now. If the other pane has the
    /// view, the two swap.
    pub(crate) fn set_pane(&mut self, shown: [ViewId; 2], pane: usize, view: ViewId) {
        self.chosen_views = shown.clone().map(Some);
        if shown[1 - pane] == view {
            self.chosen_views.swap(0, 1);
        }
        self.chosen_views[pane] = Some(view);
        self.last_pane = Some(pane);
        self.tool = None;
    }

    pub(crate) fn forget_views(&mut self) {
        self.chosen_views = [None, None];
        self.last_pane = None;
        self.guide_views.clear();
    }

    /// The views that a guide's step or the scenario is about.
    fn lesson_views(&self, s: &Session) -> Vec<ViewId> {
        let builtin = s
            .document
            .builtin()
            .filter(|builtin| !builtin.is_introduction());
        let lesson = builtin.map_or(&[][..], |builtin| builtin.lesson);
        let candidates = [
            self.guide_views.clone(),
            Vec::from_iter(lesson.iter().map(|id| s.document.view_with_id(id))),
        ];
        for mut views in candidates {
            views.retain(|view| has_view(s, view));
            views.truncate(2);
            if !views.is_empty() {
                return views;
            }
        }
        Vec::new()
    }

    /// The views in the two panes: the user's, else the lesson's, else the lab's best.
    pub fn panes(&self, s: &Session) -> [ViewId; 2] {
        if let [Some(left), Some(right)] = &self.chosen_views
            && has_view(s, left)
            && has_view(s, right)
        {
            return [left.clone(), right.clone()];
        }
        self.default_panes(s)
    }

    /// The panes that a guide's step needs, or else the main one. They stay if the user puts other
    /// views into them.
    pub(crate) fn panes_for_step(&self, s: &Session, step: &GuideStep) -> [bool; 2] {
        let panes = self.default_panes(s);
        let is_needed =
            |view: &ViewId| self.guide_views.contains(view) || links_to_view(s, step, view);
        let needed = panes.each_ref().map(is_needed);
        if needed.contains(&true) {
            return needed;
        }
        let lesson = self.lesson_views(s);
        let main = lesson.first().unwrap_or(&panes[main_pane(s)]);
        panes.each_ref().map(|view| view == main)
    }

    fn default_panes(&self, s: &Session) -> [ViewId; 2] {
        let mut panes = lab_panes(s);
        if !panes.iter().all(|view| has_view(s, view)) {
            let first = s.document.panels().first();
            panes = [
                ViewId::System,
                first.map_or(ViewId::ClockTable, |panel| {
                    ViewId::own(s.lab(), panel.title())
                }),
            ];
        }

        // Give each of the lesson's views a pane, without replacing another one of them.
        let lesson = self.lesson_views(s);
        let is_arranged = self.guide_views.is_empty()
            && s.document.builtin().is_some_and(BuiltinScenario::is_lesson);
        if let ([left, right], true) = (&lesson[..], is_arranged) {
            return [left.clone(), right.clone()];
        }
        for view in &lesson {
            if !panes.contains(view) {
                let preferred = preferred_pane(s, view);
                let is_taken = lesson.contains(&panes[preferred]);
                let pane = if is_taken { 1 - preferred } else { preferred };
                panes[pane] = view.clone();
            }
        }
        panes
    }

    /// Whether a pane has nothing to show, and neither the user nor a guide has asked for it.
    pub(crate) fn is_pane_unused(&self, s: &Session, pane: usize, view: &ViewId) -> bool {
        // An exception erases the variables, but their view has its traceback.
        let is_debugging = is_variables(view) && s.run().is_violated();
        s.view.is_view_unused(&s.document, view)
            && !is_debugging
            && self.last_pane != Some(pane)
            && !self.guide_views.contains(view)
    }

    /// The panes beside the editor, where the variables matter more than a program's second view.
    pub(crate) fn debugger_panes(&self, s: &Session) -> [ViewId; 2] {
        let mut panes = self.panes(s);
        if self.last_pane.is_none()
            && self.guide_views.is_empty()
            && !panes.iter().any(is_variables)
        {
            panes[RIGHT_PANE] = ViewId::own(s.lab(), VARIABLES_VIEW);
        }
        panes
    }

    /// The pane to show where only one fits. A comparison needs a table.
    pub(crate) fn single_pane(&self, s: &Session) -> usize {
        let of_lesson = || {
            self.panes(s)
                .iter()
                .position(|view| self.lesson_views(s).first() == Some(view))
        };
        let of_lab = || {
            self.panes(s)
                .iter()
                .rposition(|view| !is_variables(view) && view.panel(s.document.panels()).is_some())
        };
        self.last_pane
            .or_else(of_lesson)
            .or_else(|| s.document.comparison().and_then(|_| of_lab()))
            .unwrap_or(LEFT_PANE)
    }

    /// The views below a presented diagram. A projector has little room, so there are only those
    /// that the user or the lesson asks for. With `has_room`, there is at least the main one.
    pub(crate) fn presented_views(&self, s: &Session, has_room: bool) -> Vec<ViewId> {
        if let Some(pane) = self.last_pane {
            return vec![self.panes(s)[pane].clone()];
        }
        let mut views = self.lesson_views(s);
        if self.guide_views.is_empty() {
            views.truncate(1);
        }
        let main = self.panes(s)[main_pane(s)].clone();
        if views.is_empty() && has_room && !s.view.is_view_unused(&s.document, &main) {
            views.push(main);
        }
        views
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;

    #[test]
    fn choosing_the_view_of_the_other_pane_swaps_the_panes() {
        let s = default_session();
        let mut screen = ScreenState::default();
        let [left, right] = screen.panes(&s);
        screen.set_pane(screen.panes(&s), 0, right.clone());
        assert_eq!(screen.panes(&s), [right, left]);
    }

    #[test]
    fn a_view_that_the_lab_does_not_have_gives_way_to_its_best_views() {
        let s = default_session();
        let mut screen = ScreenState::default();
        let best = screen.panes(&s);
        screen.set_pane(screen.panes(&s), 1, ViewId::own(s.lab(), "Votes and logs"));
        assert_eq!(screen.panes(&s), best);
    }
}
