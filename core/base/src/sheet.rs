//! Text tables and CSV.

/// A text table that summarises a run or part of one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sheet {
    pub title: String,
    /// One-sentence caption.
    pub says: String,
    pub columns: Vec<String>,
    /// Rows, each with a cell for each column.
    pub rows: Vec<Vec<String>>,
}

impl Sheet {
    /// The table as CSV, with a header row.
    pub fn csv(&self) -> String {
        csv([&self.columns].into_iter().chain(&self.rows))
    }
}

/// A CSV file. Excel reads UTF-8 only after a byte order mark; plain ASCII gets none, since the mark confuses simple
/// scripts.
pub fn csv(rows: impl Iterator<Item = impl AsRef<[String]>>) -> String {
    let text: String = rows.map(|cells| csv_line(cells.as_ref())).collect();
    if text.is_ascii() { text } else { format!("\u{feff}{text}") }
}

/// A line of CSV (RFC 4180, with a plain line end). An apostrophe keeps a spreadsheet from running a cell as a formula.
pub fn csv_line(cells: &[String]) -> String {
    let cell = |text: &String| {
        let text = if text.starts_with(['=', '+', '-', '@', '\t', '\r']) { format!("'{text}") } else { text.clone() };
        if text.contains([',', '"', '\n', '\r']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
    };
    cells.iter().map(cell).collect::<Vec<_>>().join(",") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spreadsheets_show_formulas_and_accents_as_text() {
        let row = ["=A(1,2)", "+1", "-x", "@y", "\tz", "a=ü"].map(String::from);
        assert_eq!(csv([row].iter()), "\u{feff}\"'=A(1,2)\",'+1,'-x,'@y,'\tz,a=ü\n");
    }

    #[test]
    fn what_would_be_two_cells_is_quoted() {
        let rows = vec![["a,b", "c \"d\""].map(String::from).to_vec()];
        let sheet = Sheet { columns: ["x", "y"].map(String::from).to_vec(), rows, ..Sheet::default() };
        assert_eq!(sheet.csv(), "x,y\n\"a,b\",\"c \"\"d\"\"\"\n");
    }
}
