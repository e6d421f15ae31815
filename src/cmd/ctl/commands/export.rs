//! `export`: writes keys and their leases as NDJSON.

use std::ffi::OsString;

use crate::client::analysis::{AnalysisError, export};
use crate::cmd::analysis::{ExportFlags, SummaryFormat};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "export [options]",
    after_help = "All keys come from one revision. Values are exported as stored, including \
                  Secrets. `ekctl import` reads the result.",
    after_long_help = "  ekctl export --prefix /app/ --out app.ndjson\n  \
                       ekctl export --deleted --exact-key /app/config | ekctl import"
)]
pub struct ExportArgs {
    #[command(flatten)]
    flags: ExportFlags,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &ExportArgs, context: &mut Context) -> Result<(), Failure> {
    if !args.args.is_empty() {
        return Err(Failure::args("export takes no arguments; use --prefix, --exact-key or --out"));
    }
    let selection = args.flags.selection().map_err(Failure::args)?;
    let session = context.connect()?;
    let format = SummaryFormat::of(session.look.format)?;
    let mut target = args.flags.target().map_err(Failure::error)?;
    let (client, progress) = (session.patient(), target.progress(context.voice));
    let out = target.writer(&mut context.out);
    let exported = session
        .block_on(export(&client, &selection, out, &|done, total| progress.update(done, total)));
    drop(progress);
    let summary = exported.map_err(|error| match (error, &target.file) {
        (AnalysisError::Output(error), Some(file)) => Failure::error(file.describe(&error)),
        (error, _) => explain(error, &session),
    })?;
    target.finish(&summary, format, &mut context.out, Failure::error)
}

/// Converts the error of an online analysis to a message with a hint.
pub(super) fn explain(error: AnalysisError, session: &Session) -> Failure {
    let hint = match error {
        AnalysisError::Rpc(error) => {
            let call = session.call::<std::convert::Infallible>("KV/Range", async { Err(error) });
            let Err(failure) = session.block_on(call);
            return failure;
        }
        AnalysisError::Output(error) => return error.into(),
        AnalysisError::Watch(_) | AnalysisError::Input(_) => {
            return Failure::error(error.to_string());
        }
        AnalysisError::WatchClosed => "run the command again",
        AnalysisError::WatchTimeout => "raise --command-timeout, or run ekutl on a snapshot",
        AnalysisError::Contended { .. } => "stop that client, or remove the key from the export",
        AnalysisError::TooLarge { .. } => {
            "raise --max-request-bytes on the server and on ekctl; a value just under the limit \
             needs --overwrite"
        }
    };
    Failure::error(format!("{error}\nhint: {hint}"))
}
