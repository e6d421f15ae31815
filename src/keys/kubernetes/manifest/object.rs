//! An object's identity, its dependencies and its position among the manifests.

use std::fmt;

use serde_json::Value;

use crate::keys::kubernetes::schema::SCHEMA;

/// Kinds in the order of creation. The empty name stands for all others.
///
/// The token controller deletes a Secret whose ServiceAccount is missing. A StatefulSet creates
/// empty claims unless they exist. Limits, quotas and admission rules can reject older objects,
/// so they follow them.
const ORDER: [&str; 24] = [
    "Namespace",
    "CustomResourceDefinition",
    "PriorityClass",
    "RuntimeClass",
    "StorageClass",
    "PersistentVolume",
    "NetworkPolicy",
    "ConfigMap",
    "ClusterRole",
    "Role",
    "ServiceAccount",
    "Secret",
    "ClusterRoleBinding",
    "RoleBinding",
    "PersistentVolumeClaim",
    "Service",
    "Pod",
    "LimitRange",
    "",
    "ResourceQuota",
    "APIService",
    "ValidatingAdmissionPolicyBinding",
    "MutatingWebhookConfiguration",
    "ValidatingWebhookConfiguration",
];

/// The resource and name of a cluster-scoped object that another object needs.
pub(crate) type Dependency = (&'static str, String);

/// A decoded object. It displays as `Kind namespace/name`.
#[derive(Debug)]
pub(crate) struct ManifestObject(pub(crate) Value);

impl ManifestObject {
    /// Returns the string at a JSON pointer, or an empty one.
    pub(crate) fn text(&self, pointer: &str) -> &str {
        self.0.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    pub(super) fn items(&self, pointer: &str) -> &[Value] {
        self.0.pointer(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    pub(super) fn label(&self, name: &str) -> Option<&str> {
        self.0["metadata"]["labels"][name].as_str()
    }

    pub(super) fn annotation(&self, name: &str) -> Option<&str> {
        self.0["metadata"]["annotations"][name].as_str()
    }

    pub(crate) fn name(&self) -> &str {
        self.text("/metadata/name")
    }

    pub(crate) fn namespace(&self) -> &str {
        self.text("/metadata/namespace")
    }

    /// Returns an empty string for a custom resource, whose kind may have a built-in kind's name.
    pub(crate) fn built_in_kind(&self) -> &str {
        let kind = self.text("/kind");
        SCHEMA.kind(self.text("/apiVersion"), kind).map_or("", |_| kind)
    }

    pub(super) fn controller(&self) -> Option<&Value> {
        self.items("/metadata/ownerReferences").iter().find(|owner| owner["controller"] == true)
    }

    /// Returns whether this is a Secret that the token controller fills in.
    pub(super) fn is_token(&self) -> bool {
        self.built_in_kind() == "Secret" && self.0["type"] == "kubernetes.io/service-account-token"
    }

    /// Objects with a lower rank must be created first.
    pub(crate) fn rank(&self) -> usize {
        let position = |kind| ORDER.iter().position(|name| *name == kind);
        position(self.built_in_kind()).or(position("")).unwrap_or_default()
    }

    /// Lists the dependencies that the object names. Its key names its CRD.
    pub(crate) fn dependencies(&self) -> Vec<Dependency> {
        let mut names = vec![("namespaces", self.namespace())];
        match self.built_in_kind() {
            "" => {}
            "PersistentVolumeClaim" => {
                names.push(("persistentvolumes", self.text("/spec/volumeName")))
            }
            _ => {
                for pod in ["/spec", "/spec/template/spec", "/spec/jobTemplate/spec/template/spec"]
                {
                    names.push(("priorityclasses", self.text(&format!("{pod}/priorityClassName"))));
                    names.push(("runtimeclasses", self.text(&format!("{pod}/runtimeClassName"))));
                }
            }
        }
        names.retain(|(_, name)| !name.is_empty());
        names.into_iter().map(|(resource, name)| (resource, name.to_owned())).collect()
    }

    /// Removes members from the map at a JSON pointer.
    pub(super) fn remove(&mut self, pointer: &str, names: &[&str]) {
        if let Some(Value::Object(members)) = self.0.pointer_mut(pointer) {
            members.retain(|name, _| !names.contains(&name.as_str()));
        }
    }
}

impl fmt::Display for ManifestObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.namespace().is_empty() { "" } else { "/" };
        write!(f, "{} {}{separator}{}", self.text("/kind"), self.namespace(), self.name())
    }
}
