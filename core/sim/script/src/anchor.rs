//! Reads the start of a line that names an event, as in `when w1 receive Deliver tea: crash w1`.
//!
//! An event's id and time shift whenever an edit changes what comes before it. An *anchor* describes
//! the event instead, and so keeps its meaning.

use crate::Result;
use crate::cleanup;
use crate::parse::{Script, Statement};
use crate::placement::Placement;
use crate::schedule::schedule;
use crate::suggestion::Suggestion;
use crate::vocabulary::{Vocabulary, literal, usage};
use crate::words::{Dialect, Fragment, Word, find_keyword, span_of};
use lightcone_engine::{EventPattern, Run};
use lightcone_trace::{ActionTime, RecordId, RecordKind};
use std::ops::Range;

/// Records that are simulated to find an event.
pub(crate) const RECORDS_MAX: u32 = 500_000;

/// How a command follows its event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timing {
    /// At once, outside the order of the lines. The event is counted from the start of the run.
    After,
    /// At once, before the other events of that instant.
    AsSoonAs,
    /// When that instant is over, and this much time has passed.
    When { offset_us: u64 },
}

#[derive(Clone, Debug)]
pub(crate) struct Anchor {
    pub(crate) timing: Timing,
    pub(crate) pattern: EventPattern,
    /// `None` for an event of the network.
    pub(crate) process: Option<Word>,
    /// The processes after `from` and `to`.
    pub(crate) peers: Vec<Word>,
    /// The event as it was written.
    pub(crate) text: String,
    pub(crate) span: Range<usize>,
}

fn kind_named(word: &Word) -> Option<RecordKind> {
    let name = find_keyword(&word.to_source(), RecordKind::ALL.map(RecordKind::name))?;
    RecordKind::ALL.into_iter().find(|kind| kind.name() == name)
}

/// Splits `after`, `when` or `as soon as` from the rest of a line.
fn split_timing<'a>(line: Fragment<'a>, vocabulary: &Vocabulary) -> Option<(Timing, Fragment<'a>)> {
    const AS_SOON_AS: &str = "as soon as ";
    let (first, rest) = line.split_first();
    if vocabulary.is_literal || vocabulary.find_exactly(first).is_some() {
        return None;
    }
    let start = line.text.get(..AS_SOON_AS.len());
    if start.is_some_and(|start| start.eq_ignore_ascii_case(AS_SOON_AS)) {
        return Some((Timing::AsSoonAs, line.skip(AS_SOON_AS.len())));
    }
    match find_keyword(first, ["after", "when"])? {
        "after" => Some((Timing::After, rest)),
        _ => Some((Timing::When { offset_us: 0 }, rest)),
    }
}

/// Splits an anchor from the rest of its line. `None` if the line has none.
pub(crate) fn split<'a>(
    line: Fragment<'a>,
    vocabulary: &Vocabulary,
) -> Result<Option<(Anchor, Fragment<'a>)>> {
    let Some((mut timing, rest)) = split_timing(line, vocabulary) else {
        return Ok(None);
    };
    let mut quotes = cleanup::Quotes::default();
    let colon = rest.text.find(|c| !quotes.cover(c) && c == ':');
    let event = rest.with_text(rest.text[..colon.unwrap_or(0)].trim_end());
    let mut words = event.words(Dialect::Script).unwrap_or_default();
    if let (Timing::When { offset_us }, [.., plus, time]) = (&mut timing, &words[..])
        && plus.is("+")
    {
        *offset_us = time.time_us()?;
        words.truncate(words.len() - 2);
    }

    // A first word that is no kind of event is a process, even one that the run lacks. Its error
    // comes later, when the run has its size.
    let process = words
        .first()
        .filter(|word| kind_named(word).is_none() || vocabulary.is_process(word));
    let id_of = |word: &Word| match vocabulary.find(&word.value()) {
        Some(node) => Some(vocabulary.id(node).to_string()),
        None => process
            .filter(|first| first.span == word.span)
            .map(Word::value),
    };
    let (Some(mut pattern), Some(colon)) = (EventPattern::read(&words, &id_of, &kind_named), colon)
    else {
        return match timing {
            // The line may be `after 57: …` or `After 2 s, …`.
            Timing::After => Ok(None),
            _ => rest.error(format!(
                "expected an event, a colon and a command, as in: {}",
                usage("when")
            )),
        };
    };
    pattern.counts_routine |= timing == Timing::After;

    let peers = words
        .windows(2)
        .filter(|pair| pair[0].is("from") || pair[0].is("to"));
    let span = span_of(&words);
    let anchor = Anchor {
        timing,
        pattern,
        process: process.cloned(),
        peers: peers.map(|pair| pair[1].clone()).collect(),
        text: event.text[..span.end - event.offset].into(),
        span,
    };
    Ok(Some((anchor, rest.skip(colon + 1))))
}

/// A pattern with the user's names for the processes.
pub(crate) fn write_pattern(run: &Run, pattern: &EventPattern) -> String {
    pattern.write(&|id| {
        let node = run.names().iter().position(|other| other == id);
        literal(node.map_or(id, |node| &run.display_names()[node]))
    })
}

/// The words between `after` and the colon for one of the run's records.
pub(crate) fn describe(run: &Run, id: RecordId) -> String {
    let mut pattern = EventPattern::of(run, id, None, 0..0);
    pattern.counts_routine = true;
    let earlier = run
        .trace()
        .ids_of(pattern.kind)
        .take_while(|other| *other < id);
    pattern.ordinal = earlier.filter(|other| pattern.fits(run, *other)).count() + 1;
    // `after` counts all events without being told to.
    pattern.counts_routine = false;
    write_pattern(run, &pattern)
}

fn after_anchor(statement: &Statement) -> Option<&Anchor> {
    statement
        .anchor
        .as_ref()
        .filter(|anchor| anchor.timing == Timing::After)
}

/// Gives each statement with `after` its event's id. One whose event never happens is left out,
/// with a note.
pub(crate) fn resolve(script: &mut Script) -> Result<()> {
    if script
        .statements
        .iter()
        .all(|one| after_anchor(one).is_none())
    {
        return Ok(());
    }
    let written = std::mem::take(&mut script.statements);
    let mut anchors = Vec::new();
    for (index, statement) in written.iter().enumerate() {
        if let Some(anchor) = after_anchor(statement) {
            if let Some(process) = &anchor.process {
                script.vocabulary.process(process)?;
            }
            anchors.push((index, anchor));
        }
    }

    // An action changes only what follows its event. So each round settles the earliest anchor that
    // is still wrong, and the last one confirms them all.
    let mut ids = vec![None; written.len()];
    for round in 0..=anchors.len() {
        script.statements = with_ids(&written, &ids);
        let Some((run, placements)) = simulate(script) else {
            break;
        };
        let before = ids.clone();
        for &(index, anchor) in &anchors {
            let events = || {
                let candidates = run.trace().ids_of(anchor.pattern.kind);
                candidates.filter(|id| anchor.pattern.fits(&run, *id))
            };
            ids[index] = events().nth(anchor.pattern.ordinal - 1);
            // Only the first round has the events that these actions prevent.
            if round == 0 && !anchor.text.contains('#') && !written[index].is_simultaneous {
                let times_us = Vec::from_iter(events().map(|id| run.trace().record(id).at_us));
                let line = written[index].first_word().line;
                let suggestion = suggest_later_event(anchor, line, &times_us, &placements);
                script.suggestions.extend(suggestion);
            }
        }
        if ids == before {
            break;
        }
    }

    script.statements = with_ids(&written, &ids);
    for (index, Anchor { text, .. }) in anchors {
        if ids[index].is_none() && !written[index].is_simultaneous {
            let line = written[index].first_word().line;
            script.notes.push(format!(
                "line {line} does not happen, because the run has no event “{text}”"
            ));
        }
    }
    Ok(())
}

/// Offers the event that follows the commands above an anchor's line, if the anchor means an
/// earlier one. `times_us` has the time of each matching event.
fn suggest_later_event(
    anchor: &Anchor,
    line: usize,
    times_us: &[u64],
    placements: &[Placement],
) -> Option<Suggestion> {
    let first_us = *times_us.first()?;
    let overtaken = placements
        .iter()
        .filter_map(|placement| match placement.time {
            ActionTime::At(us)
                if us > first_us && placement.line < line && placement.has_action() =>
            {
                Some((us, placement.line))
            }
            _ => None,
        });
    let (_, first_line) = overtaken.clone().min()?;
    let (last_us, _) = overtaken.max()?;
    let ordinal = times_us.iter().position(|us| *us >= last_us)? + 1;
    Some(Suggestion::replacement(
        format!("line {line} acts before line {first_line}, at the first such event"),
        format!("{} #{ordinal}", anchor.text),
        anchor.span.clone(),
    ))
}

fn with_ids(written: &[Statement], ids: &[Option<RecordId>]) -> Vec<Statement> {
    let mut statements = Vec::new();
    for (statement, id) in written.iter().zip(ids) {
        if after_anchor(statement).is_none() || id.is_some() {
            statements.push(Statement {
                time: id.map(ActionTime::After).or(statement.time),
                ..statement.clone()
            });
        }
    }
    statements
}

/// Simulates the statements before the first one that fails. That one may only need an action whose
/// event has not been found yet.
fn simulate(script: &mut Script) -> Option<(Run, Vec<Placement>)> {
    let compiled = loop {
        match schedule(script, None) {
            Ok(compiled) => break compiled,
            Err(error) => {
                let span = error.command?;
                let failed = script.statements.iter().position(|one| one.span == span)?;
                script.statements.truncate(failed);
            }
        }
    };
    let until_us = compiled.scenario.until_us;
    let mut run = Run::new(compiled.scenario);
    run.seek_time(until_us, RECORDS_MAX);
    Some((run, compiled.placements))
}
