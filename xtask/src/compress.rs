//! Precompresses the site's files and reports their sizes.

use crate::files;
use crate::process::{command, output};
use crate::tools::node;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Node has both compressors; this program would need a library for each.
const SCRIPT: &str = "\
const fs = require('fs'), zlib = require('zlib');
for (const file of process.argv.slice(1)) {
  const data = fs.readFileSync(file);
  const [gzip, brotli] = [zlib.gzipSync(data, {level: 9}), zlib.brotliCompressSync(data)];
  if (gzip.length < data.length * 0.9) {
    fs.writeFileSync(file + '.gz', gzip);
    fs.writeFileSync(file + '.br', brotli);
  }
  console.log(gzip.length + ' ' + brotli.length);
}";

/// Sizes in bytes after compression.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct CompressedSize {
    gzip: u64,
    brotli: u64,
}

/// A site's file names without content hashes: `style-1a2b….css` counts as `style.css`.
pub(crate) fn unhashed_names(site: &Path) -> Result<BTreeSet<String>, String> {
    let names = files::names(site)?;
    Ok(names.iter().map(|name| without_hash(name)).collect())
}

fn without_hash(name: &str) -> String {
    let is_hash = |part: &str| part.len() >= 12 && part.bytes().all(|b| b.is_ascii_hexdigit());
    let mut unhashed = String::new();
    for part in name.split('-') {
        let end = part.find(['.', '_']).unwrap_or(part.len());
        if is_hash(&part[..end]) {
            unhashed += &part[end..];
        } else {
            unhashed += &format!("-{part}");
        }
    }
    unhashed
}

/// Writes `.gz` and `.br` versions of each file that compresses well, and prints a table of sizes
/// in bytes.
pub(crate) fn compress(root: &Path, site: &Path) -> Result<(), String> {
    let files = files::below(site)?;
    let sizes = if node::present(root) {
        compress_files(root, &files)
    } else {
        None
    };
    println!("{:>10} {:>10} {:>10}", "bytes", "gzip", "brotli");
    let mut total_bytes = 0;
    for (i, file) in files.iter().enumerate() {
        let bytes = std::fs::metadata(file).map_or(0, |m| m.len());
        total_bytes += bytes;
        let name = file
            .strip_prefix(site)
            .unwrap_or(file)
            .display()
            .to_string();
        println!(
            "{}",
            row(bytes, sizes.as_ref().map(|sizes| sizes[i]), &name)
        );
    }
    let total = sizes.map(|sizes| CompressedSize {
        gzip: sizes.iter().map(|size| size.gzip).sum(),
        brotli: sizes.iter().map(|size| size.brotli).sum(),
    });
    println!("{}", row(total_bytes, total, "total"));
    Ok(())
}

fn row(bytes: u64, compressed: Option<CompressedSize>, name: &str) -> String {
    match compressed {
        Some(CompressedSize { gzip, brotli }) => {
            format!("{bytes:>10} {gzip:>10} {brotli:>10}  {name}")
        }
        None => format!("{bytes:>10} {:>10} {:>10}  {name}", "?", "?"),
    }
}

fn compress_files(root: &Path, files: &[PathBuf]) -> Option<Vec<CompressedSize>> {
    let text = output(command(root, "node", &["-e", SCRIPT, "--"]).args(files))?;
    let sizes: Option<Vec<CompressedSize>> = text.lines().map(parse_size).collect();
    sizes.filter(|sizes| sizes.len() == files.len())
}

fn parse_size(line: &str) -> Option<CompressedSize> {
    let (gzip, brotli) = line.split_once(' ')?;
    Some(CompressedSize {
        gzip: gzip.parse().ok()?,
        brotli: brotli.trim().parse().ok()?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_without_node_are_unknown() {
        assert_eq!(
            row(1, parse_size("2 3"), "a"),
            "         1          2          3  a"
        );
        assert_eq!(
            row(1, parse_size("2"), "a"),
            "         1          ?          ?  a"
        );
    }
}
