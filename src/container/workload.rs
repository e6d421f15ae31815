//! What containers and Pods have in common, and the flags that select one.

use std::fmt;
use std::fs::File;

use serde_json::Value;

use super::runner::join;
use super::{Container, Error, Pod, Runner, State, kubectl};

/// A container or a Pod, as the user named it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Selector {
    Container(String),
    Pod { context: Option<String>, namespace: Option<String>, name: String },
}

impl Selector {
    /// Parses the values of `--container`, `--pod` and `--kube-context`.
    pub(crate) fn parse(
        container: Option<&str>,
        pod: Option<&str>,
        context: Option<&str>,
    ) -> Result<Option<Self>, Error> {
        // Any other name could be read as a flag or as another kind of object.
        let is_name = |name: &str| {
            name.starts_with(|c: char| c.is_ascii_alphanumeric())
                && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
        };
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

    /// Fills in kubectl's current context, so that a later `use-context` has no effect.
    pub(crate) fn pin(mut self, runner: Runner) -> Result<Self, Error> {
        if let Self::Pod { context: context @ None, .. } = &mut self {
            *context = kubectl::current_context(runner)?;
        }
        Ok(self)
    }

    /// Like [`Selector::pin`], and also fills in the namespace of that context.
    pub(crate) fn pin_namespace(self, runner: Runner) -> Result<Self, Error> {
        let mut pinned = self.pin(runner)?;
        if let Self::Pod { context: Some(context), namespace: namespace @ None, .. } = &mut pinned {
            *namespace = Some(kubectl::default_namespace(context, runner)?);
        }
        Ok(pinned)
    }

    pub(crate) fn find(&self, runner: Runner) -> Result<Workload, Error> {
        match self {
            Self::Container(name) => Container::find(name, runner).map(Workload::Container),
            Self::Pod { context, namespace, name } => {
                Pod::find(context.as_deref(), namespace.as_deref(), name, runner).map(Workload::Pod)
            }
        }
    }
}

/// A container or a Pod, as its runtime described it.
#[derive(Clone)]
pub(crate) enum Workload {
    Container(Container),
    Pod(Pod),
}

impl Workload {
    pub(crate) fn name(&self) -> &str {
        let (Self::Container(Container { name, .. }) | Self::Pod(Pod { name, .. })) = self;
        name
    }

    /// Returns the unquoted words that select this workload for `ekctl` and `ekutl`.
    pub(crate) fn flags(&self) -> Vec<String> {
        match self {
            Self::Container(container) => vec!["--container".into(), container.name.clone()],
            Self::Pod(Pod { context, namespace, name, .. }) => {
                let context = context.iter().flat_map(|it| ["--kube-context".into(), it.clone()]);
                ["--pod".into(), format!("{namespace}/{name}")].into_iter().chain(context).collect()
            }
        }
    }

    /// Returns [`Workload::flags`] for a shell.
    pub(crate) fn quoted_flags(&self) -> String {
        join(&self.flags())
    }

    pub(crate) fn state(&self) -> State {
        match self {
            Self::Container(container) => State::of_container(&container.inspect),
            Self::Pod(pod) => State::of_pod(&pod.manifest),
        }
    }

    /// Returns the logs that the runtime has kept, oldest first, each with a name.
    pub(crate) fn logs(&self, max_lines: Option<u32>) -> Result<Vec<(String, File)>, Error> {
        let tail = max_lines.map(|lines| lines.to_string());
        match self {
            Self::Container(it) => Ok(vec![(it.name.clone(), it.log(tail.as_deref())?)]),
            Self::Pod(pod) => pod.logs(tail.as_deref()),
        }
    }

    /// Lists the other workloads that could be members of the same cluster.
    pub(crate) fn neighbors(&self) -> Result<Vec<Self>, Error> {
        Ok(match self {
            Self::Container(it) => it.neighbors()?.into_iter().map(Self::Container).collect(),
            Self::Pod(pod) => pod.neighbors()?.into_iter().map(Self::Pod).collect(),
        })
    }

    /// Asks the runtime for a new description.
    pub(super) fn refresh(&self) -> Result<Self, Error> {
        match self {
            Self::Container(it) => it.inspect_one(&it.name).map(Self::Container),
            Self::Pod(pod) => pod.refresh().map(Self::Pod),
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Container(container) => write!(f, "container {}", container.name),
            Self::Pod(pod) => write!(f, "Pod {}/{}", pod.namespace, pod.name),
        }
    }
}

impl fmt::Debug for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Iterates over a JSON array that may be missing.
pub(crate) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns a JSON string, unless it is missing or empty.
pub(super) fn text(value: &Value) -> Option<&str> {
    value.as_str().filter(|text| !text.is_empty())
}
