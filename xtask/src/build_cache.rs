//! Keeps compiled third-party crates in the cache folder, so that a machine compiles them once for
//! all its clones.
//!
//! A profile's first build in a clone starts from a copy of them, and Cargo still decides what is
//! up to date. Sharing a target folder would not do: Cargo would take one clone's crates for
//! another's.

use crate::files::{self, fingerprint};
use crate::process::command_line;
use crate::python::refcount_patch;
use crate::tools::install::Entry;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::SystemTime;
use std::{fs, io};

/// The option for a build that only needs its diagnostics on the screen.
pub(crate) const MESSAGE_FORMAT: &str = "--message-format=json-render-diagnostics";
/// Lists the hashes by which Cargo names the files of the cached crates.
const HASHES_FILE: &str = "hashes.txt";
const HASH_DIGITS: usize = 16;
/// Local stand-ins for third-party crates. RustPython depends on them, so they are cached too.
const PATCHED_PACKAGES: [&str; 3] = ["glob@", "unicode_names2@", "rustpython-common"];
/// Cargo judges those by their files' times, which say nothing about a copy, so their sources name
/// the cache.
const PATCHES: [&[u8]; 3] = [
    include_bytes!("../../core/python/empty-environment/src/lib.rs"),
    include_bytes!("../../core/python/unicode-names/src/lib.rs"),
    refcount_patch::NEW_LINE.as_bytes(),
];

/// What Cargo has reported.
pub(crate) struct Build {
    pub(crate) messages: Vec<Value>,
    pub(crate) result: Result<(), String>,
}

/// Runs a build that prints JSON messages. `profile` is the name of its folder in `target`.
pub(crate) fn build(cargo: &mut Command, target: &Path, profile: &str) -> Build {
    // `--full` changes the profile, and must not replace the crates of other runs.
    let args = cargo.get_args().map(|arg| arg.as_encoded_bytes());
    let settings = args.filter(|arg| arg.starts_with(b"--config"));
    let key = fingerprint(&Vec::from_iter(settings.chain(PATCHES)));
    let entry = Entry::new(&format!("crates-{profile}"), &key).ok();
    // A copy must not be mixed with other builds of the same crates.
    if let Some(cached) = entry
        .as_ref()
        .map(|entry| &entry.folder)
        .filter(|cached| cached.is_dir() && !target.join(profile).exists())
    {
        println!(
            "Copying the compiled third-party crates from {}.",
            cached.display()
        );
        // Cargo would trust the files of an interrupted copy.
        let temporary = files::temporary_beside(&target.join(profile));
        let result =
            restore(cached, &temporary, target, profile).and(files::remove_folder(&temporary));
        result.unwrap_or_else(|error| println!("Compiling them instead: {error}."));
    }
    let build = run(cargo);
    let hashes = third_party_hashes(&build.messages);
    let is_complete = |cached: &Path| {
        let known = fs::read_to_string(cached.join(HASHES_FILE)).unwrap_or_default();
        hashes.iter().all(|hash| known.contains(hash))
    };
    if build.result.is_ok()
        && let Some(entry) = entry
        && let Err(error) = entry.install(is_complete, |to| save(target, profile, &hashes, to))
    {
        println!("The compiled third-party crates were not cached: {error}.");
    }
    build
}

/// Runs a build that prints JSON messages, without the cache.
pub(crate) fn run(cargo: &mut Command) -> Build {
    println!("$ {}", command_line(cargo));
    match cargo.stderr(Stdio::inherit()).output() {
        Ok(output) => Build {
            messages: output
                .stdout
                .split(|byte| *byte == b'\n')
                .flat_map(serde_json::from_slice)
                .collect(),
            result: output
                .status
                .success()
                .then_some(())
                .ok_or(format!("`{}` failed", command_line(cargo))),
        },
        Err(error) => Build {
            messages: Vec::new(),
            result: Err(format!("cannot start cargo: {error}")),
        },
    }
}

/// A profile's folders for the host and for the page.
fn profile_folders(profile: &str) -> [PathBuf; 2] {
    [
        profile.into(),
        Path::new(crate::tools::WASM_TARGET).join(profile),
    ]
}

fn hashes_in(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| {
            word.len() == HASH_DIGITS && word.bytes().all(|byte| byte.is_ascii_hexdigit())
        })
}

fn third_party_hashes(messages: &[Value]) -> BTreeSet<&str> {
    let is_third_party = |id: &str| {
        !id.starts_with("path+") || PATCHED_PACKAGES.iter().any(|name| id.contains(name))
    };
    let messages = messages
        .iter()
        .filter(|message| message["package_id"].as_str().is_some_and(is_third_party));
    let paths = messages.flat_map(|message| {
        message["filenames"]
            .as_array()
            .into_iter()
            .flatten()
            .chain([&message["out_dir"]])
    });
    paths
        .filter_map(|path| hashes_in(path.as_str()?).last())
        .collect()
}

fn save(target: &Path, profile: &str, hashes: &BTreeSet<&str>, to: &Path) -> Result<(), String> {
    for folder in profile_folders(profile)
        .into_iter()
        .filter(|folder| target.join(folder).is_dir())
    {
        for name in files::names(&target.join(&folder))? {
            if hashes_in(&name).any(|hash| hashes.contains(hash)) {
                let file = folder.join(name);
                files::copy(&target.join(&file), &to.join(&file))?;
            }
        }
    }
    files::write(
        &to.join(HASHES_FILE),
        Vec::from_iter(hashes.iter().copied()).join("\n"),
    )
}

fn restore(cached: &Path, temporary: &Path, target: &Path, profile: &str) -> Result<(), String> {
    let now = SystemTime::now();
    let hashes = files::read(&cached.join(HASHES_FILE))?;
    for name in files::names(cached)? {
        let copy = temporary.join(&name);
        files::copy(&cached.join(&name), &copy)?;
        // Cargo rebuilds a crate that is older than one of its dependencies.
        set_modified(&copy, now).map_err(|e| files::error("write", &copy, &e))?;
    }
    if files::read(&cached.join(HASHES_FILE))? != hashes {
        return Err("another build has replaced them".into());
    }
    for folder in profile_folders(profile)
        .into_iter()
        .filter(|folder| temporary.join(folder).is_dir())
    {
        files::rename(&temporary.join(&folder), &target.join(&folder))?;
    }
    Ok(())
}

fn set_modified(file: &Path, time: SystemTime) -> io::Result<()> {
    // Only Windows needs write access for this. Elsewhere, a build script may have made a file
    // read-only.
    fs::File::options()
        .read(true)
        .write(cfg!(windows))
        .open(file)?
        .set_modified(time)
}
