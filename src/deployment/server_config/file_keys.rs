//! The keys that a real etcd reads from its config file, and the YAML type that each one needs.
//!
//! etcd decodes the file into Go fields, and not with the parsers of its flags. It exits if a value
//! has another type than its field, and it ignores a key that has no field in its release.
//! `tests/fixtures/config-keys.txt` records what etcd does with each key.

use serde_json::Value;

use super::Flag;
use super::config_file::{etcd_key, integer};
use super::legacy::{self, Legacy};
use crate::base::release::{EtcdVersion, RELEASED};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Type {
    Text,
    List,
    Bool,
    Int,
    Uint,
    Uint32,
    Duration,
    Section,
}

/// The releases that read a key, or that reject a value.
#[derive(Clone, Copy)]
pub(crate) struct Releases {
    /// The minor and patch number of the first release. A backport comes before it.
    since: &'static [(i64, i64)],
    /// The first minor version that is not among them.
    removed: Option<i64>,
}

const fn since(since: &'static [(i64, i64)]) -> Releases {
    Releases { since, removed: None }
}

const ALL: Releases = since(&[(4, 0)]);
const V3_5: Releases = since(&[(5, 0)]);
const V3_6: Releases = since(&[(6, 0)]);

/// Stands for each of [`TLS_SECTIONS`] in a key of the table.
const TLS: &str = "tls";
const TLS_SECTIONS: [&str; 2] = ["client-transport-security", "peer-transport-security"];

/// Each row has keys that are separated by spaces. A dot follows the name of a section.
#[rustfmt::skip]
const KEYS: &[(Releases, Type, &str)] = {
    use Type::*;
    &[
    (ALL, Section, "client-transport-security peer-transport-security ClientTLSInfo"),
    (ALL, Text, "advertise-client-urls auth-token auto-compaction-mode auto-compaction-retention \
        cors data-dir discovery-srv discovery-srv-name host-whitelist initial-advertise-peer-urls \
        initial-cluster initial-cluster-state initial-cluster-token listen-client-urls \
        listen-metrics-urls listen-peer-urls log-level logger metrics name wal-dir \
        tls.cert-file tls.key-file tls.trusted-ca-file ClientTLSInfo.CRLFile"),
    (ALL, List, "cipher-suites log-outputs"),
    (ALL, Bool, "enable-grpc-gateway enable-pprof force-new-cluster initial-election-tick-advance \
        pre-vote strict-reconfig-check tls.auto-tls tls.client-cert-auth"),
    (ALL, Int, "backend-batch-limit quota-backend-bytes"),
    (ALL, Uint, "bcrypt-cost election-timeout heartbeat-interval max-request-bytes max-snapshots \
        max-txn-ops max-wals snapshot-count"),
    (ALL, Duration, "backend-batch-interval grpc-keepalive-interval grpc-keepalive-min-time \
        grpc-keepalive-timeout"),
    (since(&[(4, 10)]), Uint, "auth-token-ttl"),
    (since(&[(4, 10)]), Bool, "unsafe-no-fsync"),

    (V3_5, Text, "backend-bbolt-freelist-type log-rotation-config-json v2-deprecation \
        tls.client-cert-file tls.client-key-file"),
    (V3_5, Bool, "enable-log-rotation"),
    (since(&[(5, 1)]), Uint, "self-signed-cert-validity"),
    (since(&[(4, 20), (5, 5)]), Uint32, "max-concurrent-streams"),
    (since(&[(4, 25), (5, 8)]), Text, "listen-client-http-urls tls-max-version tls-min-version"),
    (since(&[(5, 10)]), Section, "socket-options"),
    (since(&[(5, 10)]), Bool, "socket-options.reuse-address socket-options.reuse-port"),
    (since(&[(5, 15)]), List, "tls.allowed-cn tls.allowed-hostname"),

    (V3_6, Section, "discovery-config discovery-config.client"),
    (V3_6, Text, "discovery-config.token distributed-tracing-address \
        distributed-tracing-instance-id distributed-tracing-service-name feature-gates log-format"),
    (V3_6, List, "discovery-config.client.endpoints"),
    (V3_6, Bool, "enable-distributed-tracing memory-mlock tls.skip-client-san-verification"),
    (V3_6, Int, "compaction-batch-limit distributed-tracing-sampling-rate max-learners"),
    (V3_6, Uint, "bootstrap-defrag-threshold-megabytes snapshot-catchup-entries"),
    (V3_6, Duration, "compact-hash-check-time compaction-sleep-interval corrupt-check-time \
        downgrade-check-time warning-apply-duration warning-unary-request-duration \
        watch-progress-notify-interval discovery-config.client.dial-timeout \
        discovery-config.client.keepalive-time discovery-config.client.keepalive-timeout \
        discovery-config.client.request-timeout"),

    (ALL.before(5), Text, "experimental-backend-bbolt-freelist-type log-package-levels"),
    (ALL.before(5), List, "log-output"),
    (ALL.before(5), Bool, "debug"),
    (since(&[(4, 31)]).before(5), Bool, "next-cluster-version-compatible"),

    (ALL.before(6), Text, "discovery-fallback experimental-enable-v2v3 proxy"),
    (ALL.before(6), Bool, "enable-v2"),
    (ALL.before(6), Uint, "proxy-dial-timeout proxy-failure-wait proxy-read-timeout \
        proxy-refresh-interval proxy-write-timeout"),

    (ALL.before(7), Text, "discovery discovery-proxy"),
    (ALL.before(7), Bool, "experimental-enable-lease-checkpoint experimental-initial-corrupt-check"),
    (ALL.before(7), Int, "experimental-compaction-batch-limit"),
    (ALL.before(7), Duration, "experimental-corrupt-check-time"),
    (since(&[(4, 11)]).before(7), Duration, "experimental-watch-progress-notify-interval"),
    (since(&[(4, 16)]).before(7), Duration, "experimental-warning-apply-duration"),
    (V3_5.before(7), Text, "experimental-distributed-tracing-address \
        experimental-distributed-tracing-instance-id experimental-distributed-tracing-service-name"),
    (V3_5.before(7), Bool, "experimental-enable-distributed-tracing experimental-memory-mlock \
        experimental-txn-mode-write-with-shared-buffer"),
    (V3_5.before(7), Uint, "experimental-bootstrap-defrag-threshold-megabytes"),
    (V3_5.before(7), Duration, "experimental-downgrade-check-time"),
    (since(&[(4, 20), (5, 2)]).before(7), Bool, "experimental-enable-lease-checkpoint-persist"),
    (since(&[(5, 5)]).before(7), Bool, "experimental-compact-hash-check-enabled"),
    (since(&[(5, 5)]).before(7), Duration, "experimental-compact-hash-check-time"),
    (since(&[(5, 11)]).before(7), Int, "experimental-distributed-tracing-sampling-rate"),
    (since(&[(5, 14)]).before(7), Bool, "experimental-stop-grpc-service-on-defrag"),
    (since(&[(5, 14)]).before(7), Uint, "experimental-snapshot-catch-up-entries"),
    (since(&[(5, 16)]).before(7), Duration, "experimental-compaction-sleep-interval"),
    (V3_6.before(7), Bool, "experimental-peer-skip-client-san-verification"),
    (V3_6.before(7), Duration, "experimental-warning-unary-request-duration"),
    ]
};

/// The keys for which `""` replaces the default, and is invalid.
const NOT_EMPTY: [(&str, Releases); 3] =
    [("auto-compaction-mode", V3_6), ("log-level", ALL.before(5)), ("logger", ALL)];

/// etcd 3.6 converts these keys to their successors, and panics if one has no value.
const NOT_NULL_IN_3_6: [&str; 7] = [
    "experimental-compact-hash-check-enabled",
    "experimental-enable-lease-checkpoint",
    "experimental-enable-lease-checkpoint-persist",
    "experimental-initial-corrupt-check",
    "experimental-snapshot-catch-up-entries",
    "experimental-stop-grpc-service-on-defrag",
    "experimental-txn-mode-write-with-shared-buffer",
];

/// A key that makes etcd reject the file. It does not hold the value, which can be a secret.
pub(crate) struct TypeMismatch {
    /// The key as the file spells it, after the names of its sections.
    pub(crate) key: String,
    pub(crate) expected: &'static str,
    pub(crate) releases: Releases,
}

impl TypeMismatch {
    /// Continues a sentence that starts with the key.
    pub(crate) fn explain(&self) -> String {
        format!("must be {}, or etcd rejects the file{}", self.expected, self.releases.note())
    }
}

/// Returns the keys of a config file that some release of etcd rejects.
pub(crate) fn mismatches(document: &Value) -> Vec<TypeMismatch> {
    let mut found = Vec::new();
    check_section("", document, &mut found);
    for key in document.as_object().into_iter().flat_map(|keys| keys.keys()) {
        if has_successor(key, document) {
            let expected = "set without its successor, which the file also has";
            found.push(TypeMismatch { key: key.clone(), expected, releases: V3_6.before(7) });
        }
    }
    found
}

/// Returns whether `key` is an old name in etcd 3.6, and the document also has its new form.
fn has_successor(key: &str, document: &Value) -> bool {
    let version = Some(EtcdVersion::new(3, 6));
    if find(key).is_none_or(|(releases, _)| releases.contain(version) != Some(true)) {
        return false;
    }
    match legacy::find(key) {
        Some(Legacy::Renamed(flag)) => {
            document.pointer(&format!("/{}", etcd_key(flag).replace('.', "/"))).is_some()
        }
        Some(Legacy::Gate(gate)) => document[Flag::FeatureGates.name()]
            .as_str()
            .is_some_and(|gates| gates.contains(&format!("{gate}="))),
        _ => false,
    }
}

fn check_section(prefix: &str, section: &Value, found: &mut Vec<TypeMismatch>) {
    for (name, value) in section.as_object().into_iter().flatten() {
        // To etcd, a dot is a part of the name.
        if name.contains('.') {
            continue;
        }
        let key = format!("{prefix}{name}");
        let Some((releases, wanted)) = find(&key) else { continue };
        if !wanted.accepts(value) {
            found.push(TypeMismatch { key, expected: wanted.describe(value), releases });
        } else if let Some(releases) = needs_value(&key, value) {
            found.push(TypeMismatch { key, expected: "removed or given a value", releases });
        } else if wanted == Type::Section {
            check_section(&format!("{key}."), value, found);
        }
    }
}

/// Returns the releases that reject `value` because it is empty.
fn needs_value(key: &str, value: &Value) -> Option<Releases> {
    if value.is_null() {
        return NOT_NULL_IN_3_6.contains(&key).then_some(V3_6.before(7));
    }
    let (_, releases) = NOT_EMPTY.iter().find(|(name, _)| *name == key)?;
    (value == "").then_some(*releases)
}

/// Returns whether any release reads a key, such as `client-transport-security.cert-file`.
pub(super) fn is_read(key: &str) -> bool {
    find(key).is_some()
}

/// Returns whether every release that reads a key accepts the type of this value.
pub(crate) fn can_decode(key: &str, value: &Value) -> bool {
    find(key).is_none_or(|(_, wanted)| wanted.accepts(value))
}

/// Like etcd, this ignores the case of a key.
fn find(key: &str) -> Option<(Releases, Type)> {
    let mut key = key.to_ascii_lowercase();
    if let Some((section, name)) = key.split_once('.')
        && TLS_SECTIONS.contains(&section)
    {
        key = format!("{TLS}.{name}");
    }
    let has_key = |keys: &str| keys.split(' ').any(|known| known.eq_ignore_ascii_case(&key));
    let (releases, wanted, _) = KEYS.iter().find(|(_, _, keys)| has_key(keys))?;
    Some((*releases, *wanted))
}

impl Type {
    fn accepts(self, value: &Value) -> bool {
        match (self, value) {
            (_, Value::Null)
            | (Self::Text, Value::String(_))
            | (Self::Bool, Value::Bool(_))
            | (Self::Section, Value::Object(_)) => true,
            (Self::List, Value::Array(items)) => items.iter().all(|item| Self::Text.accepts(item)),
            (_, Value::Number(number)) => {
                let digits = integer(number).unwrap_or_default();
                match self {
                    Self::Int | Self::Duration => digits.parse::<i64>().is_ok(),
                    Self::Uint => digits.parse::<u64>().is_ok(),
                    Self::Uint32 => digits.parse::<u32>().is_ok(),
                    _ => false,
                }
            }
            _ => false,
        }
    }

    /// Says how to write a value in place of `found`.
    fn describe(self, found: &Value) -> &'static str {
        match (self, found) {
            (Self::Text, Value::Array(_)) => "one string with commas, not a list",
            (Self::Text, Value::Object(_)) => "a string",
            (Self::Text, _) => "in quotes",
            (Self::List, _) => "a list of strings in brackets, as in [VALUE]",
            (Self::Bool, _) => "true or false without quotes",
            (Self::Int, _) => "an integer without quotes or a unit",
            (Self::Uint, _) => "a non-negative integer without quotes or a unit",
            (Self::Uint32, _) => "an integer from 0 to 4294967295 without quotes",
            (Self::Duration, _) => "a number of nanoseconds, such as 5000000000 for 5s",
            (Self::Section, _) => "a section with keys",
        }
    }
}

impl Releases {
    const fn before(self, minor: i64) -> Self {
        Self { removed: Some(minor), ..self }
    }

    /// Returns `None` if the answer depends on a part of the version that is unknown.
    pub(crate) fn contain(self, version: Option<EtcdVersion>) -> Option<bool> {
        let Some(version) = version else { return self.is_all().then_some(true) };
        if self.end_before(version) {
            return Some(false);
        }
        match self.since.iter().find(|(minor, _)| *minor == version.minor()) {
            Some((_, 0)) => Some(true),
            Some((_, first)) => version.patch().map(|patch| patch >= *first),
            None => Some(self.since.iter().any(|(minor, _)| *minor < version.minor())),
        }
    }

    /// Returns whether the releases include neither `version` nor a later one.
    pub(crate) fn end_before(self, version: EtcdVersion) -> bool {
        self.removed.is_some_and(|removed| version.minor() >= removed)
    }

    fn is_all(self) -> bool {
        self.since == [(RELEASED.oldest, 0)] && self.removed.is_none()
    }

    /// Names the releases in parentheses, unless they are all.
    fn note(self) -> String {
        let name = |&(minor, patch): &(i64, i64)| match patch {
            0 => format!("3.{minor}"),
            _ => format!("3.{minor}.{patch}"),
        };
        let first = Vec::from_iter(self.since.iter().map(name)).join(" and ");
        match self.removed {
            None if self.is_all() => String::new(),
            None => format!(" (since {first})"),
            Some(minor) if self.since == ALL.since => format!(" (before 3.{minor})"),
            Some(minor) if self.since == [(minor - 1, 0)] => format!(" ({first} only)"),
            Some(minor) => format!(" (since {first}, before 3.{minor})"),
        }
    }
}
