//! Says which parts of a split build a link or a command needs.
//!
//! The *shell* is the code that the page downloads first. It can play a run. A *part*
//! is code that follows later: each lab, each constant of [`Part`], and all other tools.

use super::command::{InterpreterNeed, Policy};
use super::has_stored_session;
use super::platform::Platform;
use crate::features::experiment;
use crate::features::guide::{guide_from_hash, initial_lab};
use crate::persistence::share_link::{Link, LinkTarget, lab_id_in_json};
use crate::persistence::work::{Kind, stored_items};
use crate::session::Session;
use lightcone_scenario::Labs;
use lightcone_script as script;

/// The keys of a scenario that need the part `script`. Remarks and hidden messages name their events
/// in its words.
const SCRIPT_KEYS: [&str; 4] = ["\"script\"", "\"remarks\"", "\"hidden\"", "\"shown\""];

/// Code that the page downloads after its shell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The functions behind the split points with this name.
    Named(&'static str),
    /// Every named part.
    All,
    Interpreter,
}

impl Part {
    pub const SCRIPT: Part = Part::Named("script");
    /// What a click on the lab screen opens, such as a section's long form.
    pub const DETAILS: Part = Part::Named("details");
    /// The start screen, which a link to a run never shows, and the archive of earlier versions.
    pub const START: Part = Part::Named("start");
    /// The layout of a run as rows, which a short one does not need.
    pub const ROWS: Part = Part::Named("rows");
    /// Guides, exercises and presentations.
    pub(crate) const TEACHING: Part = Part::Named("teaching");
    /// Runs and shows a program, but does not edit it.
    pub const PROGRAM: Part = Part::Named("program");
}

/// The parts that must be there before [`Page::open`](crate::page::Page::open).
pub fn for_startup(platform: &dyn Platform) -> Vec<Part> {
    let mut parts = for_address(platform);
    if opens_tools_at_startup(platform) {
        parts.push(Part::All);
    }
    parts
}

/// Whether the page will start with nothing but the run of its link.
pub fn starts_with_plain_run(platform: &dyn Platform) -> bool {
    let link = Link::parse(platform.labs(), &platform.url_fragment());
    !opens_tools_at_startup(platform)
        && !opens_tools(platform, &link)
        && !teaches(platform, &link)
        && link.value("live").is_none()
}

/// Whether the address opens a guide, an exercise (`x`) or a presentation.
fn teaches(platform: &dyn Platform, link: &Link) -> bool {
    let request = link.value("guide").or(link.value("x"));
    request.or(platform.query_param("present")).is_some()
}

/// Whether the page needs all parts from the start. An embed with code does. So does a reload,
/// which may restore any tool, but finds the parts in the browser's cache.
fn opens_tools_at_startup(platform: &dyn Platform) -> bool {
    platform.is_reload_or_history_navigation()
        || platform
            .query_param("embed")
            .is_some_and(|parts| parts.contains("code"))
}

/// Whether a link opens an experiment, or a stored session with whatever its branches contain.
fn opens_tools(platform: &dyn Platform, link: &Link) -> bool {
    experiment::linked_text(link).is_some() || has_stored_session(platform)
}

/// The parts that open the current address.
pub(crate) fn for_address(platform: &dyn Platform) -> Vec<Part> {
    let fragment = platform.url_fragment();
    let link = Link::parse(platform.labs(), &fragment);
    let mut parts = if fragment.is_empty() {
        vec![
            Part::Named(platform.labs().native[0].summary().id),
            Part::START,
        ]
    } else if link.has_program(platform.labs()) {
        vec![Part::All, Part::Interpreter]
    } else if opens_tools(platform, &link) {
        vec![Part::All]
    } else {
        for_link_target(platform, &link.target, &fragment)
    };
    if teaches(platform, &link) {
        parts.push(Part::TEACHING);
    }
    if link.value("live").as_deref() == Some("requests") {
        parts.push(Part::DETAILS);
    }
    parts
}

/// The parts that open a link's run, if the link has no program and opens no tools.
fn for_link_target(platform: &dyn Platform, target: &LinkTarget, fragment: &str) -> Vec<Part> {
    match target {
        LinkTarget::Builtin(lab, _) => vec![lab_part(platform.labs(), Some(lab))],
        LinkTarget::Run(json) if json.contains("\"faulty_script\"") => vec![Part::All],
        LinkTarget::Run(json) if SCRIPT_KEYS.iter().any(|key| json.contains(key)) => {
            vec![
                lab_part(platform.labs(), lab_id_in_json(json)),
                Part::SCRIPT,
            ]
        }
        LinkTarget::Run(json) => vec![lab_part(platform.labs(), lab_id_in_json(json))],
        LinkTarget::Script(text) => {
            let lab = script::lab_id_or_default(platform.labs(), text);
            vec![lab_part(platform.labs(), lab), Part::SCRIPT]
        }
        LinkTarget::Guide(_) => vec![lab_part(
            platform.labs(),
            guide_from_hash(platform.labs(), fragment)
                .map(|(source, _)| initial_lab(platform.labs(), source).summary().id),
        )],
        LinkTarget::Invalid(..) => vec![Part::All],
    }
}

/// The part of a built-in lab, or all parts if the id is missing or unknown.
fn lab_part(labs: Labs, id: Option<&str>) -> Part {
    labs.native
        .iter()
        .map(|lab| lab.summary().id)
        .find(|known| Some(*known) == id)
        .map_or(Part::All, Part::Named)
}

/// All the parts that a command needs in a session.
pub(crate) fn for_policy(policy: &Policy, session: &Session, platform: &dyn Platform) -> Vec<Part> {
    let runs_python = match policy.interpreter {
        InterpreterNeed::Never => false,
        InterpreterNeed::ForOpenProgram => session.document.program().is_some(),
        InterpreterNeed::ForReport => {
            let reports = stored_items(platform, Some(Kind::Report));
            reports.iter().any(|report| report.has_program)
        }
        InterpreterNeed::Always => true,
    };

    let mut parts = Vec::new();
    if runs_python {
        parts.push(Part::Interpreter);
    }
    if policy.uses_script || session.is_holding() {
        parts.push(Part::SCRIPT);
    }
    parts.extend(policy.part);
    parts.extend(policy.guide.map(|text| for_guide(platform.labs(), text)));
    parts
}

/// The part that a guide needs. This looks only at the text, because parsing a guide already runs
/// its labs. Most guides name one lab, and only load its scenarios.
fn for_guide(labs: Labs, text: &str) -> Part {
    let may_need_other_lab = |line: &str| {
        let starts_block = line.contains("```scenario") || line.contains("```program");
        let loads_by_path = line.contains("load ") && line.contains('/');
        starts_block || loads_by_path
    };
    if text.lines().any(may_need_other_lab) {
        return Part::All;
    }
    let lab = text.lines().find_map(|line| line.strip_prefix("lab: "));
    lab_part(labs, lab)
}
