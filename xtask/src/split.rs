//! Cuts the page's wasm file into a shell and parts, in the form that `static/parts.js` loads.
//!
//! The splitter makes a chunk for every set of parts that share some code, about a hundred in all.
//! A part's file packs all its chunks, so that a lab takes one request.

use crate::process::command;
use crate::wasm_binary::{CUSTOM_SECTION, HEADER, push_sized};
use std::collections::BTreeSet;
use std::path::Path;
use std::process::Stdio;

/// The site's folder of parts.
pub(crate) const FOLDER: &str = "parts";
/// This part is only loaded after all others, so it need not repeat the chunks that it shares with
/// them.
pub(crate) const LAST_PART: &str = "tools";

/// A part's name, and the names of its chunks.
pub(crate) type Part = (String, Vec<String>);

/// Writes `shell.wasm` and the chunks into a folder. Returns the parts in the order of their
/// download.
pub(crate) fn split(
    root: &Path,
    splitter: &Path,
    wasm: &Path,
    folder: &Path,
) -> Result<Vec<Part>, String> {
    let output = command(root, splitter, &[])
        .args([wasm, folder])
        .stderr(Stdio::inherit())
        .output();
    let output = output
        .ok()
        .filter(|output| output.status.success())
        .ok_or("the wasm file could not be split")?;
    Ok(parse_parts(&String::from_utf8_lossy(&output.stdout)))
}

fn parse_parts(listing: &str) -> Vec<Part> {
    let parse = |line: &str| {
        let mut words = line.split_whitespace().map(String::from);
        Some((words.next()?, words.collect()))
    };
    let (mut last, mut parts): (Vec<Part>, Vec<Part>) = listing
        .lines()
        .filter_map(parse)
        .partition(|(name, _)| name == LAST_PART);
    for (_, chunks) in &mut last {
        chunks.retain(|chunk| parts.iter().all(|(_, others)| !others.contains(chunk)));
    }
    parts.extend(last);
    parts
}

/// The contents of each part's file. `read_chunk` is called once for each chunk.
pub(crate) fn pack(
    parts: &[Part],
    read_chunk: impl Fn(&str) -> Result<Vec<u8>, String>,
) -> Result<Vec<Vec<u8>>, String> {
    let mut files = vec![HEADER.to_vec(); parts.len()];
    let chunks: BTreeSet<&String> = parts.iter().flat_map(|(_, chunks)| chunks).collect();
    for (id, chunk) in (0_u32..).zip(chunks) {
        let mut section = Vec::new();
        push_sized(b"chunk", &mut section);
        section.extend(id.to_le_bytes());
        section.extend(read_chunk(chunk)?);
        for (file, _) in files
            .iter_mut()
            .zip(parts)
            .filter(|(_, (_, chunks))| chunks.contains(chunk))
        {
            file.push(CUSTOM_SECTION);
            push_sized(&section, file);
        }
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labs_repeat_their_shared_chunks_and_the_last_part_does_not() {
        let parts = parse_parts("lab a b\ntools a c\nzoo a\n");
        assert_eq!(
            Vec::from_iter(parts.iter().map(|(name, _)| name)),
            ["lab", "zoo", "tools"]
        );
        let [a, b, c]: [&[u8]; 3] = [
            b"\0\x0b\x05chunk\0\0\0\0a",
            b"\0\x0b\x05chunk\x01\0\0\0b",
            b"\0\x0b\x05chunk\x02\0\0\0c",
        ];
        assert_eq!(
            pack(&parts, |name| Ok(name.into())),
            Ok(vec![
                [HEADER, a, b].concat(),
                [HEADER, a].concat(),
                [HEADER, c].concat()
            ])
        );
    }
}
