//! `cargo xtask python`: builds the Python interpreter for the page.

mod file_name;
mod loop_hook;
pub(crate) mod refcount_patch;

use crate::clean_build::{self, clean_cargo};
use crate::process::{Failure, command, output};
use crate::tools::install::Entry;
use crate::tools::{self, WASM_TARGET};
use crate::{build_cache, files};
use std::path::Path;
use std::process::{Command, ExitCode};
use wasmparser::{Parser, Payload};

/// The site's folder of the files that only programs need.
pub(crate) const FOLDER: &str = "python";
const SYNCHRONOUS_BYTES_MAX: usize = 8 << 20;
const PROFILE: &str = "python";
const FLAGS: [&str; 3] = [
    "--cfg=getrandom_backend=\"custom\"",
    "-Clink-arg=-zstack-size=8388608",
    "-Clink-arg=--max-memory=1073741824",
];
/// The tag in `index.html` that tells `static/python.js` how large the download is.
/// `trunk build --release` removes the quotes.
const META_TAGS: [&str; 2] = [
    "<meta name=\"lightcone-python\"",
    "<meta name=lightcone-python",
];

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    let [site] = args else {
        return Err(Failure::Usage("python takes one folder".into()));
    };
    build(root)?.copy_to(site.as_ref())?;
    Ok(ExitCode::SUCCESS)
}

pub(crate) fn file_name(root: &Path) -> Result<String, String> {
    file_name::file_name(root).map_err(|e| format!("cannot read the interpreter's sources: {e}"))
}

/// A cargo subcommand, such as `build`, with the interpreter's flags.
pub(crate) fn cargo_command(root: &Path, subcommand: &str) -> Result<Command, String> {
    let args = [
        subcommand,
        "--package",
        "lightcone-python-wasm",
        "--target",
        WASM_TARGET,
        "--profile",
        PROFILE,
    ];
    let mut command = clean_cargo(root, &args, &FLAGS);
    command.arg(refcount_patch::prepare(root)?);
    Ok(command)
}

/// The interpreter's wasm file.
pub(crate) struct Interpreter {
    name: String,
    module: Vec<u8>,
}

/// Takes the interpreter from the cache, or compiles it.
pub(crate) fn build(root: &Path) -> Result<Interpreter, String> {
    let name = file_name(root)?;
    // The name leaves out the compiler and its settings, which do not change the interpreter's
    // behaviour.
    let compiler = output(&mut command(root, "rustc", &["--version"])).unwrap_or_default();
    let profile = profile_settings(&files::read_text(&root.join("Cargo.toml"))?);
    let settings = format!(
        "{name} {compiler} {profile} {FLAGS:?} {:?}",
        clean_build::path_flags()
    );
    let key = files::fingerprint(&[settings.as_bytes()]);
    let fill = |to: &Path| files::write(&to.join(&name), compile(root)?);
    let cached = Entry::new("python", &key)?.install_file(&name, fill)?;
    Ok(Interpreter {
        name,
        module: files::read(&cached)?,
    })
}

/// The interpreter's profile and the one that it inherits, without comments.
fn profile_settings(manifest: &str) -> String {
    let is_used = |table: &&str| table.starts_with(PROFILE) || table.starts_with("release");
    let lines = manifest
        .split("\n[profile.")
        .filter(is_used)
        .flat_map(str::lines);
    lines.filter(|line| !line.starts_with('#')).collect()
}

/// wasm-opt is left out: it makes the compressed file at most 2% smaller, and `-Oz` makes it
/// larger.
fn compile(root: &Path) -> Result<Vec<u8>, String> {
    tools::wasm_target(root)?;
    let target = root.join(clean_build::TARGET_FOLDER);
    build_cache::build(
        cargo_command(root, "build")?.arg(build_cache::MESSAGE_FORMAT),
        &target,
        PROFILE,
    )
    .result?;
    let built = target
        .join(WASM_TARGET)
        .join(PROFILE)
        .join("lightcone_python_wasm.wasm");
    let module = loop_hook::insert(&files::read(&built)?)
        .map_err(|e| format!("{}: {e}", built.display()))?;
    check_code_size(&module).map(|()| module)
}

/// `static/python.js` instantiates everything but the data synchronously, and most tests turn
/// Chromium's limit for that off.
fn check_code_size(module: &[u8]) -> Result<(), String> {
    let data_start = Parser::new(0)
        .parse_all(module)
        .find_map(|payload| match payload {
            Ok(Payload::DataSection(section)) => Some(section.range().start as usize),
            _ => None,
        });
    match data_start.unwrap_or(module.len()) {
        ..=SYNCHRONOUS_BYTES_MAX => Ok(()),
        bytes => Err(format!(
            "the interpreter has {bytes} bytes of code, and Chromium allows \
             {SYNCHRONOUS_BYTES_MAX}"
        )),
    }
}

impl Interpreter {
    pub(crate) fn copy_to(&self, site: &Path) -> Result<(), String> {
        // A browser may be waiting for the file, and must not get half of it.
        let file = site.join(FOLDER).join(&self.name);
        let temporary = files::temporary_beside(&file);
        files::write(&temporary, &self.module)?;
        files::rename(&temporary, &file)
    }

    /// The text of `index.html` with the file's name and size.
    pub(crate) fn announce(&self, page: &str) -> Result<String, String> {
        let tag = META_TAGS.into_iter().find(|tag| page.contains(tag));
        let tag = tag.ok_or("index.html has no meta tag named lightcone-python")?;
        Ok(page.replacen(
            tag,
            &format!(
                "{tag} content=\"{}\" data-bytes=\"{}\"",
                self.name,
                self.module.len()
            ),
            1,
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wasm_binary::{CUSTOM_SECTION, HEADER, push_sized};

    #[test]
    fn only_its_own_profiles_rebuild_the_interpreter() {
        let manifest = include_str!("../../Cargo.toml");
        for (table, line, rebuilds) in [
            ("python", "a = 1", true),
            ("release", "a = 1", true),
            ("python", "# a", false),
            ("web", "a = 1", false),
        ] {
            let heading = format!("[profile.{table}]");
            let changed = manifest.replace(&heading, &format!("{heading}\n{line}"));
            assert_eq!(
                profile_settings(&changed) != profile_settings(manifest),
                rebuilds,
                "{table}: {line}"
            );
        }
    }

    #[test]
    fn only_the_code_counts_towards_chromiums_limit() {
        const DATA_SECTION: u8 = 11;
        for (section, fits) in [(CUSTOM_SECTION, false), (DATA_SECTION, true)] {
            let mut module = [HEADER, &[section]].concat();
            push_sized(&vec![0; SYNCHRONOUS_BYTES_MAX], &mut module);
            assert_eq!(check_code_size(&module).is_ok(), fits);
        }
    }

    #[test]
    fn the_interpreter_is_announced_in_a_minified_page_too() {
        let interpreter = Interpreter {
            name: "a.wasm".into(),
            module: vec![0; 3],
        };
        for page in [
            include_str!("../../index.html"),
            "<meta name=lightcone-python><script defer src=python.js>",
        ] {
            assert!(
                interpreter
                    .announce(page)
                    .is_ok_and(|page| page.contains(r#" content="a.wasm" data-bytes="3">"#))
            );
        }
        assert!(interpreter.announce("<meta name=viewport>").is_err());
    }
}
