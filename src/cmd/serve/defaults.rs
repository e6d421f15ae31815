//! The `EKD_DEFAULT_*` variables, which change the defaults of a container image.
//!
//! An image cannot use etcd's flags or variables for this. Setting both a flag and its variable is
//! an error, so either choice would conflict with the settings of some users.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

use super::flags::Values;
use super::settings::is_tls_requested;

const HOST: &str = "EKD_DEFAULT_HOST";
const DATA_DIR: &str = "EKD_DEFAULT_DATA_DIR";
/// These flags show that the user expects TLS, but they do not turn it on.
const TLS_ONLY_FLAGS: [&str; 5] = [
    "client-cert-file",
    "client-key-file",
    "client-crl-file",
    "client-cert-allowed-cn",
    "client-cert-allowed-hostname",
];

/// Replacements for the built-in defaults. Every other source of settings overrides them.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Defaults {
    /// The address to listen on if `--listen-client-urls` is not set.
    pub(crate) host: Option<IpAddr>,
    pub(crate) data_dir: Option<PathBuf>,
}

/// Sets `values.defaults` from `variables`. Call this after every other source has been read.
pub(super) fn apply(
    values: &mut Values,
    variables: &[(OsString, OsString)],
    has_config_file: bool,
) -> Result<(), String> {
    let get = |wanted: &str| {
        let found = variables.iter().find(|(name, value)| name == wanted && !value.is_empty());
        found.map(|(_, value)| value)
    };
    values.defaults.data_dir = get(DATA_DIR).map(PathBuf::from);
    let Some(host) = get(HOST).filter(|_| !values.is_set("listen-client-urls")) else {
        return Ok(());
    };
    if let Some(reason) = reason_for_loopback(values, has_config_file) {
        values.warn(format!("listening on 127.0.0.1 only: {HOST} does not apply {reason}"));
        return Ok(());
    }
    let host = host.to_string_lossy();
    let invalid = |_| format!("{HOST} must be an IP address, found {host:?}");
    values.defaults.host = Some(host.parse().map_err(invalid)?);
    // Unlike the default listen URL, `--port` uses TLS if a certificate is configured.
    if !values.is_set("port") {
        values.put("port", "2379");
    }
    Ok(())
}

/// Returns why the default host could expose more than the user intends.
fn reason_for_loopback(values: &Values, has_config_file: bool) -> Option<&'static str> {
    let expects_tls = TLS_ONLY_FLAGS.iter().any(|flag| !values.text(flag).is_empty())
        || values.text("advertise-client-urls").contains("https://");
    if has_config_file {
        // The file discards TLS flags and variables, and ignores its own misspelled keys.
        Some("with a config file; set listen-client-urls in the file")
    } else if values.boolean("test-controls") {
        Some("with --test-controls")
    } else if expects_tls && !is_tls_requested(values) {
        Some("to TLS settings without a certificate; set --cert-file and --key-file")
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::serve::settings::Settings;

    fn read(host: &str, line: &str) -> Result<Values, String> {
        let variables = [(HOST.into(), host.into()), (DATA_DIR.into(), "/image/data".into())];
        let mut values = Values::from_line(line);
        apply(&mut values, &variables, line.contains("--config-file")).map(|()| values)
    }

    /// Returns the first listener's URL and the description of the data.
    fn resolve(host: &str, line: &str) -> (String, String) {
        let settings = Settings::new(&mut read(host, line).unwrap()).unwrap();
        let listener = &settings.listeners[0];
        (format!("{}://{}", listener.scheme(), listener.address), settings.source())
    }

    #[test]
    fn flags_override_the_defaults_without_a_conflict() {
        let urls = "--listen-client-urls=http://127.0.0.1:7 --advertise-client-urls=http://a:7";
        for (host, line, url, source) in [
            ("0.0.0.0", "", "http://0.0.0.0:2379", "/image/data"),
            ("::", "--port=7 --data-dir=mine", "http://[::]:7", "mine"),
            ("0.0.0.0", "--ephemeral", "http://0.0.0.0:2379", "nothing is kept"),
            ("unused", urls, "http://127.0.0.1:7", "/image/data"),
            ("", "", "http://127.0.0.1:2379", "/image/data"),
        ] {
            assert_eq!(resolve(host, line), (url.to_owned(), source.to_owned()), "{line}");
        }
    }

    #[test]
    fn default_listener_uses_tls_if_it_is_configured() {
        assert_eq!(resolve("0.0.0.0", "--auto-tls").0, "https://0.0.0.0:2379");
    }

    #[test]
    fn server_stays_on_loopback_if_protection_may_be_missing() {
        for line in [
            "--config-file=etcd.yml",
            "--advertise-client-urls=https://etcd:2379",
            "--client-cert-file=a --client-key-file=b",
            "--ephemeral --test-controls",
        ] {
            assert_eq!(resolve("0.0.0.0", line).0, "http://127.0.0.1:2379", "{line}");
            assert!(read("0.0.0.0", line).unwrap().warnings[0].contains(HOST), "{line}");
        }
    }

    #[test]
    fn host_must_be_an_ip_address() {
        let error = read("etcd", "").unwrap_err();
        assert_eq!(error, "EKD_DEFAULT_HOST must be an IP address, found \"etcd\"");
    }
}
