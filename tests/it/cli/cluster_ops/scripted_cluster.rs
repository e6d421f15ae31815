//! A scripted cluster whose members can lose single sources of evidence.
//!
//! The members are m1, m2 and so on, with the IDs 1, 2 and so on. m1 starts as the leader.

use std::fmt::Write as _;
use std::sync::{Arc, LazyLock, Mutex};

use etcdkit::pb::etcdserverpb::{self as pb, ResponseHeader};
use prost::Message;
use serde_json::json;
use sha2::{Digest, Sha256};
use tokio_rustls::TlsAcceptor;

use crate::support::fake_server::{Exchange, FakeServer, refusing_endpoint};

const COMMITTED: u64 = 100;
const INTERNAL: u32 = 13;
const EXHAUSTED: u32 = 8;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum State {
    #[default]
    Works,
    Down,
    /// It is listed, but raft does not know it.
    Zombie,
    /// It still names its leader, but hears nothing from its peers.
    CutOff,
    /// It answers heartbeats, but lacks committed entries.
    Lags,
    /// It stores every entry and serves reads, but applies no new entry.
    Stalls,
}

#[derive(Debug, Clone)]
pub(super) struct Member {
    pub(super) state: State,
    pub(super) version: &'static str,
    pub(super) revision: i64,
    pub(super) hash: u32,
    /// The entries that it has stored, and not applied. Its probe adds one.
    pub(super) backlog: Option<u64>,
    pub(super) is_listed_as_learner: bool,
    /// Only its metrics say that it is a learner.
    pub(super) is_mislisted: bool,
    /// The peer to which its link never came up.
    pub(super) unlinked: Option<u64>,
    /// The metric that shows a transfer of its database.
    pub(super) transfer: Option<&'static str>,
    pub(super) leader_changes: u64,
    /// The transfer ends after this many readings of the metrics.
    pub(super) transfer_readings: u64,
}

/// What happens to the requests for one source of evidence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Loss {
    Removed,
    /// A healthy member answers instead.
    Swapped,
    /// The members answer in turn.
    Balanced,
}

#[derive(Debug, Clone)]
pub(super) struct Cluster {
    pub(super) members: Vec<Member>,
    /// The member that has the fault. It answers for no other in a [`Loss::Swapped`].
    pub(super) suspect: u64,
    pub(super) cluster_version: &'static str,
    pub(super) alarm: Option<&'static str>,
    /// The client's certificate logs it in as root.
    pub(super) has_authentication: bool,
    pub(super) is_downgrading: bool,
    /// The host in the client URLs that the members advertise.
    pub(super) advertised_host: &'static str,
    pub(super) leases: i64,
    /// How many of the next linearizable reads get no reply, as on a slow disk.
    pub(super) ignored_reads: u32,
    pub(super) db_size: i64,
    pub(super) db_size_in_use: i64,
    /// Raft loses this many of each member's probes, so they get no reply.
    pub(super) lost_probes: usize,
    /// The hashes and compactions that the members were asked for, such as "HashKV m2".
    pub(super) work: Vec<String>,
    /// Each loss has the ID of a member, or 0 for all, and the end of a request's path.
    pub(super) losses: Vec<(u64, &'static str, Loss)>,
    /// The changes and downloads that the members have served, such as "Snapshot m2".
    pub(super) effects: Vec<String>,
    leader: u64,
    urls: Vec<String>,
    requests: u64,
    /// The member of each probe so far.
    probed: Vec<u64>,
    running_hashes: usize,
}

enum Reply {
    Messages(Vec<Vec<u8>>),
    Page(String),
    Rejection(u32, &'static str),
    Silence,
}

fn message(message: &impl Message) -> Reply {
    Reply::Messages(vec![message.encode_to_vec()])
}

impl Cluster {
    pub(super) fn healthy(size: usize) -> Self {
        let member = Member {
            state: State::Works,
            version: "3.6.18",
            revision: 50,
            hash: 1,
            backlog: None,
            is_listed_as_learner: false,
            is_mislisted: false,
            unlinked: None,
            transfer: None,
            leader_changes: 1,
            transfer_readings: 2,
        };
        Self {
            members: vec![member; size],
            suspect: 0,
            cluster_version: "3.6",
            alarm: None,
            has_authentication: false,
            is_downgrading: false,
            advertised_host: "127.0.0.1",
            leases: 0,
            ignored_reads: 0,
            db_size: 1_000_000,
            db_size_in_use: 1_000_000,
            lost_probes: 0,
            work: Vec::new(),
            losses: Vec::new(),
            effects: Vec::new(),
            leader: 1,
            urls: Vec::new(),
            requests: 0,
            probed: Vec::new(),
            running_hashes: 0,
        }
    }

    /// Makes the member `id` the suspect, and returns it.
    pub(super) fn suspect(&mut self, id: u64) -> &mut Member {
        self.suspect = id;
        &mut self.members[id as usize - 1]
    }

    pub(super) fn set_version(&mut self, version: &'static str) {
        self.members.iter_mut().for_each(|member| member.version = version);
        self.cluster_version = &version[..3];
    }

    /// Starts a server for each member that runs. HTTP/2 with TLS carries both gRPC and the pages.
    pub(super) async fn start(self, tls: &TlsAcceptor) -> Running {
        static CLOSED: LazyLock<String> = LazyLock::new(refusing_endpoint);
        let runs: Vec<_> = self.ids().map(|id| self.runs(id)).collect();
        let (cluster, mut servers) = (Arc::new(Mutex::new(self)), Vec::new());
        for (id, runs) in (1..).zip(runs) {
            let mut address = CLOSED.clone();
            if runs {
                let cluster = cluster.clone();
                let handler = move |exchange| serve(cluster, id, exchange);
                servers.push(FakeServer::start_with(Some(tls.clone()), handler).await);
                address = servers.last().unwrap().endpoint();
            }
            cluster.lock().unwrap().urls.push(format!("https://{address}"));
        }
        Running { cluster, _servers: servers }
    }

    fn ids(&self) -> impl Iterator<Item = u64> + use<> {
        1..=self.members.len() as u64
    }

    fn member(&self, id: u64) -> &Member {
        &self.members[id as usize - 1]
    }

    pub(super) fn runs(&self, id: u64) -> bool {
        !matches!(self.member(id).state, State::Down | State::Zombie)
    }

    fn is_connected(&self, id: u64) -> bool {
        matches!(self.member(id).state, State::Works | State::Lags | State::Stalls)
    }

    /// Returns the member that answers a request to the port of `id`.
    fn route(&mut self, id: u64, path: &str) -> Option<u64> {
        let applies =
            |(member, end, _): &&(u64, &str, Loss)| [0, id].contains(member) && path.ends_with(end);
        let running: Vec<_> = self.ids().filter(|id| self.runs(*id)).collect();
        match self.losses.iter().find(applies).map(|(.., loss)| *loss) {
            None => Some(id),
            Some(Loss::Removed) => None,
            Some(Loss::Swapped) => running.into_iter().find(|it| ![id, self.suspect].contains(it)),
            Some(Loss::Balanced) => Some(running[self.requests as usize % running.len()]),
        }
    }

    fn reply(&mut self, id: u64, name: &str, request: &[u8]) -> Reply {
        let own = self.member(id).clone();
        let header = Some(ResponseHeader {
            cluster_id: 7,
            member_id: id,
            revision: own.revision,
            raft_term: 900,
        });
        match name {
            "Status" => message(&self.status(id, header)),
            // Unlike a timeout, this failure takes no time.
            "Alarm" if own.state != State::Works => {
                Reply::Rejection(EXHAUSTED, "etcdserver: too many requests")
            }
            "Alarm" if self.probed.iter().filter(|it| **it == id).count() < self.lost_probes => {
                self.probed.push(id);
                Reply::Silence
            }
            "Alarm" => {
                self.members[id as usize - 1].backlog = own.backlog.map(|entries| entries + 1);
                message(&pb::AlarmResponse { header, alarms: Vec::new() })
            }
            "Compact" => {
                self.work.push(format!("Compact m{id}"));
                Reply::Rejection(11, "etcdserver: mvcc: required revision has been compacted")
            }
            "HashKV" => {
                self.work.push(format!("HashKV m{id}"));
                message(&pb::HashKvResponse { header, hash: own.hash, ..Default::default() })
            }
            "Range" if self.ignored_reads > 0 => {
                self.ignored_reads -= 1;
                Reply::Silence
            }
            "Range" if self.stored(id) < COMMITTED => Reply::Rejection(INTERNAL, "no read index"),
            "Range" => message(&pb::RangeResponse { header, ..Default::default() }),
            "MemberList" => message(&pb::MemberListResponse { header, members: self.list() }),
            "LeaseLeases" => {
                let leases = (0..self.leases).map(|id| pb::LeaseStatus { id }).collect();
                message(&pb::LeaseLeasesResponse { header, leases })
            }
            "Authenticate" if self.has_authentication => Reply::Rejection(
                3,
                "etcdserver: authentication failed, invalid user ID or password",
            ),
            "Authenticate" => Reply::Rejection(9, "etcdserver: authentication is not enabled"),
            "metrics" => Reply::Page(self.metrics(id)),
            "vars" => Reply::Page(self.debug_vars(id)),
            "version" => {
                let cluster = format!("{}.0", self.cluster_version);
                Reply::Page(
                    json!({ "etcdserver": own.version, "etcdcluster": cluster }).to_string(),
                )
            }
            "status" => Reply::Page("{}".to_owned()),
            "Snapshot" => {
                self.effects.push(format!("Snapshot m{id}"));
                let chunks = [vec![0; 512], Sha256::digest([0; 512]).to_vec()];
                let chunk = |blob: Vec<u8>| pb::SnapshotResponse {
                    blob: blob.into(),
                    ..Default::default()
                };
                Reply::Messages(chunks.map(|blob| chunk(blob).encode_to_vec()).into())
            }
            "Downgrade" => message(&pb::DowngradeResponse::default()),
            "MoveLeader" => {
                self.leader = pb::MoveLeaderRequest::decode(request).unwrap().target_id;
                self.change(format!("MoveLeader m{}", self.leader))
            }
            "Defragment" if own.transfer.is_some() && own.transfer_readings > 0 => {
                self.change("Defragment during a transfer".to_owned())
            }
            "Defragment" | "MemberAdd" | "MemberPromote" | "MemberRemove" | "MemberUpdate" => {
                self.change(name.to_owned())
            }
            other => panic!("unexpected request {other}"),
        }
    }

    fn change(&mut self, effect: String) -> Reply {
        self.effects.push(effect);
        message(&pb::DefragmentResponse { header: Some(ResponseHeader::default()) })
    }

    fn status(&self, id: u64, header: Option<ResponseHeader>) -> pb::StatusResponse {
        let own = self.member(id);
        let alarm = self.alarm.map(|alarm| format!("memberID:{} alarm:{alarm} ", self.suspect));
        let is_recent = own.version >= "3.6";
        pb::StatusResponse {
            header,
            version: own.version.to_owned(),
            leader: self.leader,
            raft_term: 900,
            raft_index: self.stored(id),
            raft_applied_index: self.stored(id) - own.backlog.unwrap_or(0),
            db_size: self.db_size,
            db_size_in_use: self.db_size_in_use,
            db_size_quota: if is_recent { 2_000_000_000 } else { 0 },
            is_learner: own.is_listed_as_learner,
            errors: Vec::from_iter(alarm),
            downgrade_info: self
                .is_downgrading
                .then(|| pb::DowngradeInfo { enabled: true, target_version: "3.5.0".to_owned() }),
            ..Default::default()
        }
    }

    fn stored(&self, id: u64) -> u64 {
        let has_all = matches!(self.member(id).state, State::Works | State::Stalls);
        if has_all { COMMITTED } else { COMMITTED - 9 }
    }

    fn list(&self) -> Vec<pb::Member> {
        let entry = |id: u64| pb::Member {
            id,
            name: format!("m{id}"),
            client_ur_ls: vec![
                self.urls[id as usize - 1].replace("127.0.0.1", self.advertised_host),
            ],
            is_learner: self.member(id).is_listed_as_learner,
            ..Default::default()
        };
        self.ids().map(entry).collect()
    }

    fn metrics(&mut self, id: u64) -> String {
        let own = self.member(id);
        let mut page = format!(
            "etcd_server_id{{server_id=\"{id}\"}} 1\netcd_server_is_leader {}\n\
             etcd_server_is_learner {}\netcd_server_leader_changes_seen_total {}\n\
             etcd_cluster_version{{cluster_version=\"{}\"}} 1\nprocess_start_time_seconds {}\n\
             etcd_server_quota_backend_bytes 2e9\n\
             grpc_server_started_total{{grpc_method=\"Status\"}} 1\n",
            u8::from(id == self.leader),
            u8::from(own.is_listed_as_learner || own.is_mislisted),
            own.leader_changes,
            self.cluster_version,
            *STARTED,
        );
        let knows = |peer: &u64| *peer != id && self.member(*peer).state != State::Zombie;
        for peer in self.ids().filter(knows) {
            writeln!(page, "etcd_network_peer_sent_bytes_total{{To=\"{peer}\"}} 1").unwrap();
            if own.unlinked == Some(peer) || self.member(peer).unlinked == Some(id) {
                continue;
            }
            let is_up = u64::from(self.is_connected(id) && self.is_connected(peer));
            writeln!(page, "etcd_network_active_peers{{Remote=\"{peer}\"}} {is_up}").unwrap();
            let bytes = is_up * self.requests;
            writeln!(page, "etcd_network_peer_received_bytes_total{{From=\"{peer}\"}} {bytes}")
                .unwrap();
        }
        page.extend(own.transfer.filter(|_| own.transfer_readings > 0));
        self.members[id as usize - 1].transfer_readings = own.transfer_readings.saturating_sub(1);
        page
    }

    fn debug_vars(&self, id: u64) -> String {
        let known =
            self.ids().filter(|it| id == self.leader && self.member(*it).state != State::Zombie);
        let progress: serde_json::Map<_, _> =
            known.map(|it| (it.to_string(), json!({ "match": self.stored(it) }))).collect();
        let raft = json!({
            "id": id.to_string(),
            "lead": self.leader.to_string(),
            "commit": self.stored(id),
            "progress": progress,
        });
        json!({ "cmdline": ["etcd"], "raft.status": raft }).to_string()
    }
}

/// An hour ago, in Unix seconds.
static STARTED: LazyLock<u64> =
    LazyLock::new(|| std::time::UNIX_EPOCH.elapsed().unwrap().as_secs() - 3600);

async fn serve(cluster: Arc<Mutex<Cluster>>, port: u64, mut exchange: Exchange) {
    let is_grpc = exchange.path.starts_with("/etcdserverpb");
    let request =
        if is_grpc { exchange.raw_message().await.unwrap_or_default() } else { Default::default() };
    if exchange.path.ends_with("/HashKV") {
        cluster.lock().unwrap().running_hashes += 1;
        // This gives a concurrent request the time to arrive.
        tokio::time::sleep(std::time::Duration::from_millis(10)).await;
        let mut cluster = cluster.lock().unwrap();
        cluster.running_hashes -= 1;
        if cluster.running_hashes > 0 {
            cluster.work.push("concurrent hashes".to_owned());
        }
    }
    let reply = {
        let mut cluster = cluster.lock().unwrap();
        cluster.requests += 1;
        let name = exchange.path.rsplit('/').next().unwrap();
        cluster.route(port, &exchange.path).map(|id| cluster.reply(id, name, &request))
    };
    match reply {
        Some(Reply::Messages(messages)) => {
            exchange.drain().await;
            messages.iter().for_each(|message| exchange.send_raw(0, message));
            exchange.end(0, "");
        }
        Some(Reply::Page(page)) => exchange.plain(200, page.leak()).await,
        Some(Reply::Rejection(code, text)) => exchange.reject(code, text).await,
        Some(Reply::Silence) => std::future::pending().await,
        None if is_grpc => exchange.reject(INTERNAL, "removed").await,
        None => exchange.plain(404, "").await,
    }
}

/// Dropping it stops the servers.
pub(super) struct Running {
    cluster: Arc<Mutex<Cluster>>,
    _servers: Vec<FakeServer>,
}

impl Running {
    pub(super) fn url(&self, id: u64) -> String {
        self.cluster.lock().unwrap().urls[id as usize - 1].clone()
    }

    pub(super) fn work(&self) -> Vec<String> {
        self.cluster.lock().unwrap().work.clone()
    }

    pub(super) fn effects(&self) -> Vec<String> {
        self.cluster.lock().unwrap().effects.clone()
    }
}
