//! The settings that would have no effect, although they name data or protection.
//!
//! Ignoring such a setting would serve the wrong store, or admit unwanted clients. etcd starts
//! anyway, so this module only collects them, and `ekd` decides by its name and its data.

use std::path::{Path, PathBuf};

use super::image::default_data_dir;
use super::rules::{bind_ip, is_tcp};
use super::{Flag, FlagValues, Property};
use crate::base::go;

/// Parts of a name in any spelling, and the flags that they suggest.
const NAME_PARTS: [(&str, Flag); 11] = [
    ("datadir", Flag::DataDir),
    ("datapath", Flag::DataDir),
    ("waldir", Flag::WalDir),
    ("certauth", Flag::ClientCertAuth),
    ("cafile", Flag::TrustedCaFile),
    ("cacert", Flag::TrustedCaFile),
    ("certfile", Flag::CertFile),
    ("keyfile", Flag::KeyFile),
    ("autotls", Flag::AutoTls),
    ("automtls", Flag::AutoMtls),
    ("autoauth", Flag::AutoAuth),
];

/// A setting without effect. The text says how to correct it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct IgnoredSetting {
    pub(crate) text: String,
    pub(crate) harm: IgnoredHarm,
}

/// When ignoring a setting does harm.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum IgnoredHarm {
    Always,
    /// Only if the server would create a new store.
    NewStore,
    /// The server would create a store, or this directory has the one that the user means.
    OtherDirectory(PathBuf),
}

/// Returns the harm of serving with `applied`, although the user has also given `flag` this value.
pub(crate) fn harm(applied: &FlagValues, flag: Flag, value: &str) -> Option<IgnoredHarm> {
    let own = applied.text(flag);
    if value.is_empty() || value == own {
        return None;
    }
    let other_directory = |path: PathBuf| {
        (!is_same_path(&path, &applied.data_dir())).then_some(IgnoredHarm::OtherDirectory(path))
    };
    match flag {
        Flag::DataDir => other_directory(value.into()),
        Flag::Name if !applied.is_set(Flag::DataDir) && !applied.is_temporary() => {
            other_directory(default_data_dir(value).into())
        }
        Flag::InitialClusterState => (value == "existing").then_some(IgnoredHarm::NewStore),
        Flag::ListenClientUrls => (exposure(own) > exposure(value)).then_some(IgnoredHarm::Always),
        _ => harm_to_source_or_protection(flag, value, own),
    }
}

/// Returns the harm of using `own` instead of `value`. Two spellings of one path are equal.
fn harm_to_source_or_protection(flag: Flag, value: &str, own: &str) -> Option<IgnoredHarm> {
    if is_same_path(own.as_ref(), value.as_ref()) {
        return None;
    }
    match flag {
        Flag::WalDir | Flag::Seed => Some(IgnoredHarm::NewStore),
        Flag::From => Some(IgnoredHarm::Always),
        _ => loses_protection(flag, value, own).then_some(IgnoredHarm::Always),
    }
}

fn loses_protection(flag: Flag, value: &str, own: &str) -> bool {
    if !flag.has(Property::Tls) && !flag.has(Property::Protection) {
        return false;
    }
    // A default value, or a switch that is off, protects nothing.
    if value == flag.default_value() || value == "*" {
        return false;
    }
    let switches = [value, own].map(|text| go::flags::boolean(text.as_bytes()));
    !matches!(switches, [Ok(false), _] | [Ok(true), Ok(true)])
}

/// Ranks the most open of these listen URLs: TLS, then local plaintext, then any plaintext.
fn exposure(urls: &str) -> u8 {
    urls.split(',').map(url_exposure).max().unwrap_or_default()
}

fn url_exposure(url: &str) -> u8 {
    if url.starts_with("https:") || url.starts_with("unixs:") {
        0
    } else if !is_tcp(url) || bind_ip(url).is_ok_and(|ip| ip.is_loopback()) {
        1
    } else {
        2
    }
}

pub(crate) fn is_same_path(one: &Path, other: &Path) -> bool {
    let resolve = |path: &Path| path.canonicalize().or_else(|_| std::path::absolute(path));
    matches!((resolve(one), resolve(other)), (Ok(one), Ok(other)) if one == other)
}

/// Returns the flag for data or protection that an unknown config key contains the name of.
pub(super) fn flag_in_key(key: &str) -> Option<Flag> {
    let letters = letters(key);
    NAME_PARTS.iter().find(|(part, _)| letters.contains(part)).map(|(_, flag)| *flag)
}

/// Returns the flag for data or protection that an unknown variable misspells.
///
/// This allows only one wrong letter, because applications have `ETCD_` variables of their own.
pub(super) fn flag_in_variable(name: &str) -> Option<Flag> {
    let name = name.strip_prefix("ETCD_")?;
    let name = letters(name.strip_prefix("CFG_").unwrap_or(name));
    let mut flags =
        [Property::Directory, Property::Tls, Property::Protection].into_iter().flat_map(Flag::with);
    flags.find(|flag| {
        let max_distance = if flag.name().len() > 4 { 1 } else { 0 };
        strsim::damerau_levenshtein(&name, &letters(flag.name())) <= max_distance
    })
}

fn letters(name: &str) -> String {
    name.to_lowercase().replace(['-', '_', ' '], "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_lost_directory_or_protection_is_a_harm() {
        let directory = |path: &str| Some(IgnoredHarm::OtherDirectory(path.into()));
        for (applied, flag, value, expected) in [
            ("", Flag::DataDir, "d", directory("d")),
            ("", Flag::DataDir, "./default.etcd", None),
            ("--data-dir=d", Flag::DataDir, "./d/", None),
            ("", Flag::Name, "a", directory("a.etcd")),
            ("--data-dir=d", Flag::Name, "a", None),
            ("", Flag::WalDir, "w", Some(IgnoredHarm::NewStore)),
            ("", Flag::ClientCertAuth, "1", Some(IgnoredHarm::Always)),
            ("--client-cert-auth", Flag::ClientCertAuth, "1", None),
            ("--client-cert-auth", Flag::ClientCertAuth, "0", None),
            ("--cert-file=a", Flag::CertFile, "b", Some(IgnoredHarm::Always)),
            ("--cert-file=a", Flag::CertFile, "./a", None),
            ("", Flag::CertFile, "", None),
            ("", Flag::PeerCertFile, "a", None),
            ("", Flag::MaxWals, "1", None),
            ("", Flag::ListenClientUrls, "https://127.0.0.1:1", Some(IgnoredHarm::Always)),
            ("", Flag::ListenClientUrls, "http://0.0.0.0:1", None),
        ] {
            let found = harm(&FlagValues::from_line(applied), flag, value);
            assert_eq!(found, expected, "{applied}: {flag}={value}");
        }
    }

    #[test]
    fn variables_of_applications_are_no_misspellings() {
        for (name, flag) in [
            ("ETCD_DATADIR", Some(Flag::DataDir)),
            ("ETCD_CLIENT_CERT_AUHT", Some(Flag::ClientCertAuth)),
            ("ETCD_CFG_CERT_FILE", Some(Flag::CertFile)),
            ("ETCD_CA_FILE", None),
            ("ETCD_CERT", None),
            ("ETCD_PORT", None),
            ("ETCD_CORES", None),
        ] {
            assert_eq!(flag_in_variable(name), flag, "{name}");
        }
    }
}
