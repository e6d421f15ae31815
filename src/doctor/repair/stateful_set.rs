//! The commands for a StatefulSet. Its Pods share one template, and none can be stopped alone.

use std::path::Path;

use serde_json::{Value, json};

use super::container::bitnami_script;
use super::{
    DataPersistence, Deployment, Kubeadm, Rancher, RepairCommand, RepairPlan, Site, as_one,
};
use crate::base::container::Pod;
use crate::base::container::manifest::{Owner, PodContainer, StatefulSetSpec, UpdateStrategy};
use crate::base::text::shell::quote;
use crate::deployment::storage::mounts;

const STATE_FLAG: &str = "initial-cluster-state";
const STATE_VARIABLE: &str = "ETCD_INITIAL_CLUSTER_STATE";

#[derive(Clone)]
pub(crate) struct StatefulSet {
    pod: Pod,
    name: String,
    /// The StatefulSet's `spec`. It is empty if it cannot be read.
    spec: StatefulSetSpec,
}

/// Prints only the name, because the manifests can hold passwords.
impl std::fmt::Debug for StatefulSet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.name)
    }
}

pub(super) fn site(pod: &Pod, data: Option<&Path>) -> Site {
    Site { storage: DataPersistence::of_pod(pod, data), ..by_owner(pod) }
}

fn by_owner(pod: &Pod) -> Site {
    let container = &pod.etcd_container().cloned().unwrap_or_default();
    let managed_by = |manager| Site { manager, ..Site::default() };
    let Some(owner) = pod.manifest.metadata.owner() else { return managed_by(script(container)) };
    match owner.kind.as_str() {
        "Node" => static_pod(pod, container),
        "StatefulSet" => {
            let set = pod.stateful_set();
            let manager = set.metadata.owner().map(operator).or_else(|| script(container));
            let set =
                StatefulSet { pod: pod.clone(), name: owner.name.clone(), spec: set.spec.clone() };
            Site { deployment: Deployment::StatefulSet(Box::new(set)), ..managed_by(manager) }
        }
        "ReplicaSet" | "DaemonSet" => managed_by(script(container)),
        _ => managed_by(Some(operator(owner))),
    }
}

fn static_pod(pod: &Pod, container: &PodContainer) -> Site {
    let config = container.words().find_map(|word| word.strip_prefix("--config-file="));
    let deployment = match config.and_then(|file| Rancher::of(Path::new(file))) {
        Some(rancher) => Deployment::Rancher(rancher),
        None if pod.manifest.is_from_kubeadm() => Deployment::Kubeadm(Kubeadm {
            manifests: "/etc/kubernetes/manifests".into(),
            is_parked: false,
        }),
        None => return Site { manager: script(container), ..Site::default() },
    };
    Site { deployment, ..Site::default() }
}

fn operator(owner: &Owner) -> String {
    format!("The operator of the {} {}", owner.kind, owner.name)
}

/// Names the program that starts etcd, unless the manifest shows that it does nothing else.
fn script(container: &PodContainer) -> Option<String> {
    let names = container.env.iter().map(|variable| &variable.name);
    if let Some(script) = bitnami_script(names.chain([&container.image])) {
        return Some(script);
    }
    let words: Vec<_> = container.words().collect();
    let is_etcd = |word: &str| Path::new(word).ends_with("etcd");
    let is_direct = words.first().is_none_or(|first| first.starts_with('-') || is_etcd(first));
    let line = words.join(" ");
    let is_simple = line.split_whitespace().any(is_etcd) && !line.contains("etcdctl");
    if is_direct || is_simple { None } else { Some("The Pod's start script".to_owned()) }
}

/// Returns the words of a container's command line, each with its JSON pointer.
fn words(container: &PodContainer) -> impl Iterator<Item = (String, &str)> {
    [("command", &container.command), ("args", &container.args)].into_iter().flat_map(
        |(list, words)| {
            words.iter().enumerate().map(move |(at, word)| (format!("/{list}/{at}"), word.as_str()))
        },
    )
}

/// How the template gets the cluster state `existing`.
enum StateChange {
    Unnecessary,
    Commands {
        apply: String,
        undo: String,
    },
    /// A script or a file sets the state, or the template is unknown.
    ByHand,
}

impl StatefulSet {
    fn kubectl(&self, arguments: &str) -> String {
        let context = self.pod.context.as_ref().map(|it| format!(" --context {}", quote(it)));
        format!(
            "kubectl{} -n {} {arguments}",
            context.unwrap_or_default(),
            quote(&self.pod.namespace)
        )
    }

    fn on_set(&self, verb: &str, rest: &str) -> String {
        self.kubectl(&format!("{verb} statefulset {} {rest}", quote(&self.name)))
    }

    fn replace_field(&self, path: &str, old: &Value, new: &Value) -> String {
        let patch = json!([{"op": "test", "path": path, "value": old}, {"op": "replace", "path": path, "value": new}]);
        self.on_set("patch", &format!("--type json -p {}", quote(&patch.to_string())))
    }

    fn set_strategy(&self, strategy: &UpdateStrategy) -> String {
        let patch = json!([{"op": "replace", "path": "/spec/updateStrategy", "value": strategy}]);
        self.on_set("patch", &format!("--type json -p {}", quote(&patch.to_string())))
    }

    pub(super) fn stop(&self) -> RepairPlan {
        let text = "Stop etcd by scaling its StatefulSet to 0.";
        if self.claims().is_empty() || self.spec.claim_retention.when_scaled != "Retain" {
            return RepairPlan::manual(format!(
                "Make sure that its volume outlives a scale-down. {text}"
            ));
        }
        RepairPlan::shell(text, [self.on_set("scale", "--replicas=0")])
    }

    pub(super) fn start(&self) -> RepairPlan {
        let replicas = self.spec.replicas.unwrap_or(1);
        RepairPlan::shell("Start etcd.", [self.on_set("scale", &format!("--replicas={replicas}"))])
    }

    pub(super) fn restart(&self) -> RepairPlan {
        RepairPlan::shell(format!("Restart the Pod {}.", self.pod.name), [self.delete_pod()])
    }

    fn delete_pod(&self) -> String {
        self.kubectl(&format!("delete pod {}", quote(&self.pod.name)))
    }

    pub(super) fn repair_volume(&self) -> RepairPlan {
        let volume =
            self.claims().first().map_or("its volume".to_owned(), |it| format!("the claim {it}"));
        let others = if self.spec.replicas == Some(1) {
            ""
        } else {
            " Restore the same snapshot on the volume of every Pod, with that Pod's name and peer \
             URL, and with all members in --initial-cluster. Otherwise, the other Pods can form a \
             second cluster."
        };
        RepairPlan::manual(format!(
            "Mount {volume} in a temporary Pod that has etcdkit, or find it on its node. Run `ekutl \
             doctor DIR` on the data directory there, and then its salvage and restore commands. Add \
             its --min-revision to the last check below.{others}"
        ))
    }

    /// Returns the claims that the StatefulSet created for this Pod, and that etcd mounts.
    fn claims(&self) -> Vec<&str> {
        let mut claims = Vec::new();
        for volume in &self.pod.manifest.spec.volumes {
            if let Some(claim) = &volume.persistent_volume_claim
                && claim.claim_name == format!("{}-{}", volume.name, self.pod.name)
                && mounts(&self.pod).iter().any(|mount| mount.name == volume.name)
            {
                claims.push(claim.claim_name.as_str());
            }
        }
        claims
    }

    /// Starts the Pod on an empty volume, without restarting the others.
    pub(super) fn join(
        &self,
        add: RepairPlan,
        promote: RepairPlan,
        storage: DataPersistence,
    ) -> RepairPlan {
        let is_volatile = matches!(storage, DataPersistence::Volatile(_));
        let join = add
            .then(if is_volatile { self.restart() } else { self.replace_volumes() })
            .then(promote);
        let strategy = self.spec.update_strategy.as_ref();
        let on_delete = UpdateStrategy { kind: "OnDelete".to_owned(), ..UpdateStrategy::default() };
        let rolls = strategy.is_none_or(|it| it.kind != on_delete.kind);
        let hold = RepairPlan::shell(
            "Keep the other Pods from restarting. Pause any tool that reverts changes to the StatefulSet.",
            rolls.then(|| self.set_strategy(&on_delete)),
        );
        let (prepare, undo) = match self.state_change() {
            StateChange::Unnecessary => return join,
            StateChange::Commands { apply, undo } => (
                hold.then(RepairPlan::shell("Make new Pods join the existing cluster.", [apply])),
                RepairPlan::shell("Restore the template.", [undo]),
            ),
            StateChange::ByHand => (
                hold.then(RepairPlan::manual(format!(
                    "Set {STATE_FLAG} to `existing` where the Pods get their settings."
                ))),
                RepairPlan::manual("Undo that change."),
            ),
        };
        if is_volatile {
            return prepare.then(join).then(RepairPlan::note(format!(
                "Keep the cluster state `existing` and the strategy OnDelete. Any rollout would \
                 erase the data of {} again, because it has no lasting volume.",
                self.pod.name
            )));
        }
        let resume = match strategy {
            None => RepairPlan::manual("Restore the update strategy."),
            Some(_) if !rolls => RepairPlan::empty(),
            Some(strategy) => RepairPlan::shell(
                format!("Restore the update strategy, which restarts only {}.", self.pod.name),
                [self.set_strategy(strategy)],
            )
            .then(RepairPlan::shell(
                "Wait for that restart.",
                [self.on_set("rollout status", "--timeout=10m")],
            )),
        };
        prepare.then(join).then(undo).then(resume)
    }

    fn replace_volumes(&self) -> RepairPlan {
        let claims = self.claims();
        let pod = &self.pod.name;
        if claims.is_empty() {
            return RepairPlan::manual(format!(
                "{pod} has no claim of its own. Move `member` out of its \
                 data directory on its node."
            ))
            .then(self.restart());
        }
        let note = "Without a provisioner, create an empty PersistentVolume first. If the old one no \
                    longer exists, only delete the claim and the Pod.";
        let text = format!("Give {pod} a new volume, and retain the old one.");
        RepairPlan::note(note)
            .then(RepairPlan::each(text, claims.into_iter().map(|claim| self.release_claim(claim))))
            .then(self.restart())
    }

    /// Returns the command that deletes a claim, and retains its volume.
    fn release_claim(&self, claim: &str) -> RepairCommand {
        let claim = quote(claim);
        let volume = self.kubectl(&format!("get pvc {claim} -o jsonpath='{{.spec.volumeName}}'"));
        let patch = json!({"spec": {"persistentVolumeReclaimPolicy": "Retain"}});
        let retain = self.kubectl(&format!("patch pv \"$({volume})\" -p '{patch}'"));
        let delete = self.kubectl(&format!("delete pvc {claim} --wait=false"));
        RepairCommand::Shell(as_one(&[retain, delete]))
    }

    /// Changes the value at a JSON `pointer` into the template's container with the index `at`.
    fn change_field(&self, at: usize, pointer: &str, old: &Value, new: &Value) -> StateChange {
        if old == new {
            return StateChange::Unnecessary;
        }
        let path = format!("/spec/template/spec/containers/{at}{pointer}");
        StateChange::Commands {
            apply: self.replace_field(&path, old, new),
            undo: self.replace_field(&path, new, old),
        }
    }

    fn state_change(&self) -> StateChange {
        let name = self.pod.etcd_container().map_or("", |it| &it.name);
        let mut containers = self.spec.template.spec.containers.iter().enumerate();
        let Some((at, container)) = containers.find(|(_, it)| it.name == name) else {
            return StateChange::ByHand;
        };
        let replace =
            |pointer: &str, old: &Value, new: Value| self.change_field(at, pointer, old, &new);
        let variable = |name: &str| container.env.iter().position(|it| it.name == name);
        let mentions = |part: &str| container.words().any(|word| word.contains(part));
        if mentions("config-file")
            || mentions(&format!("{STATE_VARIABLE}="))
            || variable("ETCD_CONFIG_FILE").is_some()
        {
            return StateChange::ByHand;
        }
        let mut words = words(container).skip_while(|(_, word)| !word.contains(STATE_FLAG));
        if let Some((pointer, word)) = words.next() {
            return match (word.trim_start_matches('-').strip_prefix(STATE_FLAG), words.next()) {
                (Some(""), Some((next, value))) => replace(&next, &json!(value), json!("existing")),
                (Some(_), _) => {
                    replace(&pointer, &json!(word), json!(format!("--{STATE_FLAG}=existing")))
                }
                (None, _) => StateChange::ByHand,
            };
        }
        if let Some(at) = variable(STATE_VARIABLE) {
            return replace(
                &format!("/env/{at}"),
                &json!(container.env[at]),
                json!({"name": STATE_VARIABLE, "value": "existing"}),
            );
        }
        let name = quote(name);
        let [apply, undo] = ["=existing", "-"]
            .map(|end| self.on_set("set env", &format!("-c {name} {STATE_VARIABLE}{end}")));
        StateChange::Commands { apply, undo }
    }
}

#[cfg(test)]
mod tests;
