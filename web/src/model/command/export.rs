//! What a person can ask of the run in a form for other programs: which form, what of the run, and how it looks.

use lightcone_core::views::diagram::Preset;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::export::{Form, Source};

/// What of a run leaves the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum What {
    /// What is in sight.
    Seen,
    /// The part that tells most: what leads to a broken rule, or to the moment that a scenario is about.
    Telling,
    /// All that is known of the run.
    Whole,
    /// A stretch of time, both ends included.
    Stretch,
    /// The causal past of the chosen events, themselves included.
    Past,
}

/// A form, and how it is made.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Choice {
    /// The form.
    pub form: Form,
    /// What of the run.
    pub what: What,
    /// Where a chosen stretch begins and ends, in microseconds.
    pub stretch_us: (u64, u64),
    /// A size for reports; none for the size on the screen.
    pub size: Option<Preset>,
    /// The colours.
    pub theme: Theme,
    /// Pixels of a PNG for each unit of the picture, from 1 to 4.
    pub scale: u8,
    /// Whether lab, title and seed stand under the picture.
    pub caption: bool,
    /// Whether the link to the run stands there, too.
    pub link: bool,
    /// Whether an SVG plays.
    pub plays: bool,
}

impl Choice {
    /// What is offered first.
    pub(crate) fn first(theme: Theme) -> Choice {
        Choice {
            form: Form::Svg,
            what: What::Seen,
            stretch_us: (0, 0),
            size: None,
            theme,
            scale: 2,
            caption: false,
            link: false,
            plays: false,
        }
    }

    /// A figure for a report, without further questions.
    pub(crate) fn figure() -> Choice {
        let first = Choice::first(Theme::Print);
        Choice { form: Form::Png, what: What::Telling, size: Some(Preset::Page), caption: true, ..first }
    }

    /// Whether it is a picture.
    pub(crate) fn is_picture(&self) -> bool {
        self.form.source() == Source::Scene
    }

    /// Whether it is a text that other programs read, and can be copied as one.
    pub(crate) fn is_text(&self) -> bool {
        !matches!(self.form, Form::Png | Form::Pdf)
    }
}

/// A line of HTML.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Line {
    /// An iframe.
    Frame,
    /// The element of `lightcone-run.js`, with the script that makes it one.
    Element,
}

/// A wish about what leaves the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ExportCommand {
    /// The choices are shown.
    Open,
    /// They are put away.
    Close,
    /// A file.
    Save(Choice),
    /// The picture, as pixels on the clipboard.
    CopyPicture(Choice),
    /// The text, on the clipboard.
    CopyText(Choice),
    /// A line of HTML that shows the run in another page, on the clipboard.
    CopyLine(Line),
}
