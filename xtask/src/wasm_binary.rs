//! The pieces of the wasm binary format that the build writes.

use std::ops::Range;
use wasmparser::{BinaryReader, BinaryReaderError, Parser, Payload};

/// The magic number and the version.
pub(crate) const HEADER: &[u8] = b"\0asm\x01\0\0\0";
pub(crate) const CUSTOM_SECTION: u8 = 0;
const NAME_SECTION: &str = "name";
const FUNCTION_NAMES_SUBSECTION: u8 = 1;

pub(crate) fn push_sized(bytes: &[u8], out: &mut Vec<u8>) {
    push_leb128(bytes.len(), out);
    out.extend(bytes);
}

/// wasmparser gives positions as 64-bit numbers.
pub(crate) fn bytes_in(module: &[u8], range: Range<u64>) -> &[u8] {
    &module[range.start as usize..range.end as usize]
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
            push_sized(bytes_in(module, range), &mut out);
        }
    }
    Ok(out)
}

/// Like [`strip_custom_sections`], but keeps the functions' names.
pub(crate) fn strip_except_function_names(module: &[u8]) -> Result<Vec<u8>, BinaryReaderError> {
    let mut out = strip_custom_sections(module)?;
    if let Some(names) = function_names(module)? {
        let mut section = Vec::new();
        push_sized(NAME_SECTION.as_bytes(), &mut section);
        section.push(FUNCTION_NAMES_SUBSECTION);
        push_sized(names, &mut section);
        out.push(CUSTOM_SECTION);
        push_sized(&section, &mut out);
    }
    Ok(out)
}

/// The contents of the subsection that names the functions.
fn function_names(module: &[u8]) -> Result<Option<&[u8]>, BinaryReaderError> {
    for payload in Parser::new(0).parse_all(module) {
        let section = match payload? {
            Payload::CustomSection(section) if section.name() == NAME_SECTION => section,
            _ => continue,
        };
        let mut reader = BinaryReader::new(section.data(), section.data_offset());
        while !reader.eof() {
            let id = reader.read_u8()?;
            let size = reader.read_var_u32()?;
            let contents = reader.read_bytes(size as usize)?;
            if id == FUNCTION_NAMES_SUBSECTION {
                return Ok(Some(contents));
            }
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stripping_can_keep_the_names_of_functions_alone() {
        let bare = [HEADER, b"\x01\x01\0"].concat();
        let module_name = b"\0\x02\x01m";
        let functions = b"\x01\x04\x01\0\x01f";
        let labels = b"\x03\x01\0";
        let other_section = b"\0\x05\x04note";
        let named = [
            &bare[..],
            other_section,
            b"\0\x12\x04name",
            module_name,
            functions,
            labels,
        ]
        .concat();

        assert_eq!(strip_custom_sections(&named).unwrap(), bare);
        assert_eq!(strip_except_function_names(&bare).unwrap(), bare);
        assert_eq!(
            strip_except_function_names(&named).unwrap(),
            [&bare[..], b"\0\x0b\x04name", functions].concat()
        );
    }
}
