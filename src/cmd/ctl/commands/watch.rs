//! `watch`: prints events as they happen, and optionally runs a command for each.

use std::convert::Infallible;
use std::ffi::OsString;
use std::io::{BufRead, Write};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, mpsc, oneshot};
use tokio::task::JoinSet;

use crate::client::{Client, WatchError, Watcher};
use crate::cmd::analysis::KubernetesArgs;
use crate::cmd::compat::cobra::{self, BEYOND};
use crate::cmd::compat::go_flags::quoted;
use crate::cmd::config;
use crate::cmd::ctl::args::warn_ignored;
use crate::cmd::ctl::exec;
use crate::cmd::ctl::failure::{Failure, bracketed, words};
use crate::cmd::ctl::parse::split;
use crate::cmd::ctl::parse::watch_args::{self, Named, Split};
use crate::cmd::ctl::session::{Context, Session, complain, diagnose_no_leader};
use crate::cmd::output::kv::event_name;
use crate::cmd::output::permission::prefix_end;
use crate::cmd::{Exit, Voice};
use crate::pb::errors;
use crate::pb::etcdserverpb::{RangeRequest, ResponseHeader, WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::{Event, event::EventType};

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
        "  ekctl watch /app/config -- ./reload.sh",
    )
)]
pub struct WatchArgs {
    /// Read watch and progress commands from stdin
    #[arg(long, short = 'i')]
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
    pub progress_notify: bool,
    /// If missed changes were compacted, print the current keys and continue
    #[arg(long, help_heading = BEYOND)]
    pub resync: bool,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// The interval between checks for a reachable leader. The first is after `--command-timeout`.
const LEADER_PROBE_INTERVAL: Duration = Duration::from_secs(30);

const KEY: &str = "ETCDCTL_WATCH_KEY";
const RANGE_END: &str = "ETCDCTL_WATCH_RANGE_END";

pub(crate) fn run(args: &WatchArgs, context: &mut Context) -> Result<(), Failure> {
    let named = Named { key: config::variable(KEY), range_end: config::variable(RANGE_END) };
    if let (None, Some(end)) = (&named.key, &named.range_end) {
        let end = quoted(end.as_bytes());
        return Err(Failure::args(format!("{KEY} is empty but got {RANGE_END}={end}")));
    }
    if args.interactive {
        warn_ignored(&args.args, context.voice);
        return interactive(args, &named, context);
    }
    // Use a fixed program name, so that it cannot be mistaken for the `watch` command.
    let argv: Vec<OsString> =
        std::iter::once(OsString::from("etcdctl")).chain(context.words.iter().cloned()).collect();
    let (keys, command) =
        watch_args::of_command(&argv, &args.args, &named).map_err(Failure::args)?;
    let session = connect(args, context)?;
    let keys = args.keys(keys, &command, &named, session.voice);
    let request = args.request(&keys).map_err(Failure::args)?;
    let end = session.block_on(async {
        let mut watches = Watches::new(context.kubernetes.is_some());
        watches.start(&session.client, request, command, args.resync);
        let mut monitor = std::pin::pin!(monitor_leader(&session));
        loop {
            let printed = tokio::select! {
                printed = watches.print_next(&session, context) => printed?,
                never = &mut monitor => match never {},
            };
            if let Some(by_server) = printed {
                return Ok::<_, Failure>(by_server);
            }
        }
    });
    if end? || session.voice == Voice::Original {
        return Err(Failure::with(Exit::Interrupted, "watch is canceled by the server"));
    }
    Err(Failure::Quiet(Exit::Error))
}

fn connect(args: &WatchArgs, context: &mut Context) -> Result<Session, Failure> {
    context.allow_kubernetes_formats();
    let setup = context.configure_knowing(&[KEY, RANGE_END])?;
    context.select_kubernetes_printer(&args.kubernetes, &setup)?;
    setup.can_show::<WatchResponse>()?;
    setup.connect(&setup.globals.endpoints)
}

impl WatchArgs {
    /// Returns the keys to watch. `compatible` is etcdctl's choice, which can include words of the
    /// command. Native mode uses exactly the arguments before the command.
    fn keys(
        &self,
        compatible: Vec<OsString>,
        command: &[OsString],
        named: &Named,
        voice: Voice,
    ) -> Vec<OsString> {
        if voice == Voice::Original {
            return compatible;
        }
        let keys = named.before(&self.args[..self.args.len().saturating_sub(command.len())]);
        if keys.len() > 2 {
            warn_ignored(&keys[1..], voice);
        }
        keys
    }

    /// Builds the request. As in etcdctl, only the first key is used if there are more than two.
    fn request(&self, keys: &[OsString]) -> Result<WatchCreateRequest, &'static str> {
        let mut key = keys.first().ok_or("bad number of arguments")?.clone().into_vec();
        let mut range_end = Vec::new();
        if let [_, end] = keys {
            if self.prefix {
                return Err("`range_end` and `--prefix` are mutually exclusive");
            }
            range_end = end.clone().into_vec();
        }
        if self.prefix {
            if key.is_empty() {
                (key, range_end) = (vec![0], vec![0]);
            } else {
                range_end = prefix_end(&key);
            }
        }
        Ok(WatchCreateRequest {
            key: key.into(),
            range_end: range_end.into(),
            start_revision: self.rev,
            prev_kv: self.prev_kv,
            progress_notify: self.progress_notify,
            ..WatchCreateRequest::default()
        })
    }
}

/// A response to print, and the channel that lets its watch continue afterwards.
struct Message {
    response: Result<WatchResponse, WatchError>,
    printed: oneshot::Sender<()>,
}

/// A failure of the user's command, which ends the program.
struct CommandFailed(String);

/// The active watches, one task each. Their output is serialized through a channel.
struct Watches {
    tasks: JoinSet<Result<(), CommandFailed>>,
    sender: mpsc::Sender<Message>,
    messages: mpsc::Receiver<Message>,
    /// Notified to request a progress notification.
    progress: Arc<Notify>,
    /// Kubernetes formats print a deleted object, which only the previous pair holds.
    needs_prev_kv: bool,
}

impl Watches {
    fn new(needs_prev_kv: bool) -> Self {
        let (sender, messages) = mpsc::channel(1);
        Self {
            tasks: JoinSet::new(),
            sender,
            messages,
            progress: Arc::new(Notify::new()),
            needs_prev_kv,
        }
    }

    fn start(
        &mut self,
        client: &Client,
        mut request: WatchCreateRequest,
        command: Vec<OsString>,
        resync: bool,
    ) {
        let (client, sender) = (client.clone(), self.sender.clone());
        request.prev_kv |= self.needs_prev_kv;
        let progress = self.progress.clone();
        self.tasks.spawn(async move {
            let mut watcher = match client.watch(request.clone()).await {
                Ok(watcher) => watcher,
                Err(error) => {
                    deliver(&sender, Err(error)).await;
                    return Ok(());
                }
            };
            while let Some(response) = next(&mut watcher, &progress).await.transpose() {
                if let (true, Err(WatchError::Compacted { wanted, compacted, .. })) =
                    (resync, &response)
                {
                    let gap = (*wanted, *compacted);
                    match resynchronize(&client, &request, gap, &sender, &command).await? {
                        Ok(again) => watcher = again,
                        Err(error) => {
                            deliver(&sender, Err(error)).await;
                            return Ok(());
                        }
                    }
                    continue;
                }
                let events = response.as_ref().ok().filter(|_| !command.is_empty()).cloned();
                let over = response.is_err();
                deliver(&sender, response).await;
                if over {
                    break;
                }
                if let Some(response) = events {
                    run_command(&command, response).await?;
                }
            }
            Ok(())
        });
    }

    /// Prints the next response. If that ends its watch, returns `Some` with whether the server
    /// canceled the watch.
    async fn print_next(
        &mut self,
        session: &Session,
        context: &mut Context,
    ) -> Result<Option<bool>, Failure> {
        tokio::select! {
            biased;
            Some(Message { response, printed }) = self.messages.recv() => {
                let over = response.as_ref().err();
                let over = over.map(|error| !matches!(error, WatchError::Failed(_)));
                print(response, session, context)?;
                context.out.flush()?;
                // The task may have been aborted.
                let _ = printed.send(());
                Ok(over)
            }
            Some(ended) = self.tasks.join_next() => match ended {
                Ok(Err(CommandFailed(text))) => {
                    complain(&text);
                    Err(Failure::Quiet(Exit::Error))
                }
                _ => Ok(None),
            },
            else => std::future::pending().await,
        }
    }
}

/// In native mode, warns when no reachable endpoint has a leader. Without the warning, a stalled
/// watch looks like an idle one.
async fn monitor_leader(session: &Session) -> Infallible {
    if session.voice == Voice::Original {
        return std::future::pending().await;
    }
    let (mut pause, mut said) = (session.timeout().max(Duration::from_millis(1)), false);
    loop {
        tokio::time::sleep(pause).await;
        match diagnose_no_leader(&session.client, session.timeout()).await {
            Some(why) if !said => {
                complain(&format!(
                    "note: no reachable member has a leader; the watch keeps retrying ({why})\n"
                ));
                said = true;
            }
            None if said => {
                complain("note: a member with a leader is reachable again\n");
                said = false;
            }
            _ => {}
        }
        pause = pause.max(LEADER_PROBE_INTERVAL);
    }
}

/// Recovers from a compaction: prints a note, delivers every current key as a put, and watches from
/// that revision. Deletions in the gap are not reported.
async fn resynchronize(
    client: &Client,
    request: &WatchCreateRequest,
    (wanted, compacted): (i64, i64),
    sender: &mpsc::Sender<Message>,
    command: &[OsString],
) -> Result<Result<Watcher, WatchError>, CommandFailed> {
    complain(&format!(
        "note: revisions {wanted} to {} were compacted; printing the current keys, without the deletions in that gap\n",
        compacted - 1
    ));
    let range = RangeRequest {
        key: request.key.clone(),
        range_end: request.range_end.clone(),
        ..RangeRequest::default()
    };
    let mut pages = client.pages(range, None).expect("the range is in ascending key order");
    let mut revision = 0;
    loop {
        let page = match pages.next().await {
            Ok(Some(page)) => page,
            Ok(None) => break,
            Err(error) => return Ok(Err(WatchError::Failed(error))),
        };
        if revision == 0 {
            revision = page.header.unwrap_or_default().revision;
        }
        let put = |pair| Event { r#type: EventType::Put as i32, kv: Some(pair), prev_kv: None };
        let response = WatchResponse {
            header: page.header,
            events: page.kvs.into_iter().map(put).collect(),
            ..WatchResponse::default()
        };
        if response.events.is_empty() {
            continue;
        }
        deliver(sender, Ok(response.clone())).await;
        if !command.is_empty() {
            run_command(command, response).await?;
        }
    }
    let request = WatchCreateRequest { start_revision: revision + 1, ..request.clone() };
    Ok(client.watch(request).await)
}

/// Sends a response to the printer, and waits until it is printed.
async fn deliver(sender: &mpsc::Sender<Message>, response: Result<WatchResponse, WatchError>) {
    let (printed, done) = oneshot::channel();
    if sender.send(Message { response, printed }).await.is_ok() {
        // The channel closes only when the program is exiting.
        let _ = done.await;
    }
}

async fn next(
    watcher: &mut Watcher,
    progress: &Notify,
) -> Result<Option<WatchResponse>, WatchError> {
    loop {
        tokio::select! {
            response = watcher.next() => return response,
            () = progress.notified() => watcher.request_progress(),
        }
    }
}

fn print(
    response: Result<WatchResponse, WatchError>,
    session: &Session,
    context: &mut Context,
) -> Result<(), Failure> {
    let response = match response {
        Ok(response) => response,
        Err(error) => {
            context.out.flush()?;
            let why = reason(&error, session.voice);
            if let (WatchError::Failed(_), Voice::Ours) = (&error, session.voice) {
                complain(&format!("Error: {}\n", bracketed("watch failed", &why)));
                return Ok(());
            }
            complain(&format!("{}\n", bracketed("watch was canceled", &why)));
            match error {
                // For a rejected watch, clientv3 reports only that it was canceled.
                WatchError::Canceled { reply, .. }
                    if session.voice == Voice::Original && reply.created =>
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
            complain(&format!("progress notify: {revision}\n"));
        }
        return Ok(response
            .events
            .iter()
            .try_for_each(|event| printer.write_event(event, &mut context.out))?);
    }
    if notice {
        writeln!(context.out, "progress notify: {revision}")?;
    }
    context.show(&session.look, &response)
}

fn reason(error: &WatchError, voice: Voice) -> String {
    match (error, voice) {
        (WatchError::Compacted { .. }, Voice::Original) => errors::COMPACTED.to_owned(),
        // Use the server's text, which already includes the status code of a rejection.
        (WatchError::Canceled { reply, .. }, Voice::Original)
            if !reply.cancel_reason.is_empty() =>
        {
            reply.cancel_reason.clone()
        }
        (WatchError::Canceled { status, .. }, _) => status.message.clone(),
        (WatchError::Failed(error), _) => words(error, voice),
        (WatchError::Compacted { .. }, Voice::Ours) => error.to_string(),
    }
}

async fn run_command(command: &[OsString], response: WatchResponse) -> Result<(), CommandFailed> {
    let revision = response.header.unwrap_or_default().revision;
    for event in response.events {
        let (words, variables) = (command.to_vec(), variables(revision, &event));
        let text = match exec::run_in_background(&words, &variables, false).await {
            Ok(()) => continue,
            Err(ended) => ended.to_string(),
        };
        let words: Vec<_> = command.iter().map(|word| quoted(word.as_bytes())).collect();
        return Err(CommandFailed(format!("command [{}] error ({text})\n", words.join(" "))));
    }
    Ok(())
}

fn variables(revision: i64, event: &Event) -> [(&'static str, OsString); 4] {
    let pair = event.kv.clone().unwrap_or_default();
    [
        ("ETCD_WATCH_REVISION", revision.to_string().into()),
        ("ETCD_WATCH_EVENT_TYPE", quoted(event_name(event).as_bytes()).into()),
        ("ETCD_WATCH_KEY", quoted(&pair.key).into()),
        ("ETCD_WATCH_VALUE", quoted(&pair.value).into()),
    ]
}

/// Reads watch commands from stdin, one per line, until the input ends.
fn interactive(args: &WatchArgs, named: &Named, context: &mut Context) -> Result<(), Failure> {
    let session = connect(args, context)?;
    let mut lines = lines()?;
    session.block_on(async {
        let mut watches = Watches::new(context.kubernetes.is_some());
        let mut monitor = std::pin::pin!(monitor_leader(&session));
        loop {
            tokio::select! {
                line = lines.recv() => {
                    let Some(line) = line else {
                        let text = "error reading watch request line: EOF";
                        return Err(Failure::with(Exit::InvalidInput, text));
                    };
                    run_line(config::strip_bom(&line), named, &session, &mut watches)?;
                }
                printed = watches.print_next(&session, context) => { printed?; }
                never = &mut monitor => match never {},
            }
        }
    })
}

/// Reads lines from stdin on another thread, because reads can block.
fn lines() -> Result<mpsc::Receiver<Vec<u8>>, Failure> {
    let (sender, lines) = mpsc::channel(1);
    let read = move || {
        let mut stdin = std::io::stdin().lock();
        loop {
            let mut line = Vec::new();
            match stdin.read_until(b'\n', &mut line) {
                Ok(_) if line.pop_if(|end| *end == b'\n').is_some() => {
                    if sender.blocking_send(line).is_err() {
                        return;
                    }
                }
                _ => return,
            }
        }
    };
    let thread = std::thread::Builder::new().spawn(read);
    thread
        .map_err(|error| Failure::error(format!("cannot start a thread to read stdin: {error}")))?;
    Ok(lines)
}

/// Runs one interactive command, or reports why it is invalid.
fn run_line(
    line: &[u8],
    named: &Named,
    session: &Session,
    watches: &mut Watches,
) -> Result<(), Failure> {
    let shown = String::from_utf8_lossy(line);
    let words = split::words(line).map_err(|error| Failure::with(Exit::InvalidInput, error))?;
    match words.first().map(|word| word.as_bytes()) {
        None => complain(&format!("Invalid command: {shown} (watch and progress supported)\n")),
        Some(b"watch") if words.len() < 2 && named.key.is_none() => {
            complain(&format!("Invalid command {shown} (command type or key is not provided)\n"));
        }
        Some(b"watch") => {
            let (args, (keys, command)) = typed(&words[1..], named).map_err(Failure::args)?;
            match args.request(&args.keys(keys, &command, named, session.voice)) {
                Ok(request) => watches.start(&session.client, request, command, args.resync),
                Err(error) => complain(&format!("Invalid command {shown} ({error})\n")),
            }
        }
        Some(b"progress") => watches.progress.notify_one(),
        Some(_) => complain(&format!("Invalid command {shown} (only support watch)\n")),
    }
    Ok(())
}

fn typed(words: &[OsString], named: &Named) -> Result<(WatchArgs, Split), String> {
    watch_args::ends_in_separator(words)?;
    let (args, _) = cobra::read_flags::<WatchArgs>(words)?;
    let split = watch_args::of_line(words, &args.args, named)?;
    Ok((args, split))
}
