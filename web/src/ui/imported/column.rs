//! The sections beside a file's diagram.

use crate::ui::controls::send;
use crate::ui::screen::SectionFrame;
use crate::ui::{history_check, log_viewer};
use lightcone_base::format::with_thousands;
use lightcone_consistency::Verdict;
use lightcone_log_import::Warning;
use lightcone_model::features::imported::{ImportedCommand, ImportedFile};
use lightcone_model::features::log_viewer::LogViewerState;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::Section;
use yew::prelude::*;

/// Limits for the short and the expanded section. Many similar warnings usually share one cause.
const WARNINGS_SHOWN_MAX: [usize; 2] = [3, 100];

pub(crate) fn render_section(file: &ImportedFile, name: &str, frame: &SectionFrame) -> Html {
    let on_command = &frame.on_command;
    let content = match frame.section {
        Section::Rules => return render_verdict(file, name, frame),
        Section::Why if file.is_log() => log_viewer::render_selection(&file.log.get(), on_command),
        Section::Why => history_check::render_selection(&file.history.get(), on_command),
        _ => file
            .notes()
            .into_iter()
            .map(|note| {
                html! {
                    <p class="note">{ note }</p>
                }
            })
            .collect(),
    };
    frame.render(
        name,
        name.into(),
        [""; 2],
        html! {
            <div aria-live="polite">{ content }</div>
        },
    )
}

/// The verdict in a few words, with a sign if something was checked.
pub(crate) fn render_headline(file: &ImportedFile) -> Html {
    let (verdict, words) = file.headline();
    let sign = match verdict {
        Verdict::Yes => Some("tick"),
        Verdict::No => Some("cross"),
        Verdict::Unknown => None,
    };
    html! {
        <>
            <span class={sign} aria-hidden="true" />
            <span>{ words }</span>
        </>
    }
}

fn render_verdict(file: &ImportedFile, name: &str, frame: &SectionFrame) -> Html {
    let viewer = file.log.get();
    let checker = file.history.get();
    let on_command = &frame.on_command;
    let execution = if file.is_log() {
        viewer.execution()
    } else {
        None
    };
    let Some(execution) = execution else {
        return frame.render(
            name,
            render_headline(file),
            [""; 2],
            history_check::render_file_verdict(&checker, on_command),
        );
    };

    let content = html! {
        <>
            if checker.has_diagram {
                { history_check::render_test_verdict(&checker, on_command) }
            }
            { render_warnings(&viewer, &execution.impossible, frame) }
            if !execution.gaps.is_empty() {
                <h3>{ "Missing or uncertain" }</h3>
            }
            { render_warnings(&viewer, &execution.gaps, frame) }
        </>
    };
    let has_more = execution.impossible.len().max(execution.gaps.len()) > WARNINGS_SHOWN_MAX[0];
    let toggle_labels = if has_more {
        ["More…", "Less"]
    } else {
        [""; 2]
    };
    frame.render(name, render_headline(file), toggle_labels, content)
}

fn render_warnings(viewer: &LogViewerState, warnings: &[Warning], frame: &SectionFrame) -> Html {
    let (shown, others) = warnings.split_at(
        warnings
            .len()
            .min(WARNINGS_SHOWN_MAX[usize::from(frame.is_expanded)]),
    );
    html! {
        if !shown.is_empty() {
            <ul>
                for warning in shown {
                    <li>
                        { line_link(
                            viewer.describe_line(warning.line),
                            warning.line,
                            &frame.on_command,
                        ) }
                        { ": " }
                        { &warning.what }
                    </li>
                }
                if !others.is_empty() {
                    <li class="empty">
                        { format!("and {} more", with_thousands(others.len() as u64)) }
                    </li>
                }
            </ul>
        }
    }
}

pub(crate) fn line_link(text: String, line: usize, on_command: &Callback<Command>) -> Html {
    html! {
        <button class="link inline" onclick={send(on_command, ImportedCommand::GoToLine(line))}>
            { text }
        </button>
    }
}
