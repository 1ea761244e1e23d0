//! Measures the memory that a call allocates.

use lightcone_python_rpc::{CALL_MEGABYTES_MAX, StopReason};
use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;

thread_local! {
    /// The bytes that this thread's call may still allocate; `None` between calls.
    static BYTES_LEFT: Cell<Option<usize>> = const { Cell::new(None) };
}

pub(super) fn start_metering() {
    BYTES_LEFT.set(Some(CALL_MEGABYTES_MAX << 20));
}

pub(super) fn stop_metering() {
    BYTES_LEFT.set(None);
}

#[inline]
fn meter(freed: usize, allocated: usize) {
    let Some(left) = BYTES_LEFT.get() else { return };
    let left = left.saturating_add(freed).checked_sub(allocated);
    // Once the limit is exceeded, metering is off, so the handler can allocate.
    BYTES_LEFT.set(left);
    if left.is_none() {
        super::stop(StopReason::Memory, super::activity());
    }
}

/// The system's allocator. It stops a call before the allocation that would exceed the limit, since
/// Rust aborts if an allocation fails.
#[derive(Debug)]
pub struct MeteredAllocator;

// SAFETY: every method passes its arguments on to the system allocator unchanged, and stop handlers
// do not unwind.
unsafe impl GlobalAlloc for MeteredAllocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        meter(0, layout.size());
        // SAFETY: the caller's guarantees are those that `System` needs.
        unsafe { System.alloc(layout) }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        meter(0, layout.size());
        // SAFETY: as above.
        unsafe { System.alloc_zeroed(layout) }
    }

    #[inline]
    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        meter(layout.size(), size);
        // SAFETY: as above; the pointer came from `System`.
        unsafe { System.realloc(pointer, layout, size) }
    }

    #[inline]
    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        meter(layout.size(), 0);
        // SAFETY: as above; the pointer came from `System`.
        unsafe { System.dealloc(pointer, layout) }
    }
}
