//! Removes the fields that tie an object to the cluster that stored it.

use serde_json::{Map, Value};

use super::ManifestObject;
use super::version::maps;
use crate::keys::kubernetes::raw::is_numbered;

/// Annotations that record the progress of a client or controller.
const STATE_ANNOTATIONS: [&str; 14] = [
    "autoscaling.alpha.kubernetes.io/conditions",
    "autoscaling.alpha.kubernetes.io/current-metrics",
    "batch.kubernetes.io/job-tracking",
    "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation",
    "endpoints.kubernetes.io/last-change-trigger-time",
    "k8s.ovn.org/pod-networks",
    "kubectl.kubernetes.io/last-applied-configuration",
    "kubernetes.io/service-account.uid",
    "pv.kubernetes.io/bind-completed",
    "pv.kubernetes.io/bound-by-controller",
    "volume.beta.kubernetes.io/storage-provisioner",
    "volume.kubernetes.io/selected-node",
    "volume.kubernetes.io/storage-provisioner",
];

const JOB_UID_LABELS: [&str; 2] = ["controller-uid", "batch.kubernetes.io/controller-uid"];

/// Turns an object into a manifest, and returns warnings for the user.
pub(crate) fn clean(object: &mut ManifestObject, has_unknown_fields: bool) -> Vec<String> {
    let mut warnings = Vec::new();
    if !object.text("/metadata/deletionTimestamp").is_empty() {
        warnings.push(
            "was being deleted, so objects that belong to it may be missing; try an earlier --rev"
                .into(),
        );
    }
    if object.controller().is_some() {
        warnings.push(
            "printed without its owner reference; its controller may need to adopt it".into(),
        );
    }
    if !object.built_in_kind().is_empty() {
        object.remove("", &["status"]);
    }
    if object.built_in_kind() == "Service" && remove_node_ports(object) {
        warnings.push("printed without the node ports that the cluster allocated".into());
    }
    warnings.extend(clean_spec(object).map(str::to_owned));
    object.remove("/metadata/annotations", &STATE_ANNOTATIONS);
    // Keep only the metadata that a user writes. Owner references go too: a new owner has a new
    // UID, so the garbage collector would act on an old reference.
    if let Some(Value::Object(metadata)) = object.0.get_mut("metadata") {
        metadata.retain(|name, value| {
            matches!(name.as_str(), "name" | "namespace" | "labels" | "annotations")
                && !value.as_object().is_some_and(Map::is_empty)
        });
    }
    if has_unknown_fields {
        remove_unknown(&mut object.0, "", &mut warnings);
    }
    object.0.sort_all_objects();
    warnings
}

fn clean_spec(object: &mut ManifestObject) -> Option<&'static str> {
    match object.built_in_kind() {
        "ClusterRole" if object.0["aggregationRule"].is_object() => object.remove("", &["rules"]),
        "Job" if object.0["spec"]["manualSelector"] != true => {
            object.remove("/spec", &["selector"]);
            object.remove("/metadata/labels", &JOB_UID_LABELS);
            object.remove("/spec/template/metadata/labels", &JOB_UID_LABELS);
        }
        "Namespace" => object.remove("", &["spec"]),
        "PersistentVolume" => {
            // Keep the claim's name, which reserves the volume. Remove its UID, because a volume
            // with the old UID would be reclaimed.
            object.remove("/spec/claimRef", &["uid", "resourceVersion"]);
            if object.text("/spec/persistentVolumeReclaimPolicy") == "Delete" {
                return Some(
                    "the reclaim policy is Delete, so deleting the claim in any cluster destroys the disk; check that it still exists",
                );
            }
        }
        "Pod" => {
            object.remove("/spec", &["ephemeralContainers", "priority"]);
            remove_assigned(object, &["nodeName"]);
        }
        "Secret" if object.is_token() => {
            object.remove("", &["data"]);
            object.remove(
                "/metadata/labels",
                &[
                    "kubernetes.io/legacy-token-invalid-since",
                    "kubernetes.io/legacy-token-last-used",
                ],
            );
            return Some("printed without its token; the cluster issues a new one");
        }
        "Service" => return clean_service(object),
        "StatefulSet" => {
            // Add the fields that the API server adds on reading, because server-side apply
            // compares the whole list.
            for claim in maps(object.0.pointer_mut("/spec/volumeClaimTemplates")) {
                claim.insert("apiVersion".into(), "v1".into());
                claim.insert("kind".into(), "PersistentVolumeClaim".into());
            }
        }
        _ => {}
    }
    None
}

/// Removes allocated ports, which another Service may have taken since. Returns whether it did.
fn remove_node_ports(object: &mut ManifestObject) -> bool {
    let mut removed = false;
    for index in 0..object.items("/spec/ports").len() {
        let port = &object.0["spec"]["ports"][index];
        let entry = format!(r#"k:{{"port":{},"protocol":{}}}"#, port["port"], port["protocol"]);
        if port["nodePort"].is_number() && !is_chosen(object, &format!("ports/{entry}/f:nodePort"))
        {
            object.remove(&format!("/spec/ports/{index}"), &["nodePort"]);
            removed = true;
        }
    }
    removed
}

fn clean_service(object: &mut ManifestObject) -> Option<&'static str> {
    remove_assigned(object, &["healthCheckNodePort", "ipFamilies"]);
    if matches!(object.text("/spec/clusterIP"), "None" | "") {
        return None;
    }
    if is_chosen(object, "clusterIP") || is_chosen(object, "clusterIPs") {
        return Some(
            "keeps the cluster IP that its author chose, which must be free and in the cluster's range",
        );
    }
    object.remove("/spec", &["clusterIP", "clusterIPs"]);
    None
}

/// Returns whether a client set a field of the spec. A value that the cluster assigns has no manager.
fn is_chosen(object: &ManifestObject, field: &str) -> bool {
    let pointer = format!("/fieldsV1/f:spec/f:{field}");
    object.items("/metadata/managedFields").iter().any(|entry| entry.pointer(&pointer).is_some())
}

fn remove_assigned(object: &mut ManifestObject, fields: &[&str]) {
    for field in fields {
        if !is_chosen(object, field) {
            object.remove("/spec", &[field]);
        }
    }
}

fn remove_unknown(value: &mut Value, path: &str, warnings: &mut Vec<String>) {
    match value {
        Value::Object(members) => members.retain(|name, member| {
            let path = format!("{path}.{name}");
            if is_numbered(name) {
                warnings.push(format!("lost the field {path}, which etcdkit does not know"));
                return false;
            }
            remove_unknown(member, &path, warnings);
            true
        }),
        Value::Array(items) => {
            items.iter_mut().for_each(|item| remove_unknown(item, &format!("{path}[]"), warnings));
        }
        _ => {}
    }
}
