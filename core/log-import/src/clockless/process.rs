//! Guesses which word of a line names its process.

use super::timestamp::TimestampFinder;
use super::tokens::{EXAMINED_BYTES, Token, is_logger_word, tokenize};
use super::vocabulary::{FILLERS, OTHER_NOUNS, QUANTITIES, RECEIVE_STEMS, ROLES, SEND_STEMS, is_process_noun};
use crate::format::{range_in, split_words};
use lightcone_base::decode::truncate_to_bytes;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

/// The sample consists of runs of lines from all over the log, which may be one process's file after another.
const SAMPLE_RUNS: usize = 24;
const LINES_PER_RUN: usize = 20;
/// A word with more values than this is not a process.
const PROCESSES_MAX: usize = 40;
/// With more than this, it needs other evidence.
const USUAL_PROCESSES_MAX: usize = 10;
/// How many words after the timestamp may be the process.
const POSITIONS_MAX: usize = 3;
/// Scores are percentages. Below the first, a rule is not offered; below the second, it is not used unasked.
const OFFERED_SCORE_MIN: usize = 5;
const GUESSED_SCORE_MIN: usize = 20;
const CHOICES_MAX: usize = 6;

/// How to find the process of a line.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProcessRule {
    /// The first numbered server, node, leader, client and so on.
    Numbered,
    /// The value after a word, which is in lower case here.
    After(String),
    /// The word at a position, counted from 1 without the timestamp, level and logger.
    Position(usize),
    /// The name of the line's file.
    File,
}

impl ProcessRule {
    /// Reads `numbered`, `file`, a position, or else the word before the name. The inverse of `to_string`.
    pub fn parse(text: &str) -> ProcessRule {
        match text.trim().trim_end_matches([':', '=']).to_lowercase() {
            word if word == "numbered" => ProcessRule::Numbered,
            word if word == "file" => ProcessRule::File,
            word => word.parse().map_or(ProcessRule::After(word), ProcessRule::Position),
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

impl Mention<'_> {
    /// Whether its number is apart from those of the servers, as with "Client 1" and the container "leader-1".
    fn is_own_kind(&self, line: &str) -> bool {
        let is_container = ROLES.contains(self.noun) && line[self.range.end..].trim_start().starts_with('|');
        self.id.is_empty() || OTHER_NOUNS.contains(self.noun) || is_container
    }

    /// What the lane's name has before the id: "S" for `S1`, "Raft " for `Raft[1]`, and nothing for `node=anna`.
    fn name_prefix(&self, line: &str) -> String {
        let source = &line[self.range.start..self.range.end - self.id.len()];
        if source.chars().all(|c| c.is_alphanumeric() || "-_".contains(c)) {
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
}

impl ProcessFinder {
    pub(crate) fn new(text: &str, rule: ProcessRule) -> ProcessFinder {
        ProcessFinder::from_sample(&sample_lines(text), rule)
    }

    fn from_sample(sample: &[&str], rule: ProcessRule) -> ProcessFinder {
        let timestamps = TimestampFinder::new(sample);
        let mut finder = ProcessFinder {
            rule,
            timestamps,
            shape: NameShape::Word,
            names: BTreeMap::new(),
            usual_prefix: None,
            has_single_peer: false,
        };
        match finder.rule {
            ProcessRule::Position(position) => {
                let words = sample.iter().filter_map(|line| finder.word_at(line, position));
                finder.shape = NameShape::of_most(&words.collect::<Vec<_>>());
            }
            ProcessRule::Numbered => {
                let found = sample.iter().filter_map(|line| Some((*line, finder.find_mention(line)?)));
                let peers: Vec<_> = found.filter(|(line, mention)| !mention.is_own_kind(line)).collect();
                let mut counts: BTreeMap<String, usize> = BTreeMap::new();
                for (line, mention) in peers.iter().filter(|(_, mention)| !ROLES.contains(mention.noun)) {
                    *counts.entry(mention.name_prefix(line)).or_default() += 1;
                }
                finder.has_single_peer = peers.is_empty();
                let usual = counts.into_iter().max_by_key(|(_, count)| *count);
                finder.usual_prefix = Some(usual.map_or_else(|| "Server ".into(), |(prefix, _)| prefix));
            }
            _ => {}
        }
        finder
    }

    /// Where a line names its process, and the name of the lane.
    pub(crate) fn find(&mut self, line: &str) -> Option<(Range<usize>, &str)> {
        let mention = self.find_mention(truncate_to_bytes(line, EXAMINED_BYTES))?;
        let is_own_kind = mention.is_own_kind(line);
        let kind = if is_own_kind { mention.noun.to_lowercase() } else { String::new() };
        let name = self.names.entry((kind, mention.id.into())).or_insert_with(|| {
            let usual = self.usual_prefix.clone().filter(|_| !is_own_kind);
            usual.unwrap_or_else(|| mention.name_prefix(line)) + mention.id
        });
        Some((mention.range, name))
    }

    fn find_mention<'a>(&self, line: &'a str) -> Option<Mention<'a>> {
        match &self.rule {
            // Docker Compose lists its containers first.
            _ if line.starts_with("Attaching to ") => None,
            ProcessRule::Numbered => {
                let tokens = self.tokens(line);
                let is_single =
                    |word: &&str| OTHER_NOUNS.contains(word) || self.has_single_peer && is_process_noun(word);
                let bare = self.word_at(line, 1).filter(|word| word.len() > 2).filter(is_single);
                let bare = bare.map(|noun| Mention { range: range_in(line, noun), noun, id: "" });
                let numbered = mentions(line, &tokens).find(|mention| is_process_noun(mention.noun));
                numbered.into_iter().chain(bare).min_by_key(|mention| mention.range.start)
            }
            ProcessRule::After(word) => mentions(line, &self.tokens(line)).find(|m| m.noun.to_lowercase() == *word),
            ProcessRule::Position(position) => {
                let id = self.word_at(line, *position)?;
                let range = range_in(line, id);
                // "Client" is only half of the name "Client 1".
                let is_half = is_process_noun(id)
                    && id.len() > 2
                    && line[range.end..].trim_start().starts_with(|c: char| c.is_ascii_digit());
                (self.shape.fits(id) && !is_half).then_some(Mention { range, noun: "", id })
            }
            ProcessRule::File => None,
        }
    }

    fn tokens<'a>(&self, line: &'a str) -> Vec<Token<'a>> {
        let time = self.timestamps.find(line).unwrap_or_default();
        let mut tokens = tokenize(&line[..time.start], 0);
        tokens.extend(tokenize(line, time.end));
        tokens
    }

    fn word_at<'a>(&self, line: &'a str, position: usize) -> Option<&'a str> {
        let time = self.timestamps.find(line).unwrap_or_default();
        let words = split_words(&line[..time.start]).chain(split_words(&line[time.end..]));
        words.filter(|word| !is_logger_word(word)).nth(position.checked_sub(1)?)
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
        // Libraries write many lines without a number, and a "client" may stand among "server1" and "server2".
        if 4 * count(NameShape::Number) >= words.len() {
            NameShape::Number
        } else if 20 * count(NameShape::NumberedWord) >= 19 * words.len() {
            NameShape::NumberedWord
        } else {
            NameShape::Word
        }
    }

    fn fits(self, word: &str) -> bool {
        let is_common =
            word.len() > 1 && FILLERS.contains(word) || SEND_STEMS.starts(word) || RECEIVE_STEMS.starts(word);
        match self {
            NameShape::Number => matches!(tokenize(word, 0).as_slice(), [token] if token.is_number),
            NameShape::NumberedWord => NameShape::Word.fits(word) && word.contains(|c: char| c.is_ascii_digit()),
            NameShape::Word => word.starts_with(char::is_alphabetic) && !is_common,
        }
    }
}

/// Each word with a value, except for those that name the other end of a message.
fn mentions<'a>(line: &'a str, tokens: &[Token<'a>]) -> impl Iterator<Item = Mention<'a>> {
    tokens.windows(2).enumerate().filter_map(move |(n, pair)| {
        let [noun, value] = [pair[0], pair[1]];
        let is_peer = n > 0 && ["to", "from", "for"].iter().any(|word| tokens[n - 1].is(word));
        let is_file_extension = noun.gap == "." && value.gap == ":";
        let after = &line[value.start + value.text.len()..];
        let has_unit = value.is_number && after.starts_with(|c: char| c.is_ascii_lowercase());
        let is_key = after.starts_with("\":");
        // Akka writes an actor's path: `akka://system/user/anna`.
        let is_actor = noun.text == "user" && noun.gap == "/" && value.gap == "/";
        let is_inside_word = noun.gap.is_empty() && n > 0 && noun.text.is_ascii() && tokens[n - 1].text.is_ascii();
        if noun.is_number
            || is_inside_word
            || !(value.is_attached() || is_actor)
            || is_peer
            || is_file_extension
            || has_unit
            || is_key
        {
            return None;
        }
        let is_letter = value.text.len() == 1 && value.text.starts_with(char::is_uppercase) && value.text != "I";
        let is_assigned = value.gap.contains(['=', '"']);
        let rest = &line[value.start..];
        let name = rest.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c)).next().unwrap_or(rest);
        // "node n1" and "Process A" have a name instead of a number.
        let is_numbered_name = name.len() > value.text.len() && name.ends_with(|c: char| c.is_ascii_digit());
        let id = match value.is_number {
            true => value.text,
            false if is_process_noun(noun.text) && (is_letter || is_assigned || is_numbered_name) => name,
            false if value.gap == "=" || is_actor => name,
            false => return None,
        };
        Some(Mention { range: noun.start..value.start + id.len(), noun: noun.text, id })
    })
}

fn sample_lines(text: &str) -> Vec<&str> {
    let lines: Vec<&str> = text.lines().filter(|line| line.contains(char::is_alphanumeric)).collect();
    let runs = lines.chunks(lines.len().div_ceil(SAMPLE_RUNS).max(1));
    runs.flat_map(|run| run.iter().take(LINES_PER_RUN)).map(|line| truncate_to_bytes(line, EXAMINED_BYTES)).collect()
}

/// The rules that fit a log, best first.
pub(crate) fn guess_processes(text: &str) -> Vec<ProcessChoice> {
    let sample = sample_lines(text);
    let finder = ProcessFinder::from_sample(&sample, ProcessRule::File);
    let mut nouns: BTreeMap<String, usize> = BTreeMap::new();
    let mut peers = BTreeSet::new();
    for line in &sample {
        let found: BTreeSet<String> = mentions(line, &finder.tokens(line)).map(|m| m.noun.to_lowercase()).collect();
        found.into_iter().for_each(|noun| *nouns.entry(noun).or_default() += 1);
        let words: Vec<&str> = split_words(line).take(40).collect();
        peers.extend(words.windows(2).filter(|pair| matches!(pair[0], "to" | "from")).map(|pair| pair[1]));
    }
    let nouns = nouns.into_iter().filter(|(noun, count)| 10 * count >= sample.len() && !QUANTITIES.contains(noun));
    let rules = std::iter::once(ProcessRule::Numbered)
        .chain(nouns.map(|(noun, _)| ProcessRule::After(noun)))
        .chain((1..=POSITIONS_MAX).map(ProcessRule::Position));
    let mut trials: Vec<Trial> = rules.map(|rule| Trial::new(&sample, rule, &peers)).collect();
    trials.sort_by_key(|trial| std::cmp::Reverse(trial.score));
    // The user tells rules apart by their examples, and gains nothing from one that splits the lines in the same way.
    let (mut splits, mut examples) = (BTreeSet::new(), BTreeSet::new());
    trials.retain(|trial| {
        trial.score >= OFFERED_SCORE_MIN
            && splits.insert(trial.lanes.clone())
            && examples.insert(trial.choice.examples.clone())
    });
    trials.into_iter().take(CHOICES_MAX).map(|trial| trial.choice).collect()
}

/// A rule, tried on the sample.
struct Trial {
    choice: ProcessChoice,
    score: usize,
    /// For each line, its lane.
    lanes: Vec<Option<usize>>,
}

impl Trial {
    /// `peers` has the words that follow "to" and "from".
    fn new(sample: &[&str], rule: ProcessRule, peers: &BTreeSet<&str>) -> Trial {
        let mut finder = ProcessFinder::from_sample(sample, rule.clone());
        let (mut names, mut lanes) = (Vec::<String>::new(), Vec::new());
        let (mut points, mut delimited) = (0, 0);
        for line in sample {
            let time = finder.timestamps.find(line).unwrap_or_default();
            lanes.push(finder.find(line).map(|(range, name)| {
                // A line names its own process early, and others later.
                let earlier = split_words(line.get(time.end..range.start).unwrap_or_default());
                points += 100 - 6 * earlier.filter(|word| !is_logger_word(word)).count().min(10);
                delimited += usize::from(line[range.end..].trim_start().starts_with([':', ']', '|', ')', '>']));
                names.iter().position(|other| other == name).unwrap_or_else(|| {
                    names.push(name.into());
                    names.len() - 1
                })
            }));
        }
        let found = lanes.iter().flatten().count();
        let is_noun =
            matches!(&rule, ProcessRule::After(word) if is_process_noun(word)) || rule == ProcessRule::Numbered;
        let named_as_peer = names.iter().filter(|name| peers.contains(name.as_str())).count();
        let repeats = 3 * names.len() <= 2 * found;
        let is_capitalised = |name: &String| name.starts_with(char::is_uppercase) && name.chars().count() < 3;
        // A leader and a follower are two processes only if they start the lines and mention each other.
        let are_named = named_as_peer > 0 && matches!(rule, ProcessRule::Position(1) | ProcessRule::Numbered);
        let are_states = names.len() > 1 && !are_named && names.iter().all(|name| ROLES.contains(name));
        let confidence = match rule {
            _ if names.len() > PROCESSES_MAX => 0,
            _ if are_states => 10,
            _ if is_noun && names.len() > 1 => 100,
            _ if is_noun && names.len() == 1 && names[0].ends_with(|c: char| c.is_ascii_digit()) => 45,
            _ if names.len() < 2 => 0,
            ProcessRule::Position(1) if 2 * named_as_peer >= names.len() => 99,
            ProcessRule::Position(_) if 2 * named_as_peer >= names.len() => 85,
            ProcessRule::Position(1) if names.iter().all(is_capitalised) => 70,
            _ if !repeats => 0,
            // Such a number may be a port, but also an operating system's id for a thread.
            ProcessRule::Position(1) if finder.shape == NameShape::Number && names[0].len() > 3 => 65,
            ProcessRule::Position(1) if finder.shape != NameShape::Word => 95,
            ProcessRule::Position(_) if 10 * delimited >= 9 * found => 55,
            ProcessRule::Position(1)
                if found == sample.len() && 2 * names.len() <= found.min(2 * USUAL_PROCESSES_MAX) =>
            {
                30
            }
            ProcessRule::After(_) if 2 * found > sample.len() && names.len() <= USUAL_PROCESSES_MAX => 60,
            _ if names.len() > USUAL_PROCESSES_MAX => 0,
            ProcessRule::Position(_) if finder.shape != NameShape::Word => 30,
            _ => 10,
        };
        let score = points * confidence / (100 * sample.len().max(1));
        names.sort();
        let more = if names.len() > 3 { ", …" } else { "" };
        let examples = names[..names.len().min(3)].join(", ") + more;
        Trial { choice: ProcessChoice { rule, examples, is_likely: score >= GUESSED_SCORE_MIN }, score, lanes }
    }
}
