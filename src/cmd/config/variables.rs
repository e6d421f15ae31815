//! Reads the `ETCDCTL_*` variables.
//!
//! As in etcd, `ETCDCTL_<FLAG>` sets an inherited flag that is not on the command line.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt as _;

use super::local_server::LocalServer;
use super::{PREFIX, variable_of};
use crate::base::text::and_list;
use crate::cmd::parser::{Given, Inherited};

/// An environment variable that could not be applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum VariableIssue {
    /// The same flag is also on the command line. An empty variable never `differs`.
    Shadowed { variable: String, flag: String, differs: bool },
    /// The value is invalid for the flag.
    Unreadable { variable: String, reason: String },
    /// The name matches no inherited flag, or the value is empty. Holds `NAME=VALUE`.
    Unrecognized(String),
}

/// The flags that the environment adds to a command line.
#[derive(Debug, Default)]
pub(crate) struct FlagVariables {
    pub(super) given: Vec<Given>,
    pub(super) local: LocalServer,
    /// The invalid values, and then the other issues in the order of the environment.
    pub(crate) issues: Vec<VariableIssue>,
}

impl FlagVariables {
    /// The variables in `known` belong to the command, and cause no issue.
    pub(crate) fn read(line: &Inherited, known: &[&str]) -> Self {
        let is_ours = |name: &OsStr| {
            name.as_bytes()
                .strip_prefix(PREFIX.as_bytes())
                .is_some_and(|rest| rest.starts_with(b"_"))
        };
        let ours = Vec::from_iter(super::whole_environment().filter(|(name, _)| is_ours(name)));
        Self::parse(line, known, &ours, LocalServer::from_environment())
    }

    pub(super) fn parse(
        line: &Inherited,
        known: &[&str],
        variables: &[(OsString, OsString)],
        local: LocalServer,
    ) -> Self {
        let flags = BTreeMap::from_iter(line.names().map(|flag| (flag, variable_of(flag))));
        let mut merged = line.clone();
        let mut issues = Vec::new();
        for (flag, variable) in flags.iter().filter(|(flag, _)| !line.is_given(flag)) {
            let found = variables.iter().find(|(name, _)| name == OsStr::new(variable));
            if let Some((_, value)) = found.filter(|(_, value)| !value.is_empty())
                && let Err(reason) = merged.set(flag, value.as_bytes())
            {
                issues.push(VariableIssue::Unreadable { variable: variable.clone(), reason });
            }
        }
        for (name, value) in variables {
            let flag = flags.iter().find(|(_, variable)| name == OsStr::new(variable));
            let is_known = flag.is_some() || known.iter().any(|known| name == OsStr::new(known));
            if let Some((flag, variable)) = flag.filter(|(flag, _)| line.is_given(flag)) {
                let differs = !value.is_empty() && !line.has_value(flag, value.as_bytes());
                let variable = variable.clone();
                let flag = (*flag).to_owned();
                issues.push(VariableIssue::Shadowed { variable, flag, differs });
            } else if !is_known || value.is_empty() {
                let text = format!("{}={}", name.to_string_lossy(), value.to_string_lossy());
                issues.push(VariableIssue::Unrecognized(text));
            }
        }
        Self { given: merged.given.split_off(line.given.len()), local, issues }
    }

    /// Names the flags that replace another value in their variables, if there are any.
    pub(crate) fn describe_overridden(&self) -> Option<String> {
        let mut flags = Vec::new();
        let mut variables = Vec::new();
        for issue in &self.issues {
            if let VariableIssue::Shadowed { variable, flag, differs: true } = issue {
                flags.push(format!("--{flag}"));
                variables.push(variable.as_str());
            }
        }
        let verb = match flags.len() {
            0 => return None,
            1 => "overrides",
            _ => "override",
        };
        Some(format!("{} {verb} {}", and_list(&flags), and_list(&variables)))
    }

    /// Returns the flags of `line` and of the variables, without any further rule.
    pub(crate) fn added_to(self, line: &Inherited) -> Inherited {
        let mut flags = line.clone();
        flags.given.extend(self.given);
        flags
    }
}
