//! One restore with its open input: what it would write, and the command line that repeats it.

use std::path::Path;
use std::time::SystemTime;

use super::source::{self, Reading};
use super::{Mode, RestoreArgs, UtlContext, is_given};
use crate::base::text::shell::quote;
use crate::cmd::Error;
use crate::maintain::InitialCluster;
use crate::recovery::preflight::{
    OldCluster, RestoreDecision, RestoreRequest, WrongToken, has_data_suffix,
};

pub(super) struct RestoreJob<'a> {
    pub(super) args: &'a RestoreArgs,
    pub(super) context: &'a UtlContext,
    pub(super) reading: Reading<'a>,
    pub(super) source: source::Opened,
    pub(super) request: RestoreRequest<'a>,
}

impl<'a> RestoreJob<'a> {
    /// Opens `input`, whose separate WAL directory is `wal_dir`, for the member `name`.
    pub(super) fn open(
        input: &'a Path,
        wal_dir: Option<&'a Path>,
        cluster: &'a InitialCluster,
        name: &'a str,
        args: &'a RestoreArgs,
        context: &'a UtlContext,
    ) -> Result<Self, Error> {
        let has_peers = cluster.names().nth(1).is_some();
        let reading = Reading {
            input,
            wal_dir,
            has_other_hosts: has_peers && args.member.is_empty() && context.mode == Mode::Native,
            drops_history: args.mark_compacted || (has_peers && plans_bump(args, context)),
        };
        let source = source::open(reading, args, context)?;
        let content = source.checked.content(&context.reader.opening)?;
        if reading.has_other_hosts && source::depends_on_the_time(args) {
            return Err(Error::usage(
                "an age, or the latest state of a continuous backup, can give each member another \
                 revision",
            )
            .hint(format!(
                "on every host, choose the revision with --to-rev {}",
                content.revision
            )));
        }
        let is_explicit = context.mode == Mode::Compat || is_given("bump-revision", context);
        let request = RestoreRequest {
            cluster,
            name,
            token: &args.initial_cluster_token,
            bump: is_explicit.then_some(args.bump_revision),
            content,
            sha256: if has_peers { source.sha256(args, context)? } else { None },
            now: SystemTime::now(),
        };
        Ok(Self { args, context, reading, source, request })
    }

    /// Chooses the bump and the token. `old` is the data that a server has used in the target.
    pub(super) fn decide(&mut self, old: Option<&OldCluster>) -> Result<RestoreDecision, Error> {
        if self.request.has_peers() && plans_bump(self.args, self.context) {
            self.request.bump = Some(self.remedy(&old.cloned().unwrap_or_default())?.bump);
        }
        if self.request.choose_bump(old).0 > 0 {
            self.read_as_bumped()?;
        }
        self.request.decide(old).map_err(explain_token)
    }

    /// Returns a bump and a token that pass `old`.
    pub(super) fn remedy(&mut self, old: &OldCluster) -> Result<RestoreDecision, Error> {
        self.read_as_bumped()?;
        Ok(self.request.remedy(old)?)
    }

    /// With `--mark-compacted`, a continuous backup gives other bytes. A token that is printed with
    /// that flag must be derived from those.
    fn read_as_bumped(&mut self) -> Result<(), Error> {
        if !self.request.has_peers() || self.reading.drops_history || !self.source.is_continuous {
            return Ok(());
        }
        self.reading.drops_history = true;
        self.source = source::open(self.reading, self.args, self.context)?;
        self.request.content = self.source.checked.content(&self.context.reader.opening)?;
        self.request.sha256 = self.source.sha256(self.args, self.context)?;
        Ok(())
    }
}

/// Returns whether a dry run of several members is free to choose their bump. Otherwise it checks
/// the line that it was given.
fn plans_bump(args: &RestoreArgs, context: &UtlContext) -> bool {
    args.dry_run
        && !is_given("bump-revision", context)
        && !has_data_suffix(&args.initial_cluster_token)
}

fn explain_token(error: WrongToken) -> Error {
    Error::new(&error)
        .hint("copy the backup from the host that printed the token, and use the flags it printed")
        .hint(format!(
            "to begin another restore of every member, use --initial-cluster-token {}",
            quote(&error.base)
        ))
}
