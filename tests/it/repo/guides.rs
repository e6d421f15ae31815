//! Runs the commands in the guides, and checks the manual's links.
//!
//! Each page runs in one shell, in an empty directory, against a new server. `tests/docs/PAGE.sh`
//! runs first if it exists. Every `$ ` line of a `console` block must exit with 0, or with N if it
//! ends in `# exit N`. Blocks marked `sh` are not run.
//!
//! Blocks marked `console live` need etcd in `PATH`, so only an ignored test runs them. A command in
//! them can open a shell, which then runs the following lines up to `$ exit`.
//! [`member_guides`](super::member_guides) runs the blocks marked `console members`.

use std::fs;
use std::path::{Path, PathBuf};

use crate::support::etcd;
use crate::support::shell::bash;
use crate::support::sweep;

const DIRECTORIES: [&str; 9] = [
    "",
    "benches",
    "docs",
    "docs/tutorials",
    "docs/guides",
    "docs/reference",
    "docs/reference/formats",
    "packaging",
    "tests/differences",
];

/// The directories that `Cargo.toml` excludes from the crate. A link into them is broken there.
const NOT_PACKAGED: [&str; 2] = ["fuzz/", ".github/"];

/// The guides whose commands all need members of real etcd.
const NOT_RUN: [&str; 2] = ["certificates.md", "upgrade.md"];

pub(super) fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn pages(directory: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(root().join(directory)).unwrap().map(|entry| entry.unwrap().path());
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

pub(super) fn commands(page: &str, live: bool) -> Vec<String> {
    let blocks = page.split("```").filter_map(|block| {
        block.strip_prefix("console\n").or(block.strip_prefix("console live\n").filter(|_| live))
    });
    blocks.flat_map(console_commands).collect()
}

/// Returns the `$ ` lines of a block, each joined with its continuation lines.
pub(super) fn console_commands(block: &str) -> Vec<String> {
    let joined = block.replace("\\\n", "");
    joined.lines().filter_map(|line| line.trim_start().strip_prefix("$ ")).map(Into::into).collect()
}

/// Returns two lines of shell, which run `command` and exit unless it has the expected exit code.
pub(super) fn checked(page: &str, command: &str) -> String {
    let code = command.rsplit_once("# exit ").map_or("0", |(_, code)| code);
    let quoted = command.replace('\'', r"'\''");
    format!("{command}\n[ $? = {code} ] || {{ echo '{page}: failed: {quoted}'; exit 1; }}\n")
}

fn setup_script(page: &Path) -> PathBuf {
    root().join("tests/docs").join(page.with_extension("sh").file_name().unwrap())
}

/// Runs a page's commands. With `etcd`, this includes the live blocks.
fn run_page(page: &Path, etcd: Option<&Path>) {
    let name = page.file_stem().unwrap().to_string_lossy();
    let setup = fs::read_to_string(setup_script(page)).unwrap_or_default();
    let mut script = format!("set -e\n{setup}\nset +e\n");
    let commands = commands(&fs::read_to_string(page).unwrap(), etcd.is_some());
    assert!(!commands.is_empty(), "{name} has no commands");
    script.extend(commands.iter().map(|command| checked(&name, command)));
    let scratch = tempfile::tempdir().unwrap();
    fs::write(scratch.path().join("page.sh"), script).unwrap();
    // Output goes through a file, so that a server left running by a failed page cannot hold the pipe.
    let run = match etcd.and_then(Path::parent) {
        None => "ekd run -- bash ../page.sh".to_owned(),
        // A nested shell reads on from stdin. The server's data must be old enough for any etcd.
        Some(bin) => {
            format!("PATH={bin:?}:$PATH ekd run --from \"$FIXTURES\"/data-3.4 -- bash <../page.sh")
        }
    };
    // A failure in a nested shell ends only that shell.
    let passed = format!("{run} >../log 2>&1 && ! grep -q '^{name}: failed: ' ../log");
    bash(scratch.path(), &format!("mkdir work; cd work; {passed} || {{ cat ../log; exit 1; }}"));
}

#[test]
fn doctor_commands_run() {
    run_page(&root().join("docs/reference/doctor.md"), None);
}

#[test]
fn troubleshooting_commands_run() {
    run_page(&root().join("docs/troubleshooting.md"), None);
}

#[test]
fn guide_commands_run() {
    let mut guides = pages("docs/guides");
    guides.retain(|guide| !NOT_RUN.iter().any(|name| guide.ends_with(name)));
    guides.sort();
    let has_setup = |guide: &PathBuf| [setup_script(guide).exists().to_string()];
    sweep::choose(guides, has_setup).iter().for_each(|guide| run_page(guide, None));
}

/// A page runs without its script if the two have different names.
#[test]
fn each_setup_script_has_a_page() {
    let pages: Vec<_> = DIRECTORIES.into_iter().flat_map(pages).collect();
    for entry in fs::read_dir(root().join("tests/docs")).unwrap() {
        let script = entry.unwrap().path();
        let has_page = pages.iter().any(|page| page.file_stem() == script.file_stem());
        assert!(script.is_dir() || has_page, "{} has no page", script.display());
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn rehearsals_run() {
    let mut pages: Vec<_> = DIRECTORIES.into_iter().flat_map(pages).collect();
    pages.retain(|page| fs::read_to_string(page).unwrap().contains("```console live\n"));
    assert!(!pages.is_empty());
    pages.iter().for_each(|page| run_page(page, Some(&etcd::newest())));
}

/// Returns the anchor of a heading, by GitHub's rules.
pub(super) fn anchor(heading: &str) -> String {
    let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    title.chars().filter(|c| c.is_alphanumeric() || "-_".contains(*c)).collect()
}

pub(super) fn has_anchor(page: &Path, wanted: &str) -> bool {
    let text = fs::read_to_string(page).unwrap();
    text.lines().filter(|line| line.starts_with('#')).any(|heading| anchor(heading) == wanted)
}

#[test]
fn relative_links_resolve() {
    let mut broken = Vec::new();
    for page in DIRECTORIES.into_iter().flat_map(pages) {
        for link in fs::read_to_string(&page).unwrap().split("](").skip(1) {
            let link = link.split(')').next().unwrap();
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };
            let resolves = || target.exists() && (anchor.is_empty() || has_anchor(&target, anchor));
            let path = file.trim_start_matches("../");
            let is_packaged = !NOT_PACKAGED.iter().any(|directory| path.starts_with(directory));
            if !(link.contains("://") || is_packaged && resolves()) {
                broken.push(format!("{}: {link}", page.display()));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}
