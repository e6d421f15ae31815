//! The state of the browser, and the reads that it needs next.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::detail::{Subject, Tab};
use super::document::{Document, show_key};
use super::work::{Job, LANES, Query, Reply, Request, Summary};
use crate::keys::analysis::browse::{BrowseTree, ChildrenRequest, TreeRow, TreeRowKind, Update};

/// For how many ticks a changed row is marked.
const MARK_TICKS: u64 = 3;
const MAX_MARKS: usize = 10_000;
/// After this many ticks without a heartbeat, the data counts as stale.
const MAX_SILENT_TICKS: u64 = 3;
/// A history read makes etcd scan its stored revisions, so a busy key is not read on every change.
const HISTORY_TICKS: u64 = 5;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Status {
    Opening,
    File,
    Live,
    Stale(String),
}

#[derive(Default)]
pub(super) struct List {
    pub(super) rows: Vec<TreeRow>,
    pub(super) cursor: usize,
    pub(super) top: usize,
}

impl List {
    pub(super) fn selected(&self) -> Option<&TreeRow> {
        self.rows.get(self.cursor)
    }

    /// Selects the first row at or after a position, or else the last row.
    pub(super) fn seek(&mut self, path: &[u8], depth: usize) {
        let found = self.rows.iter().position(|row| (&row.path[..], row.depth) >= (path, depth));
        self.cursor = found.unwrap_or(self.rows.len().saturating_sub(1));
    }
}

/// The keys that a query found. They replace the tree on the screen.
pub(super) struct Results {
    pub(super) job: Arc<Job>,
    pub(super) list: List,
    pub(super) outcome: Option<Result<Summary, String>>,
}

impl Results {
    pub(super) fn new(query: Query) -> Self {
        let job = Arc::new(Job { query, canceled: false.into(), percent: 0.into() });
        Self { job, list: List::default(), outcome: None }
    }
}

impl Drop for Results {
    fn drop(&mut self) {
        self.job.canceled.store(true, Relaxed);
    }
}

#[derive(Default)]
pub(super) struct Detail {
    pub(super) subject: Option<Subject>,
    pub(super) document: Option<Document>,
    pub(super) scroll: usize,
    /// The row of the current match of [`App::sought`].
    pub(super) found_row: Option<usize>,
    /// The tick of the last request for this subject.
    requested: Option<u64>,
    /// The key has changed since the last request.
    changed: bool,
    /// The key has changed since the document was requested.
    pub(super) outdated: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Prompt {
    Search,
    /// Searches the text of the detail pane.
    Find,
    GoTo,
}

pub(super) struct App {
    pub(super) title: String,
    pub(super) color: bool,
    pub(super) status: Status,
    pub(super) revision: i64,
    pub(super) notice: Option<String>,
    pub(super) prompt: Option<(Prompt, String)>,
    pub(super) help: bool,
    pub(super) delimiter: u8,
    pub(super) tree: BrowseTree,
    pub(super) keys: List,
    pub(super) results: Option<Results>,
    pub(super) detail: Detail,
    pub(super) tab: Tab,
    pub(super) detail_focused: bool,
    pub(super) zoomed: bool,
    /// The Secret that the user has unmasked, while it stays selected.
    pub(super) unmasked: Option<Vec<u8>>,
    pub(super) shows_managed_fields: bool,
    /// The text of the last search in the detail pane.
    pub(super) sought: Option<String>,
    /// The path that was selected when the user typed `target`.
    pub(super) origin: Option<Vec<u8>>,
    /// The path to select as soon as it is loaded.
    pub(super) target: Option<Vec<u8>>,
    /// The level whose only directory opens by itself. Any key press ends this.
    pub(super) descending: Option<Vec<u8>>,
    /// The number of rows in a pane.
    pub(super) height: usize,
    /// The tick at which each row last changed.
    pub(super) marks: HashMap<Vec<u8>, u64>,
    /// The directories that were checked during this tick.
    checked: BTreeSet<Vec<u8>>,
    busy: [bool; LANES],
    ticks: u64,
    heartbeat: u64,
}

impl App {
    pub(super) fn new(title: String, delimiter: u8) -> Self {
        Self {
            title,
            color: true,
            status: Status::Opening,
            revision: 0,
            notice: None,
            prompt: None,
            help: false,
            delimiter,
            tree: BrowseTree::new(delimiter),
            keys: List::default(),
            results: None,
            detail: Detail::default(),
            tab: Tab::Value,
            detail_focused: false,
            zoomed: false,
            unmasked: None,
            shows_managed_fields: false,
            sought: None,
            origin: None,
            target: None,
            descending: Some(Vec::new()),
            height: 1,
            marks: HashMap::new(),
            checked: BTreeSet::new(),
            busy: [false; LANES],
            ticks: 0,
            heartbeat: 0,
        }
    }

    pub(super) fn list(&self) -> &List {
        self.results.as_ref().map_or(&self.keys, |results| &results.list)
    }

    pub(super) fn list_mut(&mut self) -> &mut List {
        self.results.as_mut().map_or(&mut self.keys, |results| &mut results.list)
    }

    /// Advances the clock by one second.
    pub(super) fn tick(&mut self) {
        self.ticks += 1;
        self.checked.clear();
        self.marks.retain(|_, tick| self.ticks < *tick + MARK_TICKS);
        if self.status == Status::Live && self.ticks >= self.heartbeat + MAX_SILENT_TICKS {
            self.status = Status::Stale("the cluster is not responding".into());
        }
    }

    /// Reloads after the process was stopped, because the watch has a backlog.
    pub(super) fn resume(&mut self) {
        if self.status == Status::Live {
            self.status = Status::Stale("catching up".into());
            self.reload();
        }
    }

    /// Discards the tree and the detail, and returns to the selected row once it is loaded again.
    pub(super) fn reload(&mut self) {
        let selected = self
            .keys
            .selected()
            .filter(|row| matches!(row.kind, TreeRowKind::Key | TreeRowKind::Directory));
        self.target = self.target.take().or(selected.map(|row| row.path.clone()));
        self.tree.unload_all();
        self.detail = Detail::default();
    }

    pub(super) fn receive(&mut self, reply: Reply) {
        match reply {
            Reply::Update(update) => self.update(update),
            Reply::Listed(listing, page) => self.tree.add_page(&listing, page),
            Reply::Checked(path, page) => self.tree.finish_check(&path, page),
            Reply::Detail(subject, document) => {
                // Accept the reply only if it was requested. Otherwise it is from an earlier visit,
                // and may have missed a change.
                if self.detail.subject == Some(subject) && self.detail.requested.is_some() {
                    self.detail.document = Some(document);
                    self.detail.outdated = self.detail.changed;
                }
            }
            Reply::Found(job, path) => {
                if let Some(results) = self.results_of(&job) {
                    results.list.rows.push(TreeRow {
                        kind: TreeRowKind::Key,
                        path,
                        parent_length: 0,
                        depth: 0,
                    });
                }
            }
            Reply::Finished(job, outcome) => {
                if let Some(results) = self.results_of(&job) {
                    let is_empty = outcome.is_ok() && results.list.rows.is_empty();
                    results.outcome = Some(outcome);
                    if let (Query::Resource(name), true) = (&job.query, is_empty) {
                        self.results = None;
                        self.notice = Some(format!(
                            "No key starts with {name}, and no object has that resource"
                        ));
                    }
                }
            }
            Reply::Idle(lane) => self.busy[lane] = false,
        }
    }

    fn results_of(&mut self, job: &Arc<Job>) -> Option<&mut Results> {
        self.results.as_mut().filter(|results| Arc::ptr_eq(&results.job, job))
    }

    fn update(&mut self, update: Update) {
        match update {
            Update::Fixed { revision } => (self.status, self.revision) = (Status::File, revision),
            Update::Reset { revision } => {
                self.reload();
                self.update(Update::Alive { revision, behind: false });
            }
            Update::Alive { revision, behind } => {
                self.revision = revision;
                self.heartbeat = self.ticks;
                self.status =
                    if behind { Status::Stale("catching up".into()) } else { Status::Live };
            }
            Update::Lost(reason) => self.status = Status::Stale(format!("reconnecting: {reason}")),
            Update::Changes(changes) => {
                for change in changes {
                    self.tree.apply(&change, &mut |path| {
                        if self.marks.len() < MAX_MARKS {
                            self.marks.insert(path.to_vec(), self.ticks);
                        }
                    });
                    if self.detail.subject.as_ref().is_some_and(|subject| subject.key == change.key)
                    {
                        self.detail.changed = true;
                        self.detail.outdated = true;
                    }
                }
            }
        }
    }

    /// Updates the rows and the detail's subject. The selected row keeps its place on the screen.
    pub(super) fn refresh(&mut self) {
        self.descend();
        let reached = self.target.take_if(|target| self.tree.reveal(target).is_none());
        let keys = &mut self.keys;
        let selected = keys.selected().cloned();
        let offset = keys.cursor.saturating_sub(keys.top);
        keys.rows = self.tree.rows();
        if let Some(target) = reached {
            keys.seek(&target, 0);
            keys.top = keys.cursor.saturating_sub(self.height / 2);
            let origin = self.origin.take();
            if keys.selected().is_none_or(|row| {
                !row.path.starts_with(&target) && !matches!(row.kind, TreeRowKind::Failed(_))
            }) {
                self.notice = Some(format!("No key starts with {}", show_key(&target)));
                if origin.is_some() {
                    self.list_resource(&target);
                    self.target = origin;
                    return self.refresh();
                }
            }
        } else if let Some(row) = selected {
            keys.seek(&row.path, row.depth);
            keys.top = keys.cursor.saturating_sub(offset);
        }
        self.tree.prune(keys.selected().map_or(&[][..], |row| &row.path));

        let key = self
            .list()
            .selected()
            .filter(|row| row.kind == TreeRowKind::Key)
            .map(|row| row.path.clone());
        if self.unmasked != key {
            self.unmasked = None;
        }
        let (deleted, pattern) = match self.results.as_ref().map(|results| &results.job.query) {
            Some(Query::Search(pattern)) => (false, Some(pattern.clone())),
            query => (matches!(query, Some(Query::Deleted(_))), None),
        };
        let subject = key.map(|key| Subject {
            key,
            tab: self.tab,
            unmasked: self.unmasked.is_some(),
            shows_managed_fields: self.shows_managed_fields,
            deleted,
            pattern,
        });
        if self.detail.subject != subject {
            self.detail = Detail { subject, ..Detail::default() };
        }
    }

    /// Lists the objects of a Kubernetes resource, if `name` can be the name of one.
    fn list_resource(&mut self, name: &[u8]) {
        if name.iter().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(byte)) {
            self.notice = None;
            self.results = Some(Results::new(Query::Resource(show_key(name))));
        }
    }

    fn descend(&mut self) {
        while let Some(prefix) =
            self.descending.take_if(|prefix| self.tree.next_listing(prefix).is_none())
        {
            let mut rows = self.tree.children(&prefix, 0);
            // Ignore the keys at the top level, because Kubernetes keeps one next to its root
            // directory.
            rows.retain(|row| !prefix.is_empty() || row.kind != TreeRowKind::Key);
            if let [TreeRow { kind: TreeRowKind::Directory, path, .. }] = &rows[..] {
                self.tree.expand(path);
                self.descending = Some(path.clone());
            }
        }
    }

    /// Returns the most useful request for each idle lane.
    pub(super) fn requests(&mut self) -> Vec<Request> {
        self.refresh();
        if self.status == Status::Opening {
            return Vec::new();
        }
        let Detail { subject, requested, changed, document, .. } = &self.detail;
        let is_due = *changed || document.as_ref().is_some_and(|document| document.is_timed);
        let detail = subject.clone().filter(|subject| {
            let wait =
                if subject.tab == Tab::Value && !subject.deleted { 1 } else { HISTORY_TICKS };
            requested.is_none_or(|tick| is_due && self.ticks >= tick + wait)
        });
        let wanted = [
            self.next_listing().map(Request::List),
            self.tree.next_check(&self.checked).map(Request::Check),
            detail.map(Request::Detail),
            self.results
                .as_ref()
                .filter(|results| results.outcome.is_none())
                .map(|results| Request::Find(results.job.clone())),
        ];
        let mut requests: Vec<_> = wanted.into_iter().flatten().collect();
        requests.retain(|request| !std::mem::replace(&mut self.busy[request.lane()], true));
        for request in &requests {
            match request {
                Request::Check(listing) => _ = self.checked.insert(listing.prefix.clone()),
                Request::Detail(_) => {
                    self.detail.requested = Some(self.ticks);
                    self.detail.changed = false;
                }
                Request::List(_) | Request::Find(_) => {}
            }
        }
        requests
    }

    /// Loads the way to the target, then the rows near the cursor, then the selected directory.
    fn next_listing(&mut self) -> Option<ChildrenRequest> {
        if let Some(target) = &self.target {
            return self.tree.reveal(target);
        }
        let List { rows, cursor, .. } = &self.keys;
        let mut below = rows.iter().skip(*cursor).take(2 * self.height);
        // Loading above the cursor keeps the placeholder in view, so it must stop at a screenful.
        let is_short = |prefix: &[u8]| self.tree.children(prefix, 0).len() <= self.height;
        let mut above = rows.iter().take(*cursor).rev().take(self.height);
        let more = below
            .find(|row| row.kind == TreeRowKind::More)
            .or_else(|| above.find(|row| row.kind == TreeRowKind::More && is_short(row.parent())));
        if let Some(row) = more {
            return self.tree.next_listing(row.parent());
        }
        let selected = self.keys.selected()?;
        if selected.kind != TreeRowKind::Directory || !is_short(&selected.path) {
            return None;
        }
        self.tree.next_listing(&selected.path)
    }
}
