//! An input of the doctor, as the subject of a repair.

use std::path::{Path, PathBuf};

use super::connection::DataConnection;
use super::evidence::DataEvidence;
use super::process::observe;
use crate::base::excerpt::Url;
use crate::deployment::server_config::Flag;
use crate::deployment::{MemberSettings, connection_settings, service};
use crate::doctor::repair::{
    ClusterFacts, ClusterRestore, MemberIdentity, MemberPresence, MemberState, Procedure, Repair,
    RepairMember, RepairPlan, Salvage, find_site, unique_name,
};
use crate::format::data_dir::layout;
use crate::format::wal;
use crate::inspect::Database;
use crate::inspect::MemberFacts;
use crate::inspect::analysis::{StoredRevisions, Top, top};
use crate::keys::analysis::{Grouping, KeySelector, NO_PROGRESS, UsageQuery};
use crate::pb::etcdserverpb as pb;
use crate::recovery::preflight::{DataContent, REVISION_BUMP, new_token};
use crate::recovery::{Depth, Error, RecoveryInput};

/// An input and what is known about it.
pub(crate) struct ExaminedInput<'a> {
    pub(crate) evidence: DataEvidence,
    pub(crate) input: RecoveryInput<'a>,
    /// The archive that the input was unpacked from. Its files cannot be changed in place.
    pub(crate) archive: Option<&'a Path>,
    /// The member's settings, which may be empty.
    pub(crate) settings: &'a MemberSettings,
    pub(crate) state: MemberState,
    /// The names of the members that are sending a snapshot to a client.
    pub(crate) snapshot_senders: Vec<String>,
}

impl<'a> ExaminedInput<'a> {
    pub(crate) fn read(
        input: RecoveryInput<'a>,
        archive: Option<&'a Path>,
        settings: &'a MemberSettings,
    ) -> Result<Self, Error> {
        let evidence = DataEvidence::gather(input, Depth::Full)?;
        let state = observe(data_dir(&evidence, archive).as_deref(), Some(&evidence));
        Ok(Self { evidence, input, archive, settings, state, snapshot_senders: Vec::new() })
    }

    /// Returns whether the settings name this directory as their data directory.
    pub(super) fn is_configured(&self) -> bool {
        data_dir(&self.evidence, self.archive).is_some_and(|it| self.settings.has_data_dir(&it))
    }

    /// Returns the path that the user gave.
    pub(crate) fn path(&self) -> &'a Path {
        self.archive.unwrap_or(self.input.path)
    }

    pub(crate) fn member(&self) -> RepairMember {
        let evidence = &self.evidence;
        let mut own = evidence.own_facts.clone();
        own.fill_in(&self.settings.member_facts());
        let mut identity = self.identity(evidence.own_id.unwrap_or_default(), &own);
        if let Some(urls) = self.configured_peer_urls() {
            identity.peer_urls = urls;
        }
        let data = data_dir(evidence, self.archive);
        let site = find_site(self.settings, data.as_deref(), self.input.wal_dir);
        let mut state = MemberState { cluster: self.cluster(), ..self.state.clone() };
        if !state.is_up() && !self.is_configured() {
            // Forget the free space of a copy's disk, which says nothing about the member's own.
            state.disk.free.data = None;
        }
        RepairMember { identity, site, state }
    }

    /// Measures the keys by prefix, and what a compaction would leave. It reads the whole database.
    pub(super) fn usage(&self) -> Option<Top> {
        let grouping = Grouping::Prefix { depth: 2, delimiter: b'/' };
        let query = UsageQuery { selector: KeySelector::all(), grouping, limit: 1 };
        let measure = |database: Database<'_>| {
            top(&StoredRevisions::open(&database).ok()?, &query, NO_PROGRESS).ok()
        };
        self.input.open_database(|image, _| Ok(Database::of(image).ok().and_then(measure))).ok()?
    }

    fn cluster(&self) -> ClusterFacts {
        let seen = self.state.cluster;
        ClusterFacts {
            voters: self.evidence.voters().len(),
            needs_login: seen.needs_login || self.evidence.buckets.auth_enabled(),
            hides_metrics: self.settings.is_set(Flag::ListenClientHttpUrls),
            ..seen
        }
    }

    /// Returns the peer URLs in the settings, if the member has moved there.
    fn configured_peer_urls(&self) -> Option<Vec<Url>> {
        let urls = self.settings.urls(Flag::InitialAdvertisePeerUrls);
        let mut stored = self.evidence.members.values().flat_map(MemberFacts::peer_url_list);
        let is_own = self.is_configured()
            || self.settings.text(Flag::Name) == self.evidence.own_facts.name.as_deref();
        (is_own && !urls.is_empty() && !stored.any(|url| url.is_among(&urls))).then_some(urls)
    }

    /// Returns whether the files lack keys that only a backup can supply.
    pub(crate) fn expects_loss(&self) -> bool {
        let evidence = &self.evidence;
        !evidence.wal.is_full_history && (evidence.has_lost_database() || !evidence.has_all_rows())
    }

    /// Returns every member with its name, this one first.
    pub(crate) fn members(&self) -> Vec<(String, RepairMember)> {
        let evidence = &self.evidence;
        let workloads: Vec<_> = self.settings.peers.iter().cloned().map(service).collect();
        let others = evidence.members.iter().filter(|(id, _)| Some(**id) != evidence.own_id);
        let others = others.map(|(id, facts)| {
            let name = evidence.name_of(*id);
            let peer_ur_ls = facts.peer_urls.clone().unwrap_or_default();
            let member = pb::Member { name: name.clone(), peer_ur_ls, ..pb::Member::default() };
            let found = workloads.iter().find(|it| it.may_run(&member));
            let site = found.map(|it| find_site(&connection_settings(&it.workload), None, None));
            let mut peer = RepairMember { site: site.unwrap_or_default(), ..self.peer(*id, facts) };
            if let Some(found) = found {
                let is_running = found.workload.state().is_running;
                peer.state.presence =
                    if is_running { MemberPresence::Runs } else { MemberPresence::Down };
            }
            (name, peer)
        });
        let own = self.member();
        let name = if evidence.members.len() > 1 { &own.identity.name } else { "etcd" }.to_owned();
        [(name, own)].into_iter().chain(others).collect()
    }

    /// Returns another member, whose files are elsewhere.
    pub(crate) fn peer(&self, id: u64, facts: &MemberFacts) -> RepairMember {
        let cluster = ClusterFacts { view: None, ..self.cluster() };
        let state = MemberState {
            presence: MemberPresence::Unknown,
            id,
            cluster,
            ..MemberState::default()
        };
        RepairMember {
            identity: self.identity(id, facts),
            site: self.member().site.of_peer(),
            state,
        }
    }

    fn identity(&self, id: u64, member: &MemberFacts) -> MemberIdentity {
        let is_shared = self.evidence.members.iter().any(|(other_id, other)| {
            *other_id != id && other.name == member.name && other.peer_urls != member.peer_urls
        });
        let mut identity = MemberIdentity::stored(member);
        if is_shared && identity.is_known() {
            identity.name = unique_name(&identity.name, id);
        }
        identity
    }

    /// Returns the argument of `member remove`.
    pub(crate) fn selector(&self) -> String {
        self.evidence.own_id.map_or_else(|| self.member().identity.name, |id| format!("{id:x}"))
    }

    pub(crate) fn connection(&self) -> DataConnection<'_> {
        DataConnection::new(self.settings, Some(self), &self.state)
    }

    /// Returns a sentence about another learner that would keep this member from joining.
    pub(crate) fn learner_note(&self) -> Option<RepairPlan> {
        let evidence = &self.evidence;
        let mut others = evidence.members.iter().filter(|(id, _)| Some(**id) != evidence.own_id);
        let (id, _) = others.find(|(_, member)| member.is_learner)?;
        Some(RepairPlan::manual(format!(
            "etcd allows one learner by default, so promote or remove the learner {} before you \
             add another.",
            evidence.name_of(*id)
        )))
    }

    /// Returns the members that a snapshot or a database file lists, or `None` for a directory.
    fn members_in_file(&self) -> Option<Vec<MemberIdentity>> {
        if self.evidence.directory.is_some() {
            return None;
        }
        let members = self.evidence.buckets.members().map(|member| {
            let urls = Vec::from_iter(member.peer_urls.iter().map(Url::new));
            MemberIdentity::new(Some(&member.name), &urls, member.is_learner)
        });
        Some(members.collect())
    }

    /// Salvages `source` with `bases` and possibly a backup, restores the result as this member, and adds `others`.
    pub(crate) fn rebuild(
        &self,
        introduction: &str,
        source: &Self,
        bases: &[&Self],
        others: Vec<RepairMember>,
        uses_backup: bool,
    ) -> Procedure {
        let wal = &source.evidence.wal;
        let has_peers = !source.evidence.other_voters().is_empty();
        let old_cluster = wal.writer.map_or(wal.last_index, |writer| writer.cluster_id);
        // Bump the revision if the restored data may be older than what clients have seen. They
        // would otherwise keep stale caches and miss events.
        let needs_bump = has_peers
            || !wal.is_full_history
            || wal.end_problem.is_some()
            || wal.has_kubernetes_keys;
        let in_file = source.members_in_file();
        let mut member = self.member();
        if let Some([only]) = in_file.as_deref()
            && !member.identity.is_known()
            && only.is_known()
        {
            member.identity = only.clone();
        }
        let restore = ClusterRestore {
            member,
            salvage: Some(Salvage {
                input: source.path(),
                // Leave out a lost WAL directory, which `salvage` would reject.
                wal_dir: source.input.wal_dir.filter(|wal| wal.is_dir()),
                bases: bases.iter().map(|base| base.path()).collect(),
                // With peers, include the uncommitted entries, because the leader acknowledges a
                // write before the followers record that it is committed.
                include_uncommitted: has_peers && wal.last_index > wal.committed,
                uses_backup,
                content: DataContent {
                    revision: source.evidence.proven_revision().unsigned_abs(),
                    is_kubernetes: wal.has_kubernetes_keys,
                },
                members_in_file: in_file.map(|members| members.len()),
            }),
            // Use a new token if there were other members. A cluster that began with this member
            // would otherwise get its old ID again.
            token: (has_peers || source.evidence.members.len() > 1).then(|| new_token(old_cluster)),
            bump: if needs_bump { REVISION_BUMP } else { 0 },
            // With a bump, expect no more than the bump. It already tells the restored data from an
            // empty store, and this allows for an accepted loss.
            revision: if needs_bump { 1 } else { source.evidence.proven_revision() },
            lacks_wal: self.settings.is_complete
                && self.evidence.directory.as_ref().is_some_and(|it| lacks_segments(it.wal())),
            others,
        };
        let plan = RepairPlan::note(introduction).then(Repair::Restore(Box::new(restore)).plan());
        self.connection().via_member(plan)
    }
}

/// Returns the data directory, if a command can change it.
fn data_dir(evidence: &DataEvidence, archive: Option<&Path>) -> Option<PathBuf> {
    if archive.is_some() {
        return None;
    }
    let snap = evidence.directory.as_ref()?.snap();
    let member = snap.parent().filter(|it| it.ends_with("member"))?;
    Some(crate::base::disk::parent_of(member).to_owned())
}

/// Returns `DIR/wal` if only that directory has a WAL, as in the StatefulSet of etcd's manual.
pub(crate) fn adjacent_wal(data: &Path) -> Option<PathBuf> {
    // A directory that cannot be read is no evidence of a WAL.
    let has_segments = |directory: &Path| wal::has_segments(directory).unwrap_or(false);
    let is_missing = data.join(layout::MEMBER).is_dir() && !has_segments(&data.join(layout::WAL));
    let adjacent = data.join(layout::WAL_NAME);
    (is_missing && has_segments(&adjacent)).then_some(adjacent)
}

fn lacks_segments(directory: &Path) -> bool {
    !directory.exists() || matches!(wal::has_segments(directory), Ok(false))
}
