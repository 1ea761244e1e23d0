//! Reads free text in which processes print their vector clocks: before and after each event,
//! beside the clock of a message, or on lines of their own. An event is a line on which a process's
//! own clock changes, or should have.

mod labels;

use super::builder::{ExecutionBuilder, RawEvent};
use super::lines::{Line, Lines, LogText};
use super::parsed_log::ParsedLog;
use crate::clock::columns::{ListClockEvent, assign_columns};
use crate::clockless::{Action, CLOCK_WORDS, letter_runs};
use crate::corrections::{LinePart, ValueRule};
use crate::text::range_in;
use crate::version_vectors::ReceiveCounts;
use labels::{AFTER_WORDS, BEFORE_WORDS, Label, OWN_WORDS, PrintedClock};
pub(crate) use labels::{Notation, rule_for_clock};
use lightcone_execution::text::{FILLERS, HostNames, Words, is_process_noun};
use std::collections::{BTreeMap, BTreeSet};

const LABEL_FILLERS: Words = Words("time t msg value map with at is was and from to its the");
/// A line with one of these repeats a clock, and may be printed out of turn.
const SUMMARY_WORDS: Words = Words("final end summary");
const SEPARATORS: [char; 14] = [
    ' ', '\t', ',', ';', ':', '|', '=', '-', '>', '→', '(', '[', '.', '#',
];

/// A line with a clock.
struct Sample {
    /// Indices of the line, and of the one above that says what happened.
    line: usize,
    heading: Option<usize>,
    host: usize,
    clock: PrintedClock,
    text: String,
    action: Option<Action>,
    /// Whether another process printed the same clock.
    is_shared: bool,
    change: Change,
}

/// What a sample does to the clock of its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    /// It is an earlier clock, or that of a message.
    Unrelated,
    Same,
    Changed,
}

pub(crate) fn read_lines(
    source: &LogText<'_>,
    lines: &mut Lines<'_>,
    notation: &Notation,
) -> ParsedLog {
    lines.read_executions(source, |lines, hosts| {
        let rule = source.corrections.value_rule(LinePart::Clock);
        read_execution(lines, hosts, notation, rule)
    })
}

fn read_execution(
    lines: &mut [Line<'_>],
    hosts: &[String],
    notation: &Notation,
    rule: Option<ValueRule<'_>>,
) -> ExecutionBuilder {
    let mut samples = collect_samples(lines, hosts.len(), notation, rule);
    let columns = find_columns(&samples, hosts, notation);
    // Without an entry of its own, a host's clock cannot be followed.
    samples.retain(|sample| columns.contains_key(&sample.host));
    let counts_only_writes = follow_clocks(&mut samples, &columns);

    let mut builder = ExecutionBuilder::default();
    let mut names = notation.keys.clone();
    for (host, column) in columns {
        names[column].clone_from(&hosts[host]);
        builder.columns.insert(hosts[host].clone(), column);
    }
    builder.counts_only_writes = Some(counts_only_writes);

    // A line that only repeats a clock is no event, but it was understood.
    for sample in &samples {
        lines[sample.line].is_used = true;
        if let Some(heading) = sample.heading {
            lines[heading].is_used = true;
        }
    }

    for (sample, counters) in select_events(&samples, counts_only_writes) {
        let line = &mut lines[sample.line];
        let host = &hosts[sample.host];
        line.clock = (sample.change != Change::Unrelated).then(|| sample.clock.range.clone());
        let event = RawEvent {
            line: line.number,
            host,
            text: sample.text.clone(),
            fields: line.fields(host),
            ..RawEvent::default()
        };
        builder.add_event_with_clock(event, &names, counters);
    }
    builder
}

fn is_label_word(word: &str) -> bool {
    [CLOCK_WORDS, BEFORE_WORDS, AFTER_WORDS, LABEL_FILLERS]
        .iter()
        .any(|words| words.contains(word))
}

fn is_content(word: &str) -> bool {
    !is_label_word(word) && !FILLERS.contains(word) && !is_process_noun(word)
}

/// Removes the label of a clock from the end of a part of `line`.
fn strip_label<'a>(line: &str, mut part: &'a str) -> &'a str {
    loop {
        part = part.trim_end_matches(SEPARATORS);
        let last = letter_runs(part).next_back();
        let Some(word) = last.filter(|word| part.ends_with(word)) else {
            return part;
        };
        // "Local" is a label in "sends, local clock", but the event in "local, clock".
        let after = line[range_in(line, word).end..].trim_start_matches([' ', '_']);
        let is_adjective =
            OWN_WORDS.contains(word) && word != "LOCAL" && after.starts_with(char::is_alphabetic);
        if !is_label_word(word) && !is_adjective {
            return part;
        }
        part = part[..part.len() - word.len()].trim_end_matches('_');
    }
}

/// What a line says apart from its clocks and their labels. Empty if that is nothing.
fn describe(line: &Line<'_>, clock: &PrintedClock) -> String {
    let mut parts = Vec::new();
    let mut start = line.message.start;
    for range in &clock.ranges {
        if line.message.contains(&range.start) {
            parts.push(strip_label(line.text, &line.text[start..range.start]));
            start = range.end;
        }
    }
    if let Some(tail) = line.text.get(start..line.message.end) {
        parts.push(tail);
    }

    parts.retain(|part| part.contains(char::is_alphabetic));
    for part in &mut parts {
        *part = part.trim_start_matches([' ', ',', ';', ':', '|', ')', ']']);
    }
    let text = parts.join(" ");

    // A label may also start the text, as in "clock after send".
    let label = letter_runs(&text)
        .take_while(|word| !is_content(word))
        .filter(|word| CLOCK_WORDS.contains(word))
        .last();
    let rest = match label {
        Some(label) => text[range_in(&text, label).end..].trim_start_matches(SEPARATORS),
        None => &text,
    };
    if letter_runs(rest).any(is_content) {
        rest.into()
    } else {
        String::new()
    }
}

/// A line that says what happened, for a clock that is printed further down.
#[derive(Clone)]
struct Heading {
    line: usize,
    text: String,
}

impl Heading {
    fn action(&self) -> Option<Action> {
        Action::of(&self.text)
    }

    /// "Sends x to P2" above a clock says more than "after send" beside it.
    fn says_more_than(&self, own_text: &str, label: Label) -> bool {
        if own_text.is_empty() {
            return true;
        }
        if label == Label::Unknown || letter_runs(own_text).count() >= 3 {
            return false;
        }
        let action = self.action();
        action.is_some() && action == Action::of(own_text)
    }
}

/// Makes a line without a clock the heading of the next clock.
fn update_heading(heading: &mut Option<Heading>, index: usize, message: &str) {
    // A detail such as "payload: 7" must not replace the action that it belongs to.
    let is_detail = message.contains(':') && Action::of(message).is_none();
    if is_detail && heading.as_ref().and_then(Heading::action).is_some() {
        return;
    }
    *heading = Some(Heading {
        line: index,
        text: message.trim_end_matches(SEPARATORS).into(),
    });
}

fn collect_samples(
    lines: &[Line<'_>],
    host_count: usize,
    notation: &Notation,
    rule: Option<ValueRule<'_>>,
) -> Vec<Sample> {
    let mut samples = Vec::new();
    let mut last_host = None;
    // For each host, and last for lines without one: the line that describes the next event.
    let mut headings: Vec<Option<Heading>> = vec![None; host_count + 1];
    let mut follows_before = vec![false; host_count];

    // A row of a table has a clock for each of several hosts.
    let places = lines.iter().enumerate().flat_map(|(index, line)| {
        (0..line.clock_owners.len().max(1)).map(move |place| (index, line, place))
    });
    for (index, line, place) in places {
        let owner = line.clock_owners.get(place).copied();
        last_host = owner.or(line.host).or(last_host);
        let Some(mut clock) = notation.read(line.text, rule, owner.map(|_| place)) else {
            let heading = &mut headings[line.host.unwrap_or(host_count)];
            update_heading(heading, index, line.message());
            continue;
        };
        let Some(host) = last_host else { continue };

        // Both headings are used up, so that the other cannot describe a later clock.
        let own_text = describe(line, &clock);
        let above = [headings[host].take(), headings[host_count].take()];
        let best = above
            .into_iter()
            .flatten()
            .filter(|heading| heading.says_more_than(&own_text, clock.label))
            .max_by_key(|heading| {
                (
                    heading.action().is_some(),
                    lines[heading.line].host.is_some(),
                )
            });
        let (heading, text) = match best {
            Some(heading) => (Some(heading.line), heading.text),
            None => (None, own_text),
        };
        let action = Action::of(&text);

        // The updated clock may follow on a line that says nothing else.
        let precedes_update = clock.label <= Label::Message;
        let is_unlabelled_action = clock.label == Label::Unknown && action.is_some();
        let may_continue = precedes_update || is_unlabelled_action;
        if may_continue && !text.is_empty() {
            headings[host] = Some(Heading {
                line: heading.unwrap_or(index),
                text: text.clone(),
            });
        }

        // A table of all clocks also lists those that the event leaves alone.
        clock.has_before = owner.is_none() && (clock.has_before || follows_before[host]);
        follows_before[host] = clock.has_before && precedes_update;
        samples.push(Sample {
            line: index,
            heading,
            host,
            clock,
            text,
            action,
            is_shared: false,
            change: Change::Unrelated,
        });
    }
    mark_shared_clocks(&mut samples);
    samples
}

fn mark_shared_clocks(samples: &mut [Sample]) {
    let mut printers: BTreeMap<Vec<u64>, BTreeSet<usize>> = BTreeMap::new();
    for Sample { clock, host, .. } in &*samples {
        printers
            .entry(clock.counters.clone())
            .or_default()
            .insert(*host);
    }
    for sample in samples {
        sample.is_shared = printers[&sample.clock.counters].len() > 1;
    }
}

/// The position of each host's own entry.
fn find_columns(
    samples: &[Sample],
    hosts: &[String],
    notation: &Notation,
) -> BTreeMap<usize, usize> {
    let printing = BTreeSet::from_iter(samples.iter().map(|sample| sample.host));
    let names = HostNames::new(hosts);
    let mut named = BTreeMap::new();
    for (column, key) in notation.keys.iter().enumerate() {
        if let Some(host) = hosts.iter().position(|host| host == key) {
            named.insert(host, column);
        } else if let Some(host) = names.find(key) {
            named.insert(host as usize, column);
        }
    }
    if notation.has_names() && named.len() >= printing.len().min(notation.keys.len()) {
        return named;
    }
    infer_columns(samples, hosts, printing, notation.keys.len())
}

/// Finds each printing host's entry by how it ticks, if the keys do not name the hosts.
fn infer_columns(
    samples: &[Sample],
    hosts: &[String],
    printing: BTreeSet<usize>,
    width: usize,
) -> BTreeMap<usize, usize> {
    // A host that only receives needs a position too.
    let zeros = vec![0; width];
    let mut events = Vec::new();
    for &host in &printing {
        events.push(ListClockEvent {
            host: &hosts[host],
            counters: &zeros,
        });
    }
    for sample in samples {
        let may_be_senders = sample.is_shared && sample.action.is_some_and(Action::is_incoming);
        if sample.clock.label != Label::Before && !may_be_senders {
            events.push(ListClockEvent {
                host: &hosts[sample.host],
                counters: &sample.clock.counters,
            });
        }
    }
    let (columns, _) = assign_columns(&events);

    // A host that never ticks can own any entry that stays at zero.
    let mut spare = (0..width)
        .filter(|column| !columns.values().any(|taken| taken == column))
        .filter(|&column| {
            samples
                .iter()
                .all(|sample| sample.clock.counters[column] == 0)
        });
    let mut found = BTreeMap::new();
    for host in printing {
        let assigned = columns.get(hosts[host].as_str()).copied();
        if let Some(column) = assigned.or_else(|| spare.next()) {
            found.insert(host, column);
        }
    }
    found
}

/// What the program prints about the messages that it receives.
struct PrintingHabits {
    /// A clock that is labelled as the one after a message.
    shows_updates: bool,
    /// Such a clock, or a delivery.
    shows_effects: bool,
    /// An unlabelled clock that no sender printed.
    shows_own_clocks: bool,
}

impl PrintingHabits {
    fn of(samples: &[Sample]) -> Self {
        let shows_updates = samples.iter().any(|sample| {
            sample.clock.label == Label::After
                && (sample.text.is_empty() || sample.action.is_some_and(Action::is_incoming))
        });
        let shows_effects = shows_updates
            || samples
                .iter()
                .any(|sample| sample.action == Some(Action::Deliver));
        let shows_own_clocks = samples.iter().any(|sample| {
            sample.action == Some(Action::Receive)
                && sample.clock.label == Label::Unknown
                && !sample.is_shared
        });
        Self {
            shows_updates,
            shows_effects,
            shows_own_clocks,
        }
    }

    /// Whether a clock that does not tick came with a message. `state` is the host's clock so far.
    fn is_message_clock(&self, sample: &Sample, state: &[u64]) -> bool {
        match (sample.clock.label, sample.action) {
            (Label::Message, Some(Action::Deliver)) => self.shows_updates,
            (Label::After, _) | (_, Some(Action::Deliver)) => false,
            (_, Some(Action::Hold)) => true,
            // A receiver may echo the line of the sender.
            (_, Some(Action::Send)) if sample.is_shared && sample.clock.counters != state => true,
            // If nothing else shows that a message took effect, its clock on arrival has to.
            (Label::Message, _) => self.shows_effects || self.shows_own_clocks,
            (_, action) => {
                self.shows_effects && sample.is_shared && action == Some(Action::Receive)
            }
        }
    }
}

/// Sets the change of each sample. Returns whether the clocks count only writes.
fn follow_clocks(samples: &mut [Sample], columns: &BTreeMap<usize, usize>) -> bool {
    let habits = PrintingHabits::of(samples);
    let named_count = samples
        .iter()
        .filter(|sample| sample.clock.is_named)
        .count();
    let names_its_clocks = 2 * named_count > samples.len();
    let mut states: BTreeMap<usize, Vec<u64>> = BTreeMap::new();
    let mut counts = ReceiveCounts::default();
    for sample in samples {
        let PrintedClock {
            counters, label, ..
        } = &sample.clock;
        let own = columns[&sample.host];
        let state = states
            .entry(sample.host)
            .or_insert_with(|| vec![0; counters.len()]);

        let ticks = counters[own] > state[own];
        let is_carried = !ticks && habits.is_message_clock(sample, state);
        let is_out_of_turn =
            sample.action.is_none() && counters[own].checked_sub(state[own]) != Some(1);
        let is_summary = letter_runs(&sample.text).any(|word| SUMMARY_WORDS.contains(word));
        // A log that calls its clocks clocks may print other lists of the same length.
        let is_other_list = names_its_clocks && !sample.clock.is_named && !sample.text.is_empty();
        if *label == Label::Before
            || is_carried
            || (is_out_of_turn && (is_summary || is_other_list))
        {
            continue;
        }

        sample.change = if counters == state {
            Change::Same
        } else {
            Change::Changed
        };

        // Version vectors learn from others without a tick, unlike vector clocks.
        let learns = |column: usize| column != own && counters[column] > state[column];
        if (0..counters.len()).any(learns) {
            counts.add(ticks, &sample.text);
        }
        state.clone_from(counters);
    }
    counts.are_mostly_silent()
}

/// Tells the program's print statements apart, as far as their output does.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PrintStatement<'a> {
    label: Label,
    has_heading: bool,
    first_word: Option<&'a str>,
}

fn statement(sample: &Sample) -> PrintStatement<'_> {
    PrintStatement {
        label: sample.clock.label,
        has_heading: sample.heading.is_some(),
        first_word: letter_runs(&sample.text).next(),
    }
}

/// The samples that are events, each with the clock of its process.
fn select_events(samples: &[Sample], counts_only_writes: bool) -> Vec<(&Sample, &[u64])> {
    // A statement that usually prints a new clock has a bug where it does not.
    let mut balances: BTreeMap<_, i64> = BTreeMap::new();
    for sample in samples {
        let is_changed = sample.change == Change::Changed;
        *balances.entry(statement(sample)).or_default() += if is_changed { 1 } else { -1 };
    }

    let mut last: BTreeMap<usize, &Sample> = BTreeMap::new();
    let mut events = Vec::new();
    let mut last_texts = BTreeMap::new();
    for sample in samples {
        // A multicast ticks once, but may print a line for each receiver.
        let previous = last.get(&sample.host).copied();
        let is_multicast = sample.action == Some(Action::Send)
            && previous.is_some_and(|previous| previous.action == sample.action);
        let is_new = !sample.text.is_empty() && last_texts.get(&sample.host) != Some(&&sample.text);
        let is_event = match sample.change {
            Change::Changed => true,
            Change::Unrelated => {
                counts_only_writes && is_new && sample.action == Some(Action::Hold)
            }
            Change::Same if counts_only_writes => is_new,
            Change::Same => {
                let claims_update = sample.clock.has_before && sample.clock.label == Label::After;
                let should_tick = is_new && !is_multicast && balances[&statement(sample)] > 0;
                claims_update || should_tick
            }
        };

        // An event that changes nothing keeps its host's last clock, whatever its line shows.
        if sample.change == Change::Changed {
            last.insert(sample.host, sample);
        }
        if is_event {
            last_texts.insert(sample.host, &sample.text);
            let counters = last.get(&sample.host).map(|last| &*last.clock.counters);
            events.push((sample, counters.unwrap_or_default()));
        }
    }
    events
}
