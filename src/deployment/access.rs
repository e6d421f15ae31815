//! Chooses the endpoint and the certificates with which a client reaches a member.

use std::fs::File;
use std::path::{Path, PathBuf};

use super::{Installer, MemberSettings, UNKNOWN, service};
use crate::base::container::Workload;
use crate::base::excerpt::Url;
use crate::base::text::host::{is_loopback, is_wildcard};
use crate::base::tls::{
    CertificateChain, CertificateUsage, PemFile, RevokedSerials, Roots, read_certificates,
};
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::Time;

/// The files on this machine with which a client passes a member's handshake.
pub(crate) struct Credentials {
    /// The issuer of the server's certificate, or else that certificate.
    pub(crate) ca: Option<PathBuf>,
    pub(crate) needs_client: bool,
    /// A certificate and its key.
    pub(crate) client: Option<[PathBuf; 2]>,
    /// A name of a container's certificate, if that lacks the advertised one.
    pub(crate) server_name: Option<String>,
}

impl Credentials {
    fn are_complete(&self) -> bool {
        self.ca.is_some() && (!self.needs_client || self.client.is_some())
    }

    fn flags(self) -> Vec<String> {
        let mut files = Vec::from_iter(self.ca);
        if self.needs_client
            && let Some(pair) = self.client
        {
            files.extend(pair);
        }
        let flags = ["--cacert", "--cert", "--key"].into_iter().zip(files);
        flags.flat_map(|(flag, file)| [flag.to_owned(), file.display().to_string()]).collect()
    }
}

pub(crate) fn credentials(settings: &MemberSettings) -> Credentials {
    let server = file(settings, Flag::CertFile);
    let stems = settings.installer.map(Installer::client_certificates).unwrap_or_default();
    let mut authorities = [Flag::TrustedCaFile, Flag::PeerTrustedCaFile]
        .into_iter()
        .filter_map(|flag| file(settings, flag));
    // Accept an installer's CA without a check. The files are used to check a repair, and the
    // certificates are valid again after it.
    let issuer = authorities.find(|ca| {
        !stems.is_empty()
            || server.as_ref().is_some_and(|cert| is_trusted(cert, ca, CertificateUsage::Server))
    });
    let installed = stems.iter().filter_map(|stem| installed_pair(settings, stem));
    let pairs = [[Flag::CertFile, Flag::KeyFile], [Flag::PeerCertFile, Flag::PeerKeyFile]];
    let own = pairs.into_iter().filter_map(|flags| accepted_pair(settings, flags));
    let rank = |[cert, key]: &[PathBuf; 2]| (!accepts(settings, cert), File::open(key).is_err());
    Credentials {
        server_name: server.as_ref().and_then(|cert| other_server_name(settings, cert)),
        ca: issuer.or(server),
        needs_client: settings.is_set(Flag::TrustedCaFile) || settings.is_on(Flag::ClientCertAuth),
        client: installed.chain(own).min_by_key(rank),
    }
}

fn other_server_name(settings: &MemberSettings, certificate: &Path) -> Option<String> {
    let advertised = service(settings.workload.clone()?).server_name;
    let leaf = CertificateChain::read(certificate).ok()?.leaf;
    let name =
        [&advertised, "localhost", "127.0.0.1"].into_iter().find(|name| leaf.is_valid_for(name));
    name.filter(|name| *name != advertised).map(str::to_owned)
}

/// Returns `STEM.crt` and `STEM.key` in the directory of the member's CA, if both exist.
fn installed_pair(settings: &MemberSettings, stem: &str) -> Option<[PathBuf; 2]> {
    let ca = file(settings, Flag::TrustedCaFile)?;
    let pair = ["crt", "key"].map(|end| ca.with_file_name(format!("{stem}.{end}")));
    pair.iter().all(|path| path.is_file()).then_some(pair)
}

/// Returns the certificate and the key that two flags name, if the member accepts them.
fn accepted_pair(settings: &MemberSettings, flags: [Flag; 2]) -> Option<[PathBuf; 2]> {
    let [cert, key] = flags.map(|flag| file(settings, flag));
    let pair = [cert?, key?];
    accepts(settings, &pair[0]).then_some(pair)
}

/// Returns the flags with which `ekctl` passes the member's handshake.
pub(crate) fn tls_flags(settings: &MemberSettings) -> Option<Vec<String>> {
    let found = credentials(settings);
    found.are_complete().then(|| found.flags())
}

/// Returns the file on this machine that a flag names, if it exists.
fn file(settings: &MemberSettings, flag: Flag) -> Option<PathBuf> {
    settings.path(flag).ok()?.filter(|path| path.is_file())
}

/// Returns whether the member's CA has signed a client certificate, and has not revoked it.
pub(crate) fn accepts(settings: &MemberSettings, certificate: &Path) -> bool {
    let Some(ca) = file(settings, Flag::TrustedCaFile) else { return false };
    is_trusted(certificate, &ca, CertificateUsage::Client)
        && is_revoked(settings, certificate) != Some(true)
}

/// Returns `None` if there is no revocation list, or if a file cannot be read.
fn is_revoked(settings: &MemberSettings, certificate: &Path) -> Option<bool> {
    let pem = PemFile::read(&file(settings, Flag::ClientCrlFile)?).ok()?;
    let list = RevokedSerials::parse(&pem).ok()?;
    let chain = read_certificates(certificate).ok()?;
    Some(list.check(chain.first()?).is_err())
}

fn is_trusted(file: &Path, ca: &Path, usage: CertificateUsage) -> bool {
    let roots = PemFile::read(ca).and_then(|pem| Roots::from_pem(&pem));
    let (Ok(chain), Ok(roots), Some(now)) =
        (CertificateChain::read(file), roots, Time::now().utc())
    else {
        return false;
    };
    // Verify a server certificate at a time before its expiry, because its issuer is still the
    // right CA for a client.
    let last_valid =
        if usage == CertificateUsage::Server { chain.leaf.not_after - 1 } else { i64::MAX };
    chain.allows(usage) && chain.verify(&roots, usage, now.unix_seconds().min(last_valid)).is_ok()
}

/// How the doctor of a node connects to its member.
pub(crate) struct MemberAccess<'a> {
    pub(crate) target: AccessTarget<'a>,
    /// Whether the connection to this member uses the certificates.
    pub(crate) uses_tls: bool,
    /// A metrics listener that needs no certificate.
    pub(crate) metrics_url: Option<Url>,
    pub(crate) ca: Option<PathBuf>,
    /// A certificate and its key.
    pub(crate) client: Option<[PathBuf; 2]>,
}

pub(crate) enum AccessTarget<'a> {
    Workload(&'a Workload),
    Endpoint(Url),
}

impl<'a> MemberAccess<'a> {
    /// Returns `None` if the member is stopped, or has no known URL.
    pub(crate) fn of(settings: &'a MemberSettings) -> Option<Self> {
        let (target, metrics_url) = match &settings.workload {
            Some(workload) if !workload.state().is_running => return None,
            Some(workload) => (AccessTarget::Workload(workload), None),
            None => {
                let metrics =
                    settings.urls(Flag::ListenMetricsUrls).into_iter().find(|url| !url.is_https());
                (
                    AccessTarget::Endpoint(local_endpoint(settings)?),
                    metrics.map(|url| on_this_host(&url)),
                )
            }
        };
        let uses_tls = match &target {
            AccessTarget::Workload(_) => {
                settings.urls(Flag::ListenClientUrls).iter().any(Url::is_https)
            }
            AccessTarget::Endpoint(url) => url.is_https(),
        };
        let mut access = Self { target, uses_tls, metrics_url, ca: None, client: None };
        // Also add the certificates if only the advertised URLs use TLS, because the other members
        // are reached at their advertised URLs.
        if uses_tls || settings.advertises_tls() {
            access.add_certificates(settings);
        }
        Some(access)
    }

    fn add_certificates(&mut self, settings: &MemberSettings) {
        let found = credentials(settings);
        // Use the CA even without a client certificate, so that the error names what is missing.
        let has_issuer = found.ca.is_some() && found.ca != file(settings, Flag::CertFile);
        if found.are_complete() || has_issuer {
            self.ca = found.ca;
            self.client = if found.needs_client { found.client } else { None };
        }
    }
}

/// Returns the URL at which the member's own node reaches it.
///
/// Prefers a listener that the certificate names. An advertised URL can lead to a load balancer.
pub(crate) fn local_endpoint(settings: &MemberSettings) -> Option<Url> {
    let certificate =
        file(settings, Flag::CertFile).and_then(|path| CertificateChain::read(&path).ok());
    let listeners =
        settings.values.get(&Flag::ListenClientUrls).into_iter().flat_map(|urls| urls.split(','));
    let listeners = listeners.filter(|url| !url.contains(UNKNOWN));
    let mut urls: Vec<_> = listeners.map(|url| on_this_host(&Url::new(url))).collect();
    urls.sort_by_key(|url| !is_loopback(&Endpoint::of(url).name));
    urls.extend(settings.urls(Flag::AdvertiseClientUrls));
    urls.into_iter().filter(|url| url.is_http() || url.is_https()).min_by_key(|url| {
        let url = Endpoint::of(url);
        url.tls && certificate.as_ref().is_some_and(|chain| !chain.leaf.is_valid_for(&url.name))
    })
}

fn on_this_host(listener: &Url) -> Url {
    let url = Endpoint::of(listener);
    match (listener.scheme(), url.port()) {
        (Some(scheme), Some(port)) if is_wildcard(&url.name) => {
            Url::new(format!("{scheme}://127.0.0.1:{port}"))
        }
        _ => listener.clone(),
    }
}
