//! Parses HTTP-style requests such as `POST node1 /put {"key":"x","value":1}`.
//!
//! The syntax mirrors the services that the labs model; no real HTTP is involved. A line has a
//! method, a process, a path with a query, and an optional JSON body. It is matched against the
//! lab's [`HttpRoute`]s and becomes an ordinary [`Action::Request`].
//!
//! Path and query values are percent-decoded (RFC 3986, §2.1). In a query, `+` is a space (WHATWG
//! URL, `application/x-www-form-urlencoded`).

use crate::ParseContext;
use crate::words::{Fragment, join, to_json};
use lightcone_base::json::{InputError, JsonValue, quote};
use lightcone_spec::{Fields, HttpKey, HttpRoute, HttpTarget, Param, ParamType, Value};
use lightcone_trace::{Action, NodeId, RequestAction};

/// Whether a word has the form of a method.
pub fn is_method(word: &str) -> bool {
    word.len() > 2 && word.bytes().all(|b| b.is_ascii_uppercase())
}

/// Parses a request line. Errors give the column.
pub fn parse(line: &str, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    read_line(line, &|column| format!("column {column}"), cx)
}

pub(crate) fn validate(
    action: Action,
    location: &str,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    cx.validate(action)
        .map_err(|invalid| InputError::new(location, invalid.to_string()))
}

/// Reads a scenario's `"http"` value: a line, or an object with `method`, `node`, `path` and an
/// optional `body`.
pub(crate) fn read(doc: &JsonValue<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    if doc.is_string() {
        return read_line(&doc.string()?, &|_| doc.path().into(), cx);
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
            location: doc.path().into(),
        })
    };
    let parts = [part("method")?, part("node")?, part("path")?];
    let body = object.take("body");
    object.finish()?;
    build_request(parts, body, format!("{}.body", doc.path()), cx)
}

/// `location` describes a column for error messages.
fn read_line(
    line: &str,
    location: &dyn Fn(usize) -> String,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    let mut rest = Fragment::of(line).skip(0);
    let [method, node, target] = std::array::from_fn(|_| {
        let location = location(rest.column);
        let (text, after) = rest.split_first();
        rest = after;
        LinePart {
            text: text.into(),
            location,
        }
    });
    if target.text.is_empty() && !cx.spec.http.is_empty() {
        return target.error(format!(
            "expected a method, a process and a path: {}",
            format_routes(cx)
        ));
    }
    let body_location = location(rest.column) + ".body";
    let body = match rest.text.trim_end() {
        "" => None,
        text => Some(JsonValue::parse(text).map_err(|e| InputError::new(&body_location, e.what))?),
    };
    build_request([method, node, target], body, body_location, cx)
}

/// The forms of a lab in one list, for errors.
fn format_routes(cx: &ParseContext<'_>) -> String {
    join(cx.spec.http.iter().map(HttpRoute::usage), "; ")
}

fn build_request(
    [method, node, target]: [LinePart; 3],
    body: Option<JsonValue<'_>>,
    body_location: String,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    if cx.spec.http.is_empty() {
        return method.error("this lab has no HTTP forms; use \"request\" instead");
    }
    let (path, query) = target.text.split_once('?').unwrap_or((&target.text, ""));
    let mut routes = cx
        .spec
        .http
        .iter()
        .filter(|route| route.method == method.text);
    let Some((route, captured)) = routes.find_map(|route| Some((route, route.capture_args(path)?)))
    else {
        return target.error(format!(
            "this lab has no {} {path}; it has {}",
            method.text,
            format_routes(cx)
        ));
    };
    let server = node.read_node(route.at, cx)?;
    let operation = cx
        .spec
        .operation(route.operation)
        .expect("an HTTP form names an operation of its lab");
    let mut query = Query::parse(query, &target)?;
    let has_body = body.is_some();
    let body = body
        .unwrap_or(JsonValue::parse("{}")?)
        .with_path(body_location);
    if has_body && !route.takes_body() {
        return body.error(format!("{} takes no body", route.usage()));
    }
    let mut body = body.object()?;

    let mut args = Fields::default();
    for param in operation.args {
        let is_param = |key: &&HttpKey| key.name == param.name;
        let value = if route.asked == Some(param.name) {
            Value::Node(server)
        } else if let Some((_, text)) = captured.iter().find(|(name, _)| *name == param.name) {
            target.decode(text, false)?.read_value(param, cx)?
        } else if let Some(key) = route.query.iter().find(is_param) {
            match query.take(key.name) {
                Some(value) => value.read_value(param, cx)?,
                None if key.required => {
                    return target.error(format!(
                        "the key {} is missing from the query: {}",
                        quote(key.name),
                        route.usage()
                    ));
                }
                None => continue,
            }
        } else {
            match route.body.iter().find(is_param) {
                Some(key) if key.required => cx.read_value(&body.need(key.name)?, param)?,
                Some(key) if let Some(doc) = body.take(key.name) => cx.read_value(&doc, param)?,
                _ => continue,
            }
        };
        args.set(param.name, value);
    }

    // The process in the line performs the operation, or else the named client, or the first one.
    let mut node = server;
    if let HttpTarget::Client { role, key } = route.performer {
        node = if route.keys(true).any(|own| own.name == key && own.required) {
            cx.read_node(&body.need(key)?, &[role])?
        } else if let Some(doc) = body.take(key) {
            cx.read_node(&doc, &[role])?
        } else if !route.takes_body()
            && let Some(name) = query.take(key)
        {
            name.read_node(&[role], cx)?
        } else if let Some(first) = cx.roles.iter().position(|r| *r == role) {
            first as NodeId
        } else {
            return target.error(format!("there is no {role} to send this request"));
        };
    }
    query.finish(route)?;
    body.finish()?;
    // This would be a bug in the lab's table.
    let role = cx.roles[usize::from(node)];
    assert!(
        operation.is_taken_by(role),
        "{role}s do not perform {}",
        operation.name
    );
    Ok(Action::Request(RequestAction {
        node,
        operation,
        args,
    }))
}

/// A part of a line, with its location for error messages.
struct LinePart {
    text: String,
    location: String,
}

impl LinePart {
    fn error<T>(&self, message: impl Into<String>) -> Result<T, InputError> {
        Err(InputError::new(&self.location, message))
    }

    fn read_node(&self, roles: &[&str], cx: &ParseContext<'_>) -> Result<NodeId, InputError> {
        cx.read_node(&JsonValue::parse(&quote(&self.text))?, roles)
            .or_else(|e| self.error(e.what))
    }

    /// Reads a value from a path or a query, where everything is text.
    fn read_value(&self, param: &Param, cx: &ParseContext<'_>) -> Result<Value, InputError> {
        let json = match param.takes {
            ParamType::Int { .. }
            | ParamType::Millis { .. }
            | ParamType::MillisRange { .. }
            | ParamType::Bool => to_json(&self.text),
            _ => quote(&self.text),
        };
        let location = format!("{}.{}", self.location, param.name);
        cx.read_value(&JsonValue::parse(&json)?.with_path(location), param)
    }

    /// Undoes percent-encoding in a piece of this part: `%20` is a space.
    fn decode(&self, piece: &str, plus_is_space: bool) -> Result<LinePart, InputError> {
        // The library would leave a malformed escape as it is.
        let mut escapes = piece.split('%').skip(1);
        if escapes.any(|rest| rest.bytes().take_while(u8::is_ascii_hexdigit).count() < 2) {
            return self.error(format!("expected two hex digits after each % in {piece}"));
        }
        let spaced = piece.replace('+', if plus_is_space { " " } else { "+" });
        match percent_encoding::percent_decode_str(&spaced).decode_utf8() {
            Ok(text) => Ok(LinePart {
                text: text.into(),
                location: self.location.clone(),
            }),
            Err(_) => self.error(format!("{piece} does not decode to valid UTF-8")),
        }
    }
}

/// The keys of a query that have not been taken yet.
struct Query(Vec<(String, LinePart)>);

impl Query {
    fn parse(text: &str, target: &LinePart) -> Result<Query, InputError> {
        let mut query = Query(Vec::new());
        for pair in text.split('&').filter(|pair| !pair.is_empty()) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let key = target.decode(key, true)?.text;
            let value = target.decode(value, true)?;
            if query.take(&key).is_some() {
                return target.error(format!(
                    "the key {} appears twice in the query",
                    quote(&key)
                ));
            }
            query.0.push((key, value));
        }
        Ok(query)
    }

    fn take(&mut self, key: &str) -> Option<LinePart> {
        let at = self.0.iter().position(|(known, _)| known == key)?;
        Some(self.0.remove(at).1)
    }

    fn finish(self, route: &HttpRoute) -> Result<(), InputError> {
        let Some((key, value)) = self.0.first() else {
            return Ok(());
        };
        let known = join(route.keys(false).map(|key| key.name), ", ");
        let hint = if known.is_empty() {
            "no keys are allowed here".into()
        } else {
            format!("valid keys: {known}")
        };
        value.error(format!("unknown key {} in the query ({hint})", quote(key)))
    }
}
