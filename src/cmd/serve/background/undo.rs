//! `ekd env --unset`.
//!
//! An undo returns to the target from before the last `ekd env`. If that target is gone, it sets an
//! endpoint that cannot connect. Without an `ekd env`, it never leaves the server of `ekd run`.

use std::path::Path;

use super::env::{NOT_SAVED, UNREACHABLE, forget, selects_cluster, unreachable};
use super::error::Error;
use super::find::Server;
use super::script::{Script, Syntax};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::config;
use crate::cmd::config::env_history::{
    EnvCall, LAST_CALL, UNDO_COMMAND, is_pinned, saved_name, saved_variables, unset_hint,
};
use crate::cmd::config::local_server::{
    CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES, ENDPOINTS, LocalServer, MARKER, OWN_ENDPOINT,
    is_same_server,
};
use crate::cmd::serve::child::ADDRESS_VARIABLES;
use crate::cmd::serve::log::write_stderr;

/// What has become of the target from before an `ekd env`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Restorable,
    /// It already was an endpoint that cannot connect, as after a failed `ekd env`.
    Unreachable,
    /// It was a background server, and another program can have its port by now.
    Stopped,
    /// Its variables were dropped, or the plain form cannot copy them.
    NotSaved,
}

/// Returns the text of the undo. It keeps a value that the user has set since `ekd env`.
pub(super) fn render(syntax: Syntax) -> Result<String, Error> {
    let mut script = Script::new(syntax);
    let shell = LocalServer::from_environment();
    if let Some(call) = EnvCall::last() {
        undo(&mut script, &call, &shell)?;
    } else if is_pinned() {
        note("there is no `ekd env` to undo, so this shell keeps its endpoint");
    } else {
        // Remove the variables that pasted exports have set.
        let names = ENDPOINT_VARIABLES.into_iter().chain(CREDENTIAL_VARIABLES);
        for name in names.filter(|name| shell.has_set(name)).chain([MARKER]) {
            script.remove(name);
        }
    }
    Ok(script.finish(true))
}

fn undo(script: &mut Script, call: &EnvCall, shell: &LocalServer) -> Result<(), Error> {
    let is_free = |name: &str| {
        name.starts_with("EKD_") || shell.has_set(name) || config::variable(name).is_none()
    };
    let names = ENDPOINT_VARIABLES.into_iter().chain(CREDENTIAL_VARIABLES).chain(ADDRESS_VARIABLES);
    for name in names.chain([MARKER, LAST_CALL]).filter(|name| is_free(name)) {
        script.remove(name);
    }
    for name in saved_variables(call.depth).iter().filter(|name| is_free(name)) {
        script.copy(&saved_name(call.depth, name), name);
    }
    forget(script, call.depth);

    let previous = call.previous();
    let target = earlier_target(call, previous.as_ref(), script);
    let was_the_servers = |name: &str| call.saved_value(name) == call.saved_value(OWN_ENDPOINT);
    let (reason, text) = match target {
        Target::Restorable => return Ok(()),
        Target::Unreachable => {
            if is_free(ENDPOINTS) && was_the_servers(ENDPOINTS) {
                note_unreachable(
                    "there was no server before the last `ekd env`",
                    previous.is_some(),
                );
            }
            return Ok(());
        }
        Target::Stopped => ("the-earlier-server-has-stopped", "the earlier server has stopped"),
        Target::NotSaved => (NOT_SAVED, "the earlier target cannot be restored"),
    };
    // The calls before a dropped one can still be undone.
    let dropped = EnvCall { depth: call.depth - 1, directory: "".into() };
    let previous = previous.or((dropped.depth > 0).then_some(dropped));
    let is_lost = |name: &str| {
        is_free(name)
            && (target == Target::NotSaved || name.starts_with("EKD_") || was_the_servers(name))
    };
    for (name, value) in unreachable(reason, previous.as_ref()) {
        if is_lost(name) {
            script.set(name, &value)?;
        }
    }
    if is_lost(ENDPOINTS) {
        note_unreachable(text, previous.is_some());
    }
    Ok(())
}

fn earlier_target(call: &EnvCall, previous: Option<&EnvCall>, script: &Script) -> Target {
    let was_dropped = call.depth > 1 && call.saved_value(LAST_CALL).is_none();
    if was_dropped || (!script.can_copy() && selects_cluster(|name| call.saved_value(name))) {
        return Target::NotSaved;
    }
    let (Some(previous), Some(endpoint)) = (previous, call.saved_value(OWN_ENDPOINT)) else {
        return Target::Restorable;
    };
    let endpoint = endpoint.to_string_lossy();
    if endpoint.starts_with(UNREACHABLE) {
        Target::Unreachable
    } else if is_serving(&previous.directory, &endpoint) {
        Target::Restorable
    } else {
        Target::Stopped
    }
}

/// A directory that cannot be read proves nothing, so it counts as no.
fn is_serving(directory: &Path, endpoint: &str) -> bool {
    let Ok(Some(server)) = Server::in_directory(directory) else { return false };
    server.read_record(directory).is_some_and(|record| record.endpoint == endpoint)
}

fn note_unreachable(reason: &str, has_history: bool) {
    note(&format!("{reason}, so this shell gets an endpoint that cannot connect"));
    if has_history {
        note("another undo returns to the target before that");
    }
}

fn note(text: &str) {
    write_stderr(&format!("{}\n", Diagnostic::lone_note(text)));
}

/// Returns the note of `ekd stop` for a shell that still points at the stopped `endpoint`.
pub(super) fn stale_shell_note(endpoint: &str) -> Option<Diagnostic> {
    let selected = config::variable(ENDPOINTS)?;
    if !is_same_server(endpoint, selected.to_str()?) {
        return None;
    }
    let note = Diagnostic::lone_note(format!("{ENDPOINTS} still points at this server"));
    let is_set_by_ekd = LocalServer::from_environment().has_set(ENDPOINTS);
    if is_set_by_ekd && !is_pinned() {
        return Some(note.hint(format!("run `{UNDO_COMMAND}`")));
    }
    if !is_set_by_ekd && config::variable(OWN_ENDPOINT).is_none() {
        return Some(note.hint(unset_hint(&[ENDPOINTS])));
    }
    // Give no hint. This shell had another local server, and `unset` would lead past it to a real
    // cluster.
    Some(note)
}
