//! Runs xtask's builds with a script in the place of cargo, since real ones take many minutes.
#![cfg(unix)]

use std::fs;
use std::io::Read;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::UNIX_EPOCH;

const SECRET: &str = "secret-marker";
/// Builds a module that only exports an empty function `on_loop`.
const BUILD_INTERPRETER: &str = r"out=target/clean/wasm32-unknown-unknown/python; mkdir -p $out
printf '\0asm\1\0\0\0\1\4\1\140\0\0\3\2\1\0\7\13\1\7on_loop\0\0\12\4\1\2\0\13' > $out/lightcone_python_wasm.wasm";
const METADATA: &str =
    r#"{"packages": [{"name": "rustpython-common", "manifest_path": "registry/Cargo.toml"}]}"#;
/// The interpreter's file is named after the first four.
const FOLDERS: &str = "core/python web/python xtask/src/python Cargo.lock static dist/.stage registry/src guides docs";
const FILES: &str = "LICENSE-MIT LICENSE-APACHE static/licences.txt static/favicon.svg Cargo.toml CONTRIBUTING.md \
    CHANGELOG.md guides/tour.md guides/glossary.md";
const REFCOUNT_FILE: &str = "registry/src/refcount.rs";

/// A folder that looks like the project. It is removed at the end.
struct Project(PathBuf);

impl Project {
    /// `build` is the shell script for `cargo build`.
    fn new(name: &str, build: &str) -> Project {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&root);
        for folder in FOLDERS.split_whitespace() {
            fs::create_dir_all(root.join(folder)).expect("the temporary folder is writable");
        }
        let project = Project(root);
        FILES
            .split_whitespace()
            .for_each(|name| project.write(name, name));
        let build = format!("echo \"$@ $CARGO_ENCODED_RUSTFLAGS\" > arguments.txt\n{build}");
        project.write(
            "cargo",
            &format!("#!/bin/sh\ncase $1 in metadata) echo '{METADATA}';; build) {build};; esac"),
        );
        project.write(
            REFCOUNT_FILE,
            "a\nconst WEAK_WIDTH: u32 = TOTAL_COUNT_WIDTH / 2;\nb",
        );
        // This reports the wasm target as installed.
        project.write("rustc", "#!/bin/sh\necho /\n");
        project.write(
            "mdbook",
            "#!/bin/sh\necho mdbook v0.5.4; [ $1 = --version ] || { mkdir book; echo > book/index.html; }",
        );
        project
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.join(name), text).expect("the folder is writable");
        fs::set_permissions(self.0.join(name), fs::Permissions::from_mode(0o755))
            .expect("the file is ours");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap_or_else(|e| panic!("{name}: {e}"))
    }

    fn xtask(&self, args: &[&str]) -> Command {
        let root = &self.0;
        let mut xtask = Command::new(env!("CARGO_BIN_EXE_xtask"));
        xtask
            .args(args)
            .current_dir(root)
            .env("LIGHTCONE_LEAK_MARKER", SECRET);
        xtask
            .env("LIGHTCONE_TOOLS", root.join("cache"))
            .env_remove("CARGO_TARGET_DIR");
        xtask
            .env("CARGO_MANIFEST_DIR", root.join("xtask"))
            .env("CARGO", root.join("cargo"));
        xtask
            .env("TRUNK_STAGING_DIR", root.join("dist/.stage"))
            .env("TRUNK_DIST_DIR", root.join("dist"));
        xtask.env(
            "PATH",
            format!(
                "{}:{}",
                root.display(),
                std::env::var("PATH").unwrap_or_default()
            ),
        );
        xtask
    }

    fn succeed(&self, args: &[&str]) {
        let output = self.xtask(args).output().expect("xtask starts");
        assert!(output.status.success(), "{output:?}");
    }

    fn assert_paths_are_remapped(&self) {
        let arguments = self.read("arguments.txt");
        assert!(arguments.contains("--remap-path-prefix="), "{arguments}");
    }

    fn file_names(&self, folder: &str) -> Vec<String> {
        let entries = fs::read_dir(self.0.join(folder))
            .into_iter()
            .flatten()
            .flatten();
        entries
            .map(|entry| entry.file_name().to_string_lossy().into_owned())
            .collect()
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

fn build_cli(script: &str) -> String {
    format!(
        "out=target/clean/release; mkdir -p $out; printf '#!/bin/sh\\n{script}' > $out/lightcone; chmod +x $out/lightcone"
    )
}

#[test]
fn trunk_build_waits_for_the_interpreter() {
    let project = Project::new("trunk-build", BUILD_INTERPRETER);
    project.write("dist/.stage/index.html", "<meta name=\"lightcone-python\">");
    project.succeed(&["trunk-hook"]);
    assert_eq!(
        project.read("dist/.stage/guides/tour.txt"),
        "\nguides/tour.md"
    );
    assert_eq!(project.file_names("dist/.stage/manual"), ["index.html"]);
    project.assert_paths_are_remapped();
    let name = project.file_names("dist/.stage/python").concat();
    let bytes = project.read(&format!("dist/.stage/python/{name}")).len();
    let tag = format!("<meta name=\"lightcone-python\" content=\"{name}\" data-bytes=\"{bytes}\">");
    assert_eq!(project.read("dist/.stage/index.html"), tag);
}

#[test]
fn the_interpreter_is_built_with_wider_reference_counts_or_not_at_all() {
    let project = Project::new("refcount", BUILD_INTERPRETER);
    let copy = "target/clean/rustpython-common/src/refcount.rs";
    project.succeed(&["python", "site"]);
    assert_eq!(project.read(copy), "a\nconst WEAK_WIDTH: u32 = 1;\nb");
    assert!(
        project
            .read("arguments.txt")
            .contains("--config=paths=['target/clean/rustpython-common']")
    );

    fs::File::open(project.0.join(copy))
        .and_then(|file| file.set_modified(UNIX_EPOCH))
        .expect("the file is ours");
    project.write("core/python/lib.rs", "a change");
    project.succeed(&["python", "site"]);
    assert_eq!(
        fs::metadata(project.0.join(copy))
            .and_then(|file| file.modified())
            .ok(),
        Some(UNIX_EPOCH)
    );

    project.write(REFCOUNT_FILE, "another version");
    project.write("core/python/lib.rs", "another change");
    let output = project
        .xtask(&["python", "site"])
        .output()
        .expect("xtask starts");
    assert!(
        !output.status.success() && String::from_utf8_lossy(&output.stderr).contains("has no line"),
        "{output:?}"
    );
}

#[test]
fn the_interpreter_is_compiled_again_only_if_its_sources_or_settings_change() {
    let project = Project::new(
        "interpreter-cache",
        &format!("echo >> builds.txt\n{BUILD_INTERPRETER}"),
    );
    for (changed, builds) in [
        ("", 1),
        ("guides/tour.md", 1),
        ("core/python/lib.rs", 2),
        ("Cargo.toml", 3),
    ] {
        if !changed.is_empty() {
            project.write(changed, "\n[profile.python]\na = 'change'");
        }
        project.succeed(&["python", "site"]);
        assert_eq!(project.read("builds.txt").len(), builds, "{changed}");
    }
}

#[test]
fn a_new_clone_starts_with_the_third_party_crates_and_none_of_ours() {
    let build = r#"deps=target/clean/wasm32-unknown-unknown/python/deps; ls $deps > found.txt; mkdir -p $deps
report() { touch $deps/$2; echo "{\"package_id\": \"$1\", \"filenames\": [\"$deps/$2\"]}"; }
report registry+index#libc@1 liblibc-00000000000000aa.rlib
report path+file:///core#lightcone-python@1 liblightcone_python-00000000000000bb.rlib
report path+file:///core#unicode_names2@1 libunicode_names2-00000000000000cc.rlib
touch $deps/libunused-00000000000000dd.rlib"#;
    let project = Project::new("crate-cache", &format!("{build}\n{BUILD_INTERPRETER}"));
    project.succeed(&["python", "site"]);
    assert_eq!(project.read("found.txt"), "");
    fs::remove_dir_all(project.0.join("target")).expect("the folder is ours");
    project.write("core/python/lib.rs", "a change");
    project.succeed(&["python", "site"]);
    assert_eq!(
        project.read("found.txt"),
        "liblibc-00000000000000aa.rlib\nlibunicode_names2-00000000000000cc.rlib\n"
    );
}

#[test]
fn trunk_serve_adds_the_interpreter_later() {
    // The build waits for a line on its standard input.
    let project = Project::new("trunk-serve", &format!("read line\n{BUILD_INTERPRETER}"));
    project.write(
        "dist/.stage/index.html",
        "<script>__TRUNK_ADDRESS__</script>",
    );
    let mut hook = project
        .xtask(&["trunk-hook"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let input = hook.stdin.take();
    let output = hook.stdout.take().expect("it is piped");
    assert!(hook.wait().is_ok_and(|status| status.success()));
    assert!(
        project
            .read("dist/.stage/index.html")
            .starts_with("<script>window.lightconeServed = true;</script>")
    );
    assert_eq!(project.file_names("dist/python").len(), 0);

    fs::remove_dir_all(project.0.join("dist/.stage")).expect("the folder is ours");
    drop(input);
    let printed = std::io::read_to_string(output).expect("it prints text");
    assert!(
        printed.contains("The Python interpreter is ready.")
            && printed.contains("The manual is ready.")
    );
    assert!(matches!(&project.file_names("dist/python")[..], [name] if name.ends_with(".wasm")));
}

#[test]
fn a_release_has_the_program_and_its_licences() {
    let project = Project::new("release", &build_cli("echo ran"));
    project.succeed(&["release", "cli"]);
    project.assert_paths_are_remapped();
    let name = format!(
        "target/artifacts/lightcone-{}-{}.zip",
        std::env::consts::OS,
        std::env::consts::ARCH
    );
    let zip = rawzip::ZipArchive::from_slice(fs::read(project.0.join(name)).expect("it exists"))
        .expect("it is a ZIP");
    let mut files = Vec::from_iter(zip.entries().map(|entry| {
        let entry = entry.expect("the entry is valid");
        let mut text = String::new();
        let data = zip
            .get_entry(entry.wayfinder())
            .expect("it has data")
            .data();
        flate2::read::DeflateDecoder::new(data)
            .read_to_string(&mut text)
            .expect("it is text");
        format!(
            "{} {:o} {text}",
            String::from_utf8_lossy(entry.file_path().as_ref()),
            entry.mode().permissions()
        )
    }));
    files.sort();
    let expected = [
        "lightcone/LICENSE-APACHE 644 LICENSE-APACHE",
        "lightcone/LICENSE-MIT 644 LICENSE-MIT",
        "lightcone/licences.txt 644 static/licences.txt",
        "lightcone/lightcone 755 #!/bin/sh\necho ran",
    ];
    assert_eq!(files, expected);
}

#[test]
fn a_program_that_fails_or_leaks_is_not_released() {
    for (script, reason) in [
        ("exit 1".into(), "cannot run the scenario"),
        (format!("echo {SECRET}"), "leaks"),
    ] {
        let project = Project::new("bad-release", &build_cli(&script));
        let output = project
            .xtask(&["release", "cli"])
            .output()
            .expect("xtask starts");
        assert!(
            !output.status.success() && String::from_utf8_lossy(&output.stderr).contains(reason),
            "{output:?}"
        );
        assert_eq!(project.file_names("target/artifacts").len(), 0);
    }
}
