//! The checks and decisions that come before a restore writes anything.
//!
//! | Type | Proves |
//! |---|---|
//! | [`CheckedSource`] | No known damage changes the keys, or the user has accepted it. |
//! | [`NewTarget`] | The directories are free. |
//! | [`MemberPaths`] | These directories hold all the data of the member. A dry run stops here. |
//! | [`InPlaceTarget`] | The member is stopped. |
//!
//! A restore is a method of the source that takes a target, so no route can skip a check.
//! [`RestoreRequest`] chooses the revision and the cluster token. The code that prints a restore
//! command calls [`check_replaceable`] and [`OldMember`], which do not depend on who runs that
//! command.

mod old_data;
mod plan;
mod source;
mod target;
mod token;

pub(crate) use old_data::{DataContent, OldMember, holds_wal};
pub(crate) use plan::{
    BumpReason, OldCluster, REVISION_BUMP, RestoreDecision, RestoreHarm, RestoreRequest, new_token,
    revision_bump,
};
pub(crate) use source::CheckedSource;
pub(crate) use target::{
    InPlaceTarget, MemberDirectories, MemberPaths, NewTarget, TargetError, check_replaceable,
    other_owner,
};
pub(crate) use token::{WrongToken, has_data_suffix};
