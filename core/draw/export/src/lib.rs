//! Exports a run, or part of one. Each format is a module with a pure function that returns text or
//! bytes.
//!
//! Pictures ([`picture`]: TikZ, Typst, PDF; SVG is in [`lightcone_diagram`]) are written from a
//! finished scene, so they look the same in every format. The rest is written from records, which
//! [`selected_records`] selects: JSON lines, CSV, ShiViz logs, Mermaid and PlantUML sequence
//! diagrams, and client histories. A sequence diagram can also follow a view.
//!
//! This crate does no I/O or layout and depends on no particular lab.

pub mod csv;
pub mod history;
pub mod mermaid;
pub mod picture;
pub mod plantuml;
mod sequence;
pub mod shiviz;
pub mod table;

use lightcone_diagram::{DiagramIndex, DiagramView, ResolvedSteps};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::RecordId;
use sequence::SequenceDiagram;

/// The input of an export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportSource {
    /// A laid-out picture: axis, labels, theme and size apply.
    Scene,
    /// Records: only the selection applies.
    Records,
}

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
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

impl ExportFormat {
    /// All of them, pictures first.
    pub const ALL: [ExportFormat; 10] = [
        ExportFormat::Svg,
        ExportFormat::Png,
        ExportFormat::Pdf,
        ExportFormat::Tex,
        ExportFormat::Typst,
        ExportFormat::Mermaid,
        ExportFormat::PlantUml,
        ExportFormat::Shiviz,
        ExportFormat::Csv,
        ExportFormat::JsonLines,
    ];

    /// The file extension, without the dot.
    pub const fn extension(self) -> &'static str {
        match self {
            ExportFormat::Svg => "svg",
            ExportFormat::Png => "png",
            ExportFormat::Tex => "tex",
            ExportFormat::Typst => "typ",
            ExportFormat::Pdf => "pdf",
            ExportFormat::Mermaid => "mmd",
            ExportFormat::PlantUml => "puml",
            ExportFormat::Shiviz => "shiviz",
            ExportFormat::Csv => "csv",
            ExportFormat::JsonLines => "jsonl",
        }
    }

    /// Looks up a file extension, ignoring case.
    pub fn from_extension(extension: &str) -> Option<ExportFormat> {
        ExportFormat::ALL
            .into_iter()
            .find(|format| format.extension().eq_ignore_ascii_case(extension))
    }

    /// The media type of such a file.
    pub const fn mime(self) -> &'static str {
        match self {
            ExportFormat::Svg => "image/svg+xml",
            ExportFormat::Png => "image/png",
            ExportFormat::Tex => "application/x-tex",
            ExportFormat::Pdf => "application/pdf",
            ExportFormat::Csv => "text/csv",
            ExportFormat::JsonLines => "application/jsonl",
            ExportFormat::Typst
            | ExportFormat::Mermaid
            | ExportFormat::PlantUml
            | ExportFormat::Shiviz => "text/plain",
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            ExportFormat::Svg => "SVG",
            ExportFormat::Png => "PNG",
            ExportFormat::Tex => "LaTeX (TikZ)",
            ExportFormat::Typst => "Typst",
            ExportFormat::Pdf => "PDF",
            ExportFormat::Mermaid => "Mermaid",
            ExportFormat::PlantUml => "PlantUML",
            ExportFormat::Shiviz => "ShiViz log",
            ExportFormat::Csv => "CSV",
            ExportFormat::JsonLines => "JSON lines",
        }
    }

    /// Whether the format is written from a scene or from records.
    pub const fn source(self) -> ExportSource {
        match self {
            ExportFormat::Svg
            | ExportFormat::Png
            | ExportFormat::Tex
            | ExportFormat::Typst
            | ExportFormat::Pdf => ExportSource::Scene,
            ExportFormat::Mermaid
            | ExportFormat::PlantUml
            | ExportFormat::Shiviz
            | ExportFormat::Csv
            | ExportFormat::JsonLines => ExportSource::Records,
        }
    }

    /// Exports records in this format; `None` for picture formats.
    pub fn write_records(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        match self {
            ExportFormat::Mermaid => Some(mermaid::write(run, ids)),
            ExportFormat::PlantUml => Some(plantuml::write(run, ids)),
            ExportFormat::Shiviz => Some(shiviz::write(run, ids)),
            ExportFormat::Csv => Some(csv::write(run, ids)),
            ExportFormat::JsonLines => Some(jsonl::write(run, ids)),
            ExportFormat::Svg
            | ExportFormat::Png
            | ExportFormat::Tex
            | ExportFormat::Typst
            | ExportFormat::Pdf => None,
        }
    }

    pub const fn is_sequence_diagram(self) -> bool {
        matches!(self, ExportFormat::Mermaid | ExportFormat::PlantUml)
    }

    /// Like [`Self::write_records`], but a sequence diagram has the steps among `ids` as notes.
    /// `ids` must be sorted.
    pub fn write_records_with_steps(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        if !self.is_sequence_diagram() {
            return self.write_records(run, ids);
        }
        let mut steps = ResolvedSteps::with_story(run, &Story::of(run)).events;
        steps.retain(|event| ids.binary_search(&event.id).is_ok());
        self.write_sequence(run, &SequenceDiagram::from_records(run, ids, &steps))
    }

    /// Exports what a summary or an overview shows, with its steps as notes; `None` unless this is
    /// a sequence diagram.
    pub fn write_view(self, run: &Run, index: &DiagramIndex, view: &DiagramView) -> Option<String> {
        self.write_sequence(run, &SequenceDiagram::from_view(run, index, view))
    }

    fn write_sequence(self, run: &Run, sequence: &SequenceDiagram) -> Option<String> {
        match self {
            ExportFormat::Mermaid => Some(mermaid::write_sequence(run, sequence)),
            ExportFormat::PlantUml => Some(plantuml::write_sequence(run, sequence)),
            _ => None,
        }
    }
}

/// The trace as JSON lines.
pub mod jsonl {
    use lightcone_engine::Run;
    use lightcone_trace::RecordId;

    /// Writes one line per record.
    pub fn write(run: &Run, ids: &[RecordId]) -> String {
        ids.iter().map(|&id| run.json_line(id) + "\n").collect()
    }
}

/// The records in `from_us..=to_us` that pass the index's filter.
pub fn selected_records(
    run: &Run,
    index: &DiagramIndex,
    from_us: u64,
    to_us: u64,
) -> Vec<RecordId> {
    let ids = run.trace().first_at(from_us)..run.trace().count_until(to_us);
    ids.filter(|&id| !index.excludes(id)).collect()
}

/// Whether a character is a control character or a line separator.
fn is_control_or_line_break(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}')
}

/// Replaces line breaks and control characters with spaces.
fn to_single_line(text: &str) -> String {
    text.chars()
        .map(|c| if is_control_or_line_break(c) { ' ' } else { c })
        .collect()
}

/// Compares texts, ignoring line breaks and surrounding whitespace.
#[cfg(test)]
fn is_same_text(escaped: &str, text: &str) -> bool {
    let trimmed = |text: &str| text.trim_matches([' ', '\u{a0}']).trim().to_string();
    trimmed(escaped) == trimmed(&to_single_line(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_format_is_found_by_its_extension() {
        for format in ExportFormat::ALL {
            assert_eq!(
                ExportFormat::from_extension(format.extension()),
                Some(format)
            );
            assert!(!format.title().is_empty() && format.mime().contains('/'));
        }
        assert_eq!(ExportFormat::from_extension("PDF"), Some(ExportFormat::Pdf));
        assert_eq!(ExportFormat::from_extension("bmp"), None);
    }
}
