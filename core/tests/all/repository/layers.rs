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
fn each_stage_of_the_diagram_imports_only_from_earlier_ones() {
    const STAGES: [&str; 6] = ["index", "select", "scene", "layout", "plan", "write"];
    let files = sources(&["core/draw/diagram/src"]);
    let mut import_count = 0;
    for (name, text) in files
        .iter()
        .filter(|(name, _)| !name.ends_with("src/lib.rs"))
    {
        let module = name.split(['/', '.']).nth(4).unwrap();
        let stage = STAGES
            .iter()
            .position(|stage| *stage == module)
            .expect(name);
        let allowed: &[&str] = match module {
            // A scene knows nothing of runs.
            "scene" => &["scene"],
            // A layout gets only drawings.
            "layout" => &["select", "scene", "layout"],
            _ => &STAGES[..=stage],
        };
        for (number, line) in code(text) {
            // The crate's root exports every stage, so a path has to name its own.
            for path in line.split("crate::").skip(1) {
                let is_allowed = allowed
                    .iter()
                    .any(|stage| path.starts_with(&format!("{stage}::")));
                assert!(is_allowed, "{name}:{number}: {line}");
                import_count += 1;
            }
        }
    }
    assert!(import_count > files.len());
}

#[test]
fn the_diagrams_layout_knows_nothing_of_runs() {
    const WAYS_TO_A_RUN: [&str; 4] = ["lightcone_engine", "Scenario", "Trace", "frame::"];
    let stage = |name: &str| {
        let mut files = sources(&["core/draw/diagram/src"]);
        files.retain(|(path, _)| path.starts_with(&format!("core/draw/diagram/src/{name}")));
        assert!(!files.is_empty());
        files
    };
    assert_eq!(uses(&stage("layout"), &WAYS_TO_A_RUN), [""; 0]);
    for way in WAYS_TO_A_RUN {
        assert!(!uses(&stage("plan"), &[way]).is_empty(), "{way}");
    }
}

#[test]
fn no_struct_of_the_diagram_has_over_twenty_fields() {
    let mut largest = (0, String::new());
    for (name, text) in sources(&["core/draw/diagram/src"]) {
        let mut lines = code(&text).map(|(_, line)| line);
        while let Some(head) = lines.find(|line| line.contains("struct ") && line.ends_with('{')) {
            let body = lines.by_ref().take_while(|line| *line != "}");
            let count = body.filter(|line| line.contains(": ")).count();
            largest = largest.max((count, format!("{name}: {head}")));
        }
    }
    assert!((10..=20).contains(&largest.0), "{largest:?}");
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
