//! The panels for guides and presentations.

mod ask;
mod ending;
mod panel;
mod present;
mod task;

pub(crate) use panel::GuidePanel;
pub(crate) use present::Presented;

/// A paragraph of HTML from the guide's parser, which escapes all text.
fn paragraph(html: &str) -> yew::Html {
    if html.is_empty() { yew::Html::default() } else { yew::Html::from_html_unchecked(format!("<p>{html}</p>").into()) }
}
