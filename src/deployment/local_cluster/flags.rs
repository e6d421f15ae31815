//! The flags that are passed through to etcd, and the variables that are hidden from it.

use std::ffi::OsStr;

use super::error::Error;

const PER_MEMBER: &str = "each member needs its own value";
const RELAYED: &str = "`ekd cluster` relays and observes the members through their plaintext URLs";
const TLS: &str = "`ekd cluster` must reach the members; use --auto-mtls";

/// Flags that would take a member out of the cluster's control.
const NEVER: [(&str, &str); 14] = [
    ("version", "etcd would only print its version"),
    ("config-file", "etcd would then ignore the flags that form the cluster"),
    ("wal-dir", "`ekd cluster` keeps the WAL in the member's data directory"),
    ("listen-peer-urls", RELAYED),
    ("listen-metrics-urls", RELAYED),
    ("peer-auto-tls", RELAYED),
    ("peer-cert-file", RELAYED),
    ("peer-client-cert-auth", RELAYED),
    ("auto-tls", TLS),
    ("cert-file", TLS),
    ("key-file", TLS),
    ("trusted-ca-file", TLS),
    ("discovery", "the members are local"),
    ("discovery-srv", "the members are local"),
];

/// Flags that make sense for the start of one member, but not for all members.
const ONE_MEMBER: [&str; 9] = [
    "name",
    "data-dir",
    "listen-client-urls",
    "listen-client-http-urls",
    "advertise-client-urls",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "initial-cluster-state",
    "force-new-cluster",
];

/// Returns the name in `-name`, `--name` or `--name=value`.
pub(crate) fn name(argument: &str) -> Option<&str> {
    let body = argument.strip_prefix("--").or_else(|| argument.strip_prefix('-'))?;
    body.split('=').next()
}

pub(super) fn is_given(flags: &[String], wanted: &str) -> bool {
    flags.iter().any(|flag| name(flag) == Some(wanted))
}

/// Returns the last value of a flag that is not a boolean.
pub(crate) fn value<'a>(flags: &'a [String], wanted: &str) -> Option<&'a str> {
    let at = flags.iter().rposition(|flag| name(flag) == Some(wanted))?;
    let inline = flags[at].split_once('=').map(|(_, value)| value);
    inline.or_else(|| flags.get(at + 1).map(String::as_str))
}

/// Checks the flags for all members.
pub(crate) fn check_for_cluster(flags: &[String]) -> Result<(), Error> {
    check_for_member(flags)?;
    match ONE_MEMBER.iter().find(|name| is_given(flags, name)) {
        Some(name) => Err(Error::ManagedFlag { name: (*name).to_owned(), reason: PER_MEMBER }),
        None => Ok(()),
    }
}

/// Checks the flags for one start of one member.
pub(super) fn check_for_member(flags: &[String]) -> Result<(), Error> {
    match NEVER.iter().find(|(name, _)| is_given(flags, name)) {
        Some((name, reason)) => Err(Error::ManagedFlag { name: (*name).to_owned(), reason }),
        None => Ok(()),
    }
}

/// Returns whether an inherited variable could configure a member or redirect its traffic.
pub(crate) fn is_hidden_variable(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    // Keep ETCD_UNSUPPORTED_ARCH, because etcd 3.4 does not start on arm64 without it.
    name.starts_with("ETCD_") && name != "ETCD_UNSUPPORTED_ARCH"
        || name.to_ascii_lowercase().ends_with("_proxy")
        || name == "NOTIFY_SOCKET"
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags(line: &str) -> Vec<String> {
        line.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn flags_are_found_in_every_go_spelling() {
        assert_eq!(value(&flags("--data-dir=a -data-dir b --debug"), "data-dir"), Some("b"));
        assert_eq!(value(&flags("--data-dir a=b"), "data-dir"), Some("a=b"));
        assert!(check_for_cluster(&flags("--initial-cluster-token name")).is_ok());
        for line in ["-name a", "--force-new-cluster", "--config-file=etcd.yml"] {
            assert!(check_for_cluster(&flags(line)).is_err(), "{line}");
        }
        assert!(check_for_member(&flags("--force-new-cluster")).is_ok());
    }
}
