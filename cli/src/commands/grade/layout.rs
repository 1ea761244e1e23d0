//! Tells from their paths which files are students' work, and whose. Folders and archives follow
//! the same rules.
//!
//! The parts of a path are separated by `/`.

use super::files::has_extension;
use std::collections::{BTreeMap, BTreeSet};

/// Moodle puts this after a student's name and number.
const MOODLE_MARKER: &str = "_assignsubmission_";
/// What operating systems and tools add to a folder.
const CLUTTER: &str = "__MACOSX Thumbs.db desktop.ini __pycache__ node_modules site-packages .git \
                       .github .hg .svn .idea .vs .vscode .history .ipynb_checkpoints .venv .env \
                       .conda .tox .mypy_cache .pytest_cache .ruff_cache";
/// What a virtual environment consists of. Its folder may hold the student's program too.
const ENVIRONMENT_PARTS: &str = "bin Scripts lib Lib lib64 include Include share etc Library \
                                 Tools DLLs conda-meta pyvenv.cfg CACHEDIR.TAG";
/// Folders for the code within one student's work.
const SOURCE_FOLDERS: &str = "src source code";
/// A hidden file of these kinds may be somebody's work.
const WORK_EXTENSIONS: [&str; 5] = ["py", "zip", "json", "txt", "html"];

fn is_among(list: &str, name: &str) -> bool {
    list.split(' ').any(|listed| listed == name)
}

/// The folder, which may be empty, and the name.
pub(super) fn split_path(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

/// `a`, `a/b` and `a/b/c` for `a/b/c`.
fn prefixes(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/')
        .map(|(i, _)| &path[..i])
        .chain([path])
}

/// What all paths of one student start with in Moodle's download.
pub(super) fn moodle_student(path: &str) -> Option<&str> {
    path.split_once(MOODLE_MARKER).map(|(student, _)| student)
}

/// Registrars enter a dot for the missing part of a name, as in ". Suharti". Platforms add a number
/// to it.
fn is_hidden(name: &str) -> bool {
    let has_number = name.split('_').any(|part| part.parse::<u64>().is_ok());
    name.strip_prefix('.')
        .is_some_and(|rest| !rest.starts_with([' ', ',']) && !has_number)
}

/// Whether a file only accompanies another: as its metadata on macOS, or as an editor's lock or
/// swap file.
fn is_companion(name: &str) -> bool {
    ["._", ".#", ".~", "~$"]
        .iter()
        .any(|prefix| name.starts_with(prefix))
        || has_extension(name, &["swp"])
}

/// The folder of the virtual environment that this file or folder reveals.
fn environment_folder(path: &str) -> Option<&str> {
    let (folder, name) = split_path(path);
    let (parent, folder_name) = split_path(folder);
    match (folder_name, name) {
        (_, "pyvenv.cfg" | "conda-meta") => Some(folder),
        ("Lib" | "lib", "site-packages") | ("Scripts" | "bin", "activate" | "activate_this.py") => {
            Some(parent)
        }
        (_, "site-packages") if split_path(parent).1 == "lib" => Some(split_path(parent).0),
        _ => None,
    }
}

/// Sorts files (`Some`) and folders (`None`), and removes what tools have added. Of the folders, it
/// keeps those that are then empty, so that their students are noticed.
pub(super) fn remove_clutter<T>(
    mut entries: Vec<(String, Option<T>)>,
    warn: impl Fn(String),
) -> Vec<(String, Option<T>)> {
    let paths = entries.iter().flat_map(|(path, _)| prefixes(path));
    let environments: BTreeSet<String> = paths
        .filter_map(environment_folder)
        .map(String::from)
        .collect();
    // An archive may list a folder besides its files.
    entries.retain(|(path, file)| file.is_some() || !environments.contains(path));

    let mut kept = Vec::new();
    let mut hidden = BTreeSet::new();
    for (path, file) in entries {
        let is_clutter = |prefix: &str| {
            let (folder, name) = split_path(prefix);
            let is_environment_part =
                is_among(ENVIRONMENT_PARTS, name) && environments.contains(folder);
            let is_file = prefix == path && file.is_some();
            let is_companion_file = is_file && is_companion(name);
            is_among(CLUTTER, name) || is_environment_part || is_companion_file
        };
        let is_removed = |prefix: &&str| is_clutter(prefix) || is_hidden(split_path(prefix).1);
        let Some(removed) = prefixes(&path).find(is_removed) else {
            kept.push((path, file));
            continue;
        };
        if has_extension(&path, &WORK_EXTENSIONS) && !prefixes(&path).any(is_clutter) {
            hidden.insert(removed.to_string());
        }

        // Keep the folder around the removed part, in case it is now empty.
        let (folder, _) = split_path(removed);
        let (parent, name) = split_path(folder);
        // A student's own folder can be an environment too.
        let is_only_environment =
            environments.contains(folder) && name.contains("env") && moodle_student(name).is_none();
        let owner = if is_only_environment { parent } else { folder };
        kept.push((owner.into(), None));
    }
    for path in hidden {
        warn(format!("{path}: skipped, because it is hidden"));
    }

    // List each folder once, and only if nothing is left in it.
    kept.sort_by(|(a, _), (b, _)| a.split('/').cmp(b.split('/')));
    kept.dedup_by(|(a, a_file), (b, b_file)| a == b && a_file.is_none() && b_file.is_none());
    let parents: BTreeSet<String> = kept
        .iter()
        .flat_map(|(path, _)| prefixes(split_path(path).0))
        .map(String::from)
        .collect();
    kept.retain(|(path, file)| !path.is_empty() && (file.is_some() || !parents.contains(path)));
    kept
}

/// The outermost folders and files that have no program, unless they clearly belong to a student
/// who has one.
pub(super) fn without_program<'a>(programs: &[&'a str], others: &[&'a str]) -> BTreeSet<&'a str> {
    let with_program: BTreeSet<&str> = programs.iter().flat_map(|path| prefixes(path)).collect();
    let students: BTreeSet<&str> = programs
        .iter()
        .filter_map(|path| moodle_student(path))
        .collect();
    let wrappers = wrapping_folders([programs, others].concat());
    let mut program_counts = BTreeMap::<&str, usize>::new();
    for path in programs {
        let (folder, _) = split_path(path);
        let (parent, name) = split_path(folder);
        let is_source = is_among(SOURCE_FOLDERS, name);
        let owner = if is_source { parent } else { folder };
        *program_counts.entry(owner).or_default() += 1;
    }
    // A folder with several programs may hold a tutor's group.
    let is_student =
        |folder: &str| program_counts.get(folder) == Some(&1) && !wrappers.contains(&folder);
    let has_program = |path: &str| match moodle_student(path) {
        Some(student) => students.contains(student),
        None => prefixes(path).any(is_student),
    };
    let outermost = |path: &'a str| {
        let student_bytes = moodle_student(path).map_or(0, str::len);
        prefixes(path).find(|prefix| prefix.len() > student_bytes && !with_program.contains(prefix))
    };
    others
        .iter()
        .copied()
        .filter(|path| !has_program(path))
        .filter_map(outermost)
        .collect()
}

/// The folders around everything, which hold the class and not a student.
fn wrapping_folders(mut paths: Vec<&str>) -> Vec<&str> {
    paths.retain(|path| path.contains('/'));
    let is_in = |path: &str, folder: &str| prefixes(path).any(|prefix| prefix == folder);
    let candidates = paths.iter().take(1).flat_map(|path| prefixes(path));
    candidates
        .take_while(|folder| paths.iter().all(|path| is_in(path, folder)))
        .collect()
}
