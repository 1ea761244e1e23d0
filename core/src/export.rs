//! Writes a figure for print.

/// Writes a scene in print formats.
pub mod picture {
    use lightcone_diagram::scene::Scene;
    use lightcone_diagram::{Caption, DiagramIndex, DiagramView, RunFigure};
    use lightcone_engine::Run;
    use lightcone_trace::frame::Frame;

    #[doc(inline)]
    pub use lightcone_export::picture::Page;

    /// Lays out a view with its legend, its `caption`, the numbered sentences of its steps, and the
    /// run's outcome.
    pub fn lay_out_with_caption(
        run: &Run,
        index: &DiagramIndex,
        view: DiagramView,
        frame: &Frame,
        caption: &str,
    ) -> Scene {
        let caption = Caption::plain(caption);
        RunFigure::new(run, index, &view, frame, Some(&caption)).scene
    }

    /// PDF.
    #[cfg(feature = "pdf")]
    pub mod pdf {
        #[doc(inline)]
        pub use lightcone_export::picture::pdf::{FontFiles, write};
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
    }
}
