//! The errors that clients receive.
//!
//! clientv3, jetcd and Patroni match on the message, so both code and message in [`texts`] must be
//! identical to etcd's.

use std::borrow::Cow;

use super::cluster::members;
use super::write::propose::{ProposalError, Unanswered};
use crate::format::mvcc::OutOfRange;
use crate::pb::status::Code;
use crate::store::ApplyRefusal;
use crate::store::auth::AuthError;

/// The gRPC status of a failed call.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct Refused {
    pub code: Code,
    pub text: Cow<'static, str>,
}

impl Refused {
    pub(crate) const fn new(code: Code, text: &'static str) -> Self {
        Self { code, text: Cow::Borrowed(text) }
    }

    pub(crate) fn with(code: Code, text: String) -> Self {
        Self { code, text: Cow::Owned(text) }
    }

    /// Creates an `Unknown` status, which etcd uses for any error that has no code of its own.
    pub fn unknown(text: impl ToString) -> Self {
        Self::with(Code::Unknown, text.to_string())
    }
}

/// etcd's errors, each with the code and message that clients match on.
pub mod texts {
    use super::{Code, Refused};

    macro_rules! table {
        ($($name:ident $code:ident)*) => {
            $(pub const $name: Refused = Refused::new(Code::$code, crate::pb::errors::$name);)*
        };
    }

    table! {
        EMPTY_KEY InvalidArgument
        KEY_NOT_FOUND InvalidArgument
        VALUE_PROVIDED InvalidArgument
        LEASE_PROVIDED InvalidArgument
        TOO_MANY_OPS InvalidArgument
        DUPLICATE_KEY InvalidArgument
        INVALID_CLIENT_API_VERSION InvalidArgument
        INVALID_SORT_OPTION InvalidArgument
        COMPACTED OutOfRange
        FUTURE_REVISION OutOfRange
        NO_SPACE ResourceExhausted
        LEASE_NOT_FOUND NotFound
        LEASE_EXISTS FailedPrecondition
        LEASE_TTL OutOfRange
        WATCH_CANCELED Canceled
        MEMBER_EXISTS FailedPrecondition
        PEER_URL_EXISTS FailedPrecondition
        MEMBER_BAD_URLS InvalidArgument
        MEMBER_NOT_FOUND NotFound
        MEMBER_NOT_LEARNER FailedPrecondition
        LEARNER_NOT_READY FailedPrecondition
        TOO_MANY_LEARNERS FailedPrecondition
        CLUSTER_ID_MISMATCH FailedPrecondition
        REQUEST_TOO_LARGE InvalidArgument
        // etcd returns these two as plain Go errors, so gRPC reports them as `Unknown`.
        MEMBERS_NOT_STARTED Unknown
        TOO_MANY_REQUESTS Unknown
        USER_EMPTY InvalidArgument
        PERMISSION_DENIED PermissionDenied
        AUTH_NOT_ENABLED FailedPrecondition
        INVALID_AUTH_TOKEN Unauthenticated
        AUTH_OLD_REVISION InvalidArgument
        AUTH_FAILED InvalidArgument
        INVALID_AUTH_MANAGEMENT InvalidArgument
        ROOT_USER_MISSING FailedPrecondition
        ROOT_ROLE_MISSING FailedPrecondition
        USER_EXISTS FailedPrecondition
        USER_NOT_FOUND FailedPrecondition
        ROLE_EMPTY InvalidArgument
        ROLE_EXISTS FailedPrecondition
        ROLE_NOT_FOUND FailedPrecondition
        ROLE_NOT_GRANTED FailedPrecondition
        PERMISSION_NOT_GIVEN InvalidArgument
        PERMISSION_NOT_GRANTED FailedPrecondition
        NO_PASSWORD_USER Unknown
        VERIFY_ONLY Unknown
        PASSWORD_TOO_LONG Unknown
        NO_LEADER Unavailable
        NOT_LEADER FailedPrecondition
        LEADER_CHANGED Unavailable
        NOT_CAPABLE FailedPrecondition
        STOPPED Unavailable
        TIMEOUT Unavailable
        UNHEALTHY Unavailable
        CORRUPT DataLoss
        NOT_FOR_LEARNER FailedPrecondition
        BAD_TRANSFEREE FailedPrecondition
        DOWNGRADE_VERSION_FORMAT InvalidArgument
        DOWNGRADE_TARGET InvalidArgument
        CLUSTER_VERSION_UNKNOWN FailedPrecondition
        DOWNGRADE_IN_PROCESS FailedPrecondition
        NO_DOWNGRADE FailedPrecondition
        CANCELED Canceled
        UNKNOWN_METHOD Unknown
        // The client's own deadline has passed.
        DEADLINE DeadlineExceeded
        STREAM_SORTS Unimplemented
        STREAM_FILTERS Unimplemented
        UNKNOWN_SERVICE NotFound
    }
}

impl From<OutOfRange> for Refused {
    fn from(out: OutOfRange) -> Self {
        match out {
            OutOfRange::Compacted => texts::COMPACTED,
            OutOfRange::Future => texts::FUTURE_REVISION,
        }
    }
}

impl From<ApplyRefusal> for Refused {
    fn from(refusal: ApplyRefusal) -> Self {
        match refusal {
            ApplyRefusal::KeyNotFound => texts::KEY_NOT_FOUND,
            ApplyRefusal::LeaseNotFound => texts::LEASE_NOT_FOUND,
            ApplyRefusal::LeaseExists => texts::LEASE_EXISTS,
            ApplyRefusal::LeaseTtl => texts::LEASE_TTL,
            ApplyRefusal::OutOfRange(out) => out.into(),
            ApplyRefusal::NoSpace => texts::NO_SPACE,
            ApplyRefusal::Corrupt => texts::CORRUPT,
        }
    }
}

impl From<AuthError> for Refused {
    fn from(error: AuthError) -> Self {
        match error {
            AuthError::UserEmpty => texts::USER_EMPTY,
            AuthError::OldRevision => texts::AUTH_OLD_REVISION,
            AuthError::PermissionDenied => texts::PERMISSION_DENIED,
            AuthError::UserExists => texts::USER_EXISTS,
            AuthError::UserNotFound => texts::USER_NOT_FOUND,
            AuthError::RoleEmpty => texts::ROLE_EMPTY,
            AuthError::RoleExists => texts::ROLE_EXISTS,
            AuthError::RoleNotFound => texts::ROLE_NOT_FOUND,
            AuthError::RoleNotGranted => texts::ROLE_NOT_GRANTED,
            AuthError::PermissionNotGiven => texts::PERMISSION_NOT_GIVEN,
            AuthError::PermissionNotGranted => texts::PERMISSION_NOT_GRANTED,
            AuthError::RootUserMissing => texts::ROOT_USER_MISSING,
            AuthError::RootRoleMissing => texts::ROOT_ROLE_MISSING,
            AuthError::InvalidManagement => texts::INVALID_AUTH_MANAGEMENT,
            AuthError::NoPassword => texts::NO_PASSWORD_USER,
            AuthError::NameTooLong => Self::new(
                Code::InvalidArgument,
                "etcdserver: user or role name exceeds 32768 bytes",
            ),
        }
    }
}

impl From<ProposalError> for Refused {
    fn from(error: ProposalError) -> Self {
        match error {
            ProposalError::Auth(error) => error.into(),
            ProposalError::Unanswered(unanswered) => unanswered.into(),
        }
    }
}

impl From<members::MembershipRefused> for Refused {
    fn from(refused: members::MembershipRefused) -> Self {
        match refused {
            members::MembershipRefused::Exists => texts::MEMBER_EXISTS,
            members::MembershipRefused::UrlExists => texts::PEER_URL_EXISTS,
            members::MembershipRefused::NotEnoughStarted => texts::MEMBERS_NOT_STARTED,
            members::MembershipRefused::Unhealthy => texts::UNHEALTHY,
            members::MembershipRefused::NoLeader => texts::NO_LEADER,
            members::MembershipRefused::BadUrls => texts::MEMBER_BAD_URLS,
            members::MembershipRefused::NotFound => texts::MEMBER_NOT_FOUND,
            members::MembershipRefused::NotLearner => texts::MEMBER_NOT_LEARNER,
            members::MembershipRefused::LearnerNotReady => texts::LEARNER_NOT_READY,
            members::MembershipRefused::TooManyLearners => texts::TOO_MANY_LEARNERS,
            members::MembershipRefused::Guarded => {
                Self::with(Code::FailedPrecondition, refused.to_string())
            }
        }
    }
}

impl From<Unanswered> for Refused {
    fn from(unanswered: Unanswered) -> Self {
        match unanswered {
            Unanswered::Refused(refusal) => refusal.into(),
            Unanswered::TooLarge => texts::REQUEST_TOO_LARGE,
            Unanswered::TooMany => texts::TOO_MANY_REQUESTS,
            Unanswered::TimedOut => texts::TIMEOUT,
            Unanswered::NoLeader => texts::DEADLINE,
            Unanswered::Stopped => texts::STOPPED,
            Unanswered::Members(refused) => refused.into(),
        }
    }
}

/// Storage errors have no etcd equivalent. Clients receive the full message, with file and offset.
impl From<crate::store::Error> for Refused {
    fn from(error: crate::store::Error) -> Self {
        match error {
            crate::store::Error::OutOfRange(out) => out.into(),
            other => Self::unknown(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn store_rejections_keep_their_message() {
        for refusal in [
            ApplyRefusal::KeyNotFound,
            ApplyRefusal::LeaseNotFound,
            ApplyRefusal::LeaseExists,
            ApplyRefusal::LeaseTtl,
            ApplyRefusal::OutOfRange(OutOfRange::Compacted),
            ApplyRefusal::OutOfRange(OutOfRange::Future),
            ApplyRefusal::NoSpace,
            ApplyRefusal::Corrupt,
        ] {
            assert_eq!(Refused::from(refusal).to_string(), refusal.to_string());
        }
    }
}
