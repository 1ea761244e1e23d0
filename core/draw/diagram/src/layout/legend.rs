//! What stands under a diagram: a legend of the symbols that it uses, and a note on what it hides.

pub use crate::layout::painter::wrap_text;
use crate::layout::painter::{FAINT_ALPHA, Font, MARK_RADIUS, SMALL_FONT};
use crate::layout::view::DiagramView;
pub use crate::scene::footer::{DiagramNote, LegendSymbol};
use crate::scene::marks::{arrowhead, cross, mark_shapes, rounded_rect};
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use crate::select::source::Source;
use crate::select::words::Words;
use lightcone_trace::RecordKind;
use lightcone_trace::hints::{BandKey, RunHints};

const ROW_HEIGHT: f32 = 18.0;
/// The width of an icon that shows a mark, and of one that shows an arrow.
const MARK_ICON_PX: f32 = 14.0;
const ARROW_ICON_PX: f32 = 26.0;
/// The margin at the sides, the gap between a symbol and its meaning, and the gap after that.
const MARGIN: f32 = 6.0;
const LABEL_GAP: f32 = 4.0;
const ENTRY_GAP: f32 = 14.0;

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

impl LegendSymbol {
    /// Every symbol that has a meaning, with that.
    pub(crate) fn meanings(hints: &RunHints) -> Vec<(LegendSymbol, &'static str)> {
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
        let muted = |shape| SceneItem::new(shape, ColourRole::Muted);
        let y = ROW_HEIGHT / 2.0;
        let centre = (7.0, ROW_HEIGHT / 2.0);
        let line = |dash| Shape::Line {
            from: (0.0, y),
            to: (18.0, y),
            width: 1.2,
            dash,
        };
        let arrow = |dash, alpha| {
            [line(dash), arrowhead((0.0, y), (25.0, y), 8.0)]
                .map(|shape| SceneItem {
                    alpha,
                    ..muted(shape)
                })
                .to_vec()
        };

        let (width, items) = match self {
            LegendSymbol::Event(RecordKind::Drop) => {
                let dashed = line(Some((4.0, 3.0)));
                let shapes = [dashed].into_iter().chain(cross((21.0, y), 3.6, 1.6));
                (ARROW_ICON_PX, shapes.map(muted).collect())
            }
            LegendSymbol::Event(kind) => {
                let items = mark_shapes(kind, centre, MARK_RADIUS)
                    .into_iter()
                    .map(|(shape, ink)| SceneItem::new(shape, ink.unwrap_or(ColourRole::Muted)));
                (MARK_ICON_PX, items.collect())
            }
            LegendSymbol::Routine => (ARROW_ICON_PX, arrow(None, FAINT_ALPHA)),
            LegendSymbol::Notification => (ARROW_ICON_PX, arrow(Some((4.0, 2.5)), 1.0)),
            LegendSymbol::Violation => {
                let ring = Shape::Ring {
                    at: centre,
                    r: 5.5,
                    width: 2.0,
                    filled: false,
                };
                (MARK_ICON_PX, vec![SceneItem::new(ring, ColourRole::Bad)])
            }
            LegendSymbol::Band(BandKey { letter, hue, .. }) => {
                let band = rounded_rect(Rect::around((10.0, y), 20.0, 17.0), 4.0);
                let font = Font::SMALL.bold().in_hue(hue).centred();
                let letter = font.item((10.0, y + SMALL_FONT * 0.35), letter.into());
                (
                    21.0,
                    vec![SceneItem::new(band, ColourRole::tint(hue)), letter],
                )
            }
        };
        Scene {
            width,
            height: ROW_HEIGHT,
            items,
            ..Scene::default()
        }
    }
}

/// Adds the legend and the note below a picture, increasing its height. It does nothing if they are
/// there already.
pub fn add_footer(scene: &mut Scene) {
    add_footer_in_words(scene, &Words::default());
}

/// The same in the user's words, unless the view omits its legend.
pub(crate) fn add_footer_of_view(scene: &mut Scene, source: Source, view: &DiagramView) {
    if !view.omitted.legend {
        add_footer_in_words(scene, &source.words(&view.selection));
    }
}

/// [`add_footer`] in the user's words.
pub fn add_footer_in_words(scene: &mut Scene, words: &Words) {
    let note = words.sentences(&scene.footer.note.text());
    if std::mem::replace(&mut scene.footer.is_drawn, true)
        || scene.footer.legend.is_empty() && note.is_empty()
    {
        return;
    }
    let right = scene.width - MARGIN;
    let mut x = MARGIN;
    let mut top = scene.height;
    let baseline = |top: f32| top + ROW_HEIGHT / 2.0 + SMALL_FONT * 0.35;
    for &(symbol, meaning) in &scene.footer.legend {
        let mut icon = symbol.icon();
        let meaning = words.label(meaning);
        let width = icon.width + LABEL_GAP + Font::SMALL.width(&meaning);
        if x > MARGIN && x + width > right {
            x = MARGIN;
            top += ROW_HEIGHT;
        }
        icon.items
            .iter_mut()
            .for_each(|item| item.shape.shift(x, top));
        scene.items.extend(icon.items);
        scene
            .items
            .push(Font::MUTED.item((x + icon.width + LABEL_GAP, baseline(top)), meaning));
        x += width + ENTRY_GAP;
    }
    if x + Font::SMALL.width(&note) <= right {
        if !note.is_empty() {
            scene.items.push(
                Font::MUTED
                    .right_aligned()
                    .item((right, baseline(top)), note),
            );
        }
    } else {
        top -= if scene.footer.legend.is_empty() {
            ROW_HEIGHT
        } else {
            0.0
        };
        for line in wrap_text(&note, SMALL_FONT, right - MARGIN)
            .into_iter()
            .filter(|line| !line.is_empty())
        {
            top += ROW_HEIGHT - 2.0;
            scene
                .items
                .push(Font::MUTED.item((MARGIN, baseline(top)), line));
        }
    }
    scene.height = top + ROW_HEIGHT + 3.0;
}
