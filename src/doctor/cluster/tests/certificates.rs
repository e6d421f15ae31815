//! The certificates of the members' ports.

use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, IsCa,
    KeyPair,
};

use super::{ClusterSurvey, DAY, NOW, causes, cluster, diagnose, lines, problem_lines};
use crate::base::excerpt::Url;
use crate::base::tls::{CertificateChain, Handshake};
use crate::doctor::cluster::most_urgent;

struct Authority(CertifiedIssuer<'static, KeyPair>);

type Change = fn(&mut CertificateParams);

fn expire_in(params: &mut CertificateParams, days: i64) {
    let seconds = Duration::from_secs((NOW + days * DAY).unsigned_abs());
    params.not_after = rcgen::date_time_ymd(1970, 1, 1) + seconds;
}

impl Authority {
    fn new(name: &str) -> Self {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        Self(CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap())
    }

    /// Returns the handshake of a member that has a certificate from this CA, and trusts only it.
    fn handshake(&self, host: &str, change: impl FnOnce(&mut CertificateParams)) -> Handshake {
        let mut params = CertificateParams::new([host.to_owned()]).unwrap();
        params.use_authority_key_identifier_extension = true;
        expire_in(&mut params, 90);
        change(&mut params);
        let leaf = params.signed_by(&KeyPair::generate().unwrap(), &self.0).unwrap();
        let (_, own) = x509_parser::parse_x509_certificate(self.0.der()).unwrap();
        let client_authorities = Some(vec![own.subject().as_raw().to_vec()]);
        Handshake { chain: CertificateChain::new(vec![leaf.into()]).unwrap(), client_authorities }
    }

    fn cluster(&self, data: &str, change: Change) -> ClusterSurvey {
        let mut survey = cluster(data);
        for member in &mut survey.members {
            member.peer_urls = vec![Url::new(format!("https://{}:2380", member.name))];
            member.peer_port.handshake = Some(self.handshake(&member.name, change));
        }
        survey
    }
}

/// Gives m3 a server certificate that expires in this number of days.
pub(super) fn expire_server_certificate(survey: &mut ClusterSurvey, days: i64) {
    let handshake = Authority::new("ca").handshake("m3", |it| expire_in(it, days));
    survey.members[2].server_certificate = Some(handshake.chain);
}

const SERVER_ONLY: Change = |it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];

#[test]
fn defect_of_a_peer_certificate_is_fixed_first() {
    let ca = Authority::new("peers");
    let other_ca = "is signed by another CA than that of m1, m2";
    for (handshake, defect) in [
        (ca.handshake("m3", |it| expire_in(it, -1)), "expired on 2029-12-31 00:00 UTC"),
        (
            ca.handshake("m3", |it| it.not_before = rcgen::date_time_ymd(2030, 1, 2)),
            "is not valid before 2030-01-02 00:00 UTC",
        ),
        (ca.handshake("old", |_| {}), "is valid for old, not for m3"),
        (ca.handshake("m3", SERVER_ONLY), "lacks the extended key usage clientAuth"),
        (
            Authority::new("other").handshake("m3", |_| {}),
            "is signed by a CA that is not trusted by m1, m2",
        ),
        (Authority::new("peers").handshake("m3", |_| {}), other_ca),
    ] {
        for data in ["aa-", "aaa"] {
            let mut survey = ca.cluster(data, |_| {});
            survey.members[2].peer_port.handshake = Some(handshake.clone());
            let findings = diagnose(&survey);
            let first = most_urgent(&findings).unwrap();
            assert_eq!(first.message, format!("the peer certificate of m3 {defect}"));
            assert!(findings.iter().all(|found| found.removes.is_empty()));
        }
    }
}

#[test]
fn expiry_is_a_warning_for_30_days_and_then_an_error() {
    let ca = Authority::new("ca");
    let cases: [(Change, _, _); 2] = [
        (|it| expire_in(it, 29), "warning", "expires in 29 days"),
        (|it| expire_in(it, -1), "error", "expired on 2029-12-31 00:00 UTC"),
    ];
    for (change, severity, text) in cases {
        let mut survey = ca.cluster("aaa", change);
        survey.members[2].server_certificate = Some(ca.handshake("m3", change).chain);
        let expected = ["peer certificate of m1, m2, m3", "server certificate of m3"]
            .map(|name| format!("{severity} certificates: the {name} {text}"));
        assert_eq!(problem_lines(&survey), expected.join("\n"));
    }
}

#[test]
fn setups_that_etcd_accepts_get_no_warning() {
    let ca = Authority::new("peers");
    assert_eq!(problem_lines(&ca.cluster("aaa", SERVER_ONLY)), "", "--peer-client-cert-file");

    let mut survey = ca.cluster("aaa", |_| {});
    survey.members[2].peer_port.handshake = Some(Authority::new("peers").handshake("m3", |_| {}));
    for handshake in survey.members.iter_mut().flat_map(|it| &mut it.peer_port.handshake) {
        handshake.client_authorities.as_mut().unwrap().extend_from_within(..);
    }
    assert_eq!(problem_lines(&survey), "", "a CA rotation");

    for member in &mut survey.members {
        let mut params = CertificateParams::default();
        params.distinguished_name.remove(DnType::CommonName);
        params.distinguished_name.push(DnType::OrganizationName, "etcd");
        expire_in(&mut params, -1);
        let leaf = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
        let chain = CertificateChain::new(vec![leaf.into()]).unwrap();
        member.peer_port.handshake = Some(Handshake { chain, client_authorities: None });
    }
    assert_eq!(problem_lines(&survey), "", "--peer-auto-tls");
}

#[test]
fn ok_names_what_was_not_seen() {
    let mut survey = Authority::new("peers").cluster("aaa", |_| {});
    survey.members[2].peer_port.handshake = None;
    let report = lines(&survey);
    let gaps = "(not checked: the peer certificate of m3; the peer CA of m1, m2)";
    assert!(report.contains(gaps), "{report}");
}

#[test]
fn peer_port_without_a_usable_key_is_an_error_and_no_gap() {
    let mut survey = Authority::new("peers").cluster("aaa", |_| {});
    let port = &mut survey.members[2].peer_port;
    (port.handshake, port.has_internal_error) = (None, true);
    let report = lines(&survey);
    assert!(report.contains("error certificates: the peer certificate of m3 is not"), "{report}");
    assert!(!report.contains("not checked: the peer certificate"), "{report}");
}

#[test]
fn defect_that_several_members_share_is_reported() {
    let ca = Authority::new("peers");
    let report = problem_lines(&ca.cluster("aa-", SERVER_ONLY));
    assert!(report.contains("of m3 lacks the extended key usage clientAuth"), "{report}");
    assert!(lines(&ca.cluster("aaa", SERVER_ONLY)).contains("not checked: the --peer-client-cert"));

    let mut survey = ca.cluster("aaaaa", |_| {});
    let regenerated = Authority::new("peers");
    for member in &mut survey.members[3..] {
        member.peer_port.handshake = Some(regenerated.handshake(&member.name, |_| {}));
    }
    let expected = "of m4, m5 is signed by another CA than that of m1, m2, m3";
    assert_eq!(
        problem_lines(&survey),
        format!("error certificates: the peer certificate {expected}")
    );
}

#[test]
fn wrong_ca_file_of_a_silent_member_is_reported() {
    let mut survey = Authority::new("peers").cluster("aa-", |_| {});
    survey.members[2].peer_port.handshake.as_mut().unwrap().client_authorities =
        Authority::new("clients").handshake("m3", |_| {}).client_authorities;
    assert!(problem_lines(&survey).ends_with("m1, m2 is signed by a CA that is not trusted by m3"));
}

#[test]
fn expiry_changes_its_identifier_when_it_passes() {
    let ca = Authority::new("ca");
    assert_eq!(causes(&ca.cluster("aaa", |it| expire_in(it, 29))), ["expiring-certificate"]);
    assert_eq!(causes(&ca.cluster("aaa", |it| expire_in(it, -1))), ["invalid-certificate"]);
}
