//! Finds the project's dependencies and their licence files.

use crate::files;
use crate::process::{cargo, cargo_packages, run};
use crate::tools::node;
use serde_json::Value;
use std::path::{Path, PathBuf};

const EDITOR: &str = "web/editor";

/// Copyright notices that are in a repository but not in its published crates, by the start of the
/// crates' names. The first match applies.
const UNPUBLISHED_NOTICES: [(&str, &str); 4] = [
    (
        "rustpython-ruff",
        "Copyright (c) 2022 Charles Marsh; Copyright (c) RustPython Team",
    ),
    ("rustpython-", "Copyright (c) 2026 RustPython Team"),
    (
        "malachite-bigint",
        "Copyright (c) Steve Shi, Mikhail Hogrefe",
    ),
    (
        "malachite-",
        "Copyright (c) Mikhail Hogrefe, Free Software Foundation, Inc. and others named in the \
         source",
    ),
];

pub(super) struct Package {
    /// The name and version.
    pub(super) id: String,
    /// An SPDX expression.
    pub(super) licence: String,
    /// The address of the source code.
    pub(super) source: String,
    /// Credits the authors if no licence file does.
    pub(super) notice: Option<String>,
    pub(super) files: Vec<LicenceFile>,
}

pub(super) struct LicenceFile {
    pub(super) name: String,
    pub(super) text: String,
}

/// A package in the editor's lock file.
pub(super) struct NpmPackage {
    pub(super) id: String,
    folder: PathBuf,
}

pub(super) fn all(root: &Path) -> Result<Vec<Package>, String> {
    let standard_library = Package {
        id: "Rust's standard library".into(),
        licence: "MIT OR Apache-2.0".into(),
        source: "https://github.com/rust-lang/rust".into(),
        notice: Some("Copyright (c) The Rust Project Contributors".into()),
        files: Vec::new(),
    };
    let font = Package {
        id: "IBM Plex Sans 3.005".into(),
        licence: "OFL-1.1".into(),
        source: "https://github.com/IBM/plex".into(),
        notice: None,
        files: vec![licence_file(&root.join("static/fonts/OFL.txt"))?],
    };
    Ok([standard_library, font]
        .into_iter()
        .chain(npm_packages(root)?)
        .chain(crates(root)?)
        .collect())
}

/// Every crate in Cargo.lock. Build dependencies count too, since some generate shipped code:
/// Python's standard library comes from one.
fn crates(root: &Path) -> Result<Vec<Package>, String> {
    // Unlike `output`, this shows why a download failed.
    run(&mut cargo(root, &["fetch", "--locked"]))?;
    let entries =
        cargo_packages(root, &["--locked", "--all-features"]).ok_or("`cargo metadata` failed")?;
    entries
        .iter()
        .filter(|entry| !entry["source"].is_null())
        .map(from_metadata)
        .collect()
}

fn from_metadata(entry: &Value) -> Result<Package, String> {
    let field = |key: &str| entry[key].as_str();
    let (Some(name), Some(version), Some(manifest)) =
        (field("name"), field("version"), field("manifest_path"))
    else {
        return Err(format!(
            "`cargo metadata` printed an incomplete package: {}",
            entry["id"]
        ));
    };
    let files = licence_files(&Path::new(manifest).with_file_name(""))?;
    let unpublished = UNPUBLISHED_NOTICES
        .iter()
        .find(|(prefix, _)| name.starts_with(prefix));
    let authors: Vec<&str> = entry["authors"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .collect();
    let credit = (!authors.is_empty()).then(|| format!("Authors: {}", authors.join(", ")));
    Ok(Package {
        id: format!("{name} {version}"),
        licence: field("license").unwrap_or("see the text").into(),
        source: field("repository")
            .map_or_else(|| format!("https://crates.io/crates/{name}"), String::from),
        notice: if files.is_empty() {
            unpublished.map(|(_, notice)| notice.to_string()).or(credit)
        } else {
            None
        },
        files,
    })
}

/// The editor's packages, except for the bundler.
pub(super) fn bundled_by_npm(root: &Path) -> Result<Vec<NpmPackage>, String> {
    let lock = read_json(&root.join(EDITOR).join("package-lock.json"))?;
    let package = |(path, entry): (&String, &Value)| {
        let (_, name) = path.rsplit_once("node_modules/")?;
        let is_bundler = name == "esbuild" || name.starts_with("@esbuild/");
        let id = format!("{name} {}", entry["version"].as_str()?);
        (!is_bundler).then(|| NpmPackage {
            id,
            folder: root.join(EDITOR).join(path),
        })
    };
    Ok(lock["packages"]
        .as_object()
        .into_iter()
        .flatten()
        .filter_map(package)
        .collect())
}

fn npm_packages(root: &Path) -> Result<Vec<Package>, String> {
    run(&mut node::npm(
        &root.join(EDITOR),
        &["ci", "--ignore-scripts", "--no-audit", "--no-fund"],
    ))?;
    bundled_by_npm(root)?.into_iter().map(npm_package).collect()
}

fn npm_package(NpmPackage { id, folder }: NpmPackage) -> Result<Package, String> {
    let manifest = read_json(&folder.join("package.json"))?;
    let repository = manifest["repository"]["url"]
        .as_str()
        .or(manifest["repository"].as_str())
        .ok_or_else(|| format!("{id} names no repository"))?;
    let licence = manifest["license"].as_str().unwrap_or("see the text");
    Ok(Package {
        id,
        licence: licence.into(),
        source: repository.trim_start_matches("git+").into(),
        notice: None,
        files: licence_files(&folder)?,
    })
}

/// Searches subfolders too, where packages keep the licences of code and data that they have
/// copied.
fn licence_files(folder: &Path) -> Result<Vec<LicenceFile>, String> {
    files::below(folder)?
        .iter()
        .filter(|file| is_licence(folder, file))
        .map(|file| licence_file(file))
        .collect()
}

fn is_licence(folder: &Path, file: &Path) -> bool {
    let name = file
        .file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .to_lowercase();
    let matches = ["license", "licence", "copying", "copyright", "notice"]
        .iter()
        .any(|word| name.contains(word));
    // libffi's LICENSE-BUILDTOOLS covers only its configure scripts.
    let is_code = [".rs", ".py", ".js", ".sh", ".a", "-buildtools"]
        .iter()
        .any(|suffix| name.ends_with(suffix));
    let is_test_data = file
        .strip_prefix(folder)
        .is_ok_and(|path| path.starts_with("tests"));
    matches && !is_code && !is_test_data
}

fn licence_file(path: &Path) -> Result<LicenceFile, String> {
    Ok(LicenceFile {
        name: path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into(),
        text: read(path)?,
    })
}

fn read_json(path: &Path) -> Result<Value, String> {
    serde_json::from_str(&read(path)?).map_err(|e| format!("{} is not JSON: {e}", path.display()))
}

fn read(path: &Path) -> Result<String, String> {
    let bytes = files::read(path)?;
    Ok(String::from_utf8_lossy(&bytes)
        .trim_start_matches('\u{feff}')
        .to_string())
}
