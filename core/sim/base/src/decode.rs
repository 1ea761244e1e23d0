//! Turns the bytes of a file into text. The page and the command line read every input through this
//! module.

mod binary;
mod encoding;
mod lines;

pub use encoding::detect_encoding;
pub use lines::{normalize_lines, strip_ansi_escapes};

use encoding::Transcoder;
use flate2::write::MultiGzDecoder;
use std::io::Write;

/// The largest text that is held in memory, in bytes after decompression.
pub const BYTES_MAX: usize = 256 << 20;
/// Deflate expands data at most about a thousandfold, so slices of this size overshoot the limit by
/// only a few megabytes.
const SLICE_BYTES: usize = 4_096;
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Decoded text and any warnings for the user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DecodedText {
    pub text: String,
    /// Warnings, one sentence each.
    pub notes: Vec<String>,
}

/// Decodes a whole file with [`Decoder`].
pub fn decode(bytes: &[u8]) -> Result<DecodedText, String> {
    let mut decoder = Decoder::default();
    let mut text = String::new();
    decoder.push(bytes, true, &mut text)?;
    Ok(DecodedText {
        text,
        notes: decoder.notes(),
    })
}

/// Checks a file's size against [`BYTES_MAX`], so that a caller can refuse it without reading it.
pub fn check_size(bytes: u64) -> Result<(), String> {
    if bytes > BYTES_MAX as u64 {
        return Err(format!(
            "this file is too large: the limit is {} MiB of uncompressed text",
            BYTES_MAX >> 20
        ));
    }
    Ok(())
}

/// The first characters of a text, at most `max_bytes` long.
pub fn truncate_to_bytes(text: &str, max_bytes: usize) -> &str {
    &text[..text.floor_char_boundary(max_bytes)]
}

/// Decodes a file piece by piece: gzip, then its encoding.
#[derive(Default)]
pub struct Decoder {
    compression: Compression,
    transcoder: Transcoder,
}

enum Compression {
    /// Too few bytes have arrived to tell.
    Unknown(Vec<u8>),
    None,
    Gzip(Box<MultiGzDecoder<Vec<u8>>>),
}

impl Default for Compression {
    fn default() -> Self {
        Compression::Unknown(Vec::new())
    }
}

impl Decoder {
    /// Appends the text of the next piece to `out`. A caller that empties `out` between pieces can
    /// read a file of any size.
    ///
    /// # Errors
    /// If the file is not text, is damaged, or makes `out` longer than [`BYTES_MAX`].
    pub fn push(&mut self, bytes: &[u8], is_last: bool, out: &mut String) -> Result<(), String> {
        for slice in bytes.chunks(SLICE_BYTES) {
            self.push_slice(slice, out)?;
            check_size(out.len() as u64)?;
        }
        if !is_last {
            return Ok(());
        }
        let rest = match std::mem::take(&mut self.compression) {
            Compression::Unknown(start) => start,
            Compression::None => Vec::new(),
            Compression::Gzip(gzip) => gzip.finish().map_err(gzip_error)?,
        };
        self.transcoder.push(&rest, true, out)?;
        check_size(out.len() as u64)
    }

    /// Warnings about what has been decoded so far.
    pub fn notes(&self) -> Vec<String> {
        self.transcoder.warnings()
    }

    fn push_slice(&mut self, slice: &[u8], out: &mut String) -> Result<(), String> {
        match &mut self.compression {
            Compression::Unknown(start) => {
                start.extend_from_slice(slice);
                if start.len() < GZIP_MAGIC.len() {
                    return Ok(());
                }
                let start = std::mem::take(start);
                self.compression = if start.starts_with(&GZIP_MAGIC) {
                    Compression::Gzip(Box::new(MultiGzDecoder::new(Vec::new())))
                } else {
                    Compression::None
                };
                self.push_slice(&start, out)
            }
            Compression::None => self.transcoder.push(slice, false, out),
            Compression::Gzip(gzip) => {
                gzip.write_all(slice)
                    .and_then(|()| gzip.flush())
                    .map_err(gzip_error)?;
                self.transcoder
                    .push(&std::mem::take(gzip.get_mut()), false, out)
            }
        }
    }
}

fn gzip_error(_: std::io::Error) -> String {
    "this gzip file is damaged or incomplete".into()
}
