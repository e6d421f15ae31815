//! Walks a healthy tree quickly: one level at a time, each in file order and on all cores.

use super::run::Marks;
use super::task::{Children, Task};
use super::walk::{Found, Walk};
use crate::base::disk;
use crate::format::bolt::file_order;
use crate::format::bolt::page::Page;
use crate::format::bolt::tx::Tx;

enum Stop {
    Finding,
    Disk(disk::Error),
}

/// Returns `None` if there is a finding.
///
/// `visit` receives each leaf of the top-level bucket `bucket`, and the state of the current piece
/// of the file. The result holds those states.
pub(super) fn walk<'i, S: Default + Send>(
    tx: &Tx<'i>,
    marks: &Marks,
    bucket: &[u8],
    visit: &(dyn Fn(&mut S, &Page<'i>) + Sync),
) -> Result<Option<Vec<S>>, disk::Error> {
    let mut states = Vec::new();
    let mut level = vec![Children::Root(Task::root(tx))];
    while !level.is_empty() {
        let pages = level.iter().enumerate().flat_map(|(parent, children)| {
            children.pages().map(move |(id, index)| (id, (id, parent, index)))
        });
        let start = || (Vec::new(), S::default());
        let pieces = file_order::scan(pages.collect(), start, |(below, state), page| {
            let (id, parent, index) = page;
            let Some(children) = level.get(parent) else { return Err(Stop::Finding) };
            let mut walk = Walk::new(tx, marks);
            let checked = walk.visit(&children.task(id, index), &mut |found| match found {
                Found::Children(children) => below.push(children),
                Found::Leaf(task, page) if task.bucket[..] == [bucket] => visit(state, page),
                Found::Leaf(..) => {}
            });
            checked.map_err(Stop::Disk)?;
            if walk.findings.is_empty() { Ok(()) } else { Err(Stop::Finding) }
        });
        let pieces = match pieces {
            Ok(pieces) => pieces,
            Err(Stop::Finding) => return Ok(None),
            Err(Stop::Disk(error)) => return Err(error),
        };
        level.clear();
        for (below, state) in pieces {
            level.extend(below);
            states.push(state);
        }
    }
    Ok(Some(states))
}
