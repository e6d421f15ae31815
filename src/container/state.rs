//! The runtime's own verdict on etcd's container.

use serde_json::Value;

use super::etcd_container;
use super::workload::{items, text};
use crate::calendar::{Timestamp, utc_minute};
use crate::excerpt::{Excerpt, Origin};
use crate::text::count;

/// The output of a probe is left out, because it can repeat a command line with a password.
#[derive(Debug, Clone, Default)]
pub(crate) struct State {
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

impl State {
    pub(super) fn of_container(inspect: &Value) -> Self {
        let state = &inspect["State"];
        // Docker also sets `Running` between two restarts.
        let is_restarting = state["Restarting"] == true;
        let is_running = state["Running"] == true && !is_restarting && state["Paused"] != true;
        let exit = Exit {
            code: state["ExitCode"].as_i64().unwrap_or(0),
            is_out_of_memory: state["OOMKilled"] == true,
            time: time(&state["FinishedAt"]),
        };
        let status = text(&state["Status"]).unwrap_or("unknown");
        let is_unhealthy = is_running && state["Health"]["Status"] == "unhealthy";
        Self {
            is_running,
            status: status.to_owned(),
            started: time(&state["StartedAt"]).filter(|_| is_running),
            restarts: inspect["RestartCount"].as_u64().unwrap_or(0),
            is_restarting,
            // A start resets the exit code.
            last_exit: (!is_running && !matches!(status, "created" | "paused")).then_some(exit),
            obstacle: text(&state["Error"]).filter(|_| !is_running).map(quote),
            failing_check: is_unhealthy.then_some("health check"),
            fatal_probe: None,
        }
    }

    pub(crate) fn of_pod(manifest: &Value) -> Self {
        let (pod, container) = (&manifest["status"], etcd_container(manifest).unwrap_or_default());
        let own = items(&pod["containerStatuses"]).find(|it| it["name"] == container["name"]);
        let own = own.unwrap_or_default();
        let [running, waiting, ended] =
            ["running", "waiting", "terminated"].map(|key| &own["state"][key]);
        let exit = if ended.is_null() { &own["lastState"]["terminated"] } else { ended };
        let is_running = running.is_object() || own["state"].is_null() && pod["phase"] == "Running";
        let reasons = [&waiting["reason"], &ended["reason"], &pod["phase"]];
        let status = reasons.into_iter().find_map(text).unwrap_or("unknown");
        let restarts = own["restartCount"].as_u64().unwrap_or(0);
        let is_unready = is_running && own["ready"] == false;
        let probe = if own["started"] == false { "startup probe" } else { "readiness probe" };
        Self {
            is_running,
            status: status.to_owned(),
            started: time(&running["startedAt"]),
            restarts,
            is_restarting: status == "CrashLoopBackOff" || ended.is_object() && restarts > 0,
            last_exit: exit["exitCode"].as_i64().map(|code| Exit {
                code,
                is_out_of_memory: exit["reason"] == "OOMKilled",
                time: time(&exit["finishedAt"]),
            }),
            obstacle: obstacle(pod, waiting, exit).filter(|_| !is_running).as_deref().map(quote),
            failing_check: is_unready.then_some(probe),
            fatal_probe: None,
        }
    }

    /// Continues a sentence about the container with its state, its restarts and its last exit.
    pub(crate) fn history(&self) -> String {
        let mut text = match self.is_running {
            true => "runs".to_owned(),
            false => format!("is not running ({})", self.status),
        };
        if self.restarts > 0 {
            text += &format!(" after {}", count(self.restarts, "restart"));
        }
        if let Some(exit) = self.last_exit {
            text += &format!(", and its last run ended with exit code {}", exit.code);
            text.extend(exit.is_out_of_memory.then_some(" (OOMKilled)"));
            text.extend(exit.time.map(|time| format!(" on {}", utc_minute(time.unix_seconds()))));
        }
        text
    }

    pub(super) fn with_events(mut self, manifest: &Value, events: &Value) -> Self {
        let name = etcd_container(manifest).and_then(|it| text(&it["name"])).unwrap_or_default();
        let mut events: Vec<_> = items(events).map(|it| (time(&it["lastTimestamp"]), it)).collect();
        events.sort_by_key(|(time, _)| *time);
        for (time, event) in events {
            let message = text(&event["message"]).unwrap_or_default();
            for probe in ["liveness probe", "startup probe"] {
                if message.starts_with(&format!("Container {name} failed {probe}")) {
                    self.fatal_probe = Some(probe).zip(time);
                }
            }
            let is_failure = text(&event["reason"]).is_some_and(|it| it.starts_with("Failed"));
            let is_outdated = event["reason"] == "FailedScheduling";
            if self.status == "ContainerCreating" && is_failure && !is_outdated {
                self.obstacle = explain(event).as_deref().map(quote);
            }
        }
        self
    }
}

/// Finds what keeps the kubelet from starting etcd's process.
fn obstacle(pod: &Value, waiting: &Value, exit: &Value) -> Option<String> {
    let is_stuck = |waiting: &Value| {
        text(&waiting["reason"])
            .is_some_and(|it| !matches!(it, "ContainerCreating" | "PodInitializing"))
    };
    if let Some(init) =
        items(&pod["initContainerStatuses"]).find(|it| is_stuck(&it["state"]["waiting"]))
    {
        let reason = explain(&init["state"]["waiting"])?;
        return Some(format!("its init container {} fails: {reason}", text(&init["name"])?));
    }
    let sources = [
        Some(waiting).filter(|it| is_stuck(it) && it["reason"] != "CrashLoopBackOff"),
        Some(exit).filter(|it| it["reason"] == "StartError"),
        items(&pod["conditions"])
            .find(|it| it["type"] == "PodScheduled" && it["status"] == "False"),
        // The Pod itself has a reason after an eviction.
        Some(pod),
    ];
    sources.into_iter().flatten().find_map(explain)
}

fn quote(text: &str) -> Excerpt {
    Excerpt::new(text, Origin::Runtime)
}

fn explain(status: &Value) -> Option<String> {
    let reason = text(&status["reason"])?;
    Some(text(&status["message"]).map_or(reason.to_owned(), |it| format!("{reason}: {it}")))
}

/// Docker writes the year 1 for an event that has not happened.
fn time(value: &Value) -> Option<Timestamp> {
    Timestamp::parse_rfc3339(text(value)?).filter(|time| *time > Timestamp::UNIX_EPOCH)
}
