//! The TLS flags.

use std::path::{Path, PathBuf};

use super::listeners::ListenerSettings;
use crate::base::excerpt::Url;
use crate::base::tls::{self, ClientAuth, KeyPairFiles, MutualTlsFiles, Protocol};
use crate::cmd::config::local_server::TLS_VARIABLES;
use crate::deployment::server_config::ignored::{IgnoredHarm, IgnoredSetting};
use crate::deployment::server_config::rules::{
    host_and_port, is_tcp, is_tls_requested, tls_protocol,
};
use crate::deployment::server_config::{Flag, FlagKind, FlagValues, Property};
use crate::server::{ListenAddress, ListenerKind, TlsListener};

/// Where etcd keeps the `--auto-tls` files, below the data directory.
pub(crate) const SELF_SIGNED_DIR: &str = "fixtures/client";

/// The hosts that every generated server certificate covers.
pub(crate) const LOOPBACK_HOSTS: [&str; 3] = ["localhost", "127.0.0.1", "::1"];

/// The configuration that all TLS listeners share.
#[derive(Debug)]
pub(crate) struct TlsSettings {
    identity: Identity,
    client_auth: Option<ClientAuth>,
    /// A certificate's common name is the user.
    client_cert_auth: bool,
    protocol: Protocol,
}

#[derive(Debug)]
enum Identity {
    Files(KeyPairFiles),
    SelfSigned { hosts: Vec<String>, years: u64 },
    Mutual { hosts: Vec<String>, years: u64 },
}

impl TlsSettings {
    /// Returns `None` if no listener uses TLS. No file is read yet.
    pub(super) fn new(
        values: &mut FlagValues,
        listeners: &[ListenerSettings],
    ) -> Result<Option<Self>, String> {
        let protocol = tls_protocol(values)?;
        let client_auth = client_auth(values, listeners)?;
        let identity = identity(values, listeners)?;
        let Some(secure) = listeners.iter().find(|listener| listener.tls) else {
            values.ignored.extend(unused(values, listeners));
            return Ok(None);
        };
        if is_tls_requested(values) {
            for listener in
                listeners.iter().filter(|it| it.plaintext && it.kind != ListenerKind::Metrics)
            {
                values.warn(format!(
                    "{} accepts plaintext clients without certificates; the TLS flags apply \
                     only to https:// and unixs:// URLs",
                    listener.address
                ));
            }
        }
        let identity = identity.ok_or_else(|| match secure.kind {
            ListenerKind::Metrics => {
                "client TLS key/cert (--cert-file, --key-file) must be provided for metrics \
                 secure url"
                    .to_owned()
            }
            _ => format!(
                "TLS key/cert (--cert-file, --key-file) must be provided for client url \
                 {}://{} with HTTPS scheme",
                secure.scheme(),
                secure.address
            ),
        })?;
        let client_cert_auth = values.boolean(Flag::ClientCertAuth);
        Ok(Some(Self { identity, client_auth, client_cert_auth, protocol }))
    }

    pub(crate) fn requires_certificate(&self) -> bool {
        self.client_auth.is_some() || matches!(self.identity, Identity::Mutual { .. })
    }

    /// Returns whether the generated client certificate identifies root.
    pub(crate) fn logs_in_as_root(&self) -> bool {
        self.client_cert_auth && matches!(self.identity, Identity::Mutual { .. })
    }

    /// Reads the files. With `--auto-tls` or `--auto-mtls`, first creates them below `directory`.
    pub(crate) fn load(&self, directory: &Path) -> Result<TlsListener, tls::Error> {
        let mut client_auth = self.client_auth.clone();
        let files = match &self.identity {
            Identity::Files(files) => files.clone(),
            Identity::Mutual { hosts, years } => {
                let files = MutualTlsFiles::below(directory);
                files.generate(hosts, *years)?;
                client_auth.get_or_insert_default().ca = Some(files.ca);
                files.server
            }
            Identity::SelfSigned { hosts, years } => {
                tls::self_signed(&directory.join(SELF_SIGNED_DIR), hosts, *years)?
            }
        };
        Ok(TlsListener {
            config: tls::server_config(&files, client_auth.as_ref(), &self.protocol)?,
            common_name: tls::common_name,
            client_cert_auth: self.client_cert_auth,
        })
    }

    /// The directory in which [`Self::load`] generates files. It holds nothing else.
    pub(crate) fn generated_directory(&self, directory: &Path) -> Option<PathBuf> {
        match self.identity {
            Identity::Files(_) => None,
            Identity::SelfSigned { .. } => Some(directory.join(SELF_SIGNED_DIR)),
            Identity::Mutual { .. } => Some(MutualTlsFiles::directory(directory)),
        }
    }

    /// The files that [`Self::load`] generates for clients, each with its variable.
    pub(crate) fn client_files(&self, directory: &Path) -> Vec<(&'static str, PathBuf)> {
        let files = match self.identity {
            Identity::Files(_) => Vec::new(),
            Identity::SelfSigned { .. } => vec![directory.join(SELF_SIGNED_DIR).join("cert.pem")],
            Identity::Mutual { .. } => {
                let MutualTlsFiles { ca, client, .. } = MutualTlsFiles::below(directory);
                vec![ca, client.cert, client.key]
            }
        };
        TLS_VARIABLES.into_iter().zip(files).collect()
    }
}

/// Reports the TLS settings of a server that has only plaintext listeners.
fn unused(values: &FlagValues, listeners: &[ListenerSettings]) -> Option<IgnoredSetting> {
    let is_given = |&flag: &Flag| match flag.kind() {
        FlagKind::Bool => values.boolean(flag),
        _ => !values.text(flag).is_empty(),
    };
    let given = Vec::from_iter(Flag::with(Property::Tls).filter(is_given));
    if given.is_empty() {
        return None;
    }
    let first = listeners.first()?;
    let correction = if values.is_set(Flag::ListenClientUrls) {
        let urls = values.list(Flag::ListenClientUrls);
        let secure = urls.iter().map(|url| Url::new(url).to_string().replacen(':', "s:", 1));
        format!("set listen-client-urls to {}", Vec::from_iter(secure).join(","))
    } else if values.is_set(Flag::Port) {
        "add --cert-file, --key-file and --trusted-ca-file".to_owned()
    } else {
        "add --port 2379".to_owned()
    };
    let text = format!(
        "no listener uses --{}, so {} accepts plaintext clients without certificates; to use TLS, {correction}",
        Vec::from_iter(given.into_iter().map(Flag::name)).join(", --"),
        first.address
    );
    Some(IgnoredSetting { text, harm: IgnoredHarm::Always })
}

fn identity(
    values: &mut FlagValues,
    listeners: &[ListenerSettings],
) -> Result<Option<Identity>, String> {
    let auto = values.boolean(Flag::AutoTls);
    let mutual = values.boolean(Flag::AutoMtls);
    match (values.path(Flag::CertFile), values.path(Flag::KeyFile)) {
        (Some(cert), Some(key)) => {
            if auto {
                values.warn("--auto-tls is ignored because --cert-file is set".to_owned());
            }
            Ok(Some(Identity::Files(KeyPairFiles { cert, key })))
        }
        (Some(_), None) => Err("--cert-file requires --key-file".to_owned()),
        (None, Some(_)) => Err("--key-file requires --cert-file".to_owned()),
        (None, None) if !auto && !mutual => Ok(None),
        (None, None) => match values.uint(Flag::SelfSignedCertValidity) {
            0 => Err("--self-signed-cert-validity must be at least 1 year".to_owned()),
            years if mutual => {
                Ok(Some(Identity::Mutual { hosts: hosts(values, listeners), years }))
            }
            years => Ok(Some(Identity::SelfSigned { hosts: hosts(values, listeners), years })),
        },
    }
}

/// Every name under which a client may reach this server.
fn hosts(values: &FlagValues, listeners: &[ListenerSettings]) -> Vec<String> {
    let mut hosts = LOOPBACK_HOSTS.map(str::to_owned).to_vec();
    for url in values.list(Flag::AdvertiseClientUrls).iter().filter(|url| is_tcp(url)) {
        hosts.push(host_and_port(url).0.trim_matches(['[', ']']).to_owned());
    }
    hosts.extend(listeners.iter().filter_map(|listener| match &listener.address {
        ListenAddress::Tcp(address) => Some(address.ip().to_string()),
        // Clients verify a socket's file name, without any `:port`.
        ListenAddress::Unix(path) => {
            path.file_name()?.to_str()?.split(':').next().map(str::to_owned)
        }
    }));
    hosts.retain(|host| host.is_ascii() && !host.is_empty());
    hosts.sort();
    hosts.dedup();
    hosts
}

/// As in etcd, either `--trusted-ca-file` or `--client-cert-auth` makes certificates mandatory.
fn client_auth(
    values: &mut FlagValues,
    listeners: &[ListenerSettings],
) -> Result<Option<ClientAuth>, String> {
    let ca = values.path(Flag::TrustedCaFile);
    let has_ca = ca.is_some() || values.boolean(Flag::AutoMtls);
    if !has_ca && !values.boolean(Flag::ClientCertAuth) {
        for flag in
            [Flag::ClientCrlFile, Flag::ClientCertAllowedHostname, Flag::ClientCertAllowedCn]
        {
            if values.text(flag).is_empty() {
                continue;
            }
            if listeners.iter().any(|listener| listener.tls) {
                return Err(format!(
                    "--{flag} requires --trusted-ca-file; without it, clients need no certificate"
                ));
            }
        }
        return Ok(None);
    }
    if !has_ca {
        let text = "--client-cert-auth would trust every CA of the operating system; add --trusted-ca-file FILE";
        values.ignored.push(IgnoredSetting { text: text.to_owned(), harm: IgnoredHarm::Always });
    }
    let allowed_common_names = values.list(Flag::ClientCertAllowedCn);
    if values.is_set(Flag::ClientCertAllowedCn) && allowed_common_names.is_empty() {
        return Err("--client-cert-allowed-cn is empty; give it a value or remove it".to_owned());
    }
    if allowed_common_names.iter().any(String::is_empty) {
        values.warn(
            "the empty entry in allowed-cn matches certificates without a common name".to_owned(),
        );
    }
    let mut allowed_hostnames = values.list(Flag::ClientCertAllowedHostname);
    if values.is_set(Flag::ClientCertAllowedHostname)
        && allowed_hostnames.iter().all(String::is_empty)
    {
        values.warn(
            "--client-cert-allowed-hostname is empty, so every TLS client is rejected".to_owned(),
        );
        // As in etcd. No certificate is valid for this host.
        allowed_hostnames = vec![String::new()];
    }
    let crl = values.path(Flag::ClientCrlFile);
    Ok(Some(ClientAuth { ca, crl, allowed_hostnames, allowed_common_names }))
}
