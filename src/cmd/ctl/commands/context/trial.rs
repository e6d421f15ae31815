//! Tries the connection of a context before `context import` saves it.

use std::time::Duration;

use crate::base::container::WorkloadIdentity;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::{Error, ErrorKind};
use crate::pb::etcdserverpb::MemberListRequest;

const TIMEOUT: Duration = Duration::from_secs(3);

/// Returns a line about the result. A failed connection is no error, because etcd may be stopped.
///
/// # Errors
///
/// Fails if another member than `expected` answers.
pub(super) fn connect(
    cluster: &ClusterContext,
    expected: Option<WorkloadIdentity>,
    context: &CtlContext,
) -> Result<Diagnostic, Error> {
    let warning =
        |error: Error| Diagnostic::warning(format!("cannot connect: {}", error.diagnostic()));
    let session = match open(cluster, context) {
        Ok(session) => session,
        Err(error) => return Ok(warning(error)),
    };
    let (found, lacks_login) = match ask(cluster, &session) {
        Ok(answer) => answer,
        Err(error) if *error.kind() == ErrorKind::OtherMember => return Err(error),
        Err(error) => return Ok(warning(error)),
    };
    let who = if found.name.is_some() { found.to_string() } else { "etcd".to_owned() };
    if let Some(expected) = expected {
        if expected.is_same(&found) == Some(false) {
            let endpoint = cluster.endpoints.join(",");
            return Err(Error::new(format!(
                "{endpoint} leads to another etcd: {found} answers there, but the \
                 configuration describes {expected}"
            ))
            .hint("pass that etcd's file with --config, or confirm the address with --endpoints"));
        }
        if found.name.is_none() {
            return Ok(Diagnostic::warning(format!(
                "connected, but cannot confirm without a login that this is the configured member{}",
                if lacks_login { "; import with --user to save one" } else { "" }
            )));
        }
    }
    if lacks_login {
        return Ok(Diagnostic::lone_note(format!(
            "connected to {who}, which requires a login; import with --user to save one"
        )));
    }
    Ok(Diagnostic::lone_note(format!("connected to {who}")))
}

fn open(cluster: &ClusterContext, context: &CtlContext) -> Result<CtlSession, Error> {
    // Log in only if a file has the password, because the trial never prompts.
    let user = if cluster.password_file.is_some() { cluster.user.clone() } else { None };
    context.trial(&ClusterContext { user, ..cluster.clone() })?.connect()
}

/// Returns who answers, and whether the context lacks a login that etcd requires.
fn ask(cluster: &ClusterContext, session: &CtlSession) -> Result<(WorkloadIdentity, bool), Error> {
    let client = session.client.wait_for_ready(false).within(TIMEOUT);
    session.block_on(async {
        let view = session.run_async(client.view()).await?;
        let list = client.member_list(MemberListRequest::default()).await;
        if cluster.password_file.is_some() && list.is_err() {
            session.run_async(client.log_in()).await?;
        }
        let members = list.map(|list| list.members).unwrap_or_default();
        let own = members.iter().find(|member| member.id == view.member_id);
        let lacks_login = cluster.user.is_none() && client.denies_anonymous_reads().await;
        Ok((own.map(WorkloadIdentity::of).unwrap_or_default(), lacks_login))
    })
}
