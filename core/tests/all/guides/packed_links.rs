use lightcone_guides::link_packing::link_with_content;
use lightcone_guides::link_packing::unpack;
use lightcone_guides::submission::AnswerCandidate;

const CONTENT: &str =
    "An answer that is long enough to need several lines, and that hardly compresses: 4711.";

fn unpacked_links(text: &str) -> Vec<Option<String>> {
    let unpacked = |candidate| match candidate {
        AnswerCandidate::Link(packed) => unpack(&packed),
        AnswerCandidate::File(_) => panic!("the text is not a file"),
    };
    AnswerCandidate::find_all(text)
        .into_iter()
        .map(unpacked)
        .collect()
}

#[test]
fn a_link_survives_any_line_break_at_any_place() {
    let link = link_with_content("https://example.edu/", CONTENT).expect("a link");
    for line_break in [
        "\r\n",
        "\n> > ",
        "<br>",
        "<BR />\n",
        "<wbr>",
        "</p>\n<p class=\"x\">",
        "&shy;",
        "&#8203;",
    ] {
        for at in 0..link.len() {
            let text = format!("Hi,\n{}{line_break}{}\nBo", &link[..at], &link[at..]);
            assert_eq!(unpacked_links(&text), [Some(CONTENT.into())], "{text}");
        }
    }
    let (start, end) = link.split_at(60);
    for text in [
        format!("{}=\r\n{end}", start.replace('=', "=3D")),
        format!("<a href=\"{start}\">{start}</a><br>{end}"),
        format!(
            "https://filter/?url={}&data=1",
            link.replace('#', "%23").replace('=', "%3d")
        ),
        format!("{}\nThanks", link.trim_end_matches(".1")),
    ] {
        assert_eq!(unpacked_links(&text), [Some(CONTENT.into())], "{text}");
    }
}

#[test]
fn only_markup_merges_links() {
    let link = link_with_content("https://example.edu/", CONTENT).expect("a link");
    for (pattern, expected) in [
        ("<a href=\"LINK\" title=\"LINK\">LINK</a>", &[true][..]),
        ("<a href=LINK>HALF…</a>", &[true]),
        ("<a href=\"HALF\">HALF</a>", &[false]),
        ("LINK <LINK>", &[true]),
        ("[LINK](LINK)", &[true]),
        ("LINK\nLINK\nHALF\nHALF", &[true, true, false, false]),
        ("<LINK>\n<LINK>", &[true, true]),
        ("<td>LINK</td><td>LINK</td>", &[true, true]),
        (
            "<a href=\"LINK\">mine</a><a href=\"LINK\">mine</a>",
            &[true, true],
        ),
    ] {
        let found = unpacked_links(&pattern.replace("LINK", &link).replace("HALF", &link[..60]));
        assert_eq!(
            found.iter().map(Option::is_some).collect::<Vec<_>>(),
            expected,
            "{pattern}"
        );
    }
}
