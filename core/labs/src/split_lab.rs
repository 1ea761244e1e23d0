//! Lets the page list every lab, but download only the code of the one that it runs.

use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Capabilities, InvalidValue, Lab, LabFor, Presentation, ScriptProfile};
use lightcone_spec::{LabSpec, Setup};

/// A crate's `LAB`, with its code in a part of its own. The page expects that part to be named by
/// the lab's id.
macro_rules! split_lab {
    ($id:literal, $module:ident) => {{
        #[lightcone_split::split_point($id)]
        fn load() -> &'static dyn Lab {
            &$module::LAB
        }
        &$crate::split_lab::SplitLab::new(&$module::LAB, load)
    }};
}

pub(crate) use split_lab;

pub(crate) struct SplitLab {
    spec: fn() -> &'static LabSpec,
    load: fn() -> &'static dyn Lab,
}

impl SplitLab {
    /// Only the lab's type is used. Keeping the reference would pull in all its code.
    pub(crate) const fn new<P: Presentation>(
        _lab: &LabFor<P>,
        load: fn() -> &'static dyn Lab,
    ) -> SplitLab {
        SplitLab {
            spec: P::spec,
            load,
        }
    }
}

impl Lab for SplitLab {
    fn spec(&self) -> &'static LabSpec {
        (self.spec)()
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
