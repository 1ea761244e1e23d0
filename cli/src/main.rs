//! `lightcone`: run, render and check simulated distributed systems from the command line.
//!
//! Data goes to standard output, messages for people to standard error. [`Failure`] defines the
//! exit status.

mod apng;
mod child;
mod commands;
mod experiment;
mod input;
mod memory;
mod option_parsers;
mod output;
mod picture;
#[cfg(feature = "python")]
mod python;
mod terminal;
mod testing;
mod threads;
mod usage;

use clap::{CommandFactory, FromArgMatches, Parser};
use commands::{
    about, exercise, explore, grade, guide, history, import, labs, memory_trace, render, run,
    sheet, test,
};
use std::process::ExitCode;
use terminal::{Failure, input_error};
use usage::CommandGroup;

/// Run distributed-systems protocols in a simulated network
#[derive(Parser)]
#[command(name = "lightcone", bin_name = "lightcone", version)]
enum Command {
    /// List the labs with their settings, rules and scenarios
    Labs(labs::Options),
    /// Run a scenario and check its rules
    Run(run::Options),
    /// Search for a run that violates a rule, and minimise it
    Explore(explore::Options),
    /// Draw a scenario's space-time diagram, or export its events
    Render(render::Options),
    /// Generate an exercise sheet and its answers
    Exercise(exercise::Options),
    /// Make sheets with several tasks for a class, and their key
    Sheet(sheet::Options),
    /// Check a guide or an assignment, or make a link to it
    Guide(guide::Options),
    /// Grade students' answers or programs, and list the results
    Grade(grade::Options),
    /// Run the tests of a Python program
    Test(test::Options),
    /// Read a program's log and work out the order of its events
    Import(import::Options),
    /// Check whether a history of operations is linearizable
    History(history::Options),
    /// Run a memory trace through coherent caches
    MemoryTrace(memory_trace::Options),
    /// Print a completion script for a shell
    Completions(about::CompletionOptions),
    /// Print a man page, or write all of them to a folder
    Man(about::ManOptions),
    /// Print the licences and source addresses of Lightcone's dependencies
    #[command(alias = "licenses")]
    Licences,
}

/// The commands by task, as `--help` lists them.
const GROUPS: &[CommandGroup] = &[
    CommandGroup {
        heading: "Simulate",
        commands: &["labs", "run", "explore"],
    },
    CommandGroup {
        heading: "Make figures and teach",
        commands: &["render", "exercise", "sheet", "guide", "grade"],
    },
    CommandGroup {
        heading: "Check your own programs",
        commands: &["test", "import", "history", "memory-trace"],
    },
    CommandGroup {
        heading: "Set up your shell",
        commands: &["completions", "man"],
    },
];

fn main() -> ExitCode {
    #[cfg(feature = "python")]
    python::install();
    lightcone_diagram::scene::text::install_shaper(picture::shape_word);
    let run = || dispatch().map_or_else(Failure::report, |()| ExitCode::SUCCESS);
    match std::thread::Builder::new()
        .name("main".into())
        .stack_size(threads::stack_bytes(1))
        .spawn(run)
    {
        Ok(thread) => thread
            .join()
            .unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        // The address space may be limited.
        Err(_) => run(),
    }
}

fn dispatch() -> Result<(), Failure> {
    let parser = || usage::configure(Command::command(), GROUPS);
    let Some(matches) = usage::parse(parser())? else {
        return Ok(());
    };
    match Command::from_arg_matches(&matches).map_err(|e| input_error(e.to_string()))? {
        Command::Labs(options) => labs::command(&options),
        Command::Run(options) => run::command(&options),
        Command::Explore(options) => explore::command(&options),
        Command::Render(options) => render::command(&options),
        Command::Exercise(options) => exercise::command(&options),
        Command::Guide(options) => guide::command(&options),
        Command::Grade(options) => grade::command(&options),
        Command::Sheet(options) => sheet::command(&options),
        Command::Test(options) => test::command(&options),
        Command::Import(options) => import::command(&options),
        Command::History(options) => history::command(&options),
        Command::MemoryTrace(options) => memory_trace::command(&options),
        Command::Completions(options) => about::completions(&options, parser()),
        Command::Man(options) => about::man(&options, parser()),
        Command::Licences => about::licences(),
    }
}
