//! Finds the kubelet's last error about etcd's static Pod.

use std::fs::File;
use std::io::{BufRead as _, BufReader, Read};

use super::etcd::with_journal;
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::deployment::NodeRoot;

/// Quotes the error from the journal, or else from the log file of a node without systemd.
pub(in crate::cmd) fn kubelet_error(root: &NodeRoot) -> Option<String> {
    let mut found = None;
    _ = with_journal("kubelet.service", root, |name, output| found = last_error(name, output));
    found.or_else(|| {
        let file = root.locate("/var/log/kubelet.log");
        last_error(&file.display().to_string(), File::open(&file).ok()?)
    })
}

fn last_error(name: &str, log: impl Read) -> Option<String> {
    let lines = BufReader::new(log).split(b'\n').map_while(Result::ok);
    let lines = lines.map(|line| String::from_utf8_lossy(&line).into_owned());
    let line = lines.filter(|line| concerns_start(line)).last()?;
    // Cut the line at its first brace. An error can end with a dump of the Pod, whose variables may
    // hold passwords.
    let text: String = line.chars().filter(|c| *c != '\\').take_while(|c| *c != '{').collect();
    let text = Excerpt::new(&text, TextOrigin::Runtime);
    Some(format!("the kubelet's last error about etcd, in {name}: {text}"))
}

/// The kubelet's other errors about the Pod are failed requests to the API server, which needs etcd.
fn concerns_start(line: &str) -> bool {
    line.contains("Error syncing pod") && line.contains("pod=\"kube-system/etcd-")
        || line.contains("manifests/etcd.yaml") && line.contains(" err=")
}
