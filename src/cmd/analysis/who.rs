//! Prints what `history --who` adds: the facts of each revision, and the unproven requests.

use std::fmt::Display;
use std::io::{self, Write};

use super::escape;
use crate::backup::WritePeriod;
use crate::base::text::count;
use crate::cmd::output::json::{self, JsonObject};
use crate::cmd::output::kv;
use crate::keys::analysis::kubernetes_client::FoundClient;
use crate::pb::etcdserverpb::PutRequest;
use crate::pb::mvccpb::KeyValue;
use crate::recovery::{ReceivingMember, RequestAttribution, RequestKind, Unattributed};

/// For a longer value of an unproven request, the text has only its size.
const MAX_SHOWN_BYTES: usize = 80;

pub(crate) trait FindWho {
    /// Describes the event with this number. Events come in order.
    fn of_event(&self, event: usize, pair: &KeyValue, is_delete: bool) -> io::Result<Who>;

    /// Returns the requests that may have written a key, and that no event so far was matched to.
    fn unproven(&self) -> Box<dyn Iterator<Item = io::Result<UnprovenRequest>> + '_>;
}

/// A request whose sender is known, but whose outcome is not.
pub(crate) struct UnprovenRequest {
    /// Empty for a range delete whose keys are unknown.
    pub(crate) key: Vec<u8>,
    /// `None` for a delete.
    pub(crate) put: Option<PutRequest>,
    pub(crate) who: Who,
}

/// Each fact about a change, or the reason why it is unknown.
pub(crate) struct Who {
    pub(crate) entry: Result<RequestAttribution, Unattributed>,
    pub(crate) time: Result<WritePeriod, &'static str>,
    pub(crate) client: FoundClient,
}

impl Who {
    fn user(&self) -> Result<&String, &Unattributed> {
        self.entry.as_ref()?.user.as_ref()
    }

    fn member(&self) -> Result<&ReceivingMember, &Unattributed> {
        self.entry.as_ref()?.member.as_ref()
    }

    pub(super) fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_sender(out)?;
        let time = self.time.map(|WritePeriod { after, by }| format!("between {after} and {by}"));
        write_line(out, "time", time)?;
        self.write_client(out)
    }

    fn write_sender(&self, out: &mut dyn Write) -> io::Result<()> {
        write_line(out, "user", self.user().map(|user| escape(user.as_bytes())))?;
        // Print these lines only for a known WAL entry. Without one, they would only repeat the
        // reason.
        if let Ok(RequestAttribution { index, request, .. }) = &self.entry {
            writeln!(out, "  {:<9}{}, at raft index {index}", "request:", describe(request))?;
            let member = self.member().map(|ReceivingMember { id, name }| match name.as_str() {
                "" => format!("{id:x}"),
                name => format!("{} ({id:x})", escape(name.as_bytes())),
            });
            write_line(out, "member", member)?;
        }
        Ok(())
    }

    fn write_client(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(client) = &self.client else { return Ok(()) };
        let client = client.as_ref().map(|client| {
            let mut text = format!("{} ({}", client.manager, client.operation);
            if !client.subresource.is_empty() {
                text += &format!(" of {}", client.subresource);
            }
            if !client.time.is_empty() {
                text += &format!(" at {}", client.time);
            }
            escape(text.as_bytes()) + ")"
        });
        write_line(out, "client", client)
    }

    pub(super) fn write_json(&self, object: &mut JsonObject<'_>) -> io::Result<()> {
        if let Ok(user) = self.user() {
            object.text("user", user)?;
        }
        if let Ok(RequestAttribution { index, request, .. }) = &self.entry {
            object.uint("raftIndex", *index)?;
            object.object("request", |object| write_request(request, object))?;
        }
        if let Ok(ReceivingMember { id, name }) = self.member() {
            object.object("member", |object| {
                object.text("id", &format!("{id:x}"))?;
                object.text("name", name)
            })?;
        }
        if let Ok(WritePeriod { after, by }) = self.time {
            object.object("time", |object| {
                object.text("after", &after.to_string())?;
                object.text("by", &by.to_string())
            })?;
        }
        if let Some(Ok(client)) = &self.client {
            object.object("client", |object| {
                object.always_text("manager", &client.manager)?;
                object.text("operation", &client.operation)?;
                object.text("subresource", &client.subresource)?;
                object.text("time", &client.time)
            })?;
        }
        let client = self.client.as_ref().and_then(|client| client.as_ref().err());
        let reasons = [
            ("user", self.user().err().map(ToString::to_string)),
            ("request", self.entry.as_ref().err().map(ToString::to_string)),
            ("member", self.member().err().map(ToString::to_string)),
            ("time", self.time.err().map(str::to_owned)),
            ("client", client.map(ToString::to_string)),
        ];
        object.object("unknown", |object| {
            reasons
                .into_iter()
                .try_for_each(|(name, why)| object.text(name, &why.unwrap_or_default()))
        })
    }
}

pub(super) fn write_unproven_text(
    find: &dyn FindWho,
    names_keys: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (number, request) in find.unproven().enumerate() {
        let UnprovenRequest { key, put, who } = request?;
        if number == 0 {
            writeln!(
                out,
                "\nThe WAL also has these requests. They may have failed or changed nothing."
            )?;
        }
        let action = if put.is_some() { "put" } else { "delete" };
        write!(out, "\noutcome not proven: request to {action}")?;
        if names_keys && !key.is_empty() {
            write!(out, " {}", escape(&key))?;
        }
        writeln!(out)?;
        who.write_sender(out)?;
        who.write_client(out)?;
        let Some(PutRequest { value, ignore_value, .. }) = put else { continue };
        let text = if ignore_value {
            "(unchanged)".to_owned()
        } else if (1..=MAX_SHOWN_BYTES).contains(&value.len()) && who.client.is_none() {
            escape(&value)
        } else {
            // Show only the size of a long value, or of a Kubernetes object, which can be a Secret.
            format!("({})", count(value.len() as u64, "byte"))
        };
        writeln!(out, "  {:<9}{text}", "value:")?;
    }
    Ok(())
}

pub(super) fn write_unproven_json(
    find: &dyn FindWho,
    object: &mut JsonObject<'_>,
) -> io::Result<()> {
    let mut requests = find.unproven().peekable();
    if requests.peek().is_none() {
        return Ok(());
    }
    let out = object.member("unprovenRequests")?;
    for (number, request) in requests.enumerate() {
        let UnprovenRequest { key, put, who } = request?;
        out.write_all(if number == 0 { b"[" } else { b"," })?;
        json::object(out, |object| {
            object.int("type", put.is_none().into())?;
            let PutRequest { value, lease, ignore_value, .. } = put.unwrap_or_default();
            object.flag("ignoreValue", ignore_value)?;
            object.object("who", |object| who.write_json(object))?;
            let pair = KeyValue { key: key.into(), value, lease, ..KeyValue::default() };
            kv::json_pair(&pair, object.member("kv")?)
        })?;
    }
    out.write_all(b"]")
}

fn write_line(
    out: &mut dyn Write,
    label: &str,
    fact: Result<String, impl Display>,
) -> io::Result<()> {
    let text = fact.unwrap_or_else(|reason| format!("unknown ({reason})"));
    writeln!(out, "  {:<9}{text}", format!("{label}:"))
}

fn describe(request: &RequestKind) -> String {
    let range = |key: &[u8], end: &[u8]| match end {
        [0] => format!("from {} on", escape(key)),
        _ => format!("from {} up to {}", escape(key), escape(end)),
    };
    match request {
        RequestKind::Put => "put".into(),
        RequestKind::Delete => "delete".into(),
        RequestKind::RangeDelete { key, range_end } => {
            format!("range delete {}", range(key, range_end))
        }
        RequestKind::Transaction => "transaction".into(),
        RequestKind::TransactionWithRange { key, range_end } => {
            format!("transaction with a range delete {}", range(key, range_end))
        }
        RequestKind::LeaseEnd { lease } => format!("end of lease {lease:x}"),
    }
}

fn write_request(request: &RequestKind, object: &mut JsonObject<'_>) -> io::Result<()> {
    let kind = match request {
        RequestKind::Put => "put",
        RequestKind::Delete => "delete",
        RequestKind::RangeDelete { .. } => "rangeDelete",
        RequestKind::Transaction | RequestKind::TransactionWithRange { .. } => "transaction",
        RequestKind::LeaseEnd { .. } => "leaseEnd",
    };
    object.text("type", kind)?;
    match request {
        RequestKind::RangeDelete { key, range_end }
        | RequestKind::TransactionWithRange { key, range_end } => {
            object.bytes("key", key)?;
            object.bytes("rangeEnd", range_end)
        }
        RequestKind::LeaseEnd { lease } => object.int("lease", *lease),
        RequestKind::Put | RequestKind::Delete | RequestKind::Transaction => Ok(()),
    }
}
