//! Decides whether a replay applies a logged request, and finds where etcd may have differed.
//!
//! The offline replay and the start of `ekd` both use this, so they report the same doubts.

use crate::format::schema::Version;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::store::auth::{Ambiguity, AuthState, AuthVerdict, GrantOrder};
use crate::store::{AlarmDoubts, Alarms, StoreLeases};

/// Examines the requests of one replay, in the order of the WAL.
#[derive(Default)]
pub(crate) struct WalAdmission {
    alarm_doubts: AlarmDoubts,
    grant_order: GrantOrder,
}

/// What a replay does with one request.
pub(crate) struct WalRuling {
    /// The request counts as permitted. It can still fail for other reasons.
    pub(crate) is_allowed: bool,
    /// The request counts as permitted, although some patch releases deny it. The caller must
    /// not check its permissions again.
    pub(crate) skips_check: bool,
    /// Why the outcome in etcd is unknown. The caller reports these.
    pub(crate) ambiguities: Vec<Ambiguity>,
}

impl WalAdmission {
    /// Examines the request of entry `index`. The other arguments are the state just before it.
    pub(crate) fn admit(
        &mut self,
        index: u64,
        request: &InternalRaftRequest,
        cluster_version: Option<&Version>,
        auth: &AuthState,
        leases: &StoreLeases,
        alarms: &Alarms,
    ) -> WalRuling {
        let verdict = auth.check_logged(cluster_version, request, Some(leases));
        self.alarm_doubts.observe(index, request, cluster_version, alarms, &verdict);
        let mut ruling = WalRuling {
            is_allowed: verdict == AuthVerdict::Allowed,
            skips_check: false,
            ambiguities: Vec::new(),
        };
        if let AuthVerdict::DependsOnPatch(doubt) = verdict {
            ruling.is_allowed = doubt.is_applied();
            ruling.skips_check = doubt.is_applied();
            ruling.ambiguities.push(Ambiguity::Patch(doubt));
        }
        if ruling.is_allowed {
            ruling.ambiguities.extend(self.grant_order.observe(auth, request));
        }
        ruling
    }

    /// Returns the warnings that cover several entries. Call this after the last request.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = String> {
        self.alarm_doubts.warnings()
    }
}
