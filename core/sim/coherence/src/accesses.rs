//! A memory trace held in memory.

/// Maximum number of processors in a trace; more than any real bus has.
pub const PROCESSORS_MAX: usize = 64;
/// Maximum number of accesses held in memory.
pub const ACCESSES_MAX: usize = 1_000_000;

/// A memory access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Access {
    /// The processor, counted from 0.
    pub processor: usize,
    pub write: bool,
    pub address: u64,
    /// Set if this is neither a read nor a write.
    pub escape: Option<DineroEscape>,
}

/// An escape record of a Dinero trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DineroEscape {
    /// Label 3, an access of unknown type: it loads the line like a read, but is not counted as
    /// one.
    Misc,
    /// Label 4: the processor's cache writes its dirty lines back and becomes empty.
    Flush,
}

impl Access {
    /// What the processor does, such as "reads 0x40".
    pub fn action(self) -> String {
        let verb = match self.escape {
            Some(DineroEscape::Flush) => return "flushes its cache".into(),
            Some(DineroEscape::Misc) => "touches",
            None if self.write => "writes",
            None => "reads",
        };
        format!("{verb} {:#x}", self.address)
    }

    /// Its label in a trace file.
    fn label(self) -> &'static str {
        match self.escape {
            Some(DineroEscape::Flush) => "flush",
            Some(DineroEscape::Misc) => "misc",
            None if self.write => "w",
            None => "r",
        }
    }
}

/// Parses a decimal address, or a hexadecimal one with `0x`.
pub fn parse_decimal_address(text: &str) -> Option<u64> {
    if text.starts_with("0x") || text.starts_with("0X") {
        return parse_hex_address(text);
    }
    text.bytes()
        .all(|b| b.is_ascii_digit())
        .then(|| text.parse().ok())
        .flatten()
}

/// Parses a hexadecimal address of at most 64 bits, with or without `0x`.
pub fn parse_hex_address(text: &str) -> Option<u64> {
    let digits = text
        .strip_prefix("0x")
        .or_else(|| text.strip_prefix("0X"))
        .unwrap_or(text);
    // `from_str_radix` would accept a sign.
    digits
        .bytes()
        .all(|b| b.is_ascii_hexdigit())
        .then(|| u64::from_str_radix(digits, 16).ok())
        .flatten()
}

/// A compact list of accesses: ten bytes each.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccessList {
    addresses: Vec<u64>,
    /// `processor << 1 | write`.
    processor_and_write: Vec<u8>,
    escapes: Vec<Option<DineroEscape>>,
    processors: usize,
}

impl AccessList {
    /// Appends an access. Returns false if the list is full or the processor is out of range.
    pub fn push(&mut self, access: Access) -> bool {
        if self.len() == ACCESSES_MAX || access.processor >= PROCESSORS_MAX {
            return false;
        }
        self.addresses.push(access.address);
        self.escapes.push(access.escape);
        self.processor_and_write
            .push((access.processor << 1) as u8 | u8::from(access.write));
        self.processors = self.processors.max(access.processor + 1);
        true
    }

    pub fn len(&self) -> usize {
        self.addresses.len()
    }

    pub fn is_empty(&self) -> bool {
        self.addresses.is_empty()
    }

    /// The highest processor number plus one.
    pub fn processors(&self) -> usize {
        self.processors
    }

    pub fn get(&self, index: usize) -> Access {
        let packed = self.processor_and_write[index];
        Access {
            processor: usize::from(packed >> 1),
            write: packed & 1 == 1,
            address: self.addresses[index],
            escape: self.escapes[index],
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = Access> + '_ {
        (0..self.len()).map(|index| self.get(index))
    }

    /// Formats the accesses as a trace file.
    pub fn text(&self) -> String {
        let format_line = |a: Access| format!("{} {} {:x}\n", a.processor, a.label(), a.address);
        self.iter().map(format_line).collect()
    }
}
