//! Printing replaces the page with a figure, caption and legend.

use crate::model::Store;
use crate::model::command::export::Choice;
use crate::model::session::Session;
use crate::model::work::picture::{caption_link, picture, records};
use crate::platform;
use crate::ui::controls::MARKS;
use lightcone_core::trace::Kind;
use lightcone_core::views::diagram::Preset;
use lightcone_core::views::diagram::svg::escape;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::export::picture::caption_words;
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Event;

/// Installs the print handlers. They print `paper` if it is set, else the visible diagram.
pub(in crate::ui::app) fn print_figures(store: &Rc<Store>, paper: &Rc<RefCell<Option<String>>>) {
    let (store, paper) = (Rc::clone(store), Rc::clone(paper));
    // The browser does not wait after this event, so a component would render too late.
    platform::on_window("beforeprint", move |_: Event| {
        let ready = paper.borrow_mut().take();
        platform::put_on_paper(&ready.unwrap_or_else(|| sheet(&store.read())));
    });
    platform::on_window("afterprint", |_: Event| platform::put_on_paper(""));
}

/// The visible diagram as an HTML figure.
fn sheet(s: &Session) -> String {
    let choice = Choice { size: Some(Preset::Page), ..Choice::first(Theme::Print) };
    let figure = picture(s, &choice, (1.0, 1.0), None).text(s, &choice).unwrap_or_default();
    let caption = caption_words(s.run(), caption_link(s, &platform::base()).as_deref());
    let kinds: Vec<Kind> = records(s, &choice).ids(s.run()).iter().map(|&id| s.run().trace().record(id).kind).collect();
    let shown = MARKS.iter().filter(|(_, _, of)| of.iter().any(|kind| kinds.contains(kind)));
    let legend: String = shown.map(|(mark, text, _)| format!("<dt>{mark}</dt><dd>{text}</dd>")).collect();
    format!(
        "<figure>{figure}<figcaption>{}</figcaption></figure><dl aria-label=\"Symbols\">{legend}</dl>",
        escape(&caption)
    )
}
