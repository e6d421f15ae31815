//! Parses `/proc/PID/mountinfo`.
//!
//! ```text
//! ID PARENT DEVICE ROOT POINT OPTIONS [TAG...] - TYPE SOURCE SUPERBLOCK-OPTIONS
//! ```

use std::fmt::Display;
use std::fs;
use std::path::PathBuf;

use super::entry;

/// The characters that the kernel escapes in a path. The backslash must be decoded last.
const ESCAPES: [(&str, &str); 4] =
    [(r"\040", " "), (r"\011", "\t"), (r"\012", "\n"), (r"\134", r"\")];

/// The directory `root` of a device, mounted at `point`.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct MountEntry {
    /// `MAJOR:MINOR`
    pub(crate) device: String,
    pub(crate) root: PathBuf,
    pub(crate) point: PathBuf,
    pub(crate) file_system: String,
    pub(crate) is_writable: bool,
    /// Every mount of the file system is read-only, as after a disk error.
    pub(crate) has_read_only_superblock: bool,
}

/// Returns the mounts that a process sees, in the kernel's order.
pub(crate) fn mounts(pid: impl Display) -> Vec<MountEntry> {
    let table = fs::read(entry(pid, "mountinfo")).unwrap_or_default();
    String::from_utf8_lossy(&table).lines().filter_map(MountEntry::parse).collect()
}

impl MountEntry {
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let (mount, superblock) = line.split_once(" - ")?;
        let fields = Vec::from_iter(mount.split(' '));
        let [_, _, device, root, point, options, ..] = fields[..] else { return None };
        let fields = Vec::from_iter(superblock.split(' '));
        let [file_system, .., superblock_options] = fields[..] else { return None };
        Some(Self {
            device: device.to_owned(),
            root: unescape(root),
            point: unescape(point),
            file_system: file_system.to_owned(),
            is_writable: options.starts_with("rw"),
            has_read_only_superblock: superblock_options.split(',').next() == Some("ro"),
        })
    }
}

fn unescape(field: &str) -> PathBuf {
    let mut path = field.to_owned();
    for (escape, character) in ESCAPES {
        path = path.replace(escape, character);
    }
    path.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_number_of_tags_is_skipped() {
        let expected = Some(MountEntry {
            device: "8:1".into(),
            root: "/a b".into(),
            point: r"/c\d".into(),
            file_system: "ext4".into(),
            is_writable: true,
            has_read_only_superblock: true,
        });
        for tags in ["", " shared:1", " shared:1 master:2"] {
            let line = format!(r"3 1 8:1 /a\040b /c\134d rw,noatime{tags} - ext4 /dev/sda1 ro,acl");
            assert_eq!(MountEntry::parse(&line), expected, "{line}");
        }
        assert_eq!(MountEntry::parse("3 1 8:1 /"), None);
    }

    #[test]
    fn each_escape_is_decoded_once() {
        for (field, path) in [
            (r"/a\011b\012", "/a\tb\n"),
            (r"/etcd\134x2ddata", r"/etcd\x2ddata"),
            (r"/\134040", r"/\040"),
            (r"/\134134", r"/\134"),
        ] {
            assert_eq!(unescape(field), PathBuf::from(path));
        }
    }
}
