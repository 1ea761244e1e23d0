//! The help beside the editor. It is the reference part of `docs/programs.md`, so that both say the
//! same.

const MANUAL: &str = include_str!("../../../../docs/programs.md");

/// Declares the built-in names for users' own editors. The page's editor takes its completions from
/// it.
pub const STUB_FILE: &str = include_str!("lightcone.pyi");
pub const STUB_FILE_NAME: &str = "lightcone.pyi";

/// Something that a program can use.
#[derive(Clone, Copy, Debug)]
pub struct HelpEntry {
    pub name: &'static str,
    pub says: &'static str,
    /// Its indentation says where it belongs: see [`crate::source_edit::insert_example`].
    pub example: &'static str,
}

fn parse_entry(text: &'static str) -> Option<HelpEntry> {
    let (name, rest) = text.split_once('\n')?;
    let (description, rest) = rest.split_once("```python")?;
    Some(HelpEntry {
        name: name.trim(),
        says: description.trim(),
        example: rest.split_once("```")?.0.trim_matches(['\r', '\n']),
    })
}

/// The entries under their headings.
pub fn sections() -> Vec<(&'static str, Vec<HelpEntry>)> {
    let sections = MANUAL
        .split("\n## ")
        .filter_map(|section| section.split_once("\n### "));
    sections
        .map(|(title, entries)| {
            (
                title.trim(),
                entries.split("\n### ").filter_map(parse_entry).collect(),
            )
        })
        .collect()
}
