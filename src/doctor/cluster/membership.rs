//! Checks the quorum, and plans the replacement of failed members.

use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::revision::lowest_revision;
use super::survey::{ClusterSurvey, SurveyedMember, alternatives, names};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::base::release::Version;
use crate::base::text;
use crate::client::Cause;
use crate::doctor::DoctorSeverity;
use crate::doctor::repair::{self, Fix, Repair, RepairCommand, RepairPlan, Replace, unique_name};
use crate::format::schema::quorum as majority;
use crate::ops::membership::storage_version;
use crate::ops::survey::{ElectionForecast, Liveness, PeerLinks, RaftRoles, describe_broken_links};

const ADD_VOTER: &str = "run `ekctl member add NAME --peer-urls URL --learner`, start it with an \
    empty data directory, and promote it, as docs/guides/replace-member.md describes";

fn quorum_finding(severity: DoctorSeverity, message: impl Into<String>) -> ClusterFinding {
    ClusterFinding::new(ClusterCheck::Quorum, severity, message.into())
}

pub(super) fn quorum(survey: &ClusterSurvey) -> ClusterFinding {
    if survey.member_list_error.is_some() {
        return quorum_finding(DoctorSeverity::Skipped, "the members cannot be listed");
    }
    let voters = survey.voter_ids().len();
    let needed = majority(voters);
    let active = survey.active_voters().len();
    let count = format!("{} of {voters} voters respond", survey.responding_voters().len());
    if survey.leader().is_none() {
        return without_leader(survey, &count, needed);
    }
    let Some(spare) = active.checked_sub(needed) else {
        return too_few_active(survey, &count);
    };
    let state = format!("{active} of {voters} voters are active");
    let unseen = unseen_voters(survey);
    if spare == 0 && !unseen.is_empty() {
        let message = format!("at least {state}, and they are connected to {}", names(&unseen));
        return quorum_finding(DoctorSeverity::Warning, message);
    }
    let failures = text::count(spare as u64, "failure");
    let (followers, links) = follower_links(survey);
    // Require a link between every two followers. After the most failures that the cluster
    // tolerates, any two may need each other.
    let election = (spare > 0).then(|| links.election(&followers, followers.len()));
    if let Some(ElectionForecast::Impossible(pairs)) = &election {
        let effect = match links.election(&followers, needed) {
            ElectionForecast::Impossible(_) => "the cluster stops if its leader fails".to_owned(),
            _ => format!("the cluster may not tolerate {failures}"),
        };
        let broken = describe_broken_links(pairs, |id| names(&Vec::from_iter(survey.member(id))));
        return quorum_finding(
            DoctorSeverity::Warning,
            format!("{state}, but {broken}, so {effect}"),
        )
        .caused_by(CauseId::BadPeerLink)
        .hint("check the firewalls, routes and certificates between their peer URLs");
    }
    let mut message = match spare {
        0 if active < voters => format!("{state}; one more failure stops the cluster"),
        0 => format!("{state}; the cluster tolerates no failure"),
        _ => format!("{state}; the cluster tolerates {failures}"),
    };
    message += &describe_lag(survey);
    for learner in survey.members.iter().filter(|member| member.is_learner) {
        message += &format!("; {} is a learner, and does not vote", learner.name);
    }
    message += &describe_assumptions(survey, election.as_ref());
    // Do not warn about a single-voter cluster, which is a deliberate choice.
    let severity =
        if spare == 0 && voters > 1 { DoctorSeverity::Warning } else { DoctorSeverity::Ok };
    advise_growth(quorum_finding(severity, message), survey)
}

/// Judges a cluster in which no member knows a leader. `count` says how many voters respond.
fn without_leader(survey: &ClusterSurvey, count: &str, needed: usize) -> ClusterFinding {
    let error = |message: String| quorum_finding(DoctorSeverity::Error, message);
    if survey.responding_voters().len() >= needed {
        return error(format!("{count}, but they have elected no leader")).hint(
            "try again after the election, then check the network and the certificates between \
             the peer URLs",
        );
    }
    // Call the quorum lost only if the silent voters are too few to have one among themselves.
    let unseen = survey.unreachable();
    let may_serve = unseen.iter().filter(|it| !it.is_learner && !it.is_down()).count();
    let (message, hint) = if may_serve < needed {
        (
            format!("lost: {count}, and {needed} are needed"),
            "start or reconnect the other voters; the cluster then recovers without loss",
        )
    } else {
        (
            format!(
                "not seen from this machine: {count}, and {needed} are needed; the others \
                 may still serve"
            ),
            "run `ekctl doctor` on the node of another voter; if it serves, check the \
             network to it; otherwise, start or reconnect the voters, which recovers the \
             cluster without loss",
        )
    };
    let newest = survey.reachable().filter(|(member, _)| !member.is_learner);
    let newest = newest.max_by_key(|(_, state)| state.status.raft_applied_index);
    if let Some((member, _)) = newest
        && let Some(plan) = repair::rescue(&member.site)
    {
        return error(message).then(plan.via(&[member.id]));
    }
    if survey.needs_login() {
        return error(message).hint(hint).hint(
            "only if they are lost for good, stop all members, and run `ekutl doctor \
             --quorum-lost DIR...`, which keeps the old files; a backup cannot work now, \
             because its password login needs a quorum",
        );
    }
    error(message)
        .hint(hint)
        .step(
            "only if they are lost for good, save a backup",
            newest.map(|(member, _)| RepairCommand::backup(member)),
        )
        .hint(repair::without_quorum(survey.reachable().map(|(member, _)| &member.site)))
}

/// Returns the voters that do not answer this machine, but that may count toward the quorum.
fn unseen_voters(survey: &ClusterSurvey) -> Vec<&SurveyedMember> {
    let mut unseen = survey.unreachable();
    unseen.retain(|member| {
        // Do not count a member that may be frozen, because its peers take a while to notice that.
        let may_be_frozen = matches!(member.cause, Some(Cause::Silent(_) | Cause::Pending(_)));
        let may_count = survey.is_connected(member) && survey.lag_of(member).is_none();
        !member.is_learner && !member.is_refusing && !may_be_frozen && may_count
    });
    unseen
}

/// Adds the advice to get another voter, if one would help. A learner that is ready is a warning.
fn advise_growth(found: ClusterFinding, survey: &ClusterSurvey) -> ClusterFinding {
    let voters = survey.voter_ids().len();
    let can_grow = survey.active_voters().len() == voters
        && !survey.data_is_in_doubt()
        && survey.roles().mislisted.is_empty();
    if !can_grow {
        return found;
    }
    let is_even = voters.is_multiple_of(2);
    if (voters == 1 || is_even)
        && let Some(learner) = ready_learners(survey).first()
    {
        return quorum_finding(DoctorSeverity::Warning, found.message).step(
            format!("the learner {} has caught up, so promote it", learner.name),
            [RepairCommand::new(promote(learner), &survey.responding_voters())],
        );
    }
    if !is_even {
        return found;
    }
    match survey.members.iter().find(|member| member.is_learner) {
        Some(learner) => found.hint(format!("promote {} when it has caught up", learner.name)),
        None if voters == 2 => found.hint(format!("add a third voter: {ADD_VOTER}")),
        None => found.hint(format!("if you are replacing a member, add it now: {ADD_VOTER}")),
    }
}

fn active_followers(survey: &ClusterSurvey) -> Vec<&SurveyedMember> {
    survey.active_voters().into_iter().filter(|member| !member.is_leader()).collect()
}

/// Returns the IDs of the active followers, and what they report about their links.
fn follower_links(survey: &ClusterSurvey) -> (Vec<u64>, PeerLinks) {
    let followers = active_followers(survey);
    let links =
        PeerLinks::new(followers.iter().filter_map(|it| Some((it.id, it.metrics.as_ref()?))));
    (followers.iter().map(|member| member.id).collect(), links)
}

/// Names what the number of tolerated failures assumes without evidence.
fn describe_assumptions(survey: &ClusterSurvey, election: Option<&ElectionForecast>) -> String {
    let mut questions = Vec::new();
    if let Some(ElectionForecast::Unknown(pairs)) = election {
        let mut ends = active_followers(survey);
        ends.retain(|member| pairs.iter().any(|pair| pair.contains(&member.id)));
        questions.push(format!("the links between {}", names(&ends)));
    }
    let unverified = survey.roles().unverified;
    let counted = active_followers(survey).into_iter().filter(|it| unverified.contains(&it.id));
    let counted: Vec<_> = counted.map(|member| member.name.clone()).collect();
    if !counted.is_empty() {
        questions.push(RaftRoles::question(&counted));
    }
    if questions.is_empty() {
        return String::new();
    }
    format!(" (not checked: {})", questions.join("; "))
}

/// Judges a cluster that has a leader, but no quorum of active voters. `count` says how many respond.
fn too_few_active(survey: &ClusterSurvey, count: &str) -> ClusterFinding {
    let voters: Vec<_> = survey.voter_ids().iter().filter_map(|id| survey.member(*id)).collect();
    let lag = describe_lag(survey);
    let needed = majority(voters.len());
    // Check whether lag explains it. A voter that lags still answers heartbeats, so the leader
    // stays and serves reads, but writes fail.
    let may_store = |voter: &&&SurveyedMember| match voter.state {
        Ok(_) => survey.lag_of(voter).is_none(),
        Err(_) => survey.may_vote(voter),
    };
    if !lag.is_empty() && voters.iter().filter(may_store).count() < needed {
        let message =
            format!("writes fail, because fewer than {needed} voters can store them{lag}");
        return quorum_finding(DoctorSeverity::Error, message)
            .caused_by(CauseId::LaggingMember)
            .hint("start any voter that is down, or wait until the others have caught up");
    }
    let responding = survey.responding_voters();
    let is_stalled =
        |it: &&SurveyedMember| it.state.as_ref().is_ok_and(|state| state.stall().is_some());
    if responding.len() >= needed && responding.iter().all(is_stalled) {
        let message = format!("writes fail: {count}, but none completes a request{lag}");
        return quorum_finding(DoctorSeverity::Error, message).caused_by(CauseId::NoAnswer);
    }
    if survey.is_outside() && !survey.active_voters().is_empty() {
        let message = format!("a linearizable read proves a quorum; {count} to this machine{lag}");
        let severity = if lag.is_empty() { DoctorSeverity::Ok } else { DoctorSeverity::Warning };
        return quorum_finding(severity, message);
    }
    quorum_finding(
        DoctorSeverity::Warning,
        format!("unconfirmed: there is a leader, and {count}{lag}"),
    )
    .hint("try again with a working address for every member in --endpoints")
}

/// Returns a clause such as "; m3 is receiving a snapshot" for each voter that lags.
fn describe_lag(survey: &ClusterSurvey) -> String {
    let voters = survey.members.iter().filter(|member| !member.is_learner);
    voters
        .filter_map(|voter| Some(format!("; {} is {}", voter.name, survey.lag_of(voter)?)))
        .collect()
}

/// Reports the members that the cluster lists as voters, but that raft keeps as learners.
pub(super) fn mislisted(survey: &ClusterSurvey) -> impl Iterator<Item = ClusterFinding> {
    survey.roles().mislisted.into_iter().filter_map(|id| survey.member(id)).map(|member| {
        let message = format!("{} {}", member.name, RaftRoles::MISLISTED);
        ClusterFinding::new(ClusterCheck::Membership, DoctorSeverity::Warning, message).hint(
            "unless it was just promoted, remove it and add it anew, as the guide \
             docs/guides/replace-member.md describes; `member update` does this to a learner on \
             older releases",
        )
    })
}

/// Reports the members that the cluster lists, but raft does not know.
pub(super) fn zombies(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let zombies: Vec<_> = survey.zombies.iter().filter_map(|id| survey.member(*id)).collect();
    if zombies.is_empty() {
        return None;
    }
    let message =
        format!("the cluster lists zombie members, which raft does not know: {}", names(&zombies));
    let repair = format!(
        "do not remove them, because that can crash every member; instead, {}",
        repair::ZOMBIE_REPAIR
    );
    let finding = ClusterFinding::new(ClusterCheck::Membership, DoctorSeverity::Error, message)
        .hint(repair)
        .step(
            "stop the clients' writes, and save the snapshot",
            survey.responding_voters().pop().map(RepairCommand::backup),
        )
        .hint(
            "restore it as the guide \"Back up and restore\" describes \
             (docs/guides/backup-restore.md)",
        );
    Some(finding)
}

/// Adds the steps that replace the members in `targets`. The caller must have checked with
/// [`ClusterSurvey::observation`] that the cluster has a quorum without them.
///
/// `condition` precedes the first instruction, such as "only if m3 cannot be started, ".
pub(super) fn replace(
    mut finding: ClusterFinding,
    survey: &ClusterSurvey,
    targets: &[&SurveyedMember],
    condition: &str,
) -> ClusterFinding {
    let staying = without(survey.active_voters(), targets);
    let leader = targets.iter().find(|member| member.is_leader());
    let transfer =
        leader.map(|leader| RepairCommand::new(Fix::MoveLeader { to: staying[0].id }, &[leader]));
    let verb = if targets.iter().any(|member| member.has_started) { "replace" } else { "remove" };
    let heading = format!("{condition}{verb} {} as follows", names(targets));
    finding = finding.then(if condition.is_empty() {
        RepairPlan::note(heading)
    } else {
        RepairPlan::option(heading)
    });
    finding = finding.then(unseen_zombies(survey, targets));
    if transfer.is_some() {
        finding = finding.step(format!("Make {} the leader.", staying[0].name), transfer);
    }
    finding.removes.extend(targets.iter().map(|member| member.id));
    let leader = match leader {
        Some(_) => Some(staying[0]),
        None => survey.leader().and_then(|(_, id)| survey.member(id)),
    };
    let plan = Repair::Replace(replacement(survey, targets, leader))
        .plan()
        .expecting(lowest_revision(&staying));
    finding.then(plan.via(&Vec::from_iter(staying.iter().map(|member| member.id))))
}

/// Warns before the removal of a member that may be a zombie. Only etcd 3.6 and later list those.
fn unseen_zombies(survey: &ClusterSurvey, targets: &[&SurveyedMember]) -> RepairPlan {
    let Some(reason) = &survey.zombie_gap else { return RepairPlan::empty() };
    let suspects = targets.iter().copied().filter(|it| it.state.is_err() && it.has_started);
    let suspects: Vec<_> = suspects.collect();
    let mut versions = survey.reachable().map(|(_, state)| Version::parse(&state.status.version));
    if suspects.is_empty() || versions.all(|version| version.is_some_and(|it| it.minor < 6)) {
        return RepairPlan::empty();
    }
    RepairPlan::note(format!(
        "The removal can crash every member if {} is a zombie member, which is left over from \
         before a restore. The doctor cannot rule that out ({reason}). Go on only if it has run \
         since the last restore, or if `ekctl doctor` with the leader's URL in --metrics-urls \
         omits this note.",
        alternatives(&suspects)
    ))
}

fn replacement(
    survey: &ClusterSurvey,
    targets: &[&SurveyedMember],
    leader: Option<&SurveyedMember>,
) -> Replace {
    let remaining = without(&survey.members, targets);
    let minor = |member: &&SurveyedMember| Some(Version::parse(survey.version_of(member)?)?.minor);
    let oldest_minor = remaining.iter().map(minor).min().flatten();
    let statuses: Vec<_> = survey.reachable().map(|(_, state)| &state.status).collect();
    let cluster_minor = if survey.downgrade.is_in_progress() {
        // During a downgrade, the removal cannot raise the cluster version.
        oldest_minor
    } else if let Some(version) = storage_version(&statuses) {
        Some(version.minor)
    } else {
        targets.iter().map(minor).min().flatten()
    };
    let mut replace = Replace {
        oldest_minor,
        cluster_minor,
        is_listed: true,
        staying: remaining.iter().map(|it| it.for_repair().identity).collect(),
        ..Replace::default()
    };
    let voters: Vec<_> = remaining.into_iter().filter(|member| !member.is_learner).collect();
    if survey.has_alarm("CORRUPT") && survey.all_agree(&voters) {
        replace.between.push(RepairPlan::ekctl("Clear the alarm.", [Fix::DisarmAlarms]));
    }
    let down = without(survey.unreachable(), targets);
    if !down.is_empty() {
        let text = format!("Bring back or remove {}, and run `ekctl doctor` again.", names(&down));
        replace.between.push(RepairPlan::manual(text));
    }
    // Promote a running learner in place of a removed voter, because etcd allows only one learner
    // by default.
    let learners = survey.reachable().map(|(member, _)| member).filter(|member| member.is_learner);
    let mut standby = without(learners, targets);
    for target in targets {
        let mut member = target.for_repair();
        member.state.cluster = survey.facts(target, leader);
        let shares_name =
            survey.members.iter().filter(|other| other.name == target.name).count() > 1;
        if shares_name {
            // Add the URL, so that the user does not stop the healthy member of that name.
            member.identity.name =
                format!("{} at {}", target.name, Url::join(&target.peer_urls, ","));
        }
        replace.remove.push((member.clone(), format!("{:x}", target.id)));
        if !target.has_started {
            continue;
        }
        if !target.is_learner
            && let Some(learner) = standby.pop()
        {
            let text =
                format!("Keep {} stopped, and promote {} in its place.", target.name, learner.name);
            replace.between.push(RepairPlan::ekctl(text, [promote(learner)]));
            continue;
        }
        if shares_name {
            member.identity.name = unique_name(&target.name, target.id);
            replace.between.push(RepairPlan::note(format!(
                "The member at {} shares its name with another, so it becomes {}.",
                Url::join(&target.peer_urls, ","),
                member.identity.name
            )));
        }
        replace.add.push(member);
    }
    if !replace.add.is_empty() && survey.downgrade.is_in_progress() {
        replace.between.push(RepairPlan::manual(
            "No new member can join during a downgrade. If `ekctl doctor` still reports one, end \
             it with `ekctl downgrade cancel --endpoints CLIENT_URLS`. On etcd 3.5, that request \
             times out, but takes effect. You can enable the downgrade again after this plan.",
        ));
    }
    replace
}

pub(super) fn without<'m>(
    members: impl IntoIterator<Item = &'m SurveyedMember>,
    excluded: &[&SurveyedMember],
) -> Vec<&'m SurveyedMember> {
    members.into_iter().filter(|member| excluded.iter().all(|one| one.id != member.id)).collect()
}

fn ready_learners(survey: &ClusterSurvey) -> Vec<&SurveyedMember> {
    let ready = survey
        .reachable()
        .filter(|(member, state)| member.is_learner && state.peers.probe == Some(Liveness::Works));
    ready.map(|(member, _)| member).collect()
}

fn promote(learner: &SurveyedMember) -> Fix {
    Fix::Promote { member: format!("{:x}", learner.id) }
}
