//! A LaTeX document that draws a picture, using only the `article` class and `tikz`.
//!
//! TeX's fonts differ from the one the layout measured, so texts that would be too wide are
//! condensed to fit.

use super::tex_escape::escape_letter;
use super::{
    HALO_WIDTH, HATCH_WIDTH, alphabet_macros, angle_degrees, hatch_lines, points_per_unit,
    tex_escape,
};
use crate::to_single_line;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};
use lightcone_diagram::write::svg::format_number;
use std::collections::BTreeSet;
use std::fmt::Write;

/// Macros for scalable fonts, fitted text, halos and unsupported characters.
const MACROS: &str = r"
\DeclareFontFamily{OT1}{lightcone}{}
\DeclareFontShape{OT1}{lightcone}{m}{n}{<-8.5>cmss8<8.5-9.5>cmss9<9.5-11>cmss10<11-15>cmss12<15->cmss17}{}
\DeclareFontShape{OT1}{lightcone}{b}{n}{<->cmssbx10}{}
\DeclareFontShape{OML}{cmm}{m}{it}{<->cmmi10}{}
\DeclareFontShape{OMS}{cmsy}{m}{n}{<->cmsy10}{}
% Condenses text that is wider than the available space.
\newcommand\lcfit[2]{\sbox0{#2}\ifdim\wd0>#1bp\relax\resizebox{#1bp}{\height}{\usebox0}\else\usebox0\fi}
% [options]{position}{m or b}{size}{width}{text}
\newcommand\lctext[6][]{\node[inner sep=0pt,outer sep=0pt,anchor=base west,#1] at (#2)
  {\fontsize{#4bp}{#4bp}\usefont{OT1}{lightcone}{#3}{n}\lcfit{#5}{#6}};}
% Adds an outline in the background colour, if the engine supports it.
\newcommand\lchalo[6][]{\lctext[#1]{#2}{#3}{#4}{#5}{\rlap{\color{lcpaper}\lcstroke{#6}}#6}}
\ifdefined\pdfliteral
  \newcommand\lcstroke[1]{\pdfliteral direct{1 Tr \lchalowidth\space w 1 j 1 J}#1\pdfliteral direct{0 Tr}}
\else\ifdefined\pdfextension
  \newcommand\lcstroke[1]{\pdfextension literal direct{1 Tr \lchalowidth\space w 1 j 1 J}#1\pdfextension literal direct{0 Tr}}
\else
  \newcommand\lcstroke[1]{}
\fi\fi
% Prints the Unicode code point of a character that the OT1 fonts lack.
\newcommand\lcunknown[1]{{\fontsize{5bp}{5bp}\selectfont U+#1}}
";

/// Writes a document with one page the size of the picture.
pub fn write(scene: &Scene, theme: Theme, title: &str) -> String {
    let unit_pt = points_per_unit(scene);
    let w = format_number(scene.width * unit_pt);
    let h = format_number(scene.height * unit_pt);
    let mut out = format!("% {}\n", to_single_line(title));
    out += "% Drawn by Lightcone. pdflatex produces one page the size of the figure. To use it in a document, copy\n\
            % everything between the dashed lines into the preamble, and the tikzpicture into the body.\n\
            \\documentclass{article}\n\\usepackage{tikz}\n\\pagestyle{empty}\n";
    let _ = writeln!(
        out,
        "\\setlength\\paperwidth{{{w}bp}}\\setlength\\paperheight{{{h}bp}}"
    );
    out += "\\ifdefined\\pdfpagewidth\\pdfpagewidth=\\paperwidth\\pdfpageheight=\\paperheight\\fi\n\
            \\ifdefined\\pagewidth\\pagewidth=\\paperwidth\\pageheight=\\paperheight\\fi\n\
            \\hoffset=-1in \\voffset=-1in \\oddsidemargin=0pt \\topmargin=0pt \\headheight=0pt \\headsep=0pt \\footskip=0pt\n\
            \\topskip=0pt \\parindent=0pt \\textwidth=\\paperwidth \\textheight=\\paperheight \\maxdepth=0pt\n\
            % ---------------------------------------------------------------------------------------";
    out += MACROS;
    let macros_end = out.len();
    let _ = writeln!(
        out,
        "\\newcommand\\lchalowidth{{{}}}",
        format_number(HALO_WIDTH * unit_pt)
    );
    let _ = writeln!(
        out,
        "\\definecolor{{lcpaper}}{{HTML}}{{{}}}",
        html_colour(theme, ColourRole::Paper)
    );
    let inks: BTreeSet<String> = scene
        .items
        .iter()
        .map(|item| html_colour(theme, item.ink))
        .collect();
    for ink in inks
        .into_iter()
        .chain([html_colour(theme, ColourRole::Hatch)])
    {
        let _ = writeln!(out, "\\definecolor{{lc{ink}}}{{HTML}}{{{ink}}}");
    }
    out += "% ---------------------------------------------------------------------------------------\n\\begin{document}%\n";
    let _ = writeln!(out, "\\begin{{tikzpicture}}[x=1bp,y=-1bp,line join=round]");
    let _ = writeln!(out, "\\useasboundingbox (0,0) rectangle ({w},{h});");
    let _ = writeln!(out, "\\fill[lcpaper] (0,0) rectangle ({w},{h});");

    let writer = TikzWriter { unit_pt, theme };
    let mut clipped = false;
    for item in &scene.items {
        if item.clipped != clipped
            && let Some(clip) = scene.clip
        {
            clipped = item.clipped;
            if clipped {
                let _ = writeln!(out, "\\begin{{scope}}\\clip {};", writer.format_rect(&clip));
            } else {
                out += "\\end{scope}\n";
            }
        }
        // Some letters are written as commands, so a search for the label would not find it. If
        // the label has such a letter, repeat it in a comment.
        if let Shape::Text { text, .. } = &item.shape
            && text
                .chars()
                .any(|c| !c.is_ascii() && escape_letter(c).is_some())
        {
            let _ = writeln!(out, "% {}", to_single_line(text));
        }
        out += &writer.format_item(item);
    }
    if clipped {
        out += "\\end{scope}\n";
    }
    out.insert_str(macros_end, alphabet_macros(&out[macros_end..]));
    out + "\\end{tikzpicture}%\n\\end{document}\n"
}

/// A colour in xcolor's `HTML` model.
fn html_colour(theme: Theme, ink: ColourRole) -> String {
    theme.hex(ink).trim_start_matches('#').to_uppercase()
}

struct TikzWriter {
    /// Points per scene unit.
    unit_pt: f32,
    theme: Theme,
}

impl TikzWriter {
    fn format_length(&self, value: f32) -> String {
        format_number(value * self.unit_pt)
    }

    fn format_point(&self, p: Point) -> String {
        format!("({},{})", self.format_length(p.0), self.format_length(p.1))
    }

    fn format_rect(&self, r: &Rect) -> String {
        format!(
            "{} rectangle {}",
            self.format_point((r.x, r.y)),
            self.format_point((r.x + r.w, r.y + r.h))
        )
    }

    fn format_hatching(&self, r: &Rect, alpha: &str) -> String {
        let ink = html_colour(self.theme, ColourRole::Hatch);
        let clip = self.format_rect(r);
        let width = self.format_length(HATCH_WIDTH);
        let mut out =
            format!("\\begin{{scope}}\\clip {clip};\\draw[lc{ink},line width={width}bp{alpha}]");
        for (a, b) in hatch_lines(r) {
            out += &format!(" {}--{}", self.format_point(a), self.format_point(b));
        }
        out + ";\\end{scope}\n"
    }

    fn format_item(&self, item: &SceneItem) -> String {
        let ink = format!("lc{}", html_colour(self.theme, item.ink));
        let alpha = if item.alpha < 0.995 {
            format!(",opacity={}", format_number(item.alpha))
        } else {
            String::new()
        };
        let path = |points: &[Point]| {
            Vec::from_iter(points.iter().map(|p| self.format_point(*p))).join("--")
        };
        let circle = |at: Point, r: f32| {
            let at = self.format_point(at);
            let r = self.format_length(r);
            format!("{at} circle[radius={r}bp]")
        };
        let stroke =
            |width: f32| format!("{ink},line width={}bp{alpha}", self.format_length(width));
        match &item.shape {
            // A blank text has zero height, and TeX cannot resize such a box, so leave it out.
            Shape::Text { text, .. }
                if text.chars().all(|c| c.is_whitespace() || c.is_control()) =>
            {
                String::new()
            }
            Shape::Line {
                from,
                to,
                width,
                dash,
            } => {
                let dash = dash.map_or(String::new(), |(on, off)| {
                    format!(
                        ",dash pattern=on {}bp off {}bp",
                        self.format_length(on),
                        self.format_length(off)
                    )
                });
                format!(
                    "\\draw[{}{dash}] {};\n",
                    stroke(*width),
                    path(&[*from, *to])
                )
            }
            Shape::Fill(r) => format!("\\fill[{ink}{alpha}] {};\n", self.format_rect(r)),
            Shape::Hatched(r) => self.format_hatching(r, &alpha),
            Shape::Polygon(p) => format!("\\fill[{ink}{alpha}] {}--cycle;\n", path(p)),
            Shape::Outline { points, width } => {
                format!(
                    "\\filldraw[fill=lcpaper,draw={}] {}--cycle;\n",
                    stroke(*width),
                    path(points)
                )
            }
            Shape::Disc { at, r } => format!("\\fill[{ink}{alpha}] {};\n", circle(*at, *r)),
            Shape::Ring {
                at,
                r,
                width,
                filled,
            } => {
                let fill = if *filled { "fill=lcpaper," } else { "" };
                let stroke = stroke(*width);
                let circle = circle(*at, *r);
                format!("\\draw[{fill}draw={stroke}] {circle};\n")
            }
            Shape::Path { points, width } => {
                format!("\\draw[{}] {};\n", stroke(*width), path(points))
            }
            Shape::Text {
                at,
                size,
                bold,
                anchor,
                text,
                halo,
                along,
            } => {
                let mut options = format!("text={ink}");
                options += match anchor {
                    TextAnchor::Start => "",
                    TextAnchor::Middle => ",anchor=base",
                    TextAnchor::End => ",anchor=base east",
                };
                let angle = angle_degrees(*along);
                if angle != 0.0 {
                    let _ = write!(options, ",rotate={}", format_number(-angle));
                }
                if !alpha.is_empty() {
                    let _ = write!(options, ",text {}", alpha.trim_start_matches(','));
                }
                let max_width = self.format_length(text_width(text, *size, *bold).max(1.0));
                let command = if *halo { "lchalo" } else { "lctext" };
                let weight = if *bold { 'b' } else { 'm' };
                let place = format!("{},{}", self.format_length(at.0), self.format_length(at.1));
                let escaped = tex_escape(text);
                format!(
                    "\\{command}[{options}]{{{place}}}{{{weight}}}{{{}}}{{{max_width}}}{{{escaped}}}\n",
                    self.format_length(*size)
                )
            }
        }
    }
}
