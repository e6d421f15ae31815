//! Finds out whether a member serves the v2 API.
//!
//! With that API on, etcd 3.5 answers `/health` by sending a v2 request through raft. A member that
//! runs 3.6 panics when it applies that entry, and again at each start.

use http::{Method, StatusCode};

use crate::client::Client;

/// Whether a member serves the v2 API, whichever flag, variable or file sets that.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum V2Api {
    On,
    Off,
    Unknown,
}

impl V2Api {
    /// Asks a running member. The page needs no login, and appends nothing to the raft log.
    pub(crate) async fn ask(member: &Client) -> Self {
        match member.http_request(Method::GET, "/v2/stats/self").await.map(|page| page.status()) {
            Ok(StatusCode::OK) => Self::On,
            Ok(StatusCode::NOT_FOUND) => Self::Off,
            // The port may serve only gRPC.
            _ => Self::Unknown,
        }
    }

    /// Uses `other` if this is unknown.
    pub(crate) fn or(self, other: Self) -> Self {
        if self == Self::Unknown { other } else { self }
    }
}
