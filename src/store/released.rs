//! Names that earlier releases exported. New code does not use them.

pub use super::{
    OverlayFs as Beside, PublishedRow as FreshRow, PublishedRows as Fresh, RangeItem as Found,
    RangeSummary as Answer, ReplayOptions as Opening, WalkOutcome as Walked,
};
