//! `export`: writes keys and their leases as NDJSON, or keys as a YAML map.

use std::ffi::OsString;

use crate::cmd::analysis::k8s::TaskError;
use crate::cmd::analysis::{ExportFlags, SummaryFormat};
use crate::cmd::ctl::long_replay::FOR_DELETED;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::{Error, formats};
use crate::ops::analysis::{AnalysisError, LongReplay};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "export [options] [prefix...]",
    after_help = "All keys come from one revision. Values are exported as stored, including \
                  Secrets. `ekctl import` reads the result. If you edit the file, import it with \
                  --skip-checksum, which does not notice missing lines.",
    after_long_help = "  ekctl export --prefix /app/ --out app.ndjson\n  \
                       ekctl export --prefix /app/ --format yaml --out app.yaml\n  \
                       ekctl export --deleted --exact-key /app/config | ekctl import",
    arg = formats::summary()
)]
pub(crate) struct ExportArgs {
    #[command(flatten)]
    flags: ExportFlags,
    /// Accept an export that is empty, or lacks an --exact-key
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &ExportArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (export, _) = args.flags.prepare(&args.args, 0, args.force).map_err(Error::usage)?;
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    // An export of live keys reads the history only for a hint about a missing key.
    let long_replay = if args.flags.deleted { FOR_DELETED } else { LongReplay::Refuse };
    let source = session.source(&export.selector, export.revision)?.on_long_replay(long_replay);
    match export.run(&source, format, &mut context.out) {
        Err(TaskError::Source(error)) => Err(session.explain_read(error, &export.selector)),
        result => Ok(result.map(drop)?),
    }
}

/// Converts the error of an online analysis to a message with a hint.
pub(in crate::cmd::ctl) fn explain(error: AnalysisError, session: &CtlSession) -> Error {
    let hint = match error {
        AnalysisError::Rpc(error) => return session.explain_request(error),
        AnalysisError::Output(error) => return error.into(),
        AnalysisError::Watch(error) => return session.advise_watch(&error),
        AnalysisError::Proxy => {
            "list a member in --endpoints; a proxy works only if it lets the user read all keys"
        }
        AnalysisError::LongReplay => "run ekutl on a snapshot",
        AnalysisError::WatchClosed => "run the command again",
        AnalysisError::WatchTimeout => "raise --command-timeout, or run ekutl on a snapshot",
    };
    Error::new(error).hint(hint)
}
