//! A report as Markdown with pictures.

use super::{Appendix, Figure, LINK_TEXT, Part, QUESTIONS_HEADING, Report};
use crate::document::zip::zip;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_export::table::{TableFormat, TextTable, escape_markdown};

impl Report {
    /// A ZIP archive with `report.md`, its figures and the scenarios.
    pub fn markdown_archive(&self) -> Vec<u8> {
        let mut files = vec![("report.md".to_string(), self.markdown())];
        for (number, figure) in (1..).zip(self.figures()) {
            for (position, picture) in figure.pictures.iter().enumerate() {
                let svg =
                    svg::write_plain(&picture.with_clip_applied(), Theme::Light, &figure.caption);
                files.push((picture_file(number, position), svg));
            }
            if let Some(json) = &figure.source.scenario {
                files.push((
                    format!("figure-{number}.lightcone.json"),
                    json.text().into(),
                ));
            }
        }
        zip(&files)
    }

    pub(super) fn markdown(&self) -> String {
        let mut blocks = vec![
            format!("# {}", escape_markdown(&self.title)),
            escape_markdown(&self.author),
        ];
        let mut number = 0;
        for part in &self.parts {
            match part {
                Part::Text(markdown) => blocks.push(markdown.trim_end().into()),
                Part::Figure(figure) => {
                    number += 1;
                    blocks.extend(figure.markdown_blocks(number));
                }
            }
        }

        for (position, (name, source)) in self.appendix_entries().into_iter().enumerate() {
            if position == 0 {
                blocks.push("## Appendix".into());
            }
            blocks.push(format!("**{name}**"));
            // Unlike a fence, indentation cannot be ended by the script's own text.
            let lines = source
                .script
                .trim()
                .lines()
                .map(|line| format!("    {line}"));
            blocks.push(Vec::from_iter(lines).join("\n"));
            match &source.link {
                _ if self.appendix != Appendix::ScriptsAndLinks => {}
                Ok(link) => blocks.push(format!("[{LINK_TEXT}](<{link}>)")),
                Err(reason) => blocks.push((*reason).into()),
            }
        }
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n\n") + "\n"
    }
}

fn picture_file(number: usize, position: usize) -> String {
    match position {
        0 => format!("figure-{number}.svg"),
        _ => format!("figure-{number}-{}.svg", position + 1),
    }
}

impl Figure {
    fn markdown_blocks(&self, number: usize) -> Vec<String> {
        let image = |position| format!("![Figure {number}]({})", picture_file(number, position));
        let mut blocks = Vec::from_iter((0..self.pictures.len()).map(image));
        blocks.push(format!(
            "**Figure {number}.** {}",
            escape_markdown(&self.caption)
        ));
        for table in self.steps.iter().chain(&self.tables) {
            let cells = TextTable {
                columns: table.columns.clone(),
                rows: table.rows.clone(),
                conclusion: String::new(),
            };
            blocks.extend([
                format!("### {}", escape_markdown(&table.title)),
                escape_markdown(&table.says),
                cells.write(TableFormat::Markdown).trim_end().into(),
            ]);
        }
        for (position, (question, answer)) in self.answers.iter().enumerate() {
            if position == 0 {
                blocks.push(format!("### {QUESTIONS_HEADING}"));
            }
            let [question, answer] = [question, answer].map(|text| escape_markdown(text));
            blocks.push(format!("**{question}** {answer}"));
        }
        blocks
    }
}
