//! Finds a line that works in place of one with an error.
//!
//! Candidates are made from the user's words, ranked by how many of them they keep, and compiled.
//! So no error needs its own advice, and no advice is wrong about the grammar.

use crate::edit::replace_spans;
use crate::header::lab_named;
use crate::names::CONNECTIVES;
use crate::notation::arrows::is_sequence_diagram;
use crate::parse::{Script, split_time};
use crate::source::{HEADER_KEYWORDS, Line, LineKind, lines};
use crate::vocabulary::{KEYWORDS, Vocabulary, keyword_of, literal, usage};
use crate::words::{Dialect, Word, is_any};
use crate::{ScriptError, compile, complete};
use lightcone_scenario::console::COMMANDS;
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{Operation, ParamType};
use lightcone_split::split_point;
use lightcone_trace::NodeId;

/// Longer scripts and lines are not typed by hand, and would take long to try.
const TEXT_BYTES_MAX: usize = 50_000;
const LINE_BYTES_MAX: usize = 300;
/// How many candidates are parsed, and how many of those are simulated.
const PARSED_MAX: usize = 60;
const SIMULATED_MAX: usize = 4;
/// Words that have less in common than this, in percent, are unrelated.
const SIMILARITY_MIN: usize = 50;
/// That of a word and a longer one that contains it.
const PART_SIMILARITY: usize = 60;
/// What a filler, or a word that the user did not type, adds to a candidate's distance.
const NEW_WORD_COST: usize = 20;
const FILLER_WORDS: [&str; 19] = [
    "the", "an", "to", "from", "at", "on", "in", "into", "for", "with", "and", "of", "then", "is",
    "lock", "message", "server", "please", "now",
];

/// A line that works in place of one with an error.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Correction {
    pub line: String,
    /// The whole script with that line. Later lines may have errors too.
    pub text: String,
}

/// For an error from [`compile`]. `None` if no change of its line helps, as when a run is too long.
#[split_point("script")]
pub fn correct(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
    error: &ScriptError,
) -> Option<Correction> {
    let all = lines(Some(text).filter(|text| text.len() <= TEXT_BYTES_MAX)?);
    let faulty = *all.iter().find(|line| line.whole.line == error.line)?;
    let is_well_formed = |text: &str| match Script::parse(labs, text, previous) {
        Ok(Script {
            statements,
            vocabulary,
            ..
        }) => statements
            .iter()
            .filter(|statement| statement.first_word().line == error.line)
            .all(|statement| statement.has_role(&vocabulary) || statement.is_valid(&vocabulary)),
        Err(other) => other.line > error.line,
    };
    let is_diagram = is_sequence_diagram(text, &all);
    let is_about_run = error.command.is_none() && !is_diagram && is_well_formed(text);
    if faulty.whole.text.len() > LINE_BYTES_MAX || is_about_run {
        return None;
    }
    let span = |line: &Line<'_>| line.whole.offset..line.whole.offset + line.whole.text.len();
    // Later commands cannot make this one work, but their errors would hide its own.
    let later = all.iter().filter(|line| {
        !is_diagram
            && line.whole.line > error.line
            && line.kind == LineKind::Body
            && line.whole.split_label().is_none()
    });
    let trial = replace_spans(
        text,
        later.map(|line| (span(line), String::new())).collect(),
    );
    let with_line =
        |text: &str, line: &str| replace_spans(text, vec![(span(&faulty), line.into())]);
    let works = |line: &String| {
        let result = compile(labs, &with_line(&trial, line), previous);
        result.err().is_none_or(|other| other.line > error.line)
    };

    let mut candidates = edits(labs, text, previous, faulty, error.column);
    candidates.extend(
        beginnings(faulty.whole.text)
            .filter(|start| start.contains(' '))
            .map(String::from),
    );
    if let Ok(script) = Script::without_statements(labs, &all, previous) {
        candidates.extend(rewrites(&script, faulty).unwrap_or_default());
    }
    candidates.retain(|line| !line.is_empty() && line != faulty.whole.text);
    // Another verb may mean something else entirely. So it comes last, and needs the same subject.
    let typed = faulty.whole.text;
    candidates.retain(|line| {
        !has_new_verb(typed, line) || plain_words(typed).next() == plain_words(line).next()
    });
    if faulty.kind == LineKind::Body {
        candidates.retain(|line| !is_guess(typed, line));
    }
    candidates.sort_by_cached_key(|line| (has_new_verb(typed, line), distance(typed, line)));
    let lab = beginnings(typed).find_map(lab_named);
    let settings = ["", "%"].map(|unit| format!("set {typed}{unit}"));
    candidates.splice(
        ..0,
        lab.map(|id| format!("lab {id}"))
            .into_iter()
            .chain(settings),
    );
    candidates.dedup();
    candidates.truncate(PARSED_MAX);
    let plausible = candidates
        .into_iter()
        .filter(|line| is_well_formed(&with_line(&trial, line)));
    // In a script, in Mermaid and in PlantUML.
    let comments = ["#", "%%", "'"].map(|sign| format!("{sign} {}", faulty.whole.text));
    let line = plausible.take(SIMULATED_MAX).chain(comments).find(works)?;
    Some(Correction {
        text: with_line(text, &line),
        line,
    })
}

fn plain_words(line: &str) -> impl Iterator<Item = &str> + Clone {
    let words = line.split(|c: char| !c.is_alphanumeric() && !"_-/.".contains(c));
    words.filter(|word| word.contains(char::is_alphanumeric))
}

fn is_number(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_digit())
}

/// In percent, and 0 for unrelated words.
fn similarity(a: &str, b: &str) -> usize {
    let (a, b) = (a.to_lowercase(), b.to_lowercase());
    let percent = 100 - 100 * strsim::osa_distance(&a, &b) / a.len().max(b.len()).max(1);
    match percent {
        SIMILARITY_MIN.. => percent,
        _ if a.len().min(b.len()) > 2 && (a.contains(&b) || b.contains(&a)) => PART_SIMILARITY,
        _ => 0,
    }
}

/// The line without one or more of its last words, longest first.
fn beginnings(line: &str) -> impl Iterator<Item = &str> {
    line.rmatch_indices(' ').map(|(end, _)| &line[..end])
}

/// A verb stands first or after a process.
fn has_new_verb(typed: &str, candidate: &str) -> bool {
    let mut verbs = plain_words(candidate)
        .take(2)
        .filter(|word| word.chars().all(|c| c.is_lowercase() || "-_".contains(c)));
    verbs.any(|verb| plain_words(typed).all(|word| similarity(word, verb) <= SIMILARITY_MIN))
}

/// Whether a candidate makes up so much that it would say something else.
fn is_guess(typed: &str, candidate: &str) -> bool {
    let missing = |words: &str, line: &str| {
        let is_kept =
            |word| plain_words(line).any(|other| similarity(word, other) > PART_SIMILARITY);
        plain_words(words)
            .filter(|word| !FILLER_WORDS.contains(word) && !is_kept(word))
            .count()
    };
    let (lost, new) = (missing(typed, candidate), missing(candidate, typed));
    let kept = plain_words(candidate).count() - new;
    let is_other_command = new >= kept && has_new_verb(typed, candidate);
    lost > kept || (lost > 0 && new > 0 && (lost + new > 2 || is_other_command))
}

/// How much of the typed words a candidate loses, and how much it makes up.
fn distance(typed: &str, candidate: &str) -> usize {
    let best = |word: &str, line: &str| {
        plain_words(line)
            .map(|other| similarity(word, other))
            .fold(0, usize::max)
    };
    let meaningful = plain_words(typed).filter(|word| !FILLER_WORDS.contains(word));
    let lost: usize = meaningful.map(|word| 100 - best(word, candidate)).sum();
    let new_words =
        plain_words(candidate).filter(|word| best(word, typed) == 0 || FILLER_WORDS.contains(word));
    lost + NEW_WORD_COST * new_words.count()
}

/// The line with another word at the error, or with none.
fn edits(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
    line: Line<'_>,
    column: usize,
) -> Vec<String> {
    let Ok(words) = line.whole.words(Dialect::Script) else {
        return ["\"", "}", "]", ")"]
            .map(|closing| format!("{}{closing}", line.whole.text))
            .into();
    };
    let Some(word) = words.iter().rfind(|word| word.column <= column) else {
        return Vec::new();
    };
    let before = &text[line.whole.offset..word.span.start];
    let after = &text[word.span.end..line.whole.offset + line.whole.text.len()];
    let offers = |caret: usize| {
        complete(labs, text, caret, previous)
            .into_iter()
            .map(|offer| offer.text)
    };
    let mut replacements = Vec::from_iter(is_number(&word.text).then(|| word.to_source() + ":"));
    for offer in offers(word.span.start) {
        // Any text would do as a title, and any number for some setting.
        let takes_anything = offer.ends_with('=') || HEADER_KEYWORDS.contains(&offer.as_str());
        if takes_anything && similarity(word.key.as_ref().unwrap_or(&word.text), &offer) == 0 {
            continue;
        }
        replacements.push(if offer.ends_with('=') {
            offer + &word.text
        } else {
            offer
        });
    }
    if let Word { key: Some(key), .. } = word {
        let values = offers(word.span.start + key.len() + 1);
        replacements.extend(
            values.map(|value| format!("{key}={}", value.rsplit('=').next().unwrap_or_default())),
        );
    }
    let mut candidates = Vec::new();
    if let LineKind::Header(keyword) = line.kind {
        candidates.push(usage(keyword).into());
    }
    for replacement in replacements {
        candidates.extend([after, ""].map(|end| format!("{before}{replacement}{end}")));
    }
    // Without its first word, a clause such as "after receiving m1" would become a payload.
    let end = if is_any(word, CONNECTIVES) { "" } else { after };
    candidates.push(format!("{}{end}", before.trim_end()).trim().into());
    candidates
}

/// Each kind of command, filled with the line's words in whatever order they stand.
fn rewrites(script: &Script, line: Line<'_>) -> Option<Vec<String>> {
    let vocabulary = &script.vocabulary;
    if line.kind != LineKind::Body || script.rows.has_line(&line) {
        return None;
    }
    let command = split_time(line.whole, vocabulary).map_or(line.whole, |(_, rest)| rest);
    let time = &line.whole.text[..command.offset - line.whole.offset];
    let words = TypedWords::sort(command.text, vocabulary);
    let subjects = vocabulary
        .names
        .iter()
        .map(|name| format!("{} {}", literal(name), command.text));
    let requests = vocabulary
        .operations_of(None)
        .filter_map(|operation| words.request(script, operation));
    let is_mentioned = |usage: &&str| {
        words
            .others
            .iter()
            .any(|word| similarity(word, keyword_of(usage)) > 0)
    };
    let keywords = KEYWORDS
        .iter()
        .map(|(usage, _)| *usage)
        .filter(is_mentioned);
    let usages = COMMANDS.iter().map(|command| command.usage).chain(keywords);
    let others = usages.map(|usage| words.fill(usage, vocabulary));
    Some(
        others
            .chain(requests)
            .chain(subjects)
            .map(|command| format!("{time}{command}"))
            .collect(),
    )
}

struct TypedWords<'a> {
    processes: Vec<NodeId>,
    /// The verb and the arguments.
    others: Vec<&'a str>,
}

impl<'a> TypedWords<'a> {
    fn sort(command: &'a str, vocabulary: &Vocabulary) -> TypedWords<'a> {
        let (mut processes, mut others) = (Vec::new(), Vec::new());
        for word in plain_words(command).filter(|word| !FILLER_WORDS.contains(word)) {
            match vocabulary.find(word) {
                Some(node) => processes.push(node),
                None => others.push(word),
            }
        }
        TypedWords { processes, others }
    }

    fn request(&self, script: &Script, operation: &Operation) -> Option<String> {
        let roles = script.vocabulary.machine.roles();
        // Those that the user has named come first.
        let mut unused = self.processes.clone();
        unused.extend((0..roles.len() as NodeId).filter(|node| !self.processes.contains(node)));
        let mut take_process = |wanted: &[&str]| {
            let fits =
                |&node: &NodeId| wanted.is_empty() || wanted.contains(&roles[usize::from(node)]);
            let node = unused.remove(unused.iter().position(fits)?);
            Some(literal(script.vocabulary.name(node)))
        };
        let verb = self
            .others
            .iter()
            .position(|word| similarity(word, operation.name) > 0);
        let mut values = self
            .others
            .get(verb.unwrap_or(0) + 1..)
            .unwrap_or_default()
            .to_vec();
        // Keys and names come before numbers.
        values.sort_by_key(|value| is_number(value));
        let mut words = vec![take_process(operation.at)?, operation.name.into()];
        for param in operation.args {
            let usual = script.scenario.suggestions(operation, param);
            let known = values
                .iter()
                .position(|value| usual.iter().any(|other| other == value));
            let is_optional = param.default.is_some();
            words.push(match param.takes {
                ParamType::Node(roles) | ParamType::NodeOr { roles, .. }
                    if !is_optional || !values.is_empty() =>
                {
                    take_process(roles)?
                }
                ParamType::Text { .. } | ParamType::Json if !values.is_empty() => {
                    values.remove(known.unwrap_or(0)).into()
                }
                _ if is_optional => break,
                _ if !values.is_empty() => values.remove(0).into(),
                _ => usual.into_iter().next()?,
            });
        }
        Some(words.join(" "))
    }

    /// An example such as `delay P1 P2 40` with the user's processes and numbers.
    fn fill(&self, usage: &str, vocabulary: &Vocabulary) -> String {
        let mut numbers = self.others.iter().copied().filter(|word| is_number(word));
        let unnamed =
            (0..vocabulary.names.len() as NodeId).filter(|node| !self.processes.contains(node));
        let mut processes = self.processes.iter().copied().chain(unnamed);
        let fill_word = |word: &str| match word.strip_prefix('P') {
            Some(number) if is_number(number) => Some(literal(vocabulary.name(processes.next()?))),
            _ if word.parse::<u64>().is_ok() => Some(numbers.next().unwrap_or(word).into()),
            _ => Some(word.into()),
        };
        Vec::from_iter(usage.split(' ').filter_map(fill_word)).join(" ")
    }
}
