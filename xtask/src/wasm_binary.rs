//! The pieces of the wasm binary format that the build writes.

use wasmparser::{BinaryReaderError, Parser};

/// The magic number and the version.
pub(crate) const HEADER: &[u8] = b"\0asm\x01\0\0\0";
pub(crate) const CUSTOM_SECTION: u8 = 0;

pub(crate) fn push_sized(bytes: &[u8], out: &mut Vec<u8>) {
    push_leb128(bytes.len(), out);
    out.extend(bytes);
}

pub(crate) fn push_leb128(mut number: usize, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

/// Removes the functions' names, which are larger than their code, and other notes for tools.
pub(crate) fn strip_custom_sections(module: &[u8]) -> Result<Vec<u8>, BinaryReaderError> {
    let mut out = HEADER.to_vec();
    for payload in Parser::new(0).parse_all(module) {
        if let Some((id, range)) = payload?
            .as_section()
            .filter(|(id, _)| *id != CUSTOM_SECTION)
        {
            out.push(id);
            push_sized(&module[range], &mut out);
        }
    }
    Ok(out)
}
