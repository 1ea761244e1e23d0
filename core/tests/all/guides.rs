//! Guides, assignments and the glossary.

mod built_in;
mod glossary;
mod glossary_coverage;
mod language;
mod mail;
mod packed_links;
