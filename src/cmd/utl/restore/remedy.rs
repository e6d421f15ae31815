//! Words the refusal of a restore in place, with the command that every host can run instead.

use std::path::Path;

use super::{Context, RestoreArgs, is_given};
use crate::base::excerpt::Url;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::Error;
use crate::doctor::repair::bump_flags;
use crate::maintain::InitialCluster;
use crate::recovery::preflight::{Decision, Harm, OldCluster, Request};

/// The flags that a remedy sets.
const REPLACED: [&str; 4] =
    ["initial-cluster", "initial-cluster-token", "bump-revision", "mark-compacted"];

/// Returns how to avoid `harms`.
pub(super) fn hints(
    harms: &[Harm],
    request: &Request<'_>,
    old: &OldCluster,
    args: &RestoreArgs,
    context: &Context,
) -> Result<Vec<String>, Error> {
    let mut hints = Vec::new();
    let is_identity = |harm: &Harm| matches!(harm, Harm::OtherMember { .. });
    if let Some(former) = &old.other_member {
        hints.push(format!(
            "if this is the host of {former}, restore with --name {} --initial-advertise-peer-urls {}",
            quote(former),
            quote(&Url::join(&peer_urls(request.cluster, former), ","))
        ));
    }
    if !harms.iter().all(is_identity) {
        let remedy = request.remedy(old)?;
        hints.push(match (request.has_peers(), old.has_peers) {
            (true, _) => for_every_host(request.cluster, &remedy, args, context),
            (false, true) => format!("restore with {}", flags(&remedy)),
            (false, false) => format!("restore with {}", bump_flags(remedy.bump)),
        });
    }
    Ok(hints)
}

/// Returns the hint that gives all hosts the same bump and token.
pub(super) fn for_every_host(
    cluster: &InitialCluster,
    remedy: &Decision,
    args: &RestoreArgs,
    context: &Context,
) -> String {
    let start = "on every host, also where a restore has succeeded,";
    let names_a_host = ["name", "initial-advertise-peer-urls"].map(|it| is_given(it, context));
    if args.config.is_none() {
        return format!("{start} restore with {}", flags(remedy));
    }
    if names_a_host.contains(&true) {
        let list = quote(&entries(cluster));
        return format!("{start} restore with --initial-cluster {list} {}", flags(remedy));
    }
    let kept = context.given.iter().filter(|given| !REPLACED.contains(&&*given.name));
    let kept = kept.flat_map(|given| given.canonical()).map(|it| quote(&it.to_string_lossy()));
    let words = Vec::from_iter(args.args.iter().map(|it| quote_path(Path::new(it))).chain(kept));
    format!(
        "{start} run:\n  ekutl snapshot restore {} --initial-cluster {} {}",
        words.join(" "),
        quote(&entries(cluster)),
        flags(remedy)
    )
}

pub(super) fn flags(remedy: &Decision) -> String {
    format!("--initial-cluster-token {} {}", quote(&remedy.token), bump_flags(remedy.bump))
}

/// Returns the value of `--initial-cluster`, without passwords.
fn entries(cluster: &InitialCluster) -> String {
    let of_member =
        |name| peer_urls(cluster, name).into_iter().map(move |url| format!("{name}={url}"));
    Vec::from_iter(cluster.names().flat_map(of_member)).join(",")
}

fn peer_urls(cluster: &InitialCluster, name: &str) -> Vec<Url> {
    cluster.urls(name).unwrap_or_default().iter().map(|url| Url::new(url.to_string())).collect()
}
