//! `lightcone import` for a folder of Maelstrom's results.

use super::files::JoinedFiles;
use super::{Options, print_log_warnings, summary_json};
use crate::input::{file_name, read_text, warn_about};
use crate::output::check_outputs;
use crate::terminal::{Context, Failure, bail, input_error, warn};
use lightcone_base::decode::strip_ansi_escapes;
use lightcone_consistency::{
    Model, SearchLimits, TestVerdict, Verdict, check_history, parse_maelstrom_history,
};
use lightcone_log_import::{Execution, LogFormat, MaelstromTest, read_with_format};
use std::path::{Path, PathBuf};

/// The result of checking the history.
struct Judgement {
    model: Option<Model>,
    verdict: Option<Verdict>,
    words: String,
    evidence: String,
}

/// The files that the arguments stand for, each with its name, if they are a folder or a history
/// with node logs.
pub(super) fn test_files(arguments: &[&String]) -> Result<Option<Vec<(String, PathBuf)>>, Failure> {
    let first = Path::new(arguments[0]);
    if arguments.len() == 1 && first.is_dir() {
        let root = first.canonicalize().in_file(first)?;
        // For `node-logs`, read the parent folder, which also has the history.
        let (folder, root) = if root.ends_with("node-logs") {
            (first.join(".."), root.parent())
        } else {
            (first.into(), Some(&*root))
        };
        let root_name = root.and_then(Path::file_name).unwrap_or_default();
        let mut files = Vec::new();
        list_files(&folder, &root_name.to_string_lossy(), &mut files)?;
        return Ok(Some(files));
    }

    let names: Vec<String> = arguments.iter().map(|path| file_name(path)).collect();
    let is_test = |test: MaelstromTest| {
        names.len() > 1 && test.history.is_some() && test.files().count() == names.len()
    };
    if !MaelstromTest::find(&names).is_some_and(is_test) {
        return Ok(None);
    }
    let paths = arguments.iter().map(PathBuf::from);
    Ok(Some(names.into_iter().zip(paths).collect()))
}

pub(super) fn command(options: &Options, files: Vec<(String, PathBuf)>) -> Result<(), Failure> {
    let name = &options.log;
    let file_options = [
        &options.parser,
        &options.delimiter,
        &options.process,
        &options.time,
        &options.clock,
        &options.band,
    ];
    if file_options.into_iter().any(Option::is_some) || options.execution != 1 {
        bail!("{name}: a Maelstrom test takes only the options for pictures");
    }

    let (names, paths): (Vec<String>, Vec<PathBuf>) = files.into_iter().unzip();
    let test = MaelstromTest::find(&names).ok_or_else(|| {
        input_error(format!(
            "{name}: this folder has no Maelstrom test (node-logs or history.edn); name a log file"
        ))
    })?;
    let inputs: Vec<String> = test
        .files()
        .map(|n| paths[n].display().to_string())
        .collect();
    let stream = check_outputs(&inputs, &[options.output.as_ref()])?;
    warn_about(name, test.choice_note());

    let node_logs: Vec<_> = test.node_logs.iter().map(|n| &paths[*n]).collect();
    let execution = read_node_logs(name, &node_logs)?;
    let judgement = judge(test.history.map(|n| paths[n].as_path()))?;
    warn(format!(
        "{name}: {}. {}",
        judgement.words, judgement.evidence
    ));

    // Without messages there is no figure, but a verdict alone is still a result.
    match (&execution, &options.output) {
        (Some(execution), Some(out)) => {
            options
                .figure
                .write(execution, &test.folder, &[], Vec::new(), out)?
        }
        (None, out) if out.is_some() || judgement.verdict.is_none() => {
            bail!("{name}: {}", MaelstromTest::NO_MESSAGES);
        }
        (None, _) => warn_about(name, [MaelstromTest::NO_MESSAGES]),
        (Some(_), None) => {}
    }

    let execution = execution.unwrap_or_default();
    let mut summary = summary_json(&execution);
    summary
        .int("lost_messages", execution.lost.len() as u64)
        .text("test", &test.folder);
    if let Some(model) = judgement.model {
        summary.text("model", model.name());
    }
    summary
        .text("verdict", &judgement.words)
        .text("evidence", &judgement.evidence);
    stream.print(&(summary.end() + "\n"))?;

    if judgement.verdict == Some(Verdict::No) {
        Err(Failure::Violated)
    } else {
        Ok(())
    }
}

/// Lists the files below a folder, each with its path from `name` on.
fn list_files(
    folder: &Path,
    name: &str,
    files: &mut Vec<(String, PathBuf)>,
) -> Result<(), Failure> {
    for entry in folder.read_dir().in_file(folder)? {
        let entry = entry.in_file(folder)?;
        let name = format!("{name}/{}", entry.file_name().to_string_lossy());
        let path = entry.path();
        if !path.is_dir() {
            files.push((name, path));
        } else if MaelstromTest::may_be_in(&name) {
            list_files(&path, &name, files)?;
        }
    }
    Ok(())
}

/// Reads the logs as one execution, and warns about what they lack. `None` if they have no
/// messages.
fn read_node_logs(name: &str, paths: &[&PathBuf]) -> Result<Option<Execution>, Failure> {
    let files = JoinedFiles::read(name, paths)?;
    let plain = strip_ansi_escapes(&files.text);
    let mut log = read_with_format(
        plain.as_ref().unwrap_or(&files.text),
        1,
        LogFormat::Maelstrom,
    );
    if !log.has_events() {
        return Ok(None);
    }
    print_log_warnings(&files, &log);
    Ok(log.executions.pop())
}

fn judge(path: Option<&Path>) -> Result<Judgement, Failure> {
    let unchecked = |evidence: String| Judgement {
        model: None,
        verdict: None,
        words: "not checked".into(),
        evidence,
    };
    let Some(path) = path else {
        return Ok(unchecked(MaelstromTest::NO_HISTORY.into()));
    };
    let checked = parse_maelstrom_history(&read_text(path)?).and_then(|(model, history)| {
        let result = check_history(
            &history,
            model,
            model.consistencies()[0],
            SearchLimits::default(),
        )?;
        let TestVerdict {
            verdict,
            words,
            evidence,
            ..
        } = TestVerdict::new(&history, &result);
        Ok(Judgement {
            model: Some(model),
            verdict: Some(verdict),
            words,
            evidence,
        })
    });
    Ok(checked.unwrap_or_else(|e| {
        unchecked(format!(
            "{}: {e}.",
            path.file_name().unwrap_or_default().display()
        ))
    }))
}
