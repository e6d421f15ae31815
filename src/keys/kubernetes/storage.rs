//! Reads the fields that tie volumes, Pods and StatefulSets to claims.

use std::ops::Range;

use serde_json::Value;

/// How an object relates to claims.
#[derive(Debug)]
pub(crate) enum ClaimRelation {
    Unrelated,
    /// A bound volume that Kubernetes erases when its claim is gone.
    Erasable(Binding),
    Pod {
        /// The names of the claims that it mounts.
        claims: Vec<String>,
        /// The Pod has a node, and has neither finished nor been deleted. Such a Pod delays the
        /// deletion of its claims.
        is_active: bool,
    },
    StatefulSet(Replicas),
}

/// The claim of a volume.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Binding {
    pub(crate) namespace: String,
    pub(crate) claim: String,
}

#[derive(Debug)]
pub(crate) struct Replicas {
    pub(crate) ordinals: Range<i64>,
    /// The names of the claim templates, if the claims of a removed replica are deleted.
    pub(crate) deleted_templates: Vec<String>,
}

impl ClaimRelation {
    pub(super) fn of(object: &Value) -> Self {
        let spec = &object["spec"];
        let phase = object["status"]["phase"].as_str();
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let names = |list: &Value, pointer| {
            let items = list.as_array().into_iter().flatten();
            items.filter_map(|item| item.pointer(pointer)).map(text).collect()
        };
        match (object["apiVersion"].as_str().unwrap_or_default(), object["kind"].as_str()) {
            ("v1", Some("PersistentVolume")) => {
                let claim = &spec["claimRef"];
                let is_bound = match phase {
                    Some("Released" | "Failed") => false,
                    phase => phase == Some("Bound") || claim["uid"].is_string(),
                };
                if !is_bound || !is_erased_on_release(spec) {
                    return Self::Unrelated;
                }
                let [namespace, claim] = ["namespace", "name"].map(|name| text(&claim[name]));
                Self::Erasable(Binding { namespace, claim })
            }
            ("v1", Some("Pod")) => Self::Pod {
                claims: names(&spec["volumes"], "/persistentVolumeClaim/claimName"),
                is_active: spec["nodeName"].is_string()
                    && !matches!(phase, Some("Succeeded" | "Failed"))
                    && object["metadata"]["deletionTimestamp"].is_null(),
            },
            (version, Some("StatefulSet")) if version.starts_with("apps/") => {
                let start = spec["ordinals"]["start"].as_i64().unwrap_or(0);
                let end = start.saturating_add(spec["replicas"].as_i64().unwrap_or(1));
                let deletes =
                    spec["persistentVolumeClaimRetentionPolicy"]["whenScaled"] == "Delete";
                let templates = if deletes { &spec["volumeClaimTemplates"] } else { &Value::Null };
                let deleted_templates = names(templates, "/metadata/name");
                Self::StatefulSet(Replicas { ordinals: start..end, deleted_templates })
            }
            _ => Self::Unrelated,
        }
    }
}

/// Returns whether the reclaim policy in the spec of a volume destroys its data.
pub(super) fn is_erased_on_release(spec: &Value) -> bool {
    matches!(spec["persistentVolumeReclaimPolicy"].as_str(), Some("Delete" | "Recycle"))
}
