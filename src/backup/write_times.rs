//! Says when a revision was written, from the marks in a backup's change files.

use std::ops::ControlFlow;

use super::chain::Chain;
use super::format::Mark;
use super::{BackupCatalog, BackupKeyring, BackupTime, Error};

/// The period in which a revision was written, by the recorder's clock.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WritePeriod {
    /// The cluster did not have the revision yet.
    pub(crate) after: BackupTime,
    /// The cluster had the revision.
    pub(crate) by: BackupTime,
}

/// The marks of each readable chain of one history, oldest chain first.
pub(crate) struct WriteTimes {
    chains: Vec<Marks>,
    /// Why chains are missing or end early.
    pub(crate) warnings: Vec<String>,
}

/// Both lists ascend by revision.
#[derive(Default)]
struct Marks {
    /// The first mark of each revision.
    reached: Vec<Mark>,
    /// The last confirmed mark of each revision.
    confirmed: Vec<Mark>,
}

impl BackupCatalog {
    /// Reads the times of the history that the chain with this name belongs to.
    pub(crate) fn write_times(&self, chain: &str, keyring: &BackupKeyring) -> WriteTimes {
        let history = |chain: &Chain| Some(chain.head.as_ref()?.origin.history.clone());
        let wanted = self.chains.iter().find(|other| other.name == chain).and_then(history);
        let mut times = WriteTimes { chains: Vec::new(), warnings: Vec::new() };
        for chain in self.chains.iter().filter(|other| wanted.is_some() && history(other) == wanted)
        {
            let mut marks = Marks::default();
            if let Err(error) = marks.read(chain, keyring) {
                times.warnings.push(error.diagnostic().text);
            }
            times.chains.push(marks);
        }
        times
    }
}

impl WriteTimes {
    /// Returns `None` unless the backup has a mark on each side of `revision`.
    pub(crate) fn of(&self, revision: i64) -> Option<WritePeriod> {
        let earlier = |marks: &[Mark]| marks.partition_point(|mark| mark.revision < revision);
        // The clocks of two chains can differ, so both marks come from one chain.
        let periods = self.chains.iter().filter_map(|marks| {
            let after = marks.confirmed[..earlier(&marks.confirmed)].last()?;
            let by = marks.reached.get(earlier(&marks.reached))?;
            Some(WritePeriod { after: BackupTime(after.time), by: BackupTime(by.time) })
        });
        periods.min_by_key(|period| period.by.since(period.after))
    }
}

impl Marks {
    fn read(&mut self, chain: &Chain, keyring: &BackupKeyring) -> Result<(), Error> {
        let chain = chain.unlock(keyring)?;
        chain.each_file(&|_, _| {}, &mut |file| {
            file.header.marks.iter().for_each(|mark| self.add(*mark));
            Ok(ControlFlow::Continue(()))
        })
    }

    fn add(&mut self, mark: Mark) {
        if self.reached.last().is_none_or(|last| last.revision < mark.revision) {
            self.reached.push(mark);
        }
        if mark.confirmed {
            self.confirmed.pop_if(|last| last.revision == mark.revision);
            self.confirmed.push(mark);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn period_runs_from_the_last_confirmed_mark_to_the_first_sight() {
        let mut marks = Marks::default();
        for (time, revision, confirmed) in [
            (10, 5, true),
            (20, 5, true),
            (23, 6, false),
            (27, 8, false),
            (30, 8, true),
            (90, 9, true),
        ] {
            marks.add(Mark { time, revision, confirmed, catch_up: false });
        }
        let times = WriteTimes { chains: vec![marks], warnings: Vec::new() };
        let periods = [5, 6, 7, 9, 10].map(|at| times.of(at).map(|it| (it.after.0, it.by.0)));
        assert_eq!(periods, [None, Some((20, 23)), Some((20, 27)), Some((30, 90)), None]);
    }
}
