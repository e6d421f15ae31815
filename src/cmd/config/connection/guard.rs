//! Decides whether a read-only context guards a command.

use super::layer::Layer;
use crate::base::text::host::is_loopback;
use crate::client::Endpoint;
use crate::client::members::same_address;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::config::flag::Flag;

#[derive(Debug, Default)]
pub(crate) struct ContextGuard {
    /// The name of the read-only context that guards the command.
    pub(crate) read_only: Option<String>,
    /// An overridden read-only context and its container. Only the engine knows whether
    /// `--container` is another name for that container.
    pub(crate) container: Option<(String, String)>,
}

impl ContextGuard {
    pub(super) fn of_applied(name: &str, context: &ClusterContext) -> Self {
        Self { read_only: context.is_read_only().then(|| name.to_owned()), container: None }
    }

    /// An overridden context keeps its guard if `flags` name its target.
    pub(super) fn of_overridden(name: &str, context: &ClusterContext, flags: &Layer) -> Self {
        if !context.is_read_only() {
            return Self::default();
        }
        let names_target = names_endpoint(flags, context) || names_pod(flags, context);
        Self {
            read_only: names_target.then(|| name.to_owned()),
            container: context.container.clone().map(|container| (name.to_owned(), container)),
        }
    }
}

fn names_endpoint(flags: &Layer, context: &ClusterContext) -> bool {
    let urls = flags.texts(Flag::Endpoints);
    let is_same = |url: &String, saved: &String| is_same_endpoint(url, &urls, saved, context);
    urls.iter().any(|url| context.endpoints.iter().any(|saved| is_same(url, saved)))
}

/// Compares `url`, which is one of `urls`, with `saved`, which is an endpoint of `context`.
fn is_same_endpoint(url: &str, urls: &[String], saved: &str, context: &ClusterContext) -> bool {
    // On loopback, also compare the use of TLS, because a tunnel and a local server can take turns
    // on one port. Elsewhere, compare only the address, because etcd can serve TLS and plaintext
    // clients on it.
    let is_local = is_loopback(&Endpoint::parse(url, false).name);
    let saved_tls = uses_tls(saved, &context.endpoints, context.has_tls());
    let differs = uses_tls(url, urls, false).zip(saved_tls).is_some_and(|(a, b)| a != b);
    same_address(saved, url) && !(is_local && differs)
}

/// Returns whether `url` uses TLS in the list `urls`, or `None` if a flag or a variable decides that.
fn uses_tls(url: &str, urls: &[String], has_settings: bool) -> Option<bool> {
    // All endpoints use TLS if the first one does.
    let first = urls.first()?;
    let uses = |settings| [first, url].iter().any(|url| Endpoint::parse(url, settings).tls);
    let with_settings = uses(true);
    if uses(has_settings) == with_settings { Some(with_settings) } else { None }
}

/// Returns whether `--pod` may name the context's Pod. An omitted namespace or kubectl context
/// counts as a match.
fn names_pod(flags: &Layer, context: &ClusterContext) -> bool {
    let (Some(pod), Some(saved)) = (flags.texts(Flag::Pod).pop(), &context.pod) else {
        return false;
    };
    let Some((saved_namespace, saved_name)) = saved.split_once('/') else { return *saved == pod };
    let (namespace, name) = pod.split_once('/').unwrap_or((saved_namespace, &pod));
    // The Pods of a Deployment are named DEPLOYMENT-HASH-SUFFIX.
    let deployment = name.rsplitn(3, '-').nth(2);
    let is_same_deployment = deployment.is_some() && deployment == context.deployment.as_deref();
    let is_same_kube_context =
        flags.texts(Flag::KubeContext).iter().all(|it| context.has_target(Flag::KubeContext, it));
    namespace == saved_namespace
        && (name == saved_name || is_same_deployment)
        && is_same_kube_context
}
