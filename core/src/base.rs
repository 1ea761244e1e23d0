//! Ids, and the JSON of scenarios and traces.

/// The numbers of processes, messages, records and timers.
pub mod ids {
    #[doc(inline)]
    pub use lightcone_base::ids::{MessageId, NodeId, RecordId, TimerId};

    #[doc(hidden)]
    pub use lightcone_base::ids::{NO_NODE, NONE, NoteId};
}

/// Reads and writes JSON.
pub mod json {
    #[doc(inline)]
    pub use lightcone_base::json::{InputError, JsonObject};

    #[doc(hidden)]
    pub use lightcone_base::json::{
        JsonValue, ObjectReader, PAYLOAD_BYTES_MAX, PAYLOAD_DEPTH_MAX, Payload, humanize, list,
        millis_text, pretty, probability_text, quote, split_records,
    };

    // Former names.
    #[doc(hidden)]
    pub use lightcone_base::json::{
        JsonValue as Doc, ObjectReader as Object, humanize as in_words, split_records as records,
    };
}

#[doc(hidden)]
pub mod clock {
    pub use lightcone_base::clock::{Relation, compare, format_compact, format_vector, merge};

    // Former names.
    pub use lightcone_base::clock::{format_compact as short, format_vector as text};
}

#[doc(hidden)]
pub mod decode {
    pub use lightcone_base::decode::{
        BYTES_MAX, DecodedText, Decoder, check_size, decode, normalize_lines, strip_ansi_escapes,
        truncate_to_bytes,
    };
}

#[doc(hidden)]
pub use crate::base::random as draw;

#[doc(hidden)]
pub mod format {
    pub use lightcone_base::format::{
        capitalised, format_amount, format_ms, identifier_to_words, pluralize, quoted,
        rewrite_by_template, shorten, with_thousands,
    };
}

#[doc(hidden)]
pub mod inline_string {
    pub use lightcone_base::inline_string::InlineString;
}

#[doc(hidden)]
pub mod log {
    pub use lightcone_base::shared_vec::{LargeSharedVec, SharedVec};

    // Former names.
    pub use lightcone_base::shared_vec::{LargeSharedVec as RunLog, SharedVec as Log};
}

#[doc(hidden)]
pub mod random {
    pub use lightcone_base::random::{
        Purpose, Rng, chance, exponential, in_range, mix_in, random_u64,
    };

    // Former names.
    pub use lightcone_base::random::{Rng as Dice, mix_in as stir, random_u64 as draw};
}

#[doc(hidden)]
pub mod shared_vec {
    pub use lightcone_base::shared_vec::{LargeSharedVec, SharedVec};
}

#[doc(hidden)]
pub mod sheet {
    pub use lightcone_base::table::{CsvRow, TextTable, csv, csv_line, read_csv};

    // Former names.
    pub use lightcone_base::table::TextTable as Sheet;
}

#[doc(hidden)]
pub mod table {
    pub use lightcone_base::table::{CsvRow, TextTable, csv, csv_line, read_csv};
}

#[doc(hidden)]
pub mod tag {
    pub use lightcone_base::inline_string::InlineString;

    // Former names.
    pub use lightcone_base::inline_string::InlineString as Tag;
}

#[doc(hidden)]
pub mod text {
    pub use lightcone_base::decode::{
        BYTES_MAX, DecodedText, Decoder, check_size, decode, normalize_lines, strip_ansi_escapes,
        truncate_to_bytes,
    };

    // Former names.
    pub use lightcone_base::decode::{
        DecodedText as Decoded, normalize_lines as plain_lines,
        strip_ansi_escapes as without_colours, truncate_to_bytes as head,
    };
}

#[doc(hidden)]
pub mod words {
    pub use lightcone_base::format::{
        capitalised, format_amount, format_ms, identifier_to_words, pluralize, quoted,
        rewrite_by_template, shorten, with_thousands,
    };

    // Former names.
    pub use lightcone_base::format::{
        identifier_to_words as spaced, pluralize as counted, rewrite_by_template as reword,
        with_thousands as grouped,
    };
}
