//! The start screen's list of runs.

use crate::tab::Tab;
use lightcone_core::base::random::Rng;
use lightcone_model::page::{RecentRun, recent_runs};
use lightcone_model::share_link::WRITTEN_CHARS_MAX;
use serde_json::json;

fn listed(tab: &mut Tab) -> Vec<RecentRun> {
    recent_runs(&*tab.new_tab("").browser)
}

fn crash(tab: &mut Tab, node: &str) {
    tab.act(&json!({"crash": {"node": node}}));
    tab.go_to_end();
}

#[test]
fn a_changed_run_has_one_entry_with_all_its_branches() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    assert_eq!(listed(&mut tab), []);
    tab.press("Home");
    crash(&mut tab, "P1");
    tab.reload();
    crash(&mut tab, "P2");
    tab.paste("title Other\nP1 local");
    assert!(tab.notice().contains("Recent runs"));
    let fragment = listed(&mut tab).remove(1).fragment;
    let mut later = tab.new_tab(&format!("#{fragment}"));
    assert_eq!(later.session().tree().branches().len(), 2);
    crash(&mut later, "P3");
    let runs = listed(&mut later);
    assert_eq!((runs.len(), runs[1].title.as_str()), (2, "Other"));
}

#[test]
fn the_newest_eight_are_kept_also_after_undo() {
    let mut tab = Tab::open("");
    (0..10).for_each(|n| tab.paste(&format!("title {n}\nP1 local")));
    tab.click_notice_button("Undo");
    assert_eq!(
        listed(&mut tab)
            .into_iter()
            .map(|run| run.title)
            .collect::<String>(),
        "89765432"
    );
}

#[test]
fn runs_that_are_too_long_for_links_stay_apart() {
    let mut rng = Rng::new(1);
    let noise: String = (0..WRITTEN_CHARS_MAX)
        .map(|_| char::from(rng.range(35, 126) as u8))
        .collect();
    let mut tab = Tab::open("");
    for title in ["First", "Second"] {
        tab.paste(&format!("title {title}\nP1 local\n# {noise}"));
    }
    let fragment = listed(&mut tab).remove(1).fragment;
    assert!(fragment.starts_with("s=stored"));
    assert_eq!(
        tab.new_tab(&format!("#{fragment}")).scenario()["title"],
        "First"
    );
}

#[test]
fn embeds_guides_and_gallery_programs_are_not_listed() {
    for link in [
        "?embed#script=P1%20local",
        "#guide=vector-clocks.3",
        "#lab=program/paxos",
    ] {
        let mut tab = Tab::open(link);
        tab.go_to_end();
        assert_eq!(listed(&mut tab).len(), 0, "{link}");
    }
}
