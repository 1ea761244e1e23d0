//! Finds a demo's lab by its routes, and shows the lab's own where the demo has others.

use super::demo::{Demo, route_of};
use super::{Call, command_of, shell_advice};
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

fn lab_with_route(labs: Labs, call: &Call) -> Option<&'static dyn Lab> {
    http_labs(labs).find(|lab| route_of(call, *lab).is_some())
}

fn request_line(call: &Call) -> String {
    format!("{} {}", call.method.text, call.path())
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
    fn has_foreign_call(&self, labs: Labs) -> bool {
        let is_foreign = |call| lab_with_route(labs, call).is_none();
        self.has_malformed_call || self.calls.iter().any(is_foreign)
    }

    /// The lab whose words the demo uses most. It only chooses which routes an error shows.
    fn likely_lab(&self, labs: Labs) -> Option<&'static dyn Lab> {
        likely_labs(labs, &self.text).first().copied()
    }

    /// Whether the words of its paths point to different labs.
    fn seems_mixed(&self, labs: Labs) -> bool {
        let only_lab = |call: &Call| match likely_labs(labs, call.path())[..] {
            [lab] => Some(lab.spec().id),
            _ => None,
        };
        BTreeSet::from_iter(self.calls.iter().filter_map(only_lab)).len() > 1
    }

    /// The lab that has the most of these routes.
    pub(crate) fn lab(&self, labs: Labs) -> Result<Option<&'static dyn Lab>> {
        if self.has_foreign_call(labs) {
            // The script cannot run, and this lab gives it the most useful error.
            return Ok(self.likely_lab(labs).or(http_labs(labs).next()));
        }
        let Some(first) = self.calls.first() else {
            return Ok(None);
        };
        let count = |lab: &&dyn Lab| {
            let routes = self.calls.iter().filter_map(|call| route_of(call, *lab));
            routes.count()
        };
        let most = http_labs(labs).map(|lab| count(&lab)).max();
        let fitting = Vec::from_iter(http_labs(labs).filter(|lab| Some(count(lab)) == most));
        if fitting.len() == 1 || most < Some(self.calls.len()) {
            return Ok(fitting.first().copied());
        }
        let choices = fitting.iter().map(|lab| format!("lab {}", lab.spec().id));
        first.target.error(format!(
            "the paths do not say which lab this is; add one of these lines: {}",
            join(choices, ", ")
        ))
    }

    /// Refuses the first call that the lab has no route for.
    pub(crate) fn check_routes(&self, labs: Labs, lab: &dyn Lab) -> Result<()> {
        if lab.spec().http.is_empty() {
            return Ok(());
        }
        let is_unknown = |call: &&Call| route_of(call, lab).is_none();
        let Some(call) = self.calls.iter().find(is_unknown) else {
            return Ok(());
        };
        // A route that several labs have, such as `/`, is no sign of another service.
        let only_lab = |call: &Call| {
            let mut having = http_labs(labs).filter(|lab| route_of(call, *lab).is_some());
            let first = having.next()?;
            having.next().is_none().then_some(first)
        };
        let own = self.calls.iter().find(|call| !is_unknown(call));
        call.target.error(match (only_lab(call), own) {
            (Some(other), Some(own)) => format!(
                "{} belongs to the lab {}, but {} in line {} to {}; a script runs one service, so \
                 split the file",
                request_line(call),
                other.spec().id,
                request_line(own),
                own.method.line,
                lab.spec().id
            ),
            _ if self.seems_mixed(labs) => format!(
                "the simulated service has no {}; write each request with its routes and keys, and \
                 split the file if it addresses several services",
                request_line(call)
            ),
            _ => format!(
                "the simulated service has no {}; write each request with its routes and keys",
                request_line(call)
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

/// Adds lines that run to an error, if a call is at fault or will be once that error is corrected.
/// A line that needs a shell gets an error that says so.
pub(crate) fn with_examples(mut error: ScriptError, labs: Labs, text: &str) -> ScriptError {
    let lines = lines(text);
    let own_line = lines.iter().find(|line| line.whole.line == error.line);
    if text.contains("curl ")
        && let Some(advice) = own_line.and_then(|line| shell_advice(line.whole, text))
    {
        error.message = advice.into();
    }

    let demo = Demo::find(&lines);
    let faulty = body(&lines)
        .take_while(|line| line.whole.line <= error.line)
        .last();
    let is_in_call = faulty.is_some_and(|line| command_of(line.whole).is_some());
    let has_foreign_call = demo.has_foreign_call(labs);
    if !is_in_call && !has_foreign_call {
        return error;
    }
    let is_unknown =
        has_foreign_call && crate::lab_id(text).is_none() && demo.likely_lab(labs).is_none();
    error.examples = match read_lab(labs, &lines, None) {
        _ if is_unknown => http_labs(labs).flat_map(examples).collect(),
        Ok(lab) if !lab.spec().http.is_empty() => examples(lab),
        _ => Vec::new(),
    };
    error
}
