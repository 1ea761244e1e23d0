//! Searches records by label, band, kind, process or message.
//!
//! Labels are formatted on demand, which is slow, so a long run is searched in slices.

use crate::index::DiagramIndex;
use lightcone_engine::Run;
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind};

/// One condition of a query.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Term {
    /// A lowercase substring of the label, or of a band that the record starts.
    Word(String),
    /// Any of these record kinds or message kinds.
    Kind(Vec<RecordKind>, Vec<&'static str>),
    /// A record at one of these processes, or the loss of a message to or from one.
    Node(Vec<NodeId>),
    Message(MessageId),
}

/// Conditions that a record must all meet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    terms: Vec<Term>,
}

impl Query {
    /// Parses words, quoted phrases, `kind:…`, `node:…` and `message:…`.
    ///
    /// # Errors
    /// If a kind or process is unknown, or a message id is not a number.
    pub fn parse(text: &str, run: &Run, index: &DiagramIndex) -> Result<Query, String> {
        let mut terms = Vec::new();
        for word in tokenize(text) {
            let term = match word.split_once(':') {
                Some(("kind", value)) => parse_kind_term(value, index)?,
                Some(("node", value)) => parse_node_term(value, run)?,
                Some(("message", value)) => match value.parse() {
                    Ok(id) => Term::Message(id),
                    Err(_) => return Err(format!("message: expected a number, found “{value}”.")),
                },
                _ => Term::Word(word.to_lowercase()),
            };
            terms.push(term);
        }
        Ok(Query { terms })
    }

    pub fn is_empty(&self) -> bool {
        self.terms.is_empty()
    }

    /// Whether a record matches all terms. Bands count only if `index` is given.
    pub(crate) fn matches_with_bands(
        &self,
        run: &Run,
        index: Option<&DiagramIndex>,
        id: RecordId,
    ) -> bool {
        let record = run.trace().record(id);
        let (plain, words): (Vec<&Term>, Vec<&Term>) =
            self.terms.iter().partition(|t| !matches!(t, Term::Word(_)));
        // Check the cheap terms first, to avoid formatting labels.
        if !plain
            .into_iter()
            .all(|term| matches_without_label(run, record, term))
        {
            return false;
        }
        if words.is_empty() {
            return true;
        }
        let wordings = index
            .into_iter()
            .flat_map(|index| started_band_wordings(run, index, id));
        let label = wordings.fold(run.screen_label(id), |text, wording| text + "\n" + wording);
        let label = (label + "\n" + run.event_name(id).unwrap_or_default()).to_lowercase();
        words
            .into_iter()
            .all(|term| matches!(term, Term::Word(word) if label.contains(word.as_str())))
    }
}

/// All wordings of the bands that start at a record, in any lane.
fn started_band_wordings<'a>(
    run: &Run,
    index: &'a DiagramIndex,
    id: RecordId,
) -> impl Iterator<Item = &'a String> + use<'a> {
    let lanes = 0..run.names().len() + index.hints.run.groups.len();
    let starts = lanes
        .flat_map(move |lane| index.hints.bands(lane, &(id..id + 1)))
        .filter(move |start| start.record == id);
    starts
        .filter_map(|start| start.band.as_deref())
        .flat_map(|band| &band.wordings)
}

/// Splits at whitespace, except inside quotes.
fn tokenize(text: &str) -> Vec<String> {
    let mut all = Vec::new();
    let mut word = String::new();
    let mut quoted = false;
    for c in text.chars() {
        match c {
            '"' => quoted = !quoted,
            c if c.is_whitespace() && !quoted => all.push(std::mem::take(&mut word)),
            c => word.push(c),
        }
    }
    all.push(word);
    all.retain(|word| !word.is_empty());
    all
}

/// The exact matches or, failing that, the prefix matches, so that a half-typed name works.
fn match_by_name<T: Copy>(all: &[(T, &str)], value: &str) -> Vec<T> {
    let value = value.to_lowercase();
    let matching = |fits: &dyn Fn(String) -> bool| {
        let found = all.iter().filter(|(_, name)| fits(name.to_lowercase()));
        Vec::from_iter(found.map(|(item, _)| *item))
    };
    let exact = matching(&|name| name == value);
    if exact.is_empty() {
        matching(&|name| name.starts_with(&value))
    } else {
        exact
    }
}

fn parse_kind_term(value: &str, index: &DiagramIndex) -> Result<Term, String> {
    let kinds = RecordKind::ALL.map(|kind| (kind, kind.name()));
    let message_kinds = Vec::from_iter(index.kinds().iter().map(|&kind| (kind, kind)));
    let found = match_by_name(&kinds, value);
    let of_messages = match_by_name(&message_kinds, value);
    if !found.is_empty() || !of_messages.is_empty() {
        return Ok(Term::Kind(found, of_messages));
    }
    let names = [&RecordKind::ALL.map(RecordKind::name), index.kinds()].concat();
    Err(format!(
        "kind: “{value}” is not one of {}.",
        names.join(", ")
    ))
}

fn parse_node_term(value: &str, run: &Run) -> Result<Term, String> {
    let names = Vec::from_iter((0..).zip(run.display_names().iter().map(String::as_str)));
    let found = match_by_name(&names, value);
    if found.is_empty() {
        return Err(format!(
            "node: “{value}” is not one of {}.",
            run.display_names().join(", ")
        ));
    }
    Ok(Term::Node(found))
}

/// Checks a term that needs no label. Words always pass.
fn matches_without_label(run: &Run, record: &Record, term: &Term) -> bool {
    let has_message = record.message_id().is_some()
        && matches!(
            record.kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Drop
        );
    match term {
        Term::Word(_) => true,
        Term::Kind(kinds, message_kinds) => {
            kinds.contains(&record.kind)
                || (has_message && message_kinds.contains(&run.message_kind(record.message)))
        }
        Term::Node(nodes) => {
            let lost = has_message && record.kind == RecordKind::Drop;
            let lost = lost.then(|| run.trace().message(record.message));
            nodes.contains(&record.node)
                || lost.is_some_and(|m| nodes.contains(&m.from) || nodes.contains(&m.to))
        }
        Term::Message(id) => match record.kind {
            RecordKind::Send => has_message && record.sent_messages().contains(id),
            _ => record.message == *id,
        },
    }
}

/// An incremental search of a growing run.
#[derive(Clone, Debug, Default)]
pub struct Search {
    query: Query,
    hits: Vec<RecordId>,
    /// The first record not yet examined.
    next: RecordId,
    revision: u32,
}

impl Search {
    pub fn new(query: Query) -> Search {
        Search {
            query,
            ..Search::default()
        }
    }

    /// Examines up to `count` more records. Returns true once all have been examined.
    pub fn advance(&mut self, run: &Run, index: &DiagramIndex, count: u32) -> bool {
        let trace = run.trace();
        if self.revision != trace.revision() || self.next > trace.len() {
            *self = Search {
                query: std::mem::take(&mut self.query),
                revision: trace.revision(),
                ..Search::default()
            };
        }
        let end = self.next.saturating_add(count).min(trace.len());
        for id in self.next..end {
            if self.query.matches_with_bands(run, Some(index), id) {
                self.hits.push(id);
            }
        }
        self.next = end;
        end == trace.len()
    }

    /// The hits so far, in order.
    pub fn hits(&self) -> &[RecordId] {
        &self.hits
    }

    /// The hits in `first..end`.
    pub fn hits_between(&self, first: RecordId, end: RecordId) -> &[RecordId] {
        let from = self.hits.partition_point(|&id| id < first);
        &self.hits[from..self.hits.partition_point(|&id| id < end).max(from)]
    }

    /// Number of records examined.
    pub fn examined_count(&self) -> u32 {
        self.next
    }

    /// The next or previous hit, wrapping around.
    pub fn next(&self, from: Option<RecordId>, forward: bool) -> Option<RecordId> {
        let after = from.map_or(0, |from| self.hits.partition_point(|&id| id <= from));
        let before = from.map_or(0, |from| self.hits.partition_point(|&id| id < from));
        if forward {
            self.hits.get(after).or(self.hits.first()).copied()
        } else {
            self.hits[..before].last().or(self.hits.last()).copied()
        }
    }
}
