//! Checks the settings that etcd rejects, and those that must not be left behind.

use super::findings::Findings;
use super::member::Member;
use crate::causes::CauseId;
use crate::deployment::{CommandLine, Installer, Rejection};
use crate::doctor::Start;
use crate::doctor::repair::Procedure;
use crate::doctor::upgrade::find_flags;
use crate::release::{EtcdVersion, RELEASED};
use crate::server_config::file_keys::Mismatch;
use crate::server_config::legacy::{first_release, newer_log_level};

/// Unless `is_exact`, the next start can use a newer etcd than `version`.
pub(super) fn check(
    member: &Member<'_>,
    version: Option<EtcdVersion>,
    is_exact: bool,
    found: &mut Findings,
) {
    let settings = member.settings;
    let minor = version.map(EtcdVersion::minor);
    let etcd = version.map_or("etcd".to_owned(), |version| format!("etcd {version}"));
    let place = settings.all_places();
    let mut reject = |text: String, repair: String| {
        let repair = Procedure::new(format!("In {place}, {repair}."), []);
        found.fault(CauseId::InvalidSettings, Start::Fails, text, repair);
    };
    let removed =
        settings.command_line.as_ref().zip(version).map(|(line, it)| find_flags(line, it).removed);
    let removed = removed.unwrap_or_default();
    for flag in &removed {
        let successor = settings.successors.get(flag.trim_start_matches('-'));
        let repair =
            successor.map_or(format!("remove {flag}"), |it| format!("replace {flag} with {it}"));
        reject(format!("{etcd} no longer accepts {flag}"), repair);
    }
    let (mut warnings, mut is_inconclusive) = (Vec::new(), false);
    for rejection in &settings.rejections {
        match rejection {
            Rejection::Undefined { flag, .. }
                if minor > Some(RELEASED.newest) || removed.contains(&format!("--{flag}")) => {}
            Rejection::Undefined { flag, similar } => reject(
                format!("etcd has no flag --{flag}"),
                similar
                    .map_or(format!("remove --{flag}"), |it| format!("change --{flag} to --{it}")),
            ),
            Rejection::TooNew(flag) if is_exact && minor < Some(6) => {
                reject(
                    format!("{etcd} has no flag --{flag}, which needs 3.6"),
                    format!("remove --{flag}"),
                );
            }
            Rejection::TooNew(_) => {}
            Rejection::EmptyPeerSection => {
                let text = "the section peer-transport-security is empty, so etcd 3.6 and later \
                            do not start";
                match minor >= Some(6) {
                    true => reject(text.to_owned(), "remove that section".to_owned()),
                    false => warnings.push(text.to_owned()),
                }
            }
            Rejection::FileKey(mismatch @ Mismatch { key, expected, releases }) => {
                let warning = format!("{key} {}", mismatch.explain());
                match releases.contain(version) {
                    Some(true) => {
                        reject(format!("{key} must be {expected}"), format!("correct {key}"));
                    }
                    // No upgrade makes this matter again.
                    Some(false) if version.is_some_and(|it| releases.end_before(it)) => {}
                    Some(false) => warnings.push(warning),
                    None if member.has_served_as_configured() => warnings.push(warning),
                    // A running etcd proves nothing, because the file can be newer than its start.
                    None => {
                        is_inconclusive = true;
                        warnings.push(format!(
                            "{warning}; pass etcd's exact release with --etcd-version"
                        ));
                    }
                }
            }
            Rejection::Conflict { flag, variable } => reject(
                format!("both --{flag} and {variable} are set, which etcd rejects"),
                format!(
                    "remove either --{flag} or {variable}, and keep the value that etcd last ran \
                     with"
                ),
            ),
            Rejection::Invalid { flag, source, expected } if may_ignore(flag, member, version) => {
                let (minor, patch) = first_release(flag);
                warnings.push(format!(
                    "{source} must be {expected}, or etcd 3.{minor}.{patch} and later do not start"
                ));
            }
            Rejection::Invalid { source, expected, .. } => {
                reject(format!("{source} must be {expected}"), format!("correct {source}"));
            }
            // A running etcd, or one that has served since the last edit, got the flag from elsewhere.
            Rejection::Incomplete { .. }
                if member.is_running() || member.has_served_as_configured() => {}
            Rejection::Incomplete { missing, rule } => {
                is_inconclusive = true;
                warnings.push(format!(
                    "{rule}, so etcd does not start unless a flag or a script sets --{missing}; \
                     the doctor read only {place}"
                ));
            }
            Rejection::Stray(position) => reject(
                format!("argument {position} of etcd's command line is not a valid flag"),
                "write that argument as --NAME=VALUE".to_owned(),
            ),
            Rejection::MissingFile(file) => reject(
                format!("the configuration needs {}, which does not exist", file.display()),
                "correct that path, or restore the file".to_owned(),
            ),
        }
    }
    // Only the command line passes an empty value on.
    let arguments = settings.command_line.iter().flat_map(CommandLine::flags);
    let argument = arguments.filter(|(name, _)| *name == "log-level").last().map(|it| it.1);
    if let Some((since, level)) = settings.text("log-level").or(argument).and_then(newer_log_level)
        && minor < Some(since)
    {
        let text = format!(
            "--log-level must be spelled `{level}`, or etcd before 3.{since} does not start"
        );
        match is_exact {
            true => reject(text, format!("set --log-level to {level}")),
            false => warnings.push(text),
        }
    }
    found.warnings.extend(warnings);
    found.is_inconclusive |= is_inconclusive;
    check_forced_cluster(member, found);
}

/// Returns whether `version` may be too old to read a flag's variable or YAML key. No version
/// ignores an argument.
fn may_ignore(flag: &str, member: &Member<'_>, version: Option<EtcdVersion>) -> bool {
    let oldest = |it: EtcdVersion| (it.minor(), it.patch().unwrap_or(0));
    version.is_some_and(|it| oldest(it) < first_release(flag))
        && !member.settings.has_argument(flag)
}

fn check_forced_cluster(member: &Member<'_>, found: &mut Findings) {
    let Member { name, settings, .. } = member;
    let is_regenerated = settings.installer.and_then(Installer::supervisor).is_some();
    if !settings.is_on("force-new-cluster") || is_regenerated {
        return;
    }
    let text =
        format!("--force-new-cluster is set, so every start of {name} removes all other members");
    let place = settings.place();
    if member.data().is_some() && member.has_peers() {
        let repair = format!(
            "Unless the others are lost for good, remove that setting from {place} before the \
             next start."
        );
        found.fault(CauseId::LeftoverForceFlag, Start::Starts, text, Procedure::new(repair, []));
    } else {
        found.warnings.push(format!(
            "{text}; remove it from {place}, and if former members still run, check for a split \
             with `ekctl doctor`"
        ));
    }
}

#[cfg(test)]
mod tests;
