//! The lab's fields, bands and panels.

pub(crate) mod access_table;
pub(crate) mod charts;
pub(crate) mod state_diagram;
pub(crate) mod state_machine;

use super::labels::{self, snoop_response_label};
use crate::protocol::bus::{BusPhase, OpenTransaction, TransactionLogEntry};
use crate::protocol::{self, Bus, CacheState, Ctx, Line, LineContent, Mesi, SnoopResponse};
use lightcone_base::inline_string::InlineString;
use lightcone_coherence::{Counters, LineState, Transaction};
use lightcone_lab_common::display::{list_names, list_or_dash};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{
    ActiveTransaction, Band, BusPanelData, BusRequest, CachePanelData, CacheSet, CacheWay, Cell,
    Field, FinishedTransaction, Highlight, MemoryLine, Panel, SelectableRow, state_tone,
};
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

/// Maximum number of sets shown per cache. Larger caches omit their unused sets.
const SETS_MAX: usize = 32;
/// Maximum number of memory lines shown.
const MEMORY_LINES_MAX: usize = 60;
/// Maximum number of queued accesses shown.
const QUEUE_MAX: usize = 12;

/// Maximum length of a value in a panel, which has more room than a label.
const VALUE_CHARS_MAX: usize = 48;

pub(crate) fn cache_state_of<'a>(process: &'a ProcessView<'_, Mesi>) -> Option<&'a CacheState> {
    process.state.and_then(|state| state.0.as_deref())
}

/// The colour of transient states.
const TRANSIENT_TONE: u8 = 4;

/// The phase as the bus panel shows it.
pub(super) const fn phase_label(phase: BusPhase) -> &'static str {
    match phase {
        BusPhase::Address => "sending address",
        BusPhase::Snoop => "snooping",
        BusPhase::Data => "receiving data",
        BusPhase::Granted => "granted",
    }
}

/// The phase as a value in `state`. Scripts may compare it.
const fn phase_field_value(phase: BusPhase) -> &'static str {
    match phase {
        BusPhase::Address => "its address goes out",
        BusPhase::Snoop => "the other caches look",
        BusPhase::Data => "the data come",
        BusPhase::Granted => "granted",
    }
}

pub(crate) fn transaction_label(open: &OpenTransaction) -> String {
    format!(
        "{} {}",
        open.request.transaction.name(),
        cell_text(&open.request.line.name)
    )
}

pub(crate) fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Mesi>) -> Vec<Field> {
    if me == ctx.setup.bus() {
        let bus = &process.durable.bus;
        let mut fields = vec![Field::new(
            "waiting",
            list_names(ctx, bus.queue.iter().map(|request| request.requester)),
        )];
        if let Some(open) = &bus.open {
            fields.insert(
                0,
                Field::new(
                    "serves",
                    format!(
                        "{} by {}",
                        transaction_label(open),
                        ctx.name(open.request.requester)
                    ),
                ),
            );
            fields.push(Field::new("phase", phase_field_value(open.phase)));
        }
        return fields;
    }
    let Some(cache_state) = cache_state_of(process) else {
        return Vec::new();
    };
    let line = |name: &Rc<str>, state: LineState| format!("{} {}", cell_text(name), state.letter());
    let lines: Vec<String> = cache_state
        .lines
        .valid_lines()
        .map(|way| line(&way.key, way.state))
        .collect();
    let mut fields = vec![Field::new("lines", list_or_dash(lines))];
    if let Some(pending) = &cache_state.pending {
        fields.push(Field::new(
            "waits for",
            format!(
                "{} {}",
                pending.transaction.name(),
                cell_text(&pending.line.name)
            ),
        ));
    }
    if !cache_state.queue.is_empty() {
        fields.push(Field::new(
            "pending",
            format!("{} more", cache_state.queue.len()),
        ));
    }
    fields
}

/// A lane's band: the state of the displayed line, or the bus's current transaction.
pub(crate) fn band(ctx: &Ctx, process: &ProcessView<'_, Mesi>) -> Option<Band> {
    let Some(cache_state) = cache_state_of(process) else {
        let open = process.durable.bus.open.as_ref()?;
        let tone = if open.request.transaction == Transaction::BusRd {
            0
        } else {
            1
        };
        let subject = InlineString::new(&open.request.line.name);
        return Some(Band {
            word: open.request.transaction.name(),
            about: subject,
            number: None,
            tone,
        });
    };
    let line = ctx
        .setup
        .shown_line
        .as_ref()
        .or(cache_state.last_line.as_ref())?;
    if let Some((waiting, name)) = cache_state.transient_state(ctx.setup.protocol())
        && waiting == line
    {
        return Some(Band {
            word: name,
            about: InlineString::new(&line.name),
            number: None,
            tone: TRANSIENT_TONE,
        });
    }
    let state = cache_state.state_of(line);
    Some(Band {
        word: state.letter(),
        about: InlineString::new(&line.name),
        number: None,
        tone: state_tone(state),
    })
}

/// A line's state in a cache; `None` if the cache is down.
pub(crate) fn line_state(
    process: &ProcessView<'_, Mesi>,
    line: Option<&Line>,
) -> Option<LineState> {
    Some(cache_state_of(process)?.state_of(line?))
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, Mesi>,
    processes: &[ProcessView<'_, Mesi>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    vec![
        caches_panel(ctx, processes),
        state_diagram::panel(prefix, processes),
        states_panel(ctx, processes),
        counters_panel(ctx, processes),
        access_table::panel(prefix),
    ]
}

pub(crate) fn caches_panel(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Panel {
    let (caches, bus) = processes.split_at(ctx.setup.caches);
    let bus = bus[0].durable;
    let pictures = caches
        .iter()
        .enumerate()
        .map(|(i, process)| cache_picture(ctx, i, process));
    let memory = bus
        .memory
        .iter()
        .take(MEMORY_LINES_MAX)
        .map(|(name, content)| {
            let newer = caches.iter().position(|process| {
                let newer = |cache_state: &CacheState| {
                    cache_state
                        .lines
                        .valid_lines()
                        .any(|w| w.key == *name && w.state.is_dirty())
                };
                cache_state_of(process).is_some_and(newer)
            });
            let newer = newer.map(|cache| ctx.names[cache].clone());
            MemoryLine {
                line: cell_text(name),
                key: name.to_string(),
                chosen: is_selected_line(ctx, name),
                value: value_text(ctx, content),
                newer,
            }
        });
    Panel::Caches {
        title: "Caches".into(),
        says: "Each line's state, value and LRU rank (how many lines in its set were used more \
               recently). Dirty means that memory is stale."
            .into(),
        caches: pictures.collect(),
        bus: BusPanelData {
            log: finished_transactions(ctx, &bus.log),
            ..bus_picture(ctx, &bus.bus)
        },
        memory: memory.collect(),
    }
}

fn cache_picture(ctx: &Ctx, cache: usize, process: &ProcessView<'_, Mesi>) -> CachePanelData {
    let name = ctx.names[cache].clone();
    let sets_in_all = ctx.setup.sets as u32;
    let Some(cache_state) = cache_state_of(process) else {
        return CachePanelData {
            name,
            sets_in_all,
            ..CachePanelData::default()
        };
    };

    // A large cache shows only its first set and the sets in use.
    let ways = ctx.setup.ways;
    let used = cache_state
        .lines
        .sets()
        .enumerate()
        .filter(|(number, ways)| {
            (sets_in_all as usize) <= SETS_MAX
                || *number == 0
                || ways.iter().any(|way| !way.key.is_empty())
        });
    let set = |(number, slots): (
        usize,
        &[lightcone_coherence::CacheSlot<Rc<str>, LineContent>],
    )| CacheSet {
        number: number as u32,
        places: (0..slots.len())
            .map(|way| slot_picture(ctx, cache_state, number * ways + way, number))
            .collect(),
    };
    let waits = cache_state
        .pending
        .as_ref()
        .map(|p| format!("{} {}", p.transaction.name(), cell_text(&p.line.name)));

    CachePanelData {
        name,
        up: true,
        sets: used.take(SETS_MAX).map(set).collect(),
        sets_in_all,
        why: waits
            .is_some()
            .then_some(Topic::Waiting.about(cache as NodeId, 0)),
        waits,
        queue: cache_state
            .queue
            .iter()
            .take(QUEUE_MAX)
            .map(|(_, access)| access_text(access))
            .collect(),
    }
}

fn access_text(access: &protocol::Access) -> String {
    let verb = if access.value.is_some() {
        "write"
    } else {
        "read"
    };
    format!("{verb} {}", cell_text(&access.key))
}

fn slot_picture(ctx: &Ctx, cache_state: &CacheState, slot: usize, set: usize) -> CacheWay {
    let way = cache_state.lines.at(slot);
    if way.key.is_empty() {
        return CacheWay {
            state: LineState::I.letter().into(),
            ..CacheWay::default()
        };
    }
    let is_this_line = |(line, _): &(&Line, &str)| line.set == set && line.name == way.key;
    let waits = cache_state
        .transient_state(ctx.setup.protocol())
        .filter(is_this_line)
        .zip(cache_state.pending.as_ref());
    CacheWay {
        line: cell_text(&way.key),
        key: way.key.to_string(),
        chosen: is_selected_line(ctx, &way.key),
        state: way.state.letter().into(),
        tone: state_tone(way.state),
        value: value_text(ctx, &way.value),
        dirty: way.state.is_dirty(),
        rank: cache_state.lines.lru_rank(slot) as u16,
        waits: waits.map(|((_, name), pending)| format!("{name}, {}", pending.transaction.name())),
        shared_falsely: cache_state
            .false_sharing_lines
            .get(&Line {
                name: Rc::clone(&way.key),
                set,
            })
            .map(Rc::as_ref)
            .map(|(cache, access, miss)| labels::format_false_sharing(ctx, *cache, access, miss)),
    }
}

/// Whether this is the line selected by the `show` setting.
fn is_selected_line(ctx: &Ctx, name: &str) -> bool {
    ctx.setup
        .shown_line
        .as_ref()
        .is_some_and(|line| &*line.name == name)
}

fn value_text(ctx: &Ctx, content: &LineContent) -> String {
    lightcone_base::format::shorten(
        &content.display_text(ctx.setup.by_address()),
        VALUE_CHARS_MAX,
    )
}

fn bus_picture(ctx: &Ctx, bus: &Bus) -> BusPanelData {
    let waiting = bus.queue.iter().map(|request| BusRequest {
        why: Some(Topic::Waiting.about(request.requester, 0)),
        by: ctx.name(request.requester).into(),
        what: request.transaction.name().into(),
        line: cell_text(&request.line.name),
    });
    BusPanelData {
        now: bus.open.as_ref().map(|open| active_transaction(ctx, open)),
        queue: waiting.collect(),
        log: Vec::new(),
    }
}

fn active_transaction(ctx: &Ctx, open: &OpenTransaction) -> ActiveTransaction {
    let response_row = |(i, answer): (usize, &Option<SnoopResponse>)| {
        (
            ctx.names[i].clone(),
            answer.as_ref().map(snoop_response_label),
        )
    };
    let others = open
        .snoop_responses
        .iter()
        .enumerate()
        .filter(|(i, _)| *i != usize::from(open.request.requester));
    ActiveTransaction {
        txn: open.txn,
        what: open.request.transaction.name().into(),
        line: cell_text(&open.request.line.name),
        by: ctx.name(open.request.requester).into(),
        phase: phase_label(open.phase).into(),
        answers: if open.phase == BusPhase::Address {
            Vec::new()
        } else {
            others.map(response_row).collect()
        },
    }
}

/// Recent transactions, newest first.
fn finished_transactions(
    ctx: &Ctx,
    log: &VecDeque<Rc<TransactionLogEntry>>,
) -> Vec<FinishedTransaction> {
    log.iter()
        .rev()
        .map(|entry| finished_transaction(ctx, entry))
        .collect()
}

fn finished_transaction(ctx: &Ctx, entry: &TransactionLogEntry) -> FinishedTransaction {
    let data = match (entry.transaction, entry.supplier) {
        (Transaction::WriteBack | Transaction::BusWr, _) => "to memory".into(),
        (Transaction::BusUpd, _) => "to memory and sharers".into(),
        (Transaction::Rescue, None) => "no copy left".into(),
        (Transaction::BusUpgr, None) => "no data".into(),
        (_, None) => "from memory".into(),
        (_, Some(cache)) if entry.updated_memory => {
            format!("from {}, also to memory", ctx.name(cache))
        }
        (_, Some(cache)) => format!("from {}", ctx.name(cache)),
    };
    FinishedTransaction {
        txn: entry.txn,
        what: entry.transaction.name().into(),
        line: cell_text(&entry.line.name),
        by: ctx.name(entry.requester).into(),
        data,
        at_us: entry.at_us,
    }
}

/// Lines as rows, caches as columns: the states side by side.
pub(crate) fn states_panel(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Panel {
    let caches = &processes[..ctx.setup.caches];
    let mut lines = BTreeSet::new();
    for cache_state in caches.iter().filter_map(cache_state_of) {
        for (set, ways) in cache_state.lines.sets().enumerate() {
            for way in ways.iter().filter(|way| !way.key.is_empty()) {
                let name = Rc::clone(&way.key);
                lines.insert(Line { name, set });
            }
        }
    }

    let row = |line: &Line| SelectableRow {
        name: cell_text(&line.name),
        key: line.name.to_string(),
        chosen: is_selected_line(ctx, &line.name),
        cells: (0..caches.len())
            .map(|cache| state_cell(ctx, cache as NodeId, &caches[cache], line))
            .collect(),
    };
    Panel::Things {
        title: "States".into(),
        says: "The state of each line in each cache. Dirty lines are emphasised, invalid ones are \
               faded, and those waiting for the bus are marked."
            .into(),
        columns: ctx.names[..ctx.setup.caches].to_vec(),
        rows: lines.iter().take(MEMORY_LINES_MAX).map(row).collect(),
    }
}

/// The state of a line in one cache.
fn state_cell(ctx: &Ctx, cache: NodeId, process: &ProcessView<'_, Mesi>, line: &Line) -> Cell {
    let Some(cache_state) = cache_state_of(process) else {
        return Cell::marked("down", Highlight::Missing);
    };
    if let Some((waiting, name)) = cache_state.transient_state(ctx.setup.protocol())
        && waiting == line
    {
        return Cell::marked(name, Highlight::Held).with_question(Topic::Waiting.about(cache, 0));
    }

    match cache_state.state_of(line) {
        LineState::I => {
            let mut ways = cache_state.lines.sets().flatten();
            let slot = ways.position(|way| way.key == line.name);
            let why = slot.map(|slot| Topic::Lost.about(cache, slot));
            Cell::marked("I", Highlight::Behind).with_question(why)
        }
        state @ (LineState::M | LineState::O) => Cell::marked(state.letter(), Highlight::Own),
        state => Cell::plain(state.letter()),
    }
}

/// A row for each counter, because a column for each would be too wide for a pane.
fn counters_panel(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Panel {
    let protocol = ctx.setup.protocol();
    let caches = &processes[..ctx.setup.caches];
    let mut rows: Vec<(String, Vec<Cell>)> = Counters::default()
        .named_values_for(protocol)
        .iter()
        .map(|(name, _)| (Counters::heading(name).into(), Vec::new()))
        .collect();
    for cache in caches {
        let values = cache
            .durable
            .cache_stats
            .counters
            .named_values_for(protocol);
        for ((_, cells), (_, value)) in rows.iter_mut().zip(values) {
            cells.push(Cell::plain(value.to_string()));
        }
    }
    Panel::Table {
        title: "Counters".into(),
        says: "What each cache has done so far.".into(),
        columns: ctx.names[..caches.len()].to_vec(),
        rows,
    }
}
