//! Follows users, roles and alarms through the WAL, and decides which requests they let through.
//!
//! These buckets have no history. Their state is known after a tree, until the next gap. It is
//! also known before a tree, back to the last entry that can have changed it.

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;

use super::belief::{Belief, Doubt};
use super::journal::{Checkpoint, Journal, Step};
use super::request::Action;
use crate::format::schema::{Bucket, Version};
use crate::format::wal::{Entry, EntryPayload};
use crate::keys::key_file::seed::access_by_range;
use crate::pb::authpb::Role;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::Error;
use crate::recovery::buckets::{AUTH, Buckets};
use crate::recovery::scratch::ScratchStore;
use crate::store::auth::{Ambiguity, AuthState, AuthVerdict, KeyAccess, ROOT, UserIdentity};
use crate::store::{AlarmDoubts, KeyRange, RequestOperation};

const ALARMS: [Bucket; 1] = [Bucket::Alarm];

#[derive(Default)]
pub(super) struct Admission {
    /// Whether each step passes the permission check and the alarms, leases aside.
    pub(super) gates: Vec<Belief>,
    /// The steps whose permission also depends on the keys of a lease.
    pub(super) restricted: HashMap<usize, Restricted>,
    /// The buckets with the auth data and the alarms after the last step.
    pub(super) buckets: Buckets,
    /// The steps whose outcome the WAL does not determine.
    pub(super) ambiguous: Vec<(usize, Ambiguity)>,
    /// What a tree has differently from a replay.
    pub(super) differences: Vec<&'static str>,
}

/// The user of a request, who may not write every key.
pub(super) struct Restricted {
    pub(super) auth: Arc<AuthState>,
    pub(super) identity: Option<UserIdentity>,
    pub(super) version: Option<Version>,
}

impl Restricted {
    pub(super) fn may_write(&self, key: &[u8]) -> bool {
        self.auth.check_range(self.identity.as_ref(), KeyAccess::Write, KeyRange::one(key)).is_ok()
    }

    /// Returns true only if both may write the same keys.
    pub(super) fn has_rights_of(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.auth, &other.auth) && self.identity == other.identity
    }
}

/// Converts the verdict on a step, and adds it to `ambiguous` if it is not proven.
pub(super) fn belief_in(
    verdict: AuthVerdict,
    release: Option<&Version>,
    step: usize,
    ambiguous: &mut Vec<(usize, Ambiguity)>,
) -> Belief {
    match verdict {
        AuthVerdict::Allowed => Belief::TRUE,
        AuthVerdict::Denied => Belief::FALSE,
        AuthVerdict::DependsOnPatch(doubt) => {
            if let Some(is_allowed) = release.and_then(|release| doubt.outcome_in(release)) {
                return Belief::proven(is_allowed);
            }
            let likely = doubt.is_applied();
            ambiguous.push((step, Ambiguity::Patch(doubt)));
            Belief::guess(likely, Doubt::Rules)
        }
    }
}

pub(super) fn evaluate(journal: &Journal<'_>, scratch: &Path) -> Result<Admission, Error> {
    let sources = journal.sources;
    let steps = &journal.steps;
    let mut buckets = sources.buckets.clone();
    if sources.logs.starts_empty() {
        buckets = buckets.initial();
    }
    let find = |wanted: fn(&Action) -> bool| -> Vec<_> {
        (0..steps.len()).filter(|step| wanted(&steps[*step].action)).collect()
    };
    let mut walker = Walker {
        journal,
        scratch,
        result: Admission { buckets, ..Admission::default() },
        store: None,
        shared_auth: None,
        logged_revisions: HashMap::new(),
        version: None,
        auth: Tracker {
            known: true,
            changes: find(|action| matches!(action, Action::Auth { .. })),
        },
        alarms: Tracker { known: true, changes: alarm_changes(steps) },
        toggles: find(|action| matches!(action, Action::Auth { toggles: true })),
        checksummed: true,
        doubtful_roles: Some(HashMap::new()),
        alarm_doubts: AlarmDoubts::default(),
    };
    sources.logs.each_entry(0..=u64::MAX, |entry| {
        while steps[walker.position()].index < entry.index {
            walker.step(None)?;
        }
        if steps[walker.position()].index == entry.index {
            walker.step(Some(entry))
        } else {
            Ok(())
        }
    })?;
    while walker.position() < steps.len() - 1 {
        walker.step(None)?;
    }
    walker.consult_trees()?;
    walker.close_store()?;
    let mut result = walker.result;
    result.gates.push(Belief::TRUE);
    // Mark the auth data as damaged if the WAL may have lost its end and no current tree has that
    // data. The lost entries may have enabled auth.
    let is_outdated = sources.is_open_ended && sources.buckets.auth_is_damaged();
    if !walker.auth.known || is_outdated {
        result.buckets.damaged.insert(Bucket::Auth);
    }
    Ok(result)
}

/// Returns the steps that can change the alarms. A repetition of the previous request cannot.
fn alarm_changes(steps: &[Step]) -> Vec<usize> {
    let mut changes = Vec::new();
    let mut previous = None;
    for (number, step) in steps.iter().enumerate() {
        match &step.action {
            Action::Gap(_) => previous = None,
            Action::Alarm(request) if previous.replace(request) != Some(request) => {
                changes.push(number);
            }
            _ => {}
        }
    }
    changes
}

/// Knowledge about the auth data, or about the alarms.
struct Tracker {
    known: bool,
    /// The steps that can change it.
    changes: Vec<usize>,
}

pub(super) fn any_in(steps: &[usize], range: Range<usize>) -> bool {
    steps
        .get(steps.partition_point(|step| *step < range.start))
        .is_some_and(|step| *step < range.end)
}

struct Walker<'j, 's> {
    journal: &'j Journal<'s>,
    scratch: &'j Path,
    result: Admission,
    /// Holds the current state instead of `result.buckets` while it is open.
    store: Option<ScratchStore>,
    shared_auth: Option<Arc<AuthState>>,
    /// The auth revisions in the headers between two gaps or toggles, by the first position.
    logged_revisions: HashMap<usize, HashSet<u64>>,
    version: Option<Version>,
    auth: Tracker,
    alarms: Tracker,
    alarm_doubts: AlarmDoubts,
    /// The steps that enable or disable auth.
    toggles: Vec<usize>,
    /// The auth data derives only from checksummed input.
    checksummed: bool,
    /// For each role, the start keys of the ranges that can have another access in etcd. `None` if
    /// more auth data is unknown.
    doubtful_roles: Option<HashMap<String, HashSet<Bytes>>>,
}

impl Walker<'_, '_> {
    fn position(&self) -> usize {
        self.result.gates.len()
    }

    fn store(&mut self) -> Result<&mut ScratchStore, Error> {
        Ok(match &mut self.store {
            Some(store) => store,
            empty => empty.insert(ScratchStore::new(self.scratch, self.result.buckets.clone())?),
        })
    }

    fn close_store(&mut self) -> Result<(), Error> {
        self.shared_auth = None;
        if let Some(store) = self.store.take() {
            self.result.buckets = store.finish()?;
        }
        Ok(())
    }

    fn step(&mut self, entry: Option<&Entry<'_>>) -> Result<(), Error> {
        self.consult_trees()?;
        let mut gate = Belief::TRUE;
        match (&self.journal.steps[self.position()].action, entry) {
            (Action::Gap(0), _) => {}
            (Action::Gap(_), _) | (_, None) => {
                self.auth.known = false;
                self.alarms.known = false;
                self.checksummed = false;
                self.doubtful_roles = None;
            }
            (Action::Version, Some(entry)) => {
                let payload = EntryPayload::decode(entry).ok();
                self.version = payload
                    .as_ref()
                    .and_then(EntryPayload::cluster_version)
                    .and_then(Version::parse);
                self.store()?.apply(entry)?;
            }
            (Action::Auth { .. } | Action::Alarm(_), Some(entry)) => {
                self.shared_auth = None;
                if let Some(request) = entry.request() {
                    self.may_evade_checks(&request, &AuthVerdict::Allowed)?;
                }
                let release = self.journal.release.as_ref();
                let store = self.store()?;
                store.apply(entry)?;
                if let Some((_, ambiguity)) = store.replayer.ambiguous.pop()
                    && !ambiguity.is_settled_by(release)
                {
                    match (&ambiguity, &mut self.doubtful_roles) {
                        (Ambiguity::GrantOrder { role, key }, Some(roles)) => {
                            roles.entry(role.clone()).or_default().insert(key.clone());
                        }
                        _ => (self.doubtful_roles, self.checksummed) = (None, false),
                    }
                    self.result.ambiguous.push((self.position(), ambiguity));
                    self.auth.known = false;
                }
            }
            (_, Some(entry)) => {
                gate = self.gate(entry)?;
                if self.journal.discarded.iter().any(|old| old.indexes.contains(&entry.index)) {
                    gate = gate.doubted(Doubt::Rules);
                }
            }
        }
        self.result.gates.push(gate);
        Ok(())
    }

    /// Takes the state from a tree at this position, or from a later tree if that is safe.
    fn consult_trees(&mut self) -> Result<(), Error> {
        let position = self.position();
        for point in self.journal.checkpoints_ahead(position) {
            let stored = &point.tree.buckets;
            let is_here = point.position == position;
            let applies = |tracker: &Tracker| {
                is_here || (!tracker.known && !any_in(&tracker.changes, position..point.reach))
            };
            if applies(&self.auth) && stored.are_intact(&AUTH) {
                self.close_store()?;
                self.take_auth(point);
            } else if is_here && !self.auth.known {
                self.close_store()?;
                self.result.buckets.copy_from(stored, &AUTH);
                self.doubtful_roles = None;
                self.checksummed = false;
            }
            if applies(&self.alarms) && stored.are_intact(&ALARMS) {
                self.close_store()?;
                self.result.buckets.copy_from(stored, &ALARMS);
                self.alarms.known = true;
            }
            if is_here {
                self.version = stored.cluster_version().or(self.version.take());
            }
        }
        Ok(())
    }

    /// Takes the doubtful permissions from a tree if they have the expected ranges there. Returns
    /// whether the replayed auth data can now be compared with that tree.
    fn settle_roles(&mut self, tree: &Buckets) -> bool {
        let Some(doubtful) = self.doubtful_roles.replace(HashMap::new()) else { return false };
        for (name, starts) in doubtful {
            // Returns a role's doubtful permissions, and the role without them.
            let split = |buckets: &Buckets| {
                let row = buckets.get(Bucket::AuthRoles).get(name.as_bytes())?;
                let mut role = Role::decode(row.as_slice()).ok()?;
                let taken = role.key_permission.extract_if(.., |it| starts.contains(&it.key));
                Some((Vec::from_iter(taken), role))
            };
            if let Some((stored, _)) = split(tree)
                && let Some((replayed, mut role)) = split(&self.result.buckets)
                && access_by_range(&stored).keys().eq(access_by_range(&replayed).keys())
            {
                role.key_permission.extend(stored);
                role.key_permission.sort_by(|a, b| a.key.cmp(&b.key));
                self.result.buckets.set(Bucket::AuthRoles, name.as_bytes(), role.encode_to_vec());
            }
        }
        true
    }

    fn take_auth(&mut self, point: &Checkpoint<'_>) {
        let is_comparable = self.settle_roles(&point.tree.buckets);
        let stored = &point.tree.buckets;
        let replayed = &self.result.buckets;
        let mut differences = Vec::new();
        if is_comparable && !any_in(&self.auth.changes, point.position..point.reach) {
            // Compare users without their password hashes. etcd 3.4 salts a password when it
            // applies the entry, so those may differ.
            let users = |buckets: &Buckets| -> Vec<_> {
                buckets.users().into_iter().map(|user| (user.name, user.roles)).collect()
            };
            // Compare roles by their access to each range, because permissions with the same start
            // key can differ in order and in number.
            let roles = |buckets: &Buckets| -> Vec<_> {
                let access = |role: Role| (role.name, access_by_range(&role.key_permission));
                buckets.roles().into_iter().map(access).collect()
            };
            // Compare the auth revision only if a backup has supplied it, because a replay can
            // count differently.
            let mut earlier =
                self.journal.checkpoints.iter().take_while(|other| other.number != point.number);
            let is_backed_up = earlier.any(|backup| {
                backup.tree.checksummed && !any_in(&self.auth.changes, backup.position..point.reach)
            });
            let checks = [
                ("users", users(stored) != users(replayed)),
                ("roles", roles(stored) != roles(replayed)),
                ("whether auth is enabled", stored.auth_enabled() != replayed.auth_enabled()),
                (
                    "the auth revision",
                    is_backed_up && stored.auth_revision() != replayed.auth_revision(),
                ),
            ];
            differences.extend(checks.into_iter().filter(|check| check.1).map(|check| check.0));
        }
        // Keep the replayed auth data if it is checksummed and the tree is suspect. A damaged file
        // may also have a changed password hash, which no comparison finds.
        let is_suspect = !differences.is_empty() || self.journal.sources.damaged;
        let keeps_replayed = !point.tree.checksummed && is_suspect && self.checksummed;
        if !keeps_replayed {
            self.result.buckets.copy_from(stored, &AUTH);
        }
        self.checksummed |= point.tree.checksummed;
        self.result.differences.append(&mut differences);
        self.auth.known = true;
    }

    fn gate(&mut self, entry: &Entry<'_>) -> Result<Belief, Error> {
        let position = self.position();
        let are_rules_known = self.auth.known && self.alarms.known;
        let replayer = &self.store()?.replayer;
        if are_rules_known && !replayer.auth().enabled() && !replayer.has_alarms() {
            return Ok(Belief::TRUE);
        }
        let Some(request) = entry.request() else { return Ok(Belief::FALSE) };
        let allowed = replayer.alarms_allow(RequestOperation::of(&request));
        let has_alarms = replayer.has_alarms();
        let alarms = if self.alarms.known {
            Belief::proven(allowed)
        } else if has_alarms || self.gap_may_hide_alarm() {
            Belief::guess(true, Doubt::Unknown)
        } else {
            Belief::guess(true, Doubt::Rules)
        };
        let is_checked = matches!(self.journal.steps[position].action, Action::Write(_));
        let permission = if is_checked { self.permission(&request)? } else { Belief::TRUE };
        let may_be_denied =
            permission != Belief::TRUE || self.result.restricted.contains_key(&position);
        let verdict = if may_be_denied { AuthVerdict::Denied } else { AuthVerdict::Allowed };
        if self.may_evade_checks(&request, &verdict)? || alarms.doubt == Doubt::Unknown {
            self.result.restricted.remove(&position);
            return Ok(alarms.and(permission).doubted(Doubt::Unknown));
        }
        Ok(alarms.and(permission))
    }

    /// Returns whether an alarm changes before the last gap, or between here and the next gap.
    ///
    /// A cluster that has reached its quota once often reaches it again.
    fn gap_may_hide_alarm(&self) -> bool {
        let position = self.position();
        let changes = &self.alarms.changes;
        any_in(changes, 0..self.journal.run_start(position))
            || any_in(changes, position..self.journal.run_end(position))
    }

    /// Returns whether etcd may have departed from the rules for a request during an alarm.
    fn may_evade_checks(
        &mut self,
        request: &InternalRaftRequest,
        verdict: &AuthVerdict,
    ) -> Result<bool, Error> {
        let index = self.journal.steps[self.position()].index;
        let alarms = self.store()?.replayer.alarms().clone();
        Ok(self.alarm_doubts.observe(index, request, self.version.as_ref(), &alarms, verdict))
    }

    /// Returns whether a request was sent at an auth revision, with no gap or toggle between it and here.
    fn neighbor_has_revision(&mut self, revision: u64) -> Result<bool, Error> {
        let journal = self.journal;
        let position = self.position();
        let (before, after) =
            self.toggles.split_at(self.toggles.partition_point(|it| *it < position));
        let start = journal.run_start(position).max(before.last().map_or(0, |it| it + 1));
        let end = journal.run_end(position).min(after.first().copied().unwrap_or(usize::MAX));
        if let Some(revisions) = self.logged_revisions.get(&start) {
            return Ok(revisions.contains(&revision));
        }
        let revisions = self.logged_revisions.entry(start).or_default();
        let entries = journal.steps[start].index..=journal.steps[end - 1].index;
        journal.sources.logs.each_entry(entries, |entry| {
            let who = entry.request().and_then(|it| UserIdentity::from_header(it.header.as_ref()));
            revisions.extend(who.map(|it| it.revision));
            Ok(())
        })?;
        Ok(revisions.contains(&revision))
    }

    fn permission(&mut self, request: &InternalRaftRequest) -> Result<Belief, Error> {
        let position = self.position();
        let identity = UserIdentity::from_header(request.header.as_ref());
        let auth = match self.shared_auth.clone() {
            Some(auth) => auth,
            None => Arc::new(self.store()?.replayer.auth().clone()),
        };
        self.shared_auth = Some(Arc::clone(&auth));
        let verdict = auth.check_logged(self.version.as_ref(), request, None);
        let verdict =
            belief_in(verdict, self.journal.release.as_ref(), position, &mut self.result.ambiguous);
        let is_restricted =
            auth.check_range(identity.as_ref(), KeyAccess::Write, KeyRange::all()).is_err();
        let mut uses_lease = request.lease_revoke.is_some();
        RequestOperation::of(request).each_write(&mut |op| {
            uses_lease |= matches!(op, RequestOperation::Put(put) if put.lease != 0);
        });
        if self.auth.known {
            if is_restricted && uses_lease {
                let version = self.version.clone();
                self.result.restricted.insert(position, Restricted { auth, identity, version });
            }
            return Ok(verdict);
        }
        let stays_disabled = self.journal.checkpoints_ahead(position).any(|point| {
            point.tree.buckets.are_intact(&[Bucket::Auth])
                && !point.tree.buckets.auth_enabled()
                && !any_in(&self.toggles, position..point.reach)
        });
        // This header, or that of a neighbor, shows whether the last known state fits.
        let fits = match &identity {
            Some(who) => auth.enabled() && who.revision == auth.revision(),
            None => !auth.enabled() || self.neighbor_has_revision(auth.revision())?,
        };
        if stays_disabled {
            return Ok(Belief::TRUE);
        }
        if fits && !(is_restricted && uses_lease) {
            return Ok(verdict.doubted(Doubt::Rules));
        }
        if identity.is_some_and(|who| &*who.user == ROOT) {
            return Ok(Belief::guess(true, Doubt::Rules));
        }
        Ok(Belief::guess(!fits || verdict.likely, Doubt::Unknown))
    }
}
