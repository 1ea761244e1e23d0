//! HTML that embeds the run in another page.

use crate::features::export::{EmbedKind, short_link};
use crate::session::Session;
use lightcone_base::json::millis_text;
use lightcone_diagram::write::svg::escape;
use lightcone_scenario::Audience;

const EMBEDDED_PARTS: &str = "diagram,transport";
const HEIGHT_PX: u32 = 480;

/// `base_url` is the page's URL without query and fragment.
pub fn embed_html(s: &Session, base_url: &str, kind: EmbedKind) -> String {
    let link = short_link(s, Audience::Reader).unwrap_or_default();
    let at_ms = millis_text(s.player.playback.now_us());
    let title = escape(&s.title());
    match kind {
        EmbedKind::Iframe => {
            let address = escape(&format!(
                "{base_url}?embed={EMBEDDED_PARTS}&at-ms={at_ms}#{link}"
            ));
            format!(
                "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" \
                 height=\"{HEIGHT_PX}\" loading=\"lazy\" allow=\"clipboard-write\"></iframe>\n"
            )
        }
        EmbedKind::CustomElement => {
            let folder = escape(base_url.rsplit_once('/').map_or("", |(folder, _)| folder));
            let lab = s.lab().spec().id;
            let builtin = s.document.tree().builtin_id;
            let source_attributes =
                match builtin.filter(|id| link == format!("lab={lab}&scenario={id}")) {
                    Some(id) => format!("lab=\"{lab}\" scenario=\"{id}\""),
                    None => format!("href=\"#{}\"", escape(&link)),
                };
            format!(
                "<script src=\"{folder}/lightcone-run.js\"></script>\n<lightcone-run \
                 {source_attributes} at-ms=\"{at_ms}\" panels=\"{EMBEDDED_PARTS}\" \
                 height=\"{HEIGHT_PX}\" title=\"{title}\"></lightcone-run>\n"
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;

    const BASE: &str = "https://example.org/lightcone/";

    #[test]
    fn an_unchanged_scenario_is_embedded_by_name_and_a_changed_one_in_full() {
        let mut s = default_session();
        s.player.playback.pause();
        s.viewer().seek_time(60_000.0);
        let lab = s.lab().spec().id;
        let id = s.document.tree().builtin_id.expect("a built-in scenario");
        let element = embed_html(&s, BASE, EmbedKind::CustomElement);
        assert!(element.starts_with(
            "<script src=\"https://example.org/lightcone/lightcone-run.js\"></script>\n"
        ));
        assert!(
            element.contains(&format!("lab=\"{lab}\" scenario=\"{id}\" at-ms=\"60\"")),
            "{element}"
        );
        let frame = embed_html(&s, BASE, EmbedKind::Iframe);
        assert!(
            frame.contains(&format!("at-ms=60#lab={lab}&amp;scenario={id}\"")),
            "{frame}"
        );
        s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
            .expect("the action is valid");
        assert!(embed_html(&s, BASE, EmbedKind::CustomElement).contains(" href=\"#v=2&amp;lab="));
        assert!(embed_html(&s, BASE, EmbedKind::Iframe).contains("#v=2&amp;lab="));
    }
}
