//! The log lines that etcdctl prints during a save, or the progress bar of native mode.

use std::path::Path;
use std::time::Instant;

use crate::base::go::flags::GoDuration;
use crate::client::{self, Saving};
use crate::cmd::Progress;
use crate::cmd::ctl::log::{Field, LogLine};
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::humanize;

/// One download.
pub(super) struct Log<'a> {
    is_enabled: bool,
    endpoint: &'a str,
    pub(super) path: &'a Path,
    began: Instant,
    progress: Progress,
}

impl<'a> Log<'a> {
    pub(super) fn start(session: &CtlSession, endpoint: &'a str, path: &'a Path) -> Self {
        let progress = Progress::start(session.mode, "downloading");
        let is_enabled = session.behavior.logs_as_clientv3;
        Self { is_enabled, endpoint, path, began: Instant::now(), progress }
    }

    fn line(
        &self,
        level: &str,
        logger: &str,
        caller: &str,
        msg: &str,
        fields: &[(&str, Field<'_>)],
    ) {
        if self.is_enabled {
            LogLine { level, logger, caller, msg, fields }.write();
        }
    }

    pub(super) fn step(&self, step: Saving<'_>) {
        match step {
            Saving::Created(part) => {
                let part = part.display().to_string();
                self.line(
                    "info",
                    "",
                    "snapshot/v3_snapshot.go:83",
                    "created temporary db file",
                    &[("path", Field::Text(&part))],
                );
            }
            Saving::Opened => self.line(
                "info",
                "client",
                "v3/maintenance.go:236",
                "opened snapshot stream; downloading",
                &[],
            ),
            Saving::Fetching => self.line(
                "info",
                "",
                "snapshot/v3_snapshot.go:96",
                "fetching snapshot",
                &[("endpoint", Field::Text(self.endpoint))],
            ),
            Saving::Complete => self.line(
                "info",
                "client",
                "v3/maintenance.go:302",
                "completed snapshot read; closing",
                &[],
            ),
            Saving::Synced { bytes, version } => {
                let took = GoDuration::from(self.began.elapsed()).to_string();
                self.line(
                    "info",
                    "",
                    "snapshot/v3_snapshot.go:111",
                    "fetched snapshot",
                    &[
                        ("endpoint", Field::Text(self.endpoint)),
                        ("size", Field::Text(&humanize(bytes))),
                        ("took", Field::Text(&took)),
                        ("etcd-version", Field::Text(version)),
                    ],
                );
            }
            // The rename follows the download, so `saved` reports it.
            Saving::Saved => {}
            Saving::Written { bytes, left } => {
                self.progress.set_total_bytes(bytes + left);
                self.progress.set_position(bytes);
            }
        }
    }

    pub(super) fn refused(&self, session: &CtlSession, error: &client::Error) {
        let (_, text) = session.attempt(error);
        let fields = [("error", Field::Text(&text))];
        if error.status().is_some() {
            let caller = "v3/maintenance.go:304";
            let msg = "failed to receive from snapshot stream; closing";
            self.line("warn", "client", caller, msg, &fields);
        } else {
            let caller = "v3/retry_interceptor.go:134";
            self.line("error", "client", caller, "streamer failed to create ClientStream", &fields);
        }
    }
}

/// Reports that the snapshot is at its final path.
pub(super) fn saved(session: &CtlSession, path: &Path) {
    if session.behavior.logs_as_clientv3 {
        let path = path.display().to_string();
        let fields = &[("path", Field::Text(&path))];
        let caller = "snapshot/v3_snapshot.go:121";
        LogLine { level: "info", logger: "", caller, msg: "saved", fields }.write();
    }
}
