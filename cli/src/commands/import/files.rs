//! The files of one run, joined into one log.

use crate::input::read_text;
use crate::terminal::{Context, Failure};
use lightcone_base::decode::{check_size, normalize_lines};
use std::path::Path;

pub(super) struct JoinedFiles {
    /// What messages about the whole log call it.
    pub(super) name: String,
    pub(super) text: String,
    /// Each file's path and first line in `text`.
    pub(super) starts: Vec<(String, usize)>,
}

impl JoinedFiles {
    pub(super) fn read(name: &str, paths: &[impl AsRef<Path>]) -> Result<JoinedFiles, Failure> {
        let mut files = JoinedFiles {
            name: name.into(),
            text: String::new(),
            starts: Vec::new(),
        };
        let mut line = 1;
        for path in paths {
            let text = read_text(path)?;
            let text = normalize_lines(&text);
            files
                .starts
                .push((path.as_ref().display().to_string(), line));
            line += text.lines().count();
            if !files.text.is_empty() && !files.text.ends_with('\n') {
                files.text.push('\n');
            }
            files.text += &text;
            check_size(files.text.len() as u64).context(name)?;
        }
        Ok(files)
    }

    /// The file and its line for a line of the joined text, with `context` between them.
    pub(super) fn locate(&self, line: usize, context: &str) -> String {
        let (path, first) = &self.starts[self
            .starts
            .partition_point(|(_, first)| *first <= line)
            .saturating_sub(1)];
        format!("{path}: {context}line {}", line + 1 - first)
    }
}
