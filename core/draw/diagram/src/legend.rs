//! What stands under a diagram: a legend of the symbols that it uses, and a note on what it hides.

use crate::font::text_width;
use crate::layout::{FAINT_ALPHA, Font, MARK_RADIUS, SMALL_FONT};
use crate::marks::{arrowhead, cross, mark_shapes, rounded_rect};
use crate::scene::{Rect, Scene, SceneItem, Shape};
use crate::theme::ColourRole;
use crate::{DiagramIndex, tear_edges};
use lightcone_trace::RecordKind;
use lightcone_trace::hints::BandKey;

const ROW_HEIGHT: f32 = 18.0;
/// The margin at the sides, the gap between a symbol and its meaning, and the gap after that.
const MARGIN: f32 = 6.0;
const LABEL_GAP: f32 = 4.0;
const ENTRY_GAP: f32 = 14.0;

/// What a symbol in the diagram stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LegendSymbol {
    Event(RecordKind),
    /// A faint arrow.
    Routine,
    /// No diagram has this symbol. It remains for code outside this repository.
    Tear,
    /// No diagram has this symbol: votes are arrows. It remains for code outside this repository.
    #[doc(hidden)]
    Vote {
        granted: bool,
    },
    Violation,
    /// A dashed arrow.
    Notification,
    Band(BandKey),
}

/// The marks in legend order, with their meanings.
pub(crate) const EVENT_MEANINGS: [(RecordKind, &str); 14] = [
    (RecordKind::Send, "Send"),
    (RecordKind::Receive, "Receive"),
    (RecordKind::Local, "Local event"),
    (RecordKind::Deliver, "Deliver"),
    (RecordKind::Timeout, "Timeout"),
    (RecordKind::Request, "Request"),
    (RecordKind::Reply, "Reply"),
    (RecordKind::State, "State change"),
    (RecordKind::Persist, "Disk write"),
    (RecordKind::Crash, "Crash"),
    (RecordKind::Restart, "Restart"),
    (RecordKind::Pause, "Pause"),
    (RecordKind::Resume, "Resume"),
    (RecordKind::Drop, "Lost"),
];

/// How to read a diagram, and what it hides.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiagramNote {
    /// Whole sentences, such as "Not to scale."
    pub remarks: Vec<String>,
    /// Plurals, such as "heartbeats".
    pub hidden: Vec<String>,
}

impl DiagramNote {
    /// "Hidden: heartbeats, disk writes"; `None` if nothing is.
    pub fn hidden_text(&self) -> Option<String> {
        (!self.hidden.is_empty()).then(|| format!("Hidden: {}", self.hidden.join(", ")))
    }

    pub fn text(&self) -> String {
        self.remarks
            .iter()
            .cloned()
            .chain(self.hidden_text())
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Adds what another row of the picture has to say.
    pub(crate) fn merge(&mut self, other: DiagramNote) {
        for (own, more) in [
            (&mut self.remarks, other.remarks),
            (&mut self.hidden, other.hidden),
        ] {
            let new: Vec<String> = more
                .into_iter()
                .filter(|text| !own.contains(text))
                .collect();
            own.extend(new);
        }
    }
}

impl LegendSymbol {
    /// Every symbol that a lab's diagram can have on screen, with its meaning.
    pub fn all(index: &DiagramIndex) -> Vec<(LegendSymbol, &'static str)> {
        let hints = &index.hints.run;
        let marks = EVENT_MEANINGS.map(|(kind, meaning)| {
            (
                LegendSymbol::Event(kind),
                if kind == RecordKind::Deliver {
                    hints.chip_meaning
                } else {
                    meaning
                },
            )
        });
        let others = [
            (LegendSymbol::Routine, hints.faint_meaning),
            (LegendSymbol::Notification, hints.dashed_meaning),
            (LegendSymbol::Violation, "Violates the rule"),
        ];
        let bands = hints
            .band_keys
            .iter()
            .map(|key| (LegendSymbol::Band(*key), key.meaning));
        bands
            .chain(marks)
            .chain(others)
            .filter(|(_, meaning)| !meaning.is_empty())
            .collect()
    }

    /// A small picture of the symbol alone.
    pub fn icon(self) -> Scene {
        let (width, items) = self.shapes();
        Scene {
            width,
            height: ROW_HEIGHT,
            items,
            ..Scene::default()
        }
    }

    /// The symbol's width and shapes, in a box of one row's height.
    fn shapes(self) -> (f32, Vec<SceneItem>) {
        let item = |shape, ink, alpha| SceneItem {
            shape,
            ink,
            alpha,
            clipped: false,
            part: None,
        };
        let muted = |shape| item(shape, ColourRole::Muted, 1.0);
        let (y, centre) = (ROW_HEIGHT / 2.0, (7.0, ROW_HEIGHT / 2.0));
        let line = |dash| Shape::Line {
            from: (0.0, y),
            to: (18.0, y),
            width: 1.2,
            dash,
        };
        let arrow = |dash, alpha| {
            [line(dash), arrowhead((0.0, y), (25.0, y), 8.0)]
                .map(|shape| item(shape, ColourRole::Muted, alpha))
                .to_vec()
        };
        match self {
            LegendSymbol::Event(RecordKind::Drop) => (
                26.0,
                [line(Some((4.0, 3.0)))]
                    .into_iter()
                    .chain(cross((21.0, y), 3.6, 1.6))
                    .map(muted)
                    .collect(),
            ),
            LegendSymbol::Event(kind) => {
                let shapes = mark_shapes(kind, centre, MARK_RADIUS).into_iter();
                (
                    14.0,
                    shapes
                        .map(|(shape, ink)| item(shape, ink.unwrap_or(ColourRole::Muted), 1.0))
                        .collect(),
                )
            }
            LegendSymbol::Routine | LegendSymbol::Vote { .. } => (26.0, arrow(None, FAINT_ALPHA)),
            LegendSymbol::Notification => (26.0, arrow(Some((4.0, 2.5)), 1.0)),
            LegendSymbol::Tear => (
                14.0,
                tear_edges(centre.0, 1.0, ROW_HEIGHT - 1.0)
                    .map(muted)
                    .to_vec(),
            ),
            LegendSymbol::Violation => (
                14.0,
                vec![item(
                    Shape::Ring {
                        at: centre,
                        r: 5.5,
                        width: 2.0,
                        filled: false,
                    },
                    ColourRole::Bad,
                    1.0,
                )],
            ),
            LegendSymbol::Band(BandKey { letter, hue, .. }) => {
                let style = Font::SMALL.bold().in_ink(ColourRole::ink(hue));
                let band = item(
                    rounded_rect(Rect::around((10.0, y), 20.0, 17.0), 4.0),
                    ColourRole::tint(hue),
                    1.0,
                );
                (
                    21.0,
                    vec![
                        band,
                        item(
                            style
                                .centred()
                                .shape((10.0, y + SMALL_FONT * 0.35), letter.into()),
                            style.ink,
                            1.0,
                        ),
                    ],
                )
            }
        }
    }
}

/// Adds the legend and the note below a picture, increasing its height. It does nothing if they are
/// there already.
pub fn add_footer(scene: &mut Scene) {
    let note = scene.note.text();
    if std::mem::replace(&mut scene.has_footer, true) || scene.legend.is_empty() && note.is_empty()
    {
        return;
    }
    let right = scene.width - MARGIN;
    let (mut x, mut top) = (MARGIN, scene.height);
    let write = |items: &mut Vec<SceneItem>, x: f32, top: f32, style: Font, text: String| {
        let shape = style.shape((x, top + ROW_HEIGHT / 2.0 + SMALL_FONT * 0.35), text);
        items.push(SceneItem::new(shape, ColourRole::Muted));
    };
    for &(symbol, meaning) in &scene.legend {
        let (symbol_width, mut shapes) = symbol.shapes();
        let width = symbol_width + LABEL_GAP + text_width(meaning, SMALL_FONT, false);
        if x > MARGIN && x + width > right {
            (x, top) = (MARGIN, top + ROW_HEIGHT);
        }
        shapes.iter_mut().for_each(|item| item.shape.shift(x, top));
        scene.items.extend(shapes);
        write(
            &mut scene.items,
            x + symbol_width + LABEL_GAP,
            top,
            Font::MUTED,
            meaning.into(),
        );
        x += width + ENTRY_GAP;
    }
    if x + text_width(&note, SMALL_FONT, false) <= right {
        if !note.is_empty() {
            write(
                &mut scene.items,
                right,
                top,
                Font::MUTED.right_aligned(),
                note,
            );
        }
    } else {
        top -= if scene.legend.is_empty() {
            ROW_HEIGHT
        } else {
            0.0
        };
        for line in wrap_text(&note, SMALL_FONT, right - MARGIN)
            .into_iter()
            .filter(|line| !line.is_empty())
        {
            top += ROW_HEIGHT - 2.0;
            write(&mut scene.items, MARGIN, top, Font::MUTED, line);
        }
    }
    scene.height = top + ROW_HEIGHT + 3.0;
}

/// Wraps a text to `available_px` pixels, splitting words that are too long.
pub fn wrap_text(text: &str, size: f32, available_px: f32) -> Vec<String> {
    let fits = |line: &str| text_width(line, size, false) <= available_px;
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let last = lines
            .last_mut()
            .expect("the list starts with one line and only grows");
        let longer = if last.is_empty() {
            word.to_string()
        } else {
            format!("{last} {word}")
        };
        if fits(&longer) {
            *last = longer;
            continue;
        }
        if !last.is_empty() {
            lines.push(String::new());
        }
        for c in word.chars() {
            let last = lines
                .last_mut()
                .expect("the list starts with one line and only grows");
            if last.is_empty() || fits(&format!("{last}{c}")) {
                last.push(c);
            } else {
                lines.push(c.to_string());
            }
        }
    }
    lines
}
