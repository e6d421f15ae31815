//! The fixed values of flags that are declared as plain strings.
//!
//! A flag with a clap `ValueEnum`, and an argument written as `<a|b>`, need no entry here.

use crate::base::release::{MIGRATABLE, READABLE, UPGRADE_TARGETS};

/// Returns the values of a flag (`--name`) or of a placeholder in a usage line.
pub(in crate::cmd) fn fixed_values(tool: &str, name: &str) -> Vec<String> {
    match (tool, name) {
        ("ekctl", "--etcd-version") => UPGRADE_TARGETS.names(),
        (_, "--etcd-version") => READABLE.names(),
        (_, "--target-version") => MIGRATABLE.names(),
        _ => words(tool, name).iter().map(ToString::to_string).collect(),
    }
}

fn words(tool: &str, name: &str) -> &'static [&'static str] {
    match (tool, name) {
        ("ek-dump-db", "--write-out") => &["text", "json"],
        ("ek-dump-db", "--format" | "--format-value") => {
            &["auto", "ascii-encoded", "hex", "bytes", "redacted"]
        }
        ("ek-dump-db", "--parse-format") => &["ascii-encoded", "hex"],
        ("ek-dump-db", "bucket") => &[
            "alarm",
            "auth",
            "authRoles",
            "authUsers",
            "cluster",
            "key",
            "lease",
            "members",
            "members_removed",
            "meta",
        ],
        ("ekd", "--auto-compaction-mode") => &["periodic", "revision"],
        ("ekd", "--initial-cluster-state") => &["new", "existing"],
        ("ekd", "--log-format") => &["json", "console"],
        ("ekd", "--log-level") => &["debug", "info", "warn", "error"],
        ("ekd", "--metrics") => &["basic", "extensive"],
        ("ekd", "--tls-min-version" | "--tls-max-version") => &["TLS1.2", "TLS1.3"],
        (_, "--as") => &["db", "snapshot"],
        (_, "--by") => &["prefix", "resource", "namespace"],
        (_, "--compress") => &["auto", "gzip", "zstd"],
        (_, "--consistency") => &["l", "s"],
        (_, "--isolation") => &["c", "r", "s", "ss"],
        (_, "--load") => &["s", "m", "l", "xl"],
        (_, "--stm-locker") => &["stm", "lock-client", "lock-rpc"],
        (_, "permission type") => &["read", "write", "readwrite"],
        _ => &[],
    }
}
