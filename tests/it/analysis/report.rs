//! Tests of `ekutl report`.

use std::fs;
use std::process::Command;
use std::time::{Duration, UNIX_EPOCH};

use serde_json::{Value, json};

use super::harness::KubernetesSandbox;
use crate::support::fixtures::read_fixture;

const MARKUP: &str = "<img src=x onerror=alert(1)>&amp;<!--<script>";

fn report_with_markup_in_keys() -> KubernetesSandbox {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.fill([
        (format!("/a/{MARKUP}"), "hunter2".repeat(200)),
        ("/a/small".into(), "x".repeat(900)),
        ("/b/</script>".into(), "x".repeat(1000)),
    ]);
    sandbox.script("snapshot save s.db");
    sandbox.utl("report s.db").ok();
    sandbox
}

#[test]
fn keys_are_text_and_values_are_absent() {
    let page = report_with_markup_in_keys().read("report.html");
    assert!(page.contains("&lt;img src=x onerror=alert(1)&gt;&amp;amp;"));
    assert_eq!(
        ["<script", "</script", "<img", "hunter2"].map(|text| page.matches(text).count()),
        [2, 2, 0, 0]
    );
}

#[test]
fn header_has_the_etcd_version_and_dates() {
    let sandbox = KubernetesSandbox::with_ekd("");
    fs::write(sandbox.path("s.db"), read_fixture("bolt/compacted-3.6.14.snapshot.db")).unwrap();
    let modified = UNIX_EPOCH + Duration::from_secs(1_700_000_000);
    fs::File::open(sandbox.path("s.db")).unwrap().set_modified(modified).unwrap();
    let header = "etcd 3.6 · file modified 2023-11-14 22:13 UTC · report written 20";
    assert!(sandbox.utl("report s.db --out -").ok().contains(header));
}

#[test]
fn damaged_database_gets_a_report_without_value_bytes() {
    let sandbox = report_with_markup_in_keys();
    sandbox.script("put zz hunter2; snapshot save s2.db");
    let mut bytes = fs::read(sandbox.path("s2.db")).unwrap();
    while let Some(at) = bytes.windows(4).position(|window| window == b"\x0a\x02zz") {
        bytes[at] = 0x0f;
    }
    fs::write(sandbox.path("damaged.db"), bytes).unwrap();
    let result = sandbox.utl("report damaged.db -w json").warns("incomplete").json();
    assert_eq!([&result["verdict"], &result["complete"]], [&json!("damaged"), &json!(false)]);
    let page = sandbox.read("report.html");
    assert!(page.contains("<td>voter</td>") && !page.contains("hunter2"));
}

#[test]
fn size_is_bounded_for_keys_that_escape_badly() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let segment = "<".repeat(100);
    sandbox.fill((0..3500).map(|n| (format!("{segment}{n}/{segment}/{segment}"), String::new())));
    sandbox.script("snapshot save s.db");
    assert!(sandbox.utl("report s.db --out -").ok().len() < 3_000_000);
}

#[test]
#[ignore = "needs chromium in PATH"]
fn manual_treemap_zooms_and_tables_sort_in_chromium() {
    const DRIVER: &str = r##"<iframe src="report.html" width="1200" height="900"></iframe><script>
        onload = async () => {
          const all = (selector) => [...frames[0].document.querySelectorAll(selector)];
          const texts = (selector) => all(selector).map((element) => element.textContent);
          const steps = [texts(".tile b")];
          all("button.tile")[0].click();
          steps.push(texts(".tile b"));
          const keys = () => texts("tr[data-node]:not([hidden]) td:first-child");
          steps.push(keys().length, frames[0].location.hash);
          all("#search")[0].value = "SMALL";
          all("#search")[0].dispatchEvent(new Event("input"));
          steps.push(keys());
          frames[0].history.back();
          await new Promise((resolve) => frames[0].addEventListener("popstate", resolve));
          steps.push(keys().length);
          all("button.tile")[0].click();
          all("#path button")[0].click();
          steps.push(texts(".tile b"));
          all("th.number")[0].click();
          all("th.number")[0].click();
          steps.push(texts("td.number:nth-child(2)").slice(0, 3));
          steps.push(all("img").length + frames[0].performance.getEntriesByType("resource").length);
          document.body.textContent = `|${JSON.stringify(steps)}|`;
        };</script>"##;
    let sandbox = report_with_markup_in_keys();
    fs::write(sandbox.path("driver.html"), DRIVER).unwrap();
    let output = Command::new("chromium")
        .args(["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync"])
        .args(["--disable-background-networking", "--disable-component-update"])
        .args(rustix::process::geteuid().is_root().then_some("--no-sandbox"))
        .args(["--allow-file-access-from-files", "--virtual-time-budget=5000", "--dump-dom"])
        .arg(format!("--user-data-dir={}", sandbox.path("profile").display()))
        .arg(sandbox.path("driver.html"))
        .output()
        .expect("chromium is in PATH");
    let dom = String::from_utf8(output.stdout).unwrap();
    let steps = dom.split('|').nth(1).expect(&dom);
    let steps = steps.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
    let (root, sizes) = (["/a/", "/b/"], ["908 B", "1.0 kB", "1.4 kB"]);
    let expected =
        json!([root, [MARKUP, "small"], 2, "#prefix=/a/", ["/a/small"], 3, root, sizes, 0]);
    assert_eq!(serde_json::from_str::<Value>(&steps).expect(&dom), expected);
}
