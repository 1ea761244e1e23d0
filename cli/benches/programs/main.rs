//! The speed of Python programs, including start-up: `cargo bench -p lightcone --bench programs`.
//!
//! If `LIGHTCONE_ANYSYSTEM` names the program in `../anysystem-ring`, the rings are also run by
//! anysystem itself.
#![expect(clippy::disallowed_types, reason = "speed is measured in real time")]

use std::path::Path;
use std::process::Command;
use std::time::Instant;

/// The fastest round counts, since noise only adds time.
const ROUNDS: usize = 5;

/// Seconds for a command, which must succeed and print `expected`.
fn seconds(command: &mut Command, expected: &str) -> f64 {
    let round = |_| {
        let start = Instant::now();
        let output = command.output().expect("the program starts");
        let time = start.elapsed().as_secs_f64();
        assert!(
            output.status.success() && String::from_utf8_lossy(&output.stdout).contains(expected),
            "{output:?}"
        );
        time
    };
    (0..ROUNDS).map(round).fold(f64::INFINITY, f64::min)
}

fn lightcone(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    command.args(args);
    command
}

fn main() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("benches/programs");
    for (file, hops) in [("ring.py", "30000"), ("logging_ring.py", "3000")] {
        let own = seconds(lightcone(&["run", "--json"]).arg(folder.join(file)), "DONE");
        let comparison = std::env::var_os("LIGHTCONE_ANYSYSTEM").map_or(
            "anysystem was not run".into(),
            |program| {
                let other = seconds(
                    Command::new(program).arg(folder.join(file)).arg(hops),
                    "DONE",
                );
                format!("{:.1} times anysystem's {other:.3} s", own / other)
            },
        );
        println!("{file}, {hops} handlers: {own:.3} s, {comparison}");
    }

    let [short, long] = [100, 1000].map(|requests| {
        let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("long_log_{requests}.py"));
        let source = include_str!("long_log.py")
            .replace("REQUESTS = 1000", &format!("REQUESTS = {requests}"));
        std::fs::write(&file, source).expect("the folder is writable");
        seconds(
            lightcone(&["run", "--json"]).arg(file),
            &format!("\"messages\":{}", 2 * requests),
        )
    });
    println!(
        "long_log.py, 1000 requests: {long:.3} s, {:.1} times the {short:.3} s for 100",
        long / short
    );

    println!(
        "starting the interpreter: {:.3} s",
        seconds(&mut lightcone(&["run", "program/new"]), "")
    );
    let search = [
        "explore",
        "program/first",
        "--random-actions",
        "--runs",
        "2000",
        "--jobs",
        "1",
    ];
    println!(
        "random runs of program/first: {:.0} per second",
        2000.0 / seconds(&mut lightcone(&search), "")
    );
}
