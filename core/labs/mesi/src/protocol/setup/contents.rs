//! Initial cache contents: `{"C1": {"x": {"state": "M", "value": 7}}, "C2": {"y": "S"}}`.
//!
//! A list also sets the LRU order, most recent last:
//! `{"C1": [{"key": "x", "state": "M", "value": 7}]}`.
//!
//! A line without a value takes it from its owner or from memory. Unreachable configurations are
//! rejected: a second copy of a line in M or E, two owners, two forwarders, or a clean line that
//! differs from memory.

use super::{InitialLine, Setup};
use crate::protocol::{Line, LineContent};
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_coherence::LineState;
use std::rc::Rc;

/// Parses and validates the initial contents of each cache.
pub(super) fn parse_contents(
    setup: &Setup,
    payload: &Payload,
) -> Result<Vec<Vec<InitialLine>>, InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let mut object = doc.object()?;
    let mut caches: Vec<Vec<LineSpec>> = vec![Vec::new(); setup.caches];
    for (i, cache) in caches.iter_mut().enumerate() {
        let Some(doc) = object.take(&cache_name(i)) else {
            continue;
        };
        parse_cache_lines(setup, &doc, cache)?;
    }
    object.finish()?;
    let lines: Vec<LineSpec> = caches.iter().flatten().cloned().collect();
    for line in &lines {
        check_single_writer(&caches, line)?;
    }
    let resolve_cache = |(i, cache): (usize, &Vec<LineSpec>)| {
        cache
            .iter()
            .map(|spec| resolve_content(setup, &caches, i, spec))
            .collect::<Result<Vec<InitialLine>, InputError>>()
    };
    caches.iter().enumerate().map(resolve_cache).collect()
}

fn cache_name(cache: usize) -> String {
    format!("C{}", cache + 1)
}

/// A line as specified in the scenario.
#[derive(Clone)]
struct LineSpec {
    line: Line,
    state: LineState,
    /// The values that were given, by key.
    words: Vec<(Rc<str>, Payload)>,
    path: String,
}

/// Parses one cache's lines: an unordered object, or a list with the most recently used line last.
fn parse_cache_lines(
    setup: &Setup,
    doc: &JsonValue<'_>,
    cache: &mut Vec<LineSpec>,
) -> Result<(), InputError> {
    if !doc.is_object() {
        for doc in doc.list()? {
            let mut fields = doc.object()?;
            let key = fields.need("key")?.string()?;
            let state = fields.need("state")?.string()?;
            let value = fields.take("value");
            fields.finish()?;
            add_entry(setup, &doc, &key, &state, value, cache)?;
        }
        return Ok(());
    }
    let mut object = doc.object()?;
    let mut keys = object.keys();
    keys.sort_by(|a, b| (a.len(), a).cmp(&(b.len(), b)));
    for key in keys {
        let doc = object.need(&key)?;
        if doc.is_string() {
            add_entry(setup, &doc, &key, &doc.string()?, None, cache)?;
            continue;
        }
        let mut fields = doc.object()?;
        let state = fields.need("state")?.string()?;
        let value = fields.take("value");
        fields.finish()?;
        add_entry(setup, &doc, &key, &state, value, cache)?;
    }
    Ok(())
}

/// Adds one entry, as a new line or as another word of an existing one.
fn add_entry(
    setup: &Setup,
    doc: &JsonValue<'_>,
    key: &str,
    state: &str,
    value: Option<JsonValue<'_>>,
    cache: &mut Vec<LineSpec>,
) -> Result<(), InputError> {
    let protocol = setup.protocol();
    let Some(state) =
        LineState::from_letter(state).filter(|state| protocol.states().contains(state))
    else {
        let states: Vec<&str> = protocol
            .states()
            .iter()
            .map(|state| state.letter())
            .collect();
        return doc.error(format!(
            "{} has the states {}, not {state:?}",
            protocol.name(),
            states.join(", ")
        ));
    };

    let (line, key) = setup
        .locate_key(key)
        .or_else(|message| doc.error(message))?;
    let value = value.map(|value| value.payload()).transpose()?;
    if !state.is_valid() {
        return if value.is_some() {
            doc.error("an invalid line cannot have a value")
        } else {
            Ok(())
        };
    }

    let word = value.map(|value| (key, value));
    match cache.iter_mut().find(|spec| spec.line == line) {
        Some(spec) if spec.state != state => {
            let old_state = spec.state.letter();
            let new_state = state.letter();
            return doc.error(format!(
                "line {} cannot be in both {old_state} and {new_state}",
                line.name
            ));
        }
        Some(spec) => spec.words.extend(word),
        None => {
            let same_set = cache.iter().filter(|spec| spec.line.set == line.set);
            if same_set.count() == setup.ways {
                let lines = if setup.ways == 1 {
                    "1 line".into()
                } else {
                    format!("{} lines", setup.ways)
                };
                return doc.error(format!(
                    "this line does not fit: its set has room for {lines}"
                ));
            }
            let words = word.into_iter().collect();
            cache.push(LineSpec {
                line,
                state,
                words,
                path: doc.path().into(),
            });
        }
    }
    Ok(())
}

/// The caches that hold a line, with their indices.
fn holders<'a>(
    caches: &'a [Vec<LineSpec>],
    line: &Line,
) -> impl Iterator<Item = (usize, &'a LineSpec)> {
    let all = caches
        .iter()
        .enumerate()
        .flat_map(|(i, cache)| cache.iter().map(move |spec| (i, spec)));
    all.filter(move |(_, spec)| spec.line == *line)
}

fn check_single_writer(caches: &[Vec<LineSpec>], spec: &LineSpec) -> Result<(), InputError> {
    let all: Vec<(usize, &LineSpec)> = holders(caches, &spec.line).collect();
    let is_exclusive = |state: LineState| state.is_exclusive();
    let is_unique_role = |state: LineState| matches!(state, LineState::O | LineState::F);
    let Some((first_cache, first)) = all
        .iter()
        .find(|(_, g)| is_exclusive(g.state))
        .or(all.iter().find(|(_, g)| is_unique_role(g.state)))
    else {
        return Ok(());
    };
    let conflicts = |g: &LineSpec| is_exclusive(first.state) || g.state == first.state;
    let Some((second_cache, second)) = all.iter().find(|(i, g)| i != first_cache && conflicts(g))
    else {
        return Ok(());
    };
    let rule = if is_exclusive(first.state) {
        "no other cache may have a copy"
    } else {
        "no other cache may have it in that state"
    };
    let message = format!(
        "{} has {} in {}, so {rule}, but {} has it in {}",
        cache_name(*first_cache),
        spec.line.name,
        first.state.letter(),
        cache_name(*second_cache),
        second.state.letter()
    );
    Err(InputError::new(second.path.clone(), message))
}

/// Fills in a line's content and checks that a clean line matches its owner or memory.
fn resolve_content(
    setup: &Setup,
    caches: &[Vec<LineSpec>],
    cache: usize,
    spec: &LineSpec,
) -> Result<InitialLine, InputError> {
    let memory = setup
        .memory
        .iter()
        .find(|(line, _)| *line == spec.line.name)
        .map(|(_, content)| content.clone());
    let apply_words = |content: LineContent, spec: &LineSpec| {
        spec.words.iter().fold(content, |content, (key, value)| {
            content.with_value(key, value)
        })
    };
    let memory = memory.unwrap_or_default();
    let owner = holders(caches, &spec.line).find(|(_, g)| g.state == LineState::O);
    let (expected, source_name) = match owner {
        Some((owner, owner_spec)) if owner_spec.state != spec.state => (
            apply_words(memory.clone(), owner_spec),
            format!("its owner {}", cache_name(owner)),
        ),
        _ => (memory, "memory".into()),
    };
    let content = apply_words(expected.clone(), spec);
    if !spec.state.is_dirty() && content != expected {
        let by_address = setup.by_address();
        let message = format!(
            "{} has {} in {} with the value {}, but {source_name} has {}",
            cache_name(cache),
            spec.line.name,
            spec.state.letter(),
            content.to_json(by_address),
            expected.to_json(by_address)
        );
        return Err(InputError::new(spec.path.clone(), message));
    }
    Ok(InitialLine {
        line: spec.line.clone(),
        state: spec.state,
        content,
    })
}
