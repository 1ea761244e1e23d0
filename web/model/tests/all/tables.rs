//! The tables that assignments ask for, and their copies.

use crate::helpers::{events, pause_at_ms, vector_of, view_table};
use crate::tab::Tab;
use lightcone_export::table::TableFormat;
use lightcone_model::features::inspector::clock_table::clock_table;
use std::collections::BTreeMap;

#[test]
fn the_clock_table_has_each_events_clock_before_and_after() {
    let tab = Tab::at_end("vector-clocks", "intro");
    let table = clock_table(&tab.session());
    let trace = tab.trace();
    assert_eq!(table.rows.len(), events(&tab).len());
    let mut latest = BTreeMap::new();
    for (row, id) in table.rows.iter().zip(events(&tab)) {
        let record = &trace[id as usize];
        let after = vector_of(record);
        let before = latest
            .insert(record["node"].as_str(), after)
            .unwrap_or_default();
        assert_eq!(
            row[2..],
            [before, after].map(|[a, b, c]| format!("({a}, {b}, {c})")),
            "{}",
            row[0]
        );
    }
}

#[test]
fn the_deliveries_are_listed_up_to_the_current_time() {
    let mut tab = Tab::at_end("total-order", "intro");
    pause_at_ms(&mut tab, 50);
    let table = view_table(&tab, "Deliveries");
    let orders: Vec<String> = table.rows.iter().map(|row| row[..2].join(": ")).collect();
    assert_eq!(orders, ["P1: Nothing yet", "P2: A, B", "P3: Nothing yet"]);
    assert_eq!(
        table.conclusion,
        "The orders agree so far. P1 and P3 are behind."
    );
}

#[test]
fn cache_accesses_have_their_states_their_result_and_the_hit_ratio() {
    let mut tab = Tab::at_end("mesi", "intro");
    let table = view_table(&tab, "Accesses");
    assert_eq!(
        table.columns[..6],
        ["Access", "C1", "C2", "C3", "Result", "Bus"]
    );
    assert_eq!(
        table.rows.iter().map(|row| &row[..6]).collect::<Vec<_>>(),
        [
            ["C1 reads x", "E", "I", "I", "Miss", "BusRd"],
            ["C1 writes x", "M", "I", "I", "Hit", "–"],
            ["C2 reads x", "S", "S", "I", "Miss", "BusRd"],
            ["C1 reads x", "S", "S", "I", "Hit", "–"],
            ["C2 writes x", "I", "M", "I", "Hit", "BusUpgr"],
            ["C2 reads x", "I", "M", "I", "Hit", "–"],
            ["C3 writes x", "I", "I", "M", "Miss", "BusRdX"],
            ["C1 reads x", "S", "I", "S", "Miss", "BusRd"],
        ]
    );
    let latex = table.write(TableFormat::Latex);
    assert!(
        latex.contains(r"Hit ratio: 50\% (4 hits in 8 accesses)."),
        "{latex}"
    );
    assert!(
        latex.contains("C1 reads x & E & I & I & Miss & BusRd & memory & 1 & 1 \\\\\n"),
        "{latex}"
    );
    pause_at_ms(&mut tab, 78);
    assert_eq!(
        view_table(&tab, "Accesses").conclusion,
        "Hit ratio: 33% (1 hit in 3 accesses)."
    );
}

#[test]
fn a_table_is_copied_as_text_csv_markdown_and_latex() {
    let text = "\
Process  Order of delivery  Latest
P1       A, B               62 ms
P2       A, B               48 ms
P3       A, B               58 ms

Every process has delivered A, then B.
";
    let csv = r#"Process,Order of delivery,Latest
P1,"A, B",62 ms
P2,"A, B",48 ms
P3,"A, B",58 ms
"#;
    let markdown = "\
| Process | Order of delivery | Latest |
|---|---|---|
| P1 | A, B | 62 ms |
| P2 | A, B | 48 ms |
| P3 | A, B | 58 ms |

Every process has delivered A, then B.
";
    let latex = r"\begin{tabular}{lll}
\hline
Process & Order of delivery & Latest \\
\hline
P1 & A, B & 62 ms \\
P2 & A, B & 48 ms \\
P3 & A, B & 58 ms \\
\hline
\end{tabular}

Every process has delivered A, then B.
";
    let table = view_table(&Tab::at_end("total-order", "intro"), "Deliveries");
    let copies = TableFormat::ALL.map(|(format, name)| (name, table.write(format)));
    let expected = [
        ("Text", text),
        ("CSV", csv),
        ("Markdown", markdown),
        ("LaTeX", latex),
    ];
    assert_eq!(
        copies,
        expected.map(|(name, copy)| (name, copy.to_string()))
    );
}
