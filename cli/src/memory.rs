//! Tells when the memory is about to run out, because a failed allocation ends the process at once.

/// What a batch of records and the result may need.
const RESERVE_BYTES_MIN: u64 = 64 << 20;

/// The bytes in a line such as `MemAvailable:  1024 kB` of a file in Linux's `/proc`.
fn bytes_in(path: &str, key: &str) -> Option<u64> {
    let text = std::fs::read_to_string(path).ok()?;
    let value = text.lines().find_map(|line| line.strip_prefix(key))?;
    let kilobytes: u64 = value.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kilobytes * 1024)
}

/// Whether the system or a limit such as `ulimit -v` leaves too little room to go on.
pub(crate) fn is_nearly_full() -> bool {
    // A growing list doubles, so the next allocation can be a good part of all earlier ones.
    let used = bytes_in("/proc/self/status", "VmRSS:").unwrap_or(0);
    let reserve = RESERVE_BYTES_MIN + used / 2;

    // Linux grants more than it has, and later kills the process, so a trial alone is not enough.
    let available = bytes_in("/proc/meminfo", "MemAvailable:");
    let mut trial = Vec::<u8>::new();
    let is_granted = usize::try_from(reserve).is_ok_and(|bytes| trial.try_reserve(bytes).is_ok());
    std::hint::black_box(trial);
    !is_granted || available.is_some_and(|available| available < reserve)
}
