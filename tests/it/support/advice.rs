//! Reads the repairs in a doctor's JSON report.

use serde_json::Value;

/// Returns the commands of a step or a finding, and of its later parts.
pub(crate) fn commands(step: &Value) -> Vec<String> {
    let parts = [step].into_iter().chain(step["then"].as_array().into_iter().flatten());
    let commands = parts.flat_map(|part| part["commands"].as_array().unwrap());
    commands.map(|command| command.as_str().unwrap().to_owned()).collect()
}
