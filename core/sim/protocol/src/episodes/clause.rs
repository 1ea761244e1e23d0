//! Clauses, and the writer that makes sentences of them.

use super::wording::{count_in_words, join_with_and, short_list};
use lightcone_base::sort::sort_by_key;
use lightcone_trace::{MessageId, RecordId};

/// A sentence has at most this many verbs.
const VERBS_MAX: usize = 3;

/// A value that decides something, with the place where the diagram shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NamedValue {
    /// After the label of a message, such as "receipt 2". The message is then always drawn.
    OnArrow(MessageId, String),
    /// The message itself, which is then always drawn.
    Arrow(MessageId),
    /// Beside an event, such as "last entry 4, term 2".
    AtEvent(RecordId, String),
    /// The same for an ordinary result, such as "x = 5". If an author's steps replace the clause, it is
    /// drawn only in a run with a fault or a violation.
    Result(RecordId, String),
}

/// One statement about a record. It must be true at that record, and may use nothing that follows
/// the handler which made the record.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Clause {
    pub record: RecordId,
    /// See [`Clause::headed`].
    pub heading: Option<String>,
    /// See [`Clause::naming`].
    pub values: Vec<NamedValue>,
    /// Empty if `rest` is a whole sentence.
    subjects: Vec<String>,
    verb: &'static str,
    rest: String,
    brief_rest: Option<String>,
    /// See [`with_terse_form`].
    terse_rest: Option<String>,
    is_shared: bool,
}

impl Clause {
    /// "P2", "receive" and "m1" make "P2 receives m1." The verb is an infinitive, and may follow an
    /// adverb, as in "now hold". The subject is written as given, since it may be a user's name.
    pub fn new(
        record: RecordId,
        subject: impl Into<String>,
        verb: &'static str,
        rest: impl Into<String>,
    ) -> Clause {
        Clause::of_all(record, vec![subject.into()], verb, rest.into())
    }

    /// The same for one or more subjects. It cites the last of their records.
    pub fn of_all(
        record: RecordId,
        subjects: Vec<String>,
        verb: &'static str,
        rest: String,
    ) -> Clause {
        Clause {
            record,
            heading: None,
            values: Vec::new(),
            subjects,
            verb,
            rest,
            brief_rest: None,
            terse_rest: None,
            is_shared: false,
        }
    }

    /// A whole sentence with its full stop. It is never merged with another.
    pub fn sentence(record: RecordId, text: impl Into<String>) -> Clause {
        Clause::of_all(record, Vec::new(), "", text.into())
    }

    /// Replaces the words after the verb, or a whole sentence, if the clause directly follows
    /// another of its episode in the same step. Only these words may say "it".
    pub fn briefly(mut self, rest: impl Into<String>) -> Clause {
        self.brief_rest = Some(rest.into());
        self
    }

    /// Lets neighbours share the verb: "P2 and P3 deliver m1", or "P2 delivers m1 and m2".
    pub fn shared(mut self) -> Clause {
        self.is_shared = true;
        self
    }

    /// If an episode takes several steps, the first has the heading of its first clause, and each
    /// other that of its last clause with one. The default is the episode's.
    pub fn headed(mut self, heading: impl Into<String>) -> Clause {
        self.heading = Some(heading.into());
        self
    }

    /// Adds the values that the clause rests on, so that its reader finds them in the diagram.
    pub fn naming(mut self, values: impl IntoIterator<Item = NamedValue>) -> Clause {
        self.values.extend(values);
        self
    }

    /// The clause as a sentence that needs no context.
    pub fn text(&self) -> String {
        Draft::new(PlacedClause::new(self, false)).write().text
    }
}

/// Gives a clause fewer words for after its verb, or for its whole sentence. They are used only if
/// its episode would not otherwise fit into one step. An empty text leaves the clause out.
///
/// This is not a method, because those of [`Clause`] belong to the stable API.
pub fn with_terse_form(mut clause: Clause, rest: impl Into<String>) -> Clause {
    clause.terse_rest = Some(rest.into());
    clause
}

/// A clause at its place in a step.
#[derive(Clone, Copy, Debug)]
pub struct PlacedClause<'a> {
    clause: &'a Clause,
    /// Whether it may be [brief](Clause::briefly).
    is_brief: bool,
    is_terse: bool,
    /// Whether the previous clauses tell a cause and its effects, and this one happens later. If it
    /// shared their verb, it would read as one more of those effects.
    pub follows_chain: bool,
}

impl<'a> PlacedClause<'a> {
    pub fn new(clause: &'a Clause, is_brief: bool) -> PlacedClause<'a> {
        PlacedClause {
            clause,
            is_brief,
            is_terse: false,
            follows_chain: false,
        }
    }

    /// Selects the clause's [terse form](with_terse_form). Returns whether it has one.
    pub fn make_terse(&mut self) -> bool {
        self.is_terse = self.clause.terse_rest.is_some();
        self.is_terse
    }

    fn is_left_out(&self) -> bool {
        self.is_terse && self.rest().is_empty()
    }

    fn rest(&self) -> &'a str {
        match (&self.clause.terse_rest, &self.clause.brief_rest) {
            (Some(terse), _) if self.is_terse => terse,
            (_, Some(brief)) if self.is_brief => brief,
            _ => &self.clause.rest,
        }
    }
}

/// One or more clauses as they are read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sentence {
    /// That of its last clause.
    pub record: RecordId,
    pub text: String,
}

impl Sentence {
    pub fn word_count(&self) -> usize {
        self.text.split_whitespace().count()
    }
}

/// Like [`write_placed`]. Each clause comes with whether it may be [brief](Clause::briefly).
pub fn write_sentences(clauses: &[(&Clause, bool)]) -> Vec<Sentence> {
    let place = |&(clause, is_brief)| PlacedClause::new(clause, is_brief);
    write_placed(&Vec::from_iter(clauses.iter().map(place)))
}

/// Merges neighbouring clauses into few words, and keeps their order.
pub fn write_placed(clauses: &[PlacedClause<'_>]) -> Vec<Sentence> {
    // Which order of merging gives the shorter text depends on the clauses, so try both.
    let subjects_first = merge_clauses(clauses, true);
    let predicates_first = merge_clauses(clauses, false);
    let word_count = |all: &Vec<Sentence>| all.iter().map(Sentence::word_count).sum::<usize>();
    std::cmp::min_by_key(subjects_first, predicates_first, word_count)
}

fn merge_clauses(clauses: &[PlacedClause<'_>], merges_subjects_first: bool) -> Vec<Sentence> {
    let mut drafts = Vec::new();
    let mut follows_gap = false;
    for &(mut placed) in clauses {
        // A clause cannot continue one that is left out.
        placed.is_brief &= !follows_gap;
        follows_gap = placed.is_left_out();
        if !placed.is_left_out() {
            drafts.push(Draft::new(placed));
        }
    }
    if merges_subjects_first {
        drafts.dedup_by(|next, draft| draft.take_subjects(next));
    }
    drafts.dedup_by(|next, draft| draft.take_predicate(next));
    drafts.dedup_by(|next, draft| draft.take_subjects(next));

    let mut sentences: Vec<Sentence> = drafts.iter().map(Draft::write).collect();
    sentences.dedup();
    sentences
}

/// A sentence that can still grow.
struct Draft<'a> {
    record: RecordId,
    subjects: Vec<&'a str>,
    predicates: Vec<Predicate<'a>>,
}

/// A verb with the clauses that share it.
struct Predicate<'a> {
    clauses: Vec<&'a Clause>,
    /// The place of the first clause.
    first: PlacedClause<'a>,
}

impl Predicate<'_> {
    fn rest(&self) -> String {
        if self.clauses.len() == 1 {
            return self.first.rest().into();
        }
        let mut objects = Vec::new();
        for equal in self.clauses.chunk_by(|a, b| a.rest == b.rest) {
            let object = &equal[0].rest;
            objects.push(match equal.len() {
                1 => object.clone(),
                2 => format!("{object} twice"),
                count => format!("{object} {}", count_in_words(count, "", "times")),
            });
        }
        short_list(&mut objects.into_iter())
    }

    /// Whether an "and" can follow without making the sentence ambiguous.
    fn is_simple(&self) -> bool {
        let rest = self.rest();
        !rest.contains([',', ':', ';']) && !rest.contains(" and ") && !rest.contains("because ")
    }
}

impl<'a> Draft<'a> {
    fn new(placed: PlacedClause<'a>) -> Draft<'a> {
        let clause = placed.clause;
        Draft {
            record: clause.record,
            subjects: clause.subjects.iter().map(String::as_str).collect(),
            predicates: vec![Predicate {
                clauses: vec![clause],
                first: placed,
            }],
        }
    }

    fn clauses(&self) -> impl Iterator<Item = &'a Clause> {
        self.predicates
            .iter()
            .flat_map(|predicate| predicate.clauses.iter().copied())
    }

    /// Adds the only clause of `next`, if it has the same subjects and the sentence has room.
    fn take_predicate(&mut self, next: &mut Draft<'a>) -> bool {
        if self.subjects.is_empty() || self.subjects != next.subjects {
            return false;
        }
        let placed = next.predicates[0].first;
        let is_same_episode = placed.is_brief;
        let verb_count = self.predicates.len();
        let last = &mut self.predicates[verb_count - 1];
        let earlier = last.clauses[0];
        let clause = placed.clause;
        if earlier.is_shared && clause.is_shared && earlier.verb == clause.verb {
            if placed.follows_chain {
                return false;
            }
            last.clauses.push(clause);
        } else if is_same_episode && verb_count < VERBS_MAX && last.is_simple() {
            self.predicates.append(&mut next.predicates);
        } else {
            return false;
        }
        self.record = next.record;
        true
    }

    /// Adds the subjects of `next`, if it says the same about others.
    fn take_subjects(&mut self, next: &Draft<'a>) -> bool {
        let words = |clause: &'a Clause| (clause.verb, &clause.rest);
        let is_alike = self
            .clauses()
            .chain(next.clauses())
            .all(|clause| clause.is_shared)
            && self.clauses().map(words).eq(next.clauses().map(words))
            && next
                .subjects
                .iter()
                .all(|subject| !self.subjects.contains(subject));
        if is_alike {
            self.subjects.extend(&next.subjects);
            // P2 comes before P10.
            sort_by_key(&mut self.subjects, |name| (name.len(), *name));
            self.record = next.record;
        }
        is_alike
    }

    fn write(&self) -> Sentence {
        let write_predicate = |predicate: &Predicate<'_>| {
            let verb = conjugate(predicate.clauses[0].verb, self.subjects.len());
            let rest = predicate.rest();
            let needs_space = !rest.is_empty() && !rest.starts_with([',', ':']);
            [verb, rest].join(if needs_space { " " } else { "" })
        };
        let text = if self.subjects.is_empty() {
            self.predicates[0].rest()
        } else {
            let subjects = short_list(&mut self.subjects.iter().map(|name| name.to_string()));
            let predicates = join_with_and(self.predicates.iter().map(write_predicate));
            format!("{subjects} {predicates}.")
        };
        Sentence {
            record: self.record,
            text,
        }
    }
}

/// Puts the last word into the present tense.
fn conjugate(words: &str, subject_count: usize) -> String {
    let (adverb, verb) = words.split_at(words.rfind(' ').map_or(0, |space| space + 1));
    let form = match (verb, subject_count) {
        ("be", 1) => "is".into(),
        ("be", _) => "are".into(),
        ("have", 1) => "has".into(),
        ("can" | "cannot" | "may" | "must", _) | (_, 2..) => verb.into(),
        _ if ["s", "sh", "ch", "x", "o"]
            .iter()
            .any(|end| verb.ends_with(end)) =>
        {
            format!("{verb}es")
        }
        _ => match verb.strip_suffix('y') {
            Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies"),
            _ => format!("{verb}s"),
        },
    };
    format!("{adverb}{form}")
}
