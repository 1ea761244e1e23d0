//! Receives dropped files and folders, and pasted text.

use crate::platform;
use lightcone_log_import::MaelstromTest;
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::features::open_files::open_test;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::page::platform::Platform;
use lightcone_model::page::{Message, Page};
use lightcone_split::split_point;
use std::rc::Rc;
use web_sys::{ClipboardEvent, DragEvent, FileSystemEntry};
use yew::prelude::*;

const NO_TEST: &str = "This folder has no Maelstrom test (node-logs or history.edn). To open \
                       other logs, drop their files.";

const UNREADABLE: &str =
    "The browser cannot read this folder. If it is a link, drop the folder that contains it.";

/// Opens what is pasted outside a text field.
pub(crate) fn install_paste_listener(on_message: Callback<Message>) {
    platform::add_window_listener("paste", move |e: ClipboardEvent| {
        if e.default_prevented() || platform::key_target(&e).is_text_input {
            return;
        }
        let text = e
            .clipboard_data()
            .and_then(|data| data.get_data("text/plain").ok())
            .unwrap_or_default();
        on_message.emit(Message::Pasted(text));
    });
}

pub(crate) fn drop_handler(page: &Page) -> Callback<DragEvent> {
    let browser = Rc::clone(&page.platform);
    Callback::from(move |e: DragEvent| {
        e.prevent_default();
        if let Some(entries) = e
            .data_transfer()
            .and_then(|data| platform::dropped_with_folders(&data))
        {
            return open_folders(Rc::clone(&browser), entries);
        }
        let files = e.data_transfer().and_then(|data| data.files());
        let files: Vec<FileId> = files
            .iter()
            .flat_map(|files| (0..files.length()).filter_map(|n| files.get(n)))
            .map(platform::register_file)
            .collect();
        if !files.is_empty() {
            browser.send(Message::Command(Command::OpenFiles(files)));
        }
    })
}

/// Opens the latest test in dropped folders.
fn open_folders(browser: Rc<dyn Platform>, entries: Vec<FileSystemEntry>) {
    wasm_bindgen_futures::spawn_local(async move {
        match find_test(entries).await {
            Ok((test, files)) => open_test(&browser, &test, files),
            Err(text) => browser.send(Message::error(text)),
        }
    });
}

async fn find_test(
    entries: Vec<FileSystemEntry>,
) -> Result<(MaelstromTest, Vec<FileId>), &'static str> {
    let unreadable = |_| UNREADABLE;
    let listed = platform::list_files(entries, MaelstromTest::may_be_in)
        .await
        .map_err(unreadable)?;
    if !platform::load_part(Part::All).await {
        return Err(
            "A part of Lightcone could not be downloaded. Check your connection and drop the \
             folder again.",
        );
    }
    let (paths, entries): (Vec<_>, Vec<_>) = listed.into_iter().unzip();
    let test = latest_test(&paths).ok_or(NO_TEST)?;
    let mut files = Vec::new();
    for n in test.files() {
        files.push(platform::file_of(&entries[n]).await.map_err(unreadable)?);
    }
    Ok((
        test,
        files.into_iter().map(platform::register_file).collect(),
    ))
}

#[split_point("tools")]
fn latest_test(paths: &[String]) -> Option<MaelstromTest> {
    MaelstromTest::find(paths)
}
