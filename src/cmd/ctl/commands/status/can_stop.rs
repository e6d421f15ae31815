//! `status --can-stop`: checks that the cluster keeps its quorum if one member stops.

use std::cell::Cell;
use std::io::Write;
use std::time::Instant;

use serde_json::{Value, json};

use super::{is_text, print_document};
use crate::base::excerpt::Url;
use crate::base::text::count;
use crate::client::members::{display_name, select};
use crate::cmd::ctl::catch_up;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{single_line, warn};
use crate::cmd::{Error, Exit};
use crate::ops::membership::{ClusterObservation, observe};
use crate::ops::survey::METRICS_HINT;
use crate::pb::etcdserverpb::Member;

pub(super) fn run(
    wanted: &str,
    until: Option<Instant>,
    metrics_urls: &[Url],
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let cluster = examine(wanted, until, metrics_urls, session)
        .map_err(|error| error.with_exit(Exit::BadConnection))?;
    let members = cluster.listed();
    let member = select(&members, wanted).map_err(|error| Error::with(Exit::BadArgs, error))?;
    let verdict = decide(&cluster, member);
    let unchecked =
        if verdict.is_ok() { cluster.unchecked_for_stop(member.id).describe() } else { None };
    if let Some(unchecked) = &unchecked {
        warn(format!("not checked: {}", single_line(unchecked)));
    }
    if is_text(session) {
        return Ok(writeln!(context.out, "{}", verdict?)?);
    }
    print_document(&to_json(&cluster, member, verdict.is_ok(), unchecked), session, context)?;
    verdict.map(drop).map_err(|_| Error::reported(Exit::Error))
}

/// Repeats the observation `until` that time, while the answer may still improve.
fn examine(
    wanted: &str,
    until: Option<Instant>,
    metrics_urls: &[Url],
    session: &CtlSession,
) -> Result<ClusterObservation, Error> {
    catch_up::reject_placeholder(session)?;
    let client = session.client_with_timeout().wait_for_ready(false);
    let check = async || observe(&client, metrics_urls).await;
    let has_repeated = Cell::new(false);
    let may_improve = |cluster: &ClusterObservation, id| {
        // Try again if metrics are missing, because a member that has only just started may not
        // have served them yet.
        let lacks_links = cluster.doubt_about_links(id).is_some();
        if !cluster.can_stop(id) || (lacks_links && cluster.sees_links(id)) {
            return true;
        }
        let has_gaps = lacks_links || cluster.unchecked_for_stop(id).describe().is_some();
        has_gaps && !has_repeated.replace(true)
    };
    let cluster = catch_up::repeat(until, check, |cluster| match cluster {
        Ok(cluster) => {
            select(&cluster.listed(), wanted).is_ok_and(|it| may_improve(cluster, it.id))
        }
        Err(error) => error.is_transient(),
    });
    session.run(cluster)
}

/// Returns the sentence that allows the stop, or the refusal.
pub(in crate::cmd::ctl::commands) fn decide(
    cluster: &ClusterObservation,
    member: &Member,
) -> Result<String, Error> {
    let id = member.id;
    let name = single_line(&display_name(member));
    let cannot_tell = |why: &str| {
        Error::new(format!("cannot tell whether {name} can stop: {}", single_line(why)))
    };
    let refuse = |why: &str| Error::new(format!("do not stop {name}: {}", single_line(why)));
    let others = cluster.ready_voters_except(id);
    let quorum = cluster.quorum();
    let lagging = cluster.lagging_voters_except(id);
    let found =
        |voter| format!("found {}, and a quorum needs {quorum}", count(others as u64, voter));
    let tally = if !cluster.has_leader {
        "no endpoint has a working leader".to_owned()
    } else if lagging.is_empty() {
        found("other running voter")
    } else {
        format!("{}; {}", found("other up-to-date voter"), catch_up::describe(&lagging))
    };
    if let Some(question) = cluster.doubt_about_links(id) {
        return Err(cannot_tell(&format!("it leads, and nothing shows {question}")));
    }
    if cluster.can_stop(id) {
        return Ok(format!("{name} can stop: {tally}."));
    }
    if let Some(names) = cluster.needed_suspects(id, quorum) {
        return Err(refuse(&format!(
            "the quorum would need {names}, which a CORRUPT alarm puts in doubt"
        ))
        .hint(catch_up::CORRUPT_HINT));
    }
    if let Some(doubt) = cluster.doubt_about_others(id) {
        return Err(cannot_tell(doubt)
            .hint("list each running member's own client URL in --endpoints")
            .hint(format!("those ports may serve only gRPC; {METRICS_HINT}")));
    }
    if let Some(links) = cluster.broken_links(id) {
        return Err(refuse(&format!(
            "it leads, and the others cannot elect a leader, because {links}"
        ))
        .hint("check the firewalls, routes and certificates between their peer URLs"));
    }
    let hint = if others + lagging.len() >= quorum {
        catch_up::advise(&lagging)
    } else {
        "`ekctl doctor` names any voter that is down; if none is, add a voter first"
    };
    Err(refuse(&tally).hint(hint))
}

fn to_json(
    cluster: &ClusterObservation,
    member: &Member,
    can_stop: bool,
    unchecked: Option<String>,
) -> Value {
    let id = member.id;
    let doubt = if can_stop { None } else { cluster.doubt_about_others(id).map(str::to_owned) };
    json!({
        "id": format!("{id:x}"),
        "name": member.name,
        "can_stop": can_stop,
        "other_connected_voters": cluster.connected_voters_except(id),
        "other_up_to_date_voters": cluster.ready_voters_except(id),
        "quorum": cluster.quorum(),
        "not_checked": cluster.doubt_about_links(id).or(doubt).or(unchecked),
        "broken_links": cluster.broken_links(id),
        "corrupt_voters": cluster.needed_suspects(id, cluster.quorum()),
    })
}
