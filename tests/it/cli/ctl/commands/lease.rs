//! Tests of `ekctl lease`.

use crate::support::shell::bash;

#[test]
#[cfg(target_os = "linux")]
fn keep_alive_outlasts_a_full_log_disk() {
    let script = r#"
id=$(ekctl lease grant 600 | cut -d' ' -f2)
ekctl lease keep-alive "$id" >/dev/full 2>log &
until [ -s log ]; do sleep 0.05; done
kill $!; wait $!; echo "exit $?"; cat log
"#;
    let home = tempfile::tempdir().unwrap();
    std::fs::write(home.path().join("script"), script).unwrap();
    assert_eq!(
        bash(home.path(), "ekd run -- timeout 120 bash script"),
        "exit 143\nwarning: writing to stdout: No space left on device (os error 28)\n"
    );
}
