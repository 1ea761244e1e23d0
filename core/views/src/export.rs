//! Exports a run, or part of one. Each format is a module with a pure function that returns text or bytes.
//!
//! Pictures ([`picture`]: TikZ, Typst, PDF; SVG is in [`diagram`](super::diagram)) are written from a finished scene,
//! so they look the same in every format. The rest is written from records, which [`chosen`] selects: JSON lines, CSV,
//! ShiViz logs, Mermaid and PlantUML sequence diagrams, and client histories.
//!
//! This module does no I/O or layout and depends on no particular lab.

pub mod csv;
pub mod history;
pub mod jsonl;
pub mod mermaid;
pub mod picture;
pub mod plantuml;
mod sequence;
pub mod shiviz;

use super::diagram::Index;
use lightcone_engine::Run;
use lightcone_trace::RecordId;

/// The input of an export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A laid-out picture: axis, labels, theme and size apply.
    Scene,
    /// Records: only the selection applies.
    Records,
}

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// Has the scenario embedded.
    Svg,
    Png,
    /// LaTeX with TikZ.
    Tex,
    Typst,
    Pdf,
    Mermaid,
    PlantUml,
    Shiviz,
    Csv,
    JsonLines,
}

impl Form {
    /// All of them, pictures first.
    pub const ALL: [Form; 10] = [
        Form::Svg,
        Form::Png,
        Form::Pdf,
        Form::Tex,
        Form::Typst,
        Form::Mermaid,
        Form::PlantUml,
        Form::Shiviz,
        Form::Csv,
        Form::JsonLines,
    ];

    /// The file extension, without the dot.
    pub const fn ending(self) -> &'static str {
        match self {
            Form::Svg => "svg",
            Form::Png => "png",
            Form::Tex => "tex",
            Form::Typst => "typ",
            Form::Pdf => "pdf",
            Form::Mermaid => "mmd",
            Form::PlantUml => "puml",
            Form::Shiviz => "shiviz",
            Form::Csv => "csv",
            Form::JsonLines => "jsonl",
        }
    }

    /// Looks up a file extension, ignoring case.
    pub fn of_ending(ending: &str) -> Option<Form> {
        Form::ALL.into_iter().find(|form| form.ending().eq_ignore_ascii_case(ending))
    }

    /// The media type of such a file.
    pub const fn mime(self) -> &'static str {
        match self {
            Form::Svg => "image/svg+xml",
            Form::Png => "image/png",
            Form::Tex => "application/x-tex",
            Form::Pdf => "application/pdf",
            Form::Csv => "text/csv",
            Form::JsonLines => "application/jsonl",
            Form::Typst | Form::Mermaid | Form::PlantUml | Form::Shiviz => "text/plain",
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Form::Svg => "SVG",
            Form::Png => "PNG",
            Form::Tex => "LaTeX (TikZ)",
            Form::Typst => "Typst",
            Form::Pdf => "PDF",
            Form::Mermaid => "Mermaid",
            Form::PlantUml => "PlantUML",
            Form::Shiviz => "ShiViz log",
            Form::Csv => "CSV",
            Form::JsonLines => "JSON lines",
        }
    }

    /// Whether the format is written from a scene or from records.
    pub const fn source(self) -> Source {
        match self {
            Form::Svg | Form::Png | Form::Tex | Form::Typst | Form::Pdf => Source::Scene,
            Form::Mermaid | Form::PlantUml | Form::Shiviz | Form::Csv | Form::JsonLines => Source::Records,
        }
    }

    /// Exports records in this format; `None` for picture formats.
    pub fn of_records(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        match self {
            Form::Mermaid => Some(mermaid::write(run, ids)),
            Form::PlantUml => Some(plantuml::write(run, ids)),
            Form::Shiviz => Some(shiviz::write(run, ids)),
            Form::Csv => Some(csv::write(run, ids)),
            Form::JsonLines => Some(jsonl::write(run, ids)),
            Form::Svg | Form::Png | Form::Tex | Form::Typst | Form::Pdf => None,
        }
    }
}

/// The records in `from_us..=to_us` that pass the index's filter.
pub fn chosen(run: &Run, index: &Index, from_us: u64, to_us: u64) -> Vec<RecordId> {
    let ids = run.trace().first_at(from_us)..run.trace().count_until(to_us);
    ids.filter(|&id| !index.leaves_out(id)).collect()
}

/// Whether a character is a control character or a line separator.
fn ends_line(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}')
}

/// Replaces line breaks and control characters with spaces.
fn one_line(text: &str) -> String {
    text.chars().map(|c| if ends_line(c) { ' ' } else { c }).collect()
}

/// Compares texts, ignoring line breaks and surrounding whitespace.
#[cfg(test)]
fn says_the_same(escaped: &str, text: &str) -> bool {
    let trimmed = |text: &str| text.trim_matches([' ', '\u{a0}']).trim().to_string();
    trimmed(escaped) == trimmed(&one_line(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_form_is_known_by_its_ending() {
        for form in Form::ALL {
            assert_eq!(Form::of_ending(form.ending()), Some(form));
            assert!(!form.title().is_empty() && form.mime().contains('/'));
        }
        assert_eq!(Form::of_ending("PDF"), Some(Form::Pdf));
        assert_eq!(Form::of_ending("bmp"), None);
    }
}
