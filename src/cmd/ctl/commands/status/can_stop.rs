//! `status --can-stop`: checks that the cluster keeps its quorum if one member stops.

use std::io::Write;

use serde_json::json;

use super::{is_text, print_document};
use crate::client::members::{display_name, select};
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::single_line;
use crate::cmd::{Error, Exit};
use crate::excerpt::Url;
use crate::ops::membership::{THOROUGH_SILENCE, observe};
use crate::text::count;

pub(super) fn run(
    wanted: &str,
    metrics_urls: &[Url],
    session: &Session,
    context: &mut Context,
) -> Result<(), Error> {
    let client = session.client_with_timeout().wait_for_ready(false);
    let cluster =
        session.call("Cluster/MemberList", observe(&client, metrics_urls, THOROUGH_SILENCE));
    let cluster = session.block_on(cluster).map_err(|it| it.with_exit(Exit::BadConnection))?;
    let members = cluster.listed();
    let member = select(&members, wanted).map_err(|error| Error::with(Exit::BadArgs, error))?;
    let (others, quorum) = (cluster.connected_voters_except(member.id), cluster.quorum());
    let can_stop = cluster.can_stop(member.id);
    let doubt = cluster.doubt_about_others(member.id).filter(|_| !can_stop);
    if !is_text(session) {
        let document = json!({
            "id": format!("{:x}", member.id),
            "name": member.name,
            "can_stop": can_stop,
            "other_connected_voters": others,
            "quorum": quorum,
            "not_checked": doubt,
        });
        print_document(&document, session, context)?;
        return if can_stop { Ok(()) } else { Err(Error::reported(Exit::Error)) };
    }
    let name = single_line(&display_name(member));
    if let Some(doubt) = doubt {
        return Err(Error::new(format!(
            "cannot tell whether {name} can stop: {}",
            single_line(doubt)
        ))
        .hint("add the client ports of the other voters to --endpoints"));
    }
    let reason = match cluster.has_leader {
        true => format!(
            "found {}, and a quorum needs {quorum}",
            count(others as u64, "other running voter")
        ),
        false => "no endpoint has a working leader".to_owned(),
    };
    if !can_stop {
        return Err(Error::new(format!("do not stop {name}: {reason}"))
            .hint("`ekctl doctor` names any voter that is down; if none is, add a voter first"));
    }
    Ok(writeln!(context.out, "{name} can stop: {reason}.")?)
}
