//! Simulates the split build at its laziest: a part arrives only when the page asks for it. So
//! every test also checks that the page runs no code that it has not downloaded.

use lightcone_model::page::parts::Part;
use lightcone_model::page::platform::Callback;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

thread_local! {
    static USED_PARTS: RefCell<BTreeSet<&'static str>> = RefCell::default();
}

#[derive(Default)]
pub(crate) struct Network {
    pub downloaded: RefCell<Vec<Part>>,
    /// Downloads wait for [`Network::finish_downloads`].
    pub is_slow: Cell<bool>,
    pending: RefCell<Vec<(Part, Callback<bool>)>>,
}

impl Network {
    pub(crate) fn has_part(&self, part: Part) -> bool {
        let downloaded = self.downloaded.borrow();
        downloaded.contains(&part) || (part != Part::Interpreter && downloaded.contains(&Part::All))
    }

    pub(crate) fn download(&self, part: Part, on_done: Callback<bool>) {
        self.pending.borrow_mut().push((part, on_done));
        if !self.is_slow.get() {
            self.finish_downloads(true);
        }
    }

    pub(crate) fn finish_downloads(&self, succeeded: bool) {
        for (part, on_done) in self.pending.take() {
            if succeeded {
                self.downloaded.borrow_mut().push(part);
            }
            on_done(succeeded);
        }
    }

    /// Runs code of the page, and fails if that passes a split point whose part is missing.
    pub(crate) fn checked<T>(&self, code: impl FnOnce() -> T) -> T {
        lightcone_split::set_loader(Some(|name| {
            _ = USED_PARTS.with_borrow_mut(|parts| parts.insert(name))
        }));
        let result = code();
        lightcone_split::set_loader(None);
        for name in USED_PARTS.take() {
            assert!(
                self.has_part(Part::Named(name)),
                "the page used the part `{name}` without waiting for it"
            );
        }
        result
    }
}
