//! A released function that nothing here calls, for code outside this repository.

use lightcone_diagram::scene::Scene;
use lightcone_engine::Run;

/// Adds the legend and the note below a picture, unless it has them already.
#[doc(hidden)]
pub fn add_legend(scene: &mut Scene, _run: &Run) {
    lightcone_diagram::legend::add_footer(scene);
}
