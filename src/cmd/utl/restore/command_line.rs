//! Builds the restore commands that a dry run and a refusal print.

use std::path::Path;

use super::static_pod::StaticPod;
use super::{RestoreArgs, UtlContext, is_given};
use crate::base::excerpt::Url;
use crate::base::text::shell::{quote, quote_path};
use crate::doctor::repair::bump_flags;
use crate::maintain::InitialCluster;
use crate::recovery::preflight::RestoreDecision;

/// The flags that differ between the hosts of a cluster.
pub(super) const MEMBER_FLAGS: [&str; 2] = ["name", "initial-advertise-peer-urls"];

pub(super) fn names_a_member(context: &UtlContext) -> bool {
    MEMBER_FLAGS.iter().any(|flag| is_given(flag, context))
}

/// Returns the user's command without the flags `omitted`, and without those of a dry run.
pub(super) fn without(omitted: &[&str], args: &RestoreArgs, context: &UtlContext) -> String {
    let mut words = vec!["ekutl snapshot restore".to_owned()];
    words.extend(args.args.iter().map(|it| quote_path(Path::new(it))));
    for given in &context.given {
        let name = given.name.as_str();
        if omitted.contains(&name) || ["dry-run", "write-out"].contains(&name) {
            continue;
        }
        if name == "config"
            && let Some(pod) = pod_to_stop(args)
        {
            words.push(format!("--config={}", quote_path(&pod.parked)));
            continue;
        }
        words.extend(given.canonical().iter().map(|it| quote(&it.to_string_lossy())));
    }
    words.join(" ")
}

/// Returns the static Pod whose manifest moves between a dry run and the restore.
pub(super) fn pod_to_stop(args: &RestoreArgs) -> Option<StaticPod> {
    if args.dry_run { StaticPod::of(args.config.as_deref()?) } else { None }
}

/// Returns the user's command with the members, the token and the bump spelled out.
pub(super) fn complete(
    cluster: &InitialCluster,
    decision: &RestoreDecision,
    args: &RestoreArgs,
    context: &UtlContext,
) -> String {
    let mut omitted = vec!["initial-cluster", "initial-cluster-token"];
    if decision.bump > 0 {
        omitted.extend(["bump-revision", "mark-compacted"]);
    }
    let mut line = without(&omitted, args, context);
    if args.member.is_empty() {
        line += &format!(" --initial-cluster {}", quote(&entries(cluster)));
    }
    format!("{line} {}", flags(decision))
}

/// Returns the token and any bump. An old etcdutl has no `--bump-revision`, so 0 is left out.
pub(super) fn flags(decision: &RestoreDecision) -> String {
    let token = format!("--initial-cluster-token {}", quote(&decision.token));
    match decision.bump {
        0 => token,
        bump => format!("{token} {}", bump_flags(bump)),
    }
}

/// Returns the flags that name one member of `cluster`.
pub(super) fn member_flags(cluster: &InitialCluster, name: &str) -> String {
    let urls = Url::join(&peer_urls(cluster, name), ",");
    format!("--name {} --initial-advertise-peer-urls {}", quote(name), quote(&urls))
}

/// Returns the value of `--initial-cluster`, without passwords.
pub(super) fn entries(cluster: &InitialCluster) -> String {
    let of_member =
        |name| peer_urls(cluster, name).into_iter().map(move |url| format!("{name}={url}"));
    Vec::from_iter(cluster.names().flat_map(of_member)).join(",")
}

fn peer_urls(cluster: &InitialCluster, name: &str) -> Vec<Url> {
    cluster.urls(name).unwrap_or_default().iter().map(|url| Url::new(url.to_string())).collect()
}
