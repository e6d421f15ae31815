//! The help of every command fits a terminal of 80 columns.

use super::harness::Home;
use crate::support::sweep;

#[test]
fn every_help_page_fits_the_screen() {
    let home = Home::new();
    let tools = etcdkit::testing::cmd::definitions();
    let mut pending: Vec<_> = tools.iter().map(|it| (it.get_name().to_owned(), it)).collect();
    let mut names = Vec::new();
    while let Some((name, command)) = pending.pop() {
        pending
            .extend(command.get_subcommands().map(|it| (format!("{name} {}", it.get_name()), it)));
        names.push(name);
    }
    let pages = sweep::choose(sweep::cells(names, ["-h", "--help"]), |(name, flag)| {
        [format!("{:?} {} {flag}", name.split(' ').next(), name.split(' ').count())]
    });
    let mut faults = Vec::new();
    for (name, flag) in pages {
        let max_lines = match flag {
            "--help" => usize::MAX,
            _ if name.contains(' ') => 40,
            // The page of a tool lists all its commands.
            _ => 100,
        };
        let page = home.on_terminal(80, &format!("NO_COLOR=1 {name} {flag}"), "");
        let is_wide = page.lines().any(|line| line.chars().count() > 80);
        let height = page.lines().count();
        let shows_boolean = page.contains("[=");
        if is_wide || shows_boolean || height > max_lines || !page.contains("Usage:") {
            faults.push(format!("{name} {flag} has {height} lines:\n{page}"));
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
        ("ekctl get", "--strict  "),
        ("ekctl del", "up to range_end"),
        ("ekctl lock ls", "Usage: ekctl lock ls [options] [prefix]\n"),
        ("ekctl user passwd", "turn off with"),
        ("ekutl", "ekutl snapshot restore "),
        ("ekutl defrag", "Usage: ekutl defrag [options] <data-dir>\n"),
        ("ekctl revert", "--dry-run  "),
        ("ekutl bbolt", "(json, simple, ndjson)"),
        ("ek-dump-logs", "--key <"),
    ] {
        let page = home.ok(&format!("{name} -h"));
        assert!(page.contains(part), "{part}: {page}");
    }
}

#[test]
fn short_help_of_a_tool_describes_every_command_in_one_line() {
    let home = Home::new();
    for tool in etcdkit::testing::cmd::definitions().iter().filter(|tool| tool.has_subcommands()) {
        let name = tool.get_name();
        let page = home.on_terminal(80, &format!("NO_COLOR=1 {name} -h"), "");
        let rows: Vec<_> = page.lines().filter_map(|line| line.trim().split_once("  ")).collect();
        for command in tool.get_subcommands().filter(|command| !command.is_hide_set()) {
            let row = rows.iter().find(|(name, _)| *name == command.get_name());
            let summary = command.get_about().unwrap().to_string();
            assert_eq!(row.map(|(_, text)| text.trim()), Some(&*summary), "{page}");
        }
        let last = page.rsplit("\n\n").next().unwrap();
        assert!(last.contains(&format!("`{name} COMMAND -h`")) && last.contains("`man "), "{page}");
    }
}

#[test]
fn short_help_of_a_command_only_names_the_global_flags() {
    let home = Home::new();
    for (name, label, flag) in [
        ("ekctl put", "\nSee `ekctl options` for: ", "--cacert"),
        ("ekutl tree", "\nSee --help for: ", "--no-mmap"),
    ] {
        let page = home.ok(&format!("{name} -h"));
        let (described, named) = page.split_once(label).unwrap();
        assert!(!described.contains(flag) && named.contains(flag), "{page}");
    }
}

#[test]
fn etcd_names_keep_their_usage_lines() {
    let home = Home::new();
    for (line, part) in [
        ("etcdctl ekctl lease revoke", "\n  etcdctl lease revoke <leaseID> [flags]\n"),
        ("etcdctl ekctl lock ls", "\n  etcdctl lock [options] <name> "),
        ("etcdutl ekutl defrag", "\n  etcdutl defrag [flags]\n"),
    ] {
        let page = home.ok(&format!("exec -a {line} -h"));
        assert!(page.contains(part), "{page}");
    }
}
