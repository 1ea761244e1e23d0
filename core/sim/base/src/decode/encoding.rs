//! Converts text to UTF-8. `chardetng` names its encoding, and `encoding_rs` decodes it.

use super::binary::{check_control_bytes, check_signature};
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};

/// Bytes that are needed to identify a file: the size of a tar header.
const HEAD_BYTES: usize = 512;
/// The encoding is chosen from so many bytes, starting at the first that is not ASCII.
const SAMPLE_BYTES: usize = 4_096;
/// The detector also looks at the letters before that byte.
const CONTEXT_BYTES: usize = 16;

/// The encoding of a text that starts with `sample`, and a warning's words if that is a guess.
pub fn detect_encoding(sample: &[u8], is_whole: bool) -> (&'static Encoding, Option<String>) {
    if let Some((encoding, _)) = Encoding::for_bom(sample) {
        return (encoding, None);
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(sample, is_whole);
    let encoding = detector.guess(None, Utf8Detection::Allow);
    let name = encoding.name().replace("windows", "Windows");
    (encoding, (encoding != UTF_8).then_some(name))
}

/// Converts uncompressed bytes to text.
#[derive(Default)]
pub(super) struct Transcoder {
    is_head_checked: bool,
    /// What has been held back because the encoding is not known yet.
    pending: Vec<u8>,
    decoder: Option<encoding_rs::Decoder>,
    guessed_name: Option<String>,
    has_invalid_bytes: bool,
}

impl Transcoder {
    pub(super) fn push(
        &mut self,
        bytes: &[u8],
        is_last: bool,
        out: &mut String,
    ) -> Result<(), String> {
        if self.decoder.is_some() {
            self.decode(bytes, is_last, out);
            return Ok(());
        }
        self.pending.extend_from_slice(bytes);
        if !self.is_head_checked {
            if self.pending.len() < HEAD_BYTES && !is_last {
                return Ok(());
            }
            check_head(&self.pending[..self.pending.len().min(HEAD_BYTES)])?;
            self.is_head_checked = true;
        }

        // ASCII is the same in all these encodings, so a long log need not wait for the choice.
        let ascii = Encoding::ascii_valid_up_to(&self.pending).saturating_sub(CONTEXT_BYTES);
        out.push_str(&String::from_utf8_lossy(&self.pending[..ascii]));
        self.pending.drain(..ascii);
        if is_last || self.pending.len() >= SAMPLE_BYTES {
            let sample = std::mem::take(&mut self.pending);
            let (encoding, guessed_name) = detect_encoding(&sample, is_last);
            self.decoder = Some(encoding.new_decoder());
            self.guessed_name = guessed_name;
            self.decode(&sample, is_last, out);
        }
        Ok(())
    }

    fn decode(&mut self, bytes: &[u8], is_last: bool, out: &mut String) {
        if let Some(decoder) = &mut self.decoder {
            // The library touches all spare room of its output, which in `out` grows with the file.
            let room = decoder.max_utf8_buffer_length(bytes.len());
            let mut text = String::with_capacity(room.unwrap_or_default());
            let (_, _, has_invalid_bytes) = decoder.decode_to_string(bytes, &mut text, is_last);
            self.has_invalid_bytes |= has_invalid_bytes;
            out.push_str(&text);
        }
    }

    pub(super) fn warnings(&self) -> Vec<String> {
        let name = self.guessed_name.iter();
        let guess = name.map(|name| format!("this file is not UTF-8 and was read as {name}"));
        let damage = "this file is damaged or mixes encodings, so some characters were read as “�”";
        guess
            .chain(self.has_invalid_bytes.then(|| damage.into()))
            .collect()
    }
}

fn check_head(head: &[u8]) -> Result<(), String> {
    check_signature(head)?;
    match Encoding::for_bom(head) {
        Some(_) => Ok(()),
        None => check_control_bytes(head),
    }
}
