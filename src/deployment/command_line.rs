//! Splits etcd's command line into flags.

use std::ffi::OsString;

use super::UNKNOWN;
use crate::base::go::args::GoArgs;
use crate::deployment::server_config::environment::etcd_flag;
use crate::deployment::server_config::legacy::{self, Legacy};
use crate::deployment::server_config::{Flag, FlagKind};

/// The arguments of etcd. Their values can hold passwords, so this type has no `Debug`.
#[derive(Default)]
pub(crate) struct EtcdCommandLine(pub(super) Vec<Argument>);

/// Positions count from 1.
pub(super) enum Argument {
    Flag {
        name: String,
        /// `None` if the line ends before the value.
        value: Option<String>,
        position: usize,
    },
    /// A word that is neither a flag nor the value of one.
    Stray(usize),
    /// A word that depends on a variable whose value is unknown.
    Unknown(usize),
}

impl EtcdCommandLine {
    /// Parses the words after the program. Unlike etcd, this continues after an error.
    pub(crate) fn parse(words: &[String]) -> Self {
        let all: Vec<_> = words.iter().map(OsString::from).collect();
        let mut rest = GoArgs(&all);
        let mut arguments = Vec::new();

        while !rest.0.is_empty() {
            let position = all.len() - rest.0.len() + 1;
            let Some(flag) =
                rest.next_flag().ok().flatten().filter(|flag| is_flag_name(&flag.name))
            else {
                if words[position - 1].contains(UNKNOWN) {
                    arguments.push(Argument::Unknown(position));
                } else {
                    arguments.push(Argument::Stray(position));
                }
                rest = GoArgs(&all[position..]);
                continue;
            };
            let name = flag.name.to_string();
            let kind = etcd_flag(&name).map(Flag::kind).or(legacy::find(&name).map(Legacy::kind));
            let has_no_value = words.get(position).is_none_or(|next| next.starts_with('-'));
            let value = rest.value(&flag, kind.map_or(has_no_value, |kind| kind == FlagKind::Bool));
            let value = value.ok().map(|bytes| String::from_utf8_lossy(bytes).into_owned());
            arguments.push(Argument::Flag { name, value, position });
        }
        Self(arguments)
    }

    /// Returns the name and the value of each flag, in order.
    pub(crate) fn flags(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().filter_map(|argument| match argument {
            Argument::Flag { name, value, .. } => {
                Some((name.as_str(), value.as_deref().unwrap_or_default()))
            }
            Argument::Stray(_) | Argument::Unknown(_) => None,
        })
    }

    pub(crate) fn has(&self, flag: &str) -> bool {
        self.flags().any(|(name, _)| name == flag)
    }
}

fn is_flag_name(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
