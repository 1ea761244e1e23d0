//! The tools that are written in Rust. Each is taken from PATH, from the cache or from its makers,
//! or else compiled.

use super::install::Entry;
use super::version_in;
use crate::files;
use crate::process::{background_cargo, command, on_path, output, run};
use sha2::{Digest, Sha256};
use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::path::{Path, PathBuf};

pub(crate) struct Program {
    name: &'static str,
    version: &'static str,
    /// Whether a later version on PATH will do.
    accepts_newer: bool,
    /// What the addresses of the makers' archives start with.
    archives: &'static str,
    /// For each system, the rest of its archive's address and the SHA-256.
    downloads: &'static [(&'static str, &'static str, &'static str)],
    source: Source,
}

enum Source {
    /// The program's own package, with these options for `cargo install`.
    Registry(&'static [&'static str]),
    /// A small program of ours around a library, in this folder.
    Folder(&'static str),
}

/// Its version must be that of the library.
pub(crate) const WASM_BINDGEN: Program = Program {
    name: "wasm-bindgen",
    version: "0.2.132",
    accepts_newer: false,
    archives: "",
    downloads: &[],
    source: Source::Folder("xtask/bindgen"),
};

/// `docs/theme` and `docs/licences.txt` are written for this version.
pub(crate) const MDBOOK: Program = Program {
    name: "mdbook",
    version: "0.5.4",
    accepts_newer: false,
    archives: "https://github.com/rust-lang/mdBook/releases/download/v0.5.4/mdbook-v0.5.4-",
    downloads: &[
        (
            "linux-x86_64",
            "x86_64-unknown-linux-musl.tar.gz",
            "5222beabd3e37dc5be0d18ff99b79058469354db5c220153a1b92db5ba12be89",
        ),
        (
            "linux-aarch64",
            "aarch64-unknown-linux-musl.tar.gz",
            "753e5c5c363ee8a56972344dcf91466f005a51db84a7aeffe427ae3ef83d6d44",
        ),
        (
            "macos-x86_64",
            "x86_64-apple-darwin.tar.gz",
            "a47d7bf0d5d670cff9ee6cce95537cbeb62dc10704d9e7131ffbd13e2b59a5de",
        ),
        (
            "macos-aarch64",
            "aarch64-apple-darwin.tar.gz",
            "03e8a6d8b13a2971e0b3280affd03b388373c1485e26f73407c3a76b0b1838df",
        ),
        (
            "windows-x86_64",
            "x86_64-pc-windows-msvc.zip",
            "8a6b2421aa522de06d746871d2b8fff9c8d71773467e310a4516d2566e7f2de4",
        ),
    ],
    source: Source::Registry(&["--debug", "--no-default-features", "--features=search"]),
};

pub(crate) const SPLITTER: Program = Program {
    name: "lightcone-splitter",
    version: "0.1.0",
    accepts_newer: false,
    archives: "",
    downloads: &[],
    source: Source::Folder("xtask/split"),
};

impl Program {
    /// Installs the program if it is missing.
    pub(crate) fn find(&self, root: &Path) -> Result<PathBuf, String> {
        if let Some(found) = on_path(self.name).filter(|found| self.fits(root, found)) {
            return Ok(found);
        }
        let Program { name, version, .. } = self;
        let mut build = version.to_string();
        if let Source::Folder(path) = self.source {
            // A copy that was built from other sources may lack an option.
            let [main, manifest] =
                ["src/main.rs", "Cargo.toml"].map(|file| files::read(&root.join(path).join(file)));
            build += &format!("-{}", files::fingerprint(&[&main?, &manifest?]));
        }
        let file = format!("bin/{name}{EXE_SUFFIX}");
        Entry::new(name, &build)?.install_file(&file, |to| {
            let work = to.join("work");
            match self.download(root, &work) {
                Ok(found) => files::rename(&found, &to.join(&file))?,
                Err(why) => {
                    println!(
                        "Compiling {name} {version}, because {why}. Later runs use the cached \
                         copy."
                    );
                    self.compile(root, &work, to)?;
                }
            }
            files::remove_folder(&work)
        })
    }

    fn fits(&self, root: &Path, program: &Path) -> bool {
        let found =
            output(&mut command(root, program, &["--version"])).and_then(|text| version_in(&text));
        found == version_in(self.version) || self.accepts_newer && found > version_in(self.version)
    }

    /// Returns the unpacked program. All supported systems come with curl and tar.
    fn download(&self, root: &Path, work: &Path) -> Result<PathBuf, String> {
        let download = self
            .downloads
            .iter()
            .find(|(system, ..)| *system == format!("{OS}-{ARCH}"));
        let (_, name, checksum) = download.ok_or("it has no download for this system")?;
        let archive = work.join("archive");
        // Give up on a connection that stalls.
        let limits = [
            "--connect-timeout",
            "10",
            "--speed-time",
            "10",
            "--speed-limit",
            "10000",
        ];
        let mut curl = command(root, "curl", &["--fail", "--location", "--create-dirs"]);
        curl.args(limits)
            .arg("--output")
            .arg(&archive)
            .arg(format!("{}{name}", self.archives));
        output(&mut curl).ok_or("it could not be downloaded")?;
        if files::hex(&Sha256::digest(files::read(&archive)?)) != *checksum {
            return Err("its download has the wrong checksum".into());
        }
        output(&mut command(work, "tar", &["-xf", "archive"]))
            .ok_or("its download could not be unpacked")?;
        let mut unpacked = files::names(work)?.into_iter().map(|name| work.join(name));
        let program = unpacked.find(|file| file.ends_with(format!("{}{EXE_SUFFIX}", self.name)));
        program
            .filter(|program| self.fits(root, program))
            .ok_or_else(|| "its download does not run here".into())
    }

    /// Optimising a tool would take minutes to save seconds.
    fn compile(&self, root: &Path, work: &Path, to: &Path) -> Result<(), String> {
        let mut install = background_cargo(root, &["install", "--quiet", "--locked"]);
        match self.source {
            Source::Registry(options) => install
                .args([self.name, "--version", self.version])
                .args(options),
            Source::Folder(path) => install.args(["--debug", "--path", path]),
        };
        run(install
            .arg("--root")
            .arg(to)
            .env("CARGO_TARGET_DIR", work)
            .env("CARGO_PROFILE_DEV_DEBUG", "false"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_wasm_bindgen_has_the_version_of_the_library() {
        let entry = |package: &str| {
            format!(
                "name = \"{package}\"\nversion = \"{}\"",
                WASM_BINDGEN.version
            )
        };
        assert!(include_str!("../../../Cargo.lock").contains(&entry("wasm-bindgen")));
        for package in ["wasm-bindgen-shared", "lightcone-bindgen"] {
            assert!(
                include_str!("../../bindgen/Cargo.lock").contains(&entry(package)),
                "{package}"
            );
        }
        assert_eq!(MDBOOK.archives.matches(MDBOOK.version).count(), 2);
    }

    #[cfg(unix)]
    #[test]
    fn a_download_is_used_only_with_the_right_checksum_and_version() {
        let folder =
            std::env::temp_dir().join(format!("lightcone-download-{}", std::process::id()));
        files::write(&folder.join("release/tool"), "#!/bin/sh\necho tool 1.2.3").unwrap();
        run(&mut command(
            &folder,
            "sh",
            &[
                "-c",
                "chmod +x release/tool && tar -czf tool.tar.gz release",
            ],
        ))
        .unwrap();
        let checksum = files::hex(&Sha256::digest(
            files::read(&folder.join("tool.tar.gz")).unwrap(),
        ))
        .leak();
        let download = |file, checksum, version| {
            let archives = format!("file://{}/", folder.display()).leak();
            let downloads = vec![(&*format!("{OS}-{ARCH}").leak(), file, checksum)].leak();
            Program {
                name: "tool",
                version,
                archives,
                downloads,
                ..MDBOOK
            }
            .download(&folder, &folder.join("work"))
        };
        assert_eq!(
            download("missing", checksum, "1.2.3").unwrap_err(),
            "it could not be downloaded"
        );
        assert_eq!(
            download("tool.tar.gz", "00", "1.2.3").unwrap_err(),
            "its download has the wrong checksum"
        );
        assert!(!folder.join("work/release").exists());
        assert_eq!(
            download("tool.tar.gz", checksum, "1.2.4").unwrap_err(),
            "its download does not run here"
        );
        assert_eq!(
            download("tool.tar.gz", checksum, "1.2.3"),
            Ok(folder.join("work/release/tool"))
        );
        files::remove_folder(&folder).unwrap();
    }
}
