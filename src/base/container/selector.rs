//! The flags that select a container or a Pod, and what a saved context adds to them.

use super::error::Runtime;
use super::pods::kubectl;
use super::{Container, Engine, Error, Pod, Runner, Workload};

/// What `kubectl` calls the objects that people put before a slash.
const OBJECT_KINDS: [&str; 9] =
    ["po", "pod", "pods", "deploy", "deployment", "sts", "statefulset", "svc", "service"];

/// A container or a Pod, as the user named it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum WorkloadSelector {
    Container(String),
    Pod { context: Option<String>, namespace: Option<String>, name: String },
}

/// Where a target was when its context was saved. An older context has none of this.
#[derive(Debug, Clone, Default)]
pub(crate) struct WorkloadOrigin {
    /// The address of the engine or of the API server.
    pub(crate) runtime: Option<String>,
    /// The Deployment whose only Pod was the target.
    pub(crate) deployment: Option<String>,
}

impl WorkloadSelector {
    /// Parses the values of `--container`, `--pod` and `--kube-context`.
    pub(crate) fn parse(
        container: Option<&str>,
        pod: Option<&str>,
        context: Option<&str>,
    ) -> Result<Option<Self>, Error> {
        let problem = match (container, pod, context) {
            (None, None, None) => return Ok(None),
            (Some(_), Some(_), _) => "--container and --pod cannot be used together",
            (_, None, Some(_)) => "--kube-context requires --pod",
            (_, _, Some("")) => "--kube-context must not be empty",
            (Some(name), ..) if is_name(name) => return Ok(Some(Self::Container(name.into()))),
            (Some(name), ..) => &format!("--container must be a name or an ID, found {name:?}"),
            (_, Some(pod), _) => {
                let (namespace, name) = pod.split_once('/').unzip();
                let name = name.unwrap_or(pod);
                if is_name(name) && namespace.is_none_or(is_name) {
                    let [context, namespace] = [context, namespace].map(|it| it.map(Into::into));
                    return Ok(Some(Self::Pod { context, namespace, name: name.into() }));
                }
                &format!("--pod must be NAME or NAMESPACE/NAME, found {pod:?}")
            }
        };
        Err(Error::Usage(problem.to_owned()))
    }

    /// Fills in kubectl's current context and its namespace.
    pub(crate) fn complete(mut self, runner: Runner) -> Result<Self, Error> {
        if let Self::Pod { context, namespace, .. } = &mut self {
            if context.is_none() {
                *context = kubectl::current_context(runner)?;
            }
            if let (Some(context), None) = (context, &namespace) {
                *namespace = Some(kubectl::default_namespace(context, runner)?);
            }
        }
        Ok(self)
    }

    /// Looks up the workload, after checking that the engine or the API server is that of `origin`.
    ///
    /// With `pins`, the workload stays with the current engine or cluster, which costs up to three
    /// more runs of the program.
    pub(crate) fn find(
        &self,
        origin: &WorkloadOrigin,
        pins: bool,
        runner: Runner,
    ) -> Result<Workload, Error> {
        let saved = origin.runtime.as_deref();
        match self {
            Self::Container(name) => {
                let engine = Engine::find(runner)?;
                let engine = if pins || saved.is_some() { engine.pin()? } else { engine };
                let Some(saved) = saved else {
                    return Container::find(&engine, name).map(Workload::Container);
                };
                let note = engine.expect(saved)?;
                // Look up the exact container, so that a saved name cannot turn into a Compose
                // service.
                Ok(Workload::Container(Container { note, ..Container::find_exact(&engine, name)? }))
            }
            Self::Pod { context, namespace, name } => {
                let context = match context {
                    None if pins => kubectl::current_context(runner)?,
                    context => context.clone(),
                };
                let server = match (&context, saved) {
                    (Some(context), Some(_)) => Some(kubectl::api_server(context, runner)?),
                    (Some(context), None) if pins => kubectl::api_server(context, runner).ok(),
                    _ => None,
                };
                Error::expect_runtime(Runtime::ApiServer, saved, server.as_deref())?;
                let namespace = namespace.clone().unwrap_or_default();
                let name = name.clone();
                let wanted = Pod { context, server, namespace, name, runner, ..Pod::default() };
                let found = wanted.find(origin.deployment.as_deref());
                match found {
                    Ok(pod) => Ok(Workload::Pod(pod)),
                    Err(error)
                        if error.is_not_found() && OBJECT_KINDS.contains(&&*wanted.namespace) =>
                    {
                        Err(Error::ObjectKind { kind: wanted.namespace, name: wanted.name })
                    }
                    Err(error) => Err(error),
                }
            }
        }
    }
}

/// Any other name could be read as a flag or as another kind of object.
fn is_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}
