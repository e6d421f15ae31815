//! Reads the repairs in a doctor's JSON report.

use serde_json::Value;

/// Returns the commands of a step or a finding, and of its later parts.
///
/// Asserts that each command has one or two sentences of its own.
pub(crate) fn commands(step: &Value) -> Vec<String> {
    let parts = [step].into_iter().chain(step["then"].as_array().into_iter().flatten());
    let commands = parts.flat_map(|part| {
        let commands = part["commands"].as_array().unwrap();
        let text = part["description"].as_str().or(part["hint"].as_str()).unwrap_or_default();
        let is_short = !text.is_empty() && text.matches(". ").count() < 2;
        assert!(commands.is_empty() || commands.len() == 1 && is_short, "{part:#}");
        commands
    });
    commands.map(|command| command.as_str().unwrap().to_owned()).collect()
}

/// Returns the commands that need no running etcd.
pub(crate) fn offline_commands(step: &Value) -> Vec<String> {
    commands(step).into_iter().filter(|command| !command.starts_with("ekctl")).collect()
}

/// Changes a salvage command as its error advises, so that it accepts a loss.
pub(crate) fn accept_loss(command: &str) -> String {
    command.replace("--on-loss stop", "--on-loss continue")
}

/// Replaces each placeholder for an address with the last one that `text` suggests for it.
pub(crate) fn fill_in(text: &str, command: &str) -> String {
    let mut command = command.to_owned();
    for word in ["CLIENT_URLS", "MEMBER_URL"] {
        if let Some((_, rest)) = text.rsplit_once(&format!("Replace {word} with http")) {
            command = command.replace(word, &format!("http{}", rest.split(' ').next().unwrap()));
        }
    }
    command
}
