//! A lab's card, completed with what the engine knows about the process.

use super::row;
use super::seating::Seat;
use crate::drawing::join_parts;
use crate::view::ViewSource;
use lightcone_base::format::{capitalised, format_ms};
use lightcone_diagram::Words;
use lightcone_engine::Run;
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle, ROWS_MAX};
use lightcone_trace::frame::{Badge, BadgeStatus, Frame, ProcessFrame, Status, TimerFrame};
use lightcone_trace::hints::Hue;
use lightcone_trace::replicated_log::CompactLog;
use lightcone_trace::{NodeId, RecordKind};

/// The width of a card that is made from a band and fields.
const PLAIN_WIDTH_EM: u8 = 12;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Process {
    pub name: String,
    pub status: Status,
    pub card: Card,
    /// The timer on its dial. The name is the legend's, such as "election timer".
    pub timer: Option<TimerFrame>,
    /// The row and the position of each item that has just changed.
    pub changed_items: Vec<(usize, usize)>,
    pub is_summary_changed: bool,
}

/// The lab's cards, or else each process's band and fields.
pub(super) fn cards_of(source: ViewSource<'_>, frame: &Frame) -> Cards {
    if let Some(cards) = source.run.cards() {
        let count = frame.processes.len();
        assert_eq!(cards.cards.len(), count, "each process has one card");
        return cards;
    }

    let mut cards = Vec::new();
    let mut clients = Vec::new();
    for (node, process) in (0..).zip(&frame.processes) {
        cards.push(plain_card(source, node, process));
        if process.role != frame.processes[0].role {
            clients.push(node);
        }
    }
    let arrangement = if clients.is_empty() {
        Arrangement::Ring
    } else {
        Arrangement::Sides {
            left: clients,
            right: Vec::new(),
        }
    };
    Cards::new(arrangement, cards)
}

fn plain_card(source: ViewSource<'_>, node: NodeId, process: &ProcessFrame) -> Card {
    let mut card = Card::new(PLAIN_WIDTH_EM, ROWS_MAX);
    if let Some(band) = source.index.band_hint(node, source.run.position()) {
        card.state.clone_from(&band.wordings);
        card.hue = band.hue;
    }
    if let Some(first) = process.fields.first() {
        let named = format!("{} {}", first.name, first.value);
        card = card.with_summary(&[&named, &first.value]);
    }
    let next_timer = source.run.running_timers(node).into_iter().min();
    card.timer = next_timer.map(|(_, name)| name);

    if !process.badges.is_empty() {
        let badges = process.badges.iter().map(badge_item);
        card.rows.push(CardRow::list("", badges.len(), badges));
    }
    for field in &process.fields {
        let value = vec![CardItem::text(&field.value)];
        card.rows.push(CardRow::values(&field.name, value));
    }
    card
}

fn badge_item(badge: &Badge) -> CardItem {
    let style = match badge.sign {
        BadgeStatus::Have => ItemStyle::Granted,
        BadgeStatus::Coming | BadgeStatus::Open => ItemStyle::Pending,
        BadgeStatus::Refused => ItemStyle::Refused,
    };
    CardItem::new(&badge.says, style, Hue::Black)
}

impl Process {
    pub(super) fn new(run: &Run, node: usize, frame: &ProcessFrame, mut card: Card) -> Process {
        card.rows.truncate(card.row_count.into());
        let status = if is_about_to_start(run, node) {
            Status::Up
        } else {
            frame.status
        };
        match status {
            Status::Up => {}
            Status::Paused => show_pause(&mut card, frame.waiting),
            Status::Crashed => {
                card = card.with_state(Hue::Red, &["Crashed"]);
                card.connection = None;
            }
        }
        let is_up = status == Status::Up;
        card.is_leader &= is_up;

        let mut timers = frame.timers.iter();
        let timer = timers.find(|timer| is_up && card.timer == Some(&timer.name));
        Process {
            name: run.display_names()[node].clone(),
            status,
            timer: timer.map(|timer| TimerFrame {
                name: format!("{} timer", run.timer_name(&timer.name)),
                ..*timer
            }),
            card,
            changed_items: Vec::new(),
            is_summary_changed: false,
        }
    }

    /// Writes the role where there is no state, or only that of an idle client.
    pub(super) fn show_role(&mut self, node: usize, role: &str, arrangement: &Arrangement) {
        let is_idle = match Seat::of(node, arrangement) {
            Seat::Ring => self.card.state.is_empty(),
            Seat::Left | Seat::Right => self.card.hue == Hue::Grey,
            Seat::Bus => false,
        };
        if is_idle && role != self.name {
            self.card.state = vec![capitalised(role)];
        }
    }

    pub(super) fn reword(&mut self, words: &Words) {
        let mut texts = vec![&mut self.name];
        texts.extend(self.timer.as_mut().map(|timer| &mut timer.name));
        for row in &mut self.card.rows {
            texts.push(&mut row.label);
            let whole_log = row.whole_log.iter_mut().flat_map(CompactLog::entries_mut);
            for item in row.items.iter_mut().chain(whole_log) {
                texts.push(&mut item.text);
                texts.extend(&mut item.short_text);
            }
        }
        words.reword(texts);
        words.reword_wordings(&mut self.card.state);
        words.reword_wordings(&mut self.card.summary);
    }

    /// The whole card in words, however little of it is drawn.
    pub(super) fn describe(&self) -> String {
        let state = self.card.state.first().map_or("", String::as_str);
        let mut parts = vec![join_parts(&[&self.name, state])];
        parts.extend(self.card.rows.iter().map(row::describe));
        if let Some(timer) = &self.timer {
            let due = format_ms(timer.due_us);
            parts.push(format!("{} expires at {due}", timer.name));
        }
        parts.retain(|part| !part.is_empty());
        parts.join("; ")
    }
}

/// The engine counts a process as down until its first record, but it has not crashed.
fn is_about_to_start(run: &Run, node: usize) -> bool {
    let mut records = (run.trace().first()..run.position()).map(|id| run.trace().record(id));
    run.now_us() == 0
        && !records
            .any(|record| record.kind == RecordKind::Boot && usize::from(record.node) == node)
}

/// A paused process still believes that it leads or holds, which is often the lesson.
fn show_pause(card: &mut Card, queued_inputs: u32) {
    let mut wordings = Vec::new();
    if card.hue != Hue::Grey {
        wordings.extend(card.state.iter().map(|state| format!("{state}, paused")));
    }
    if queued_inputs > 0 {
        wordings.push(format!("Paused, {queued_inputs} queued"));
    }
    wordings.push("Paused".into());
    card.state = wordings;
    card.hue = Hue::Amber;
}
