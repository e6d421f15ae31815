//! The auth data that the apply thread and the runtimes share.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use super::AuthOptions;
use super::login::Tokens;
use super::passwords::Passwords;
use super::renewals::Renewals;
use crate::server::sync::lock;
use crate::store::auth::AuthState;

pub(crate) struct SharedAuth {
    published: Mutex<Arc<AuthState>>,
    /// A copy of the `enabled` flag in `published`, so that a server without auth takes no lock.
    enabled: AtomicBool,
    /// The number of calls to `publish`, for detecting auth changes. The auth revision would miss
    /// one kind of change, because enabling auth does not advance it.
    generation: AtomicU64,
    pub(super) tokens: Tokens,
    pub(super) client_cert_auth: bool,
    pub(crate) passwords: Passwords,
    pub(crate) renewals: Renewals,
}

impl SharedAuth {
    pub(crate) fn new(options: AuthOptions, state: &Arc<AuthState>) -> Self {
        Self {
            published: Mutex::new(Arc::clone(state)),
            enabled: AtomicBool::new(state.enabled()),
            generation: AtomicU64::new(0),
            tokens: Tokens::new(options.tokens),
            client_cert_auth: options.client_cert_auth,
            passwords: Passwords::new(options.bcrypt_cost),
            renewals: Renewals::default(),
        }
    }

    /// Makes a new state visible. The apply thread calls this before it publishes the batch's view.
    pub(crate) fn publish(&self, state: &Arc<AuthState>) {
        self.renewals.clear();
        *lock(&self.published) = Arc::clone(state);
        self.enabled.store(state.enabled(), Ordering::SeqCst);
        self.generation.fetch_add(1, Ordering::SeqCst);
    }

    pub(crate) fn state(&self) -> Arc<AuthState> {
        Arc::clone(&lock(&self.published))
    }

    pub(crate) fn enabled(&self) -> bool {
        self.enabled.load(Ordering::SeqCst)
    }

    pub(crate) fn generation(&self) -> u64 {
        self.generation.load(Ordering::SeqCst)
    }
}
