//! HTML that embeds the run in another page.

use super::picture::short_link;
use crate::model::command::export::Line;
use crate::model::session::Session;
use lightcone_core::base::json::millis_text;
use lightcone_core::views::diagram::svg::escape;

const PARTS: &str = "diagram,transport";
const HEIGHT_PX: u32 = 480;

/// `base` is the page's URL without query and fragment.
pub(crate) fn html(s: &Session, base: &str, line: Line) -> String {
    let (link, at_ms, title) = (short_link(s), millis_text(s.view_us() as u64), escape(&s.title()));
    match line {
        Line::Frame => {
            let address = escape(&format!("{base}?embed={PARTS}&at-ms={at_ms}#{link}"));
            format!(
                "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" height=\"{HEIGHT_PX}\" loading=\"lazy\"></iframe>\n"
            )
        }
        Line::Element => {
            let folder = escape(base.rsplit_once('/').map_or("", |(folder, _)| folder));
            let (lab, builtin) = (s.lab().spec().id, s.builtin_id());
            let what = match builtin.filter(|id| link == format!("lab={lab}&scenario={id}")) {
                Some(id) => format!("lab=\"{lab}\" scenario=\"{id}\""),
                None => format!("href=\"#{}\"", escape(&link)),
            };
            format!(
                "<script src=\"{folder}/lightcone-run.js\"></script>\n\
                 <lightcone-run {what} at-ms=\"{at_ms}\" panels=\"{PARTS}\" height=\"{HEIGHT_PX}\" title=\"{title}\"></lightcone-run>\n"
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::session::first_scenario;

    const BASE: &str = "https://example.org/lightcone/";

    #[test]
    fn a_scenario_that_nobody_touched_is_named_and_another_one_is_whole_in_its_line() {
        let mut s = Session::new(first_scenario());
        s.pause();
        s.seek_time(60_000.0);
        let (lab, id) = (s.lab().spec().id, s.builtin_id().expect("a built-in scenario"));
        let element = html(&s, BASE, Line::Element);
        assert!(element.starts_with("<script src=\"https://example.org/lightcone/lightcone-run.js\"></script>\n"));
        assert!(element.contains(&format!("lab=\"{lab}\" scenario=\"{id}\" at-ms=\"60\"")), "{element}");
        let frame = html(&s, BASE, Line::Frame);
        assert!(frame.contains(&format!("at-ms=60#lab={lab}&amp;scenario={id}\"")), "{frame}");
        s.act_json(r#"{"crash":{"node":"P2"}}"#).expect("an act");
        assert!(html(&s, BASE, Line::Element).contains(" href=\"#v=2&amp;lab="));
        assert!(html(&s, BASE, Line::Frame).contains("#v=2&amp;lab="));
    }
}
