//! Tests of `ekctl txn`.

use std::io::Write;
use std::process::Stdio;
use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, command_as, outcome};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::shell::bash;

const COMPLETE: &str = "ver(\"k\") = \"0\"\n\nput k v\n\nget k\n\n";

async fn recording_server() -> (FakeServer, Arc<Mutex<Vec<TxnRequest>>>) {
    let requests = Arc::new(Mutex::new(Vec::new()));
    let seen = requests.clone();
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        let request: TxnRequest = exchange.message().await.unwrap();
        seen.lock().unwrap().push(request);
        exchange.answer(&TxnResponse { succeeded: true, ..Default::default() }).await;
    })
    .await;
    (fake, requests)
}

#[tokio::test(flavor = "multi_thread")]
async fn line_endings_and_bom_do_not_change_the_request() {
    let (fake, requests) = recording_server().await;
    call("etcdctl", &fake, &["txn"], COMPLETE).await;
    let expected = requests.lock().unwrap().pop().unwrap();
    let windows = format!("\u{feff}{}", COMPLETE.replace('\n', "\r\n"));
    let padded = format!("{COMPLETE}\n \n");
    for input in [COMPLETE, &COMPLETE[..COMPLETE.len() - 1], COMPLETE.trim(), &windows, &padded] {
        assert_eq!(call("ekctl", &fake, &["txn"], input).await, outcome("SUCCESS\n", "", 0));
        assert_eq!(requests.lock().unwrap().pop().unwrap(), expected, "{input:?}");
    }
    assert_eq!(
        call("etcdctl", &fake, &["txn"], COMPLETE.trim()).await,
        outcome("", "Error: EOF\n", 3)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn input_that_would_be_dropped_is_rejected() {
    let (fake, requests) = recording_server().await;
    for (input, message, code) in [
        (
            "ver(\"k\") > \"0\"\n\n\nput d open\n\nput d shut\n\n",
            "line 6: \"put d shut\" follows",
            3,
        ),
        ("ver(\"a\") > \"0\" && ver(\"b\") > \"0\"\n\nget k\n", "line 1: unexpected text", 3),
        ("\nput k \"v\n", "a quote is not closed", 3),
        ("\ndel k --dry-run\n", "unknown flag: --dry-run", 3),
        ("\nput k -40\n", "put -- before it", 3),
        ("\nput k\n", "put needs a key and a value", 128),
        ("", "the input ended before any request", 3),
    ] {
        for args in [&["txn"][..], &["txn", "-i"]] {
            let got = call("ekctl", &fake, args, input).await;
            assert!(got.code == code && got.stderr.contains(message), "{input:?}: {got:?}");
        }
    }
    assert!(requests.lock().unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn suspicious_input_gets_a_warning() {
    let (fake, _) = recording_server().await;
    let got = call("ekctl", &fake, &["txn"], "ver(\"k\") > \"0\"\n\n\nput k v\n").await;
    assert!(got.code == 0 && got.stderr.contains("the success section is empty"), "{got:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn surplus_word_is_refused() {
    let (fake, _) = recording_server().await;
    let got = call("ekctl", &fake, &["txn"], "\nput k two words\n").await;
    assert!(got.code == 3 && got.stderr.contains("unexpected argument \"words\""), "{got:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn runs_while_the_pipe_stays_open() {
    let (fake, _) = recording_server().await;
    let mut child = command_as("ekctl")
        .args(["txn", "--endpoints", &fake.endpoint()])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut pipe = child.stdin.take().unwrap();
    pipe.write_all(COMPLETE.as_bytes()).unwrap();
    assert_eq!(child.wait_with_output().unwrap().stdout, b"SUCCESS\n");
}

#[test]
fn forced_deletion_of_an_empty_prefix_causes_a_warning() {
    let home = tempfile::tempdir().unwrap();
    for (key, warns) in [("", true), ("/app/", false)] {
        let file = format!("success:\n- txn: {{success: [del: {{key: '{key}', prefix: true}}]}}\n");
        std::fs::write(home.path().join("t.yaml"), file).unwrap();
        let output = bash(home.path(), "ekd run -- ekctl txn --file t.yaml --force 2>&1");
        assert_eq!(output.contains("covers the whole cluster"), warns, "{output}");
    }
}
