//! What each command changes. A command that changes anything refuses input that it would drop.

use super::cli::Command;
use super::commands::alarm::AlarmCommand;
use super::commands::auth::AuthCommand;
use super::commands::context::ContextCommand;
use super::commands::downgrade::DowngradeCommand;
use super::commands::lease::LeaseCommand;
use super::commands::member::MemberCommand;
use super::commands::role::RoleCommand;
use super::commands::user::UserCommand;

/// A dry run has the effect of its command, so that both are refused for the same reasons.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effect {
    Reads,
    /// The command writes to a backup, the saved contexts or another cluster.
    WritesElsewhere,
    ChangesCluster,
}

impl Effect {
    pub(super) fn of(command: &Command) -> Self {
        let only_reads = match command {
            Command::Snapshot(_) | Command::Backup(_) | Command::MakeMirror(_) => {
                return Self::WritesElsewhere;
            }
            Command::Context(it) => match it.command {
                ContextCommand::List(_) | ContextCommand::Show(_) => true,
                _ => return Self::WritesElsewhere,
            },
            Command::Alarm(it) => matches!(it.command, AlarmCommand::List(_)),
            Command::Auth(it) => matches!(
                it.command,
                AuthCommand::Status(_) | AuthCommand::Whoami(_) | AuthCommand::Export(_)
            ),
            Command::Downgrade(it) => matches!(it.command, DowngradeCommand::Validate(_)),
            Command::Elect(it) => it.listen,
            Command::Lease(it) => {
                matches!(it.command, LeaseCommand::List(_) | LeaseCommand::Timetolive(_))
            }
            Command::Member(it) => matches!(it.command, MemberCommand::List(_)),
            Command::Role(it) => matches!(it.command, RoleCommand::Get(_) | RoleCommand::List(_)),
            Command::User(it) => matches!(it.command, UserCommand::Get(_) | UserCommand::List(_)),
            Command::Bench(_)
            | Command::Check(_)
            | Command::Compaction(_)
            | Command::Cp(_)
            | Command::Defrag(_)
            | Command::Del(_)
            | Command::Edit(_)
            | Command::Import(_)
            | Command::Lock(_)
            | Command::MoveLeader(_)
            | Command::Mv(_)
            | Command::Put(_)
            | Command::Revert(_)
            | Command::Txn(_) => false,
            Command::Browse(_)
            | Command::Completion(_)
            | Command::Diff(_)
            | Command::Doctor(_)
            | Command::Endpoint(_)
            | Command::Export(_)
            | Command::Get(_)
            | Command::Grep(_)
            | Command::History(_)
            | Command::K8s(_)
            | Command::Ls(_)
            | Command::Options(_)
            | Command::Status(_)
            | Command::Top(_)
            | Command::Tree(_)
            | Command::Ttl(_)
            | Command::Version(_)
            | Command::Wait(_)
            | Command::Watch(_) => true,
        };
        if only_reads { Self::Reads } else { Self::ChangesCluster }
    }
}
