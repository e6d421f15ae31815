//! The settings that some release of etcd no longer has.
//!
//! etcd exits on a flag that it lacks, but ignores such a variable or YAML key. It exits on a removed
//! value in any of these forms.

use super::MemberSettings;
use crate::base::go;
use crate::base::release::READABLE;
use crate::deployment::server_config::Flag;
use crate::deployment::server_config::environment::variable;
use crate::deployment::server_config::legacy::{self, Legacy};
use crate::ops::v2_api::V2Api;

/// The form in which a setting is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SettingForm {
    Flag,
    Variable,
    FileKey,
}

impl SettingForm {
    pub(super) fn spell(self, flag: &str) -> String {
        match self {
            Self::Flag => format!("--{flag}"),
            Self::Variable => variable(flag),
            Self::FileKey => flag.to_owned(),
        }
    }
}

/// A setting that applies to the member. Its value can hold a password, so this type has no `Debug`.
pub(crate) struct Obsolete {
    pub(crate) name: String,
    value: String,
    source: SettingForm,
}

/// What a release does with a setting that it no longer has. The text spells the setting.
pub(crate) enum Fate {
    Rejected(String),
    /// etcd starts, and the setting loses its effect.
    Ignored(String),
}

/// The setting that replaces an obsolete one.
pub(crate) struct SuccessorSetting {
    pub(crate) text: String,
    /// The first minor version that has it.
    pub(crate) since: i64,
}

impl MemberSettings {
    /// Returns whether these settings turn the v2 API on, in a release that has it.
    pub(crate) fn v2_api(&self) -> V2Api {
        // If the setting is given several times, the last one applies.
        let setting =
            self.obsolete.iter().rfind(|it| matches!(legacy::find(&it.name), Some(Legacy::V2)));
        match setting.map(Obsolete::boolean) {
            Some(Some(true)) => V2Api::On,
            Some(Some(false)) | None if self.is_complete => V2Api::Off,
            _ => V2Api::Unknown,
        }
    }
}

impl Obsolete {
    /// Returns `None` if every release accepts the setting.
    pub(super) fn of(name: &str, value: &str, source: SettingForm) -> Option<Self> {
        legacy::removed_by(READABLE.newest, name, value)?;
        Some(Self { name: name.to_owned(), value: value.to_owned(), source })
    }

    /// Returns `None` if nothing changes for the member with etcd 3.`minor`.
    pub(crate) fn fate(&self, minor: i64) -> Option<Fate> {
        let spelled = self.source.spell(&self.name);
        let value = &self.value;
        let is_whole_setting = legacy::removed_by(minor, &self.name, value)? == self.name;
        if is_whole_setting {
            return match self.source {
                SettingForm::Flag => Some(Fate::Rejected(spelled)),
                _ => self.has_effect().then_some(Fate::Ignored(spelled)),
            };
        }
        match self.source {
            // Of these settings, etcd validates only `logger` in its config file.
            SettingForm::FileKey if self.name != Flag::Logger.name() => None,
            SettingForm::FileKey => Some(Fate::Rejected(format!("`{spelled}: {value}`"))),
            _ => Some(Fate::Rejected(format!("{spelled}={value}"))),
        }
    }

    fn has_effect(&self) -> bool {
        match legacy::find(&self.name) {
            Some(Legacy::Renamed(_)) => true,
            Some(Legacy::Gate(_) | Legacy::V2) => self.boolean() == Some(true),
            _ => false,
        }
    }

    fn boolean(&self) -> Option<bool> {
        go::flags::boolean(self.value.as_bytes()).ok()
    }

    /// `gates` is the form in which the member already sets feature gates. etcd rejects a second one.
    pub(crate) fn successor(&self, gates: Option<SettingForm>) -> Option<SuccessorSetting> {
        let (flag, text) = match legacy::find(&self.name)? {
            Legacy::Renamed(flag) => (flag, self.source.spell(flag.name())),
            Legacy::Gate(gate) => {
                let flag = Flag::FeatureGates;
                let on = self.boolean()?;
                let text = match gates.unwrap_or(self.source) {
                    SettingForm::Flag => format!("--{flag}={gate}={on}"),
                    source => format!("{gate}={on} in {}", source.spell(flag.name())),
                };
                (flag, text)
            }
            _ => return None,
        };
        Some(SuccessorSetting { text, since: legacy::first_release(flag).0 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deployment::{NodeRoot, load};

    #[test]
    fn any_form_turns_the_v2_api_on() {
        let directory = tempfile::tempdir().unwrap();
        for (name, text, expected) in [
            ("etcd.env", "ETCD_NAME=a\nETCD_ENABLE_V2=true\n", V2Api::On),
            ("etcd.yml", "name: a\nenable-v2: true\n", V2Api::On),
            ("etcd.service", "[Service]\nExecStart=/usr/bin/etcd --enable-v2\n", V2Api::On),
            ("etcd.yml", "name: a\nenable-v2: false\n", V2Api::Off),
            ("etcd.yml", "name: a\n", V2Api::Off),
        ] {
            let path = directory.path().join(name);
            std::fs::write(&path, text).unwrap();
            assert_eq!(load(&path, &NodeRoot::default()).unwrap().v2_api(), expected, "{text}");
        }
        assert_eq!(MemberSettings::unavailable(&NodeRoot::default(), "").v2_api(), V2Api::Unknown);
    }
}
