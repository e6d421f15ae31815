//! `txn`: runs a transaction from stdin or a file.

use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal, Read, Write};

use rustix::event::{PollFd, PollFlags, Timespec, poll};

use crate::base::diagnostic::Diagnostic;
use crate::cmd::ctl::findings::{Consent, Findings};
use crate::cmd::ctl::parse::txn_file;
use crate::cmd::ctl::parse::txn_lines::TxnReader;
use crate::cmd::ctl::session::{CtlContext, RpcName};
use crate::cmd::output::{warn, write_stderr, write_stderr_line};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit, Mode, config, formats};
use crate::keys::key_file::seed::check_json;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "txn [options]",
    long_about = concat!(
        "Compare keys, then run requests atomically\n\n",
        "The transaction is read from stdin. It has three sections, each ended by a blank line: ",
        "the comparisons, the requests to run if all are true, and the requests to run otherwise. ",
        "A comparison tests value, version, create, mod or lease with =, !=, < or >.\n",
        "A request is a get, put or del command line.",
    ),
    after_help = txn_file::EXAMPLE,
    after_long_help = concat!(
        "  printf 'version(\"owner\") = \"0\"\\n\\nput owner me\\n\\nget owner\\n' | ekctl txn\n",
        "  ekctl txn --file claim.yaml",
    ),
    arg = formats::response()
)]
pub(crate) struct TxnArgs {
    /// Print a prompt before each section
    #[arg(long, short = 'i')]
    pub interactive: bool,
    /// Read the transaction from a YAML or JSON file (- for stdin)
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    pub file: Option<OsString>,
    /// With --file, accept a del of all keys
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// How long to wait for more input after a complete transaction, if the pipe stays open.
const TRAILING_INPUT_WAIT: Timespec = Timespec { tv_sec: 1, tv_nsec: 0 };

/// Unbuffered stdin that can treat a silent pipe as the end of input.
struct Stdin {
    timeout: Option<Timespec>,
}

impl Read for Stdin {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        let stdin = io::stdin();
        if let Some(timeout) = &self.timeout
            && poll(&mut [PollFd::new(&stdin, PollFlags::IN)], Some(timeout))? == 0
        {
            return Ok(0);
        }
        Ok(rustix::io::read(&stdin, bytes)?)
    }
}

/// Runs the transaction in a file. The file is validated before connecting.
fn from_file(file: &OsStr, args: &TxnArgs, context: &mut CtlContext) -> Result<(), Error> {
    if args.interactive {
        return Err(Error::usage("--file and --interactive cannot be used together"));
    }
    if file == "-" && io::stdin().is_terminal() {
        write_stderr("Type the transaction as YAML or JSON, then press Ctrl-D.\n");
    }
    let limit = config::request_input_limit(context.globals.max_request_bytes);
    let text =
        config::text_of(file, limit).map_err(|error| Error::with(Exit::InvalidInput, error))?;
    if let Err(error) = check_json(&text) {
        let error = error.in_file(file.as_ref());
        write_stderr_line(Diagnostic::warning(format!("reading the file as YAML: {error}")));
    }
    let (request, warnings) = txn_file::parse(&text).map_err(|error| {
        Error::with(Exit::InvalidInput, format!("{}: {error}", file.to_string_lossy()))
    })?;
    let name = file.to_string_lossy();
    let mut findings = Findings::default();
    warnings.iter().for_each(|warning| findings.warn(format!("{name}: {warning}").into()));
    if txn_file::deletes_all_keys(&request) {
        let text = format!("{name}: a del has an empty key, so it covers the whole cluster");
        findings.refuse(Diagnostic::new(text).hint("if that is intended, pass --force"));
    }
    let consent = Consent {
        force: args.force,
        yes: true,
        writes: true,
        can_ask: false,
        refusal: Exit::InvalidInput,
        declined: "nothing was run",
    };
    findings.decide(consent, || Ok(String::new()))?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let response = session.run(client.txn(request))?;
    context.show(&session.output, &response)
}

pub(crate) fn run(args: &TxnArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("txn command does not accept argument"));
    }
    if let Some(file) = &args.file {
        return from_file(file, args, context);
    }
    if args.force {
        return Err(Error::usage("--force needs --file"));
    }
    let session = context.connect()?;
    let terminal = io::stdin().is_terminal();
    if terminal && context.mode == Mode::Native && !args.interactive {
        write_stderr(
            "Type the comparisons, the requests for success and the requests for failure.\n\
             End each section with an empty line. -i shows prompts.\n",
        );
    }
    let limit = config::request_input_limit(session.globals.max_request_bytes);
    let mut reader = TxnReader::new(Stdin { timeout: None }, limit, context.mode, terminal);
    let request = reader.read(|prompt| {
        if args.interactive {
            writeln!(context.out, "{prompt}")?;
        }
        context.out.flush()
    })?;
    if context.mode == Mode::Native && !terminal {
        // Wait only briefly for the end of the input, because the writer may keep the pipe open
        // while it waits for the result.
        reader.input_mut().timeout = Some(TRAILING_INPUT_WAIT);
        reader.expect_end()?;
    }
    for warning in reader.warnings() {
        warn(warning);
    }
    if reader.has_unconfirmed_range() {
        std::thread::sleep(super::del::GRACE);
    }
    let client = session.client_with_timeout();
    let response = session.run_logged(RpcName::TXN, client.txn(request))?;
    context.show(&session.output, &response)
}
