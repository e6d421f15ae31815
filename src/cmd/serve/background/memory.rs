//! `ekd start` completes its command line with the settings of the last start.
//!
//! Only flags and variables are remembered, and not the defaults that they imply. A config file is
//! remembered by its path. A temporary server neither reads nor writes the memory.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use super::error::FORGET;
use super::instance::{Instance, Stored, Unsynced, describe_untrusted};
use super::paths::{Relocation, absolute, is_stream};
use super::record::input_version;
use super::setting_map::SettingMap;
use super::spec::InstanceSpec;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::serve::data_dir::has_store;
use crate::cmd::serve::load::Loader;
use crate::cmd::serve::settings::ServeSettings;
use crate::deployment::server_config::ignored::{self, IgnoredHarm, is_same_path};
use crate::deployment::server_config::{Flag, FlagKind, FlagValues};
use crate::format::data_dir::layout;
use crate::server::PASSWORD_FILE;

/// The settings of one `ekd start`.
pub(in crate::cmd::serve) struct StartSettings {
    pub(in crate::cmd::serve) spec: InstanceSpec,
    /// The settings that come from the last start.
    recalled: SettingMap,
    /// The value for [`Instance::seed`] if this start creates the store.
    seed: Option<String>,
    /// Whether an earlier start has created the store.
    has_own_store: bool,
    /// Whether the record belongs to another user, and must stay as it is.
    is_read_only: bool,
}

impl StartSettings {
    /// Loads `flags` again, together with the remembered settings. `values` is the result without
    /// them, and selects the directory.
    ///
    /// This changes the working directory if a remembered config file has relative paths elsewhere.
    pub(in crate::cmd::serve) fn recall(
        mut flags: FlagValues,
        values: &mut FlagValues,
        loader: &Loader,
    ) -> Result<Self, String> {
        let directory = PathBuf::from(absolute(values.data_dir()));
        let given = InstanceSpec::given(&flags);
        let forgets = flags.boolean(Flag::Forget);
        let last = if forgets {
            Instance::default()
        } else {
            read(&directory, &given.settings, values, &mut flags)?
        };
        let has_own_store = last.has_created(&directory.join(layout::SNAP));
        let mut last = last.spec.lasting();
        if given.settings.has(Flag::ConfigFile) {
            last.yield_address_to(values);
        }
        let spec = last.merge(given.clone());
        // A start must not go on without a certificate or a config file that came from a pipe.
        // A store that exists does not need its seed.
        let is_needed = |flag| flag != Flag::Seed || !has_store(&directory);
        if let Some((flag, value)) =
            spec.find_stream(|flag| !given.settings.has(flag) && is_needed(flag))
        {
            return Err(refusal(format!(
                "the remembered --{flag} {} could be read only once; pass --{flag} again",
                quote(value)
            )));
        }
        if spec.working_dir != given.working_dir {
            let mut own = spec.settings.clone();
            own.retain(|flag, _| flags.is_set(flag));
            own.apply(&mut flags).map_err(refusal)?;
            std::env::set_current_dir(&spec.working_dir).map_err(|error| {
                refusal(format!("the config file's paths start in {}: {error}", spec.working_dir))
            })?;
        }
        let mut recalled = spec.settings.clone();
        recalled.retain(|flag, _| !given.settings.has(flag));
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
        let is_read_only = !forgets && Instance::is_of_other_user(&directory);
        let mut seed = None;
        if !has_store(&directory) {
            seed = Some(input_version(values).unwrap_or_default());
        }
        Ok(Self { spec, recalled, seed, has_own_store, is_read_only })
    }

    /// Returns the remembered settings as flags, if there are any.
    pub(in crate::cmd::serve) fn describe(&self) -> Option<String> {
        let describe = |(flag, value): (Flag, &str)| match flag.kind() {
            FlagKind::Bool if value == "true" => format!("--{flag}"),
            FlagKind::Bool => format!("--{flag}={value}"),
            _ => format!("--{flag} {}", quote(value)),
        };
        // A piped seed is remembered only so that `ekd reset` can ask for it.
        let is_used =
            |&(flag, value): &(Flag, &str)| flag != Flag::Seed || !is_stream(value.as_ref());
        let flags = Vec::from_iter(self.recalled.iter().filter(is_used).map(describe));
        if flags.is_empty() { None } else { Some(flags.join(" ")) }
    }

    /// Keeps the ports that the system has chosen. A user who asks again for any free port gets
    /// another one if necessary.
    pub(in crate::cmd::serve) fn apply(&self, settings: &mut ServeSettings) {
        // Count `--auto-auth` as repeated only for the instance's own store. The user may have
        // disabled authentication, but another store must not lose its login.
        settings.is_auto_auth_repeated &= self.has_own_store;
        settings.keep_ports(&self.spec.ports);
        settings.may_change_ports =
            !self.recalled.has_address() && !self.recalled.has(Flag::ConfigFile);
    }

    /// Records a server that is ready. `is_created` says that this start has created the store.
    pub(in crate::cmd::serve) fn save(
        &self,
        settings: &ServeSettings,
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
            seed: self.seed.clone(),
            spec: InstanceSpec { ports: settings.chosen_ports(), ..self.spec.clone() }.lasting(),
            endpoint: endpoint.to_owned(),
            log: Some(absolute(log)),
            wal_dir: settings.options.wal_dir.as_ref().map(absolute),
            ..Instance::default()
        };
        instance.save(directory, is_created.then_some(directory).as_slice())
    }

    /// Records only that a start, which has failed afterwards, has created the store.
    pub(in crate::cmd::serve) fn save_creation(&self, settings: &ServeSettings) {
        let directory = settings.options.data_dir.as_path();
        let instance = Instance {
            generated: generated(settings, true),
            seed: self.seed.clone(),
            wal_dir: settings.options.wal_dir.as_ref().map(absolute),
            ..Instance::read_trusted(directory).unwrap_or_default()
        };
        // Ignore a failure to save, because the error of the start is already on its way to the
        // user.
        if !self.is_read_only
            && let Ok(saved) = instance.save(directory, &[directory])
        {
            saved.sync();
        }
    }
}

fn generated(settings: &ServeSettings, is_created: bool) -> BTreeSet<String> {
    let certificates = settings.tls.as_ref().and_then(|tls| tls.generated_directory(Path::new("")));
    let is_seeded = is_created && (settings.auto_auth || settings.seed.path.is_some());
    let mut paths = Vec::from_iter(certificates);
    if is_seeded {
        paths.push(PASSWORD_FILE.into());
    }
    paths.iter().map(|path| path.display().to_string()).collect()
}

/// Returns the last start in `directory`.
fn read(
    directory: &Path,
    given: &SettingMap,
    values: &FlagValues,
    flags: &mut FlagValues,
) -> Result<Instance, String> {
    match Instance::read(directory).map_err(refusal)? {
        Stored::Missing => Ok(Instance::default()),
        Stored::Trusted(instance) => Ok(relocated(instance, directory)),
        Stored::Untrusted(claimed) => {
            let text = describe_untrusted(directory);
            if let Some(name) = lost_protection(&claimed.spec.settings, given, values) {
                return Err(refusal(format!(
                    "{text}, and the server would lose its --{name}; if you have written it, restore that mode"
                )));
            }
            flags.warn(format!("{text}; its settings are ignored"));
            Ok(Instance::default())
        }
    }
}

/// Gives the spec of the instance in `directory` the paths that it would have today.
pub(super) fn relocated(mut last: Instance, directory: &Path) -> Instance {
    let Some(relocation) = Relocation::new(&last.directory, directory) else { return last };
    last.spec.relocate(&relocation);
    // A copy must take neither the ports nor the WAL of its original.
    if has_store(last.directory.as_ref()) {
        last.spec.ports.clear();
        let working_dir = Path::new(&last.spec.working_dir);
        let is_shared = |own: &str| {
            last.wal_dir
                .as_ref()
                .is_some_and(|wal| is_same_path(&working_dir.join(own), wal.as_ref()))
        };
        last.spec.settings.retain(|flag, value| flag != Flag::WalDir || !is_shared(value));
    }
    last
}

fn lost_protection(claimed: &SettingMap, given: &SettingMap, values: &FlagValues) -> Option<Flag> {
    let is_lost = |flag, value| {
        flag == Flag::ConfigFile || ignored::harm(values, flag, value) == Some(IgnoredHarm::Always)
    };
    claimed
        .iter()
        .find(|&(flag, value)| !given.replaces(flag) && is_lost(flag, value))
        .map(|it| it.0)
}

fn refusal(text: impl std::fmt::Display) -> String {
    Diagnostic::new(text).hint(FORGET).to_string()
}
