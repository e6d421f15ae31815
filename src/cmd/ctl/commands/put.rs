//! `put`: writes a key.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Read};
use std::os::unix::ffi::OsStringExt;

use futures_util::TryFutureExt;

use super::lease::{lease_id, parse_ttl};
use crate::base::text::bounded;
use crate::client::{Client, Outcome};
use crate::cmd::analysis::k8s::warn_of_defects;
use crate::cmd::ctl::args::report_failed_revoke;
use crate::cmd::ctl::conditional::{self, Condition};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::{write_note, write_stderr};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, ErrorKind, Mode, config, formats};
use crate::keys::kubernetes::validate_value;
use crate::pb::errors;
use crate::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest, PutResponse};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "put [options] <key> [value]",
    long_about = concat!(
        "Write a key\n\n",
        "Without a value argument, the value is all of stdin.\n",
        "If the key or value starts with a dash, write all flags first, and put -- before it.",
    ),
    after_long_help = concat!(
        "  ekctl put /app/port 8080\n",
        "  ekctl put /app/config < config.json\n",
        "  ekctl put /app/maintenance on --ttl 30m\n",
        "  ekctl lease timetolive /app/maintenance\n",
        "  ekctl put /app/owner web-1 --if-absent",
    ),
    arg = formats::response()
)]
pub(crate) struct PutArgs {
    /// Delete the key when this lease (hex ID) ends
    #[arg(long, value_name = "string", default_value = "0")]
    pub lease: String,
    /// Also print the key and value that were replaced
    #[arg(long)]
    pub prev_kv: bool,
    /// Keep the existing value
    #[arg(long)]
    pub ignore_value: bool,
    /// Keep the existing lease
    #[arg(long)]
    pub ignore_lease: bool,
    /// Delete the key after this time, such as 60, 90s or 12h
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    ttl: Option<String>,
    /// Write only if the key has this mod revision (0: absent); else exit 7
    #[arg(long, value_name = "int", help_heading = NATIVE_ONLY)]
    pub if_rev: Option<i64>,
    /// Write only if the key does not exist; else exit 7
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub if_absent: bool,
    /// Write only if the key has this value; else exit 7
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    pub if_value: Option<OsString>,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

const ARITY: &str = "put command needs 1 argument and input from stdin or 2 arguments";

impl PutArgs {
    fn condition(&self) -> Result<Option<Condition>, Error> {
        let value = self.if_value.clone().map(|value| value.into_vec().into());
        Condition::of(self.if_rev, self.if_absent, value)
    }

    fn reads_stdin(&self) -> bool {
        self.args.len() == 1 && !self.ignore_value
    }

    fn ttl(&self) -> Result<Option<i64>, Error> {
        let Some(text) = &self.ttl else { return Ok(None) };
        if self.lease != "0" || self.ignore_lease {
            return Err(Error::usage("--ttl cannot be used with --lease or --ignore-lease"));
        }
        match parse_ttl(text.as_bytes(), Mode::Native)? {
            ..=0 => Err(Error::usage("--ttl must be at least one second")),
            ttl => Ok(Some(ttl)),
        }
    }

    /// Builds the request. Without a value argument, it reads the value from `stdin`.
    pub(crate) fn request(&self, stdin: &mut dyn Read) -> Result<PutRequest, Error> {
        let Some(key) = self.args.first() else { return Err(Error::usage(ARITY)) };
        if self.ignore_value && self.args.len() > 1 {
            return Err(Error::usage(
                "put command needs only 1 argument when 'ignore-value' is set",
            ));
        }
        let value = if self.ignore_value {
            Vec::new()
        } else if let Some(value) = self.args.get(1) {
            value.clone().into_vec()
        } else {
            read_value(stdin)?
        };
        Ok(PutRequest {
            key: key.clone().into_vec().into(),
            value: value.into(),
            lease: lease_id(self.lease.as_bytes())?,
            prev_kv: self.prev_kv,
            ignore_value: self.ignore_value,
            ignore_lease: self.ignore_lease,
        })
    }
}

pub(crate) fn run(args: &PutArgs, context: &mut CtlContext) -> Result<(), Error> {
    let condition = args.condition()?;
    let ttl = args.ttl()?;
    if context.behavior.warns && args.reads_stdin() && io::stdin().is_terminal() {
        write_stderr("Type the value, then press Ctrl-D. A final newline is part of the value.\n");
    }
    let mut request = args.request(&mut io::stdin().take(config::REQUEST_INPUT_BYTES))?;

    let setup = context.configure()?;
    // A variable or a context can raise the limit, so the rest of a huge value is read only now.
    if request.value.len() as u64 == config::REQUEST_INPUT_BYTES {
        let limit = config::request_input_limit(setup.globals.max_request_bytes);
        let value = bounded::read(request.value[..].chain(io::stdin()), limit);
        request.value = value.map_err(unreadable)?.into();
    }
    let session = setup.connect(&setup.globals.endpoints)?;
    // The time spent waiting for stdin does not count in native mode.
    let client = session.client_with_deadline(match session.mode {
        Mode::Native => context.deadline_from_now(),
        Mode::Compat => context.deadline(),
    });
    if session.behavior.warns {
        warn_of_defects(&validate_value(&request.key, &request.value));
    }
    let response = match ttl {
        Some(ttl) => put_with_ttl(request, ttl, condition, &client, &session)?,
        None => put(request, condition, &client, &session).map_err(explain_missing_lease)?,
    };
    context.show(&session.output, &response)
}

fn read_value(stdin: &mut dyn Read) -> Result<Vec<u8>, Error> {
    let mut value = Vec::new();
    match stdin.read_to_end(&mut value).map_err(unreadable)? {
        0 => Err(Error::usage(ARITY).hint("stdin was empty; to store an empty value, pass ''")),
        _ => Ok(value),
    }
}

fn unreadable(error: io::Error) -> Error {
    // etcdctl reports a failed read as a missing value. It has no limit, so it has no text for that.
    let compat = (error.kind() != io::ErrorKind::InvalidData).then(|| ARITY.to_owned());
    Error::usage(format!("cannot read the value from stdin: {error}")).with_compat_text(compat)
}

struct Failure {
    error: Error,
    /// The put certainly had no effect.
    is_rejected: bool,
}

fn explain_missing_lease(Failure { error, .. }: Failure) -> Error {
    let hint = "the lease has expired or was revoked, or its ID is wrong; grant a new lease, or \
                replace --lease with --ttl, as in --ttl 60s";
    let is_missing = error.is(errors::LEASE_NOT_FOUND);
    error.hints(is_missing.then_some(hint))
}

fn put(
    request: PutRequest,
    condition: Option<Condition>,
    client: &Client,
    session: &CtlSession,
) -> Result<PutResponse, Failure> {
    if let Some(condition) = condition {
        return conditional::put(request, &condition, client, session).map_err(|error| Failure {
            is_rejected: *error.kind() == ErrorKind::ConditionFailed,
            error,
        });
    }
    let mut is_rejected = false;
    let put = client
        .put(request)
        .inspect_err(|error| is_rejected = error.outcome() == Outcome::NotApplied);
    session.run_logged(RpcName::PUT, put).map_err(|error| Failure { error, is_rejected })
}

/// Writes the key with a lease of its own.
fn put_with_ttl(
    request: PutRequest,
    ttl: i64,
    condition: Option<Condition>,
    client: &Client,
    session: &CtlSession,
) -> Result<PutResponse, Error> {
    let lease = session.run(client.lease_grant(LeaseGrantRequest { ttl, id: 0 }))?;
    if lease.ttl > ttl {
        write_note(format_args!("the server raised the TTL to its minimum of {}s", lease.ttl));
    }
    let failure = match put(PutRequest { lease: lease.id, ..request }, condition, client, session) {
        Ok(response) => return Ok(response),
        Err(failure) => failure,
    };
    // Revoke the lease only after a definite rejection. If the put may have been applied, revoking
    // its lease would delete the key.
    if failure.is_rejected {
        let revoke = client.lease_revoke(LeaseRevokeRequest { id: lease.id });
        if let Err(error) = session.block_on(revoke) {
            report_failed_revoke(&error);
        }
    }
    Err(failure.error)
}
