//! The options of the open dialog.

use lightcone_model::features::export::ExportOptions;
use std::cell::Cell;
use std::rc::Rc;
use yew::html::ImplicitClone;
use yew::prelude::*;

/// Handlers read and change the options through this, and not a copy from their last render. A
/// figure takes a while to lay out, so the user may act again before the next one.
#[derive(Clone)]
pub(super) struct OptionsHandle {
    latest: Rc<Cell<ExportOptions>>,
    render: UseForceUpdateHandle,
}

impl PartialEq for OptionsHandle {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.latest, &other.latest)
    }
}

impl ImplicitClone for OptionsHandle {}

impl OptionsHandle {
    pub(super) fn get(&self) -> ExportOptions {
        self.latest.get()
    }

    /// An event handler that changes the options.
    pub(super) fn edit<T>(&self, edit: impl Fn(&mut ExportOptions, T) + 'static) -> Callback<T> {
        let handle = self.clone();
        Callback::from(move |value| {
            let mut options = handle.get();
            edit(&mut options, value);
            handle.latest.set(options);
            handle.render.force_update();
        })
    }
}

#[hook]
pub(super) fn use_options(initial: ExportOptions) -> OptionsHandle {
    OptionsHandle {
        latest: use_memo((), |()| Cell::new(initial)),
        render: use_force_update(),
    }
}
