//! The help of every command fits a terminal of 80 columns.

use super::harness::Home;

#[test]
fn every_help_page_fits_the_screen() {
    let home = Home::new();
    let tools = etcdkit::cmd::definitions();
    let mut pending: Vec<_> = tools.iter().map(|it| (it.get_name().to_owned(), it)).collect();
    let mut faults = Vec::new();
    while let Some((name, command)) = pending.pop() {
        pending
            .extend(command.get_subcommands().map(|it| (format!("{name} {}", it.get_name()), it)));
        for (flag, max_lines) in [("-h", 40), ("--help", usize::MAX)] {
            let page = home.on_terminal(80, &format!("NO_COLOR=1 {name} {flag}"), "");
            let is_wide = page.lines().any(|line| line.chars().count() > 80);
            let height = page.lines().count();
            if is_wide || height > max_lines || !page.contains("Usage:") {
                faults.push(format!("{name} {flag} has {height} lines:\n{page}"));
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn short_help_keeps_what_a_newcomer_needs() {
    let home = Home::new();
    for (name, part) in [
        ("ekctl", "ndjson"),
        ("ekctl", "--endpoints <"),
        ("ekctl get", "--glob <"),
        ("ekctl get", "--cacert"),
        ("ekctl revert", "--dry-run  "),
        ("ekutl bbolt", "(json, simple, ndjson)"),
        ("ek-dump-logs", "--key <"),
    ] {
        let page = home.ok(&format!("{name} -h"));
        assert!(page.contains(part), "{part}: {page}");
    }
}
