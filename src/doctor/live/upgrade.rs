//! Checks whether a rolling upgrade to an etcd release can begin.
//!
//! The minimum patch releases come from etcd's upgrade guides. Each listed flag or value makes the
//! target release exit at startup.

use std::fmt;

use super::finding::{Finding, Severity};
use super::survey::{Member, Survey, names};
use crate::client::Client;
use crate::client::members::reason;
use crate::schema::Version;

const CHECK: &str = "upgrade";

/// A minor release of etcd 3 that a cluster can be upgraded to.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Release {
    minor: i64,
    /// The oldest patch release of the previous minor version that may be upgraded to this one.
    min_patch: i64,
    /// The flags that the previous minor version accepts and this one rejects. `NAME=VALUE` matches
    /// one value, and a final `*` matches any rest.
    removed: &'static [&'static str],
}

const RELEASES: [Release; 3] = [
    Release {
        minor: 5,
        min_patch: 0,
        removed: &[
            "debug",
            "experimental-backend-bbolt-freelist-type",
            "log-output",
            "log-package-levels",
            "logger=capnslog",
            "next-cluster-version-compatible",
        ],
    },
    Release {
        minor: 6,
        min_patch: 32,
        removed: &[
            "discovery-fallback=proxy",
            "enable-v2",
            "experimental-enable-v2v3",
            "proxy",
            "proxy-*",
            "v2-deprecation=not-yet",
        ],
    },
    Release {
        minor: 7,
        min_patch: 11,
        removed: &["discovery", "discovery-proxy", "experimental-*"],
    },
];

impl Release {
    /// Parses `3.6`, `3.6.14` or `v3.6.14`.
    pub(crate) fn parse(text: &str) -> Option<&'static Self> {
        let version = Version::parse_release(text)?;
        RELEASES.iter().find(|release| (3, release.minor) == (version.major, version.minor))
    }
}

/// Returns the flags that a release has removed under one exact name.
#[cfg(test)]
pub(crate) fn removed_flag_names() -> impl Iterator<Item = &'static str> {
    let patterns = RELEASES.iter().flat_map(|release| release.removed).copied();
    patterns.filter(|pattern| !pattern.contains(['=', '*']))
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "3.{}", self.minor)
    }
}

/// What a member's command line shows. Its other flags can hold secrets, and are not kept.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Flags {
    /// The flags that the target release rejects.
    pub(super) removed: Vec<String>,
    /// etcd then ignores the other flags, and reads its settings from a file.
    pub(super) has_config_file: bool,
}

/// Reads the command line of the member chosen with [`Client::at`].
pub(super) async fn fetch_flags(member: &Client, target: &Release) -> Result<Flags, String> {
    #[derive(serde::Deserialize)]
    struct Vars {
        cmdline: Vec<String>,
    }
    let page = member.http_page("/debug/vars").await.map_err(|error| reason(&error))?;
    // The parser's message could quote the page.
    let vars: Vars = serde_json::from_str(&page).map_err(|_| "/debug/vars has no command line")?;
    Ok(find_flags(vars.cmdline.get(1..).unwrap_or_default(), target))
}

fn find_flags(args: &[String], target: &Release) -> Flags {
    let mut flags = Flags::default();
    for (at, arg) in args.iter().enumerate() {
        let Some(flag) = arg.strip_prefix("--").or_else(|| arg.strip_prefix('-')) else { continue };
        let next = args.get(at + 1).map_or("", String::as_str);
        let (name, value) = flag.split_once('=').unwrap_or((flag, next));
        if !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
            continue;
        }
        flags.has_config_file |= name == "config-file";
        let matched = RELEASES.iter().take_while(|release| release.minor <= target.minor);
        let shown = matched.flat_map(|release| release.removed).find_map(|pattern| {
            match (pattern.strip_suffix('*'), pattern.split_once('=')) {
                (Some(prefix), _) => name.starts_with(prefix).then_some(name),
                (_, Some(pair)) => (pair == (name, value)).then_some(*pattern),
                _ => (*pattern == name).then_some(name),
            }
        });
        flags.removed.extend(shown.map(|flag| format!("--{flag}")));
    }
    flags
}

pub(super) fn check(survey: &Survey, target: &Release) -> Vec<Finding> {
    let mut findings = versions(survey, target);
    findings.extend(flags(survey, target));
    let unchecked = survey.unreachable();
    if !unchecked.is_empty() || survey.member_list_error.is_some() {
        let list =
            if unchecked.is_empty() { "the other members".into() } else { names(&unchecked) };
        let message = format!("cannot check {list}; an upgrade needs a healthy cluster");
        findings.push(Finding::new(CHECK, Severity::Error, message));
    }
    let message = "v2 data, leftover members and old WAL entries are visible only in the files";
    findings.push(Finding::new(CHECK, Severity::Skipped, message).hint(format!(
        "run `ekutl doctor DATA_DIR --etcd-version {target}` for each member before you upgrade it"
    )));
    findings
}

/// Returns one finding per distinct problem, or one that there is none.
fn versions(survey: &Survey, target: &Release) -> Vec<Finding> {
    let previous = target.minor - 1;
    let oldest = format!("3.{previous}.{}", target.min_patch);
    let problem = |text: &str| match Version::parse(text).map(|it| (it.major, it.minor, it.patch)) {
        Some((3, minor, _)) if minor == target.minor => None,
        Some((3, minor, patch)) if minor == previous => (patch < target.min_patch)
            .then(|| format!("upgrade to {oldest} or a later 3.{previous} release first")),
        Some((3, minor, _)) if minor < previous => Some(format!(
            "etcd upgrades by one minor version at a time; upgrade to 3.{} first",
            minor + 1
        )),
        Some(_) => {
            Some(format!("{target} is older, so this is a downgrade; see `ekctl downgrade`"))
        }
        None => Some("this is not the version of an etcd release".to_owned()),
    };
    let by_version =
        group(survey.reachable().map(|(member, state)| (&state.status.version, member)));
    let mut findings = Vec::new();
    for (version, members) in &by_version {
        let Some(hint) = problem(version) else { continue };
        let message = format!("cannot go from {version} to {target} on {}", names(members));
        findings.push(Finding::new(CHECK, Severity::Error, message).hint(hint));
    }
    if findings.is_empty() {
        let list: Vec<_> = by_version.iter().map(|(version, _)| version.as_str()).collect();
        let message = format!("the running versions allow {target}: {}", list.join(", "));
        findings.push(Finding::new(CHECK, Severity::Ok, message));
    }
    findings
}

fn flags(survey: &Survey, target: &Release) -> Vec<Finding> {
    let results =
        survey.reachable().filter_map(|(member, state)| Some((state.flags.as_ref()?, member)));
    let by_result = group(results);
    let findings = by_result.iter().map(|(result, members)| {
        let members = names(members);
        let compare = format!("compare the settings with etcd's upgrade guide for {target}");
        match result {
            Ok(Flags { removed, .. }) if !removed.is_empty() => {
                let message = format!("etcd {target} rejects {} on {members}", removed.join(", "));
                Finding::new(CHECK, Severity::Error, message)
                    .hint(format!("etcd's upgrade guide for {target} names the replacements"))
            }
            Ok(Flags { has_config_file: true, .. }) => {
                let message = format!("cannot check the --config-file of {members}");
                Finding::new(CHECK, Severity::Warning, message).hint(compare)
            }
            Ok(_) => {
                let message = format!(
                    "no removed flag is on the command line of {members} (not checked: ETCD_* variables)"
                );
                Finding::new(CHECK, Severity::Ok, message)
            }
            Err(reason) => {
                let message = format!("cannot read the flags of {members}: {reason}");
                Finding::new(CHECK, Severity::Warning, message).hint(compare)
            }
        }
    });
    findings.collect()
}

/// Groups members by a key, in order of first appearance.
fn group<'m, K: PartialEq>(
    pairs: impl Iterator<Item = (K, &'m Member)>,
) -> Vec<(K, Vec<&'m Member>)> {
    let mut groups: Vec<(K, Vec<_>)> = Vec::new();
    for (key, member) in pairs {
        match groups.iter_mut().find(|(other, _)| *other == key) {
            Some((_, members)) => members.push(member),
            None => groups.push((key, vec![member])),
        }
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_removed_flags_are_kept() {
        let line = "--name a --auth-token=jwt,key=secret -enable-v2=false --v2-deprecation not-yet \
                    --logger zap --proxy-failure-wait=5 --experimental-initial-corrupt-check \
                    --discovery=https://secret --discovery-srv x --proxy-p@ss";
        let args: Vec<_> = line.split(' ').map(str::to_owned).collect();
        let removed = |target| find_flags(&args, Release::parse(target).unwrap()).removed.join(" ");
        let by_3_6 = "--enable-v2 --v2-deprecation=not-yet --proxy-failure-wait";
        assert_eq!(removed("3.5"), "");
        assert_eq!(removed("v3.6.14"), by_3_6);
        assert_eq!(
            removed("3.7"),
            format!("{by_3_6} --experimental-initial-corrupt-check --discovery")
        );
        assert_eq!(["3.8", "4.6", "3"].map(Release::parse), [None, None, None]);
    }
}
