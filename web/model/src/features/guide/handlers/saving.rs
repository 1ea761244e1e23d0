//! Keeps the answers to a guide in the store, and merges those of other tabs.

use crate::features::guide::{GuidePlayer, GuideResults, GuideSource, absolute_path};
use crate::persistence::migrations;
use crate::persistence::work::{Item, Kind, Version, WorkStore, hash};
use lightcone_guides::Guide;
use lightcone_split::split_point;

/// Where the answers to a guide are stored.
pub(super) struct AnswersKey {
    pub id: u64,
    /// The value of `guide=` that opens the guide from any page of this server.
    guide: String,
}

impl AnswersKey {
    /// Courses on one server share their storage, and may use the same relative path. One course
    /// may also reuse a file's name for its next assignment.
    pub(super) fn new(
        source: &GuideSource,
        guide: &Guide,
        text: &str,
        base_url: &str,
    ) -> AnswersKey {
        let GuideSource::File(path) = source else {
            // The answers to a text stay the same, whether or not the address may hold it.
            let id = match source {
                GuideSource::Stored(_) => GuideSource::from_text(text).work_id(),
                _ => source.work_id(),
            };
            return AnswersKey {
                id,
                guide: source.to_string(),
            };
        };
        let path = absolute_path(base_url, path);
        AnswersKey {
            id: hash(&format!("{path}\n{}", guide.id)),
            guide: path,
        }
    }
}

/// The results as this tab last read or wrote them.
pub(super) struct SavedResults {
    key: AnswersKey,
    pub results: GuideResults,
    /// The revisions that they include.
    pub seen: Vec<Version>,
    /// An answer file may be someone else's, so it never mixes with other answers.
    is_answer_file: bool,
}

impl SavedResults {
    /// `chosen` are the answers that the user has opened on the start screen.
    pub(super) fn load(
        work: &WorkStore,
        key: AnswersKey,
        source: &GuideSource,
        guide: &Guide,
        chosen: Option<Item>,
    ) -> SavedResults {
        let mut items = work.revisions(Kind::Answers, key.id);
        items.extend(chosen.filter(|item| item.version.id != key.id));
        if items.is_empty() {
            // Releases stored the answers to a file under its path alone.
            items = work.revisions(Kind::Answers, source.work_id());
            items.retain(|item| has_title_of(item, guide));
        }
        // Answers to another text may hold solutions that this one drops, so they are not replaced.
        let is_included = |item: &&Item| {
            item.version.id == key.id || item.assignment().is_none_or(|text| text == guide.handout)
        };
        let seen = Vec::from_iter(items.iter().filter(is_included).map(|item| item.version));
        if items.is_empty() {
            items.extend(answers_to_earlier_text(work, guide));
        }

        let empty = GuideResults::parse(guide, "");
        let mut results = empty.clone();
        for item in items {
            results.merge(&empty, GuideResults::parse(guide, &item.body()));
        }
        SavedResults {
            key,
            results,
            seen,
            is_answer_file: false,
        }
    }

    /// `changes` are those made since the file was opened.
    pub(super) fn of_answer_file(
        key: AnswersKey,
        results: GuideResults,
        changes: Option<Version>,
    ) -> SavedResults {
        SavedResults {
            key,
            results,
            seen: Vec::from_iter(changes),
            is_answer_file: true,
        }
    }
}

/// Early releases kept a title's quotation marks, and stored none for a lesson.
pub(super) fn has_title_of(answers: &Item, guide: &Guide) -> bool {
    [&guide.title, &guide.id, ""].contains(&answers.title.as_str())
}

/// A corrected assignment continues with the solutions so far.
fn answers_to_earlier_text(work: &WorkStore, guide: &Guide) -> Option<Item> {
    if !guide.is_assignment {
        return None;
    }
    let mut answers = work.items(Some(Kind::Answers)).into_iter();
    answers
        .find(|item| item.alias == hash(&guide.id))
        .or_else(|| migrations::assignment_answers(work, &guide.id))
}

/// Takes up what other tabs have saved, and saves the result if it is new.
#[split_point("teaching")]
pub(super) fn synchronise(work: &WorkStore, player: &mut GuidePlayer, saved: &mut SavedResults) {
    let id = saved.key.id;
    let mut is_changed = player.results != saved.results;
    for item in work.revisions(Kind::Answers, id) {
        if !saved.is_answer_file && !saved.seen.contains(&item.version) {
            let theirs = GuideResults::parse(&player.guide, &item.body());
            player.results.merge(&saved.results, theirs);
            saved.seen.insert(0, item.version);
            is_changed = true;
        }
    }
    if !is_changed {
        return;
    }

    // A lab's card shows the progress in its guide.
    let title = match player.source {
        GuideSource::Builtin(_) => "",
        _ => &player.guide.title,
    };
    let mut item = Item::new(Kind::Answers, title, &player.results.to_text());
    item.guide.clone_from(&saved.key.guide);
    if player.guide.is_assignment && !saved.is_answer_file {
        item.alias = hash(&player.guide.id);
    }
    saved.seen = vec![work.save_as(id, item, &saved.seen)];
    saved.results.clone_from(&player.results);
}
