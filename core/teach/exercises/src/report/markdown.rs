//! A report as Markdown with pictures.

use super::{LINK_HEADING, NO_LINK_TEXT, QUESTIONS_HEADING, Report};
use crate::document::zip::zip;
use lightcone_base::table::TextTable;
use lightcone_diagram::scene::{Scene, SceneItem};
use lightcone_diagram::svg;
use lightcone_diagram::theme::Theme;
use lightcone_export::table::{self, TableFormat, escape_markdown};

impl Report<'_> {
    /// A ZIP archive with `report.md`, its figures and the scenario.
    pub fn markdown_archive(&self) -> Vec<u8> {
        let mut files = vec![("report.md".to_string(), self.markdown())];
        for (number, figure) in (1..).zip(&self.drawing.figures) {
            let items = figure
                .items
                .iter()
                .map(|item| SceneItem {
                    part: None,
                    ..item.clone()
                })
                .collect();
            let picture = svg::write_plain(
                &Scene {
                    items,
                    ..figure.clone()
                },
                Theme::Light,
                &self.heading(),
            );
            files.push((format!("figure-{number}.svg"), picture));
        }
        files.push(("run.lightcone.json".into(), self.run.scenario().to_json()));
        zip(&files)
    }

    pub(super) fn markdown(&self) -> String {
        let mut blocks = vec![
            format!("# {}", escape_markdown(&self.heading())),
            escape_markdown(&self.draft.name),
        ];
        blocks.extend(
            (1..=self.drawing.figures.len())
                .map(|n| format!("![Space-time diagram {n}](figure-{n}.svg)")),
        );
        blocks.extend(self.draft.caption.lines().map(escape_markdown));
        blocks.push(escape_markdown(&self.drawing.extent));
        for TextTable {
            title,
            says: caption,
            columns,
            rows,
        } in self.tables()
        {
            let lines = table::TextTable {
                columns,
                rows,
                conclusion: String::new(),
            }
            .write(TableFormat::Markdown);
            blocks.extend([
                format!("## {}", escape_markdown(&title)),
                escape_markdown(&caption),
                lines.trim_end().into(),
            ]);
        }
        for (i, (question, answer)) in self.answers().iter().enumerate() {
            blocks.extend((i == 0).then(|| format!("## {QUESTIONS_HEADING}")));
            blocks.push(format!(
                "**{}** {}",
                escape_markdown(question),
                escape_markdown(answer)
            ));
        }
        blocks.push(format!("## {LINK_HEADING}"));
        blocks.push(self.link.map_or(NO_LINK_TEXT.into(), |link| {
            format!("[Open the run in Lightcone](<{link}>)")
        }));
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n\n") + "\n"
    }
}
