//! Decodes the names of files. An archive or a folder does not say which encoding they have.

use lightcone_base::decode::detect_encoding;
use yore::code_pages::CP850;

/// The names as text. One name is little evidence, so all that are not UTF-8 share one encoding.
pub(super) fn decode_names(names: &[&[u8]], warn: impl FnOnce(String)) -> Vec<String> {
    let others = names
        .iter()
        .copied()
        .filter(|name| str::from_utf8(name).is_err());
    let (encoding, guessed_name) = detect_encoding(&Vec::from_iter(others).join(&b'\n'), true);
    // For Latin letters, the ZIP format prescribes code page 437, which the detector does not know.
    // Code page 850 has its letters in the same places, and more.
    let (_, _, lacks_latin_letter) = encoding.encode("ü");
    let is_latin = encoding.is_single_byte() && !lacks_latin_letter;
    if let Some(name) = guessed_name {
        let name = if is_latin { "code page 850" } else { &name };
        warn(format!(
            "some file names are not UTF-8 and were read as {name}"
        ));
    }
    let decode = |name: &&[u8]| match str::from_utf8(name) {
        Ok(name) => name.into(),
        Err(_) if is_latin => CP850.decode(name).into(),
        Err(_) => encoding.decode_without_bom_handling(name).0.into(),
    };
    names.iter().map(decode).collect()
}
