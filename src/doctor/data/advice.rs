//! Chooses the advice for one input. Each function returns alternatives, safest first.

use std::path::PathBuf;

use super::causes::Causes;
use super::evidence::Removal;
use super::live_keys::{describe_live_keys, is_full_of_live_keys};
use super::subject::ExaminedInput;
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::repair::{
    FileAccess, Fix, FreeSpace, MemberIdentity, MemberPresence, Procedure, RaiseQuota, Repair,
    RepairCommand, RepairMember, RepairPlan, Replace, SpaceRemedy, StepEffect, check,
    find_missing_keys, rename, unused,
};
use crate::format::data_dir::layout;
use crate::format::schema::quorum;
use crate::inspect::verify::{FindingCause, Severity};
use crate::ops::space::{MIN_GAIN_PERCENT, fits, is_fragmented, safe_size};
use crate::pb::etcdserverpb::AlarmType;

/// Chooses the advice for the most serious problem. Adds a warning if no cause explains that advice.
pub(super) fn choose(
    subject: &ExaminedInput<'_>,
    causes: &Causes<'_>,
    warnings: &mut Vec<String>,
) -> Vec<Procedure> {
    let evidence = &subject.evidence;
    // Advise nothing else until the WAL is found, because every repair depends on it.
    if evidence.has_unseen_wal() {
        let text =
            "Run the doctor again with --wal-dir, and the directory that etcd has in that flag.";
        return vec![Procedure::new(text, [])];
    }
    let verdict = evidence.report.verdict();
    let alarms = evidence.alarms();
    let damaged = verdict == Severity::Damaged;
    let (size, free) = evidence.sizes();
    let mut steps = Vec::new();
    if evidence.has(&FindingCause::UnknownVersion) {
        steps.push(Procedure::new(
            "Keep the files unchanged, and check them with a newer etcdkit.",
            [],
        ));
    } else if let Some(old) = evidence.etcd_2_version() {
        warnings
            .push(format!("etcd {old} wrote this directory, and doctor covers only 3.4 and later"));
        let advice = format!(
            "Start etcd {old}. To upgrade, go to 3.0 and then one minor version at a time."
        );
        return vec![Procedure::new(advice, [])];
    } else if let Some(removal) = evidence.removal()
        && !evidence.other_voters().is_empty()
    {
        steps = vec![add_again(subject, removal)];
        if damaged && removal != Removal::Committed {
            steps.extend(recover(subject));
        }
        return steps;
    } else if evidence.only_snap_files_damaged() && causes.boot.starts_without_damaged_snap_files()
    {
        steps.push(set_snap_files_aside(subject));
    } else if damaged || causes.by_files >= StartForecast::Hangs || evidence.removal().is_some() {
        steps.extend(recover(subject));
    } else if verdict == Severity::Unread {
        // Stop here. The advice below discards pages or history, so it needs files that were fully
        // checked.
        if evidence.has(&FindingCause::WalEnd) {
            steps.push(find_wal_end(subject));
        }
    } else if alarms.contains(&AlarmType::Corrupt) {
        steps.extend(resolve_corruption(subject));
    } else if alarms.contains(&AlarmType::Nospace) {
        steps.extend(free_space(subject, size, free, warnings));
    } else if is_fragmented(size.cast_signed(), (size - free).cast_signed()) {
        warnings.push("the database is fragmented: at least half of it is free space".to_owned());
        let is_in_place = evidence.directory.is_some() && subject.archive.is_none();
        if is_in_place && space_obstacle(subject).is_none() {
            steps.push(make_room(subject, "This is optional.", SpaceRemedy::Defragment, false));
        }
    }
    match prerequisites(subject, causes) {
        Some(first) => first.before_each(steps),
        None => steps,
    }
}

/// Returns what must happen before any of the alternatives.
fn prerequisites(subject: &ExaminedInput<'_>, causes: &Causes<'_>) -> Option<Procedure> {
    let mut texts = Vec::new();
    // Leave out the remedies for blockers if the data is damaged. They need a running etcd, and the
    // repair of the damage replaces these files.
    if subject.evidence.report.verdict() != Severity::Damaged {
        texts.extend(causes.blockers.iter().map(|blocker| &*blocker.remedy));
        texts.dedup();
    }
    if subject.evidence.has_unread_file {
        texts
            .push("Make all files readable, for example by running as etcd's user, and try again.");
    }
    texts.into_iter().map(|text| Procedure::new(text, [])).reduce(Procedure::then)
}

/// Recommends ways to get rid of damage.
fn recover(subject: &ExaminedInput<'_>) -> Vec<Procedure> {
    let evidence = &subject.evidence;
    let rebuild =
        |text: &str, uses_backup| subject.rebuild(text, subject, &[], Vec::new(), uses_backup);
    let salvage = |text: &str| rebuild(text, false);
    if evidence.directory.is_none() {
        return vec![
            Procedure::new("Copy the file again from its source, or use another backup.", []),
            salvage("Otherwise, recover what this file still holds."),
        ];
    }
    if evidence.other_voters().is_empty() {
        let introduction = if evidence.members.is_empty() {
            "The files name no members. If other members are running, run `ekctl doctor` on them \
             instead."
        } else {
            ""
        };
        // A rescued member needs no backup: the plan saves a snapshot from its process, and
        // salvages with that.
        let state = &subject.state;
        let is_rescued = state.runs() && state.has_lost_file && !state.needs_export();
        if is_rescued || !subject.expects_loss() {
            return vec![salvage(introduction)];
        }
        let backup = "The WAL cannot replace the damaged data, so combine your newest backup \
             with the writes that are left.";
        return vec![
            rebuild(format!("{introduction} {backup}").trim_start(), true),
            salvage("Only if you have no backup, recover what these files still hold."),
        ];
    }
    vec![
        replace(subject, "Replace this member."),
        salvage(
            "Only if the quorum is lost for good and no other member's data is left, \
             build a one-member cluster from this directory. Add --base BACKUP to \
             salvage if you have a backup. If other directories are left, run `ekutl doctor DIR \
             DIR...` on all of them instead.",
        ),
    ]
}

/// Recommends how a member with an empty directory gets its data.
pub(super) fn fill_empty(subject: &ExaminedInput<'_>) -> Vec<Procedure> {
    let replace = RepairPlan::note(
        "If the member has run before, replace it. The others remember its old log, so it cannot \
         return under its old ID.",
    )
    .then(rejoin(Some(subject), subject.member(), Some(subject.selector())));
    vec![
        Procedure::new(
            "Check that this is the right directory, and pass --wal-dir if the WAL is elsewhere. \
             If the member is new, `sudo ekutl doctor` on its node says why it did not join.",
            [],
        )
        .then(subject.connection().via_peers(replace)),
    ]
}

/// Recommends what to do if the WAL may have lost its end, but the files do not prove that.
fn find_wal_end(subject: &ExaminedInput<'_>) -> Procedure {
    let otherwise = if subject.evidence.other_voters().is_empty() {
        "If this is the original, etcd probably crashed there, and you can start it."
    } else {
        "Otherwise, compare the members with `ekutl doctor DIR DIR...` before you start it."
    };
    Procedure::new(
        format!(
            "If this directory is a copy, copy it again with all WAL segments while etcd is \
             stopped. {otherwise}"
        ),
        [],
    )
}

fn set_snap_files_aside(subject: &ExaminedInput<'_>) -> Procedure {
    let mut files: Vec<&PathBuf> = Vec::new();
    // Print no commands for an archive, whose files cannot be changed in place.
    if subject.archive.is_none() {
        files.extend(subject.evidence.damage().map(|finding| &finding.file));
        files.dedup();
    }
    let commands = files.into_iter().map(|file| rename(file, &unused(file, ".broken")));
    let text = "Set the damaged .snap file aside. etcd can start without it.";
    let plan = RepairPlan::each(text, commands.map(RepairCommand::Shell));
    subject.connection().via_member(plan.then(start_and(subject, None)))
}

fn is_running(subject: &ExaminedInput<'_>) -> bool {
    // Also ask the container runtime, because a copy of a container's data has no lock.
    subject.state.runs()
        || subject.evidence.report.live
        || subject.settings.state.as_ref().is_some_and(|it| it.is_running)
}

/// Starts the member unless it runs, and continues with `then`, or else with the last check.
fn start_and(subject: &ExaminedInput<'_>, then: Option<RepairPlan>) -> RepairPlan {
    if is_running(subject) {
        return then.unwrap_or_else(check);
    }
    Repair::Restart { member: &subject.member(), has_new_settings: false, then }.plan()
}

/// Adds `member` to its cluster under a new ID. `selector` names the old one, unless it is removed.
pub(crate) fn rejoin(
    subject: Option<&ExaminedInput<'_>>,
    member: RepairMember,
    selector: Option<String>,
) -> RepairPlan {
    let data = subject.map(|subject| &subject.evidence).filter(|data| !data.is_empty());
    let staying = data.into_iter().flat_map(|data| {
        let own = data.listed_id(&member.identity);
        let others = data.members.iter().filter(move |(id, _)| Some(**id) != own);
        others.map(|(_, facts)| MemberIdentity::stored(facts))
    });
    let staying = staying.collect();
    let mut between = Vec::from_iter(subject.and_then(ExaminedInput::learner_note));
    if data.is_some_and(|data| !data.alarmed(AlarmType::Corrupt).is_empty()) {
        between.push(disarm());
    }
    let remove = Vec::from_iter(selector.map(|selector| (member.clone(), selector)));
    Repair::Replace(Replace { remove, between, add: vec![member], staying, ..Replace::default() })
        .plan()
}

/// Compares a member that may hold the only copy of some writes with the other members.
pub(crate) fn compare_first(member: &RepairMember) -> RepairPlan {
    let text = format!(
        "{} may hold writes that the others lack, for example after a restore or \
         --force-new-cluster.",
        member.identity.name
    );
    let data = readable_data(member);
    let how = match data {
        Some(_) => {
            "Compare them. This fails if they differ: keys with - exist only here, and those \
             with ~ have another value."
        }
        None => "Run `ekctl diff DIR` against the others, with a copy of its data directory.",
    };
    RepairPlan::note(text)
        .then(RepairPlan::ekctl(how, data.map(|data| Fix::Compare { data })))
        .then(RepairPlan::note(
            "If the others lack data that you need, stop here: `ekutl doctor --quorum-lost DIR` \
         rebuilds the cluster from this member, but loses the keys that only the others have.",
        ))
}

/// Checks that the cluster has every key of a stopped member whose data differs. The safeguards
/// already do that for a running one.
pub(super) fn check_keys(member: &RepairMember) -> RepairPlan {
    if member.state.runs() {
        return RepairPlan::empty();
    }
    readable_data(member).map_or_else(RepairPlan::empty, |data| find_missing_keys(member, data))
}

/// Returns the argument with which `ekctl diff` reads the member's files.
fn readable_data(member: &RepairMember) -> Option<PathBuf> {
    let FileAccess::Local { data, wal, .. } = &member.site.files else { return None };
    Some(if wal.is_some() { data.join(layout::DATABASE) } else { data.clone() })
}

fn replace(subject: &ExaminedInput<'_>, introduction: &str) -> Procedure {
    let evidence = &subject.evidence;
    let configured = MemberIdentity::stored(&subject.settings.member_facts());
    // Refuse if the files belong to another member. A removal by the ID in such a copy would remove
    // the healthy original.
    let is_other_member = |id: &u64| {
        evidence.members.contains_key(id) && evidence.listed_id(&configured) != Some(*id)
    };
    if let Some(owner) = evidence.own_id.filter(is_other_member) {
        let name = configured.name;
        let owner = evidence.name_of(owner);
        let text = format!(
            "These files belong to {owner}, but the settings describe {name}. If the files \
             are a copy, replace {name}: `sudo ekutl doctor` on its node prints the steps. \
             Otherwise, correct the settings, and run the doctor again."
        );
        return Procedure::new(text, []);
    }
    if evidence.other_voters().len() < quorum(evidence.voters().len()) {
        let plan = RepairPlan::note(
            "The other voter has no quorum without this member, so it cannot replace it.",
        )
        .then(subject.member().declare(StepEffect::Stop))
        .then(RepairPlan::manual(
            "If the other voter answers, save it with `ekctl snapshot save --force`. Then stop \
             both, and run `ekutl doctor DIR DIR` on their data directories.",
        ));
        return subject.connection().via_member(plan);
    }
    // During a CORRUPT alarm, compare the keys if possible, and expect no revision, because a
    // corrupt member can be ahead of the others.
    let is_trusted = evidence.alarmed(AlarmType::Corrupt).is_empty();
    let member = subject.member();
    let checks = if !is_trusted && evidence.has_all_rows() {
        check_keys(&member)
    } else {
        check_index(subject)
    };
    let plan = rejoin(Some(subject), member, Some(subject.selector()));
    let plan = RepairPlan::note(introduction).then(checks).then(plan);
    let revision = if is_trusted { evidence.proven_revision() } else { 0 };
    subject.connection().via_peers(plan.expecting(revision))
}

/// Compares the logs, for a member whose keys cannot be read.
fn check_index(subject: &ExaminedInput<'_>) -> RepairPlan {
    let evidence = &subject.evidence;
    let claimed = evidence.wal.highest_committed;
    let proven = evidence.proven_commit();
    if claimed == 0 || subject.state.runs() {
        return RepairPlan::empty();
    }
    let (index, doubt) = if claimed <= proven.max(evidence.wal.last_logged) {
        (claimed, String::new())
    } else if proven == 0 {
        (claimed, " No WAL confirms that number.".to_owned())
    } else {
        let doubt = format!(
            " The damaged files also name entry {claimed}, which the WAL does not confirm."
        );
        (proven, doubt)
    };
    let check = format!(
        "Check that they have a raft index of at least {index}. If not, compare the members with \
         `ekutl doctor DIR DIR...` instead.{doubt}"
    );
    let show = "Show the status of the other members. Go on if a quorum of them answers.";
    RepairPlan::ekctl(show, [Fix::ShowStatus]).then(RepairPlan::manual(check))
}

fn disarm() -> RepairPlan {
    let text = "When `ekctl doctor` reports that the members agree, clear the CORRUPT alarm.";
    RepairPlan::ekctl(text, [Fix::DisarmAlarms])
}

/// Recommends how a removed member joins its cluster again.
fn add_again(subject: &ExaminedInput<'_>, removal: Removal) -> Procedure {
    let id = subject.evidence.own_id.unwrap_or_default();
    let introduction = match removal {
        Removal::Committed => RepairPlan::note(
            "The cluster no longer accepts this member's data, so it must join anew.",
        ),
        Removal::Proposed(_) => RepairPlan::ekctl(
            format!("Ask the other members. If they still list {id:x}, skip the rest."),
            [Fix::ListMembers],
        )
        .then(RepairPlan::note("If they do not list it, it was removed, and must join anew.")),
    };
    subject.connection().via_peers(introduction.then(rejoin(Some(subject), subject.member(), None)))
}

/// Recommends how to clear a CORRUPT alarm, which every member stores, on undamaged files.
fn resolve_corruption(subject: &ExaminedInput<'_>) -> Vec<Procedure> {
    let evidence = &subject.evidence;
    let alarmed = evidence.alarmed(AlarmType::Corrupt);
    let names_this = evidence.own_id.is_some_and(|id| alarmed.contains(&id));
    let via_voters = |plan| subject.connection().via(&evidence.voters(), plan);
    if evidence.other_voters().is_empty() {
        if names_this || alarmed.contains(&0) || evidence.directory.is_none() {
            return recover(subject);
        }
        let plan = RepairPlan::ekctl(
            "The alarm names no current voter, so clear it.",
            [Fix::DisarmAlarms],
        );
        return vec![via_voters(start_and(subject, Some(plan.then(check()))))];
    }
    let reason = if names_this {
        "etcd can name a healthy member when the leader is the corrupt one."
    } else {
        "The alarm does not name this member, so keep its data."
    };
    let compare = RepairPlan::manual(format!(
        "{reason} Start the members. If they cannot run, compare their files with `ekutl doctor \
         DIR DIR...`."
    ))
    .then(RepairPlan::ekctl(
        "Follow the advice of this command, which compares them.",
        [Fix::Diagnose],
    ));
    if !names_this {
        return vec![via_voters(compare.then(disarm()).then(check()))];
    }
    vec![
        via_voters(compare),
        replace(subject, "If the other members agree with each other, replace this one."),
    ]
}

/// Sends a plan that needs all voters to them.
fn via_voters(subject: &ExaminedInput<'_>, introduction: &str, plan: RepairPlan) -> Procedure {
    let evidence = &subject.evidence;
    let condition = if evidence.other_voters().is_empty() || subject.state.cluster.view.is_some() {
        ""
    } else {
        " This needs every voter. If one stays down, follow `ekctl doctor` instead."
    };
    let text = RepairPlan::note(format!("{introduction}{condition}").trim_start());
    subject.connection().via(&evidence.voters(), text.then(plan))
}

/// Says why this node has no plan that makes room.
fn space_obstacle(subject: &ExaminedInput<'_>) -> Option<Procedure> {
    let state = &subject.state;
    let is_incomplete = state.cluster.view.is_some_and(|it| !it.all_voters_answer);
    let text = if subject.evidence.own_facts.is_learner {
        "This member is a learner. To make room, run `ekctl doctor` on a voter."
    } else if is_incomplete || state.presence == MemberPresence::Silent {
        "To make room, every voter must answer. If one stays down, `ekctl doctor` prints steps \
         that leave it out."
    } else {
        return None;
    };
    Some(subject.connection().via_member(RepairPlan::refusal(text, "docs/guides/database-full.md")))
}

fn make_room(
    subject: &ExaminedInput<'_>,
    introduction: &str,
    mut remedy: SpaceRemedy,
    has_alarm: bool,
) -> Procedure {
    let mut member = subject.member();
    // If the disk is short of room, estimate the smaller size after a compaction. Do that only
    // then, because the estimate reads the whole database.
    let disk = &mut member.state.disk;
    let lacks_room = disk.free.data.is_some_and(|free| free < disk.in_use);
    if matches!(remedy, SpaceRemedy::CompactAbove(_) | SpaceRemedy::Compact) && lacks_room {
        remedy = SpaceRemedy::Compact;
        disk.in_use = subject.usage().map_or(disk.in_use, |it| it.size_after_compact_and_defrag);
    }
    let space = FreeSpace { remedy, has_alarm, member, senders: subject.snapshot_senders.clone() };
    let plan = Repair::FreeSpace(Box::new(space)).plan();
    via_voters(subject, introduction, start_and(subject, Some(plan)))
}

/// Recommends how to clear a NOSPACE alarm. The files do not record the quota.
fn free_space(
    subject: &ExaminedInput<'_>,
    size: u64,
    free: u64,
    warnings: &mut Vec<String>,
) -> Vec<Procedure> {
    let Some(facts) = &subject.evidence.report.database else { return Vec::new() };
    if let Some(obstacle) = space_obstacle(subject) {
        return vec![obstacle];
    }
    let configured = subject.settings.text(Flag::QuotaBackendBytes).and_then(|it| it.parse().ok());
    if configured.is_some_and(|quota| fits(size.cast_signed(), quota)) {
        let text = "Make sure that every member runs with the configured quota.";
        return vec![make_room(subject, text, SpaceRemedy::Disarm, true)];
    }
    let mut steps = Vec::new();
    // Use the file's size in place of the quota, which it had about reached when the alarm was
    // raised.
    if fits((size - free).cast_signed(), size.cast_signed()) {
        steps.push(make_room(subject, "", SpaceRemedy::Defragment, true));
    }
    // Propose 1.5 times the present size, rounded up to a multiple of 16 MiB.
    let bytes = (size / 2).saturating_mul(3).div_ceil(1 << 24).saturating_mul(1 << 24);
    let raise = RaiseQuota { bytes, members: subject.members(), is_running: is_running(subject) };
    steps.push(via_voters(subject, "", Repair::RaiseQuota(raise).plan()));
    let quota = configured.filter(|quota| *quota > 0).unwrap_or(size.cast_signed());
    let mut compaction_helps = facts.last_revision > facts.compacted;
    if let Some(usage) = subject.usage().filter(|usage| is_full_of_live_keys(usage, quota)) {
        warnings.extend(describe_live_keys(&usage));
        let text = "To keep the quota, delete keys that you do not need, and run the doctor \
                    again. A deletion works during the alarm.";
        steps.push(Procedure::new(text, []));
        let gain = size.saturating_sub(usage.size_after_compact_and_defrag);
        compaction_helps &= gain > size / 100 * MIN_GAIN_PERCENT
            && usage.size_after_compact_and_defrag.cast_signed() < quota;
    }
    if compaction_helps {
        let text =
            "This keeps the quota. If the alarm returns, delete keys and run `ekctl doctor`.";
        let remedy = match facts.compacted {
            Some(1..) => SpaceRemedy::CompactAbove(safe_size(quota)),
            _ => SpaceRemedy::Compact,
        };
        steps.push(make_room(subject, text, remedy, true));
    }
    // Print a refusal only once if it applies to both the first and the last option.
    if steps.len() > 1 && steps.first() == steps.last() {
        steps.pop();
    }
    steps
}
