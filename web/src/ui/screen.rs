//! The frame of the lab screen: header, title, menus, panes and sections.

mod header;
mod panes;
mod scenario_picker;
mod section;
mod title_bar;
mod view_menu;
mod whole_lines;

pub(crate) use header::{
    Header, HeaderParts, OPEN_GALLERY, OPEN_NEW_RUN_DIALOG, lab_menu, logo, open_file_button,
    page_menu_items,
};
pub(crate) use panes::{PaneFrame, Panes, ToolPane, copy_formats, pane_menu, tool_frame};
pub(crate) use section::{SectionFrame, SectionProps};
pub(crate) use title_bar::{TitleBar, broken_warning, system_button, title_frame};
pub(crate) use view_menu::{fold, layout_items, view_menu_frame, zoom_row};
pub(crate) use whole_lines::{hide_cut_lines, hide_cut_lines_after_scrolling};
