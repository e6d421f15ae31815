//! Identifies the caller of an RPC, and reads and writes with that caller's permissions.

use std::sync::Arc;
use std::time::Instant;

use crate::server::error::{Refused, texts};
use crate::server::grpc::ServerCall;
use crate::server::node::{Enqueued, ServerNode};
use crate::server::write::propose::{ApplyOutcome, WriteCommand};
use crate::server::write::validate::Validated;
use crate::store::auth::{AuthError, AuthState, KeyAccess, ROOT, UserIdentity};
use crate::store::{KeyRange, RequestOperation, StoreView};

/// The sender of a call, with the auth state in which it was identified.
#[derive(Debug)]
pub(crate) struct IdentifiedCaller {
    /// `None` while auth is disabled.
    state: Option<Arc<AuthState>>,
    /// `None` for an anonymous caller. A certificate without a common name has an empty user name.
    pub(crate) identity: Option<UserIdentity>,
}

impl IdentifiedCaller {
    fn check(
        &self,
        check: impl FnOnce(&AuthState, Option<&UserIdentity>) -> Result<(), AuthError>,
    ) -> Result<(), Refused> {
        let Some(state) = &self.state else { return Ok(()) };
        Ok(check(state, self.identity.as_ref())?)
    }

    pub(crate) fn check_identified(&self) -> Result<(), Refused> {
        self.check(|_, who| who.map(drop).ok_or(AuthError::UserEmpty))
    }

    pub(crate) fn check_admin(&self) -> Result<(), Refused> {
        self.check(|state, who| state.check_admin(who.filter(|who| !who.user.is_empty())))
    }

    pub(crate) fn check_read(&self, key: &[u8], range_end: &[u8]) -> Result<(), Refused> {
        self.check(|state, who| {
            state.check_range(who, KeyAccess::Read, KeyRange::new(key, range_end))
        })
    }

    /// Checks everything about `op` except the keys attached to its leases.
    pub(crate) fn check_op(&self, op: RequestOperation<'_>) -> Result<(), Refused> {
        self.check(|state, who| state.check_op(who, op, None))
    }

    /// Requires the caller's auth revision to be the current one. The permission checks reject only
    /// an older revision. As in etcd, a read also rejects a JWT with a newer revision.
    fn check_revision(&self) -> Result<(), Refused> {
        self.check(|state, who| match who {
            Some(who) if who.revision != state.revision() => Err(AuthError::OldRevision),
            _ => Ok(()),
        })
    }

    pub(crate) fn user(&self) -> Option<&str> {
        self.identity.as_ref().map(|identity| &*identity.user)
    }
}

impl ServerNode {
    pub(crate) fn auth_enabled(&self) -> bool {
        self.auth().enabled()
    }

    pub(crate) fn auth_revision(&self) -> u64 {
        self.auth().state().revision()
    }

    fn enabled_auth_state(&self) -> Option<Arc<AuthState>> {
        if !self.auth_enabled() {
            return None;
        }
        let state = self.auth().state();
        state.enabled().then_some(state)
    }

    /// Returns the identity under which the server makes its own requests, such as lease expiry.
    pub(crate) fn root_identity(&self) -> Option<UserIdentity> {
        let revision = self.enabled_auth_state()?.revision();
        Some(UserIdentity { user: ROOT.into(), revision })
    }

    /// Identifies a call by its token or, if it has none, by its client certificate.
    ///
    /// # Errors
    /// Fails if auth is enabled and the call has an invalid token.
    pub(crate) fn caller(&self, call: &ServerCall) -> Result<IdentifiedCaller, Refused> {
        let Some(state) = self.enabled_auth_state() else {
            return Ok(IdentifiedCaller { state: None, identity: None });
        };
        let auth = self.auth();
        let identity = if let Some(token) = call.token() {
            Some(auth.tokens.resolve(token, &state).ok_or(texts::INVALID_AUTH_TOKEN)?)
        } else if let Some(name) = call.common_name()
            && auth.client_cert_auth
            && !is_proxied_gateway_call(call)
        {
            Some(UserIdentity { user: name.into(), revision: state.revision() })
        } else {
            None
        };
        Ok(IdentifiedCaller { state: Some(state), identity })
    }

    /// Returns the current view if the caller passes `check`.
    ///
    /// If the auth state changes meanwhile, the check is repeated. The view therefore never
    /// contains data that was written after the caller lost the permission.
    pub(crate) fn view_for(
        &self,
        call: &ServerCall,
        check: impl Fn(&IdentifiedCaller) -> Result<(), Refused>,
    ) -> Result<Arc<StoreView>, Refused> {
        loop {
            let generation = self.auth().generation();
            let caller = self.caller(call)?;
            check(&caller)?;
            caller.check_revision()?;
            let view = self.view();
            if self.auth().generation() == generation {
                return Ok(view);
            }
        }
    }

    /// Writes `request` to the WAL and applies it, on behalf of the caller.
    pub(crate) async fn write_for(
        &self,
        call: &ServerCall,
        request: Validated,
    ) -> Result<ApplyOutcome, Refused> {
        Ok(self.outcome(self.enqueue_for(call, request)?).await?)
    }

    /// Queues `request` for the WAL if the caller may run it.
    ///
    /// The apply thread makes the final permission check. This earlier check keeps denied writes
    /// out of the WAL. There they would cost an fsync, and an old etcd with fewer checks could
    /// apply them.
    pub(crate) fn enqueue_for(
        &self,
        call: &ServerCall,
        request: Validated,
    ) -> Result<Enqueued, Refused> {
        let caller = self.caller(call)?;
        let command = request.into_command();
        if let WriteCommand::Request(request) = &command {
            caller.check_op(request.op())?;
        }
        Ok(self.enqueue(caller.identity, command)?)
    }

    /// Requires write permission on every key attached to `lease`.
    pub(crate) async fn check_renewal(&self, call: &ServerCall, lease: i64) -> Result<(), Refused> {
        let caller = self.caller(call)?;
        if caller.check_admin().is_ok() {
            return Ok(());
        }
        let identity = caller.identity.ok_or(AuthError::UserEmpty)?;
        if self.auth().renewals.is_approved(lease, &identity) {
            return Ok(());
        }
        let state = Arc::clone(&self.state);
        // The lease must not expire while the check waits for the apply thread. That thread ends
        // the hold, because the call may time out or stop being polled. If it never does, the
        // server has stopped.
        let is_held = state.lessor.hold(lease, Instant::now());
        let checked = self.query(move |applier| -> Result<(), Refused> {
            let mut checked = Ok(());
            // Check the approval again, because an earlier keepalive of the same burst may have
            // checked the keys meanwhile.
            if !state.auth.renewals.is_approved(lease, &identity)
                && let Some(found) = applier.writer().leases().get(lease)
            {
                checked = applier.auth.check_lease(Some(&identity), KeyAccess::Write, Some(found));
                if checked.is_ok() {
                    state.auth.renewals.approve(lease, identity);
                }
            }
            if is_held {
                state.lessor.release(lease, checked.is_ok().then(Instant::now));
            }
            Ok(checked?)
        });
        checked.await?
    }
}

/// Returns whether the call came through a separate grpc-gateway process. Such a gateway presents
/// its own certificate, so the certificate does not identify the client.
fn is_proxied_gateway_call(call: &ServerCall) -> bool {
    call.headers.contains_key("grpcgateway-accept")
}
