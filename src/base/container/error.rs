//! The reasons why a container or a Pod cannot be found, read or reached.

use std::time::Duration;

use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::{Excerpt, Url};

/// What a saved context is bound to.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Runtime {
    Engine,
    ApiServer,
}

impl Runtime {
    fn name(self) -> &'static str {
        match self {
            Self::Engine => "engine",
            Self::ApiServer => "API server",
        }
    }
}

/// What a program reported as not existing.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Missing {
    ContainerOrFile,
    KubernetesObject,
}

impl Missing {
    /// Reads a program's message before it is redacted. No program has an exit code for this.
    pub(super) fn in_message(message: &str) -> Option<Self> {
        const ENGINE_SIGNS: [&str; 4] = [
            "no such container",
            "no such object",
            "could not find the file",
            "could not be found on container",
        ];
        let message = message.to_lowercase();
        if message.contains("(notfound)") {
            return Some(Self::KubernetesObject);
        }
        ENGINE_SIGNS.iter().any(|sign| message.contains(sign)).then_some(Self::ContainerOrFile)
    }
}

#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum Error {
    #[error("{0}")]
    Usage(String),
    #[error("cannot find {0} in PATH")]
    MissingProgram(String),
    #[error("`{command}` failed: {reason}")]
    Failed { command: String, reason: Excerpt, missing: Option<Missing> },
    #[error("`{command}` timed out: it did not respond within {limit:?}{}", after(.messages))]
    TimedOut { command: String, limit: Duration, messages: Option<Excerpt> },
    #[error("{program} has no container or Compose service named {name}")]
    UnknownContainer { program: &'static str, name: String },
    #[error("{program} no longer has a container named {name}")]
    Removed { program: &'static str, name: String },
    #[error("service {name} of {file} has no container; another project runs it as {containers}")]
    OtherProject { name: String, file: String, containers: String },
    #[error("there is no Pod {name} in a namespace named {kind}")]
    ObjectKind { kind: String, name: String },
    #[error("the {} is now {found}, but the target belongs to {saved}", kind.name())]
    OtherRuntime { kind: Runtime, saved: String, found: String },
    #[error("{name} is ambiguous: it is the Compose service of the containers {containers}")]
    AmbiguousService { name: String, containers: String },
    #[error("Pod {pod} is ambiguous: cannot tell which of its containers runs etcd ({containers})")]
    AmbiguousPod { pod: String, containers: String },
    #[error("{workload} is not running ({status})")]
    NotRunning { workload: String, status: String, flags: String },
    #[error("cannot reach {workload}: {reason}")]
    Unreachable { workload: String, reason: String, hint: String },
    #[error(
        "{address} leads to another etcd: {found} answers there, but {workload} runs {expected}"
    )]
    OtherMember { address: String, workload: String, expected: String, found: String },
}

fn after(messages: &Option<Excerpt>) -> String {
    messages.as_ref().map(|text| format!(", after printing: {text}")).unwrap_or_default()
}

impl Error {
    /// Fails if the engine or the API server is not the saved one.
    pub(super) fn expect_runtime(
        kind: Runtime,
        saved: Option<&str>,
        found: Option<&str>,
    ) -> Result<(), Self> {
        match (saved, found.unwrap_or("unknown")) {
            (Some(saved), found) if saved != found => Err(Self::OtherRuntime {
                kind,
                saved: Url::new(saved).to_string(),
                found: found.to_owned(),
            }),
            _ => Ok(()),
        }
    }

    /// Returns whether a program reported that an object or a file does not exist.
    pub(super) fn is_not_found(&self) -> bool {
        matches!(self, Self::Failed { missing: Some(_), .. })
    }
}

impl From<Error> for Diagnostic {
    fn from(error: Error) -> Self {
        let hint = match &error {
            Error::MissingProgram(_) => "install it, or add its directory to PATH",
            Error::TimedOut { .. } => "run that command yourself; it may be waiting for a login",
            Error::OtherProject { .. } => {
                "start this project, or pass the other container's name to --container"
            }
            Error::ObjectKind { .. } => {
                "--pod takes a Pod's NAME or NAMESPACE/NAME, without a kind of object; `kubectl \
                 get pods --all-namespaces` lists both"
            }
            Error::OtherRuntime { kind: Runtime::Engine, .. } => {
                "select that engine with `docker context use` or DOCKER_HOST, or for Podman with CONTAINER_CONNECTION, CONTAINER_HOST or `podman system connection default`"
            }
            Error::OtherRuntime { .. } => "set KUBECONFIG to the file of that cluster",
            Error::UnknownContainer { program, .. } | Error::Removed { program, .. } => {
                &format!("`{program} ps --all` lists the containers")
            }
            Error::AmbiguousService { .. } => "pass one of these names to --container",
            Error::AmbiguousPod { .. } => {
                "use `kubectl port-forward` with --endpoints, or pipe `kubectl logs` to `ekutl logs`"
            }
            Error::NotRunning { flags, .. } => &format!("`ekutl doctor {flags}` says why"),
            Error::Unreachable { hint, .. } => hint,
            Error::Failed { missing: Some(Missing::KubernetesObject), .. } => {
                "--pod takes NAMESPACE/NAME; `kubectl get pods --all-namespaces` lists both"
            }
            Error::Usage(_) | Error::Failed { .. } | Error::OtherMember { .. } => {
                return Self::new(error);
            }
        };
        Self::new(&error).hint(hint)
    }
}
