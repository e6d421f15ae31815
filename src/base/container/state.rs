//! The runtime's own verdict on etcd's container.

use super::engines::inspect::Inspect;
use super::pods::manifest::Manifest;
use super::pods::pod_status::{
    ContainerState, ContainerStatus, Event, Explanation, PodStatus, Terminated,
};
use crate::base::calendar::{Timestamp, utc_minute};
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::base::text::count;

/// The output of a probe is left out, because it can repeat a command line with a password.
#[derive(Debug, Clone, Default)]
pub(crate) struct WorkloadState {
    pub(crate) is_running: bool,
    /// The runtime's word for the state, such as `exited` or `CrashLoopBackOff`.
    pub(crate) status: String,
    /// When the running process started.
    pub(crate) started: Option<Timestamp>,
    pub(crate) restarts: u64,
    /// The container has exited, and the runtime will start it again.
    pub(crate) is_restarting: bool,
    pub(crate) last_exit: Option<Exit>,
    /// Why the runtime cannot start the container, in its own words.
    pub(crate) obstacle: Option<Excerpt>,
    /// The check that the running container fails, such as `health check`.
    pub(crate) failing_check: Option<&'static str>,
    /// The probe for which the kubelet last restarted the container, and when.
    pub(crate) fatal_probe: Option<(&'static str, Timestamp)>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Exit {
    pub(crate) code: i64,
    pub(crate) is_out_of_memory: bool,
    pub(crate) time: Option<Timestamp>,
}

impl WorkloadState {
    pub(super) fn of_container(inspect: &Inspect) -> Self {
        let state = &inspect.state;
        // Docker also sets `Running` between two restarts.
        let is_restarting = state.restarting;
        let is_running = state.running && !is_restarting && !state.paused;
        let exit = Exit {
            code: state.exit_code,
            is_out_of_memory: state.oom_killed,
            time: time(state.finished_at.as_deref()),
        };
        let status = state.status.as_deref().unwrap_or("unknown");
        let is_unhealthy = is_running && state.health.status == "unhealthy";
        Self {
            is_running,
            status: status.to_owned(),
            started: if is_running { time(state.started_at.as_deref()) } else { None },
            restarts: inspect.restart_count,
            is_restarting,
            // Report no exit for a running container, because a start resets the exit code.
            last_exit: (!is_running && !matches!(status, "created" | "paused")).then_some(exit),
            obstacle: if is_running { None } else { state.error.as_deref().map(quote) },
            failing_check: is_unhealthy.then_some("health check"),
            fatal_probe: None,
        }
    }

    pub(crate) fn of_pod(manifest: &Manifest) -> Self {
        let pod = &manifest.status;
        let own = etcd_status(manifest).cloned().unwrap_or_default();
        let ContainerState { waiting, running, terminated } = own.state.clone().unwrap_or_default();
        let exit = terminated.as_ref().or(own.last_state.terminated.as_ref());
        // The phase stays `Running` in a crash loop, so it counts only without the container's state.
        let is_running =
            running.is_some() || own.state.is_none() && pod.phase.as_deref() == Some("Running");
        let explanation = waiting.as_ref().or(terminated.as_ref().map(|exit| &exit.explanation));
        let reason = explanation.and_then(|explanation| explanation.reason.as_deref());
        let status = reason.or(pod.phase.as_deref()).unwrap_or("unknown");
        let restarts = own.restart_count;
        let is_unready = is_running && own.ready == Some(false);
        let probe = if own.started == Some(false) { "startup probe" } else { "readiness probe" };
        let obstacle = if is_running { None } else { obstacle(pod, waiting.as_ref(), exit) };
        Self {
            is_running,
            status: status.to_owned(),
            started: running.and_then(|running| time(running.started_at.as_deref())),
            restarts,
            is_restarting: status == "CrashLoopBackOff" || terminated.is_some() && restarts > 0,
            last_exit: exit.map(|exit| Exit {
                code: exit.exit_code,
                is_out_of_memory: exit.explanation.is("OOMKilled"),
                time: time(exit.finished_at.as_deref()),
            }),
            obstacle: obstacle.as_deref().map(quote),
            failing_check: is_unready.then_some(probe),
            fatal_probe: None,
        }
    }

    /// Continues a sentence about the container with its state, its restarts and its last exit.
    pub(crate) fn history(&self) -> String {
        let mut text = if self.is_running {
            "runs".to_owned()
        } else {
            format!("is not running ({})", self.status)
        };
        if self.restarts > 0 {
            text += &format!(" after {}", count(self.restarts, "restart"));
        }
        if let Some(exit) = self.last_exit {
            text += &format!(", and its last run ended with exit code {}", exit.code);
            if exit.is_out_of_memory {
                text += " (OOMKilled)";
            }
            if let Some(time) = exit.time {
                text += &format!(" on {}", utc_minute(time.unix_seconds()));
            }
        }
        text
    }

    pub(super) fn with_events(mut self, manifest: &Manifest, mut events: Vec<Event>) -> Self {
        let name = manifest.etcd_container().map_or("", |container| &container.name);
        events.sort_by_key(|event| time(event.last_timestamp.as_deref()));
        for Event { last_timestamp, explanation } in events {
            let message = explanation.message.as_deref().unwrap_or_default();
            for probe in ["liveness probe", "startup probe"] {
                if message.starts_with(&format!("Container {name} failed {probe}")) {
                    self.fatal_probe = Some(probe).zip(time(last_timestamp.as_deref()));
                }
            }
            let is_failure =
                explanation.reason.as_ref().is_some_and(|reason| reason.starts_with("Failed"));
            // Ignore a scheduling failure, because a Pod that creates its container has been
            // scheduled since.
            let is_outdated = explanation.is("FailedScheduling");
            if self.status == "ContainerCreating" && is_failure && !is_outdated {
                self.obstacle = explanation.text().as_deref().map(quote);
            }
        }
        self
    }
}

fn etcd_status(manifest: &Manifest) -> Option<&ContainerStatus> {
    let name = &manifest.etcd_container()?.name;
    manifest.status.container_statuses.iter().find(|status| status.name == *name)
}

/// Finds what keeps the kubelet from starting etcd's process.
fn obstacle(
    pod: &PodStatus,
    waiting: Option<&Explanation>,
    exit: Option<&Terminated>,
) -> Option<String> {
    for init in &pod.init_container_statuses {
        if let Some(reason) =
            init.waiting().filter(|waiting| is_stuck(waiting)).and_then(Explanation::text)
        {
            return Some(format!("its init container {} fails: {reason}", init.name));
        }
    }
    // In a crash loop, the process does start.
    let not_created =
        waiting.filter(|waiting| is_stuck(waiting) && !waiting.is("CrashLoopBackOff"));
    let not_started =
        exit.map(|exit| &exit.explanation).filter(|explanation| explanation.is("StartError"));
    let not_scheduled =
        pod.conditions.iter().find(|it| it.kind == "PodScheduled" && it.status == "False");
    let sources = [
        not_created,
        not_started,
        not_scheduled.map(|condition| &condition.explanation),
        Some(&pod.explanation),
    ];
    sources.into_iter().flatten().find_map(Explanation::text)
}

/// Every container waits for one of these two reasons during a normal start.
fn is_stuck(waiting: &Explanation) -> bool {
    !waiting.is("ContainerCreating") && !waiting.is("PodInitializing")
}

fn quote(text: &str) -> Excerpt {
    Excerpt::new(text, TextOrigin::Runtime)
}

/// Docker writes the year 1 for an event that has not happened.
fn time(text: Option<&str>) -> Option<Timestamp> {
    Timestamp::parse_rfc3339(text?).filter(|time| *time > Timestamp::UNIX_EPOCH)
}
