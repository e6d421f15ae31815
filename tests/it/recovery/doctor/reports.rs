//! The whole report of `ekutl doctor` for each installer, so that a diff shows what a user reads.

use std::fs::{self, File};
use std::time::{Duration, SystemTime};

use super::node::{DOCTOR, write};
use crate::recovery::workspace::{DB, WAL, Workspace};
use crate::support::certificates::Authority;

/// Where an installer keeps its files. The paths are those on the node.
struct Layout {
    data: String,
    /// The directory of the certificates.
    pki: String,
    /// The names of the CA, the server certificate and a client certificate, without `.crt`.
    names: [&'static str; 3],
}

impl Layout {
    fn new(data: &str, pki: &str, names: [&'static str; 3]) -> Self {
        Self { data: data.to_owned(), pki: pki.to_owned(), names }
    }

    fn settings(&self) -> [(&'static str, String); 9] {
        let Self { data, pki, names: [ca, server, _] } = self;
        [
            ("name", "m0".to_owned()),
            ("data-dir", data.clone()),
            ("listen-client-urls", "https://10.0.0.1:2379".to_owned()),
            ("advertise-client-urls", "https://10.0.0.1:2379".to_owned()),
            ("listen-peer-urls", "http://0.0.0.0:2380".to_owned()),
            ("cert-file", format!("{pki}/{server}.crt")),
            ("key-file", format!("{pki}/{server}.key")),
            ("trusted-ca-file", format!("{pki}/{ca}.crt")),
            ("client-cert-auth", "true".to_owned()),
        ]
    }

    /// Writes the CA, and certificates of which the server's expires at `expiry`.
    fn issue(&self, work: &Workspace, expiry: SystemTime) {
        let (authority, [ca, server, client]) = (Authority::new(), self.names);
        let save = |name: &str, extension: &str, text: &str| {
            write(work, &format!("node{}/{name}.{extension}", self.pki), text);
        };
        save(ca, "crt", &authority.pem());
        save(ca, "key", "");
        let expiring = authority.issue_with(&["10.0.0.1"], |it| it.not_after = expiry.into());
        for (name, pair) in [(server, expiring), (client, authority.issue(&["client"]))] {
            save(name, "crt", &pair.cert);
            save(name, "key", &pair.key);
        }
    }
}

/// Returns the reports for a running member whose certificate expires soon or has expired, and for
/// a stopped one that has lost its database.
fn reports(layout: &Layout, files: &[(&str, String)]) -> String {
    let work = Workspace::fixture("data-3.5");
    let data = format!("node{}", layout.data);
    work.expect(0, &format!("mkdir -p {data}; mv data/member {data}"));
    for (file, text) in files {
        write(&work, &format!("node{file}"), text);
    }
    let report = |title, code| format!("# {title}\n{}\n", work.expect(code, DOCTOR).stdout);
    let hours = |count: u64| Duration::from_secs(count * 3600);

    // A process with the lock and an open WAL looks like a running etcd.
    let files =
        [DB, WAL].map(|file| File::open(work.path(&file.replacen("data", &data, 1))).unwrap());
    files[0].lock().unwrap();
    layout.issue(&work, SystemTime::now() + hours(9 * 24 + 12));
    let mut text = report("The certificate expires soon", 0);
    layout.issue(&work, SystemTime::UNIX_EPOCH + hours(50 * 365 * 24));
    text += &report("The certificate has expired", 1);
    // A child process of another test can still share the descriptor.
    files[0].unlock().unwrap();
    layout.issue(&work, SystemTime::now() + hours(365 * 24));
    work.edit(&format!("{data}/member/snap/db"), Vec::clear);
    text += &report("The database is empty", 1);

    // Only commands have absolute paths, so their length does not change how the text is wrapped.
    let directory = fs::canonicalize(work.path("")).unwrap();
    text.replace(&*directory.to_string_lossy(), "$PWD")
}

#[test]
fn kubeadm() {
    let names = ["ca", "server", "healthcheck-client"];
    let layout = Layout::new("/var/lib/etcd", "/etc/kubernetes/pki/etcd", names);
    let flags = layout.settings().map(|(name, value)| format!("    - --{name}={value}\n")).concat();
    let pod = format!(
        "kind: Pod
metadata: {{name: etcd}}
spec:
  volumes:
  - {{name: data, hostPath: {{path: {data}}}}}
  - {{name: pki, hostPath: {{path: {pki}}}}}
  containers:
  - name: etcd
    image: etcd:3.5.21-0
    volumeMounts: [{{name: data, mountPath: {data}}}, {{name: pki, mountPath: {pki}}}]
    command:
    - etcd
{flags}",
        data = layout.data,
        pki = layout.pki
    );
    let files = [
        ("/etc/kubernetes/manifests/etcd.yaml", pod),
        ("/etc/kubernetes/manifests/kube-apiserver.yaml", String::new()),
    ];
    insta::assert_snapshot!(reports(&layout, &files));
}

fn rancher(program: &str) -> String {
    let server = format!("/var/lib/rancher/{program}/server");
    let names = ["server-ca", "server-client", "client"];
    let layout = Layout::new(&format!("{server}/db/etcd"), &format!("{server}/tls/etcd"), names);
    let line = |(name, value): (&str, String)| match name {
        "cert-file" => format!("client-transport-security:\n  {name}: {value}\n"),
        "key-file" | "trusted-ca-file" | "client-cert-auth" => format!("  {name}: {value}\n"),
        _ => format!("{name}: {value}\n"),
    };
    reports(&layout, &[(&format!("{}/config", layout.data), layout.settings().map(line).concat())])
}

#[test]
fn k3s() {
    insta::assert_snapshot!(rancher("k3s"));
}

#[test]
fn rke2() {
    insta::assert_snapshot!(rancher("rke2"));
}

/// `unit` reads the variables in `file`.
fn systemd(unit: &str, file: &str, data: &str) -> String {
    let layout = Layout::new(data, "/etc/ssl/etcd", ["ca", "server", "client"]);
    let variable = |(name, value): (&str, String)| {
        format!("ETCD_{}={value}\n", name.to_uppercase().replace('-', "_"))
    };
    let service = format!("[Service]\nEnvironmentFile=-{file}\nExecStart=/usr/bin/etcd\n");
    reports(&layout, &[(unit, service), (file, layout.settings().map(variable).concat())])
}

#[test]
fn kubespray() {
    let unit = "/etc/systemd/system/etcd.service";
    insta::assert_snapshot!(systemd(unit, "/etc/etcd.env", "/var/lib/etcd"));
}

#[test]
fn debian() {
    let unit = "/lib/systemd/system/etcd.service";
    insta::assert_snapshot!(systemd(unit, "/etc/default/etcd", "/var/lib/etcd/default"));
}

#[test]
fn rpm() {
    let unit = "/usr/lib/systemd/system/etcd.service";
    insta::assert_snapshot!(systemd(unit, "/etc/etcd/etcd.conf", "/var/lib/etcd/default.etcd"));
}
