//! The released form of what exports a view.

use super::view::DiagramView;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{Caption, DiagramIndex, RunFigure};
use lightcone_engine::Run;
use lightcone_export::{self as current, ExportSource};
use lightcone_trace::RecordId;
use lightcone_trace::frame::Frame;

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    Svg,
    Png,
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

    const fn to_current(self) -> current::ExportFormat {
        match self {
            ExportFormat::Svg => current::ExportFormat::Svg,
            ExportFormat::Png => current::ExportFormat::Png,
            ExportFormat::Tex => current::ExportFormat::Tex,
            ExportFormat::Typst => current::ExportFormat::Typst,
            ExportFormat::Pdf => current::ExportFormat::Pdf,
            ExportFormat::Mermaid => current::ExportFormat::Mermaid,
            ExportFormat::PlantUml => current::ExportFormat::PlantUml,
            ExportFormat::Shiviz => current::ExportFormat::Shiviz,
            ExportFormat::Csv => current::ExportFormat::Csv,
            ExportFormat::JsonLines => current::ExportFormat::JsonLines,
        }
    }

    /// The file extension, without the dot.
    pub const fn extension(self) -> &'static str {
        self.to_current().extension()
    }

    /// Looks up a file extension, ignoring case.
    pub fn from_extension(extension: &str) -> Option<ExportFormat> {
        let found = current::ExportFormat::from_extension(extension)?;
        let mut all = ExportFormat::ALL.into_iter();
        all.find(|format| format.to_current() == found)
    }

    /// The media type of such a file.
    pub const fn mime(self) -> &'static str {
        self.to_current().mime()
    }

    pub const fn title(self) -> &'static str {
        self.to_current().title()
    }

    /// Whether the format is written from a scene or from records.
    pub const fn source(self) -> ExportSource {
        self.to_current().source()
    }

    pub const fn is_sequence_diagram(self) -> bool {
        self.to_current().is_sequence_diagram()
    }

    /// Exports records in this format; `None` for picture formats.
    pub fn write_records(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        self.to_current().write_records(run, ids)
    }

    /// Like [`Self::write_records`], but a sequence diagram has the steps among `ids` as notes.
    pub fn write_records_with_steps(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        self.to_current().write_records_with_steps(run, ids)
    }

    /// Exports what a view shows; `None` unless this is a sequence diagram.
    pub fn write_view(self, run: &Run, index: &DiagramIndex, view: &DiagramView) -> Option<String> {
        self.to_current().write_view(run, index, &view.to_current())
    }

    /// The former name of [`Self::extension`].
    pub const fn ending(self) -> &'static str {
        self.extension()
    }

    /// The former name of [`Self::from_extension`].
    pub fn of_ending(extension: &str) -> Option<ExportFormat> {
        Self::from_extension(extension)
    }

    /// The former name of [`Self::write_records`].
    pub fn of_records(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        self.write_records(run, ids)
    }
}

/// Lays out a view with its legend, its `caption`, the numbered sentences of its steps, and the
/// run's outcome.
pub fn lay_out_with_caption(
    run: &Run,
    index: &DiagramIndex,
    view: DiagramView,
    frame: &Frame,
    caption: &str,
) -> Scene {
    let caption = Caption::plain(caption);
    RunFigure::new(run, index, &view.to_current(), frame, Some(&caption)).scene
}

/// Warns about the characters that `format` cannot show. `has_glyph` says whether an installed font
/// has one.
pub fn text_warning(
    scenes: &[&Scene],
    format: ExportFormat,
    has_glyph: &dyn Fn(char) -> bool,
) -> Option<String> {
    current::picture::text_warning(scenes, format.to_current(), has_glyph)
}

/// A sentence without its capital letter and full stop; `None` if nothing is missing.
pub fn missing_characters_warning(missing: &[char], format: ExportFormat) -> Option<String> {
    current::picture::missing_characters_warning(missing, format.to_current())
}
