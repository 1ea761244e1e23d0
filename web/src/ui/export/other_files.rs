//! The exports that are not the diagram: the report, numbers, and the pictures in the panes.

use crate::platform;
use crate::ui::controls::ControlProps;
use lightcone_model::command::Command;
use lightcone_model::export::QuickExport;
use yew::prelude::*;

/// Converts a title to lower case without spaces.
fn file_name_from_title(title: &str) -> String {
    let lower = title.to_lowercase();
    lower.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-")
}

#[component]
pub(super) fn OtherFiles(ControlProps { model, on_command }: &ControlProps) -> Html {
    let has_failed = use_state(|| false);
    let button = |text: &'static str, title: &'static str, command: Command| {
        html! { <button {title} onclick={on_command.reform(move |_| command.clone())}>{ text }</button> }
    };
    let picture = |(title, svg): &(String, web_sys::Element), as_png: bool| {
        let (name, svg, set_failed) = (file_name_from_title(title), svg.clone(), has_failed.setter());
        let onclick = move |_| {
            let set_failed = set_failed.clone();
            platform::download_panel_picture(&svg, &name, as_png, move |succeeded| set_failed.set(!succeeded));
        };
        html! { <button {onclick}>{ format!("{title} as {}", if as_png { "PNG" } else { "SVG" }) }</button> }
    };
    html! {
        <div class="other-files" role="group" aria-label="Other files">
            <h3>{ "Other files" }</h3>
            { button("Report…", "Your figure, table and answers to hand in, as PDF or Markdown", Command::Report { open: true }) }
            { button("Metrics", "The data of the charts, as CSV", Command::QuickExport(QuickExport::Metrics)) }
            if !model.get().lab().spec().sheet.is_empty() {
                { button("Table", "Every access so far, as CSV", Command::QuickExport(QuickExport::Table)) }
            }
            for pane in &platform::pane_pictures() { { picture(pane, false) }{ picture(pane, true) } }
            if *has_failed { <p class="trouble" role="alert">{ "The picture could not be saved." }</p> }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_becomes_a_file_name() {
        assert_eq!(file_name_from_title("Wait-for graph (now)"), "wait-for-graph-now");
    }
}
