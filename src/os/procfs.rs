//! Reads the files of Linux under `/proc`.

use std::fs;

/// Returns the seconds since a process started. Only Linux tells.
pub(crate) fn process_age(pid: u64) -> Option<f64> {
    /// Linux fixes the clock ticks in `/proc/PID/stat` at this rate.
    const TICKS_PER_SECOND: f64 = 100.0;
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The name before this parenthesis can contain spaces.
    let ticks: f64 = stat.rsplit_once(") ")?.1.split(' ').nth(19)?.parse().ok()?;
    let uptime: f64 = fs::read_to_string("/proc/uptime").ok()?.split(' ').next()?.parse().ok()?;
    Some(uptime - ticks / TICKS_PER_SECOND)
}
