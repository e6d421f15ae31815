//! Applies the value rules of `server_config` to settings that may be partly unknown.
//!
//! The errors of those rules quote values, which can be secrets. Each check therefore has its own
//! description of a valid value.

use crate::base::excerpt::Url;
use crate::deployment::server_config::{Flag, FlagValues, legacy, rules};
use crate::deployment::{MemberSettings, RejectedSetting};

/// The flags that a rule reads, what the first of them must be, and the rule.
type Check = (&'static [Flag], &'static str, fn(&mut FlagValues) -> bool);

const LISTENERS: [Flag; 4] = [
    Flag::ListenClientUrls,
    Flag::ListenClientHttpUrls,
    Flag::ListenPeerUrls,
    Flag::ListenMetricsUrls,
];

/// A check of several flags follows the checks of each one.
const CHECKS: &[Check] = &[
    (&[Flag::HeartbeatInterval], "greater than 0", |values| {
        values.uint(Flag::HeartbeatInterval) > 0
    }),
    (
        &[Flag::ElectionTimeout, Flag::HeartbeatInterval],
        "at least five times --heartbeat-interval, and at most 50000",
        |values| rules::election_timeout(values).is_ok(),
    ),
    (&[Flag::AutoCompactionMode], "periodic or revision", |values| {
        rules::retention(values).is_ok()
    }),
    (
        &[Flag::AutoCompactionRetention],
        "a number, or a duration in h, m or s, such as 168h",
        |values| rules::retention(values).is_ok(),
    ),
    (&[Flag::TlsMinVersion], "TLS1.2 or TLS1.3", has_valid_tls),
    (&[Flag::TlsMaxVersion], "TLS1.2 or TLS1.3", has_valid_tls),
    (
        &[Flag::CipherSuites],
        "a list of IANA names, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        has_valid_tls,
    ),
    (&[Flag::TlsMinVersion, Flag::TlsMaxVersion], "at most --tls-max-version", has_valid_tls),
    (&[Flag::TlsMinVersion, Flag::CipherSuites], "TLS1.2 if --cipher-suites is set", has_valid_tls),
    (&[Flag::AdvertiseClientUrls], "a list of URLs with a host", has_hosts),
    (&[Flag::InitialAdvertisePeerUrls], "a list of URLs with a host", has_hosts),
    (
        &[Flag::AuthToken],
        "simple, or jwt with NAME=VALUE options that include sign-method",
        |values| rules::is_token_spec(values.text(Flag::AuthToken)),
    ),
    (&[Flag::Logger], "zap", |values| rules::check_unused(values).is_ok()),
    (&[Flag::LogLevel], "debug, info, warn, error, panic or fatal", |values| {
        rules::log_level(values).is_some()
    }),
    (&[Flag::LogFormat], "json or console", |values| rules::check_log(values).is_ok()),
    (&[Flag::LogOutputs], "default alone, or a list without it", |values| {
        rules::check_log(values).is_ok()
    }),
    (
        &[Flag::EnableLogRotation, Flag::LogOutputs],
        "false unless --log-outputs names exactly one file",
        |values| rules::check_unused(values).is_ok(),
    ),
    (&[Flag::CompactHashCheckTime], "greater than 0", |values| rules::check_unused(values).is_ok()),
];

fn has_valid_tls(values: &mut FlagValues) -> bool {
    rules::tls_protocol(values).is_ok()
}

fn has_hosts(values: &mut FlagValues) -> bool {
    rules::check_advertised_hosts(values).is_ok()
}

/// Adds the defaults that the doctor needs, and rejects the values that break a rule.
pub(super) fn finish(settings: &mut MemberSettings) {
    const DEFAULTED: [Flag; 5] = [
        Flag::ListenClientUrls,
        Flag::ListenPeerUrls,
        Flag::ListenMetricsUrls,
        Flag::HeartbeatInterval,
        Flag::ElectionTimeout,
    ];
    if settings.is_complete {
        for flag in DEFAULTED {
            settings.values.entry(flag).or_insert_with(|| flag.default_value().to_owned());
        }
    }
    for flag in LISTENERS {
        if settings
            .urls(flag)
            .iter()
            .map(Url::address)
            .any(|url| rules::is_tcp(&url) && rules::bind_ip(&url).is_err())
        {
            reject(flag, &format!("the host in --{flag}"), "an IP address or localhost", settings);
        }
    }
    let mut rejected = Vec::new();
    for &(flags, expected, is_valid) in CHECKS {
        let is_broken = !flags.iter().any(|flag| rejected.contains(flag))
            && known_values(flags, settings).is_some_and(|mut values| !is_valid(&mut values));
        if !is_broken {
            continue;
        }
        match flags.iter().copied().find(|&flag| !settings.is_complete && !settings.is_set(flag)) {
            Some(missing) => reject_unless_set(missing, flags[0], expected, settings),
            None => reject(flags[0], &format!("--{}", flags[0]), expected, settings),
        }
        rejected.push(flags[0]);
    }
}

/// Returns the values of `flags` or their defaults, unless one is unknown or is valid only in some
/// versions.
fn known_values(flags: &[Flag], settings: &MemberSettings) -> Option<FlagValues> {
    let mut values = FlagValues::default();
    for &flag in flags.iter().filter(|flag| settings.is_set(**flag)) {
        let value =
            settings.raw(flag).filter(|value| legacy::removal(flag.name(), value).is_none())?;
        values.set(flag, value).ok()?;
    }
    Some(values)
}

/// Records that `flag` has an invalid value. `source` is the subject of the message.
pub(super) fn reject(
    flag: Flag,
    source: &str,
    expected: &'static str,
    settings: &mut MemberSettings,
) {
    settings.rejections.push(RejectedSetting::Invalid {
        flag,
        source: source.to_owned(),
        expected,
    });
}

/// Records that `flag` breaks a rule as long as `missing` has its default.
pub(super) fn reject_unless_set(
    missing: Flag,
    flag: Flag,
    expected: &str,
    settings: &mut MemberSettings,
) {
    let rule = format!("--{flag} must be {expected}");
    settings.rejections.push(RejectedSetting::Incomplete { missing, rule });
}
