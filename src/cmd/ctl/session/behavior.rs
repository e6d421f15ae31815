//! The differences between `ekctl` and etcdctl that apply to many commands.

use crate::cmd::Mode;

/// Settings that follow from the mode. A command whose whole flow differs matches on the mode itself.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Behavior {
    /// `--command-timeout` also limits the calls that etcdctl leaves unlimited.
    pub(crate) limits_every_call: bool,
    /// A call keeps trying while no endpoint accepts a connection.
    pub(crate) waits_for_ready: bool,
    /// A client logs in when it is created, not on first use.
    pub(crate) logs_in_early: bool,
    /// Failed attempts and warnings are logged as clientv3's JSON lines.
    pub(crate) logs_as_clientv3: bool,
    /// The target and the TLS files are validated as clientv3 does, even if no endpoint uses them.
    pub(crate) validates_as_clientv3: bool,
    /// Commands avoid a member without a leader, and say so when one causes a stall.
    pub(crate) checks_leader: bool,
    /// All calls of a command must reach the same cluster, and watches notice a restore.
    pub(crate) pins_cluster: bool,
    /// Saved contexts and `--password-file` apply, and `--debug` hides the secrets.
    pub(crate) uses_saved_settings: bool,
    /// Discovery fails without a usable record. etcdctl falls back to `--endpoints` or its default.
    pub(crate) requires_srv_record: bool,
    /// `--debug` also prints each attempt of a call.
    pub(crate) traces_calls: bool,
    /// Endpoints lose their logins before any use. etcdctl prints them as they were given.
    pub(crate) removes_logins: bool,
    /// `lock` and `elect` revoke their lease on exit. etcdctl lets it expire.
    pub(crate) revokes_leases: bool,
    /// `watch KEY -- COMMAND` never reads an argument of the command as a key.
    pub(crate) excludes_command_from_watch_keys: bool,
    /// `--command-timeout` can also come from the environment or a context.
    pub(crate) inherits_timeout: bool,
    /// Commands warn about likely mistakes that etcdctl accepts silently.
    pub(crate) warns: bool,
}

impl Behavior {
    pub(crate) fn of(mode: Mode) -> Self {
        let is_native = mode == Mode::Native;
        Self {
            limits_every_call: is_native,
            waits_for_ready: !is_native,
            logs_in_early: !is_native,
            logs_as_clientv3: !is_native,
            validates_as_clientv3: !is_native,
            checks_leader: is_native,
            pins_cluster: is_native,
            uses_saved_settings: is_native,
            requires_srv_record: is_native,
            traces_calls: is_native,
            removes_logins: is_native,
            revokes_leases: is_native,
            excludes_command_from_watch_keys: is_native,
            inherits_timeout: is_native,
            warns: is_native,
        }
    }
}
