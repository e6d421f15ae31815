//! Clears the NOSPACE alarm, if the members have room again.

use futures_util::future::join_all;

use super::report::{DefragCallback, DefragEvent, OnlineDefragError};
use super::rolling::PROBE_TIMEOUT;
use crate::base::excerpt::Url;
use crate::client::Client;
use crate::client::members::{Topology, display_name};
use crate::ops::space::{fits, quota_of};
use crate::ops::survey::{EvidenceGap, EvidenceSource, METRICS_HINT, MemberProbe, MemberSurvey};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmType, StatusResponse};

/// Returns a member's quota in bytes.
pub(super) async fn quota(
    member: &MemberProbe,
    status: &StatusResponse,
) -> Result<i64, EvidenceGap> {
    if let Some(quota) = quota_of(status, "") {
        return Ok(quota);
    }
    let quota = quota_of(status, &member.metrics().await.required()?.text);
    quota.ok_or_else(|| member.gap(EvidenceSource::Metrics, "the page has no quota"))
}

/// Clears every NOSPACE alarm, and no other alarm.
///
/// Each member checks its own size when it applies a write. A single full member, even a learner,
/// therefore raises the alarm again for the whole cluster.
pub(super) async fn disarm(
    client: &Client,
    metrics_urls: &[Url],
    dry_run: bool,
    report: DefragCallback<'_>,
) -> Result<(), OnlineDefragError> {
    let list = AlarmRequest { action: AlarmAction::Get.into(), ..AlarmRequest::default() };
    let mut alarms = client.alarm(list).await?.alarms;
    alarms.retain(|alarm| alarm.alarm() == AlarmType::Nospace);
    if dry_run || alarms.is_empty() {
        return Ok(report(DefragEvent::Disarmed { alarms: alarms.len() })?);
    }
    let doubts = check_room(client, metrics_urls).await?;
    for alarm in &alarms {
        let action = AlarmAction::Deactivate.into();
        client
            .alarm(AlarmRequest { action, member_id: alarm.member_id, alarm: alarm.alarm })
            .await?;
    }
    report(DefragEvent::Disarmed { alarms: alarms.len() })?;
    for (member, reason) in &doubts {
        report(DefragEvent::AlarmMayReturn { member, reason })?;
    }
    Ok(())
}

/// Fails if a member is full. Returns the members that are not known to have room, with the reason.
async fn check_room(
    client: &Client,
    metrics_urls: &[Url],
) -> Result<Vec<(String, String)>, OnlineDefragError> {
    let survey = MemberSurvey::new(Topology::discover(client).await?, metrics_urls);
    let topology = &survey.topology;
    let hurried = &client.within(PROBE_TIMEOUT);
    let sizes = topology.members.iter().map(async |member| {
        let status = survey.locate(client, member).await.status.clone()?;
        Ok::<_, String>((
            status.db_size,
            quota(&survey.probe(hurried, member).await, &status).await,
        ))
    });
    let mut doubts = Vec::new();
    if let Some(error) = &topology.list_error {
        doubts.push(("another member".to_owned(), format!("cannot list the members: {error}")));
    }
    for (listed, sizes) in topology.members.iter().zip(join_all(sizes).await) {
        let member = display_name(listed);
        let reason = match sizes {
            Ok((size, Ok(quota))) if size >= quota => {
                let is_learner = listed.is_learner;
                return Err(OnlineDefragError::StillFull { member, is_learner, size, quota });
            }
            Ok((size, Ok(quota))) if fits(size, quota) => continue,
            Ok((size, Ok(quota))) => {
                format!("it still uses {}% of its quota", size * 100 / quota)
            }
            Ok((_, Err(_))) => format!("it does not report its quota; {METRICS_HINT}"),
            Err(reason) => format!("it is unreachable: {reason}"),
        };
        doubts.push((member, reason));
    }
    Ok(doubts)
}
