//! Holds messages back until the code that handles them has been downloaded.

use super::command::{Command, Effect, SupersededBy};
use super::parts::{self, Part};
use super::{Message, Page};
use crate::features::program::ProgramCommand;
use crate::features::script::ScriptCommand;

const RETRY_BUTTON: (&str, Command) = ("Try again", Command::RetryDownload);

#[derive(Default)]
pub struct Downloads {
    /// Each message with the part that it waits for.
    waiting: Vec<(Part, Message)>,
    /// The messages whose download has failed, until the user tries again.
    failed: Vec<(Part, Message)>,
    /// Whether the code of the rows has been asked for, and whether that has failed.
    rows: Option<RowsDownload>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RowsDownload {
    Started,
    Failed,
}

impl Downloads {
    /// The parts that the user is waiting for.
    pub fn awaited(&self) -> impl Iterator<Item = Part> {
        self.waiting.iter().map(|(part, _)| *part)
    }

    pub(super) fn have_rows_failed(&self) -> bool {
        self.rows == Some(RowsDownload::Failed)
    }

    fn discard_superseded(&mut self, newer: &Message) {
        self.waiting
            .retain(|(_, message)| !is_superseded(message, newer));
        self.failed
            .retain(|(_, message)| !is_superseded(message, newer));
    }
}

impl Page {
    /// Downloads the next thing that is missing, in the background. Call it after the first render.
    pub fn download_remaining_parts(&self) {
        let interpreter = self
            .store
            .read()
            .document
            .program()
            .map(|_| Part::Interpreter);
        match [Part::DETAILS]
            .into_iter()
            .chain(interpreter)
            .chain([Part::All])
            .find(|part| !self.platform.has_part(*part))
        {
            Some(part) => self.download(part),
            None => self.platform.on_downloads_finished(),
        }
    }

    /// Starts to download the code of the rows, unless that has been done.
    pub(super) fn download_rows(&mut self) {
        if self.downloads.rows.is_none() {
            self.downloads.rows = Some(RowsDownload::Started);
            self.download(Part::ROWS);
        }
    }

    fn download(&self, part: Part) {
        self.platform.load_part(
            part,
            self.callback(move |succeeded| Message::Downloaded { part, succeeded }),
        );
    }

    /// Keeps a script that was typed while its compiler is still on its way. Opening the run
    /// compiles it.
    pub(super) fn keep_waiting_script(&self) {
        for (_, message) in self.downloads.waiting.iter().chain(&self.downloads.failed) {
            if let Message::FromControl(Command::Script(ScriptCommand::Edit(text)), _) = message {
                self.store.change(|s| s.set_faulty_script(text.clone()));
            }
        }
    }

    /// Returns the message if it can be handled now.
    pub(super) fn hold_back_until_downloaded(&mut self, message: Message) -> Option<Message> {
        let needed = match &message {
            Message::Command(command) if command.policy().effect != Effect::Views => {
                parts::for_policy(&command.policy(), &self.store.read(), &*self.platform)
            }
            Message::Navigated => parts::for_address(&*self.platform),
            Message::Pasted(_) => vec![Part::All],
            _ => return Some(message),
        };
        self.downloads.discard_superseded(&message);
        let Some(missing) = needed
            .into_iter()
            .find(|part| !self.platform.has_part(*part))
        else {
            return Some(message);
        };
        if matches!(&message, Message::Command(command) if command.policy().part.is_none()) {
            // It must happen at the time that the user has chosen.
            self.store.view(|s| s.player_mut().playback.pause());
        }
        // The run may be replaced during the download.
        let message = match message {
            Message::Command(command) => Message::FromControl(command, self.run_identity()),
            other => other,
        };
        self.downloads.waiting.push((missing, message));
        self.download(missing);
        None
    }

    pub(super) fn on_downloaded(&mut self, part: Part, succeeded: bool) {
        if part == Part::ROWS {
            self.platform.request_frame();
        }
        let was_awaited = self.downloads.awaited().any(|awaited| awaited == part);
        if succeeded {
            let offers_retry = matches!(self.notices.button(), Some((_, Command::RetryDownload)));
            if was_awaited && offers_retry && self.downloads.failed.is_empty() {
                self.notices.dismiss();
            }
            self.release_messages(part);
            if matches!(part, Part::DETAILS | Part::Interpreter | Part::All) {
                self.download_remaining_parts();
                self.follow_other_tabs();
            }

            return;
        }
        if part == Part::ROWS {
            self.downloads.rows = Some(RowsDownload::Failed);
        }
        let waiting = self
            .downloads
            .waiting
            .extract_if(.., |(awaited, _)| *awaited == part);
        self.downloads.failed.extend(waiting);
        let subject = if part == Part::Interpreter {
            "The Python interpreter"
        } else {
            "A part of Lightcone"
        };
        self.notices.error(format!(
            "{subject} could not be downloaded. Check your connection."
        ));
        self.notices.add_button(RETRY_BUTTON);
        self.notices.keep_until_dismissed();
        self.platform.on_downloads_finished();
    }

    /// Handles the messages that have waited for a part.
    fn release_messages(&mut self, part: Part) {
        // They must not supersede what the user has asked for since, which waits for another part.
        let failed = std::mem::take(&mut self.downloads.failed);
        let waiting = &mut self.downloads.waiting;
        let others = Vec::from_iter(waiting.extract_if(.., |(awaited, _)| *awaited != part));
        // One at a time, since each may supersede the next.
        let is_due = |(awaited, _): &(Part, Message)| *awaited == part;
        while let Some(index) = self.downloads.waiting.iter().position(is_due) {
            let (_, message) = self.downloads.waiting.remove(index);
            self.update(message);
        }
        self.downloads.waiting.extend(others);
        self.downloads.failed.splice(..0, failed);
    }

    pub(super) fn retry_download(&mut self) {
        self.notices.dismiss();
        self.downloads.rows = None;
        self.downloads
            .waiting
            .splice(..0, self.downloads.failed.drain(..));
        self.downloads
            .awaited()
            .for_each(|part| self.download(part));
        self.retry_failed_link();
        self.download_remaining_parts();
    }
}

/// Whether a message that waits for a download no longer counts.
fn is_superseded(waiting: &Message, newer: &Message) -> bool {
    match (waiting, newer) {
        (_, Message::Navigated) => true,
        // A timer sends this.
        (_, Message::Command(Command::Program(ProgramCommand::Resume))) => false,
        (Message::FromControl(command, _), _) => match command.policy().superseded_by {
            SupersededBy::Any => true,
            SupersededBy::NewerText => {
                let has_text =
                    |newer: &Command| newer.policy().superseded_by == SupersededBy::NewerText;
                matches!(newer, Message::Command(newer) if has_text(newer))
            }
            SupersededBy::None => false,
        },
        _ => false,
    }
}
