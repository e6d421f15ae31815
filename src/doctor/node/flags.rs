//! Checks the settings that etcd rejects, and those that must not be left behind.

use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::base::release::{EtcdVersion, RELEASED};
use crate::deployment::server_config::Flag;
use crate::deployment::server_config::file_keys::TypeMismatch;
use crate::deployment::server_config::legacy::{first_release, newer_log_level};
use crate::deployment::{
    Fate, Installer, NEXT_VERSION_FLAG, Obsolete, RejectedSetting, SuccessorSetting,
};
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;

/// What one setting means for the next start.
enum Verdict {
    /// etcd does not start. `repair` continues the sentence "In FILE, ...".
    Rejected {
        text: String,
        repair: String,
    },
    /// As `Rejected`, but the release that runs now needs the setting, or lacks its successor.
    RejectedLater {
        text: String,
        repair: String,
        minor: i64,
    },
    Warning(String),
    /// A warning about a setting that may prevent the start.
    Inconclusive(String),
}

/// A member, and the etcd that its next start uses.
pub(super) struct NextStart<'a> {
    pub(super) member: &'a ExaminedMember<'a>,
    pub(super) version: Option<EtcdVersion>,
    /// `version` is certain. Otherwise, the next start can use a newer etcd.
    pub(super) is_exact: bool,
    /// The release that the member has now. An edit must not stop it.
    pub(super) installed: Option<EtcdVersion>,
    /// The data keeps `version` from starting. Its remedy can need the old settings.
    pub(super) is_blocked: bool,
}

pub(super) fn check(start: &NextStart<'_>, found: &mut Findings) {
    let settings = start.member.settings;
    let mut verdicts = Vec::new();
    let obsolete = if settings.is_ekd { &[] } else { &settings.obsolete[..] };
    for setting in obsolete {
        match start.judge_obsolete(setting) {
            Some(Verdict::Rejected { text, .. } | Verdict::RejectedLater { text, .. })
                if start.must_wait(setting) =>
            {
                found.fault(CauseId::InvalidSettings, StartForecast::Fails, text, None);
            }
            verdict => verdicts.extend(verdict),
        }
    }
    verdicts.extend(settings.rejections.iter().filter_map(|rejection| start.judge(rejection)));
    verdicts.extend(start.judge_log_level());
    for verdict in verdicts {
        match verdict {
            Verdict::Rejected { text, repair } => {
                let repair = Procedure::new(format!("In {}, {repair}.", settings.all_places()), []);
                found.fault(CauseId::InvalidSettings, StartForecast::Fails, text, repair);
            }
            Verdict::RejectedLater { text, repair, minor } => {
                let repair = format!(
                    "When you install etcd 3.{minor}, and not before, {repair} in {}.",
                    settings.all_places()
                );
                found.fault(
                    CauseId::InvalidSettings,
                    StartForecast::Fails,
                    text,
                    Procedure::new(repair, []),
                );
            }
            Verdict::Warning(text) => found.warnings.push(text),
            Verdict::Inconclusive(text) => {
                found.warnings.push(text);
                found.is_inconclusive = true;
            }
        }
    }
    check_forced_cluster(start.member, found);
}

fn reject(text: impl Into<String>, repair: impl Into<String>) -> Verdict {
    Verdict::Rejected { text: text.into(), repair: repair.into() }
}

impl NextStart<'_> {
    fn minor(&self) -> Option<i64> {
        self.version.map(EtcdVersion::minor)
    }

    fn etcd(&self) -> String {
        self.version.map_or("etcd".to_owned(), |version| format!("etcd {version}"))
    }

    /// Returns whether a setting matters only for an upgrade that the data does not allow yet.
    fn must_wait(&self, setting: &Obsolete) -> bool {
        self.is_blocked && self.installed.is_some_and(|it| setting.fate(it.minor()).is_none())
    }

    fn judge_obsolete(&self, setting: &Obsolete) -> Option<Verdict> {
        let settings = self.member.settings;
        let minor = self.minor()?;
        let successor = setting.successor(settings.source(Flag::FeatureGates));
        let old = match setting.fate(minor)? {
            Fate::Rejected(old) => old,
            // Do not warn for k3s and RKE2, which write their own settings for the etcd that they
            // embed.
            Fate::Ignored(_) if settings.installer.and_then(Installer::supervisor).is_some() => {
                return None;
            }
            Fate::Ignored(old) => {
                let mut text = format!("{} ignores {old}", self.etcd());
                if let Some(successor) = successor {
                    text += &format!("; from 3.{} on, use {}", successor.since, successor.text);
                }
                return Some(Verdict::Warning(text));
            }
        };
        let text = format!("{} no longer accepts {old}", self.etcd());
        let (repair, since) = match successor {
            Some(SuccessorSetting { text, since }) => (format!("replace {old} with {text}"), since),
            None if setting.name == NEXT_VERSION_FLAG => (format!("remove {old}"), minor),
            None => (format!("remove {old}"), 0),
        };
        Some(match self.installed {
            Some(installed) if installed.minor() < since => {
                Verdict::RejectedLater { text, repair, minor: since }
            }
            _ => reject(text, repair),
        })
    }

    /// Returns `None` if the rejection does not apply to this start.
    fn judge(&self, rejection: &RejectedSetting) -> Option<Verdict> {
        let member = self.member;
        Some(match rejection {
            RejectedSetting::Undefined { flag, similar } => {
                return self.judge_undefined(flag, *similar);
            }
            RejectedSetting::FileKey(mismatch) => return self.judge_file_key(mismatch),
            RejectedSetting::TooNew(flag) if self.is_exact && self.minor() < Some(6) => reject(
                format!("{} has no flag --{flag}, which needs 3.6", self.etcd()),
                format!("remove --{flag}"),
            ),
            RejectedSetting::TooNew(_) => return None,
            RejectedSetting::EmptyPeerSection => {
                let text = "the section peer-transport-security is empty, so etcd 3.6 and later \
                            do not start";
                if self.minor() >= Some(6) {
                    reject(text, "remove that section")
                } else {
                    Verdict::Warning(text.to_owned())
                }
            }
            RejectedSetting::Conflict { flag, variable } => reject(
                format!("both --{flag} and {variable} are set, which etcd rejects"),
                format!(
                    "remove either --{flag} or {variable}, and keep the value that etcd last ran \
                     with"
                ),
            ),
            RejectedSetting::Invalid { flag, source, expected }
                if may_ignore(*flag, member, self.version) =>
            {
                let (minor, patch) = first_release(*flag);
                Verdict::Warning(format!(
                    "{source} must be {expected}, or etcd 3.{minor}.{patch} and later do not start"
                ))
            }
            RejectedSetting::Invalid { source, expected, .. } => {
                reject(format!("{source} must be {expected}"), format!("correct {source}"))
            }
            // Say nothing if etcd runs, or has served since the last edit. It then got the missing
            // flag from elsewhere.
            RejectedSetting::Incomplete { .. }
                if member.is_running() || member.has_served_as_configured() =>
            {
                return None;
            }
            RejectedSetting::Incomplete { missing, rule } => Verdict::Inconclusive(format!(
                "{rule}, so etcd does not start unless a flag or a script sets --{missing}; \
                 the doctor read only {}",
                member.settings.all_places()
            )),
            RejectedSetting::Stray(position) => reject(
                format!("argument {position} of etcd's command line is not a valid flag"),
                "write that argument as --NAME=VALUE",
            ),
            RejectedSetting::MissingFile(file) => reject(
                format!("the configuration needs {}, which does not exist", file.display()),
                "correct that path, or restore the file",
            ),
        })
    }

    fn judge_undefined(&self, flag: &str, similar: Option<&str>) -> Option<Verdict> {
        // Say nothing for a future release, which may have the flag.
        if self.minor() > Some(RELEASED.newest) {
            return None;
        }
        let repair = match similar {
            Some(similar) => format!("change --{flag} to --{similar}"),
            None => format!("remove --{flag}"),
        };
        Some(reject(format!("etcd has no flag --{flag}"), repair))
    }

    fn judge_file_key(&self, mismatch: &TypeMismatch) -> Option<Verdict> {
        let TypeMismatch { key, expected, releases } = mismatch;
        let warning = format!("{key} {}", mismatch.explain());
        Some(match releases.contain(self.version) {
            Some(true) => reject(format!("{key} must be {expected}"), format!("correct {key}")),
            // Say nothing if only older releases reject the value.
            Some(false) if self.version.is_some_and(|it| releases.end_before(it)) => return None,
            Some(false) => Verdict::Warning(warning),
            None if self.member.has_served_as_configured() => Verdict::Warning(warning),
            // Do not accept a running etcd as proof, because the file can be newer than its start.
            None => Verdict::Inconclusive(format!(
                "{warning}; pass etcd's exact release with --etcd-version"
            )),
        })
    }

    fn judge_log_level(&self) -> Option<Verdict> {
        let (since, level) = newer_log_level(self.member.settings.text(Flag::LogLevel)?)?;
        if self.minor() >= Some(since) {
            return None;
        }
        let text = format!(
            "--log-level must be spelled `{level}`, or etcd before 3.{since} does not start"
        );
        Some(if self.is_exact {
            reject(text, format!("set --log-level to {level}"))
        } else {
            Verdict::Warning(text)
        })
    }
}

/// Returns whether `version` may be too old to read a flag's variable or YAML key. No version
/// ignores an argument.
fn may_ignore(flag: Flag, member: &ExaminedMember<'_>, version: Option<EtcdVersion>) -> bool {
    let oldest = |it: EtcdVersion| (it.minor(), it.patch().unwrap_or(0));
    version.is_some_and(|it| oldest(it) < first_release(flag))
        && !member.settings.has_argument(flag.name())
}

fn check_forced_cluster(member: &ExaminedMember<'_>, found: &mut Findings) {
    let ExaminedMember { name, settings, .. } = member;
    let is_regenerated = settings.installer.and_then(Installer::supervisor).is_some();
    if !settings.is_on(Flag::ForceNewCluster) || is_regenerated {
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
        found.fault(
            CauseId::LeftoverForceFlag,
            StartForecast::Starts,
            text,
            Procedure::new(repair, []),
        );
    } else {
        found.warnings.push(format!(
            "{text}; remove it from {place}, and if former members still run, check for a split \
             with `ekctl doctor`"
        ));
    }
}

#[cfg(test)]
mod tests;
