//! Runs `packaging/draft-release` with a script in place of `gh`.

use crate::support::shell::bash;

const CHANGELOG: &str = "# Changelog

## 0.6.0, 2026-12-31

This release has a [catalog](docs/reference/causes.md).

### Before you upgrade
";

const SETUP: &str = r#"mkdir bin files packaging
printf '#!/bin/sh\nprintf "%%s\\n" "$@"\n' >bin/gh; chmod +x bin/gh
export PATH=$PWD/bin:$PATH GITHUB_REPOSITORY=owner/name GITHUB_SERVER_URL=https://example.com
for file in -0.6.0.crate _0.6.0-1_{amd64,arm64}.deb -image-{amd64,arm64}{.tar.gz,-busybox-source.tar} \
  -0.6.0-{{x86_64,aarch64}-unknown-linux-musl,aarch64-apple-darwin}.tar.gz \
  -0.6.0-py3-none-{musllinux_1_1_{x86_64,aarch64},macosx_11_0_arm64}.whl; do
  echo "$file" >"files/etcdkit$file"
done"#;

fn run(script: &str) -> String {
    let scratch = tempfile::tempdir().unwrap();
    std::fs::write(scratch.path().join("CHANGELOG.md"), CHANGELOG).unwrap();
    let draft = concat!(env!("CARGO_MANIFEST_DIR"), "/packaging/draft-release");
    let link = format!("draft=packaging/draft-release; ln -s '{draft}' $draft");
    bash(scratch.path(), &format!("{SETUP}\n{link}\n{script}"))
}

#[test]
fn every_file_is_attached_to_a_draft() {
    let output = run(r#""$draft" v0.6.0 files; cd files; sha256sum --check SHA256SUMS"#);
    assert!(
        output.starts_with("release\ncreate\nv0.6.0\n--repo\nowner/name\n--draft\n"),
        "{output}"
    );
    assert!(output.contains("\n--notes\nThis release has a "), "{output}");
    assert!(
        output.contains("(https://example.com/owner/name/blob/v0.6.0/docs/reference/causes.md)")
    );
    assert!(!output.contains("Before you upgrade") && !output.contains("has no"), "{output}");
    assert_eq!(output.matches("\netcdkit-0.6.0-aarch64-apple-darwin.tar.gz\n").count(), 1);
    assert_eq!(
        (output.matches(": OK\n").count(), output.matches("\nSHA256SUMS\n").count()),
        (13, 1)
    );
}

#[test]
fn a_draft_without_macos_says_so() {
    let output = run(r#"rm files/*macosx* files/*darwin*; "$draft" v0.6.0 files"#);
    let notes =
        "**This release has no tarball for macOS.**\n\n**This release has no wheel for macOS.**";
    assert!(output.contains(notes), "{output}");
    assert!(output.contains("\netcdkit_0.6.0-1_amd64.deb\n"), "{output}");
}

#[test]
fn a_release_without_a_linux_file_or_a_date_is_refused() {
    assert_eq!(
        run(r#"rm files/*_aarch64.whl; ! "$draft" v0.6.0 files 2>&1"#),
        "files lacks etcdkit-0.6.0-*linux*_aarch64.whl\n"
    );
    assert_eq!(
        run(r#"! "$draft" v9.9.9 files 2>&1"#),
        "CHANGELOG.md has no section \"## 9.9.9, DATE\"\n"
    );
}
