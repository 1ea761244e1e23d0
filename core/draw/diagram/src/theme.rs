//! Colours. Process colours are the Okabe–Ito palette (Okabe & Ito 2008, "Color universal design"),
//! adjusted to have a contrast of 3:1 against the background and to stay distinct for colour-blind
//! readers. `core/tests/all/colours.rs` checks both; `docs/performance.md` has the figures.

use lightcone_trace::hints::Hue;

/// A semantic colour, which a [`Theme`] resolves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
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
    /// A process's own colour, in the cluster and in exercises.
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
        match self {
            Theme::Light => light_hex(ink),
            Theme::Dark => dark_hex(ink),
            Theme::Print => print_hex(ink),
        }
    }
}

const fn light_hex(ink: ColourRole) -> &'static str {
    match ink {
        ColourRole::Paper => "#ffffff",
        ColourRole::Text => "#14171f",
        ColourRole::Muted => "#5a6270",
        ColourRole::Grid => "#e9ebef",
        ColourRole::Lane => "#8b93a1",
        ColourRole::Accent => "#2353d9",
        ColourRole::Past => "#0072b2",
        ColourRole::Future => "#b36b00",
        ColourRole::Bad => "#c1271d",
        ColourRole::Hatch => "#828a98",
        ColourRole::Process(tone) => match tone % PROCESS_COLOURS {
            0 => "#0072b2",
            1 => "#d55e00",
            2 => "#00825f",
            3 => "#b4548c",
            4 => "#86560e",
            5 => "#134880",
            _ => "#59606c",
        },
        ColourRole::Word(hue) => LIGHT_HUES[hue as usize % LIGHT_HUES.len()][0],
        ColourRole::Band(hue) => LIGHT_HUES[hue as usize % LIGHT_HUES.len()][1],
    }
}

const fn dark_hex(ink: ColourRole) -> &'static str {
    match ink {
        ColourRole::Paper => "#14171d",
        ColourRole::Text => "#eef0f4",
        ColourRole::Muted => "#a2aab8",
        ColourRole::Grid => "#262b34",
        ColourRole::Lane => "#6b7484",
        ColourRole::Accent => "#7ea1ff",
        ColourRole::Past => "#56b4e9",
        ColourRole::Future => "#e69f00",
        ColourRole::Bad => "#ff7b6e",
        ColourRole::Hatch => "#646e80",
        ColourRole::Process(tone) => match tone % PROCESS_COLOURS {
            0 => "#4aa8e0",
            1 => "#f08040",
            2 => "#20b98a",
            3 => "#dc93bd",
            4 => "#e6a817",
            5 => "#8ccbf2",
            _ => "#7e8188",
        },
        ColourRole::Word(hue) => DARK_HUES[hue as usize % DARK_HUES.len()][0],
        ColourRole::Band(hue) => DARK_HUES[hue as usize % DARK_HUES.len()][1],
    }
}

const fn print_hex(ink: ColourRole) -> &'static str {
    match ink {
        ColourRole::Paper => "#ffffff",
        ColourRole::Text | ColourRole::Bad | ColourRole::Accent => "#000000",
        ColourRole::Muted => "#333333",
        ColourRole::Grid => "#e2e2e2",
        ColourRole::Lane => "#777777",
        ColourRole::Past | ColourRole::Future => "#444444",
        ColourRole::Hatch => "#8f8f8f",
        ColourRole::Process(tone) => match tone % 3 {
            0 => "#111111",
            1 => "#4a4a4a",
            _ => "#6e6e6e",
        },
        ColourRole::Word(hue) => PRINT_HUES[hue as usize % PRINT_HUES.len()][0],
        ColourRole::Band(hue) => PRINT_HUES[hue as usize % PRINT_HUES.len()][1],
    }
}
