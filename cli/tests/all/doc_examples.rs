//! Runs the manual's examples and checks its links.
//!
//! - In a block marked `sh`, each line that starts with `lightcone` is run. Quotes and pipes work.
//!   It must succeed, unless its comment ends in `exits with N`. Blocks marked `sh untested` are
//!   skipped. Long searches run only in the full suite.
//! - A block marked `LANGUAGE file=NAME` is an input file for the commands of every page except the
//!   README, which may read only the files in `examples/`.
//! - A block marked `LANGUAGE output` must appear in the output of the previous command.
//! - A table cell that holds only a `lightcone` command is run, and must exit with 0 or 1.
//! - A `json` block that contains `"lightcone/1"` must be a valid scenario.
//! - A JSON object in the first column of a table in `docs/scenarios.md` must be a valid action in
//!   the Raft lab.

use crate::common::{lightcone_command, temp_path};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

/// A search with this many runs takes several seconds.
const LONG_SEARCH_RUNS_MIN: u64 = 1_000;

struct CodeBlock {
    info: String,
    text: String,
}

impl CodeBlock {
    fn commands(&self) -> impl Iterator<Item = &str> {
        self.text
            .lines()
            .filter(|line| self.info == "sh" && line.starts_with("lightcone "))
    }
}

struct Page {
    path: PathBuf,
    /// The lines outside fenced blocks.
    prose: Vec<String>,
    blocks: Vec<CodeBlock>,
}

impl Page {
    fn read(path: PathBuf) -> Page {
        let source =
            fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
        let mut page = Page {
            path,
            prose: Vec::new(),
            blocks: Vec::new(),
        };
        let mut lines = source.lines();
        while let Some(line) = lines.next() {
            if line.starts_with("```") {
                let info = line.trim_start_matches('`');
                let fence = &line[..line.len() - info.len()];
                let text = lines
                    .by_ref()
                    .take_while(|line| *line != fence)
                    .flat_map(|line| [line, "\n"])
                    .collect();
                page.blocks.push(CodeBlock {
                    info: info.into(),
                    text,
                });
            } else {
                page.prose.push(line.into());
            }
        }
        page
    }

    /// The cells of each table row.
    fn table_rows(&self) -> impl Iterator<Item = impl Iterator<Item = &str>> {
        self.prose
            .iter()
            .filter_map(|line| Some(line.strip_prefix("| ")?.strip_suffix(" |")?.split(" | ")))
    }

    /// Whether a heading has this anchor on GitHub.
    fn has_anchor(&self, anchor: &str) -> bool {
        self.prose
            .iter()
            .filter(|line| line.starts_with('#'))
            .any(|line| {
                let heading = line
                    .trim_start_matches('#')
                    .trim()
                    .to_lowercase()
                    .replace(' ', "-");
                heading
                    .chars()
                    .filter(|c| c.is_alphanumeric() || "-_".contains(*c))
                    .eq(anchor.chars())
            })
    }
}

fn repository_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn pages() -> Vec<Page> {
    let entries = [repository_root(), repository_root().join("docs")]
        .into_iter()
        .flat_map(|folder| fs::read_dir(folder).expect("the folder is readable"));
    let paths = entries.map(|entry| entry.expect("an entry").path());
    paths
        .filter(|path| path.extension().is_some_and(|e| e == "md"))
        .map(Page::read)
        .collect()
}

/// The contents of a cell that is a single code span.
fn code_span(cell: &str) -> Option<&str> {
    cell.strip_prefix('`')?
        .strip_suffix('`')
        .filter(|code| !code.contains('`'))
}

fn empty_folder(name: &str) -> PathBuf {
    let folder = temp_path("manual").join(name);
    if folder.exists() {
        fs::remove_dir_all(&folder).expect("the old folder can be removed");
    }
    fs::create_dir_all(&folder).expect("the folder can be created");
    folder
}

/// Creates a folder that holds only a copy of the files in `examples/`, at the same paths as in a
/// checkout.
fn readme_folder() -> PathBuf {
    let folder = empty_folder("readme");
    fs::create_dir(folder.join("examples")).expect("the folder can be created");
    for entry in
        fs::read_dir(repository_root().join("examples")).expect("the repository has examples")
    {
        let entry = entry.expect("the folder can be listed");
        if entry.path().is_file() {
            fs::copy(
                entry.path(),
                folder.join("examples").join(entry.file_name()),
            )
            .expect("the file can be copied");
        }
    }
    folder
}

/// Creates a folder that holds only the manual's input files.
fn fresh_folder(name: &str) -> PathBuf {
    let folder = empty_folder(name);
    for block in pages().iter().flat_map(|page| &page.blocks) {
        if let Some((_, file)) = block.info.split_once(" file=") {
            assert!(!folder.join(file).exists(), "two blocks define {file}");
            fs::write(folder.join(file), &block.text).expect("the file can be written");
        }
    }
    folder
}

/// Splits a command line into words, up to its comment. There may be no shell to do this on
/// Windows.
fn split_words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next().filter(|c| *c != '#') {
        let (word, after) = match first {
            '"' | '\'' => rest[1..].split_once(first).expect("a closing quote"),
            _ => rest.split_once(' ').unwrap_or((rest, "")),
        };
        words.push(word);
        rest = after.trim_start();
    }
    words
}

/// Runs a pipeline, checks that it exits with one of `statuses`, and returns its output.
fn run_pipeline(line: &str, input: &str, folder: &Path, statuses: &[i32]) -> String {
    let pipe = folder.join("stdin");
    let mut data = input.as_bytes().to_vec();
    let words = split_words(line);
    let mut commands = words.split(|word| *word == "|").peekable();
    while let Some(command) = commands.next() {
        assert_eq!(command[0], "lightcone", "{line}");
        fs::write(&pipe, &data).expect("the input can be written");
        let Output {
            status,
            stdout,
            stderr,
        } = lightcone_command()
            .args(&command[1..])
            .current_dir(folder)
            .stdin(fs::File::open(&pipe).expect("the input exists"))
            .output()
            .expect("the program starts");
        let expected = if commands.peek().is_some() {
            &[0]
        } else {
            statuses
        };
        let stderr = String::from_utf8_lossy(&stderr);
        assert!(
            status.code().is_some_and(|code| expected.contains(&code)),
            "{line}\n{input}\n{status}\n{stderr}"
        );
        data = stdout;
    }
    String::from_utf8_lossy(&data).into_owned()
}

fn run_command(line: &str, folder: &Path) -> String {
    let status = line
        .split_once("exits with ")
        .map_or(0, |(_, n)| n.parse().expect("an exit status"));
    run_pipeline(line, "", folder, &[status])
}

fn is_long_search(line: &str) -> bool {
    let runs = split_words(line)
        .into_iter()
        .skip_while(|word| *word != "--runs")
        .nth(1);
    runs.is_some_and(|runs| runs.parse::<u64>().expect("a number of runs") >= LONG_SEARCH_RUNS_MIN)
}

#[test]
#[ignore = "slow"]
fn long_searches_end_as_the_manual_says() {
    let blocks = Vec::from_iter(pages().into_iter().flat_map(|page| page.blocks));
    let searches = Vec::from_iter(
        blocks
            .iter()
            .flat_map(CodeBlock::commands)
            .filter(|line| is_long_search(line)),
    );
    assert!(!searches.is_empty(), "no long searches were found");
    for line in searches {
        run_command(line, &fresh_folder("long-searches"));
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn commands_run_and_print_what_the_manual_shows() {
    let mut count = 0;
    for page in pages() {
        let folder = if page.path.ends_with("README.md") {
            readme_folder()
        } else {
            fresh_folder("commands")
        };
        let mut output = String::new();
        for block in &page.blocks {
            if block.info.ends_with(" output") {
                assert!(
                    output.contains(block.text.trim_end()),
                    "expected\n{}in\n{output}",
                    block.text
                );
            }
            for line in block.commands().filter(|line| !is_long_search(line)) {
                output = run_command(line, &folder);
                count += 1;
            }
        }
        for line in page
            .table_rows()
            .flatten()
            .filter_map(code_span)
            .filter(|code| code.starts_with("lightcone "))
        {
            run_pipeline(line, "", &folder, &[0, 1]);
            count += 1;
        }
    }
    assert!(count >= 30, "only {count} commands were found");
}

#[test]
fn scenarios_and_actions_are_valid() {
    let blocks = pages()
        .into_iter()
        .flat_map(|page| page.blocks)
        .filter(|block| block.info.starts_with("json"));
    let mut scenarios: Vec<String> = blocks
        .map(|b| b.text)
        .filter(|text| text.contains("\"lightcone/1\""))
        .collect();
    assert!(!scenarios.is_empty(), "no scenarios were found");
    let page = Page::read(repository_root().join("docs/scenarios.md"));
    for action in page
        .table_rows()
        .filter_map(|mut row| code_span(row.next()?))
        .filter(|code| code.starts_with('{'))
    {
        scenarios.push(format!(
            r#"{{"format":"lightcone/1","lab":"raft-lock","acts":[{{"at_ms":0,"act":{action}}}]}}"#
        ));
    }
    assert!(
        scenarios.len() > 15,
        "only {} examples were found",
        scenarios.len()
    );
    let folder = fresh_folder("scenarios");
    for scenario in scenarios {
        run_pipeline("lightcone run - --until-ms 1", &scenario, &folder, &[0, 1]);
    }
}

#[test]
fn relative_links_lead_to_files_and_headings() {
    let mut broken = Vec::new();
    for page in pages() {
        let links = page.prose.iter().flat_map(|line| line.split("](").skip(1));
        for (link, _) in links
            .filter_map(|rest| rest.split_once(')'))
            .filter(|(link, _)| !link.contains(':'))
        {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() {
                page.path.clone()
            } else {
                page.path.with_file_name(file)
            };
            let found =
                target.exists() && (anchor.is_empty() || Page::read(target).has_anchor(anchor));
            if !found {
                broken.push(format!("{}: {link}", page.path.display()));
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}
