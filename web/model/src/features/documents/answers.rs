//! Keeps the user's answers to an exercise as an item, whose id is the hash of the exercise's link.

use super::handlers::exercise_fragment;
use crate::page::Page;
use crate::persistence::work::{Item, Kind, hash};
use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_split::split_point;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

#[derive(Default, Serialize, Deserialize)]
struct SavedAnswers {
    /// The end of the exercise's link.
    fragment: String,
    answers: Vec<String>,
}

fn read(item: Option<&Item>) -> SavedAnswers {
    let saved = item.and_then(|item| serde_json::from_str(&item.body()).ok());
    saved.unwrap_or_default()
}

fn open_fragment(page: &Page) -> Option<String> {
    exercise_fragment(page, page.documents.exercise_id?)
}

/// Shows the saved answers to the open exercise.
#[split_point("teaching")]
pub(super) fn load(page: &mut Page) {
    let item = open_fragment(page).and_then(|link| page.work.current(Kind::Exercise, hash(&link)));
    // An embedded page saves nothing, and has the answers only in memory.
    if item.is_some() || page.documents.answered != page.documents.exercise_id {
        page.documents.answers = Rc::new(read(item.as_ref()).answers);
    }
    page.documents.answered = page.documents.exercise_id;
}

pub(super) fn save(page: &mut Page, question: usize, text: String) {
    // Another tab may have answered other questions.
    load(page);
    let answers = Rc::make_mut(&mut page.documents.answers);
    answers.resize(answers.len().max(question + 1), String::new());
    answers[question] = text;

    let (Some(exercise), Some(fragment)) = (page.documents.exercise_id, open_fragment(page)) else {
        return;
    };
    let id = hash(&fragment);
    let saved = SavedAnswers {
        fragment,
        answers: page.documents.answers.to_vec(),
    };
    let title = format!(
        "{}, level {}, sheet {}",
        capitalised(&identifier_to_words(exercise.kind.name())),
        u8::from(exercise.level),
        exercise.seed
    );
    let json = serde_json::to_string(&saved).expect("answers are plain data");
    let mut item = Item::new(Kind::Exercise, &title, &json);
    item.lab = page.store.read().lab().spec().title.into();
    let seen = page.work.current(Kind::Exercise, id).map(|old| old.version);
    page.work.save_as(id, item, seen.as_slice());
}

pub(crate) fn open_saved_exercise(page: &Page, item: &Item) {
    page.platform
        .navigate_to_fragment(&read(Some(item)).fragment);
}
