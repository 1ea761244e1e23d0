//! Finds the tests that a change affects, for `--quick`.

use crate::files;
use crate::process::{cargo_packages, command, output};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

/// The crate that lists the labs. Those above it meet a lab only by its id.
const REGISTRY: &str = "lightcone-labs";
/// Paths outside any crate, with the crate that includes or tests them.
const OWNERS: [(&str, &str); 8] = [
    ("guides/", "lightcone-guides"),
    ("programs/", "lightcone-program"),
    ("static/generated/", "lightcone-model"),
    ("docs/", "lightcone"),
    ("examples/", "lightcone"),
    ("README.md", "lightcone"),
    ("CHANGELOG.md", "lightcone"),
    ("CONTRIBUTING.md", "lightcone"),
];

struct Package {
    name: String,
    /// Relative to the project's root, and ends with a slash.
    folder: String,
    dependencies: Vec<Dependency>,
}

struct Dependency {
    name: String,
    is_for_tests: bool,
}

#[derive(Debug, Default)]
pub(super) struct Change {
    /// The crates whose tests all run.
    pub(super) affected: BTreeSet<String>,
    pub(super) unaffected: BTreeSet<String>,
    /// A word for each changed lab, such as `raft`. Other tests run if their name has it.
    pub(super) labs: BTreeSet<String>,
    /// The names of the affected files in `e2e/tests`, without `.spec.ts`.
    pub(super) specs: BTreeSet<String>,
    /// Whether it includes JavaScript, TypeScript or Python.
    pub(super) has_scripts: bool,
}

impl Change {
    /// The uncommitted changes or, if there are none, the last commit.
    pub(super) fn find(root: &Path) -> Result<Change, String> {
        let git = |args: &[&str]| {
            output(&mut command(root, "git", args)).ok_or("--quick needs Git and its history")
        };
        let mut changed = git(&["diff", "--name-only", "--no-renames", "HEAD"])?;
        changed += &git(&["ls-files", "--others", "--exclude-standard"])?;
        if changed.is_empty() {
            changed = git(&["diff", "--name-only", "--no-renames", "HEAD~1"])?;
        }
        Change::of(root, &Vec::from_iter(changed.lines()))
    }

    fn of(root: &Path, changed: &[&str]) -> Result<Change, String> {
        let packages = packages(root).ok_or("`cargo metadata` failed")?;
        let specs = files::names(&root.join("e2e/tests"))?;
        let registry = packages
            .iter()
            .find(|package| package.name == REGISTRY)
            .ok_or("the labs have no registry")?;
        let mut change = Change::default();
        for file in changed {
            let owner = owner(&packages, file);
            let mut users = Vec::from_iter(owner);
            if file.starts_with("Cargo.") {
                users.extend(&packages);
            }

            let lab = owner.and_then(|owner| lab_word(owner, registry));
            change.labs.extend(lab.map(String::from));
            let is_test = file.contains("/tests");
            if !is_test {
                add_users(&mut users, &packages, lab.is_some());
            }
            change
                .affected
                .extend(users.iter().map(|package| package.name.clone()));

            let is_in_wasm = users.iter().any(|package| package.name == "lightcone-web")
                || (lab.is_some() && !is_test);
            let is_for_browser = ["static/", "e2e/", "index.html"]
                .iter()
                .any(|start| file.starts_with(start));
            if is_in_wasm || is_for_browser {
                change.specs.extend(related_specs(file, &specs));
            }
            change.has_scripts |= [".js", ".ts", ".py"]
                .iter()
                .any(|extension| file.ends_with(extension));
        }

        change.unaffected = packages.into_iter().map(|package| package.name).collect();
        change
            .unaffected
            .retain(|name| !change.affected.contains(name));
        Ok(change)
    }

    /// A pattern for Playwright, which matches it against each test's file and title.
    pub(super) fn browser_pattern(&self) -> String {
        let specs = self.specs.iter().map(|spec| format!(r"\s{spec}\.spec"));
        Vec::from_iter(specs.chain(self.labs.iter().map(|word| format!(r"\b{word}\b")))).join("|")
    }
}

/// The first word of a lab's folder, such as `raft`. The registry's other folders are no labs.
fn lab_word<'a>(package: &'a Package, registry: &Package) -> Option<&'a str> {
    let folder = package.folder.strip_prefix(&registry.folder)?;
    let word = folder.split(['-', '/']).next()?;
    (!["", "common", "test"].contains(&word)).then_some(word)
}

/// The smoke test, and the browser tests whose first word is in the file's path.
fn related_specs(file: &str, specs: &[String]) -> Vec<String> {
    let words = Vec::from_iter(file.split(['/', '.', '_', '-']).chain(["smoke"]));
    let mut related = Vec::new();
    for spec in specs {
        if let Some(name) = spec.strip_suffix(".spec.ts")
            && let Some(first_word) = name.split('-').next()
            && words.contains(&first_word)
        {
            related.push(name.to_string());
        }
    }
    related
}

fn owner<'a>(packages: &'a [Package], file: &str) -> Option<&'a Package> {
    let named = OWNERS
        .iter()
        .find(|(folder, _)| file.starts_with(folder))
        .map(|(_, name)| *name);
    let enclosing = packages
        .iter()
        .filter(|package| file.starts_with(&package.folder));
    let innermost = enclosing.max_by_key(|package| package.folder.len());
    innermost.or_else(|| {
        packages
            .iter()
            .find(|package| Some(&*package.name) == named)
    })
}

/// Adds the crates that depend on these, and then those whose tests do.
fn add_users<'a>(users: &mut Vec<&'a Package>, packages: &'a [Package], stops_at_registry: bool) {
    let find_users = |users: &[&Package], of_tests: bool| {
        let is_user = |name: &String| users.iter().any(|user| user.name == *name);
        let others = packages.iter().filter(|package| !is_user(&package.name));
        let others = others.filter(|package| !stops_at_registry || package.name != REGISTRY);
        let uses = |used: &Dependency| used.is_for_tests == of_tests && is_user(&used.name);
        Vec::from_iter(others.filter(|package| package.dependencies.iter().any(uses)))
    };
    while let found @ [_, ..] = &find_users(users, false)[..] {
        users.extend(found);
    }
    users.extend(find_users(users, true));
}

fn packages(root: &Path) -> Option<Vec<Package>> {
    cargo_packages(root, &["--no-deps"])?
        .iter()
        .map(|package| read_package(root, package))
        .collect()
}

/// Reads an entry of `cargo metadata`.
fn read_package(root: &Path, package: &Value) -> Option<Package> {
    let manifest = Path::new(package["manifest_path"].as_str()?);
    let folder = manifest.parent()?.strip_prefix(root).ok()?;
    let mut dependencies = Vec::new();
    for entry in package["dependencies"].as_array()? {
        dependencies.push(Dependency {
            name: entry["name"].as_str()?.into(),
            is_for_tests: entry["kind"] == "dev",
        });
    }
    Some(Package {
        name: package["name"].as_str()?.into(),
        folder: folder.to_string_lossy().replace('\\', "/") + "/",
        dependencies,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project_root;

    fn change(file: &str) -> Change {
        Change::of(&project_root(), &[file]).unwrap()
    }

    #[test]
    fn a_lab_affects_its_own_tests_and_those_that_name_it() {
        let change = change("core/labs/raft-lock/src/lib.rs");
        assert_eq!(Vec::from_iter(&change.affected), ["lightcone-raft-lock"]);
        assert_eq!(
            change.browser_pattern(),
            r"\sraft\.spec|\ssmoke\.spec|\braft\b"
        );
    }

    #[test]
    fn another_crate_affects_everything_above_it() {
        let affected = change("core/import/logs/src/read.rs").affected;
        assert!(
            ["lightcone-core", "lightcone-model", "lightcone"]
                .iter()
                .all(|name| affected.contains(*name))
        );
        assert!(
            !affected.contains("lightcone-engine") && !affected.contains("lightcone-zk-lock"),
            "{affected:?}"
        );
        assert!(
            change("core/labs/common/src/lib.rs")
                .affected
                .contains("lightcone-core")
        );
        assert_eq!(change("Cargo.lock").unaffected.len(), 0);
    }

    #[test]
    fn tests_documents_and_styles_affect_little() {
        for (file, affected, specs) in [
            ("core/tests/all/cut.rs", "lightcone-core", ""),
            ("docs/using.md", "lightcone", ""),
            ("static/styles/guide.css", "", "guide smoke"),
            ("e2e/tests/why.spec.ts", "", "smoke why"),
        ] {
            let change = change(file);
            assert_eq!(
                [change.affected, change.specs].map(|set| Vec::from_iter(set).join(" ")),
                [affected, specs]
            );
        }
    }

    #[test]
    fn a_lab_or_an_importer_rebuilds_at_most_six_other_crates() {
        let packages = packages(&project_root()).unwrap();
        let libraries = Vec::from_iter(packages.into_iter().map(|mut package| {
            package
                .dependencies
                .retain(|dependency| !dependency.is_for_tests);
            package
        }));
        for name in [
            "queue",
            "mesi",
            "raft-lock",
            "vector-clocks",
            "log-import",
            "memory-trace",
        ] {
            let mut users = Vec::from_iter(
                libraries
                    .iter()
                    .find(|package| package.name == format!("lightcone-{name}")),
            );
            add_users(&mut users, &libraries, false);
            assert!(
                (2..=7).contains(&users.len()),
                "{name}: {:?}",
                Vec::from_iter(users.iter().map(|user| &user.name))
            );
        }
    }
}
