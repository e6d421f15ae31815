//! Tests of the checks: one fault in a healthy cluster changes one finding.

use super::survey::{KeyHash, State};
use super::{Finding, Fix, Member, Severity, Survey, diagnose};
use crate::pb::etcdserverpb::{ResponseHeader, StatusResponse};

const DAY: i64 = 86_400;
const HASH: KeyHash = KeyHash { revision: 9, compact_revision: 2, value: 77 };

type Fault = fn(&mut State);

/// Returns the findings that are not `Ok` after `fault` changes the third member.
fn problems(fault: Fault) -> Vec<Finding> {
    let member = |id| {
        let mut state = State {
            status: StatusResponse {
                header: Some(ResponseHeader { revision: 9, ..Default::default() }),
                version: "3.7.1".to_owned(),
                leader: 1,
                db_size: 400_000_000,
                db_size_in_use: 300_000_000,
                ..Default::default()
            },
            quota: Some(2_000_000_000),
            fsync_p99: Some(0.002),
            fsync_count: 1000,
            certificate_expiry: Some(90 * DAY),
            hash: Some(Ok(HASH)),
            ..State::default()
        };
        if id == 3 {
            fault(&mut state);
        }
        Member {
            id,
            name: format!("m{id}"),
            endpoint: String::new(),
            is_learner: false,
            state: Ok(state),
        }
    };
    let survey = Survey { members: (1..=3).map(member).collect(), ..Survey::default() };
    diagnose(&survey, 0).into_iter().filter(|finding| finding.severity != Severity::Ok).collect()
}

#[test]
fn each_fault_has_one_finding() {
    use Severity::{Error, Skipped, Warning};
    assert_eq!(problems(|_| {}), []);
    let cases: [(Fault, _, _); 13] = [
        (|m| m.status.leader = 0, Error, "the leader m1 is not followed by m3"),
        (|m| m.lag = 1001, Warning, "m3 is 1001 entries behind"),
        (|m| m.status.version = "3.6.0".into(), Warning, "3.6.0, 3.7.1"),
        (|m| m.quota = Some(500_000_000), Warning, "m3 uses 80%"),
        (|m| m.quota = Some(400_000_000), Error, "m3 uses 100%"),
        (|m| m.status.db_size_in_use = 150_000_000, Warning, "m3 can release 250 MB"),
        (|m| m.status.errors.push("alarm:CORRUPT".into()), Error, "CORRUPT"),
        (|m| m.hash = Some(Ok(KeyHash { value: 5, ..HASH })), Error, "m2 has 77, m3 has 5"),
        (
            |m| m.hash = Some(Ok(KeyHash { value: 5, compact_revision: 3, ..HASH })),
            Skipped,
            "again",
        ),
        (|m| m.hash = Some(Err("denied".into())), Skipped, "cannot hash m3: denied"),
        (|m| m.certificate_expiry = Some(29 * DAY), Warning, "m3 expires in 29 days"),
        (|m| m.certificate_expiry = Some(-1), Error, "m3 has expired"),
        (|m| m.fsync_p99 = Some(0.05), Warning, "50.0 ms on m3"),
    ];
    for (fault, severity, text) in cases {
        let found = problems(fault);
        assert!(
            matches!(&found[..], [only] if only.severity == severity && only.message.contains(text)),
            "{text}: {found:?}"
        );
    }
}

#[test]
fn nospace_fixes_depend_on_the_cluster() {
    let fixes =
        |fault| problems(fault).into_iter().flat_map(|found| found.fixes).collect::<Vec<_>>();
    let all = [Fix::Compact { revision: 9 }, Fix::Defragment, Fix::DisarmAlarms];
    assert_eq!(fixes(|m| m.status.errors = vec!["NOSPACE".into()]), all);
    assert_eq!(
        fixes(|m| (m.status.errors, m.compact_revision) = (vec!["NOSPACE".into()], 9)),
        all[1..]
    );
    assert_eq!(fixes(|m| m.status.errors = vec!["NOSPACE".into(), "CORRUPT".into()]), []);
}
