//! Decides what of a run leaves the page, in any file or link.

use super::share_link::{Link, LinkTarget};
use lightcone_base::json::JsonValue;
use lightcone_export::picture::source::{has_tests, without_speaker_notes};
use lightcone_program::Edition;
use lightcone_scenario::{Labs, Scenario, TESTS_KEY};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Channel {
    /// The user asks for the run itself: its file or its link.
    Copy,
    /// The user asks for a link for readers, such as embed code.
    Readers,
    /// The run comes along unasked: in a figure, a caption, a report or the address bar.
    Attachment { keeps_notes: bool },
}

impl Channel {
    pub const FIGURE: Channel = Channel::Attachment { keeps_notes: false };
}

pub struct Outgoing {
    pub scenario: Scenario,
    /// What it contains that the user must be told about.
    pub private_content: Option<&'static str>,
}

/// `None` if the run must stay in the page. It cannot be replayed without its tests file, which
/// may be secret.
pub fn outgoing(scenario: &Scenario, channel: Channel) -> Option<Outgoing> {
    let is_secret = has_tests(scenario);
    let keeps_notes = match channel {
        Channel::Attachment { .. } if is_secret => return None,
        Channel::Attachment { keeps_notes } => keeps_notes,
        Channel::Copy => true,
        Channel::Readers => false,
    };
    let private_content = if is_secret {
        Some("your program and its tests file")
    } else if has_own_program(scenario) {
        Some("your program")
    } else {
        None
    };
    let mut scenario = scenario.clone();
    if !keeps_notes {
        scenario = without_speaker_notes(scenario);
    }
    Some(Outgoing {
        scenario,
        private_content,
    })
}

pub(crate) fn has_own_program(scenario: &Scenario) -> bool {
    scenario.lab.spec().program.is_some() && Edition::of(scenario).is_none()
}

/// The scenario as which a figure reopens.
pub(crate) fn figure_source(scenario: &Scenario) -> Option<String> {
    outgoing(scenario, Channel::FIGURE).map(|public| public.scenario.to_json())
}

/// What an export dialog says about the program.
pub fn figure_notice(scenario: &Scenario) -> Option<String> {
    let Some(public) = outgoing(scenario, Channel::FIGURE) else {
        return Some(
            "Your program and its tests file are left out, so the figure cannot be opened again."
                .into(),
        );
    };
    let content = public.private_content?;
    Some(format!(
        "A PNG, PDF or SVG file contains {content}. Anyone who has the file can read it."
    ))
}

/// The sentence that follows saving or copying the run itself.
pub(crate) fn copy_notice(scenario: &Scenario) -> Option<String> {
    let content = outgoing(scenario, Channel::Copy)?.private_content?;
    Some(format!("It contains {content}."))
}

/// For a scenario that is still text, because parsing it would run its program.
pub fn json_has_tests(json: &str) -> bool {
    let setup = JsonValue::parse(json).and_then(|doc| doc.object()?.need("setup")?.object());
    setup.is_ok_and(|mut setup| setup.take(TESTS_KEY).is_some())
}

/// Released pages stored such links in reports.
pub(crate) fn link_has_tests(labs: Labs, fragment: &str) -> bool {
    matches!(Link::parse(labs, fragment).target, LinkTarget::Run(json) if json_has_tests(&json))
}
