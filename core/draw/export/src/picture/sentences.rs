//! The sentences of a figure as text, for a document that has the picture without them.

use super::tex_escape::{PLAIN_PUNCTUATION, escape_for_document};
use crate::table::escape_markdown;
use lightcone_diagram::write::svg::escape;
use lightcone_diagram::{FigureText, OmittedTexts};

/// The small letters beyond ASCII that pdfLaTeX has in its European, Vietnamese and Cyrillic font
/// encodings.
const T1_LETTERS: &str = "àáâãäåæçèéêëìíîïðñòóôõöøùúûüýþÿßāăąćčďđēėęěğīįıĺľłńňőœŕřśşšţťūůűųźżžșț";
const T5_LETTERS: &str = "àáâãèéêìíòóôõùúýăđĩũơưạảấầẩẫậắằẳẵặẹẻẽếềểễệỉịọỏốồổỗộớờởỡợụủứừửữựỳỵỷỹ";
const T2A_LETTERS: &str = "абвгдеёжзийклмнопрстуфхцчшщъыьэюяґєіїўђјљњћџ";

/// A numbered list, for a program that takes no HTML.
pub fn plain(text: &FigureText) -> String {
    numbered_list(text, &|sentence| sentence.into())
}

pub fn markdown(text: &FigureText) -> String {
    numbered_list(text, &escape_markdown)
}

fn numbered_list(text: &FigureText, escape: &dyn Fn(&str) -> String) -> String {
    let mut list = String::new();
    for (number, step) in &text.steps {
        list += &format!("{number}. {}\n", escape(step));
    }
    for paragraph in &text.closing {
        list += &format!("\n{}\n", escape(paragraph));
    }
    list
}

/// A figure of later steps keeps their numbers.
fn first_number(text: &FigureText) -> usize {
    text.steps.first().map_or(1, |(number, _)| *number)
}

/// The sentences as HTML, which a word processor pastes as a native numbered list.
pub fn html(text: &FigureText) -> String {
    let mut html = match first_number(text) {
        1 => "<ol>".into(),
        first => format!("<ol start=\"{first}\">"),
    };
    for (_, step) in &text.steps {
        html += &format!("<li>{}</li>", escape(step));
    }
    html += "</ol>";
    for paragraph in &text.closing {
        html += &format!("<p>{}</p>", escape(paragraph));
    }
    html
}

/// The saved picture that a LaTeX figure includes.
#[derive(Clone, Copy, Debug)]
pub struct IncludedPicture<'a> {
    pub file_stem: &'a str,
    pub pages: usize,
    pub width_mm: Option<f32>,
    /// The texts that the picture lacks. The document then gets them.
    pub omitted: OmittedTexts,
}

/// A `figure` for each page of a picture. Its sentences follow as ordinary text, because a figure
/// cannot continue on the next page.
pub fn latex(text: &FigureText, picture: IncludedPicture<'_>) -> String {
    let stop = if text.title.ends_with(['.', '?', '!']) {
        ""
    } else {
        "."
    };
    let mut caption = format!("{}{stop}", text.title);
    if picture.omitted.settings {
        caption += &format!(" {}", text.settings);
    }
    let caption = escape_for_document(&caption);
    // The picture shrinks to fit the document's page, but never grows.
    let width = picture.width_mm.map_or("\\linewidth".into(), |mm| {
        format!("\\ifdim{mm}mm<\\linewidth{mm}mm\\else\\linewidth\\fi")
    });

    let mut lines = Vec::new();
    for page in 1..=picture.pages {
        let (page_option, continued) = match page {
            1 => (String::new(), ""),
            _ => (format!("page={page},"), " (Continued.)"),
        };
        let size = format!("width={width},height=0.85\\textheight,keepaspectratio");
        lines.extend([
            "\\begin{figure}[htbp]".into(),
            "  \\centering".into(),
            format!(
                "  \\includegraphics[{page_option}{size}]{{{}}}",
                picture.file_stem
            ),
            format!("  \\caption{{{caption}{continued}}}"),
            "\\end{figure}".into(),
        ]);
    }
    if picture.omitted.sentences {
        // LaTeX rejects an empty list, so write one only if there are steps.
        if !text.steps.is_empty() {
            lines.push("\\begin{enumerate}".into());
            if let earlier @ 1.. = first_number(text) - 1 {
                lines.push(format!("  \\setcounter{{enumi}}{{{earlier}}}"));
            }
            for (_, step) in &text.steps {
                // The braces keep a leading bracket from becoming the item's label.
                lines.push(format!("  \\item{{}} {}", escape_for_document(step)));
            }
            lines.push("\\end{enumerate}".into());
        }
        for paragraph in &text.closing {
            lines.push(format!("\n{}", escape_for_document(paragraph)));
        }
    }
    let body = lines.join("\n");
    let fonts = font_advice(&body).map(|advice| format!("% Its letters need {advice}\n"));
    format!(
        "% Needs \\usepackage{{graphicx}}, and the saved PDF or PNG beside the document.\n{}{body}\n",
        fonts.unwrap_or_default()
    )
}

/// What a document's preamble needs for the letters of a text. `None` if they are all ASCII.
fn font_advice(text: &str) -> Option<&'static str> {
    const ENCODINGS: [(&str, &str); 3] = [
        (T1_LETTERS, "\\usepackage[T1]{fontenc}"),
        (T5_LETTERS, "\\usepackage[T5]{fontenc}"),
        (T2A_LETTERS, "\\usepackage[T2A]{fontenc}"),
    ];
    let letters = text
        .to_lowercase()
        .replace(|c: char| c.is_ascii() || PLAIN_PUNCTUATION.contains(c), "");
    if letters.is_empty() {
        return None;
    }
    let has_all = |(known, _): &&(&str, &str)| letters.chars().all(|c| known.contains(c));
    Some(ENCODINGS.iter().find(has_all).map_or(
        "LuaLaTeX or XeLaTeX, \\usepackage{fontspec}, and \\setmainfont with a font that has them",
        |(_, package)| package,
    ))
}
