//! Clears the NOSPACE alarm, if the members have room again.

use futures_util::future::join_all;

use super::report::{DefragError, Event, Report};
use crate::client::Client;
use crate::client::members::{Topology, display_name};
use crate::ops::space::{fits, quota_of};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmType, StatusResponse};

/// Returns a member's quota in bytes, or `None` if the member does not report it.
pub(super) async fn quota(member: &Client, status: &StatusResponse) -> Option<i64> {
    match quota_of(status, "") {
        Some(quota) => Some(quota),
        None => quota_of(status, &member.metrics().await.ok()?),
    }
}

/// Clears every NOSPACE alarm, and no other alarm.
///
/// Each member checks its own size when it applies a write. A single full member, even a learner,
/// therefore raises the alarm again for the whole cluster.
pub(super) async fn disarm(
    client: &Client,
    dry_run: bool,
    report: Report<'_>,
) -> Result<(), DefragError> {
    let list = AlarmRequest { action: AlarmAction::Get.into(), ..AlarmRequest::default() };
    let mut alarms = client.alarm(list).await?.alarms;
    alarms.retain(|alarm| alarm.alarm() == AlarmType::Nospace);
    if dry_run || alarms.is_empty() {
        return Ok(report(Event::Disarmed { alarms: alarms.len() })?);
    }
    let doubts = check_room(client).await?;
    for alarm in &alarms {
        let action = AlarmAction::Deactivate.into();
        client
            .alarm(AlarmRequest { action, member_id: alarm.member_id, alarm: alarm.alarm })
            .await?;
    }
    report(Event::Disarmed { alarms: alarms.len() })?;
    for (member, reason) in &doubts {
        report(Event::AlarmMayReturn { member, reason })?;
    }
    Ok(())
}

/// Fails if a member is full. Returns the members that are not known to have room, with the reason.
async fn check_room(client: &Client) -> Result<Vec<(String, String)>, DefragError> {
    let topology = Topology::discover(client).await?;
    let sizes = topology.members.iter().map(async |member| {
        let location = topology.locate(client, member).await;
        let status = location.status?;
        Ok::<_, String>((status.db_size, quota(&client.at(&location.endpoint), &status).await))
    });
    let mut doubts = Vec::new();
    if let Some(error) = &topology.list_error {
        doubts.push(("another member".to_owned(), format!("cannot list the members: {error}")));
    }
    for (listed, sizes) in topology.members.iter().zip(join_all(sizes).await) {
        let member = display_name(listed);
        let reason = match sizes {
            Ok((size, Some(quota))) if size >= quota => {
                let is_learner = listed.is_learner;
                return Err(DefragError::StillFull { member, is_learner, size, quota });
            }
            Ok((size, Some(quota))) if fits(size, quota) => continue,
            Ok((size, Some(quota))) => {
                format!("it still uses {}% of its quota", size * 100 / quota)
            }
            Ok((_, None)) => "it does not report its quota".to_owned(),
            Err(reason) => format!("it is unreachable: {reason}"),
        };
        doubts.push((member, reason));
    }
    Ok(doubts)
}
