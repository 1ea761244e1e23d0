//! The search finds mistakes that only a very late message exposes.

use super::assignments::read;
use super::*;

/// Runs one test of an assignment with several seeds. `rule` replaces the assignment's rules, which
/// are slower.
fn assert_found(assignment: &str, test: &str, rule: &str, edits: &[(&str, &str)]) {
    let wrong = edits
        .iter()
        .fold(read(assignment, "solution.py"), |source, (old, new)| {
            assert!(source.contains(old), "{old}");
            source.replace(old, new)
        });
    let disable = |tests: String, prefix| tests.replace(&format!("def {prefix}_"), "def plain_");
    let mut tests = ["always", "finally", "scenario"]
        .into_iter()
        .fold(read(assignment, "tests.py"), disable);
    tests += &format!("def always_safe(processes):\n    return {rule}\n");
    for index in 0..scaled_cases(10) {
        tests += &format!(
            "def scenario_seed_{index}():\n    plain_{test}()\n    seed({})\n",
            1 + 1000 * index
        );
    }
    for result in runner(&wrong, Some(&tests))
        .expect("both load")
        .with_shrink_budget(0)
        .finish()
        .tests
    {
        assert_eq!(
            failure(&result).1.map(|run| run.rule.as_str()),
            Some("safe")
        );
        assert!(result.runs > 1, "the scenario itself exposes the mistake");
    }
}

#[test]
fn a_spare_permission_arrives_in_a_later_turn() {
    let edits = [
        ("            self.deferred.clear()\n", ""),
        (
            "self.missing.remove(sender)",
            "self.missing = [p for p in self.missing if p != sender]",
        ),
        (
            "if not self.missing:",
            "if not self.missing and self.state == 'wanted':",
        ),
    ];
    assert_found(
        "lock",
        "many_turns",
        "[p.state for p in processes.values()].count('held') < 2",
        &edits,
    );
}

#[test]
fn a_request_for_a_vote_arrives_in_a_later_term() {
    let edits = [
        ("term == self.term and self.voted_for", "self.voted_for"),
        ("_save(term, sender)", "_save(self.term, sender)"),
    ];
    assert_found(
        "raft-election",
        "left_behind",
        "not set(deliveries('P1')) & set(deliveries('P5'))",
        &edits,
    );
}
