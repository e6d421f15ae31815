//! Converts an object from its storage version to a version that the API server serves.

use serde_json::{Map, Value};

use super::ManifestObject;

/// Converts a beta version to v1 where that is possible. Returns a warning for the user.
pub(crate) fn convert_built_in(object: &mut ManifestObject) -> Option<String> {
    let stored = object.text("/apiVersion").to_owned();
    let (group, version) = stored.split_once('/')?;
    let has_selector = object.0["spec"]["selector"].as_object().is_some_and(|map| !map.is_empty());
    let converted =
        || Some(format!("converted from {stored} to v1, which an older cluster may not serve"));
    let warning = match (group, version, object.built_in_kind()) {
        (_, "v1" | "v2", _) | (_, _, "") => return None,
        (_, _, "CustomResourceDefinition") => {
            convert_definition(object.0.get_mut("spec")?.as_object_mut()?)
        }
        (_, _, "APIService") => None,
        // These have the same fields in v1.
        (_, "v1beta1", "CronJob" | "IngressClass" | "RuntimeClass" | "VolumeAttributesClass")
        | (
            "admissionregistration.k8s.io",
            "v1beta1",
            "ValidatingAdmissionPolicy" | "ValidatingAdmissionPolicyBinding",
        )
        | (
            "resource.k8s.io",
            "v1beta2",
            "DeviceClass" | "ResourceClaim" | "ResourceClaimTemplate",
        ) => converted(),
        // An empty selector matches no Pod in v1beta1, and every Pod in v1.
        (_, _, "PodDisruptionBudget") if has_selector => converted(),
        _ => {
            return Some(format!(
                "stored as {stored}; use `kubectl convert` if the cluster does not serve that"
            ));
        }
    };
    object.0["apiVersion"] = format!("{group}/v1").into();
    warning
}

/// In v1beta1, the settings that all versions share are members of the spec.
fn convert_definition(spec: &mut Map<String, Value>) -> Option<String> {
    spec.remove("version");
    rename(spec, "validation", "schema");
    let shared = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"];
    let shared: Vec<_> = shared.into_iter().filter_map(|name| spec.remove_entry(name)).collect();
    for version in maps(spec.get_mut("versions")) {
        version.extend(shared.clone());
        for column in maps(version.get_mut("additionalPrinterColumns")) {
            rename(column, "JSONPath", "jsonPath");
        }
    }
    if let Some(Value::Object(conversion)) = spec.get_mut("conversion") {
        rename(conversion, "webhookClientConfig", "clientConfig");
        let webhook = ["clientConfig", "conversionReviewVersions"].into_iter();
        let webhook: Map<_, _> = webhook.filter_map(|name| conversion.remove_entry(name)).collect();
        if webhook.contains_key("clientConfig") {
            conversion.insert("webhook".into(), webhook.into());
        }
    }
    // Removing this setting would make the API server drop fields from existing objects.
    if spec.get("preserveUnknownFields") == Some(&Value::Bool(true)) {
        return Some(
            "a new CRD cannot set preserveUnknownFields; install a current definition first".into(),
        );
    }
    spec.remove("preserveUnknownFields");
    None
}

/// Adapts a custom resource to its CRD, which must be v1. Returns a warning for the user.
pub(crate) fn convert_custom(
    object: &mut ManifestObject,
    definition: &ManifestObject,
) -> Option<String> {
    let stored = object.text("/apiVersion").to_owned();
    let (group, name) = stored.split_once('/')?;
    let served =
        || definition.items("/spec/versions").iter().filter(|version| version["served"] == true);
    // Without a webhook, a conversion changes only apiVersion.
    let has_webhook = definition.text("/spec/conversion/strategy") == "Webhook";
    let substitute =
        if has_webhook { None } else { served().max_by_key(|version| version["storage"] == true) };
    let Some(version) = served().find(|version| version["name"] == name).or(substitute) else {
        return Some(format!(
            "stored as {stored}, which its CRD does not serve; convert it by hand"
        ));
    };
    object.0["apiVersion"] = format!("{group}/{}", version["name"].as_str()?).into();
    // Without the subresource, the status is ordinary data.
    if version["subresources"]["status"].is_object() {
        object.remove("", &["status"]);
    }
    None
}

fn rename(map: &mut Map<String, Value>, from: &str, to: &str) {
    if let Some(value) = map.remove(from) {
        map.insert(to.to_owned(), value);
    }
}

/// Returns the maps in a list.
pub(super) fn maps(list: Option<&mut Value>) -> impl Iterator<Item = &mut Map<String, Value>> {
    list.and_then(Value::as_array_mut).into_iter().flatten().filter_map(Value::as_object_mut)
}
