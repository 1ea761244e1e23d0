//! Parses HTTP-style requests such as `POST node1 /put {"key":"x","value":1}`.
//!
//! The syntax mirrors the services that the labs model; no real HTTP is involved. A line has a
//! method, a process, a path with a query, and an optional JSON body. It is matched against the
//! lab's [`HttpRoute`]s and becomes an ordinary [`Action::Request`].
//!
//! Path and query values are percent-decoded (RFC 3986, §2.1). In a query, `+` is a space (WHATWG
//! URL, `application/x-www-form-urlencoded`).

use crate::ParseContext;
use lightcone_base::json::{InputError, JsonValue, ObjectReader, quote};
use lightcone_spec::{
    Fields, HttpRoute, HttpTarget, LabSpec, Operation, Param, ParamType, Value, read_node,
};
use lightcone_trace::{Action, NodeId, RequestAction};

/// The forms of a lab in one list, for errors.
fn format_routes(spec: &LabSpec) -> String {
    spec.http
        .iter()
        .map(HttpRoute::usage)
        .collect::<Vec<_>>()
        .join("; ")
}

/// A part of a line, with its location for error messages.
struct LinePart {
    text: String,
    location: String,
}

impl LinePart {
    fn error<T>(&self, message: impl Into<String>) -> Result<T, InputError> {
        Err(InputError::new(self.location.clone(), message))
    }
}

/// The parts of a line.
struct ParsedLine<'a> {
    method: LinePart,
    node: LinePart,
    target: LinePart,
    body: Option<JsonValue<'a>>,
    /// The location to report if the body is missing.
    body_location: String,
}

/// Parses a request line. Errors give the column.
pub fn parse(line: &str, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    read_line(
        line,
        &|offset| format!("column {}", column(line, offset)),
        cx,
    )
}

/// Column of a byte in a line: characters, counted from 1.
pub(crate) fn column(line: &str, offset: usize) -> usize {
    line.char_indices()
        .take_while(|(at, _)| *at < offset)
        .count()
        + 1
}

/// Reads a scenario's `"http"` value: a line, or an object with `method`, `node`, `path` and an
/// optional `body`.
pub(crate) fn read(doc: &JsonValue<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    if doc.is_string() {
        let path = doc.path().to_string();
        return read_line(&doc.string()?, &|_| path.clone(), cx);
    }
    if !doc.is_object() {
        return doc.error(
            "expected a line such as \"GET P1 /\" or an object with method, node, path and an \
             optional body",
        );
    }
    let mut object = doc.object()?;
    let mut part = |key| {
        let doc = object.need(key)?;
        Ok(LinePart {
            text: doc.string()?,
            location: doc.path().to_string(),
        })
    };
    let (method, node, target) = (part("method")?, part("node")?, part("path")?);
    let body = object.take("body");
    object.finish()?;
    build_request(
        ParsedLine {
            method,
            node,
            target,
            body,
            body_location: format!("{}.body", doc.path()),
        },
        cx,
    )
}

fn read_line(
    line: &str,
    location: &dyn Fn(usize) -> String,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    let mut rest = line;
    let mut next_part = || {
        let start = rest.trim_start();
        let end = start.find(char::is_whitespace).unwrap_or(start.len());
        let (text, after) = start.split_at(end);
        let offset = line.len() - start.len();
        rest = after;
        LinePart {
            text: text.to_string(),
            location: location(offset),
        }
    };
    let (method, node, target) = (next_part(), next_part(), next_part());
    let body = rest.trim();
    let body_location = format!(
        "{}{}",
        location(line.len() - rest.trim_start().len()),
        BODY_LOCATION_SUFFIX
    );
    if target.text.is_empty() && !cx.spec.http.is_empty() {
        let message = format!(
            "expected a method, a process and a path: {}",
            format_routes(cx.spec)
        );
        return target.error(message);
    }
    let body = match body {
        "" => None,
        text => match JsonValue::parse(text) {
            Ok(doc) => Some(doc.with_path(body_location.clone())),
            Err(e) => return Err(InputError::new(body_location, e.what)),
        },
    };
    build_request(
        ParsedLine {
            method,
            node,
            target,
            body,
            body_location,
        },
        cx,
    )
}

/// Suffix of error locations in the body.
const BODY_LOCATION_SUFFIX: &str = ".body";

fn build_request(parsed: ParsedLine<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    let ParsedLine {
        method,
        node,
        target,
        body,
        body_location,
    } = parsed;
    if cx.spec.http.is_empty() {
        return method.error("this lab has no HTTP forms; use \"request\" instead");
    }
    let (path, query) = target.text.split_once('?').unwrap_or((&target.text, ""));
    let fits =
        |route: &&HttpRoute| route.method == method.text && route.capture_args(path).is_some();
    let Some(route) = cx.spec.http.iter().find(fits) else {
        let message = format!(
            "this lab has no {} {}; it has {}",
            method.text,
            path,
            format_routes(cx.spec)
        );
        return target.error(message);
    };
    let server = resolve_node(&quote(&node.text), &node.location, route.at, cx)?;
    let operation = cx
        .spec
        .operation(route.operation)
        .expect("an HTTP form names an operation of its lab");
    let mut query = Query::parse(query, &target.location)?;
    let empty_body = JsonValue::parse("{}")?.with_path(body_location);
    if let Some(body) = body.as_ref().filter(|_| !route.takes_body()) {
        return body.error(format!("{} takes no body", route.usage()));
    }
    let mut body = body.as_ref().unwrap_or(&empty_body).object()?;
    let mut args = Fields::default();
    for param in operation.args {
        if let Some(value) = read_argument(
            route, param, path, &target, server, &mut query, &mut body, cx,
        )? {
            args.set(param.name, value);
        }
    }
    let performer = resolve_performer(route, server, &mut query, &mut body, cx)?;
    query.finish(route)?;
    body.finish()?;
    assert_performer_accepts_operation(operation, performer, cx);
    Ok(Action::Request(RequestAction {
        node: performer,
        operation,
        args,
    }))
}

/// The value of an argument, if the line gives one.
#[expect(
    clippy::too_many_arguments,
    reason = "an argument may come from any part of the line"
)]
fn read_argument(
    route: &HttpRoute,
    param: &Param,
    path: &str,
    target: &LinePart,
    server: NodeId,
    query: &mut Query,
    body: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<Option<Value>, InputError> {
    if route.asked == Some(param.name) {
        return Ok(Some(Value::Node(server)));
    }
    let captured = route
        .capture_args(path)
        .unwrap_or_default()
        .into_iter()
        .find(|(name, _)| *name == param.name);
    if let Some((_, text)) = captured {
        return parse_text_value(
            &percent_decode(text, false, &target.location)?,
            param,
            &target.location,
            cx,
        )
        .map(Some);
    }
    if let Some(key) = route.query.iter().find(|key| key.name == param.name) {
        return match query.take(key.name) {
            Some(text) => parse_text_value(&text, param, &query.location, cx).map(Some),
            None if key.required => {
                let message = format!(
                    "the key {} is missing from the query: {}",
                    quote(key.name),
                    route.usage()
                );
                Err(InputError::new(query.location.clone(), message))
            }
            None => Ok(None),
        };
    }
    let Some(key) = route.body.iter().find(|key| key.name == param.name) else {
        return Ok(None);
    };
    let doc = if key.required {
        Some(body.need(key.name)?)
    } else {
        body.take(key.name)
    };
    doc.map(|doc| param.takes.read(&doc, cx.names, cx.roles))
        .transpose()
}

/// The process that performs the operation: the one in the line, the named client, or the first
/// client.
fn resolve_performer(
    route: &HttpRoute,
    server: NodeId,
    query: &mut Query,
    body: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<NodeId, InputError> {
    let HttpTarget::Client { role, key } = route.performer else {
        return Ok(server);
    };
    if let Some(doc) = if route.takes_body() {
        body.take(key)
    } else {
        None
    } {
        return read_node(&doc, cx.names, cx.roles, &[role]);
    }
    if let Some(text) = if route.takes_body() {
        None
    } else {
        query.take(key)
    } {
        return resolve_node(&quote(&text), &query.location, &[role], cx);
    }
    match cx.roles.iter().position(|r| *r == role) {
        Some(first) => Ok(first as NodeId),
        None => Err(InputError::new(
            query.location.clone(),
            format!("there is no {role} to send this request"),
        )),
    }
}

/// Panics if the performer's role does not accept the operation, which is a bug in the lab's table.
fn assert_performer_accepts_operation(
    operation: &Operation,
    performer: NodeId,
    cx: &ParseContext<'_>,
) {
    let role = cx.roles[usize::from(performer)];
    assert!(
        operation.is_taken_by(role),
        "{role}s do not perform {}",
        operation.name
    );
}

/// Resolves a process name given as a JSON string.
fn resolve_node(
    json: &str,
    location: &str,
    allowed: &[&str],
    cx: &ParseContext<'_>,
) -> Result<NodeId, InputError> {
    read_node(
        &JsonValue::parse(json)?.with_path(location.to_string()),
        cx.names,
        cx.roles,
        allowed,
    )
}

/// A value from a path or a query, where everything is text.
fn parse_text_value(
    text: &str,
    param: &Param,
    location: &str,
    cx: &ParseContext<'_>,
) -> Result<Value, InputError> {
    let quoted = quote(text);
    let doc = match param.takes {
        ParamType::Int { .. }
        | ParamType::Millis { .. }
        | ParamType::MillisRange { .. }
        | ParamType::Bool => JsonValue::parse(text),
        _ => JsonValue::parse(&quoted),
    };
    let doc = doc
        .or_else(|_| JsonValue::parse(&quoted))?
        .with_path(format!("{location}.{}", param.name));
    param.takes.read(&doc, cx.names, cx.roles)
}

/// The keys of a query that have not been taken yet.
struct Query {
    fields: Vec<(String, String)>,
    location: String,
}

impl Query {
    fn parse(text: &str, location: &str) -> Result<Query, InputError> {
        let mut fields: Vec<(String, String)> = Vec::new();
        for pair in text.split('&').filter(|pair| !pair.is_empty()) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let (key, value) = (
                percent_decode(key, true, location)?,
                percent_decode(value, true, location)?,
            );
            if fields.iter().any(|(known, _)| *known == key) {
                let message = format!("the key {} appears twice in the query", quote(&key));
                return Err(InputError::new(location, message));
            }
            fields.push((key, value));
        }
        Ok(Query {
            fields,
            location: location.to_string(),
        })
    }

    fn take(&mut self, key: &str) -> Option<String> {
        let at = self.fields.iter().position(|(known, _)| known == key)?;
        Some(self.fields.remove(at).1)
    }

    fn finish(self, route: &HttpRoute) -> Result<(), InputError> {
        let Some((key, _)) = self.fields.first() else {
            return Ok(());
        };
        let known: Vec<&str> = route.keys(false).map(|key| key.name).collect();
        let hint = if known.is_empty() {
            "no keys are allowed here".into()
        } else {
            format!("valid keys: {}", known.join(", "))
        };
        Err(InputError::new(
            self.location,
            format!("unknown key {} in the query ({hint})", quote(key)),
        ))
    }
}

/// Undoes percent-encoding: `%20` is a space.
fn percent_decode(text: &str, plus_is_space: bool, location: &str) -> Result<String, InputError> {
    // The library would leave a malformed escape as it is.
    if text
        .split('%')
        .skip(1)
        .any(|rest| rest.bytes().take_while(u8::is_ascii_hexdigit).count() < 2)
    {
        return Err(InputError::new(
            location,
            format!("expected two hex digits after each % in {text}"),
        ));
    }
    let spaced = if plus_is_space {
        text.replace('+', " ")
    } else {
        text.to_string()
    };
    let bytes = percent_encoding::percent_decode_str(&spaced).collect();
    let to_error = |_| InputError::new(location, format!("{text} does not decode to valid UTF-8"));
    String::from_utf8(bytes).map_err(to_error)
}
