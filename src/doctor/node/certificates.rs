//! Checks the certificates, keys and CAs that the settings name.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::findings::Findings;
use super::member::ExaminedMember;
use super::membership::may_serve;
use super::reissue;
use crate::base::causes::CauseId;
use crate::base::excerpt::{Url, is_key_data};
use crate::base::release::EtcdVersion;
use crate::base::tls::{self, CertificateChain, CertificateUsage, PemFile, RevokedSerials, Roots};
use crate::client::Endpoint;
use crate::deployment::Installer;
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::certificate::{Defect, Expiry, Requirements, defects};
use crate::doctor::repair::Procedure;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Server,
    Peer,
    /// A separate certificate for connections to the peers.
    PeerClient,
}

impl Role {
    fn name(self) -> &'static str {
        match self {
            Self::Server => "server",
            Self::Peer => "peer",
            Self::PeerClient => "peer client",
        }
    }

    /// Returns the flags of the certificate, the key and the CA.
    fn flags(self) -> [Flag; 3] {
        match self {
            Self::Server => [Flag::CertFile, Flag::KeyFile, Flag::TrustedCaFile],
            Self::Peer => [Flag::PeerCertFile, Flag::PeerKeyFile, Flag::PeerTrustedCaFile],
            Self::PeerClient => {
                [Flag::PeerClientCertFile, Flag::PeerClientKeyFile, Flag::PeerTrustedCaFile]
            }
        }
    }
}

pub(super) fn check(
    member: &ExaminedMember<'_>,
    version: Option<EtcdVersion>,
    found: &mut Findings,
) {
    let ExaminedMember { name, settings, .. } = member;
    let skipped_before = found.skipped.len();
    for (role, listeners, auto) in [
        (Role::Peer, Flag::ListenPeerUrls, Flag::PeerAutoTls),
        (Role::PeerClient, Flag::ListenPeerUrls, Flag::PeerAutoTls),
        (Role::Server, Flag::ListenClientUrls, Flag::AutoTls),
    ] {
        let [cert, key, _] = role.flags();
        let uses_tls = !tls_hosts(&settings.urls(listeners)).is_empty();
        match [cert, key].into_iter().find(|&flag| !settings.is_set(flag)) {
            None if uses_tls || !settings.is_known(listeners) => {
                Check { member, version, role, found }.run()
            }
            Some(flag)
                if uses_tls
                    && role != Role::PeerClient
                    && settings.is_complete
                    && !settings.is_on(auto) =>
            {
                let text = format!("{name} has https in --{listeners}, but no --{flag}");
                let repair = format!(
                    "Set it in {}. In etcd's YAML file, it belongs in a transport-security \
                     section.",
                    settings.place()
                );
                found.fault(
                    CauseId::UnusableCertificate,
                    StartForecast::Fails,
                    text,
                    Procedure::new(repair, []),
                );
            }
            _ => {}
        }
    }
    if found.skipped.len() == skipped_before && !member.tls_files().is_empty() {
        found.ruled_out.extend([CauseId::UnusableCertificate, CauseId::OwnCertificateRejected]);
    }
}

/// Returns the hosts of the URLs that use TLS over TCP.
fn tls_hosts(urls: &[Url]) -> Vec<String> {
    let urls = urls.iter().filter(|url| url.is_https());
    urls.map(|url| Endpoint::of(url).name).collect()
}

struct Check<'a> {
    member: &'a ExaminedMember<'a>,
    version: Option<EtcdVersion>,
    role: Role,
    found: &'a mut Findings,
}

impl Check<'_> {
    fn run(mut self) {
        let Self { member, role, .. } = self;
        let [cert, key, ca] = role.flags();
        let authority = self.load(ca, |path| Roots::from_pem(&PemFile::read(path)?));
        let Some((file, chain)) = self.load(cert, CertificateChain::read) else { return };
        self.load(key, |path| PemFile::read(&file)?.with_key(&PemFile::read(path)?));
        // Check the revocation list too, because etcd opens it for each client that presents a
        // certificate.
        if role == Role::Server && member.settings.is_set(ca) {
            let start = member.log.as_ref().and_then(|log| log.member.last_start.as_ref());
            let is_ekd = start.is_some_and(|it| it.settings.contains_key("ekd-version"))
                || member.lock_holder.as_ref().is_some_and(|it| it.name == "ekd");
            let needs_der = !is_ekd && self.version.is_some_and(|it| it.minor() >= 6);
            self.load(Flag::ClientCrlFile, |path| match PemFile::read(path)? {
                list if needs_der && list.has_blocks() => Err(tls::Error::Unusable {
                    file: path.to_owned(),
                    reason: "etcd 3.6 and later read a revocation list only in DER form",
                }),
                list => RevokedSerials::parse(&list),
            });
        }

        let now = member.now.utc().map_or(0, |now| now.unix_seconds());
        let roots = authority.as_ref().map(|(_, roots)| roots);
        let hosts = self.hosts();
        let mut defects =
            defects(&chain, Requirements { usages: self.usages(), hosts: &hosts, roots }, now);
        // The server certificate need not come from --trusted-ca-file. That CA verifies the
        // clients, and they may trust another one. Only kubeadm's own CA is known to do both.
        let is_kubeadm_ca = member.settings.installer == Some(Installer::Kubeadm)
            && authority.as_ref().is_some_and(|(file, _)| file.ends_with("etcd/ca.crt"));
        if role == Role::Server && !is_kubeadm_ca {
            defects.retain(|defect| *defect != Defect::UnknownAuthority);
        }
        if let Some((ca, roots)) = &authority
            && let Some(expiry) = roots.last_expiry().and_then(|at| Expiry::if_due(at, now))
        {
            defects.retain(|defect| !matches!(defect, Defect::AuthorityExpiry(_)));
            let text = format!("{}'s CA certificate {expiry} ({})", member.name, ca.display());
            self.report(text, &Defect::AuthorityExpiry(expiry), &file, &chain);
        }
        defects.extend(self.disallowed_name(&chain));
        for defect in defects {
            let mut text = format!(
                "{}'s {} certificate {defect} ({})",
                member.name,
                role.name(),
                file.display()
            );
            if let (Defect::UnknownAuthority, Some((ca, _))) = (&defect, &authority) {
                text += &format!("; the trusted CA is {}", ca.display());
            }
            self.report(text, &defect, &file, &chain);
        }
    }

    /// Reads the file that a flag names, and reports why that fails.
    fn load<T>(
        &mut self,
        flag: Flag,
        read: impl FnOnce(&Path) -> Result<T, tls::Error>,
    ) -> Option<(PathBuf, T)> {
        let ExaminedMember { name, settings, .. } = self.member;
        if settings.text(flag).is_some_and(is_key_data) {
            let text = format!("{name} has the content of a file in --{flag}, instead of its path");
            let repair = format!(
                "Save that content as a PEM file, and set --{flag} to its path in {}.",
                settings.place()
            );
            let step = Procedure::new(repair, []);
            self.found.fault(CauseId::UnusableCertificate, StartForecast::Fails, text, step);
            return None;
        }
        let path = settings.path(flag).unwrap_or_else(|reason| {
            self.found.skipped.push(format!("a TLS file: {reason}"));
            None
        })?;
        if path.metadata().is_ok_and(|it| !it.is_file() && !it.is_dir()) {
            self.found.skipped.push(format!("--{flag}: {} is not a regular file", path.display()));
            return None;
        }
        let error = match read(&path) {
            Ok(content) => return Some((path, content)),
            Err(error) => error,
        };
        match &error {
            tls::Error::Io { source, .. } if source.kind() == ErrorKind::PermissionDenied => {
                self.found.is_inconclusive = true;
                self.found.skipped.push(format!("--{flag}: {error}; run the command with sudo"));
            }
            // This is no fault, because Go accepts more kinds of keys than the doctor reads.
            tls::Error::UnsupportedKey { .. } => {
                self.found
                    .skipped
                    .push(format!("--{flag}: the doctor cannot read this kind of key"));
            }
            _ => {
                let text = format!("{name} cannot load its --{flag}: {error}");
                // A bad server file breaks new handshakes of a running etcd. A CA is the exception,
                // because etcd reads it only at its start.
                self.found.fails_handshakes |=
                    self.role == Role::Server && flag != Flag::TrustedCaFile;
                let mut repair = format!(
                    "Put the right file at {}, or correct --{flag} in {}.",
                    path.display(),
                    settings.place()
                );
                let role = self.role.name();
                let is_list = flag == Flag::ClientCrlFile;
                if !is_list
                    && reissue::kubeadm_can_sign(settings, role, &path.with_extension("crt"))
                {
                    repair += &format!(
                        " If it is lost, move {role}.crt and {role}.key away, and run `kubeadm init \
                         phase certs etcd-{role}`."
                    );
                }
                let effect = if is_list { StartForecast::Starts } else { StartForecast::Fails };
                self.found.fault(
                    CauseId::UnusableCertificate,
                    effect,
                    text,
                    Procedure::new(repair, []),
                );
            }
        }
        None
    }

    fn usages(&self) -> &'static [CertificateUsage] {
        let settings = self.member.settings;
        let is_mutual =
            settings.is_set(Flag::PeerTrustedCaFile) || settings.is_on(Flag::PeerClientCertAuth);
        match self.role {
            Role::Peer if is_mutual && !settings.is_set(Flag::PeerClientCertFile) => {
                &[CertificateUsage::Server, CertificateUsage::Client]
            }
            Role::PeerClient => &[CertificateUsage::Client],
            _ => &[CertificateUsage::Server],
        }
    }

    /// Returns the hosts at which the member is dialed in this role.
    fn hosts(&mut self) -> Vec<String> {
        let settings = self.member.settings;
        let (flag, mut urls) = match self.role {
            Role::Server => (Flag::AdvertiseClientUrls, Vec::new()),
            Role::Peer => (Flag::InitialAdvertisePeerUrls, self.member.peer_urls()),
            Role::PeerClient => return Vec::new(),
        };
        // Drop the stored URLs that no listener serves, because the data of a member that has moved
        // still has its old ones.
        let listeners = settings.urls(Flag::ListenPeerUrls);
        urls.retain(|url| listeners.is_empty() || listeners.iter().any(|it| may_serve(it, url)));
        if urls.is_empty() {
            urls = settings.urls(flag);
        }
        if urls.is_empty() && settings.is_set(flag) {
            let role = self.role.name();
            self.found.skipped.push(format!(
                "the names in the {role} certificate: --{flag} depends on a variable whose value \
                 is unknown"
            ));
        }
        let mut hosts = tls_hosts(&urls);
        hosts.retain(|host| !matches!(host.as_str(), "0.0.0.0" | "::"));
        hosts
    }

    /// Applies the member's own list of allowed peers to itself.
    fn disallowed_name(&self, chain: &CertificateChain) -> Option<Defect> {
        // Check this only if the member has no quorum. Its peers can have other lists, which allow
        // it.
        if self.role == Role::Server || !self.member.lacks_quorum() {
            return None;
        }
        for flag in [Flag::PeerCertAllowedCn, Flag::PeerCertAllowedHostname] {
            let names = self.member.settings.list(flag);
            if !names.is_empty() && !names.iter().any(|name| has_allowed_name(chain, flag, name)) {
                return Some(Defect::NotAllowed { flag, names });
            }
        }
        None
    }

    fn report(&mut self, text: String, defect: &Defect, file: &Path, chain: &CertificateChain) {
        let target = self.member.for_repair();
        let plan =
            reissue::plan(&target, self.member.settings, self.role.name(), defect, file, chain);
        let repair = self.member.connection().around_restart(&target, plan);
        let is_unused = self.role != Role::Server && !self.member.has_peers();
        if !defect.is_fatal() || is_unused {
            let remedy = match repair.only_command() {
                Some(command) => format!("run `{command}`"),
                None => format!("{}, as docs/guides/certificates.md describes", defect.remedy()),
            };
            return self.found.warnings.push(format!("{text}; {remedy}"));
        }
        let effect =
            if self.role == Role::Server { StartForecast::Starts } else { StartForecast::Hangs };
        self.found.fault(CauseId::InvalidCertificate, effect, text, repair);
    }
}

/// Returns whether the certificate has `name` in the place that `flag` checks.
fn has_allowed_name(chain: &CertificateChain, flag: Flag, name: &str) -> bool {
    if flag == Flag::PeerCertAllowedCn {
        chain.leaf.common_name.as_deref() == Some(name)
    } else {
        chain.leaf.is_valid_for(name)
    }
}
