//! The age keys of a run. They protect nothing.

use std::path::{Path, PathBuf};

use crate::backup::BackupKeyring;
use crate::format::input::encryption::{Identities, Recipients};

const KEYS: [(&str, &str); 3] = [
    (
        "age1sjhvap7v2lftsp2dl8305fv7lz6tsjkhzt7auhrhjwv7ysqf5vvszs7m9u",
        "AGE-SECRET-KEY-1PWZKGNM2L0WAPR6UXY7KQ7DZGTV3VNHHLVQLAP7JGMT257MZK0FQZF20GM",
    ),
    (
        "age1np78fweh2y85zp233nef666a80a4psrn9pza0277w436fz4n6gdqparxv7",
        "AGE-SECRET-KEY-1RGGLR0G7LQ9TU624F5CP6RHW6MMEC6G40P66ARYD7LVJ64F6PZXQLM5627",
    ),
    (
        "age14nx4rk4tyhf3grqg92rvrgvnwk728eu7x5054a0t8d726nmc3csqd84854",
        "AGE-SECRET-KEY-1X7XWEMVTXC2PWRD6DZK0JT0C6J2SWC37CXQJDPV68JEA8SGX7W9S0ZGA8J",
    ),
];
pub(super) const COUNT: usize = KEYS.len();

/// Returns the identities of the first `count` keys.
pub(super) fn identities(directory: &Path, count: usize) -> Identities {
    let write = |(recipient, identity): &(&str, &str)| {
        let path = directory.join(recipient);
        std::fs::write(&path, identity).map(|()| path).unwrap()
    };
    Identities::new(KEYS[..count].iter().map(write).collect())
}

/// Returns the keyring of a recorder that knows `count` keys, and encrypts to the last of them.
pub(super) fn keyring(directory: &Path, count: usize) -> BackupKeyring {
    let recipient = KEYS[..count].last().map(|(recipient, _)| PathBuf::from(recipient));
    let recipients = Recipients::parse(recipient.as_slice()).unwrap();
    BackupKeyring::for_writing(identities(directory, count), recipients).unwrap()
}
