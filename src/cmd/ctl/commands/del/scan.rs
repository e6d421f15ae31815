//! The first step of `del` with a selection: finds the keys to delete. It writes nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use super::dry_run::KeyList;
use super::{DelArgs, Pattern, matching};
use crate::cmd::Error;
use crate::cmd::analysis::escape;
use crate::cmd::ctl::bulk::{ListedGroup, add_volumes};
use crate::cmd::ctl::confirm::PREVIEW_KEYS;
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::warn;
use crate::cmd::selection::SelectionCoverage;
use crate::keys::analysis::{
    Fetch, KeyScope, KeySelector, KeySource, NO_PROGRESS, ObjectFilter, Recording, SourceError,
    SourceStream,
};
use crate::keys::kubernetes::ResourceName;
use crate::ops::analysis::ClusterSource;
use crate::ops::edit::Exposure;
use crate::pb::mvccpb::KeyValue;

/// What the requests will delete.
pub(super) enum Targets {
    /// One range per prefix or resource. A range includes the keys created since the scan.
    Ranges(Vec<KeyScope>),
    /// Single keys, because a range would include the keys that a pattern leaves out.
    Keys(Vec<KeyValue>),
}

/// The result of a scan.
pub(super) struct Found {
    pub(super) targets: Targets,
    pub(super) keys: u64,
    /// The number of keys that `--keep-after` protects.
    pub(super) kept: u64,
    /// The first keys, each after a newline.
    pub(super) preview: String,
}

pub(super) struct Scan<'a> {
    pub(super) args: &'a DelArgs,
    pub(super) selector: &'a KeySelector,
    pub(super) pattern: Option<&'a Pattern>,
    pub(super) source: &'a ClusterSource<'a>,
    /// The selected keys, if the check of the exclusions has listed them.
    pub(super) recording: &'a Recording<'a>,
    pub(super) session: &'a CtlSession,
}

impl Scan<'_> {
    /// Returns the targets, and adds their risks to `findings`.
    pub(super) fn find(&self, findings: &mut Findings) -> Result<Found, Error> {
        let mut pairs = Vec::new();
        let mut preview = ListedGroup::default();
        let mut keys = 0;
        let needs_values = self.is_filtered() && self.args.prev_kv;
        let fetch = if needs_values { Fetch::Values } else { Fetch::Keys };
        let mut collect = |pair: &KeyValue| {
            keys += 1;
            preview.add_key(&pair.key, self.selector.root(), PREVIEW_KEYS, || escape(&pair.key));
            if self.is_filtered() {
                pairs.push(matching::detach(pair));
            }
            Ok(())
        };
        let survey = self.read(fetch, &mut collect)?;
        self.review(&survey, findings)?;
        let targets =
            if self.is_filtered() { Targets::Keys(pairs) } else { Targets::Ranges(survey.ranges) };
        Ok(Found { targets, keys, kept: survey.kept, preview: preview.list() })
    }

    /// Prints the keys for `--dry-run`, with the same warnings as [`Self::find`].
    pub(super) fn list(&self, out: &mut dyn Write) -> Result<(), Error> {
        let mut list = KeyList::new(self.session.output.format);
        let survey = self.read(Fetch::Keys, &mut |pair| Ok(list.write_key(&pair.key, out)?))?;
        out.flush()?;
        let mut findings = Findings::default();
        self.review(&survey, &mut findings)?;
        findings.print();
        Ok(list.finish(out)?)
    }

    fn is_filtered(&self) -> bool {
        self.pattern.is_some()
            || !self.selector.patterns().is_empty()
            || self.args.keep_after.is_some()
    }

    fn explain(&self, error: SourceError) -> Error {
        self.session.explain_read(error, self.selector)
    }

    /// Visits each key to delete, in key order.
    fn read(
        &self,
        fetch: Fetch<'_>,
        visit: &mut dyn FnMut(&KeyValue) -> Result<(), Error>,
    ) -> Result<Survey<'_>, Error> {
        let mut survey = Survey {
            coverage: SelectionCoverage::new(self.selector),
            exposure: Exposure::default(),
            ranges: Vec::new(),
            first_keys: Vec::new(),
            kept: 0,
        };
        // The warning about `--resource` needs the ranges even if single keys are deleted.
        let needs_ranges = !self.is_filtered() || self.selector.objects().is_set();
        let pairs: SourceStream<'_, KeyValue> = match (self.recording.take(), fetch) {
            (Some(pairs), Fetch::Keys) => Box::new(pairs.into_iter().map(Ok)),
            _ => self
                .source
                .scan(self.selector, fetch, NO_PROGRESS)
                .map_err(|it| self.explain(it))?,
        };
        for pair in pairs {
            let pair = pair.map_err(|error| self.explain(error))?;
            let key = &pair.key;
            survey.coverage.add(key);
            if self.pattern.is_some_and(|pattern| !pattern.selects(key)) {
                continue;
            }
            if let Some(revision) = self.args.keep_after.filter(|it| pair.mod_revision > *it) {
                warn(format_args!(
                    "skipped {}: it was written after revision {revision}",
                    escape(key)
                ));
                survey.kept += 1;
                continue;
            }
            survey.exposure.add(self.selector.root(), key);
            if needs_ranges && !survey.ranges.last().is_some_and(|range| range.contains(key)) {
                survey.ranges.push(self.selector.without_patterns().exact_scope_of(key));
                survey.first_keys.push(key.to_vec());
            }
            visit(&pair)?;
        }
        Ok(survey)
    }

    /// Prints the warnings, and rejects ranges that would delete too much.
    fn review(&self, survey: &Survey<'_>, findings: &mut Findings) -> Result<(), Error> {
        survey.coverage.warn();
        add_shared_names(self.selector, &survey.first_keys, findings);
        self.check_root(&survey.ranges)?;
        let session = self.session;
        let volumes = survey.exposure.read(&session.client_with_timeout(), &session.runtime);
        let volumes = volumes.map_err(|error| session.explain(error))?;
        add_volumes(&volumes, findings);
        Ok(())
    }

    /// Fails if a guessed Kubernetes root has made a range wider than the selection.
    fn check_root(&self, ranges: &[KeyScope]) -> Result<(), Error> {
        // Only a prefix makes the selector guess a root. Only a range can delete too much.
        let has_prefix = self.args.prefix || !self.args.keys.prefixes.is_empty();
        if !self.selector.objects().is_set() || !has_prefix || self.is_filtered() {
            return Ok(());
        }
        let unselected = find_unselected(self.source, self.selector, ranges);
        let Some(key) = unselected.map_err(|error| self.explain(error))? else { return Ok(()) };
        let text =
            format!("the Kubernetes root of {} is ambiguous, so nothing was deleted", escape(&key));
        Err(Error::new(text).hint("set the root with --k8s-root"))
    }
}

/// What the checks need to know about the keys.
struct Survey<'a> {
    coverage: SelectionCoverage<'a>,
    exposure: Exposure,
    ranges: Vec<KeyScope>,
    /// The first key of each range.
    first_keys: Vec<Vec<u8>>,
    kept: u64,
}

/// Adds a risk if `--resource` matches resources of one name in several API groups.
fn add_shared_names(selector: &KeySelector, keys: &[Vec<u8>], findings: &mut Findings) {
    if selector.objects().resources.is_empty() {
        return;
    }
    let mut names: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for object in keys.iter().filter_map(|key| selector.root().parse(key)) {
        let is_vague = |name: &ResourceName| !name.has_group() && name.matches(&object);
        if !selector.objects().resources.iter().any(is_vague) {
            continue;
        }
        let resource = escape(object.resource);
        let name = match object.group {
            Some(group) => format!("{resource}.{}", escape(group)),
            None => resource.clone(),
        };
        names.entry(resource).or_default().insert(name);
    }
    for shared in names.into_values().filter(|shared| shared.len() > 1) {
        let shared = Vec::from_iter(shared).join(", ");
        findings.risk(format!("--resource matches in several API groups: {shared}").into());
    }
}

/// Returns a key that a range in `scopes` would delete although it is not selected.
fn find_unselected(
    source: &dyn KeySource,
    selector: &KeySelector,
    scopes: &[KeyScope],
) -> Result<Option<Vec<u8>>, SourceError> {
    let ranges = scopes.iter().filter(|scope| matches!(scope, KeyScope::Prefix(_)));
    let prefixes: Vec<_> = ranges.map(|scope| scope.start().to_vec()).collect();
    if prefixes.is_empty() {
        return Ok(None);
    }
    let covered = KeySelector::new(prefixes, Vec::new(), ObjectFilter::default());
    for pair in source.scan(&covered, Fetch::Keys, NO_PROGRESS)? {
        let key = pair?.key;
        if !selector.contains(&key) {
            return Ok(Some(key.to_vec()));
        }
    }
    Ok(None)
}
