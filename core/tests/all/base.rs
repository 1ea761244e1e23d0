//! Text decoding, JSON, randomness, clocks and containers.

mod clock;
mod decode;
mod digest_map;
mod format;
mod inline_string;
mod json;
mod json_comments;
mod json_humanize;
mod random;
mod shared_map;
mod shared_vec;
mod table;
