//! Compares the trace of `ekctl --debug` with the counters of real members.

use std::io::{self, Write as _};
use std::net::TcpStream;

use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

const METHODS: [&str; 2] = ["Put", "Range"];

fn successes(cluster: &Cluster, member: usize) -> [usize; 2] {
    // HTTP/1.0 has no chunks, which could split a line.
    let mut stream = TcpStream::connect(cluster.endpoint(member)).unwrap();
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").unwrap();
    let page = io::read_to_string(stream).unwrap();
    METHODS.map(|method| {
        let name = format!(r#"grpc_server_handled_total{{grpc_code="OK",grpc_method="{method}""#);
        let line = page.lines().find(|line| line.starts_with(&name));
        line.map_or(0, |line| line.rsplit(' ').next().unwrap().parse().unwrap())
    })
}

#[test]
#[ignore = "needs etcd"]
fn trace_agrees_with_the_members_when_one_is_dead() {
    let cluster = Cluster::launch(&etcd::newest(), 3, &[]);
    let leader = cluster.leader().unwrap();
    let (dead, alive) = ((leader + 1) % 3, [leader, (leader + 2) % 3]);
    cluster.kill(dead);
    let run = |script: &str| -> Outcome {
        let mut shell = bash_command(cluster.directory(), script);
        shell.env("ETCDCTL_ENDPOINTS", cluster.endpoints().join(",")).output().unwrap().into()
    };
    let before = alive.map(|member| successes(&cluster, member));
    let trace = run("for n in $(seq 8); do ekctl --debug put k v; ekctl --debug get k; done")
        .exits(0)
        .warns(&format!("{} cannot connect", cluster.endpoint(dead)))
        .stderr;
    for line in trace.lines().filter(|line| line.contains("not retrying")) {
        assert!(line.ends_with(&cluster.endpoint(dead)), "{line}");
    }
    let mut puts = 0;
    for (member, before) in alive.into_iter().zip(before) {
        let (endpoint, after) = (cluster.endpoint(member), successes(&cluster, member));
        let traced =
            METHODS.map(|it| trace.matches(&format!(" {it} {endpoint} succeeded")).count());
        assert_eq!(traced, [0, 1].map(|at| after[at] - before[at]), "{trace}");
        puts += traced[0];
    }
    assert_eq!(puts, 8);
    run("ekctl --debug put k v --lease 1").exits(1).warns("Put not retrying: this error is final");
}
