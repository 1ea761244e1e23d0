//! Recognises the JSON of other tools by its keys.

use super::{FileKind, USE_A_LOG, unsupported};
use lightcone_base::json::split_records;
use lightcone_log_import::is_json_event;

const EXPORT_SPANS: &str =
    "export the spans as OTLP JSON, for example with the Collector's file exporter";

/// Each format with keys that all appear near its start.
const FORMATS: [(&[&str], FileKind); 12] = [
    (&["traceEvents"], CHROME_TRACE),
    (&["ph", "pid", "ts"], CHROME_TRACE),
    (&["log", "creator", "entries"], HAR),
    (&["log", "creator", "pages"], HAR),
    (
        &["resourceMetrics"],
        unsupported("OpenTelemetry metrics", EXPORT_SPANS),
    ),
    (
        &["resourceLogs"],
        unsupported("OpenTelemetry logs", EXPORT_SPANS),
    ),
    (
        &["context", "trace_id", "span_id", "parent_id"],
        CONSOLE_SPANS,
    ),
    (&["SpanContext", "TraceID", "SpanID"], CONSOLE_SPANS),
    (
        &["traces", "rootServiceName"],
        unsupported(
            "a list of Tempo's search results",
            "download one of the traces",
        ),
    ),
    (
        &["spans", "operationName"],
        unsupported(
            "spans in one of Jaeger's internal formats",
            "download the trace from Jaeger's UI",
        ),
    ),
    (
        &["cells", "cell_type"],
        unsupported(
            "a Jupyter notebook",
            "save its code as a .py file, or its output as a log",
        ),
    ),
    (
        &["_source", "layers", "frame"],
        unsupported("a packet capture from Wireshark", USE_A_LOG),
    ),
];
const CHROME_TRACE: FileKind = unsupported(
    "a Chrome trace (trace events)",
    "open it in Perfetto, which reads this format",
);
const HAR: FileKind = unsupported(
    "an HTTP archive (HAR)",
    "open it in a browser's developer tools",
);
const CONSOLE_SPANS: FileKind = unsupported(
    "the output of an OpenTelemetry console exporter",
    EXPORT_SPANS,
);

/// The kind of a JSON text that starts with `head`. JSON lines of no known shape may be a log.
pub(super) fn detect(text: &str, head: &str) -> Option<FileKind> {
    if !head.starts_with(['{', '[']) {
        return None;
    }

    let has_key = |key: &&str| {
        head.split(&format!("\"{key}\""))
            .skip(1)
            .any(|rest| rest.trim_start().starts_with(':'))
    };
    let starts_with_object = head
        .trim_start_matches(|c: char| c == '[' || c.is_whitespace())
        .starts_with('{');
    if let Some((_, kind)) = FORMATS
        .iter()
        .find(|(keys, _)| starts_with_object && keys.iter().all(has_key))
    {
        return Some(*kind);
    }

    let mut records = split_records(text);
    let first = match records.next() {
        Some((_, record)) => record.ok()?,
        None => "",
    };
    let is_one_value = head.starts_with('[') || records.next().is_none();
    // A scenario that lacks a key gets a more exact error from its parser.
    let is_other = is_one_value && !is_json_event(first) && !["format", "lab"].iter().any(has_key);
    is_other.then_some(FileKind::Json)
}
