//! The values of flags, in the form in which an instance stores and compares them.

use std::collections::BTreeMap;
use std::ffi::OsString;

use serde::{Deserialize, Serialize};

use super::paths::{absolute, map_paths};
use crate::base::go;
use crate::base::text::shell::quote;
use crate::deployment::server_config::ignored::is_same_path;
use crate::deployment::server_config::{
    Flag, FlagKind, FlagValues, Property, environment, may_show_value, own_variables,
};

/// The keys are names, because another release may have stored a flag that this one lacks.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SettingMap(BTreeMap<String, String>);

impl SettingMap {
    /// Takes the flags that are set.
    pub(super) fn of_flags(flags: &FlagValues) -> Self {
        Self(flags.iter().map(|(flag, value)| (flag.name().to_owned(), value.to_owned())).collect())
    }

    /// # Errors
    /// The value is invalid.
    pub(super) fn of_variable(name: OsString, value: OsString) -> Result<Self, String> {
        let mut values = FlagValues::default();
        let variables = [(name, value)];
        own_variables::read(&mut values, &variables)?;
        environment::read(&mut values, variables)?;
        Ok(Self::of_flags(&values))
    }

    /// Takes every flag, in a form that does not depend on its spelling or its source.
    pub(super) fn effective(values: &FlagValues) -> Self {
        let flags = Flag::all()
            .filter(|flag| ![Flag::DataDir, Flag::ConfigFile, Flag::Forget].contains(flag));
        Self(flags.map(|flag| (flag.name().to_owned(), normalize(flag, values))).collect())
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (Flag, &str)> {
        self.0.iter().filter_map(|(name, value)| Some((Flag::from_name(name)?, value.as_str())))
    }

    /// Returns `None` for an empty value too.
    pub(super) fn get(&self, flag: Flag) -> Option<&str> {
        self.0.get(flag.name()).map(String::as_str).filter(|value| !value.is_empty())
    }

    pub(super) fn has(&self, flag: Flag) -> bool {
        self.0.contains_key(flag.name())
    }

    pub(super) fn is_on(&self, flag: Flag) -> bool {
        self.get(flag).is_some_and(|value| go::flags::boolean(value.as_bytes()) == Ok(true))
    }

    pub(super) fn is_temporary(&self) -> bool {
        self.is_on(Flag::Ephemeral) || self.get(Flag::From).is_some()
    }

    pub(super) fn set(&mut self, flag: Flag, value: &str) {
        self.0.insert(flag.name().to_owned(), value.to_owned());
    }

    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    /// An unknown flag stays, so that [`Self::apply`] reports it.
    pub(super) fn retain(&mut self, keeps: impl Fn(Flag, &str) -> bool) {
        self.0.retain(|name, value| Flag::from_name(name).is_none_or(|flag| keeps(flag, value)));
    }

    /// Returns whether one of these settings takes the place of `flag`.
    pub(super) fn replaces(&self, flag: Flag) -> bool {
        self.has(flag) || flag.has(Property::Address) && self.has_address()
    }

    pub(super) fn has_address(&self) -> bool {
        Flag::with(Property::Address).any(|flag| self.has(flag))
    }

    pub(super) fn map_values(&mut self, map: impl Fn(Flag, &str) -> String) {
        for (name, value) in &mut self.0 {
            if let Some(flag) = Flag::from_name(name) {
                *value = map(flag, value);
            }
        }
    }

    pub(super) fn map_paths(&mut self, map: impl Fn(&str) -> String) {
        self.map_values(|flag, value| map_paths(flag, value, &map));
    }

    /// Stores the settings in `flags`, and returns which they are.
    pub(super) fn apply(&self, flags: &mut FlagValues) -> Result<Vec<Flag>, String> {
        let mut applied = Vec::new();
        for (name, value) in &self.0 {
            let flag = Flag::from_name(name)
                .ok_or_else(|| format!("--{name} is not a flag of this ekd"))?;
            flags.set(flag, value).map_err(|error| format!("--{name}: {error}"))?;
            applied.push(flag);
        }
        Ok(applied)
    }

    pub(super) fn to_args(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|(name, value)| format!("--{name}={value}"))
    }

    /// Returns each of these effective settings that `wanted` would change.
    pub(super) fn diff(&self, wanted: &Self) -> Vec<Flag> {
        let is_changed = |&(flag, own): &(Flag, &str)| {
            wanted.0.get(flag.name()).is_some_and(|wanted| {
                wanted != own && !(flag.is_path() && is_same_path(own.as_ref(), wanted.as_ref()))
            })
        };
        self.iter().filter(is_changed).map(|(flag, _)| flag).collect()
    }

    /// Says how `wanted` differs in one flag, without showing a secret.
    pub(super) fn describe_change(&self, wanted: &Self, flag: Flag) -> String {
        let [own, wanted] = [self, wanted].map(|it| it.get(flag).unwrap_or_default());
        let has_login = own.contains('@') || wanted.contains('@');
        if (may_show_value(flag.name()) || flag == Flag::Seed) && !has_login {
            format!("--{flag} is {}, not {}", quote(own), quote(wanted))
        } else {
            format!("--{flag} differs")
        }
    }
}

fn normalize(flag: Flag, values: &FlagValues) -> String {
    let text = values.text(flag);
    if text.is_empty() {
        return String::new();
    }
    match flag.kind() {
        FlagKind::Bool => values.boolean(flag).to_string(),
        FlagKind::Duration => format!("{:?}", values.duration(flag)),
        _ => map_paths(flag, text, |path| absolute(path)),
    }
}
