//! A memory trace as it is stored: perhaps compressed, in any encoding, and read in pieces.

use super::{TraceLineError, TraceReader};
use lightcone_base::decode::Decoder;
use lightcone_base::format::with_thousands;
use lightcone_coherence::Access;

/// Bytes that are decoded at a time, which bounds the memory that a highly compressed trace needs.
const SLICE_BYTES: usize = 16 << 10;

/// Why a trace file cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TraceError {
    /// The file is not text or is damaged; one sentence.
    File(String),
    /// A line is not an access.
    Line(TraceLineError),
}

/// Turns the pieces of a file into accesses. Memory does not grow with the file.
pub struct TraceFile {
    decoder: Decoder,
    reader: TraceReader,
    /// The start of an incomplete line.
    partial_line: String,
}

impl TraceFile {
    /// A file whose lines go to `reader`.
    pub fn new(reader: TraceReader) -> TraceFile {
        TraceFile {
            decoder: Decoder::default(),
            reader,
            partial_line: String::new(),
        }
    }

    /// Calls `on_access` for every access in the next piece, stopping at the first error.
    pub fn push(
        &mut self,
        bytes: &[u8],
        is_last: bool,
        mut on_access: impl FnMut(Access),
    ) -> Result<(), TraceError> {
        for slice in bytes.chunks(SLICE_BYTES).chain(is_last.then_some(&[][..])) {
            self.decoder
                .push(slice, slice.is_empty(), &mut self.partial_line)
                .map_err(TraceError::File)?;
            // Spreadsheets on macOS can end lines with a carriage return alone.
            if !self.partial_line.contains('\n') && self.partial_line.trim_end().contains('\r') {
                self.partial_line = self.partial_line.replace('\r', "\n");
            }
            let consumed = self
                .reader
                .read(self.partial_line.as_bytes(), &mut on_access)
                .map_err(TraceError::Line)?;
            self.partial_line.drain(..consumed);
        }
        if is_last {
            self.reader
                .end(self.partial_line.as_bytes(), on_access)
                .map_err(TraceError::Line)
        } else {
            Ok(())
        }
    }

    /// Warnings about the encoding, the base, and instruction fetches.
    pub fn notes(&self) -> Vec<String> {
        let fetch = "label 2 is taken for an instruction fetch and counted as a read; if it \
                     counts cycles, remove those lines";
        let decimal = "the addresses are read as hexadecimal, but have only the digits 0 to 9; if \
                       they are decimal, choose “Decimal addresses” (--decimal)";
        let counted_fetches = match self.reader.fetch_count {
            0 => None,
            1 => Some("1 instruction fetch counts as a read".to_string()),
            count => Some(format!(
                "{} instruction fetches count as reads",
                with_thousands(count)
            )),
        };
        let counted_fetches = counted_fetches
            .map(|note| note + "; for a data cache, remove the lines that start with I");
        self.decoder
            .notes()
            .into_iter()
            .chain(self.reader.has_fetch_label.then(|| fetch.into()))
            .chain(counted_fetches)
            .chain(self.reader.may_be_decimal().then(|| decimal.into()))
            .collect()
    }

    /// Whether the lines do not name their processor.
    pub fn is_single_processor(&self) -> bool {
        self.reader.is_single_processor()
    }
}
