//! The open run, in three parts that keep their state to themselves.
//!
//! - The [`Document`] is what the user makes: the run, its script, branches and undo history.
//! - The [`Player`] moves through it: playback, live runs and the talk.
//! - The [`View`] says how it is drawn: the viewport, the detail, the framing and the selection.
//!
//! A part's own methods read at most the document besides it. A question that needs all three is a
//! method of [`Session`], and so is every edit. A handler that only views gets a [`Viewer`], which
//! cannot change the document. Each of these methods is in the folder of the part that it is about.

mod command;
pub mod descriptions;
mod document;
mod fingerprint;
pub(crate) mod links;
mod lookahead;
mod player;
pub mod requests;
#[cfg(test)]
mod tests;
mod view;
mod viewer;

pub use command::{LiveCommand, PlayerCommand, ViewCommand};
pub use document::branch_tree::saved::SavedSession;
pub(crate) use document::branch_tree::saved::WorkLink;
pub use document::branch_tree::{Branch, BranchId, BranchTree, CompareTarget, NAME_CHARS_MAX};
pub(crate) use document::commands::edit_command;
pub use document::commands::{
    CommandEdit, RunAction, actions_at, actions_of_message, actions_of_step,
};
pub use document::compare_settings;
pub use document::comparison::{Comparison, FirstDifference, unique_records};
pub use document::debugger::{Debugger, ProcessVariables};
pub use document::drawing::{
    DrawCommand, LanePoint, can_draw, first_free_point, lane_point_of, message_text,
    unused_message_text,
};
pub use document::editing::NameTarget;
pub use document::holding::{HeldMessage, held_messages_to, message_route};
pub(crate) use document::planned_actions::action_label;
pub use document::planned_actions::{ActionRow, network_change_name, parse_millis_as_us};
pub use document::step_texts::{StepEdit, lost_texts};
pub(crate) use document::undo::Typing;
pub use document::undo::UndoHistory;
pub use document::visibility::VisibilityEdit;
pub(crate) use document::visibility::edit_visibility;
pub use document::{Document, RecordIdsCacheKey, ScenarioCacheKey};
pub(crate) use fingerprint::fingerprint;
pub use links::ViewSettings;
pub(crate) use lookahead::{completed_run, last_significant_arrival_us, run_at_latest_record};
pub use player::Player;
pub use player::cursor::{RECORDS_MAX, SeekProgress};
pub use player::live::LIVE_RECORDS_MAX;
pub use player::playback::{PACES, Playback};
pub use player::traffic::TrafficHalt;
pub use requests::DrawnArrow;
pub use view::View;
pub(crate) use view::arrangement::Arrangement;
pub use view::cut::CutTool;
pub use view::detail::{DetailSettings, LaneSettings};
pub(crate) use view::question::OpenQuestion;
pub use view::question::QuestionState;
pub use view::rows::RowsRoom;
pub use view::search::SearchState;
pub use view::selection::Selection;
pub use view::story::{StoryState, StoryStep};
pub use view::viewport::Viewport;
pub use viewer::Viewer;

use document::RunKey;
use lightcone_diagram::{self as diagram, DiagramIndex};
use lightcone_engine::Run;
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Scenario};
use lightcone_script::CompiledScript;
use lightcone_trace::frame::Frame;

pub struct Session {
    pub document: Document,
    pub player: Player,
    pub view: View,
}

impl Session {
    /// Opens a scenario at its beginning, playing. A scenario with a script opens at its end
    /// instead, where the next line would go.
    pub fn new(labs: Labs, scenario: Scenario) -> Session {
        Session::from_run(labs, Run::new(scenario))
    }

    /// Like [`Session::new`], without compiling the script a second time.
    pub fn of_script(labs: Labs, script: CompiledScript) -> Session {
        let mut session = Session::new(labs, script.scenario.clone());
        let key = session.run_key();
        session.document.script.set_compiled(key, script);
        session
    }

    /// Opens a scenario that a program defines, which may ask to run until the system has settled.
    /// A saved scenario has a fixed end instead.
    pub fn open_ended(labs: Labs, scenario: Scenario) -> Session {
        let mut run = Run::new(scenario);
        run.extend_until_settled();
        let mut session = Session::from_run(labs, run);
        session.document.set_open_ended();
        session
    }

    fn from_run(labs: Labs, run: Run) -> Session {
        let document = Document::new(labs, run);
        let until_us = document.run().scenario().until_us;
        let mut session = Session {
            player: Player::new(until_us),
            view: View::new(&document),
            document,
        };
        session.viewer().update_framing();
        if session.document.has_script() {
            session.pause_in_new_run(until_us);
        }
        session
    }

    // Nearly every reader needs one of these.

    pub fn labs(&self) -> Labs {
        self.document.labs()
    }

    pub fn lab(&self) -> &'static dyn Lab {
        self.document.lab()
    }

    pub fn run(&self) -> &Run {
        self.document.run()
    }

    pub fn index(&self) -> &DiagramIndex {
        self.document.index()
    }

    pub fn frame(&self) -> &Frame {
        self.document.frame()
    }

    fn run_key(&self) -> RunKey {
        // Leave out the end of a growing run. It moves in every frame, and each new key would
        // compile the script again.
        let until_us = if self.player.is_growing(&self.document) {
            u64::MAX
        } else {
            self.run().scenario().until_us
        };
        (self.document.scenario_cache_key(), until_us)
    }

    pub fn is_holding(&self) -> bool {
        self.run()
            .scenario()
            .setup
            .is_holding_at(self.player.playback.now_us())
    }
}

/// The default scenario. A test checks that it parses.
pub fn default_scenario(labs: Labs) -> Scenario {
    labs.parse(&labs.native[0].spec().scenarios[0].json())
        .expect("the first scenario is fine")
}

#[cfg(test)]
pub(crate) fn default_session() -> Session {
    Session::new(
        lightcone_labs::BUILT_IN,
        default_scenario(lightcone_labs::BUILT_IN),
    )
}

/// The session of a page whose address names no run.
pub(crate) fn landing_session(labs: Labs) -> Session {
    let scenario = default_scenario(labs);
    let at_us = diagram::landing_time_us(&scenario);
    let mut session = Session::new(labs, scenario);
    session.viewer().seek_time(at_us as f64);
    session
}
