//! Collects the facts of `history --who` from the WAL, a backup's times and Kubernetes objects.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::io;

use crate::backup::WriteTimes;
use crate::cmd::analysis::{FindWho, UnprovenRequest, Who};
use crate::keys::analysis::KeySelector;
use crate::keys::analysis::kubernetes_client::{ClientTracker, FoundClient, UnknownClient};
use crate::keys::kubernetes::{KubernetesRoot, ObjectDecoder};
use crate::pb::mvccpb::KeyValue;
use crate::recovery::{
    Error, LoggedRequests, RequestKind, RequestedWrite, Unattributed, WalChange, WalHistory,
};

const NO_TIMES: &str = "only a continuous backup records times";

pub(super) struct WhoFinder<'a> {
    senders: Option<Senders<'a>>,
    /// An item for each event, if the events come from the WAL.
    changes: Option<&'a [WalChange]>,
    times: Option<&'a WriteTimes>,
    clients: RefCell<ClientTracker<'a>>,
}

/// The logged requests for the selected keys. A position refers to `requests.all`.
struct Senders<'a> {
    wal: &'a WalHistory<'a>,
    requests: LoggedRequests<'a>,
    /// Whether each request has been shown as the writer of an event.
    is_matched: Vec<Cell<bool>>,
    /// The position after the matched requests with which the current key starts.
    matched_end: Cell<usize>,
    /// A key, and the last position that puts each of its values, by checksum.
    last_puts: RefCell<(Vec<u8>, HashMap<u32, usize>)>,
    root: &'a KubernetesRoot,
    decoder: &'a ObjectDecoder,
    /// The tracker of the logged values, and the position that it reads next.
    cursor: RefCell<(ClientTracker<'a>, usize)>,
    clients: RefCell<HashMap<usize, FoundClient>>,
}

impl<'a> WhoFinder<'a> {
    pub(super) fn new(
        selector: &'a KeySelector,
        decoder: &'a ObjectDecoder,
        wal: Option<&'a WalHistory<'a>>,
        changes: Option<&'a [WalChange]>,
        times: Option<&'a WriteTimes>,
    ) -> Result<Self, Error> {
        let senders = wal.map(|wal| Senders::new(wal, selector, decoder)).transpose()?;
        let clients = RefCell::new(ClientTracker::new(selector.root(), decoder));
        Ok(Self { senders, changes, times, clients })
    }

    fn describe(&self, event: usize, pair: &KeyValue, is_delete: bool) -> Result<Who, Error> {
        let change = self.changes.map(|changes| &changes[event]);
        let time = match self.times {
            Some(times) => times.of(pair.mod_revision).ok_or("the backup did not see this write"),
            None => Err(NO_TIMES),
        };
        let has_happened = change.is_none_or(|change| change.is_proven);
        let mut client =
            if has_happened { self.clients.borrow_mut().next(pair, is_delete) } else { None };
        let Some(senders) = &self.senders else {
            return Ok(Who { entry: Err(Unattributed::NoWal), time, client });
        };
        let entry = senders.wal.attribute(pair, is_delete, change)?;
        let index = entry.as_ref().ok().map(|entry| entry.index);
        let position = index.and_then(|index| senders.position(&pair.key, index));
        let has_seen_all = position.is_some_and(|position| senders.mark_matched(position));
        if !has_seen_all || client == Some(Err(UnknownClient::NoPrevious)) {
            client = senders.reconsider(client, pair, position)?;
        }
        if let Ok(entry) = &entry {
            client = unless_direct(client, &entry.request);
        }
        Ok(Who { entry, time, client })
    }
}

impl FindWho for WhoFinder<'_> {
    fn of_event(&self, event: usize, pair: &KeyValue, is_delete: bool) -> io::Result<Who> {
        self.describe(event, pair, is_delete).map_err(io::Error::other)
    }

    fn unproven(&self) -> Box<dyn Iterator<Item = io::Result<UnprovenRequest>> + '_> {
        Box::new(self.senders.iter().flat_map(|senders| {
            let unmatched =
                (0..senders.is_matched.len()).filter(|at| !senders.is_matched[*at].get());
            unmatched.flat_map(|position| match senders.describe(position) {
                Ok(requests) => requests.into_iter().map(Ok).collect(),
                Err(error) => vec![Err(io::Error::other(error))],
            })
        }))
    }
}

impl<'a> Senders<'a> {
    fn new(
        wal: &'a WalHistory<'a>,
        selector: &'a KeySelector,
        decoder: &'a ObjectDecoder,
    ) -> Result<Self, Error> {
        let requests = wal.requests(selector)?;
        let root = selector.root();
        let is_matched = vec![Cell::new(false); requests.all.len()];
        let cursor = RefCell::new((ClientTracker::new(root, decoder), 0));
        let (matched_end, last_puts, clients) = Default::default();
        Ok(Self {
            wal,
            requests,
            is_matched,
            matched_end,
            last_puts,
            root,
            decoder,
            cursor,
            clients,
        })
    }

    /// Returns whether every earlier request of the key is matched too.
    fn mark_matched(&self, position: usize) -> bool {
        self.is_matched[position].set(true);
        let all = &self.requests.all;
        let is_complete = position == 0
            || position == self.matched_end.get()
            || all[position - 1].key != all[position].key;
        if is_complete {
            self.matched_end.set(position + 1);
        }
        is_complete
    }

    /// Corrects the client of an event by the logged values, which the events may lack. They can
    /// supply its predecessor, or show that it restores an older value.
    fn reconsider(
        &self,
        client: FoundClient,
        pair: &KeyValue,
        position: Option<usize>,
    ) -> Result<FoundClient, Error> {
        use UnknownClient::{MayBeRestored, NoEntry, NoPrevious, WrittenBack};
        let position = match (&client, position) {
            (Some(Err(NoPrevious)), Some(position)) => return self.client(position),
            (Some(Ok(_)), Some(_)) => position,
            (Some(Ok(_)), None) => self.last_put_of(pair)?,
            _ => None,
        };
        let logged = position.map(|position| self.client(position)).transpose()?.flatten();
        let objection =
            logged.filter(|it| matches!(it, Err(MayBeRestored | NoEntry | WrittenBack)));
        Ok(objection.or(client))
    }

    fn last_put_of(&self, pair: &KeyValue) -> Result<Option<usize>, Error> {
        let all = &self.requests.all;
        let (key, puts) = &mut *self.last_puts.borrow_mut();
        if pair.key != *key {
            *key = pair.key.to_vec();
            *puts = HashMap::new();
            let first = all.partition_point(|it| it.key[..] < key[..]);
            for (at, request) in
                (first..).zip(&all[first..]).take_while(|it| it.1.key[..] == key[..])
            {
                let logged = self.requests.read(request)?.into_iter().filter_map(|write| write.put);
                puts.extend(logged.map(|put| (crc32fast::hash(&put.value), at)));
            }
        }
        Ok(puts.get(&crc32fast::hash(&pair.value)).copied())
    }

    fn position(&self, key: &[u8], index: u64) -> Option<usize> {
        self.requests.all.binary_search_by_key(&(key, index), |it| (&it.key[..], it.index)).ok()
    }

    fn describe(&self, position: usize) -> Result<Vec<UnprovenRequest>, Error> {
        let request = &self.requests.all[position];
        let client = self.client(position)?;
        let writes = self.requests.read(request)?.into_iter();
        let describe = |RequestedWrite { put, sender, .. }| {
            let client = unless_direct(client.clone(), &sender.request);
            let who = Who { entry: Ok(sender), time: Err(NO_TIMES), client };
            UnprovenRequest { key: request.key.to_vec(), put, who }
        };
        Ok(writes.map(describe).collect())
    }

    /// Finds the Kubernetes client of a request, from the earlier logged values of its key.
    fn client(&self, position: usize) -> Result<FoundClient, Error> {
        let all = &self.requests.all;
        let mut clients = self.clients.borrow_mut();
        if let Some(client) = clients.get(&position) {
            return Ok(client.clone());
        }
        let (tracker, next) = &mut *self.cursor.borrow_mut();
        let first = all.partition_point(|other| other.key < all[position].key);
        let start = if (first..=position).contains(next) { *next } else { first };
        for (at, request) in (start..).zip(&all[start..=position]) {
            if at == first || !self.requests.are_connected(all[at - 1].index, request.index) {
                *tracker = ClientTracker::new(self.root, self.decoder);
            }
            for write in self.requests.read(request)? {
                let value = write.put.as_ref().map(|put| &put.value[..]);
                clients.insert(at, tracker.next_logged(&request.key, value, write.is_create));
            }
        }
        *next = position + 1;
        Ok(clients.get(&position).cloned().flatten())
    }
}

/// The API server writes every object in a transaction.
fn unless_direct(client: FoundClient, request: &RequestKind) -> FoundClient {
    client
        .map(|found| if *request == RequestKind::Put { Err(UnknownClient::Direct) } else { found })
}
