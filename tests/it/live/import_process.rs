//! `context import --pid`.

use std::fs;
use std::path::Path;

use serde_json::json;

use crate::support::certificates::Authority;
use crate::support::etcd;
use crate::support::process::{Server, eventually, free_ports};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash_command;

/// Starts an etcd with its own CA and with relative paths. Its name is the form of its settings.
fn start(directory: &Path, form: &str) -> Server {
    fs::create_dir(directory).unwrap();
    let authority = Authority::new();
    let pair = authority.issue(&["127.0.0.1"]);
    for (name, pem) in [("ca", authority.pem()), ("cert", pair.cert), ("key", pair.key)] {
        fs::write(directory.join(name), pem).unwrap();
    }
    let ports = free_ports(2);
    let url = format!("https://127.0.0.1:{}", ports[0]);
    let peer = format!("http://127.0.0.1:{}", ports[1]);
    let general = [
        ("name", form),
        ("listen-client-urls", &url),
        ("advertise-client-urls", &url),
        ("listen-peer-urls", &peer),
    ];
    let tls = [("trusted-ca-file", "ca"), ("cert-file", "cert"), ("key-file", "key")];
    let all = general.into_iter().chain(tls).chain([("client-cert-auth", "true")]);
    let mut command = sandbox::command(directory, etcd::newest());
    match form {
        "flags" => command.args(all.map(|(flag, value)| format!("--{flag}={value}"))),
        "variables" => command.envs(all.map(|(flag, value)| {
            (format!("ETCD_{}", flag.to_uppercase().replace('-', "_")), value)
        })),
        _ => {
            let mut file = serde_json::Value::from_iter(general);
            file["client-transport-security"] = tls.into_iter().collect();
            file["client-transport-security"]["client-cert-auth"] = json!(true);
            fs::write(directory.join("etcd.yaml"), file.to_string()).unwrap();
            command.args(["--config-file=etcd.yaml", "--name=ignored"])
        }
    };
    Server::spawn(&mut command, url.clone(), directory.join("log"))
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn pid_selects_one_of_several_servers_with_mutual_tls() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let run = |script: &str| Outcome::from(bash_command(root, script).output().unwrap());
    let forms = ["flags", "variables", "file"];
    let servers = forms.map(|form| start(&root.join(form), form));
    let import = |at: usize, flags: &str| {
        run(&format!("ekctl context import --use --force --pid {} {flags}", servers[at].child.id()))
    };
    for (at, form) in forms.into_iter().enumerate() {
        eventually("etcd serves", || servers[at].read_log().contains("serving client traffic"));
        import(at, "").warns(&format!("/{form}/key")).ok();
        assert_eq!(run("ekctl member list -w json").json()["members"][0]["name"], form);
        assert!(!run("ekctl context show").ok().contains("/proc/"));
    }
    run("sed -i 's/\"file\"/\"other\"/' file/etcd.yaml").ok();
    import(2, "").exits(1).warns("leads to another etcd");
    // The file now describes another server in full.
    let other = format!("s|{}|{}|g; s/other/flags/", servers[2].endpoint, servers[0].endpoint);
    run(&format!("sed -i '{other}' file/etcd.yaml")).ok();
    import(2, "").exits(1).warns("does not listen on");
    run("rm file/etcd.yaml; mv flags/key moved").ok();
    import(2, "").exits(1).warns("cannot read the configuration");
    import(0, "").exits(1).warns("--cert and --key");
    import(0, "--cert flags/cert --key moved").ok();
    import(0, "kubeadm").warns("--pid cannot be used with");
    run("ekctl context import --pid $$").exits(1).warns("is not an etcd server");
    run("ekctl context import --pid 0").exits(1).warns("found no process 0");
}
