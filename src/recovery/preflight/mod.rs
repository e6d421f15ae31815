//! The checks that run before a restore writes anything.
//!
//! | Type | Proves |
//! |---|---|
//! | [`CheckedSource`] | No known damage changes the keys, or the user has accepted it. |
//! | [`NewTarget`] | The directories are free. |
//! | [`InPlaceTarget`] | The member is stopped, and one exchange replaces all of its data. |
//!
//! A restore is a method of the source that takes a target, so no route can skip a check.
//! `ekd --from` calls [`check_source`]. The code that prints a restore command calls
//! [`check_replaceable`] and [`OldRevision`], which do not depend on who runs that command, or when.

mod old_data;
mod source;
mod target;

pub(crate) use old_data::{Content, OldRevision, former_member, last_used_member};
pub(crate) use source::{CheckedSource, OnDamage, SourceError, check_source};
pub(crate) use target::{
    InPlaceTarget, NewTarget, TargetError, check_replaceable, is_link_or_mount, other_owner,
};
