//! Builds the page's wasm files and the script that loads them, with content hashes in their names.

use super::{BuildKind, Bundler, Link, in_parallel, write_with_hash};
use crate::clean_build::encode_flags;
use crate::files::{self, fingerprint};
use crate::process::{cargo, command, run, target_folder};
use crate::tools::WASM_TARGET;
use crate::tools::programs::{SPLITTER, WASM_BINDGEN};
use crate::wasm_binary::strip_custom_sections;
use crate::{build_cache, dist, split};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// wasm-opt takes seconds to start, which a smaller chunk does not repay.
const OPTIMISED_BYTES_MIN: usize = 20_000;

/// Vector instructions copy a struct in fewer bytes. Counting an instruction as 8 instead of 5 makes
/// LLVM inline less. Going further, with `-inline-threshold=20`, slows the page down by a fifth.
const SIZE_FLAGS: [&str; 2] = [
    "-Ctarget-feature=+simd128",
    "-Cllvm-args=-inline-instr-cost=8",
];

/// The variable with the flags for the optimised page; `None` if the user has set their own flags.
pub(crate) fn release_flags() -> Option<(&'static str, OsString)> {
    let variables = ["CARGO_ENCODED_RUSTFLAGS", "RUSTFLAGS"];
    variables
        .iter()
        .all(|name| std::env::var_os(name).is_none())
        .then(|| (variables[0], encode_flags(&SIZE_FLAGS)))
}

impl Bundler<'_> {
    /// Returns the HTML that starts the app.
    pub(super) fn build_wasm(self, link: &Link<'_>) -> Result<String, String> {
        let root = self.root;
        let bin = link.get("data-bin")?;
        let is_split = self.kind != BuildKind::Dev;
        let find_tools = || {
            Ok((
                WASM_BINDGEN.find(root)?,
                is_split.then(|| SPLITTER.find(root)).transpose()?,
            ))
        };
        let (mut wasm, (bindgen, splitter)) = in_parallel(|| self.compile(link), find_tools)?;
        let out = target_folder(root)
            .join("bindgen-out")
            .join(format!("{:?}", self.kind));
        // wasm-bindgen takes long, and the tests would otherwise repeat what `serve` has done.
        let stamp = out.join("input.txt");
        let input = fingerprint(&[&files::read(&wasm)?]);
        let is_current = !is_split && files::read_text(&stamp).is_ok_and(|known| known == input);
        let mut js = String::new();
        if !is_current {
            files::remove_folder(&out)?;
            if let Some(splitter) = splitter {
                js = self.write_parts(&split::split(root, &splitter, &wasm, &out)?, &out)?;
                wasm = out.join("shell.wasm");
            }
            let to = format!("--out-dir={}", out.display());
            let name = format!("--out-name={bin}");
            // The parts import the table of functions.
            let keep_table = is_split.then_some("--keep-lld-exports");
            run(command(
                root,
                bindgen,
                &["--target=web", "--no-typescript", &to, &name],
            )
            .args(keep_table)
            .arg(&wasm))?;
            files::write(&stamp, input)?;
        }
        js += &files::read_text(&out.join(format!("{bin}.js")))?;
        let js = self.finish_text(js, "js")?;
        let wasm = self.finish_module(&out.join(format!("{bin}_bg.wasm")))?;
        let print = fingerprint(&[&wasm, js.as_bytes()]);
        let wasm_name = format!("{bin}-{print}_bg.wasm");
        let js_name = format!("{bin}-{print}.js");
        files::write(&self.site.join(&wasm_name), wasm)?;
        files::write(&self.site.join(&js_name), js)?;
        Ok(format!(
            "<link rel=\"modulepreload\" href=\"./{js_name}\" crossorigin=\"anonymous\">\
             <link rel=\"preload\" href=\"./{wasm_name}\" crossorigin=\"anonymous\" as=\"fetch\" type=\"application/wasm\">\n\
             <script type=\"module\">import init from './{js_name}';\n\
             await init({{ module_or_path: './{wasm_name}' }}).catch((error) => {{ lightconeLoadFailed(error); throw error; }});</script>"
        ))
    }

    /// Returns the wasm file.
    fn compile(self, link: &Link<'_>) -> Result<PathBuf, String> {
        let is_release = self.kind == BuildKind::Release;
        let profile = link.get(if is_release {
            "data-cargo-profile-release"
        } else {
            "data-cargo-profile-dev"
        })?;
        let target = target_folder(self.root);
        let bin = link.get("data-bin")?;
        let mut build = cargo(
            self.root,
            &["rustc", "--target", WASM_TARGET, "--profile", profile],
        );
        build.args([
            build_cache::MESSAGE_FORMAT,
            "--manifest-path",
            link.get("href")?,
            "--bin",
            bin,
        ]);
        if self.kind != BuildKind::Dev {
            // The splitter finds the references between functions and data in the relocations.
            build.args([
                "--features",
                "split",
                "--",
                "-Clink-arg=--emit-relocs",
                "-Cstrip=none",
            ]);
        }
        if self.kind == BuildKind::Test {
            // No native build includes the components, so this one lints them. Unlike a wrapper for
            // the workspace, this variable does not rebuild the crates below.
            build
                .env("RUSTC_WRAPPER", "clippy-driver")
                .arg("-Dwarnings");
        }
        if is_release {
            build.envs(release_flags());
        }
        build_cache::build(&mut build, &target, profile).result?;
        Ok(target
            .join(WASM_TARGET)
            .join(profile)
            .join(format!("{bin}.wasm")))
    }

    /// Returns the script that loads the parts.
    fn write_parts(self, parts: &[split::Part], chunks: &Path) -> Result<String, String> {
        let contents = split::pack(parts, |chunk| {
            self.finish_module(&chunks.join(format!("{chunk}.wasm")))
        })?;
        let mut entries = String::new();
        for ((name, _), bytes) in parts.iter().zip(contents) {
            let file = write_with_hash(
                &self.site.join(split::FOLDER),
                format!("{name}.wasm").as_ref(),
                &bytes,
            )?;
            entries += &format!("  '{name}': '{}/{file}',\n", split::FOLDER);
        }
        let loader = files::read_text(&self.root.join("static/parts.js"))?;
        Ok(format!(
            "{loader}\nconst lightconeParts = createPartLoader({{\n{entries}}});\n\n"
        ))
    }

    /// A style sheet or a script as the site has it.
    pub(super) fn finish_text(self, text: String, language: &str) -> Result<String, String> {
        match self.kind {
            BuildKind::Release => dist::minify(self.root, text, language),
            BuildKind::Dev | BuildKind::Test => Ok(text),
        }
    }

    /// The module as the site has it.
    fn finish_module(self, file: &Path) -> Result<Vec<u8>, String> {
        let mut module = files::read(file)?;
        if self.kind == BuildKind::Dev {
            return Ok(module);
        }
        if self.kind == BuildKind::Release && module.len() >= OPTIMISED_BYTES_MIN {
            dist::optimise(self.root, file)?;
            module = files::read(file)?;
        }
        strip_custom_sections(&module).map_err(|e| format!("{}: {e}", file.display()))
    }
}
