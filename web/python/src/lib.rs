//! The Python interpreter as a WebAssembly module of its own. `static/python.js` calls it.
//!
//! Its only import is a clock for the time limit, so a program cannot reach the page. It does without wasm-bindgen,
//! whose glue code cannot replace an instance after a trap.
#![cfg(target_arch = "wasm32")]

use lightcone_python::Host;
use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::{Cell, RefCell};

/// A call traps after this time. The interpreter's own limit is lower, but cannot interrupt a built-in function.
const MILLIS_MAX: f64 = 20_000.0;
const CLOCK_CHECK_INTERVAL: u32 = 1 << 16;

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    safe fn millis() -> f64;
}

thread_local! {
    /// The request, and after a call its answer.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static DEADLINE: Cell<f64> = const { Cell::new(f64::INFINITY) };
    static ALLOCATIONS: Cell<u32> = const { Cell::new(0) };
    static BYTES: Cell<usize> = const { Cell::new(0) };
}

/// Sets the buffer's length, keeping its contents, and returns its address.
#[unsafe(no_mangle)]
pub extern "C" fn buffer(length: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| {
        buffer.resize(length, 0);
        buffer.as_mut_ptr()
    })
}

/// Replaces the request in the buffer with its answer, and returns the answer's length.
#[unsafe(no_mangle)]
pub extern "C" fn call() -> usize {
    DEADLINE.set(millis() + MILLIS_MAX);
    BUFFER.set(lightcone_python::call(&BUFFER.take(), Host { millis: || millis() as u64, bytes: || BYTES.get() }));
    DEADLINE.set(f64::INFINITY);
    BUFFER.with_borrow(Vec::len)
}

/// Counts the bytes in use and watches the deadline.
struct Watchdog;

#[global_allocator]
static ALLOCATOR: Watchdog = Watchdog;

// SAFETY: both methods pass their arguments on to the system allocator unchanged.
unsafe impl GlobalAlloc for Watchdog {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        ALLOCATIONS.set(ALLOCATIONS.get().wrapping_add(1));
        if ALLOCATIONS.get().is_multiple_of(CLOCK_CHECK_INTERVAL) && millis() > DEADLINE.get() {
            std::arch::wasm32::unreachable();
        }
        BYTES.set(BYTES.get().wrapping_add(layout.size()));
        // SAFETY: the caller guarantees a valid layout.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        BYTES.set(BYTES.get().wrapping_sub(layout.size()));
        // SAFETY: the pointer came from `System.alloc` with this layout.
        unsafe { System.dealloc(pointer, layout) }
    }
}

/// RustPython only uses randomness to seed hash tables.
#[unsafe(no_mangle)]
unsafe extern "Rust" fn __getrandom_v03_custom(destination: *mut u8, length: usize) -> Result<(), getrandom::Error> {
    // SAFETY: getrandom passes a buffer of this length.
    unsafe { destination.write_bytes(0, length) };
    Ok(())
}
