//! Parses `/proc/locks`.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};

use super::entry;

/// A lock that was taken with `flock`.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Flock {
    /// The process that took the lock. It may have exited, and left the lock to a child.
    pub(crate) pid: u32,
    pub(crate) is_shared: bool,
    /// `MAJOR:MINOR:INODE`, with the device numbers in hexadecimal.
    file: String,
}

/// Returns the locks that are held, and not those that a process waits for.
pub(crate) fn flocks() -> Vec<Flock> {
    let Ok(file) = File::open("/proc/locks") else { return Vec::new() };
    // The kernel resumes at a position in its list, and skips a lock if an earlier one is released
    // between two reads. `read_to_string` starts with a tiny read, but a buffer gets a whole page.
    let lines = BufReader::new(file).lines().map_while(Result::ok);
    lines.filter_map(|line| Flock::parse(&line)).collect()
}

impl Flock {
    fn parse(line: &str) -> Option<Self> {
        let fields = Vec::from_iter(line.split_whitespace());
        // This pattern skips waiting processes, whose lines have a further field, `->`.
        let [_, "FLOCK", _, kind, pid, file, ..] = fields[..] else { return None };
        Some(Self { pid: pid.parse().ok()?, is_shared: kind == "READ", file: file.to_owned() })
    }

    pub(crate) fn has_inode(&self, inode: u64) -> bool {
        self.file.ends_with(&format!(":{inode}"))
    }

    pub(crate) fn has_device(&self, device: rustix::fs::Dev) -> bool {
        let (major, minor) = (rustix::fs::major(device), rustix::fs::minor(device));
        self.file.starts_with(&format!("{major:02x}:{minor:02x}:"))
    }

    /// Returns whether a descriptor of the process has a lock on the same file.
    pub(crate) fn is_held_by(&self, pid: u32) -> bool {
        let field = format!(" {} ", self.file);
        let mut descriptors = fs::read_dir(entry(pid, "fdinfo")).into_iter().flatten().flatten();
        descriptors
            .any(|info| fs::read_to_string(info.path()).is_ok_and(|text| text.contains(&field)))
    }
}

#[cfg(test)]
mod tests {
    use rustix::fs::makedev;

    use super::*;

    #[test]
    fn only_held_flocks_are_listed() {
        for (line, expected) in [
            ("1: FLOCK  ADVISORY  WRITE 41 fd:01:5120 0 EOF", Some((41, false))),
            ("2: FLOCK  ADVISORY  READ 42 fd:01:5120 0 EOF", Some((42, true))),
            ("2: -> FLOCK  ADVISORY  WRITE 43 fd:01:5120 0 EOF", None),
            ("3: OFDLCK ADVISORY  WRITE -1 fd:01:5121 0 EOF", None),
        ] {
            assert_eq!(
                Flock::parse(line).map(|lock| (lock.pid, lock.is_shared)),
                expected,
                "{line}"
            );
        }
    }

    #[test]
    fn device_is_hexadecimal_and_inode_is_decimal() {
        let lock = Flock::parse("1: FLOCK  ADVISORY  WRITE 41 fd:01:5120 0 EOF").unwrap();
        assert!(lock.has_inode(5120) && !lock.has_inode(120));
        assert!(lock.has_device(makedev(253, 1)) && !lock.has_device(makedev(253, 2)));
    }
}
