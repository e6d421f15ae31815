//! `history`: shows every retained revision of a key.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::export::explain;
use crate::client::analysis::key_history;
use crate::cmd::analysis::{HistoryView, KubernetesArgs, KubernetesFormat};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::Context;
use crate::cmd::output::Format;
use crate::pb::mvccpb::Event;

#[derive(Debug, clap::Args)]
pub struct HistoryArgs {
    /// Show what changed from each revision to the next
    #[arg(long)]
    pub diff: bool,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &HistoryArgs, context: &mut Context) -> Result<(), Failure> {
    let [key] = &args.args[..] else { return Err(Failure::args("history takes one key")) };
    if key.is_empty() {
        return Err(Failure::args("the key must not be empty"));
    }
    context.allow_kubernetes_formats();
    let session = context.connect_for::<HistoryView<'_, Event>>()?;
    let format = KubernetesFormat::named(&session.globals.write_out);
    if args.kubernetes.is_set() && session.look.format != Format::Simple {
        return Err(Failure::args(KubernetesArgs::UNUSED));
    }
    let decode_as = format.or(args.kubernetes.is_set().then_some(KubernetesFormat::Yaml));
    let printer = decode_as.map(|format| args.kubernetes.printer(format)).transpose();
    let printer = printer.map_err(|error| Failure::args(error.to_string()))?;
    let client = session.by(context.deadline());
    let history = session.block_on(key_history(&client, key.as_bytes()));
    let history = history.map_err(|error| explain(error, &session))?;
    let view = HistoryView {
        compact_revision: history.compact_revision,
        items: &history.events,
        load: &|event: &Event| Ok(event.clone()),
        logged: None,
        diff: args.diff,
        printer: printer.as_ref(),
        as_events: format.is_some(),
    };
    context.show(&session.look, &view)
}
