//! Guesses which word of a line names its process.

use super::line_prefix::{container_name, is_logger_word};
use super::timestamp::TimestampFinder;
use super::vocabulary::{CLOCK_WORDS, is_receive_verb, is_send_verb};
use crate::clock::{ParsedClock, find_clocks};
use crate::text::{range_in, split_words, word_before};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_execution::text::{
    EXAMINED_BYTES, FILLERS, OTHER_NOUNS, QUANTITIES, ROLES, Token, is_process_noun, tokenize,
};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

/// The sample consists of runs of lines from all over the log, which may be one process's file
/// after another.
const SAMPLE_RUNS: usize = 24;
const LINES_PER_RUN: usize = 20;
/// A word with more values than this must be a peer too, or have a noun such as "node".
const PROCESSES_MAX: usize = 40;
/// With more than this, it needs other evidence.
const USUAL_PROCESSES_MAX: usize = 10;
/// How many words after the timestamp may be the process.
const POSITIONS_MAX: usize = 3;
/// Scores are percentages. Below the first, a rule is not offered; below the second, it is not used
/// unasked.
const OFFERED_SCORE_MIN: usize = 5;
const GUESSED_SCORE_MIN: usize = 20;
/// Below this, the user is asked to check the lanes.
const TRUSTED_SCORE_MIN: usize = 65;
const CHOICES_MAX: usize = 6;
/// How many words of a line are searched for "to" and "from".
const PEER_SEARCH_WORDS: usize = 40;

/// How to find the process of a line.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProcessRule {
    /// The first numbered server, node, leader, client and so on.
    Numbered,
    /// The value after a word, which is in lower case here.
    After(String),
    /// The word at a position, counted from 1 without the timestamp, level and logger. Position 0
    /// is the very first word, such as the prefix of Docker Compose.
    Position(usize),
    /// The name of the line's file.
    File,
}

impl ProcessRule {
    pub(crate) const PREFIX: ProcessRule = ProcessRule::Position(0);

    /// Reads `numbered`, `file`, a position, or else the word before the name. The inverse of
    /// `to_string`.
    pub fn parse(text: &str) -> ProcessRule {
        match text.trim().trim_end_matches([':', '=']).to_lowercase() {
            word if word == "numbered" => ProcessRule::Numbered,
            word if word == "file" => ProcessRule::File,
            word => word
                .parse()
                .map_or(ProcessRule::After(word), ProcessRule::Position),
        }
    }
}

impl fmt::Display for ProcessRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ProcessRule::Numbered => f.write_str("numbered"),
            ProcessRule::After(word) => f.write_str(word),
            ProcessRule::Position(position) => write!(f, "{position}"),
            ProcessRule::File => f.write_str("file"),
        }
    }
}

/// A rule that fits a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProcessChoice {
    pub rule: ProcessRule,
    /// The first names that it finds, such as "S0, S1, S2".
    pub examples: String,
    /// Whether the rule fits well enough to use it unasked.
    pub is_likely: bool,
}

impl ProcessChoice {
    /// Whether the rule finds more than one process.
    pub(crate) fn has_several(&self) -> bool {
        self.examples.contains(", ")
    }
}

/// A process as a line names it.
struct Mention<'a> {
    range: Range<usize>,
    /// The word before the id, or nothing.
    noun: &'a str,
    id: &'a str,
}

impl<'a> Mention<'a> {
    /// A name that has no noun. `name` must be a part of `line`.
    fn without_noun(line: &str, name: &'a str) -> Mention<'a> {
        Mention {
            range: range_in(line, name),
            noun: "",
            id: name,
        }
    }

    /// Whether its number is apart from those of the servers, as with "Client 1" and the container
    /// "leader-1".
    fn is_own_kind(&self, line: &str) -> bool {
        let is_container =
            ROLES.contains(self.noun) && line[self.range.end..].trim_start().starts_with('|');
        self.id.is_empty() || OTHER_NOUNS.contains(self.noun) || is_container
    }

    /// What the lane's name has before the id: "S" for `S1`, "Raft " for `Raft[1]`, and nothing for
    /// `node=anna`.
    fn name_prefix(&self, line: &str) -> String {
        let source = &line[self.range.start..self.range.end - self.id.len()];
        if source
            .chars()
            .all(|c| c.is_alphanumeric() || "-_".contains(c))
        {
            source.into()
        } else if self.id.len() > 1 && !self.id.bytes().all(|b| b.is_ascii_digit()) {
            String::new()
        } else {
            format!("{} ", self.noun)
        }
    }
}

/// Applies a rule to the lines of one log.
pub(crate) struct ProcessFinder {
    rule: ProcessRule,
    pub(crate) timestamps: TimestampFinder,
    /// For a position: what most lines have there. The others have no process.
    shape: NameShape,
    /// The name of each process by kind and id, so that "Leader 1" and "server 1" share a lane.
    names: BTreeMap<(String, String), String>,
    /// For [`ProcessRule::Numbered`]: what most lines write before the id.
    usual_prefix: Option<String>,
    /// Whether "Server" without a number is a process, because no line numbers the servers.
    has_single_peer: bool,
    /// Whether a list that starts a line is a clock. `[1 3]` for process 1 in term 3 would repeat.
    has_leading_clocks: bool,
    pub(crate) has_containers: bool,
    /// For [`ProcessRule::After`]: whether any word is a name, because no line has a number there.
    accepts_words: bool,
}

impl ProcessFinder {
    pub(crate) fn new(text: &str, rule: ProcessRule) -> ProcessFinder {
        ProcessFinder::from_sample(&sample_lines(text), rule)
    }

    fn from_sample(sample: &[&str], rule: ProcessRule) -> ProcessFinder {
        let timestamps = TimestampFinder::new(sample);
        let lists = Vec::from_iter(
            sample
                .iter()
                .filter_map(|line| Some(find_clocks(line).into_iter().next()?.1.counters)),
        );
        let mut finder = ProcessFinder {
            rule,
            timestamps,
            shape: NameShape::Word,
            names: BTreeMap::new(),
            usual_prefix: None,
            has_single_peer: false,
            has_leading_clocks: 4 * BTreeSet::from_iter(&lists).len() > 3 * lists.len(),
            has_containers: has_containers(sample),
            accepts_words: false,
        };
        match finder.rule {
            ProcessRule::Position(position) => {
                let words = sample
                    .iter()
                    .filter_map(|line| finder.word_at(line, position));
                finder.shape = NameShape::of_most(&words.collect::<Vec<_>>());
            }
            ProcessRule::Numbered => finder.learn_peer_names(sample),
            ProcessRule::After(_) => {
                finder.accepts_words = sample
                    .iter()
                    .all(|line| finder.find_mention(line).is_none())
            }
            ProcessRule::File => {}
        }
        finder
    }

    /// Finds out whether the sample numbers its servers, and what it usually calls them.
    fn learn_peer_names(&mut self, sample: &[&str]) {
        let mut has_peers = false;
        let mut prefix_counts: BTreeMap<String, usize> = BTreeMap::new();
        for line in sample {
            let Some(mention) = self.find_mention(line) else {
                continue;
            };
            if mention.is_own_kind(line) {
                continue;
            }
            has_peers = true;
            // A role changes, so "Leader 1" must not name the lane.
            if !ROLES.contains(mention.noun) {
                *prefix_counts.entry(mention.name_prefix(line)).or_default() += 1;
            }
        }

        self.has_single_peer = !has_peers;
        let usual = prefix_counts.into_iter().max_by_key(|(_, count)| *count);
        self.usual_prefix = Some(usual.map_or_else(|| "Server ".into(), |(prefix, _)| prefix));
    }

    /// Where a line names its process, and the name of the lane.
    pub(crate) fn find(&mut self, line: &str) -> Option<(Range<usize>, &str)> {
        let mention = self.find_mention(truncate_to_bytes(line, EXAMINED_BYTES))?;
        let is_own_kind = mention.is_own_kind(line);
        let kind = if is_own_kind {
            mention.noun.to_lowercase()
        } else {
            String::new()
        };
        let name = self
            .names
            .entry((kind, mention.id.into()))
            .or_insert_with(|| {
                let usual = if is_own_kind {
                    None
                } else {
                    self.usual_prefix.clone()
                };
                usual.unwrap_or_else(|| mention.name_prefix(line)) + mention.id
            });
        Some((mention.range, name))
    }

    fn find_mention<'a>(&self, line: &'a str) -> Option<Mention<'a>> {
        // Docker Compose lists its containers first.
        if line.starts_with("Attaching to ") {
            return None;
        }
        match &self.rule {
            ProcessRule::Numbered => self.numbered_mention(line),
            ProcessRule::After(word) if self.accepts_words => name_after(line, word),
            ProcessRule::After(word) => {
                mentions(line, &self.tokens(line)).find(|m| m.noun.to_lowercase() == *word)
            }
            &ProcessRule::PREFIX => {
                let name = if self.has_containers {
                    container_name(line)?
                } else {
                    split_words(line).next()?
                };
                Some(Mention::without_noun(line, name))
            }
            ProcessRule::Position(position) => self.mention_at(line, *position),
            ProcessRule::File => None,
        }
    }

    /// The first process with a noun: "Server 1", or a noun alone, as in "Coordinator commits".
    fn numbered_mention<'a>(&self, line: &'a str) -> Option<Mention<'a>> {
        let tokens = self.tokens(line);
        let numbered = mentions(line, &tokens).find(|mention| is_process_noun(mention.noun));

        let first_word = self.word_at(line, 1);
        let lone_noun = first_word.filter(|word| self.is_process_without_number(word));
        let bare = lone_noun.map(|noun| Mention {
            range: range_in(line, noun),
            noun,
            id: "",
        });

        numbered
            .into_iter()
            .chain(bare)
            .min_by_key(|mention| mention.range.start)
    }

    /// Whether a word alone can name a process. "Coordinator" can, and "C" cannot.
    fn is_process_without_number(&self, word: &str) -> bool {
        let is_single_peer = self.has_single_peer && is_process_noun(word);
        word.len() > 2 && (is_single_peer || OTHER_NOUNS.contains(word))
    }

    /// The word at a position, if it looks like the names that most lines have there.
    fn mention_at<'a>(&self, line: &'a str, position: usize) -> Option<Mention<'a>> {
        let name = self.word_at(line, position)?;
        let mention = Mention::without_noun(line, name);

        // "Client" is only half of the name "Client 1".
        let after = line[mention.range.end..].trim_start();
        let is_half = is_process_noun(name)
            && name.len() > 2
            && after.starts_with(|c: char| c.is_ascii_digit());
        let is_peer = ["to", "from"].contains(&word_before(line, mention.range.start));
        (self.shape.fits(name) && !is_half && !is_peer).then_some(mention)
    }

    /// The tokens of a line without its timestamp and its vector clocks.
    fn tokens<'a>(&self, line: &'a str) -> Vec<Token<'a>> {
        let time = self.timestamps.find(line).unwrap_or_default();
        let mut tokens = tokenize(&line[..time.start], 0);
        tokens.extend(tokenize(line, time.end));
        let clocks = self.clock_ranges(line);
        tokens.retain(|token| !clocks.iter().any(|clock| clock.contains(&token.start)));
        tokens
    }

    /// The vector clocks in a line. Their digits and names say nothing about who wrote it.
    fn clock_ranges(&self, line: &str) -> Vec<Range<usize>> {
        find_clocks(line)
            .into_iter()
            .filter(|(range, clock)| self.is_clock(word_before(line, range.start), clock))
            .map(|(range, _)| range)
            .collect()
    }

    /// Whether a list or map is a vector clock and not a record. `label` is the word before it.
    fn is_clock(&self, label: &str, clock: &ParsedClock<'_>) -> bool {
        // As in `clock=[1, 2]`.
        if CLOCK_WORDS.contains(label) {
            return true;
        }

        // `sends [1 2]` is a clock. `Raft[1 2]` and `INFO [1 2]` are records, unless the log's
        // lines start with clocks.
        if clock.is_list() {
            let follows_prose =
                !label.is_empty() && !is_logger_word(label) && !is_process_noun(label);
            return self.has_leading_clocks || follows_prose;
        }

        // `{node1: 1, node2: 2}` is a clock, but `{id: 1, term: 2}` is a record.
        let names = clock.names.iter();
        let stems = BTreeSet::from_iter(
            names.map(|name| name.trim_end_matches(|c: char| !c.is_lowercase())),
        );
        clock.names.len() > 1 && stems.len() == 1
    }

    /// The words that positions count.
    fn words<'a>(&self, line: &'a str) -> impl Iterator<Item = &'a str> {
        let time = self.timestamps.find(line).unwrap_or_default();
        let clocks = self.clock_ranges(line);
        let words = split_words(&line[..time.start]).chain(split_words(&line[time.end..]));
        words.filter(move |word| {
            !is_logger_word(word)
                && !clocks
                    .iter()
                    .any(|clock| clock.contains(&range_in(line, word).start))
        })
    }

    fn word_at<'a>(&self, line: &'a str, position: usize) -> Option<&'a str> {
        self.words(line).nth(position.checked_sub(1)?)
    }

    /// The rule that takes a word for the process. This finder's own rule is preferred.
    pub(crate) fn rule_for(&self, line: &str, word: &Range<usize>) -> Option<ProcessRule> {
        let overlaps = |range: &Range<usize>| range.start < word.end && word.start < range.end;
        let is_first = !line[..word.start].contains(char::is_alphanumeric);
        if is_first && self.has_containers {
            return Some(ProcessRule::PREFIX);
        }
        if self
            .find_mention(line)
            .is_some_and(|mention| overlaps(&mention.range))
        {
            return Some(self.rule.clone());
        }

        // Next best is the word that introduces it, as in `S1`, `host=anna` and "by anna".
        let tokens = self.tokens(line);
        let mention = mentions(line, &tokens)
            .find(|mention| overlaps(&mention.range) && !is_logger_word(mention.noun));
        let previous = word_before(line, word.start);
        let is_value = !previous.is_empty()
            && (is_process_noun(previous)
                || line[..word.start].ends_with(['=', '"'])
                || previous.eq_ignore_ascii_case("by"));
        let noun = mention
            .map(|mention| mention.noun)
            .or(is_value.then_some(previous));
        if let Some(noun) = noun {
            return Some(ProcessRule::After(noun.to_lowercase()));
        }

        match self
            .words(line)
            .position(|other| overlaps(&range_in(line, other)))
        {
            Some(index) => Some(ProcessRule::Position(index + 1)),
            None => is_first.then_some(ProcessRule::PREFIX),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum NameShape {
    Number,
    /// Such as "S1".
    NumberedWord,
    Word,
}

impl NameShape {
    fn of_most(words: &[&str]) -> NameShape {
        let count = |shape: NameShape| words.iter().filter(|word| shape.fits(word)).count();
        // A quarter suffices for numbers, since libraries write many lines without one. Numbered
        // words need 95 %, since a "client" may stand among "server1" and "server2".
        if 4 * count(NameShape::Number) >= words.len() {
            NameShape::Number
        } else if 20 * count(NameShape::NumberedWord) >= 19 * words.len() {
            NameShape::NumberedWord
        } else {
            NameShape::Word
        }
    }

    fn fits(self, word: &str) -> bool {
        // "A" may be a name.
        let is_filler = word.len() > 1 && FILLERS.contains(word);
        let is_common =
            is_filler || is_send_verb(word) || is_receive_verb(word) || CLOCK_WORDS.contains(word);
        match self {
            NameShape::Number => matches!(tokenize(word, 0).as_slice(), [token] if token.is_number),
            NameShape::NumberedWord => {
                NameShape::Word.fits(word) && word.contains(|c: char| c.is_ascii_digit())
            }
            NameShape::Word => word.starts_with(char::is_alphabetic) && !is_common,
        }
    }
}

/// The name after a word: for "by", "anna" in "voted by anna" and "node 2" in "voted by node 2".
fn name_after<'a>(line: &'a str, word: &str) -> Option<Mention<'a>> {
    let mut words = split_words(line).skip_while(|other| other.to_lowercase() != word);
    let first = words.nth(1)?;
    let last = words
        .next()
        .filter(|next| is_process_noun(first) && next.parse::<u64>().is_ok())
        .unwrap_or(first);
    let range = range_in(line, first).start..range_in(line, last).end;
    Some(Mention {
        id: &line[range.clone()],
        range,
        noun: "",
    })
}

/// Each word with a value, except for those that name the other end of a message.
fn mentions<'a>(line: &'a str, tokens: &[Token<'a>]) -> impl Iterator<Item = Mention<'a>> {
    tokens.windows(2).enumerate().filter_map(move |(at, pair)| {
        let [noun, value] = [pair[0], pair[1]];
        let before = &tokens[..at];
        if noun.is_number || introduces_peer(before) || is_inside_word(before, &noun) {
            return None;
        }
        let id = id_after(line, &noun, &value)?;
        Some(Mention {
            range: noun.start..value.start + id.len(),
            noun: noun.text,
            id,
        })
    })
}

/// Whether the name after these tokens is another process, as in "vote for P1".
fn introduces_peer(before: &[Token<'_>]) -> bool {
    match before {
        // "Sent from P1" and "clock for P1" are about P1 itself.
        [.., verb, last] if last.is("from") && is_send_verb(verb.text) => false,
        [.., noun, last] if last.is("for") && CLOCK_WORDS.contains(noun.text) => false,
        [.., last] => ["to", "from", "for"].iter().any(|word| last.is(word)),
        [] => false,
    }
}

/// Whether a token continues a word, like the "c" of `3c7`.
fn is_inside_word(before: &[Token<'_>], token: &Token<'_>) -> bool {
    // Scripts without spaces have no gap between their words.
    token.gap.is_empty()
        && token.text.is_ascii()
        && before.last().is_some_and(|last| last.text.is_ascii())
}

/// The id that two adjacent tokens give: 1 in `S1`, and anna in `node=anna`.
fn id_after<'a>(line: &'a str, noun: &Token<'a>, value: &Token<'a>) -> Option<&'a str> {
    // Akka writes an actor's path: `akka://system/user/anna`.
    let is_actor = noun.text == "user" && noun.gap == "/" && value.gap == "/";
    if !value.is_attached() && !is_actor {
        return None;
    }

    // Skip the 12 of `raft.go:12`, the 150 of `wait 150ms`, and a JSON key such as `"term":`.
    let after = &line[value.start + value.text.len()..];
    let is_file_extension = noun.gap == "." && value.gap == ":";
    let has_unit = value.is_number && after.starts_with(|c: char| c.is_ascii_lowercase());
    let is_key = after.starts_with("\":");
    if is_file_extension || has_unit || is_key {
        return None;
    }
    if value.is_number {
        return Some(value.text);
    }

    // "Process A", `"node": "anna"` and "node n1" have a name instead of a number.
    let rest = &line[value.start..];
    let name = rest
        .split(|c: char| !c.is_alphanumeric() && !"-_".contains(c))
        .next()
        .unwrap_or(rest);
    let is_letter =
        value.text.len() == 1 && value.text.starts_with(char::is_uppercase) && value.text != "I";
    let is_assigned = value.gap.contains(['=', '"']);
    let is_numbered_name =
        name.len() > value.text.len() && name.ends_with(|c: char| c.is_ascii_digit());
    let names_process =
        is_process_noun(noun.text) && (is_letter || is_assigned || is_numbered_name);
    (names_process || value.gap == "=" || is_actor).then_some(name)
}

fn sample_lines(text: &str) -> Vec<&str> {
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| line.contains(char::is_alphanumeric))
        .collect();
    let runs = lines.chunks(lines.len().div_ceil(SAMPLE_RUNS).max(1));
    runs.flat_map(|run| run.iter().take(LINES_PER_RUN))
        .map(|line| truncate_to_bytes(line, EXAMINED_BYTES))
        .collect()
}

fn has_containers(sample: &[&str]) -> bool {
    let names = Vec::from_iter(sample.iter().filter_map(|line| container_name(line)));
    // 30 % of the lines suffice, since Compose also prints its build. Names without a number need
    // 75 %, since they may be the first column of a table.
    let is_numbered = names
        .iter()
        .any(|name| name.contains(|c: char| c.is_ascii_digit()));
    if is_numbered {
        10 * names.len() > 3 * sample.len()
    } else {
        4 * names.len() > 3 * sample.len()
    }
}

/// The first three names.
pub(crate) fn list_examples(names: &[String]) -> String {
    names[..names.len().min(3)].join(", ") + if names.len() > 3 { ", …" } else { "" }
}

/// The best way to tell the processes of a log apart, if it is good enough to use.
pub(crate) fn likely_processes(text: &str) -> Option<ProcessChoice> {
    let best = rank_processes(text).into_iter().next()?.choice;
    best.is_likely.then_some(best)
}

/// The rules that fit a log, best first, with the evidence for each.
pub(crate) fn rank_processes(text: &str) -> Vec<Guess> {
    let sample = sample_lines(text);
    let finder = ProcessFinder::from_sample(&sample, ProcessRule::File);

    // Count the lines in which each noun has a value, and collect the words after "to" and "from".
    let mut nouns: BTreeMap<String, usize> = BTreeMap::new();
    let mut peers = BTreeSet::new();
    for line in &sample {
        let found: BTreeSet<String> = mentions(line, &finder.tokens(line))
            .map(|m| m.noun.to_lowercase())
            .collect();
        for noun in found {
            *nouns.entry(noun).or_default() += 1;
        }
        let words: Vec<&str> = split_words(line).take(PEER_SEARCH_WORDS).collect();
        peers.extend(
            words
                .windows(2)
                .filter(|pair| matches!(pair[0], "to" | "from"))
                .map(|pair| pair[1]),
        );
    }

    // Of two rules with equal scores, the earlier one wins.
    let mut rules = Vec::new();
    if finder.has_containers {
        rules.push(ProcessRule::PREFIX);
    }
    rules.push(ProcessRule::Numbered);
    for (noun, count) in nouns {
        if 10 * count >= sample.len() && !QUANTITIES.contains(&noun) {
            rules.push(ProcessRule::After(noun));
        }
    }
    rules.extend((1..=POSITIONS_MAX).map(ProcessRule::Position));

    let mut guesses: Vec<Guess> = rules
        .into_iter()
        .map(|rule| Guess::new(&sample, rule, &peers))
        .collect();
    guesses.sort_by_key(|guess| std::cmp::Reverse(guess.score));

    // The user tells rules apart by their examples, and gains nothing from one that splits the
    // lines in the same way.
    let mut splits = BTreeSet::new();
    let mut examples = BTreeSet::new();
    guesses.retain(|guess| {
        guess.score >= OFFERED_SCORE_MIN
            && splits.insert(guess.lanes.clone())
            && examples.insert(guess.choice.examples.clone())
    });
    guesses.truncate(CHOICES_MAX);
    guesses
}

/// A rule, tried on the sample.
pub(crate) struct Guess {
    pub(crate) choice: ProcessChoice,
    score: usize,
    /// For each line, its lane.
    lanes: Vec<Option<usize>>,
}

impl Guess {
    pub(crate) fn is_trusted(&self) -> bool {
        self.score >= TRUSTED_SCORE_MIN
    }

    /// Whether another rule fits almost as well, and divides the lines differently.
    pub(crate) fn competes_with(&self, other: &Guess) -> bool {
        let pairs = BTreeSet::from_iter(
            self.lanes
                .iter()
                .zip(&other.lanes)
                .filter_map(|(own, other)| own.zip(*other)),
        );
        let (own, others): (BTreeSet<usize>, BTreeSet<usize>) = pairs.iter().copied().unzip();
        other.choice.is_likely
            && 5 * other.score >= 4 * self.score
            && pairs.len() > own.len().min(others.len())
    }

    /// `peers` has the words that follow "to" and "from".
    fn new(sample: &[&str], rule: ProcessRule, peers: &BTreeSet<&str>) -> Guess {
        let trial = Trial::run(sample, rule.clone());
        let score = trial.score(sample, peers);

        let Trial {
            mut names, lanes, ..
        } = trial;
        names.sort();
        Guess {
            choice: ProcessChoice {
                rule,
                examples: list_examples(&names),
                is_likely: score >= GUESSED_SCORE_MIN,
            },
            score,
            lanes,
        }
    }
}

/// What a rule finds in the sample.
struct Trial {
    finder: ProcessFinder,
    /// The name of each lane.
    names: Vec<String>,
    /// For each line, its lane.
    lanes: Vec<Option<usize>>,
    /// How many lines have a name.
    named_lines: usize,
    /// In how many of them punctuation ends the name, as in `anna: …` and `[anna] …`.
    delimited_lines: usize,
    /// Up to 100 for each line with a name. The later the name comes, the fewer.
    points: usize,
}

impl Trial {
    fn run(sample: &[&str], rule: ProcessRule) -> Trial {
        let mut trial = Trial {
            finder: ProcessFinder::from_sample(sample, rule),
            names: Vec::new(),
            lanes: Vec::new(),
            named_lines: 0,
            delimited_lines: 0,
            points: 0,
        };
        for line in sample {
            trial.add_line(line);
        }
        trial
    }

    fn add_line(&mut self, line: &str) {
        let time = self.finder.timestamps.find(line).unwrap_or_default();
        let Some((range, name)) = self.finder.find(line) else {
            self.lanes.push(None);
            return;
        };
        self.named_lines += 1;

        // A line names its own process early, and others later.
        let earlier = split_words(line.get(time.end..range.start).unwrap_or_default());
        let earlier_count = earlier.filter(|word| !is_logger_word(word)).count();
        self.points += 100 - 6 * earlier_count.min(10);

        let after = line[range.end..].trim_start();
        if after.starts_with([':', ']', '|', ')', '>']) {
            self.delimited_lines += 1;
        }

        let known_lane = self.names.iter().position(|other| other == name);
        self.lanes
            .push(Some(known_lane.unwrap_or(self.names.len())));
        if known_lane.is_none() {
            self.names.push(name.into());
        }
    }

    /// Whether a name has, on average, at least one and a half lines.
    fn names_repeat(&self) -> bool {
        3 * self.names.len() <= 2 * self.named_lines
    }

    /// How well the rule fits, in percent.
    fn score(&self, sample: &[&str], peers: &BTreeSet<&str>) -> usize {
        let has_time = |line: &&str| self.finder.timestamps.find(line).is_some();
        let is_one_machine =
            self.names.len() == 1 && self.names_repeat() && sample.iter().all(has_time);
        match self.finder.rule {
            ProcessRule::PREFIX if self.names.len() > 1 => 100,
            // One container may run all processes.
            ProcessRule::PREFIX => GUESSED_SCORE_MIN,
            // `syslog` names the machine after the time, and a distributed program has peers.
            ProcessRule::Position(1) if is_one_machine && !peers.is_empty() => GUESSED_SCORE_MIN,
            _ => self.points * self.confidence(peers) / (100 * sample.len().max(1)),
        }
    }

    /// How likely the names are processes, in percent. The first sign that applies decides.
    fn confidence(&self, peers: &BTreeSet<&str>) -> usize {
        let rule = &self.finder.rule;
        let names = &self.names;
        let peer_count = names
            .iter()
            .filter(|name| peers.contains(name.as_str()))
            .count();
        let are_mostly_peers = 2 * peer_count >= names.len();

        // So many names are rather values, such as the ids of requests.
        let are_numbered_servers = *rule == ProcessRule::Numbered && self.names_repeat();
        if names.len() > PROCESSES_MAX && !are_mostly_peers && !are_numbered_servers {
            return 0;
        }

        // A leader and a follower are two processes only if they start the lines and mention each
        // other. Otherwise they are states.
        let mention_each_other =
            peer_count > 0 && matches!(rule, ProcessRule::Position(1) | ProcessRule::Numbered);
        let are_roles = names.len() > 1 && names.iter().all(|name| ROLES.contains(name));
        if are_roles && !mention_each_other {
            return 10;
        }

        // etcd and glog shorten their levels to I, W and E. Processes from A to I include H.
        let has_name = |wanted: &str| names.iter().any(|name| name == wanted);
        if has_name("I") && !has_name("H") {
            return 0;
        }

        // A noun, as in "node 1", is the best sign, and the only one that accepts a single name.
        let has_noun = match rule {
            ProcessRule::Numbered => true,
            ProcessRule::After(word) => is_process_noun(word),
            ProcessRule::Position(_) | ProcessRule::File => false,
        };
        match names.as_slice() {
            [only] if has_noun && only.ends_with(|c: char| c.is_ascii_digit()) => 45,
            [] | [_] => 0,
            _ if has_noun => 100,
            _ => self.confidence_without_noun(are_mostly_peers),
        }
    }

    /// [`Trial::confidence`] for two or more names that no noun such as "node" introduces.
    fn confidence_without_noun(&self, are_mostly_peers: bool) -> usize {
        let rule = &self.finder.rule;
        let names = &self.names;
        let is_by_position = matches!(rule, ProcessRule::Position(_));
        let is_first_word = matches!(rule, ProcessRule::Position(1));

        // As in "anna sends to bob" and "bob sends to anna".
        if is_by_position && are_mostly_peers {
            return if is_first_word { 99 } else { 85 };
        }

        // As in "A starts" and "B starts".
        let is_initial =
            |name: &String| name.starts_with(char::is_uppercase) && name.chars().count() < 3;
        if is_first_word && names.iter().all(is_initial) {
            return 70;
        }

        // The remaining signs are too weak for names that hardly repeat.
        if !self.names_repeat() {
            return 0;
        }

        // As in "2 starts" and "alpha2 starts". A long number may be a port, but also an operating
        // system's id for a thread.
        if is_first_word && self.finder.shape != NameShape::Word {
            let is_long_number = self.finder.shape == NameShape::Number && names[0].len() > 3;
            return if is_long_number { 65 } else { 95 };
        }

        // As in "anna: starts", on nine lines in ten.
        if is_by_position && 10 * self.delimited_lines >= 9 * self.named_lines {
            return 55;
        }
        if names.len() > USUAL_PROCESSES_MAX {
            return 0;
        }

        // As in `who=anna`, on most lines.
        let is_on_most_lines = 2 * self.named_lines > self.lanes.len();
        if matches!(rule, ProcessRule::After(_)) && is_on_most_lines {
            return 60;
        }
        10
    }
}
