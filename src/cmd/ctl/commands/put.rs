//! `put`: writes a key.

use std::ffi::OsString;
use std::io::{self, Read};
use std::os::unix::ffi::OsStringExt;

use crate::cmd::compat::cobra::BEYOND;
use crate::cmd::compat::go_flags;
use crate::cmd::ctl::conditional::{self, Condition};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::Context;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{PutRequest, PutResponse};

#[derive(Debug, clap::Args)]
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
    /// Write only if the key has this mod revision (0: absent); else exit 7
    #[arg(long, value_name = "int", help_heading = BEYOND)]
    pub if_rev: Option<i64>,
    /// Write only if the key does not exist; else exit 7
    #[arg(long, help_heading = BEYOND)]
    pub if_absent: bool,
    /// Write only if the key has this value; else exit 7
    #[arg(long, value_name = "string", help_heading = BEYOND)]
    pub if_value: Option<OsString>,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

const ARITY: &str = "put command needs 1 argument and input from stdin or 2 arguments";

/// A lease's id in hex, as flags and arguments give it.
pub(crate) fn lease_id(text: &[u8]) -> Result<i64, Failure> {
    go_flags::int(text, 16)
        .map_err(|error| Failure::args(format!("bad lease ID ({error}), expecting ID in Hex")))
}

impl PutArgs {
    /// The request. A value that is not among the arguments is all that `stdin` has.
    pub(crate) fn request(&self, stdin: &mut dyn Read) -> Result<PutRequest, Failure> {
        let Some(key) = self.args.first() else { return Err(Failure::args(ARITY)) };
        if self.ignore_value && self.args.len() > 1 {
            return Err(Failure::args(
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
                    _ => return Err(Failure::args(ARITY)),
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

pub(crate) fn run(args: &PutArgs, context: &mut Context) -> Result<(), Failure> {
    let value = args.if_value.clone().map(|value| value.into_vec().into());
    let condition = Condition::of(args.if_rev, args.if_absent, value)?;
    let request = args.request(&mut io::stdin().lock()).map_err(|failure| {
        if args.args.len() == 1 && failure.text() == ARITY {
            return failure
                .hint(context.voice, "stdin was empty; to store an empty value, pass ''");
        }
        failure
    })?;
    let setup = context.configure()?;
    setup.can_show::<PutResponse>()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.by(context.deadline());
    let response = match condition {
        None => session.block_on(session.call("KV/Put", client.put(request)))?,
        Some(condition) => {
            let key = request.key.clone();
            let put = Request::RequestPut(request);
            let done = conditional::apply(&key, &condition, put, &client, &session);
            match session.block_on(done)? {
                (Some(Response::ResponsePut(put)), header) => PutResponse { header, ..put },
                (_, header) => PutResponse { header, prev_kv: None },
            }
        }
    };
    context.show(&session.look, &response)
}
