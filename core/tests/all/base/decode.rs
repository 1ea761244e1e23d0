use lightcone_base::decode::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::io::Write;

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::GzBuilder::new()
        .filename("a.log")
        .write(Vec::new(), flate2::Compression::default());
    encoder.write_all(bytes).expect("memory can be written");
    encoder.finish().expect("memory can be written")
}

#[test]
fn windows_1252_is_read_with_a_warning() {
    let decoded = decode(b"\x93gr\xfc\xdfe\x94 \x80\x9f caf\xe9").expect("text");
    assert_eq!(decoded.text, "“grüße” €Ÿ café");
    assert!(matches!(&decoded.notes[..], [note] if note.contains("Windows-1252")));
}

#[test]
fn the_encoding_is_found_however_late_it_shows() {
    let start = "A [1,0] sends\n".repeat(10_000);
    let polish = b"\xa3ucja \xaf\xf3\xb3wi\xf1ska\n";
    let decoded = decode(&[start.as_bytes(), polish, start.as_bytes()].concat()).expect("text");
    assert!(decoded.text == format!("{start}Łucja Żółwińska\n{start}"));
    assert!(matches!(&decoded.notes[..], [note] if note.contains("Windows-1250")));
}

#[test]
fn damaged_characters_get_a_warning() {
    let decoded = decode(b"\xff\xfea\0b").expect("text");
    assert_eq!(decoded.text, "a\u{fffd}");
    assert!(matches!(&decoded.notes[..], [note] if note.contains("damaged")));
}

#[test]
fn other_formats_and_damaged_files_are_named() {
    let tar = [&[0; 257][..], b"ustar\0"].concat();
    let complete = gzip(b"one line\nand another\n");
    for (bytes, expected) in [
        (&b"PK\x03\x04abc"[..], "zip archive"),
        (
            &[&b"PK\x03\x04"[..], &[0; 26], b"[Content_Types].xml"].concat(),
            "Word",
        ),
        (b"\xd4\xc3\xb2\xa1\x02\0\x04\0", "packet capture"),
        (b"\n\r\r\n\x1c\0\0\0\x4d\x3c\x2b\x1a", "packet capture"),
        (b"\xff\xd8\xff\xe0", "JPEG"),
        (
            b"\n\x1a\n\x18\n\x16\n\x0cservice.name\x12\x06\n\x04shop",
            "OTLP JSON",
        ),
        (b"\xef\xdcev\x04\0", "Fressian"),
        (b"JEPSEN\0\0\0\x01", "history.edn"),
        (&b"\x08\x01\x12\x02ab".repeat(20), "binary"),
        (b"BZh91AY&SY", "bzip2"),
        (&gzip(&tar), "tar archive"),
        (b"\x7fELF\x02\x01\xff\xff", "binary"),
        (&b"a\0".repeat(20), "UTF-16 without a byte order mark"),
    ] {
        assert!(
            decode(bytes).expect_err(expected).contains(expected),
            "{expected}"
        );
    }
    for end in 2..complete.len() {
        assert!(
            decode(&complete[..end])
                .expect_err("cut off")
                .contains("incomplete"),
            "{end}"
        );
    }
}

#[test]
fn decompression_stops_at_the_limit() {
    let bomb = gzip(&[b'a'; 1 << 20]).repeat(4_000);
    let mut out = "a".repeat(BYTES_MAX - 1_000);
    assert!(
        Decoder::default()
            .push(&bomb, true, &mut out)
            .expect_err("too large")
            .contains("256 MiB")
    );
    assert!(out.len() < BYTES_MAX + (8 << 20));
}

#[test]
fn colours_and_line_ends_are_removed() {
    let coloured = "\x1b]0;title\x07\x1b[1;38;5;9mA\x1b(B\x1b[m [1]\x1b[K\n#033[32mB";
    assert_eq!(strip_ansi_escapes(coloured).as_deref(), Some("A [1]\nB"));
    assert_eq!(
        [
            normalize_lines("a\r\r\n\u{feff}b\r\n"),
            normalize_lines("a\rb\r")
        ],
        ["a\nb\n"; 2]
    );
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn encoding_compression_and_piece_size_do_not_change_the_text(
        text in "([a-z {}]{4,9}[ü€𝄞]\n){1,90}",
        encoding in 0..3,
        mark: bool,
        compressed: bool,
        piece in prop_oneof![1usize..4, 4usize..900],
    ) {
        let marked = if mark || encoding > 0 { format!("\u{feff}{text}") } else { text.clone() };
        let mut bytes: Vec<u8> = match encoding {
            0 => marked.into_bytes(),
            1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            _ => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        };
        if compressed {
            bytes = bytes.chunks(701).flat_map(gzip).collect();
        }
        let (mut decoder, mut out) = (Decoder::default(), String::new());
        for piece in bytes.chunks(piece).chain([&[][..]]) {
            prop_assert_eq!(decoder.push(piece, piece.is_empty(), &mut out), Ok(()));
        }
        prop_assert_eq!((out, decoder.notes()), (text, Vec::new()));
    }
}
