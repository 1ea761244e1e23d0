//! Recognises files that are not text, only to tell the user what to do instead.

const UNPACK: &str = "unpack it first";
const SAVE_AS_UTF8: &str = "save it as plain text in UTF-8";
const USE_SOURCE: &str = "use the text file that it was made from";
const USE_LOG: &str = "use the log that the program printed";
const USE_TEXT_RESULTS: &str = "use the test's history.edn or its node logs";

/// A file format with bytes that identify it.
struct Signature {
    /// Where `magic` is in the file, or `None` if it may be anywhere near the start.
    offset: Option<usize>,
    magic: &'static [u8],
    name: &'static str,
    advice: &'static str,
}

const fn at(
    offset: usize,
    magic: &'static [u8],
    name: &'static str,
    advice: &'static str,
) -> Signature {
    Signature {
        offset: Some(offset),
        magic,
        name,
        advice,
    }
}

const fn anywhere(magic: &'static [u8], name: &'static str, advice: &'static str) -> Signature {
    Signature {
        offset: None,
        magic,
        name,
        advice,
    }
}

/// Where a zip archive has the name of its first member.
const ZIP_NAME_OFFSET: usize = 30;
const OFFICE: &str = "a Word, Excel or other office document";
const PCAP: &str = "a packet capture (pcap)";
const OTLP: &str = "OpenTelemetry data in binary form (protobuf)";

/// The first match counts. Office documents are zip archives, and are recognised by the name of
/// their first member.
const SIGNATURES: &[Signature] = &[
    at(
        ZIP_NAME_OFFSET,
        b"[Content_Types].xml",
        OFFICE,
        SAVE_AS_UTF8,
    ),
    at(ZIP_NAME_OFFSET, b"_rels/", OFFICE, SAVE_AS_UTF8),
    at(ZIP_NAME_OFFSET, b"docProps/", OFFICE, SAVE_AS_UTF8),
    at(ZIP_NAME_OFFSET, b"word/", OFFICE, SAVE_AS_UTF8),
    at(ZIP_NAME_OFFSET, b"xl/", OFFICE, SAVE_AS_UTF8),
    at(
        ZIP_NAME_OFFSET,
        b"mimetypeapplication/vnd.oasis",
        OFFICE,
        SAVE_AS_UTF8,
    ),
    at(0, b"\xd0\xcf\x11\xe0", OFFICE, SAVE_AS_UTF8),
    at(0, b"PK\x03\x04", "a zip archive", UNPACK),
    at(0, b"PK\x05\x06", "a zip archive", UNPACK),
    at(4, b"1AY&SY", "a bzip2 archive", UNPACK),
    at(0, b"\xfd7zXZ\0", "an xz archive", UNPACK),
    at(0, b"\x28\xb5\x2f\xfd", "a Zstandard (zstd) archive", UNPACK),
    at(0, b"\x04\x22\x4d\x18", "an lz4 archive", UNPACK),
    at(0, b"7z\xbc\xaf", "a 7z archive", UNPACK),
    at(0, b"Rar!\x1a", "a rar archive", UNPACK),
    at(0, b"\x1f\x9d", "a compress (.Z) archive", UNPACK),
    at(0, b"\x1f\x8b", "a gzip file inside a gzip file", UNPACK),
    at(257, b"ustar\0", "a tar archive", UNPACK),
    at(257, b"ustar  \0", "a tar archive", UNPACK),
    at(0, b"\xff\xfe\0\0", "UTF-32", SAVE_AS_UTF8),
    at(0, b"\0\0\xfe\xff", "UTF-32", SAVE_AS_UTF8),
    at(0, b"{\\rtf", "an RTF document", SAVE_AS_UTF8),
    at(0, b"%PDF-", "a PDF document", USE_SOURCE),
    at(0, b"\x89PNG", "a PNG image", USE_SOURCE),
    at(0, b"\xff\xd8\xff", "a JPEG image", USE_SOURCE),
    at(0, b"GIF87a", "a GIF image", USE_SOURCE),
    at(0, b"GIF89a", "a GIF image", USE_SOURCE),
    at(8, b"WEBPVP8", "a WebP image", USE_SOURCE),
    at(0, b"\xd4\xc3\xb2\xa1", PCAP, USE_LOG),
    at(0, b"\xa1\xb2\xc3\xd4", PCAP, USE_LOG),
    at(0, b"\x4d\x3c\xb2\xa1", PCAP, USE_LOG),
    at(0, b"\xa1\xb2\x3c\x4d", PCAP, USE_LOG),
    at(8, b"\x4d\x3c\x2b\x1a", PCAP, USE_LOG),
    at(8, b"\x1a\x2b\x3c\x4d", PCAP, USE_LOG),
    at(0, b"\x7fELF", "a compiled program (binary)", USE_LOG),
    at(
        0,
        b"\xcf\xfa\xed\xfe",
        "a compiled program (binary)",
        USE_LOG,
    ),
    at(
        0,
        b"\xca\xfe\xba\xbe",
        "a compiled program (binary)",
        USE_LOG,
    ),
    at(0, b"MZ\x90\0", "a compiled program (binary)", USE_LOG),
    at(
        0,
        b"SQLite format 3\0",
        "an SQLite database",
        "export its rows as text, with one event on each line",
    ),
    at(
        0,
        b"JEPSEN\0",
        "Jepsen's binary record of a test",
        USE_TEXT_RESULTS,
    ),
    at(
        0,
        b"\xef\xdcev",
        "Maelstrom's binary network journal (Fressian)",
        USE_TEXT_RESULTS,
    ),
    // Fressian's code for a cached value, then a keyword.
    anywhere(
        b"\xcd\xca\xf7\xcd",
        "a binary Fressian file from Jepsen or Maelstrom",
        USE_TEXT_RESULTS,
    ),
    // An attribute's key, then the tag of its value.
    anywhere(b"service.name\x12", OTLP, "export it as OTLP JSON"),
    anywhere(
        b"telemetry.sdk.language\x12",
        OTLP,
        "export it as OTLP JSON",
    ),
];

/// Fails if a file starts like a known format that is not plain text.
pub(super) fn check_signature(head: &[u8]) -> Result<(), String> {
    let is_zip = head.starts_with(b"PK\x03\x04");
    let matches = |signature: &&Signature| match signature.offset {
        Some(ZIP_NAME_OFFSET) if !is_zip => false,
        Some(offset) => head
            .get(offset..)
            .is_some_and(|rest| rest.starts_with(signature.magic)),
        None => head
            .windows(signature.magic.len())
            .any(|window| window == signature.magic),
    };
    SIGNATURES
        .iter()
        .find(matches)
        .map_or(Ok(()), |Signature { name, advice, .. }| {
            Err(format!("this is {name}: {advice}"))
        })
}

/// Fails if the start of a file without a byte order mark has control characters that text would not have.
pub(super) fn check_control_bytes(head: &[u8]) -> Result<(), String> {
    let is_invalid = std::str::from_utf8(head).is_err_and(|e| e.error_len().is_some());
    // A log may print a few raw bytes, and terminals use those from bell to carriage return, and
    // escape.
    let is_unusual = |byte: &&u8| matches!(byte, 1..=6 | 14..=26 | 28..=31);
    // A rotated log may start with a run of zeros, which counts once.
    let zeros = head.array_windows().filter(|[a, b]| *a == 0 && *b != 0);
    // Allow one unusual byte in eight, and eight more so that a short file is not refused.
    let is_dense = 8 * (head.iter().filter(is_unusual).count() + zeros.count()) > head.len() + 64;
    let has_binary_bytes = is_invalid && head.iter().any(|byte| *byte < 7);
    if is_dense || has_binary_bytes {
        return Err(
            "this is a binary file, or UTF-16 without a byte order mark: export it as JSON or as \
             text in UTF-8"
                .into(),
        );
    }
    Ok(())
}
