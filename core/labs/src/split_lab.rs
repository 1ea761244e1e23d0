//! Lets the page list every lab, but download only the one that it runs.

use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Capabilities, InvalidValue, Lab, ScriptProfile};
use lightcone_spec::{LabSpec, LabSummary, Setup};

/// A crate's `LAB`, with its code in a part of its own. The page expects that part to be named by
/// the lab's id.
macro_rules! split_lab {
    ($id:literal, $module:ident) => {{
        #[lightcone_split::split_point($id)]
        fn load() -> &'static dyn Lab {
            &$module::LAB
        }
        &$crate::split_lab::SplitLab::new($module::SUMMARY, load)
    }};
}

pub(crate) use split_lab;

pub(crate) struct SplitLab {
    summary: LabSummary,
    load: fn() -> &'static dyn Lab,
}

impl SplitLab {
    pub(crate) const fn new(summary: LabSummary, load: fn() -> &'static dyn Lab) -> SplitLab {
        SplitLab { summary, load }
    }
}

impl Lab for SplitLab {
    fn spec(&self) -> &'static LabSpec {
        (self.load)().spec()
    }

    fn summary(&self) -> LabSummary {
        self.summary
    }

    fn machine(&self, setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue> {
        (self.load)().machine(setup)
    }

    fn capabilities(&self) -> &Capabilities {
        (self.load)().capabilities()
    }

    fn script_profile(&self) -> ScriptProfile {
        (self.load)().script_profile()
    }
}
