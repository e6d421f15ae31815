//! Finds what an operator must know before starting a cluster on a restored database.

use std::collections::BTreeSet;

use super::{Database, OpenError};
use crate::kubernetes::ObjectKey;
use crate::mvcc::KeyValue;
use crate::pb::etcdserverpb::AlarmType;
use crate::schema::{self, Bucket, Row};

/// The number of rows to search for a Kubernetes key. A full scan would slow down a large restore.
const SAMPLED_ROWS: usize = 1000;

/// Returns the kinds of the active alarms.
pub(crate) fn active_alarms(database: &Database<'_>) -> Result<BTreeSet<AlarmType>, OpenError> {
    let (name, mut alarms) = (Bucket::Alarm.name().as_bytes(), BTreeSet::new());
    let Some(bucket) = database.tx().bucket(name)? else { return Ok(alarms) };
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        if let Ok(Row::Alarm(alarm)) = schema::decode(name, entry.key, entry.value) {
            alarms.insert(alarm.alarm());
        }
        cursor.forward()?;
    }
    Ok(alarms)
}

/// Returns whether the oldest rows include a Kubernetes object.
pub(crate) fn has_kubernetes_keys(database: &Database<'_>) -> Result<bool, OpenError> {
    let Some(bucket) = database.tx().bucket(Bucket::Key.name().as_bytes())? else {
        return Ok(false);
    };
    let mut cursor = bucket.cursor();
    cursor.first()?;
    for _ in 0..SAMPLED_ROWS {
        let Some(entry) = cursor.entry()? else { break };
        if KeyValue::decode(entry.value).is_ok_and(|row| ObjectKey::parse(row.key).is_some()) {
            return Ok(true);
        }
        cursor.forward()?;
    }
    Ok(false)
}
