//! Glossary terms in text, explained on hover, focus or tap.

use crate::platform;
use lightcone_diagram::scene::text::in_reading_order;
use lightcone_guides::glossary::{Glossary, GlossaryEntry};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget};
use yew::prelude::*;

/// Maximum width of an explanation and the height it needs below the term, in pixels.
const POPUP_WIDTH_PX: f64 = 300.0;
const POPUP_HEIGHT_PX: f64 = 130.0;
/// Margin to the window's edge.
const WINDOW_MARGIN_PX: f64 = 10.0;

/// The context that provides the glossary and the current lab.
#[derive(Clone)]
pub(crate) struct GlossaryContext {
    /// `None` until it is fetched.
    pub glossary: Option<Rc<Glossary>>,
    pub lab: &'static str,
}

impl PartialEq for GlossaryContext {
    // Compares glossaries by identity.
    fn eq(&self, other: &Self) -> bool {
        self.glossary.as_ref().map(Rc::as_ptr) == other.glossary.as_ref().map(Rc::as_ptr)
            && self.lab == other.lab
    }
}

impl GlossaryContext {
    /// The current lab's terms.
    pub(crate) fn entries(&self) -> impl Iterator<Item = &GlossaryEntry> {
        self.glossary
            .iter()
            .flat_map(|glossary| &glossary.entries)
            .filter(|entry| entry.applies_to(self.lab))
    }

    pub(crate) fn look_up(&self, word: &str) -> Option<&GlossaryEntry> {
        let glossary = self.glossary.as_ref()?;
        // A term of another lab is better than none.
        let in_other_lab = || {
            glossary
                .entries
                .iter()
                .find(|e| e.spellings().any(|s| s.eq_ignore_ascii_case(word)))
        };
        glossary.lookup(word, self.lab).or_else(in_other_lab)
    }
}

/// A text in which the first occurrence of each term has an explanation.
pub(crate) fn with_glossary_terms(text: impl Into<AttrValue>) -> Html {
    let text = AttrValue::from(in_reading_order(&text.into()).into_owned());
    // Yew may let the browser paint before a child has received new properties, which would mix two
    // sentences. It never does so before a new child is rendered, and the key makes each text a new
    // child.
    html! {
        <GlossaryText key={text.as_str()} text={text.clone()} />
    }
}

#[derive(Properties, PartialEq)]
struct GlossaryTextProps {
    text: AttrValue,
}

#[component]
fn GlossaryText(props: &GlossaryTextProps) -> Html {
    let context = use_context::<GlossaryContext>();
    let Some((glossary, lab)) = context.and_then(|g| Some((g.glossary?, g.lab))) else {
        return html! { { &props.text } };
    };
    let text = props.text.as_str();
    let mut parts = Vec::new();
    let mut end = 0;
    let mut seen = Vec::new();
    for (range, entry) in glossary.find(text, lab) {
        if seen.contains(&entry) {
            continue;
        }
        seen.push(entry);
        parts.push(html! { { &text[end..range.start] } });
        let word = text[range.clone()].to_string();
        let definition = glossary.entries[entry].text.clone();
        parts.push(html! {
            <GlossaryTerm {word} term={glossary.entries[entry].term.clone()} {definition} />
        });
        end = range.end;
    }
    parts.push(html! { { &text[end..] } });
    parts.into_iter().collect()
}

#[derive(Properties, PartialEq)]
struct GlossaryTermProps {
    /// The spelling in the text.
    word: String,
    /// The glossary's headword.
    term: String,
    /// The definition.
    definition: String,
}

/// The style that keeps an explanation inside the window.
fn popup_style(element: &Element) -> String {
    let rect = element.get_bounding_client_rect();
    let width = platform::window_width();
    let height = platform::window_height();
    let left = rect
        .left()
        .min(width - POPUP_WIDTH_PX - WINDOW_MARGIN_PX)
        .max(WINDOW_MARGIN_PX);
    if rect.bottom() + POPUP_HEIGHT_PX > height {
        format!("left: {left}px; bottom: {}px", height - rect.top() + 4.0)
    } else {
        format!("left: {left}px; top: {}px", rect.bottom() + 4.0)
    }
}

#[component]
fn GlossaryTerm(props: &GlossaryTermProps) -> Html {
    let open = use_state(|| None::<String>);
    let setter = open.setter();
    let show = Callback::from(move |target: Option<EventTarget>| {
        setter.set(
            target
                .and_then(|t| t.dyn_into::<Element>().ok())
                .map(|e| popup_style(&e)),
        );
    });
    let hide = show.reform(|()| None);
    let key = {
        let is_open = open.is_some();
        let hide = hide.clone();
        move |e: KeyboardEvent| {
            if e.key() == "Escape" && is_open {
                e.stop_propagation();
                hide.emit(());
            }
        }
    };
    html! {
        <>
            <span
                class="word"
                role="term"
                tabindex="0"
                onpointerenter={show.reform(|e: PointerEvent| e.target())}
                onpointerleave={hide.reform(|_: PointerEvent| ())}
                onfocus={show.reform(|e: FocusEvent| e.target())}
                onblur={hide.reform(|_: FocusEvent| ())}
                onclick={show.reform(|e: MouseEvent| e.target())}
                onkeydown={key}
            >
                { &props.word }
            </span>
            if let Some(popup_css) = &*open {
                <span class="word-says" role="status" style={popup_css.clone()}>
                    <b>{ &props.term }</b>
                    { format!(" {}", props.definition) }
                </span>
            }
        </>
    }
}
