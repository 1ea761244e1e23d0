//! Size limits for files and components.
//!
//! To exempt a file, start a comment with `A long file:` and give the reason. For a component, use
//! `A large component:`.

use super::sources::{ALL, code, sources};

/// Excludes the test module. About as much as one can read in a sitting.
const FILE_LINES_MAX: usize = 1_000;

/// Counts a function component, or all blocks of a struct component within one file.
const COMPONENT_LINES_MAX: usize = 200;

const LONG_FILE: &str = "A long file:";
const LARGE_COMPONENT: &str = "A large component:";

/// Whether a comment line consists of `label` and a reason.
fn is_exempt(text: &str, label: &str) -> bool {
    let comments = text.lines().filter_map(|line| line.strip_prefix("//"));
    let mut reasons = comments.filter_map(|comment| {
        comment
            .trim_start_matches(['/', '!', ' '])
            .strip_prefix(label)
    });
    reasons.any(|reason| !reason.trim().is_empty())
}

#[test]
fn only_a_comment_with_a_reason_exempts_a_file() {
    assert!(is_exempt(
        "//! Tables.\n//! A long file: one table per protocol\n",
        LONG_FILE
    ));
    for text in [
        "use anstyle::Style;",
        "fn draw(style: Style) {}",
        "// A long file:",
        "let s = \"A long file: x\";",
    ] {
        assert!(!is_exempt(text, LONG_FILE), "{text}");
    }
}

#[test]
fn files_are_short_enough_to_read() {
    let mut long = Vec::new();
    for (name, text) in sources(&ALL) {
        if is_exempt(&text, LONG_FILE) {
            continue;
        }
        let lines = code(&text).count();
        if lines > FILE_LINES_MAX {
            long.push(format!(
                "{name} has {lines} lines, more than {FILE_LINES_MAX}"
            ));
        }
    }
    assert!(
        long.is_empty(),
        "split these files, or justify them in a {LONG_FILE:?} comment\n{}",
        long.join("\n")
    );
}

/// The name and line count of each component in a file.
fn components(text: &str) -> Vec<(String, usize)> {
    let mut found: Vec<(String, usize)> = Vec::new();
    let mut typed = found.clone();
    let lines: Vec<&str> = text.lines().collect();
    for (i, line) in lines.iter().enumerate() {
        let end = || {
            lines[i..]
                .iter()
                .position(|l| *l == "}")
                .map_or(lines.len() - i, |n| n + 1)
        };
        let head = line.trim_end_matches(" {");
        let name = |rest: &str| {
            rest.split(|c: char| !c.is_alphanumeric() && c != '_')
                .next()
                .unwrap_or("")
                .to_string()
        };
        if *line == "#[component]" {
            let signature = lines
                .get(i + 1)
                .and_then(|l| l.split_once("fn "))
                .map_or("", |(_, rest)| rest);
            found.push((name(signature), end() - 1));
        } else if let Some(rest) = head
            .strip_prefix("impl Component for ")
            .or_else(|| head.strip_prefix("impl "))
        {
            if rest.contains(' ') {
                continue;
            }
            match typed.iter_mut().find(|(known, _)| *known == name(rest)) {
                Some((_, sum)) => *sum += end(),
                None => typed.push((name(rest), end())),
            }
        }
    }
    let has_state = |name: &str| text.contains(&format!("impl Component for {name} {{"));
    found.extend(typed.into_iter().filter(|(name, _)| has_state(name)));
    found
}

#[test]
fn components_are_small_or_say_why_not() {
    let mut large = Vec::new();
    for (name, text) in sources(&["web/src"]) {
        for (component, lines) in components(&text) {
            if lines > COMPONENT_LINES_MAX && !is_exempt(&text, LARGE_COMPONENT) {
                large.push(format!(
                    "{name}: {component} has {lines} lines, more than {COMPONENT_LINES_MAX}"
                ));
            }
        }
    }
    assert!(
        large.is_empty(),
        "split these, or justify them in a {LARGE_COMPONENT:?} comment\n{}",
        large.join("\n")
    );
}

#[test]
fn components_are_found_and_measured() {
    let text = "#[component]\npub(crate) fn Row(props: &Props) -> Html {\n    html! {}\n}\n\nstruct Big;\nimpl Component for Big {\n    \
                fn view() {\n    }\n}\nimpl Big {\n    fn more() {}\n}\nimpl Plain {\n}\nimpl PartialEq for Big {\n}\n";
    assert_eq!(
        components(text),
        [("Row".to_string(), 3), ("Big".to_string(), 7)]
    );
}
