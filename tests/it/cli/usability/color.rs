//! Color appears only where it is wanted, and never changes the text.

use anstream::adapter::strip_str;

use super::harness::Home;
use crate::support::sweep;

/// Each command, and a colored part of its output.
const COMMANDS: &[(&str, &str)] = &[
    ("ekctl grep 09", "\x1b[36m/app/port\x1b[0m:9\x1b[1m\x1b[31m09\x1b[0m0\n"),
    ("ekutl grep -l port a.db", "\x1b[36m/app/\x1b[0m\x1b[1m\x1b[31mport\x1b[0m\n"),
    ("ekctl diff --rev 1", "\x1b[32m+ /app/port\x1b[0m\n"),
    ("ekutl diff --rev 2 --values a.db", "\x1b[31m-8080\x1b[0m\n\x1b[32m+9090\x1b[0m\n"),
    ("ekctl history /app/port", "\x1b[1mrevision 2:\x1b[0m \x1b[32mPUT\x1b[0m"),
    ("ekctl revert /app/port --rev 2 --dry-run", "\x1b[33m~ /app/port\x1b[0m\n"),
    ("ekctl tree", "\x1b[36mapp/\x1b[0m\n"),
    ("ekctl member list -w table", "\x1b[1mSTATUS\x1b[0m"),
    ("ekctl get", "\x1b[1m\x1b[31mError:\x1b[0m get"),
    ("ekutl get --prefx", "\x1b[1m\x1b[36mhint:\x1b[0m"),
    ("ekctl get -h", "\x1b[36m--prefix\x1b[0m"),
    ("ekutl verify a.db", "a.db: \x1b[32m"),
    ("ekutl verify cut.db", "cut.db: \x1b[31m"),
    ("ekutl doctor cut.db", "\x1b[31mCause\x1b[0m:"),
    ("ekutl --color auto bbolt buckets -h", "\x1b[1mUsage:\x1b[0m"),
    ("ek-dump-logs -h", "\x1b[1mUsage:\x1b[0m"),
    ("ekd -h", "\x1b[1mUsage:\x1b[0m"),
];

fn screen(home: &Home, script: &str) -> String {
    let screen = home.on_terminal(80, &format!("export TERM=xterm; {script}"), "");
    // A slow command draws a progress bar, and erases it before it prints.
    screen.rsplit("\r\x1b[2K").next().unwrap().to_owned()
}

#[test]
fn color_follows_the_stream_and_keeps_the_text() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put /app/port 9090; ekctl snapshot save a.db; head -c 9000 a.db > cut.db");
    for (command, part) in
        sweep::choose(COMMANDS, |(command, _)| [command.split(' ').take(1).collect()])
    {
        let colored = screen(&home, command);
        assert!(colored.contains(part), "{command}: {colored:?}");
        assert_eq!(
            strip_str(&colored).to_string(),
            screen(&home, &format!("NO_COLOR=1 {command}"))
        );
        let piped = home.run(&format!("TERM=xterm CLICOLOR_FORCE=1 {command} 2>&1")).stdout;
        assert!(!piped.contains('\x1b'), "{command}: {piped:?}");
    }
    for (script, has_color) in [
        ("TERM=dumb CI=1 ekctl tree", false),
        ("ekctl tree --color never", false),
        ("ekctl --color=never -h", false),
        ("ETCDCTL_COLOR=never ekctl tree", false),
        ("ekctl get 2>&1 >/dev/null | cat", false),
        ("ekctl tree | cat", false),
        ("ekctl get /app/port --color always", false),
        ("ekctl grep 90 -w json --color always", false),
        ("exec -a etcdctl ekctl get", false),
        ("exec -a etcdutl ekutl --help", false),
        ("exec -a etcd ekd --help", false),
        ("ekctl doctor --sample 0", true),
        ("NO_COLOR=1 ekctl tree --color always | cat", true),
        ("ekutl --color always tree a.db | cat", true),
    ] {
        assert_eq!(screen(&home, script).contains('\x1b'), has_color, "{script}");
    }
    home.run("ekctl tree --color blue").exits(1).warns("auto|always|never");

    // A stored sequence stays escaped, even if the palette has it too.
    home.ok(r"ekctl put $'/k\e[31mred' $'\e[31mred'");
    for command in ["grep red", "diff --rev 3 --values", "tree", "get /k --prefix -w table"] {
        let colored = screen(&home, &format!("ekctl {command}"));
        assert!(strip_str(&colored).to_string().contains("[31mred"), "{command}: {colored:?}");
    }
    assert!(!screen(&home, "ekctl get /k --prefix").contains('\x1b'));
}
