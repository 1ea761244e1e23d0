//! Finds a demo's lab by its routes, and shows the lab's own where the demo has others.

use super::demo::{Demo, Request};
use super::path_of;
use crate::curl::shell_advice;
use crate::header::read_lab;
use crate::source::{body, lines};
use crate::words::join;
use crate::{Result, ScriptError};
use lightcone_protocol::Lab;
use lightcone_scenario::Labs;
use lightcone_spec::{HttpKey, HttpRoute};
use std::collections::BTreeSet;

fn http_labs(labs: Labs) -> impl Iterator<Item = &'static dyn Lab> + Clone {
    let all = labs.native.iter().copied();
    all.filter(|lab| !lab.spec().http.is_empty())
}

fn labs_with_route(labs: Labs, request: &Request) -> impl Iterator<Item = &'static dyn Lab> {
    http_labs(labs).filter(|lab| request.route(*lab).is_some())
}

/// The id of the only lab with a request's route. A shared one, such as `/`, has no owner.
fn owner_of(labs: Labs, request: &Request) -> Option<&'static str> {
    let mut having = labs_with_route(labs, request);
    let first = having.next()?;
    having.next().is_none().then_some(first.spec().id)
}

fn request_line(request: &Request) -> String {
    format!("{} {}", request.method.text, path_of(&request.target))
}

/// The words of a lab's id, routes and keys.
fn words_of(lab: &dyn Lab) -> BTreeSet<&'static str> {
    let spec = lab.spec();
    let mut words = BTreeSet::from_iter(spec.id.split('-'));
    for route in spec.http {
        words.extend(
            route
                .path
                .split(['/', '{', '}'])
                .chain(route.at.iter().copied()),
        );
        words.extend(
            route
                .body
                .iter()
                .filter(|key| key.required)
                .map(|key| key.name),
        );
    }
    words.remove("");
    words
}

/// The labs whose words a text uses most. Empty if it uses none.
fn likely_labs(labs: Labs, text: &str) -> Vec<&'static dyn Lab> {
    let text = text.to_lowercase();
    // Methods are no evidence, although "put" and "get" are routes too.
    let arguments = text
        .split_whitespace()
        .filter(|word| word.contains(['/', '"']));
    let typed = arguments.flat_map(|word| word.split(|c: char| !c.is_alphabetic() && c != '_'));
    let typed = BTreeSet::from_iter(typed);
    let score = |lab: &&dyn Lab| words_of(*lab).intersection(&typed).count();
    let best = http_labs(labs).map(|lab| score(&lab)).max().unwrap_or(0);
    Vec::from_iter(http_labs(labs).filter(|lab| best > 0 && score(lab) == best))
}

impl Demo {
    fn has_foreign_request(&self, labs: Labs) -> bool {
        let is_foreign = |request| labs_with_route(labs, request).next().is_none();
        self.has_malformed_call || self.requests.iter().any(is_foreign)
    }

    /// The lab whose words the demo uses most. It only chooses which routes an error shows.
    fn likely_lab(&self, labs: Labs) -> Option<&'static dyn Lab> {
        likely_labs(labs, &self.text).first().copied()
    }

    /// Whether the words of its paths point to different labs.
    fn seems_mixed(&self, labs: Labs) -> bool {
        let only_lab = |request: &Request| match likely_labs(labs, path_of(&request.target))[..] {
            [lab] => Some(lab.spec().id),
            _ => None,
        };
        BTreeSet::from_iter(self.requests.iter().filter_map(only_lab)).len() > 1
    }

    /// The lab that owns the most of these routes, or else has the most.
    pub(crate) fn lab(&self, labs: Labs) -> Result<Option<&'static dyn Lab>> {
        if self.has_foreign_request(labs) {
            // The script cannot run, and this lab gives it the most useful error.
            return Ok(self.likely_lab(labs).or(http_labs(labs).next()));
        }
        let Some(first) = self.requests.first() else {
            return Ok(None);
        };
        let fit = |lab: &&dyn Lab| {
            let routed = self
                .requests
                .iter()
                .filter(|request| request.route(*lab).is_some());
            let owned = routed.clone().filter_map(|request| owner_of(labs, request));
            (owned.count(), routed.count())
        };
        let best = http_labs(labs)
            .map(|lab| fit(&lab))
            .max()
            .unwrap_or_default();
        let fitting = Vec::from_iter(http_labs(labs).filter(|lab| fit(lab) == best));
        let (_, routed_count) = best;
        if fitting.len() == 1 || routed_count < self.requests.len() {
            return Ok(fitting.first().copied());
        }
        let choices = fitting.iter().map(|lab| format!("lab {}", lab.spec().id));
        first.target.error(format!(
            "the paths do not say which lab this is; add one of these lines: {}",
            join(choices, ", ")
        ))
    }

    /// Refuses the first request that the lab has no route for.
    pub(crate) fn check_routes(&self, labs: Labs, lab: &dyn Lab) -> Result<()> {
        if lab.spec().http.is_empty() {
            return Ok(());
        }
        let Some(unknown) = self
            .requests
            .iter()
            .find(|request| request.route(lab).is_none())
        else {
            return Ok(());
        };
        let is_own = |request: &&Request| owner_of(labs, request) == Some(lab.spec().id);
        unknown.target.error(match (owner_of(labs, unknown), self.requests.iter().find(is_own)) {
            (Some(other), Some(own)) => format!(
                "{} belongs to the lab {other}, but {} in line {} to {}; a script runs one service, so \
                 split the file",
                request_line(unknown),
                request_line(own),
                own.method.line,
                lab.spec().id
            ),
            _ if self.seems_mixed(labs) => format!(
                "the simulated service has no {}; write each request with its routes and keys, and \
                 split the file if it addresses several services",
                request_line(unknown)
            ),
            _ => format!(
                "the simulated service has no {}; write each request with its routes and keys",
                request_line(unknown)
            ),
        })
    }
}

/// A call of a route, if there are values for all that it needs.
fn example(route: &HttpRoute, values: &[(&str, &'static str)]) -> Option<String> {
    let sample = |key: &str| Some(values.iter().find(|(name, _)| *name == key)?.1);
    let bare = |key: &str| Some(sample(key)?.trim_matches('"'));
    let mut url = format!("http://localhost:8001{}", route.path);
    if url.contains("{key}") {
        url = url.replace("{key}", bare("key")?);
    }
    if let Some(key) = route.query.first() {
        url = format!("'{url}?{}={}'", key.name, bare(key.name)?);
    }
    if !route.takes_body() {
        return Some(format!("curl {url}"));
    }
    let field = |key: HttpKey| Some(format!("\"{}\": {}", key.name, sample(key.name)?));
    let fields = join(route.keys(true).filter_map(field), ", ");
    Some(format!("curl -X {} {url} -d '{{{fields}}}'", route.method))
}

/// A script with one call of each of the lab's usual operations.
fn examples(lab: &dyn Lab) -> Vec<String> {
    let spec = lab.spec();
    let profile = lab.script_profile();
    let calls = profile
        .operations
        .iter()
        .filter(|hints| hints.is_http_example)
        .filter_map(|hints| {
            let routes = spec
                .http
                .iter()
                .filter(|route| route.operation == hints.name);
            // Of two routes for one operation, "/status" says more than "/".
            let route = routes.min_by_key(|route| route.path == "/")?;
            example(route, profile.http_example_values)
        });
    [format!("lab {}", spec.id)]
        .into_iter()
        .chain(calls)
        .collect()
}

/// Adds lines that run to an error, if a request is at fault or will be once that error is corrected.
/// A line that needs a shell gets an error that says so.
pub(crate) fn with_examples(mut error: ScriptError, labs: Labs, text: &str) -> ScriptError {
    let lines = lines(text);
    let own_line = lines.iter().find(|line| line.whole.line == error.line);
    if text.contains("curl ")
        && let Some(advice) = own_line.and_then(|line| shell_advice(line.whole, text))
    {
        error.message = advice.into();
    }

    let lab = read_lab(labs, &lines, None);
    let demo = Demo::find(&lines, *lab.as_ref().unwrap_or(&labs.native[0]));
    let faulty = body(&lines)
        .take_while(|line| line.whole.line <= error.line)
        .last();
    let is_in_request = faulty.is_some_and(|line| demo.lines.contains(&line.whole.line));
    let has_foreign_request = demo.has_foreign_request(labs);
    if !is_in_request && !has_foreign_request {
        return error;
    }
    let is_unknown =
        has_foreign_request && crate::lab_id(text).is_none() && demo.likely_lab(labs).is_none();
    error.examples = match lab {
        _ if is_unknown => http_labs(labs).flat_map(examples).collect(),
        Ok(lab) if !lab.spec().http.is_empty() => examples(lab),
        _ => Vec::new(),
    };
    error
}
