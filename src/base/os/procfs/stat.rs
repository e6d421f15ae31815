//! Parses `/proc/PID/stat`, and reads the clocks to which its times refer.

use std::fmt::Display;
use std::fs;

use super::entry;

/// Linux fixes the clock ticks of this file at this rate.
const TICKS_PER_SECOND: f64 = 100.0;

#[derive(Debug, PartialEq)]
pub(crate) struct Stat {
    /// The letter that `ps` prints, such as `T` for a stopped process.
    pub(crate) state: char,
    pub(crate) parent: i32,
    pub(crate) cpu_seconds: f64,
    /// The seconds from the boot to the start of the process.
    pub(crate) start_seconds: f64,
    pub(crate) virtual_bytes: u64,
    pub(crate) resident_pages: u64,
}

impl Stat {
    pub(crate) fn read(pid: impl Display) -> Option<Self> {
        Self::parse(&fs::read(entry(pid, "stat")).ok()?)
    }

    /// The line is `PID (NAME) STATE PARENT ...`, and the name can hold any bytes.
    fn parse(line: &[u8]) -> Option<Self> {
        let after_name = str::from_utf8(line.rsplit(|byte| *byte == b')').next()?).ok()?;
        let fields = Vec::from_iter(after_name.split_whitespace());
        // The numbers are those of proc(5).
        let field = |number: usize| fields.get(number - 3).copied();
        let ticks = |number| field(number)?.parse::<f64>().ok();
        Some(Self {
            state: field(3)?.chars().next()?,
            parent: field(4)?.parse().ok()?,
            cpu_seconds: (ticks(14)? + ticks(15)?) / TICKS_PER_SECOND,
            start_seconds: ticks(22)? / TICKS_PER_SECOND,
            virtual_bytes: field(23)?.parse().ok()?,
            resident_pages: field(24)?.parse().ok()?,
        })
    }
}

/// Returns the seconds since a process started.
pub(crate) fn process_age(pid: u64) -> Option<f64> {
    let stat = Stat::read(pid)?;
    let uptime: f64 = fs::read_to_string("/proc/uptime").ok()?.split(' ').next()?.parse().ok()?;
    Some(uptime - stat.start_seconds)
}

/// Returns the time of the boot, in Unix seconds.
pub(crate) fn boot_time() -> Option<f64> {
    let text = fs::read_to_string("/proc/stat").ok()?;
    text.lines().find_map(|line| line.strip_prefix("btime "))?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_name_may_hold_any_bytes() {
        let rest = b") S 1 7 7 0 -1 4194304 100 0 0 0 150 50 0 0 20 0 4 0 1000 8192 3 0\n";
        let expected = Some(Stat {
            state: 'S',
            parent: 1,
            cpu_seconds: 2.0,
            start_seconds: 10.0,
            virtual_bytes: 8192,
            resident_pages: 3,
        });
        for start in [&b"7 (etcd"[..], b"7 (a) b (c", b"7 (\xff\n"] {
            assert_eq!(Stat::parse(&[start, rest].concat()), expected);
        }
        assert_eq!(Stat::parse(b"7 (x) S 1"), None);
    }
}
