//! `cargo xtask licences`: regenerates the licence file that the site and the command line ship.
//!
//! The result is committed, so that builds do not need this command. Unlike cargo-about, it also
//! covers the npm packages and the font, and adds the GPL to the LGPL.

mod packages;

use crate::files;
use crate::process::{Failure, refuse_arguments};
use packages::Package;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

const OUTPUT: &str = "static/licences.txt";
const INTRODUCTION: &str = include_str!("../licences/introduction.txt");

/// Static hosts rarely declare the encoding of a text file, and browsers then guess wrongly.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// The first words of the MIT licence after the copyright notice.
const MIT_START: &str = "Permission is hereby granted";
const MIT: &str = include_str!("../../LICENSE-MIT");
const APACHE: &str = include_str!("../../LICENSE-APACHE");

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    refuse_arguments("licences", args)?;
    let packages = packages::all(root)?;
    files::write(&root.join(OUTPUT), render(&packages)?)?;
    println!(
        "Wrote the licences of {} packages to {OUTPUT}.",
        packages.len()
    );
    Ok(ExitCode::SUCCESS)
}

/// The list of packages, then each distinct licence text once.
fn render(packages: &[Package]) -> Result<String, String> {
    let mut output = format!("{BYTE_ORDER_MARK}{INTRODUCTION}{}", heading("Packages"));
    let mut texts = Texts::default();
    for package in packages {
        let Terms { notices, licences } = terms(package)?;
        let numbers: BTreeSet<usize> = licences
            .into_iter()
            .map(|text| texts.number(text))
            .collect();
        let references: Vec<String> = numbers.iter().map(|number| format!("[{number}]")).collect();
        output += &format!(
            "{}: {} {}\n  {}\n",
            package.id,
            package.licence,
            references.join(" "),
            package.source
        );
        output.extend(notices.iter().map(|notice| format!("  {notice}\n")));
    }
    for (index, (_, text)) in texts.0.iter().enumerate() {
        output += &heading(&format!("Licence text [{}]", index + 1));
        output.extend(
            text.trim_end()
                .lines()
                .map(|line| format!("{}\n", line.trim_end())),
        );
    }
    Ok(output)
}

fn heading(title: &str) -> String {
    format!("\n{}\n{title}\n\n", "=".repeat(80))
}

/// Distinct licence texts, each with its [`normalised`] form.
#[derive(Default)]
struct Texts<'a>(Vec<(String, &'a str)>);

impl<'a> Texts<'a> {
    /// The number of a text, from 1. Adds the text if it is new.
    fn number(&mut self, text: &'a str) -> usize {
        let key = normalised(text);
        if let Some(index) = self.0.iter().position(|(known, _)| *known == key) {
            return index + 1;
        }
        self.0.push((key, text));
        self.0.len()
    }
}

/// Only the letters and digits, so that wrapping and markup do not make two texts differ.
fn normalised(text: &str) -> String {
    text.chars()
        .filter(|c| c.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// A package's licence texts. Copyright notices are kept apart where that lets packages share a
/// text.
#[derive(Default)]
struct Terms<'a> {
    notices: Vec<String>,
    licences: Vec<&'a str>,
}

impl Terms<'_> {
    fn add_notices<'a>(&mut self, lines: impl Iterator<Item = &'a str>) {
        for line in lines {
            if !self.notices.iter().any(|known| known == line) {
                self.notices.push(line.to_string());
            }
        }
    }
}

fn terms(package: &Package) -> Result<Terms<'_>, String> {
    let mut terms = Terms::default();
    terms.add_notices(package.notice.as_deref().into_iter());
    if package.files.is_empty() {
        terms.licences = standard_texts(&package.licence).ok_or_else(|| {
            format!(
                "{} has no licence file: add the text of {} to xtask/licences",
                package.id, package.licence
            )
        })?;
    }
    for file in &package.files {
        let name = file.name.to_lowercase();
        if name.contains("apache") && !name.contains("exception") {
            // Copies differ only in the appendix, whose template some authors fill in.
            let lines = file.text.lines().map(str::trim);
            terms.add_notices(
                lines.filter(|line| line.starts_with("Copyright ") && !line.contains("yyyy")),
            );
            terms.licences.push(APACHE);
        } else if let Some(header) = mit_header(&file.text) {
            let is_title = |line: &str| {
                ["", "mit", "mitlicense", "themitlicense", "themitlicensemit"].contains(&line)
            };
            terms.add_notices(
                header
                    .lines()
                    .map(str::trim)
                    .filter(|line| !is_title(&normalised(line))),
            );
            terms.licences.push(mit_body());
        } else {
            terms.licences.push(&file.text);
        }
    }
    if terms.licences.iter().any(|text| {
        text.trim_start()
            .starts_with("GNU LESSER GENERAL PUBLIC LICENSE")
    }) {
        // The LGPL is a set of additions to the GPL, and requires a copy of it (section 4b).
        terms.licences.push(include_str!("../licences/GPL-3.0.txt"));
    }
    Ok(terms)
}

fn mit_body() -> &'static str {
    &MIT[MIT
        .find(MIT_START)
        .expect("LICENSE-MIT contains the MIT licence")..]
}

/// The title and copyright notices of a text, if the rest is exactly the MIT licence.
fn mit_header(text: &str) -> Option<&str> {
    let (header, body) = text.split_at(text.find(MIT_START)?);
    (normalised(body) == normalised(mit_body())).then_some(header)
}

/// The texts for a package that has no licence file: every known alternative of its SPDX
/// expression.
fn standard_texts(expression: &str) -> Option<Vec<&'static str>> {
    let text = |id: &str| match id.trim() {
        "MIT" => Some(mit_body()),
        "Apache-2.0" => Some(APACHE),
        "BSL-1.0" => Some(include_str!("../licences/BSL-1.0.txt")),
        "CC0-1.0" => Some(include_str!("../licences/CC0-1.0.txt")),
        "LGPL-3.0-only" => Some(include_str!("../licences/LGPL-3.0.txt")),
        _ => None,
    };
    // Old crates write a slash for OR.
    let texts: Vec<&str> = expression
        .replace('/', " OR ")
        .split(" OR ")
        .filter_map(text)
        .collect();
    (!texts.is_empty() && !expression.contains(" AND ")).then_some(texts)
}

#[cfg(test)]
mod tests {
    use super::packages::LicenceFile;
    use super::*;
    use crate::project_root;

    fn read(file: &str) -> String {
        std::fs::read_to_string(project_root().join(file)).unwrap_or_else(|e| panic!("{file}: {e}"))
    }

    fn package(id: &str, licence: &str, text: Option<String>) -> Package {
        let files = text
            .map(|text| LicenceFile {
                name: "LICENSE".into(),
                text,
            })
            .into_iter()
            .collect();
        Package {
            id: id.into(),
            licence: licence.into(),
            source: "https://example.org".into(),
            notice: None,
            files,
        }
    }

    /// `NAME VERSION` of each package in Cargo.lock that is not part of the workspace.
    fn locked_crates() -> Vec<String> {
        let id = |entry: &str| {
            let field = |key: &str| {
                entry
                    .lines()
                    .find_map(|line| line.strip_prefix(key)?.strip_suffix('"'))
            };
            field("source = \"")?;
            Some(format!(
                "{} {}",
                field("name = \"")?,
                field("version = \"")?
            ))
        };
        read("Cargo.lock")
            .split("[[package]]")
            .filter_map(id)
            .collect()
    }

    #[test]
    fn every_locked_package_is_listed() {
        let bundled =
            packages::bundled_by_npm(&project_root()).expect("the editor's lock file is valid");
        let mut ids = locked_crates();
        assert!(ids.len() > 100 && bundled.len() > 10);
        ids.extend(bundled.into_iter().map(|package| package.id));
        let shipped = read(OUTPUT);
        ids.retain(|id| !shipped.contains(&format!("\n{id}: ")));
        assert!(
            ids.is_empty(),
            "run `cargo xtask licences`, because {OUTPUT} lacks {ids:?}"
        );
    }

    #[test]
    fn the_site_ships_the_required_texts() {
        assert!(read("index.html").contains(&format!("rel=\"copy-file\" href=\"{OUTPUT}\"")));
        let shipped = normalised(&read(OUTPUT));
        let files = [
            "LGPL-3.0.txt",
            "GPL-3.0.txt",
            "introduction.txt",
            "../../static/fonts/OFL.txt",
        ];
        for file in files {
            assert!(
                shipped.contains(&normalised(&read(&format!("xtask/licences/{file}")))),
                "{file}"
            );
        }
        for phrase in [
            "Python Software Foundation License Version 2",
            "RustPython Team",
            "Marijn Haverbeke",
        ] {
            assert!(shipped.contains(&normalised(phrase)), "{phrase}");
        }
    }

    #[test]
    fn packages_share_a_text_and_keep_their_notices() {
        let mit =
            |holder: &str, body: &str| Some(format!("MIT License\n\nCopyright {holder}\n\n{body}"));
        let output = render(&[
            package("a 1", "MIT", mit("Ada", mit_body())),
            package("b 1", "MIT", mit("Bob", &mit_body().replace('\n', " "))),
            package(
                "c 1",
                "MIT",
                mit("Cy", &format!("{}\nOne more condition.", mit_body())),
            ),
        ]);
        let output = output.expect("every package has a text");
        assert!(
            output.contains("a 1: MIT [1]\n  https://example.org\n  Copyright Ada\nb 1: MIT [1]\n"),
            "{output}"
        );
        assert!(
            output.contains("Copyright Bob\nc 1: MIT [2]")
                && output.contains("One more condition."),
            "{output}"
        );
        assert_eq!(output.matches(MIT_START).count(), 2);
    }

    #[test]
    fn a_package_without_a_known_text_is_an_error() {
        for licence in ["MPL-2.0", "", "MIT OR Apache-2.0 AND Unicode-3.0"] {
            assert!(
                render(&[package("a 1", licence, None)])
                    .is_err_and(|e| e.starts_with("a 1 has no")),
                "{licence}"
            );
        }
    }
}
