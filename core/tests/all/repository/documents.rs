//! Checks documents against the repository.

use super::sources::{ALL, root, sources};

#[test]
fn the_files_that_the_architecture_names_are_there() {
    let text = std::fs::read_to_string(root().join("docs/architecture.md"))
        .expect("docs/architecture.md is readable");
    let quoted = text.split('`').skip(1).step_by(2);
    let members = [
        "core/", "web/", "cli/", "xtask/", "guides/", "docs/", "e2e/", "static/",
    ];
    let named: Vec<&str> = quoted
        .filter(|q| members.iter().any(|m| q.starts_with(m)) && !q.contains(['<', ' ']))
        .collect();
    assert!(named.len() > 15, "{named:?}");
    let missing: Vec<&&str> = named
        .iter()
        .filter(|path| !root().join(path).exists())
        .collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// They are copies because Git on Windows checks a symbolic link out as a one-line file.
#[test]
fn the_crates_and_the_site_include_the_licence_texts() {
    let read = |path: &str| {
        std::fs::read_to_string(root().join(path)).unwrap_or_else(|e| panic!("{path}: {e}"))
    };
    for name in ["LICENSE-MIT", "LICENSE-APACHE"] {
        for copy in [
            format!("core/{name}"),
            format!("cli/{name}"),
            format!("static/{name}.txt"),
        ] {
            assert!(read(&copy) == read(name), "{copy} differs from {name}");
        }
        assert!(
            read("index.html").contains(&format!("rel=\"copy-file\" href=\"static/{name}.txt\""))
        );
    }
    assert!(
        read("cli/LICENSE-FONT") == read("static/fonts/OFL.txt"),
        "the program embeds the typeface"
    );
}

/// Most crates set `doctest = false` to save a run of rustdoc, which would silently skip a new
/// example.
#[test]
fn examples_are_only_in_crates_that_run_doctests() {
    let mut skipped = Vec::new();
    for (name, text) in sources(&ALL) {
        let comments = text
            .lines()
            .map(str::trim_start)
            .filter(|line| line.starts_with("//"));
        let mut opening_fences = comments
            .filter_map(|line| line.get(3..)?.trim().strip_prefix("```"))
            .step_by(2);
        if opening_fences.any(|language| {
            ["", "rust", "no_run", "should_panic", "compile_fail"].contains(&language)
        }) {
            let (folder, _) = name
                .split_once("/src/")
                .expect("sources are in a src folder");
            let manifest = std::fs::read_to_string(root().join(folder).join("Cargo.toml"));
            if manifest
                .expect("a crate has a manifest")
                .contains("doctest = false")
            {
                skipped.push(name);
            }
        }
    }
    assert!(
        skipped.is_empty(),
        "remove `doctest = false` from the crates of {skipped:?}"
    );
}

/// The same for `test = false`, which saves compiling a crate twice.
#[test]
fn unit_tests_are_only_in_crates_that_run_them() {
    let mut skipped = sources(&ALL);
    skipped.retain(|(name, text)| {
        let (folder, _) = name
            .split_once("/src/")
            .expect("sources are in a src folder");
        let manifest = std::fs::read_to_string(root().join(folder).join("Cargo.toml"))
            .expect("a crate has a manifest");
        text.contains("#[test]") && manifest.contains("\ntest = false")
    });
    assert_eq!(
        Vec::from_iter(skipped.iter().map(|(name, _)| name)),
        [""; 0],
        "move these tests to core/tests/all"
    );
}

#[test]
fn the_pages_links_to_the_manual_name_existing_sections() {
    let files = sources(&["web/src/ui"]);
    let links: Vec<(&str, &str)> = files
        .iter()
        .flat_map(|(_, text)| text.split('"'))
        .filter(|text| !text.contains(char::is_whitespace) && !text.contains('/'))
        .filter_map(|text| text.split_once(".html"))
        .filter(|(page, _)| *page != "speaker")
        .collect();
    assert!(links.len() >= 10, "{links:?}");
    for (page, anchor) in links {
        let text = std::fs::read_to_string(root().join(format!("docs/{page}.md")))
            .expect(page)
            .to_lowercase();
        let heading = anchor.replace('#', "# ").replace('-', " ");
        assert!(
            text.contains(&format!("{heading}\n")),
            "{page}.md has no section {anchor}"
        );
    }
}

#[test]
fn one_table_names_every_hook_of_a_lab() {
    let read = |path: &str| std::fs::read_to_string(root().join(path)).expect(path);
    let source = read("core/sim/protocol/src/presentation.rs");
    let hooks = Vec::from_iter(source.lines().filter_map(|line| {
        let rest = line
            .strip_prefix("    fn ")
            .or(line.strip_prefix("    const "))?;
        rest.split(['(', ':']).next()
    }));
    assert!((20..=25).contains(&hooks.len()), "{hooks:?}");
    let manual = read("docs/adding-a-lab.md");
    for hook in hooks {
        let is_its_row = |line: &str| line.starts_with('|') && line.contains(&format!("`{hook}`"));
        assert!(manual.lines().any(is_its_row), "{hook}");
    }
}
