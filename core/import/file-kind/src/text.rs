//! Recognises markup, source code and data files by the shape of their lines.
//!
//! Logs quote all of these, so a single line is never enough unless it is the first.

use super::{FileKind, USE_A_LOG, unsupported};
use lightcone_coherence::{PROCESSORS_MAX, parse_hex_address};
use lightcone_log_import::{ClockKind, Corrections, import_log};
use lightcone_memory_trace::TraceReader;

/// Lines that are examined for source code.
const SOURCE_LINES: usize = 120;
const USE_OUTPUT: &str = "run it, and open the log that it prints";

/// Each language with the starts and ends of its typical lines.
const LANGUAGES: [(FileKind, &[(&str, &str)]); 6] = [
    (
        unsupported("Go source code", USE_OUTPUT),
        &[
            ("func ", "{"),
            ("import (", ""),
            ("import \"", "\""),
            ("type ", "struct {"),
            ("package main", ""),
        ],
    ),
    (
        unsupported("Rust source code", USE_OUTPUT),
        &[
            ("use ", ";"),
            ("fn ", "{"),
            ("pub fn ", "{"),
            ("impl", "{"),
            ("#[derive(", "]"),
        ],
    ),
    (
        unsupported("Java source code", USE_OUTPUT),
        &[
            ("package ", ";"),
            ("import ", ";"),
            ("public ", "{"),
            ("private ", ";"),
        ],
    ),
    (
        unsupported("C or C++ source code", USE_OUTPUT),
        &[
            ("#include ", ">"),
            ("#include ", "\""),
            ("#define ", ""),
            ("int main(", ""),
        ],
    ),
    (
        unsupported("JavaScript or TypeScript source code", USE_OUTPUT),
        &[
            ("const ", ";"),
            ("const ", "{"),
            ("function ", "{"),
            ("export ", "{"),
            ("import ", "';"),
            ("import ", "\";"),
        ],
    ),
    (
        FileKind::Program,
        &[
            ("def ", ":"),
            ("async def ", ":"),
            ("class ", ":"),
            ("if __name__", ":"),
            ("for ", "):"),
        ],
    ),
];

pub(super) fn markup(head: &str) -> Option<FileKind> {
    let tag = head.strip_prefix('<')?;
    let name = tag
        .split(|c: char| c.is_whitespace() || matches!(c, '>' | '/'))
        .next()?
        .to_ascii_lowercase();
    let lower = head.to_ascii_lowercase();
    // A log may begin with a name in angle brackets, such as Erlang's <0.84.0>, but never closes
    // it.
    let is_closed = lower.contains(&format!("</{name}>"));
    if !is_closed && !matches!(&*name, "?xml" | "!doctype" | "!--" | "svg" | "html") {
        return None;
    }
    let is_html = lower.contains("<html")
        || lower.starts_with("<!doctype html")
        || matches!(&*name, "head" | "body" | "div");
    Some(if is_html {
        unsupported(
            "a web page (HTML)",
            "if it shows a log or trace, download the raw file instead",
        )
    } else if lower.contains("<svg") {
        FileKind::Svg
    } else {
        unsupported("an XML document", USE_A_LOG)
    })
}

pub(super) fn source_code(head: &str) -> Option<FileKind> {
    let lines: Vec<&str> = head
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();
    let first = lines.first()?;
    if first.starts_with("#!/") {
        return Some(if first.contains("python") {
            FileKind::Program
        } else {
            unsupported("a script", USE_OUTPUT)
        });
    }

    // Code in a guide or around a scenario is an example.
    let has_fence = lines.iter().any(|line| line.starts_with("```"));
    if has_fence && (first.starts_with("```json") || starts_markdown(first)) {
        return None;
    }

    let count = |kind: FileKind, patterns: &[(&str, &str)]| {
        let is_typical = |line: &&&str| {
            let fits = |(start, end): &(&str, &str)| line.starts_with(start) && line.ends_with(end);
            let is_import = kind == FileKind::Program && is_python_import(line);
            is_import || patterns.iter().any(fits)
        };
        // The start has the imports, and the rest may be a few long functions.
        lines.iter().take(SOURCE_LINES).filter(is_typical).count()
    };
    let counts = LANGUAGES
        .iter()
        .map(|(kind, patterns)| (*kind, count(*kind, patterns)));
    let (kind, count) = counts.max_by_key(|(_, count)| *count)?;
    (count >= 2 && 30 * count >= lines.len().min(SOURCE_LINES)).then_some(kind)
}

fn starts_markdown(line: &str) -> bool {
    line == "---" || line.starts_with("# ")
}

fn is_python_import(line: &str) -> bool {
    let is_module = |name: &str| {
        name.chars()
            .all(|c| c.is_alphanumeric() || matches!(c, '_' | '.'))
    };
    let words = Vec::from_iter(line.split(' '));
    matches!(words[..], ["import", name] | ["from", name, "import", ..] if is_module(name))
}

/// Memory traces, Jepsen's results, Markdown, YAML, and spans that are printed as text.
pub(super) fn data(head: &str) -> Option<FileKind> {
    let lines: Vec<&str> = head
        .lines()
        .filter(|line| !line.trim().is_empty())
        .collect();
    let first = *lines.first()?;
    let count = |start: &str| lines.iter().filter(|line| line.starts_with(start)).count();
    let is_markdown = starts_markdown(first) && (count("## ") > 0 || count("```") > 1);
    if is_memory_trace(head, &lines) {
        Some(FileKind::MemoryTrace)
    } else if first.starts_with("{:") && head.contains(":valid? ") {
        Some(unsupported(
            "the results of a Jepsen or Maelstrom test",
            "open the test's history.edn instead",
        ))
    } else if first.starts_with("resource_spans {") || head.contains("ResourceSpans #0") {
        Some(unsupported(
            "OpenTelemetry spans printed as text",
            "export them as OTLP JSON with the Collector's file exporter",
        ))
    } else if is_markdown && !is_yaml(&lines) {
        Some(unsupported(
            "a Markdown document",
            "if it contains a log, save that part as a file of its own",
        ))
    } else {
        (is_yaml(&lines) && !has_vector_clocks(head))
            .then_some(unsupported("a YAML document", USE_A_LOG))
    }
}

/// A name with `before:` and `after:` below it has the shape of YAML.
fn has_vector_clocks(head: &str) -> bool {
    let Some(imported) = import_log(head, &[], &Corrections::default()) else {
        return false;
    };
    imported.log.executions.iter().any(|execution| {
        execution.hosts.len() > 1
            && (execution.clocks == ClockKind::Vector || execution.has_version_vectors())
    })
}

fn is_memory_trace(head: &str, lines: &[&str]) -> bool {
    // The reader ignores text after an address, so it would accept `1 2024 became leader`.
    let is_bare_access = |line: &&&str| {
        let words = || line.split([' ', '\t', ',']).filter(|word| !word.is_empty());
        let is_address = |word: &str| word.len() > 2 && parse_hex_address(word).is_some();
        let is_label = |word: &str| {
            word.len() <= 2 || ["read", "write"].contains(&&*word.to_ascii_lowercase())
        };
        words().any(is_address) && words().all(|word| is_address(word) || is_label(word))
    };
    let accesses = lines.iter().filter(is_bare_access).count();
    2 * accesses > lines.len() && TraceReader::new(PROCESSORS_MAX).recognises(head)
}

/// A log's lines may all look like `S1: text`, so YAML must also have nested keys.
fn is_yaml(lines: &[&str]) -> bool {
    let lines: Vec<&str> = lines
        .iter()
        .copied()
        .filter(|line| !line.trim_start().starts_with('#') && *line != "---")
        .collect();
    let (nested, top): (Vec<&str>, Vec<&str>) = lines
        .iter()
        .partition(|line| line.starts_with(' ') || line.starts_with("- "));

    // The last line may be cut off.
    let has_only_keys = top
        .iter()
        .rev()
        .skip(1)
        .all(|line| starts_with_yaml_key(line));
    let opens_block =
        |pair: &[&str]| pair[0].trim_end().ends_with(':') && pair[1].starts_with([' ', '-']);
    let nested_keys = nested
        .iter()
        .filter(|line| starts_with_yaml_key(line.trim_start_matches([' ', '-'])))
        .count();
    has_only_keys && 4 * nested_keys >= lines.len() && lines.windows(2).any(opens_block)
}

/// Whether a line is like `image: raft` or `services:`.
fn starts_with_yaml_key(line: &str) -> bool {
    let key = line
        .split_once(": ")
        .map(|(key, _)| key)
        .or_else(|| line.trim_end().strip_suffix(':'));
    let is_key_char = |c: char| c.is_alphanumeric() || "_-./\"".contains(c);
    key.is_some_and(|key| !key.is_empty() && key.chars().all(is_key_char))
}
