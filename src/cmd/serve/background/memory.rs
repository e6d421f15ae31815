//! `ekd start` completes its command line with the settings of the last start.
//!
//! Only flags and variables are remembered, and not the defaults that they imply. A config file is
//! remembered by its path. A temporary server neither reads nor writes the memory.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;

use super::error::FORGET;
use super::given::{ADDRESS_FLAGS, Given, SELECTORS, is_among, is_path, is_stream};
use super::instance::{Instance, Stored, Unsynced};
use super::record::{Relocation, absolute};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::config;
use crate::cmd::serve::data_dir::has_store;
use crate::cmd::serve::load::Loader;
use crate::cmd::serve::settings::Settings;
use crate::deployment::server_config::ignored::{self, Harm, is_same_path};
use crate::deployment::server_config::{Flag, Kind, Support, Values};
use crate::format::data_dir::{INSTANCE_FILE, layout};
use crate::server::PASSWORD_FILE;

/// These flags describe one run. The last two are unsafe to repeat unasked.
const FOR_ONE_RUN: [Flag; 6] = [
    Flag::Detach,
    Flag::Ephemeral,
    Flag::ExitWithParent,
    Flag::Forget,
    Flag::ForceNewCluster,
    Flag::UnsafeNoFsync,
];

/// The settings of one `ekd start`.
pub(in crate::cmd::serve) struct Memory {
    /// What the next start gets.
    settings: Given,
    /// The part that comes from the last start.
    recalled: Given,
    ports: Vec<u16>,
    /// Whether an earlier start has created the store.
    has_own_store: bool,
    /// Whether the record belongs to another user, and must stay as it is.
    is_read_only: bool,
}

/// Returns whether a flag outlasts a stop. The discovery flags can hold a password.
fn is_remembered(name: &str) -> bool {
    !is_among(name, &SELECTORS) && !is_among(name, &FOR_ONE_RUN) && !name.starts_with("discovery")
}

impl Memory {
    /// Loads `flags` again, together with the remembered settings. `values` is the result without
    /// them, and selects the directory.
    ///
    /// This changes the working directory if a remembered config file has relative paths elsewhere.
    pub(in crate::cmd::serve) fn recall(
        mut flags: Values,
        values: &mut Values,
        loader: &Loader,
    ) -> Result<Self, String> {
        let directory = PathBuf::from(absolute(values.data_dir()));
        let mut given = Given::default();
        for (name, value) in config::whole_environment() {
            // An invalid variable has got this far only if a config file replaces it.
            given.0.extend(Given::of_variable(name, value).unwrap_or_default().0);
        }
        given.0.extend(Given::of_flags(&flags).0);
        let forgets = flags.boolean(Flag::Forget);
        let last = match forgets {
            true => Instance::default(),
            false => read(&directory, &given, values, &mut flags)?,
        };
        let has_own_store = last.has_created(&directory.join(layout::SNAP));
        let Instance { settings: mut recalled, working_dir, ports, .. } = last;
        recalled.0.retain(|name, _| is_remembered(name) && !given.replaces(name));
        if given.has(Flag::ConfigFile) && ADDRESS_FLAGS.into_iter().any(|name| values.is_set(name))
        {
            recalled.0.retain(|name, _| !is_among(name, &ADDRESS_FLAGS));
        }
        check_streams(&recalled)?;

        let (here, there) = (std::env::current_dir().unwrap_or_default(), Path::new(&working_dir));
        if here != there && recalled.has(Flag::ConfigFile) && there.is_dir() {
            given.resolve_in(&here);
            let mut own = Given::of_flags(&flags);
            own.resolve_in(&here);
            own.apply(&mut flags)?;
            std::env::set_current_dir(there).map_err(|error| {
                refusal(format!("the config file's paths start in {}: {error}", there.display()))
            })?;
        } else if here != there {
            recalled.resolve_in(there);
        }
        let names = recalled.apply(&mut flags).map_err(refusal)?;
        *values = loader.load(flags).map_err(refusal)?.values;
        values.remembered = names;
        if !is_same_path(&values.data_dir(), &directory) {
            return Err(refusal(format!(
                "the remembered config file now names the data directory {} instead of {}",
                quote_path(&values.data_dir()),
                quote_path(&directory)
            )));
        }
        given.0.extend(recalled.0.clone());
        let is_read_only = !forgets && Instance::is_of_other_user(&directory);
        Ok(Self { settings: worth_keeping(given), recalled, ports, has_own_store, is_read_only })
    }

    /// Returns the remembered settings as flags, if there are any.
    pub(in crate::cmd::serve) fn describe(&self) -> Option<String> {
        let describe =
            |(name, value): (&String, &String)| match Flag::from_name(name).map(Flag::kind) {
                Some(Kind::Bool) if value == "true" => format!("--{name}"),
                Some(Kind::Bool) => format!("--{name}={value}"),
                _ => format!("--{name} {}", quote(value)),
            };
        let flags = Vec::from_iter(self.recalled.0.iter().map(describe));
        (!flags.is_empty()).then(|| flags.join(" "))
    }

    /// Keeps the ports that the system has chosen. A user who asks again for any free port gets
    /// another one if necessary.
    pub(in crate::cmd::serve) fn apply(&self, settings: &mut Settings) {
        // The user may have disabled authentication, but another store must not lose its login.
        settings.is_auto_auth_repeated &= self.has_own_store;
        settings.keep_ports(&self.ports);
        let mut sources = ADDRESS_FLAGS.into_iter().chain([Flag::ConfigFile]);
        settings.may_change_ports = !sources.any(|name| self.recalled.has(name));
    }

    /// Records a server that is ready. `is_created` says that this start has created the store.
    pub(in crate::cmd::serve) fn save(
        &self,
        settings: &Settings,
        endpoint: &str,
        log: &str,
        is_created: bool,
    ) -> io::Result<Unsynced> {
        let directory = settings.options.data_dir.as_path();
        if self.is_read_only {
            return Ok(Unsynced::default());
        }
        let instance = Instance {
            generated: generated(settings, is_created),
            working_dir: std::env::current_dir().map(absolute).unwrap_or_default(),
            settings: self.settings.clone(),
            ports: settings.chosen_ports(),
            endpoint: endpoint.to_owned(),
            log: Some(absolute(log)),
            wal_dir: settings.options.wal_dir.as_ref().map(absolute),
            ..Instance::default()
        };
        instance.save(directory, is_created.then_some(directory).as_slice())
    }

    /// Records only that a start, which has failed afterwards, has created the store.
    pub(in crate::cmd::serve) fn save_creation(&self, settings: &Settings) {
        let directory = settings.options.data_dir.as_path();
        let instance = Instance {
            generated: generated(settings, true),
            wal_dir: settings.options.wal_dir.as_ref().map(absolute),
            ..Instance::read_trusted(directory).unwrap_or_default()
        };
        // The error of the start is already on its way to the user.
        if !self.is_read_only
            && let Ok(saved) = instance.save(directory, &[directory])
        {
            saved.sync();
        }
    }
}

fn generated(settings: &Settings, is_created: bool) -> BTreeSet<String> {
    let certificates = settings.tls.as_ref().and_then(|tls| tls.generated_directory(Path::new("")));
    let is_seeded = is_created && (settings.auto_auth || settings.seed.path.is_some());
    let paths = certificates.into_iter().chain(is_seeded.then(|| PASSWORD_FILE.into()));
    paths.map(|path| path.display().to_string()).collect()
}

/// Returns the last start in `directory`, with the paths that it would have today.
fn read(
    directory: &Path,
    given: &Given,
    values: &Values,
    flags: &mut Values,
) -> Result<Instance, String> {
    let mut last = match Instance::read(directory).map_err(refusal)? {
        Stored::Missing => return Ok(Instance::default()),
        Stored::Trusted(instance) => instance,
        Stored::Untrusted(claimed) => {
            let path = quote_path(&directory.join(INSTANCE_FILE));
            let text =
                format!("{path} is not trusted, because it is not your own file with mode 600");
            if let Some(name) = lost_protection(&claimed.settings, given, values) {
                return Err(refusal(format!(
                    "{text}, and the server would lose its --{name}; if you have written it, restore that mode"
                )));
            }
            flags.warn(format!("{text}; its settings are ignored"));
            return Ok(Instance::default());
        }
    };
    let Some(relocation) = Relocation::new(&last.directory, directory) else { return Ok(last) };
    last.working_dir = relocation.apply(&last.working_dir);
    last.settings.map_paths(|path| relocation.apply(path));
    // A copy must take neither the ports nor the WAL of its original.
    if has_store(last.directory.as_ref()) {
        last.ports.clear();
        let working_dir = Path::new(&last.working_dir);
        let is_shared = |own: &String| {
            last.wal_dir
                .as_ref()
                .is_some_and(|it| is_same_path(&working_dir.join(own), it.as_ref()))
        };
        last.settings.0.retain(|name, value| name != Flag::WalDir.name() || !is_shared(value));
    }
    Ok(last)
}

fn lost_protection(claimed: &Given, given: &Given, values: &Values) -> Option<Flag> {
    let is_lost = |flag, value| {
        flag == Flag::ConfigFile || ignored::harm(values, flag, value) == Some(Harm::Always)
    };
    let mut settings =
        claimed.0.iter().filter_map(|(name, value)| Some((Flag::from_name(name)?, value)));
    settings
        .find(|&(flag, value)| !given.replaces(flag.name()) && is_lost(flag, value))
        .map(|it| it.0)
}

/// A start must not go on without a certificate or a config file that came from a pipe.
fn check_streams(recalled: &Given) -> Result<(), String> {
    match recalled.0.iter().find(|(name, value)| is_path(name) && is_stream(value.as_ref())) {
        Some((name, value)) => Err(refusal(format!(
            "the remembered --{name} {} could be read only once; pass --{name} again",
            quote(value)
        ))),
        None => Ok(()),
    }
}

fn worth_keeping(mut settings: Given) -> Given {
    static LOGIN: LazyLock<Regex> =
        LazyLock::new(|| Regex::new("(https?://)[^/,]*@").expect("the pattern is valid"));
    let has_config_file = settings.has(Flag::ConfigFile);
    settings.0.retain(|name, value| {
        let is_own = Flag::from_name(name).is_some_and(|flag| flag.support() == Support::Own);
        let is_replaced = has_config_file && !is_own && name != Flag::ConfigFile.name();
        // The store exists by the next start, so it does not need its seed.
        let is_used_up = name == Flag::Seed.name() && is_stream(value.as_ref());
        *value = LOGIN.replace_all(value, "$1").into_owned();
        is_remembered(name) && !is_replaced && !is_used_up
    });
    settings
}

fn refusal(text: impl std::fmt::Display) -> String {
    Diagnostic::new(text).hint(FORGET).to_string()
}
