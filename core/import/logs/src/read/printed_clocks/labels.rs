//! Finds the vector clocks in free text, and reads from the words around each whose clock it is.

use crate::clock::{ParsedClock, find_clocks};
use crate::clockless::{CLOCK_WORDS, letter_runs};
use crate::corrections::ValueRule;
use lightcone_execution::text::Words;
use std::collections::BTreeMap;
use std::ops::Range;

pub(super) const BEFORE_WORDS: Words = Words("before old previous prev pre initial");
pub(super) const AFTER_WORDS: Words = Words("after now updated merged post becomes");
/// These count only next to a clock, since "new message" and "local event" say nothing about it.
pub(super) const OWN_WORDS: Words = Words("new my own local current");
const MESSAGE_WORDS: Words = Words(
    "timestamp ts stamp msg message incoming received recv sender remote piggybacked attached \
     with deps",
);
/// Words that say that a list is a vector clock.
const VECTOR_WORDS: [&str; 6] = ["clock", "vector", "vc", "timestamp", "before", "after"];
const ARROWS: [&str; 6] = ["->", "-->", "=>", "==>", "→", "to"];
/// Longer lists, and maps with more keys in the whole log, are data.
const ENTRIES_MAX: usize = 200;

/// What a line says about one of its clocks. Later variants are preferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Label {
    Before,
    Message,
    Unknown,
    After,
}

/// The clock that stands for a line.
pub(super) struct PrintedClock {
    pub(super) counters: Vec<u64>,
    pub(super) label: Label,
    pub(super) range: Range<usize>,
    /// All clocks of the line.
    pub(super) ranges: Vec<Range<usize>>,
    pub(super) has_before: bool,
    /// Whether the line calls any of them a clock.
    pub(super) is_named: bool,
}

/// How a log writes its clocks.
pub(crate) struct Notation {
    /// The length of a list, or `None` for a map.
    width: Option<usize>,
    /// The keys of the maps, or a name for each position.
    pub(super) keys: Vec<String>,
    /// Whether the log calls them clocks.
    pub(crate) is_named: bool,
}

/// A clock of a line that is written in the log's notation.
struct Candidate {
    /// Its position among all clocks of the line.
    index: usize,
    label: Label,
    counters: Vec<u64>,
}

impl Candidate {
    /// A clock labelled "after" ranks highest, and one labelled "before" lowest. Otherwise the
    /// larger clock wins, since the clock after an event is at least as large as any that led to
    /// it.
    fn rank(&self) -> (bool, bool, u128, Label) {
        let sum = self.counters.iter().copied().map(u128::from).sum();
        (
            self.label == Label::After,
            self.label != Label::Before,
            sum,
            self.label,
        )
    }
}

/// How often a log uses one notation.
#[derive(Default)]
struct Uses {
    /// The values that the log calls clocks.
    named: usize,
    all: usize,
}

fn width_of(clock: &ParsedClock<'_>) -> Option<usize> {
    clock.is_list().then_some(clock.counters.len())
}

/// The text between each clock and the one before it.
fn gaps<'a>(line: &'a str, ranges: &[Range<usize>]) -> Vec<&'a str> {
    let mut gaps = Vec::new();
    let mut end = 0;
    for range in ranges {
        gaps.push(&line[end..range.start]);
        end = range.end;
    }
    gaps
}

/// Whether the text before a list or map calls it a clock, as `myVectorClock =` does.
fn is_named(gap: &str) -> bool {
    letter_runs(gap).any(|word| {
        VECTOR_WORDS
            .iter()
            .any(|name| word.to_lowercase().ends_with(name))
    })
}

/// Whether a word stands before a clock, and has no number of its own, as in `lamport=3`.
fn introduces(gap: &str, word: &str) -> bool {
    letter_runs(gap).any(|other| other.to_lowercase() == word.to_lowercase())
        && ValueRule::After(word).find_number(gap).is_none()
}

fn is_arrow(gap: &str) -> bool {
    ARROWS.contains(&gap.trim())
}

/// What the text before a clock says about it.
fn read_label(gap: &str) -> Label {
    // As in "clock before:" and "updated to". The last such word counts.
    let time_word =
        letter_runs(gap).rfind(|word| BEFORE_WORDS.contains(word) || AFTER_WORDS.contains(word));
    if let Some(word) = time_word {
        return if BEFORE_WORDS.contains(word) {
            Label::Before
        } else {
            Label::After
        };
    }

    // As in "my vector clock" and `[1, 0] -> [2, 0]`.
    let phrase = gap.rsplit([',', '|']).next().unwrap_or_default();
    let is_own = letter_runs(phrase)
        .rfind(|word| !CLOCK_WORDS.contains(word))
        .is_some_and(|word| OWN_WORDS.contains(word));
    if is_own || is_arrow(gap) {
        return Label::After;
    }

    // As in "with timestamp" and "sender clock".
    let mut nearest_words = letter_runs(gap).rev().take(2);
    if nearest_words.any(|word| MESSAGE_WORDS.contains(word)) {
        return Label::Message;
    }
    Label::Unknown
}

/// The rule that chooses the clock at an index among those of a line: a word that introduces only
/// it, or its position.
pub(crate) fn rule_for_clock(line: &str, ranges: &[Range<usize>], index: usize) -> String {
    let gaps = gaps(line, ranges);
    let is_unique = |word: &&str| {
        gaps.iter()
            .filter(|gap| letter_runs(gap).any(|other| other == *word))
            .count()
            == 1
    };
    let words = || {
        letter_runs(gaps[index])
            .rev()
            .filter(is_unique)
            .filter(|word| introduces(gaps[index], word))
    };
    let known = [AFTER_WORDS, BEFORE_WORDS, CLOCK_WORDS]
        .iter()
        .find_map(|known| words().find(|word| known.contains(word)));
    known
        .or_else(|| words().next())
        .map_or_else(|| (index + 1).to_string(), str::to_lowercase)
}

impl Notation {
    /// The most common notation, preferring one that the log calls a clock.
    pub(crate) fn detect(text: &str) -> Option<Notation> {
        let mut uses_by_width: BTreeMap<Option<usize>, Uses> = BTreeMap::new();
        let mut keys = Vec::new();
        let mut named_keys = Vec::new();
        for line in text.lines() {
            let (ranges, clocks): (Vec<_>, Vec<_>) = find_clocks(line).into_iter().unzip();
            for (gap, clock) in gaps(line, &ranges).into_iter().zip(clocks) {
                let is_named = is_named(gap);
                let uses = uses_by_width.entry(width_of(&clock)).or_default();
                uses.named += usize::from(is_named);
                uses.all += 1;

                let keys: &mut Vec<String> = if is_named { &mut named_keys } else { &mut keys };
                for name in clock.names {
                    if keys.len() <= ENTRIES_MAX && !keys.iter().any(|key| *key == name) {
                        keys.push(name.into());
                    }
                }
            }
        }

        // A list grows when a process joins, so take the longest that is always called a clock.
        let longest = uses_by_width
            .iter()
            .filter(|(_, uses)| uses.named == uses.all)
            .filter_map(|(width, _)| *width)
            .max();
        let (width, uses) = uses_by_width
            .into_iter()
            .max_by_key(|(_, uses)| 3 * uses.named + uses.all)?;
        let width = width.map(|width| width.max(longest.unwrap_or(0)));

        let is_named = 10 * uses.named >= uses.all;
        let keys = match width {
            Some(width) => (1..=width)
                .map(|position| format!("position {position}"))
                .collect(),
            None if is_named => named_keys,
            None => keys,
        };
        (2..=ENTRIES_MAX).contains(&keys.len()).then_some(Notation {
            width,
            keys,
            is_named,
        })
    }

    pub(crate) fn has_names(&self) -> bool {
        self.width.is_none()
    }

    /// One counter for each key, if a clock is written in this notation. `gap` precedes the clock.
    fn counters(&self, mut clock: ParsedClock<'_>, gap: &str) -> Option<Vec<u64>> {
        match (self.width, width_of(&clock)) {
            (Some(width), Some(length)) => {
                // A clock is shorter until all processes have joined.
                let is_short_clock = length < width && is_named(gap);
                if length != width && !is_short_clock {
                    return None;
                }
                clock.counters.resize(width, 0);
                Some(clock.counters)
            }
            (None, None) => {
                let is_known = |name: &str| self.keys.iter().any(|key| key == name);
                if !clock.names.iter().all(|name| is_known(name)) {
                    return None;
                }
                let counters = self.keys.iter().map(|key| clock.counter(key).unwrap_or(0));
                Some(counters.collect())
            }
            (Some(_), None) | (None, Some(_)) => None,
        }
    }

    /// Chooses among the clocks of a line, unless `only` has the index of one.
    pub(super) fn read(
        &self,
        line: &str,
        rule: Option<ValueRule<'_>>,
        only: Option<usize>,
    ) -> Option<PrintedClock> {
        let (ranges, clocks): (Vec<_>, Vec<_>) = find_clocks(line).into_iter().unzip();
        let gaps = gaps(line, &ranges);
        let label = |index: usize| match rule {
            Some(ValueRule::After(word)) if introduces(gaps[index], word) => Label::After,
            Some(ValueRule::Nth(position)) if position == index + 1 => Label::After,
            _ if gaps.get(index + 1).is_some_and(|gap| is_arrow(gap)) => Label::Before,
            Some(_) => read_label(gaps[index]).min(Label::Message),
            None if only.is_some() => read_label(gaps[0]),
            None => read_label(gaps[index]),
        };

        let mut candidates = Vec::new();
        for (index, clock) in clocks.into_iter().enumerate() {
            if let Some(counters) = self.counters(clock, gaps[index]) {
                candidates.push(Candidate {
                    index,
                    label: label(index),
                    counters,
                });
            }
        }
        let has_before = candidates.iter().any(|clock| clock.label == Label::Before);
        let own_ranges = candidates
            .iter()
            .map(|clock| ranges[clock.index].clone())
            .collect();

        let Candidate {
            index,
            label,
            counters,
        } = candidates
            .into_iter()
            .filter(|clock| only.is_none_or(|only| only == clock.index))
            .max_by_key(Candidate::rank)?;
        Some(PrintedClock {
            counters,
            label,
            range: ranges[index].clone(),
            ranges: own_ranges,
            has_before,
            is_named: gaps.iter().any(|gap| is_named(gap)),
        })
    }

    /// Whether a rule finds a clock in some line.
    pub(crate) fn matches(&self, text: &str, rule: ValueRule<'_>) -> bool {
        text.lines().any(|line| {
            self.read(line, Some(rule), None)
                .is_some_and(|clock| clock.label == Label::After)
        })
    }
}
