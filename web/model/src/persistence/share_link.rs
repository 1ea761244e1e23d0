//! The URL fragment, which holds a whole run or names built-in content.
//!
//! [`run_link`](lightcone_guides::link_packing::run_link) writes version 2. Version 1 had plain
//! JSON in `s` and no checksum. Such links and hand-written ones are still accepted.

pub use lightcone_guides::link_packing::WRITTEN_CHARS_MAX;
use lightcone_guides::link_packing::run_link::{VERSION, checksum};
pub use lightcone_guides::link_packing::run_link::{percent_encode, write_fragment};
use lightcone_guides::link_packing::{READ_CHARS_MAX, unpack};
use lightcone_scenario::Labs;
use lightcone_script as script;
use percent_encoding::percent_decode_str;

const QUOTED_CHARS: usize = 40;

fn percent_decode(text: &str) -> Option<String> {
    percent_decode_str(text).decode_utf8().ok().map(Into::into)
}

/// Whether a text is a link that holds a run.
pub(crate) fn holds_run(text: &str) -> bool {
    text.starts_with("v=") || text.starts_with("s=")
}

/// The target of a link.
#[derive(Debug, PartialEq)]
pub enum LinkTarget {
    /// A scenario, as JSON.
    Run(String),
    Script(String),
    /// A built-in scenario of a lab, or the lab's first.
    Builtin(String, Option<String>),
    Guide(String),
    /// An invalid link: its lab, if readable, and the error message.
    Invalid(Option<String>, String),
}

/// A link, parsed as far as possible.
#[derive(Debug)]
pub struct Link {
    pub target: LinkTarget,
    fields: Vec<(String, String)>,
    /// A warning if the link is damaged but usable.
    pub warning: Option<String>,
}

impl Link {
    pub fn value(&self, key: &str) -> Option<String> {
        self.fields
            .iter()
            .find(|(k, _)| k == key)
            .map(|(_, value)| value.clone())
    }

    /// Whether the link's lab needs an interpreter.
    pub fn has_program(&self, labs: Labs) -> bool {
        let lab = match &self.target {
            LinkTarget::Run(json) => lab_id_in_json(json),
            LinkTarget::Script(text) => script::lab_id(text).and_then(|lab| lab.split('/').next()),
            LinkTarget::Builtin(lab, _) => lab.split('/').next(),
            LinkTarget::Invalid(lab, _) if self.is_stored_run() => lab.as_deref(),
            LinkTarget::Guide(_) | LinkTarget::Invalid(..) => None,
        };
        labs.programmable
            .iter()
            .any(|candidate| lab.is_some_and(|lab| lab.eq_ignore_ascii_case(candidate.spec().id)))
    }

    fn is_stored_run(&self) -> bool {
        self.value("s").as_deref() == Some("stored")
    }

    /// Parses the text after `#`.
    pub fn parse(labs: Labs, text: &str) -> Link {
        let count = text.chars().count();
        if count > READ_CHARS_MAX {
            let message = format!("It has {count} characters, but the limit is {READ_CHARS_MAX}.");
            return Link {
                target: LinkTarget::Invalid(None, message),
                fields: Vec::new(),
                warning: None,
            };
        }
        let (payload, mut warning) = strip_checksum(text);
        let fields: Vec<(String, String)> = payload.split('&').filter_map(parse_field).collect();
        let mut link = Link {
            target: LinkTarget::Invalid(None, String::new()),
            fields,
            warning: None,
        };
        link.target = link.resolve_target(labs, payload, warning.as_deref());
        if matches!(link.target, LinkTarget::Invalid(..)) {
            // The error message covers it.
            warning = None;
        }
        link.warning = warning;
        link
    }

    fn resolve_target(&self, labs: Labs, text: &str, damage: Option<&str>) -> LinkTarget {
        if let Some(packed) = self.value("z") {
            return unpack(&packed).map_or_else(
                || {
                    LinkTarget::Invalid(
                        self.value("lab"),
                        damage.unwrap_or("Its scenario is damaged.").into(),
                    )
                },
                LinkTarget::Run,
            );
        }
        if self.value("v").is_some() {
            let message = damage.unwrap_or("It contains no scenario.");
            return LinkTarget::Invalid(self.value("lab"), message.into());
        }
        if let Some(script) = self.value("script") {
            return script_target(script, text);
        }
        if self.is_stored_run() && self.value("guide").is_none() {
            let message =
                "It refers to a run that is not saved in this browser. Ask for the run's file.";
            return LinkTarget::Invalid(self.value("lab"), message.into());
        }
        if let Some(lab) = self.value("lab") {
            return LinkTarget::Builtin(lab, self.value("scenario"));
        }
        if let Some(run) = self.value("s").filter(|run| run != "stored") {
            return if script::is_script(labs, &run) {
                script_target(run, text)
            } else {
                LinkTarget::Run(run)
            };
        }
        if let Some(guide) = self.value("guide") {
            return LinkTarget::Guide(guide);
        }
        let message = if text.starts_with("s=") || text.starts_with("script=") {
            "It is cut off in the middle of a character.".into()
        } else {
            format!(
                "It contains no scenario: “{}” is not recognised.",
                truncate_for_error(text)
            )
        };
        LinkTarget::Invalid(None, message)
    }
}

/// An `&` that is not encoded ends the script early, and the part before it may well compile.
fn script_target(script: String, fragment: &str) -> LinkTarget {
    let is_field = |part: &str| {
        part.split_once('=')
            .is_some_and(|(key, _)| key.chars().all(char::is_alphanumeric))
    };
    if fragment.split_terminator('&').all(is_field) {
        LinkTarget::Script(script)
    } else {
        LinkTarget::Invalid(None, "Write each & in its script as %26.".into())
    }
}

/// Joins the sentences that are present.
pub(crate) fn join_sentences(parts: impl IntoIterator<Item = Option<String>>) -> Option<String> {
    let all: Vec<String> = parts.into_iter().flatten().collect();
    (!all.is_empty()).then(|| all.join(" "))
}

/// Truncates text for an error message.
pub(crate) fn truncate_for_error(text: &str) -> String {
    let short: String = text.chars().take(QUOTED_CHARS).collect();
    if short.len() < text.len() {
        short + "…"
    } else {
        short
    }
}

fn parse_field(part: &str) -> Option<(String, String)> {
    let (key, value) = part.split_once('=')?;
    Some((key.to_string(), percent_decode(value)?))
}

/// The link without its checksum, and a warning if the checksum or version is wrong.
fn strip_checksum(text: &str) -> (&str, Option<String>) {
    let version = text
        .strip_prefix("v=")
        .map(|rest| rest.split('&').next().unwrap_or(rest));
    let Some(version) = version else {
        return (text, None);
    };
    match version.parse::<u32>() {
        Ok(VERSION) => {}
        Ok(n) if n > VERSION => {
            let message = format!(
                "It was made by a newer Lightcone (link version {n}; this page reads version \
                 {VERSION})."
            );
            return (text, Some(message));
        }
        _ => {
            return (
                text,
                Some(format!(
                    "“{}” is not a valid link version.",
                    truncate_for_error(version)
                )),
            );
        }
    }
    let Some(at) = text.find("&k=") else {
        return (text, Some("It is incomplete: the end is missing.".into()));
    };
    let payload = &text[..at];
    let given_digest = &text[at + 3..];
    let digest = checksum(payload);
    match given_digest.strip_prefix(digest.as_str()) {
        Some("") => (payload, None),
        Some(_) => (payload, Some("Extra text at the end was ignored.".into())),
        None if digest.starts_with(given_digest) => {
            (payload, Some("Its last characters are missing.".into()))
        }
        None => (
            payload,
            Some("Part of it has been changed or is missing.".into()),
        ),
    }
}

/// Extracts the lab id from possibly truncated scenario JSON.
pub fn lab_id_in_json(json: &str) -> Option<&str> {
    let rest = json
        .split_once("\"lab\"")?
        .1
        .trim_start()
        .strip_prefix(':')?
        .trim_start()
        .strip_prefix('"')?;
    rest.split_once('"').map(|(lab, _)| lab)
}

#[cfg(test)]
mod tests;
