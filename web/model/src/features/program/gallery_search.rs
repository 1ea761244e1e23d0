//! Decides which entries of the gallery a search shows.

/// Lower-case words without punctuation, so that "chandy lamport" finds "Chandy–Lamport".
fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

/// Whether each word of the query begins a word in one of the texts.
pub fn matches(query: &str, texts: &[&str]) -> bool {
    let known: Vec<String> = texts.iter().flat_map(|text| words(text)).collect();
    words(query).all(|wanted| known.iter().any(|word| word.starts_with(&wanted)))
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn every_word_must_begin_a_word_of_the_entry() {
        let entry = ["Chandy–Lamport snapshots", "Clocks and global state"];
        let found = [
            "",
            " ",
            "chandy-lamport",
            "SNAP clock",
            "port",
            "chandy paxos",
        ]
        .map(|query| matches(query, &entry));
        assert_eq!(found, [true, true, true, true, false, false]);
    }
}
