//! Former names of methods, and released functions that nothing here calls, for code outside this
//! repository.

use crate::ExportFormat;
use lightcone_diagram::scene::Scene;
use lightcone_engine::Run;
use lightcone_trace::RecordId;

#[doc(hidden)]
impl ExportFormat {
    pub const fn ending(self) -> &'static str {
        self.extension()
    }
    pub fn of_ending(extension: &str) -> Option<ExportFormat> {
        Self::from_extension(extension)
    }
    pub fn of_records(self, run: &Run, ids: &[RecordId]) -> Option<String> {
        self.write_records(run, ids)
    }
}

/// Adds the legend and the note below a picture, unless it has them already.
#[doc(hidden)]
pub fn add_legend(scene: &mut Scene, _run: &Run) {
    lightcone_diagram::legend::add_footer(scene);
}
