//! A figure shows the steps that the user has chosen and what they have marked, in their words.

use crate::helpers::assert_contains;
use crate::tab::Tab;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{OmittedTexts, Orientation};
use lightcone_export::ExportFormat;
use lightcone_model::features::export::{
    ExportCommand, ExportOptions, ExportPicture, ExportRange, SentenceFormat, ViewChoice,
    ViewMoment, exportable_views, lay_out_deck, lay_out_picture, lay_out_view,
};
use lightcone_model::page::command::Command;
use lightcone_model::session::{StepEdit, ViewCommand};
use serde_json::json;

/// S2 wins term 1, and after its crash another server wins term 2.
const TWO_ELECTIONS: &str = "lab raft-lock\nset servers=3\ntimeout S2\ncrash S2";

fn scripted(script: &str) -> Tab {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.paste(script);
    tab.go_to_end();
    tab
}

fn picture(tab: &Tab, options: ExportOptions) -> ExportPicture {
    lay_out_picture(&tab.session(), &options, (800.0, 400.0), None)
}

fn texts(scene: &Scene) -> Vec<&str> {
    let shapes = scene.items.iter().map(|item| &item.shape);
    shapes
        .filter_map(|shape| match shape {
            Shape::Text { text, .. } => Some(text.as_str()),
            _ => None,
        })
        .collect()
}

fn words(tab: &Tab, options: ExportOptions) -> String {
    texts(&picture(tab, options).figure.scene).join(" ")
}

fn first_step() -> ExportOptions {
    ExportOptions {
        range: ExportRange::Steps,
        steps: (1, 1),
        ..ExportOptions::figure()
    }
}

fn sentences(tab: &Tab) -> Vec<String> {
    let session = tab.session();
    let steps = session.view.story.steps().iter();
    steps.map(|step| step.event.step.says.clone()).collect()
}

fn select(tab: &mut Tab, names: &[&str]) {
    for (position, name) in names.iter().enumerate() {
        let id = {
            let session = tab.session();
            let mut ids = session.run().trace().ids();
            ids.find(|&id| session.index().drawn_name(id) == Some(name))
        };
        tab.run(Command::View(match position {
            0 => ViewCommand::Select(id),
            _ => ViewCommand::CompareWith(id.unwrap()),
        }));
    }
}

#[test]
fn a_part_has_its_arrows_and_its_own_closing_sentence() {
    let tab = scripted(TWO_ELECTIONS);
    let whole = picture(&tab, ExportOptions::figure()).figure.text;
    assert!(whole.closing[0].contains("leads in term 2"), "{whole:?}");

    let part = picture(&tab, first_step()).figure;
    assert_eq!(part.text.steps, whole.steps[..1]);
    assert_eq!(part.text.closing, ["Three servers. S2 leads in term 1."]);
    assert!(texts(&part.scene).contains(&"RequestVote"));
}

#[test]
fn a_range_ends_with_the_last_step_that_the_run_has() {
    let tab = scripted(TWO_ELECTIONS);
    let rest = ExportOptions {
        steps: (2, u32::MAX),
        ..first_step()
    };
    let numbered = Vec::from_iter((1..).zip(sentences(&tab)));
    assert_eq!(picture(&tab, rest).figure.text.steps, numbered[1..]);
}

#[test]
fn the_choice_of_steps_does_not_reach_the_next_export() {
    let mut tab = scripted(TWO_ELECTIONS);
    let options = ExportOptions {
        format: ExportFormat::Svg,
        ..first_step()
    };
    tab.run(ExportCommand::Save(options).into());
    assert_eq!(tab.take_download().0, "a-crash-page-step-1.svg");
    tab.run(ExportCommand::Open.into());
    let next = tab.page.export.dialog_options.unwrap();
    assert_eq!(next.format, ExportFormat::Svg);
    assert_eq!(next.range, ExportRange::Highlights);
}

#[test]
fn a_figure_has_the_selected_event_or_pair_in_either_direction() {
    for orientation in [Orientation::Right, Orientation::Down] {
        let options = ExportOptions {
            orientation: Some(orientation),
            ..ExportOptions::figure()
        };
        let mut tab = Tab::at_end("vector-clocks", "textbook");
        select(&mut tab, &["c1"]);
        let text = words(&tab, options);
        let concurrent = "Concurrent with c1: a1, a2, a3, b1, b2, b3, b4.";
        assert!(text.contains(concurrent), "{text}");
        assert!(text.contains("Future"), "{text}");
        let unmarked = ExportOptions {
            marks: false,
            ..options
        };
        assert!(!words(&tab, unmarked).contains("Future"));

        select(&mut tab, &["c2", "a1"]);
        assert!(words(&tab, options).contains("a1 happened before c2"));
    }
}

#[test]
fn a_figure_has_the_cut() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.run(Command::ToggleCut);
    let down = ExportOptions {
        orientation: Some(Orientation::Down),
        ..ExportOptions::figure()
    };
    let figure = picture(&tab, down).figure;
    assert!(texts(&figure.scene).contains(&"Cut"));
    assert!(
        figure
            .text
            .closing
            .last()
            .unwrap()
            .contains("The cut is consistent")
    );
}

#[test]
fn every_word_of_a_figure_can_be_replaced_and_comes_back_with_the_link() {
    for orientation in [Orientation::Right, Orientation::Down] {
        let options = ExportOptions {
            orientation: Some(orientation),
            ..ExportOptions::figure()
        };
        let mut tab = scripted(TWO_ELECTIONS);
        let hash = tab.hash();
        let is_english = |text: &str| text.replace("ms", "").contains(char::is_lowercase);
        // A change can make room for a longer wording, which then has to be changed too.
        for _ in 0..60 {
            let phrases = picture(&tab, options).phrases;
            let Some(phrase) = phrases.iter().find(|phrase| is_english(&phrase.shown)) else {
                break;
            };
            let table = tab.session().run().scenario().replacements();
            let table = phrase.reworded(&table, &phrase.shown.to_uppercase());
            tab.run(ExportCommand::SetReplacements(table.unwrap()).into());
        }
        let text = words(&tab, options);
        assert!(!is_english(&text), "{text}");
        assert!(text.contains("LEADER"), "{text}");

        let mut reopened = Tab::open(&tab.share());
        reopened.go_to_end();
        assert_eq!(words(&reopened, options), text);
        assert_eq!(reopened.hash(), hash);
    }
}

#[test]
fn labels_that_read_alike_can_still_be_changed_and_hide_no_other_wording() {
    let labels = "label \"Vote\" \"Stimme\"\nlabel \"RequestVote\" \"Stimme\"\n\
                  label \"Refused\" \"Abgelehnt\"";
    let tab = scripted(&format!("lab raft-lock\nset servers=5\ncrash S5\n{labels}"));
    let phrases = picture(&tab, ExportOptions::figure()).phrases;
    let alike = phrases.iter().filter(|phrase| phrase.shown == "Stimme");
    assert_eq!(
        Vec::from_iter(alike.map(|phrase| phrase.original.as_str())),
        ["RequestVote", "Vote"]
    );
    assert!(phrases.iter().any(|phrase| phrase.shown == "Abgelehnt"));
    assert!(phrases.iter().all(|phrase| phrase.shown != "No"));
}

#[test]
fn sentences_are_left_out_of_the_picture_and_copied_as_text() {
    let mut tab = scripted("lab vector-clocks\nlabel \"sends\" \"<b>_100%\"\nP1 send P2 m");
    let bare = ExportOptions {
        omitted: OmittedTexts {
            legend: true,
            ..OmittedTexts::CAPTION
        },
        ..ExportOptions::figure()
    };
    let text = words(&tab, bare);
    for absent in ["receives", "Seed", "Receive", "arrived"] {
        assert!(!text.contains(absent), "{absent}: {text}");
    }

    for (format, expected) in [
        (
            SentenceFormat::List,
            "<ol><li>Event a1: P1 &lt;b&gt;_100% m",
        ),
        (SentenceFormat::Markdown, "1. Event a1: P1 \\<b\\>\\_100% m"),
        (SentenceFormat::Latex, "\\_100\\% m"),
    ] {
        tab.run(ExportCommand::CopySentences(bare, format).into());
        let copied = tab.clipboard();
        assert!(copied.contains(expected), "{copied}");
    }
}

#[test]
fn a_latex_figure_has_every_page_and_each_sentence_once() {
    let copied = |tab: &mut Tab, options| {
        tab.run(ExportCommand::CopySentences(options, SentenceFormat::Latex).into());
        tab.clipboard()
    };
    let pdf = ExportOptions {
        format: lightcone_export::ExportFormat::Pdf,
        ..ExportOptions::figure()
    };
    for (title, package) in [("Żółć", "[T1]"), ("Đồng hồ", "[T5]"), ("Часы", "[T2A]")]
    {
        let mut tab = scripted(&format!("title {title}\nP1 send P2"));
        let latex = copied(&mut tab, pdf);
        assert!(latex.contains(&format!("\\caption{{{title}.}}")), "{latex}");
        assert!(
            latex.contains(package) && !latex.contains("\\item"),
            "{latex}"
        );
    }

    let mut tab = Tab::at_end("raft-lock", "figure-8");
    let tall = ExportOptions {
        is_half_page: true,
        orientation: Some(lightcone_diagram::Orientation::Down),
        ..pdf
    };
    assert!(copied(&mut tab, tall).contains("[page=2,"));
}

#[test]
fn after_an_edit_new_actions_still_get_steps() {
    for edit in [StepEdit::SetText(0, "Mine.".into()), StepEdit::Delete(0)] {
        let mut tab = scripted("lab raft-lock\nset servers=3\ntimeout S2\nclient_A acquire a");
        tab.run(Command::EditSteps(edit));
        let edited = sentences(&tab);
        assert!(!edited[0].contains("S2's election timer"), "{edited:?}");

        tab.act(&json!({"crash": {"node": "S2"}}));
        tab.go_to_end();
        let continued = sentences(&tab);
        assert_eq!(continued[..edited.len()], edited);
        assert!(
            continued[edited.len()].contains("S2 crashes"),
            "{continued:?}"
        );
    }
}

#[test]
fn the_title_and_sentences_of_a_view_can_be_replaced() {
    let mut tab = scripted(TWO_ELECTIONS);
    let choice = ViewChoice {
        name: exportable_views(&tab.session(), &[]).remove(0),
        moment: ViewMoment::EveryStep,
    };
    let figure =
        |tab: &Tab| lay_out_view(&tab.session(), &ExportOptions::figure(), &choice).unwrap();
    let first_sentence = sentences(&tab).remove(0);
    for part in [
        "at each step",
        "Raft lock manager",
        &first_sentence,
        "A thick outline",
    ] {
        let (_, phrases) = figure(&tab);
        let phrase = phrases
            .iter()
            .find(|phrase| phrase.original.contains(part))
            .expect(part);
        let new = phrase.shown.to_uppercase();
        let table = phrase.reworded(&tab.session().run().scenario().replacements(), &new);
        tab.run(ExportCommand::SetReplacements(table.unwrap()).into());
        assert_contains(&texts(&figure(&tab).0).join(" "), &new);
    }
}

#[test]
fn slides_replace_each_text_once() {
    // They occur in the title, the settings, a sentence, the view's heading and the legend.
    let originals = ["Mine", "Vector", "receives", "Clock table", "Receive"];
    let labels = originals.map(|text| format!("label \"{text}\" \"{text} X\"\n"));
    let tab = scripted(&format!(
        "lab vector-clocks\ntitle Mine\n{}P1 send P3",
        labels.concat()
    ));
    let session = tab.session();
    let slides = lay_out_deck(&session, &exportable_views(&session, &[])[0]).unwrap();
    let text = texts(&slides.last().unwrap().scene).join(" ");
    for original in originals {
        assert_contains(&text, &format!("{original} X"));
    }
    assert!(!text.contains("X X"), "{text}");
}
