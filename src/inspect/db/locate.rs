//! Finds the rows of one etcd key, and their places in the file.

use super::{KeyValue, Pgid, Problems, RowKey, Rows, walk_pages};
use crate::inspect::RowFault;
use crate::inspect::keyspace::history::read_meta;

#[derive(Debug)]
pub(crate) struct KeyRow {
    /// Counts the stored generations from 1. A tombstone ends a generation.
    pub(crate) generation: u64,
    pub(crate) key: RowKey,
    /// 0 for a tombstone.
    pub(crate) version: i64,
    /// The pages from the bucket's root to the leaf.
    pub(crate) path: Vec<Pgid>,
    pub(crate) element: usize,
    /// The file offset of the row's key, which its value follows.
    pub(crate) offset: u64,
    /// The size of both.
    pub(crate) length: usize,
}

#[derive(Debug)]
pub(crate) struct KeyRows {
    /// Oldest first.
    pub(crate) rows: Vec<KeyRow>,
    pub(crate) compact_revision: Option<i64>,
    pub(crate) is_inline: bool,
    pub(crate) problems: Problems,
}

impl KeyRows {
    /// Reads the whole `key` bucket, because etcd keeps its index of keys only in memory.
    pub(crate) fn find(bucket: &Rows<'_>, wanted: &[u8]) -> Self {
        let tx = bucket.bucket.tx();
        let file = tx.reader().image().path().display();
        let mut rows: Vec<KeyRow> = Vec::new();
        let mut problems = walk_pages(bucket, &mut |path, page, problems| {
            let Some((page, id)) = page.filter(|page| page.is_leaf()).zip(path.last()) else {
                return;
            };
            for element in 0..page.count() {
                // The walk reports an element that is out of bounds.
                let Ok((_, start, middle, end)) = page.leaf_range(element) else { continue };
                let offset = page.offset() + start as u64;
                let key = RowKey::decode(&page.bytes()[start..middle]).map_err(RowFault::Key);
                let kv = KeyValue::decode(&page.bytes()[middle..end]).map_err(RowFault::Value);
                match (key, kv) {
                    (Ok(key), Ok(kv)) if kv.key == wanted => {
                        let generation = match rows.last() {
                            None => 1,
                            Some(last) if last.key.tombstone || kv.version == 1 => {
                                last.generation + 1
                            }
                            Some(last) => last.generation,
                        };
                        let version = kv.version;
                        let path = path.to_vec();
                        let length = end - start;
                        rows.push(KeyRow {
                            generation,
                            key,
                            version,
                            path,
                            element,
                            offset,
                            length,
                        });
                    }
                    (Ok(_), Ok(_)) => {}
                    (Err(fault), _) | (_, Err(fault)) => problems.add(format_args!(
                        "{file}: byte {offset}: page {id}, element {element}: {fault}"
                    )),
                }
            }
        });
        let (meta, undecodable) =
            read_meta(tx).map_err(|error| problems.add(error)).unwrap_or_default();
        undecodable.iter().for_each(|error| problems.add(format_args!("{file}: {error}")));
        // Count an unfinished compaction too, because it may already have removed rows.
        let compact_revision =
            meta.scheduled_compact.max(meta.finished_compact).map(|mark| mark.revision.main);
        Self { rows, compact_revision, is_inline: bucket.is_inline(), problems }
    }

    /// Returns whether a compaction has removed rows of the key, or `None` if that is unknown.
    ///
    /// A generation that was removed completely leaves no trace.
    pub(crate) fn is_compacted(&self) -> Option<bool> {
        if !self.problems.is_empty() {
            return None;
        }
        match self.compact_revision {
            None => Some(false),
            // Earlier rows existed if the oldest remaining one is not the key's creation.
            Some(_) if self.rows.first().is_some_and(|first| first.version != 1) => Some(true),
            Some(_) => None,
        }
    }
}
