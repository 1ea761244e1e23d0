//! A report's sections, and their layout on pages.

use crate::document::{Document, FIGURE_SCALE_MIN, SMALL_SIZE, TEXT_SIZE, TEXT_WIDTH};
use lightcone_base::table::TextTable;
use lightcone_diagram::scene::Scene;
use lightcone_export::picture::Page;
use lightcone_scenario::Shared;

pub(super) const QUESTIONS_HEADING: &str = "Happened-before questions";
pub(super) const SCRIPT_HEADING: &str = "Script";
/// Room for the first lines below a heading.
const FIRST_LINES_HEIGHT: f32 = 70.0;
const LINK_HEIGHT: f32 = 22.0;
/// Between the font sizes of the title and of the headings within a section.
const SECTION_HEADING_SIZE: f32 = 18.0;
/// Leaves room on a page for the headings above the picture of the system.
const SYSTEM_HEIGHT_MAX: f32 = 800.0;

/// The text that reproduces a section.
#[derive(Debug)]
pub(super) enum Source {
    /// `None` if it has the user's own program.
    Scenario(Option<Shared>),
    Experiment(String),
    /// A picture that the user has chosen, and the scenario that it may pass on.
    Picture(Option<Shared>),
}

impl Source {
    pub(super) fn link_text(&self) -> &'static str {
        match self {
            Source::Scenario(_) | Source::Picture(_) => "Open the run in Lightcone",
            Source::Experiment(_) => "Open the experiment in Lightcone",
        }
    }

    pub(super) fn no_link_text(&self) -> &'static str {
        match self {
            Source::Scenario(None) => {
                "This run has no link, because that would contain its program."
            }
            Source::Picture(None) => "",
            Source::Scenario(Some(_)) | Source::Picture(Some(_)) => {
                "This run is too long for a link. Hand in its scenario file with the report."
            }
            Source::Experiment(_) => {
                "This experiment is too long for a link, or has its own program."
            }
        }
    }
}

/// A picture, an experiment, or [a run](super::Report::section).
#[derive(Debug)]
#[non_exhaustive]
pub struct ReportSection {
    pub heading: String,
    pub caption: String,
    /// Small print below the caption, which says what was simulated.
    pub note: String,
    /// `None` if it would be too long.
    pub link: Option<String>,
    /// A picture of the system with its heading, which comes before the figures.
    pub(super) system: Option<(Scene, String)>,
    pub(super) figures: Vec<Scene>,
    /// The figures have these sentences too, so only Markdown repeats them, as text.
    pub(super) steps: Option<TextTable>,
    pub(super) tables: Vec<TextTable>,
    pub(super) answers: Vec<(String, String)>,
    pub(super) source: Source,
}

impl ReportSection {
    /// The width of a chart that fills the page, in pixels.
    pub const CHART_WIDTH: f32 = TEXT_WIDTH;

    pub fn experiment(script: &str, charts: Vec<Scene>, tables: Vec<TextTable>) -> Self {
        ReportSection {
            heading: String::new(),
            caption: String::new(),
            note: String::new(),
            link: None,
            system: None,
            figures: charts,
            steps: None,
            tables,
            answers: Vec::new(),
            source: Source::Experiment(script.into()),
        }
    }

    /// A section with nothing but a picture, which may have several pages.
    pub fn picture(pages: Vec<Scene>, scenario: Option<Shared>) -> Self {
        ReportSection {
            source: Source::Picture(scenario),
            ..ReportSection::experiment("", pages, Vec::new())
        }
    }

    /// The room that must follow the section's heading on the same page.
    fn opening_height(&self) -> f32 {
        let height = |figure: &Scene| figure.at_printed_size().height;
        match &self.system {
            Some((picture, _)) => FIRST_LINES_HEIGHT + height(picture),
            None => self.figures.first().map_or(0.0, |first| {
                FIGURE_SCALE_MIN * height(first) + self.closing_height()
            }),
        }
    }

    /// About the room for the caption, the note and the link, which stay with the last figure.
    fn closing_height(&self) -> f32 {
        let texts = [(&self.caption, TEXT_SIZE), (&self.note, SMALL_SIZE)];
        let heights = texts.map(|(text, size)| Document::default().paragraph_height(text, size));
        heights.iter().sum::<f32>() + LINK_HEIGHT
    }

    fn lay_out(&self, document: &mut Document) {
        if let Some((picture, heading)) = &self.system {
            let printed = picture.at_printed_size();
            document.heading(heading, printed.height);
            document.figure(&printed);
        }
        for (number, figure) in (1..).zip(&self.figures) {
            let is_last = number == self.figures.len();
            document.fitted_figure(figure, if is_last { self.closing_height() } else { 0.0 });
        }
        document.paragraph(&self.caption, TEXT_SIZE, false);
        document.paragraph(&self.note, SMALL_SIZE, false);
        for table in &self.tables {
            // A short table stays in one piece.
            let rows = if table.rows.len() <= 10 {
                table.rows.len()
            } else {
                0
            };
            document.heading(
                &table.title,
                FIRST_LINES_HEIGHT + 2.0 * SMALL_SIZE * rows as f32,
            );
            document.paragraph(&table.says, SMALL_SIZE, false);
            document.table(table);
        }
        if !self.answers.is_empty() {
            document.heading(QUESTIONS_HEADING, FIRST_LINES_HEIGHT);
        }
        for (question, answer) in &self.answers {
            document.keep_together(
                document.paragraph_height(question, TEXT_SIZE)
                    + document.paragraph_height(answer, TEXT_SIZE),
            );
            document.paragraph(question, TEXT_SIZE, true);
            document.paragraph(answer, TEXT_SIZE, false);
        }
        if let Source::Experiment(script) = &self.source {
            let height = document.paragraph_height(script, SMALL_SIZE);
            document.heading(SCRIPT_HEADING, height);
            document.paragraph(script, SMALL_SIZE, false);
        }
    }

    fn lay_out_link(&self, document: &mut Document) {
        match &self.link {
            Some(link) => document.link(self.source.link_text(), link),
            None => document.paragraph(self.source.no_link_text(), SMALL_SIZE, false),
        }
    }
}

/// A report whose sections are numbered, if it has several.
#[derive(Debug)]
#[non_exhaustive]
pub struct CombinedReport {
    pub title: String,
    /// Whether each section ends with its link.
    pub has_links: bool,
    pub(super) name: String,
    pub(super) sections: Vec<ReportSection>,
}

impl CombinedReport {
    /// Without a title, a report of one section takes that section's heading.
    pub fn new(title: &str, name: &str, sections: Vec<ReportSection>) -> Self {
        let title = match (title.trim(), &sections[..]) {
            ("", [only]) => only.heading.as_str(),
            ("", _) => "Report",
            (title, _) => title,
        };
        CombinedReport {
            title: title.into(),
            has_links: true,
            name: name.into(),
            sections,
        }
    }

    /// The report on A4 pages.
    pub fn pages(&self) -> Vec<Page> {
        self.lay_out().0
    }

    /// The pages, and where each section starts if they lie end to end, in pixels.
    pub fn lay_out(&self) -> (Vec<Page>, Vec<f32>) {
        let mut document = Document::default();
        let mut starts = Vec::new();
        document.title(&self.title);
        document.paragraph(&self.name, TEXT_SIZE, true);
        for (number, section) in (1..).zip(&self.sections) {
            if number > 1 {
                document.start_section(FIRST_LINES_HEIGHT + section.opening_height());
            }
            starts.push(if number > 1 { document.position() } else { 0.0 });
            if self.sections.len() > 1 {
                let heading = format!("{number}. {}", section.heading);
                document.paragraph(&heading, SECTION_HEADING_SIZE, true);
            }
            section.lay_out(&mut document);
            if self.has_links {
                section.lay_out_link(&mut document);
            }
        }
        (document.finish(&self.name), starts)
    }
}

/// Puts a picture of the system first. If it has a printed size, it shrinks to fit on a page.
pub fn begin_with_system(section: &mut ReportSection, mut picture: Scene, heading: &str) {
    let shrink = (SYSTEM_HEIGHT_MAX / picture.at_printed_size().height).min(1.0);
    picture.millimetres = picture.millimetres.map(|width| width * shrink);
    section.system = Some((picture, heading.into()));
}
