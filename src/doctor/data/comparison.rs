//! Compares the data directories of one cluster, and says which to keep.
//!
//! A database's index has no checksum. If a damaged member's index is ahead of the intact ones, it is
//! ignored only if all its rows are readable, none of them is ahead, and neither its WAL nor an
//! intact `.snap` file confirms the index. A warning then names the index, and the advice does not
//! say "without loss".

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::Path;

use serde::Serialize;

use super::comparison_advice::Planner;
use super::diagnosis::assess;
use super::divergence::DataComparison;
use super::evidence::{DataEvidence, Removal};
use super::ranking::{Ranked, rank};
use super::subject::ExaminedInput;
use crate::base::excerpt::Url;
use crate::base::release::EtcdVersion;
use crate::base::text::shell::quote_path;
use crate::deployment::MemberSettings;
use crate::doctor::repair::Procedure;
use crate::doctor::{Diagnosis, StartForecast};
use crate::inspect::verify::{FindingCause, Severity};
use crate::recovery::{Error, RecoveryInput};

/// The result of `doctor` for several members. Its serialized form is the `-w json` output.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ClusterDiagnosis {
    pub(crate) members: Vec<MemberReport>,
    /// The directory with the best data, if the files decide that.
    pub(crate) keep: Option<String>,
    pub(crate) summary: String,
    pub(crate) differences: Vec<String>,
    pub(crate) warnings: Vec<String>,
    /// What to do, safest first.
    pub(crate) steps: Vec<Procedure>,
    /// Some files could not be read or compared.
    #[serde(skip)]
    pub(crate) is_incomplete: bool,
}

impl ClusterDiagnosis {
    pub(crate) fn has_problem(&self) -> bool {
        let is_fine =
            |member: &MemberReport| matches!(member.state, State::Sound | State::Unreadable);
        !self.differences.is_empty() || !self.members.iter().all(is_fine)
    }
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct MemberReport {
    pub(crate) path: String,
    pub(crate) name: Option<String>,
    id: Option<String>,
    cluster_id: Option<String>,
    pub(crate) state: State,
    start: StartForecast,
    pub(crate) causes: Vec<String>,
    pub(crate) last_term: u64,
    pub(crate) last_index: u64,
    #[serde(skip)]
    pub(super) committed: u64,
    pub(crate) applied_index: Option<u64>,
    pub(crate) revision: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(into = "&str")]
pub(crate) enum State {
    Sound,
    /// The keys are intact, but something else needs attention before a start.
    Blocked,
    /// Another copy of this member has a newer log. Starting this one can undo acknowledged writes.
    Outdated,
    Removed,
    Damaged,
    Diverged,
    Unreadable,
    /// It never joined, or it was wiped. It is never kept, salvaged or counted in a quorum.
    Empty,
}

impl From<State> for &'static str {
    fn from(state: State) -> Self {
        match state {
            State::Sound => "sound",
            State::Blocked => "blocked",
            State::Outdated => "outdated",
            State::Removed => "removed",
            State::Damaged => "damaged",
            State::Diverged => "diverged",
            State::Unreadable => "unreadable",
            State::Empty => "empty",
        }
    }
}

/// Compares one or more data directories, each with the archive that it was unpacked from, and
/// with the settings that its advice must fit.
///
/// With `quorum_lost`, the advice is to rebuild the cluster instead of waiting for other members.
pub(crate) fn compare_members(
    inputs: &[(RecoveryInput<'_>, Option<&Path>, MemberSettings)],
    version: Option<EtcdVersion>,
    quorum_lost: bool,
) -> Result<ClusterDiagnosis, Error> {
    let subjects = inputs
        .iter()
        .map(|(input, archive, settings)| ExaminedInput::read(*input, *archive, settings));
    let mut subjects = subjects.collect::<Result<Vec<_>, _>>()?;
    let with_data = subjects.iter().filter(|subject| !subject.evidence.is_empty());
    let writers = with_data.filter_map(|subject| subject.evidence.wal.writer);
    let is_one_cluster =
        writers.map(|writer| writer.cluster_id).collect::<BTreeSet<_>>().len() <= 1;
    let mut warnings = Vec::new();
    let split = find_split(&subjects);
    let twins = find_twins(&subjects);
    if is_one_cluster && split.is_none() && twins.is_empty() {
        share_membership(&mut subjects);
        warnings.extend(identify_by_elimination(&mut subjects));
        warnings.extend(discard_unproven_indexes(&mut subjects));
    }
    let members =
        subjects.iter().map(|subject| report(subject, assess(subject, version))).collect();
    let mut result = ClusterDiagnosis { members, warnings, ..ClusterDiagnosis::default() };
    if !is_one_cluster {
        let clusters = result.members.iter().filter_map(|member| {
            Some(format!("{} belongs to cluster {}", member.path, member.cluster_id.as_ref()?))
        });
        result.differences = clusters.collect();
        result.summary = "Cannot tell which to keep: the directories belong to different \
            clusters. A restore creates a new cluster, so hosts that are restored together need the \
            same backup file and flags. Compare their keys with `ekutl diff`."
            .to_owned();
    } else if let Some(split) = split {
        result.differences.push(split);
        result.summary = "Cannot tell which to keep: the cluster was split, for example by \
            --force-new-cluster. Compare the keys with `ekutl diff`, and run doctor on one side."
            .to_owned();
    } else if !twins.is_empty() {
        result.differences = twins;
        result.summary = "Cannot tell which to keep: these are separate clusters with equal IDs, \
            as after restores without --initial-cluster, or copies of a member whose settings \
            changed. Compare their keys with `ekutl diff`."
            .to_owned();
    } else if result.members.iter().any(|member| member.state == State::Unreadable) {
        result.is_incomplete = true;
        let reason = if subjects.iter().any(|subject| subject.evidence.has_unseen_wal()) {
            "a running member has its WAL elsewhere. Check its directory alone, with --wal-dir."
        } else if subjects.iter().any(|subject| subject.evidence.has_unread_file) {
            "some files could not be read. Run as etcd's user, or leave that directory out."
        } else {
            "the data is from an unknown etcd version. Use a newer etcdkit."
        };
        result.summary = format!("Cannot tell which to keep: {reason}");
    } else if result.members.iter().all(|member| member.state == State::Empty) {
        result.summary =
            "There is nothing to keep: no directory has data. Run doctor on the other \
            members' directories. If none is left, restore a backup."
                .to_owned();
    } else {
        decide(&mut result, &subjects, quorum_lost);
    }
    Ok(result)
}

/// Describes a member whose log has passed the point of its removal without recording it.
///
/// One raft history cannot produce that. `--force-new-cluster` does, and keeps the cluster ID.
fn find_split(subjects: &[ExaminedInput<'_>]) -> Option<String> {
    let mut pairs = subjects.iter().flat_map(|a| subjects.iter().map(move |b| (a, b)));
    pairs.find_map(|(a, b)| {
        let one = &a.evidence;
        let other = &b.evidence;
        let id = other.wal.writer?.node_id;
        let is_split = one.removed.contains(&id)
            && !one.members.contains_key(&id)
            && other.removal().is_none()
            && [one, other].iter().all(|side| side.report.verdict() != Severity::Damaged)
            && other.wal.committed >= one.wal.last_index;
        let [a, b] = [a, b].map(|subject| subject.path().display());
        is_split.then(|| format!("{a} records the removal of {b}, whose log continues without it"))
    })
}

/// Describes the clusters of one member that share its ID, but not its name and client URLs.
///
/// etcd's default flags give every such cluster the same IDs, so their logs cannot be ranked.
fn find_twins(subjects: &[ExaminedInput<'_>]) -> Vec<String> {
    let alone = subjects.iter().filter_map(|subject| {
        let (id, identity) = only_member(&subject.evidence)?;
        Some((id, identity, subject.path().display()))
    });
    let twins = alone.clone().filter(|(id, identity, _)| {
        alone.clone().any(|(other_id, other, _)| other_id == *id && other != *identity)
    });
    twins
        .map(|(id, identity, path)| {
            format!("{path} records its only member, {id:x}, as {identity}")
        })
        .collect()
}

/// Returns the ID of the member of a cluster of one, and its name with its client URLs.
fn only_member(evidence: &DataEvidence) -> Option<(u64, String)> {
    let DataEvidence { members, own_facts, wal, .. } = evidence;
    // Skip a member without client URLs, which it records only at its first start.
    let urls = own_facts.client_url_list();
    if urls.is_empty() || members.len() != 1 || evidence.is_empty() {
        return None;
    }
    let identity = format!("{} at {}", own_facts.name.as_ref()?, Url::join(&urls, ","));
    Some((wal.writer?.node_id, identity))
}

/// Ignores the index of a damaged member that is ahead of all intact ones, if no checksum confirms
/// it and the member's rows are not ahead. Returns a warning for each such member.
fn discard_unproven_indexes(subjects: &mut [ExaminedInput<'_>]) -> Vec<String> {
    let is_damaged = |evidence: &DataEvidence| evidence.report.verdict() == Severity::Damaged;
    // This is the highest revision that a member can reach, because each entry that it has not
    // applied adds at most one.
    let final_revision = |evidence: &DataEvidence| {
        let applied = evidence.buckets.meta().consistent_index.unwrap_or(0);
        evidence.revision().saturating_add_unsigned(evidence.wal.last_index.saturating_sub(applied))
    };
    let intact =
        subjects.iter().map(|one| &one.evidence).filter(|one| !is_damaged(one) && !one.is_empty());
    let last_index = intact.clone().map(|one| one.wal.last_index).max();
    let Some((last_index, revision)) = last_index.zip(intact.map(final_revision).max()) else {
        return Vec::new();
    };
    let mut warnings = Vec::new();
    for subject in subjects.iter_mut().filter(|subject| is_damaged(&subject.evidence)) {
        let claimed = subject.evidence.wal.highest_committed;
        let proven = subject.evidence.proven_commit();
        let may_be_ahead =
            !subject.evidence.has_all_rows() || subject.evidence.revision() > revision;
        if claimed <= last_index.max(proven) || may_be_ahead {
            continue;
        }
        warnings.push(format!(
            "{} names entry {claimed}, but it is damaged, and neither its WAL nor a later revision \
             confirms that entry; the advice ignores it, so keep the old files",
            subject.path().display()
        ));
        let wal = &mut subject.evidence.wal;
        wal.ignored_index = Some(claimed);
        wal.highest_committed = proven;
        wal.committed = wal.committed.min(proven);
        wal.last_index = wal.last_logged;
    }
    warnings
}

fn mark_outdated_copies(members: &mut [MemberReport]) {
    let position = |member: &MemberReport| (member.last_term, member.last_index);
    let copies: Vec<_> =
        members.iter().map(|member| (member.id.clone(), position(member))).collect();
    for member in members {
        if matches!(member.state, State::Sound | State::Blocked)
            && copies
                .iter()
                .any(|(id, other)| id.is_some() && *id == member.id && *other > position(member))
        {
            member.state = State::Outdated;
        }
    }
}

/// Gives every member the newest membership, and any sign that the cluster uses auth. A member that
/// was down does not know of its own removal.
fn share_membership(subjects: &mut [ExaminedInput<'_>]) {
    let mut all: Vec<_> = subjects.iter_mut().map(|subject| &mut subject.evidence).collect();
    // Put the best source first: one with members and data, then with a WAL, then the newest.
    all.sort_by_key(|evidence| {
        (
            evidence.members.is_empty() || evidence.is_empty(),
            evidence.wal.writer.is_none(),
            Reverse(evidence.members_index),
        )
    });
    let mut members = all.first().map(|evidence| evidence.members.clone()).unwrap_or_default();
    for (id, other) in all.iter().flat_map(|evidence| &evidence.members) {
        members.entry(*id).and_modify(|member| member.fill_in(other));
    }
    let removed: BTreeSet<_> = all.iter().flat_map(|evidence| evidence.removed.clone()).collect();
    let uses_auth = all.iter().any(|evidence| evidence.buckets.auth_enabled());
    for evidence in all {
        // Forget an unlisted ID of a wiped member. It derives that ID from its flags, and may have
        // had another one.
        if evidence.is_empty() {
            evidence.own_id.take_if(|id| !members.contains_key(id));
        }
        if uses_auth {
            evidence.buckets.set_auth_enabled(true);
        }
        if let Some(current) = evidence.own_id.and_then(|id| members.get(&id)) {
            let older = std::mem::replace(&mut evidence.own_facts, current.clone());
            evidence.own_facts.fill_in(&older);
        }
        evidence.members.clone_from(&members);
        evidence.removed.clone_from(&removed);
    }
}

/// Matches the only directory without a member ID to the only member without a directory, and
/// returns a warning. A directory loses its ID with its WAL.
fn identify_by_elimination(subjects: &mut [ExaminedInput<'_>]) -> Option<String> {
    let known: Vec<_> = subjects.iter().filter_map(|subject| subject.evidence.own_id).collect();
    let anonymous = subjects.len() - known.len();
    let subject = subjects.iter_mut().find(|subject| subject.evidence.own_id.is_none())?;
    let path = subject.path().display();
    let evidence = &mut subject.evidence;
    let left: Vec<_> = evidence.members.iter().filter(|(id, _)| !known.contains(id)).collect();
    if anonymous != 1 {
        return None;
    }
    let [(&id, facts)] = left[..] else { return None };
    evidence.own_facts = facts.clone();
    evidence.own_id = Some(id);
    let name = evidence.name_of(id);
    Some(format!("{path} records no member ID; the advice assumes {name}, the only member left"))
}

fn state_of(evidence: &DataEvidence, diagnosis: &Diagnosis) -> State {
    let verdict = evidence.report.verdict();
    let is_unreadable = evidence.has_unread_file || evidence.has(&FindingCause::UnknownVersion);
    let damage_is_harmless =
        evidence.only_snap_files_damaged() && diagnosis.start == StartForecast::Starts;
    if verdict == Severity::Unread && is_unreadable {
        State::Unreadable
    } else if evidence.is_empty() {
        State::Empty
    } else if verdict == Severity::Damaged && !damage_is_harmless {
        State::Damaged
    } else if evidence.removal() == Some(Removal::Committed) {
        State::Removed
    } else if diagnosis.damaged
        || diagnosis.is_inconclusive
        || diagnosis.start != StartForecast::Starts
    {
        State::Blocked
    } else {
        State::Sound
    }
}

fn report(subject: &ExaminedInput<'_>, diagnosis: Diagnosis) -> MemberReport {
    let evidence = &subject.evidence;
    let facts = evidence.report.database.as_ref();
    let state = state_of(evidence, &diagnosis);
    MemberReport {
        path: subject.path().display().to_string(),
        name: evidence.own_facts.name.clone(),
        id: evidence.own_id.map(|id| format!("{id:x}")),
        cluster_id: evidence.wal.writer.map(|writer| format!("{:x}", writer.cluster_id)),
        state,
        start: diagnosis.start,
        causes: diagnosis.causes.into_iter().map(|cause| cause.message).collect(),
        last_term: evidence.wal.last_term.max(facts.and_then(|facts| facts.term).unwrap_or(0)),
        last_index: evidence.wal.last_index,
        committed: evidence.wal.committed,
        applied_index: facts.and_then(|facts| facts.consistent_index),
        revision: facts
            .filter(|facts| facts.exact)
            .map(|facts| facts.last_revision.max(facts.compacted).unwrap_or(1)),
    }
}

/// Chooses the directory to keep among those of one cluster, and plans the repair around it.
fn decide(result: &mut ClusterDiagnosis, subjects: &[ExaminedInput<'_>], quorum_lost: bool) {
    // Every subject has the newest membership by now.
    let members = subjects.iter().take(1).flat_map(|subject| &subject.evidence.members);
    let voters: Vec<_> =
        members.filter(|(_, facts)| !facts.is_learner).map(|(id, _)| *id).collect();
    let data = DataComparison::of(subjects, &voters);
    result.differences = data.agreement.differences().map(|(_, text)| text.to_owned()).collect();
    result.is_incomplete = !data.gaps.is_empty();
    result.warnings.extend(data.gaps.iter().cloned());

    // Warn that a directory is in use only if there is advice, which relies on it being the newest.
    let is_in_use = |subject: &ExaminedInput<'_>| subject.evidence.report.live;
    let has_no_alarm = |subject: &ExaminedInput<'_>| subject.evidence.alarms().is_empty();
    let needs_nothing = !quorum_lost
        && !result.has_problem()
        && subjects.iter().all(|subject| is_in_use(subject) && has_no_alarm(subject));
    if !needs_nothing {
        for subject in subjects.iter().filter(|subject| is_in_use(subject)) {
            let path = subject.path().display();
            result.warnings.push(format!("{path} is in use, so it may get newer data"));
        }
    }
    for at in &data.wrong {
        result.members[*at as usize].state = State::Diverged;
    }
    mark_outdated_copies(&mut result.members);

    let ranked = rank(subjects, &result.members);
    // Choose no directory if a difference involves no wrong member, because it is then open which
    // data is right.
    let is_decided = data.agreement.is_explained_by(&data.wrong);
    let best = ranked.first().filter(|best| is_decided && best.report.state != State::Diverged);
    let Some(best) = best else {
        result.summary = "Cannot tell which to keep: the data differs, and the files do not show \
            which side is right."
            .to_owned();
        return result.steps.push(choose_by_hand(subjects, &data));
    };

    // Also look at the members that rank lower because of their state. They can still have the
    // newest writes.
    let newer_in = |state: State| {
        ranked.iter().filter(move |other| other.report.state == state && other.log > best.log)
    };
    for diverged in newer_in(State::Diverged) {
        result.warnings.push(format!(
            "the log of {} is newer than that of {}, so a rebuilt cluster can lack its last writes",
            diverged.report.path, best.report.path
        ));
    }
    let newer_damaged = newer_in(State::Damaged).next();
    let is_alone = ranked.len() == 1;
    if best.report.state != State::Damaged || is_alone {
        result.keep = Some(best.report.path.clone());
    }
    if needs_nothing && !result.has_problem() {
        let data = if result.is_incomplete { "are sound" } else { "are sound and agree" };
        result.summary = format!(
            "These members are running, and their files {data}. `ekctl doctor` checks the live \
             cluster."
        );
        return;
    }
    result.summary = summarize(best, newer_damaged, is_alone);
    let planner = Planner {
        ranked: ranked.iter().map(|member| (member.subject, member.report.state)).collect(),
        keeper: best.subject,
        source: newer_damaged.unwrap_or(best).subject,
        voters,
        is_compared: !result.is_incomplete,
    };
    result.differences.extend(planner.lagging_quorum());
    result.steps = planner.plan(quorum_lost, &mut result.warnings);
}

fn choose_by_hand(subjects: &[ExaminedInput<'_>], data: &DataComparison) -> Procedure {
    let diffs = data.agreement.differences().map(|(pair, _)| {
        let [a, b] = pair.map(|at| quote_path(subjects[at as usize].path()));
        format!("ekutl diff {a} {b} --force")
    });
    let compare = "Run doctor again with every member's directory. If there are no more, list \
        the keys that differ.";
    let choose = "Choose a directory, and run `ekutl doctor --quorum-lost DIR` on it alone.";
    Procedure::new(compare, diffs).then(Procedure::new(choose, []))
}

fn summarize(
    best: &Ranked<'_, '_>,
    newer_damaged: Option<&Ranked<'_, '_>>,
    is_alone: bool,
) -> String {
    let path = &best.report.path;
    if best.report.state == State::Damaged {
        if is_alone {
            return format!("Keep {path}: it is damaged, but it is the only directory.");
        }
        return "Keep all directories: none is intact, and each may have data that the others lack."
            .to_owned();
    }
    if let Some(other) = newer_damaged {
        format!(
            "Keep {path}: it has the newest intact data. The damaged {} has a newer log, so do not \
             delete it.",
            other.report.path
        )
    } else if best.subject.evidence.report.verdict() == Severity::Unread {
        format!("Keep {path}, but run `ekutl doctor` on it alone: it may be incomplete.")
    } else if is_alone {
        format!("Keep {path}: its data is intact.")
    } else {
        format!("Keep {path}: no other intact directory has newer data.")
    }
}
