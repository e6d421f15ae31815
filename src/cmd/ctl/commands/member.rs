//! `member`: lists and changes cluster members.

mod checks;
mod restart;

use std::ffi::OsString;
use std::io::Write;
use std::ops::ControlFlow;
use std::os::unix::ffi::OsStrExt;
use std::time::Instant;

use checks::CheckArgs;
use restart::RestartArgs;

use super::get::serializable;
use crate::base::go::flags::{GoDuration, quoted};
use crate::client::choice::is_proxy_list;
use crate::client::{self, Client, reconfigure};
use crate::cmd::ctl::catch_up::reject_placeholder;
use crate::cmd::ctl::session::{CtlContext, CtlSession, MemberRef, RpcName};
use crate::cmd::output::member::ChangedMember;
use crate::cmd::output::{OutputFormat, single_line, warn};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit, Mode, formats};
use crate::maintain::PeerUrl;
use crate::ops::membership::{ProposedChange, await_learner};
use crate::ops::survey::{Census, is_from_only_voter};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse,
    MemberPromoteRequest, MemberPromoteResponse, MemberRemoveRequest, MemberRemoveResponse,
    MemberUpdateRequest,
};

#[derive(Debug, clap::Args)]
#[command(arg = formats::member_change())]
pub(crate) struct Member {
    #[command(subcommand)]
    pub command: MemberCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum MemberCommand {
    /// Register a new member and print the settings to start it with
    #[command(override_usage = "add <memberName> [options]")]
    #[command(
        after_long_help = "  ekctl member add etcd-4 --peer-urls https://etcd-4:2380 --learner"
    )]
    Add(AddArgs),
    /// Take a member out of the cluster permanently
    ///
    /// Select the member by its hexadecimal ID. ekctl also accepts its name, and refuses if the
    /// other voters would have no quorum.
    #[command(override_usage = "remove <member>")]
    #[command(
        after_long_help = "  ekctl member remove 8211f1d0f64f3269\n  ekctl member remove etcd-3 --dry-run"
    )]
    Remove(MemberArgs),
    /// Change the peer URLs of a member
    ///
    /// Select the member by its hexadecimal ID. ekctl also accepts its name.
    #[command(override_usage = "update <member> [options]")]
    #[command(
        after_long_help = "  ekctl member update 8211f1d0f64f3269 --peer-urls https://etcd-5:2380"
    )]
    Update(UpdateArgs),
    /// Show the members and their URLs
    ///
    /// Each line has the ID, status, name, peer URLs, client URLs and whether the member is a
    /// learner.
    #[command(override_usage = "list", arg = formats::list())]
    #[command(after_long_help = "  ekctl member list -w table")]
    List(ListArgs),
    /// Turn a learner into a voting member
    ///
    /// Select the member by its hexadecimal ID. ekctl also accepts its name, and refuses if the
    /// learner is down or behind, or if the new quorum would need a member that does not work.
    #[command(override_usage = "promote <member>")]
    #[command(after_long_help = "  ekctl member promote 8211f1d0f64f3269 --wait 2m")]
    Promote(PromoteArgs),
    /// Restart the members one at a time with a command of yours
    ///
    /// The command runs once for each named member, or for all, with the leader last. It gets
    /// EKCTL_MEMBER_NAME, EKCTL_MEMBER_ID and EKCTL_MEMBER_HOST, and may return before the member
    /// stops. ekctl first waits until the cluster can lose the member, and afterwards until the
    /// member has restarted and caught up. The first failure ends the run, and so does a member
    /// that is down and not named.
    ///
    /// A member that fails some seconds after its start passes, so try a new setting on one member
    /// first.
    #[command(
        override_usage = "restart [options] [member...] -- <command>...",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekctl member restart --dry-run
  ekctl member restart -- sh -c 'ssh $EKCTL_MEMBER_HOST sudo systemctl restart etcd'
  ekctl member restart etcd-2 --container etcd-1 -- docker restart etcd-2",
        arg = formats::listing()
    )]
    Restart(RestartArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct AddArgs {
    /// URLs at which other members reach this one, separated by commas
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub peer_urls: String,
    /// Join without a vote until promoted
    #[arg(long)]
    pub learner: bool,
    /// Retry for this long while the cluster is not ready for the change
    #[arg(long, value_name = "duration", help_heading = NATIVE_ONLY)]
    wait: Option<GoDuration>,
    #[command(flatten)]
    checks: CheckArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct MemberArgs {
    /// Retry for this long while the cluster is not ready for the change
    #[arg(long, value_name = "duration", help_heading = NATIVE_ONLY)]
    wait: Option<GoDuration>,
    #[command(flatten)]
    checks: CheckArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct PromoteArgs {
    /// Retry for this long while the learner starts and catches up
    #[arg(long, value_name = "duration", help_heading = NATIVE_ONLY)]
    wait: Option<GoDuration>,
    #[command(flatten)]
    checks: CheckArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct UpdateArgs {
    /// URLs at which other members reach this one, separated by commas
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub peer_urls: String,
    #[command(flatten)]
    checks: CheckArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ListArgs {
    /// Read mode: l is linearizable; s is local and may be stale
    #[arg(long, value_name = "string", default_value = "l")]
    pub consistency: String,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &Member, context: &mut CtlContext) -> Result<(), Error> {
    match &args.command {
        MemberCommand::Add(args) => add(args, context),
        MemberCommand::Remove(args) => remove(args, context),
        MemberCommand::Update(args) => update(args, context),
        MemberCommand::List(args) => list(args, context),
        MemberCommand::Promote(args) => promote(args, context),
        MemberCommand::Restart(args) => restart::run(args, context),
    }
}

fn member_of(args: &[OsString], mode: Mode) -> Result<MemberRef, Error> {
    let [member] = args else {
        let missing = "member ID is not provided";
        let text = if args.is_empty() { missing } else { "name only one member" };
        return Err(Error::usage(text).with_compat_text(missing.to_owned()));
    };
    MemberRef::parse(member, mode)
        .map_err(|error| Error::usage(format!("bad member ID arg ({error}), expecting ID in Hex")))
}

/// Splits `--peer-urls`. As in etcdctl, the URLs are validated only after connecting.
fn split_urls(list: &str) -> Result<Vec<String>, Error> {
    if list.is_empty() {
        return Err(Error::usage("member peer urls not provided"));
    }
    Ok(list.split(',').map(ToOwned::to_owned).collect())
}

/// Rejects the peer URLs that etcd's client rejects.
fn check_urls(urls: &[String]) -> Result<(), Error> {
    let check = |url: &String| PeerUrl::parse(url).map(drop);
    urls.iter().try_for_each(check).map_err(Error::new)
}

fn add(args: &AddArgs, context: &mut CtlContext) -> Result<(), Error> {
    let name = match &args.args[..] {
        [] => return Err(Error::usage("member name not provided")),
        [name] => name,
        many => {
            let mut text = "too many arguments".to_owned();
            for word in many.iter().map(|word| word.to_string_lossy()) {
                if word.to_lowercase().starts_with("http") {
                    text.push_str(&format!(", did you mean --peer-urls={word}"));
                }
            }
            return Err(Error::usage(text));
        }
    };
    let peer_ur_ls = split_urls(&args.peer_urls)?;
    let change = Change::new(RpcName::MEMBER_ADD, "added", args.wait)?;
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    reject_placeholder(&session)?;
    check_urls(&peer_ur_ls)?;
    let proposal = if args.learner {
        ProposedChange::AddLearner(&peer_ur_ls)
    } else {
        ProposedChange::AddVoter(&peer_ur_ls)
    };
    let checked = args.checks.run(proposal, change.deadline(), &session, context)?;
    let ControlFlow::Continue(skipped) = checked else { return Ok(()) };
    let request = MemberAddRequest { peer_ur_ls, is_learner: args.learner };
    let send = async |client: &Client| client.member_add(request.clone()).await;
    let response =
        change.run(&session, context, send, |MemberListResponse { header, members }| {
            let added = members.iter().find(|member| {
                member.name.is_empty()
                    && member.is_learner == request.is_learner
                    && request.peer_ur_ls.iter().all(|url| member.peer_ur_ls.contains(url))
            });
            Some(MemberAddResponse { header, member: Some(added?.clone()), members })
        })?;
    skipped.report();
    context.show(&session.output, &response)?;
    if session.output.format == OutputFormat::Simple {
        let added = response.member.unwrap_or_default().id;
        let name = String::from_utf8_lossy(name.as_bytes());
        let mut cluster = Vec::new();
        for member in &response.members {
            let name = if member.id == added { &name } else { member.name.as_str() };
            cluster.extend(member.peer_ur_ls.iter().map(|url| format!("{name}={url}")));
        }
        let name = quoted(name.as_bytes());
        let cluster = quoted(cluster.join(",").as_bytes());
        let urls = quoted(args.peer_urls.as_bytes());
        write!(
            context.out,
            "\nETCD_NAME={name}\nETCD_INITIAL_CLUSTER={cluster}\n\
             ETCD_INITIAL_ADVERTISE_PEER_URLS={urls}\nETCD_INITIAL_CLUSTER_STATE=\"existing\"\n"
        )?;
    }
    Ok(())
}

fn remove(args: &MemberArgs, context: &mut CtlContext) -> Result<(), Error> {
    let member = member_of(&args.args, context.mode)?;
    let change = Change::new(RpcName::MEMBER_REMOVE, "removed", args.wait)?;
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    reject_placeholder(&session)?;
    let id = member.resolve(&session, None)?;
    let checked =
        args.checks.run(ProposedChange::Remove(id), change.deadline(), &session, context)?;
    let ControlFlow::Continue(skipped) = checked else { return Ok(()) };
    let send = async |client: &Client| client.member_remove(MemberRemoveRequest { id }).await;
    let response =
        change.run(&session, context, send, |MemberListResponse { header, members }| {
            let is_unlisted = members.iter().all(|member| member.id != id);
            is_unlisted.then_some(MemberRemoveResponse { header, members })
        })?;
    skipped.report();
    context.show(&session.output, &ChangedMember { id, response })
}

fn update(args: &UpdateArgs, context: &mut CtlContext) -> Result<(), Error> {
    let member = member_of(&args.args, context.mode)?;
    let peer_ur_ls = split_urls(&args.peer_urls)?;
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    check_urls(&peer_ur_ls)?;
    let id = member.resolve(&session, None)?;
    let checked =
        args.checks.run(ProposedChange::Update(id, &peer_ur_ls), None, &session, context)?;
    let ControlFlow::Continue(skipped) = checked else { return Ok(()) };
    let client = session.client_with_deadline(context.deadline());
    let request = MemberUpdateRequest { id, peer_ur_ls };
    let response = session.run_logged(RpcName::MEMBER_UPDATE, client.member_update(request))?;
    skipped.report();
    context.show(&session.output, &ChangedMember { id, response })
}

fn list(args: &ListArgs, context: &mut CtlContext) -> Result<(), Error> {
    // etcdctl's error names the value of another command's flag, which is always `l`.
    let shown = if context.mode == Mode::Native { &args.consistency } else { "l" };
    let linearizable = !serializable(&args.consistency, shown)?;
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.client_with_deadline(context.deadline());
    // In native mode, `run_current` finds a current member, or warns. Its own list then suffices,
    // and needs no quorum.
    let request =
        MemberListRequest { linearizable: linearizable && !session.behavior.checks_leader };
    let list = async |member: &Client| member.member_list(request).await;
    let (response, is_unconfirmed) = if linearizable {
        session.run_current_or_local(RpcName::MEMBER_LIST, &client, list)?
    } else {
        (session.run_logged(RpcName::MEMBER_LIST, list(&client))?, false)
    };
    let response = if session.behavior.warns && is_proxy_list(&response.members) {
        list_behind_proxy(&session, linearizable).unwrap_or(response)
    } else {
        response
    };
    context.show(&session.output, &response)?;
    // Fail if the list is unconfirmed and the others may have a quorum. Without a quorum, no member
    // can have a newer list.
    if is_unconfirmed
        && !is_from_only_voter(&response)
        && !session.block_on(Census::take(&session.client_with_timeout())).is_quorum_lost
    {
        let text = "the other voters may have a quorum, and a newer list";
        let hint = "to accept this list, pass --consistency s";
        return Err(Error::with(Exit::Conflict, text).hint(hint));
    }
    Ok(())
}

/// Asks an endpoint that is a member. Warns if there is none.
fn list_behind_proxy(session: &CtlSession, linearizable: bool) -> Option<MemberListResponse> {
    let client = session.client_with_timeout();
    let list = session.block_on(client.real_member_list(MemberListRequest { linearizable }));
    list.inspect_err(|error| {
        let failure =
            Error::from(error).map_text(|text| format!("this lists proxies, not members: {text}"));
        warn(failure.diagnostic());
    })
    .ok()
}

fn promote(args: &PromoteArgs, context: &mut CtlContext) -> Result<(), Error> {
    let member = member_of(&args.args, context.mode)?;
    let change = Change::new(RpcName::MEMBER_PROMOTE, "promoted", args.wait)?;
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    reject_placeholder(&session)?;
    if let Some(deadline) = change.deadline()
        && !args.checks.force
    {
        let client = session.client.within(session.timeout()).wait_for_ready(false);
        let wanted = args.args[0].to_string_lossy();
        session.block_on(await_learner(&client, &wanted, deadline.into())).map_err(|stray| {
            Error::new(single_line(&stray.to_string())).hint(
                "stop that etcd, because writes to it miss this cluster; `ekctl doctor` prints the \
                 next steps",
            )
        })?;
    }
    let id = member.resolve(&session, change.deadline())?;
    let checked =
        args.checks.run(ProposedChange::Promote(id), change.deadline(), &session, context)?;
    let ControlFlow::Continue(skipped) = checked else { return Ok(()) };
    let send = async |client: &Client| match args.wait {
        Some(_) => reconfigure::promote(client, id).await,
        None => client.member_promote(MemberPromoteRequest { id }).await,
    };
    let response =
        change.run(&session, context, send, |MemberListResponse { header, members }| {
            let votes = members.iter().any(|member| member.id == id && !member.is_learner);
            votes.then_some(MemberPromoteResponse { header, members })
        })?;
    skipped.report();
    context.show(&session.output, &ChangedMember { id, response })
}

/// A membership change, which `--wait` repeats.
struct Change {
    rpc: RpcName,
    /// The past participle for error messages.
    done: &'static str,
    wait: Option<(GoDuration, Instant)>,
}

impl Change {
    fn new(rpc: RpcName, done: &'static str, wait: Option<GoDuration>) -> Result<Self, Error> {
        if wait.is_some_and(|wait| wait.0 < 0) {
            return Err(Error::usage("--wait cannot be negative"));
        }
        Ok(Self { rpc, done, wait: wait.map(|wait| (wait, Instant::now() + wait.wait())) })
    }

    fn deadline(&self) -> Option<Instant> {
        self.wait.map(|(_, deadline)| deadline)
    }

    /// Sends the change. See [`reconfigure::retry`] for `applied`.
    fn run<T>(
        &self,
        session: &CtlSession,
        context: &CtlContext,
        send: impl AsyncFn(&Client) -> Result<T, client::Error>,
        applied: impl Fn(MemberListResponse) -> Option<T>,
    ) -> Result<T, Error> {
        let mut prefix = String::new();
        let result = session.run_logged(self.rpc, async {
            let Some((wait, deadline)) = self.wait else {
                return send(&session.client_with_deadline(context.deadline())).await;
            };
            let client = session.client.within(session.timeout());
            reconfigure::retry(&client, deadline, send, applied).await.inspect_err(|error| {
                if reconfigure::is_temporary(error) {
                    prefix = format!("not {} within {wait}: ", self.done);
                }
            })
        });
        result.map_err(|failure| match failure.map_text(|text| format!("{prefix}{text}")) {
            failure if failure.is(errors::UNHEALTHY) => failure.hint(
                "run `ekctl doctor`, which names any missing member and prints its repair; if a \
                 member has just started, retry with --wait 1m",
            ),
            failure => failure,
        })
    }
}
