//! The one description of an instance: the settings that the user has given, and the chosen ports.
//!
//! `ekd start` loads it from `ekd.instance`, and `ekd restart` from the lock file of the running
//! server. Both then [merge](InstanceSpec::merge) their flags and variables into it.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;
use serde::{Deserialize, Serialize};

use super::paths::{Relocation, absolute, is_stream};
use super::setting_map::SettingMap;
use crate::cmd::config;
use crate::deployment::server_config::{Flag, FlagSupport, FlagValues, Property};

/// It has no defaults, and it names a config file by its path.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::cmd::serve) struct InstanceSpec {
    /// Where the relative paths of the settings start.
    pub(super) working_dir: String,
    pub(super) settings: SettingMap,
    /// For each listener, the port that the system has chosen, or else 0.
    pub(super) ports: Vec<u16>,
}

impl InstanceSpec {
    /// Describes settings whose paths start in the working directory of this process.
    pub(super) fn here(settings: SettingMap) -> Self {
        let working_dir = std::env::current_dir().map(absolute).unwrap_or_default();
        Self { working_dir, settings, ports: Vec::new() }
    }

    /// Takes the command line and the variables of this process.
    pub(in crate::cmd::serve) fn given(flags: &FlagValues) -> Self {
        let mut settings = SettingMap::default();
        for (name, value) in config::whole_environment() {
            // Loading the settings reports an invalid variable, unless a config file replaces it.
            settings.extend(SettingMap::of_variable(name, value).unwrap_or_default());
        }
        // A background server ignores the first variable, and a backup overrides the second.
        settings.retain(|flag, _| {
            flag != Flag::ExitWithParent && !(flag == Flag::Seed && flags.is_set(Flag::From))
        });
        settings.extend(SettingMap::of_flags(flags));
        settings.retain(|flag, _| flag != Flag::Forget);
        Self::here(settings)
    }

    /// Gives each of the `new` settings the place of the old one.
    ///
    /// The result has the working directory of `new`, unless an old config file remains. That file
    /// can have relative paths of its own.
    pub(super) fn merge(mut self, mut new: Self) -> Self {
        self.settings.retain(|flag, _| !new.settings.replaces(flag));
        if self.settings.has(Flag::ConfigFile) && Path::new(&self.working_dir).is_dir() {
            new.move_to(&self.working_dir);
        } else {
            self.move_to(&new.working_dir);
        }
        self.settings.extend(new.settings);
        self
    }

    /// Drops the address if a new config file has one. `loaded` has the contents of that file.
    pub(super) fn yield_address_to(&mut self, loaded: &FlagValues) {
        if Flag::with(Property::Address).any(|flag| loaded.is_set(flag)) {
            self.settings.retain(|flag, _| !flag.has(Property::Address));
        }
    }

    /// Changes the working directory, and keeps the meaning of the paths.
    pub(super) fn move_to(&mut self, working_dir: &str) {
        if self.working_dir != working_dir {
            let old = std::mem::replace(&mut self.working_dir, working_dir.to_owned());
            self.settings.map_paths(|path| Path::new(&old).join(path).display().to_string());
        }
    }

    pub(super) fn relocate(&mut self, relocation: &Relocation) {
        self.working_dir = relocation.apply(&self.working_dir);
        self.settings.map_paths(|path| relocation.apply(path));
    }

    /// Returns a file among the settings that could be read only once.
    pub(super) fn find_stream(&self, counts: impl Fn(Flag) -> bool) -> Option<(Flag, &str)> {
        let is_used_up = |value: &str| {
            is_stream(value.as_ref()) || is_stream(&Path::new(&self.working_dir).join(value))
        };
        self.settings
            .iter()
            .find(|&(flag, value)| flag.is_path() && counts(flag) && is_used_up(value))
    }

    /// Returns the part that outlasts a stop. It has no password.
    pub(super) fn lasting(mut self) -> Self {
        static LOGIN: LazyLock<Regex> =
            LazyLock::new(|| Regex::new("(https?://)[^/,]*@").expect("the pattern is valid"));
        let has_config_file = self.settings.has(Flag::ConfigFile);
        self.settings.retain(|flag, _| {
            if flag == Flag::ConfigFile {
                return true;
            }
            if flag.has(Property::Selector) || flag.has(Property::OneRun) {
                return false;
            }
            !has_config_file || flag.support() == FlagSupport::Own
        });
        self.settings.map_values(|_, value| LOGIN.replace_all(value, "$1").into_owned());
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_relative_path_is_resolved() {
        let settings = SettingMap::of_flags(&FlagValues::from_line(
            "--cert-file=c --key-file=/k --client-crl-file= --from=s3://b/k --name=a \
             --log-outputs=stderr,log --auth-token=jwt,sign-method=HS256,priv-key=key \
             --listen-client-urls=unix:s,http://127.0.0.1:1",
        ));
        let old = InstanceSpec { working_dir: "/p".to_owned(), settings, ports: Vec::new() };
        let merged = old.merge(InstanceSpec::here(SettingMap::default()));
        assert_eq!(
            Vec::from_iter(merged.settings.to_args()).join(" "),
            "--auth-token=jwt,sign-method=HS256,priv-key=/p/key --cert-file=/p/c --client-crl-file= \
             --from=s3://b/k --key-file=/k --listen-client-urls=unix:/p/s,http://127.0.0.1:1 \
             --log-outputs=stderr,/p/log --name=a"
        );
    }
}
