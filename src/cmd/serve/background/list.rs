//! `ekd list` shows the directories of the index, with what runs in them.

use std::path::Path;

use serde::Serialize;

use super::error::Error;
use super::find::Server;
use super::index;
use super::instance::Instance;
use super::select::name_of;
use crate::cmd::Exit;
use crate::cmd::output::table;
use crate::cmd::serve::entry::{print, print_error};
use crate::format::data_dir::{INSTANCE_FILE, LOG_FILE};

/// This is also the JSON format.
#[derive(Serialize)]
struct Row {
    name: String,
    /// `server`, `temporary` or `cluster`
    kind: &'static str,
    /// `running`, `starting`, `stopped` or `unknown`
    state: &'static str,
    /// A stopped instance has the endpoint of its last run.
    endpoint: Option<String>,
    pid: Option<i32>,
    data_dir: String,
}

impl Row {
    /// Returns `None` if `directory` holds no instance any more. No server has to answer.
    fn of(directory: &Path) -> Option<Self> {
        let instance = Instance::read_trusted(directory);
        let mut row = Self {
            name: name_of(directory),
            kind: if instance.as_ref().is_some_and(|it| it.is_cluster) {
                "cluster"
            } else {
                "server"
            },
            state: "stopped",
            endpoint: instance.map(|it| it.endpoint),
            pid: None,
            data_dir: directory.display().to_string(),
        };
        match Server::in_directory(directory)
            .and_then(|it| Ok((it, Server::of_cluster(directory)?)))
        {
            Ok((Some(server), _)) => {
                let record = server.read_record(directory);
                row.state = if record.is_some() { "running" } else { "starting" };
                row.kind = if record.as_ref().is_some_and(|it| it.is_temporary) {
                    "temporary"
                } else {
                    "server"
                };
                row.endpoint = record.map(|it| it.endpoint);
                row.pid = Some(server.pid.as_raw());
            }
            Ok((None, Some(cluster))) => {
                row.state = if row.endpoint.is_some() { "running" } else { "starting" };
                row.kind = "cluster";
                row.pid = Some(cluster.pid.as_raw());
            }
            Ok((None, None)) => {
                [INSTANCE_FILE, LOG_FILE].iter().find(|name| directory.join(name).exists())?;
            }
            Err(error) => {
                print_error(&error.to_string());
                row.state = "unknown";
            }
        }
        Some(row)
    }

    fn cells(self) -> Vec<String> {
        let Self { name, kind, state, endpoint, data_dir, .. } = self;
        vec![name, kind.to_owned(), state.to_owned(), endpoint.unwrap_or_default(), data_dir]
    }
}

pub(super) fn list(format: &str) -> Result<Exit, Error> {
    let rows = Vec::from_iter(index::directories()?.iter().filter_map(|it| Row::of(it)));
    Ok(print(match format {
        "json" => format!("{}\n", serde_json::json!(rows)),
        "ndjson" => {
            Vec::from_iter(rows.iter().map(|it| format!("{}\n", serde_json::json!(it)))).concat()
        }
        _ => {
            let mut text = Vec::new();
            let rows = Vec::from_iter(rows.into_iter().map(Row::cells));
            table::borderless(
                &mut text,
                &["NAME", "KIND", "STATE", "ENDPOINT", "DIRECTORY"],
                &rows,
            )
            .expect("a vector takes any text");
            String::from_utf8_lossy(&text).into_owned()
        }
    }))
}
