//! `lease revoke`: ends one lease, or several in native mode.

use std::ffi::OsString;
use std::io::Write;

use super::{id_of, parse_id};
use crate::client::Client;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::OutputFormat;
use crate::cmd::output::fields::lease_hex;
use crate::cmd::output::lease::RevokedLease;
use crate::cmd::{Error, Exit, Mode};
use crate::pb::errors;
use crate::pb::etcdserverpb::LeaseRevokeRequest;

pub(super) fn run(args: &[OsString], context: &mut CtlContext) -> Result<(), Error> {
    if context.mode == Mode::Native && args.len() > 1 {
        return revoke_each(args, context);
    }
    let id = parse_id(&id_of(args, "lease revoke command needs 1 argument")?)?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    let revoked =
        revoke(id, &client, &session).map_err(|failure| failure.under("failed to revoke lease"))?;
    if session.output.format == OutputFormat::Protobuf {
        // etcdctl fails here too, because its response type is not a protobuf message.
        return Err(Error::with(Exit::Unsupported, RevokedLease::unmarshalled(&revoked.response)));
    }
    context.show(&session.output, &revoked)
}

/// Continues after a failure that concerns only one lease, and stops at any other.
///
/// A failed write to stdout is reported at the end, so that `| head` cannot stop the command halfway.
fn revoke_each(args: &[OsString], context: &mut CtlContext) -> Result<(), Error> {
    let ids: Result<Vec<_>, _> = args.iter().map(parse_id).collect();
    let ids = ids.map_err(|error| error.map_diagnostic(|it| it.note("no lease was revoked")))?;
    let session = context.connect()?;
    let mut result = Ok(());
    let mut printed = Ok(());
    for (index, &id) in ids.iter().enumerate() {
        let failure = match revoke(id, &session.client_with_timeout(), &session) {
            Ok(revoked) => {
                printed = printed.and_then(|()| print(&revoked, &session, context));
                continue;
            }
            Err(failure) => failure.under(&format!("failed to revoke lease {}", lease_hex(id))),
        };
        if !failure.is(errors::LEASE_NOT_FOUND) && !failure.is(errors::PERMISSION_DENIED) {
            return Err(note_untried(failure, ids.len() - index - 1));
        }
        result = Err(Error::reported(failure.report(context.mode)));
    }
    result.and(printed)
}

/// Flushes, so that the line keeps its place among the errors of other leases.
fn print(
    revoked: &RevokedLease,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    context.show(&session.output, revoked)?;
    Ok(context.out.flush()?)
}

fn revoke(id: i64, client: &Client, session: &CtlSession) -> Result<RevokedLease, Error> {
    let request = client.lease_revoke(LeaseRevokeRequest { id });
    Ok(RevokedLease { id, response: session.run_logged(RpcName::LEASE_REVOKE, request)? })
}

fn note_untried(error: Error, count: usize) -> Error {
    let note = match count {
        0 => return error,
        1 => "the lease after it was not revoked".to_owned(),
        _ => format!("the {count} leases after it were not revoked"),
    };
    error.map_diagnostic(|diagnostic| diagnostic.note(note))
}
