//! Suggests the command, flag or format that the user probably meant, in native mode.

use clap::Command;

use super::annotation::{takes_program, target};
use super::{DASH_HINT, FlagError, Grammar, usage};
use crate::cmd::definitions::sibling;

/// Names that other tools use for the same action. Only commands that exist are suggested.
const COMMAND_SYNONYMS: &[&[&str]] = &[
    &["ls", "list", "dir", "keys", "list-bucket"],
    &["rm", "del", "delete", "remove", "rmdir", "revoke"],
    &["get", "cat", "read", "show", "describe"],
    &["put", "set", "write", "mk", "create", "add", "grant"],
    &["cp", "copy"],
    &["mv", "move", "rename"],
    &["grep", "find", "search"],
    &["revert", "rollback", "undo", "undelete"],
    &["history", "log"],
    &["whoami", "can-i"],
    &["diff", "compare"],
    &["export", "dump"],
    &["import", "load"],
    &["browse", "ui", "tui"],
    &["defrag", "defragment"],
    &["verify", "fsck"],
    &["salvage", "repair", "recover"],
    &["status", "info"],
    &["health", "cluster-health", "ping"],
    &["timetolive", "ttl"],
    &["keep-alive", "renew"],
    &["context", "config", "ctx"],
    &["member", "members"],
    &["use", "switch"],
    &["deselect", "unset"],
];

/// Each flag, and what other tools call it.
const FLAG_SYNONYMS: &[(&str, &[&str])] = &[
    ("write-out", &["output", "format", "json", "yaml"]),
    ("out", &["o", "output"]),
    ("format", &["o", "ojson", "oyaml"]),
    ("endpoints", &["e", "host", "server", "url", "peers"]),
    ("prefix", &["r", "recursive"]),
    ("namespace", &["n"]),
    ("file", &["f"]),
    ("user", &["u", "username"]),
    ("rev", &["revision"]),
    ("to-rev", &["revision", "to-revision"]),
    ("cacert", &["ca", "ca-file", "trusted-ca-file"]),
    ("cert", &["cert-file"]),
    ("key", &["key-file"]),
    ("command-timeout", &["timeout"]),
    ("insecure-skip-tls-verify", &["insecure"]),
];

/// kubectl's flags, and how to get their effect with `--pod`.
const KUBECTL_FLAGS: [(&str, &str); 3] = [
    ("n", NAMESPACE_HINT),
    ("namespace", NAMESPACE_HINT),
    ("kubeconfig", "for --pod, name the file in the variable KUBECONFIG"),
];
const NAMESPACE_HINT: &str = "to name a Pod's namespace, use --pod NAMESPACE/NAME";

/// Guesses at the command that prints the WAL, which is a separate program.
const WAL_COMMANDS: [&str; 3] = ["wal", "dump-wal", "dump-logs"];

/// `ekutl` cannot compact. A compaction is a raft entry, so it takes a running server.
const COMPACT_HINT: &str = "to compact and defragment a stopped single member, run \
                            `test -d DIR/member && ekd run --data-dir DIR -- ekctl defrag \
                            --compact --disarm`; for a running cluster, use `ekctl compaction`";

const CERTIFICATES_HINT: &str = "`ekctl doctor` checks the certificates that the members serve, and \
                                 `ekutl doctor` on a member's host checks its certificate files";
const COMPARE_HINT: &str = "`ekutl diff A B` compares the keys of two inputs, and `ekutl doctor \
                            DIR...` compares the data directories of a cluster's members";
const HEALTH_HINT: &str = "`wait` waits for a key; to wait until the members are healthy, run \
                           `ekctl endpoint health --cluster --wait-for-ready --command-timeout 1m`";

/// The flags of the `backup` command of etcdctl and etcdutl 3.5 and earlier.
const OLD_BACKUP_FLAGS: [&str; 5] =
    ["data-dir", "backup-dir", "wal-dir", "backup-wal-dir", "with-v3"];
const OLD_BACKUP_HINT: &str = "this flag belongs to the `backup` command that etcd 3.6 removed; to \
                               back up a running cluster, use `ekctl snapshot save FILE`";

/// These only print a pointer to `ekutl`.
const MOVED: [&str; 2] = ["ekctl snapshot status", "ekctl snapshot restore"];

impl<'c> Grammar<'c> {
    /// Returns the full names of the commands that `typed` may mean after `path`.
    pub(super) fn similar_commands(&self, path: &[&'c Command], typed: &str) -> Vec<String> {
        let parent = path[path.len() - 1];
        let prefix = self.native_path(path);
        let group = COMMAND_SYNONYMS.iter().find(|group| group.contains(&typed));
        let is_synonym =
            |name: &str| name == typed || group.is_some_and(|group| group.contains(&name));
        let mut found = search(parent, &prefix, 1, &is_synonym);
        if found.is_empty() {
            found = search(parent, &prefix, 2, &is_synonym);
            if let Some((name, other)) = self.in_sibling(path) {
                found.extend(search(&other, &name, 2, &is_synonym));
            }
        }
        if path.len() == 1 && WAL_COMMANDS.contains(&typed) {
            found.push("ek-dump-logs".to_owned());
        }
        found
    }

    /// Returns how to do the job of a command that this tool lacks.
    pub(super) fn missing_command_hint(
        &self,
        path: &[&'c Command],
        typed: &str,
    ) -> Option<&'static str> {
        if !self.is_native() {
            return None;
        }
        match (self.native_path(path).as_str(), typed) {
            ("ekutl", "compact" | "compaction") => Some(COMPACT_HINT),
            ("ekctl snapshot", "verify") => {
                Some("to check a snapshot for damage, run `ekutl verify FILE`")
            }
            ("ekctl" | "ekutl", "certs" | "cert" | "certificates") => Some(CERTIFICATES_HINT),
            ("ekutl", "compare") => Some(COMPARE_HINT),
            // These two are commands of bbolt, which users reach through `ekutl bbolt`.
            ("ek-dump-db", "compact") => {
                Some("to shrink the database of a stopped member, run `ekutl defrag DATA_DIR`")
            }
            ("ek-dump-db", "surgery") => Some(
                "to recover the keys of a damaged database, run `ekutl salvage FILE --out \
                 recovered.db`",
            ),
            ("ekctl", "log") => Some("`ekctl history --last 20 -w table` lists the latest changes"),
            _ => None,
        }
    }

    pub(super) fn flag_hints(&self, path: &[&'c Command], error: &FlagError) -> Vec<String> {
        let command = path[path.len() - 1];
        let unknown = match error {
            FlagError::UnknownLong(name) | FlagError::UnknownShort { name, .. } => Some(name),
            FlagError::Syntax(_) | FlagError::Other(_) => None,
            FlagError::Wait(_) => return vec!["say how long to wait, as in --wait 2m".into()],
            FlagError::NoFormat(_) if self.all_flags(path).find(b"out").is_some() => {
                return vec!["to name the output file, pass --out".into()];
            }
            FlagError::NoFormat(_) if takes_program(command) => {
                return vec![super::lock_flags::HINT.to_owned()];
            }
            FlagError::NoFormat(_) => None,
            FlagError::PrefixSwitch(_) => {
                return vec!["--prefix is a switch here; pass the prefix as an argument".into()];
            }
        };
        if command.get_name() == "wait" && unknown.is_some_and(|name| name == "for") {
            return vec![HEALTH_HINT.to_owned()];
        }
        let is_old_backup_flag = unknown.is_some_and(|it| OLD_BACKUP_FLAGS.contains(&it.as_str()));
        if is_old_backup_flag && command.get_name() == "backup" {
            return vec![OLD_BACKUP_HINT.to_owned()];
        }
        let mut hints = Vec::from_iter(unknown.and_then(|typed| self.similar_flag(path, typed)));
        if self.all_flags(path).find(b"pod").is_some() {
            let known = KUBECTL_FLAGS.iter().find(|(name, _)| unknown.is_some_and(|it| it == name));
            hints.extend(known.map(|(_, hint)| (*hint).to_owned()));
        }
        let may_be_argument = matches!(error, FlagError::Syntax(_))
            || (matches!(error, FlagError::UnknownShort { .. }) && hints.is_empty())
            || (unknown.is_some() && usage::usage_line(command).contains("[value]"));
        if unknown.is_some() && takes_program(command) {
            hints.push(super::lock_flags::HINT.to_owned());
        } else if may_be_argument && !command.has_subcommands() {
            hints.push(DASH_HINT.to_owned());
        }
        hints
    }

    fn similar_flag(&self, path: &[&'c Command], typed: &str) -> Option<String> {
        let flags = self.all_flags(path);
        let synonyms = FLAG_SYNONYMS.iter().filter(|(_, others)| others.contains(&typed));
        let mut found: Vec<_> =
            synonyms.filter_map(|(name, _)| flags.find(name.as_bytes())).collect();
        if found.is_empty() {
            if let Some((name, other)) = self.in_sibling(path)
                && flags.find(typed.as_bytes()).is_none()
                && other
                    .get_arguments()
                    .any(|arg| arg.get_long() == Some(typed) && target(arg).is_none())
            {
                return Some(format!("--{typed} is a flag of `{name}`"));
            }
            let names = flags.0.iter().filter(|flag| !flag.hidden).map(|flag| flag.name);
            found.extend(flags.find(closest(typed, names)?.as_bytes()));
        }
        let names = found.iter().map(|flag| match flag.short {
            Some(short) => format!("-{short} (--{})", flag.name),
            None => format!("--{}", flag.name),
        });
        Some(format!("did you mean {}?", names.collect::<Vec<_>>().join(" or ")))
    }

    /// Returns the full name and definition of the same command in the other tool.
    fn in_sibling(&self, path: &[&'c Command]) -> Option<(String, Command)> {
        let root = sibling(self.style.our_name)?;
        let mut names = path[1..].iter().map(|command| command.get_name());
        let command = names.try_fold(&root, |parent, name| parent.find_subcommand(name))?;
        let name = self.native_path(path).replacen(self.style.our_name, root.get_name(), 1);
        Some((name, command.clone()))
    }
}

/// Returns the full names of the matching commands, down to `depth` levels below `parent`.
fn search(
    parent: &Command,
    prefix: &str,
    depth: u8,
    is_match: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let mut found = Vec::new();
    for child in parent.get_subcommands().filter(|child| !child.is_hide_set()) {
        let name = format!("{prefix} {}", child.get_name());
        if is_match(child.get_name()) && !MOVED.contains(&name.as_str()) {
            found.push(name);
        } else if depth > 1 {
            found.extend(search(child, &name, depth - 1, is_match));
        }
    }
    found
}

pub(super) fn closest<'a>(typed: &str, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    names.filter_map(|name| Some((distance(typed, name)?, name))).min().map(|(_, name)| name)
}

/// Returns the edit distance if `typed` looks like a misspelling or the start of `name`.
fn distance(typed: &str, name: &str) -> Option<usize> {
    let typed = typed.to_lowercase().replace('_', "-");
    let distance = strsim::damerau_levenshtein(&typed, name);
    let is_start = typed.len() >= 3 && name.starts_with(&typed);
    (is_start || distance <= (typed.len() + 1) / 4).then_some(distance)
}
