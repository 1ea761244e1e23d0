//! Connects the Python interpreter and its watchdog.

use crate::child::report_watchdog_to_parent;
use crate::terminal::{print_message, show_progress};
use lightcone_labs::program;
use lightcone_labs::program::Interpreter;
use lightcone_python::watchdog::{self, MeteredAllocator};
use std::sync::Mutex;

#[global_allocator]
static ALLOCATOR: MeteredAllocator = MeteredAllocator;

/// Lets programs run. If the watchdog stops one, the command ends with status 2.
pub(crate) fn install() {
    watchdog::install(|reason, line| {
        // Several threads of a search may be stopped at once.
        static FIRST: Mutex<()> = Mutex::new(());
        let _first = FIRST.lock();
        show_progress("");
        report_watchdog_to_parent(&reason.cause(line));
        print_message(format!("{}.", reason.describe(line)));
        // `std::process::exit` would run the destructors of an interpreter that is in the middle of
        // a call.
        signal_hook::low_level::exit(2)
    });
    let call = |request: &[u8]| {
        watchdog::start_thread();
        lightcone_python::call_natively(request)
    };
    program::install(Interpreter {
        is_available: || true,
        call,
    });
}
