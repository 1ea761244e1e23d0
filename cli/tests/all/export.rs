//! Every format that `render` writes.

mod checkers;

use crate::common::{lightcone, lightcone_command, stderr, stdout, temp_file, temp_path};
use lightcone_core::labs::{LABS, parse};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{Axis, DiagramIndex, FigurePreset, default_view, figure_view, lay_out};
use lightcone_export::ExportFormat;
use lightcone_export::picture::pdf;
use lightcone_export::picture::pdf::FontFiles;
use lightcone_spec::ExerciseKind;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

const PDF_FONTS: FontFiles = FontFiles {
    regular: include_bytes!("../../../static/fonts/lightcone-sans-400.ttf"),
    rasterise: |_, _| None,
    semibold: include_bytes!("../../../static/fonts/lightcone-sans-600.ttf"),
};

/// A scenario with special characters in its labels.
const SPECIAL_CHARACTERS_SCENARIO: &str = r##"{"format":"lightcone/1","lab":"vector-clocks","title":"a_1 50% & #$ {x} ~^ \\ \" ; <b> é ∥ → 中 ** // -- end §¶©€ßœłı¡¿«»‹›†−½³°µ✓ĂčŐșïķ Пїў Ωΐλ",
    "acts":[{"at_ms":1,"act":{"request":{"node":"P1","op":"multicast","args":{"message":"_%&#${}~^\\\";<b>é∥→中"}}}},
            {"at_ms":40,"act":{"request":{"node":"P2","op":"multicast","args":{"message":"end; ** // \"\" $$x$$"}}}}],
    "until_ms":100}"##;

/// Renders a scenario and returns the file's path.
fn render(scenario: &str, name: &str, format: ExportFormat, extra_args: &[&str]) -> PathBuf {
    let path = temp_path(&format!("{name}.{}", format.extension()));
    let mut command = lightcone_command();
    let output = command
        .args(["render", scenario, "-o"])
        .arg(&path)
        .args(extra_args)
        .output()
        .expect("the program runs");
    assert!(
        output.status.success(),
        "{name}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    path
}

/// One scenario per lab, plus `SPECIAL_CHARACTERS_SCENARIO`, each with a file name.
fn scenarios() -> Vec<(String, String)> {
    let special = temp_path("typed.json");
    std::fs::write(&special, SPECIAL_CHARACTERS_SCENARIO)
        .expect("the temporary folder is writable");
    let lab_scenarios = LABS.iter().map(|lab| {
        let (lab, first) = (lab.spec().id, lab.spec().scenarios[0].id);
        (format!("{lab}/{first}"), format!("{lab}-{first}"))
    });
    lab_scenarios
        .chain([(special.to_string_lossy().into_owned(), "typed".into())])
        .collect()
}

/// A sheet and an answer key for each kind of exercise.
fn render_sheets(format: ExportFormat) -> Vec<(PathBuf, String)> {
    let mut all = Vec::new();
    for kind in ExerciseKind::ALL {
        let lab = LABS
            .iter()
            .find(|lab| lab.spec().exercises.all().any(|offered| offered == kind))
            .expect("some lab asks it");
        let name = format!("{}-sheet-{}", format.extension(), kind.name());
        let paths = ["", "-answers"]
            .map(|suffix| temp_path(&format!("{name}{suffix}.{}", format.extension())));
        let mut command = lightcone_command();
        command.args([
            "exercise",
            lab.spec().id,
            "--kind",
            kind.name(),
            "--seed",
            "3",
            "--level",
            "3",
        ]);
        run_successfully(
            command
                .arg("-o")
                .arg(&paths[0])
                .arg("--answers")
                .arg(&paths[1]),
        );
        all.extend(paths.map(|path| (path, name.clone())));
    }
    all
}

/// Input for external programs: a captioned figure per scenario, and the sheets. File names include
/// the format, because tests run in parallel and both TeX and Typst write a PDF next to their
/// input.
fn render_documents(format: ExportFormat) -> Vec<(PathBuf, String)> {
    let figure = |(scenario, name): (String, String)| {
        let file = format!("{}-{name}", format.extension());
        (
            render(&scenario, &file, format, &["--preset", "page", "--caption"]),
            name,
        )
    };
    scenarios()
        .into_iter()
        .map(figure)
        .chain(render_sheets(format))
        .collect()
}

fn run_successfully(command: &mut Command) -> String {
    let output = command
        .output()
        .unwrap_or_else(|e| panic!("cannot start {command:?}: {e}"));
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(
        output.status.success(),
        "{command:?}: {stdout}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    stdout
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_lab_renders_in_every_vector_and_text_format() {
    assert_every_lab_renders(&Vec::from_iter(
        ExportFormat::ALL
            .into_iter()
            .filter(|format| *format != ExportFormat::Png),
    ));
}

#[test]
#[ignore = "slow"]
fn every_lab_renders_as_png() {
    assert_every_lab_renders(&[ExportFormat::Png]);
}

fn assert_every_lab_renders(formats: &[ExportFormat]) {
    for (scenario, name) in scenarios() {
        for &format in formats {
            let bytes = std::fs::read(render(&scenario, &name, format, &["--caption"]))
                .expect("the file is there");
            let prefix: &[u8] = match format {
                ExportFormat::Svg => b"<svg",
                ExportFormat::Png => b"\x89PNG",
                ExportFormat::Tex => b"% ",
                ExportFormat::Typst => b"// ",
                ExportFormat::Pdf => b"%PDF-1.",
                ExportFormat::Mermaid => b"%% ",
                ExportFormat::PlantUml => b"@startuml",
                ExportFormat::Shiviz => b"(?<host>",
                ExportFormat::Csv => b"id,at_us,node,kind",
                ExportFormat::JsonLines => b"{\"id\":0,",
            };
            assert!(
                bytes
                    .strip_prefix("\u{feff}".as_bytes())
                    .unwrap_or(&bytes)
                    .starts_with(prefix),
                "{name}: {}",
                format.title()
            );
        }
    }
}

#[test]
fn render_options_apply_to_every_format() {
    let textbook = "vector-clocks/textbook";
    let text = |name: &str, format, extra_args: &[&str]| {
        std::fs::read_to_string(render(textbook, name, format, extra_args))
            .expect("the file exists and is UTF-8")
    };
    for (preset, tex, typst) in [
        ("column", "240.94bp", "240.94pt"),
        ("page", "481.89bp", "481.89pt"),
        ("slide", "960bp", "960pt"),
    ] {
        let width = format!("\\paperwidth{{{tex}}}");
        assert!(
            text("p", ExportFormat::Tex, &["--preset", preset]).contains(&width),
            "{preset}"
        );
        assert!(
            text("p", ExportFormat::Typst, &["--preset", preset])
                .contains(&format!("page(width: {typst}")),
            "{preset}"
        );
    }
    // A slide has room for its caption.
    let slide = text("s", ExportFormat::Tex, &["--preset", "slide", "--caption"]);
    assert!(
        slide.contains("\\paperheight{540bp}") && slide.contains("Seed"),
        "{slide}"
    );
    assert!(text("d", ExportFormat::Typst, &["--theme", "dark"]).contains("#14171d"));
    assert!(!text("l", ExportFormat::Tex, &["--axis", "logical"]).contains(" ms}"));
    assert!(!text("n", ExportFormat::Tex, &["--labels", "none"]).contains("(5,5,3)"));
    for format in [
        ExportFormat::Tex,
        ExportFormat::Typst,
        ExportFormat::Mermaid,
        ExportFormat::PlantUml,
        ExportFormat::Shiviz,
        ExportFormat::Csv,
        ExportFormat::JsonLines,
    ] {
        let part = text("w", format, &["--from-ms", "60", "--to-ms", "120"]);
        assert!(
            part.contains("m3") && !part.contains("m4"),
            "{}: {part}",
            format.title()
        );
        let story = text("t", format, &["--story-of", "request 7"]);
        assert!(
            story.len() > 100 && !story.contains("m4"),
            "{}: {story}",
            format.title()
        );
    }
}

/// The text of a PDF without whitespace, since `pdftotext` can only guess word boundaries.
fn read_pdf(path: &Path) -> String {
    run_successfully(
        Command::new("pdftotext")
            .args(["-enc", "UTF-8", "-raw"])
            .arg(path)
            .arg("-"),
    )
    .split_whitespace()
    .collect()
}

/// Calls `check` with the name, the scene and the PDF of every built-in scenario.
fn for_each_pdf(check: impl Fn(&str, &Scene, &[u8])) {
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            let name = format!("{}-{}", lab.spec().id, builtin.id);
            let run =
                lightcone_core::engine::run(parse(&builtin.json()).expect("the scenario is valid"));
            let index = DiagramIndex::of(&run);
            let view = figure_view(
                &run,
                &index,
                default_view(run.scenario()).axis,
                FigurePreset::Column,
                None,
            );
            let scene = lay_out(&run, &index, &view, &run.frame());
            check(
                &name,
                &scene,
                &pdf::write(&scene, Theme::Light, &name, PDF_FONTS),
            );
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_scenario_gives_a_complete_pdf() {
    for_each_pdf(|name, _, page| {
        assert!(
            page.starts_with(b"%PDF-1.") && page.ends_with(b"%%EOF"),
            "{name}"
        )
    });
}

#[test]
fn sequence_diagrams_follow_the_level_of_detail() {
    for format in ["mmd", "puml"] {
        let text = |args: &[&str]| {
            stdout(&lightcone(
                &[
                    &["render", "raft-lock/intro", "-o", "-", "--format", format],
                    args,
                ]
                .concat(),
            ))
        };
        let levels = ["overview", "summary", "all"].map(|detail| text(&["--detail", detail]));
        assert!(levels.is_sorted_by(|a, b| a.len() < b.len()), "{format}");
        assert!(
            levels
                .iter()
                .chain([&text(&["--preset", "page"])])
                .all(|text| text.contains(": Step 2: "))
        );
        let default = text(&[]);
        assert_eq!(
            levels[2].matches("->").count(),
            default.matches("->").count()
        );
        assert!(!default.contains(": Step "));
    }
}

#[test]
fn unreadable_text_gets_one_warning() {
    let warnings = |label: &str, extension: &str| {
        let log = temp_file(
            "letters.log",
            &format!("A {{\"A\":1}} {label}\nA {{\"A\":2}} put {label}\n"),
        );
        let output = lightcone(&[
            "import",
            &log,
            "-o",
            &temp_path(&format!("letters.{extension}")).to_string_lossy(),
        ]);
        assert!(output.status.success());
        stderr(&output).matches("U+").count()
    };
    assert_eq!([warnings("выборы λ", "tex"), warnings("中", "tex")], [0, 1]);
    for extension in ["png", "pdf", "typ"] {
        // Unicode has not assigned this code point.
        assert_eq!(
            [
                warnings("Zoë →", extension),
                warnings("\u{50000}", extension)
            ],
            [0, 1],
            "{extension}"
        );
    }
}

#[test]
fn a_pdf_keeps_the_colours_of_emoji() {
    fn fill<const RED: u8>(scene: &Scene, scale: f32) -> Option<Vec<u8>> {
        Some([RED, 0, 0, 255].repeat((scene.width * scale * scene.height * scale) as usize))
    }
    let mut scene = Scene {
        width: 100.0,
        height: 27.0,
        ..Scene::default()
    };
    scene
        .items
        .push(lightcone_diagram::layout::painter::Font::PLAIN.item((6.0, 15.0), "❌".into()));
    let has_colours = |rasterise: pdf::Rasterise| {
        let file = pdf::write(
            &scene,
            Theme::Light,
            "",
            FontFiles {
                rasterise,
                ..PDF_FONTS
            },
        );
        String::from_utf8_lossy(&file).contains("/SMask")
    };
    assert!(has_colours(fill::<255>) && !has_colours(fill::<0>));
}

#[test]
fn a_sequence_diagram_has_the_arrows_and_steps_of_its_figure() {
    for (lab, builtin) in LABS.iter().flat_map(|lab| {
        lab.spec()
            .scenarios
            .iter()
            .take(4)
            .map(move |one| (lab, one))
    }) {
        let name = format!("{}/{}", lab.spec().id, builtin.id);
        let run =
            lightcone_core::engine::run(parse(&builtin.json()).expect("the scenario is valid"));
        let index = DiagramIndex::of(&run);
        let view = figure_view(&run, &index, Axis::Story, FigurePreset::Page, None);
        let drawn = lay_out(&run, &index, &view, &run.frame())
            .arrows
            .into_iter()
            .filter(|arrow| !arrow.link);
        let drawn = BTreeSet::from_iter(drawn.map(|arrow| (arrow.message, arrow.copy, arrow.end)));
        let text = ExportFormat::Mermaid
            .write_view(&run, &index, &view)
            .expect("Mermaid is a sequence diagram");
        let arrows = text
            .lines()
            .filter(|line| line.starts_with("    p") && !line.starts_with("    participant"));
        assert_eq!(arrows.count(), drawn.len(), "{name}: {text}");
        assert_eq!(
            text.matches(": Step ").count(),
            view.selection.excerpt.events.len(),
            "{name}"
        );
    }
}
