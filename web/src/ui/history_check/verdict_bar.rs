//! The verdict on a Maelstrom test, above the diagram of its messages.

use lightcone_core::consistency::Verdict;
use lightcone_model::command::Command;
use lightcone_model::history_check::{HistoryCheckModel, HistoryCommand};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub checker: HistoryCheckModel,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn VerdictBar(props: &Props) -> Html {
    let checker = props.checker.get();
    if !checker.has_diagram {
        return html! {};
    }
    let test = checker.test_verdict();
    let (verdict, evidence) = match (&test, &checker.error) {
        (Some(test), _) => (test.words.clone(), test.evidence.clone()),
        (None, Some(error)) => ("not checked".into(), error.clone()),
        (None, None) => ("checking…".into(), String::new()),
    };
    let class = match test.map(|test| test.verdict) {
        Some(Verdict::Yes) => "yes",
        Some(Verdict::No) => "no",
        _ => "open",
    };
    let show_history = props.on_command.reform(|_| Command::History(HistoryCommand::ShowDiagram { shown: false }));
    html! {
        <div class={classes!("test-verdict", class)}>
            <p role="status"><b>{ format!("History: {verdict}") }</b>{ " " }{ evidence }</p>
            if !checker.history.operations.is_empty() { <button onclick={show_history}>{ "Show history" }</button> }
        </div>
    }
}
