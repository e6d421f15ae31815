//! Where each connection setting came from.

use std::collections::BTreeMap;

use crate::cmd::config::contexts::CLUSTER_FLAGS;
use crate::cmd::config::variable_of;
use crate::cmd::output::single_line;
use crate::text::and_list;

/// The flags that can be at fault for one kind of error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Setting {
    Endpoints,
    Login,
    Tls,
}

impl Setting {
    pub(super) fn flags(self) -> &'static [&'static str] {
        match self {
            Self::Endpoints => &CLUSTER_FLAGS,
            Self::Login => &["user", "password", "password-file", "auth-jwt-token"],
            Self::Tls => &[
                "cacert",
                "cert",
                "key",
                "tls-server-name",
                "insecure-skip-tls-verify",
                "insecure-transport",
            ],
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Source {
    Flag,
    Variable,
    /// A variable that `ekd` has set.
    LocalServer,
    Context(String),
}

/// The source of each flag that has a value.
#[derive(Debug, Clone, Default)]
pub(crate) struct Sources(pub(super) BTreeMap<String, Source>);

impl Sources {
    /// Returns the variables that supply a login or a TLS setting.
    pub(super) fn credential_variables(&self) -> Vec<String> {
        let flags = [Setting::Login, Setting::Tls].into_iter().flat_map(Setting::flags);
        flags.filter(|flag| self.is_variable(flag)).map(|flag| variable_of(flag)).collect()
    }

    pub(super) fn is_variable(&self, flag: &str) -> bool {
        matches!(self.0.get(flag), Some(Source::Variable | Source::LocalServer))
    }

    pub(crate) fn without(mut self, setting: Setting) -> Self {
        self.0.retain(|flag, _| !setting.flags().contains(&flag.as_str()));
        self
    }

    /// Names the sources of `setting`. Returns `None` if the command line shows all of them.
    pub(crate) fn describe(&self, setting: Setting) -> Option<String> {
        let flags = match setting {
            // A token replaces the user and the password.
            Setting::Login if self.0.contains_key("auth-jwt-token") => &["auth-jwt-token"],
            _ => setting.flags(),
        };
        let sources =
            Vec::from_iter(flags.iter().filter_map(|flag| Some((flag, self.0.get(*flag)?))));
        if sources.iter().all(|(_, source)| **source == Source::Flag) {
            return None;
        }
        let is_from_ekd = sources.iter().all(|(_, source)| **source == Source::LocalServer);
        let mut names = Vec::new();
        for (flag, source) in sources {
            let name = match source {
                Source::Flag => format!("--{flag}"),
                Source::Variable | Source::LocalServer => variable_of(flag),
                Source::Context(name) => format!("context {}", single_line(name)),
            };
            if !names.contains(&name) {
                names.push(name);
            }
        }
        let subject = match setting {
            Setting::Endpoints => "the endpoints come",
            Setting::Login => "the login comes",
            Setting::Tls => "the TLS settings come",
        };
        let end = if is_from_ekd { ", which ekd has set" } else { "" };
        Some(format!("{subject} from {}{end}", and_list(&names)))
    }
}
