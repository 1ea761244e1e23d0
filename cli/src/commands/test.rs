//! `lightcone test`.

mod formats;

use crate::child::Limits;
use crate::input::{file_name, open, read_text};
use crate::output::{check_outputs, is_stdout, write_file};
use crate::terminal::{
    BOLD, Context, ERROR_STYLE, FAINT, Failure, SUCCESS_STYLE, bail, escape_controls, file_error,
    input_error, shell_quote, show_progress, show_progress_bar, width,
};
use crate::testing::worker::{self, Extras, Outcome, Tester};
use crate::testing::{
    TestsFile, Verdict, failing_run, format_score, format_total, paragraphs, read_program,
    replay_link, safe_file_stem,
};
use lightcone_base::json::pretty;
use lightcone_grading::{TestReport, TestResult};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Gradescope kills an autograder at 768 MB, and the student then gets no results. The rest is for
/// this process, Gradescope's own, and what the child allocates before it notices the limit.
const GRADESCOPE_MEGABYTES: u64 = 512;

#[derive(clap::Args)]
#[command(after_help = "\
Without --tests, each scenario of the program is a test, and so is a search of 200 runs. There is then no default \
time limit. The exit status is 1 if a test fails, or leaves a rule unchecked.

Examples:
  lightcone test lock.py -o failures
  lightcone test lock.py --tests tests.py --gradescope results.json")]
pub(crate) struct Options {
    /// A Python program, or - for standard input
    #[arg(value_hint = clap::ValueHint::FilePath)]
    program: PathBuf,
    /// Use the rules and scenarios of this file instead of the program's
    #[arg(long, value_name = "FILE")]
    tests: Option<PathBuf>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
    /// Also write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Also write Gradescope's results.json, and lower the default of --max-memory to 512
    #[arg(long, value_name = "FILE")]
    gradescope: Option<PathBuf>,
    /// Save the smallest failing run of each test in this folder
    #[arg(short, long, value_name = "FOLDER")]
    output: Option<PathBuf>,
    /// Give each failure a link that replays it in the page at this address
    #[arg(long = "link", value_name = "URL")]
    page_url: Option<String>,
    #[command(flatten)]
    limits: Limits,
    /// Be the child process that runs the tests
    #[arg(long, hide = true)]
    worker: bool,
}

impl Options {
    fn limits(&self) -> Limits {
        let mut limits = self.limits;
        if self.gradescope.is_some() {
            limits.max_megabytes.get_or_insert(GRADESCOPE_MEGABYTES);
        }
        limits
    }
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    if options.worker {
        return worker::serve();
    }
    if options.output.as_deref().is_some_and(is_stdout) {
        bail!("-o needs a folder, not - (standard output)");
    }
    let inputs = [&options.program].into_iter().chain(&options.tests);
    let stream = check_outputs(
        inputs,
        &[options.junit.as_ref(), options.gradescope.as_ref()],
    )?;
    let tests = options.tests.as_deref().map(TestsFile::read).transpose()?;
    let report = match &tests {
        Some(tests) => run_tests_file(tests, options)?,
        None => run_own_tests(options)?,
    };
    write_reports(&report, options)?;
    if let Some(folder) = &options.output {
        save_failing_runs(&report, folder)?;
    }
    if options.json {
        stream.print(&formats::json(&report, options.page_url.as_deref()))?;
    } else {
        stream.print_styled(&format_results(&report, options))?;
    }
    if report.all_passed() {
        Ok(())
    } else {
        Err(Failure::Violated)
    }
}

fn run_tests(program: &str, tests: Option<&TestsFile>, limits: Limits) -> Result<Outcome, Failure> {
    let tester = Tester {
        tests,
        limits,
        extras: Extras {
            shrink_budget: None,
            draws_figure: false,
        },
    };
    let outcome = tester.test(program, |test| {
        show_progress_bar(test.runs as usize, test.max_runs as usize, &test.name)
    });
    show_progress("");
    outcome
}

/// As for `run`, a program that does not load or is stopped is unusable input.
fn run_own_tests(options: &Options) -> Result<TestReport, Failure> {
    let limits = Limits {
        timeout: options.limits.timeout.or(Some(Duration::MAX)),
        ..options.limits()
    };
    let Outcome {
        report, problem, ..
    } = run_tests(&read_text(&options.program)?, None, limits)?;
    problem.map_or(Ok(report), |problem| {
        Err(file_error(&options.program, problem))
    })
}

/// An autograder needs results whatever the student hands in, so every problem of the program fails
/// tests.
fn run_tests_file(tests: &TestsFile, options: &Options) -> Result<TestReport, Failure> {
    let outcome = match open(&options.program).map(|(_, reader)| read_program(reader)) {
        Ok(Ok(program)) => run_tests(&program, Some(tests), options.limits())?,
        Ok(Err(reason)) => Outcome::unreadable(tests, &reason),
        // The student may have given the file another name.
        Err(Failure::Input(reason)) => {
            write_reports(&Outcome::unreadable(tests, &reason).report, options)?;
            return Err(input_error(reason));
        }
        Err(failure) => return Err(failure),
    };
    if let Some((path, error)) = options.tests.as_ref().zip(outcome.tests_error) {
        write_reports(&outcome.report, options)?;
        return Err(file_error(path, error));
    }
    Ok(outcome.report)
}

fn write_reports(report: &TestReport, options: &Options) -> Result<(), Failure> {
    let site = options.page_url.as_deref();
    if let Some(path) = &options.junit {
        write_file(
            path,
            formats::junit(report, &file_name(&options.program.to_string_lossy()), site).as_bytes(),
        )?;
    }
    if let Some(path) = &options.gradescope {
        write_file(path, formats::gradescope(report, site).as_bytes())?;
    }
    Ok(())
}

fn failing_run_path(folder: &Path, test: &TestResult) -> PathBuf {
    folder.join(safe_file_stem(&test.name) + ".lightcone.json")
}

fn save_failing_runs(report: &TestReport, folder: &Path) -> Result<(), Failure> {
    for (test, run) in report
        .tests
        .iter()
        .filter_map(|test| Some((test, failing_run(test)?)))
    {
        std::fs::create_dir_all(folder).in_file(folder)?;
        write_file(
            &failing_run_path(folder, test),
            pretty(run.public_scenario.text()).as_bytes(),
        )?;
    }
    Ok(())
}

/// The results for people, with ANSI styles.
fn format_results(report: &TestReport, options: &Options) -> String {
    let wrapping = textwrap::Options::new(width())
        .initial_indent("  ")
        .subsequent_indent("  ")
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    let mut lines = Vec::new();
    for test in &report.tests {
        let verdict = Verdict::of(test);
        let mark = verdict.symbol();
        let name = escape_controls(&test.name);
        let score = format_score(test.points(), test.max_points);
        let (style, score) = match verdict {
            Verdict::NotChecked => (BOLD, format!("{}, {score}", verdict.label())),
            Verdict::Passed => (SUCCESS_STYLE, score),
            Verdict::Failed => (ERROR_STYLE, score),
        };
        lines.push(format!(
            "{style}{mark} {name}{style:#} {FAINT}({score}){FAINT:#}"
        ));

        let mut details = paragraphs(test);
        if !test.passed() {
            details.insert(0, test.description.clone());
        }
        for paragraph in details {
            lines.extend(
                paragraph
                    .lines()
                    .map(|line| textwrap::fill(&escape_controls(line), &wrapping)),
            );
        }

        // Commands and links are not wrapped, so that they can be copied.
        let Some(run) = failing_run(test) else {
            continue;
        };
        if let Some(folder) = &options.output {
            let path = shell_quote(&failing_run_path(folder, test).to_string_lossy());
            lines.push(format!("  Replay: lightcone run {path} --diagram"));
        }
        if let Some(site) = &options.page_url {
            let link = replay_link(site, run);
            lines.push(
                link.map_or("  The run is too long for a link.".into(), |link| {
                    format!("  Replay: {link}")
                }),
            );
        }
    }

    lines.push(format!("\n{BOLD}{}{BOLD:#}", format_total(report)));
    let has_failing_run = report.tests.iter().any(|test| failing_run(test).is_some());
    if has_failing_run && options.output.is_none() && options.page_url.is_none() {
        lines.push(
            "To replay a failure, add -o FOLDER. Then drop its file on the page, or pass it to \
             lightcone run."
                .into(),
        );
    }
    lines.join("\n") + "\n"
}
