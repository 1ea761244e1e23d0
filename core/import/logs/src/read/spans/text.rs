//! The wording of events, their fields and the labels of traces.

use super::events::{Action, Event};
use super::span::{MICROSECOND, Nanos, Span};
use super::tree::SpanTree;
use lightcone_base::format::{pluralize, shorten};
use lightcone_base::json::millis_text;

/// Names can be whole SQL statements or URLs. The fields have the rest.
const NAME_CHARS_MAX: usize = 60;
/// Enough of a trace id to find it in the tool that it came from.
const ID_CHARS: usize = 7;
const HTTP_METHODS: [&str; 7] = ["GET", "POST", "PUT", "DELETE", "PATCH", "HEAD", "OPTIONS"];

/// Such as `shop: GET /cart, 8 spans, 12.5 ms, trace 5b8efff`.
pub(super) fn label(tree: &SpanTree) -> String {
    let root = tree.top_down[0];
    let span = &tree.spans[root];
    let node = &tree.nodes[root];
    let id: String = span
        .trace_id
        .trim_start_matches('0')
        .chars()
        .take(ID_CHARS)
        .collect();
    let service = &tree.services[node.lane];
    let spans = pluralize(tree.spans.len() as u64, "span", "spans");
    let duration = span
        .duration
        .map(|nanos| format!(", {}", duration(nanos)))
        .unwrap_or_default();
    shorten(
        &format!(
            "{service}: {}, {spans}{duration}, trace {id}",
            operation(span)
        ),
        3 * NAME_CHARS_MAX,
    )
}

pub(super) fn describe(action: Action, span: &Span) -> String {
    let verb = match action {
        Action::Work => return operation(span),
        Action::End | Action::Return | Action::Result if let Some(reason) = &span.error => {
            let reason = Some(reason.as_str())
                .filter(|reason| !reason.is_empty())
                .or(span.status());
            return format!(
                "error {}",
                reason.map_or_else(|| operation(span), |text| shorten(text, NAME_CHARS_MAX))
            );
        }
        Action::Return | Action::Result => {
            let verb = if action == Action::Return {
                "return"
            } else {
                "result"
            };
            // gRPC's status 0 means OK.
            let status = span.status().map(|status| {
                if status == "0" {
                    "OK".into()
                } else {
                    shorten(status, 20)
                }
            });
            return format!("{verb} {}", status.unwrap_or_else(|| operation(span)));
        }
        Action::Start => "start",
        Action::End => "end",
        Action::Call => "call",
        Action::Send => "send",
        Action::Receive => "receive",
    };
    match operation(span) {
        name if name.split(' ').next() == Some(verb) => name,
        name => format!("{verb} {name}"),
    }
}

/// The span's name. HTTP spans are often named only after their method, so those get their path
/// too.
fn operation(span: &Span) -> String {
    let method = span
        .name
        .strip_prefix("HTTP ")
        .unwrap_or(&span.name)
        .to_ascii_uppercase();
    let path = span.tag(&[
        "http.route",
        "url.path",
        "http.path",
        "http.target",
        "url.full",
        "http.url",
    ]);
    let name = match path {
        Some(url) if HTTP_METHODS.contains(&method.as_str()) => {
            &format!("{method} {}", url_path(url))
        }
        _ if span.name.is_empty() => "unnamed span",
        _ => &span.name,
    };
    shorten(name, NAME_CHARS_MAX)
}

/// The `/cart` of `http://shop/cart?id=1` and of `/cart?id=1`.
fn url_path(url: &str) -> &str {
    let path = match url.split_once("://") {
        Some((_, rest)) => rest.find('/').map_or("/", |at| &rest[at..]),
        None => url,
    };
    path.split('?').next().unwrap_or_default()
}

/// The details of an event. Tags and notes are listed once for a span, at its start.
pub(super) fn fields(event: &Event, action: Action, span: &Span) -> Vec<(String, String)> {
    let is_inferred = event.is_inferred;
    let is_end = matches!(action, Action::End | Action::Return | Action::Result);
    let time = if is_inferred {
        None
    } else if is_end && let (Some(start), Some(duration)) = (span.start, span.duration) {
        Some(start + duration)
    } else {
        span.start
    };

    // The diagram labels and colours arrows by this.
    let message_kind = match action {
        Action::Call | Action::Send => Some(operation(span)),
        Action::Return if span.error.is_some() => Some("error".into()),
        Action::Return => Some(format!("{} reply", operation(span))),
        _ => None,
    };

    let standard = [
        (
            "inferred",
            is_inferred.then(|| "only the other service recorded this".into()),
        ),
        ("type", message_kind),
        (
            "span",
            Some(span.name.clone()).filter(|name| !name.is_empty()),
        ),
        ("time", time.map(timestamp)),
        ("duration", span.duration.map(duration)),
        (
            "failure",
            span.error.clone().filter(|reason| !reason.is_empty()),
        ),
        (
            "instance",
            Some(span.instance.clone()).filter(|name| !name.is_empty() && !is_inferred),
        ),
        ("span id", Some(span.id.clone())),
        ("trace id", Some(span.trace_id.clone())),
    ];
    let mut fields: Vec<_> = standard
        .into_iter()
        .filter_map(|(name, value)| Some((name.into(), value?)))
        .collect();

    if event.is_start && !is_inferred {
        fields.extend(span.tags.iter().cloned());
        let since_start =
            |time: &Nanos| format!("after {}", duration(time - span.start.unwrap_or(*time)));
        fields.extend(
            span.notes
                .iter()
                .map(|(time, text)| (since_start(time), text.clone())),
        );
    }
    fields
}

pub(super) fn duration(nanos: Nanos) -> String {
    match u64::try_from(nanos.max(0) / MICROSECOND).unwrap_or(u64::MAX) {
        0 if nanos > 0 => format!("{nanos} ns"),
        micros @ ..1_000_000 => format!("{} ms", millis_text(micros)),
        micros => format!("{} s", millis_text(micros / 1_000)),
    }
}

/// The time of day as the service recorded it.
fn timestamp(nanos: Nanos) -> String {
    let micros = (nanos / MICROSECOND).rem_euclid(86_400_000_000);
    let seconds = micros / 1_000_000;
    format!(
        "{:02}:{:02}:{:02}.{:06} UTC",
        seconds / 3_600,
        seconds / 60 % 60,
        seconds % 60,
        micros % 1_000_000
    )
}
