//! The parts of Kubernetes's Pods and StatefulSets that etcdkit reads.
//!
//! The manifest of a static Pod is written by hand, and the doctor must also read one that the
//! kubelet rejects. A value of the wrong type in a Pod's `metadata` or `spec` is therefore skipped.
//!
//! Arguments and variables can hold passwords, so these types have no `Debug`.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::pod_status::PodStatus;
use crate::base::container::reply::{self, or_default, valid_items};

/// A Pod, or the template for one.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Manifest {
    #[serde(deserialize_with = "or_default")]
    pub(crate) metadata: Metadata,
    #[serde(deserialize_with = "or_default")]
    pub(crate) spec: PodSpec,
    pub(crate) status: PodStatus,
}

impl Manifest {
    /// Returns `None` unless `document` describes a Pod with a container.
    pub(crate) fn from_document(document: &Value) -> Option<Self> {
        reply::parse::<Self>(document.clone()).filter(|pod| !pod.spec.containers.is_empty())
    }

    /// Returns etcd's container, or `None` if no sign singles one out.
    pub(crate) fn etcd_container(&self) -> Option<&PodContainer> {
        fn base_name(path: &str) -> &str {
            path.rsplit('/').next().unwrap_or(path)
        }
        // The strongest sign comes first. A sidecar often uses etcd's image for its etcdctl.
        let signs: [fn(&PodContainer) -> bool; 5] = [
            |it| it.name == "etcd",
            |it| it.command.first().is_some_and(|program| base_name(program) == "etcd"),
            |it| it.ports.iter().any(|port| port.container_port == Some(2379)),
            |it| base_name(&it.image).contains("etcd"),
            |_| true,
        ];
        for has_sign in signs {
            let found: Vec<_> = self.spec.containers.iter().filter(|it| has_sign(it)).collect();
            match found[..] {
                [] => {}
                [only] => return Some(only),
                _ => return None,
            }
        }
        None
    }

    pub(crate) fn is_from_kubeadm(&self) -> bool {
        self.metadata.annotations.contains_key("kubeadm.kubernetes.io/etcd.advertise-client-urls")
    }

    /// Returns whether the API server supplied this manifest, so that its values are final.
    pub(crate) fn is_live(&self) -> bool {
        self.status.phase.is_some()
    }

    /// Returns a field that a variable can refer to, such as `status.podIP`.
    pub(crate) fn field(&self, path: &str) -> Option<&str> {
        // Trust only a live Pod, because the kubelet adds its node's name to that of a static Pod.
        if !self.is_live() {
            return None;
        }
        let Self { metadata, spec, status } = self;
        let (path, key) = path.trim_end_matches("']").split_once("['").unwrap_or((path, ""));
        let value = match path {
            "metadata.name" => metadata.name.as_ref(),
            "metadata.namespace" => metadata.namespace.as_ref(),
            "metadata.uid" => metadata.uid.as_ref(),
            "metadata.labels" => metadata.labels.get(key),
            "metadata.annotations" => metadata.annotations.get(key),
            "spec.nodeName" => spec.node_name.as_ref(),
            "spec.serviceAccountName" => spec.service_account_name.as_ref(),
            "status.hostIP" => status.host_ip.as_ref(),
            "status.podIP" => status.pod_ip.as_ref(),
            _ => None,
        };
        value.map(String::as_str)
    }
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Metadata {
    pub(crate) name: Option<String>,
    pub(crate) namespace: Option<String>,
    pub(crate) uid: Option<String>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) labels: BTreeMap<String, String>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) annotations: BTreeMap<String, String>,
    pub(crate) owner_references: Vec<Owner>,
    pub(crate) creation_timestamp: Option<String>,
    pub(crate) deletion_timestamp: Option<String>,
}

impl Metadata {
    pub(crate) fn owner(&self) -> Option<&Owner> {
        self.owner_references.first()
    }

    pub(in crate::base::container) fn label(&self, name: &str) -> Option<&str> {
        self.labels.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }
}

#[derive(Clone, Default, Deserialize, PartialEq, Eq)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Owner {
    pub(crate) kind: String,
    pub(crate) name: String,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodSpec {
    #[serde(deserialize_with = "valid_items")]
    pub(crate) containers: Vec<PodContainer>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) init_containers: Vec<IgnoredAny>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) volumes: Vec<PodVolume>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) host_network: bool,
    #[serde(deserialize_with = "or_default")]
    pub(crate) security_context: SecurityContext,
    pub(crate) hostname: Option<String>,
    pub(crate) subdomain: Option<String>,
    pub(crate) node_name: Option<String>,
    pub(crate) service_account_name: Option<String>,
}

impl PodSpec {
    pub(crate) fn volume_of(&self, mount: &VolumeMount) -> Option<&PodVolume> {
        self.volumes.iter().find(|volume| volume.name == mount.name)
    }
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct SecurityContext {
    pub(crate) run_as_user: Option<u32>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodContainer {
    #[serde(deserialize_with = "or_default")]
    pub(crate) name: String,
    #[serde(deserialize_with = "or_default")]
    pub(crate) image: String,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) command: Vec<String>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) args: Vec<String>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) env: Vec<Variable>,
    pub(crate) env_from: Option<IgnoredAny>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) working_dir: Option<String>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) ports: Vec<ContainerPort>,
    #[serde(deserialize_with = "valid_items")]
    pub(crate) volume_mounts: Vec<VolumeMount>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) security_context: SecurityContext,
    #[serde(deserialize_with = "or_default")]
    pub(crate) startup_probe: Probe,
    #[serde(deserialize_with = "or_default")]
    pub(crate) liveness_probe: Probe,
}

impl PodContainer {
    /// Returns the command and its arguments, before the kubelet expands their variables.
    pub(crate) fn words(&self) -> impl Iterator<Item = &str> {
        self.command.iter().chain(&self.args).map(String::as_str)
    }
}

/// A repair restores a variable with a JSON patch, so this type keeps all of its fields.
#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Variable {
    pub(crate) name: String,
    /// A string, unless the author of the manifest forgot the quotes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) value: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) value_from: Option<VariableSource>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct VariableSource {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) field_ref: Option<FieldSelector>,
    #[serde(flatten)]
    pub(crate) other: Map<String, Value>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct FieldSelector {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) api_version: Option<String>,
    pub(crate) field_path: String,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerPort {
    pub(crate) name: String,
    pub(crate) container_port: Option<u16>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Probe {
    pub(crate) http_get: Option<HttpGet>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct HttpGet {
    pub(crate) scheme: String,
    pub(crate) host: Option<String>,
    pub(crate) port: Option<ProbePort>,
}

#[derive(Clone, Deserialize)]
#[serde(untagged)]
pub(crate) enum ProbePort {
    Number(u16),
    Name(String),
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct VolumeMount {
    pub(crate) name: String,
    pub(crate) mount_path: Option<String>,
    #[serde(deserialize_with = "or_default")]
    pub(crate) read_only: bool,
    #[serde(deserialize_with = "or_default")]
    pub(crate) sub_path: String,
    pub(crate) sub_path_expr: Option<IgnoredAny>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodVolume {
    pub(crate) name: String,
    pub(crate) host_path: Option<HostPath>,
    pub(crate) persistent_volume_claim: Option<Claim>,
    /// Any other kind of volume, by the name of its field.
    #[serde(flatten)]
    pub(crate) other: BTreeMap<String, IgnoredAny>,
}

impl PodVolume {
    pub(crate) fn ends_with_pod(&self) -> bool {
        const KINDS: [&str; 6] =
            ["emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"];
        KINDS.into_iter().any(|kind| self.other.contains_key(kind))
    }
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct HostPath {
    pub(crate) path: Option<String>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Claim {
    pub(crate) claim_name: String,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct StatefulSet {
    pub(crate) metadata: Metadata,
    pub(crate) spec: StatefulSetSpec,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct StatefulSetSpec {
    pub(crate) replicas: Option<u64>,
    pub(crate) template: Manifest,
    pub(crate) update_strategy: Option<UpdateStrategy>,
    #[serde(rename = "persistentVolumeClaimRetentionPolicy")]
    pub(crate) claim_retention: ClaimRetention,
}

/// A repair restores the strategy with a JSON patch, so this type keeps all of its fields.
#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct UpdateStrategy {
    #[serde(flatten)]
    pub(crate) options: Map<String, Value>,
    #[serde(rename = "type")]
    pub(crate) kind: String,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ClaimRetention {
    pub(crate) when_scaled: String,
}

/// The reply to a `kubectl get` without a name.
#[derive(Deserialize)]
pub(in crate::base::container) struct List<T> {
    #[serde(default = "Vec::new")]
    pub(in crate::base::container) items: Vec<T>,
}
