//! The JSON of Jaeger's UI and query API.

use super::file::SpanFile;
use super::object::Object;
use super::span::{Kind, MICROSECOND, Nanos, Span, Tags, instance_of};
use std::collections::BTreeMap;

/// Where a span was recorded.
#[derive(Clone, Default)]
struct Process {
    service: String,
    instance: String,
}

impl Process {
    fn read(object: &Object<'_>) -> Process {
        Process {
            service: object.text(&["serviceName"]),
            instance: instance_of(&key_values(object, "tags")),
        }
    }
}

pub(super) fn read_trace(trace: &Object<'_>, file: &mut SpanFile<'_>) {
    let table = trace
        .object(&["processes"])
        .map(|table| table.fields)
        .unwrap_or_default();
    let processes: BTreeMap<String, Process> = table
        .into_iter()
        .filter_map(|(id, process)| Some((id, Process::read(&Object::parse(process)?))))
        .collect();
    for object in trace.objects(&["spans"]) {
        file.add(
            &object,
            read_span(&object, processes.get(&object.text(&["processID"]))).map(|span| [span]),
        );
    }
}

/// Reads a span outside a trace, as Jaeger stores it in Elasticsearch.
pub(super) fn read_lone_span(object: &Object<'_>, file: &mut SpanFile<'_>) {
    file.add(object, read_span(object, None).map(|span| [span]));
}

fn read_span(object: &Object<'_>, process: Option<&Process>) -> Result<Span, String> {
    let process = process
        .cloned()
        .or_else(|| object.object(&["process"]).map(|own| Process::read(&own)));
    let Process { service, instance } = process.unwrap_or_default();
    let start = object.time(&["startTime"], MICROSECOND)?;
    let mut span = Span {
        trace_id: object.required_id(&["traceID"])?,
        id: object.required_id(&["spanID"])?,
        service,
        instance,
        name: object.text(&["operationName"]),
        start,
        duration: Some(object.time(&["duration"], MICROSECOND)?.unwrap_or(0)),
        tags: key_values(object, "tags"),
        notes: object
            .objects(&["logs"])
            .map(|log| read_log(&log, start))
            .collect(),
        ..Span::default()
    };

    // The first reference within the trace is the parent, unless the span only follows it.
    for reference in object.objects(&["references"]) {
        let Some(id) = reference.id(&["spanID"]) else {
            continue;
        };
        let trace_id = reference
            .id(&["traceID"])
            .unwrap_or_else(|| span.trace_id.clone());
        if span.parent_id.is_none()
            && trace_id == span.trace_id
            && reference.text(&["refType"]) != "FOLLOWS_FROM"
        {
            span.parent_id = Some(id);
        } else {
            span.links.push((trace_id, id));
        }
    }

    // Older versions name the parent directly, and write 0 for none.
    if span.parent_id.is_none() && span.links.is_empty() && object.text(&["parentSpanID"]) != "0" {
        span.parent_id = object.id(&["parentSpanID"]);
    }

    span.kind = Kind::from_name(span.tag(&["span.kind"]).unwrap_or_default());
    span.read_error_tags();
    Ok(span)
}

/// The time and text of a span's log entry. An entry without a time gets the span's start.
fn read_log(log: &Object<'_>, span_start: Option<Nanos>) -> (Nanos, String) {
    let time = log.time(&["timestamp"], MICROSECOND).ok().flatten();
    let parts: Vec<String> = key_values(log, "fields")
        .into_iter()
        .map(|(key, value)| {
            if key == "event" {
                value
            } else {
                format!("{key}={value}")
            }
        })
        .collect();
    (time.or(span_start).unwrap_or(0), parts.join(", "))
}

fn key_values(owner: &Object<'_>, key: &str) -> Tags {
    owner
        .objects(&[key])
        .map(|pair| (pair.text(&["key"]), pair.text(&["value"])))
        .collect()
}
