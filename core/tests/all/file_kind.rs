use lightcone_file_kind::FileKind;

#[test]
fn other_formats_are_named() {
    for (text, expected) in [
        ("\n<!DOCTYPE html>\n<html><svg/></html>", "web page"),
        ("<?xml version=\"1.0\"?>\n<project>", "XML"),
        ("<log>\n<record>S1 starts</record>\n</log>", "XML"),
        ("<?xml version=\"1.0\"?>\n<svg>", "SVG"),
        (
            "# Two nodes\r\nservices:\r\n  n1:\r\n    image: raft\r\n  n2:\r\n    image: raft\r\n",
            "YAML",
        ),
        ("# Lab 2\n\nMy notes.\n\n## Results\n", "Markdown"),
        (
            "package raft\n\nimport \"fmt\"\n\nfunc tick() {\n}\n",
            "Go source",
        ),
        (
            "import java.util.List;\npublic class Node {\n}\n",
            "Java source",
        ),
        ("#include <stdio.h>\nint main() {}\n", "C or C++"),
        ("use std::io;\nfn main() {\n}\n", "Rust source"),
        ("const a = [1, 0];\nfunction tick() {\n}\n", "JavaScript"),
        ("#!/bin/sh\necho S1\n", "a script"),
        (
            "from anysystem import Process\nclass Node(Process):\n    pass\n",
            ".py file",
        ),
        (r#"{"traceEvents":[{"name":"a""#, "Chrome trace"),
        (r#"[{"name":"a","ph":"B","pid":1,"ts":5},"#, "Chrome trace"),
        (
            r#"{"log":{"version":"1.2","creator":{},"entries":[]}}"#,
            "HAR",
        ),
        (
            "{\"resourceMetrics\":[]}\n{\"resourceMetrics\":[]}",
            "metrics",
        ),
        (
            r#"{"name":"a","context":{"trace_id":"0x1","span_id":"0x2"},"parent_id":null}"#,
            "console exporter",
        ),
        (
            "{\n  \"name\": \"app\",\n  \"a\": [1, 0]\n}",
            "JSON, but not",
        ),
        ("[1, 2]", "JSON, but not"),
        ("{:stats {:count 2},\n :valid? true}", "history.edn"),
        (r#"{"resourceSpans":[]}"#, "lightcone import"),
        ("0 :invoke :read nil\n0 :ok :read 1\n", "lightcone history"),
        ("{:process 0, :type :invoke, :f :read}", "lightcone history"),
        ("```json\n{“format”: “lightcone/1”}\n```", "lightcone run"),
        (
            "{\n\"format\": \"lightcone/1\",\n\"setup\": {\"processes\":3}\n}",
            "lightcone run",
        ),
        ("0 r 1000\n1 w 1004\n", "lightcone memory-trace"),
        (
            "==1== Lackey\n L 1000,8\n M 2000,8\n",
            "lightcone memory-trace",
        ),
    ] {
        let message = FileKind::detect(text)
            .map(FileKind::explain)
            .unwrap_or_default();
        assert!(message.contains(expected), "{text}: {message}");
    }
}

#[test]
fn logs_that_resemble_other_formats_are_logs() {
    for text in [
        "",
        "S1: became leader\nS2: voted\n",
        "S1: state:\n  term 1\nS2: voted\n",
        "<0.84.0> sends ping\n<0.85.0> receives ping\n",
        "<S1> sends ping\n<S2> receives <html>\n",
        "a {\"a\":1}\nsets \"format\" and \"lab\"\n",
        r#"{"process":"a","type":"local","operation":"put","event":"puts","clock":{"a":1}}"#,
        "P1:\n  before: [0, 0]\n  after: [1, 0]\nP2:\n  before: [0, 0]\n  after: [1, 1]\n",
        "[0] starts\n[1] starts\n",
        "[1,0] A starts\n[1,1] B receives\n",
        "1 2024 became leader\n2 2025 voted for 1\n",
        "0 100 send m1\n1 101 receive m1\n",
        "# first run\nS1 starts\nS2 starts\n",
        "S1 starts\nTraceback:\n  File \"a.py\", line 1\n    import raft\n",
        "a {\"a\":1}\n0 :invoke :read nil\nb {\"b\":1}\n0 :ok :read 1\n",
        "{\"node\":\"a\",\"msg\":\"starts\"}",
        "[{\"host\":\"a\",\"event\":\"starts\",\"clock\":{\"a\":1}}]",
        "{\"src\":\"n1\",\"dest\":\"n2\"}\n{\"src\":\"n2\",\"dest\":\"n1\"}\n",
        "(?<host>\\S+) (?<clock>{.*}) (?<event>.*)\n\n",
    ] {
        assert_eq!(FileKind::detect(text), None, "{text}");
    }
}
