//! Completes the names that only the cluster or the configuration file knows.

use std::ffi::OsString;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use clap::CommandFactory;

use super::cli::{Ctl, STYLE};
use super::session::CtlContext;
use crate::client::{self, Client};
use crate::cmd::config::contexts::{Contexts, config_path};
use crate::cmd::parser::{self, CompletionSlot, ParserMessage};
use crate::keys::kubernetes::{KubernetesRoot, ResourceName};
use crate::pb::etcdserverpb::MemberListRequest;

/// The time for connecting, logging in and all requests. The shell is blocked meanwhile.
const TIMEOUT: Duration = Duration::from_secs(1);
const MAX_KEYS: usize = 1000;

/// What a cluster can list.
#[derive(Debug, Clone, Copy)]
enum Subject {
    Keys,
    Members,
    Users,
    Roles,
    Leases,
    Namespaces,
    Resources,
}

/// Answers a `__complete` command line.
pub(super) fn run(words: &[OsString]) -> ParserMessage {
    parser::complete(&parser::with_help(Ctl::command()), &STYLE, words, &look_up)
}

fn look_up(slot: &CompletionSlot<'_>) -> Option<Vec<String>> {
    // Of alternatives such as `<key|prefix>`, the first decides.
    let name = slot.name.split('|').next().unwrap_or_default().trim();
    let subject = match (slot.inherited.command(), name) {
        (_, "--context")
        | ("ekctl context use" | "ekctl context show" | "ekctl context remove", "name") => {
            let saved = config_path().and_then(|file| Contexts::read(&file)).unwrap_or_default();
            return Some(saved.contexts.into_keys().collect());
        }
        ("ekctl role add", "role name") => return Some(Vec::new()),
        ("ekctl cp" | "ekctl mv", name) if !name.starts_with('-') => Subject::Keys,
        (_, "key" | "prefix" | "range_end" | "endkey") => Subject::Keys,
        (_, "--prefix" | "--exact-key") => Subject::Keys,
        (_, "member" | "--member") => Subject::Members,
        (_, "user name") => Subject::Users,
        (_, "role name") => Subject::Roles,
        (_, "leaseID" | "--lease") => Subject::Leases,
        (_, "--namespace") => Subject::Namespaces,
        // Without a cluster, the caller offers the built-in resources.
        (_, "--resource") => return ask_cluster(Subject::Resources, slot),
        _ => return None,
    };
    Some(ask_cluster(subject, slot).unwrap_or_default())
}

#[expect(clippy::disallowed_methods, reason = "completion has no files or terminal state to clean")]
fn ask_cluster(subject: Subject, slot: &CompletionSlot<'_>) -> Option<Vec<String>> {
    let deadline = Instant::now() + TIMEOUT;
    // Enforce the time limit from another thread, because request deadlines do not cover SRV
    // lookups, or a certificate file that blocks.
    let (_running, finished) = mpsc::channel::<()>();
    std::thread::spawn(move || {
        if finished.recv_timeout(TIMEOUT + TIMEOUT / 2) == Err(RecvTimeoutError::Timeout) {
            std::process::exit(1);
        }
    });
    let mut inherited = slot.inherited.clone();
    inherited.given.retain(|given| given.name != "write-out");
    inherited.set("write-out", b"simple").ok()?;
    let session = CtlContext::unattended(inherited).ok()?.connect().ok()?;
    session.block_on(list(&session.client_with_deadline(deadline), subject, slot.typed)).ok()
}

async fn list(
    client: &Client,
    subject: Subject,
    typed: &str,
) -> Result<Vec<String>, client::Error> {
    Ok(match subject {
        Subject::Keys => {
            let segments = client.next_segments(typed.as_bytes(), MAX_KEYS).await?;
            let mut names: Vec<_> = segments
                .names
                .into_iter()
                .filter_map(|name| String::from_utf8(name).ok())
                .collect();
            // For a partial list, offer the typed text too. Otherwise a shell would insert what the
            // listed names share, which can be wrong.
            if segments.is_partial {
                names.push(typed.to_owned());
            }
            names
        }
        Subject::Members => {
            let list = client.member_list(MemberListRequest { linearizable: false }).await?;
            let earlier = typed.trim_end_matches(|c| c != ',');
            let names = list.members.into_iter().map(|member| match member.name.as_str() {
                "" => format!("{earlier}{:x}", member.id),
                name => format!("{earlier}{name}"),
            });
            names.collect()
        }
        Subject::Users => client.user_list().await?.users,
        Subject::Roles => client.role_list().await?.roles,
        Subject::Leases => {
            let leases = client.lease_leases().await?.leases;
            leases.iter().map(|lease| format!("{:016x}", lease.id)).collect()
        }
        Subject::Namespaces => object_names(client, "namespaces/", typed).await,
        Subject::Resources => {
            let earlier = typed.trim_end_matches(|c| c != ',');
            let collection = "apiextensions.k8s.io/customresourcedefinitions/";
            let custom = object_names(client, collection, typed).await;
            ResourceName::built_in().map(|name| format!("{earlier}{name}")).chain(custom).collect()
        }
    })
}

/// Completes the last name in a comma-separated list with the objects of a cluster-scoped resource.
async fn object_names(client: &Client, collection: &str, typed: &str) -> Vec<String> {
    let earlier = typed.trim_end_matches(|c| c != ',');
    let mut names = Vec::new();
    for root in KubernetesRoot::default().prefixes() {
        let collection = [root, collection.as_bytes()].concat();
        let prefix = [&collection[..], &typed.as_bytes()[earlier.len()..]].concat();
        // Skip a root that fails, because the user may be allowed to read only some of them.
        let Ok(found) = client.next_segments(&prefix, MAX_KEYS).await else { continue };
        let found_names =
            found.names.iter().filter_map(|key| str::from_utf8(key.get(collection.len()..)?).ok());
        names.extend(found_names.map(|name| format!("{earlier}{name}")));
        if found.is_partial {
            names.push(typed.to_owned());
        }
    }
    names
}
