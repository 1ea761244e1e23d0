//! Adds the words of a picture to its chart, and writes them once they have their places.

use super::board::Place;
use super::chart::{Anchor, Chart, Form, Label, Need, Stretch, Subject};
use crate::layout::painter::{ArrowEnd, ArrowLine, Font, Painter, is_unbreakable};
use crate::scene::LabelHitbox;
use crate::scene::geometry::Orientation;
use crate::scene::theme::ColourRole;
use lightcone_base::sort::sort_by_key;
use lightcone_trace::hints::{Hue, Stroke};
use std::collections::BTreeSet;

/// The distance between two lines of a label.
const LINE_PX: f32 = 12.5;
/// From the middle of a line of text to its baseline, as a share of the font's size.
const BASELINE: f32 = 0.3;
/// The dots of the line from a label to its owner.
const LEADER_DASH: (f32, f32) = (1.5, 1.5);
/// A narrower text is never split into two lines.
const SPLIT_WIDTH_MIN: f32 = 52.0;
/// The price of a second line, with time to the right and downwards.
const SECOND_LINE: [f32; 2] = [60.0, 6.0];
/// The prices of leaving out a label that the picture has already: that of a faint or a lost arrow, and the
/// word of a state that its lane has had.
const REPEATED_FAINT: f32 = 30.0;
const REPEATED_STATE: f32 = 70.0;
/// The same if only another lane has had it. That is still better than a word under an arrow.
const STATE_OF_OTHER_LANE: f32 = 900.0;
/// How many of the latest groups an arrow may join.
const RECENT_GROUPS_MAX: usize = 12;

/// The word of a band.
pub(crate) struct StateWord<'a> {
    /// The band's position in the layout's list.
    pub(crate) band: usize,
    pub(crate) text: &'a str,
    pub(crate) is_idle: bool,
    pub(crate) font: Font,
    pub(crate) stretch: Stretch,
}

pub(crate) fn state_font(hue: Hue) -> Font {
    match hue {
        Hue::Grey => Font::MUTED,
        hue => Font::SMALL.bold().in_hue(hue),
    }
}

impl Chart {
    /// A text on one line and, if it is long, on two.
    pub(crate) fn forms_of(&self, text: &str, font: Font) -> Vec<Form> {
        let form = |price: f32, lines: Vec<String>| {
            let width = lines
                .iter()
                .map(|line| font.width(line))
                .fold(0.0, f32::max);
            Form {
                price,
                size: (width, font.size + LINE_PX * (lines.len() - 1) as f32),
                lines,
                pivot: 0.0,
            }
        };
        let text = text.replace(char::is_control, " ");
        let split = halves(&text).filter(|_| font.width(&text) > SPLIT_WIDTH_MIN);
        let second_line = SECOND_LINE[usize::from(self.orientation == Orientation::Down)];
        let mut forms = vec![form(0.0, vec![text])];
        forms.extend(split.map(|halves| form(second_line, halves)));
        forms
    }

    pub(crate) fn add_note(
        &mut self,
        anchor: Anchor,
        need: Need,
        text: &str,
        font: Font,
    ) -> &mut Label {
        let label = self.add_label(Label {
            subject: Subject::Note,
            anchor,
            need,
            font: font.with_halo(),
            forms: self.forms_of(text, font),
        });
        &mut self.labels[label]
    }

    /// Adds the words of bands. The picture needs each once, and those in which the run ends. A lane repeats
    /// the others where it has room. `shape` may change the forms of a word.
    pub(crate) fn add_states<'a>(
        &mut self,
        words: impl Iterator<Item = StateWord<'a>>,
        shape: impl Fn(&mut Vec<Form>),
    ) {
        let mut seen = BTreeSet::new();
        let mut seen_anywhere = BTreeSet::new();
        for word in words.filter(|word| !word.text.is_empty()) {
            // A letter is short enough to be repeated.
            let is_letter = word.text.chars().count() == 1;
            // The first states are named side by side.
            let is_first = word.stretch.span[0].is_none();
            let is_new = seen_anywhere.insert(word.text) && !self.earlier_words.contains(word.text);
            let is_new_on_lane = seen.insert((word.stretch.y.to_bits(), word.text));
            let need = match word.is_idle {
                _ if is_new || is_letter => Need::Needed,
                true if is_first => Need::Optional(REPEATED_FAINT),
                true => Need::Spare,
                false if word.stretch.span[1].is_none() && !is_first => Need::Needed,
                false if is_new_on_lane || self.orientation == Orientation::Down => {
                    Need::Optional(STATE_OF_OTHER_LANE)
                }
                false => Need::Optional(REPEATED_STATE),
            };
            let mut forms = self.forms_of(word.text, word.font);
            shape(&mut forms);
            self.add_label(Label {
                subject: Subject::State(word.band),
                anchor: Anchor::Band(word.stretch),
                need,
                font: word.font,
                forms,
            });
        }
    }

    /// Adds the labels of the chart's first arrows, which are `lines`. A multicast has one, and so have
    /// equal replies.
    pub(crate) fn add_messages(&mut self, lines: &[&ArrowLine], size: f32) {
        let mut seen = BTreeSet::new();
        for mut group in self.groups_of(lines) {
            // A label on a lost or a faint copy would leave the one that matters unexplained.
            let is_minor =
                |line: &ArrowLine| (line.end == ArrowEnd::Lost, line.stroke == Stroke::Faint);
            sort_by_key(&mut group, |&arrow| is_minor(lines[arrow]));
            let first = lines[group[0]];
            let is_strong = group
                .iter()
                .any(|&arrow| lines[arrow].stroke != Stroke::Faint);
            let ink = match first.ink {
                ink if ink == ColourRole::ink(Hue::Grey) => ColourRole::Muted,
                ink => ink,
            };
            let font = match is_strong {
                true => Font::PLAIN.sized(size).bold(),
                false => Font::SMALL,
            };
            let font = Font {
                alpha: first.alpha.max(0.6),
                ..font.in_ink(ink).with_halo()
            };
            let is_new = seen.insert(&first.label) && !self.earlier_words.contains(&first.label);
            let need = match is_new || (is_strong && first.end != ArrowEnd::Lost) {
                true => Need::Needed,
                false => Need::Optional(REPEATED_FAINT),
            };
            for &arrow in &group {
                self.arrows[arrow].label = Some(self.labels.len());
            }
            self.add_label(Label {
                subject: Subject::Message,
                anchor: Anchor::Arrows(group),
                need,
                font,
                forms: self.forms_of(&first.label, font),
            });
        }
    }

    /// The arrows that look and read alike, and are under way together.
    fn groups_of(&self, lines: &[&ArrowLine]) -> Vec<Vec<usize>> {
        let mut order = Vec::from_iter((0..lines.len()).filter(|&i| !lines[i].label.is_empty()));
        sort_by_key(&mut order, |&arrow| lines[arrow].start);
        let mut groups: Vec<Vec<usize>> = Vec::new();
        for new in order {
            let is_like = |&old: &usize| {
                let [earlier, later] = [old, new].map(|arrow| self.arrows[arrow]);
                let is_level = |a: usize, b: usize| self.nodes[a].y == self.nodes[b].y;
                (lines[old].ink, &lines[old].label) == (lines[new].ink, &lines[new].label)
                    && lines[old].arrival.is_none_or(|end| lines[new].start < end)
                    // Requests that race each have their own label.
                    && (is_level(earlier.tail, later.tail) || lines[new].is_reaction)
            };
            let mut recent = groups.iter_mut().rev().take(RECENT_GROUPS_MAX);
            match recent.find(|group| group.iter().rev().take(RECENT_GROUPS_MAX).any(is_like)) {
                Some(group) => group.push(new),
                None => groups.push(vec![new]),
            }
        }
        groups
    }
}

/// Splits a text at the space that is nearest to its middle, between phrases if possible.
fn halves(text: &str) -> Option<Vec<String>> {
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    let space = spaces.min_by_key(|&at| {
        let next_word = text[at + 1..].split(' ').next().unwrap_or_default();
        (
            is_unbreakable(&text[..at], next_word),
            !next_word.starts_with('('),
            (2 * at).abs_diff(text.len()),
        )
    })?;
    Some(vec![text[..space].into(), text[space + 1..].into()])
}

impl Painter {
    /// Writes the lines of a label. `lines` are the chart's first arrows.
    pub(crate) fn write_label(
        &mut self,
        chart: &Chart,
        label: &Label,
        place: &Place,
        lines: &[&ArrowLine],
    ) {
        if let Some(owner) = place.leader {
            let area = place.area.bounds();
            let nearest = (
                owner.0.clamp(area.x, area.right()),
                owner.1.clamp(area.y, area.bottom()),
            );
            let ends = [nearest, owner].map(|point| self.scene.along(chart.turned(point)));
            let Font { ink, alpha, .. } = label.font;
            self.line(ends, 1.0, Some(LEADER_DASH), ink, alpha);
        }

        // Position the text as it will appear. `finish` transposes a vertical scene.
        let (x, y) = chart.turned(place.area.centre);
        let (dx, dy) = chart.turned(place.area.along);
        let texts = &label.forms[place.form].lines;
        for (number, text) in texts.iter().enumerate() {
            let from_middle = number as f32 - (texts.len() - 1) as f32 / 2.0;
            let down = from_middle * LINE_PX + BASELINE * label.font.size;
            let at = self.scene.along((x - down * dy, y + down * dx));
            let along = (dy != 0.0).then_some((dx, dy));
            let shape = label.font.centred().shape_along(at, along, text.clone());
            self.add(shape, label.font.ink, label.font.alpha);
        }

        if label.subject == Subject::Message {
            let hitbox = lines[place.arrow].hitbox;
            let (half_width, half) = place.area.half;
            let end = |side: f32| (x + side * half_width * dx, y + side * half_width * dy);
            self.scene.labels.push(LabelHitbox {
                of: (hitbox.message, hitbox.copy),
                line: (self.scene.along(end(-1.0)), self.scene.along(end(1.0))),
                half: half + 1.0,
            });
        }
    }
}
