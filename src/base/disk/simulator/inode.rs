//! A simulated file, with its visible, durable and unsynced contents.

use std::collections::BTreeMap;

use super::Random;
use crate::base::disk::memory::Locks;
use crate::base::disk::zeros;

pub(super) const SECTOR: usize = 512;
/// The number of versions kept for one unsynced sector. Older versions are dropped.
const MAX_VERSIONS: usize = 8;

#[derive(Debug, Default)]
pub(super) struct Inode {
    pub(super) visible: Vec<u8>,
    pub(super) durable: Vec<u8>,
    /// For each sector, its versions since the last sync, oldest first. Each has the number of the
    /// operation that wrote it.
    pub(super) unsynced: BTreeMap<usize, Vec<(u64, Content)>>,
    /// The file's lengths since the last sync, each with its operation number.
    lengths: Vec<(u64, usize)>,
    pub(super) locks: Locks,
}

impl Clone for Inode {
    /// Clones everything except the locks, which end with the crashed process.
    fn clone(&self) -> Self {
        Self {
            visible: self.visible.clone(),
            durable: self.durable.clone(),
            unsynced: self.unsynced.clone(),
            lengths: self.lengths.clone(),
            locks: Locks::default(),
        }
    }
}

/// The bytes of a sector. Only the last sector of a file can be shorter than `SECTOR`.
type Content = Vec<u8>;

pub(super) fn sector_of(content: &[u8], sector: usize) -> &[u8] {
    let start = (sector * SECTOR).min(content.len());
    &content[start..content.len().min(start + SECTOR)]
}

pub(super) fn put_sector(content: &mut Vec<u8>, sector: usize, bytes: &[u8]) {
    let start = sector * SECTOR;
    if content.len() < start + bytes.len() {
        zeros::resize(content, start + bytes.len());
    }
    content[start..start + bytes.len()].copy_from_slice(bytes);
    // A sector is written as a whole, so zero the rest of it.
    let end = content.len().min(start + SECTOR);
    content[start + bytes.len()..end].fill(0);
}

impl Inode {
    /// Records a new unsynced version of each sector that overlaps `start..end`.
    fn record_versions(&mut self, operation: u64, start: usize, end: usize) {
        for sector in start / SECTOR..end.div_ceil(SECTOR) {
            let content = sector_of(&self.visible, sector).to_vec();
            let versions = self.unsynced.entry(sector).or_default();
            versions.push((operation, content));
            if versions.len() > MAX_VERSIONS {
                versions.remove(0);
            }
        }
    }

    pub(super) fn write(&mut self, operation: u64, bytes: &[u8], start: usize) {
        let end = start + bytes.len();
        if self.visible.len() < end {
            zeros::resize(&mut self.visible, end);
            self.lengths.push((operation, end));
        }
        self.visible[start..end].copy_from_slice(bytes);
        self.record_versions(operation, start, end);
    }

    pub(super) fn set_length(&mut self, operation: u64, length: usize) {
        let before = self.visible.len();
        zeros::resize(&mut self.visible, length);
        self.lengths.push((operation, length));
        if length < before {
            // If the file grows again, the truncated range must read as zeros.
            let last = before.max(self.durable.len());
            self.record_versions(operation, length, last);
        }
    }

    /// Makes all unsynced data durable. A truncation becomes durable only if `shrink` is set.
    pub(super) fn sync(&mut self, shrink: bool) {
        let shorter = self.visible.len() < self.durable.len();
        let keeps_old_length = shorter && !shrink;
        let end = self.visible.len().div_ceil(SECTOR);
        let unsynced = std::mem::take(&mut self.unsynced);
        for (sector, versions) in unsynced {
            if sector >= end {
                if keeps_old_length {
                    self.unsynced.insert(sector, versions);
                }
                continue;
            }
            let content = sector_of(&self.visible, sector).to_vec();
            put_sector(&mut self.durable, sector, &content);
        }
        if keeps_old_length {
            return;
        }
        if !self.lengths.is_empty() {
            zeros::resize(&mut self.durable, self.visible.len());
        }
        self.lengths.clear();
    }

    /// Makes a random part of the unsynced data durable, and drops the rest.
    pub(super) fn persist_randomly(&mut self, random: &mut Random) {
        let first = self.unsynced.values().flatten().map(|(operation, _)| *operation);
        let first = first.chain(self.lengths.iter().map(|(operation, _)| *operation)).min();
        let last = self.unsynced.values().flatten().map(|(operation, _)| *operation);
        let last = last.chain(self.lengths.iter().map(|(operation, _)| *operation)).max();
        let (Some(first), Some(last)) = (first, last) else { return };
        // Keep nothing, everything, a random version of each sector, or everything up to some
        // operation. That last operation may be torn.
        let mode = random.below(5);
        let until = first + random.below(last - first + 1);
        let choose = |random: &mut Random, count: usize, at: &dyn Fn(usize) -> u64| match mode {
            0 => None,
            1 => count.checked_sub(1),
            2 | 3 => usize::try_from(random.below(count as u64 + 1)).ok()?.checked_sub(1),
            _ => {
                let torn = random.one_in(2);
                (0..count).rev().find(|i| at(*i) < until || at(*i) == until && !torn)
            }
        };
        let length = choose(random, self.lengths.len(), &|i| self.lengths[i].0);
        let length = length.map_or(self.durable.len(), |i| self.lengths[i].1);
        for (sector, versions) in std::mem::take(&mut self.unsynced) {
            if let Some(chosen) = choose(random, versions.len(), &|i| versions[i].0) {
                put_sector(&mut self.durable, sector, &versions[chosen].1);
            }
        }
        self.lengths.clear();
        zeros::resize(&mut self.durable, length);
    }
}
