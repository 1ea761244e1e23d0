//! A report as Markdown with pictures.

use super::combined::{CombinedReport, QUESTIONS_HEADING, ReportSection, SCRIPT_HEADING, Source};
use crate::document::zip::zip;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_export::table::{TableFormat, TextTable, escape_markdown};

const SYSTEM_FILE: &str = "system.svg";

impl CombinedReport {
    /// A ZIP archive with `report.md`, its figures and the scenarios.
    pub fn markdown_archive(&self) -> Vec<u8> {
        let mut files = vec![("report.md".to_string(), self.markdown())];
        for (number, section) in (1..).zip(&self.sections) {
            let prefix = self.file_prefix(number);
            if let Some((picture, heading)) = &section.system {
                let picture = svg::write_plain(picture, Theme::Light, heading);
                files.push((format!("{prefix}{SYSTEM_FILE}"), picture));
            }
            for (n, mut figure) in (1..).zip(section.figures.iter().cloned()) {
                figure.items.iter_mut().for_each(|item| item.part = None);
                let picture = svg::write_plain(&figure, Theme::Light, &section.heading);
                files.push((format!("{prefix}figure-{n}.svg"), picture));
            }
            if let Source::Scenario(Some(json)) | Source::Picture(Some(json)) = &section.source {
                files.push((format!("{prefix}run.lightcone.json"), json.text().into()));
            }
        }
        zip(&files)
    }

    fn file_prefix(&self, number: usize) -> String {
        match self.sections.len() {
            1 => String::new(),
            _ => format!("section-{number}-"),
        }
    }

    pub(super) fn markdown(&self) -> String {
        let mut blocks = vec![
            format!("# {}", escape_markdown(&self.title)),
            escape_markdown(&self.name),
        ];
        let is_numbered = self.sections.len() > 1;
        let level = if is_numbered { "###" } else { "##" };
        for (number, section) in (1..).zip(&self.sections) {
            let heading = escape_markdown(&section.heading);
            if is_numbered {
                blocks.push(format!("## {number}. {heading}"));
            }
            blocks.extend(section.markdown_blocks(level, &self.file_prefix(number)));
            if self.has_links {
                blocks.push(section.markdown_link());
            }
        }
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n\n") + "\n"
    }
}

impl ReportSection {
    /// Headings start with `level`, and file names with `prefix`.
    fn markdown_blocks(&self, level: &str, prefix: &str) -> Vec<String> {
        let kind = match self.source {
            Source::Scenario(_) => "Space-time diagram",
            Source::Experiment(_) => "Chart",
            Source::Picture(_) => "Figure",
        };
        let image = |n| format!("![{kind} {n}]({prefix}figure-{n}.svg)");
        let mut blocks = Vec::new();
        if let Some((_, heading)) = &self.system {
            let heading = escape_markdown(heading);
            blocks.push(format!("**{heading}**"));
            blocks.push(format!("![{heading}]({prefix}{SYSTEM_FILE})"));
        }
        blocks.extend((1..=self.figures.len()).map(image));
        blocks.extend(self.caption.lines().map(escape_markdown));
        blocks.push(escape_markdown(&self.note));
        for table in self.steps.iter().chain(&self.tables) {
            let cells = TextTable {
                columns: table.columns.clone(),
                rows: table.rows.clone(),
                conclusion: String::new(),
            };
            blocks.extend([
                format!("{level} {}", escape_markdown(&table.title)),
                escape_markdown(&table.says),
                cells.write(TableFormat::Markdown).trim_end().into(),
            ]);
        }
        for (i, (question, answer)) in self.answers.iter().enumerate() {
            if i == 0 {
                blocks.push(format!("{level} {QUESTIONS_HEADING}"));
            }
            blocks.push(format!(
                "**{}** {}",
                escape_markdown(question),
                escape_markdown(answer)
            ));
        }
        if let Source::Experiment(script) = &self.source {
            blocks.push(format!("{level} {SCRIPT_HEADING}"));
            // Unlike a fence, indentation cannot be ended by the script's own text.
            blocks.push(format!("    {}", script.trim().replace('\n', "\n    ")));
        }
        blocks
    }

    fn markdown_link(&self) -> String {
        match &self.link {
            Some(link) => format!("[{}](<{link}>)", self.source.link_text()),
            None => self.source.no_link_text().into(),
        }
    }
}
