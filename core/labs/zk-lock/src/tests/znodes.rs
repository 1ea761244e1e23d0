//! The root node, node names and watches, as a user of ZooKeeper's shell expects them.

use super::dialogue::{act, ask, grants, metric, on};
use super::labels;

fn at_path(client: u64, op: &str, path: &str, more: &str) -> String {
    ask(client, op, &format!(r#""path":"{path}"{more}"#))
}

const SEQUENTIAL: &str = r#","sequential":true"#;
const WATCH: &str = r#","watch":true"#;

#[test]
fn the_root_is_a_node_like_any_other_and_names_are_shown_whole() {
    let steps = [
        ("delete", "/", "", "BadArguments"),
        ("create", "/", "", "NodeExists"),
        ("ls", "/", WATCH, "0 children"),
        ("create", "/job-", SEQUENTIAL, "created job-0000000000"),
        ("create", "/job-", SEQUENTIAL, "created job-0000000001"),
        ("create", "/my-app", "", "created my-app"),
        ("create", "/", SEQUENTIAL, "created 0000000003"),
        ("create", "/my-app/", SEQUENTIAL, "created 0000000000"),
        ("create", "/my-app/my-lock-07", "", "created my-lock-07"),
        ("ls", "/", "", "4 children"),
        ("stat", "/", WATCH, "there since 0:0"),
        ("set", "/", r#","data":"top""#, "ok"),
        ("get", "/", "", "top (version 1)"),
    ];
    let run = act("", &steps.map(|(op, path, more, _)| (500, at_path(1, op, path, more))), 1_500);
    assert_eq!(labels(&run, "c1", "reply"), steps.map(|(op, .., answer)| format!("{op}: {answer}")));
    let mut events = labels(&run, "c1", "receive");
    events.retain(|label| label.ends_with(" /"));
    assert_eq!(events, ["NodeChildrenChanged /", "NodeDataChanged /"]);
}

#[test]
fn the_root_keeps_its_counter_through_a_snapshot_and_a_restart() {
    let create = at_path(1, "create", "/n", SEQUENTIAL);
    let acts = [(500, create.clone()), (600, on("crash", "zk1")), (610, on("restart", "zk1")), (1_500, create)];
    let run = act(r#""servers":1,"snapshot_every":1"#, &acts, 1_800);
    assert_eq!(labels(&run, "c1", "reply"), ["create: created n0000000000", "create: created n0000000001"]);
}

#[test]
fn the_root_can_be_a_lock() {
    let acts = [(500, at_path(1, "lock", "/", "")), (600, at_path(2, "lock", "/", "")), (900, ask(1, "close", ""))];
    assert_eq!(grants(&act("", &acts, 890)), ["c1 /"]);
    let run = act("", &acts, 1_200);
    assert_eq!(grants(&run), ["c1 /", "c2 /"]);
    assert_eq!(run.violations(), []);
}

#[test]
fn a_client_that_watches_a_node_in_two_ways_hears_of_its_deletion_once() {
    for end in [ask(2, "delete", ""), ask(2, "close", "")] {
        // c1 reconnects with its watches, either before or after it has heard of the deletion.
        for crash_ms in [790, 1_000] {
            let acts = [
                (500, ask(2, "create", r#""ephemeral":true"#)),
                (700, at_path(1, "stat", "/node", WATCH)),
                (700, at_path(1, "ls", "/node", WATCH)),
                (800, end.clone()),
                (crash_ms, on("crash", "zk1")),
            ];
            let run = act("", &acts, 3_000);
            let events = labels(&run, "c1", "receive").into_iter().filter(|label| label == "NodeDeleted node");
            assert_eq!((events.count(), metric(&run, "watch_notifications")), (1, 1), "{end} {crash_ms}");
        }
    }
}

#[test]
fn a_watch_set_by_get_fires_once_and_only_for_the_data_of_an_existing_node() {
    let [create, set, delete] = ["create", "set", "delete"].map(|op| ask(2, op, ""));
    let get = at_path(1, "get", "/node", WATCH);
    let (child, crash) = (at_path(2, "create", "/node/a", ""), on("crash", "zk1"));
    for (steps, expected) in [
        ([&create, &get, &set, &set], &["NodeDataChanged node"][..]),
        ([&create, &get, &delete, &create], &["NodeDeleted node"]),
        ([&create, &get, &crash, &set], &["NodeDataChanged node"]),
        // github.com/apache/curator/pull/7: getData leaves no watch on a missing node.
        ([&get, &create, &set, &crash], &[]),
        // github.com/andreiz/php-zookeeper/issues/86: a new child does not trigger a data watch.
        ([&create, &get, &child, &crash], &[]),
    ] {
        let acts: Vec<_> = (500..).step_by(150).zip(steps.map(String::clone)).collect();
        let mut events = labels(&act("", &acts, 3_000), "c1", "receive");
        events.retain(|label| label.starts_with("Node"));
        assert_eq!(events, expected, "{steps:?}");
    }
}
