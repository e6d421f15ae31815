//! Process metrics from `/proc`. Systems without it report none.

use std::fs;

use rustix::process::{Resource, getrlimit};

use crate::base::os::procfs::{self, Stat};

#[derive(Debug, Clone, Copy)]
pub(super) struct Process {
    pub(super) cpu_seconds: f64,
    pub(super) resident: u64,
    pub(super) virtual_memory: u64,
    pub(super) open_files: u64,
    pub(super) max_files: u64,
    /// The start time, in Unix seconds.
    pub(super) started: f64,
}

impl Process {
    /// Returns `None` if `/proc` is unavailable.
    pub(super) fn now() -> Option<Self> {
        let stat = Stat::read("self")?;
        // Exclude the descriptor that reads this directory.
        let open = fs::read_dir(procfs::entry("self", "fd")).ok()?.count().saturating_sub(1);
        Some(Self {
            cpu_seconds: stat.cpu_seconds,
            resident: stat.resident_pages.saturating_mul(rustix::param::page_size() as u64),
            virtual_memory: stat.virtual_bytes,
            open_files: open as u64,
            max_files: getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX),
            started: procfs::boot_time()? + stat.start_seconds,
        })
    }
}
