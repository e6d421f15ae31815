//! A set of connection flags, each with its value and its source.

use std::ffi::OsStr;

use super::sources::{FlagSource, FlagSources};
use crate::cmd::config::flag::Flag;
use crate::cmd::parser::Given;

#[derive(Debug, Clone)]
struct Entry {
    flag: Flag,
    given: Given,
    source: FlagSource,
}

/// The connection flags of the command line, of the variables or of a context, or their merger.
#[derive(Debug, Clone, Default)]
pub(super) struct Layer(Vec<Entry>);

impl Layer {
    /// Takes the connection flags among `given`.
    pub(super) fn new(given: &[Given], source: impl Fn(Flag) -> FlagSource) -> Self {
        let entry = |given: &Given| {
            let flag = Flag::named(&given.name)?;
            Some(Entry { flag, given: given.clone(), source: source(flag) })
        };
        Self(given.iter().filter_map(entry).collect())
    }

    /// Adds the flags of `lower` that are still unset.
    pub(super) fn or(mut self, mut lower: Self) -> Self {
        lower.retain(|flag| !self.has(flag));
        self.0.extend(lower.0);
        self
    }

    pub(super) fn has(&self, flag: Flag) -> bool {
        self.entry(flag).is_some()
    }

    /// Returns the value of a flag that is no list.
    pub(super) fn value(&self, flag: Flag) -> Option<&OsStr> {
        Some(self.entry(flag)?.given.values.last()?)
    }

    /// Returns the items of a list, or the one value of any other flag.
    pub(super) fn texts(&self, flag: Flag) -> Vec<String> {
        let values = self.entry(flag).into_iter().flat_map(|entry| &entry.given.values);
        values.map(|value| value.to_string_lossy().into_owned()).collect()
    }

    /// Returns the value of `--context`, unless it is empty.
    pub(super) fn context_name(&self) -> Option<String> {
        self.texts(Flag::Context).pop().filter(|name| !name.is_empty())
    }

    pub(super) fn replace(&mut self, flag: Flag, value: &str) {
        for entry in self.0.iter_mut().filter(|entry| entry.flag == flag) {
            entry.given.values = vec![value.into()];
        }
    }

    /// Returns whether the flag was set.
    pub(super) fn remove(&mut self, flag: Flag) -> bool {
        let was_set = self.has(flag);
        self.retain(|other| other != flag);
        was_set
    }

    pub(super) fn retain(&mut self, keeps: impl Fn(Flag) -> bool) {
        self.0.retain(|entry| keeps(entry.flag));
    }

    pub(super) fn sources(&self) -> FlagSources {
        FlagSources(self.0.iter().map(|entry| (entry.flag, entry.source.clone())).collect())
    }

    /// Returns the flags that do not come from the command line.
    pub(super) fn into_implicit(self) -> impl Iterator<Item = Given> {
        self.0.into_iter().filter(|entry| entry.source != FlagSource::Flag).map(|entry| entry.given)
    }

    fn entry(&self, flag: Flag) -> Option<&Entry> {
        self.0.iter().find(|entry| entry.flag == flag)
    }
}
