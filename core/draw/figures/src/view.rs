//! The views of a run, and their data at its cursor.

mod panel_view;

use crate::chart::Charts;
use crate::drawing::Drawing;
use crate::system::{RecentCards, System};
use crate::table::Table;
use crate::view_id::slug;
use crate::view_id::{SYSTEM_FORMER_TITLE, ViewId};
use lightcone_diagram::default_clocks;
use lightcone_diagram::scene::Point;
use lightcone_diagram::{DiagramIndex, PhraseLog, Words};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use lightcone_trace::frame::{Frame, Panel, Status};
use panel_view::{PanelView, Previous};

/// A view in a list for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ViewName {
    pub view: ViewId,
    /// Its name on the command line and in the names of files.
    pub id: String,
    pub title: String,
}

/// A run at its cursor, with the user's choices that views depend on.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct ViewSource<'a> {
    pub run: &'a Run,
    pub index: &'a DiagramIndex,
    pub clocks: ClockLabels,
    pub selected: [Option<RecordId>; 2],
    /// A position of the cursor, and how far playback has come towards the next record.
    pub playback_us: Option<(RecordId, u64)>,
    /// Collects the texts that pass through [`words`](Self::words).
    pub phrase_log: Option<&'a PhraseLog>,
    /// Where the user has put each card of the System view, in shares of the picture's size.
    pub card_positions: &'a [Option<Point>],
    /// Whether the table of clocks goes on after the cursor, as it does in a pane.
    pub lists_later_events: bool,
    /// The most events in the table of clocks, and the most chips in a table's cell.
    pub(crate) listed_max: usize,
}

/// Where a view's data come from. A lab's are all panels.
#[derive(Clone, Debug, PartialEq)]
enum Subject {
    /// A sentence that says why there is nothing to draw.
    Nothing(String),
    Panel(Box<PanelView>),
    System(Box<System>),
    Charts(Charts),
}

/// What a view shows at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct View {
    /// How to read it.
    pub(crate) description: String,
    /// A sentence about this moment. May be empty.
    pub conclusion: String,
    subject: Subject,
}

pub fn panel_description(panel: &Panel) -> &str {
    match panel {
        Panel::Table { says, .. }
        | Panel::Things { says, .. }
        | Panel::Lists { says, .. }
        | Panel::Graph { says, .. }
        | Panel::Matrix { says, .. }
        | Panel::Ring { says, .. }
        | Panel::Caches { says, .. }
        | Panel::Chips { says, .. } => says,
    }
}

impl<'a> ViewSource<'a> {
    pub fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        clocks: ClockLabels,
        selected: [Option<RecordId>; 2],
    ) -> ViewSource<'a> {
        ViewSource {
            run,
            index,
            clocks,
            selected,
            playback_us: None,
            phrase_log: None,
            card_positions: &[],
            lists_later_events: false,
            listed_max: usize::MAX,
        }
    }

    /// With the clocks that the run opens with, and nothing selected.
    pub fn of(run: &'a Run, index: &'a DiagramIndex) -> ViewSource<'a> {
        ViewSource::new(run, index, default_clocks(run, index), [None; 2])
    }

    /// The user's replacements. Each text of a view must pass through them only once.
    pub fn words(&self) -> Words {
        Words::new(self.run, self.phrase_log.cloned())
    }

    fn charts(&self) -> Charts {
        Charts::of(
            self.run,
            self.run.scenario().until_us.max(self.run.now_us()),
        )
    }

    /// The lab's own views, then those of every lab, then each chart that has data.
    pub fn view_names(&self) -> Vec<ViewName> {
        let panels = self.run.views();
        let lab = self.run.scenario().lab;
        let mut views = Vec::from_iter(panels.iter().map(|panel| ViewId::own(lab, panel.title())));
        views.extend(ViewId::COMMON);
        views.push(ViewId::Charts);
        let charts = self.charts();
        views.extend(
            charts
                .titles()
                .map(|title| ViewId::Chart(title.to_string())),
        );

        let mut names: Vec<ViewName> = Vec::new();
        for view in views {
            let title = view.title_among(&panels);
            let id = match &view {
                ViewId::Own(_) if let Some(id) = view.id() => id.into(),
                _ => slug(&title),
            };
            let is_taken = id.is_empty() || names.iter().any(|name| name.id == id);
            names.push(ViewName {
                view,
                id: if is_taken {
                    format!("view-{}", names.len() + 1)
                } else {
                    id
                },
                title,
            });
        }
        names
    }

    /// The view that a user means by an id or a title.
    pub fn find_view(&self, text: &str) -> Option<ViewId> {
        let mut names = self.view_names().into_iter();
        let listed = names.find(|name| name.id == text || name.title == text);
        let is_former_name = text.eq_ignore_ascii_case(SYSTEM_FORMER_TITLE);
        listed
            .map(|name| name.view)
            .or(is_former_name.then_some(ViewId::System))
    }

    /// The view that the scenario or its lab is taught with.
    pub fn main_view(&self) -> ViewId {
        let scenario = self.run.scenario();
        let panels = self.run.views();
        let screen = scenario.lab.spec().screen;
        let panel = |id: &str| ViewId::from_id(scenario.lab, id, &panels).panel(&panels);
        let lesson = scenario
            .builtin()
            .filter(|builtin| !builtin.is_introduction())
            .map_or(&[][..], |builtin| builtin.lesson);

        let panes = screen
            .panes
            .map(|id| ViewId::from_id(scenario.lab, id, &panels));
        let mut first_pane = panes[0].panel(&panels);
        if first_pane.is_none() && !panes.contains(&ViewId::ClockTable) {
            first_pane = panels.first();
        }

        // A ring with one key that never moves would be the same on every slide, so the lab's table
        // replaces it.
        let is_still = match first_pane {
            Some(Panel::Ring { keys, moves, .. }) => keys.len() < 2 && moves.is_empty(),
            _ => false,
        };
        let main = if is_still {
            panel(screen.table).or(first_pane)
        } else {
            first_pane
        };

        lesson
            .iter()
            .find_map(|id| panel(id))
            .or(main)
            .map_or(ViewId::ClockTable, |panel| {
                ViewId::own(scenario.lab, panel.title())
            })
    }

    /// One of the lab's own views, with all its rows.
    fn own_panel(&self, id: &ViewId) -> Option<Panel> {
        let run = self.run;
        let on_screen = id.panel(&run.views()).cloned();
        let chip_count = |panel: &Panel| {
            let rows = Table::from_panel(panel)?.rows;
            Some(rows.iter().flat_map(|row| &row.cells).flatten().count())
        };
        // The whole table has unrounded times, so it is used only if it has more to show.
        id.is_own(run.scenario().lab.spec().screen.table)
            .then(|| run.unabridged_table())
            .flatten()
            .filter(|whole| chip_count(whole) != on_screen.as_ref().and_then(chip_count))
            .or(on_screen)
    }

    /// A view at the cursor. It is empty if the run does not have it at this moment.
    pub fn view(&self, id: &ViewId) -> View {
        let run = self.run;
        let frame = self.run.frame();
        let of_panel = |panel: Panel, rows_before: usize| {
            let mut view = View::of_panel(run, &frame, &panel);
            if let Subject::Panel(view) = &mut view.subject {
                view.rows_before = rows_before;
                view.chips_max = self.listed_max;
            }
            view
        };
        let nothing = || Subject::Nothing("Nothing yet.".into());
        let subject = match id {
            ViewId::System => {
                let mut system = System::new(*self, &frame, &[]);
                RecentCards::default().mark_changes(*self, &mut system, false);
                Subject::System(Box::new(system))
            }
            ViewId::Relation => return of_panel(self.relation_panel(), 0),
            ViewId::ClockTable => {
                let (panel, omitted) = self.clock_panel();
                return of_panel(panel, omitted);
            }
            ViewId::Charts => Subject::Charts(self.charts()),
            ViewId::Chart(heading) => Some(self.charts().only(heading))
                .filter(|chart| chart.titles().count() > 0)
                .map_or_else(nothing, Subject::Charts),
            ViewId::Own(_) => match self.own_panel(id) {
                Some(panel) => return of_panel(panel, 0),
                None => nothing(),
            },
        };
        View {
            description: String::new(),
            conclusion: String::new(),
            subject,
        }
    }
}

impl View {
    /// Whether a panel is a picture rather than a table.
    pub fn is_drawing(panel: &Panel) -> bool {
        matches!(
            panel,
            Panel::Graph { .. } | Panel::Ring { .. } | Panel::Matrix { .. } | Panel::Caches { .. }
        )
    }

    pub fn of_panel(run: &Run, frame: &Frame, panel: &Panel) -> View {
        let mut description = panel_description(panel).to_string();
        let mut conclusion = match panel {
            // A graph's description is about the current moment.
            Panel::Graph { .. } => std::mem::take(&mut description),
            Panel::Ring { details, .. } => details.conclusion.clone(),
            Panel::Chips { conclusion, .. } => conclusion.clone(),
            _ => String::new(),
        };
        let is_empty = match panel {
            Panel::Graph { nodes, .. } => nodes.is_empty(),
            Panel::Matrix { rows, .. } => rows.is_empty(),
            _ => Table::from_panel(panel).is_some_and(|table| table.rows.is_empty()),
        };
        let subject = match panel {
            _ if !is_empty => {
                let processes = run.display_names().iter().zip(&frame.processes);
                let crashed = processes.filter(|(_, process)| process.status == Status::Crashed);
                Subject::Panel(Box::new(PanelView {
                    panel: panel.clone(),
                    previous: Previous::NotInSeries,
                    crashed: crashed.map(|(name, _)| name.clone()).collect(),
                    rows_before: 0,
                    chips_max: usize::MAX,
                }))
            }
            Panel::Matrix { .. } => Subject::Nothing(std::mem::take(&mut description)),
            _ if conclusion.is_empty() => Subject::Nothing("Empty.".into()),
            _ => Subject::Nothing(std::mem::take(&mut conclusion)),
        };
        View {
            description,
            conclusion,
            subject,
        }
    }

    /// With its sentences about this moment in the user's words. A figure rewords the description
    /// itself, since it may add to that.
    pub(crate) fn reworded(mut self, words: &Words) -> View {
        self.conclusion = words.sentences(&self.conclusion);
        if let Subject::Nothing(reason) = &mut self.subject {
            *reason = words.sentences(reason);
        }
        self
    }

    /// Whether it shows a state, and a later view shows another. A chart keeps its past.
    pub(crate) fn is_changed_in(&self, later: &View) -> bool {
        match (&self.subject, &later.subject) {
            (Subject::Nothing(_) | Subject::Charts(_), _) => false,
            (Subject::Panel(view), Subject::Panel(later)) => !view.looks_like(later),
            (subject, later) => subject != later,
        }
    }

    /// Makes it one of a series: it marks what has changed, and leaves out the past. Returns how
    /// changes are marked.
    pub(crate) fn follow(&mut self, previous: &View) -> Option<&'static str> {
        match (&mut self.subject, &previous.subject) {
            (Subject::System(system), Subject::System(previous)) => {
                system.mark_changes(previous);
                None
            }
            (Subject::Panel(view), _) => {
                let panel = previous.panel().cloned();
                view.previous = panel.map(Box::new).map_or(Previous::Empty, Previous::Panel);
                view.describe_marks()
            }
            _ => None,
        }
    }

    /// A figure shows a state machine in full, even if that has to shrink to fit a slide.
    pub(crate) fn is_state_machine(&self) -> bool {
        matches!(
            self.panel(),
            Some(Panel::Graph {
                machine: Some(_),
                ..
            })
        )
    }

    fn panel(&self) -> Option<&Panel> {
        match &self.subject {
            Subject::Panel(view) => Some(&view.panel),
            _ => None,
        }
    }

    /// Makes it a picture of the start, in which the System view shows the architecture.
    pub(crate) fn remove_traffic(&mut self) {
        if let Subject::System(system) = &mut self.subject {
            system.remove_traffic();
        }
    }

    /// See [`System::show_step`]. Other views show a step as they show its end.
    pub(crate) fn show_step(&mut self, source: ViewSource<'_>, story: &Story, first: RecordId) {
        if let Subject::System(system) = &mut self.subject {
            system.show_step(source, story, first);
        }
    }

    /// For a step's view that does not [follow](View::follow) another. This replays the run.
    pub(crate) fn mark_changes_since(&mut self, source: ViewSource<'_>, first: RecordId) {
        if let Subject::System(system) = &mut self.subject {
            system.mark_changes_since(source, first);
        }
    }

    /// Makes a state machine show only the latest input, as the caption of a presentation does.
    pub fn show_latest_input(&mut self) {
        if let Subject::Panel(view) = &mut self.subject
            && let Panel::Graph {
                machine: Some(machine),
                ..
            } = &mut view.panel
            && let Some(latest) = machine.latest.take()
        {
            *machine = latest;
        }
    }

    /// The size at which it is drawn in a series, where each picture should be small.
    pub(crate) fn compact_size(&self) -> Point {
        match (&self.subject, self.panel()) {
            (Subject::System(_), _) => (575.0, 330.0),
            (_, None | Some(Panel::Graph { .. } | Panel::Ring { .. })) => (360.0, 220.0),
            _ => (560.0, 420.0),
        }
    }

    /// Lays it out for a width and a height. The drawing is smaller if that is enough, and larger
    /// if it must be.
    pub fn draw(&self, room: Point) -> Drawing {
        match &self.subject {
            Subject::Nothing(text) => Drawing::placeholder(text, room.0),
            Subject::Panel(view) => view.draw(room),
            Subject::System(system) => system.draw(room),
            Subject::Charts(charts) => charts.draw(room),
        }
    }
}
