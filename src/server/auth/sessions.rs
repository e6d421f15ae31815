//! A bounded table of tokens: the simple tokens in use, or the JWTs that were already verified.

use std::collections::HashMap;
use std::time::Duration;

use crate::store::auth::UserIdentity;

/// Tokens with their identities. All times are offsets on one clock that the caller chooses.
pub(super) struct Sessions {
    by_token: HashMap<Box<[u8]>, Session>,
    capacity: usize,
    /// The size at which the next insert removes expired tokens.
    sweep_at: usize,
}

pub(super) struct Session {
    pub(super) identity: UserIdentity,
    pub(super) expires: Duration,
}

impl Sessions {
    pub(super) fn new(capacity: usize) -> Self {
        Self { by_token: HashMap::new(), capacity, sweep_at: 0 }
    }

    pub(super) fn get(&mut self, token: &[u8], now: Duration) -> Option<&mut Session> {
        self.by_token.get_mut(token).filter(|session| now < session.expires)
    }

    pub(super) fn insert(&mut self, token: &[u8], session: Session, now: Duration) {
        if self.by_token.len() >= self.sweep_at {
            self.sweep(now);
        }
        self.by_token.insert(token.into(), session);
    }

    /// Removes expired tokens. If the table is full, also removes the 10% that expire soonest.
    fn sweep(&mut self, now: Duration) {
        let mut cutoff = now;
        if self.by_token.len() >= self.capacity {
            let mut expiries: Vec<_> = self.by_token.values().map(|each| each.expires).collect();
            cutoff = cutoff.max(*expiries.select_nth_unstable(self.capacity / 10).1);
        }
        self.by_token.retain(|_, session| cutoff < session.expires);
        self.sweep_at = (2 * self.by_token.len()).min(self.capacity);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn insert(sessions: &mut Sessions, now: u64, ttl: u64) {
        let identity = UserIdentity { user: "app".into(), revision: 1 };
        let session = Session { identity, expires: Duration::from_secs(now + ttl) };
        sessions.insert(&now.to_be_bytes(), session, Duration::from_secs(now));
    }

    #[test]
    fn expired_tokens_are_rejected_and_removed() {
        let mut sessions = Sessions::new(1000);
        (0..=500).for_each(|now| insert(&mut sessions, now, 5));
        assert!(sessions.by_token.len() <= 10);
        assert!(sessions.get(&500u64.to_be_bytes(), Duration::from_secs(504)).is_some());
        assert!(sessions.get(&500u64.to_be_bytes(), Duration::from_secs(505)).is_none());
    }

    #[test]
    fn full_table_evicts_the_tokens_closest_to_expiry() {
        let mut sessions = Sessions::new(100);
        insert(&mut sessions, 0, 9000);
        for now in 1..500 {
            insert(&mut sessions, now, 1000);
            assert!(sessions.by_token.len() <= 100);
        }
        let kept = [0u64, 1, 450].map(|n| sessions.get(&n.to_be_bytes(), Duration::ZERO).is_some());
        assert_eq!(kept, [true, false, true]);
    }
}
