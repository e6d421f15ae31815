//! A server, and stand-ins for `docker` and `kubectl` that lead to it.

use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::ekd::start_ekd;
use crate::support::process::Server;
use crate::support::sandbox::Outcome;
use crate::support::shell::{bash, bash_command};

/// Like a wrapper script, it does not `exec` the process that forwards.
const KUBECTL: &str = r#"case "$1 $2" in
"config current-context") cat current ;;
"config view") case $5 in *server*) cat server ;; *) printf shop ;; esac ;;
"get pod") cat pod.json || { echo "Error from server (NotFound): not found" >&2; exit 1; } ;;
"get pods") cat pods.json ;;
"get events") cat events.json ;;
port-forward*) sleep 600 & echo $! >forward.pid; echo "Forwarding from 127.0.0.1:$(cat port.${2#pod/} 2>/dev/null || cat port) -> 2379"; wait ;;
esac"#;

const DOCKER: &str = r#"case $1 in
inspect) cat inspect.json ;;
logs) cat log 2>/dev/null || : ;;
cp) echo "Error: No such container:path: $2" >&2; exit 1 ;;
esac"#;

const ARGUMENTS: [&str; 3] = [
    "--data-dir=/data",
    "--listen-client-urls=http://0.0.0.0:2379",
    "--advertise-client-urls=http://etcd.invalid:2379",
];

pub(super) struct Scene {
    server: Server,
    directory: TempDir,
}

impl Scene {
    pub(super) fn new() -> Self {
        Self::with_flags(&ARGUMENTS[2..])
    }

    pub(super) fn with_flags(flags: &[&str]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let scene = Self { server: start_ekd(directory.path(), flags), directory };
        scene.server.stdout(&["put", "color", "blue"]);
        scene.program("kubectl", KUBECTL);
        scene.program("docker", DOCKER);
        scene.write("current", "prod");
        scene.write("server", "https://staging:6443");
        scene.write("port", scene.port());
        scene.write("pods.json", "{}");
        scene.write("events.json", "{}");
        scene.pod(|_| {});
        scene.container(|_| {});
        scene
    }

    pub(super) fn port(&self) -> u16 {
        self.server.address().port()
    }

    pub(super) fn write(&self, name: &str, content: impl ToString) {
        fs::write(self.directory.path().join(name), content.to_string()).unwrap();
    }

    /// Installs a script that appends its arguments to the file `calls`.
    pub(super) fn program(&self, name: &str, script: &str) {
        self.write("script", format!("#!/bin/sh\necho \"$*\" >>calls\n{script}\n"));
        // A file that this process has opened for writing can be busy in a concurrent fork.
        bash(self.directory.path(), &format!("mkdir -p bin; install script bin/{name}"));
    }

    /// Describes the running Pod `shop/etcd-0` after `change`, and returns that manifest.
    pub(super) fn pod(&self, change: impl FnOnce(&mut Value)) -> Value {
        let mut pod = json!({
            "metadata": {
                "name": "etcd-0",
                "namespace": "shop",
                "ownerReferences": [{"kind": "StatefulSet", "name": "etcd"}],
            },
            "spec": {"containers": [{"name": "etcd", "command": ["etcd"], "args": ARGUMENTS,
                "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]},
            "status": {
                "phase": "Running",
                "containerStatuses": [{"name": "etcd", "ready": true, "state": {"running": {}}}],
            },
        });
        change(&mut pod);
        self.write("pod.json", &pod);
        pod
    }

    /// Describes the running container `store` after `change`, and returns that description.
    pub(super) fn container(&self, change: impl FnOnce(&mut Value)) -> Value {
        let port = self.port().to_string();
        let mut container = json!({
            "Name": "/store",
            "Path": "etcd",
            "Args": ARGUMENTS,
            "State": {"Status": "running", "Running": true},
            "NetworkSettings": {"Ports": {"2379/tcp": [{"HostIp": "127.0.0.1", "HostPort": port}]}},
        });
        change(&mut container);
        self.write("inspect.json", json!([container]));
        container
    }

    pub(super) fn run(&self, script: &str) -> Outcome {
        let script = format!("PATH=$PWD/bin:$PATH\n{script}");
        bash_command(self.directory.path(), &script).output().unwrap().into()
    }
}
