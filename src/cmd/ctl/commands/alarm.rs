//! `alarm`: lists and clears alarms.

use std::ffi::OsString;

use crate::client::Client;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::{Error, formats};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmResponse, AlarmType};

#[derive(Debug, clap::Args)]
#[command(arg = formats::response())]
pub(crate) struct Alarm {
    #[command(subcommand)]
    pub command: AlarmCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum AlarmCommand {
    /// Clear every active alarm
    #[command(override_usage = "disarm")]
    #[command(after_long_help = "  ekctl alarm disarm")]
    Disarm(AlarmArgs),
    /// Show the active alarms
    #[command(override_usage = "list")]
    #[command(after_long_help = "  ekctl alarm list")]
    List(AlarmArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct AlarmArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// Returns the request that lists all alarms of all members.
pub(crate) fn every() -> AlarmRequest {
    AlarmRequest { action: AlarmAction::Get as i32, member_id: 0, alarm: AlarmType::None as i32 }
}

pub(crate) fn run(args: &Alarm, context: &mut CtlContext) -> Result<(), Error> {
    let (name, disarm, args) = match &args.command {
        AlarmCommand::Disarm(args) => ("disarm", true, args),
        AlarmCommand::List(args) => ("list", false, args),
    };
    if !args.args.is_empty() {
        return Err(Error::usage(format!("alarm {name} command accepts no arguments")));
    }
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    let response = session.block_on(async {
        let list = session.run_logged_async(RpcName::ALARM, client.alarm(every())).await?;
        if disarm { clear(&session, &client, list).await } else { Ok(list) }
    })?;
    context.show(&session.output, &response)
}

/// Clears the alarms one at a time and returns them. As in clientv3, the response has no header.
async fn clear(
    session: &CtlSession,
    client: &Client,
    list: AlarmResponse,
) -> Result<AlarmResponse, Error> {
    let mut cleared = AlarmResponse::default();
    for alarm in list.alarms {
        let request = AlarmRequest {
            action: AlarmAction::Deactivate as i32,
            member_id: alarm.member_id,
            alarm: alarm.alarm,
        };
        let response = session.run_logged_async(RpcName::ALARM, client.alarm(request)).await?;
        cleared.alarms.extend(response.alarms);
    }
    Ok(cleared)
}
