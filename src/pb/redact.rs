//! Keeps passwords and tokens out of `Debug` output.

use std::fmt;

use super::authpb::User;
use super::etcdserverpb::{
    AuthUserAddRequest, AuthUserChangePasswordRequest, AuthenticateRequest, AuthenticateResponse,
    InternalAuthenticateRequest,
};

/// Stands in for a secret.
pub(crate) struct Redacted;

impl fmt::Debug for Redacted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("<redacted>")
    }
}

/// Implements `Debug` with only the listed fields, so that a field added later is hidden too.
macro_rules! debug_only {
    ($name:ident: $($field:ident),+) => {
        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.debug_struct(stringify!($name))
                    $(.field(stringify!($field), &self.$field))+
                    .finish_non_exhaustive()
            }
        }
    };
}
pub(crate) use debug_only;

// build.rs does not derive `Debug` for a message with a password or a token.
debug_only!(AuthUserAddRequest: name, options);
debug_only!(AuthUserChangePasswordRequest: name);
debug_only!(AuthenticateRequest: name);
debug_only!(AuthenticateResponse: header);
debug_only!(InternalAuthenticateRequest: name);
debug_only!(User: name, roles, options);
