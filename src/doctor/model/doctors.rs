//! Builds what each doctor would observe in a situation, and returns the plans that it prints.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use serde_json::json;

use super::situation::{Doctor, Fault, IN_USE, Run, SIZE, Situation, Supervisor};
use crate::base::causes::CauseId;
use crate::base::container::{Container, Pod, Workload, recorded};
use crate::base::excerpt::Url;
use crate::base::tls::CertificateChain;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::Time;
use crate::deployment::{Installer, MemberSettings};
use crate::doctor::certificate::{Defect, Expiry};
use crate::doctor::cluster::tests::situation::{findings, survey};
use crate::doctor::data::diagnosis::assess;
use crate::doctor::data::evidence::DataEvidence;
use crate::doctor::data::rebuild;
use crate::doctor::data::subject::ExaminedInput;
use crate::doctor::node::{MemberAnswer, MemberReply, NodeEvidence, presence, reissue};
use crate::doctor::repair::{
    CommandRoute, Disk, MemberIdentity, MemberPresence, MemberState, Procedure, Repair,
    RepairMember, RepairPlan, Site, find_site, finish_join,
};
use crate::format::data_dir::DataDir;
use crate::inspect::verify::{DatabaseFacts, Finding, FindingCause, Kind, Report, Severity};
use crate::inspect::{MemberFacts, Opening};
use crate::pb::etcdserverpb::AlarmRequest;
use crate::recovery::RecoveryInput;

pub(super) const LISTENER: &str = "http://127.0.0.1:2379";
const PAGE_SIZE: u64 = 4000;

static OPENING: LazyLock<Opening> = LazyLock::new(Opening::default);
/// A Pod that already has its owner's manifest, so that the planners do not run kubectl.
static POD: LazyLock<Pod> = LazyLock::new(|| Pod {
    owner_manifest: Arc::new(recorded::stateful_set().into()),
    ..recorded::pod("etcd-1")
});

static CHAIN: LazyLock<CertificateChain> = LazyLock::new(|| {
    CertificateChain::read(
        concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/tls/leaf.crt").as_ref(),
    )
    .unwrap()
});

pub(super) fn plans(situation: &Situation) -> Vec<Procedure> {
    let settings = settings(situation);
    match situation.doctor {
        Doctor::Cluster => of_cluster(situation, &settings),
        Doctor::Files => of_node(situation, &subject(situation, &MemberSettings::default())),
        Doctor::Config | Doctor::Node => of_node(situation, &subject(situation, &settings)),
    }
}

fn of_cluster(situation: &Situation, settings: &MemberSettings) -> Vec<Procedure> {
    let mut survey = survey(situation);
    if let Some(own) = survey.members.iter_mut().find(|member| member.id == 1) {
        own.site = find_site(settings, None, None);
    }
    let route = |_: &_, via: &[u64]| CommandRoute {
        target: format!("--member {}", Vec::from_iter(via.iter().map(u64::to_string)).join(",")),
        credentials: if situation.has_password { " --user root" } else { "" }.to_owned(),
        ..CommandRoute::default()
    };
    let repairs = findings(&survey, situation.fault).into_iter().filter_map(|it| it.repair);
    repairs.map(|plan| plan.finish(&route)).collect()
}

pub(super) fn of_node(situation: &Situation, subject: &ExaminedInput<'_>) -> Vec<Procedure> {
    match situation.fault {
        Fault::Outage => {
            let others = subject.evidence.members.iter().skip(1);
            let others = others.map(|(id, facts)| subject.peer(*id, facts)).collect();
            vec![subject.rebuild("", subject, &[], others, false)]
        }
        Fault::Moved => {
            let peer_urls = vec![Url::new("http://10.0.1.1:2380")];
            let plan = Repair::Move { member: &subject.member(), id: 1, peer_urls }.plan();
            vec![subject.connection().via_peers(plan)]
        }
        Fault::Expired => {
            let member = subject.member();
            let defect = Defect::Expiry(Expiry { at: 0, now: 1 });
            let file = Path::new("/model/server.crt");
            let plan = reissue::plan(&member, subject.settings, "server", &defect, file, &CHAIN);
            vec![subject.connection().around_restart(&member, plan)]
        }
        _ => assess(subject, None).steps,
    }
}

/// Returns the advice for the new member at this position, whose log ends with "incompatible with
/// current running cluster".
pub(super) fn after_rejection(situation: &Situation, at: usize) -> Procedure {
    let identity = MemberIdentity::new(Some(&format!("m{}", at + 1)), &[], true);
    let member = RepairMember { identity, site: Site::default(), state: MemberState::default() };
    let route = |_: &_, _: &[u64]| CommandRoute {
        target: "--endpoints CLIENT_URLS".to_owned(),
        credentials: if situation.has_password { " --user root" } else { "" }.to_owned(),
        ..CommandRoute::default()
    };
    let advice = RepairPlan::manual(CauseId::WrongVersion.entry().repair);
    advice.then(finish_join(&member).unwrap()).finish(&route)
}

/// Returns the warning for a restored cluster that lists only the members at these positions.
pub(super) fn after_restore(situation: &Situation, listed: &[usize]) -> Option<Procedure> {
    let old = stored_members(situation);
    let mut current = old.clone();
    current.retain(|id, _| listed.contains(&(*id as usize - 1)));
    Some(Procedure::new(rebuild::name_missing(&current, &old)?, []))
}

/// Returns a path that does not exist, so that the plans do not depend on this machine.
fn data_dir(situation: &Situation) -> &'static str {
    match situation.supervisor {
        Supervisor::K3s => "/model/var/lib/rancher/k3s/server/db/etcd",
        _ => "/model/etcd",
    }
}

pub(super) fn settings(situation: &Situation) -> MemberSettings {
    let mut settings = MemberSettings::default();
    settings.is_complete = true;
    settings.set(Flag::Name, "m1");
    settings.set(Flag::DataDir, data_dir(situation));
    settings.set(Flag::ListenClientUrls, "http://0.0.0.0:2379");
    settings.set(Flag::AdvertiseClientUrls, "http://10.0.0.1:2379");
    settings.set(Flag::InitialAdvertisePeerUrls, "http://10.0.0.1:2380");
    if situation.hides_metrics {
        settings.set(Flag::ListenClientHttpUrls, "http://127.0.0.1:2382");
    }
    match situation.supervisor {
        Supervisor::Unknown => settings.files.push("/model/etcd.env".into()),
        Supervisor::K3s => settings.files.push(Path::new(data_dir(situation)).join("config")),
        Supervisor::Systemd => {
            settings.files.push("/model/etcd.service".into());
            settings.unit = Some("etcd".to_owned());
        }
        Supervisor::Kubeadm => {
            settings.files.push("/model/manifests/etcd.yaml".into());
            settings.installer = Some(Installer::Kubeadm);
        }
        Supervisor::Docker => settings.workload = Some(container(&json!({}))),
        Supervisor::Compose => {
            settings.workload = Some(container(&json!({
                "com.docker.compose.project": "app",
                "com.docker.compose.service": "m1",
                "com.docker.compose.project.config_files": "/model/compose.yaml",
            })));
        }
        Supervisor::StatefulSet => {
            settings.set(Flag::DataDir, "/data");
            settings.workload = Some(Workload::Pod(POD.clone()));
        }
    }
    settings
}

/// Returns a container without a named volume, so that the planners do not run the engine.
fn container(labels: &serde_json::Value) -> Workload {
    let mount = json!({"Type": "bind", "Source": "/model/etcd", "Destination": "/model/etcd"});
    let inspect = json!({"Config": {"Labels": labels}, "Mounts": [mount]});
    let inspect: crate::base::container::inspect::Inspect =
        serde_json::from_value(inspect).unwrap();
    let mut found = Container {
        engine: Default::default(),
        name: "m1".into(),
        inspect: inspect.into(),
        note: None,
    };
    found.engine.program = "docker";
    Workload::Container(found)
}

pub(super) fn subject<'a>(
    situation: &Situation,
    settings: &'a MemberSettings,
) -> ExaminedInput<'a> {
    let has_lost_file = matches!(situation.fault, Fault::LostFile | Fault::Emptied);
    let is_up = situation.members[0].is_up();
    let seen = MemberState {
        presence: if is_up {
            MemberPresence::Runs
        } else if has_lost_file {
            MemberPresence::Unknown
        } else {
            MemberPresence::Down
        },
        id: if situation.fault == Fault::Emptied { 0 } else { 1 },
        has_lost_file,
        open_file: (has_lost_file && is_up).then(|| "/proc/7/fd/9".into()),
        disk: Disk { size: SIZE, in_use: IN_USE, free: situation.free_bytes() },
        ..MemberState::default()
    };
    let answer = (situation.doctor == Doctor::Node).then(|| answer(situation));
    let node = NodeEvidence {
        settings,
        log: None,
        starter_errors: &[],
        answer: answer.as_ref(),
        lists_all_checks: false,
        data_dir: None,
        archive: None,
        wal_dir: None,
        version: None,
        opening: &OPENING,
        now: Time::now(),
    };
    ExaminedInput {
        evidence: evidence(situation),
        input: RecoveryInput {
            path: data_dir(situation).as_ref(),
            wal_dir: None,
            opening: &OPENING,
        },
        archive: None,
        settings,
        state: presence::refine(seen, &node),
        snapshot_senders: Vec::new(),
    }
}

/// Returns the reply of an older release, which reports its status without a login.
/// [`Doctor::Config`] covers the newer ones, which give the doctor no status.
fn answer(situation: &Situation) -> MemberAnswer {
    let reply = match situation.members[0] {
        Run::Silent | Run::Down | Run::Unstarted | Run::Removed => MemberReply::None(String::new()),
        Run::Answers | Run::Learns => {
            let survey = survey(situation);
            MemberReply::Status {
                id: 1,
                serves: false,
                quorum: survey.quorum_view(&survey.members[0]),
                members: Vec::new(),
                revision: 9,
                version: format!("3.{}.1", situation.minor(0)),
                snapshot_senders: Vec::new(),
            }
        }
    };
    let needs_login = situation.has_password;
    MemberAnswer { reply, checks: Vec::new(), needs_login, alarm: None, failed_urls: Vec::new() }
}

fn stored_members(situation: &Situation) -> BTreeMap<u64, MemberFacts> {
    let facts = |id: u64| MemberFacts {
        name: Some(format!("m{id}")),
        peer_urls: Some(vec![format!("http://10.0.0.{id}:2380")]),
        client_urls: Some(vec![format!("http://10.0.0.{id}:2379")]),
        is_learner: situation.members[id as usize - 1].is_learner(),
    };
    (1..=situation.members.len() as u64).map(|id| (id, facts(id))).collect()
}

fn evidence(situation: &Situation) -> DataEvidence {
    let path = PathBuf::from(data_dir(situation));
    let is_empty = situation.fault == Fault::Emptied;
    let members = if is_empty { BTreeMap::new() } else { stored_members(situation) };
    let causes = match situation.fault {
        Fault::Damaged => vec![FindingCause::NoHardState],
        Fault::LostFile => vec![FindingCause::DatabaseMissing],
        Fault::Emptied => vec![FindingCause::DatabaseMissing, FindingCause::WalMissing],
        _ => Vec::new(),
    };
    let finding = |cause| Finding {
        cause,
        severity: Severity::Damaged,
        file: path.clone(),
        place: None.into(),
        what: String::new(),
    };
    let database = (!causes.contains(&FindingCause::DatabaseMissing)).then(|| DatabaseFacts {
        high_water_mark: SIZE / PAGE_SIZE,
        pages_in_use: IN_USE / PAGE_SIZE,
        revisions: 8,
        last_revision: Some(9),
        exact: true,
        ..DatabaseFacts::default()
    });
    let mut evidence = DataEvidence {
        directory: Some(DataDir::at(&path)),
        report: Report {
            findings: causes.into_iter().map(finding).collect(),
            path,
            kind: Kind::DataDir,
            without_hash: false,
            live: situation.members[0].is_up() && database.is_some(),
            database,
            log: None,
        },
        has_unread_file: false,
        start_files: None,
        buckets: Default::default(),
        page_size: PAGE_SIZE,
        wal: Default::default(),
        members_index: 0,
        removed: Default::default(),
        own_id: members.keys().next().copied(),
        own_facts: members.values().next().cloned().unwrap_or_default(),
        members,
        disagreements: Vec::new(),
    };
    if is_empty {
        return evidence;
    }
    evidence.buckets.set_auth_enabled(situation.has_password);
    let wal = &mut evidence.wal;
    [wal.last_index, wal.last_logged, wal.committed, wal.highest_committed] = [20; 4];
    if situation.fault == Fault::Full {
        wal.alarm_requests.push(AlarmRequest { action: 1, member_id: 1, alarm: 1 });
    }
    evidence
}
