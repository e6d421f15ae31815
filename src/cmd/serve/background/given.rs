//! The settings that a user has given as flags or as variables, before any default applies.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::detach::STREAMS;
use crate::deployment::server_config::{Flag, Values, environment, own_variables};

/// These flags only select an instance.
pub(super) const SELECTORS: [Flag; 2] = [Flag::DataDir, Flag::Name];

/// Two ways to give the address, which cannot be combined.
pub(super) const ADDRESS_FLAGS: [Flag; 2] = [Flag::Port, Flag::ListenClientUrls];

/// Maps the name of a flag to its value.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Given(pub(super) BTreeMap<String, String>);

impl Given {
    pub(super) fn of_flags(flags: &Values) -> Self {
        Self(flags.iter().map(|(flag, value)| (flag.name().to_owned(), value.to_owned())).collect())
    }

    /// # Errors
    /// A value is invalid.
    pub(super) fn of_variable(name: OsString, value: OsString) -> Result<Self, String> {
        let (mut values, variables) = (Values::default(), [(name, value)]);
        own_variables::read(&mut values, &variables)?;
        environment::read(&mut values, variables)?;
        Ok(Self::of_flags(&values))
    }

    pub(super) fn has(&self, flag: Flag) -> bool {
        self.0.contains_key(flag.name())
    }

    /// Returns whether one of these settings takes the place of the flag `name`.
    pub(super) fn replaces(&self, name: &str) -> bool {
        self.0.contains_key(name)
            || is_among(name, &ADDRESS_FLAGS) && ADDRESS_FLAGS.iter().any(|it| self.has(*it))
    }

    pub(super) fn map_paths(&mut self, map: impl Fn(&str) -> String) {
        for (name, value) in &mut self.0 {
            *value = map_paths(name, value, &map);
        }
    }

    /// Makes the relative paths absolute. They start in `directory`.
    pub(super) fn resolve_in(&mut self, directory: &Path) {
        self.map_paths(|path| directory.join(path).display().to_string());
    }

    /// Stores the settings in `flags`, and returns their names.
    pub(super) fn apply(&self, flags: &mut Values) -> Result<Vec<Flag>, String> {
        let apply = |(name, value): (&String, &String)| {
            let flag = Flag::from_name(name)
                .ok_or_else(|| format!("--{name} is not a flag of this ekd"))?;
            flags.set(flag, value).map_err(|error| format!("--{name}: {error}"))?;
            Ok(flag)
        };
        self.0.iter().map(apply).collect()
    }

    pub(super) fn to_args(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|(name, value)| format!("--{name}={value}"))
    }
}

/// Returns whether a stored name is one of `flags`. Another release may have stored an unknown one.
pub(super) fn is_among(name: &str, flags: &[Flag]) -> bool {
    flags.iter().any(|flag| flag.name() == name)
}

/// Returns whether the whole value of a flag is a path.
pub(super) fn is_path(flag: &str) -> bool {
    matches!(flag.rsplit('-').next(), Some("file" | "dir" | "seed" | "from" | "identity"))
}

/// Returns whether a path leads to an input that can be read only once.
pub(in crate::cmd::serve) fn is_stream(path: &Path) -> bool {
    ["-", "/dev/stdin", "/dev/fd", "/proc/self/fd"].iter().any(|prefix| path.starts_with(prefix))
        || path.metadata().is_ok_and(|it| !it.is_file() && !it.is_dir())
}

/// Rewrites each local path in the value of `flag`.
pub(super) fn map_paths(flag: &str, value: &str, map: impl Fn(&str) -> String) -> String {
    if is_path(flag) {
        let is_local = !["", "-"].contains(&value) && !value.contains("://");
        return if is_local { map(value) } else { value.to_owned() };
    }
    let prefixes: &[&str] = match Flag::from_name(flag) {
        Some(Flag::LogOutputs) => &[""],
        Some(Flag::AuthToken) => &["priv-key=", "pub-key="],
        _ if flag.starts_with("listen-") => &["unix://", "unixs://", "unix:", "unixs:"],
        _ => return value.to_owned(),
    };
    let map_item = |item: &str| {
        let found = prefixes.iter().find_map(|prefix| Some((prefix, item.strip_prefix(prefix)?)));
        match found.filter(|(_, path)| !path.is_empty() && !STREAMS.contains(path)) {
            Some((prefix, path)) => format!("{prefix}{}", map(path)),
            None => item.to_owned(),
        }
    };
    Vec::from_iter(value.split(',').map(map_item)).join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_relative_path_is_resolved() {
        let mut given = Given::of_flags(&Values::from_line(
            "--cert-file=c --key-file=/k --client-crl-file= --from=s3://b/k --name=a \
             --log-outputs=stderr,log --auth-token=jwt,sign-method=HS256,priv-key=key \
             --listen-client-urls=unix:s,http://127.0.0.1:1",
        ));
        given.resolve_in(Path::new("/p"));
        assert_eq!(
            Vec::from_iter(given.to_args()).join(" "),
            "--auth-token=jwt,sign-method=HS256,priv-key=/p/key --cert-file=/p/c --client-crl-file= \
             --from=s3://b/k --key-file=/k --listen-client-urls=unix:/p/s,http://127.0.0.1:1 \
             --log-outputs=stderr,/p/log --name=a"
        );
    }
}
