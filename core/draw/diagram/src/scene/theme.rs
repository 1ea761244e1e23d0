//! Colours. Process colours are the Okabe–Ito palette (Okabe & Ito 2008, "Color universal design"),
//! adjusted to have a contrast of 3:1 against the background and to stay distinct for colour-blind
//! readers. `core/tests/all/colours.rs` checks both; `docs/colours.md` has the figures.

use lightcone_trace::hints::Hue;

/// A semantic colour, which a [`Theme`] resolves. Reports store these names.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize,
)]
pub enum ColourRole {
    /// The background.
    Paper,
    Text,
    /// Secondary text.
    Muted,
    Grid,
    Lane,
    /// The selection and the cursor.
    Accent,
    /// The causal past of the selected event.
    Past,
    /// The causal future of the selected event.
    Future,
    /// Losses, crashes, violations.
    Bad,
    /// The hatching of a partition or a pause.
    Hatch,
    /// A process's own colour, in exercises.
    Process(u8),
    /// A [`Hue`] for lines and text. See [`ColourRole::ink`].
    Word(u8),
    /// A [`Hue`] for the inside of a band. See [`ColourRole::tint`].
    Band(u8),
}

impl ColourRole {
    /// The colour of arrows, marks and words. It is readable on the paper and on the hue's tint.
    pub const fn ink(hue: Hue) -> ColourRole {
        ColourRole::Word(hue as u8)
    }

    /// The pale colour of a band. That of black is a darker grey.
    pub const fn tint(hue: Hue) -> ColourRole {
        ColourRole::Band(hue as u8)
    }
}

/// For each [`Hue`], its ink and its tint.
type Palette = [[&'static str; 2]; 9];

const LIGHT_HUES: Palette = [
    ["#14171f", "#dde2ec"],
    ["#5a6270", "#ebedf1"],
    ["#2050d4", "#d9e3fe"],
    ["#a81f79", "#f9dcee"],
    ["#00724a", "#c9eedb"],
    ["#a84700", "#fde2c6"],
    ["#6b3bc0", "#e9dffb"],
    ["#006c80", "#cdecf2"],
    ["#c1271d", "#fdefed"],
];

const DARK_HUES: Palette = [
    ["#eef0f4", "#333a47"],
    ["#a2aab8", "#252a33"],
    ["#8aa9ff", "#222f58"],
    ["#f58fcd", "#4b1f3b"],
    ["#4cd3a0", "#114634"],
    ["#ffab62", "#513119"],
    ["#c0a2ff", "#372a5c"],
    ["#5ccde2", "#123f49"],
    ["#ff8a7e", "#321a1a"],
];

/// In print, words and shapes carry the meaning. Leading is the darkest band, and idle the
/// lightest.
const PRINT_HUES: Palette = [
    ["#000000", "#e6e6e6"],
    ["#555555", "#f2f2f2"],
    ["#111111", "#d2d2d2"],
    ["#4a4a4a", "#d8d8d8"],
    ["#000000", "#bdbdbd"],
    ["#333333", "#dcdcdc"],
    ["#3d3d3d", "#e0e0e0"],
    ["#262626", "#cccccc"],
    ["#000000", "#ffffff"],
];

/// Number of process colours.
pub const PROCESS_COLOURS: u8 = 7;
/// Those colours for each [`Theme`]. Print has fewer.
const PROCESS_TONES: [&[&str]; 3] = [
    &[
        "#0072b2", "#d55e00", "#00825f", "#b4548c", "#86560e", "#134880", "#59606c",
    ],
    &[
        "#4aa8e0", "#f08040", "#20b98a", "#dc93bd", "#e6a817", "#8ccbf2", "#7e8188",
    ],
    &["#111111", "#4a4a4a", "#6e6e6e"],
];

/// A colour scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    Light,
    Dark,
    /// Black on white; readable in grey.
    Print,
}

impl Theme {
    /// The colour as `#rrggbb`.
    pub const fn hex(self, ink: ColourRole) -> &'static str {
        let hues = [&LIGHT_HUES, &DARK_HUES, &PRINT_HUES][self as usize];
        let tones = PROCESS_TONES[self as usize];
        let by_theme = match ink {
            ColourRole::Paper => ["#ffffff", "#14171d", "#ffffff"],
            ColourRole::Text => ["#14171f", "#eef0f4", "#000000"],
            ColourRole::Muted => ["#5a6270", "#a2aab8", "#333333"],
            ColourRole::Grid => ["#e9ebef", "#262b34", "#e2e2e2"],
            ColourRole::Lane => ["#8b93a1", "#6b7484", "#777777"],
            ColourRole::Accent => ["#2353d9", "#7ea1ff", "#000000"],
            ColourRole::Past => ["#0072b2", "#56b4e9", "#444444"],
            ColourRole::Future => ["#b36b00", "#e69f00", "#444444"],
            ColourRole::Bad => ["#c1271d", "#ff7b6e", "#000000"],
            ColourRole::Hatch => ["#828a98", "#646e80", "#8f8f8f"],
            ColourRole::Process(tone) => return tones[tone as usize % tones.len()],
            ColourRole::Word(hue) => return hues[hue as usize % hues.len()][0],
            ColourRole::Band(hue) => return hues[hue as usize % hues.len()][1],
        };
        by_theme[self as usize]
    }
}
