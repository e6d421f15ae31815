//! The validated flag values, wherever they came from.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use super::access_lists::ACCESS_LISTS;
use super::ignored::{self, IgnoredSetting};
use super::image::default_data_dir;
use super::property::Property;
use super::table::{Flag, FlagKind, FlagSupport};
use crate::base::go;
use crate::base::go::flags::quoted;
use crate::maintain::PeerUrl;
use crate::server::FEATURES;

/// Which program's rules a value must follow.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum FlagDialect {
    #[default]
    Ekd,
    /// etcd needs a port in each origin of `--cors`, and knows only its own schemes.
    Etcd,
}

/// The flags that were set, and the messages to log once the log is configured.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct FlagValues {
    pub(super) dialect: FlagDialect,
    flags: BTreeMap<Flag, String>,
    /// The entries of lists from a config file, which may contain commas and spaces.
    exact_lists: BTreeMap<Flag, Vec<String>>,
    /// The address that `--port` listens on, instead of 127.0.0.1.
    pub(crate) default_host: Option<IpAddr>,
    /// Whether the server advertises its listen URLs by default, as under `ekd run` and `ekd start`.
    pub(crate) advertises_listeners: bool,
    /// Whether `EKD_SEED` has set `--seed`.
    pub(crate) is_seed_from_variable: bool,
    /// The flags whose variable is present but empty. Such a variable does not set its flag.
    pub(crate) empty_variables: Vec<Flag>,
    /// The flags that `ekd start` has taken from its last start.
    pub(crate) remembered: Vec<Flag>,
    pub(crate) ignored: Vec<IgnoredSetting>,
    /// The variables that look like misspelled flags. They are separate from `ignored`, because
    /// under `ekd run` they may be meant for the child command.
    pub(crate) misspelled_variables: Vec<IgnoredSetting>,
    pub(crate) warnings: Vec<String>,
    pub(crate) notes: Vec<String>,
    /// Each `ETCD_` variable that sets no flag, with its warning.
    pub(crate) unknown_variables: Vec<(String, &'static str)>,
}

impl FlagValues {
    pub(crate) fn new(dialect: FlagDialect) -> Self {
        Self { dialect, ..Self::default() }
    }

    /// Validates and stores a value.
    ///
    /// # Errors
    /// The value is invalid. The message is etcd's.
    pub(crate) fn set(&mut self, flag: Flag, value: &str) -> Result<(), String> {
        let number = |good: bool| if good { Ok(()) } else { Err("parse error".to_owned()) };
        let mut value = match crate::base::text::size::parse_with_unit(value) {
            Some(bytes) if flag.has(Property::Bytes) => bytes.to_string(),
            Some(bytes) if flag.has(Property::Megabytes) => bytes.div_ceil(1 << 20).to_string(),
            _ => value.to_owned(),
        };
        let bytes = value.as_bytes();
        match flag.kind() {
            FlagKind::Text | FlagKind::List => {}
            FlagKind::Bool => number(go::flags::boolean(bytes).is_ok())?,
            FlagKind::Int => number(go::flags::int(bytes, 0).is_ok())?,
            FlagKind::Uint => number(go::flags::uint(bytes, 0).is_ok())?,
            FlagKind::Duration => number(go::flags::duration(bytes).is_ok())?,
            FlagKind::Uint32 => {
                let range = || {
                    let value = quoted(bytes);
                    format!("strconv.ParseUint: parsing {value}: value out of range")
                };
                u32::try_from(go::flags::uint(bytes, 0)?).map_err(|_| range())?;
            }
            FlagKind::State => one_of(&["new", "existing"], &value)?,
            FlagKind::Fallback => one_of(&["exit", "proxy"], &value)?,
            FlagKind::Stages => stages(bytes)?,
            // As in etcd, the flag counts as set and keeps its previous value.
            FlagKind::Urls if value.is_empty() => value = self.text(flag).to_owned(),
            FlagKind::Origins if value == "*" => {}
            FlagKind::Origins if self.dialect == FlagDialect::Ekd => value = origins(&value)?,
            FlagKind::Urls | FlagKind::Origins => value = urls(&value)?,
            FlagKind::Gates => gates(&value)?,
        }
        self.exact_lists.remove(&flag);
        self.flags.insert(flag, value);
        Ok(())
    }

    /// Stores a list that [`Self::list`] returns without splitting or trimming its entries.
    pub(crate) fn set_exact_list(&mut self, flag: Flag, entries: Vec<String>) {
        self.flags.insert(flag, entries.join(","));
        self.exact_lists.insert(flag, entries);
    }

    /// Stores a value that is known to be valid.
    pub(crate) fn put(&mut self, flag: Flag, value: &str) {
        self.set(flag, value).expect("a valid value");
    }

    pub(crate) fn warn(&mut self, warning: String) {
        self.warnings.push(warning);
    }

    /// Adds an unused `value` of `flag` to `ignored`, if ignoring the value can do harm. Returns
    /// whether the value was added.
    pub(crate) fn ignore(&mut self, flag: Flag, value: &str, text: &str) -> bool {
        // Skip the access lists. Ignoring one is an error if that would admit more clients, and
        // `access_lists` has already checked for that.
        if ACCESS_LISTS.contains(&flag) {
            return false;
        }
        let Some(harm) = ignored::harm(self, flag, value) else { return false };
        self.ignored.push(IgnoredSetting { text: text.to_owned(), harm });
        true
    }

    /// Removes literal quotes and a trailing carriage return from the value of `flag`.
    ///
    /// Docker env files and Kubernetes manifests pass these on, because no shell reads them.
    pub(crate) fn unquote<'a>(
        &mut self,
        source: &str,
        flag: Option<Flag>,
        raw: &'a [u8],
    ) -> Result<&'a str, String> {
        let raw = std::str::from_utf8(raw).map_err(|_| "not UTF-8")?;
        let line = raw.trim_end_matches('\r');
        let inside = |quote| line.strip_prefix(quote)?.strip_suffix(quote);
        let value = inside('"').or_else(|| inside('\'')).unwrap_or(line);
        if value == raw {
            return Ok(raw);
        }
        let extra = if value == line { "a carriage return" } else { "literal quotes" };
        if value.is_empty() && flag.is_some_and(|flag| ACCESS_LISTS.contains(&flag)) {
            return Err(format!("contains only {extra}; give it a value or remove it"));
        }
        // etcd takes the value literally, so an earlier run may have stored data under that name.
        let in_use = match flag {
            Some(Flag::DataDir | Flag::WalDir | Flag::From | Flag::ConfigFile) => {
                Path::new(raw).exists()
            }
            Some(Flag::Name) => Path::new(&format!("{raw}.etcd")).exists(),
            _ => false,
        };
        if in_use {
            self.warn(format!("{source} contains {extra}, kept because that path exists"));
            return Ok(raw);
        }
        self.warn(format!("removed {extra} from {source}"));
        Ok(value)
    }

    #[cfg(test)]
    pub(crate) fn from_line(line: &str) -> Self {
        let args = Vec::from_iter(line.split_whitespace().map(Into::into));
        match super::parse(&args, FlagDialect::Ekd) {
            super::ParsedFlags::Values(values) => values,
            other => panic!("{line}: {other:?}"),
        }
    }

    pub(crate) fn is_set(&self, flag: Flag) -> bool {
        self.flags.contains_key(&flag)
    }

    /// The flags that were set.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Flag, &str)> {
        self.flags.iter().map(|(flag, value)| (*flag, value.as_str()))
    }

    /// The flags that were set and that `ekd` ignores.
    pub(crate) fn without_effect(&self) -> impl Iterator<Item = Flag> {
        self.flags.keys().copied().filter(|flag| flag.support() == FlagSupport::NoEffect)
    }

    /// A flag's value, or its default.
    pub(crate) fn text(&self, flag: Flag) -> &str {
        self.flags.get(&flag).map_or(flag.default_value(), String::as_str)
    }

    pub(crate) fn list(&self, flag: Flag) -> Vec<String> {
        if let Some(entries) = self.exact_lists.get(&flag) {
            return entries.clone();
        }
        let parts = self.text(flag).split(',').map(str::trim);
        parts.filter(|part| !part.is_empty()).map(str::to_owned).collect()
    }

    /// The feature gates that were set, in order.
    pub(crate) fn gates(&self) -> Vec<(&str, bool)> {
        let pairs =
            self.text(Flag::FeatureGates).split(',').filter_map(|gate| gate.split_once('='));
        pairs
            .map(|(name, open)| {
                (name.trim(), go::flags::boolean(open.trim().as_bytes()) == Ok(true))
            })
            .collect()
    }

    pub(crate) fn gate(&self, name: &str) -> bool {
        FEATURES.iter().any(|gate| gate.name == name && gate.is_open(&self.gates()))
    }

    /// A path, unless it is empty.
    pub(crate) fn path(&self, flag: Flag) -> Option<PathBuf> {
        Some(self.text(flag)).filter(|path| !path.is_empty()).map(PathBuf::from)
    }

    /// `--data-dir`, or its default.
    pub(crate) fn data_dir(&self) -> PathBuf {
        self.path(Flag::DataDir).unwrap_or_else(|| default_data_dir(self.text(Flag::Name)).into())
    }

    /// Whether `ekd` keeps its data in a temporary directory.
    pub(crate) fn is_temporary(&self) -> bool {
        self.boolean(Flag::Ephemeral) || self.path(Flag::From).is_some()
    }

    pub(crate) fn count(&self, flag: Flag) -> usize {
        usize::try_from(self.uint(flag)).unwrap_or(usize::MAX)
    }

    pub(crate) fn boolean(&self, flag: Flag) -> bool {
        go::flags::boolean(self.text(flag).as_bytes()).expect("checked when it was set")
    }

    pub(crate) fn int(&self, flag: Flag) -> i64 {
        go::flags::int(self.text(flag).as_bytes(), 0).expect("checked when it was set")
    }

    pub(crate) fn uint(&self, flag: Flag) -> u64 {
        go::flags::uint(self.text(flag).as_bytes(), 0).expect("checked when it was set")
    }

    /// A negative duration is zero.
    pub(crate) fn duration(&self, flag: Flag) -> std::time::Duration {
        let nanos =
            go::flags::duration(self.text(flag).as_bytes()).expect("checked when it was set");
        std::time::Duration::from_nanos(u64::try_from(nanos).unwrap_or(0))
    }
}

/// Normalizes a list of URLs and removes duplicates.
fn urls(list: &str) -> Result<String, String> {
    let mut urls = Vec::new();
    for url in list.split(',') {
        let url = PeerUrl::parse(url).map_err(|error| error.to_string())?.to_string();
        if !urls.contains(&url) {
            urls.push(url);
        }
    }
    Ok(urls.join(","))
}

/// Like [`urls`], but also accepts what a browser sends. That can lack a port, or have any scheme.
fn origins(list: &str) -> Result<String, String> {
    let origin = |text: &str| match urls(text) {
        Err(_) if is_origin(text.trim()) => Ok(text.trim().to_owned()),
        url => url,
    };
    Ok(list.split(',').map(origin).collect::<Result<Vec<_>, _>>()?.join(","))
}

fn is_origin(text: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && !word.contains(['/', '?', '#', '@', '*', ' ']);
    text == "null"
        || text.split_once("://").is_some_and(|(scheme, host)| is_word(scheme) && is_word(host))
}

fn one_of(values: &[&str], value: &str) -> Result<(), String> {
    if values.contains(&value) { Ok(()) } else { Err("invalid value".to_owned()) }
}

fn stages(value: &[u8]) -> Result<(), String> {
    const STAGES: [&[u8]; 4] =
        [b"write-only", b"write-only-skip-check", b"write-only-drop-data", b"gone"];
    match value.split(|byte| *byte == b',').find(|stage| !STAGES.contains(stage)) {
        Some(other) => Err(format!("invalid value {}", quoted(other))),
        None => Ok(()),
    }
}

fn gates(value: &str) -> Result<(), String> {
    for gate in value.split(',').map(str::trim).filter(|gate| !gate.is_empty()) {
        let Some((name, state)) = gate.split_once('=') else {
            return Err(format!("missing bool value for {gate}"));
        };
        let (name, state) = (name.trim(), state.trim());
        if !FEATURES.iter().any(|feature| feature.name == name) {
            return Err(format!("unrecognized feature gate: {name}"));
        }
        go::flags::boolean(state.as_bytes())
            .map_err(|error| format!("invalid value of {name}={state}, err: {error}"))?;
    }
    Ok(())
}
