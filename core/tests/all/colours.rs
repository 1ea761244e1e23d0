//! Checks that colours have enough contrast in every theme and stay distinct for colour-blind
//! users, and that the figures in `docs/colours.md` are current.

use lightcone_core::engine::run;
use lightcone_core::labs::{self, LABS};
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::{ColourRole, PROCESS_COLOURS, Theme};
use lightcone_diagram::{DiagramIndex, DiagramView, lay_out};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Minimum contrast of text (WCAG 2.2, 1.4.3) and of meaningful marks (1.4.11).
const TEXT: f64 = 4.5;
const MARK: f64 = 3.0;
/// Minimum CIELAB distance between two tones: about four just-noticeable differences.
const APART: f64 = 10.0;
const THEMES: [(&str, Theme); 3] = [
    ("light", Theme::Light),
    ("dark", Theme::Dark),
    ("print", Theme::Print),
];

type Rgb = [f64; 3];

/// Converts a colour such as `#0072b2` to linear RGB.
fn linear(hex: &str) -> Rgb {
    [1, 3, 5].map(|i| {
        let v = f64::from(
            u8::from_str_radix(&hex[i..i + 2], 16).expect("a colour has six hexadecimal digits"),
        ) / 255.0;
        if v <= 0.040_45 {
            v / 12.92
        } else {
            ((v + 0.055) / 1.055).powf(2.4)
        }
    })
}

fn luminance(hex: &str) -> f64 {
    let [r, g, b] = linear(hex);
    0.2126 * r + 0.7152 * g + 0.0722 * b
}

fn contrast(a: &str, b: &str) -> f64 {
    let a = luminance(a);
    let b = luminance(b);
    (a.max(b) + 0.05) / (a.min(b) + 0.05)
}

fn read(path: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path);
    std::fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

/// The CSS colour variables of the light and dark themes.
fn properties() -> [BTreeMap<String, String>; 2] {
    let text = read("static/styles/base.css");
    ["\n:root {", "\n:root[data-theme=\"dark\"] {"].map(|head| {
        let mut found = BTreeMap::new();
        for (at, _) in text.match_indices(head) {
            let block = text[at + head.len()..]
                .split('}')
                .next()
                .unwrap_or_default();
            for (name, value) in block.split(';').filter_map(|p| p.split_once(':')) {
                let value = value.trim();
                if value.len() == 7 && value.starts_with('#') {
                    found.insert(
                        name.trim().trim_start_matches("--").to_string(),
                        value.to_string(),
                    );
                }
            }
        }
        assert!(found.len() >= ON.len(), "{head} has colours");
        found
    })
}

/// The numbers of the diagram's hues.
const HUES: std::ops::RangeInclusive<u8> = 0..=lightcone_core::trace::hints::Hue::Red as u8;

#[test]
fn the_word_of_a_band_stands_out_from_the_band() {
    for ((name, theme), hue) in THEMES
        .into_iter()
        .flat_map(|theme| HUES.map(move |hue| (theme, hue)))
    {
        let has = contrast(
            theme.hex(ColourRole::Word(hue)),
            theme.hex(ColourRole::Band(hue)),
        );
        assert!(has >= TEXT, "{name}: hue {hue} has contrast {has:.2}");
    }
}

#[test]
fn inks_of_the_diagram_stand_out_from_the_paper() {
    let tones = || 0..PROCESS_COLOURS;
    let text = [
        ColourRole::Text,
        ColourRole::Muted,
        ColourRole::Accent,
        ColourRole::Bad,
    ]
    .into_iter()
    .chain(HUES.map(ColourRole::Word));
    let marks = [
        ColourRole::Lane,
        ColourRole::Past,
        ColourRole::Future,
        ColourRole::Hatch,
    ]
    .into_iter()
    .chain(tones().map(ColourRole::Process));
    let all: Vec<(ColourRole, f64)> = text
        .map(|ink| (ink, TEXT))
        .chain(marks.map(|ink| (ink, MARK)))
        .collect();
    let mut low = Vec::new();
    for (name, theme) in THEMES {
        for (ink, least) in &all {
            let has = contrast(theme.hex(*ink), theme.hex(ColourRole::Paper));
            if has < *least {
                low.push(format!(
                    "{name}: {ink:?} has contrast {has:.2}, needs {least}"
                ));
            }
        }
    }
    assert!(low.is_empty(), "{}", low.join("\n"));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn whatever_is_written_in_a_diagram_is_written_in_an_ink_for_text() {
    let mut inks = BTreeSet::new();
    for builtin in LABS.iter().flat_map(|lab| lab.spec().scenarios) {
        let run = run(labs::parse(&builtin.json()).expect("a built-in scenario"));
        let mut index = DiagramIndex::default();
        index.update(&run);
        let view = DiagramView::whole(
            1_400.0,
            run.names().len(),
            0.0,
            run.scenario().until_us as f64 / 2.0,
        );
        let items = lay_out(&run, &index, &view, &run.frame()).items;
        // Text in the background colour stands on a chip or a box, which is filled with an ink for
        // text.
        let texts = items.iter().filter(|item| {
            matches!(item.shape, Shape::Text { .. }) && item.ink != ColourRole::Paper
        });
        inks.extend(texts.map(|item| item.ink));
    }
    assert!(
        inks.len() > 4,
        "names, the axis, clocks and messages are written"
    );
    for ink in inks {
        for (name, theme) in THEMES {
            let has = contrast(theme.hex(ink), theme.hex(ColourRole::Paper));
            assert!(
                has >= TEXT,
                "{name}: text in {ink:?} has a contrast of only {has:.2}"
            );
        }
    }
}

/// Each foreground colour with its backgrounds.
const ON: [(&str, &[&str]); 8] = [
    ("text", &["paper", "ground", "accent-soft", "bad-soft"]),
    ("muted", &["paper", "ground", "accent-soft"]),
    ("accent", &["paper", "ground", "accent-soft"]),
    ("bad", &["paper", "ground", "bad-soft"]),
    ("good", &["paper", "ground"]),
    ("future", &["paper", "ground"]),
    ("on-accent", &["accent"]),
    ("paper", &["text"]),
];

#[test]
fn colours_of_the_page_stand_out_from_what_they_stand_on() {
    let mut low = Vec::new();
    for (theme, colours) in ["light", "dark"].iter().zip(properties()) {
        let mut check = |front: &str, back: &str, least: f64| {
            let has = contrast(&colours[front], &colours[back]);
            if has < least {
                low.push(format!(
                    "{theme}: {front} on {back} has contrast {has:.2}, needs {least}"
                ));
            }
        };
        for (front, backs) in ON {
            backs.iter().for_each(|back| check(front, back, TEXT));
        }
        // Bars of a memory trace.
        check("past", "paper", MARK);
    }
    assert!(low.is_empty(), "{}", low.join("\n"));
}

/// Simulation matrices for linear RGB, from Machado, Oliveira and Fernandes 2009, "A
/// physiologically-based model for simulation of color vision deficiency", severity 1.0.
const SEEN: [(&str, [Rgb; 3]); 4] = [
    (
        "all colours",
        [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]],
    ),
    (
        "protanopia",
        [
            [0.152_286, 1.052_583, -0.204_868],
            [0.114_503, 0.786_281, 0.099_216],
            [-0.003_882, -0.048_116, 1.051_998],
        ],
    ),
    (
        "deuteranopia",
        [
            [0.367_322, 0.860_646, -0.227_968],
            [0.280_085, 0.672_501, 0.047_413],
            [-0.011_820, 0.042_940, 0.968_881],
        ],
    ),
    (
        "tritanopia",
        [
            [1.255_528, -0.076_749, -0.178_779],
            [-0.078_411, 0.930_809, 0.147_602],
            [0.004_733, 0.691_367, 0.303_900],
        ],
    ),
];

/// Converts linear RGB to CIELAB (D65).
fn lab([r, g, b]: Rgb) -> Rgb {
    let x = 0.412_456_4 * r + 0.357_576_1 * g + 0.180_437_5 * b;
    let y = 0.212_672_9 * r + 0.715_152_2 * g + 0.072_175_0 * b;
    let z = 0.019_333_9 * r + 0.119_192_0 * g + 0.950_304_1 * b;
    let [x, y, z] = [x / 0.950_47, y, z / 1.088_83].map(|t: f64| {
        if t > 216.0 / 24_389.0 {
            t.cbrt()
        } else {
            (24_389.0 / 27.0 * t + 16.0) / 116.0
        }
    });
    [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
}

fn distance(a: &str, b: &str, seen: &[Rgb; 3]) -> f64 {
    let of = |hex: &str| {
        let light = linear(hex);
        lab(seen.map(|row| {
            row.iter()
                .zip(light)
                .map(|(m, v)| m * v)
                .sum::<f64>()
                .clamp(0.0, 1.0)
        }))
    };
    of(a)
        .iter()
        .zip(of(b))
        .map(|(x, y)| (x - y).powi(2))
        .sum::<f64>()
        .sqrt()
}

#[test]
fn no_two_tones_come_too_close_and_the_document_states_the_distances() {
    let document = read("docs/colours.md");
    let mut close = Vec::new();
    let mut missing = Vec::new();
    for (name, theme) in &THEMES[..2] {
        let mut row = format!("| {name} |");
        for (sight, seen) in &SEEN {
            let pairs =
                (0..PROCESS_COLOURS).flat_map(|a| (a + 1..PROCESS_COLOURS).map(move |b| (a, b)));
            let far = |(a, b): (u8, u8)| {
                distance(
                    theme.hex(ColourRole::Process(a)),
                    theme.hex(ColourRole::Process(b)),
                    seen,
                )
            };
            let least = pairs.map(far).fold(f64::MAX, f64::min);
            if least < APART {
                close.push(format!("{name}, {sight}: {least:.1}"));
            }
            row += &format!(" {least:.1} |");
        }
        if !document.contains(&row) {
            missing.push(row);
        }
    }
    assert!(
        close.is_empty(),
        "tones that cannot be told apart:\n{}",
        close.join("\n")
    );
    assert!(
        missing.is_empty(),
        "docs/colours.md must contain\n{}",
        missing.join("\n")
    );
}

#[test]
fn what_is_computed_agrees_with_known_values() {
    assert!((contrast("#ffffff", "#000000") - 21.0).abs() < 1e-9);
    assert!(
        (contrast("#ffffff", "#767676") - 4.54).abs() < 0.01,
        "the grey that just passes"
    );
    let [l, a, b] = lab(linear("#ffffff"));
    assert!((l - 100.0).abs() < 0.01 && a.abs() < 0.05 && b.abs() < 0.05);
    // Red and green of equal lightness are much closer with deuteranopia.
    let far = |i: usize| distance("#d00000", "#008000", &SEEN[i].1);
    assert!(far(2) < 0.5 * far(0), "{} and {}", far(2), far(0));
}

#[test]
fn the_outline_has_the_colours_of_the_page() {
    let html = read("static/boot/skeleton.css");
    let pairs = [
        ("sheet", "paper"),
        ("desk", "ground"),
        ("rule", "line"),
        ("words", "muted"),
        ("sign", "accent"),
        ("ink", "text"),
    ];
    for (head, colours) in ["\n:root {", "\n:root[data-theme=\"dark\"] {"]
        .into_iter()
        .zip(properties())
    {
        let at = html.find(head).unwrap_or_else(|| panic!("{head} is there"));
        let block = html[at..].split('}').next().unwrap_or_default();
        for (outline, page) in pairs {
            let right = format!("--{outline}: {};", colours[page]);
            assert!(block.contains(&right), "{head} {right}");
        }
    }
}

/// `:has` makes the browser rescan the page after every change, which took half the time of a step.
/// Use a class instead. Print styles are exempt, since a printed page does not change.
#[test]
fn no_style_looks_for_what_is_inside() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../static/styles");
    let files = std::fs::read_dir(folder)
        .expect("the static folder is readable")
        .flatten()
        .map(|entry| entry.path());
    for file in files.filter(|file| file.extension().is_some_and(|ending| ending == "css")) {
        let text = std::fs::read_to_string(&file).expect("a style is text");
        let bad: Vec<&str> = text
            .lines()
            .filter(|line| line.contains(":has(") && !line.contains("#paper"))
            .collect();
        assert!(bad.is_empty(), "{}: {bad:#?}", file.display());
    }
}
