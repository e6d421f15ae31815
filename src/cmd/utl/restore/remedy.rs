//! Builds the hints for a refused restore in place, with the command that every host can run
//! instead.

use super::{RestoreArgs, UtlContext, command_line};
use crate::base::text::shell::quote;
use crate::doctor::repair::bump_flags;
use crate::maintain::InitialCluster;
use crate::recovery::preflight::{OldCluster, RestoreDecision, RestoreHarm, RestoreRequest};

/// Returns how to avoid `harms`.
pub(super) fn hints(
    harms: &[RestoreHarm],
    request: &RestoreRequest<'_>,
    remedy: &RestoreDecision,
    old: &OldCluster,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Vec<String> {
    let mut hints = Vec::new();
    if let Some(former) = &old.other_member {
        let flags = command_line::member_flags(request.cluster, former);
        hints.push(format!("if this is the host of {former}, restore with {flags}"));
    }
    let has_other_harm = harms.iter().any(|harm| !matches!(harm, RestoreHarm::OtherMember { .. }));
    if has_other_harm {
        let hint = if request.has_peers() {
            for_every_host(request.cluster, remedy, args, context)
        } else if old.has_peers {
            format!("restore with {}", command_line::flags(remedy))
        } else {
            format!("restore with {}", bump_flags(remedy.bump))
        };
        hints.push(hint);
    }
    hints
}

/// Returns the hint that gives all hosts the same bump and token.
pub(super) fn for_every_host(
    cluster: &InitialCluster,
    remedy: &RestoreDecision,
    args: &RestoreArgs,
    context: &UtlContext,
) -> String {
    let start = "on every host, also where a restore has succeeded,";
    if !command_line::names_a_member(context) {
        return format!(
            "{start} run:\n  {}",
            command_line::complete(cluster, remedy, args, context)
        );
    }
    let flags = command_line::flags(remedy);
    if args.config.is_none() {
        return format!("{start} restore with {flags}");
    }
    let list = quote(&command_line::entries(cluster));
    format!("{start} restore with --initial-cluster {list} {flags}")
}
