//! Stored bytes must not control a terminal, whichever command prints them.

use super::harness::Home;
use crate::support::sweep;

/// `$T` sets the clipboard, rings the bell, returns the cursor and has a C1 control.
const TEXT: &str = r"T=$'a\e]52;c;aGk=\a\r\xc2\x9b2J-end'";

const FUNCTIONS: &str = r#"
lease() { cat lease; }
"#;

const SETUP: &str = r#"
ekctl lease grant 6000 | cut -d' ' -f2 > lease
ekctl put "/k/$T" "old $T"
ekctl put "/k/$T" "$T" --lease $(lease)
ekctl put "/k/2$T" $'\x9b\xff'"$T"
ekctl put "/gone/$T" "$T"; ekctl del "/gone/$T"
ekctl put "election/$(printf %x 0x$(lease))" "$T" --lease $(lease)
ekctl put "/registry/example.test/widgets/$T/$T" \
    '{"apiVersion":"example.test/v1","kind":"Widget","metadata":{"name":"a\u001b]\u009b-end"}}'
ekctl put "/registry/secrets/shop/$T" "k8s:enc:aescbc:v1:$T:0123456789abcdef"
ekctl user add "$T:pw"; ekctl role add "$T"; ekctl user grant-role "$T" "$T"
ekctl role grant-permission "$T" read "/k/$T"
ekctl snapshot save a.db
"#;

/// Each command must print the stored text. `@` stands for each output format in turn.
const COMMANDS: &[(&str, &str)] = &[
    (
        "ekctl get /k/ --prefix @",
        "simple json fields protobuf table ndjson yaml raw k8s-json k8s-yaml",
    ),
    ("ekctl get /gone/ --prefix --deleted @", "simple table ndjson raw"),
    ("ekctl get --resource widgets @", "simple k8s-json k8s-yaml"),
    ("ekctl get --resource secrets -w k8s-json", ""),
    (r#"ekctl get "$T""#, ""),
    (
        "ekctl watch /k/ --prefix --rev 1 --prev-kv --count 2 @",
        "simple fields protobuf ndjson yaml",
    ),
    (r#"ekctl put "/p/$T" "$T"; ekctl put "/p/$T" "$T" --prev-kv @"#, "simple fields ndjson"),
    (r#"ekctl put "/k/$T" v --if-absent"#, ""),
    (r#"ekctl put "/p/$T" "$T"; ekctl del /p/ --prefix --prev-kv -y @"#, "simple fields yaml"),
    ("ekctl del /k/ --prefix --dry-run", ""),
    ("ekctl del --resource widgets --dry-run", ""),
    ("ekctl del /k/ --prefix", ""),
    ("ekctl del --resource widgets,secrets", ""),
    (r"printf '\nget /k/ --prefix\n\n\n' | ekctl txn @", "simple fields ndjson"),
    ("ekctl lease timetolive $(lease) --keys @", "simple fields ndjson"),
    ("ekctl lock ls @", "simple table ndjson"),
    ("ekctl elect -l election", ""),
    (r#"ekctl lock "lock$T""#, ""),
    ("ekctl user list @", "simple json yaml"),
    (r#"ekctl user get "$T" --detail"#, ""),
    (r#"ekctl user add "2$T:pw"; ekctl user delete "2$T""#, ""),
    (r#"ekctl user passwd "$T""#, ""),
    ("ekctl role list @", "simple json fields"),
    (r#"ekctl role get "$T" @"#, "simple fields"),
    ("ekctl member list @", "simple json fields table yaml"),
    ("ekctl member add new --learner --peer-urls unix://new:1", ""),
    ("ekctl member add new --dry-run --peer-urls unix://new:2 @", "simple json"),
    ("ekctl status --settings @", "simple json"),
    ("ekctl doctor --sample 0 @", "simple json"),
    ("ekctl ls -r @", "simple json"),
    ("ekctl ls -rl", ""),
    ("ekctl tree @", "simple json"),
    ("ekctl grep end @", "simple json yaml"),
    ("ekctl top @", "simple json"),
    ("ekctl top --by namespace", ""),
    ("ekctl history --prefix /k/ @", "simple ndjson k8s-json"),
    ("ekctl history --prefix /k/ --diff", ""),
    ("ekctl diff --rev-a 2 --values @", "simple json"),
    ("ekctl export", ""),
    (r#"echo '"/new\e]0;-end": v' | ekctl import --dry-run"#, ""),
    ("ekctl cp /k/ /copy/ --prefix --dry-run", ""),
    ("ekctl mv /k/ /moved/ --prefix", ""),
    ("ekctl revert --prefix /k/ --rev 3", ""),
    ("ekctl k8s audit", ""),
    ("ekctl k8s manifests --resource widgets", ""),
    ("ekutl get /k/ --prefix a.db @", "simple fields protobuf table ndjson yaml raw"),
    ("ekutl get /gone/ --prefix --deleted a.db", ""),
    ("ekutl tree a.db", ""),
    ("ekutl grep end a.db", ""),
    ("ekutl top a.db", ""),
    ("ekutl churn live", ""),
    ("ekutl history --prefix /k/ a.db", ""),
    ("ekutl diff --rev-a 2 --values a.db", ""),
    ("ekutl export a.db", ""),
    ("ekutl k8s audit a.db", ""),
    ("ekutl members a.db @", "simple json"),
    ("ek-dump-db iterate-bucket a.db key --decode", ""),
    ("ek-dump-db iterate-bucket a.db authUsers --decode", ""),
    ("ek-dump-db iterate-bucket a.db members", ""),
    ("ek-dump-db keys a.db authRoles --format bytes", ""),
    ("ek-dump-logs live @", "simple json"),
];

fn populated() -> Home {
    let name = "m\x1b]0;x\x07\u{9b}-end";
    let home = Home::with_server(&[
        &format!("--name={name}"),
        &format!("--initial-cluster={name}=http://127.0.0.1:1"),
        "--initial-advertise-peer-urls=http://127.0.0.1:1",
        "--bcrypt-cost=4",
    ]);
    home.ok(&format!("{TEXT}\n{FUNCTIONS}\n{SETUP}"));
    home
}

#[test]
fn no_command_sends_stored_control_characters_to_a_terminal() {
    let home = populated();
    let mut problems = Vec::new();
    let cells =
        COMMANDS.iter().flat_map(|(command, formats)| sweep::cells([*command], formats.split(' ')));
    let cells = sweep::choose(cells, |(command, format)| {
        [command.split(' ').take(2).collect(), (*format).to_owned()]
    });
    for (command, format) in cells {
        let command = command.replace('@', &format!("-w {format}"));
        let script = format!("{TEXT}\n{FUNCTIONS}\n{command}");
        // The answer declines each prompt. These two commands run until they are stopped.
        let screen = if command.contains("elect") || command.contains("lock \"") {
            home.on_terminal_until(&format!("{TEXT}\nexec {command}"), "-end")
        } else {
            home.on_terminal(1000, &script, "n\nn\n")
        };
        let is_base64 = format == "json" && command.contains(" get /k/");
        let has_controls = without_progress(&screen)
            .contains(|c: char| c.is_control() && !matches!(c, '\n' | '\t') || c == '\u{fffd}');
        if has_controls || !(screen.contains("-end") || is_base64) {
            problems.push(format!("{command}: {screen:?}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// Removes the sequences with which a slow command draws its progress bar.
fn without_progress(screen: &str) -> String {
    screen.replace("\r\x1b[2K", "")
}

#[test]
fn pipes_and_compatibility_mode_get_the_stored_bytes() {
    let home = populated();
    for command in ["get /k/ --prefix", "user list", "role list", "member list"] {
        let piped = home.ok(&format!("{FUNCTIONS}\nekctl {command}"));
        assert!(piped.contains("\x1b]"), "{command}: {piped:?}");
        let script = format!("{FUNCTIONS}\nexec -a etcdctl ekctl {command}");
        assert_eq!(home.on_terminal(80, &script, ""), piped, "{command}");
    }
}

#[test]
fn json_on_a_terminal_stays_valid() {
    let home = Home::with_server(&[]);
    home.ok(r"ekctl put k $'\e\x7f\xc2\x9b'");
    let screen = home.on_terminal(80, "ekctl get k -w ndjson", "");
    assert!(screen.contains(r#""\u001b\u007f\u009b""#), "{screen:?}");
}

#[test]
fn bidirectional_overrides_are_escaped_only_on_a_terminal() {
    let home = Home::with_server(&[]);
    home.ok(r"ekctl put k $'a\xe2\x80\xaeb\xe2\x81\xa6'");
    for command in ["ekctl get k", "ekctl get k -w ndjson", "ekctl grep a"] {
        let screen = home.on_terminal(80, command, "");
        assert!(screen.contains(r"a\u202eb\u2066"), "{command}: {screen:?}");
        assert!(home.ok(command).contains("a\u{202e}b\u{2066}"), "{command}");
    }
}
