//! `ekd status` shows whether the server of an instance runs, and its main settings.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use serde_json::json;

use super::error::Error;
use super::find::ready_server;
use super::neighbors;
use super::paths::absolute;
use super::record::Record;
use crate::base::diagnostic::Diagnostic;
use crate::client::{Client, Config, Tls};
use crate::cmd::Exit;
use crate::cmd::config::local_server::TLS_VARIABLES;
use crate::cmd::serve::entry::print;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::deployment::server_config::Flag;

/// The exit code of `pg_ctl status` and of init scripts for a stopped server.
const NOT_RUNNING: Exit = Exit::Status(3);
const AUTH_STATUS_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) fn status(directory: &Path, is_json: bool) -> Result<Exit, Error> {
    let record = ready_server(directory)?;
    let render = if is_json { to_json } else { to_text };
    let exit = print(render(directory, record.as_ref()));
    if record.is_some() || exit != Exit::Success {
        return Ok(exit);
    }
    for hint in neighbors::hints(directory) {
        write_stderr(&format!("{}\n", Diagnostic::lone_hint(escape_log_line(&hint))));
    }
    Ok(NOT_RUNNING)
}

fn to_json(directory: &Path, record: Option<&Record>) -> String {
    let status = json!({
        "running": record.is_some(),
        "endpoint": record.map(|it| &it.endpoint),
        "pid": record.map(|it| it.pid),
        "data_dir": absolute(directory),
        "temporary": record.map(|it| it.is_temporary),
        "log": record.map(|it| &it.log),
        "listen": record.and_then(|it| it.listen_urls.as_ref()),
        "tls": record.map(tls),
        "auth": record.and_then(is_auth_enabled),
        "seed": record.and_then(|it| it.flags.get(Flag::Seed)),
    });
    format!("{status}\n")
}

fn to_text(directory: &Path, record: Option<&Record>) -> String {
    let directory = absolute(directory);
    let Some(record) = record else {
        return format!("no server is running in {}\n", escape_log_line(&directory));
    };
    let listen = record.listen_urls.as_ref().map_or("unknown".to_owned(), |it| it.join(", "));
    let auth = match is_auth_enabled(record) {
        Some(true) => "on",
        Some(false) => "off",
        None => "unknown",
    };
    let mut text =
        format!("running{}\n", if record.is_temporary { ", with temporary data" } else { "" });
    for (label, value) in [
        ("endpoint", record.endpoint.as_str()),
        ("listen", &listen),
        ("tls", tls(record)),
        ("auth", auth),
        ("seed", record.flags.get(Flag::Seed).unwrap_or("none")),
        ("pid", &record.pid.to_string()),
        ("directory", &directory),
        ("log", &record.log),
    ] {
        let _ = writeln!(text, "{label:<11}{}", escape_log_line(value));
    }
    text
}

fn uses_tls(record: &Record) -> bool {
    record.endpoint.contains("s://")
}

/// Describes the endpoint. Other listeners show their scheme in their URL.
fn tls(record: &Record) -> &'static str {
    if !uses_tls(record) {
        "off"
    } else if record.flags.is_on(Flag::ClientCertAuth)
        || record.flags.get(Flag::TrustedCaFile).is_some()
    {
        "mutual"
    } else {
        "on"
    }
}

/// Asks the server, because a client can change this at any time. The call needs no login.
///
/// Returns `None` without an answer, as when the server wants a certificate of the user's own.
fn is_auth_enabled(record: &Record) -> Option<bool> {
    let mut tls = Tls::default();
    if uses_tls(record) {
        let [_, cert, key] = TLS_VARIABLES.map(|name| record.variables.get(name).map(Into::into));
        // Do not verify the certificate. The lock has identified the server, and the call sends no
        // secret.
        tls = Tls { cert, key, skip_verify: true, ..tls };
    }
    let endpoints = vec![record.endpoint.clone()];
    let config = Config { endpoints, tls, max_attempts: 1, ..Config::default() };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    runtime.block_on(async {
        let client = Client::new(config).ok()?;
        let reply = client.within(AUTH_STATUS_TIMEOUT).auth_status().await.ok()?;
        Some(reply.enabled)
    })
}
