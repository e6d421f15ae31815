//! Runs generated sequences of `ekd` commands in a shell, and follows where `ekctl` goes.
//!
//! The rule: an undo returns to the target from before the last `ekd env`, and nothing else leads
//! back to a real cluster. If that target is gone, the next command cannot connect. Repeating
//! `ekd env` for the same directory counts once.
//!
//! An instance keeps its address and its login until `ekd rm`. No command touches a real member's
//! directory, an instance of another project, or a server that `ekd start` has not started for this user.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use crate::support::shell::bash;
use crate::support::sweep::seeds;
use crate::support::{etcd, sandbox};

/// Each server holds its name in the key `name`. `a` and `b` listen on Unix sockets, so that no
/// other test can take their addresses while they are stopped.
const SETUP: &str = r#"
export SOCKETS=$(TMPDIR=/tmp mktemp -d) TMPDIR=$PWD
others() { XDG_STATE_HOME=$PWD/others ekd "$@"; }
trap 'ekd stop --all; others stop --all; rm -r $SOCKETS' EXIT
mkdir real.etcd; cp -R "$FIXTURES"/data-3.6/member real.etcd; chmod -R u+w real.etcd
real() { find real.etcd -type f -exec cksum {} + | sort; }
real >real.sums
for name in a b prod staging decoy run1 run2 cluster1 cluster2; do echo "name: $name" >$name.yaml; done
# A generated password would change after `ekd rm`.
echo '{keys: {name: b}, users: {root: {password: example-root}}}' >b.yaml
export TAKEN=$(others start --name prod --ephemeral --port 0 --seed prod.yaml)
staging=$(others start --name staging --port 0 --seed staging.yaml --auto-auth)
ekctl context add prod --use --endpoints $TAKEN >&2
"#;

/// Gives a real cluster the default port. This runs only in a private network namespace.
const DECOY: &str = "TAKEN=$(others start --name decoy --ephemeral --seed decoy.yaml)\n";

/// Kills a reset of the instance `$1` after `$2` seconds. At any moment, that leaves all the old keys or none.
const KILLED_RESET: &str = r#"ekd start --name $1 >&2; eval "$(ekd env --name $1)"
for key in old1 old2; do ekctl put $key 1 >&2; done
set -m; ekd reset $1 --yes >&2 & sleep $2; kill -9 -- -$!; wait
ekd stop $1; ekd start $1 >&2; found=$(ekctl get --prefix old | xargs)
[ -z "$found" ] || [ "$found" = 'old1 1 old2 1' ] || echo "the reset has left $found"
"#;

const PROBE: &str = "ekctl get name --print-value-only || echo nothing";

/// Takes the lines of a help's examples from `ekd start` up to `ekd env`.
const EXAMPLE: &str = "sed -n '/^Examples/,$p' | sed -n '/ekd start/,$p' | sed '/ekd env/q'";

#[derive(Debug, Clone)]
enum Step {
    Start(&'static str),
    /// A start whose port is taken.
    FailedStart(&'static str),
    /// A start without settings. It is left out unless the instance has some to remember.
    Resume(&'static str),
    Stop(&'static str),
    StopAll,
    /// `ekd reset`, also for the real member.
    Reset(&'static str),
    /// A reset that is killed after some milliseconds, and a start. It needs a stored instance.
    KilledReset(&'static str, u8),
    /// Another project uses the same name, and then repeats its cleanup.
    Twin(&'static str),
    /// `ekd rm`, also for the real member.
    Remove(&'static str),
    List,
    Env(&'static str),
    /// `ekd env` with an unknown flag.
    InvalidEnv,
    Undo,
    /// The example of this command's help, pasted while the port is taken.
    Example(&'static str),
    /// `ekd run` or `ekd cluster`, with a shell that takes these steps.
    Nested(&'static str, Vec<Step>),
}

use Step::{
    Env, Example, FailedStart, InvalidEnv, KilledReset, List, Nested, Remove, Reset, Resume, Start,
    Stop, StopAll, Twin, Undo,
};

/// How the user's shell reaches a real cluster, and the name of that cluster.
type Origin = (&'static str, &'static str);

const CONTEXT: Origin = ("", "prod");
const VARIABLES: Origin = (
    r#"export ETCDCTL_ENDPOINTS=$staging ETCDCTL_USER="root:$(cat staging.etcd/fixtures/root-password)""#,
    "staging",
);
const DEFAULT_PORT: Origin = ("export XDG_CONFIG_HOME=$PWD/empty", "decoy");

fn generate(random: &mut fastrand::Rng, nesting: &[&'static str], depth: usize) -> Vec<Step> {
    let mut steps = Vec::new();
    for _ in 0..random.usize(3..=8 - 2 * depth) {
        let name = ["a", "b"][random.usize(..2)];
        match random.u8(..32) {
            0..=3 => steps.extend([Start(name), Env(name)]),
            4 => steps.push(Start(name)),
            5 => steps.push(FailedStart(name)),
            6..=7 => steps.push(Stop(name)),
            8..=10 => steps.push(Env(name)),
            11 => steps.push(if random.bool() { InvalidEnv } else { Example("ekd start") }),
            12..=14 if depth < 2 => {
                let command = nesting[random.usize(..nesting.len())];
                steps.push(Nested(command, generate(random, nesting, depth + 1)));
            }
            15..=16 => steps.extend([Stop(name), Resume(name)]),
            // This would also stop a cluster around the shell.
            17 if depth == 0 => steps.push(StopAll),
            18..=19 => steps.push(Remove(name)),
            20 => steps.push(Remove("real")),
            21 => steps.push(List),
            22 => steps.push(Reset(name)),
            23 => steps.push(Reset("real")),
            24 => steps.push(KilledReset(name, random.u8(..))),
            25..=26 => steps.push(Twin(name)),
            _ => steps.push(Undo),
        }
    }
    steps
}

fn starts_server(steps: &[Step]) -> bool {
    steps.iter().any(|step| match step {
        Start(_) | Resume(_) | Reset(_) | KilledReset(..) => true,
        Nested(_, inner) => starts_server(inner),
        _ => false,
    })
}

/// Writes the scripts of a sequence, and predicts their output from the rule.
struct Model<'a> {
    directory: &'a Path,
    etcd: &'a Path,
    running: Vec<&'static str>,
    /// The instances that have a record.
    stored: BTreeSet<&'static str>,
    scripts: usize,
    expected: String,
}

impl Model<'_> {
    fn is_gone(&self, target: &str) -> bool {
        ["a", "b", "default", "invalid"].contains(&target) && !self.running.contains(&target)
    }

    /// Returns the command that runs `steps` in a new shell, whose target is `target`.
    fn shell(&mut self, steps: &[Step], mut target: String, depth: usize) -> String {
        // The directory of each `ekd env`, and the target from before it.
        let mut history: Vec<(&str, String)> = Vec::new();
        let mut script = String::new();
        for step in steps {
            script += &self.command(step, depth);
            let directory = match step {
                Env(name) => Some(*name),
                InvalidEnv => Some("invalid"),
                Example(_) => Some("default"),
                _ => None,
            };
            if let Some(directory) = directory {
                if history.last().is_none_or(|(last, _)| *last != directory) {
                    history.push((directory, target));
                }
                target = self.resolve(directory);
            } else if matches!(step, Undo)
                && let Some((_, earlier)) = history.pop()
            {
                target = self.resolve(&earlier);
            }
            let label = if let Nested(command, _) = step {
                format!("end of {command}")
            } else {
                format!("{step:?}")
            };
            let label = format!("{}{label}:", "  ".repeat(depth));
            writeln!(script, "\necho '{label}' $({PROBE})").unwrap();
            let reached = self.resolve(&target);
            writeln!(self.expected, "{label} {reached}").unwrap();
        }
        self.scripts += 1;
        fs::write(self.directory.join(format!("{}.sh", self.scripts)), script).unwrap();
        format!("{} {}.sh", ["sh", "bash"][self.scripts % 2], self.scripts)
    }

    fn resolve(&self, target: &str) -> String {
        if self.is_gone(target) { "nothing" } else { target }.to_owned()
    }

    /// Returns the command of `step`, and applies its effect on the servers.
    fn command(&mut self, step: &Step, depth: usize) -> String {
        match step {
            Start(name) => {
                self.running.push(name);
                self.stored.insert(name);
                let login = if *name == "b" { "--auto-auth" } else { "" };
                let address = format!("--listen-client-urls unix://$SOCKETS/{name}");
                format!("ekd start --name {name} --seed {name}.yaml {address} {login} >&2")
            }
            FailedStart(name) => format!("ekd start --name {name} --listen-client-urls $TAKEN"),
            Stop(name) => {
                self.running.retain(|other| other != name);
                format!("ekd stop --name {name}")
            }
            Resume(name) if self.stored.contains(name) => {
                self.running.push(name);
                format!("ekd start --name {name} >&2")
            }
            KilledReset(name, delay) if self.stored.contains(name) => {
                self.running.push(name);
                format!("bash killed_reset.sh {name} 0.{delay:03}")
            }
            Resume(_) | KilledReset(..) => String::new(),
            Reset(name) => {
                if self.stored.contains(name) {
                    self.running.push(name);
                }
                format!("ekd reset {name} --yes >&2")
            }
            Twin(name) => format!(
                "(mkdir -p twin; cd twin; ekd start --name {name} --ephemeral --port 0; ekd stop {name}\n\
                 for words in stop restart 'reset --yes' 'rm --yes'; do ekd $words {name}; done) >&2"
            ),
            StopAll => {
                self.running.clear();
                "ekd stop --all".to_owned()
            }
            Remove(name) => {
                self.running.retain(|other| other != name);
                self.stored.remove(name);
                format!("ekd rm --name {name} --yes")
            }
            List => {
                for name in &self.stored {
                    let state = if self.running.contains(name) { "running" } else { "stopped" };
                    writeln!(self.expected, "{name} {state}").unwrap();
                }
                r#"ekd list -w json | jq -r '.[] | select(.kind != "cluster") | "\(.name) \(.state)"'"#.to_owned()
            }
            Env(name) => format!(r#"eval "$(ekd env --name {name})""#),
            InvalidEnv => r#"eval "$(ekd env --typo)""#.to_owned(),
            Undo => r#"eval "$(ekd env --unset)""#.to_owned(),
            Example(command) => format!(
                "export ETCD_LISTEN_CLIENT_URLS=$TAKEN; eval \"$({command} --help | {EXAMPLE})\"\n\
                 unset ETCD_LISTEN_CLIENT_URLS"
            ),
            Nested(command, steps) => {
                let name = format!("{command}{}", depth + 1);
                let flags = match (*command, depth) {
                    ("cluster", _) => format!("--size 1 --etcd '{}'", self.etcd.display()),
                    (_, 0) => "--auto-auth".to_owned(),
                    _ => "--auto-mtls".to_owned(),
                };
                let shell = self.shell(steps, name.clone(), depth + 1);
                let mut line = format!("ekd {command} --seed {name}.yaml {flags} -- {shell}");
                // On Linux, the end of a cluster kills the servers that its command has started.
                if *command == "cluster" && starts_server(steps) {
                    self.running.clear();
                    line += "; ekd stop a; ekd stop b";
                }
                line
            }
        }
    }
}

/// Returns the arguments of `unshare` for a private network, if this user may create one.
fn private_network() -> Option<&'static str> {
    let works = |flags: &&str| {
        let mut command = sandbox::command(Path::new("/"), "unshare");
        let output = command.args([flags, "ip", "link", "set", "lo", "up"]).output();
        output.is_ok_and(|output| output.status.success())
    };
    ["-n", "-rn"].into_iter().find(works)
}

/// Runs each sequence from one of the origins. Only a private network gets the decoy.
fn check(sequences: &[Vec<Step>], etcd: &Path) {
    let home = tempfile::Builder::new().prefix("a b").tempdir().unwrap();
    let directory = home.path();
    let mut model = Model {
        directory,
        etcd,
        running: Vec::new(),
        stored: BTreeSet::new(),
        scripts: 0,
        expected: String::new(),
    };
    let mut script = SETUP.to_owned();
    let mut origins = vec![CONTEXT, VARIABLES];
    let mut run = "bash -e all.sh".to_owned();
    if let Some(flags) = private_network() {
        script += DECOY;
        origins.push(DEFAULT_PORT);
        run = format!("unshare {flags} sh -ec 'ip link set lo up; {run}'");
    }
    let mut expected = Vec::new();
    for (steps, (setup, cluster)) in sequences.iter().zip(origins.iter().cycle()) {
        let shell = model.shell(steps, (*cluster).to_owned(), 0);
        writeln!(script, "({setup}\n{shell}); ekd stop --all; echo ---").unwrap();
        model.running.clear();
        expected.push(std::mem::take(&mut model.expected));
    }
    script += "real | cmp - real.sums; ekctl --endpoints $TAKEN get name >&2";
    fs::write(directory.join("all.sh"), script).unwrap();
    fs::write(directory.join("killed_reset.sh"), KILLED_RESET).unwrap();
    let output = bash(directory, &run);
    let found = Vec::from_iter(output.split_terminator("---\n"));
    assert_eq!(found.len(), sequences.len(), "{output}");
    for (index, (found, expected)) in found.iter().zip(&expected).enumerate() {
        assert!(found == expected, "sequence {index} reached:\n{found}\nexpected:\n{expected}");
    }
}

fn generated(count: u64, nesting: &[&'static str]) -> Vec<Vec<Step>> {
    (0..count).map(|seed| generate(&mut fastrand::Rng::with_seed(seed), nesting, 0)).collect()
}

#[test]
fn generated_sequences_keep_the_rule_also_as_root() {
    check(&generated(seeds(12), &["run"]), Path::new(""));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn generated_sequences_with_a_cluster_keep_the_rule() {
    let mut sequences = generated(seeds(3), &["cluster", "run"]);
    sequences.push(vec![Start("b"), Env("b"), Nested("cluster", vec![Undo, Env("b"), Undo]), Undo]);
    check(&sequences, &etcd::newest());
}

#[test]
fn undo_returns_to_the_previous_target() {
    let sequences = [
        vec![Start("a"), Nested("run", vec![Env("a"), Undo, Undo])],
        vec![Start("a"), Start("b"), Env("b"), Env("a"), Env("a"), Env("b"), Undo, Undo, Undo],
        vec![Start("b"), Env("b"), Nested("run", vec![Undo, Env("b"), Undo]), Undo],
        vec![Start("a"), Env("a"), Env("b"), Stop("a"), Undo, Start("a"), Undo],
    ];
    check(&sequences, Path::new(""));
}

#[test]
fn instance_is_remembered_until_it_is_removed() {
    let resumed = vec![Start("a"), Start("b"), Env("b"), StopAll, List, Resume("b"), List, Undo];
    let removed = vec![Env("a"), Resume("a"), Env("a"), Remove("real"), Remove("a"), List, Undo];
    check(&[resumed.clone(), removed, resumed], Path::new(""));
}

#[test]
fn reset_survives_a_kill_and_another_project() {
    let mut steps = vec![Start("b"), Env("b"), Twin("b"), Reset("b"), Reset("real")];
    steps.extend([10, 40, 70, 100].map(|delay| KilledReset("b", delay)));
    steps.extend([Remove("b"), List]);
    check(&[steps], Path::new(""));
}

#[test]
fn example_of_the_help_is_safe_after_a_failed_start() {
    check(&[vec![Example("ekd start"), Undo], vec![Example("ekd"), Undo]], Path::new(""));
}
