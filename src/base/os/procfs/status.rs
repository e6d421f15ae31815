//! Parses `/proc/PID/status`, which has one `Name: value` on each line.

use std::fs;
use std::path::Path;

use super::entry;

/// The `status` file of a process or a thread.
pub(crate) struct ProcStatus(String);

impl ProcStatus {
    pub(crate) fn read(file: &Path) -> Option<Self> {
        fs::read_to_string(file).ok().map(Self)
    }

    fn field(&self, name: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':')).map(str::trim)
    }

    pub(crate) fn is_in_uninterruptible_wait(&self) -> bool {
        self.field("State").is_some_and(|state| state.starts_with('D'))
    }

    pub(crate) fn context_switches(&self) -> u64 {
        let names = ["voluntary_ctxt_switches", "nonvoluntary_ctxt_switches"];
        names.iter().filter_map(|name| self.field(name)?.parse::<u64>().ok()).sum()
    }

    fn innermost_pid(&self) -> Option<i32> {
        self.field("NSpid")?.split_whitespace().next_back()?.parse().ok()
    }
}

/// Returns the ID that a process has in its own PID namespace.
pub(crate) fn innermost_pid(pid: i32) -> Option<i32> {
    ProcStatus::read(&entry(pid, "status"))?.innermost_pid()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_found_by_name() {
        let text = "Name:\tetcd\nState:\tD (disk sleep)\nNSpid:\t4711\t1\n\
                    voluntary_ctxt_switches:\t30\nnonvoluntary_ctxt_switches:\t4\n";
        let status = ProcStatus(text.to_owned());
        assert!(status.is_in_uninterruptible_wait());
        assert_eq!(status.context_switches(), 34);
        assert_eq!(status.innermost_pid(), Some(1));
        assert!(!ProcStatus("State:\tS (sleeping)\n".to_owned()).is_in_uninterruptible_wait());
    }
}
