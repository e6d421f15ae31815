//! The three stages between a parsed command line and a connected client.
//!
//! ```text
//!  Context ──configure──▶ Setup ──connect──▶ Session
//!  flags, mode, stdout    resolved settings  client, runtime
//! ```
//!
//! A command validates its own arguments before it calls `configure`, which reads the
//! environment. Errors and warnings therefore appear in the same order as etcdctl's.
//!
//! Each of these types holds the result of one step:
//!
//! | Type | Content |
//! |---|---|
//! | `Mode` | Native or compatibility mode. A command matches on it only if its whole flow differs. |
//! | `Behavior` | One boolean for each difference between the modes that many commands share, such as `logs_in_early` |
//! | `CtlContext` | The mode, the global flags as typed, and stdout. It is unrelated to a *saved context*, which is a named set of connection flags. |
//! | `Setup` | The resolved endpoints, TLS files, login and output format |
//! | `CtlSession` | The client, and the runtime that drives it |

mod attempt_log;
mod behavior;
mod call;
mod context;
mod denied;
mod discovery;
mod empty_target;
mod leader;
mod member;
mod peers;
mod rpc;
mod runtime;
mod setup;
mod source;
mod targets;
mod workload;

pub(crate) use behavior::Behavior;
pub(crate) use call::CtlSession;
pub(crate) use context::CtlContext;
pub(crate) use leader::{diagnose_no_leader, monitor_leader};
pub(crate) use member::MemberRef;
pub(crate) use rpc::RpcName;
pub(crate) use runtime::{CommandRuntime, runtime};
pub(crate) use setup::Setup;
pub(crate) use source::verdict;
pub(crate) use targets::TargetEndpoint;
pub(crate) use workload::NeededMembers;
