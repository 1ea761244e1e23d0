//! Parses memory traces: one access per line, `cpu r|w hexaddress`.
//!
//! The variants used by teaching simulators are accepted too:
//! - `P0`, `cpu0` or `core0` for processor 0;
//! - Dinero's labels (Hill & Smith 1989): 0 read, 1 write, 2 instruction fetch (a read here), 3 and
//!   4 an [`DineroEscape`];
//! - the labels of Valgrind's lackey: `I`, `L`, `S`, and `M` for a read followed by a write;
//! - lines without a processor, `label hexaddress`, in which anything after the address is ignored;
//! - commas as separators, and a header row that names the columns in any order;
//! - decimal addresses with [`TraceReader::decimal`], where a `0x` prefix still means hexadecimal;
//! - a list of addresses as exercises print it, `3, 18, 34`, which are decimal and all read;
//! - comments that start with `#`, `//` or `;`.

mod header;
mod line;

use header::{Header, names_processor};
use lightcone_coherence::{Access, DineroEscape, parse_decimal_address, parse_hex_address};
use line::{AccessLabel, is_header, parse_processor, split_words};

/// Maximum number of lines buffered while they fit both kinds of [`ColumnFormat`].
const AMBIGUOUS_LINES_MAX: usize = 1_000;

/// Fewer hexadecimal addresses than this often have no letter by chance.
const DECIMAL_SAMPLE_MIN: usize = 8;
/// After this many addresses, the fast path takes over, and it does not look for letters.
const DECIMAL_SAMPLE_MAX: usize = 10_000;

const BYTE_ORDER_MARK: [u8; 3] = [0xef, 0xbb, 0xbf];

/// Maximum line length, which bounds the read buffer.
pub const LINE_BYTES_MAX: usize = 1_000;

/// The columns of a trace. `0 1 4` fits both kinds, so the first line that fits only one decides
/// for the whole file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ColumnFormat {
    /// Processor, label and address.
    WithProcessor,
    /// Label and address. All accesses belong to this processor.
    SingleProcessor(usize),
}

/// A line that could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceLineError {
    /// Its number, counted from 1.
    pub number: u64,
    /// The error message.
    pub what: String,
}

/// Reads a trace piece by piece.
#[derive(Clone, Debug)]
pub struct TraceReader {
    processors: usize,
    columns: Option<ColumnFormat>,
    header: Option<Header>,
    /// Lines that wait until the columns are known, with their numbers.
    ambiguous_lines: Vec<(u64, String)>,
    /// Whether a line with columns has been read.
    has_accesses: bool,
    /// Whether the first line was a list of addresses.
    is_list: bool,
    decimal: bool,
    /// How many addresses look decimal. `None` once one does not.
    decimal_count: Option<usize>,
    /// Number of lines read so far.
    lines_read: u64,
    /// Whether a line had Dinero's label 2.
    pub(super) has_fetch_label: bool,
    /// The lines with the label `I`, which Valgrind's lackey gives to instruction fetches.
    pub(super) fetch_count: u64,
}

impl TraceReader {
    pub fn new(processors: usize) -> TraceReader {
        TraceReader {
            processors,
            columns: None,
            header: None,
            ambiguous_lines: Vec::new(),
            has_accesses: false,
            is_list: false,
            decimal: false,
            decimal_count: Some(0),
            lines_read: 0,
            has_fetch_label: false,
            fetch_count: 0,
        }
    }

    /// Reads a file without a processor column as the accesses of `processor`. Panics if that is
    /// out of range.
    pub fn for_processor(self, processor: usize) -> TraceReader {
        assert!(
            processor < self.processors,
            "processor {processor} is not among the {} of this trace",
            self.processors
        );
        TraceReader {
            columns: Some(ColumnFormat::SingleProcessor(processor)),
            ..self
        }
    }

    /// Sets whether addresses are decimal.
    pub fn decimal(self, decimal: bool) -> TraceReader {
        TraceReader { decimal, ..self }
    }

    /// Whether a text starts with an access by one of this reader's processors.
    pub fn recognises(self, head: &str) -> bool {
        // Text after the address is ignored, so a log such as `1 A {"A":1} starts` would pass.
        let has_clock = |line: &str| {
            split_words(line)
                .iter()
                .any(|word| word.starts_with(['{', '[', '(']))
        };
        let has_prose = |line: &str| {
            split_words(line).iter().skip(1).any(|word| {
                word.len() > 1
                    && parse_hex_address(word).is_none()
                    && AccessLabel::parse(word).is_none()
            })
        };
        let mut lines = head
            .lines()
            .filter(|line| !split_words(line).is_empty() && !is_header(&split_words(line)));
        let Some(first) = lines.next() else {
            return false;
        };
        let above = head.lines().take_while(|line| *line != first);
        let mut headers = above.filter(|line| is_header(&split_words(line)));
        if let Some(header) = headers.find_map(|line| Header::parse(line).ok().flatten())
            && let Ok(words) = header.select(first)
        {
            return self.recognises(&words.join(" "));
        }
        let is_short = |line: &str| {
            split_words(line)
                .get(1)
                .is_none_or(|address| address.len() < 3)
        };
        let is_log = has_clock(first)
            || std::iter::once(first)
                .chain(lines.take(3))
                .all(|line| has_prose(line) && is_short(line));
        !is_log
            && [self.clone().for_processor(0), self]
                .iter_mut()
                .any(|reader| reader.end(first.as_bytes(), |_| ()).is_ok())
    }

    /// Whether addresses that look decimal were read as hexadecimal.
    pub(super) fn may_be_decimal(&self) -> bool {
        !self.decimal && self.decimal_count >= Some(DECIMAL_SAMPLE_MIN)
    }

    /// Whether the lines read so far do not name their processor.
    pub(super) fn is_single_processor(&self) -> bool {
        matches!(self.columns, Some(ColumnFormat::SingleProcessor(_)))
    }

    /// Parses the complete lines in `chunk` and calls `on_access` for every access, stopping at the
    /// first invalid line. Returns the number of bytes consumed. The caller must prepend the rest
    /// to the next piece.
    pub fn read(
        &mut self,
        chunk: &[u8],
        mut on_access: impl FnMut(Access),
    ) -> Result<usize, TraceLineError> {
        let mut start = if self.lines_read == 0 && chunk.starts_with(&BYTE_ORDER_MARK) {
            BYTE_ORDER_MARK.len()
        } else {
            0
        };
        while start < chunk.len() {
            let is_sampling = self.decimal_count.is_some_and(|n| n < DECIMAL_SAMPLE_MAX);
            let fast_path = if self.columns == Some(ColumnFormat::WithProcessor)
                && self.header.is_none()
                && !self.decimal
                && !is_sampling
            {
                parse_line_fast(&chunk[start..])
            } else {
                None
            };
            let Some((access, length)) = fast_path.filter(|(a, _)| a.processor < self.processors)
            else {
                // Slow path for other formats, errors and incomplete lines.
                let Some(length) = chunk[start..].iter().position(|b| *b == b'\n') else {
                    return self.check_line_length(start, &chunk[start..]);
                };
                self.parse_line(&chunk[start..start + length], &mut on_access)?;
                start += length + 1;
                continue;
            };
            self.lines_read += 1;
            on_access(access);
            start += length;
        }
        Ok(start)
    }

    /// Finishes the trace. `rest` is the unterminated last line, if any.
    pub fn end(
        &mut self,
        rest: &[u8],
        mut on_access: impl FnMut(Access),
    ) -> Result<(), TraceLineError> {
        if !rest.is_empty() {
            self.parse_line(rest, &mut on_access)?;
        }
        self.resolve_columns(ColumnFormat::WithProcessor, &mut on_access)
    }

    fn check_line_length(&self, start: usize, rest: &[u8]) -> Result<usize, TraceLineError> {
        if rest.len() > LINE_BYTES_MAX {
            let message = format!("a trace line can be at most {LINE_BYTES_MAX} bytes long");
            return Err(TraceLineError {
                number: self.lines_read + 1,
                what: message,
            });
        }
        Ok(start)
    }

    fn parse_line(
        &mut self,
        line: &[u8],
        on_access: &mut dyn FnMut(Access),
    ) -> Result<(), TraceLineError> {
        self.check_line_length(0, line)?;
        self.lines_read += 1;
        let number = self.lines_read;
        let text = std::str::from_utf8(line).map_err(|_| TraceLineError {
            number,
            what: "this line is not valid UTF-8".into(),
        })?;
        let locate = |what| TraceLineError { number, what };
        let mut words = split_words(text);
        if words.is_empty() {
            return Ok(());
        }
        if is_header(&words) {
            self.header = Header::parse(text).map_err(locate)?;
            // A table that names its processors is not a Dinero file, whatever its rows look like.
            return if words.iter().copied().any(names_processor) {
                self.resolve_columns(ColumnFormat::WithProcessor, on_access)
            } else {
                Ok(())
            };
        }
        if self.is_list || self.starts_list(text, &words) {
            return self.parse_list(&words, on_access).map_err(locate);
        }
        if let Some(header) = &self.header {
            words = header.select(text).map_err(locate)?;
        }
        self.has_accesses = true;
        if self.columns.is_none() {
            let Some(columns) = self.detect_columns(&words) else {
                self.ambiguous_lines.push((number, words.join(" ")));
                return Ok(());
            };
            self.resolve_columns(columns, on_access)?;
        }
        self.parse_accesses(&words, on_access).map_err(locate)
    }

    /// Whether a line has more addresses than an access has fields. Three could be one access,
    /// unless commas rule out Dinero's form and the second is no label.
    fn starts_list(&self, text: &str, words: &[&str]) -> bool {
        let has_enough = match words {
            [_, second, _] => text.contains(',') && AccessLabel::parse(second).is_none(),
            _ => words.len() > 3,
        };
        let is_address = |word: &&str| parse_decimal_address(word).is_some();
        !self.has_accesses && self.header.is_none() && has_enough && words.iter().all(is_address)
    }

    fn parse_list(
        &mut self,
        words: &[&str],
        on_access: &mut dyn FnMut(Access),
    ) -> Result<(), String> {
        self.is_list = true;
        let processor = match self.columns.get_or_insert(ColumnFormat::SingleProcessor(0)) {
            ColumnFormat::SingleProcessor(processor) => *processor,
            ColumnFormat::WithProcessor => 0,
        };
        for word in words {
            let address = parse_decimal_address(word).ok_or_else(|| {
                format!("expected an address such as 216 or 0xd8 in this list, found {word:?}")
            })?;
            on_access(Access {
                processor,
                write: false,
                address,
                escape: None,
            });
        }
        Ok(())
    }

    /// The columns that a line implies, or `None` if both kinds are possible.
    fn detect_columns(&self, words: &[&str]) -> Option<ColumnFormat> {
        match words {
            [label, address, rest @ ..]
                if AccessLabel::parse(label).is_some() && parse_hex_address(address).is_some() =>
            {
                // After ambiguous lines, `1 0` may also be a line that was cut off.
                let is_ambiguous = parse_processor(label).is_some()
                    && (AccessLabel::parse(address).is_some()
                        || address.len() == 1 && self.processors > 1)
                    && rest.first().map_or(
                        !self.ambiguous_lines.is_empty() && self.processors > 1,
                        |third| parse_hex_address(third).is_some(),
                    );
                if is_ambiguous {
                    (self.ambiguous_lines.len() == AMBIGUOUS_LINES_MAX)
                        .then_some(ColumnFormat::WithProcessor)
                } else {
                    Some(ColumnFormat::SingleProcessor(0))
                }
            }
            _ => Some(ColumnFormat::WithProcessor),
        }
    }

    /// Sets the columns unless they are known, and reads the lines that waited for them.
    fn resolve_columns(
        &mut self,
        columns: ColumnFormat,
        on_access: &mut dyn FnMut(Access),
    ) -> Result<(), TraceLineError> {
        self.columns.get_or_insert(columns);
        let lines = std::mem::take(&mut self.ambiguous_lines);
        lines.into_iter().try_for_each(|(number, text)| {
            self.parse_accesses(&split_words(&text), on_access)
                .map_err(|message| TraceLineError {
                    number,
                    what: message,
                })
        })
    }

    fn parse_accesses(
        &mut self,
        words: &[&str],
        on_access: &mut dyn FnMut(Access),
    ) -> Result<(), String> {
        let (processor, label, address) = match (self.columns, words) {
            // With a single processor, each line may name it or not.
            (_, [label, address] | ["0", label @ ("r" | "w" | "R" | "W"), address])
                if self.processors == 1 =>
            {
                (0, label, address)
            }
            (Some(ColumnFormat::SingleProcessor(processor)), [label, address, ..]) => {
                (processor, label, address)
            }
            (Some(ColumnFormat::SingleProcessor(_)), _) => {
                return Err("expected `r|w hexaddress`, found 1 word".into());
            }
            (_, [processor, label, address]) => {
                match parse_processor(processor).filter(|n| *n < self.processors) {
                    Some(number) => (number, label, address),
                    None => {
                        return Err(format!(
                            "expected a processor from 0 to {}, found {processor:?}",
                            self.processors - 1
                        ));
                    }
                }
            }
            (_, [_]) => return Err("expected `cpu r|w hexaddress`, found 1 word".into()),
            _ => {
                return Err(format!(
                    "expected `cpu r|w hexaddress`, found {} words",
                    words.len()
                ));
            }
        };

        self.has_fetch_label |= *label == "2";
        self.fetch_count += u64::from(label.eq_ignore_ascii_case("i"));
        let label = AccessLabel::parse(label).ok_or_else(|| {
            let labels = if label.bytes().all(|b| b.is_ascii_digit()) {
                ", or a label from 0 to 4"
            } else {
                ""
            };
            format!("expected r or w{labels}, found {label:?}")
        })?;

        let is_padded = address.len() > 1 && address.starts_with('0');
        let looks_decimal = !is_padded && address.bytes().all(|b| b.is_ascii_digit());
        if !looks_decimal {
            self.decimal_count = None;
        } else if let Some(count) = &mut self.decimal_count {
            *count += 1;
        }

        let (base, parsed) = if self.decimal {
            ("decimal", parse_decimal_address(address))
        } else {
            ("hexadecimal", parse_hex_address(address))
        };
        let address = parsed.ok_or_else(|| {
            format!("expected a {base} address of at most 64 bits, found {address:?}")
        })?;

        let mut emit = |write, escape| {
            on_access(Access {
                processor,
                write,
                address,
                escape,
            })
        };
        match label {
            AccessLabel::Read => emit(false, None),
            AccessLabel::Write => emit(true, None),
            AccessLabel::Modify => {
                emit(false, None);
                emit(true, None);
            }
            AccessLabel::Misc => emit(false, Some(DineroEscape::Misc)),
            AccessLabel::Flush => emit(false, Some(DineroEscape::Flush)),
        }
        Ok(())
    }
}

/// Fast path for a line in the usual form, `1 w 7fff0040`. Returns the access and the length
/// including the newline.
#[inline]
fn parse_line_fast(text: &[u8]) -> Option<(Access, usize)> {
    let digit = |b: u8| b.wrapping_sub(b'0');
    let mut offset = 0;
    let mut processor = 0;
    while let Some(d) = text.get(offset).map(|b| digit(*b)).filter(|d| *d < 10) {
        processor = processor * 10 + usize::from(d);
        offset += 1;
        if offset > 4 {
            return None;
        }
    }
    let write = match text.get(offset..offset + 3)? {
        b" r " if offset > 0 => false,
        b" w " if offset > 0 => true,
        _ => return None,
    };
    offset += 3;
    if text.get(offset..offset + 2) == Some(b"0x") {
        offset += 2;
    }
    let address_start = offset;
    let mut address = 0u64;
    loop {
        let nibble = HEX_DIGIT_VALUES[usize::from(*text.get(offset)?)];
        if nibble > 15 {
            break;
        }
        address = address << 4 | u64::from(nibble);
        offset += 1;
    }
    // Leave addresses of more than 16 digits to the slow path: they may have leading zeros.
    if text[offset] != b'\n' || offset == address_start || offset - address_start > 16 {
        return None;
    }
    Some((
        Access {
            processor,
            write,
            address,
            escape: None,
        },
        offset + 1,
    ))
}

/// The value of each byte as a hexadecimal digit; 16 for other bytes.
static HEX_DIGIT_VALUES: [u8; 256] = {
    let mut table = [16; 256];
    let mut byte = 0;
    while byte < 256 {
        if let Some(value) = (byte as u8 as char).to_digit(16) {
            table[byte] = value as u8;
        }
        byte += 1;
    }
    table
};
