//! Lists the processes, and reads the small files in `/proc/PID`.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::PathBuf;
use std::{fs, io};

/// Returns the path of a file in `/proc/PID`. `pid` can also be `self`.
pub(crate) fn entry(pid: impl Display, name: &str) -> PathBuf {
    format!("/proc/{pid}/{name}").into()
}

pub(crate) fn pids() -> impl Iterator<Item = u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

pub(crate) fn program_name(pid: u32) -> Option<String> {
    Some(fs::read_to_string(entry(pid, "comm")).ok()?.trim().to_owned())
}

/// Returns the processes whose program is called `name`.
pub(crate) fn processes_named(name: &str) -> impl Iterator<Item = u64> {
    pids().filter(move |pid| program_name(*pid).is_some_and(|own| own == name)).map(u64::from)
}

/// Returns the program and its arguments, which can hold passwords.
pub(crate) fn command_line(pid: impl Display) -> io::Result<Vec<String>> {
    Ok(words(&fs::read(entry(pid, "cmdline"))?))
}

/// Returns the variables with which a process started. Their values can be secrets.
pub(crate) fn environment(pid: u32) -> io::Result<BTreeMap<String, String>> {
    Ok(variables(&fs::read(entry(pid, "environ"))?))
}

fn words(bytes: &[u8]) -> Vec<String> {
    String::from_utf8_lossy(bytes).split_terminator('\0').map(str::to_owned).collect()
}

fn variables(bytes: &[u8]) -> BTreeMap<String, String> {
    let words = words(bytes);
    let pairs = words.iter().filter_map(|word| word.split_once('='));
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// Returns the files that a process has open. A socket is `socket:[INODE]`, and the name of a
/// removed file ends in ` (deleted)`.
pub(crate) fn open_files(pid: u64) -> Vec<PathBuf> {
    let entries = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    entries.filter_map(|entry| fs::read_link(entry.path()).ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_line_keeps_empty_arguments() {
        assert_eq!(words(b"etcd\0--name\0\0a b\0"), ["etcd", "--name", "", "a b"]);
        assert!(words(b"").is_empty());
    }

    #[test]
    fn variable_name_ends_at_the_first_equals_sign() {
        let expected =
            [("A", "m1=url"), ("B", "")].map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(variables(b"A=m1=url\0junk\0B=\0"), BTreeMap::from(expected));
    }
}
