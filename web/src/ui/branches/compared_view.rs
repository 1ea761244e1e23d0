//! One of the lab's views in both runs, with the cells that differ marked.

use crate::ui::controls::{TableArea, matrix_head};
use lightcone_figures::ViewId;
use lightcone_model::Model;
use lightcone_model::features::branches::compare_tables::TableComparison;
use yew::prelude::*;

/// Tables with at most this many rows fit above each other, where each has the whole width.
const STACKED_ROWS_MAX: usize = 2;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub view: ViewId,
}

#[component]
pub(crate) fn ComparedView(props: &Props) -> Html {
    let s = props.model.get();
    let (Some(compare), Some(names)) = (s.document.comparison(), s.document.compared_names())
    else {
        return html! {};
    };
    let tables = TableComparison::new(&props.view, [s.document.panels(), &compare.run.views()]);
    html! {
        <div
            class={classes!(
                "compared",
                (tables.rows.len() <= STACKED_ROWS_MAX).then_some("stacked")
            )}
        >
            for (side, name) in names.iter().enumerate() {
                <div>
                    // A caption would scroll away with the first rows.
                    <b aria-hidden="true">{ name }</b>
                    <TableArea
                        class="scroll"
                        label={format!("{}, {name}", props.view.title())}
                        current={tables.current_rows[side]}
                    >
                        <table class="plain-table dense tight matrix">
                            <caption class="sr">{ name }</caption>
                            { matrix_head(&tables.columns) }
                            <tbody>
                                for (row, (head, _)) in tables.rows.iter().enumerate() {
                                    <tr
                                        class={(tables.current_rows[side] == Some(row))
                                            .then_some("current")}
                                    >
                                        <th scope="row">{ head }</th>
                                        { for (0..tables.columns.len())
                                            .map(|column| render_cell(&tables, side, row, column)) }
                                    </tr>
                                }
                            </tbody>
                        </table>
                    </TableArea>
                </div>
            }
        </div>
    }
}

/// A cell of the table on one `side` of the comparison, marked if the other side differs.
fn render_cell(tables: &TableComparison, side: usize, row: usize, column: usize) -> Html {
    let text = tables.cell_texts(row, column)[side];
    let Some(details) = tables.differing_details(row, column) else {
        return html! {
            <td>{ text }</td>
        };
    };
    let title = (!details[side].is_empty()).then(|| details[side].to_string());
    html! {
        <td>
            <mark {title}>{ if text.is_empty() { "–" } else { text } }</mark>
        </td>
    }
}
