//! What the sections of the column have in common.

use crate::ui::controls::send;
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Section, Sheet};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SectionProps {
    pub model: Model,
    pub frame: SectionFrame,
}

#[derive(PartialEq)]
pub(crate) struct SectionFrame {
    pub section: Section,
    pub is_expanded: bool,
    pub is_hidden: bool,
    /// Whether a guide points at it.
    pub is_highlighted: bool,
    /// Whether it stands in the place of a phone's pane.
    pub covers_pane: bool,
    pub on_command: Callback<Command>,
}

impl SectionFrame {
    /// The section around `content`. `toggle` has the button's text while it is short and while it
    /// is expanded. With an empty text, there is no button.
    pub(crate) fn render(
        &self,
        name: &str,
        heading: Html,
        toggle: [&'static str; 2],
        content: Html,
    ) -> Html {
        let section = self.section;
        let is_expanded = self.is_expanded;
        let id = match section {
            Section::Settings => "settings",
            Section::Steps => "steps",
            Section::Network => "network",
            Section::Request => "request",
            Section::Why => "inspector",
            Section::Rules => "rules",
        };
        let class = classes!(
            "section",
            id,
            is_expanded.then_some("expanded"),
            self.is_highlighted.then_some("pointed")
        );
        let onclick = send(
            &self.on_command,
            ScreenCommand::Expand(section, !is_expanded),
        );
        // The other sections close with the button that has opened them.
        let can_close = self.covers_pane && matches!(section, Section::Steps | Section::Why);
        let close = send(&self.on_command, ScreenCommand::ShowSheet(Sheet::Pane));
        let toggle = toggle[usize::from(is_expanded)];
        html! {
            <section {class} aria-label={name.to_string()} hidden={self.is_hidden}>
                <header>
                    <h2>{ heading }</h2>
                    if !toggle.is_empty() {
                        <button
                            class="quiet more"
                            aria-expanded={is_expanded.to_string()}
                            {onclick}
                        >
                            { toggle }
                        </button>
                    }
                    if can_close {
                        <button class="quiet more" aria-label="Back to the pane" onclick={close}>
                            { "✕" }
                        </button>
                    }
                </header>
                { content }
            </section>
        }
    }
}
