//! Bitnami's `ETCD_CFG_*` variables, which that image writes into its config file.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use crate::base::go::flags::quoted;
use crate::deployment::server_config::config_file::{flag_text, nested_flag};
use crate::deployment::server_config::environment::etcd_flag;
use crate::deployment::server_config::{Flag, FlagValues, legacy};

pub(crate) const PREFIX: &str = "ETCD_CFG_";

/// A variable with one of these words in its name can restrict clients.
const ACCESS_WORDS: [&str; 11] =
    ["ALLOWED", "AUTH", "CA", "CERT", "CIPHER", "CORS", "CRL", "KEY", "LISTEN", "TLS", "WHITELIST"];

/// The variables that have a value, in the order in which Bitnami applies them.
#[derive(Default)]
pub(crate) struct CfgVariables(Vec<(String, OsString)>);

impl CfgVariables {
    /// Takes the variables out of `variables`.
    pub(crate) fn take(variables: &mut Vec<(OsString, OsString)>) -> Self {
        let mut taken: Vec<_> = variables
            .extract_if(.., |(name, _)| name.as_bytes().starts_with(PREFIX.as_bytes()))
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| (name.to_string_lossy().into_owned(), value))
            .collect();
        taken.sort();
        Self(taken)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the name of the variable that sets `flag`.
    pub(crate) fn name_for(&self, flag: Flag) -> Option<&str> {
        let mut names = self.0.iter().map(|(name, _)| name.as_str());
        names.rfind(|name| flag_of(name) == Some(flag))
    }

    /// Discards every variable with a warning. Fails if one can restrict access.
    pub(crate) fn discard(&mut self, values: &mut FlagValues, reason: &str) -> Result<(), String> {
        self.0.drain(..).try_for_each(|(name, value)| {
            let is_in_effect = flag_of(&name).is_some_and(|it| value == values.text(it));
            if is_in_effect { Ok(()) } else { ignore(values, &name, reason) }
        })
    }

    /// Fails if `ETCD_LISTEN_CLIENT_URLS`, which Bitnami's image ignores beside these variables,
    /// could open the server to the host's network or bypass one of them.
    pub(crate) fn check_listener(
        &self,
        values: &FlagValues,
        uses_host_network: bool,
    ) -> Result<(), String> {
        let flag = Flag::ListenClientUrls;
        match self.0.iter().find(|(name, _)| uses_host_network || may_restrict(name)) {
            Some((name, _)) if values.is_set(flag) && self.name_for(flag).is_none() => {
                Err(format!(
                    "with {name}, Bitnami's image ignores ETCD_LISTEN_CLIENT_URLS and stays on loopback; to use those URLs, rename the variable to {PREFIX}LISTEN_CLIENT_URLS"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Overrides the settings of the other variables, or those of the config file.
    pub(crate) fn apply(&self, values: &mut FlagValues) -> Result<(), String> {
        for (name, raw) in &self.0 {
            let key = key_of(name);
            let raw = raw.as_bytes();
            let invalid = |error| format!("invalid value {} for {name}: {error}", quoted(raw));
            if let Some(flag) = flag_of(name) {
                let value = values.unquote(name, Some(flag), raw).map_err(invalid)?;
                // As in a config file, a duration without a unit is in nanoseconds.
                if let Some(text) =
                    flag_text(flag.kind(), &value.into()).filter(|it| !it.is_empty())
                {
                    values.set(flag, &text).map_err(invalid)?;
                }
            } else if let Some(old) = legacy::find(&key) {
                let value = values.unquote(name, None, raw).map_err(invalid)?;
                let text = flag_text(old.kind(), &value.into()).unwrap_or_default();
                if let Err(error) = old.apply(values, name, &text) {
                    ignore(values, name, &error)?;
                }
            } else {
                ignore(values, name, "it names no setting of etcd")?;
            }
        }
        Ok(())
    }
}

fn key_of(name: &str) -> String {
    name.strip_prefix(PREFIX).unwrap_or_default().to_lowercase().replace('_', "-")
}

/// Returns the flag that a variable sets. `CLIENT_` and `PEER_` select a section of the config file,
/// so `ETCD_CFG_CLIENT_CERT_FILE` is `--cert-file`.
pub(crate) fn flag_of(name: &str) -> Option<Flag> {
    let key = key_of(name);
    let in_section = |(side, rest)| nested_flag(&format!("{side}-transport-security.{rest}"));
    let flag = key.split_once('-').and_then(in_section).or_else(|| etcd_flag(&key));
    flag.filter(|flag| *flag != Flag::ConfigFile)
}

fn may_restrict(name: &str) -> bool {
    let has = |word| name.split('_').any(|own| own == word);
    ACCESS_WORDS.into_iter().any(has) && !has("PEER") && !has("METRICS")
}

fn ignore(values: &mut FlagValues, name: &str, reason: &str) -> Result<(), String> {
    if may_restrict(name) {
        return Err(format!(
            "{name} may restrict access, but would be ignored because {reason}; replace it with a flag of `ekd --help`, or remove it"
        ));
    }
    values.warn(format!("ignoring {name}: {reason}"));
    Ok(())
}
