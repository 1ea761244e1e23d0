//! Commands and options of the export dialog.

use lightcone_core::views::diagram::Preset;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::export::{Form, Source};

/// The part of the run to export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum What {
    /// The visible part.
    Seen,
    /// The events leading to a violation or to the scenario's key moment.
    Telling,
    /// Everything simulated so far.
    Whole,
    /// A time range, inclusive.
    Stretch,
    /// The causal past of the chosen events, themselves included.
    Past,
}

/// The export options.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Choice {
    pub form: Form,
    pub what: What,
    /// The range for [`What::Stretch`].
    pub stretch_us: (u64, u64),
    /// `None` uses the size on screen.
    pub size: Option<Preset>,
    pub theme: Theme,
    /// PNG pixels per picture unit, from 1 to 4.
    pub scale: u8,
    /// Adds lab, title and seed below the picture.
    pub caption: bool,
    /// Adds the run's link to the caption.
    pub link: bool,
    /// Animates an SVG.
    pub plays: bool,
}

impl Choice {
    /// The default options.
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

    /// The options for a one-click figure.
    pub(crate) fn figure() -> Choice {
        let first = Choice::first(Theme::Print);
        Choice { form: Form::Png, what: What::Telling, size: Some(Preset::Page), caption: true, ..first }
    }

    pub(crate) fn is_picture(&self) -> bool {
        self.form.source() == Source::Scene
    }

    pub(crate) fn is_text(&self) -> bool {
        !matches!(self.form, Form::Png | Form::Pdf)
    }
}

/// The kind of embed code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Line {
    Frame,
    /// The custom element of `lightcone-run.js`, with its script tag.
    Element,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ExportCommand {
    Open,
    Close,
    Save(Choice),
    CopyPicture(Choice),
    CopyText(Choice),
    /// Copies embed code.
    CopyLine(Line),
}
