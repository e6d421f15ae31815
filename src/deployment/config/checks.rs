//! Applies the value rules of `server_config` to settings that may be partly unknown.
//!
//! The errors of those rules quote values, which can be secrets. Each check therefore has its own
//! description of a valid value.

use crate::deployment::{Rejection, Settings};
use crate::excerpt::Url;
use crate::server_config::environment::etcd_flag;
use crate::server_config::{Values, legacy, rules};

/// The flags that a rule reads, what the first of them must be, and the rule.
type Check = (&'static [&'static str], &'static str, fn(&mut Values) -> bool);

const LISTENERS: [&str; 4] =
    ["listen-client-urls", "listen-client-http-urls", "listen-peer-urls", "listen-metrics-urls"];

/// A check of several flags follows the checks of each one.
const CHECKS: &[Check] = &[
    (&["heartbeat-interval"], "greater than 0", |it| it.uint("heartbeat-interval") > 0),
    (
        &["election-timeout", "heartbeat-interval"],
        "at least five times --heartbeat-interval, and at most 50000",
        |it| rules::election_timeout(it).is_ok(),
    ),
    (&["auto-compaction-mode"], "periodic or revision", |it| rules::retention(it).is_ok()),
    (&["auto-compaction-retention"], "a number, or a duration in h, m or s, such as 168h", |it| {
        rules::retention(it).is_ok()
    }),
    (&["tls-min-version"], "TLS1.2 or TLS1.3", has_valid_tls),
    (&["tls-max-version"], "TLS1.2 or TLS1.3", has_valid_tls),
    (
        &["cipher-suites"],
        "a list of IANA names, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        has_valid_tls,
    ),
    (&["tls-min-version", "tls-max-version"], "at most --tls-max-version", has_valid_tls),
    (&["tls-min-version", "cipher-suites"], "TLS1.2 if --cipher-suites is set", has_valid_tls),
    (&["advertise-client-urls"], "a list of URLs with a host", has_hosts),
    (&["initial-advertise-peer-urls"], "a list of URLs with a host", has_hosts),
    (&["auth-token"], "simple, or jwt with NAME=VALUE options that include sign-method", |it| {
        rules::is_token_spec(it.text("auth-token"))
    }),
    (&["logger"], "zap", |it| rules::check_unused(it).is_ok()),
    (&["log-level"], "debug, info, warn, error, panic or fatal", |it| {
        rules::log_level(it).is_some()
    }),
    (&["log-format"], "json or console", |it| rules::check_log(it).is_ok()),
    (&["log-outputs"], "default alone, or a list without it", |it| rules::check_log(it).is_ok()),
    (
        &["enable-log-rotation", "log-outputs"],
        "false unless --log-outputs names exactly one file",
        |it| rules::check_unused(it).is_ok(),
    ),
    (&["compact-hash-check-time"], "greater than 0", |it| rules::check_unused(it).is_ok()),
];

fn has_valid_tls(values: &mut Values) -> bool {
    rules::tls_protocol(values).is_ok()
}

fn has_hosts(values: &mut Values) -> bool {
    rules::check_advertised_hosts(values).is_ok()
}

/// Adds the defaults that the doctor needs, and rejects the values that break a rule.
pub(super) fn finish(settings: &mut Settings) {
    const DEFAULTED: [&str; 5] = [
        "listen-client-urls",
        "listen-peer-urls",
        "listen-metrics-urls",
        "heartbeat-interval",
        "election-timeout",
    ];
    if settings.is_complete {
        for flag in DEFAULTED.into_iter().filter_map(etcd_flag) {
            settings.values.entry(flag.name).or_insert_with(|| flag.default.to_owned());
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
        match flags.iter().find(|flag| !settings.is_complete && !settings.is_set(flag)) {
            Some(missing) => reject_unless_set(missing, flags[0], expected, settings),
            None => reject(flags[0], &format!("--{}", flags[0]), expected, settings),
        }
        rejected.push(flags[0]);
    }
}

/// Returns the values of `flags` or their defaults, unless one is unknown or is valid only in some
/// versions.
fn known_values(flags: &[&str], settings: &Settings) -> Option<Values> {
    let mut values = Values::default();
    for name in flags.iter().filter(|name| settings.is_set(name)) {
        let value = settings.raw(name).filter(|value| legacy::removal(name, value).is_none())?;
        values.set(etcd_flag(name)?, value).ok()?;
    }
    Some(values)
}

/// Records that `flag` has an invalid value. `source` is the subject of the message.
pub(super) fn reject(
    flag: &'static str,
    source: &str,
    expected: &'static str,
    settings: &mut Settings,
) {
    settings.rejections.push(Rejection::Invalid { flag, source: source.to_owned(), expected });
}

/// Records that `flag` breaks a rule as long as `missing` has its default.
pub(super) fn reject_unless_set(
    missing: &'static str,
    flag: &str,
    expected: &str,
    settings: &mut Settings,
) {
    let rule = format!("--{flag} must be {expected}");
    settings.rejections.push(Rejection::Incomplete { missing, rule });
}
