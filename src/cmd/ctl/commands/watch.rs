//! `watch`: prints events as they happen, and optionally runs a command for each.

mod target;
mod task;

use std::ffi::OsString;
use std::io::{self, BufRead, Write};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::sync::Arc;

use tokio::sync::{Notify, mpsc};
use tokio::task::JoinSet;

use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::base::text::bounded::Bounded;
use crate::client::{self, Client, WatchError};
use crate::cmd::analysis::{ChangeTable, KubernetesArgs};
use crate::cmd::ctl::args::{ignored_message, warn_ignored};
use crate::cmd::ctl::parse::split;
use crate::cmd::ctl::parse::watch_args::{self, Named, SplitWatchArgs};
use crate::cmd::ctl::reader::Reader;
use crate::cmd::ctl::session::{Behavior, CtlContext, CtlSession, monitor_leader};
use crate::cmd::output::permission::prefix_end;
use crate::cmd::output::{warn, write_stderr};
use crate::cmd::parser::{self, NATIVE_ONLY};
use crate::cmd::selection::{KeyArgs, prefixes_hint};
use crate::cmd::{Error, config, formats};
use crate::cmd::{Exit, Mode};
use crate::keys::analysis::KeySelector;
use crate::keys::kubernetes::KubernetesRoot;
use crate::pb::errors;
use crate::pb::etcdserverpb::{ResponseHeader, WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::event::EventType;
use target::WatchTarget;
use task::{Message, Stop, Task};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "watch [options] [key] [range_end] [-- command...]",
    long_about = concat!(
        "Print changes to keys as they happen\n\n",
        "A command after -- runs once per event. It receives ETCD_WATCH_KEY, ETCD_WATCH_VALUE,\n",
        "ETCD_WATCH_EVENT_TYPE and ETCD_WATCH_REVISION in its environment.",
    ),
    after_long_help = concat!(
        "  ekctl watch /app/ --prefix\n",
        "  ekctl watch --prefix=/app/ --prefix=/jobs/ --only delete -w table\n",
        "  ekctl watch /app/config -- ./reload.sh",
    ),
    arg = formats::events()
)]
pub(crate) struct WatchArgs {
    /// Read watch and progress commands from stdin
    #[arg(long, short = 'i')]
    #[arg(hide_short_help = true)]
    pub interactive: bool,
    /// Watch every key that starts with the given key
    #[arg(long)]
    pub prefix: bool,
    /// Replay changes from this revision onward
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    pub rev: i64,
    /// Also print the key and value from before each change
    #[arg(long)]
    pub prev_kv: bool,
    /// Print the current revision periodically while idle
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub progress_notify: bool,
    /// After a restore, or if missed changes were compacted, print the current keys and continue
    #[arg(long, help_heading = NATIVE_ONLY)]
    #[arg(hide_short_help = true)]
    pub resync: bool,
    /// First print the current keys as PUT events
    #[arg(long, help_heading = NATIVE_ONLY)]
    initial: bool,
    /// Exit after this many events
    #[arg(long, value_name = "uint", help_heading = NATIVE_ONLY)]
    count: Option<usize>,
    /// Watch from the given key to the end of the key space
    #[arg(long, help_heading = NATIVE_ONLY)]
    from_key: bool,
    /// Print only this kind of change
    #[arg(long, value_name = "put|delete", hide_possible_values = true, help_heading = NATIVE_ONLY)]
    #[arg(ignore_case = true)]
    only: Option<Operation>,
    #[command(flatten)]
    selection: KeyArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum Operation {
    Put,
    Delete,
}

const KEY: &str = "ETCDCTL_WATCH_KEY";
const RANGE_END: &str = "ETCDCTL_WATCH_RANGE_END";

pub(crate) fn run(args: &WatchArgs, context: &mut CtlContext) -> Result<(), Error> {
    let named = Named { key: config::variable(KEY), range_end: config::variable(RANGE_END) };
    if let (None, Some(end)) = (&named.key, &named.range_end) {
        let end = quoted(end.as_bytes());
        return Err(Error::usage(format!("{KEY} is empty but got {RANGE_END}={end}")));
    }
    args.check()?;
    if args.interactive {
        warn_ignored(&args.args, context.behavior);
        return interactive(args, &named, context);
    }
    // Use a fixed program name, so that it cannot be mistaken for the `watch` command.
    let argv: Vec<OsString> =
        std::iter::once(OsString::from("etcdctl")).chain(context.words.iter().cloned()).collect();
    let (keys, command) =
        watch_args::of_command(&argv, &args.args, &named).map_err(Error::usage)?;
    let keys = args.keys(keys, &command, &named, context.behavior);
    let selector = args.selection.selector(&keys, args.prefix, args.from_key)?;
    let session = connect(args, context)?;
    let root = selector.as_ref().map(KeySelector::root).cloned().unwrap_or_default();
    context.kubernetes = context.kubernetes.take().map(|it| it.under(&root));
    let target = match selector {
        Some(selector) => WatchTarget::selected(selector, &session)?,
        None => args
            .target(&keys)
            .map_err(|text| Error::usage(text).hints(prefixes_hint(&keys, args.prefix)))?,
    };
    let end = session.block_on(async {
        let mut watches = Watches::new(&root, &session, context);
        watches.start(&session.client, target, command, args);
        let mut monitor = std::pin::pin!(monitor_leader(&session, "the watch"));
        loop {
            let printed = tokio::select! {
                printed = watches.print_next(&session, context) => printed?,
                never = &mut monitor => match never {},
            };
            if let Some(end) = printed {
                return Ok::<_, Error>(end);
            }
        }
    })?;
    if end == End::Counted {
        return Ok(());
    }
    if end == End::CanceledByServer || session.mode == Mode::Compat {
        return Err(Error::with(Exit::Interrupted, "watch is canceled by the server"));
    }
    Err(Error::reported(if end == End::HistoryChanged { Exit::Interrupted } else { Exit::Error }))
}

fn connect(args: &WatchArgs, context: &mut CtlContext) -> Result<CtlSession, Error> {
    let setup = context.configure_knowing(&[KEY, RANGE_END])?;
    context.select_kubernetes_printer(&args.kubernetes, &setup)?;
    if setup.output.is_native_table() && setup.output.hex {
        return Err(Error::usage(ChangeTable::NO_HEX));
    }
    setup.connect(&setup.globals.endpoints)
}

impl WatchArgs {
    fn check(&self) -> Result<(), Error> {
        let is_narrowed = self.selection.is_set() || self.from_key || self.only.is_some();
        if self.interactive && (self.initial || self.count.is_some() || is_narrowed) {
            return Err(Error::usage(
                "--initial, --count, --only and selection flags cannot be used with --interactive",
            ));
        }
        if self.initial && self.rev != 0 {
            return Err(Error::usage("--initial cannot be used with --rev"));
        }
        if self.count == Some(0) {
            return Err(Error::usage("--count must be at least 1"));
        }
        Ok(())
    }

    /// Returns the keys to watch. `compatible` is etcdctl's choice, which can include words of the
    /// command. Native mode uses exactly the arguments before the command.
    fn keys(
        &self,
        compatible: Vec<OsString>,
        command: &[OsString],
        named: &Named,
        behavior: Behavior,
    ) -> Vec<OsString> {
        if !behavior.excludes_command_from_watch_keys {
            return compatible;
        }
        let keys = named.before(&self.args[..self.args.len().saturating_sub(command.len())]);
        if keys.len() > 2 && !self.selection.is_set() {
            match prefixes_hint(&keys, self.prefix) {
                Some(hint) => warn(Diagnostic::new(ignored_message(&keys[1..]).text).hint(hint)),
                None => warn_ignored(&keys[1..], behavior),
            }
        }
        keys
    }

    /// Returns the range. As in etcdctl, only the first key is used if there are more than two.
    fn target(&self, keys: &[OsString]) -> Result<WatchTarget, &'static str> {
        let mut key = keys.first().ok_or("bad number of arguments")?.clone().into_vec();
        let mut range_end = Vec::new();
        if self.from_key && (self.prefix || keys.len() > 1) {
            return Err("--from-key takes one key, and no --prefix");
        }
        if let [_, end] = keys {
            if self.prefix {
                return Err("`range_end` and `--prefix` are mutually exclusive");
            }
            range_end = end.clone().into_vec();
        }
        if self.prefix || self.from_key {
            if key.is_empty() {
                (key, range_end) = (vec![0], vec![0]);
            } else {
                range_end = if self.prefix { prefix_end(&key) } else { vec![0] };
            }
        }
        Ok(WatchTarget::range(key, range_end))
    }
}

/// Why a watch ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum End {
    CanceledByServer,
    HistoryChanged,
    Failed,
    /// `--count` events were printed.
    Counted,
}

/// The active watches, one task each. Their output is serialized through a channel.
struct Watches {
    tasks: JoinSet<Stop>,
    sender: mpsc::Sender<Message>,
    messages: mpsc::Receiver<Message>,
    /// Notified to request a progress notification.
    progress: Arc<Notify>,
    reader: Arc<Reader>,
    /// Kubernetes formats print a deleted object, which only the previous pair holds.
    needs_prev_kv: bool,
    table: Option<ChangeTable>,
}

impl Watches {
    fn new(root: &KubernetesRoot, session: &CtlSession, context: &CtlContext) -> Self {
        let (sender, messages) = mpsc::channel(1);
        Self {
            tasks: JoinSet::new(),
            sender,
            messages,
            progress: Arc::new(Notify::new()),
            reader: Arc::new(Reader::of_stdout()),
            needs_prev_kv: context.kubernetes.is_some(),
            table: session.output.is_native_table().then(|| ChangeTable::streaming(root)),
        }
    }

    fn start(
        &mut self,
        client: &Client,
        target: WatchTarget,
        command: Vec<OsString>,
        args: &WatchArgs,
    ) {
        let request = WatchCreateRequest {
            start_revision: if args.rev == 0 { target.next_revision } else { args.rev },
            prev_kv: args.prev_kv || self.needs_prev_kv,
            progress_notify: args.progress_notify,
            ..WatchCreateRequest::default()
        };
        let task = Task {
            client: client.clone(),
            request,
            target,
            only: args.only.map(|only| match only {
                Operation::Put => EventType::Put,
                Operation::Delete => EventType::Delete,
            }),
            command,
            resync: args.resync,
            initial: args.initial,
            remaining: args.count,
            sender: self.sender.clone(),
            progress: self.progress.clone(),
            reader: self.reader.clone(),
        };
        self.tasks.spawn(task.run());
    }

    /// Prints the next response. Returns `Some` if its watch has ended.
    async fn print_next(
        &mut self,
        session: &CtlSession,
        context: &mut CtlContext,
    ) -> Result<Option<End>, Error> {
        tokio::select! {
            biased;
            Some(Message { response, printed }) = self.messages.recv() => {
                let over = response.as_ref().err().map(|error| match error {
                    WatchError::Failed(client::Error::HistoryChanged { .. }) => End::HistoryChanged,
                    WatchError::Failed(_) => End::Failed,
                    _ => End::CanceledByServer,
                });
                print(response, self.table.as_mut(), session, context)?;
                context.out.flush()?;
                // Ignore a failure, because the task may have been aborted.
                let _ = printed.send(());
                Ok(over)
            }
            Some(ended) = self.tasks.join_next() => match ended {
                Ok(Stop::Counted) => Ok(Some(End::Counted)),
                Ok(Stop::CommandFailed(text)) => {
                    write_stderr(&text);
                    Err(Error::reported(Exit::Error))
                }
                Ok(Stop::ReaderGone) => Err(io::Error::from(io::ErrorKind::BrokenPipe).into()),
                _ => Ok(None),
            },
            else => std::future::pending().await,
        }
    }
}

fn print(
    response: Result<WatchResponse, WatchError>,
    table: Option<&mut ChangeTable>,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let response = match response {
        Ok(response) => response,
        Err(error) => {
            context.out.flush()?;
            let mut why = reason(&error);
            if Error::from(&error).is(errors::PERMISSION_DENIED) {
                why = session.name_user(why);
            }
            if let (WatchError::Failed(_), Mode::Native) = (&error, session.mode) {
                why.under("watch failed").name_sources(&context.sources).report(session.mode);
                return Ok(());
            }
            why.print_under("watch was canceled", session.mode);
            match error {
                // For a rejected watch, clientv3 reports only that it was canceled.
                WatchError::Canceled { reply, .. }
                    if session.mode == Mode::Compat && reply.created =>
                {
                    let header = Some(ResponseHeader::default());
                    WatchResponse { header, canceled: true, ..Default::default() }
                }
                WatchError::Compacted { reply, .. } | WatchError::Canceled { reply, .. } => *reply,
                WatchError::Failed(_) => WatchResponse { canceled: true, ..Default::default() },
            }
        }
    };
    let revision = response.header.unwrap_or_default().revision;
    let notice = response.events.is_empty()
        && !response.canceled
        && !response.created
        && response.compact_revision == 0
        && revision != 0;
    if let Some(printer) = &context.kubernetes {
        if notice {
            write_stderr(&format!("progress notify: {revision}\n"));
        }
        return Ok(response
            .events
            .iter()
            .try_for_each(|event| printer.write_event(event, &mut context.out))?);
    }
    if notice && (session.output.is_native_table() || !session.output.format.is_in_etcd()) {
        // Use stderr, because the line is not a record of these formats.
        write_stderr(&format!("progress notify: {revision}\n"));
    } else if notice {
        writeln!(context.out, "progress notify: {revision}")?;
    }
    if let Some(table) = table {
        response.events.iter().for_each(|event| table.measure(event));
        return Ok(response
            .events
            .iter()
            .try_for_each(|event| table.write(event, &mut context.out))?);
    }
    context.show(&session.output, &response)
}

fn reason(error: &WatchError) -> Error {
    match error {
        WatchError::Compacted { .. } => {
            Error::new(error).with_compat_text(errors::COMPACTED.to_owned())
        }
        // The server's text already includes the status code of a rejection.
        WatchError::Canceled { reply, status } => Error::new(&status.message)
            .with_compat_text(Some(reply.cancel_reason.clone()).filter(|text| !text.is_empty())),
        WatchError::Failed(error @ client::Error::HistoryChanged { .. }) => Error::from(error)
            .hint("read the keys again; with --resync, the watch does that and continues"),
        WatchError::Failed(error) => error.into(),
    }
}

/// Reads watch commands from stdin, one per line, until the input ends.
fn interactive(args: &WatchArgs, named: &Named, context: &mut CtlContext) -> Result<(), Error> {
    let session = connect(args, context)?;
    let mut lines = lines(config::request_input_limit(session.globals.max_request_bytes))?;
    session.block_on(async {
        let mut watches = Watches::new(&KubernetesRoot::default(), &session, context);
        let mut monitor = std::pin::pin!(monitor_leader(&session, "the watch"));
        loop {
            tokio::select! {
                line = lines.recv() => {
                    let line = line.unwrap_or_else(|| Err(io::Error::other("EOF")));
                    let line = line.map_err(|error| {
                        let text = format!("error reading watch request line: {error}");
                        Error::with(Exit::InvalidInput, text)
                    })?;
                    run_line(config::strip_bom(&line), named, &session, &mut watches)?;
                }
                printed = watches.print_next(&session, context) => { printed?; }
                never = &mut monitor => match never {},
            }
        }
    })
}

/// Reads lines of up to `limit` bytes from stdin on another thread, because reads can block.
fn lines(limit: u64) -> Result<mpsc::Receiver<io::Result<Vec<u8>>>, Error> {
    let (sender, lines) = mpsc::channel(1);
    let thread = std::thread::Builder::new().spawn(move || send_lines(limit, &sender));
    thread.map_err(|error| Error::new(format!("cannot start a thread to read stdin: {error}")))?;
    Ok(lines)
}

/// Sends each complete line of stdin. It stops after an error, or when the receiver is gone.
fn send_lines(limit: u64, sender: &mpsc::Sender<io::Result<Vec<u8>>>) {
    let mut stdin = io::BufReader::new(Bounded::new(io::stdin(), limit));
    loop {
        let mut line = Vec::new();
        stdin.get_mut().restart();
        let read = stdin.read_until(b'\n', &mut line);
        let is_last = line.pop_if(|end| *end == b'\n').is_none();
        if is_last && read.is_ok() {
            return;
        }
        if sender.blocking_send(read.map(|_| line)).is_err() || is_last {
            return;
        }
    }
}

/// Runs one interactive command, or reports why it is invalid.
fn run_line(
    line: &[u8],
    named: &Named,
    session: &CtlSession,
    watches: &mut Watches,
) -> Result<(), Error> {
    let shown = String::from_utf8_lossy(line);
    let words = split::words(line).map_err(|error| Error::with(Exit::InvalidInput, error))?;
    match words.first().map(|word| word.as_bytes()) {
        None => write_stderr(&format!("Invalid command: {shown} (watch and progress supported)\n")),
        Some(b"watch") if words.len() < 2 && named.key.is_none() => {
            write_stderr(&format!(
                "Invalid command {shown} (command type or key is not provided)\n"
            ));
        }
        Some(b"watch") => {
            let (args, (keys, command)) = typed(&words[1..], named).map_err(Error::usage)?;
            match args.target(&args.keys(keys, &command, named, session.behavior)) {
                Ok(target) => watches.start(&session.client, target, command, &args),
                Err(error) => write_stderr(&format!("Invalid command {shown} ({error})\n")),
            }
        }
        Some(b"progress") => watches.progress.notify_one(),
        Some(_) => write_stderr(&format!("Invalid command {shown} (only support watch)\n")),
    }
    Ok(())
}

fn typed(words: &[OsString], named: &Named) -> Result<(WatchArgs, SplitWatchArgs), String> {
    watch_args::ends_in_separator(words)?;
    let (args, _) = parser::read_flags::<WatchArgs>(words)?;
    let split = watch_args::of_line(words, &args.args, named)?;
    Ok((args, split))
}
