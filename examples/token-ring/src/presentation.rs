//! How a run is shown and explained.

use crate::checks;
use crate::protocol::{Note, State, Token, TokenRing};
use lightcone_core::base::json::JsonObject;
use lightcone_core::protocol::{BandFn, Context, Presentation, ProcessView, RuleCheck};
use lightcone_core::trace::frame::{Band, Cell, Field, Highlight, Panel};
use lightcone_core::trace::{NodeId, RecordKind};

impl Presentation for TokenRing {
    fn describe_message(_: &Context<Self>, token: &Token, data: &mut JsonObject) -> String {
        data.int("hop", token.hop);
        "token".into()
    }

    fn describe_note(
        _: &Context<Self>,
        _: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        match note {
            Note::Enters(request) => {
                data.int("request", *request);
                Some("enters".into())
            }
            Note::Leaves => Some("leaves".into()),
            Note::Alarm => Some("alarm: still no token".into()),
            _ => None,
        }
    }

    fn rule_for_event(
        ctx: &Context<Self>,
        _: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        let name = ctx.name(node);
        let text = match note {
            Note::Asks => format!("{name} stores the request on disk and waits for the token."),
            Note::Takes if ctx.setup.token_in_memory => {
                format!(
                    "Broken on purpose: {name} keeps the token only in memory, so a crash loses \
                     it."
                )
            }
            Note::Takes => {
                format!(
                    "{name} stores the token on disk. No other process can enter while it is \
                     there."
                )
            }
            Note::Enters(_) => format!("{name} has the token, and this is its oldest request."),
            Note::Leaves => format!(
                "{name}'s turn ends. It gets one turn per round, so it passes the token on."
            ),
            Note::Passes => format!(
                "{name} deletes the token from disk as it sends it, so there is only ever one."
            ),
            Note::Alarm => format!(
                "{name} has waited too long. In the paper, it would now regenerate the token."
            ),
        };
        Some((text, "Le Lann 1977"))
    }

    fn fields(_: &Context<Self>, _: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        let field = |name: &str, value: String| Field {
            name: name.into(),
            value,
        };
        vec![
            field("is", status_and_tone(process).0.into()),
            field("waiting", process.durable.waiting.len().to_string()),
        ]
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, process| {
        let (word, tone) = status_and_tone(process);
        tone.map(|tone| Band {
            word,
            tone,
            ..Band::default()
        })
    });

    fn panels(ctx: &Context<Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        let row = |(name, process): (&String, _)| (name.clone(), ring_cells(process));
        vec![Panel::Table {
            title: "The ring".into(),
            says: "Who has the token and who is waiting. No process is marked while it is in \
                   transit."
                .into(),
            columns: ["is", "pending requests", "turns so far"]
                .map(String::from)
                .to_vec(),
            rows: ctx.names.iter().zip(processes).map(row).collect(),
        }]
    }

    fn checks(ctx: &Context<Self>) -> Vec<RuleCheck<Self>> {
        checks::all(ctx)
    }

    fn metrics(
        _: &Context<Self>,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        let turns = processes.iter().map(|s| u64::from(s.durable.entered)).sum();
        vec![
            ("turns", turns),
            (
                "waiting",
                processes
                    .iter()
                    .map(|s| s.durable.waiting.len() as u64)
                    .sum(),
            ),
        ]
    }
}

/// A process's row in the table of the ring.
fn ring_cells(process: &ProcessView<'_, TokenRing>) -> Vec<Cell> {
    let (status, _) = status_and_tone(process);
    let waiting = &process.durable.waiting;
    let status_highlight = if held_token(process).is_some() {
        Highlight::Own
    } else {
        Highlight::Plain
    };
    let waiting_highlight = if waiting.is_empty() {
        Highlight::Plain
    } else {
        Highlight::Held
    };
    vec![
        Cell::marked(status, status_highlight),
        Cell::marked(waiting.len().to_string(), waiting_highlight),
        Cell::plain(process.durable.entered.to_string()),
    ]
}

/// The process's token, if it has one: on disk, or in the broken variant in memory.
fn held_token(process: &ProcessView<'_, TokenRing>) -> Option<u32> {
    process
        .durable
        .token
        .or(process.state.and_then(|s| s.token))
}

/// What a process is doing in a few words, and the colour of its band.
fn status_and_tone(process: &ProcessView<'_, TokenRing>) -> (&'static str, Option<u8>) {
    match (held_token(process), process.state) {
        (
            Some(_),
            Some(State {
                inside: Some(_), ..
            }),
        ) => ("inside", Some(2)),
        (Some(_), None) => ("down, with the token", Some(0)),
        (Some(_), Some(_)) => ("has the token", Some(0)),
        (None, _) if !process.durable.waiting.is_empty() => ("waits", Some(3)),
        (None, state) => (if state.is_some() { "outside" } else { "down" }, None),
    }
}
