//! Released names that nothing calls. The site shows `docs/logs.md` as part of the manual.

use pulldown_cmark::{Options, Parser, html};

/// The file in the site's `guides` folder that redirects to the manual.
pub const FILE_NAME: &str = "logs.html";

/// Reads the Markdown source.
pub fn read_source() -> Result<String, String> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/logs.md");
    std::fs::read_to_string(path).map_err(|e| format!("docs/logs.md: {e}"))
}

/// Renders it as unstyled HTML.
pub fn build_page() -> Result<String, String> {
    let mut page = String::from("<!DOCTYPE html>\n<meta charset=\"utf-8\">\n<title>Logs</title>\n");
    html::push_html(
        &mut page,
        Parser::new_ext(&read_source()?, Options::ENABLE_TABLES),
    );
    Ok(page)
}
