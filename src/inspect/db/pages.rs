//! Lists the type of each page below the high-water mark.

use crate::format::bolt::check::reachable;
use crate::format::bolt::{self, PageHeader, Pgid, Tx};

/// A page that [`each_page`] visits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PageRow {
    /// The number of the page.
    pub id: Pgid,
    /// `None` for a free page.
    pub header: Option<PageHeader>,
}

/// Why a page of a sound file has no header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MissingHeader {
    /// It continues this page.
    Overflow(Pgid),
    Free,
}

impl MissingHeader {
    /// Returns `None` for a page that should have a header.
    pub(crate) fn explain(tx: &Tx<'_>, id: Pgid) -> Option<Self> {
        let mut found = None;
        let listed = each_page::<bolt::Error>(tx, |row| {
            match row.header {
                None if row.id == id => found = Some(Self::Free),
                Some(header)
                    if header.id == row.id
                        && row.id < id
                        && id.0 - row.id.0 <= header.overflow.into() =>
                {
                    found = Some(Self::Overflow(row.id));
                }
                _ => {}
            }
            Ok(())
        });
        listed.ok().and(found)
    }
}

/// Visits each page in order. The overflow pages of an allocated page are skipped.
///
/// A page is free if the stored freelist lists it. If the file stores no freelist, every
/// unreachable page is free. The walk ends early if the file is truncated.
pub fn each_page<E: From<bolt::Error>>(
    tx: &Tx<'_>,
    mut visit: impl FnMut(PageRow) -> Result<(), E>,
) -> Result<(), E> {
    let reader = tx.reader();
    let stored = tx.freelist()?;
    let mut listed = Vec::new();
    if let Some(page) = &stored {
        let ids =
            page.free_ids().map_err(|fault| reader.corrupt(page.offset(), page.id(), &fault))?;
        listed.extend(ids);
        listed.sort_unstable();
    }
    let reached =
        if stored.is_none() { Some(reachable(tx).map_err(bolt::Error::from)?) } else { None };
    let free = |id: Pgid| match &reached {
        Some(reached) => id.0 >= 2 && !reached.contains(id),
        None => listed.binary_search(&id).is_ok(),
    };
    let mut id = Pgid(0);
    while id.0 < tx.pages_at_most() {
        if free(id) {
            visit(PageRow { id, header: None })?;
            id.0 += 1;
            continue;
        }
        let header = reader.header(id).map_err(bolt::Error::from)?;
        let header = header.map_err(|fault| reader.corrupt(reader.offset(id), id, &fault))?;
        visit(PageRow { id, header: Some(header) })?;
        id.0 += u64::from(header.overflow) + 1;
    }
    Ok(())
}
