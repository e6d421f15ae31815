//! Where each connection setting came from.

use std::collections::BTreeMap;

use crate::base::text::and_list;
use crate::cmd::config::flag::Flag;
use crate::cmd::output::single_line;

/// The flags that can be at fault for one kind of error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectionSetting {
    Endpoints,
    Login,
    Tls,
}

impl ConnectionSetting {
    fn flags(self) -> &'static [Flag] {
        match self {
            Self::Endpoints => &Flag::SELECTORS,
            Self::Login => &Flag::LOGIN,
            Self::Tls => &Flag::TLS,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum FlagSource {
    Flag,
    Variable,
    /// A variable that `ekd` has set.
    LocalServer,
    Context(String),
}

/// The source of each flag that has a value.
#[derive(Debug, Clone, Default)]
pub(crate) struct FlagSources(pub(super) BTreeMap<Flag, FlagSource>);

impl FlagSources {
    /// Returns the login and TLS flags that a variable supplies.
    pub(super) fn credentials_in_variables(&self) -> impl Iterator<Item = Flag> {
        let is_variable = |flag: &Flag| {
            matches!(self.0.get(flag), Some(FlagSource::Variable | FlagSource::LocalServer))
        };
        Flag::LOGIN.into_iter().chain(Flag::TLS).filter(is_variable)
    }

    pub(crate) fn without(mut self, setting: ConnectionSetting) -> Self {
        self.0.retain(|flag, _| !setting.flags().contains(flag));
        self
    }

    /// Names the sources of `setting`. Returns `None` if the command line shows all of them.
    pub(crate) fn describe(&self, setting: ConnectionSetting) -> Option<String> {
        let flags = match setting {
            // A token replaces the user and the password.
            ConnectionSetting::Login if self.0.contains_key(&Flag::AuthJwtToken) => {
                &[Flag::AuthJwtToken]
            }
            _ => setting.flags(),
        };
        let sources =
            Vec::from_iter(flags.iter().filter_map(|flag| Some((flag, self.0.get(flag)?))));
        if sources.iter().all(|(_, source)| **source == FlagSource::Flag) {
            return None;
        }
        let is_from_ekd = sources.iter().all(|(_, source)| **source == FlagSource::LocalServer);
        let mut names = Vec::new();
        for (flag, source) in sources {
            let name = match source {
                FlagSource::Flag => flag.to_string(),
                FlagSource::Variable | FlagSource::LocalServer => flag.variable().to_owned(),
                FlagSource::Context(name) => format!("context {}", single_line(name)),
            };
            if !names.contains(&name) {
                names.push(name);
            }
        }
        let subject = match setting {
            ConnectionSetting::Endpoints => "the endpoints come",
            ConnectionSetting::Login => "the login comes",
            ConnectionSetting::Tls => "the TLS settings come",
        };
        let end = if is_from_ekd { ", which ekd has set" } else { "" };
        Some(format!("{subject} from {}{end}", and_list(&names)))
    }
}
