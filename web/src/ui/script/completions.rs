//! The list of completions at the caret.

use lightcone_labs::BUILT_IN;
use lightcone_scenario::Scenario;
use lightcone_scenario::console::Completion;
use yew::prelude::*;

#[derive(Default)]
pub(super) struct Completions {
    pub items: Vec<Completion>,
    pub selected: Option<usize>,
    /// In bytes.
    pub caret: usize,
    /// Whether these are the commands that an empty line offers unasked.
    pub is_unasked: bool,
}

impl Completions {
    pub(super) fn at(
        text: &str,
        caret: usize,
        scenario: &Scenario,
        history: &[String],
    ) -> Completions {
        let from = text[..caret].rfind('\n').map_or(0, |end| end + 1);
        let mut items = lightcone_script::complete(BUILT_IN, text, caret, Some(scenario));
        let earlier = history
            .iter()
            .rev()
            .filter(|line| line.starts_with(&text[from..caret]));
        items.extend(earlier.map(|line| Completion {
            text: line.clone(),
            from,
            says: "Typed earlier",
        }));
        items.retain(|item| text[item.from..caret] != item.text);
        Completions {
            items,
            selected: None,
            caret,
            is_unasked: false,
        }
    }

    pub(super) fn for_empty_line(caret: usize, scenario: &Scenario) -> Completions {
        Completions {
            items: lightcone_script::common_commands(scenario, caret),
            selected: None,
            caret,
            is_unasked: true,
        }
    }

    /// Whether Tab and Escape belong to the list.
    pub(super) fn is_active(&self) -> bool {
        self.selected.is_some() || !(self.items.is_empty() || self.is_unasked)
    }

    pub(super) fn select_next(&mut self, is_forward: bool) {
        let count = self.items.len();
        let next = if is_forward {
            self.selected.map_or(0, |i| i + 1)
        } else {
            self.selected.unwrap_or(0) + count.saturating_sub(1)
        };
        self.selected = next.checked_rem(count);
    }

    /// The text with a completion, and the new caret.
    pub(super) fn apply(&self, index: usize, text: &str) -> Option<(String, usize)> {
        let item = self.items.get(index)?;
        let rest = text.get(self.caret..)?;
        let gap = if item.text.ends_with(['=', '/', '?', '}']) || rest.starts_with([' ', ',']) {
            ""
        } else {
            " "
        };
        let head = format!("{}{}{gap}", text.get(..item.from)?, item.text);
        Some((format!("{head}{rest}"), head.len()))
    }

    pub(super) fn render(&self, on_accept: &Callback<usize>) -> Html {
        html! {
            // Pressing must not take the focus from the text.
            <ul
                id="completions"
                role="listbox"
                aria-label="Completions"
                tabindex="-1"
                hidden={self.items.is_empty()}
                onmousedown={|e: MouseEvent| e.prevent_default()}
            >
                { for self.items.iter().enumerate().map(|(i, item)| self.render_option(i, item, on_accept)) }
            </ul>
        }
    }

    fn render_option(&self, i: usize, item: &Completion, on_accept: &Callback<usize>) -> Html {
        html! {
            <li
                id={format!("completion-{i}")}
                role="option"
                aria-selected={(self.selected == Some(i)).to_string()}
                title={item.says}
                onclick={on_accept.reform(move |_| i)}
            >
                <code>{ &item.text }</code>
                <span>{ item.says }</span>
            </li>
        }
    }
}
