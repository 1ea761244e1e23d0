//! Writes a figure for print.

#[doc(hidden)]
pub use crate::released::export::ExportFormat;

#[doc(hidden)]
pub use lightcone_export::{ExportSource, selected_records};

/// Writes a scene in print formats.
pub mod picture {
    #[doc(inline)]
    pub use crate::released::export::lay_out_with_caption;

    #[doc(hidden)]
    pub use crate::released::export::{missing_characters_warning, text_warning};

    #[doc(hidden)]
    pub use lightcone_export::picture::{
        LegendSymbol, Page, add_caption, add_legend, caption_words, tex_escape, wrap_text,
    };

    /// PDF.
    #[cfg(feature = "pdf")]
    pub mod pdf {
        #[doc(inline)]
        pub use lightcone_export::picture::pdf::{FontFiles, write};

        #[doc(hidden)]
        pub use lightcone_export::picture::pdf::{Rasterise, first_missing_char, write_pages};
    }

    /// LaTeX with TikZ.
    pub mod tex {
        #[doc(inline)]
        pub use lightcone_export::picture::tex::write;
    }

    /// Typst.
    pub mod typst {
        #[doc(inline)]
        pub use lightcone_export::picture::typst::write;

        #[doc(hidden)]
        pub use lightcone_export::picture::typst::quote;
    }

    #[doc(hidden)]
    pub mod source {
        pub use lightcone_export::picture::source::{attach, attach_to_svg, decode_source};
    }
}

#[doc(hidden)]
pub mod csv {
    pub use lightcone_export::csv::{FIRST_COLUMNS, LAST_COLUMN, write};
}

#[doc(hidden)]
pub mod history {
    pub use lightcone_export::history::{ClientHistory, write};
}

#[doc(hidden)]
pub mod jsonl {
    pub use lightcone_export::jsonl::write;
}

#[doc(hidden)]
pub mod mermaid {
    pub use lightcone_export::mermaid::{escape, write};
}

#[doc(hidden)]
pub mod plantuml {
    pub use lightcone_export::plantuml::{escape, write};
}

#[doc(hidden)]
pub mod shiviz {
    pub use lightcone_export::shiviz::{PARSER, write};
}

#[doc(hidden)]
pub mod table {
    pub use lightcone_export::table::{TableFormat, TextTable, escape_markdown};
}
