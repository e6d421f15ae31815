//! Waits until a key exists, has a value, or is absent.

use std::time::Duration;

use crate::base::release::patches::KEPT_TOMBSTONES;
use crate::client::{Client, Code, Error, WatchError};
use crate::format::schema::Version;
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse, WatchCreateRequest};
use crate::pb::mvccpb::{KeyValue, event::EventType};

const RETRY_PAUSE: Duration = Duration::from_millis(200);
const POLL_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy)]
pub(crate) enum WaitCondition<'a> {
    Exists,
    Equals(&'a [u8]),
    Absent,
}

impl WaitCondition<'_> {
    fn holds(self, pair: Option<&KeyValue>) -> bool {
        match self {
            Self::Exists => pair.is_some(),
            Self::Equals(value) => pair.is_some_and(|pair| pair.value == value),
            Self::Absent => pair.is_none(),
        }
    }
}

/// Returns the first state of `key` that meets the condition, beginning with the read `state`.
///
/// It outlasts an unavailable cluster. After a compaction or a restore, it reads the key again.
pub(crate) async fn wait_for(
    client: &Client,
    key: &[u8],
    condition: WaitCondition<'_>,
    mut state: RangeResponse,
) -> Result<RangeResponse, WatchError> {
    while !condition.holds(state.kvs.first()) {
        let after = state.header.unwrap_or_default().revision;
        let followed = tokio::select! {
            biased;
            followed = follow(client, key, condition, after) => followed,
            state = poll_for_deletion(client, key), if matches!(condition, WaitCondition::Absent) => Ok(state),
        };
        let next = match followed {
            Err(error) if error.needs_new_read() => {
                client.range(RangeRequest::new(key)).await.map_err(WatchError::Failed)
            }
            result => result,
        };
        match next {
            Err(WatchError::Failed(error)) if is_transient(&error) => {
                tokio::time::sleep(RETRY_PAUSE).await
            }
            next => state = next?,
        }
    }
    Ok(state)
}

async fn follow(
    client: &Client,
    key: &[u8],
    condition: WaitCondition<'_>,
    after: i64,
) -> Result<RangeResponse, WatchError> {
    let request = WatchCreateRequest { start_revision: after + 1, ..WatchCreateRequest::new(key) };
    let mut watcher = client.watch(request).await?;
    while let Some(response) = watcher.next().await? {
        for event in response.events {
            let exists = event.r#type() == EventType::Put;
            let pair = if exists { event.kv } else { None };
            if condition.holds(pair.as_ref()) {
                let kvs = Vec::from_iter(pair);
                return Ok(RangeResponse {
                    header: response.header,
                    kvs,
                    more: false,
                    count: if exists { 1 } else { 0 },
                });
            }
        }
    }
    Err(Error::Closed.into())
}

/// Completes when a read finds no key. It reads only on a release that can hide a deletion from a
/// watch: one that resumes at the compact revision gets neither the deletion nor an error.
async fn poll_for_deletion(client: &Client, key: &[u8]) -> RangeResponse {
    let version = client.status().await.ok().and_then(|status| Version::parse(&status.version));
    if version.is_some_and(|it| KEPT_TOMBSTONES.nearest_after(&it).is_none()) {
        return std::future::pending().await;
    }
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        // Ignore a failed read, because the watch reports any error that lasts.
        let read = RangeRequest { keys_only: true, ..RangeRequest::new(key) };
        if let Ok(state) = client.range(read).await
            && state.kvs.is_empty()
        {
            return state;
        }
    }
}

fn is_transient(error: &Error) -> bool {
    matches!(error.code(), Code::Unavailable | Code::DeadlineExceeded)
}
