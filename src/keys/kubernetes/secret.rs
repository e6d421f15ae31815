//! Masks the contents of Secrets.

use serde_json::Value;

use super::raw::is_numbered;
use super::schema::SCHEMA;

/// Parts of the names of annotations in which tools keep a copy of the Secret.
const COPIES: [&str; 4] = [
    "last-applied",
    "kapp.k14s.io/original",
    "objectset.rio.cattle.io/applied",
    "openshift.io/token-secret.value",
];

pub(crate) const MASKED: &str = "<masked>";
const MASKED_AND_CHANGED: &str = "<masked, changed>";

/// Replaces each confidential value of a Secret with a placeholder. Other kinds are unchanged.
///
/// A value that differs from the one in the unmasked object `previous` gets another placeholder,
/// so a diff shows the change. Placeholders are not base64, so the API server rejects a masked
/// Secret instead of storing it.
pub(crate) fn mask_secret(object: &mut Value, previous: Option<&Value>) {
    if !may_be_secret(object) {
        return;
    }
    mask_numbered(object);
    for (path, all) in [("/data", true), ("/stringData", true), ("/metadata/annotations", false)] {
        let Some(Value::Object(entries)) = object.pointer_mut(path) else { continue };
        for (name, value) in entries {
            if all || COPIES.iter().any(|part| name.contains(part)) {
                let old = previous.and_then(|previous| previous.pointer(path)?.get(name));
                let changed = old.is_some_and(|old| old != value);
                *value = if changed { MASKED_AND_CHANGED } else { MASKED }.into();
            }
        }
    }
}

/// Returns a copy that [`mask_secret`] has masked, or `None` if the object is no Secret.
pub(crate) fn masked_copy(object: &Value) -> Option<Value> {
    if !may_be_secret(object) {
        return None;
    }
    let mut copy = object.clone();
    mask_secret(&mut copy, None);
    Some(copy)
}

/// Returns the path of a map in a Secret and the name of its first entry that is a placeholder.
pub(super) fn find_masked(object: &Value) -> Option<(&'static str, &str)> {
    if !may_be_secret(object) {
        return None;
    }
    let maps = ["data", "stringData", "metadata.annotations"];
    maps.into_iter().find_map(|path| {
        let entries = path.split('.').fold(object, |parent, name| &parent[name]).as_object()?;
        let (name, _) =
            entries.iter().find(|(_, value)| *value == MASKED || *value == MASKED_AND_CHANGED)?;
        Some((path, name.as_str()))
    })
}

/// Also accepts a Secret whose kind or version is damaged, which is decoded by field number.
fn may_be_secret(object: &Value) -> bool {
    let is_unknown =
        || object.as_object().is_some_and(|all| all.keys().any(|name| is_numbered(name)));
    match (object["apiVersion"].as_str(), object["kind"].as_str()) {
        (Some("v1"), Some("Secret")) => true,
        (_, Some("Secret")) => is_unknown(),
        (Some("v1"), Some(kind)) => is_unknown() && SCHEMA.kind("v1", kind).is_none(),
        _ => false,
    }
}

/// A damaged tag turns confidential data into an unknown field.
fn mask_numbered(value: &mut Value) {
    match value {
        Value::Object(members) => {
            for (name, member) in members {
                if is_numbered(name) {
                    *member = MASKED.into();
                } else {
                    mask_numbered(member);
                }
            }
        }
        Value::Array(items) => items.iter_mut().for_each(mask_numbered),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn data_and_its_copies_are_masked() {
        let secret = |a: &str, b: &str, applied: &str| {
            let annotations =
                json!({"kubectl.kubernetes.io/last-applied-configuration": applied, "team": "x"});
            json!({"apiVersion": "v1", "kind": "Secret", "data": {"a": a, "b": b},
                   "metadata": {"annotations": annotations}})
        };
        let mut object = secret("YQ==", "Yg==", "{}");
        mask_secret(&mut object, Some(&secret("YQ==", "Yw==", "{}")));
        assert_eq!(object, secret("<masked>", "<masked, changed>", "<masked>"));
    }
}
