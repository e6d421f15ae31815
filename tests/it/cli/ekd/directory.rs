//! The directory of a background server, which a user can remove, rename or share.

use super::background::run;
use crate::support::process::free_ports;

/// Waits for the end of the process `$old`, which nobody may have reaped.
const ENDED: &str = r#"ended() {
        for _ in $(seq 600); do ps -o stat= -p $old | grep -qv Z || return 0; sleep 0.1; done; false
    }
"#;

#[test]
fn server_ends_without_its_directory_and_spares_the_successor() {
    let script = r#"for remove in 'rm -rf default.etcd' 'mv default.etcd moved'; do
            url=$(ekd start --port 0); old=$(field pid); ekctl --endpoints $url put old 1 >&2
            # The old server is paused, so that it meets its successor.
            kill -STOP $old; $remove
            ekd start --port 0 >&2; eval "$(ekd env)"; ekctl put new 2 >&2
            until [ -e default.etcd/member/wal/0.tmp ]; do sleep 0.05; done
            before=$(ls -iR default.etcd)
            curl -s -d '{}' $url/v3/maintenance/defragment >&2 &
            sleep 0.2; kill -CONT $old; wait; ended
            test "$(ls -iR default.etcd)" = "$before"
            ekd stop; ekd start --port 0 >&2; eval "$(ekd env)"; ekctl get --prefix ''
            ekd stop; rm -r default.etcd
        done
        grep -c 'directory of the server was removed or replaced' moved/ekd.log
        ekd start --port 0 --ephemeral >&2; old=$(field pid); rm -r default.etcd; ended; ls tmp"#;
    assert_eq!(run(&format!("{ENDED}{script}")).ok(), "new\n2\nnew\n2\n1\n");
}

#[test]
fn server_ends_without_its_member_directory() {
    let script = r#"url=$(ekd start --port 0); eval "$(ekd env)"
        for remove in 'mv default.etcd/member moved' 'rm -r default.etcd/member' 'rm -r default.etcd/member/*'; do
            ekctl put old 1 >&2; old=$(field pid); $remove
            # The start must not take the old server for its own.
            ekd start --port 0 >&2; ended; eval "$(ekd env)"; ekctl get old
        done
        old=$(field pid); mv default.etcd/member last; ended; code ekd status
        ekd logs -n 1000 | grep -c 'directory of the server was removed or replaced'"#;
    assert_eq!(run(&format!("{ENDED}{script}")).ok(), "3\n4\n");
}

#[test]
fn start_on_restored_data_waits_for_its_predecessor() {
    let port = free_ports(1)[0];
    let script = format!(
        r#"ekd start --port {port} >&2; eval "$(ekd env)"; ekctl put color blue >&2
        ekctl snapshot save backup.db >&2; ekctl put color red >&2
        old=$(field pid); kill -STOP $old; rm -r default.etcd
        ekutl snapshot restore backup.db --data-dir default.etcd >&2
        (until [ -e default.etcd/ekd.log ]; do sleep 0.02; done; kill -CONT $old) &
        ekd start --port {port} >&2; ekctl get color"#
    );
    assert_eq!(run(&script).ok(), "color\nblue\n");
}

#[test]
fn new_server_takes_over_the_address_and_the_files_at_once() {
    let socket = "--listen-client-urls unix://default.etcd/s --ready-file default.etcd/url";
    let port = format!("--port {} --pid-file p", free_ports(1)[0]);
    let script = format!(
        r#"for flags in '{port}' '{socket}'; do
            ekd start $flags >&2; old=$(field pid); rm -r default.etcd
            ekd start $flags >&2; ended; ls default.etcd | xargs; ekd stop
        done"#
    );
    let files = "ekd.instance ekd.lock ekd.log member";
    assert_eq!(run(&format!("{ENDED}{script}")).ok(), format!("{files}\n{files} s url\n"));
}

#[test]
fn server_survives_an_unreadable_directory() {
    // Unlike a mode, a loop of links also stops root.
    let script = r#"mkdir real; ln -s real link
        url=$(ekd start --port 0 --data-dir link/default.etcd)
        ln -s link loop; mv -T loop link; sleep 1.2; ln -s real back; mv -T back link
        ekctl --endpoints $url put a b; ekctl --endpoints $url defrag >&2
        ekd stop --data-dir link/default.etcd"#;
    assert_eq!(run(script).warns("stopped process").ok(), "OK\n");
}

#[test]
fn renamed_project_keeps_its_server() {
    let script = r#"mkdir -p old/sub; cd old; echo 'color: blue' >seed.yaml
        flags='--port 0 --auto-mtls --data-dir'
        url=$(ekd start $flags default.etcd --seed seed.yaml); cd ..; mv old new
        (cd new/sub; test "$(ekd start $flags ../default.etcd --seed ../seed.yaml)" = $url)
        (cd new; test "$(field log)" -ef default.etcd/ekd.log
         eval "$(ekd env)"; ekctl get color; ekctl defrag >&2; ekd stop)"#;
    let outcome = run(&format!("trap 'ekd stop --data-dir new/default.etcd' EXIT; {script}"));
    assert!(!outcome.stderr.contains("has changed"), "{}", outcome.stderr);
    assert_eq!(outcome.ok(), "color\nblue\n");
}

#[test]
fn only_a_new_directory_is_ignored_by_git() {
    let script = r#"git init -q .; echo .local >.git/info/exclude; mkdir own.etcd
        ekd start --port 0 --auto-auth >&2; ekd stop; git status --porcelain
        ekd start --port 0 --name own >&2; ekd stop --name own; git status --porcelain
        ekd start --port 0 --name temporary --ephemeral >&2; ekd stop --name temporary; echo *.etcd"#;
    assert_eq!(run(script).ok(), "?? own.etcd/\ndefault.etcd own.etcd\n");
}

#[test]
#[cfg(target_os = "linux")]
fn port_in_use_names_the_other_directory() {
    let script = r#"url=$(ekd start --port 0 --name first); port=${url##*:}
        ekd start --port $port 2>error || eval "$(sed -n 's/.*has this port.*`\(.*\)`/\1/p' error)"
        ekd start --port $port >&2"#;
    run(script).warns("stopped process").ok();
}

#[test]
#[ignore = "needs root, for a PID namespace"]
fn manual_server_in_a_container_is_reported_at_once() {
    let script = r#"unshare -fp --kill-child sh -c 'ekd start --port 0 && touch ready; sleep 60' >&2 &
        until [ -e ready ]; do kill -0 $!; sleep 0.05; done
        for words in status env 'start --port 0' stop; do code ekd $words; done; kill -9 $!"#;
    assert_eq!(run(script).warns("runs in a container, as process").ok(), "1\n1\n1\n0\n");
}
