//! Lists the commands of all programs, and requires a snapshot of each native one.

use std::cmp::Reverse;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use etcdkit::testing::cmd::NATIVE_ONLY;

/// The native commands that have no snapshot, each with the reason.
const EXEMPT: [(&str, &str); 11] = [
    ("ekd help", "`cli::ekd` compares it with `--help`"),
    ("ekd version", "`cli::ekd` compares it with `--version`"),
    ("ek-dump-db completion", "`repo::generated` compares its script with `completions/`"),
    ("ekd completion", "`repo::generated` compares its script with `completions/`"),
    ("ekctl browse", "it draws a full screen, which `analysis::browse` checks"),
    ("ekutl browse", "it draws a full screen, which `analysis::browse` checks"),
    ("ekctl ttl", "`usability::suggestions` compares it with `lease timetolive`"),
    ("ekutl snapshot verify", "`usability::suggestions` compares it with `ekutl verify`"),
    ("ekutl bbolt", "it runs `ek-dump-db`, and has no output of its own"),
    ("ekctl snapshot restore", "it prints only an error that points to `ekutl`"),
    ("ekctl snapshot status", "it prints only an error that points to `ekutl`"),
];

/// The commands of etcd-dump-db and bbolt. `ek-dump-db` does not mark its other commands as native.
const DUMP_DB_ORIGINALS: &str = "buckets check dump get hash info inspect iterate-bucket keys \
    list-bucket page page-item pages scan-keys stats version";

pub(super) struct Command {
    /// The program and its subcommands, such as `ekctl auth apply`.
    pub(super) name: String,
    pub(super) has_json: bool,
    is_native: bool,
}

static COMMANDS: LazyLock<Vec<Command>> = LazyLock::new(|| {
    // The definitions list neither of these as a command without subcommands.
    let mut commands = vec![
        Command { name: "ekctl lock ls".to_owned(), has_json: true, is_native: true },
        Command { name: "ekd cluster".to_owned(), has_json: false, is_native: true },
    ];
    for program in etcdkit::testing::cmd::definitions() {
        commands.extend(leaves(program.get_name(), &program, false));
    }
    commands
});

fn leaves(name: &str, definition: &clap::Command, has_native_parent: bool) -> Vec<Command> {
    let is_native = match name.split_once(' ') {
        None => false,
        Some(("ekd", _)) => true,
        Some(("ek-dump-db", command)) => !DUMP_DB_ORIGINALS.split(' ').any(|it| it == command),
        Some(_) => has_native_parent || definition.get_next_help_heading() == Some(NATIVE_ONLY),
    };
    if !definition.has_subcommands() {
        let has_json = name.starts_with("ek-dump-db") || lists_json(definition);
        return vec![Command { name: name.to_owned(), has_json, is_native }];
    }
    let of_child =
        |child: &clap::Command| leaves(&format!("{name} {}", child.get_name()), child, is_native);
    definition.get_subcommands().flat_map(of_child).collect()
}

fn lists_json(definition: &clap::Command) -> bool {
    let flag = definition.get_arguments().find(|arg| arg.get_long() == Some("write-out"));
    let Some(flag) = flag else { return false };
    let help = flag.get_help().map(ToString::to_string).unwrap_or_default();
    let is_in_help = help.split(['(', ')', ' ', ',']).any(|word| word == "json");
    is_in_help || flag.get_possible_values().iter().any(|value| value.get_name() == "json")
}

impl Command {
    /// Returns the first command of a shell line.
    pub(super) fn in_line(line: &str) -> &'static Self {
        let padded = format!(" {line} ");
        let position = |command: &Self| padded.find(&format!(" {} ", command.name));
        let found = COMMANDS.iter().filter(|command| position(command).is_some());
        // `ekd cluster stop` starts at the same position as `ekd cluster`.
        let first = found.min_by_key(|command| (position(command), Reverse(command.name.len())));
        first.unwrap_or_else(|| panic!("no command in {line:?}"))
    }

    pub(super) fn snapshot_name(&self) -> String {
        self.name.replace(' ', "-")
    }
}

#[test]
fn each_native_command_has_a_snapshot() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/cli/native_output");
    let sources = ["dump_tools.rs", "ekctl.rs", "ekd.rs", "ekutl.rs"];
    let sources = sources.map(|file| fs::read_to_string(directory.join(file)).unwrap()).concat();
    let mut missing = Vec::new();
    for command in COMMANDS.iter().filter(|it| it.is_native) {
        let snapshot = directory.join(format!("snapshots/{}.snap", command.snapshot_name()));
        // A snapshot can outlive its test. A setup script with the same command hides that.
        let has_test =
            [' ', '"'].iter().any(|end| sources.contains(&format!("{}{end}", command.name)));
        if !(snapshot.exists() && has_test) {
            missing.push(command.name.as_str());
        }
    }
    let exempt = EXEMPT.map(|(name, _reason)| name);
    let needless: Vec<_> = exempt.iter().filter(|name| !missing.contains(name)).collect();
    assert!(needless.is_empty(), "remove {needless:?} from `EXEMPT`");
    missing.retain(|name| !exempt.contains(name));
    assert!(missing.is_empty(), "give {missing:?} an `Example`, or a reason in `EXEMPT`");
}
