//! A report of the user's paragraphs and figures.

use crate::helpers::{assert_contains, choose_scenario, saved};
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::write::svg;
use lightcone_exercises::report::Appendix;
use lightcone_export::ExportFormat;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::documents::report::{BlockId, ReportEdit, ReportEditor};
use lightcone_model::features::export::{
    Destination, ExportCommand, ExportOptions, QuickExport, ViewChoice, ViewMoment,
    exportable_views,
};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::persistence::work::{Item, Kind};
use serde_json::{Value, json};
use std::cell::RefMut;

const TEA: &str = "title Tea\nP1 send P2 tea";
const LONG_RAFT: &str = "lab raft-lock\nset servers=5\nseed 5\nclient_A acquire a\nclient_B acquire b\n\
                         crash leader\nclient_A release a\nclient_C acquire a";

pub(crate) fn editor(tab: &Tab) -> RefMut<'_, ReportEditor> {
    assert!(tab.page.documents.report_open);
    tab.page.documents.report.as_ref().unwrap().borrow_mut()
}

/// The paragraphs and the captions.
pub(crate) fn texts(tab: &Tab) -> Vec<String> {
    let editor = editor(tab);
    editor
        .draft
        .blocks
        .iter()
        .map(|block| editor.text_of(block))
        .collect()
}

pub(crate) fn latest(tab: &Tab) -> BlockId {
    editor(tab).latest.unwrap()
}

fn write(tab: &Tab, text: &str) -> BlockId {
    let id = latest(tab);
    editor(tab).apply(ReportEdit::Text(id, text.into()));
    id
}

fn add_run(tab: &mut Tab, caption: &str) -> BlockId {
    tab.run(Command::AddRunToReport);
    write(tab, caption)
}

fn add_diagram(tab: &mut Tab) -> BlockId {
    tab.run(ExportCommand::AddToReport(ExportOptions::figure()).into());
    latest(tab)
}

fn add_view(tab: &mut Tab, title: &str, moment: ViewMoment, options: ExportOptions) {
    let mut views = exportable_views(&tab.session(), &[]).into_iter();
    let name = views.find(|view| view.title == title).unwrap();
    tab.run(ExportCommand::View(options, ViewChoice { name, moment }, Destination::Report).into());
}

fn add_paragraph(tab: &Tab, before: Option<BlockId>, text: &str) -> BlockId {
    editor(tab).apply(ReportEdit::AddParagraph(before));
    write(tab, text)
}

fn with_script(script: &str) -> Tab {
    let mut tab = Tab::open("");
    tab.paste(script);
    tab.go_to_end();
    tab
}

fn reopen(tab: &mut Tab) {
    tab.run(Command::Report { open: false });
    tab.run(Command::Report { open: true });
}

fn retype(tab: &mut Tab, script: &str) {
    tab.run(Command::Report { open: false });
    tab.run(ScriptCommand::Edit(script.into()).into());
    tab.wait_ms(2_000.0);
}

fn scenes(tab: &Tab) -> Vec<Scene> {
    let pages = editor(tab).document().unwrap().pages();
    pages.into_iter().map(|page| page.scene).collect()
}

pub(crate) fn pages(tab: &Tab) -> Vec<String> {
    let write = |scene: &Scene| svg::write_plain(scene, Theme::Light, "");
    scenes(tab).iter().map(write).collect()
}

/// Each text of a page with its baseline and its size in points.
fn lines(page: &Scene) -> Vec<(&str, f32, f32)> {
    let lines = page.items.iter().filter_map(|item| match &item.shape {
        Shape::Text { text, at, size, .. } => Some((text.as_str(), at.1, size * 0.75)),
        _ => None,
    });
    lines.collect()
}

fn assert_printable(tab: &Tab, name: &str) {
    let pages = scenes(tab);
    for (number, page) in (1..).zip(&pages) {
        assert!(
            (page.height - 1_122.5).abs() < 0.1,
            "{name}: page {number} is not A4"
        );
        let mut body = lines(page);
        for (text, _, points) in &body {
            assert!(*points >= 7.0, "{name}: “{text}” has {points} pt");
        }
        body.retain(|(_, y, _)| *y < page.height - 40.0);
        let end = body.iter().map(|(_, y, _)| *y).fold(0.0, f32::max);
        assert!(
            pages.len() == 1 || end > 0.22 * page.height,
            "{name}: page {number} ends at {end}"
        );
    }
}

#[test]
fn the_menu_opens_the_report_and_adds_nothing() {
    let mut tab = with_script(TEA);
    tab.run(Command::Report { open: true });
    assert_eq!(texts(&tab), [""; 0]);
    assert_eq!(saved(&tab.browser, Kind::Report), []);
    add_paragraph(&tab, None, "Only words.");
    let mut other = tab.new_tab("#lab=mesi");
    other.run(Command::Report { open: true });
    assert_eq!(texts(&other), ["Only words."]);
}

#[test]
fn a_figure_has_one_caption_and_no_title() {
    let mut tab = with_script(TEA);
    add_diagram(&mut tab);
    editor(&tab).apply(ReportEdit::Title("Homework".into()));
    assert_eq!(texts(&tab), ["Tea. Vector clocks. Seed 1."]);
    write(&tab, "A *cup*");
    let page = pages(&tab).concat();
    assert_contains(&page, ">Figure 1.</text>");
    assert_contains(&page, ">A *cup*</text>");
    assert!(!page.contains("Tea") && !page.contains("Seed"));
}

#[test]
fn a_number_in_a_paragraph_follows_its_figure() {
    let mut tab = with_script(TEA);
    let first = add_diagram(&mut tab);
    // The second figure does not exist yet.
    let text =
        "Figure 2 and fig. 1; Figures 1 and 2, but not Figure 2 of the Raft paper or Figure 1.2.";
    add_paragraph(&tab, Some(first), text);
    let second = add_run(&mut tab, "Unlike Figure 1");
    assert_eq!(texts(&tab)[0], text);

    editor(&tab).apply(ReportEdit::MoveUp(second));
    let swapped =
        "Figure 1 and fig. 2; Figures 2 and 1, but not Figure 2 of the Raft paper or Figure 1.2.";
    assert_eq!(texts(&tab)[..2], [swapped, "Unlike Figure 2"]);
    assert_contains(&pages(&tab)[0], swapped);

    editor(&tab).apply(ReportEdit::Remove(second));
    assert!(texts(&tab)[0].starts_with("Figure ? and fig. 1; Figures 1 and ?,"));
    let paragraph = editor(&tab).draft.blocks[0].id;
    let longer = format!("See {}", texts(&tab)[0]);
    editor(&tab).apply(ReportEdit::Text(paragraph, longer));
    editor(&tab).apply(ReportEdit::UndoRemove);
    assert_eq!(texts(&tab)[0], format!("See {swapped}"));
}

#[test]
fn only_the_appendix_has_scripts_and_links() {
    let mut tab = with_script(TEA);
    add_diagram(&mut tab);
    add_view(
        &mut tab,
        "Clock table",
        ViewMoment::Now,
        ExportOptions::figure(),
    );
    for (appendix, expected) in [
        (Appendix::None, [0, 0, 0]),
        (Appendix::Scripts, [1, 1, 0]),
        (Appendix::ScriptsAndLinks, [1, 1, 1]),
    ] {
        editor(&tab).apply(ReportEdit::Appendix(appendix));
        let text = pages(&tab).concat();
        let parts = [
            "Figures 1 and 2",
            ">P1 send P2 tea<",
            "Open it in Lightcone",
        ];
        assert_eq!(parts.map(|part| text.matches(part).count()), expected);
    }
}

#[test]
fn a_figure_whose_run_has_changed_is_updated_on_request() {
    let mut tab = with_script(TEA);
    let diagram = add_diagram(&mut tab);
    write(&tab, "Mine");
    add_view(
        &mut tab,
        "Clock table",
        ViewMoment::Now,
        ExportOptions::figure(),
    );
    let table = latest(&tab);
    tab.reload();
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [0; 0]);

    retype(&mut tab, "title Milk\nP1 send P2 milk");
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [diagram, table]);
    assert!(!pages(&tab).concat().contains("milk"));
    tab.run(Command::UpdateFigure(diagram));
    assert_eq!(editor(&tab).outdated, [table]);
    assert_contains(&pages(&tab).concat(), ">milk<");

    // The run need not be open.
    choose_scenario(&mut tab, "mesi", "intro");
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [table]);
    tab.run(Command::UpdateFigure(table));
    assert!(!pages(&tab).concat().contains("tea"));
    assert_eq!(texts(&tab), ["Mine", "Milk – Clock table. Vector clocks."]);
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [0; 0]);
}

#[test]
fn an_edited_example_offers_an_update_and_another_run_or_branch_does_not() {
    let mut tab = Tab::at_end("raft-lock", "intro-election");
    let figure = add_diagram(&mut tab);
    tab.run(Command::Report { open: false });
    tab.act(&json!({ "crash": { "node": "S2" } }));
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [figure]);
    tab.run(Command::UpdateFigure(figure));
    assert_contains(&pages(&tab).concat(), "Crashed");

    tab.run(Command::Report { open: false });
    tab.run(BranchCommand::ForkAtCursor.into());
    tab.act(&json!({ "crash": { "node": "S3" } }));
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [0; 0]);
    tab.follow_link("#lab=raft-lock&scenario=intro-crash");
    reopen(&mut tab);
    assert_eq!(editor(&tab).outdated, [0; 0]);
}

#[test]
fn a_tall_view_breaks_across_pages_between_its_steps() {
    let mut tab = with_script(LONG_RAFT);
    add_view(
        &mut tab,
        "Logs",
        ViewMoment::EveryStep,
        ExportOptions::figure(),
    );
    editor(&tab).apply(ReportEdit::Appendix(Appendix::ScriptsAndLinks));
    assert_printable(&tab, "logs");
    let pages = scenes(&tab);
    assert!(pages.len() >= 3);
    for page in &pages {
        // No picture of the five logs is cut.
        let count = |name: &str| {
            lines(page)
                .iter()
                .filter(|(text, ..)| *text == name)
                .count()
        };
        assert!(count("S1") > 0 && count("S1") == count("S5"));
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_view_in_every_size_is_printable() {
    for lab in LABS.iter().map(|lab| lab.spec()) {
        let mut tab = Tab::at_end(lab.id, lab.introduction().unwrap().id);
        let views = exportable_views(&tab.session(), &[]);
        let sizes = [None, Some(FigurePreset::Column), Some(FigurePreset::Slide)];
        let moments = [ViewMoment::End, ViewMoment::End, ViewMoment::EveryStep];
        for (size, moment) in sizes.into_iter().zip(moments) {
            let options = ExportOptions {
                size,
                ..ExportOptions::figure()
            };
            tab.run(ExportCommand::AddToReport(options).into());
            assert_printable(&tab, &format!("{} {size:?}", lab.id));
            for view in &views {
                add_view(&mut tab, &view.title, moment, options);
                assert_printable(&tab, &format!("{} {} {size:?}", lab.id, view.title));
            }
            editor(&tab).apply(ReportEdit::StartNew);
        }
    }
}

#[test]
fn a_saved_file_is_named_after_its_run() {
    let mut tab = with_script("title Zoë's tea: round 2\nP1 send P2 tea");
    tab.run(Command::QuickExport(QuickExport::Scenario));
    assert_eq!(tab.take_download().0, "zoës-tea-round-2.lightcone.json");
    let options = ExportOptions {
        format: ExportFormat::Svg,
        ..ExportOptions::figure()
    };
    tab.run(ExportCommand::Save(options).into());
    assert_eq!(tab.take_download().0, "zoës-tea-round-2-page.svg");
}

#[test]
fn the_runs_of_all_labs_look_the_same_in_another_tab() {
    let mut tab = Tab::open("");
    let ids = Vec::from_iter(LABS.iter().map(|lab| lab.spec().id));
    for id in &ids {
        tab.follow_link(&format!("#lab={id}&l=lamport"));
        add_run(&mut tab, id);
    }
    let mut other = tab.new_tab(&format!("#lab={}&l=lamport", ids[0]));
    other.run(Command::AddRunToReport);
    assert_eq!(texts(&other), ids);
    assert_eq!(pages(&other), pages(&tab));
}

#[test]
fn a_program_from_another_tab_is_kept_and_waits_for_the_interpreter() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Clocks");
    add_run(&mut tab.new_tab("#lab=program/first"), "Program");
    write(&tab, "T");
    assert_eq!(texts(&tab), ["T", "Program"]);
    tab.run(Command::Report { open: false });
    tab.browser.network.is_slow.set(true);
    tab.run(Command::Report { open: true });
    assert!(tab.page.downloads.awaited().eq([Part::Interpreter]));
    assert!(!tab.page.documents.report_open);
    tab.browser.network.finish_downloads(true);
    tab.next_frame(0.0);
    assert_contains(&pages(&tab).concat(), ">Program<");
}

#[test]
fn full_storage_is_reported_and_loses_no_figure() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Stored");
    assert_eq!(editor(&tab).warning, None);
    tab.browser.device.borrow_mut().storage_bytes_max = 0;
    for lab in ["raft-lock", "mesi"] {
        tab.follow_link(&format!("#lab={lab}"));
        add_run(&mut tab, lab);
        assert_contains(editor(&tab).warning.as_ref().unwrap(), "storage is full");
    }
    assert_eq!(texts(&tab), ["Stored", "raft-lock", "mesi"]);
}

#[test]
fn two_texts_for_one_caption_both_stay() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Clock");
    add_run(&mut tab.new_tab("#lab=vector-clocks"), "Time");
    write(&tab, "Clocks");
    assert_contains(editor(&tab).warning.as_ref().unwrap(), "Earlier versions");
    tab.close_and_open("");
    let mut found = Vec::new();
    let [report] = &saved(&tab.browser, Kind::Report)[..] else {
        panic!("a report has one card");
    };
    let earlier = tab.page.earlier_versions[0].clone();
    for command in [
        WorkCommand::Open(report.version),
        WorkCommand::OpenEarlier(earlier),
    ] {
        tab.run(command.into());
        found.extend(texts(&tab));
    }
    assert_eq!(found, ["Clocks", "Time"]);
}

#[test]
fn a_released_section_keeps_its_system_and_its_literal_text() {
    let mut tab =
        with_script("lab vector-clocks\nlabel \"The system\" \"Sistem\"\nP1 send P2\ncrash P2");
    tab.run(Command::AddRunToReport);
    let stored: Value = serde_json::from_str(&saved(&tab.browser, Kind::Report)[0].body()).unwrap();

    let choices = [
        ("Start", "Sistem at the start"),
        ("End", "Sistem at the end"),
    ];
    let [start, end] = choices.map(|(moment, caption)| {
        let section = json!({
            "input": { "title": "", "name": "", "caption": "1. *a*\n# b", "questions": [] },
            "visible_only": false,
            "system": moment,
            "content": stored["blocks"][0]["figure"]["content"],
            "link_fragment": "lab=vector-clocks",
        });
        let body = json!({ "title": "Lab", "name": "", "sections": [section] }).to_string();
        let version = tab
            .page
            .work
            .save(Item::document(Kind::Report, &body), None);
        let mut other = tab.new_tab("");
        other.run(WorkCommand::Open(version).into());
        let text = pages(&other).concat();
        for part in [">1. *a*<", "># b<", "Figures 1 and 2", "#lab=vector-clocks"] {
            assert_contains(&text, part);
        }
        text.split_once(caption).expect(caption).0.to_string()
    });
    assert_ne!(start, end);
}
