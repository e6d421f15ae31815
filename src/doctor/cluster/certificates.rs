//! Checks the certificates of this client, and those that the members present.

use std::path::{Path, PathBuf};

use super::checks::{ClusterCheck, group};
use super::finding::ClusterFinding;
use super::peer_certificates;
use super::survey::{ClusterSurvey, SurveyedMember, names};
use crate::base::excerpt::Url;
use crate::base::tls::{CertificateChain, CertificateUsage, ChainDistrust, PemFile, Roots};
use crate::client::Endpoint;
use crate::doctor::DoctorSeverity;
use crate::doctor::certificate::{Defect, Expiry, Requirements, defects};

/// The certificates that the doctor itself uses.
#[derive(Debug, Default)]
pub(crate) struct LocalCertificates {
    client: Option<(PathBuf, CertificateChain)>,
    authorities: Option<(PathBuf, Roots)>,
}

impl LocalCertificates {
    /// Reads both files. An unusable one is left out, because the client reports it when it
    /// connects.
    pub(crate) fn read(certificate: Option<&Path>, authorities: Option<&Path>) -> Self {
        let roots = |path| Roots::from_pem(&PemFile::read(path).ok()?).ok();
        Self {
            client: certificate
                .and_then(|path| Some((path.into(), CertificateChain::read(path).ok()?))),
            authorities: authorities.and_then(|path| Some((path.into(), roots(path)?))),
        }
    }

    /// Returns the CAs, if they vouch for `chain`.
    pub(super) fn roots_of(&self, chain: &CertificateChain, now: i64) -> Option<&Roots> {
        self.roots().filter(|roots| chain.verify(roots, CertificateUsage::Server, now).is_ok())
    }

    /// Returns whether one of the CAs signed `chain`, or `None` if that cannot be told.
    pub(super) fn is_issuer_of(&self, chain: &CertificateChain, now: i64) -> Option<bool> {
        match chain.verify(
            self.roots()?,
            CertificateUsage::Server,
            now.min(chain.leaf.not_after - 1),
        ) {
            Ok(()) => Some(true),
            Err(ChainDistrust::UnknownAuthority) => Some(false),
            Err(_) => None,
        }
    }

    fn roots(&self) -> Option<&Roots> {
        self.authorities.as_ref().map(|(_, roots)| roots)
    }

    fn authority_expiry(&self) -> Option<i64> {
        self.roots().filter(|roots| roots.has_authority())?.last_expiry()
    }

    /// Returns whether `defect` only repeats the finding about the CA file.
    pub(super) fn explains(&self, defect: &Defect) -> bool {
        matches!(defect, Defect::AuthorityExpiry(end) if Some(end.at) == self.authority_expiry())
    }

    /// Reports the defects. If a member has accepted the connection, only an expiry matters.
    pub(crate) fn check(&self, is_accepted: bool, now: i64) -> Vec<ClusterFinding> {
        let mut findings = Vec::new();
        if let Some((path, _)) = &self.authorities
            && let Some(expiry) = self.authority_expiry().and_then(|at| Expiry::if_due(at, now))
        {
            let subject = format!("the CA certificate {}", path.display());
            let hint = "renew the CA certificate; a member reads its own copy only when it starts";
            let problem = Problem { hint: hint.to_owned(), ..Defect::Expiry(expiry).into() };
            findings.push(problem.about(&subject));
        }
        if let Some((path, chain)) = &self.client {
            // Do not check the issuer. The members may trust another CA for their clients than the
            // one that signed their own certificates.
            let required =
                Requirements { usages: &[CertificateUsage::Client], ..Requirements::default() };
            let mut found = defects(chain, required, now);
            if is_accepted {
                found.retain(|defect| !defect.is_fatal() || matches!(defect, Defect::Expiry(_)));
            }
            let subject = format!("the client certificate {}", path.display());
            findings.extend(found.into_iter().map(|defect| Problem::from(defect).about(&subject)));
        }
        findings
    }
}

/// A finding that does not name its certificate yet, so that several members can share it.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Problem {
    pub(super) severity: DoctorSeverity,
    /// Completes the sentence "the certificate ...".
    pub(super) text: String,
    pub(super) hint: String,
}

impl From<Defect> for Problem {
    fn from(defect: Defect) -> Self {
        let severity =
            if defect.is_fatal() { DoctorSeverity::Error } else { DoctorSeverity::Warning };
        Self { severity, text: defect.to_string(), hint: defect.remedy() }
    }
}

impl Problem {
    /// Describes a defect of the file that a member's `flag` names.
    pub(super) fn in_file(defect: Defect, flag: &str) -> Self {
        let needs_restart = matches!(defect, Defect::AuthorityExpiry(_));
        let mut problem = Self::from(defect);
        if !needs_restart {
            problem.hint += &format!("; etcd reloads its {flag} without a restart");
        }
        problem
    }

    pub(super) fn about(self, subject: &str) -> ClusterFinding {
        ClusterFinding::new(
            ClusterCheck::Certificates,
            self.severity,
            format!("{subject} {}", self.text),
        )
        .hint(self.hint)
    }
}

/// Judges the certificate of a client port. `rejected_for` is the host name, if this client refused
/// the certificate. Otherwise only the dates are left to check.
pub(super) fn server_problems(
    chain: &CertificateChain,
    rejected_for: Option<&str>,
    local: &LocalCertificates,
    now: i64,
) -> Vec<Problem> {
    let hosts = Vec::from_iter(rejected_for.map(str::to_owned));
    let roots = if rejected_for.is_some() { local.roots() } else { local.roots_of(chain, now) };
    let usages: &[_] =
        if rejected_for.is_some() || roots.is_some() { &[CertificateUsage::Server] } else { &[] };
    let found = defects(chain, Requirements { usages, hosts: &hosts, roots }, now);
    let problems = found.into_iter().filter(|defect| !local.explains(defect)).map(|defect| {
        let alternative = match defect {
            Defect::UnknownAuthority => "pass its CA with --cacert, or ",
            Defect::WrongName { .. } => {
                "use one of its names in --endpoints or --tls-server-name, or "
            }
            _ => "",
        };
        let problem = Problem::in_file(defect, "--cert-file");
        Problem { hint: format!("{alternative}{}", problem.hint), ..problem }
    });
    problems.collect()
}

pub(super) fn check(
    survey: &ClusterSurvey,
    local: &LocalCertificates,
    now: i64,
) -> Vec<ClusterFinding> {
    let mut problems = Vec::new();
    for member in &survey.members {
        let found = peer_certificates::problems(survey, member, local, now);
        problems.extend(found.into_iter().map(|problem| (("peer", problem), member)));
        let Some(chain) = &member.server_certificate else { continue };
        let rejection = member.cause.as_ref().filter(|cause| cause.is_bad_server_certificate());
        let name = rejection.map(|_| Endpoint::of(&member.endpoint).name);
        let found = server_problems(chain, name.as_deref(), local, now);
        problems.extend(found.into_iter().map(|problem| (("server", problem), member)));
    }
    let mut findings = local.check(true, now);
    findings.extend(group(problems).into_iter().map(|((role, problem), members)| {
        problem.about(&format!("the {role} certificate of {}", names(&members)))
    }));
    let gaps = unchecked(survey, local, now);
    let finding = |severity, message: String| {
        ClusterFinding::new(ClusterCheck::Certificates, severity, message)
    };
    if findings.is_empty()
        && let Some((at, name)) = first_expiry(survey, local)
    {
        let gaps = gaps.map(|gaps| format!(" (not checked: {gaps})")).unwrap_or_default();
        let message = format!("the first to renew is {name}, which {}{gaps}", Expiry { at, now });
        findings.push(finding(DoctorSeverity::Ok, message));
    } else if let Some(gaps) = gaps {
        findings.push(finding(DoctorSeverity::Skipped, format!("not checked: {gaps}")));
    } else if findings.is_empty() {
        let message = "the connections use no certificate to check".to_owned();
        findings.push(finding(DoctorSeverity::Skipped, message));
    }
    findings
}

fn first_expiry(survey: &ClusterSurvey, local: &LocalCertificates) -> Option<(i64, String)> {
    let mut all =
        Vec::from_iter(local.authority_expiry().map(|at| (at, "the CA certificate".into())));
    let mut add = |chain: Option<&CertificateChain>, name: String| {
        let intermediate = chain.and_then(CertificateChain::intermediate_expiry);
        all.extend(intermediate.map(|at| (at, format!("the issuer of {name}"))));
        all.extend(chain.map(|chain| (chain.leaf.not_after, name)));
    };
    add(local.client.as_ref().map(|(_, chain)| chain), "the client certificate".to_owned());
    for member in &survey.members {
        let name = |role| format!("the {role} certificate of {}", member.name);
        add(member.server_certificate.as_ref(), name("server"));
        add(peer_certificates::enforced(&member.peer_port).map(|it| &it.chain), name("peer"));
    }
    all.into_iter().min()
}

/// Names the certificates that exist, but that the doctor did not see.
fn unchecked(survey: &ClusterSurvey, local: &LocalCertificates, now: i64) -> Option<String> {
    let is_tls = |url: &Url| Endpoint::of(url).tls;
    let mut gaps = Vec::new();
    let mut add_gap = |subject: &str, applies: &dyn Fn(&SurveyedMember) -> bool| {
        let members: Vec<_> = survey.members.iter().filter(|member| applies(member)).collect();
        if !members.is_empty() {
            gaps.push(format!("{subject} of {}", names(&members)));
        }
    };
    add_gap("the server certificate", &|member| {
        member.server_certificate.is_none() && is_tls(&member.endpoint)
    });
    add_gap("the peer certificate", &|member| {
        let port = &member.peer_port;
        port.handshake.is_none() && !port.has_internal_error && member.peer_urls.iter().any(is_tls)
    });
    add_gap(
        "the --peer-client-cert-file that must provide clientAuth for the peer connections",
        &|member| {
            let handshake = member.peer_port.handshake.as_ref();
            handshake.is_some_and(peer_certificates::needs_second_certificate)
        },
    );
    add_gap("the peer CA", &|member| {
        let handshake = peer_certificates::enforced(&member.peer_port);
        handshake.is_some_and(|it| local.is_issuer_of(&it.chain, now) != Some(true))
    });
    if gaps.is_empty() { None } else { Some(gaps.join("; ")) }
}
