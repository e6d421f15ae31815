//! The rules for flag values that go beyond their syntax. Each error has etcd's text.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use serde_json::error::Category;
use tracing::Level;

use super::{Flag, FlagValues};
use crate::base::go;
use crate::base::go::flags::{GoDuration, quoted};
use crate::base::text::host::address_in_url;
use crate::base::tls::{CipherSuite, Protocol};
use crate::server::CompactionRetention;

/// etcd's message, which scripts match on.
pub(crate) const NO_ADVERTISED_URL: &str =
    "--advertise-client-urls is required when --listen-client-urls is set explicitly";

/// Returns the URLs on which `ekd` listens for clients.
pub(crate) fn client_urls(values: &FlagValues) -> Result<Vec<String>, &'static str> {
    let explicit = values.is_set(Flag::ListenClientUrls);
    if explicit && !values.is_set(Flag::AdvertiseClientUrls) && !values.advertises_listeners {
        return Err(NO_ADVERTISED_URL);
    }
    if !values.is_set(Flag::Port) {
        return Ok(values.list(Flag::ListenClientUrls));
    }
    if explicit {
        return Err("--port cannot be combined with --listen-client-urls");
    }
    let port =
        u16::try_from(values.uint(Flag::Port)).map_err(|_| "--port must be at most 65535")?;
    let scheme = if is_tls_requested(values) { "https" } else { "http" };
    let host = values.default_host.unwrap_or(Ipv4Addr::LOCALHOST.into());
    Ok(vec![format!("{scheme}://{}", SocketAddr::new(host, port))])
}

pub(crate) fn is_tls_requested(values: &FlagValues) -> bool {
    [Flag::CertFile, Flag::KeyFile, Flag::TrustedCaFile]
        .into_iter()
        .any(|flag| values.path(flag).is_some())
        || values.boolean(Flag::AutoTls)
        || values.boolean(Flag::AutoMtls)
        || values.boolean(Flag::ClientCertAuth)
}

/// Validates the flags that have no effect in `ekd`, so that it rejects what etcd would reject.
pub(crate) fn check_unused(values: &FlagValues) -> Result<(), String> {
    match values.text(Flag::Logger) {
        "zap" => {}
        "capnslog" => return Err("--logger=capnslog is removed in v3.5".to_owned()),
        other => return Err(format!("unknown logger option {}", quoted(other.as_bytes()))),
    }
    if values.gate("LeaseCheckpointPersist") && !values.gate("LeaseCheckpoint") {
        return Err("enabling feature gate LeaseCheckpointPersist requires enabling feature gate \
                    LeaseCheckpoint"
            .to_owned());
    }
    let check = values.text(Flag::CompactHashCheckTime);
    if let Ok(time) = check.parse::<GoDuration>()
        && time.0 <= 0
    {
        return Err(format!("--compact-hash-check-time must be >0 (set to {time})"));
    }
    let rate = values.int(Flag::DistributedTracingSamplingRate);
    if values.boolean(Flag::EnableDistributedTracing) && !(0..=1_000_000).contains(&rate) {
        let what = if rate < 0 { "positive" } else { "less than 1000000" };
        return Err(format!(
            "distributed tracing configurition is not valid: (tracing sampling rate must be {what})"
        ));
    }
    if values.boolean(Flag::EnableLogRotation) {
        let outputs = log_outputs(values);
        let files = outputs.iter().filter(|to| !["default", "stderr", "stdout"].contains(to));
        if files.count() != 1 {
            return Err(
                "--log-outputs requires a single file path when --log-rotate-config-json is \
                 defined"
                    .to_owned(),
            );
        }
        serde_json::from_str::<Rotation>(values.text(Flag::LogRotationConfigJson)).map_err(
            |error| match error.classify() {
                Category::Data => format!("invalid log rotation config: {error}"),
                _ => format!("improperly formatted log rotation config: {error}"),
            },
        )?;
    }
    Ok(())
}

/// The value of `--log-rotation-config-json`.
#[derive(serde::Deserialize, Default)]
#[serde(default)]
struct Rotation {
    maxsize: Option<i64>,
    maxage: Option<i64>,
    maxbackups: Option<i64>,
    localtime: Option<bool>,
    compress: Option<bool>,
}

/// Returns `--election-timeout` in milliseconds.
pub(crate) fn election_timeout(values: &FlagValues) -> Result<u64, String> {
    let heartbeat = values.uint(Flag::HeartbeatInterval);
    let election = values.uint(Flag::ElectionTimeout);
    for (flag, time) in [(Flag::HeartbeatInterval, heartbeat), (Flag::ElectionTimeout, election)] {
        if time == 0 {
            return Err(format!("--{flag} must be >0 (set to 0ms)"));
        }
    }
    if election < heartbeat.saturating_mul(5) {
        return Err(format!(
            "--election-timeout[{election}ms] should be at least as 5 times as \
             --heartbeat-interval[{heartbeat}ms]"
        ));
    }
    if election > 50_000 {
        return Err(format!(
            "--election-timeout[{election}ms] is too long, and should be set less than 50000ms"
        ));
    }
    Ok(election)
}

/// How much history automatic compaction keeps. In periodic mode, a bare number means hours.
pub(crate) fn retention(values: &FlagValues) -> Result<Option<CompactionRetention>, String> {
    let mode = values.text(Flag::AutoCompactionMode);
    let text = values.text(Flag::AutoCompactionRetention);
    let number: Option<i64> = text.parse().ok().filter(|number| *number >= 0);
    // Saturate where etcd would overflow.
    let hours = |hours: i64| hours.saturating_mul(3_600_000_000_000);
    let kept = match (mode, number) {
        ("periodic", Some(number)) => hours(number),
        ("revision", Some(number)) => number,
        ("periodic" | "revision", None) if text.is_empty() => 0,
        // In revision mode, etcd takes the nanoseconds as a revision count.
        ("periodic" | "revision", None) => go::flags::duration(text.as_bytes())
            .map_err(|error| format!("error parsing CompactionRetention: {error}"))?,
        ("", _) => return Err("undefined auto-compaction-mode".to_owned()),
        _ => return Err(format!("unknown auto-compaction-mode {}", quoted(mode.as_bytes()))),
    };
    if kept <= 0 {
        return Ok(None);
    }
    Ok(Some(match mode {
        "periodic" => CompactionRetention::Time(GoDuration(kept).wait()),
        _ => CompactionRetention::Revisions(kept),
    }))
}

/// Returns the TLS versions and cipher suites.
pub(crate) fn tls_protocol(values: &mut FlagValues) -> Result<Protocol, String> {
    let (min, max) = (values.text(Flag::TlsMinVersion), values.text(Flag::TlsMaxVersion));
    if let Some(version) = [min, max].iter().find(|it| !["", "TLS1.2", "TLS1.3"].contains(it)) {
        let version = quoted(version.as_bytes());
        return Err(format!("unexpected TLS version {version} (must be one of: TLS1.2, TLS1.3)"));
    }
    let (tls12, tls13) = (min != "TLS1.3", max != "TLS1.2");
    if !tls12 && !tls13 {
        return Err(format!("min version ({min}) is greater than max version ({max})"));
    }
    let mut cipher_suites = Vec::new();
    let mut legacy = Vec::new();
    if values.is_set(Flag::CipherSuites) {
        if !tls12 {
            return Err("cipher suites cannot be configured when only TLS1.3 is enabled".to_owned());
        }
        for name in values.text(Flag::CipherSuites).split(',').map(str::trim) {
            let unknown = || format!("unexpected TLS cipher suite {}", quoted(name.as_bytes()));
            let suite = CipherSuite::from_name(name).ok_or_else(unknown)?;
            if suite == CipherSuite::Legacy {
                legacy.push(name);
            }
            cipher_suites.push(suite);
        }
    }
    if !legacy.is_empty() {
        values.warn(format!(
            "ignoring the cipher suites {}: ekd supports only ECDHE with AES-GCM or ChaCha20",
            legacy.join(", ")
        ));
    }
    Ok(Protocol { tls12, tls13, cipher_suites })
}

pub(crate) fn is_tcp(url: &str) -> bool {
    url.starts_with("http:") || url.starts_with("https:")
}

/// Splits a URL's authority. An IPv6 host keeps its brackets.
pub(crate) fn host_and_port(url: &str) -> (&str, &str) {
    let address = address_in_url(url.split_once("://").map_or("", |(_, rest)| rest));
    address.rsplit_once(':').unwrap_or((address, ""))
}

/// As in etcd, a listen URL needs an IP address or `localhost`.
pub(crate) fn bind_ip(url: &str) -> Result<IpAddr, String> {
    let host = host_and_port(url).0;
    let ip = match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(host) => host.parse().map(IpAddr::V6).ok(),
        None if host == "localhost" => Some(IpAddr::V4(Ipv4Addr::LOCALHOST)),
        None => host.parse().ok(),
    };
    ip.ok_or_else(|| format!("expected IP in URL for binding ({url})"))
}

pub(crate) fn check_advertised_hosts(values: &FlagValues) -> Result<(), String> {
    for (flag, form) in [
        (Flag::InitialAdvertisePeerUrls, "must be \"host:port\""),
        (
            Flag::AdvertiseClientUrls,
            "must be in the format \"host:port\", \"unix:/path/to/socket\" or \
             \"unixs:/path/to/socket\"",
        ),
    ] {
        let urls = values.list(flag);
        if let Some(url) = urls.iter().find(|url| is_tcp(url) && host_and_port(url).0.is_empty()) {
            let all = quoted(values.text(flag).as_bytes());
            return Err(format!("--{flag} {all} {form} (unexpected empty host ({url}))"));
        }
    }
    Ok(())
}

/// A token type followed by distinct `name=value` options. `jwt` requires `sign-method`.
pub(crate) fn is_token_spec(spec: &str) -> bool {
    let mut parts = spec.split(',');
    let kind = parts.next().unwrap_or_default();
    let mut names = BTreeSet::new();
    let distinct = parts.all(|part| {
        part.split_once('=').is_some_and(|(name, value)| !value.contains('=') && names.insert(name))
    });
    distinct && (matches!(kind, "" | "simple") || kind == "jwt" && names.contains("sign-method"))
}

/// The distinct log destinations. As in etcd, an empty item is an invalid file name.
pub(crate) fn log_outputs(values: &FlagValues) -> BTreeSet<&str> {
    values.text(Flag::LogOutputs).split(',').collect()
}

/// etcd's log levels in ascending severity.
pub(crate) const LOG_LEVELS: [&str; 7] =
    ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];

/// As in zap, case is ignored and the empty level is info.
pub(crate) fn log_level(values: &FlagValues) -> Option<Level> {
    match values.text(Flag::LogLevel).to_lowercase().as_str() {
        "debug" => Some(Level::DEBUG),
        "info" | "" => Some(Level::INFO),
        "warn" | "warning" => Some(Level::WARN),
        "error" | "dpanic" | "panic" | "fatal" => Some(Level::ERROR),
        _ => None,
    }
}

/// Validates the format and the destinations of the log.
pub(crate) fn check_log(values: &FlagValues) -> Result<(), String> {
    let format = values.text(Flag::LogFormat);
    let outputs = log_outputs(values);
    if !["", "json", "console"].contains(&format) {
        return Err(format!("unknown log format: {format}, supported values json, console"));
    }
    if outputs.len() > 1 && outputs.contains("default") {
        return Err("multi logoutput for \"default\" is not supported yet".to_owned());
    }
    Ok(())
}
