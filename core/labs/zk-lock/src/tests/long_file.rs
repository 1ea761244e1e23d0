//! A file with more lines than a record lists.

use super::helpers::{client_request, run_actions};
use super::trace_lines;
use serde_json::json;

#[test]
fn a_read_lists_the_whole_file_and_an_append_its_end() {
    let mut lines = Vec::from_iter((0..70).map(|line| line.to_string()));
    let setup = format!(r#""servers":1,"file":{}"#, json!({"lines": lines}));
    let actions = [
        (100, client_request(1, "append", r#""text":"new""#)),
        (500, client_request(1, "read", "")),
    ];
    let mut replies = trace_lines(&run_actions(&setup, &actions, 1_000));
    replies.retain(|line| line["kind"] == "reply");
    let [append, read] = [0, 1].map(|index| &replies[index]["data"]);
    lines.push("new".into());
    assert_eq!(append["earlier_lines"], 7);
    assert_eq!(append["lines"], json!(lines[7..]));
    assert_eq!(read["lines"], json!(lines));
    assert_eq!(read.get("earlier_lines"), None);
}
