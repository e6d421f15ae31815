//! `get`: reads a key, range or prefix.

pub(crate) mod paged;
mod selected;

use std::ffi::OsString;
use std::io::Write;
use std::path::Path;

use crate::client::{self, Client, Code, RangeReader};
use crate::cmd::analysis::{KubernetesArgs, get_hints};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::{OutputFormat, OutputOptions, RangeWriter, write_count, write_note};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::selection::{KeyArgs, RangeArgs, reject_file_as_range_end, sort_before_limit};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::keys::analysis::KeySelector;
use crate::pb::errors;
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "get [options] <key> [range_end]",
    after_long_help = concat!(
        "  ekctl get /app/port\n",
        "  ekctl get /app/ --prefix --keys-only\n",
        "  ekctl get --glob '/app/*/port' --exclude /app/test/\n",
        "  ekctl get --namespace shop --resource pods -w k8s-yaml",
    ),
    arg = formats::keys()
)]
pub(crate) struct GetArgs {
    /// Read mode: l is linearizable; s is local and may be stale
    #[arg(long, value_name = "string", default_value = "l")]
    pub consistency: String,
    #[command(flatten)]
    range: RangeArgs,
    /// Receive the range as one stream (etcd 3.7 or later)
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub stream: bool,
    /// Keys per request; 0 adapts to their size
    #[arg(long, value_name = "uint", default_value = "0", help_heading = NATIVE_ONLY)]
    #[arg(hide_short_help = true)]
    pub page_size: u64,
    /// Read the whole range in one request
    #[arg(long, help_heading = NATIVE_ONLY)]
    #[arg(hide_short_help = true)]
    pub no_paging: bool,
    /// Show deleted keys with their last value
    #[arg(long, help_heading = NATIVE_ONLY)]
    deleted: bool,
    /// Exit with 7 if no key matches, or if an --exact-key is missing
    #[arg(long, help_heading = NATIVE_ONLY)]
    strict: bool,
    #[command(flatten)]
    keys: KeyArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// Returns whether `--consistency` requests a serializable read. The error quotes `shown`, because
/// etcdctl always quotes the value of `get`'s flag, even in other commands.
pub(crate) fn serializable(consistency: &str, shown: &str) -> Result<bool, Error> {
    match consistency {
        "s" => Ok(true),
        "l" => Ok(false),
        _ => Err(Error::with(
            Exit::Unsupported,
            format!(
                "unknown consistency flag {}",
                crate::base::go::flags::quoted(shown.as_bytes())
            ),
        )),
    }
}

impl GetArgs {
    pub(crate) fn request(&self) -> Result<RangeRequest, Error> {
        if self.args.is_empty() && !self.keys.is_set() {
            let error = Error::usage(
                "get command needs one argument as key and an optional argument as range_end",
            );
            return Err(get_hints::missing_key(error, &self.range));
        }
        // A selector includes the arguments, so its request covers all keys.
        let request = self.range.request(if self.keys.is_set() { &[] } else { &self.args })?;
        let serializable = serializable(&self.consistency, &self.consistency)?;
        Ok(RangeRequest { serializable, ..request })
    }

    fn check_format(&self, output: OutputOptions) -> Result<(), Error> {
        let OutputOptions { format, hex, .. } = output;
        if hex && (output.is_native_table() || !format.is_in_etcd()) {
            return Err(Error::usage("--hex requires -w simple, fields or json"));
        }
        if self.range.print_value_only && format != OutputFormat::Simple && !format.is_kubernetes()
        {
            return Err(Error::usage("print-value-only is only for `--write-out=simple`"));
        }
        if self.range.keys_only && format == OutputFormat::Raw {
            return Err(Error::usage(
                "--keys-only cannot be used with -w raw, which prints only values",
            ));
        }
        Ok(())
    }

    fn output(&self, output: OutputOptions) -> OutputOptions {
        OutputOptions {
            value_only: self.range.print_value_only,
            keys_only: self.range.keys_only,
            ..output
        }
    }

    /// Prints the response. Returns whether it has a key, or a count above 0.
    fn show(
        &self,
        response: &RangeResponse,
        session: &CtlSession,
        context: &mut CtlContext,
    ) -> Result<bool, Error> {
        if self.range.count_only {
            let header = response.header.as_ref();
            write_count(response.count, header, &session.output, &mut context.out)?;
            return Ok(response.count > 0);
        }
        if response.count == 0 {
            self.note_empty(context);
        }
        match &context.kubernetes {
            Some(printer) => printer
                .write_pairs::<Error>(response.kvs.iter().cloned().map(Ok), &mut context.out)?,
            // The count includes the keys that a revision filter left out, and is not a record.
            None if session.output.format == OutputFormat::Ndjson && response.kvs.is_empty() => {}
            None if session.output.format == OutputFormat::Yaml => {
                let out = &mut context.out;
                let header = response.header.as_ref();
                let mut writer = RangeWriter::begin(self.output(session.output), header, out)?;
                writer.pairs(&response.kvs, out)?;
                writer.end(response.more, response.count, out)?;
            }
            None => context.show(&self.output(session.output), response)?,
        }
        Ok(!response.kvs.is_empty())
    }

    /// Explains an empty result to a person. A script gets no message, as with etcdctl.
    fn note_empty(&self, context: &CtlContext) {
        if context.behavior.warns && context.out.is_terminal() {
            if let [start, end, ..] = &self.args[..] {
                return get_hints::empty_range(start.as_encoded_bytes(), end.as_encoded_bytes());
            }
            let is_single = self.args.len() == 1 && !self.range.prefix && !self.range.from_key;
            let key = self.args.first().map_or(&[][..], |key| key.as_encoded_bytes());
            get_hints::not_found(key, is_single);
        }
    }
}

pub(crate) fn run(args: &GetArgs, context: &mut CtlContext) -> Result<(), Error> {
    if let [start, end, ..] = &args.args[..]
        && context.behavior.warns
    {
        let hint = "ekctl reads the cluster; `ekutl get KEY FILE` reads a file";
        reject_file_as_range_end(start, end, Path::is_file).map_err(|error| error.hint(hint))?;
    }
    let found = read(args, context).map_err(|error| {
        if error.is(errors::EMPTY_KEY) { get_hints::empty_key(error) } else { error }
    })?;
    if !found && args.strict {
        return Err(args.keys.strict_error());
    }
    Ok(get_hints::suggest_decoding(&mut context.out)?)
}

/// Prints the keys, and returns whether any was found.
fn read(args: &GetArgs, context: &mut CtlContext) -> Result<bool, Error> {
    let selector = args.keys.selector(&args.args, args.range.prefix, args.range.from_key)?;
    let request = args.request()?;
    let setup = context.configure()?;
    context.select_kubernetes_printer(&args.kubernetes, &setup)?;
    if let Some(selector) = &selector {
        context.kubernetes = context.kubernetes.take().map(|it| it.under(selector.root()));
    }
    if context.kubernetes.is_some() && (args.range.keys_only || args.range.count_only) {
        return Err(Error::usage(
            "--keys-only and --count-only cannot be used with -w k8s-json or k8s-yaml",
        ));
    }
    let session = setup.connect(&setup.globals.endpoints)?;
    match session.mode {
        Mode::Native => read_native(args, sort_before_limit(request), selector, &session, context),
        Mode::Compat => read_compat(args, request, &session, context),
    }
}

/// Sends one request. Like etcdctl, it checks the format only afterwards.
fn read_compat(
    args: &GetArgs,
    request: RangeRequest,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<bool, Error> {
    let client = session.client_with_deadline(context.deadline());
    let response = if args.stream {
        session.block_on(stream(&client, &request)).map_err(|error| Error::from(&error))?
    } else {
        session.run_logged(RpcName::RANGE, client.range(request))?
    };
    if args.range.count_only && session.output.format != OutputFormat::Fields {
        return Err(Error::usage("--count-only is only for `--write-out=fields`"));
    }
    args.check_format(session.output)?;
    args.show(&response, session, context)
}

/// Prints a large range as it arrives, unless the flags need a single response.
fn read_native(
    args: &GetArgs,
    request: RangeRequest,
    selector: Option<KeySelector>,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<bool, Error> {
    args.check_format(session.output)?;
    let output = args.output(session.output);
    if args.deleted || selector.is_some() {
        return selected::show(&request, selector, args.deleted, output, session, context);
    }
    let client =
        session.client_with_deadline(context.deadline()).while_receiving(session.timeout());
    // Use one stream, as etcdctl does. Fall back to `Range` if the server lacks it.
    if args.stream {
        match session.block_on(stream(&client, &request)) {
            Ok(response) => return args.show(&response, session, context),
            Err(error) if error.code() == Code::Unimplemented => write_note(
                "--stream needs etcd 3.7 or later, key order and no revision filter; \
                 using ordinary requests instead",
            ),
            Err(error) => return Err(Error::from(&session.block_on(session.explained(error)))),
        }
    }
    if args.no_paging || !RangeReader::can_read(&request) {
        let response = session.run(client.range(request))?;
        return args.show(&response, session, context);
    }
    // The number of pages is unknown, so each request gets the full timeout.
    let client = session.client_with_timeout();
    let found = session.block_on(paged::show(
        request,
        args.page_size,
        output,
        &client,
        session,
        context,
    ))?;
    if !found {
        context.out.flush()?;
        args.note_empty(context);
    }
    Ok(found)
}

/// Reads the range with `RangeStream`, and merges the chunks.
async fn stream(client: &Client, request: &RangeRequest) -> Result<RangeResponse, client::Error> {
    let mut messages = client.range_stream(request);
    let mut all = RangeResponse::default();
    while let Some(message) = messages.next().await? {
        let Some(chunk) = message.range_response else { continue };
        all.header = chunk.header.or(all.header);
        all.kvs.extend(chunk.kvs);
        all.more |= chunk.more;
        if chunk.count != 0 {
            all.count = chunk.count;
        }
    }
    Ok(all)
}
