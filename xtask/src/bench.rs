//! `cargo xtask bench`: runs the benchmarks for Python programs, the page, the simulator,
//! growth and grading.

use crate::bundle::{self, BuildKind};
use crate::process::{Failure, cargo, command, on_path, output, run as run_command, target_folder};
use crate::tools::node;
use std::path::Path;
use std::process::{Command, ExitCode};

const PARTS: [&str; 5] = ["programs", "page", "simulator", "growth", "grading"];

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    if let Some(arg) = args.iter().find(|arg| !PARTS.contains(&arg.as_str())) {
        return Err(Failure::Usage(format!(
            "unknown argument `{arg}` for bench: expected {}",
            PARTS.join(", ")
        )));
    }
    for part in PARTS
        .into_iter()
        .filter(|part| args.is_empty() || args.iter().any(|arg| arg == part))
    {
        match part {
            "programs" => programs(root)?,
            "page" => page(root)?,
            "simulator" => run_command(&mut cargo(root, &["bench", "-p", "lightcone-core"]))?,
            _ => run_command(&mut cargo(
                root,
                &["bench", "-p", "lightcone", "--bench", part],
            ))?,
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// A cargo subcommand for the program that runs anysystem; `None` without the CPython that it
/// needs.
pub(crate) fn anysystem_cargo(root: &Path, subcommand: &str) -> Option<Command> {
    on_path("python3")?;
    let manifest = "cli/benches/anysystem-ring/Cargo.toml";
    Some(cargo(
        root,
        &[
            subcommand,
            "--locked",
            "--manifest-path",
            manifest,
            "--target-dir",
            "target",
        ],
    ))
}

fn programs(root: &Path) -> Result<(), String> {
    let mut bench = cargo(root, &["bench", "-p", "lightcone", "--bench", "programs"]);
    // The build fails if CPython has no library to link.
    if anysystem_cargo(root, "build")
        .is_some_and(|mut build| run_command(build.arg("--release")).is_ok())
    {
        bench.env(
            "LIGHTCONE_ANYSYSTEM",
            root.join("target/release/anysystem-ring"),
        );
        let script = "import sysconfig; print(sysconfig.get_config_var('LIBDIR'))";
        bench.envs(
            output(&mut command(root, "python3", &["-c", script]))
                .map(|dir| ("LD_LIBRARY_PATH", dir.trim().to_owned())),
        );
    }
    run_command(&mut bench)
}

fn page(root: &Path) -> Result<(), String> {
    let mut bench = node::playwright(root, &["test", "--config", "playwright.bench.config.ts"])?;
    let site = bundle::build_for_tests(root, BuildKind::Release)?;
    run_command(&mut cargo(root, &["build", "--release", "-p", "lightcone"]))?;
    bench.env(
        "LIGHTCONE_CLI",
        target_folder(root).join("release/lightcone"),
    );
    run_command(bench.env("LIGHTCONE_SITE", site))
}
