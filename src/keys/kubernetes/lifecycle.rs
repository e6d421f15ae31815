//! Reads the fields that decide what Kubernetes does when an object is deleted or replaced.

use serde_json::Value;

use super::layout::skip_root;
use super::storage::is_erased_on_release;
use super::{ClaimRelation, KubernetesRoot, ObjectDecoder, ObjectKey, json_object, opaque_format};

/// What a stored value reveals about its object.
#[derive(Debug)]
pub(crate) enum Inspection {
    /// The value does not belong to Kubernetes.
    Foreign,
    Encrypted,
    Damaged,
    Object(Lifecycle),
}

#[derive(Debug)]
pub(crate) struct Lifecycle {
    pub(crate) api_version: String,
    pub(crate) uid: String,
    pub(crate) namespace: Option<String>,
    /// The UIDs of the owners.
    pub(crate) owners: Vec<String>,
    pub(crate) has_finalizers: bool,
    pub(crate) is_terminating: bool,
    /// The object is a claim that has a volume, or a volume that has a claim.
    pub(crate) is_bound: bool,
    pub(crate) is_claim: bool,
    /// The UID of a volume's claim.
    pub(crate) claim: Option<String>,
    /// The object is a volume whose data is erased when its claim is gone.
    pub(crate) is_erased_on_release: bool,
    pub(crate) storage: ClaimRelation,
}

impl Inspection {
    pub(crate) fn of(decoder: &ObjectDecoder, key: &[u8], value: &[u8]) -> Self {
        // The search avoids parsing the JSON of other applications.
        let is_json_object = || {
            value.starts_with(b"{")
                && memchr::memmem::find(value, br#""apiVersion""#).is_some()
                && json_object(key, value).is_some()
        };
        if opaque_format(value).is_none() && !is_json_object() {
            return Self::Foreign;
        }
        match decoder.decode(key, value, 0) {
            Ok(Some(decoded)) => Self::Object(Lifecycle::of(&decoded.object)),
            Ok(None) => Self::Foreign,
            Err(error) if error.is_encrypted() => Self::Encrypted,
            Err(_) => Self::Damaged,
        }
    }

    pub(crate) fn object(&self) -> Option<&Lifecycle> {
        if let Self::Object(object) = self { Some(object) } else { None }
    }
}

impl Lifecycle {
    fn of(object: &Value) -> Self {
        let metadata = &object["metadata"];
        let spec = &object["spec"];
        let is_kind = |kind: &str| object["apiVersion"] == "v1" && object["kind"] == kind;
        let text =
            |value: &Value| value.as_str().filter(|text| !text.is_empty()).map(str::to_owned);
        let has_items = |list: &Value| list.as_array().is_some_and(|items| !items.is_empty());
        let owners = metadata["ownerReferences"].as_array().into_iter().flatten();
        let is_claim = is_kind("PersistentVolumeClaim");
        let is_volume = is_kind("PersistentVolume");
        let claim = if is_volume { text(&spec["claimRef"]["uid"]) } else { None };
        Self {
            api_version: text(&object["apiVersion"]).unwrap_or_default(),
            uid: text(&metadata["uid"]).unwrap_or_default(),
            namespace: text(&metadata["namespace"]),
            owners: owners.filter_map(|owner| text(&owner["uid"])).collect(),
            // A Namespace has a second list, whose finalizer deletes its contents.
            has_finalizers: has_items(&metadata["finalizers"])
                || is_kind("Namespace") && has_items(&spec["finalizers"]),
            is_terminating: !metadata["deletionTimestamp"].is_null(),
            is_bound: claim.is_some()
                || is_claim && text(&spec["volumeName"]).is_some()
                || (is_claim || is_volume) && object["status"]["phase"] == "Bound",
            is_claim,
            claim,
            is_erased_on_release: is_volume && is_erased_on_release(spec),
            storage: ClaimRelation::of(object),
        }
    }

    /// Returns whether deleting the object has effects that restoring its key cannot undo.
    pub(crate) fn needs_protection(&self) -> bool {
        self.has_finalizers || self.is_bound
    }
}

/// The key of an object, and the root that it is under.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ObjectLocation<'k> {
    /// Ends with a slash, so that `/c1/` excludes the keys of `/c10/`.
    pub(crate) root: &'k [u8],
    pub(crate) key: ObjectKey<'k>,
}

impl<'k> ObjectLocation<'k> {
    /// Parses the key of a value that is known to be an object. If the key is under neither `known`
    /// nor a default root, the root is guessed.
    pub(crate) fn of(known: &KubernetesRoot, key: &'k [u8]) -> Option<Self> {
        let under = |root| Some(Self { root, key: ObjectKey::under(root, key)? });
        let listed = known.start_of(key).or_else(|| KubernetesRoot::default().start_of(key));
        let found = under(listed.or_else(|| key.get(..=KubernetesRoot::guess(key)?.len()))?)?;
        if found.key.is_api_object() {
            return Some(found);
        }
        // The supposed resource can be the rest of a root such as `/registry/prod/`.
        let rest = skip_root(key.get(found.root.len()..)?, 0);
        rest.and_then(|rest| under(key.strip_suffix(rest)?)).or(Some(found))
    }

    /// Returns the namespace of `object` if the keys under the root are certain to show it. Any
    /// other root may be a wrong guess.
    pub(crate) fn namespace<'o>(&self, object: &'o Lifecycle) -> Option<&'o str> {
        let is_default = KubernetesRoot::default().prefixes().any(|root| root == self.root);
        let namespace = object.namespace.as_deref()?;
        (is_default && self.key.namespace == Some(namespace.as_bytes())).then_some(namespace)
    }

    /// Returns the name that the object's CRD has, if it is a custom resource.
    pub(crate) fn definition(&self) -> Option<Vec<u8>> {
        Some([self.key.resource, b".", self.key.group?].concat())
    }

    /// Returns the namespace of the key, or its name if the object is a Namespace.
    pub(crate) fn affected_namespace(&self) -> Option<&'k [u8]> {
        self.key.namespace.or(self.key.is_namespace().then_some(self.key.name))
    }

    pub(crate) fn is_cluster_custom_resource(&self) -> bool {
        self.key.group.is_some() && self.key.namespace.is_none()
    }

    pub(crate) fn is_definition(&self) -> bool {
        self.key.resource == b"customresourcedefinitions"
    }

    pub(crate) fn is_event(&self) -> bool {
        self.key.resource == b"events"
    }

    /// Returns whether the objects of this resource normally have finalizers.
    pub(crate) fn usually_has_finalizers(&self) -> bool {
        matches!(
            self.key.resource,
            b"persistentvolumeclaims" | b"persistentvolumes" | b"namespaces"
        )
    }

    pub(crate) fn is_plain_data(&self) -> bool {
        self.key.is_plain_data()
    }
}
