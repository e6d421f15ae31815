//! `status --can-stop`: checks that the cluster keeps its quorum if one member stops.

use std::cell::Cell;
use std::io::Write;
use std::time::Instant;

use serde_json::json;

use super::{is_text, print_document};
use crate::client::members::{display_name, select};
use crate::cmd::ctl::catch_up;
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::{single_line, warn};
use crate::cmd::{Error, Exit};
use crate::excerpt::Url;
use crate::ops::membership::{Observation, observe};
use crate::ops::survey::METRICS_HINT;
use crate::text::count;

pub(super) fn run(
    wanted: &str,
    until: Option<Instant>,
    metrics_urls: &[Url],
    session: &Session,
    context: &mut Context,
) -> Result<(), Error> {
    catch_up::reject_placeholder(session).map_err(|it| it.with_exit(Exit::BadConnection))?;
    let client = session.client_with_timeout().wait_for_ready(false);
    let check = async || observe(&client, metrics_urls).await;
    let has_repeated = Cell::new(false);
    let may_improve = |cluster: &Observation, id| {
        // A member that has only just started may not have served its metrics.
        let lacks_links = cluster.doubt_about_links(id).is_some();
        let has_gaps = lacks_links || cluster.unchecked_for_stop(id).describe().is_some();
        !cluster.can_stop(id)
            || lacks_links && cluster.sees_links(id)
            || has_gaps && !has_repeated.replace(true)
    };
    let cluster = catch_up::repeat(until, check, |cluster| match cluster {
        Ok(cluster) => {
            select(&cluster.listed(), wanted).is_ok_and(|it| may_improve(cluster, it.id))
        }
        Err(error) => error.is_transient(),
    });
    let reply = session.run(cluster);
    let cluster = reply.map_err(|it| it.with_exit(Exit::BadConnection))?;
    let members = cluster.listed();
    let member = select(&members, wanted).map_err(|error| Error::with(Exit::BadArgs, error))?;
    let (others, quorum) = (cluster.ready_voters_except(member.id), cluster.quorum());
    let lagging = cluster.lagging_voters_except(member.id);
    let unknown_links = cluster.doubt_about_links(member.id);
    let can_stop = cluster.can_stop(member.id) && unknown_links.is_none();
    let broken_links = cluster.broken_links(member.id);
    let doubt = cluster.doubt_about_others(member.id).filter(|_| !can_stop);
    let unchecked = cluster.unchecked_for_stop(member.id).describe().filter(|_| can_stop);
    if let Some(unchecked) = &unchecked {
        warn(format!("not checked: {}", single_line(unchecked)));
    }
    if !is_text(session) {
        let document = json!({
            "id": format!("{:x}", member.id),
            "name": member.name,
            "can_stop": can_stop,
            "other_connected_voters": cluster.connected_voters_except(member.id),
            "other_up_to_date_voters": others,
            "quorum": quorum,
            "not_checked": unknown_links.as_deref().or(doubt).or(unchecked.as_deref()),
            "broken_links": broken_links,
        });
        print_document(&document, session, context)?;
        return if can_stop { Ok(()) } else { Err(Error::reported(Exit::Error)) };
    }
    let name = single_line(&display_name(member));
    if let Some(question) = unknown_links {
        return Err(Error::new(format!(
            "cannot tell whether {name} can stop: it leads, and nothing shows {}",
            single_line(&question)
        )));
    }
    if let Some(doubt) = doubt {
        return Err(Error::new(format!(
            "cannot tell whether {name} can stop: {}",
            single_line(doubt)
        ))
        .hint("list each running member's own client URL in --endpoints")
        .hint(format!("those ports may serve only gRPC; {METRICS_HINT}")));
    }
    if let Some(links) = broken_links {
        return Err(Error::new(format!(
            "do not stop {name}: it leads, and the others cannot elect a leader, because {}",
            single_line(&links)
        ))
        .hint("check the firewalls, routes and certificates between their peer URLs"));
    }
    let reason = match cluster.has_leader {
        true if !lagging.is_empty() => format!(
            "found {}, and a quorum needs {quorum}; {}",
            count(others as u64, "other up-to-date voter"),
            catch_up::describe(&lagging)
        ),
        true => format!(
            "found {}, and a quorum needs {quorum}",
            count(others as u64, "other running voter")
        ),
        false => "no endpoint has a working leader".to_owned(),
    };
    if !can_stop {
        let hint = match others + lagging.len() >= quorum {
            true => catch_up::advise(&lagging),
            false => "`ekctl doctor` names any voter that is down; if none is, add a voter first",
        };
        return Err(Error::new(format!("do not stop {name}: {reason}")).hint(hint));
    }
    Ok(writeln!(context.out, "{name} can stop: {reason}.")?)
}
