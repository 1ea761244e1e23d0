//! Starts, pauses and closes load tests.

use crate::controllers::branches;
use crate::load_test::LoadTestCommand;
use crate::page::Page;
use crate::session::Session;
use lightcone_split::split_point;

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: LoadTestCommand) {
    match command {
        // Only a render is needed.
        LoadTestCommand::OpenForm => {}
        LoadTestCommand::Start {
            actions,
            at_full_speed,
        } => {
            let previous_branch = page.store.read().tree().current().id;
            let started = page
                .store
                .change(|s| s.start_load_test(&actions, at_full_speed));
            match started {
                Ok(()) => branches::announce_new_branch(page, previous_branch, None),
                Err(e) => page.notices.error(e.to_string()),
            }
        }
        LoadTestCommand::Stop => page.store.change(Session::pause_load_test),
        LoadTestCommand::Resume => page.store.change(Session::resume_load_test),
        LoadTestCommand::Close => page.store.change(Session::close_load_test),
    }
}
