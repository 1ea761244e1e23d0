//! The sentences of a figure as text, for a document that has the picture without them.

use super::tex_escape;
use crate::table::escape_markdown;
use lightcone_diagram::FigureText;
use lightcone_diagram::svg::escape;

/// A numbered list, for a program that takes no HTML.
pub fn plain(text: &FigureText) -> String {
    numbered_list(text, &|sentence| sentence.into())
}

pub fn markdown(text: &FigureText) -> String {
    numbered_list(text, &escape_markdown)
}

fn numbered_list(text: &FigureText, escape: &dyn Fn(&str) -> String) -> String {
    let mut list = String::new();
    for (number, step) in (1..).zip(&text.steps) {
        list += &format!("{number}. {}\n", escape(step));
    }
    for paragraph in &text.closing {
        list += &format!("\n{}\n", escape(paragraph));
    }
    list
}

/// The sentences as HTML, which a word processor pastes as a native numbered list.
pub fn html(text: &FigureText) -> String {
    let mut html = String::from("<ol>");
    for step in &text.steps {
        html += &format!("<li>{}</li>", escape(step));
    }
    html += "</ol>";
    for paragraph in &text.closing {
        html += &format!("<p>{}</p>", escape(paragraph));
    }
    html
}

/// A `figure` that includes the picture `file_stem`, at the size that its file states.
pub fn latex(text: &FigureText, file_stem: &str) -> String {
    let mut lines = vec![
        "\\begin{figure}".to_string(),
        format!("  \\centerline{{\\includegraphics{{{file_stem}}}}}"),
    ];
    // LaTeX rejects an empty list, so write one only if there are steps.
    if !text.steps.is_empty() {
        lines.push("  \\begin{enumerate}".into());
        for step in &text.steps {
            // The braces keep a leading bracket from becoming the item's label.
            lines.push(format!("    \\item{{}} {}", tex_escape(step)));
        }
        lines.push("  \\end{enumerate}".into());
    }
    for paragraph in &text.closing {
        lines.push(format!("  {}", tex_escape(paragraph)));
    }
    let stop = if text.title.ends_with(['.', '?', '!']) {
        ""
    } else {
        "."
    };
    let caption = format!("{}{stop} {}", text.title, text.settings);
    lines.push(format!("  \\caption{{{}}}", tex_escape(&caption)));
    lines.push("\\end{figure}\n".into());
    lines.join("\n")
}
