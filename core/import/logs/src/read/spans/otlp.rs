//! The JSON encoding of the OpenTelemetry protocol (OTLP), and what other protobuf libraries make
//! of the same messages: enums as names, keys in snake case, and ids in Base64.

use super::file::SpanFile;
use super::object::Object;
use super::span::{Kind, Nanos, Span, Tags, find_tag, instance_of};
use crate::format::spans::OTLP_SCOPE_KEYS;
use crate::read::json::value_text;

/// `batches` is Grafana Tempo's name.
pub(super) const RESOURCE_KEYS: [&str; 3] = ["resourceSpans", "resource_spans", "batches"];
const TRACE_ID: [&str; 2] = ["traceId", "trace_id"];
const SPAN_ID: [&str; 2] = ["spanId", "span_id"];

pub(super) fn read_request(request: &Object<'_>, file: &mut SpanFile<'_>) {
    for batch in request.objects(&RESOURCE_KEYS) {
        let resource = batch
            .object(&["resource"])
            .map(|resource| attributes(&resource))
            .unwrap_or_default();
        let service = find_tag(&resource, &["service.name"]).unwrap_or_default();
        let instance = instance_of(&resource);
        for object in batch
            .objects(&OTLP_SCOPE_KEYS)
            .flat_map(|scope| scope.objects(&["spans"]))
        {
            let span = read_span(&object);
            file.add(
                &object,
                span.map(|span| {
                    [Span {
                        service: service.into(),
                        instance: instance.clone(),
                        ..span
                    }]
                }),
            );
        }
    }
}

fn read_span(object: &Object<'_>) -> Result<Span, String> {
    let end = object.time(&["endTimeUnixNano", "end_time_unix_nano"], 1)?;
    // Protobuf omits a time of 0.
    let start = object
        .time(&["startTimeUnixNano", "start_time_unix_nano"], 1)?
        .or(end.map(|_| 0));
    let failure = object.object(&["status"]).filter(|status| {
        matches!(
            status.text(&["code"]).to_ascii_uppercase().as_str(),
            "2" | "STATUS_CODE_ERROR" | "ERROR"
        )
    });

    Ok(Span {
        trace_id: object.required_id(&TRACE_ID)?,
        id: object.required_id(&SPAN_ID)?,
        parent_id: object.id(&["parentSpanId", "parent_span_id"]),
        links: object
            .objects(&["links"])
            .filter_map(|link| link.id(&TRACE_ID).zip(link.id(&SPAN_ID)))
            .collect(),
        name: object.text(&["name"]),
        kind: match object.text(&["kind"]).as_str() {
            "2" => Kind::Server,
            "3" => Kind::Client,
            "4" => Kind::Producer,
            "5" => Kind::Consumer,
            name => Kind::from_name(name),
        },
        start,
        // Only finished spans are exported.
        duration: Some(end.map_or(0, |end| end - start.unwrap_or(0))),
        error: failure.map(|status| status.text(&["message"])),
        tags: attributes(object),
        notes: object
            .objects(&["events"])
            .map(|event| read_event(&event, start))
            .collect(),
        ..Span::default()
    })
}

/// The time and text of a span's event. An event without a time gets the span's start.
fn read_event(event: &Object<'_>, span_start: Option<Nanos>) -> (Nanos, String) {
    let time = event
        .time(&["timeUnixNano", "time_unix_nano"], 1)
        .ok()
        .flatten();
    let details: String = attributes(event)
        .into_iter()
        .map(|(key, value)| format!(", {key}={value}"))
        .collect();
    (
        time.or(span_start).unwrap_or(0),
        event.text(&["name"]) + &details,
    )
}

fn attributes(owner: &Object<'_>) -> Tags {
    let read = |pair: Object<'_>| {
        let value = pair
            .object(&["value"])
            .map_or_else(|| pair.text(&["value"]), |value| any_value(&value));
        (pair.text(&["key"]), value)
    };
    owner.objects(&["attributes"]).map(read).collect()
}

/// An `AnyValue` has one key, which names its type. Values that are nested more deeply than a list
/// stay JSON.
fn any_value(value: &Object<'_>) -> String {
    let only_value = |value: &Object<'_>| {
        value
            .fields
            .values()
            .next()
            .map(|raw| value_text(raw))
            .unwrap_or_default()
    };
    match value.object(&["arrayValue", "array_value"]) {
        Some(list) => list
            .objects(&["values"])
            .map(|item| only_value(&item))
            .collect::<Vec<_>>()
            .join(", "),
        None => only_value(value),
    }
}
