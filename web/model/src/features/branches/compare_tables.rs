//! Reduces a lab's view to a plain table, so that two runs can be compared cell by cell.

use lightcone_figures::ViewId;
use lightcone_split::split_point;
use lightcone_trace::frame::{Cell, Chip, ChipRow, Panel};
use std::collections::BTreeMap;

/// A row's heading, and how many earlier rows have the same.
type RowKey = (String, usize);

/// A cell's content.
#[derive(Clone, Default, PartialEq)]
struct CellContent {
    text: String,
    /// What is compared too, but would not fit twice, such as a log entry's command.
    detail: String,
}

impl From<String> for CellContent {
    fn from(text: String) -> CellContent {
        CellContent {
            text,
            detail: String::new(),
        }
    }
}

/// The same view in two runs, with the rows and columns of both.
#[derive(Default)]
pub struct TableComparison {
    pub rows: Vec<RowKey>,
    pub columns: Vec<String>,
    /// The row that each run has just changed, if its table says so.
    pub current_rows: [Option<usize>; 2],
    /// By row and column index.
    cells: BTreeMap<(usize, usize), [CellContent; 2]>,
}

impl TableComparison {
    #[split_point("tools")]
    pub fn new(view: &ViewId, sides: [&[Panel]; 2]) -> TableComparison {
        let mut tables = TableComparison::default();
        for (side, panels) in sides.into_iter().enumerate() {
            let panel = view.panel(panels);
            let rows = panel.map(panel_rows).unwrap_or_default();
            let current = match panel {
                Some(Panel::Chips { rows, .. }) => rows.iter().position(|row| row.is_current),
                _ => None,
            };
            for (n, (heading, cells)) in rows.iter().enumerate() {
                let repeats = rows[..n]
                    .iter()
                    .filter(|(other, _)| other == heading)
                    .count();
                let row = find_or_push(&mut tables.rows, (heading.clone(), repeats));
                if current == Some(n) {
                    tables.current_rows[side] = Some(row);
                }
                for (column, content) in
                    cells.iter().filter(|(_, content)| !content.text.is_empty())
                {
                    let column = find_or_push(&mut tables.columns, column.clone());
                    tables.cells.entry((row, column)).or_default()[side].clone_from(content);
                }
            }
        }
        tables
    }

    /// A cell's text in each run.
    pub fn cell_texts(&self, row: usize, column: usize) -> [&str; 2] {
        self.cells
            .get(&(row, column))
            .map_or(["", ""], |[ours, theirs]| [&ours.text, &theirs.text])
    }

    /// The details of a cell in each run, if the cell differs in its text or its details.
    pub fn differing_details(&self, row: usize, column: usize) -> Option<[&str; 2]> {
        let [ours, theirs] = self.cells.get(&(row, column))?;
        (ours != theirs).then_some([&ours.detail, &theirs.detail])
    }

    pub fn has_differences(&self) -> bool {
        self.cells.values().any(|[ours, theirs]| ours != theirs)
    }
}

/// Appends the item if it is new.
fn find_or_push<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    list.iter()
        .position(|existing| *existing == item)
        .unwrap_or_else(|| {
            list.push(item);
            list.len() - 1
        })
}

/// A row's heading, and its cells as column and content.
type Row = (String, Vec<(String, CellContent)>);

fn panel_rows(panel: &Panel) -> Vec<Row> {
    let with_columns = |columns: &[String], cells: &[Cell]| {
        columns
            .iter()
            .cloned()
            .zip(cells.iter().map(|c| c.text.clone().into()))
            .collect()
    };
    match panel {
        Panel::Table { columns, rows, .. } => rows
            .iter()
            .map(|(heading, cells)| (heading.clone(), with_columns(columns, cells)))
            .collect(),
        Panel::Things { columns, rows, .. } => rows
            .iter()
            .map(|row| (row.name.clone(), with_columns(columns, &row.cells)))
            .collect(),
        Panel::Chips { columns, rows, .. } => chip_rows(columns, rows),
        Panel::Lists { lists, .. } => {
            let numbered = |items: &[Cell]| {
                (1..)
                    .zip(items)
                    .map(|(n, item)| (format!("{n}."), item.text.clone().into()))
                    .collect()
            };
            lists
                .iter()
                .map(|(heading, items)| (heading.clone(), numbered(items)))
                .collect()
        }
        Panel::Matrix { columns, rows, .. } => Vec::from_iter(rows.iter().map(|row| {
            let texts = row.cells.iter().flat_map(|cell| {
                // A number, such as a term, needs the entry's state beside it.
                let is_number = cell.text.starts_with(|c: char| c.is_ascii_digit());
                let text = match cell.word.split(':').next() {
                    Some(state) if is_number => format!("{} {state}", cell.text),
                    _ => cell.text.clone(),
                };
                std::iter::repeat_n(
                    CellContent {
                        text,
                        detail: cell.word.clone(),
                    },
                    cell.span.max(1).into(),
                )
            });
            let cells = [("state".into(), row.says.clone().into())]
                .into_iter()
                .chain(columns.iter().cloned().zip(texts));
            (row.head.clone(), cells.collect())
        })),
        Panel::Graph { nodes, edges, .. } => Vec::from_iter((0..).zip(nodes).map(|(n, node)| {
            let arrows = edges.iter().filter(|edge| edge.from == n);
            let cells = arrows.map(|edge| {
                (
                    format!("→ {}", nodes[usize::from(edge.to)].label),
                    edge.label.clone().into(),
                )
            });
            (node.label.clone(), cells.collect())
        })),
        Panel::Ring { members, keys, .. } => Vec::from_iter(keys.iter().map(|key| {
            let holders = key
                .walk
                .iter()
                .filter_map(|(member, _)| members.get(usize::from(*member)));
            let role = |n: usize| if n == 0 { "owner" } else { "replica" }.to_string();
            (
                key.label.clone(),
                holders
                    .enumerate()
                    .map(|(n, member)| (member.name.clone(), role(n).into()))
                    .collect(),
            )
        })),
        Panel::Caches { caches, memory, .. } => {
            let caches = caches.iter().map(|cache| {
                let lines = cache
                    .sets
                    .iter()
                    .flat_map(|set| &set.places)
                    .filter(|place| !place.line.is_empty());
                (
                    cache.name.clone(),
                    lines
                        .map(|p| (p.line.clone(), format!("{} · {}", p.state, p.value).into()))
                        .collect(),
                )
            });
            let memory = memory
                .iter()
                .map(|line| (line.line.clone(), line.value.clone().into()));
            caches
                .chain([("memory".into(), memory.collect())])
                .collect()
        }
    }
}

fn chip_rows(columns: &[String], rows: &[ChipRow]) -> Vec<Row> {
    let text =
        |chips: &Vec<Chip>| Vec::from_iter(chips.iter().map(|chip| chip.text.as_str())).join(" ");

    let mut table = Vec::new();
    for (number, row) in rows.iter().enumerate() {
        let heading = row.cells.first().map(text).unwrap_or_default();
        // Number a heading that repeats, because rows are matched by their headings.
        let earlier = rows[..number]
            .iter()
            .filter(|other| other.cells.first().map(text).as_ref() == Some(&heading));
        let heading = match earlier.count() {
            0 => heading,
            count => format!("{heading} ({})", count + 1),
        };

        // Skip the first cell, which has become the heading.
        let contents = row.cells.iter().map(|cell| text(cell).into());
        let cells = columns.iter().cloned().zip(contents).skip(1).collect();
        table.push((heading, cells));
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::{CompareTarget, Session};
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;
    use lightcone_scenario::Scenario;

    #[test]
    fn an_owner_differs_from_a_sharer_and_later_actions_reach_both_runs() {
        let empty = Scenario::empty(labs::find("mesi").expect("a lab"));
        let mut s = Session::new(BUILT_IN, empty.with_sequence("C1 W A").expect("a sequence"));
        s.compare_with_new_branch(CompareTarget::Setting("protocol", "\"moesi\"".into()))
            .expect("a setting");
        let tables = |s: &Session| {
            TableComparison::new(
                &s.document.view_with_id("caches"),
                [
                    s.document.panels(),
                    &s.document.comparison().expect("a comparison").run.views(),
                ],
            )
        };
        assert_eq!(
            s.document.compared_names(),
            Some(["Protocol: MESI".into(), "Protocol: MOESI".into()])
        );
        assert!(!tables(&s).has_differences());
        s.apply_action(empty.read_line("C2 read A").expect("a request"));
        s.viewer().seek_time(100_000.0);
        s.sync_compared_cursor();
        assert_eq!(tables(&s).cell_texts(0, 0), ["S · 1", "O · 1"]);
        assert_eq!(tables(&s).cell_texts(1, 0), ["S · 1", "S · 1"]);
    }

    #[test]
    fn log_entries_that_differ_only_in_their_command_are_marked() {
        let [ours, theirs] = ["a", "b"].map(|resource| {
            let json = format!(
                r#"{{"format":"lightcone/1","lab":"raft-lock","acts":[{{"at_ms":500,"act":
                {{"request":{{"node":"client_A","op":"acquire","args":{{"resource_id":"{resource}"}}}}}}}}]}}"#
            );
            lightcone_engine::run(labs::parse(&json).expect("a scenario")).panels()
        });
        let logs = ViewId::own(lightcone_labs::BUILT_IN.native[0], "Logs");
        assert!(!TableComparison::new(&logs, [&ours, &ours]).has_differences());
        let tables = TableComparison::new(&logs, [&ours, &theirs]);
        let marked: Vec<usize> = (0..tables.columns.len())
            .filter(|c| tables.differing_details(0, *c).is_some())
            .collect();
        assert!(tables.has_differences() && marked.len() == 1, "{marked:?}");
        assert_eq!(tables.cell_texts(0, marked[0]), ["1 applied"; 2]);
    }
}
