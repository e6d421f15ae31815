//! Looks for evidence that a backup is not an earlier state of the cluster.

use bytes::Bytes;

use crate::client::{Client, Error};
use crate::inspect::analysis::FileSource;
use crate::keys::analysis::{KeySource, SourceError};
use crate::ops::edit::{EditError, KeyLineage, Revert};
use crate::pb::errors;
use crate::pb::etcdserverpb::{MemberListRequest, RangeRequest, RangeResponse};

/// A reason to doubt a backup.
#[derive(Debug)]
pub(crate) enum BackupMismatch {
    /// The backup's revision is above the cluster's.
    Newer,
    /// The two disagree about this key at the backup's revision.
    Key(Bytes),
    /// The two have no member and no unchanged key in common.
    Unrelated,
}

/// Compares `file` with the cluster, which is at revision `current`.
///
/// The cluster's own history is the best evidence. If that is compacted, an unchanged key or a
/// common member must do.
pub(crate) async fn find_mismatch(
    client: &Client,
    revert: &Revert,
    file: &FileSource<'_>,
    current: i64,
) -> Result<Option<BackupMismatch>, EditError> {
    let revision = file.revision();
    if revision > current {
        return Ok(Some(BackupMismatch::Newer));
    }
    let sample = match (&revert.lineage, &revert.newest) {
        (KeyLineage::Diverged(key), _) => return Ok(Some(BackupMismatch::Key(key.clone()))),
        (_, None) => return Ok(None),
        (_, Some(sample)) => sample,
    };
    if let Some(reply) = read_at(client, sample.key.clone(), revision).await? {
        if reply.kvs.first() == Some(sample) {
            return Ok(None);
        }
        return Ok(Some(BackupMismatch::Key(sample.key.clone())));
    }
    if revert.lineage == KeyLineage::Shared {
        return Ok(None);
    }
    let known = file.rows.member_ids().map_err(|error| SourceError::Read(error.into()))?;
    let members = client.member_list(MemberListRequest::default()).await?.members;
    let shares_member = members.iter().any(|member| known.contains(&member.id));
    Ok((!shares_member).then_some(BackupMismatch::Unrelated))
}

/// Reads a key at a revision. Returns `None` if that revision is compacted.
pub(crate) async fn read_at(
    client: &Client,
    key: Bytes,
    revision: i64,
) -> Result<Option<RangeResponse>, Error> {
    match client.range(RangeRequest { key, revision, ..RangeRequest::default() }).await {
        Err(error) if error.is(errors::COMPACTED) => Ok(None),
        reply => reply.map(Some),
    }
}
