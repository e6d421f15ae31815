//! Validates flags that have no effect in `ekd`, so that it rejects what etcd would reject.

use serde_json::error::Category;

use crate::cmd::compat::go_flags::{GoDuration, quoted};
use crate::cmd::serve::flags::Values;
use crate::cmd::serve::log;

pub(super) fn check(values: &Values) -> Result<(), String> {
    match values.text("logger") {
        "zap" => {}
        "capnslog" => return Err("--logger=capnslog is removed in v3.5".to_owned()),
        other => return Err(format!("unknown logger option {}", quoted(other.as_bytes()))),
    }
    if values.gate("LeaseCheckpointPersist") && !values.gate("LeaseCheckpoint") {
        return Err("enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint".to_owned());
    }
    let check = values.text("compact-hash-check-time");
    if let Ok(time) = check.parse::<GoDuration>()
        && time.0 <= 0
    {
        return Err(format!("--compact-hash-check-time must be >0 (set to {time})"));
    }
    let rate = values.int("distributed-tracing-sampling-rate");
    if values.boolean("enable-distributed-tracing") && !(0..=1_000_000).contains(&rate) {
        let what = if rate < 0 { "positive" } else { "less than 1000000" };
        return Err(format!(
            "distributed tracing configurition is not valid: (tracing sampling rate must be {what})"
        ));
    }
    if values.boolean("enable-log-rotation") {
        let outputs = log::outputs(values);
        let files = outputs.iter().filter(|to| !["default", "stderr", "stdout"].contains(to));
        if files.count() != 1 {
            return Err("--log-outputs requires a single file path when --log-rotate-config-json is defined".to_owned());
        }
        serde_json::from_str::<Rotation>(values.text("log-rotation-config-json")).map_err(
            |error| match error.classify() {
                Category::Data => format!("invalid log rotation config: {error}"),
                _ => format!("improperly formatted log rotation config: {error}"),
            },
        )?;
    }
    Ok(())
}

/// The value of `--log-rotation-config-json`.
#[derive(serde::Deserialize, Default)]
#[serde(default)]
struct Rotation {
    maxsize: Option<i64>,
    maxage: Option<i64>,
    maxbackups: Option<i64>,
    localtime: Option<bool>,
    compress: Option<bool>,
}
