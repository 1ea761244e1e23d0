//! Lets the user correct what was guessed about a log without clocks.

use crate::ui::controls::{event_value, select_option};
use lightcone_core::log_import::{Execution, ProcessChoice, ProcessRule};
use lightcone_model::log_viewer::{LogCommand, LogViewerState};
use yew::prelude::*;

pub(super) fn render_guesses(
    viewer: &LogViewerState,
    execution: &Execution,
    on_command: &Callback<LogCommand>,
) -> Html {
    let process_option = |choice: &ProcessChoice| {
        select_option(choice.rule.to_string(), viewer.log.process_rule.as_ref() == Some(&choice.rule), &choice.examples)
    };
    let band_option = |word: &String| select_option(word.clone(), *word == execution.band_word, word);
    let on_process = on_command.reform(|e: Event| LogCommand::SetProcessRule(ProcessRule::parse(&event_value(&e))));
    let on_band = on_command.reform(|e: Event| LogCommand::SetBandWord(event_value(&e)));
    html! {
        <div class="log-guesses">
            if !viewer.log.process_choices.is_empty() {
                <label>{ "Processes" }
                    <select onchange={on_process}>{ for viewer.log.process_choices.iter().map(process_option) }</select>
                </label>
            }
            if !viewer.view.band_words.is_empty() {
                <label>{ "Bands" }
                    <select onchange={on_band}>
                        { for viewer.view.band_words.iter().map(band_option) }
                        { select_option("", !viewer.view.band_words.contains(&execution.band_word), "none") }
                    </select>
                </label>
            }
        </div>
    }
}
