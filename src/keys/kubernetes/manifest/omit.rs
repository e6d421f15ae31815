//! Decides which objects must not be created again.

use std::collections::HashSet;

use serde_json::Value;

use super::ManifestObject;
use crate::keys::kubernetes::ObjectKey;

/// Resources that describe a running cluster, by their names in keys.
const RUNTIME_STATE: [&str; 20] = [
    "accesstokens",
    "authorizetokens",
    "certificatesigningrequests",
    "csinodes",
    "csistoragecapacities",
    "events",
    "ipaddresses",
    "leasecandidates",
    "leases",
    "masterleases",
    "nodes",
    "oauthaccesstokens",
    "oauthauthorizetokens",
    "peerserverleases",
    "podcertificaterequests",
    "rangeallocations",
    "ranges",
    "resourceslices",
    "storageversions",
    "volumeattachments",
];

/// Returns whether a key can be left out without decoding its value.
pub(crate) fn is_runtime_state(key: &ObjectKey<'_>) -> bool {
    key.group.is_none() && RUNTIME_STATE.iter().any(|name| name.as_bytes() == key.resource)
}

/// Why an object has no manifest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Omission {
    Controlled,
    Generated,
    Finished,
    RuntimeState,
    Secret,
    Foreign,
}

impl Omission {
    pub(crate) fn reason(self) -> &'static str {
        match self {
            Self::Controlled => "managed by a selected object",
            Self::Generated => "created by the cluster",
            Self::Finished => "finished, and would run again",
            Self::RuntimeState => "runtime state",
            Self::Secret => "skipped on request",
            Self::Foreign => "outside the Kubernetes root",
        }
    }
}

/// The selected objects that can manage others.
#[derive(Debug, Default)]
pub(crate) struct Owners {
    uids: HashSet<String>,
    /// The namespace and name of each Service with a selector. Endpoints have no owner reference.
    services: HashSet<[String; 2]>,
    /// The namespaces with an object that cannot wait for its ServiceAccount.
    need_account: HashSet<String>,
}

impl Owners {
    pub(crate) fn add(&mut self, object: &ManifestObject) {
        self.uids.insert(object.text("/metadata/uid").to_owned());
        if object.is_token() || (object.built_in_kind() == "Pod" && object.controller().is_none()) {
            self.need_account.insert(object.namespace().to_owned());
        }
        if object.built_in_kind() == "Service" && object.0["spec"]["selector"].is_object() {
            self.services.insert([object.namespace(), object.name()].map(str::to_owned));
        }
    }

    /// Returns `None` if the object needs a manifest.
    pub(crate) fn omission(&self, object: &ManifestObject) -> Option<Omission> {
        if self.manage(object) {
            Some(Omission::Controlled)
        } else if is_generated(object)
            || (is_default_account(object) && !self.need_account.contains(object.namespace()))
        {
            Some(Omission::Generated)
        } else {
            is_finished(object).then_some(Omission::Finished)
        }
    }

    fn manage(&self, object: &ManifestObject) -> bool {
        let name = || [object.namespace(), object.name()].map(str::to_owned);
        let controller = object.controller();
        match object.built_in_kind() {
            "Endpoints" if self.services.contains(&name()) => true,
            // A controller cannot recreate their contents. What a Pod owns ends with that Pod.
            "ConfigMap" | "PersistentVolume" | "PersistentVolumeClaim" | "Secret"
                if controller.is_none_or(|owner| owner["kind"] != "Pod") =>
            {
                false
            }
            _ => controller
                .and_then(|owner| owner["uid"].as_str())
                .is_some_and(|uid| self.uids.contains(uid)),
        }
    }
}

/// Client-side apply can lose the race with the controller that creates this account.
fn is_default_account(object: &ManifestObject) -> bool {
    let settings = [
        "/automountServiceAccountToken",
        "/imagePullSecrets",
        "/secrets",
        "/metadata/annotations",
        "/metadata/labels",
    ];
    (object.built_in_kind(), object.name()) == ("ServiceAccount", "default")
        && settings.iter().all(|pointer| object.0.pointer(pointer).is_none())
}

/// Add-ons such as CoreDNS copy the label and the annotation, and administrators add subjects to
/// default bindings. The API server recreates neither, so every field manager must be its own.
fn is_default_rbac(object: &ManifestObject) -> bool {
    let is_control_plane = |entry: &Value| {
        matches!(
            entry["manager"].as_str(),
            Some("kube-apiserver" | "k3s" | "clusterrole-aggregation-controller")
        )
    };
    object.label("kubernetes.io/bootstrapping") == Some("rbac-defaults")
        && object.annotation("rbac.authorization.kubernetes.io/autoupdate") == Some("true")
        && object.items("/metadata/managedFields").iter().all(is_control_plane)
}

fn is_generated(object: &ManifestObject) -> bool {
    let name = object.name();
    let annotated = |annotation| object.annotation(annotation).is_some();
    match object.built_in_kind() {
        "APIService" => object.label("kube-aggregator.kubernetes.io/automanaged").is_some(),
        "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" => is_default_rbac(object),
        "ConfigMap" => matches!(
            (object.namespace(), name),
            (_, "kube-root-ca.crt" | "openshift-service-ca.crt")
                | ("kube-system", "extension-apiserver-authentication")
                | ("kube-system", "kube-apiserver-legacy-service-account-token-tracking")
        ),
        "Service" | "Endpoints" | "EndpointSlice"
            if (object.namespace(), name) == ("default", "kubernetes") =>
        {
            true
        }
        "Endpoints" => {
            object.label("endpoints.kubernetes.io/managed-by") == Some("endpoint-controller")
        }
        "EndpointSlice" => object
            .label("endpointslice.kubernetes.io/managed-by")
            .is_some_and(|manager| manager.ends_with("-controller.k8s.io")),
        "FlowSchema" | "PriorityLevelConfiguration" => {
            object.annotation("apf.kubernetes.io/autoupdate-spec") == Some("true")
        }
        "Pod" => annotated("kubernetes.io/config.mirror"),
        "PriorityClass" => name.starts_with("system-"),
        "Secret" => {
            annotated("openshift.io/token-secret.name")
                || annotated("openshift.io/internal-registry-auth-token.service-account")
                || annotated("service.beta.openshift.io/originating-service-uid")
        }
        "ServiceCIDR" => name == "kubernetes",
        _ => false,
    }
}

fn is_finished(object: &ManifestObject) -> bool {
    let phase = object.text("/status/phase");
    match object.built_in_kind() {
        "Build" => matches!(phase, "Complete" | "Failed" | "Error" | "Cancelled"),
        "Job" => object.items("/status/conditions").iter().any(|condition| {
            condition["status"] == "True"
                && matches!(condition["type"].as_str(), Some("Complete" | "Failed"))
        }),
        "Pod" => matches!(phase, "Succeeded" | "Failed"),
        _ => false,
    }
}
