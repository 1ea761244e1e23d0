//! The table of accesses, derived from the records.

use crate::presentation::hints::state_hue;
use crate::protocol::note::{ChangeCause, CommitNote, ServedAccess};
use crate::protocol::{Ctx, Line, LineContent, Mesi, Note};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_base::json::millis_text;
use lightcone_base::table::TextTable;
use lightcone_coherence::{
    AccessRow, CacheEvent, LineState, Transaction, access_table, describe_eviction,
};
use lightcone_lab_common::chips::{ROWS_MAX, dash, omission_note};
use lightcone_lab_common::labels::shorten_message;
use lightcone_protocol::{TracePrefix, TypedTrace};
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The state reconstructed from the records so far.
struct AccessTableBuilder<'a> {
    ctx: &'a Ctx,
    /// Line states of each cache; `None` while it is down.
    caches: Vec<Option<BTreeMap<Rc<str>, LineState>>>,
    memory: BTreeMap<Rc<str>, LineContent>,
    /// For each cache's current access: its bus transactions and (in `also`) its evictions.
    transactions: Vec<Vec<&'static str>>,
    evictions: Vec<Vec<String>>,
    /// Accesses before this record are counted, but get no row.
    first_listed: RecordId,
    rows: Vec<Row>,
    accesses: u64,
    hits: u64,
}

struct Row {
    content: AccessRow,
    record: Option<RecordId>,
    /// `None` if the row is not an access.
    is_hit: Option<bool>,
}

/// The table of all accesses that were served before a record.
pub(crate) fn access_table_until(
    ctx: &Ctx,
    history: &TypedTrace<'_, Mesi>,
    until: RecordId,
) -> TextTable {
    let rows: Vec<AccessRow> = replay(ctx, history, 0, until)
        .rows
        .into_iter()
        .map(|row| row.content)
        .collect();
    access_table("ms", &ctx.names[..ctx.setup.caches], true, &rows)
}

/// The latest accesses, and the hit ratio of all of them.
pub(super) fn panel(prefix: &TracePrefix<'_, Mesi>) -> Panel {
    let ctx = prefix.ctx;
    let mut served = prefix
        .records()
        .rev()
        .filter(|(.., note)| matches!(note, Some(Note::Served(_))));
    let first_listed = served.nth(ROWS_MAX).map_or(0, |(id, ..)| id + 1);
    let AccessTableBuilder {
        rows,
        accesses,
        hits,
        ..
    } = replay(ctx, &prefix.history, first_listed, prefix.end);
    let mut rows: Vec<ChipRow> = rows.into_iter().map(chip_row).collect();
    if let Some(last) = rows.last_mut() {
        last.is_current = true;
    }
    let caches = ctx.names[..ctx.setup.caches].iter().map(String::as_str);
    let columns: Vec<&str> = ["Access"]
        .into_iter()
        .chain(caches)
        .chain(["Result", "Bus", "Data from", "Value", "Memory"])
        .collect();
    let conclusion = match (100 * hits + accesses / 2).checked_div(accesses) {
        None => "No access has completed yet.".into(),
        Some(percent) => {
            let hits = pluralize(hits, "hit", "hits");
            let accesses = pluralize(accesses, "access", "accesses");
            format!(
                "Hit ratio: {percent}% ({hits} in {accesses}).{}",
                omission_note(first_listed > 0)
            )
        }
    };
    Panel::chips(
        "Accesses",
        "The state of the line in each cache after each access.",
        &columns,
        rows,
        conclusion,
    )
}

fn chip_row(
    Row {
        content,
        record,
        is_hit,
    }: Row,
) -> ChipRow {
    let AccessRow {
        access,
        states,
        bus,
        from,
        also,
        values,
        ..
    } = content;
    let text = |text: &str| {
        if text.is_empty() {
            dash()
        } else {
            vec![Chip::text(shorten_message(text))]
        }
    };
    // An access starts with a name, but a rescue does not.
    let mut cells = vec![vec![Chip::text(if is_hit.is_some() {
        access
    } else {
        capitalised(&access)
    })]];
    cells.extend(states.into_iter().map(|state| match state {
        Some(state) => vec![Chip::new(state.letter(), ChipStyle::Soft, state_hue(state))],
        None => vec![Chip::new("Crashed", ChipStyle::Text, Hue::Red)],
    }));
    let result = |is_hit| {
        if is_hit {
            Chip::new("Hit", ChipStyle::Text, Hue::Green)
        } else {
            Chip::text("Miss")
        }
    };
    let mut bus = text(&bus.join(", "));
    if !also.is_empty() {
        bus.push(Chip::muted(format!("({also})")));
    }
    let (value, memory) = values.unwrap_or_default();
    cells.extend([
        is_hit.map_or_else(dash, |is_hit| vec![result(is_hit)]),
        bus,
        text(&from),
    ]);
    cells.extend([value, memory].map(|value| {
        if value.is_empty() {
            dash()
        } else {
            vec![Chip::text(value)]
        }
    }));
    ChipRow {
        cells,
        is_current: false,
        event: record,
    }
}

fn replay<'a>(
    ctx: &'a Ctx,
    history: &TypedTrace<'_, Mesi>,
    first_listed: RecordId,
    until: RecordId,
) -> AccessTableBuilder<'a> {
    let mut builder = AccessTableBuilder {
        ctx,
        caches: vec![Some(BTreeMap::new()); ctx.setup.caches],
        memory: ctx.setup.memory.iter().cloned().collect(),
        transactions: vec![Vec::new(); ctx.setup.caches],
        evictions: vec![Vec::new(); ctx.setup.caches],
        first_listed,
        rows: Vec::new(),
        accesses: 0,
        hits: 0,
    };
    builder.add_initial_rows();
    if first_listed > 0 {
        builder.rows.clear();
    }
    for id in history.trace.first()..until.min(history.trace.len()) {
        let record = history.trace.record(id);
        let cache = usize::from(record.node);
        match record.kind {
            RecordKind::Crash if cache < ctx.setup.caches => {
                builder.caches[cache] = None;
                builder.transactions[cache].clear();
                builder.evictions[cache].clear();
            }
            RecordKind::Restart if cache < ctx.setup.caches => {
                builder.caches[cache] = Some(BTreeMap::new())
            }
            _ => {}
        }
        if let Some(note) = history.note(record) {
            builder.apply_note(id, record.at_us, record.node, note);
        }
    }
    builder
}

impl AccessTableBuilder<'_> {
    /// Adds rows for the initial cache contents.
    fn add_initial_rows(&mut self) {
        let initial_lines = &self.ctx.setup.contents;
        for (cache, start) in initial_lines
            .iter()
            .enumerate()
            .flat_map(|(i, all)| all.iter().map(move |start| (i, start)))
        {
            if let Some(lines) = &mut self.caches[cache] {
                lines.insert(Rc::clone(&start.line.name), start.state);
            }
        }
        let lines: BTreeSet<Rc<str>> = initial_lines
            .iter()
            .flatten()
            .map(|start| Rc::clone(&start.line.name))
            .collect();
        for line in lines {
            let memory = self.memory_text(&line);
            let dirty_copy = initial_lines
                .iter()
                .flatten()
                .find(|start| start.line.name == line && start.state.is_dirty());
            let value = dirty_copy
                .map_or_else(|| memory.clone(), |start| self.content_text(&start.content));
            let access = format!("start, {line}");
            let when = "0".into();
            let states = self.line_states(&line);
            let content = AccessRow {
                when,
                access,
                states,
                values: Some((value, memory)),
                ..AccessRow::default()
            };
            self.rows.push(Row {
                content,
                record: None,
                is_hit: None,
            });
        }
    }

    fn content_text(&self, content: &LineContent) -> String {
        content.display_text(self.ctx.setup.by_address())
    }

    fn memory_text(&self, line: &str) -> String {
        self.content_text(&self.memory.get(line).cloned().unwrap_or_default())
    }

    fn line_states(&self, line: &str) -> Vec<Option<LineState>> {
        let state =
            |lines: &BTreeMap<Rc<str>, LineState>| lines.get(line).copied().unwrap_or_default();
        self.caches
            .iter()
            .map(|lines| lines.as_ref().map(state))
            .collect()
    }

    fn apply_note(&mut self, id: RecordId, at_us: u64, node: NodeId, note: &Note) {
        match note {
            Note::Changed(change) => {
                let cache = usize::from(node);
                if let Some(lines) = &mut self.caches[cache] {
                    lines.insert(Rc::clone(&change.line.name), change.to);
                }
                if change.cause == ChangeCause::Event(CacheEvent::Evict) {
                    self.evictions[cache].push(describe_eviction(&change.line.name, change.from));
                }
            }
            Note::Committed(commit) => self.apply_commit(id, at_us, commit),
            Note::Served(served) => self.add_access_row(id, at_us, node, served),
            Note::Doubt { .. } | Note::Told(..) | Note::Waits { .. } | Note::Bus(_) => {}
        }
    }

    fn apply_commit(&mut self, id: RecordId, at_us: u64, commit: &CommitNote) {
        let Line { name, .. } = &commit.line;
        self.memory.insert(Rc::clone(name), commit.memory.clone());
        if commit.transaction != Transaction::Rescue {
            self.transactions[usize::from(commit.requester)].push(commit.transaction.name());
            return;
        }
        let from = commit
            .supplier
            .map_or_else(String::new, |cache| self.ctx.name(cache).into());
        let also = if commit.supplier.is_some() {
            String::new()
        } else {
            "the latest value is lost".into()
        };
        let content = AccessRow {
            when: millis_text(at_us),
            access: format!("the bus looks for {name}"),
            states: self.line_states(name),
            bus: vec![commit.transaction.name()],
            from,
            also,
            values: Some((String::new(), self.memory_text(name))),
        };
        if id >= self.first_listed {
            self.rows.push(Row {
                content,
                record: Some(id),
                is_hit: None,
            });
        }
    }

    fn add_access_row(&mut self, id: RecordId, at_us: u64, node: NodeId, served: &ServedAccess) {
        let cache = usize::from(node);
        self.accesses += 1;
        self.hits += u64::from(served.hit);
        if id < self.first_listed {
            self.transactions[cache].clear();
            self.evictions[cache].clear();
            return;
        }
        let from = match served.source {
            None => String::new(),
            Some(source) => source
                .supplier
                .map_or("memory", |cache| self.ctx.name(cache))
                .into(),
        };
        let verb = if served.is_write { "writes" } else { "reads" };
        let value = served
            .value
            .as_ref()
            .map_or_else(|| "–".into(), |value| value.display_text());
        let line = &served.line.name;
        let content = AccessRow {
            when: millis_text(at_us),
            access: format!("{} {verb} {}", self.ctx.name(node), served.key),
            states: self.line_states(line),
            bus: std::mem::take(&mut self.transactions[cache]),
            from,
            also: std::mem::take(&mut self.evictions[cache]).join(", "),
            values: Some((value, self.memory_text(line))),
        };
        self.rows.push(Row {
            content,
            record: Some(id),
            is_hit: Some(served.hit),
        });
    }
}
