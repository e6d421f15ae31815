//! What the kubelet reports about a Pod, in its status and in events.

use serde::Deserialize;

use crate::base::container::reply::non_empty;

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodStatus {
    #[serde(deserialize_with = "non_empty")]
    pub(crate) phase: Option<String>,
    #[serde(rename = "podIP")]
    pub(crate) pod_ip: Option<String>,
    #[serde(rename = "hostIP")]
    pub(crate) host_ip: Option<String>,
    pub(crate) conditions: Vec<Condition>,
    pub(crate) container_statuses: Vec<ContainerStatus>,
    pub(crate) init_container_statuses: Vec<ContainerStatus>,
    /// The Pod itself has a reason after an eviction.
    #[serde(flatten)]
    pub(crate) explanation: Explanation,
}

/// A reason such as `CrashLoopBackOff`, and its details.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Explanation {
    #[serde(deserialize_with = "non_empty")]
    pub(crate) reason: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) message: Option<String>,
}

impl Explanation {
    pub(in crate::base::container) fn is(&self, reason: &str) -> bool {
        self.reason.as_deref() == Some(reason)
    }

    pub(in crate::base::container) fn text(&self) -> Option<String> {
        let reason = self.reason.as_ref()?;
        Some(match &self.message {
            Some(message) => format!("{reason}: {message}"),
            None => reason.clone(),
        })
    }
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Condition {
    #[serde(rename = "type")]
    pub(crate) kind: String,
    pub(crate) status: String,
    #[serde(flatten)]
    pub(crate) explanation: Explanation,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerStatus {
    pub(crate) name: String,
    pub(crate) ready: Option<bool>,
    pub(crate) started: Option<bool>,
    pub(crate) restart_count: u64,
    pub(crate) state: Option<ContainerState>,
    pub(crate) last_state: ContainerState,
}

impl ContainerStatus {
    pub(in crate::base::container) fn waiting(&self) -> Option<&Explanation> {
        self.state.as_ref()?.waiting.as_ref()
    }
}

/// At most one field is set.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerState {
    pub(crate) waiting: Option<Explanation>,
    pub(crate) running: Option<Running>,
    pub(crate) terminated: Option<Terminated>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Running {
    pub(crate) started_at: Option<String>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Terminated {
    pub(crate) exit_code: i64,
    pub(crate) finished_at: Option<String>,
    #[serde(flatten)]
    pub(crate) explanation: Explanation,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Event {
    pub(crate) last_timestamp: Option<String>,
    #[serde(flatten)]
    pub(crate) explanation: Explanation,
}
