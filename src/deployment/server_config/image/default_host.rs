//! `EKD_DEFAULT_HOST`, which changes the default listen address in a container image.
//!
//! An image cannot use etcd's flags or variables for this. Setting both a flag and its variable is
//! an error, so either choice would conflict with the settings of some users.

use crate::deployment::server_config::rules::is_tls_requested;
use crate::deployment::server_config::{Flag, FlagValues, Property};

pub(super) const VARIABLE: &str = "EKD_DEFAULT_HOST";

/// Makes `host` the default address. Call this after every source of settings has been read.
pub(crate) fn apply(
    values: &mut FlagValues,
    host: &str,
    has_config_file: bool,
) -> Result<(), String> {
    if values.is_set(Flag::ListenClientUrls) {
        return Ok(());
    }
    if let Some(reason) = reason_for_loopback(values, has_config_file) {
        values.warn(format!("listening on 127.0.0.1 only: {VARIABLE} does not apply {reason}"));
        return Ok(());
    }
    let invalid = |_| format!("{VARIABLE} must be an IP address, found {host:?}");
    values.default_host = Some(host.parse().map_err(invalid)?);
    // Unlike the default listen URL, `--port` uses TLS if a certificate is configured.
    if !values.is_set(Flag::Port) {
        values.put(Flag::Port, "2379");
    }
    Ok(())
}

/// Returns why the default host could expose more than the user intends.
fn reason_for_loopback(values: &FlagValues, has_config_file: bool) -> Option<&'static str> {
    let is_present = |flag| values.is_set(flag) || values.empty_variables.contains(&flag);
    let expects_tls = Flag::with(Property::ExpectsTls).any(is_present)
        || values.text(Flag::AdvertiseClientUrls).contains("https://");
    if has_config_file {
        // The file discards TLS flags and variables, and ignores its own misspelled keys.
        Some("with a config file; set listen-client-urls in the file")
    } else if values.boolean(Flag::TestControls) {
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
    use crate::deployment::server_config::rules::client_urls;

    fn read(host: &str, line: &str) -> Result<FlagValues, String> {
        let mut values = FlagValues::from_line(line);
        apply(&mut values, host, line.contains("--config-file")).map(|()| values)
    }

    fn listen_url(host: &str, line: &str) -> String {
        client_urls(&read(host, line).unwrap()).unwrap().join(",")
    }

    #[test]
    fn flags_override_the_default_without_a_conflict() {
        let urls = "--listen-client-urls=http://127.0.0.1:7 --advertise-client-urls=http://a:7";
        for (host, line, url) in [
            ("0.0.0.0", "", "http://0.0.0.0:2379"),
            ("0.0.0.0", "--auto-tls", "https://0.0.0.0:2379"),
            ("::", "--port=7", "http://[::]:7"),
            ("unused", urls, "http://127.0.0.1:7"),
        ] {
            assert_eq!(listen_url(host, line), url, "{line}");
        }
    }

    #[test]
    fn server_stays_on_loopback_if_protection_may_be_missing() {
        for line in [
            "--config-file=etcd.yml",
            "--advertise-client-urls=https://etcd:2379",
            "--client-cert-file=a --client-key-file=b",
            "--cert-file= --key-file=",
            "--ephemeral --test-controls",
        ] {
            assert_eq!(listen_url("0.0.0.0", line), "http://localhost:2379", "{line}");
            assert!(read("0.0.0.0", line).unwrap().warnings[0].contains(VARIABLE), "{line}");
        }
    }

    #[test]
    fn empty_tls_variable_keeps_the_server_on_loopback() {
        for (name, is_exposed) in [("ETCD_CERT_FILE", false), ("ETCD_NAME", true)] {
            let mut values = FlagValues::default();
            crate::deployment::server_config::environment::read(
                &mut values,
                [(name.into(), "".into())],
            )
            .unwrap();
            apply(&mut values, "0.0.0.0", false).unwrap();
            assert_eq!(values.default_host.is_some(), is_exposed, "{name}");
        }
    }

    #[test]
    fn host_must_be_an_ip_address() {
        let error = read("etcd", "").unwrap_err();
        assert_eq!(error, "EKD_DEFAULT_HOST must be an IP address, found \"etcd\"");
    }
}
