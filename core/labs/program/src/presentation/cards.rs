//! Cards: each process's band and a few of its variables.
//!
//! The values come from the call that also fills the Variables view, so a recorded run has them.

pub(crate) mod gallery;

use super::hints::band_hue;
use super::views::with_display_name;
use crate::description::Process;
use crate::protocol::setup::ProgramLab;
use crate::protocol::values::ask;
use crate::protocol::{Python, stored_process};
use gallery::Part;
use lightcone_protocol::{Context, DynamicRole, ProcessView, TracePrefix};
use lightcone_python_rpc::Call;
use lightcone_trace::cards::{
    Arrangement, Card, CardItem, CardRow, Cards, ItemStyle, ROWS_MAX, RowKind,
};
use lightcone_trace::hints::Hue;
use serde::Deserialize;

/// The room beside a card's name for its state, and beside its labels for their values.
const STATE_WIDTH_EM: usize = 7;
const VALUES_WIDTH_EM: usize = 9;
const WIDTH_EM_MAX: usize = 16;
/// A state of this length fits on any card.
const SHORT_STATE_CHARS_MAX: usize = 9;
/// A shortened state must not end with one of these.
const LINKING_WORDS: [&str; 11] = [
    "at", "by", "for", "from", "has", "in", "is", "of", "on", "to", "with",
];
/// The usual names of lists whose latest items matter most.
const LOG_NAMES: [&str; 8] = [
    "accepted",
    "delivered",
    "events",
    "executed",
    "hist",
    "history",
    "log",
    "received",
];

/// A variable as `runtime/_variables.py` describes it.
#[derive(Deserialize)]
struct Variable {
    name: String,
    text: String,
    /// The latest items of a list.
    items: Option<Vec<String>>,
    /// The length and the first items of a list, set or dict.
    start: Option<(usize, Vec<String>)>,
}

/// The variables of a role.
struct Choice<'a> {
    names: Vec<&'a str>,
    /// The id of the gallery's program that has chosen them.
    example: Option<&'static str>,
}

pub(super) fn cards(
    prefix: &TracePrefix<'_, Python>,
    processes: &[ProcessView<'_, Python>],
) -> Cards {
    let lab = &prefix.ctx.setup.lab;
    let mut cards = Vec::new();
    for group in lab.processes.chunk_by(|a, b| a.role == b.role) {
        let choice = choice(lab, &group[0]);
        let width_em = width_em(lab, &group[0].role, &choice.names);
        let empty = Card::new(width_em, choice.names.len() as u8);
        for process in &processes[cards.len()..][..group.len()] {
            let mut card = with_band(empty.clone(), prefix, process);
            if choice.example.is_some() {
                gallery::mark_primary(
                    &mut card,
                    &lab.source.text,
                    &lab.processes[cards.len()].name,
                );
            }
            cards.push(with_variables(card, prefix.ctx, process, &choice));
        }
    }
    Cards::new(arrangement(lab.processes), cards)
}

fn arrangement(processes: &[Process]) -> Arrangement {
    let is_client = |process: &Process| {
        let names = [&process.role, &process.name];
        names
            .iter()
            .any(|name| name.to_ascii_lowercase().contains("client"))
    };
    let clients = (0..)
        .zip(processes)
        .filter(|(_, process)| is_client(process));
    let left = Vec::from_iter(clients.map(|(node, _)| node));
    if left.is_empty() || left.len() == processes.len() {
        return Arrangement::Ring;
    }
    Arrangement::Sides {
        left,
        right: Vec::new(),
    }
}

fn choice<'a>(lab: &ProgramLab, process: &'a Process) -> Choice<'a> {
    if !process.card.is_chosen
        && let Some((example, names)) = gallery::variables(&lab.source.text, &process.role)
    {
        return Choice {
            names: names.to_vec(),
            example: Some(example),
        };
    }
    let names = process.card.names.iter().take(ROWS_MAX.into());
    Choice {
        names: names.map(String::as_str).collect(),
        example: None,
    }
}

fn width_em(lab: &ProgramLab, role: &str, labels: &[&str]) -> u8 {
    let text_em = |text: &str| text.chars().count().div_ceil(2);
    let peers = lab.processes.iter().filter(|process| process.role == role);
    let headers = peers.map(|process| text_em(&process.name) + STATE_WIDTH_EM);
    let rows = labels.iter().map(|label| text_em(label) + VALUES_WIDTH_EM);
    headers.chain(rows).fold(0, usize::max).min(WIDTH_EM_MAX) as u8
}

fn with_band(
    mut card: Card,
    prefix: &TracePrefix<'_, Python>,
    process: &ProcessView<'_, Python>,
) -> Card {
    let Some(state) = process.state else {
        return card;
    };
    card.is_leader = state.role == Some(DynamicRole::Leader);
    match state.band {
        Some(band) => card.with_state(band_hue(prefix, band), &state_wordings(band.word)),
        None => card,
    }
}

/// A long state, its first clause, and its words before the first value: "promised 4, has (1, x)",
/// "promised 4" and "promised".
fn state_wordings(state: &str) -> Vec<&str> {
    let mut wordings = vec![state];
    if state.chars().count() <= SHORT_STATE_CHARS_MAX {
        return wordings;
    }

    // A comma within a list of values ends no clause.
    if let Some((clause, rest)) = state.split_once([',', ':'])
        && !clause.contains(['(', '[', '{'])
        && (state[clause.len()..].starts_with(':') || has_words_and_value(rest.trim_start()))
    {
        wordings.push(clause);
    }

    let mut words = Vec::from_iter(state.split(' ').take_while(|word| is_word(word)));
    words.pop_if(|word| LINKING_WORDS.contains(word));
    wordings.push(&state[..words.join(" ").len()]);
    wordings.retain(|wording| !wording.is_empty());
    wordings.dedup();
    // The rows show such values without Python's brackets.
    let has_brackets = |wording: &&str| wording.contains(['[', '{']);
    if !wordings.iter().all(has_brackets) {
        wordings.retain(|wording| !has_brackets(wording));
    }
    wordings
}

fn is_word(text: &str) -> bool {
    text.chars().all(|c| c.is_alphabetic() || c == '-')
}

fn has_words_and_value(text: &str) -> bool {
    text.split_once(' ')
        .is_some_and(|(first, _)| is_word(first))
}

fn with_variables(
    mut card: Card,
    ctx: &Context<Python>,
    process: &ProcessView<'_, Python>,
    choice: &Choice<'_>,
) -> Card {
    if choice.names.is_empty() {
        return card;
    }
    let stored = stored_process(process);
    let call = Call::Variables(stored.reference());
    // The Variables view says why values cannot be shown.
    let Ok(variables) = ask::<Vec<Variable>>(&ctx.setup, &call, stored.memory) else {
        return card;
    };

    for &label in &choice.names {
        let (name, part) = if choice.example.is_some() {
            gallery::source_of(label)
        } else {
            (label, Part::All)
        };
        let is_named = |variable: &&Variable| is_variable_named(&variable.name, name);
        let mut row = match variables.iter().find(is_named) {
            Some(variable) => row(ctx, choice, label, variable, part),
            None => CardRow::values(label, Vec::new()),
        };
        row.label = label.replace('_', " ");
        card.rows.push(row);
    }
    card.summary = summary(&card.rows[0]);
    card
}

/// Whether a variable, such as `log` or `disk['log']`, has this name or this key on disk.
pub fn is_variable_named(variable: &str, name: &str) -> bool {
    let key = variable
        .strip_prefix("disk[")
        .and_then(|rest| rest.strip_suffix(']'));
    variable == name || key.is_some_and(|key| key.trim_matches('\'') == name)
}

/// A text needs no quotes on a card, unless it could be taken for another value.
fn unquoted(value: &str) -> &str {
    let text = value
        .strip_prefix('\'')
        .and_then(|rest| rest.strip_suffix('\''));
    text.filter(|text| text.starts_with(char::is_alphabetic) && !text.contains('\''))
        .filter(|text| !["None", "True", "False"].contains(text))
        .unwrap_or(value)
}

/// A value without Python's quotes and brackets. Parentheses stay, as in mathematics.
pub(crate) fn plain(value: &str) -> String {
    if !value.contains(['[', '{', '(', ':']) {
        return unquoted(value).into();
    }
    let mut text = value.to_string();
    for empty in ["[]", "{}", "set()", "None", "''"] {
        text = text.replace(empty, "–");
    }
    text.replace(['[', ']', '{', '}', '\''], "")
}

fn row(
    ctx: &Context<Python>,
    choice: &Choice<'_>,
    name: &str,
    variable: &Variable,
    part: Part,
) -> CardRow {
    let shown = |text: &str| with_display_name(ctx, plain(text));
    let item = |text: &String| {
        let text = match choice.example {
            Some(example) => gallery::item_text(example, name, text),
            None => text.clone(),
        };
        // Without brackets, the parts of a tuple would read as items of the list.
        let mut text = shown(&text);
        if text.contains(", ") && !text.contains(": ") {
            text = format!("({text})");
        }
        CardItem::new(&text, ItemStyle::Soft, Hue::Black)
    };
    let is_placeholder = |example| gallery::is_unset(example, name, &variable.text);
    let is_unset = variable.text == "None" || choice.example.is_some_and(is_placeholder);
    match (&variable.start, &variable.items) {
        (Some((count, _)), Some(latest)) if LOG_NAMES.contains(&name) => {
            CardRow::log(name, *count, latest.iter().rev().map(item))
        }
        (Some((count, first)), latest) => match part {
            Part::All => CardRow::list(name, *count, first.iter().map(item)),
            Part::First => CardRow::values(name, Vec::from_iter(first.first().map(item))),
            Part::AfterFirst => CardRow::list(
                name,
                count.saturating_sub(1),
                first.iter().skip(1).map(item),
            ),
            Part::Last => {
                let last = latest.as_ref().and_then(|latest| latest.last());
                CardRow::values(name, Vec::from_iter(last.map(item)))
            }
        },
        (None, _) if is_unset => CardRow::values(name, Vec::new()),
        (None, _) => CardRow::values(name, vec![CardItem::text(&shown(&variable.text))]),
    }
}

/// A row in a few words. A value without its name would mean nothing.
fn summary(row: &CardRow) -> Vec<String> {
    let label = &row.label;
    let texts = Vec::from_iter(row.items.iter().map(|item| item.text.as_str()));
    let mut wordings = Vec::new();
    if row.count > 0 && row.count == texts.len() {
        wordings.push(format!("{label} {}", texts.join("; ")));
    }
    if row.kind != RowKind::Values {
        wordings.push(format!("{} in {label}", row.count));
    }
    wordings
}
