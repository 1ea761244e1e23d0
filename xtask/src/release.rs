//! `cargo xtask release`: the ZIP files for people who have no compiler.

use crate::clean_build::{self, clean_cargo};
use crate::process::{Failure, command, output, run as run_command};
use crate::{dist, files, leak_check};
use flate2::Compression;
use flate2::write::DeflateEncoder;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const OUTPUT_FOLDER: &str = "target/artifacts";
/// The one folder in each ZIP file.
const TOP_FOLDER: &str = "lightcone";
const LICENCE_FILES: [&str; 3] = ["LICENSE-MIT", "LICENSE-APACHE", "static/licences.txt"];

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    let archive = match Vec::from_iter(args.iter().map(String::as_str))[..] {
        ["site"] => package_site(root)?,
        ["cli"] => package_cli(root)?,
        _ => return Err(Failure::Usage("release needs `site` or `cli`".into())),
    };
    println!("Wrote {}.", archive.display());
    Ok(ExitCode::SUCCESS)
}

fn package_site(root: &Path) -> Result<PathBuf, String> {
    let site = root.join("target/release-site");
    dist::build_for_hosting(root, &site)?;
    package(root, &site, "site")
}

fn package_cli(root: &Path) -> Result<PathBuf, String> {
    let args = ["build", "--release", "--locked", "--package", "lightcone"];
    // Otherwise Windows users would have to install the Visual C++ runtime.
    let flags: &[&str] = if cfg!(windows) {
        &["-Ctarget-feature=+crt-static"]
    } else {
        &[]
    };
    run_command(&mut clean_cargo(root, &args, flags))?;

    let program = root
        .join(clean_build::TARGET_FOLDER)
        .join(format!("release/lightcone{EXE_SUFFIX}"));
    output(&mut command(root, &program, &["run", "program/first"])).ok_or_else(|| {
        format!(
            "{} cannot run the scenario program/first",
            program.display()
        )
    })?;
    let folder = root.join("target/release-cli");
    files::remove_folder(&folder)?;
    for file in LICENCE_FILES
        .map(|name| root.join(name))
        .into_iter()
        .chain([program])
    {
        files::copy(&file, &folder.join(file.file_name().unwrap_or_default()))?;
    }
    package(root, &folder, &format!("{OS}-{ARCH}"))
}

fn package(root: &Path, folder: &Path, name: &str) -> Result<PathBuf, String> {
    let marker = leak_check::marker()
        .ok_or("start this with `cargo xtask release`, which checks for leaks")?;
    leak_check::check(folder, &marker)?;
    let archive = root
        .join(OUTPUT_FOLDER)
        .join(format!("lightcone-{name}.zip"));
    let files = files::below(folder)?;
    write_zip(&archive, folder, &files)
        .map_err(|e| format!("cannot write {}: {e}", archive.display()))?;
    Ok(archive)
}

fn write_zip(
    archive: &Path,
    folder: &Path,
    files: &[PathBuf],
) -> Result<(), Box<dyn std::error::Error>> {
    let mut zip = ZipArchiveWriter::new(Vec::new());
    for file in files {
        let name = file
            .strip_prefix(folder)?
            .to_string_lossy()
            .replace('\\', "/");
        let path = format!("{TOP_FOLDER}/{name}");
        let mode = if name == "lightcone" { 0o755 } else { 0o644 };
        // Servers derive their cache validators from this time, so it must differ between releases.
        let modified = file
            .metadata()?
            .modified()?
            .duration_since(std::time::UNIX_EPOCH)?
            .as_secs();
        let entry = zip.new_file(path.as_str()).unix_permissions(mode);
        let entry = entry.last_modified(rawzip::time::UtcDateTime::from_unix(modified.try_into()?));
        let (mut entry, config) = entry
            .compression_method(CompressionMethod::DEFLATE)
            .start()?;
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::default()));
        writer.write_all(&std::fs::read(file)?)?;
        let (encoder, descriptor) = writer.finish()?;
        encoder.finish()?;
        entry.finish(descriptor)?;
    }
    std::fs::create_dir_all(archive.parent().ok_or("it has no folder")?)?;
    Ok(std::fs::write(archive, zip.finish()?)?)
}
