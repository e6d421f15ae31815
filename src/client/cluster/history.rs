//! Notices that a cluster no longer has the history that earlier replies described.

use crate::client::Error;
use crate::pb::etcdserverpb::ResponseHeader;

/// The cluster ID and the highest revision that a server has reported.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ClusterHistory {
    cluster_id: u64,
    revision: i64,
}

impl ClusterHistory {
    /// Records the header of a reply from any member, which may lag.
    ///
    /// # Errors
    ///
    /// Fails if the reply comes from another cluster.
    pub(crate) fn observe(&mut self, header: Option<ResponseHeader>) -> Result<(), Error> {
        // Ignore a reply that grpc-proxy makes up. It has no cluster ID, and its revision is not
        // the store's.
        let Some(header) = header.filter(|header| header.cluster_id != 0) else { return Ok(()) };
        let (old, new) = (self.cluster_id, header.cluster_id);
        if old != 0 && old != new {
            let evidence = format!("its ID changed from {old:x} to {new:x}");
            return Err(Error::HistoryChanged { evidence });
        }
        *self = Self { cluster_id: new, revision: self.revision.max(header.revision) };
        Ok(())
    }

    /// Like [`ClusterHistory::observe`], for a linearizable request that was sent after every
    /// recorded reply had arrived. Also fails if its revision is lower.
    pub(crate) fn confirm(&mut self, header: Option<ResponseHeader>) -> Result<(), Error> {
        self.observe(header)?;
        match header {
            Some(lower) if self.is_ahead_of(header) => {
                let (old, new) = (self.revision, lower.revision);
                let evidence = format!("its revision went back from {old} to {new}");
                Err(Error::HistoryChanged { evidence })
            }
            _ => Ok(()),
        }
    }

    pub(in crate::client) fn is_ahead_of(&self, header: Option<ResponseHeader>) -> bool {
        header.is_some_and(|header| header.cluster_id != 0 && header.revision < self.revision)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lower_revision_counts_only_in_a_linearizable_reply() {
        let header = |cluster_id, revision| {
            Some(ResponseHeader { cluster_id, revision, ..Default::default() })
        };
        let mut history = ClusterHistory::default();
        for (cluster_id, revision) in [(7, 20), (7, 15), (0, 99)] {
            history.observe(header(cluster_id, revision)).unwrap();
        }
        history.confirm(header(7, 20)).unwrap();
        let error = history.confirm(header(7, 19)).unwrap_err().to_string();
        assert!(error.ends_with("its revision went back from 20 to 19"), "{error}");
        let error = history.observe(header(8, 30)).unwrap_err().to_string();
        assert!(error.ends_with("its ID changed from 7 to 8"), "{error}");
    }
}
