//! Any file applies to any state, also after an interruption, and no shared access is lost meanwhile.

use std::path::Path;
use std::pin::pin;

use etcdkit::pb::authpb::permission::Type::{Read, Readwrite, Write};
use etcdkit::pb::etcdserverpb::{DeleteRangeRequest, RangeRequest, TxnRequest};

use super::harness::{Cluster, Login};
use super::model::{BINARY, KEY, PREFIX, State};
use crate::support::etcd;
use crate::support::sandbox::{EKD, Outcome};
use crate::support::sweep::{self, seeds};

const LOGINS: [Login; 3] = [Login::Simple, Login::Jwt, Login::Certificate];

/// Applies the file `f` through a proxy, and calls `observe` after each change. The reply to change
/// number `lost`, counted from 1, never arrives. Also returns the number of changes that were sent.
async fn apply(
    cluster: &Cluster,
    flags: &str,
    lost: Option<usize>,
    observe: impl AsyncFn(),
) -> (Outcome, usize) {
    let mut proxy = cluster.proxy().await;
    let mut command = cluster.command(&format!("ekctl auth apply f {flags}"));
    command.env("ETCDCTL_ENDPOINTS", &proxy.endpoint);
    let mut output = pin!(tokio::process::Command::from(command).output());
    let mut sent = 0;
    loop {
        let reply = tokio::select! {
            output = &mut output => return (output.unwrap().into(), sent),
            Some(reply) = proxy.changes.recv() => reply,
        };
        sent += 1;
        observe().await;
        if lost != Some(sent) {
            reply.send(()).unwrap();
        }
    }
}

#[derive(Debug)]
struct Case {
    name: String,
    before: State,
    file: State,
    prune: bool,
}

impl Case {
    fn random(seed: u64) -> Self {
        let rng = &mut fastrand::Rng::with_seed(seed);
        Self {
            name: format!("seed {seed}"),
            before: State::random(rng),
            file: State::random(rng),
            prune: rng.bool(),
        }
    }

    /// Reduces a range that etcd has stored twice, and moves access from one role to another.
    fn with_every_change() -> Self {
        let before = State::default()
            .role("app", &[(KEY, Write), (PREFIX, Read), (PREFIX, Write), (BINARY, Read)])
            .role("old", &[(BINARY, Write)])
            .user("web", &["app", "old"])
            .user("cron", &[]);
        let file = State::default()
            .role("app", &[(KEY, Write), (PREFIX, Read), (BINARY, Write)])
            .role("new", &[(BINARY, Read)])
            .user("web", &["app", "new"])
            .user("system:node", &[]);
        Self { name: "every change".into(), before, file, prune: true }
    }

    fn expected(&self) -> State {
        self.before.after(&self.file, self.prune).normalized()
    }

    /// Asserts that each user may do what the states before and after both allow.
    async fn check_access(&self, cluster: &Cluster) {
        let after = self.expected();
        for user in self.before.users.keys() {
            // etcd checks the permissions for a branch even if it does not run.
            let mut txn = TxnRequest::new();
            for ((key, end), access) in &self.before.allowed(user) & &after.allowed(user) {
                let (key, range_end) = (key.into(), end.into());
                txn = match access {
                    Read => txn.otherwise(RangeRequest { key, range_end, ..Default::default() }),
                    Write | Readwrite => {
                        txn.otherwise(DeleteRangeRequest { key, range_end, prev_kv: false })
                    }
                };
            }
            if !txn.failure.is_empty() {
                let reply = cluster.client(user).txn(txn).await;
                assert!(reply.is_ok(), "{}: {user}: {reply:?}", self.name);
            }
        }
    }

    /// Applies the file, after a run that loses a reply. Returns the number of changes of the last run.
    async fn check(&self, cluster: &Cluster, lost: Option<usize>) -> usize {
        let flags = if self.prune { "--prune" } else { "" };
        cluster.reset(&self.before).await;
        cluster.write("f", self.file.to_yaml());
        if let Some(number) = lost {
            let (outcome, sent) = apply(cluster, flags, lost, async || {}).await;
            let outcome = outcome.exits(1).warns(&format!("applied {} of", number - 1));
            assert_eq!((outcome.stdout.lines().count(), sent), (number - 1, number));
        }
        let (outcome, sent) =
            apply(cluster, flags, None, async || self.check_access(cluster).await).await;
        assert_eq!(outcome.ok().lines().count(), sent + 1);
        assert_eq!(cluster.state().await, self.expected(), "{}, lost {lost:?}", self.name);

        let revision = cluster.auth_revision().await;
        let repeat = format!("{flags}; ekctl auth export | ekctl auth apply - --prune");
        let (outcome, resent) = apply(cluster, &repeat, None, async || {}).await;
        assert_eq!((outcome.ok(), resent), ("No changes\n".repeat(2), 0), "{}", self.name);
        assert_eq!(cluster.auth_revision().await, revision);
        sent
    }
}

/// The number of changes in [`Case::with_every_change`].
const CHANGES: usize = 15;

/// Starts a server and enables auth, with runs that are each interrupted at their first change.
async fn start_with_auth(binary: &Path, login: Login) -> Cluster {
    let cluster = Cluster::start(binary, login).await;
    cluster.write("f", "auth: true\nusers: {root: {password: pw}}");
    for change in ["+ role root", "+ user root", "+ user root: role root", "~ auth: enabled"] {
        let (outcome, _) = apply(&cluster, "", Some(1), async || {}).await;
        let outcome = outcome.exits(1).warns(&format!("not confirmed: {change}\n"));
        let names_login = outcome.stderr.contains("log in as a user with the root role");
        assert_eq!(names_login, change == "~ auth: enabled", "{}", outcome.stderr);
    }
    assert_eq!(cluster.run("ekctl auth apply f").ok(), "No changes\n");
    cluster
}

#[tokio::test]
async fn unconfirmed_password_change_names_the_new_login() {
    let cluster = start_with_auth(EKD.as_ref(), Login::Simple).await;
    cluster.write("f", "auth: true\nusers: {root: {password: new}}");
    let (outcome, _) = apply(&cluster, "--update-passwords", Some(1), async || {}).await;
    outcome.exits(1).warns("again; if your own password has changed, log in with the new one\n");
    let again = "ETCDCTL_USER=root:new ekctl auth apply f --update-passwords";
    assert_eq!(cluster.run(again).ok(), "No changes\n");
}

async fn check_random_case(cluster: &Cluster, seed: u64) {
    let case = Case::random(seed);
    if let total @ 1.. = case.check(cluster, None).await {
        case.check(cluster, Some(fastrand::Rng::with_seed(seed).usize(1..=total))).await;
    }
    if let Some(shown) = cluster.etcdctl_state() {
        assert_eq!(shown, case.expected(), "seed {seed}");
    }
}

/// Loses the reply to each of the calls in `lost`. 0 stands for a run that loses none.
async fn check_interruptions(cluster: &Cluster, lost: impl IntoIterator<Item = usize>) {
    let case = Case::with_every_change();
    for lost in lost {
        if lost == 0 {
            assert_eq!(case.check(cluster, None).await, CHANGES);
        } else {
            case.check(cluster, Some(lost)).await;
        }
    }
}

/// Returns the interruptions that this run tries, for each kind of login.
fn interruptions() -> Vec<(Login, Vec<usize>)> {
    let cells = sweep::choose(sweep::cells(LOGINS, 0..=CHANGES), |(login, lost)| {
        let part = lost.div_ceil(CHANGES / 2 + 1);
        [format!("{login:?}"), part.to_string()]
    });
    let of_login = cells.chunk_by(|first, second| first.0 == second.0);
    of_login.map(|cells| (cells[0].0, cells.iter().map(|cell| cell.1).collect())).collect()
}

#[tokio::test]
async fn random_files_apply_to_random_states() {
    let cluster = start_with_auth(EKD.as_ref(), Login::Simple).await;
    for seed in 0..seeds(4) {
        check_random_case(&cluster, seed).await;
    }
}

#[tokio::test]
async fn a_second_run_finishes_after_an_interruption_at_each_call() {
    for (login, lost) in interruptions() {
        check_interruptions(&start_with_auth(EKD.as_ref(), login).await, lost).await;
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn files_apply_to_etcd() {
    for (index, (_, binary)) in etcd::sampled_servers().iter().enumerate() {
        for (login, lost) in interruptions() {
            let cluster = start_with_auth(binary, login).await;
            check_interruptions(&cluster, lost).await;
            for seed in 0..seeds(1) {
                check_random_case(&cluster, seed * 5 + index as u64).await;
            }
        }
    }
}
