//! `member restart`: restarts the members one at a time through the user's command.

mod failure;
mod hook;
mod progress;

use std::ffi::OsString;
use std::path::Path;

use progress::RestartPrinter;

use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::base::go::flags::GoDuration;
use crate::client::members::display_name;
use crate::cmd::Error;
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::catch_up::reject_placeholder;
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::{CtlContext, Setup};
use crate::cmd::output::single_line;
use crate::deployment::load_workload;
use crate::deployment::storage::DataPersistence;
use crate::ops::restart::{RestartEvent, RestartOptions, RollingRestart};
use crate::pb::etcdserverpb::Member;

#[derive(Debug, clap::Args)]
pub(crate) struct RestartArgs {
    /// Limit the command, and each wait for the members, to this long
    #[arg(long, value_name = "duration", default_value = "10m")]
    wait: GoDuration,
    /// Print the order and the checks, and run no command
    #[arg(long)]
    dry_run: bool,
    /// Accept the outage of one or two voters, and data that ends with its container or Pod
    #[arg(long)]
    force: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings")]
    metrics_urls: Vec<String>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &RestartArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (names, command) = split_at_dash(&args.args, &context.words);
    if command.is_empty() && !args.dry_run {
        return Err(Error::usage("the command that restarts a member is missing").hint(
            "write it after --, as in -- sh -c 'ssh $EKCTL_MEMBER_HOST sudo systemctl restart etcd'",
        ));
    }
    if let [line] = command
        && line.as_encoded_bytes().contains(&b' ')
        && !Path::new(line).exists()
    {
        return Err(Error::usage("the command is one word with spaces, and no shell runs it")
            .hint("write sh -c before it"));
    }
    if args.wait.0 <= 0 {
        return Err(Error::usage("--wait must be positive"));
    }
    if !context.globals.member.is_empty() {
        return Err(Error::usage("--member does not choose the members to restart")
            .hint("write their names before --, without a flag"));
    }
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    reject_placeholder(&session)?;
    if !args.dry_run {
        session.client.check_writable("member restart").map_err(|error| session.advise(&error))?;
    }
    session.block_on(session.wait_until_ready())?;
    let client = session.client_with_timeout().wait_for_ready(false);
    let names: Vec<_> = names.iter().map(|name| name.to_string_lossy().into_owned()).collect();
    let metrics_urls = Url::list(&args.metrics_urls.join(","));
    let options = RestartOptions {
        names: &names,
        force: args.force,
        wait: args.wait.wait(),
        metrics_urls: &metrics_urls,
    };
    let mut restart = session
        .block_on(RollingRestart::new(&client, options))
        .map_err(|error| failure::explain(error, args, &session))?;
    if !args.force {
        refuse_volatile_storage(restart.pending(), &setup)?;
    }
    let mut printer = RestartPrinter::new(args.dry_run, restart.pending().len(), &session);
    let mut report = |event: RestartEvent<'_>| printer.print(event, &mut context.out);
    let result = if args.dry_run {
        session.block_on(restart.preview(&mut report))
    } else {
        let mut stop = session.block_on(async { Stop::listen() })?;
        let hook = async |member: &Member| hook::run(command, member, args.wait).await;
        session.block_on(restart.execute(hook, stop.wanted(), &mut report))
    };
    drop(printer);
    result.map_err(|error| {
        let error = failure::explain(error, args, &session);
        failure::add_outcome(error, &restart, command, &session, context)
    })
}

/// Splits the arguments into the names and the command. `line` has all words as typed.
fn split_at_dash<'a>(args: &'a [OsString], line: &[OsString]) -> (&'a [OsString], &'a [OsString]) {
    // An earlier `--` can be the value of a flag.
    let tails = (0..line.len()).filter(|at| line[*at] == "--").map(|at| &line[at + 1..]);
    let length = tails.filter(|tail| args.ends_with(tail)).map(<[OsString]>::len).max();
    args.split_at(args.len() - length.unwrap_or(0))
}

/// A member that comes back without its data cannot join again.
fn refuse_volatile_storage(members: &[Member], setup: &Setup) -> Result<(), Error> {
    let mut findings = Findings::default();
    for member in members {
        let Some(service) = setup.routes.service_of(member) else { continue };
        let settings = load_workload(&service.workload);
        let data = settings.ok().and_then(|settings| settings.own_data_dir());
        if let DataPersistence::Volatile(kind) =
            DataPersistence::of(&service.workload, data.as_deref())
        {
            let name = single_line(&display_name(member));
            let text = format!("the data of {name} is on {kind}, so a restart can erase it");
            findings.refuse(Diagnostic::new(text).hint("if your command keeps it, pass --force"));
        }
    }
    findings.refuse_or_warn().map(drop)
}
