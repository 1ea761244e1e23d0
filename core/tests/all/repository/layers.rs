//! The rules on dependencies that crate boundaries cannot enforce.

use super::sources::{ALL, code, sources};

#[test]
fn nothing_outside_the_labs_knows_a_lab() {
    let ids = lightcone_labs::native_lab_ids();
    assert!(!ids.is_empty());
    let mut found = Vec::new();
    for (name, text) in sources(&ALL) {
        let is_test = name.ends_with("/tests.rs") || name.contains("/tests/");
        let own = name.starts_with("core/labs/") || is_test;
        // There, "mesi" names a coherence protocol.
        if own || name == "cli/src/commands/memory_trace.rs" {
            continue;
        }
        for (number, line) in code(&text) {
            // In histories, "queue" is the data type, and in PlantUML a kind of participant.
            let has_other_queue = name.starts_with("core/import/histories/")
                || name.ends_with("notation/arrows/keywords.rs");
            for id in ids.iter().filter(|id| **id != "queue" || !has_other_queue) {
                if line.contains(&format!("\"{id}\"")) {
                    found.push(format!("{name}:{number} mentions {id}"));
                }
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn lower_layers_of_the_page_do_not_use_higher_ones() {
    assert_eq!(
        uses(&sources(&["web/src/platform"]), &["crate::ui"]),
        [""; 0]
    );
    assert!(!uses(&sources(&["web/src/ui"]), &["crate::ui"]).is_empty());
}

#[test]
fn imports_in_the_pages_model_point_one_way() {
    let without_tests = |group: &str| {
        let mut files = sources(&["web/model/src"]);
        files.retain(|(name, _)| {
            let is_test = name.ends_with("/tests.rs") || name.contains("/tests/");
            name.starts_with(&format!("web/model/src/{group}")) && !is_test
        });
        files
    };
    let higher = ["crate::features", "crate::page", "crate::session"];
    assert_eq!(uses(&without_tests("persistence"), &higher), [""; 0]);
    assert_eq!(uses(&without_tests("session"), &higher[..2]), [""; 0]);
    assert!(!uses(&without_tests("page"), &higher[..1]).is_empty());
}

#[test]
fn the_library_lists_its_exports() {
    let facade = sources(&["core/src"]);
    assert_eq!(uses(&facade, &["::*", "{*", " *,"]), [""; 0]);
    // An inner module would export whatever is added to it.
    assert_eq!(uses(&facade, &["pub use {", "pub extern crate"]), [""; 0]);
}

/// The lines of code that contain one of the texts.
fn uses(files: &[(String, String)], texts: &[&str]) -> Vec<String> {
    let lines = files
        .iter()
        .flat_map(|(name, text)| code(text).map(move |(number, line)| (name, number, line)));
    let found = lines.filter(|(.., line)| texts.iter().any(|text| line.contains(text)));
    found
        .map(|(name, number, line)| format!("{name}:{number}: {line}"))
        .collect()
}
