//! Keeps what the records prove, in bounded memory.

pub(super) mod collector;
pub(super) mod copies;
pub(super) mod fact;
pub(super) mod marks;
mod methods;
mod prefix;
pub(super) mod requests;
mod slow;
mod warnings;
