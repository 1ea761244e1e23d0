//! Fits a presentation's text into its column. Text that is too long even then is shown page by page.

use crate::platform;
use web_sys::Element;

/// The measures that `present.css` offers, in the order in which they are added.
const MEASURES: [&str; 5] = ["smaller", "smallest", "brief", "wider", "widest"];
/// Percentage of the column by which a page turns. The rest repeats the last lines.
const PAGE_PERCENT: i32 = 80;

/// What the text was last fitted for. Trying the measures is too slow to repeat for every frame.
#[derive(Default, PartialEq)]
pub(super) struct Fit {
    text: Option<String>,
    size: [i32; 3],
}

impl Fit {
    fn of(column: &Element) -> Fit {
        Fit {
            text: column.text_content(),
            size: [column.client_width(), column.client_height(), column.scroll_height()],
        }
    }

    pub(super) fn update(&mut self) {
        let Some(column) = column().filter(|column| Fit::of(column) != *self) else { return };
        for count in 0..=MEASURES.len() {
            platform::set_root("data-fit", &MEASURES[..count].join(" "));
            if column.scroll_height() <= column.client_height() {
                break;
            }
        }
        *self = Fit::of(&column);
    }
}

fn column() -> Option<Element> {
    platform::document().query_selector(".present .guide").ok().flatten()
}

/// Shows the next page of the text. Returns whether there was one.
pub(super) fn turn_page() -> bool {
    column().is_some_and(|column| {
        let before = column.scroll_top();
        column.set_scroll_top(before + column.client_height() * PAGE_PERCENT / 100);
        column.scroll_top() > before + 1
    })
}

pub(super) fn first_page() {
    if let Some(column) = column() {
        column.set_scroll_top(0);
    }
}
