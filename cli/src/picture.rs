//! Writes scenes as files. PNG and PDF use the bundled font.

use crate::option_parsers::{number, one_of};
use crate::output::{is_stdout, write_file};
use crate::terminal::{Context, Failure, bail, input_error, warn};
use clap::builder::TypedValueParser;
use lightcone_cli::text_runs;
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg::{escape, write_plain};
use lightcone_export::ExportFormat;
use lightcone_export::picture::pdf;
use lightcone_export::picture::pdf::FontFiles;
use lightcone_export::picture::png::with_printed_width;
use lightcone_export::picture::source::{attach, attach_to_svg};
use lightcone_export::picture::{missing_characters_warning, tex, text_warning, typst};
use lightcone_scenario::Shared;
use resvg::tiny_skia;
use resvg::usvg::{self, fontdb};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Arc, LazyLock, Mutex};

pub(crate) const PICTURE_FORMATS: [ExportFormat; 5] = [
    ExportFormat::Svg,
    ExportFormat::Png,
    ExportFormat::Pdf,
    ExportFormat::Tex,
    ExportFormat::Typst,
];
/// PNG pixels per picture unit: the default, and 300 dpi for print.
const SCALE: f32 = 2.0;
const PRINT_SCALE: f32 = 300.0 / 96.0;
const PX_PER_MM: f32 = 96.0 / 25.4;

static REGULAR: &[u8] = include_bytes!("../../static/fonts/lightcone-sans-400.ttf");
static SEMIBOLD: &[u8] = include_bytes!("../../static/fonts/lightcone-sans-600.ttf");

/// The fonts to embed in a PDF.
pub(crate) const PDF_FONTS: FontFiles = FontFiles {
    regular: REGULAR,
    semibold: SEMIBOLD,
    rasterise: rasterise_text,
};

/// The largest width or height that common viewers can open.
const SIDE_PX_MAX: f32 = 16_384.0;
pub(crate) const WRITE_ERROR: &str = "cannot write the figure";

/// Writes an SVG as a PNG.
pub(crate) fn encode_png(scene: &Scene, svg: &str, scale: f32) -> Result<Vec<u8>, Failure> {
    let png = render_svg(svg, &load_fonts(scene), scale)?
        .encode_png()
        .context(WRITE_ERROR)?;
    Ok(with_printed_width(png, scene.millimetres))
}

/// Writes Typst, and warns about the characters that the installed fonts lack, because Typst does
/// not.
fn encode_typst(scene: &Scene, theme: Theme, title: &str) -> Vec<u8> {
    if pdf::first_missing_char(scene, REGULAR).is_some()
        && let Ok(tree) = parse_svg(&write_plain(scene, theme, ""), &load_fonts(scene))
    {
        warn_about_missing_glyphs(&tree);
    }
    typst::write(scene, theme, title).into_bytes()
}

/// Paints a line of a PDF with the system's fonts.
fn rasterise_text(scene: &Scene, scale: f32) -> Option<Vec<u8>> {
    let svg = write_plain(scene, Theme::Print, "");
    render_svg(&svg, &ALL_FONTS, scale)
        .ok()
        .map(tiny_skia::Pixmap::take)
}

/// The width in ems of a word in the system's fonts. A layout asks for the same few words very often.
pub(crate) fn shape_word(word: &str, _bold: bool) -> Option<f32> {
    static WIDTHS: Mutex<BTreeMap<String, Option<f32>>> = Mutex::new(BTreeMap::new());
    let measure = || {
        let text = format!(r#"<text font-size="1000">{}</text>"#, escape(word));
        let svg = format!(r#"<svg xmlns="http://www.w3.org/2000/svg">{text}</svg>"#);
        let tree = parse_svg(&svg, &ALL_FONTS).ok()?;
        let text = *texts_in(tree.root()).first()?;
        let is_complete = missing_glyphs(&tree).next().is_none();
        is_complete.then(|| text.bounding_box().width() / 1000.0)
    };
    let mut widths = WIDTHS.lock().expect("no thread panics while it measures");
    *widths.entry(word.into()).or_insert_with(measure)
}

/// The characters that no font has.
fn missing_glyphs(tree: &usvg::Tree) -> impl Iterator<Item = char> {
    texts_in(tree.root())
        .into_iter()
        .flat_map(usvg::Text::layouted)
        .flat_map(|span| &span.positioned_glyphs)
        .filter(|glyph| glyph.id.0 == 0)
        .flat_map(|glyph| glyph.text.chars())
}

/// Names each character once, however many slides or frames have it.
fn warn_about_missing_glyphs(tree: &usvg::Tree) {
    static WARNED: Mutex<BTreeSet<char>> = Mutex::new(BTreeSet::new());
    let mut warned = WARNED.lock().expect("no thread panics while it warns");
    let missing =
        Vec::from_iter(missing_glyphs(tree).filter(|&c| !c.is_ascii() && warned.insert(c)));
    missing_characters_warning(&missing, ExportFormat::Png)
        .into_iter()
        .for_each(warn);
}

fn texts_in(group: &usvg::Group) -> Vec<&usvg::Text> {
    let mut texts = Vec::new();
    for node in group.children() {
        match node {
            usvg::Node::Text(text) => texts.push(text.as_ref()),
            usvg::Node::Group(inner) => texts.extend(texts_in(inner)),
            _ => {}
        }
    }
    texts
}

fn parse_svg(svg: &str, fonts: &Arc<fontdb::Database>) -> Result<usvg::Tree, Failure> {
    let options = usvg::Options {
        font_family: "Lightcone Sans".into(),
        ..usvg::Options::default()
    };
    let database = Arc::clone(fonts);
    let resolvers = usvg::Resolvers {
        font: &usvg::FontdbResolver::new(|| database),
        ..usvg::Resolvers::default()
    };
    let parse = |svg: &str| usvg::Tree::from_str(svg, &options, &resolvers);
    let measure = |svg: &str| {
        Some(
            texts_in(parse(svg).ok()?.root())
                .first()?
                .bounding_box()
                .width(),
        )
    };
    let has_system_fonts = fonts.len() > [REGULAR, SEMIBOLD].len();
    let split = has_system_fonts
        .then(|| text_runs::split_texts(svg, &measure))
        .flatten();
    parse(split.as_deref().unwrap_or(svg)).context("cannot render the figure")
}

/// The bundled font, plus the system's fonts if the scene needs characters that it lacks.
pub(crate) fn load_fonts(scene: &Scene) -> Arc<fontdb::Database> {
    match pdf::first_missing_char(scene, REGULAR) {
        Some(_) => Arc::clone(&ALL_FONTS),
        None => Arc::new(bundled_fonts()),
    }
}

fn bundled_fonts() -> fontdb::Database {
    let mut fonts = fontdb::Database::new();
    fonts.load_font_data(REGULAR.to_vec());
    fonts.load_font_data(SEMIBOLD.to_vec());
    fonts
}

static ALL_FONTS: LazyLock<Arc<fontdb::Database>> = LazyLock::new(|| {
    let mut system = fontdb::Database::new();
    system.load_system_fonts();
    // Fallback takes the first face that has the character, whatever its style, so keep only
    // regular faces, sans-serif ones of normal width first.
    let is_plain = |face: &&fontdb::FaceInfo| {
        face.style == fontdb::Style::Normal && face.weight == fontdb::Weight::NORMAL
    };
    let mut faces = Vec::from_iter(system.faces().filter(is_plain).cloned());
    faces.sort_by_key(|face| {
        (
            !face.post_script_name.contains("Sans"),
            face.monospaced,
            face.stretch != fontdb::Stretch::Normal,
        )
    });

    let mut fonts = bundled_fonts();
    for face in faces {
        fonts.push_face_info(face);
    }
    Arc::new(fonts)
});

/// Rasterises an SVG, and warns if the fonts lack a character.
pub(crate) fn render_svg(
    svg: &str,
    fonts: &Arc<fontdb::Database>,
    scale: f32,
) -> Result<tiny_skia::Pixmap, Failure> {
    let tree = parse_svg(svg, fonts)?;
    let width = tree.size().width() * scale;
    let height = tree.size().height() * scale;
    if width > SIDE_PX_MAX || height > SIDE_PX_MAX {
        bail!("the PNG would be {width} × {height} px, but the limit is {SIDE_PX_MAX} px per side");
    }
    warn_about_missing_glyphs(&tree);

    let mut pixmap = tiny_skia::Pixmap::new(width.ceil() as u32, height.ceil() as u32)
        .ok_or_else(|| input_error("the figure has zero width or height"))?;
    // Stretch to whole pixels, or the last row and column would be partly transparent.
    let scale_x = pixmap.width() as f32 / tree.size().width();
    let scale_y = pixmap.height() as f32 / tree.size().height();
    resvg::render(
        &tree,
        tiny_skia::Transform::from_scale(scale_x, scale_y),
        &mut pixmap.as_mut(),
    );
    Ok(pixmap)
}

pub(crate) const FORMAT_HELP: &str = "File format [default: the file's extension, or svg for -]";

// The `--format` option of the commands that write only pictures. A doc comment would end up in
// their help.
#[derive(clap::Args)]
pub(crate) struct FormatOption {
    #[arg(long, help = FORMAT_HELP, value_parser = one_of(PICTURE_FORMATS.map(ExportFormat::extension), PICTURE_FORMATS))]
    format: Option<ExportFormat>,
}

impl FormatOption {
    /// The format in which to write a picture to `out`.
    pub(crate) fn for_path(&self, out: &Path) -> Result<ExportFormat, Failure> {
        output_format(out, self.format, &PICTURE_FORMATS)
    }
}

pub(crate) fn default_scale(preset: Option<FigurePreset>) -> f32 {
    if preset.is_some() { PRINT_SCALE } else { SCALE }
}

// The size of a figure of a log or a history.
#[derive(clap::Args)]
pub(crate) struct SizeOptions {
    /// A standard size for reports and talks
    #[arg(long, value_parser = one_of(FigurePreset::ALL.map(FigurePreset::name), FigurePreset::ALL), help_heading = "Size")]
    pub(crate) preset: Option<FigurePreset>,
    /// The width at which the figure wraps [default: 1200, or up to 1800 if it then has one row]
    #[arg(
        long,
        value_name = "PIXELS",
        conflicts_with = "preset",
        help_heading = "Size"
    )]
    #[arg(value_parser = number(200, 8000).map(|n| n as f32))]
    pub(crate) width: Option<f32>,
    /// Pixel density of a PNG, from 1 to 4
    #[arg(long, value_name = "N", value_parser = number(1, 4).map(|n| n as f32), help_heading = "Size")]
    scale: Option<f32>,
}

impl SizeOptions {
    /// Like [`save`], but a PNG that would be too large gets a lower density.
    pub(crate) fn save(
        &self,
        out: &Path,
        format: ExportFormat,
        scene: &Scene,
        theme: Theme,
        title: &str,
        svg: impl Fn() -> String,
    ) -> Result<(), Failure> {
        if format != ExportFormat::Png {
            return save(out, format, scene, theme, title, None, svg);
        }
        let side_px = scene.width.max(scene.height)
            * scene
                .millimetres
                .map_or(1.0, |mm| mm * PX_PER_MM / scene.width);
        let wanted = self.scale.unwrap_or(default_scale(self.preset));
        let largest = (SIDE_PX_MAX - 1.0) / side_px;
        if largest < wanted {
            warn(format!(
                "the PNG's density is {largest:.2} instead of {wanted}, to stay within \
                 {SIDE_PX_MAX} px per side"
            ));
        }
        write_file(out, &encode_png(scene, &svg(), wanted.min(largest))?)
    }
}

/// The format in which to write `out`: the chosen one, or else the one of `allowed` that matches
/// the file's extension.
pub(crate) fn output_format(
    out: &Path,
    requested: Option<ExportFormat>,
    allowed: &[ExportFormat],
) -> Result<ExportFormat, Failure> {
    if is_stdout(out) {
        return Ok(requested.unwrap_or(ExportFormat::Svg));
    }
    let by_extension = out
        .extension()
        .and_then(|extension| ExportFormat::from_extension(&extension.to_string_lossy()));
    requested
        .or(by_extension)
        .filter(|format| allowed.contains(format))
        .ok_or_else(|| {
            let extensions: Vec<String> = allowed
                .iter()
                .map(|format| format!(".{}", format.extension()))
                .collect();
            input_error(format!(
                "{}: the file extension must be one of {}",
                out.display(),
                extensions.join(" ")
            ))
        })
}

/// Writes a picture whose SVG the caller supplies. An SVG, PNG or PDF reopens as `source`.
pub(crate) fn save(
    out: &Path,
    format: ExportFormat,
    scene: &Scene,
    theme: Theme,
    title: &str,
    source: Option<&Shared>,
    svg: impl Fn() -> String,
) -> Result<(), Failure> {
    let bytes = match format {
        ExportFormat::Tex => {
            if let Some(warning) = text_warning(&[scene], format, &|_| true) {
                warn(warning);
            }
            tex::write(scene, theme, title).into_bytes()
        }
        ExportFormat::Typst => encode_typst(scene, theme, title),
        ExportFormat::Pdf => pdf::write(scene, theme, title, PDF_FONTS),
        ExportFormat::Png => encode_png(scene, &svg(), SCALE)?,
        _ => attach_to_svg(svg(), source).into_bytes(),
    };
    write_file(out, &attach(bytes, source))
}
