//! A report as Markdown with pictures.

use super::{EVENTS, LINK, NO_LINK, QUESTIONS, Report};
use crate::diagram::scene::{Item, Scene};
use crate::diagram::svg;
use crate::diagram::theme::Theme;
use crate::document::archive::zip;

impl Report<'_> {
    /// A ZIP archive with `report.md`, its figures and the scenario.
    pub fn markdown_archive(&self) -> Vec<u8> {
        let mut files = vec![("report.md".to_string(), self.markdown())];
        for (number, figure) in (1..).zip(&self.drawing.figures) {
            let items = figure.items.iter().map(|item| Item { part: None, ..item.clone() }).collect();
            let picture = svg::write_plain(&Scene { items, ..figure.clone() }, Theme::Light, self.title());
            files.push((format!("figure-{number}.svg"), picture));
        }
        files.push(("run.lightcone.json".into(), self.run.scenario().to_json()));
        zip(&files)
    }

    pub(super) fn markdown(&self) -> String {
        let mut blocks = vec![format!("# {}", escape(self.title())), escape(&self.draft.name)];
        blocks.extend((1..=self.drawing.figures.len()).map(|n| format!("![Space-time diagram {n}](figure-{n}.svg)")));
        blocks.extend(self.draft.caption.lines().map(escape));
        blocks.push(escape(&self.drawing.extent));
        let table = self.table();
        if !table.rows.is_empty() {
            let row = |cells: &Vec<String>| {
                cells.iter().fold("|".to_string(), |row, cell| format!("{row} {} |", escape(cell)))
            };
            let mut lines = vec![row(&table.columns), "|---".repeat(table.columns.len()) + "|"];
            lines.extend(table.rows.iter().map(row));
            blocks.extend([format!("## {EVENTS}"), escape(&table.says), lines.join("\n")]);
        }
        for (i, (question, answer)) in self.answers().iter().enumerate() {
            blocks.extend((i == 0).then(|| format!("## {QUESTIONS}")));
            blocks.push(format!("**{}** {}", escape(question), escape(answer)));
        }
        blocks.push(format!("## {LINK}"));
        blocks.push(self.link.map_or(NO_LINK.into(), |link| format!("[Open the run in Lightcone](<{link}>)")));
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n\n") + "\n"
    }
}

/// One line of text in which nothing counts as Markdown or HTML.
fn escape(text: &str) -> String {
    let (text, mut out) = (text.trim(), String::new());
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    for (i, c) in text.char_indices() {
        let ends_number =
            i == digits && ".)".contains(c) && text[i + 1..].chars().next().is_none_or(char::is_whitespace);
        if "\\`*_[]<>|#&~$".contains(c) || i == 0 && "+-=".contains(c) || ends_number {
            out.push('\\');
        }
        out.push(if c.is_control() { ' ' } else { c });
    }
    out
}
