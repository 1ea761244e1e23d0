//! `lightcone grade`.

use super::guide;
use crate::input::text;
use crate::output::{check_outputs, write_file};
use crate::terminal::{Failure, printable, progress, wrong};
use lightcone_core::base::sheet::csv;
use lightcone_core::base::words::shorten;
use lightcone_guides::Guide;
use lightcone_guides::submission::Submission;
use std::fs;
use std::path::{Path, PathBuf};
use textwrap::core::display_width;

/// Files that operating systems add to folders and archives, besides hidden ones.
const CLUTTER: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];
const NAME_CHARS_MAX: usize = 100;

#[derive(clap::Args)]
#[command(after_help = "\
Reads answer files, and answer links in text, HTML and CSV files. An unreadable file gets a row with the reason.

Example:
  lightcone grade answers --assignment homework.md -o grades.csv")]
pub(crate) struct Options {
    /// The folder with the answers, which may have subfolders, or a single file
    #[arg(value_hint = clap::ValueHint::AnyPath)]
    folder: PathBuf,
    /// Your copy of the assignment [default: assignment.md in FOLDER]
    #[arg(long, value_name = "FILE")]
    assignment: Option<PathBuf>,
    /// Also write the table as CSV
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let folder = &options.folder;
    let mut files = Vec::new();
    if folder.is_file() {
        files.push(folder.clone());
    } else {
        collect(folder, &mut files).map_err(|e| wrong(folder, e))?;
    }
    let path = options.assignment.clone().unwrap_or_else(|| folder.join("assignment.md"));
    if options.assignment.is_none() && !path.exists() {
        return Err(wrong(folder, "there is no assignment.md here; name your assignment with --assignment FILE"));
    }
    let (assignment, _) = guide::read(&path)?;
    if !assignment.is_assignment {
        return Err(wrong(&path, "this is not an assignment; its front matter needs the line kind: assignment"));
    }
    // The table of an earlier run may be replaced, but an answer may not.
    let is_table = |path: &&PathBuf| fs::read_to_string(path).is_ok_and(|old| old.contains("Name,Task 1,"));
    let own = [Some(&path), options.output.as_ref().filter(|path| path.is_file()).filter(is_table)];
    let own: Vec<PathBuf> = own.into_iter().filter_map(|path| path?.canonicalize().ok()).collect();
    files.retain(|file| !file.canonicalize().is_ok_and(|file| own.contains(&file)));
    files.sort();
    let stream = check_outputs(files.iter().chain([&path]), &[options.output.as_ref()])?;
    if files.is_empty() {
        return Err(wrong(folder, "this folder contains no answers"));
    }
    let table = table(&assignment, folder, &files);
    if let Some(output) = &options.output {
        write_file(output, csv(table.iter()).as_bytes())?;
    }
    stream.print(&aligned(&table))
}

/// Lists the files below a folder. An empty or unreadable subfolder is listed itself, so that its student gets a row.
fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> std::io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let (name, before) = (entry.file_name().to_string_lossy().into_owned(), files.len());
        if name.starts_with('.') || CLUTTER.contains(&name.as_str()) {
            continue;
        }
        if !entry.file_type()?.is_dir() || collect(&entry.path(), files).is_err() || files.len() == before {
            files.push(entry.path());
        }
    }
    Ok(())
}

fn answers_in(file: &Path) -> Vec<Result<Submission, String>> {
    let problem = if !file.is_file() {
        "There is no readable file here.".into()
    } else if file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip")) {
        "Unpack this archive first.".into()
    } else {
        match text(file) {
            Ok(text) => return Submission::find_all(&text),
            Err(Failure::Input(what)) => format!("Unreadable{}.", what.trim_start_matches(&*file.to_string_lossy())),
            Err(_) => "Unreadable.".into(),
        }
    };
    vec![Err(problem)]
}

/// A header and one row per answer.
fn table(assignment: &Guide, folder: &Path, files: &[PathBuf]) -> Vec<Vec<String>> {
    let tasks = assignment.tasks().count();
    let possible: u64 = assignment.tasks().map(|(.., check)| u64::from(check.points)).sum();
    let mut header = vec!["Name".to_string()];
    header.extend((1..=tasks).map(|task| format!("Task {task}")));
    header.extend([format!("Total of {possible}"), "File".into(), "Remarks".into()]);
    let mut table = vec![header];
    for (i, file) in files.iter().enumerate() {
        progress(&format!("Grading file {} of {}", i + 1, files.len()));
        let shown = file.strip_prefix(folder).ok().filter(|_| file != folder).unwrap_or(file);
        for answer in answers_in(file) {
            let (mut row, mut remarks) = match answer {
                Ok(answer) => graded(assignment, &answer),
                Err(why) => (vec![String::new(); tasks + 2], vec![why]),
            };
            if !row[0].is_empty() && table[1..].iter().any(|earlier| earlier[0] == row[0]) {
                remarks.push("An earlier row has the same name.".into());
            }
            row.extend([shown.display().to_string(), remarks.join(" ")]);
            table.push(row);
        }
    }
    progress("");
    table
}

/// The cells from the name to the total, and the remarks.
fn graded(assignment: &Guide, answer: &Submission) -> (Vec<String>, Vec<String>) {
    let (mut row, mut remarks, mut total) = (vec![shorten(&answer.name, NAME_CHARS_MAX)], Vec::new(), 0);
    for (task, grade) in answer.grade(assignment).into_iter().enumerate() {
        let points = grade.inspect_err(|why| remarks.push(format!("Task {}: {why}", task + 1))).unwrap_or(0);
        total += u64::from(points);
        row.push(points.to_string());
    }
    if answer.handout != assignment.handout {
        remarks.push("The student's copy of the assignment differs from yours.".into());
    }
    row.push(total.to_string());
    (row, remarks)
}

fn aligned(table: &[Vec<String>]) -> String {
    let width = |cell: &String| display_width(&printable(cell));
    let widths: Vec<usize> =
        (0..table[0].len()).map(|i| table.iter().map(|row| width(&row[i])).max().unwrap_or(0)).collect();
    let padded = |(cell, room): (&String, &usize)| printable(cell) + &" ".repeat(room + 2 - width(cell));
    table
        .iter()
        .map(|row| row.iter().zip(&widths).map(padded).collect::<String>().trim_end().to_string() + "\n")
        .collect()
}
