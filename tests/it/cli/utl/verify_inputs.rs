//! Tests of `ekutl verify` with several inputs.

use std::fs;

use crate::support::fixtures::read_fixture;
use crate::support::sandbox::run;

#[test]
fn each_input_gets_a_verdict_and_the_worst_sets_the_exit_code() {
    let dir = tempfile::tempdir().unwrap();
    let mut bytes = read_fixture("bolt/compacted-3.6.14.snapshot.db");
    fs::write(dir.path().join("sound"), &bytes).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(dir.path().join("damaged"), &bytes).unwrap();
    // Each file is named after its verdict. `unknown` does not exist.
    for (inputs, code) in
        [(["sound", "sound"], 0), (["unknown", "sound"], 2), (["damaged", "unknown"], 1)]
    {
        let args = [&["verify", "-w", "ndjson"][..], &inputs].concat();
        let reports = run(dir.path(), "ekutl", &args).exits(code).json_lines();
        assert_eq!(Vec::from_iter(reports.iter().map(|it| it["verdict"].clone())), inputs);
    }
    run(dir.path(), "ekutl", &["snapshot", "verify", "sound"]).exits(0);
    run(dir.path(), "ekutl", &["snapshot", "verify", "damaged"]).exits(1);
    run(dir.path(), "ekctl", &["snapshot", "verify", "sound"])
        .exits(1)
        .warns("`ekutl verify FILE`");
}
