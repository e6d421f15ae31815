//! `put`: writes a key.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Read};
use std::os::unix::ffi::OsStringExt;

use super::lease::{decimal_hint, parse_ttl};
use crate::client::{Client, Outcome};
use crate::cmd::analysis::k8s::warn_of_defects;
use crate::cmd::ctl::args::report_failed_revoke;
use crate::cmd::ctl::conditional::{self, Condition};
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::write_stderr;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, ErrorKind, Mode, formats};
use crate::go;
use crate::kubernetes::validate_value;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest, PutResponse};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "put [options] <key> [value]",
    long_about = concat!(
        "Write a key\n\n",
        "Without a value argument, the value is all of stdin.\n",
        "If the key or value starts with a dash, put -- before it.",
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
pub struct PutArgs {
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

/// Parses a hexadecimal lease ID.
pub(crate) fn lease_id(text: &[u8]) -> Result<i64, Error> {
    go::flags::int(text, 16).map_err(|error| {
        Error::usage(format!("bad lease ID ({error}), expecting ID in Hex"))
            .hints(decimal_hint(text))
    })
}

impl PutArgs {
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
        let value = match self.args.get(1) {
            _ if self.ignore_value => Vec::new(),
            Some(value) => value.clone().into_vec(),
            None => {
                let mut value = Vec::new();
                match stdin.read_to_end(&mut value) {
                    Ok(read) if read > 0 => value,
                    _ => {
                        return Err(Error::usage(ARITY)
                            .hint("stdin was empty; to store an empty value, pass ''"));
                    }
                }
            }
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

pub(crate) fn run(args: &PutArgs, context: &mut Context) -> Result<(), Error> {
    let value = args.if_value.clone().map(|value| value.into_vec().into());
    let condition = Condition::of(args.if_rev, args.if_absent, value)?;
    let ttl = args.ttl()?;
    if context.behavior.warns
        && args.args.len() == 1
        && !args.ignore_value
        && io::stdin().is_terminal()
    {
        write_stderr("Type the value, then press Ctrl-D. A final newline is part of the value.\n");
    }
    let mut request = args.request(&mut io::stdin().lock())?;
    let session = context.connect()?;
    // The time spent waiting for stdin does not count in native mode.
    let client = session.client_with_deadline(match session.mode {
        Mode::Native => context.deadline_from_now(),
        Mode::Compat => context.deadline(),
    });
    if session.behavior.warns {
        warn_of_defects(&validate_value(&request.key, &request.value));
    }
    if let Some(ttl) = ttl {
        request.lease = grant(ttl, &client, &session)?;
    }
    let id = request.lease;
    let (response, is_rejected) = session.block_on(send(request, condition, &client, &session));
    // If the put may have been applied, revoking its lease would delete the key.
    if ttl.is_some()
        && is_rejected
        && let Err(error) = session.block_on(client.lease_revoke(LeaseRevokeRequest { id }))
    {
        report_failed_revoke(&error);
    }
    context.show(&session.output, &response?)
}

fn grant(ttl: i64, client: &Client, session: &Session) -> Result<i64, Error> {
    let grant = client.lease_grant(LeaseGrantRequest { ttl, id: 0 });
    let lease = session.block_on(session.call("Lease/LeaseGrant", grant))?;
    if lease.ttl > ttl {
        write_stderr(&format!(
            "note: the server raised the TTL to its minimum of {}s\n",
            lease.ttl
        ));
    }
    Ok(lease.id)
}

/// Sends the put. Also returns whether it certainly had no effect.
async fn send(
    request: PutRequest,
    condition: Option<Condition>,
    client: &Client,
    session: &Session,
) -> (Result<PutResponse, Error>, bool) {
    let Some(condition) = condition else {
        let mut is_rejected = false;
        let put = async {
            let response = client.put(request).await;
            response.inspect_err(|error| is_rejected = error.outcome() == Outcome::NotApplied)
        };
        return (session.call("KV/Put", put).await, is_rejected);
    };
    let key = request.key.clone();
    let put = Request::RequestPut(request);
    match conditional::apply(&key, &condition, put, client, session).await {
        Ok((Some(Response::ResponsePut(put)), header)) => {
            (Ok(PutResponse { header, ..put }), false)
        }
        Ok((_, header)) => (Ok(PutResponse { header, prev_kv: None }), false),
        Err(error) if *error.kind() == ErrorKind::ConditionFailed => (Err(error), true),
        Err(error) => (Err(error), false),
    }
}
