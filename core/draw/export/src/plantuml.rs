//! PlantUML sequence diagrams. A message is a slanted arrow from its send; a lost one ends in a
//! cross.
//!
//! PlantUML puts the next row below the end of a slanted arrow, so the slant only hints at how much
//! happens in the meantime. If the receiver acts before the message arrives, a note marks the
//! arrival.

use super::is_control_or_line_break;
use super::sequence::{FlightOutcome, SequenceDiagram, SequenceRow, participant_id};
use lightcone_engine::Run;
use lightcone_trace::RecordId;

/// An arrow's base slant, the increment per row between its ends, and the maximum.
const SLANT_PX: usize = 10;
const SLANT_ROW_PX: usize = 4;
const SLANT_PX_MAX: usize = 60;

/// PlantUML's default `PLANTUML_LIMIT_SIZE`.
const PNG_PX_MAX: usize = 4096;
/// The average height of a note or a slanted arrow, measured with PlantUML 1.2026.5.
const ROW_PX: usize = 48;

/// Slants arrows in versions that support it. A non-numeric version is assumed to be a recent
/// build.
const SLANT_FUNCTION: &str = "\
!function $falls($px)
!if (%version() > \"1.\" && %version() < \"1.2022.06\")
!return \"\"
!endif
!return \"(\" + $px + \")\"
!endfunction
";

/// Writes records as a sequence diagram.
pub fn write(run: &Run, ids: &[RecordId]) -> String {
    write_sequence(run, &SequenceDiagram::from_records(run, ids, &[]))
}

pub(super) fn write_sequence(run: &Run, sequence: &SequenceDiagram) -> String {
    let scenario = run.scenario();
    let mut out = String::from("@startuml\n");
    out += &format!(
        "' Lightcone, {}, seed {}\n",
        scenario.lab.spec().id,
        scenario.seed
    );
    out += "' Slanted arrows, ->(n), need PlantUML 1.2022.6; older versions draw them flat. A slant shows that a\n\
            ' message takes time, but not how long. The next event is drawn below the arrowhead, so arrows of\n\
            ' reordered messages do not cross. If the receiver did something else first, a note marks the arrival.\n\
            ' Lost messages end in a cross and cannot be slanted. ";
    out += &format!("{} are omitted.\n", sequence.omitted());
    let header_end = out.len();

    out += SLANT_FUNCTION;
    out += "hide footbox\n";
    if !scenario.title.is_empty() {
        out += &format!("title {}\n", escape(&scenario.title));
    }
    for (node, name) in &sequence.lanes {
        out += &format!(
            "participant \"{}\" as {}\n",
            escape(name).replace('"', "<U+0022>"),
            participant_id(*node)
        );
    }
    for row in &sequence.rows {
        out += &format_row(sequence, row);
    }

    // Estimate the height from the notes and arrows, which are the lines with a label.
    let labelled_lines = out.lines().filter(|line| line.contains(" : ")).count();
    if labelled_lines * ROW_PX > PNG_PX_MAX {
        let warning = format!(
            "' PlantUML may crop a PNG of this at {PNG_PX_MAX} pixels: use -tsvg, raise \
             PLANTUML_LIMIT_SIZE or export less.\n"
        );
        out.insert_str(header_end, &warning);
    }
    out + "@enduml\n"
}

/// The line for one row, or nothing if the row needs none.
fn format_row(sequence: &SequenceDiagram, row: &SequenceRow) -> String {
    match row {
        SequenceRow::Note(node, lines) => {
            let lines = escape_lines(lines);
            match node {
                Some(node) => format!("note over {} : {lines}\n", participant_id(*node)),
                None => format!("note across : {lines}\n"),
            }
        }
        SequenceRow::Step(text) => {
            let lines = escape_lines(&sequence.step_lines(text));
            format!("note across #E3EDFB : {lines}\n")
        }
        SequenceRow::Bar(ends, text) => {
            let ends = ends.map(participant_id).join(", ");
            format!("hnote over {ends} : {}\n", escape(text))
        }
        SequenceRow::Sent(flight) => format_arrow(sequence, *flight),
        SequenceRow::Ended(index) => {
            let flight = &sequence.flights[*index];
            if flight.send_row.is_none() {
                // The send is not in the diagram, so the arrow is drawn where it ends.
                format_arrow(sequence, *index)
            } else if flight.outcome == FlightOutcome::Received
                && sequence.receiver_acts_in_flight(flight)
            {
                let receiver = participant_id(flight.to);
                format!("note over {receiver} : {} arrives\n", escape(&flight.label))
            } else {
                String::new()
            }
        }
    }
}

fn format_arrow(sequence: &SequenceDiagram, flight: usize) -> String {
    let f = &sequence.flights[flight];
    let slant = (SLANT_PX + SLANT_ROW_PX * sequence.rows_between(f).len()).min(SLANT_PX_MAX);
    let (line, suffix) = match f.outcome {
        FlightOutcome::Received if f.send_row.is_some() => {
            (format!("->$falls({slant})"), String::new())
        }
        FlightOutcome::Received => ("->".into(), " (sent earlier)".into()),
        FlightOutcome::Lost(reason) => ("->x".into(), format!(" (lost: {reason})")),
        FlightOutcome::InTransit => (format!("-->>$falls({slant})"), " (in transit)".into()),
    };
    format!(
        "{} {line} {} : {}{suffix}\n",
        participant_id(f.from),
        participant_id(f.to),
        escape(&f.label)
    )
}

fn escape_lines(lines: &[String]) -> String {
    Vec::from_iter(lines.iter().map(|line| escape(line))).join("\\n")
}

/// Replaces PlantUML's special characters with codes such as `<U+005C>`.
pub fn escape(text: &str) -> String {
    let chars: Vec<char> = text.chars().collect();
    let mut out = String::with_capacity(text.len());
    for (i, &c) in chars.iter().enumerate() {
        let first = out.trim().is_empty();
        let repeats_previous = i > 0 && chars[i - 1] == c;
        let doubled = repeats_previous || chars.get(i + 1) == Some(&c);
        let is_special = match c {
            '\\' | '~' | '<' | '>' | '&' | '%' | '[' | ']' | '|' | '$' | '!' | '^' | '@' => true,
            // Doubled, these are text styles or embedded diagrams; at the start, headings or lists.
            '*' | '/' | '-' | '_' | '\'' | '"' | '{' | '}' => first || doubled,
            '#' | '=' | '.' | ':' | ';' | '+' => first,
            _ => false,
        };
        if is_control_or_line_break(c) {
            out.push(' ');
        } else if is_special {
            out += &format!("<U+{:04X}>", u32::from(c));
        } else {
            out.push(c);
        }
    }
    // PlantUML treats a blank text as missing.
    if out.trim().is_empty() {
        "<U+00A0>".into()
    } else {
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::is_same_text;
    use proptest::prelude::*;

    #[test]
    fn special_characters_are_escaped() {
        assert_eq!(
            escape(r"a\n **b** c_d"),
            "a<U+005C>n <U+002A><U+002A>b<U+002A><U+002A> c_d"
        );
        assert_eq!(escape(r#"put {"k":1}"#), r#"put {"k":1}"#);
        assert_eq!(
            (escape("# x"), escape(" ")),
            ("<U+0023> x".into(), "<U+00A0>".into())
        );
    }

    /// Reads codes as PlantUML does.
    fn unescape(text: &str) -> String {
        let mut out = String::new();
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("<U+") {
            let (code, after) = after.split_once('>').expect("a code ends");
            out += before;
            out.push(
                u32::from_str_radix(code, 16)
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
            prop_assert!(!escaped.contains(['\n', '\r', '\\', '~', '%', '$']), "{}", escaped);
            for pair in ["**", "//", "--", "__", "\"\"", "{{", "[["] {
                prop_assert!(!escaped.contains(pair), "{}", escaped);
            }
            let read = unescape(&escaped);
            prop_assert!(is_same_text(&read, &text), "{:?} is read as {:?}", text, read);
        }
    }
}
