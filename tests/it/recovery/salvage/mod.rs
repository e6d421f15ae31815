//! `ekutl salvage`, and the assessment of damaged data.

pub(super) mod aged;
mod assessment;
mod faults;
mod hidden_keys;
mod random_damage;
mod report;
