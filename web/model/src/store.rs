//! Shared state with a version counter, so that components can compare properties cheaply.

use crate::session::{Session, Viewer};
use std::cell::{Cell, Ref, RefCell};
use std::rc::Rc;

/// Shared state. Every [`Store::change`] increments its version.
pub struct Store<T = Session> {
    inner: RefCell<T>,
    version: Cell<u64>,
    /// The version after the last change that was not a frame of playback.
    version_without_playback: Cell<u64>,
    on_change: Box<dyn Fn(&T)>,
}

impl<T: 'static> Store<T> {
    /// Calls `on_change` now and after every change.
    pub fn new(inner: T, on_change: impl Fn(&T) + 'static) -> Rc<Store<T>> {
        on_change(&inner);
        Rc::new(Store {
            inner: RefCell::new(inner),
            version: Cell::new(0),
            version_without_playback: Cell::new(0),
            on_change: Box::new(on_change),
        })
    }

    pub fn read(&self) -> Ref<'_, T> {
        self.inner.borrow()
    }

    /// Runs `change`, increments the version and calls `on_change`, even if nothing has changed.
    /// No result of [`Store::read`] may be alive during the call.
    pub fn change<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        self.version_without_playback.set(self.version.get() + 1);
        self.change_by_playback(change)
    }

    /// Like [`Store::change`], for a frame of playback.
    pub(crate) fn change_by_playback<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        let mut inner = self.inner.borrow_mut();
        let result = change(&mut inner);
        // `on_change` reads the state, so the mutable borrow must end first.
        drop(inner);

        self.version.set(self.version.get() + 1);
        (self.on_change)(&self.inner.borrow());
        result
    }

    /// Makes all components render again, although the state is unchanged.
    pub(crate) fn mark_changed(&self) {
        self.version.set(self.version.get() + 1);
        self.version_without_playback.set(self.version.get());
    }

    /// A handle with the current version, for use as a property.
    pub fn model(self: &Rc<Self>) -> Model<T> {
        Model {
            store: Rc::clone(self),
            version: self.version.get(),
        }
    }

    /// For a component that shows nothing that changes while a run plays, such as the cursor or the
    /// records of a live run.
    pub fn model_without_playback(self: &Rc<Self>) -> Model<T> {
        Model {
            store: Rc::clone(self),
            version: self.version_without_playback.get(),
        }
    }
}

impl Store {
    /// Like [`Store::change`], for a handler that must not change the document.
    pub fn view<R>(&self, change: impl FnOnce(&mut Viewer) -> R) -> R {
        self.change(|session| change(&mut session.viewer()))
    }
}

impl<T: Default> Default for Store<T> {
    fn default() -> Self {
        Store {
            inner: RefCell::default(),
            version: Cell::new(0),
            version_without_playback: Cell::new(0),
            on_change: Box::new(|_| {}),
        }
    }
}

/// A store as a property. A component renders again only if the version differs.
pub struct Model<T = Session> {
    store: Rc<Store<T>>,
    version: u64,
}

impl<T: 'static> Model<T> {
    pub fn get(&self) -> Ref<'_, T> {
        self.store.read()
    }
}

impl<T> Clone for Model<T> {
    // A derive would require `T: Clone`.
    fn clone(&self) -> Self {
        Model {
            store: Rc::clone(&self.store),
            version: self.version,
        }
    }
}

impl<T> PartialEq for Model<T> {
    // Compares versions, not contents.
    fn eq(&self, other: &Self) -> bool {
        self.version == other.version && Rc::ptr_eq(&self.store, &other.store)
    }
}
