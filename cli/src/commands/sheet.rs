//! `lightcone sheet`.

use crate::input::{read_bytes, read_text, warn_about};
use crate::output::{check_outputs, is_stdout, write_file};
use crate::picture::PDF_FONTS;
use crate::terminal::{Context, Failure, bail, file_error, input_error};
use lightcone_base::json::strip_comments;
use lightcone_diagram::scene::theme::Theme;
use lightcone_exercises::sheet::{
    ClassSheets, Roster, RosterColumns, SheetSpec, decode_class_list,
};
use lightcone_export::picture::pdf::write_pages;
use std::path::{Path, PathBuf};

type Exporter = fn(&ClassSheets) -> Vec<u8>;

/// The formats of the sheets and of the key, by file extension. Standard output gets the first.
const SHEET_FORMATS: &[(&str, Exporter)] = &[
    ("pdf", |sheets| {
        write_pages(&sheets.pages(), Theme::Print, sheets.title(), PDF_FONTS)
    }),
    ("xml", |sheets| sheets.moodle().into_bytes()),
    ("zip", ClassSheets::qti),
];
const ANSWER_KEY_FORMATS: &[(&str, Exporter)] = &[
    ("csv", |sheets| sheets.key().csv().into_bytes()),
    ("pdf", |sheets| {
        write_pages(&sheets.key_pages(), Theme::Print, sheets.title(), PDF_FONTS)
    }),
];

#[derive(clap::Args)]
#[command(after_help = r#"Example:
  lightcone sheet week3.json --names class.csv -o sheets.pdf --answers key.pdf

A sheet file:
  {"format": "lightcone-sheet/2", "title": "Week 3", "text": "Due on Friday.", "seed": SECRET,
   "tasks": [{"lab": "LAB", "kind": "cut", "level": 2, "points": 6}]}

SECRET is a long random number. Whoever knows it can make the key."#)]
pub(crate) struct Options {
    /// A sheet file with the heading and the tasks, or - for standard input
    file: PathBuf,
    /// Use this class list: a CSV, .xlsx or .ods table, or a name and an optional seed per line
    #[arg(long, value_name = "FILE")]
    names: Option<PathBuf>,
    /// Take the names from this column ("Column 2" without a header); repeat it for names in
    /// several parts
    #[arg(long, value_name = "HEADER")]
    name_column: Vec<String>,
    /// Take the seeds from this column
    #[arg(long, value_name = "HEADER")]
    seed_column: Option<String>,
    /// Write the sheets as .pdf (also for -), .xml (Moodle) or .zip (QTI 2.1); can be repeated
    #[arg(short, long, value_name = "FILE")]
    output: Vec<PathBuf>,
    /// Write the answer key as .pdf or .csv (also for -); can be repeated
    #[arg(long, value_name = "FILE")]
    answers: Vec<PathBuf>,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let Options {
        file,
        names,
        name_column,
        seed_column,
        output,
        answers,
    } = options;

    // Check the outputs before any work is done.
    let paths: Vec<Option<&PathBuf>> = output.iter().chain(answers).map(Some).collect();
    if paths.is_empty() {
        bail!("sheet needs -o FILE for the sheets, or --answers FILE for the key");
    }
    check_outputs(names.iter().chain([file]), &paths)?;
    let exporters = output
        .iter()
        .map(|path| exporter_for(path, SHEET_FORMATS))
        .chain(
            answers
                .iter()
                .map(|path| exporter_for(path, ANSWER_KEY_FORMATS)),
        );
    let exporters = exporters.collect::<Result<Vec<_>, _>>()?;

    // Read the sheet's file. The options override what it says about the class list.
    let json = strip_comments(&read_text(file)?).in_file(file)?;
    let mut spec = SheetSpec::parse(&json).in_file(file)?;
    if let Some(path) = names {
        spec.names = read_class_list(path)?;
        spec.columns = RosterColumns::default();
    }
    if !name_column.is_empty() {
        spec.columns.name.clone_from(name_column);
    }
    spec.columns.seed = seed_column.clone().or(spec.columns.seed);

    let list_name = names.as_ref().map_or_else(
        || format!("{}, names", file.display()),
        |path| path.display().to_string(),
    );
    let roster = spec.roster().map_err(|error| {
        let may_choose = spec.columns == RosterColumns::default()
            && !Roster::column_choices(&spec.names).is_empty();
        let hint = if may_choose {
            " (to use other columns, pass --name-column and --seed-column)"
        } else {
            ""
        };
        input_error(format!("{list_name}: {error}{hint}"))
    })?;
    if names.is_some() && roster.students.is_empty() {
        bail!("{list_name}: this file contains no names");
    }
    warn_about(&list_name, roster.summary.iter().chain(&roster.warnings));

    if roster.students.len() > 1 {
        let tasks = spec.tasks.iter().zip(1..);
        let warnings = tasks.filter_map(|(task, n)| Some(format!("task {n}: {}", task.warning()?)));
        warn_about(&file.to_string_lossy(), warnings);
    }

    let mut sheets =
        ClassSheets::new(spec, &lightcone_labs::all().collect::<Vec<_>>()).in_file(file)?;
    while sheets.generate_next().in_file(file)? {}
    for (path, write) in paths.iter().flatten().zip(exporters) {
        write_file(path, &write(&sheets))?;
    }
    Ok(())
}

fn read_class_list(path: &Path) -> Result<String, Failure> {
    let (name, bytes) = read_bytes(path)?;
    let list = decode_class_list(&bytes).context(&name)?;
    warn_about(&name, list.notes);
    Ok(list.text)
}

fn exporter_for(path: &Path, formats: &[(&str, Exporter)]) -> Result<Exporter, Failure> {
    let found = formats.iter().find(|(extension, _)| {
        is_stdout(path)
            || path
                .extension()
                .is_some_and(|actual| actual.eq_ignore_ascii_case(extension))
    });
    let extensions: Vec<&str> = formats.iter().map(|(extension, _)| *extension).collect();
    let to_failure = || {
        file_error(
            path,
            format!(
                "the file extension must be one of .{}",
                extensions.join(" .")
            ),
        )
    };
    found.map(|(_, exporter)| *exporter).ok_or_else(to_failure)
}
