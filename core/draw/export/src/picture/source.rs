//! Keeps the text that a figure was made from, a scenario or a script, inside its file.

use super::png::{SIGNATURE as PNG_START, chunk, crc};
use lightcone_base::decode::{DecodedText, decode};
use lightcone_diagram::write::svg::{SCENARIO_ID, escape};
use lightcone_scenario::Shared;

/// The start of a PNG's last chunk. The source goes just before it.
const PNG_END: &[u8] = b"\0\0\0\0IEND";
/// The chunk's type and keyword, then empty fields for compression, language and translation.
const PNG_LABEL: &[u8] = b"iTXtlightcone-source\0\0\0\0\0";
const PDF_START: &[u8] = b"%PDF-";
/// The source goes in a comment just before this line. That moves no object, so the cross-reference
/// table stays valid.
const PDF_END: &[u8] = b"\nstartxref";
const PDF_LABEL: &[u8] = b"\n%lightcone-source ";

/// Adds a source to a finished PNG or PDF. Other files stay as they are.
pub fn attach(mut file: Vec<u8>, source: Option<&Shared>) -> Vec<u8> {
    let (end, addition) = match source.map(Shared::text) {
        Some(source) if file.starts_with(PNG_START) => (PNG_END, png_chunk(source)),
        Some(source) if file.starts_with(PDF_START) => (PDF_END, pdf_comment(source)),
        _ => return file,
    };
    if let Some(at) = find_last(&file, end) {
        file.splice(at..at, addition);
    }
    file
}

/// Adds a source to an SVG that Lightcone wrote.
pub fn attach_to_svg(svg: String, source: Option<&Shared>) -> String {
    let (Some(source), Some((head, body))) = (source, svg.split_once("<defs>")) else {
        return svg;
    };
    let source = escape(source.text());
    format!("{head}<metadata id=\"{SCENARIO_ID}\">{source}</metadata>\n<defs>{body}")
}

/// Like [`decode`], but the text of a PNG or PDF is its attached source.
pub fn decode_source(file: &[u8]) -> Result<DecodedText, String> {
    let (kind, end, source) = if file.starts_with(PNG_START) {
        let source = find_last(file, PNG_LABEL).map(|at| read_png_chunk(file, at));
        ("PNG image", PNG_END, source)
    } else if file.starts_with(PDF_START) {
        let source = find_last(file, PDF_LABEL).map(|at| read_pdf_comment(file, at));
        // Other programs may end their lines differently, so look for the end without its newline.
        ("PDF document", PDF_END.trim_ascii(), source)
    } else {
        return decode(file);
    };
    // The outer `None` means that the file has no source, and the inner one that it is unreadable.
    match source {
        Some(Some(text)) => Ok(DecodedText {
            text,
            notes: Vec::new(),
        }),
        None if find_last(file, end).is_some() => Err(format!(
            "this {kind} contains no run; only unedited figures that Lightcone exported from a run do"
        )),
        _ => Err(format!("this {kind} is damaged or incomplete")),
    }
}

fn png_chunk(source: &str) -> Vec<u8> {
    chunk(&[PNG_LABEL, source.as_bytes()].concat())
}

fn read_png_chunk(file: &[u8], label_at: usize) -> Option<String> {
    let length = u32::from_be_bytes(*file[..label_at].last_chunk()?) as usize;
    let (body, rest) = file[label_at..].split_at_checked(length.checked_add(b"iTXt".len())?)?;
    let source = str::from_utf8(body.strip_prefix(PNG_LABEL)?).ok()?;
    rest.starts_with(&crc(body).to_be_bytes())
        .then(|| source.into())
}

/// A PDF comment with the source and its checksum. A comment ends with its line, so the source is
/// quoted as JSON.
fn pdf_comment(source: &str) -> Vec<u8> {
    let line = serde_json::json!([crc(source.as_bytes()), source]).to_string();
    [PDF_LABEL, line.as_bytes()].concat()
}

fn read_pdf_comment(file: &[u8], label_at: usize) -> Option<String> {
    let mut lines = file[label_at + PDF_LABEL.len()..].split(|&byte| byte == b'\n');
    let line = str::from_utf8(lines.next()?).ok()?;
    let (checksum, source): (u32, String) = serde_json::from_str(line).ok()?;
    (checksum == crc(source.as_bytes())).then_some(source)
}

fn find_last(file: &[u8], wanted: &[u8]) -> Option<usize> {
    file.windows(wanted.len()).rposition(|part| part == wanted)
}
