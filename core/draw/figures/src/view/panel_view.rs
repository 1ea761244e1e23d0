//! Draws a [`Panel`]. A new kind of panel needs only its arm in [`PanelView::draw`].

use super::View;
use crate::caches::draw_caches;
use crate::drawing::Drawing;
use crate::graph::draw_graph;
use crate::matrix::Matrix;
use crate::ring::Ring;
use crate::table::Table;
use lightcone_diagram::scene::Point;
use lightcone_trace::frame::Panel;

/// The picture before this one. A series marks what has changed since.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Previous {
    NotInSeries,
    Empty,
    Panel(Box<Panel>),
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct PanelView {
    pub panel: Panel,
    pub previous: Previous,
    /// The names of the processes that are down.
    pub crashed: Vec<String>,
    /// The number of earlier rows that a table lacks.
    pub rows_before: usize,
    /// The most chips in a table's cell.
    pub chips_max: usize,
}

impl PanelView {
    fn table_of(&self, panel: &Panel) -> Option<Table> {
        let mut table = Table::from_panel(panel)?;
        table.rows_before = self.rows_before;
        table.abridge_cells(self.chips_max);
        Some(table)
    }

    fn table(&self) -> Option<Table> {
        let mut table = self.table_of(&self.panel)?;
        match &self.previous {
            Previous::NotInSeries => {}
            Previous::Empty => table.mark_changes(&Table::default()),
            Previous::Panel(panel) => table.mark_changes(&self.table_of(panel).unwrap_or_default()),
        }
        Some(table)
    }

    fn matrix_of(&self, panel: &Panel) -> Option<Matrix> {
        let Panel::Matrix { columns, rows, .. } = panel else {
            return None;
        };
        let crashed = Vec::from_iter(self.crashed.iter().map(String::as_str));
        Some(Matrix::new(columns, rows, &crashed))
    }

    fn matrix(&self) -> Option<Matrix> {
        let mut matrix = self.matrix_of(&self.panel)?;
        if let Previous::Panel(previous) = &self.previous
            && let Some(previous) = self.matrix_of(previous)
        {
            matrix.mark_changes(&previous);
        }
        Some(matrix)
    }

    /// How a picture in a series marks its changes, if it does.
    pub(super) fn describe_marks(&self) -> Option<&'static str> {
        match (&self.panel, &self.previous) {
            (_, Previous::NotInSeries) => None,
            (Panel::Matrix { .. }, Previous::Panel(_)) => {
                Some("A thick outline marks what changed.")
            }
            (panel, _) => (!View::is_drawing(panel)).then_some("Shaded rows have changed."),
        }
    }

    /// Whether both give the same picture. A table's cells also hold what is not drawn, such as tooltips.
    pub(super) fn looks_like(&self, other: &PanelView) -> bool {
        match &self.panel {
            Panel::Matrix { .. } => self.matrix() == other.matrix(),
            panel if View::is_drawing(panel) => *panel == other.panel,
            _ => self.table() == other.table(),
        }
    }

    pub(super) fn draw(&self, room: Point) -> Drawing {
        match &self.panel {
            Panel::Table { .. }
            | Panel::Things { .. }
            | Panel::Lists { .. }
            | Panel::Chips { .. } => self.table().unwrap_or_default().draw(room).0,
            Panel::Matrix { .. } => self
                .matrix()
                .map(|matrix| matrix.draw(room))
                .unwrap_or_default(),
            Panel::Graph {
                nodes,
                edges,
                machine,
                ..
            } => draw_graph(nodes, edges, machine.as_deref(), room),
            Panel::Ring {
                members,
                keys,
                moves,
                details,
                ..
            } => {
                let ring = Ring {
                    members: members.clone(),
                    keys: keys.clone(),
                    moves: moves.clone(),
                    details: details.clone(),
                };
                ring.draw(room)
            }
            Panel::Caches { caches, memory, .. } => draw_caches(caches, memory, room),
        }
    }
}
