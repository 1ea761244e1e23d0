//! Packs a document and its pictures into one file.

use flate2::Compression;
use flate2::write::DeflateEncoder;
use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use std::io::Write;

/// 1 January 2020. A fixed date keeps the output reproducible.
const MODIFIED_UNIX_SECONDS: i64 = 1_577_836_800;

/// A ZIP archive of files, given by name and content.
pub fn zip(files: &[(String, impl AsRef<[u8]>)]) -> Vec<u8> {
    write_archive(files).expect("writing to memory cannot fail")
}

fn write_archive(files: &[(String, impl AsRef<[u8]>)]) -> Result<Vec<u8>, rawzip::Error> {
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for (name, content) in files {
        let (mut entry, config) = archive
            .new_file(name.as_str())
            .last_modified(UtcDateTime::from_unix(MODIFIED_UNIX_SECONDS))
            .compression_method(CompressionMethod::DEFLATE)
            .start()?;

        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
        writer.write_all(content.as_ref())?;

        let (encoder, descriptor) = writer.finish()?;
        encoder.finish()?;
        entry.finish(descriptor)?;
    }
    archive.finish()
}
