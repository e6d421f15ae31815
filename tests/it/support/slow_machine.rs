//! Settings that keep a test independent of the machine's speed.

use std::process::Command;

/// Each variable and its value, after the word in the flags that it would conflict with.
const VARIABLES: [(&str, &str, &str); 3] = [
    ("bcrypt-cost", "ETCD_BCRYPT_COST", "4"),
    ("-timeout", "ETCDCTL_COMMAND_TIMEOUT", "60s"),
    ("-timeout", "ETCDCTL_DIAL_TIMEOUT", "60s"),
];

pub(crate) trait SlowMachine {
    /// Selects the lowest bcrypt cost and long client timeouts. Call it after adding the arguments.
    ///
    /// If the arguments or the variables already name one of these settings, the test keeps its own.
    fn allow_slow_machine(&mut self) -> &mut Self;
}

impl SlowMachine for Command {
    fn allow_slow_machine(&mut self) -> &mut Self {
        for (flag, variable, value) in VARIABLES {
            let has_flag = self.get_args().any(|arg| arg.to_string_lossy().contains(flag));
            if !has_flag && self.get_envs().all(|(name, _)| name != variable) {
                self.env(variable, value);
            }
        }
        self
    }
}
