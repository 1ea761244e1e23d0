//! The panel that shows all servers' logs, entry by entry.

use super::band;
use crate::presentation::labels::command_text;
use crate::protocol::{Command, Ctx, Index, Log, RaftLock, Role, Server, Term, as_server};
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{CellStyle, MatrixCell, MatrixRow, Panel, Pin, PinStyle};
use lightcone_trace::hints::Hue;
use lightcone_trace::replicated_log::{CompactLog, GAP_SIGN, choose_columns, column_heading};
use std::ops::Range;

/// Longer logs are abridged.
const COLUMNS_MAX: Index = 16;
/// A minimum width keeps the layout stable while the first entries arrive.
const COLUMNS_MIN: Index = 8;
/// Number of palette colours that terms cycle through.
const TONES: Term = 7;
const PURPLE_TONE: u8 = 3;

/// The visible log indices. A column with several is a gap.
struct Columns(Vec<Range<usize>>);

impl Columns {
    fn for_logs(logs: &[&Log]) -> Columns {
        let longest = logs.iter().map(|log| log.last_index()).max().unwrap_or(0);
        let count = longest.clamp(COLUMNS_MIN, COLUMNS_MAX);
        let terms = Vec::from_iter(logs.iter().map(|log| compact_log(log, |_, term| term)));
        Columns(choose_columns(&terms, count as usize))
    }

    /// The number of columns that lie to the left of an index.
    fn column_before(&self, index: Index) -> u16 {
        self.0
            .partition_point(|column| column.end <= index as usize) as u16
    }
}

/// What `describe` makes of the index and the term of each entry after the snapshot.
pub(crate) fn compact_log<T: PartialEq>(
    log: &Log,
    describe: impl Fn(Index, Term) -> T,
) -> CompactLog<T> {
    let indices = log.base() + 1..=log.last_index();
    let entries = indices.filter_map(|index| Some(describe(index, log.entry(index)?.term)));
    CompactLog::new(log.last_index() as usize, entries)
}

/// The colour of a term's entries in all views.
pub(crate) fn term_hue(term: Term) -> Hue {
    Hue::of_entry(term_tone(term))
}

fn term_tone(term: Term) -> u8 {
    ((term + TONES - 1) % TONES) as u8
}

/// The servers' logs. Their drawing has a legend for the pins.
pub(super) fn view(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let logs: Vec<&Log> = servers
        .iter()
        .map(|process| as_server(process).map_or(&process.durable.log, |s| &s.log))
        .collect();
    let columns = Columns::for_logs(&logs);
    let leader = servers
        .iter()
        .filter_map(as_server)
        .filter(|s| s.leader_state.is_some())
        .max_by_key(|s| s.term);
    let row = |(i, process): (usize, _)| server_row(ctx, i, process, logs[i], leader, &columns);
    Panel::Matrix {
        title: "Logs".into(),
        says: "Each box is an entry and shows its term. A solid box is known to be committed."
            .into(),
        columns: columns.0.iter().map(column_heading).collect(),
        rows: servers.iter().enumerate().map(row).collect(),
    }
}

/// A server's role and term in the diagram's words, and the colour of its row.
fn describe_role(
    ctx: &Ctx,
    me: NodeId,
    process: &ProcessView<'_, RaftLock>,
) -> (String, Option<u8>) {
    let Some((server, band)) = as_server(process).zip(band(ctx, me, process)) else {
        return ("down".into(), None);
    };
    match band.number {
        Some(term) if server.role == Role::PreCandidate => {
            (format!("pre-candidate, term {term}"), Some(PURPLE_TONE))
        }
        Some(term) => (format!("{}, term {term}", band.word), Some(band.tone)),
        None => (band.text(), Some(band.tone)),
    }
}

fn server_row(
    ctx: &Ctx,
    i: usize,
    process: &ProcessView<'_, RaftLock>,
    log: &Log,
    leader: Option<&Server>,
    columns: &Columns,
) -> MatrixRow {
    let me = i as NodeId;
    let server = as_server(process);
    let (says, tone) = describe_role(ctx, me, process);
    let has_campaigned = server.is_some_and(|s| matches!(s.role, Role::Leader | Role::Candidate));
    // The leader replicates only to members, so its indices for other servers mean nothing.
    let own_leader = leader.filter(|leader| leader.config(ctx).is_member(me));
    MatrixRow {
        head: ctx.names[i].clone(),
        says,
        tone,
        why: has_campaigned.then(|| Topic::Elected.about(me, 0)),
        cells: row_cells(ctx, server, log, leader, columns),
        pins: row_pins(i, server, own_leader, columns),
    }
}

fn row_cells(
    ctx: &Ctx,
    server: Option<&Server>,
    log: &Log,
    leader: Option<&Server>,
    columns: &Columns,
) -> Vec<MatrixCell> {
    let mut cells = Vec::new();
    let span = columns.column_before(log.base() + 1);
    if span > 0 {
        cells.push(MatrixCell {
            text: format!("to {}", log.base()),
            span,
            look: CellStyle::Hatched,
            word: format!("in the snapshot up to {}", log.base()),
            ..MatrixCell::default()
        });
    }
    let after_snapshot = columns.0[span.into()..].iter();
    cells.extend(after_snapshot.map(|column| match column.len() {
        1 => entry_cell(ctx, server, log, leader, column.start as Index),
        _ => gap_cell(log, column),
    }));
    cells
}

fn gap_cell(log: &Log, gap: &Range<usize>) -> MatrixCell {
    let last = (gap.end - 1).min(log.last_index() as usize);
    let mut cell = MatrixCell {
        span: 1,
        ..MatrixCell::default()
    };
    if last >= gap.start {
        cell.text = GAP_SIGN.into();
        cell.look = CellStyle::Open;
        cell.word = format!("further entries, up to {last}");
    }
    cell
}

fn entry_cell(
    ctx: &Ctx,
    server: Option<&Server>,
    log: &Log,
    leader: Option<&Server>,
    index: Index,
) -> MatrixCell {
    let overwritten_term = server
        .and_then(|s| s.overwritten.iter().rev().find(|(i, _)| *i == index))
        .map(|(_, term)| *term);
    let Some(entry) = log.entry(index) else {
        let overwritten = overwritten_term.map(|term| term.to_string());
        return MatrixCell {
            span: 1,
            was: overwritten,
            ..MatrixCell::default()
        };
    };
    let (commit, applied) = server.map_or((0, 0), |s| (s.commit, s.applied));
    let leader_entry_term = leader
        .filter(|l| server.is_none_or(|s| l.term >= s.term))
        .and_then(|l| l.log.term_at(index));
    let (style, status) = match leader_entry_term {
        _ if index <= applied => (CellStyle::Solid, "applied"),
        _ if index <= commit => (CellStyle::Solid, "committed"),
        Some(term) if term != entry.term => (CellStyle::Struck, "conflicts with the leader"),
        _ => (CellStyle::Open, "not known to be committed"),
    };
    MatrixCell {
        text: entry.term.to_string()
            + if matches!(*entry.command, Command::Configure(_)) {
                "c"
            } else {
                ""
            },
        span: 1,
        tone: Some(term_tone(entry.term)),
        look: style,
        why: None,
        word: format!("{status}: {}", command_text(ctx, &entry.command)),
        was: overwritten_term
            .filter(|term| *term != entry.term)
            .map(|term| term.to_string()),
    }
}

fn row_pins(
    i: usize,
    server: Option<&Server>,
    leader: Option<&Server>,
    columns: &Columns,
) -> Vec<Pin> {
    let mut pins = Vec::new();
    if let Some(server) = server {
        let description = format!("commitIndex {}", server.commit);
        pins.push(Pin {
            before: columns.column_before(server.commit + 1),
            says: description,
            look: PinStyle::Line,
        });
    }
    let is_leader = server.is_some_and(|s| s.role == Role::Leader);
    if let Some(leader_state) = leader.and_then(|l| l.leader_state.as_ref())
        && !is_leader
    {
        let next = leader_state.next_index[i];
        let matched = leader_state.match_index[i];
        let description = format!("matchIndex {matched}");
        pins.push(Pin {
            before: columns.column_before(matched + 1),
            says: description,
            look: PinStyle::Filled,
        });
        pins.push(Pin {
            before: columns.column_before(next),
            says: format!("nextIndex {next}"),
            look: PinStyle::Open,
        });
    }
    pins
}
