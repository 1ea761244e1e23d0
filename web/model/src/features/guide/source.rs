//! Where a guide comes from, as the value of `guide=` in a link.

use crate::persistence::share_link::{WRITTEN_CHARS_MAX, truncate_for_error};
use lightcone_guides::link_packing::{PACKED_PREFIX, pack};
use std::fmt;
use xxhash_rust::xxh64::xxh64;

const STORED_PREFIX: &str = "stored-";
/// Leaves room for the run in the page's address.
const PACKED_CHARS_MAX: usize = WRITTEN_CHARS_MAX * 2 / 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuideSource {
    Builtin(&'static str),
    /// A path on the page's server.
    File(String),
    /// The text itself.
    Packed(String),
    /// The hash of a text that is kept in the browser, because it is too long for the address or
    /// has private parts.
    Stored(String),
}

fn hash(text: &str) -> String {
    format!("{:016x}", xxh64(text.as_bytes(), 0))
}

impl GuideSource {
    /// The source and 0-based step of `SOURCE` or `SOURCE.3`.
    pub fn parse(value: &str) -> Option<(GuideSource, usize)> {
        let is_file = |name: &str| name.ends_with(".md") || name.ends_with(".txt");
        let (name, step) = match value.rsplit_once('.') {
            Some(name_and_step) if !is_file(value) => name_and_step,
            _ => (value, "1"),
        };

        let source = if is_file(name) {
            GuideSource::File(name.into())
        } else if let Some(packed) = name.strip_prefix(PACKED_PREFIX) {
            GuideSource::Packed(packed.trim_end_matches(".1").into())
        } else if let Some(hash) = name.strip_prefix(STORED_PREFIX) {
            GuideSource::Stored(hash.into())
        } else {
            GuideSource::Builtin(super::find_name(name.split('.').next()?)?)
        };
        Some((source, step.parse::<usize>().unwrap_or(1).saturating_sub(1)))
    }

    /// The source for a text that has no path.
    pub(crate) fn from_text(text: &str) -> GuideSource {
        let packed = pack(text);
        if packed.len() <= PACKED_CHARS_MAX {
            GuideSource::Packed(packed)
        } else {
            GuideSource::stored(text)
        }
    }

    pub(crate) fn stored(text: &str) -> GuideSource {
        GuideSource::Stored(hash(text))
    }

    /// The id of the answers to this guide. For a file, it is the id that releases used.
    pub fn work_id(&self) -> u64 {
        crate::persistence::work::hash(&match self {
            GuideSource::Packed(packed) => hash(packed),
            _ => self.to_string(),
        })
    }
}

impl fmt::Display for GuideSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            GuideSource::Builtin(name) => f.write_str(name),
            GuideSource::File(path) => f.write_str(path),
            GuideSource::Packed(packed) => write!(f, "{PACKED_PREFIX}{packed}"),
            GuideSource::Stored(hash) => write!(f, "{STORED_PREFIX}{hash}"),
        }
    }
}

/// Refuses a path that a browser could resolve to another origin. Browsers read `\` as `/` and skip
/// tabs.
pub fn require_same_origin(path: &str) -> Result<&str, String> {
    if path.contains("//") || path.contains(|c: char| c.is_control() || ":\\?#".contains(c)) {
        return Err(format!(
            "“{}” is not a path on this site, such as lessons/clocks.md",
            truncate_for_error(path)
        ));
    }
    Ok(path)
}

/// The path from the server's root of a file that the page at `base_url` refers to.
pub(crate) fn absolute_path(base_url: &str, path: &str) -> String {
    // The address starts with a scheme, an empty part and a host, and ends with the page's name.
    let mut parts: Vec<&str> = base_url.split('/').skip(3).collect();
    parts.pop();
    if path.starts_with('/') {
        parts.clear();
    }
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop(),
            _ => parts.push(part),
        }
    }
    format!("/{}", parts.join("/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_source_survives_a_link_with_or_without_a_step() {
        let long: String = (0..2_000).map(|n| hash(&n.to_string())).collect();
        assert!(matches!(
            GuideSource::from_text(&long),
            GuideSource::Stored(_)
        ));
        let file = GuideSource::File("z-1/week.2.md".into());
        for source in [
            GuideSource::Builtin("tour"),
            file,
            GuideSource::from_text("short"),
            GuideSource::from_text(&long),
        ] {
            assert_eq!(
                GuideSource::parse(&source.to_string()),
                Some((source.clone(), 0))
            );
            assert_eq!(
                GuideSource::parse(&format!("{source}.3")),
                Some((source, 2))
            );
        }
        assert_eq!(GuideSource::parse("nothing.3"), None);
    }

    #[test]
    fn a_path_is_resolved_as_a_browser_does() {
        for (page, path, expected) in [
            ("https://x.org/a/lab/", "../homework.md", "/a/homework.md"),
            ("https://x.org/a/index.html", "./b/c.md", "/a/b/c.md"),
            ("http://x.org:8080/a/", "/b.md", "/b.md"),
            ("https://x.org/", "../../b.md", "/b.md"),
        ] {
            assert_eq!(absolute_path(page, path), expected);
        }
    }

    #[test]
    fn only_paths_on_this_site_are_accepted() {
        for path in ["a.md", "../week 1/ü.md", "/~me/a.md"] {
            assert_eq!(require_same_origin(path), Ok(path));
        }
        for path in [
            "https://x/a.md",
            "//x/a.md",
            " //x/a.md",
            "/\\x/a.md",
            "/\t/x/a.md",
            "data:,a.md",
            "api?.md",
        ] {
            assert!(require_same_origin(path).is_err(), "{path}");
        }
    }
}
