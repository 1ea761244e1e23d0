//! A page in a simulated browser, with the user's ways to act on it and to look at it.

use crate::browser::{Browser, SITE};
use lightcone_diagram::scene::Scene;
use lightcone_labs::program;
use lightcone_labs::program::Interpreter;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::page::{KeyPress, KeyTarget, Message, Page, parts};
use lightcone_model::session::Session;
use serde_json::Value;
use std::cell::Ref;
use std::rc::Rc;

/// The time from an input to the frame that shows it.
const INPUT_FRAME_MS: f64 = 16.0;
/// The time between frames while a test waits. Each frame lays out the diagram, so there should be
/// few.
const WAIT_FRAME_MS: f64 = 250.0;
/// A test that waits for more frames has failed.
const WAIT_FRAMES_MAX: u32 = 5_000;
/// Enough for the page to write its address and to store the run.
const SAVE_DELAY_MS: f64 = 500.0;

pub(crate) struct Tab {
    pub page: Page,
    pub browser: Rc<Browser>,
}

/// Navigation.
impl Tab {
    /// Opens a whole link, or its end from `?` or `#`, in a new desktop browser.
    pub(crate) fn open(link: &str) -> Tab {
        Tab::open_in(Browser::default(), link)
    }

    pub(crate) fn open_in(browser: Browser, link: &str) -> Tab {
        program::install(Interpreter {
            is_available: || true,
            call: lightcone_python::call_natively,
        });
        browser.push_address(link.trim_start_matches(SITE).into());
        Tab::load(Rc::new(browser))
    }

    /// Opens a built-in scenario, paused at its start.
    pub(crate) fn at_start(lab: &str, scenario: &str) -> Tab {
        let mut tab = Tab::open(&format!("#lab={lab}&scenario={scenario}"));
        assert_eq!(tab.notice(), "");
        tab.press("Home");
        tab
    }

    pub(crate) fn at_end(lab: &str, scenario: &str) -> Tab {
        let mut tab = Tab::at_start(lab, scenario);
        tab.go_to_end();
        tab
    }

    /// Opens a scenario's JSON, paused at its start.
    pub(crate) fn with_scenario(scenario: &Value) -> Tab {
        let mut tab = Tab::open("");
        tab.run(Command::OpenText(scenario.to_string()));
        assert_eq!(tab.notice(), "");
        tab.press("Home");
        tab
    }

    fn load(browser: Rc<Browser>) -> Tab {
        browser
            .network
            .downloaded
            .replace(parts::for_startup(&*browser));
        let mut tab = Tab {
            page: browser.network.checked(|| Page::open(browser.clone())),
            browser,
        };
        tab.page.after_render();
        // The page measures itself in its first two frames.
        for _ in 0..2 {
            tab.next_frame(0.0);
        }
        tab
    }

    pub(crate) fn reload(&mut self) {
        self.wait_ms(SAVE_DELAY_MS);
        self.reload_at_once();
    }

    /// Closes the tab before any timer fires, and opens a link in a new one.
    pub(crate) fn close_and_open(&mut self, link: &str) {
        self.page.update(Message::Leaving);
        *self = Tab::open_in(self.browser.new_tab(), link);
    }

    pub(crate) fn reload_at_once(&mut self) {
        self.page.update(Message::Leaving);
        self.browser.unload();
        *self = Tab::load(Rc::clone(&self.browser));
    }

    /// Opens a link in another tab of the same browser.
    pub(crate) fn new_tab(&mut self, link: &str) -> Tab {
        self.wait_ms(SAVE_DELAY_MS);
        Tab::open_in(self.browser.new_tab(), link)
    }

    pub(crate) fn follow_link(&mut self, link: &str) {
        let (_, fragment) = link.split_once('#').expect("the link has a fragment");
        self.browser.navigate_to_fragment(fragment);
        self.next_frame(INPUT_FRAME_MS);
    }

    pub(crate) fn back(&mut self) {
        self.browser.move_in_history(-1);
        self.next_frame(INPUT_FRAME_MS);
    }

    pub(crate) fn forward(&mut self) {
        self.browser.move_in_history(1);
        self.next_frame(INPUT_FRAME_MS);
    }
}

/// Input.
impl Tab {
    pub(crate) fn send(&mut self, message: Message) {
        self.browser.send(message);
        self.next_frame(INPUT_FRAME_MS);
    }

    /// Sends a command, as a control does.
    pub(crate) fn run(&mut self, command: Command) {
        self.send(Message::FromControl(command, self.page.run_identity()));
    }

    /// Performs an action in the form of a scenario's `act`.
    pub(crate) fn act(&mut self, action: &Value) {
        self.run(Command::ActionJson(action.to_string()));
    }

    /// Performs a script's command at the cursor, as a click would.
    pub(crate) fn perform(&mut self, line: &str) {
        let action = self
            .session()
            .document
            .scenario()
            .read_line(line)
            .expect(line);
        self.run(Command::Action(action));
    }

    /// Presses keys such as `End` or `Control+Shift+Z`.
    pub(crate) fn press(&mut self, keys: &str) {
        self.press_in(KeyTarget::default(), keys);
    }

    pub(crate) fn press_in(&mut self, target: KeyTarget, keys: &str) {
        let modifiers = ["Control+", "Shift+", "Alt+"];
        let [control, shift, alt] = modifiers.map(|modifier| keys.contains(modifier));
        let key = modifiers
            .iter()
            .fold(keys.to_string(), |key, modifier| key.replace(modifier, ""));
        self.send(Message::Key(KeyPress {
            key,
            shift,
            control,
            alt,
            is_repeat: false,
            target,
        }));
    }

    pub(crate) fn go_to_end(&mut self) {
        self.press("End");
        self.wait_until(|tab| tab.page.progress().is_none());
    }

    pub(crate) fn open_file(&mut self, name: &str, contents: impl AsRef<[u8]>) {
        let file = self.browser.pick_file(name, contents.as_ref());
        self.run(Command::OpenFiles(vec![file]));
    }

    pub(crate) fn paste(&mut self, text: &str) {
        self.send(Message::Pasted(text.into()));
    }

    #[track_caller]
    pub(crate) fn click_notice_button(&mut self, label: &str) {
        let (shown, command) = self.page.notices.button().expect("the notice has a button");
        assert_eq!(shown, label);
        self.run(command);
    }

    /// Copies the link to the run, and returns it.
    #[track_caller]
    pub(crate) fn share(&mut self) -> String {
        self.run(Command::CopyLink);
        assert!(
            self.notice()
                .starts_with("Copied the link to the clipboard.")
        );
        self.clipboard()
    }
}

/// Time. It passes only in these calls, and by one frame after each input.
impl Tab {
    pub(crate) fn next_frame(&mut self, after_ms: f64) {
        self.deliver_messages();
        self.browser.advance(after_ms);
        self.deliver_messages();
    }

    fn deliver_messages(&mut self) {
        while let Some(message) = self.browser.next_message() {
            if self.browser.network.checked(|| self.page.update(message)) {
                self.page.after_render();
            }
        }
    }

    pub(crate) fn wait_ms(&mut self, ms: f64) {
        let frames = (ms / WAIT_FRAME_MS).ceil();
        for _ in 0..frames as u32 {
            self.next_frame(ms / frames);
        }
    }

    #[track_caller]
    pub(crate) fn wait_until(&mut self, condition: impl Fn(&Tab) -> bool) {
        for _ in 0..WAIT_FRAMES_MAX {
            if condition(self) {
                return;
            }
            self.next_frame(WAIT_FRAME_MS);
        }
        panic!("the condition did not hold within {WAIT_FRAMES_MAX} frames");
    }

    #[track_caller]
    pub(crate) fn wait_until_paused(&mut self) {
        self.wait_until(|tab| !tab.session().player.playback.is_playing());
    }
}

/// Output.
impl Tab {
    pub(crate) fn session(&self) -> Ref<'_, Session> {
        self.page.store.read()
    }

    /// The diagram as it was painted last.
    pub(crate) fn scene(&self) -> Ref<'_, Scene> {
        self.page.canvases.scene.painted.borrow()
    }

    /// Empty if there is none.
    pub(crate) fn notice(&self) -> &str {
        self.page.notices.text().unwrap_or_default()
    }

    pub(crate) fn hash(&self) -> u64 {
        self.session().run().hash()
    }

    /// The records that have been simulated, in the trace format.
    pub(crate) fn trace(&self) -> Vec<Value> {
        let session = self.session();
        let lines = session
            .run()
            .trace()
            .ids()
            .map(|id| session.run().json_line(id));
        lines
            .map(|line| serde_json::from_str(&line).expect("a record is JSON"))
            .collect()
    }

    pub(crate) fn scenario(&self) -> Value {
        serde_json::from_str(&self.session().document.scenario().to_json())
            .expect("a scenario is JSON")
    }

    pub(crate) fn clipboard(&self) -> String {
        self.browser.output.borrow().clipboard.clone()
    }

    /// The name and text of the latest download.
    #[track_caller]
    pub(crate) fn take_download(&self) -> (String, String) {
        self.browser
            .output
            .borrow_mut()
            .downloads
            .pop()
            .expect("a file was downloaded")
    }
}
