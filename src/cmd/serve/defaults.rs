//! The `EKD_DEFAULT_*` variables, which change the defaults of a container image.
//!
//! An image cannot use etcd's flags or variables for this. Setting both a flag and its variable is
//! an error, so either choice would conflict with the settings of some users.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;

use super::flags::Values;

const HOST: &str = "EKD_DEFAULT_HOST";
const DATA_DIR: &str = "EKD_DEFAULT_DATA_DIR";

/// Replacements for the built-in defaults. Every other source of settings overrides them.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Defaults {
    /// The address to listen on if `--listen-client-urls` is not set.
    pub(crate) host: Option<IpAddr>,
    pub(crate) data_dir: Option<PathBuf>,
}

impl Defaults {
    pub(super) fn read(variables: &[(OsString, OsString)]) -> Result<Self, String> {
        let get = |wanted: &str| {
            let found = variables.iter().find(|(name, value)| name == wanted && !value.is_empty());
            found.map(|(_, value)| value)
        };
        let parse_host = |value: &OsString| {
            let text = value.to_string_lossy();
            text.parse().map_err(|_| format!("{HOST} must be an IP address, found {text:?}"))
        };
        let host = get(HOST).map(parse_host).transpose()?;
        Ok(Self { host, data_dir: get(DATA_DIR).map(PathBuf::from) })
    }

    /// Call this after every other source of settings has been read.
    pub(super) fn apply(self, values: &mut Values) {
        // `--port` uses TLS if a certificate is configured. The default listen URL would instead
        // expose a plaintext port to the network.
        if self.host.is_some() && !values.is_set("port") && !values.is_set("listen-client-urls") {
            values.put("port", "2379");
        }
        values.defaults = self;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::serve::settings::Settings;

    fn read(host: &str) -> Result<Defaults, String> {
        Defaults::read(&[(HOST.into(), host.into()), (DATA_DIR.into(), "/image/data".into())])
    }

    /// Returns the first listener's URL and the description of the data.
    fn resolve(host: &str, line: &str) -> (String, String) {
        let mut values = Values::from_line(line);
        read(host).unwrap().apply(&mut values);
        let settings = Settings::new(&mut values).unwrap();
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
            ("0.0.0.0", urls, "http://127.0.0.1:7", "/image/data"),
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
    fn host_must_be_an_ip_address() {
        let error = read("etcd").unwrap_err();
        assert_eq!(error, "EKD_DEFAULT_HOST must be an IP address, found \"etcd\"");
    }
}
