//! Applies etcd's rules to a command line, an environment and a YAML file.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use serde_json::Value;

use super::checks::{finish, reject, reject_unless_set};
use super::ekd;
use super::load::{copy_config_file, parse_yaml, read_named};
use super::words::{Environment, own_image, script_flag};
use crate::base::go;
use crate::deployment::command_line::{Argument, EtcdCommandLine};
use crate::deployment::error::unreadable;
use crate::deployment::server_config::config_file::{etcd_key, etcd_settings, expected, flag_text};
use crate::deployment::server_config::environment::{etcd_flag, flag_name};
use crate::deployment::server_config::image::{OwnImage, bitnami, cfg_variables};
use crate::deployment::server_config::legacy;
use crate::deployment::server_config::{
    Flag, FlagDialect, FlagKind, FlagSupport, FlagValues, closest, file_keys,
};
use crate::deployment::{
    Error, MemberSettings, NEXT_VERSION_FLAG, Obsolete, RejectedSetting, SettingForm, UNKNOWN,
};

/// The flags that [`Launch::guess`] also looks for in a start script.
const CONNECTION_FLAGS: [Flag; 6] = [
    Flag::Name,
    Flag::ListenClientUrls,
    Flag::AdvertiseClientUrls,
    Flag::InitialAdvertisePeerUrls,
    Flag::InitialCluster,
    Flag::TrustedCaFile,
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Connection,
    Diagnosis,
}

/// How etcd is started.
#[derive(Default)]
pub(super) struct Launch {
    /// The program and its arguments. The program can be a script that starts etcd.
    pub(super) command: Vec<String>,
    /// `None` if the command line is unknown.
    pub(super) arguments: Option<Vec<String>>,
    pub(super) environment: Environment,
    pub(super) has_all_variables: bool,
    pub(super) uses_host_network: bool,
}

impl Launch {
    /// Reads the values into `settings`, and checks them.
    pub(super) fn apply(mut self, settings: &mut MemberSettings) -> Result<(), Error> {
        if !self.read_own_image(Purpose::Diagnosis, settings) {
            self.read(settings)?;
        }
        finish(settings);
        Ok(())
    }

    /// Unlike a diagnosis, a connection can use a guess, because the client checks who answers.
    pub(super) fn guess(mut self, settings: &mut MemberSettings) {
        if self.read_own_image(Purpose::Connection, settings) {
            return;
        }
        let mut guesses = Vec::new();
        if self.arguments.is_none() {
            for flag in CONNECTION_FLAGS {
                if let Some(value) = script_flag(&self.command, flag.name(), &self.environment) {
                    guesses.push((flag, value));
                }
            }
        }
        // Ignore the error of a configuration file that cannot be parsed. The settings stay
        // unknown.
        let _ = self.read(settings);
        settings.values.extend(guesses);
    }

    /// Returns whether the server is `ekd` in one of our images, and all of its settings were read.
    fn read_own_image(&mut self, purpose: Purpose, settings: &mut MemberSettings) -> bool {
        let Some(image) = own_image(&self.environment) else { return false };
        let image = image.with_host_network(self.uses_host_network);
        // Forget the version, because the tag of the image is not a version of etcd.
        settings.version = None;
        settings.is_ekd = true;
        settings.working_directory.get_or_insert_with(|| OwnImage::WORKING_DIR.into());
        if ekd::read(self, &image, purpose, settings).is_some() {
            return true;
        }
        // etcd's rules would give wrong defaults, so only what the command line states is used.
        if let Some(arguments) = self.arguments.take() {
            let line = EtcdCommandLine::parse(&arguments);
            ekd::copy_valid_flags(&line, settings);
            for (name, value) in ekd::rejected_flags(&line, ekd::dialect_of(&self.command)) {
                apply_flag(name, value, settings);
            }
            // Unlike etcd, `ekd` ignores an empty variable.
            self.environment.retain(|_, value| !value.is_empty());
            self.environment.retain(|variable, _| {
                let flag = flag_name(variable);
                let is_also_a_flag = line.has(&flag);
                if is_also_a_flag {
                    let variable = variable.clone();
                    settings.rejections.push(RejectedSetting::Conflict { flag, variable });
                }
                !is_also_a_flag
            });
            let reason = if self.has_all_variables {
                "a setting is unknown or invalid"
            } else {
                "some variables are unknown"
            };
            settings.skipped.push(format!("the defaults of ekd: {reason}"));
        }
        if image.is_drop_in {
            self.environment.remove("ETCD_DATA_DIR");
            let flags = self.environment.keys().filter_map(|name| cfg_variables::flag_of(name));
            let overridden: Vec<_> = flags.map(Flag::name).collect();
            self.environment.retain(|name, _| !overridden.contains(&flag_name(name).as_str()));
        }
        false
    }

    fn read(self, settings: &mut MemberSettings) -> Result<(), Error> {
        settings.is_complete = self.arguments.is_some() && self.has_all_variables;
        let line = self.arguments.as_deref().map(EtcdCommandLine::parse);
        for argument in line.iter().flat_map(|line| &line.0) {
            apply_argument(argument, settings);
        }
        settings.command_line =
            line.map(|line| line.flags().map(|(name, _)| name.to_owned()).collect());
        if bitnami::runs_script(&self.command)
            && settings.locate(bitnami::CONFIG_FILE).is_ok_and(|file| file.is_file())
        {
            settings.values.insert(Flag::ConfigFile, bitnami::CONFIG_FILE.into());
        }
        if let Some(file) = self.environment.get("ETCD_CONFIG_FILE").filter(|it| !it.is_empty()) {
            settings.values.entry(Flag::ConfigFile).or_insert_with(|| file.clone());
        }
        if let Some(file) = settings.path(Flag::ConfigFile).transpose() {
            let copy = if file.is_err() { copy_config_file(settings) } else { None };
            // Set the flags and variables aside, because etcd ignores them if it has a config file.
            let flags = std::mem::take(&mut settings.values);
            // Drop the obsolete values of these two flags as well. etcd checks them only after it
            // has read the file, but it checks the names of its flags before that.
            settings.obsolete.retain(|it| {
                ![Flag::Logger, Flag::DiscoveryFallback].map(Flag::name).contains(&&*it.name)
            });
            settings.is_complete = false;
            match file.map(|path| (read_named(&path), path)) {
                Ok((Ok(text), path)) => {
                    apply_yaml(&parse_yaml(&path, &text)?, settings);
                    self.note_ignored(&flags, path.display().to_string(), settings);
                    settings.config_path = Some(path.clone());
                    settings.files.push(path);
                }
                Ok((Err(error), path)) if error.kind() == ErrorKind::NotFound => {
                    settings.rejections.push(RejectedSetting::MissingFile(path));
                }
                Ok((Err(error), path)) => return Err(unreadable(&path, error)),
                Err(reason) => match copy {
                    Some((path, text)) => {
                        apply_yaml(&parse_yaml(&path, &text)?, settings);
                        let name = format!("the container's {}", path.display());
                        self.note_ignored(&flags, name, settings);
                    }
                    None => settings.skipped.push(format!("the settings: {reason}")),
                },
            }
            return Ok(());
        }
        for (variable, value) in self.environment {
            let flag = flag_name(&variable);
            if settings.has_argument(&flag) {
                settings.rejections.push(RejectedSetting::Conflict { flag, variable });
            } else if let Some(flag) = etcd_flag(&flag) {
                set(flag, SettingForm::Variable, &value, settings);
            } else {
                set_removed(&flag, SettingForm::Variable, &value, settings);
            }
        }
        let flag = Flag::AdvertiseClientUrls;
        if settings.is_set(Flag::ListenClientUrls)
            && !settings.is_set(flag)
            && !settings.has_argument(flag.name())
        {
            let expected = "set if --listen-client-urls is set";
            if settings.is_complete {
                reject(flag, &format!("--{flag}"), expected, settings);
            } else {
                reject_unless_set(flag, flag, expected, settings);
            }
        }
        Ok(())
    }

    /// Warns about the flags and variables whose values the config file does not repeat.
    fn note_ignored(
        &self,
        flags: &BTreeMap<Flag, String>,
        file: String,
        settings: &mut MemberSettings,
    ) {
        let mut flags = Vec::from_iter(flags);
        flags.sort_by_key(|(flag, _)| flag.name());
        let flags = flags.into_iter().map(|(flag, value)| (format!("--{flag}"), *flag, value));
        let variables = self.environment.iter().filter_map(|(variable, value)| {
            Some((variable.clone(), etcd_flag(&flag_name(variable))?, value))
        });
        let is_lost = |flag, value: &String| {
            flag != Flag::ConfigFile
                && !value.is_empty()
                && settings.values.get(&flag) != Some(value)
        };
        let lost = flags.chain(variables).filter(|(_, flag, value)| is_lost(*flag, value));
        let names: Vec<_> = lost.map(|(name, ..)| name).collect();
        if !names.is_empty() {
            settings.warnings.push(format!(
                "etcd ignores {}, because {file} replaces all flags and variables",
                names.join(", ")
            ));
        }
        settings.config_file = Some(file);
    }
}

pub(super) fn apply_yaml(document: &Value, settings: &mut MemberSettings) {
    settings.is_complete = true;
    settings.accepts_next_version = false;
    settings.uses_v2_discovery = false;
    for (key, value) in document.as_object().into_iter().flatten() {
        if let Some(text) = legacy::find(key).and_then(|old| flag_text(old.kind(), value)) {
            set_removed(key, SettingForm::FileKey, &text, settings);
        }
    }
    if document.get("peer-transport-security").is_some_and(Value::is_null) {
        settings.rejections.push(RejectedSetting::EmptyPeerSection);
    }
    for (flag, value) in etcd_settings(document) {
        let text = flag_text(flag.kind(), value).unwrap_or_else(|| UNKNOWN.to_owned());
        if file_keys::can_decode(etcd_key(flag), value) {
            set(flag, SettingForm::FileKey, &text, settings);
        } else {
            // The wrong type is the only fault to report. The other checks use what was meant.
            let meant = checked_value(flag, &text).unwrap_or_else(|| UNKNOWN.to_owned());
            settings.values.insert(flag, meant);
        }
    }
    // Check the types only for etcd, because `ekd` accepts more of them.
    if !settings.is_ekd {
        let mismatches = file_keys::mismatches(document);
        settings.rejections.extend(mismatches.into_iter().map(RejectedSetting::FileKey));
    }
}

fn apply_argument(argument: &Argument, settings: &mut MemberSettings) {
    match argument {
        Argument::Flag { name, value: Some(value), .. } => apply_flag(name, value, settings),
        Argument::Flag { position, .. } => {
            settings.rejections.push(RejectedSetting::Stray(*position))
        }
        Argument::Stray(position) => {
            settings.is_complete = false;
            settings.rejections.push(RejectedSetting::Stray(*position));
        }
        Argument::Unknown(position) => {
            settings.is_complete = false;
            settings.skipped.push(format!(
                "argument {position}: it depends on a variable whose value is unknown"
            ));
        }
    }
}

fn apply_flag(name: &str, value: &str, settings: &mut MemberSettings) {
    if let Some(flag) = etcd_flag(name) {
        if legacy::is_new_in_3_6(flag) {
            settings.rejections.push(RejectedSetting::TooNew(flag));
        }
        set(flag, SettingForm::Flag, value, settings);
    } else if legacy::find(name).is_some() {
        set_removed(name, SettingForm::Flag, value, settings);
    } else {
        let names = Flag::all().filter(|it| it.support() != FlagSupport::Own).map(Flag::name);
        // Mark the settings as incomplete, so that the flag that was meant does not count as unset.
        settings.is_complete = false;
        let similar = closest(name, names);
        settings.rejections.push(RejectedSetting::Undefined { similar, flag: name.to_owned() });
    }
}

/// Keeps what a diagnosis needs from a flag that only older versions have.
fn set_removed(name: &str, source: SettingForm, value: &str, settings: &mut MemberSettings) {
    if source == SettingForm::Flag || !value.is_empty() {
        settings.obsolete.extend(Obsolete::of(name, value, source));
    }
    match name {
        NEXT_VERSION_FLAG => {
            settings.accepts_next_version = go::flags::boolean(value.as_bytes()) == Ok(true);
        }
        "discovery" => settings.uses_v2_discovery = !value.is_empty(),
        _ => {}
    }
}

fn set(flag: Flag, source: SettingForm, value: &str, settings: &mut MemberSettings) {
    // Treat an empty value as unset, except for `--log-level` on the command line. Only that form
    // passes an empty level on, and etcd 3.4 rejects it.
    if value.is_empty() && (flag, source) != (Flag::LogLevel, SettingForm::Flag) {
        settings.values.remove(&flag);
        return;
    }
    settings.sources.insert(flag, source);
    settings.obsolete.extend(Obsolete::of(flag.name(), value, source));
    let checked = checked_value(flag, value);
    if checked.is_none() {
        let expected = match flag.kind() {
            FlagKind::Urls => "a list of URLs with a scheme and a port, and without a path",
            FlagKind::Origins => "* or a list of URLs with a scheme and a port",
            FlagKind::Gates => "a list of NAME=true or NAME=false, with names from `etcd --help`",
            FlagKind::Fallback => "exit",
            FlagKind::Stages => "a stage from `etcd --help`, such as write-only",
            FlagKind::Duration => "a duration such as 10s",
            FlagKind::Text => "on one line; look for an unclosed quote",
            kind => expected(kind),
        };
        reject(flag, &source.spell(flag.name()), expected, settings);
    }
    settings.values.insert(flag, checked.unwrap_or_else(|| UNKNOWN.to_owned()));
}

/// Returns `None` if etcd rejects the value. A boolean becomes `true` or `false`.
fn checked_value(flag: Flag, value: &str) -> Option<String> {
    if value.contains(UNKNOWN) {
        return Some(value.to_owned());
    }
    let bytes = value.as_bytes();
    let is_valid = match flag.kind() {
        // After an unclosed quote, the value holds the next lines, which may have a password.
        FlagKind::Text
            if ["name", "-dir", "-file"].iter().any(|end| flag.name().ends_with(end)) =>
        {
            !value.contains('\n')
        }
        FlagKind::Text | FlagKind::List => true,
        FlagKind::Bool => return go::flags::boolean(bytes).ok().map(|is_on| is_on.to_string()),
        // `ekd` also accepts sizes with a unit.
        FlagKind::Int => go::flags::int(bytes, 0).is_ok(),
        FlagKind::Uint => go::flags::uint(bytes, 0).is_ok(),
        _ => {
            // Only some versions reject a removed value, so it is among the obsolete settings.
            let is_removed = legacy::removal(flag.name(), value).is_some();
            is_removed || FlagValues::new(FlagDialect::Etcd).set(flag, value).is_ok()
        }
    };
    is_valid.then(|| value.to_owned())
}
