//! The auth state machine: users, roles, permissions and the checks against them.
//!
//! The header of a WAL entry names the user and the auth revision at which that user was
//! authenticated. The permission check depends only on that header and on earlier entries. The
//! server, a replay and etcd therefore accept and reject the same entries. The `logged` module
//! handles the checks that differ between etcd releases.
//!
//! Tokens are not part of this state. They live in `server::auth`.

mod change;
mod error;
mod grant_order;
mod key_set;
mod logged;
mod password;
mod permission_check;
mod state;

pub(crate) use change::{AuthChange, MAX_NAME_BYTES};
pub(crate) use error::AuthError;
pub(crate) use grant_order::GrantOrder;
pub(crate) use key_set::KeyIntervals;
pub(crate) use logged::{Ambiguity, AuthVerdict, is_from_ekd, mark_request_id};
pub(crate) use password::{
    DEFAULT_BCRYPT_COST, MAX_PASSWORD_BYTES, hash_password, verify_password,
};
pub(crate) use permission_check::{KeyAccess, UserIdentity};
pub(crate) use state::{AuthState, ROOT};
