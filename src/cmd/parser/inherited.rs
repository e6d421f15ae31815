//! Flags that a command inherits, which environment variables and contexts can also set.

use super::pflag::{self, Flags, Given, Parsed, given};
use super::suggest::closest;

/// The flags that a command inherits, and the values set so far.
#[derive(Debug, Clone, Default)]
pub(crate) struct Inherited {
    /// The inherited flags that have been set.
    pub given: Vec<Given>,
    flags: Vec<OwnedFlag>,
    command: String,
    formats: Formats,
    /// The lines that the parser has for stderr.
    pub(crate) warnings: String,
}

/// The values of `--write-out` that a command declares for one command line.
#[derive(Debug, Clone, Default)]
pub(super) struct Formats {
    pub(super) names: Vec<String>,
    /// The word that selected these formats instead of the usual ones, such as `--dry-run`.
    pub(super) variant: Option<String>,
}

#[derive(Debug, Clone)]
struct OwnedFlag {
    name: String,
    kind: pflag::Kind,
    is_switch: bool,
    is_size: bool,
    default: String,
}

impl Inherited {
    pub(super) fn new(
        command: String,
        formats: Formats,
        flags: &Flags<'_>,
        parsed: &Parsed,
    ) -> Self {
        let mut inherited: Vec<_> = flags
            .0
            .iter()
            .filter(|flag| flag.inherited)
            .map(|flag| OwnedFlag {
                name: flag.name.to_owned(),
                kind: flag.kind,
                is_switch: flag.is_switch,
                is_size: flag.is_size,
                default: flag.default.clone(),
            })
            .collect();
        inherited.sort_by(|a, b| a.name.cmp(&b.name));
        let given = parsed.given.iter().filter(|given| given.inherited).cloned().collect();
        Self { given, flags: inherited, command, formats, warnings: String::new() }
    }

    /// Returns the full native name of the command, such as `ekctl member list`.
    pub(crate) fn command(&self) -> &str {
        &self.command
    }

    /// Returns the hint for a value of `--write-out` that the command rejected.
    pub(crate) fn format_hint(&self, typed: &str) -> String {
        let command = &self.command;
        let Formats { names, variant } = &self.formats;
        if names.is_empty() {
            return format!("`{command} --help` lists the formats");
        }
        let similar =
            closest(typed, names.iter().map(String::as_str)).filter(|name| *name != typed);
        let question = similar.map(|name| format!("did you mean -w {name}? ")).unwrap_or_default();
        let variant = variant.as_ref().map(|word| format!(" {word}")).unwrap_or_default();
        format!("{question}`{command}{variant}` supports {}", names.join(", "))
    }

    pub(crate) fn declares_format(&self, name: &str) -> bool {
        self.formats.names.iter().any(|each| each == name)
    }

    /// Returns the flag names in sorted order.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.flags.iter().map(|flag| flag.name.as_str())
    }

    /// Sets a flag that was not on the command line.
    ///
    /// An invalid value returns the reason and leaves the flag as Go's parser does: zero, false, or
    /// the nearest end of the range.
    pub(crate) fn set(&mut self, name: &str, value: &[u8]) -> Result<(), String> {
        let Some(flag) = self.flags.iter().find(|flag| flag.name == name) else {
            return Err(format!("no flag --{name}"));
        };
        let is_size = flag.is_size;
        let mut flag = pflag::Flag::bare(&flag.name, flag.kind, flag.is_switch);
        flag.is_size = is_size;
        match given(&flag, value) {
            Ok(given) => {
                self.given.push(given);
                Ok(())
            }
            Err(reason) => {
                if let Some(left) = pflag::left_by_error(flag.kind, value) {
                    self.given.extend(given(&flag, left));
                }
                Err(reason)
            }
        }
    }

    /// Returns whether `value`, as the flag's type reads it, is the value that the flag has.
    pub(crate) fn has_value(&self, name: &str, value: &[u8]) -> bool {
        let mut other = Self { given: Vec::new(), ..self.clone() };
        let own = self.given.iter().find(|given| given.name == name);
        other.set(name, value).is_ok() && own.is_some_and(|own| own.values == other.given[0].values)
    }

    pub(crate) fn is_given(&self, name: &str) -> bool {
        self.given.iter().any(|given| given.name == name)
    }

    /// Returns the name and value of every flag. Values are formatted as Go prints them.
    pub(crate) fn values(&self) -> impl Iterator<Item = (&str, String)> {
        self.flags.iter().map(|flag| {
            let given = self.given.iter().find(|given| given.name == flag.name);
            let value = given.map_or_else(
                || flag.default.clone(),
                |given| {
                    let values: Vec<_> =
                        given.values.iter().map(|value| value.to_string_lossy()).collect();
                    match flag.kind {
                        pflag::Kind::List => format!("[{}]", values.join(",")),
                        _ => values.concat(),
                    }
                },
            );
            (flag.name.as_str(), value)
        })
    }
}
