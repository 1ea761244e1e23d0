//! `cargo xtask new-lab NAME`: copies the example lab into `core/labs/NAME` and registers it.

use crate::files;
use crate::process::{Failure, cargo, run as run_command};
use std::path::Path;
use std::process::ExitCode;

const EXAMPLE: &str = "examples/token-ring/src";
const REGISTRY: &str = "core/labs/src/lib.rs";
const LAB_COMMENT: &str = "/// This lab's entry in a list of labs.";
/// The registry needs this of a built-in lab. The example is outside it, and has none.
const SUMMARY: &str = "pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();\n";

/// Runs the command.
pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    let [name] = args else {
        return Err(Failure::Usage(
            "new-lab takes one name, such as two-phase-commit".into(),
        ));
    };
    for (file, text) in plan(root, name)? {
        files::write(&root.join(file), text)?;
    }
    run_command(&mut cargo(
        root,
        &[
            "fmt",
            "-p",
            "lightcone-labs",
            "-p",
            &format!("lightcone-{name}"),
        ],
    ))?;
    println!(
        "Created core/labs/{name} with a token ring as a starting point. See docs/adding-a-lab.md."
    );
    println!(
        "Test it:  cargo test -p lightcone-{name}\nRun it:   cargo run -p lightcone \
         --no-default-features -- run {name}/crash"
    );
    Ok(ExitCode::SUCCESS)
}

/// The files to write, with their paths from the project's root.
fn plan(root: &Path, name: &str) -> Result<Vec<(String, String)>, String> {
    let read =
        |file: &str| files::read_text(&root.join(file)).map(|text| text.replace("\r\n", "\n"));
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
    };
    if !name.starts_with(|c: char| c.is_ascii_lowercase()) || !name.split('-').all(is_word) {
        return Err(format!(
            "invalid lab name `{name}`: start with a letter, and use a-z, 0-9 and single hyphens"
        ));
    }
    let folder = format!("core/labs/{name}");
    let package = format!("lightcone-{name}");
    let module = name.replace('-', "_");
    if root.join(&folder).exists() || read("Cargo.lock")?.contains(&format!("name = \"{package}\""))
    {
        return Err(format!(
            "the name `{name}` is taken: {folder} or the package {package} exists"
        ));
    }
    let mut files = vec![
        (
            format!("{folder}/Cargo.toml"),
            include_str!("new_lab/Cargo.toml.in").replace("NAME", name),
        ),
        (
            format!("{folder}/src/tests.rs"),
            include_str!("new_lab/tests.rs.in").into(),
        ),
    ];
    for file in files::source_names(&root.join(EXAMPLE))? {
        files.push((
            format!("{folder}/src/{file}"),
            renamed(&read(&format!("{EXAMPLE}/{file}"))?, name),
        ));
    }
    let registrations = [
        (
            "Cargo.toml",
            vec![
                (
                    "lightcone-labs =",
                    format!("{package} = {{ path = \"{folder}\" }}\n"),
                ),
                // As a default member, it is tested by plain `cargo test`.
                (
                    "\"examples/token-ring\", \"web/model\"",
                    format!("\"{folder}\", "),
                ),
            ],
        ),
        (
            "core/labs/Cargo.toml",
            vec![(
                "lightcone-lab-common.",
                format!("{package}.workspace = true\n"),
            )],
        ),
        (
            REGISTRY,
            vec![
                (
                    "pub use ",
                    format!("pub use lightcone_{module} as {module};\n"),
                ),
                ("];", format!("    split_lab!(\"{name}\", {module}),\n")),
            ],
        ),
    ];
    for (file, lines) in registrations {
        let mut text = read(file)?;
        for (before, line) in lines {
            text.insert_str(
                text.find(before)
                    .ok_or_else(|| format!("{file} has no line with `{before}`"))?,
                &line,
            );
        }
        files.push((file.into(), text));
    }
    Ok(files)
}

/// A file of the example under the new lab's name.
fn renamed(text: &str, name: &str) -> String {
    let capitalised = |word: &str| word[..1].to_uppercase() + &word[1..];
    text.replace("lightcone_core::", "lightcone_")
        .replace("mod spec;\n", "mod spec;\n#[cfg(test)]\nmod tests;\n")
        .replace(LAB_COMMENT, &format!("{SUMMARY}\n{LAB_COMMENT}"))
        .replace("token-ring", name)
        .replace(
            "TokenRing",
            &name.split('-').map(capitalised).collect::<String>(),
        )
        .replace("Token ring", &capitalised(&name.replace('-', " ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::project_root;

    #[test]
    fn a_new_lab_has_its_own_name_and_is_registered() {
        let files = plan(&project_root(), "my-lab2").expect("the name is free");
        let has = |file: &str, part: &str| {
            files
                .iter()
                .any(|(name, text)| name == file && text.contains(part))
        };
        assert!(has(
            "core/labs/my-lab2/src/protocol.rs",
            "impl Protocol for MyLab2 {"
        ));
        assert!(has("core/labs/my-lab2/src/lib.rs", "mod tests;"));
        assert!(has("core/labs/my-lab2/src/lib.rs", "pub const SUMMARY"));
        assert!(has("core/labs/my-lab2/src/spec.rs", "id: \"my-lab2\""));
        assert!(has(REGISTRY, "\"my-lab2\", my_lab2),\n];"));
        assert!(has(
            "Cargo.toml",
            "lightcone-my-lab2 = { path = \"core/labs/my-lab2\" }"
        ));
        assert!(has("Cargo.toml", "\n  \"core/labs/my-lab2\", "));
        let mut own = files
            .iter()
            .filter(|(name, _)| name.starts_with("core/labs/my-lab2/"));
        assert!(
            own.all(|(_, text)| !text.contains("token-ring") && !text.contains("lightcone_core"))
        );
    }

    #[test]
    fn bad_and_taken_names_are_refused() {
        for name in [
            "", "2pc", "Paxos", "a--b", "../a", "common", "engine", "src",
        ] {
            assert!(plan(&project_root(), name).is_err(), "{name}");
        }
    }
}
