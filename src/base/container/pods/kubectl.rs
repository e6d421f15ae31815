//! Reads a Pod through `kubectl`.

use std::fs::File;
use std::sync::{Arc, OnceLock};

use super::manifest::{List, Manifest, Owner, PodContainer, StatefulSet};
use super::pod_status::Event;
use crate::base::container::error::Runtime;
use crate::base::container::runner::Call;
use crate::base::container::{Error, Runner, WorkloadState};
use crate::base::excerpt::Url;

/// The labels that name an application. The Pods of one StatefulSet agree on them.
const APPLICATION_LABELS: [&str; 3] = ["component", "app.kubernetes.io/name", "app"];

#[derive(Clone, Default)]
pub(crate) struct Pod {
    /// `None` means kubectl's current context.
    pub(crate) context: Option<String>,
    /// The URL of the context's API server, if it is pinned.
    pub(crate) server: Option<String>,
    pub(crate) namespace: String,
    pub(crate) name: String,
    pub(crate) manifest: Arc<Manifest>,
    pub(crate) runner: Runner,
    /// Only a repair needs the owner, and reading it costs a run of kubectl.
    pub(crate) owner_manifest: Arc<OnceLock<StatefulSet>>,
}

impl Pod {
    /// Reads the Pod with this name. If it has ended, returns the only Pod of `deployment`.
    pub(in crate::base::container) fn find(&self, deployment: Option<&str>) -> Result<Self, Error> {
        let found = self.read();
        let has_ended = found.as_ref().map_or_else(Error::is_not_found, Self::has_ended);
        if !has_ended {
            return found;
        }
        let Some(deployment) = deployment else { return found };
        let mut pods = self.replicas(deployment)?;
        match pods.len() {
            0 => found,
            1 => Ok(pods.remove(0)),
            count => Err(Error::Unreachable {
                workload: format!("Pod {}/{}", self.namespace, self.name),
                reason: format!("it has ended, and Deployment {deployment} has {count} other Pods"),
                hint: "name one of them with --pod".to_owned(),
            }),
        }
    }

    fn read(&self) -> Result<Self, Error> {
        let call = self.call(&["get", "pod", &self.name, "-o", "json"]);
        let pod = self.with(call.json()?).ok_or_else(|| call.failure("it describes no Pod"))?;
        if pod.etcd_container().is_none() {
            let names = pod.manifest.spec.containers.iter().map(|it| &*it.name);
            let containers = names.collect::<Vec<_>>().join(", ");
            let pod = format!("{}/{}", pod.namespace, pod.name);
            return Err(Error::AmbiguousPod { pod, containers });
        }
        Ok(pod)
    }

    /// Describes another Pod of the same Kubernetes cluster.
    pub(in crate::base::container) fn with(&self, manifest: Manifest) -> Option<Self> {
        Some(Self {
            context: self.context.clone(),
            server: self.server.clone(),
            namespace: manifest.metadata.namespace.clone()?,
            name: manifest.metadata.name.clone()?,
            manifest: manifest.into(),
            runner: self.runner,
            owner_manifest: Arc::default(),
        })
    }

    pub(crate) fn etcd_container(&self) -> Option<&PodContainer> {
        self.manifest.etcd_container()
    }

    pub(in crate::base::container) fn call(&self, words: &[&str]) -> Call {
        // Only a Pod that has not been read yet can lack a namespace.
        let namespace = Some(&*self.namespace).filter(|name| !name.is_empty());
        kubectl(words, self.context.as_deref(), namespace, self.runner)
    }

    /// Returns the StatefulSet that owns the Pod. It is empty if it cannot be read.
    pub(crate) fn stateful_set(&self) -> &StatefulSet {
        self.owner_manifest.get_or_init(|| {
            let name = self.owner().map_or("", |owner| &owner.name);
            let call = self.call(&["get", &format!("statefulset/{name}"), "-o", "json"]);
            call.json().unwrap_or_default()
        })
    }

    fn owner(&self) -> Option<&Owner> {
        self.manifest.metadata.owner()
    }

    /// Returns whether the Pods have one owner, or are the same static Pod on two nodes.
    pub(in crate::base::container) fn is_sibling(&self, other: &Self) -> bool {
        match self.static_name() {
            Some(name) => other.static_name() == Some(name),
            None => self.owner().is_some() && self.owner() == other.owner(),
        }
    }

    /// Returns the name of a static Pod without the name of its node.
    fn static_name(&self) -> Option<&str> {
        let node = self.owner().filter(|owner| owner.kind == "Node")?;
        Some(self.name.strip_suffix(&node.name).unwrap_or(&self.name))
    }

    /// Lists the other Pods of the namespace that may run etcd.
    pub(in crate::base::container) fn neighbors(&self) -> Result<Vec<Self>, Error> {
        let selector = self.neighbor_selector();
        let call = self.call(&["get", "pods", "-o", "json"]).option("-l", selector.as_deref());
        let list: List<Manifest> = call.json()?;
        let pods = list.items.into_iter().filter_map(|manifest| self.with(manifest));
        Ok(pods.filter(|pod| pod.name != self.name && pod.etcd_container().is_some()).collect())
    }

    /// A selector only shortens the reply. Other owners can give each member its own labels.
    pub(in crate::base::container) fn neighbor_selector(&self) -> Option<String> {
        if !matches!(self.owner()?.kind.as_str(), "StatefulSet" | "Node") {
            return None;
        }
        let metadata = &self.manifest.metadata;
        APPLICATION_LABELS.iter().find_map(|key| Some(format!("{key}={}", metadata.label(key)?)))
    }

    /// Reads the Pod again. A Deployment gives the successor of a Pod another name.
    pub(in crate::base::container) fn refresh(&self) -> Result<Self, Error> {
        // Check that the context still names the same API server, because the kubeconfig can be
        // replaced.
        if let Some((context, saved)) = self.context.as_deref().zip(self.server.as_deref()) {
            let found = api_server(context, self.runner)?;
            Error::expect_runtime(Runtime::ApiServer, Some(saved), Some(&found))?;
        }
        match self.find(self.deployment())? {
            // Do not switch to a replica that already existed, because it is another etcd.
            pod if pod.name != self.name && pod.created() <= self.created() => self.read(),
            pod => Ok(pod),
        }
    }

    fn has_ended(&self) -> bool {
        self.manifest.metadata.deletion_timestamp.is_some()
            || matches!(self.manifest.status.phase.as_deref(), Some("Failed" | "Succeeded"))
    }

    /// Lists the other Pods of a Deployment that have not ended.
    fn replicas(&self, deployment: &str) -> Result<Vec<Self>, Error> {
        let mut pods = self.neighbors()?;
        pods.retain(|pod| pod.deployment() == Some(deployment) && !pod.has_ended());
        Ok(pods)
    }

    /// Returns the Pod's Deployment, if that has no other Pod. Replicas can be separate clusters.
    pub(crate) fn own_deployment(&self) -> Option<&str> {
        self.deployment().filter(|name| self.replicas(name).is_ok_and(|pods| pods.is_empty()))
    }

    /// A Deployment names its ReplicaSet after itself and the hash of the template.
    pub(in crate::base::container) fn deployment(&self) -> Option<&str> {
        let hash = self.manifest.metadata.label("pod-template-hash")?;
        self.owner()?.name.strip_suffix(hash)?.strip_suffix('-')
    }

    fn created(&self) -> Option<&str> {
        self.manifest.metadata.creation_timestamp.as_deref()
    }

    /// Returns the call that prints the log since the container's last start.
    pub(in crate::base::container) fn current_log(&self) -> Call {
        let container = self.etcd_container().map(|it| &*it.name);
        self.call(&["logs", &self.name, "--timestamps"]).option("-c", container)
    }

    pub(in crate::base::container) fn logs(
        &self,
        tail: Option<&str>,
    ) -> Result<Vec<(String, File)>, Error> {
        let call = self.current_log().option("--tail", tail);
        let mut logs = vec![(self.name.clone(), call.spool(false)?)];
        // Between two restarts, both requests return the same run. The kubelet may also have
        // deleted the previous log.
        let state = WorkloadState::of_pod(&self.manifest);
        if state.is_running
            && state.restarts > 0
            && let Ok(previous) = call.args(&["--previous"]).spool(false)
        {
            logs.insert(0, (format!("{} (previous)", self.name), previous));
        }
        Ok(logs)
    }

    /// Returns the Pod's state, with the failed probes and mounts that only its events show.
    pub(crate) fn state_with_events(&self) -> Result<WorkloadState, Error> {
        let metadata = &self.manifest.metadata;
        // The events of a static Pod carry the UID that the kubelet gave it.
        let uid = metadata.annotations.get("kubernetes.io/config.mirror").or(metadata.uid.as_ref());
        let selector = format!("involvedObject.uid={}", uid.map_or("", String::as_str));
        let call = self.call(&["get", "events", "-o", "json", "--field-selector", &selector]);
        let events: List<Event> = call.json()?;
        Ok(WorkloadState::of_pod(&self.manifest).with_events(&self.manifest, events.items))
    }
}

fn kubectl(words: &[&str], context: Option<&str>, namespace: Option<&str>, runner: Runner) -> Call {
    runner.call(&["kubectl"]).args(words).option("-n", namespace).option("--context", context)
}

/// Returns `None` if kubectl has no context, as inside a Pod.
pub(in crate::base::container) fn current_context(runner: Runner) -> Result<Option<String>, Error> {
    match kubectl(&["config", "current-context"], None, None, runner).text() {
        Err(Error::Failed { .. }) => Ok(None),
        name => Ok(Some(name?).filter(|name| !name.is_empty())),
    }
}

/// Returns the URL of a context's API server. This reads only the kubeconfig.
pub(crate) fn api_server(context: &str, runner: Runner) -> Result<String, Error> {
    let words = ["config", "view", "--minify", "-o", "jsonpath={.clusters[0].cluster.server}"];
    Ok(Url::new(kubectl(&words, Some(context), None, runner).text()?).to_string())
}

pub(in crate::base::container) fn default_namespace(
    context: &str,
    runner: Runner,
) -> Result<String, Error> {
    let words = ["config", "view", "--minify", "-o", "jsonpath={.contexts[0].context.namespace}"];
    let name = kubectl(&words, Some(context), None, runner).text()?;
    Ok(if name.is_empty() { "default".to_owned() } else { name })
}
