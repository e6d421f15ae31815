//! Messages on stderr about the keys that a command could not handle as asked.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::Write;

use super::{count, escape};
use crate::cmd::output::{escape_controls, stderr};

const MAX_MESSAGES: usize = 20;
const LISTED_KEYS: usize = 5;

/// Prints a line on stderr. A closed stderr does not stop the command.
pub(crate) fn note(message: impl Display) {
    let _ = writeln!(stderr(), "{}", escape_controls(&message.to_string()));
}

/// Counts keys by message, and keeps the first few keys of each in key order.
#[derive(Debug, Default)]
pub(super) struct Tally(BTreeMap<String, (u64, Vec<Vec<u8>>)>);

impl Tally {
    pub(super) fn add(&mut self, message: impl Display, key: &[u8]) {
        let mut message = message.to_string();
        if self.0.len() >= MAX_MESSAGES && !self.0.contains_key(&message) {
            message = "other problems".into();
        }
        let (total, keys) = self.0.entry(message).or_default();
        *total += 1;
        keys.insert(keys.partition_point(|other| &other[..] < key), key.to_vec());
        keys.truncate(LISTED_KEYS);
    }

    pub(super) fn total(&self) -> u64 {
        self.0.values().map(|(total, _)| total).sum()
    }

    /// Prints `INTRO N keys: MESSAGE` for each message, followed by its keys.
    pub(super) fn print(&self, intro: impl Display) {
        for (message, (total, keys)) in &self.0 {
            note(format_args!("{intro} {}: {message}", count(*total, "key")));
            list(keys, *total);
        }
    }
}

fn list(keys: &[Vec<u8>], total: u64) {
    keys.iter().for_each(|key| note(format_args!("  {}", escape(key))));
    if let more @ 1.. = total - keys.len() as u64 {
        note(format_args!("  and {more} more"));
    }
}
