//! Runs each kind of plan whole, twice, and cut off after each command.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::advice::{commands, fill_in};
use crate::support::etcd;
use crate::support::process::{Server, eventually, free_ports};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash_with_defaults;

const ZERO_METAS: &str = "dd if=/dev/zero bs=4096 count=2 conv=notrunc status=none";

/// A fault, and the doctor whose plan repairs it.
struct Incident {
    size: usize,
    /// Flags of each member. `@` stands for its name.
    flags: &'static str,
    /// The members that are killed before `damage` runs.
    killed: &'static [usize],
    damage: String,
    doctor: &'static str,
    /// A word that selects the plan among the alternatives.
    plan: &'static str,
}

/// Bare etcd processes, and an operator who does what a plan's sentences say.
struct Lab {
    directory: TempDir,
    program: PathBuf,
    ports: Vec<u16>,
    flags: String,
    members: Vec<Option<Server>>,
    /// The flags that `member add` printed last.
    joined: Vec<String>,
    acknowledged: Vec<String>,
}

impl Lab {
    fn stage(incident: &Incident) -> Self {
        let mut lab = Self {
            directory: tempfile::tempdir().unwrap(),
            program: etcd::newest(),
            ports: free_ports(2 * incident.size),
            flags: incident.flags.to_owned(),
            members: (0..incident.size).map(|_| None).collect(),
            joined: Vec::new(),
            acknowledged: Vec::new(),
        };
        (0..incident.size).for_each(|at| lab.start(at, &[]));
        // A WAL records the commit of a write only with a later one.
        (0..3).for_each(|_| eventually("the cluster accepts writes", || lab.write(0)));
        eventually("all members serve", || (0..incident.size).all(|at| lab.serves_all_keys(at)));
        incident.killed.iter().for_each(|at| lab.members[*at] = None);
        lab.run(&incident.damage).ok();
        lab
    }

    fn url(&self, port: usize) -> String {
        format!("http://127.0.0.1:{}", self.ports[port])
    }

    fn start(&mut self, at: usize, extra: &[String]) {
        self.members[at] = None;
        let (client, peer) = (self.url(2 * at), self.url(2 * at + 1));
        let all: Vec<_> =
            (0..self.members.len()).map(|n| format!("m{n}={}", self.url(2 * n + 1))).collect();
        let flags = format!(
            "--name @ --data-dir @ --listen-client-urls {client} --advertise-client-urls {client} \
             --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} --initial-cluster {} \
             --heartbeat-interval 50 --election-timeout 500 --strict-reconfig-check=false {}",
            all.join(","),
            self.flags
        );
        let mut command = sandbox::command(self.directory.path(), &self.program);
        command.args(flags.replace('@', &format!("m{at}")).split_whitespace()).args(extra);
        let log = self.directory.path().join(format!("m{at}.log"));
        self.members[at] = Some(Server::spawn(&mut command, client, log));
    }

    fn run(&self, script: &str) -> Outcome {
        let urls: Vec<_> = (0..self.members.len()).map(|at| self.url(2 * at)).collect();
        bash_with_defaults(self.directory.path(), script)
            .env("URLS", urls.join(","))
            .output()
            .unwrap()
            .into()
    }

    fn write(&mut self, at: usize) -> bool {
        let key = format!("/kept/{}", self.acknowledged.len());
        let put =
            format!("ekctl --endpoints {} --command-timeout 2s put {key} v", self.url(2 * at));
        let is_acknowledged = self.run(&put).code == 0;
        self.acknowledged.extend(is_acknowledged.then_some(key));
        is_acknowledged
    }

    fn lists_all_keys(&self, script: &str) -> bool {
        let listed = self.run(&format!("{script} get /kept/ --prefix --keys-only $INPUT")).stdout;
        self.acknowledged.iter().all(|key| listed.lines().any(|line| line == key))
    }

    fn serves_all_keys(&self, at: usize) -> bool {
        self.lists_all_keys(&format!("ekctl --endpoints {}", self.url(2 * at)))
    }

    /// Returns the alternative with the incident's word, or else the first one.
    fn plan(&self, incident: &Incident) -> Option<Value> {
        let report = self.run(&format!("{} -w json", incident.doctor)).stdout;
        let report: Value = serde_json::from_str(&report).ok()?;
        let steps =
            report["steps"].as_array().cloned().unwrap_or(vec![report["fix_first"].clone()]);
        let chosen = steps.iter().find(|step| step.to_string().contains(incident.plan));
        chosen.or(steps.first()).filter(|step| !step.is_null()).cloned()
    }

    fn obey(&mut self, text: &str) {
        if text.contains("give every member a --quota-backend-bytes") {
            self.flags += " --quota-backend-bytes 64000000";
        }
        for at in 0..self.members.len() {
            let text = text.replace(" etcd", " m0");
            let says = |start: &str| text.starts_with(&start.replace('@', &format!("m{at}")));
            let resumes = text
                .split_once(" with the existing data")
                .is_some_and(|it| it.0.contains(&format!("m{at}")));
            if says("Stop @,") {
                self.members[at] = None;
            } else if says("Start @ with its usual") || says("Restart @.") || resumes {
                self.start(at, &[]);
            } else if says("Start @ with the settings") {
                self.start(at, &self.joined.clone());
            } else if says("Set the data of @ aside") {
                self.run(&format!(
                    "test ! -e m{at}/member || mv m{at}/member $(mktemp -u m{at}/old.XXX)"
                ))
                .ok();
            }
        }
    }

    /// Follows a plan as `bash -e` would, for at most `limit` commands. Returns the first failure.
    fn follow(&mut self, plan: &Value, limit: usize) -> Result<(), String> {
        let (mut count, all) = (0, commands(plan).len());
        let mut read = String::new();
        for part in [plan].into_iter().chain(plan["then"].as_array().into_iter().flatten()) {
            if count == limit {
                return Err("cut off".to_owned());
            }
            let text = part["description"].as_str().unwrap_or_default();
            read += text;
            self.obey(text);
            let Some(command) = part["commands"][0].as_str() else { continue };
            // A plan that cannot succeed must not wait for minutes.
            let command = fill_in(&read, command)
                .replace("=6m", "=20s")
                .replace("--wait=1m", "--wait=10s")
                .replace("--wait=10m", "--wait=30s");
            let outcome = self.run(&command);
            if outcome.code != 0 {
                return Err(format!("{command}: {outcome:#?}"));
            }
            if command.contains("member add") {
                let settings = outcome
                    .stdout
                    .lines()
                    .filter_map(|it| it.strip_prefix("ETCD_")?.split_once('='));
                let flag = |(name, value): (&str, &str)| {
                    format!(
                        "--{}={}",
                        name.to_lowercase().replace('_', "-"),
                        value.trim_matches('"')
                    )
                };
                self.joined = settings.map(flag).collect();
            }
            count += 1;
            if count == all && command.contains(" doctor") {
                let serving = (0..self.members.len()).filter(|at| self.serves_all_keys(*at));
                assert!(
                    serving.count() > self.members.len() / 2,
                    "{command} passed without the keys"
                );
            }
        }
        Ok(())
    }

    /// Asserts that the current files of some member still give every acknowledged key.
    #[track_caller]
    fn assert_no_key_is_lost(mut self, situation: &str) {
        self.members.fill_with(|| None);
        let has_keys = |at: usize| {
            let wal = if self.flags.contains("--wal-dir") {
                format!("--wal-dir m{at}/wal")
            } else {
                String::new()
            };
            self.lists_all_keys(&format!(
                "INPUT=last{at}.db; ekutl salvage m{at} {wal} --include-uncommitted --on-loss continue --out $INPUT >&2; ekutl"
            ))
        };
        let files = || {
            fs::read_dir(self.directory.path().join("m0")).unwrap().flatten().collect::<Vec<_>>()
        };
        assert!((0..self.members.len()).any(has_keys), "{situation}: {:?}", files());
    }
}

fn rehearse(incident: &Incident) {
    let mut lab = Lab::stage(incident);
    let plan = lab.plan(incident).unwrap();
    assert!(plan.to_string().contains(incident.plan), "{plan:#}");
    let all = commands(&plan);
    assert!(all.last().unwrap().contains("--min-revision"), "{all:#?}");
    lab.follow(&plan, usize::MAX).unwrap();
    assert!(lab.write(0));
    let _ = lab.follow(&plan, usize::MAX);
    lab.assert_no_key_is_lost("after two runs");

    for cut in 0..all.len() - 1 {
        let mut lab = Lab::stage(incident);
        let plan = lab.plan(incident).unwrap();
        assert!(plan.to_string().contains(incident.plan), "{plan:#}");
        // This plan can be shorter than the first, because the free space differs between runs.
        let own = commands(&plan);
        let cut = cut.min(own.len() - 2);
        let command = &own[cut];
        assert_eq!(lab.follow(&plan, cut + 1), Err("cut off".to_owned()), "{command}");
        // Clients go on writing to whatever serves.
        (0..incident.size).any(|at| lab.write(at));
        if let Some(plan) = lab.plan(incident) {
            let _ = lab.follow(&plan, usize::MAX);
        }
        lab.assert_no_key_is_lost(&format!("after a cut at `{command}`"));
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_interrupted_restores_lose_no_key() {
    let damage = || format!("{ZERO_METAS} of=m0/member/snap/db");
    for flags in ["", "--wal-dir @/wal"] {
        rehearse(&Incident {
            size: 1,
            flags,
            killed: &[0],
            damage: damage(),
            doctor: "ekutl doctor m0",
            plan: "salvage",
        });
    }
    rehearse(&Incident {
        size: 3,
        flags: "",
        killed: &[0, 1, 2],
        damage: format!("for n in 1 2; do {ZERO_METAS} of=m$n/member/snap/db; done"),
        doctor: "ekutl doctor m0 m1 m2",
        plan: "Rebuild",
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_interrupted_replacements_lose_no_key() {
    for doctor in ["ekutl doctor m2", "ekctl doctor --sample 0 --endpoints $URLS"] {
        let damage = format!(
            "{ZERO_METAS} of=m2/member/snap/db; until ekctl --endpoints $URLS put a b; do :; done"
        );
        rehearse(&Incident {
            size: 3,
            flags: "",
            killed: &[2],
            damage,
            doctor,
            plan: "member add",
        });
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_interrupted_repairs_of_a_full_database_lose_no_key() {
    let fill = "until ekctl --endpoints $URLS alarm list | grep NOSPACE; do
        head -c 400000 /dev/zero | ekctl --endpoints $URLS put filler || :; done";
    for (doctor, plan) in [
        ("ekutl doctor m0", "of at least"),
        ("ekutl doctor m0", "--compact"),
        // Whether this plan compacts depends on how much space is free.
        ("ekctl doctor --sample 0 --endpoints $URLS", "defrag"),
    ] {
        let flags = "--quota-backend-bytes 4000000";
        rehearse(&Incident { size: 3, flags, killed: &[], damage: fill.to_owned(), doctor, plan });
    }
}
