//! Mermaid sequence diagrams. Mermaid has only horizontal arrows, so each is drawn where its
//! message ends.
//!
//! Labels give the times, and a lost message ends in a cross. If the sender acted in the meantime,
//! a note marks the send, which preserves the order of each process's events.

use super::is_control_or_line_break;
use super::sequence::{FlightOutcome, SequenceDiagram, SequenceRow, participant_id};
use lightcone_engine::Run;
use lightcone_trace::{NodeId, RecordId};

/// Mermaid's default `maxTextSize`.
const TEXT_MAX: usize = 50_000;

/// Writes records as a sequence diagram.
pub fn write(run: &Run, ids: &[RecordId]) -> String {
    write_sequence(run, &SequenceDiagram::from_records(run, ids, &[]))
}

pub(super) fn write_sequence(run: &Run, sequence: &SequenceDiagram) -> String {
    let scenario = run.scenario();
    let mut body = String::from("sequenceDiagram\n");
    for (node, name) in &sequence.lanes {
        body += &format!(
            "    participant {} as {}\n",
            participant_id(*node),
            escape_name(name)
        );
    }
    for row in &sequence.rows {
        match row {
            SequenceRow::Note(node, lines) => {
                body += &format!(
                    "    Note over {}: {}\n",
                    note_participants(sequence, *node),
                    escape_lines(lines)
                );
            }
            SequenceRow::Step(text) => {
                let lines = &sequence.step_lines(text);
                body += &format!(
                    "    Note over {}: {}\n",
                    note_participants(sequence, None),
                    escape_lines(lines)
                );
            }
            SequenceRow::Bar(ends, text) => {
                body += &format!(
                    "    Note over {}: {}\n",
                    ends.map(participant_id).join(","),
                    escape(text)
                );
            }
            SequenceRow::Sent(flight) => {
                let f = &sequence.flights[*flight];
                if f.outcome == FlightOutcome::InTransit {
                    body += &format!(
                        "    {}--){}: {} ({}, in transit)\n",
                        participant_id(f.from),
                        participant_id(f.to),
                        escape(&f.label),
                        f.format_times()
                    );
                } else if sequence.sender_acts_in_flight(f) {
                    let note = format!(
                        "    Note over {}: sends {}\n",
                        participant_id(f.from),
                        escape(&f.label)
                    );
                    // A multicast would repeat this note for each receiver. A summary has it once.
                    if !(sequence.is_summary && body.ends_with(&note)) {
                        body += &note;
                    }
                }
            }
            SequenceRow::Ended(flight) => {
                let f = &sequence.flights[*flight];
                let (arrow, lost) = match f.outcome {
                    FlightOutcome::Lost(reason) => ("-x", format!(", lost: {reason}")),
                    _ => ("->>", String::new()),
                };
                let earlier = if f.send_row.is_some() {
                    ""
                } else {
                    ", sent earlier"
                };
                let from = participant_id(f.from);
                let to = participant_id(f.to);
                let label = escape(&f.label);
                body += &format!(
                    "    {from}{arrow}{to}: {label} ({}{lost}{earlier})\n",
                    f.format_times()
                );
            }
        }
    }
    let mut header = format!(
        "%% Lightcone, {}, seed {}\n",
        scenario.lab.spec().id,
        scenario.seed
    );
    header += "%% Mermaid cannot slant arrows, so each is drawn where its message ends, with its start and end times.\n\
             %% If the sender did something else in between, a note marks the send. Arrows of reordered messages\n\
             %% do not cross, distances do not represent time, and ";
    header += &format!("{} are omitted.\n", sequence.omitted().to_lowercase());
    if body.len() > TEXT_MAX {
        header += &format!(
            "%% This exceeds Mermaid's default limit of {TEXT_MAX} characters: raise maxTextSize \
             or export less.\n"
        );
    }
    header + &body
}

/// The participants that a note spans: all of them for a network event.
fn note_participants(sequence: &SequenceDiagram, node: Option<NodeId>) -> String {
    match (node, sequence.lanes.first(), sequence.lanes.last()) {
        (Some(node), _, _) => participant_id(node),
        (None, Some(first), Some(last)) if first != last => {
            format!("{},{}", participant_id(first.0), participant_id(last.0))
        }
        (None, first, _) => participant_id(first.map_or(0, |lane| lane.0)),
    }
}

fn escape_lines(lines: &[String]) -> String {
    Vec::from_iter(lines.iter().map(|line| escape(line))).join("<br/>")
}

/// Replaces Mermaid's special characters with codes such as `#59;`.
pub fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    // Mermaid reads a leading `wrap:` or `nowrap:` as a directive. If the text may start with one,
    // escape its colons too.
    let words = text.trim_start().to_lowercase();
    let may_be_directive = words.starts_with("wrap") || words.starts_with("nowrap");
    for c in text.chars() {
        match c {
            c if is_control_or_line_break(c) => out.push(' '),
            // Statement separators, codes and their internal placeholders, markup, directives,
            // formulas, escapes.
            '#' | ';' | '<' | '>' | '&' | '%' | '$' | '\\' | 'ﬂ' | '¶' => {
                push_entity_code(&mut out, c)
            }
            ':' if may_be_directive => push_entity_code(&mut out, c),
            c => out.push(c),
        }
    }
    // Mermaid treats a blank text as missing, so write a no-break space instead.
    if out.trim().is_empty() {
        "#160;".into()
    } else {
        out
    }
}

fn push_entity_code(out: &mut String, c: char) {
    *out += &format!("#{};", u32::from(c));
}

/// Escapes a process name, including the characters that start participant settings.
fn escape_name(text: &str) -> String {
    escape(text).replace('@', "#64;").replace(':', "#58;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::is_same_text;
    use proptest::prelude::*;

    #[test]
    fn special_characters_are_escaped() {
        assert_eq!(escape("a;b #1 <i> 50%"), "a#59;b #35;1 #60;i#62; 50#37;");
        assert_eq!(
            (escape("wrap: x"), escape("p1: x")),
            ("wrap#58; x".into(), "p1: x".into())
        );
        assert_eq!(
            (escape(""), escape_name("P1: @x")),
            ("#160;".into(), "P1#58; #64;x".into())
        );
    }

    /// Reads codes as Mermaid does.
    fn unescape(text: &str) -> String {
        let mut out = String::new();
        let mut rest = text;
        while let Some((before, after)) = rest.split_once('#') {
            let (code, after) = after.split_once(';').expect("a code ends");
            out += before;
            out.push(
                code.parse()
                    .ok()
                    .and_then(char::from_u32)
                    .expect("a code is a number"),
            );
            rest = after;
        }
        out + rest
    }

    proptest! {
        #[test]
        fn escaped_text_is_one_line_and_round_trips(text in any::<String>()) {
            let escaped = escape(&text);
            prop_assert!(!escaped.contains(['\n', '\r', '%', '<', '$', '\\']), "{}", escaped);
            let read = unescape(&escaped);
            prop_assert!(is_same_text(&read, &text), "{:?} is read as {:?}", text, read);
        }
    }
}
