//! Both images of the Containerfile, on a real Docker engine.

use crate::support::host::{self, Host};

/// Builds the images `default` and `drop-in`. This build's programs and their libraries stand in
/// for the static programs of `packaging/build`.
fn build_images(host: &Host) {
    host.bash(
        r#"checkout=$HOSTS/../.. bin=root/usr/local/bin
        mkdir -p context/target/image root/var/lib/etcd
        mkdir -m 1777 root/tmp
        chown 65532:65532 root/var/lib/etcd
        install -D -t $bin $(which ekd ekctl)
        ln -s ekd $bin/etcd
        ln -s ekctl $bin/etcdctl
        for library in $(ldd $bin/ekd $bin/ekctl | awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }'); do
            if [[ $library = /lib* ]]; then install -D $library root$library; else install -D -t root/lib $library; fi
        done
        tar -C root -cf context/target/image/test.tar .
        "$checkout/packaging/drop-in-layer" >context/target/image/drop-in.tar
        cp "$checkout/Containerfile" context/Dockerfile
        docker build --build-arg TARGETARCH=test --tag default context
        docker build --build-arg TARGETARCH=test --tag drop-in --target drop-in context
        rm -r root context"#,
    );
}

/// Starts a container named `name`, and returns its log once it serves.
fn start(host: &Host, name: &str, arguments: &str) -> String {
    host.bash(&format!("docker run -d --name {name} {arguments}"));
    host.wait_for(&format!("docker logs {name} 2>&1 | tee log; grep -q 'ready to serve' log"))
}

/// Reads the key `color` through `--container`. Then stops the container, and examines its data.
fn assert_tools_work(host: &Host, name: &str, login: &str) {
    let ekctl =
        format!("ekctl --container {name} --dial-timeout 30s --command-timeout 30s {login}");
    assert_eq!(host.bash(&format!("{ekctl} get color")), "color\nblue\n");
    host.bash(&format!("{ekctl} snapshot save {name}.db; docker stop {name}"));
    let report = host.bash(&format!("ekutl doctor --container {name}"));
    assert!(report.contains("old/data") && report.contains("sound"), "{report}");
}

fn assert_only_the_drop_in_image_has_a_shell(host: &Host) {
    let check = "--health-interval 1s --health-cmd 'etcdctl endpoint health'";
    let log =
        start(host, "shell", &format!("{check} drop-in sh -c 'exec etcd --name $(hostname)'"));
    assert!(log.contains("listening on 127.0.0.1 only") && !log.contains("\"0.0.0.0:"), "{log}");
    host.wait_for("test $(docker inspect -f '{{.State.Health.Status}}' shell) = healthy");
    host.bash("docker exec shell grep 'Version 2' /usr/share/common-licenses/GPL-2");
    host.bash("docker rm -f shell; ! docker exec default /bin/sh -c true");
}

fn assert_host_network_stays_closed(host: &Host) {
    for (variable, is_open) in [("ETCD_NAME=a", false), ("ALLOW_NONE_AUTHENTICATION=yes", true)] {
        let log = start(host, "shared", &format!("--network host -e {variable} drop-in"));
        assert_eq!(log.contains("without a login"), is_open, "{log}");
        assert_eq!(host.run("curl -fs http://192.0.2.1:2379/livez").code == 0, is_open, "{log}");
        host.bash("ekctl --container shared --dial-timeout 30s get color; docker rm -f shared");
    }
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_services_work_with_the_drop_in_image() {
    host::docker(|host| {
        build_images(host);
        let compose = "docker-compose -p app";
        host.bash("cp \"$FIXTURES\"/drop-in-compose.yaml compose.yaml; echo s3cret >password");
        let services = host.bash(&format!("{compose} up --wait; {compose} config --services"));
        assert_eq!(services.lines().count(), 12);
        // The client reaches each service over the network, as another container would.
        let client = |service: &str, login: bool| {
            let format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
            let user =
                if login && service.ends_with("-password") { "--user root:s3cret" } else { "" };
            format!(
                "ekctl --command-timeout 30s --dial-timeout 30s {user} \
                 --endpoints $(docker inspect -f '{format}' app-{service}-1):2379"
            )
        };
        for service in services.lines() {
            host.bash(&format!("{} put name {service}", client(service, true)));
        }
        let log = host.bash(&format!("{compose} logs"));
        assert!(!log.contains("s3cret") && !log.contains("ETCD_DATA_DIR to"), "{log}");
        for name in ["BITNAMI_DEBUG", "ETCD_DATA_DIR"] {
            assert_eq!(log.matches(&format!("ignoring {name}")).count(), 1, "{log}");
        }

        host.bash(&format!("{compose} down; {compose} up --wait"));
        for service in services.lines() {
            let get = |login| format!("{} get name --print-value-only", client(service, login));
            assert_eq!(host.bash(&get(true)).trim(), service);
            if service.ends_with("-password") {
                host.run(&get(false)).exits(1).warns("user name is empty");
            }
        }
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_images_find_or_name_the_data_in_a_volume() {
    host::docker(|host| {
        build_images(host);
        // Bitnami's image runs etcd as user 1001, in this directory.
        host.bash("install -d -o 1001 -m 775 old");
        let old = "-v $PWD/old:/bitnami/etcd";
        start(
            host,
            "real",
            &format!("--user 1001 {old} $IMAGE_ETCD etcd --data-dir /bitnami/etcd/data"),
        );
        host.wait_for("docker exec real etcdctl put color blue");
        host.bash("docker stop real");

        // The default image cannot obey Bitnami's variables. Following its hints serves the data.
        let password = "-e ETCD_ROOT_PASSWORD=s3cret";
        let refused = host.run(&format!("docker run {old} {password} default")).exits(1);
        let hint = "set --data-dir or ETCD_DATA_DIR to /bitnami/etcd/data";
        refused.warns(hint).warns("ETCD_ROOT_PASSWORD is ignored");
        start(host, "default", "default");
        let hinted = format!("{old} -e ETCD_DATA_DIR=/bitnami/etcd/data default etcd");
        let failed = host.run(&format!("docker run {hinted}")).exits(1);
        let log = failed.warns("start the container with `--user 1001`").stderr;
        assert!(!log.contains("discovery failed"), "{log}");
        let log = start(host, "hinted", &format!("--user 1001 {hinted}"));
        assert!(!log.contains("ETCD_DATA_DIR to"), "{log}");
        assert_eq!(host.bash("docker exec hinted etcdctl get color"), "color\nblue\n");
        assert_tools_work(host, "hinted", "");

        start(
            host,
            "replaced",
            &format!("{old} {password} -e ETCD_DATA_DIR=/bitnami/etcd drop-in"),
        );
        host.run("docker exec replaced etcdctl get color").exits(1).warns("user name is empty");
        let get = "docker exec replaced etcdctl --dial-timeout 30s --user root:s3cret get color";
        assert_eq!(host.bash(get), "color\nblue\n");
        assert_tools_work(host, "replaced", "--user root:s3cret");

        let log = start(host, "empty", "-v empty:/etcd-data drop-in");
        assert!(
            log.contains("keys are lost") && log.contains("ETCD_DATA_DIR to /etcd-data"),
            "{log}"
        );
        // A snapshot was restored to the root of the volume.
        host.bash(
            "ekd run -- ekctl snapshot save s.db; docker volume create root
            ekutl snapshot restore s.db --data-dir /var/lib/docker/volumes/root/_data",
        );
        let log = start(host, "root", "-v root:/bitnami/etcd drop-in");
        assert!(log.contains("ETCD_DATA_DIR to /bitnami/etcd,"), "{log}");
        // Older releases of both images have other paths.
        for (name, path) in [("older", "/default.etcd"), ("oldest", "/opt/bitnami/etcd/data")] {
            let log = start(host, name, &format!("-v {name}:{path} drop-in"));
            assert!(log.contains(&format!(r#""data-dir":"{path}""#)), "{log}");
        }
        for (name, arguments, path) in [
            (
                "relative",
                "-v relative:/a.etcd drop-in etcd --data-dir a.etcd --wal-dir a.etcd/w",
                "/a.etcd",
            ),
            ("anonymous", "-v /bitnami/etcd drop-in", "/bitnami/etcd/data"),
        ] {
            let log = start(host, name, arguments);
            assert!(log.contains(&format!(r#""data-dir":"{path}""#)), "{log}");
        }
        host.bash("ls /var/lib/docker/volumes/relative/_data/w/*.wal");
        // The anonymous volume at /var/lib/etcd is no sign of a mistake.
        let log = start(host, "plain", "default ekd --data-dir /tmp/data");
        assert!(!log.contains("ETCD_DATA_DIR to"), "{log}");
        host.run("docker run --read-only drop-in").exits(1).warns("read-only file system; put");
        for user in ["1234", "nobody"] {
            start(host, user, &format!("--user {user} drop-in"));
        }

        host.bash("printf 'name: from-file\nlisten-client-urls: http://0.0.0.0:2379' >etcd.yaml");
        let mounts = "-v $PWD/etcd.yaml:/opt/bitnami/etcd/conf/etcd.yaml -v file:/bitnami/etcd";
        let log = start(host, "file", &format!("{mounts} drop-in"));
        assert!(log.contains(r#""name":"from-file","data-dir":"/bitnami/etcd/data""#), "{log}");

        assert_only_the_drop_in_image_has_a_shell(host);
        assert_host_network_stays_closed(host);

        // jetcd-launcher mounts a private temporary directory, and waits for /health.
        host.bash("mkdir -m 700 jetcd; chown 1000 jetcd");
        let urls =
            "--advertise-client-urls http://0.0.0.0:2379 --listen-client-urls http://0.0.0.0:2379";
        let launcher = format!(
            "-v $PWD/jetcd:/data.etcd drop-in etcd --name etcd0 {urls} --data-dir /data.etcd"
        );
        start(host, "jetcd", &format!("-p 127.0.0.1:2379:2379 -e ETCD_LOGGER=zap {launcher}"));
        host.bash("curl -fsS http://127.0.0.1:2379/health");
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_compose_cluster_survives_down_and_up() {
    host::docker(|host| {
        let compose = r#"docker-compose --file "$HOSTS"/../../packaging/compose-cluster.yaml"#;
        let ekctl = "ekctl --dial-timeout 30s --command-timeout 30s --endpoints 127.0.0.1";
        host.bash(&format!("{compose} up --wait; {ekctl}:2379 put color blue"));
        host.bash(&format!("{compose} down; {compose} up --wait"));
        for port in [2379, 22379, 32379] {
            assert_eq!(host.bash(&format!("{ekctl}:{port} get color")), "color\nblue\n");
        }
    });
}
