//! The messages that an embedded page sends to its parent.

use crate::session::{ScenarioCacheKey, Session};
use lightcone_base::json::{JsonObject, list, millis_text};
use lightcone_trace::RecordId;

/// The last state sent.
#[derive(Debug, Default)]
pub struct ParentNotifier {
    ///  `None` before the first message.
    scenario_key: Option<ScenarioCacheKey>,
    at_us: u64,
    playing: bool,
    /// Records before the cursor.
    position: u32,
    /// Violations up to this record were sent.
    violations_sent_until: u32,
}

impl ParentNotifier {
    /// JSON messages for the changes since the last call: the run, the cursor, the latest event and
    /// new violations.
    pub(crate) fn take_messages(&mut self, s: &Session) -> Vec<String> {
        let mut messages = Vec::new();
        let run = Some(s.document.scenario_cache_key());
        if self.scenario_key != run {
            // An action also changes the scenario.
            let is_new_run = self.scenario_key.map(|key| key.run_generation)
                != run.map(|key| key.run_generation);
            if is_new_run {
                *self = ParentNotifier::default();
                messages.push(ready_message(s));
            }
            self.scenario_key = run;
        }
        let at_us = s.player.playback.now_us();
        let playing = s.player.playback.is_playing();
        let position = s.run().position();
        if (at_us, playing) != (self.at_us, self.playing) || messages.len() == 1 {
            messages.push(time_message(s, at_us));
        }
        if position != self.position
            && let Some(id) = s.frame().event
        {
            messages.push(event_message(s, id));
        }
        let unsent = self.violations_sent_until..position;
        let has_news = s.run().violations().iter().any(|v| unsent.contains(&v.id));
        let violations = if has_news {
            s.run().with_ids().violations()
        } else {
            Vec::new()
        };
        for violation in violations.iter().filter(|v| unsent.contains(&v.id)) {
            let mut o = new_message("violation");
            o.text("rule", violation.rule)
                .text("explain", &violation.explain)
                .int("event", violation.id);
            o.raw(
                "events",
                &list(violation.events.iter().map(ToString::to_string)),
            );
            messages.push(o.end());
        }
        self.at_us = at_us;
        self.playing = playing;
        self.position = position;
        self.violations_sent_until = position;
        messages
    }
}

fn new_message(kind: &str) -> JsonObject {
    let mut o = JsonObject::new();
    o.text("lightcone", kind);
    o
}

fn ready_message(s: &Session) -> String {
    let mut o = new_message("ready");
    o.text("lab", s.lab().spec().id)
        .text("title", s.run().scenario().name())
        .text("version", env!("CARGO_PKG_VERSION"));
    o.end()
}

fn time_message(s: &Session, at_us: u64) -> String {
    let mut o = new_message("time");
    o.raw("at_ms", &millis_text(at_us))
        .raw("end_ms", &millis_text(s.end_us() as u64))
        .bool("playing", s.player.playback.is_playing());
    o.end()
}

fn event_message(s: &Session, id: RecordId) -> String {
    let record = s.run().trace().record(id);
    let mut o = new_message("event");
    o.int("event", id)
        .text("kind", record.kind.name())
        .raw("at_ms", &millis_text(record.at_us));
    if record.node_id().is_none() {
        o.raw("node", "null");
    } else {
        o.text("node", &s.run().names()[usize::from(record.node)]);
    }
    o.text("label", &s.run().label(id));
    o.end()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;
    use lightcone_base::json::JsonValue;
    use lightcone_engine::explore::try_variant;
    use lightcone_labs::BUILT_IN;
    use lightcone_labs::LABS;
    use lightcone_scenario::Scenario;

    /// Parses messages and returns their kinds.
    fn message_kinds(messages: &[String]) -> Vec<String> {
        let kind = |text: &String| {
            let doc = JsonValue::parse(text).expect("messages to the parent are JSON");
            let mut o = doc.object().expect("an object");
            o.need("lightcone")
                .and_then(|kind| kind.string())
                .expect("a kind")
        };
        messages.iter().map(kind).collect()
    }

    #[test]
    fn the_run_is_announced_once_and_then_only_changes_are_sent() {
        let mut s = default_session();
        s.player.playback.pause();
        let mut notifier = ParentNotifier::default();
        assert_eq!(
            message_kinds(&notifier.take_messages(&s))[..2],
            ["ready", "time"]
        );
        assert!(notifier.take_messages(&s).is_empty(), "nothing has changed");
        s.viewer().seek_time(60_000.0);
        assert_eq!(
            message_kinds(&notifier.take_messages(&s)),
            ["time", "event"]
        );
        s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
            .expect("the action is valid");
        assert!(
            !message_kinds(&notifier.take_messages(&s)).contains(&"ready".to_string()),
            "the same run goes on"
        );
    }

    #[test]
    fn a_violation_is_sent_each_time_the_cursor_passes_it() {
        let mut scenario = Scenario::empty(LABS[0]);
        scenario.setup.broken.push(LABS[0].spec().switches[0].name);
        let found = (0..500)
            .filter_map(|number| try_variant(&scenario, number))
            .find(|found| !found.liveness);
        let mut s = Session::new(BUILT_IN, found.expect("a broken lab is caught").scenario);
        s.player.playback.pause();
        let mut notifier = ParentNotifier::default();
        let count = |messages: Vec<String>| {
            message_kinds(&messages)
                .iter()
                .filter(|kind| *kind == "violation")
                .count()
        };
        assert_eq!(count(notifier.take_messages(&s)), 0);
        let end_us = s.end_us();
        s.viewer().seek_time(end_us);
        let first = count(notifier.take_messages(&s));
        assert!(first > 0);
        s.viewer().seek_time(0.0);
        assert_eq!(count(notifier.take_messages(&s)), 0);
        s.viewer().seek_time(end_us);
        assert_eq!(count(notifier.take_messages(&s)), first);
    }
}
