//! Formats a row as etcd-dump-db's text or as a JSON object.

use std::io;

use serde_json::Value;

use crate::cmd::number::{decimal, hex};
use crate::cmd::output::json::JsonObject;
use crate::cmd::quote::quote;
use crate::inspect::db::{KeyValue, Record, Row, RowKey, RowPlace, ScanPlace};

/// Appends the line of a row, which is raw without a `record`.
pub(super) fn text(out: &mut Vec<u8>, row: &Row<'_>, record: Option<Record<'_>>) {
    let head = |out: &mut Vec<u8>| {
        out.extend_from_slice(b"key=");
        quote(out, row.key);
        out.extend_from_slice(b", value=");
    };
    match record.unwrap_or(Record::Unknown) {
        Record::KeyValue(revision, kv) => return key_value(out, revision, &kv),
        Record::Lease(lease) => {
            out.extend_from_slice(b"lease ID=");
            hex(out, &lease.id.to_be_bytes());
            out.extend_from_slice(b", TTL=");
            decimal(out, lease.ttl);
            out.extend_from_slice(b"s, remaining TTL=");
            decimal(out, lease.remaining_ttl);
            out.push(b's');
        }
        Record::AuthRevision(number) | Record::ConsistentIndex(number) | Record::Term(number) => {
            head(out);
            decimal(out, number);
        }
        Record::AuthEnabled(enabled) => {
            head(out);
            out.extend_from_slice(if enabled { b"[1]" } else { b"[0]" });
        }
        Record::ScheduledCompact(at) | Record::FinishedCompact(at) => {
            head(out);
            out.push(b'{');
            decimal(out, at.revision.main);
            out.push(b' ');
            decimal(out, at.revision.sub);
            out.push(b'}');
        }
        Record::Role(role) => {
            out.extend_from_slice(b"role=");
            quote(out, &role.name);
            out.extend_from_slice(b", keyPermission=[");
            for (index, permission) in role.key_permission.iter().enumerate() {
                if index > 0 {
                    out.push(b' ');
                }
                let kind = match permission.perm_type {
                    // gogo/protobuf omits zero values.
                    0 => String::new(),
                    1 => "permType:WRITE ".to_owned(),
                    2 => "permType:READWRITE ".to_owned(),
                    other => format!("permType:{other} "),
                };
                out.extend_from_slice(kind.as_bytes());
                proto_text(out, b"key", &permission.key);
                proto_text(out, b"range_end", &permission.range_end);
            }
            out.push(b']');
        }
        Record::User(user) => {
            out.extend_from_slice(b"user=");
            quote(out, &user.name);
            out.extend_from_slice(b", roles=[");
            for (index, role) in user.roles.iter().enumerate() {
                if index > 0 {
                    out.push(b' ');
                }
                quote(out, role.as_bytes());
            }
            out.extend_from_slice(b"], option=");
            out.extend_from_slice(match user.options {
                None => b"<nil>",
                Some(options) if options.no_password => b"no_password:true ",
                Some(_) => b"",
            });
        }
        Record::Alarm(alarm) => {
            let kind = usize::try_from(alarm.alarm).ok().and_then(|kind| ALARMS.get(kind));
            let kind = kind.map_or_else(|| alarm.alarm.to_string(), |&kind| kind.to_owned());
            let line = format!("alarm={kind}, member ID={:x}", alarm.member_id);
            out.extend_from_slice(line.as_bytes());
        }
        Record::Member(_, member) => {
            let line = format!(
                "member ID={:x}, name={:?}, learner={}, peer URLs={:?}, client URLs={:?}",
                member.id, member.name, member.is_learner, member.peer_urls, member.client_urls
            );
            out.extend_from_slice(line.as_bytes());
        }
        Record::RemovedMember(id) => {
            out.extend_from_slice(format!("removed member ID={id:x}").as_bytes());
        }
        Record::ClusterVersion(_)
        | Record::Downgrade(_)
        | Record::ConfState(_)
        | Record::StorageVersion(_)
        | Record::Unknown => {
            head(out);
            quote(out, row.value);
        }
    }
    out.push(b'\n');
}

/// Appends the line of a row of bucket `key`.
pub(super) fn key_value(out: &mut Vec<u8>, row: RowKey, kv: &KeyValue<'_>) {
    out.reserve(160 + kv.key.len() + kv.value.len());
    out.extend_from_slice(b"rev={Revision:{Main:");
    decimal(out, row.revision.main);
    out.extend_from_slice(b" Sub:");
    decimal(out, row.revision.sub);
    out.extend_from_slice(if row.tombstone {
        b"} tombstone:true}, value=[key "
    } else {
        b"} tombstone:false}, value=[key "
    });
    quote(out, kv.key);
    out.extend_from_slice(b" | val ");
    quote(out, kv.value);
    out.extend_from_slice(b" | created ");
    decimal(out, kv.create);
    out.extend_from_slice(b" | mod ");
    decimal(out, kv.modified);
    out.extend_from_slice(b" | ver ");
    decimal(out, kv.version);
    out.extend_from_slice(b"]\n");
}

/// Appends a bytes field in the compact text format of gogo/protobuf, unless it is empty.
fn proto_text(out: &mut Vec<u8>, name: &[u8], bytes: &[u8]) {
    if bytes.is_empty() {
        return;
    }
    out.extend_from_slice(name);
    out.extend_from_slice(b":\"");
    for &byte in bytes {
        match byte {
            b'\n' => out.extend_from_slice(b"\\n"),
            b'\r' => out.extend_from_slice(b"\\r"),
            b'\t' => out.extend_from_slice(b"\\t"),
            b'"' => out.extend_from_slice(b"\\\""),
            b'\\' => out.extend_from_slice(b"\\\\"),
            b' '..=b'~' => out.push(byte),
            _ => out.extend_from_slice(format!("\\{byte:03o}").as_bytes()),
        }
    }
    out.extend_from_slice(b"\" ");
}

const ALARMS: [&str; 3] = ["NONE", "NOSPACE", "CORRUPT"];

/// Returns the name of an enum value, or its number if the value is unknown.
fn enum_name(names: &[&str], value: i32) -> Value {
    let name = usize::try_from(value).ok().and_then(|value| names.get(value));
    name.map_or(value.into(), |name| (*name).into())
}

/// Writes the members of a row, which is raw without a `record`. `place` locates a row of an inline
/// bucket.
pub(super) fn json(
    object: &mut JsonObject<'_>,
    row: &Row<'_>,
    place: Option<RowPlace>,
    record: Option<Record<'_>>,
) -> io::Result<()> {
    object.value("page", place.map_or(row.page, |place| place.page).0)?;
    object.value("element", row.element)?;
    object.optional("byte", place.and_then(|place| place.byte))?;
    object.flag("inline", place.is_some())?;
    match record.unwrap_or(Record::Unknown) {
        Record::KeyValue(revision, kv) => json_key_value(object, revision, &kv),
        Record::Lease(lease) => {
            object.signed_id("ID", lease.id)?;
            object.value("TTL", lease.ttl)?;
            object.value("RemainingTTL", lease.remaining_ttl)
        }
        Record::AuthRevision(number) => object.value("auth_revision", number),
        Record::ConsistentIndex(number) => object.value("consistent_index", number),
        Record::Term(number) => object.value("term", number),
        Record::AuthEnabled(enabled) => object.value("auth_enabled", enabled),
        Record::ScheduledCompact(at) => {
            object.value("scheduled_compact_revision", at.revision.main)
        }
        Record::FinishedCompact(at) => object.value("finished_compact_revision", at.revision.main),
        Record::Role(role) => {
            object.always_bytes("name", &role.name)?;
            object.objects("key_permission", &role.key_permission, |object, permission| {
                let kind = enum_name(&["READ", "WRITE", "READWRITE"], permission.perm_type);
                object.value("permType", kind)?;
                object.always_bytes("key", &permission.key)?;
                object.always_bytes("range_end", &permission.range_end)
            })
        }
        Record::User(user) => {
            object.always_bytes("name", &user.name)?;
            object.value("roles", &user.roles)?;
            object.value("no_password", user.options.is_some_and(|options| options.no_password))
        }
        Record::Alarm(alarm) => {
            object.id("memberID", alarm.member_id)?;
            object.value("alarm", enum_name(&ALARMS, alarm.alarm))
        }
        Record::Member(_, member) => {
            object.id("id", member.id)?;
            object.value("name", &member.name)?;
            object.value("is_learner", member.is_learner)?;
            object.value("peer_urls", &member.peer_urls)?;
            object.value("client_urls", &member.client_urls)
        }
        Record::RemovedMember(id) => object.id("removed_member", id),
        Record::ClusterVersion(version) => object.value("cluster_version", version.to_string()),
        Record::StorageVersion(version) => object.value("storage_version", version.to_string()),
        Record::Downgrade(job) => {
            object.value("target_version", &job.target_version)?;
            object.value("enabled", job.enabled)
        }
        Record::ConfState(_) => {
            // The stored object shows which fields etcd wrote. All its lists hold member IDs.
            let mut state: Value = serde_json::from_slice(row.value)?;
            let fields = state.as_object_mut().into_iter().flat_map(|it| it.values_mut());
            for item in fields.filter_map(Value::as_array_mut).flatten() {
                if let Some(id) = item.as_u64() {
                    *item = object.encoding().id(id);
                }
            }
            object.value("conf_state", state)
        }
        Record::Unknown => {
            object.always_bytes("key", row.key)?;
            object.always_bytes(if row.is_bucket() { "bucket" } else { "value" }, row.value)
        }
    }
}

fn json_key_value(object: &mut JsonObject<'_>, row: RowKey, kv: &KeyValue<'_>) -> io::Result<()> {
    object.value("main", row.revision.main)?;
    object.value("sub", row.revision.sub)?;
    object.value("tombstone", row.tombstone)?;
    object.always_bytes("key", kv.key)?;
    object.always_bytes("value", kv.value)?;
    object.value("create_revision", kv.create)?;
    object.value("mod_revision", kv.modified)?;
    object.value("version", kv.version)?;
    object.signed_id("lease", kv.lease)
}

/// Writes the members of a row of bucket `key` that was found on a page.
pub(super) fn key_value_json(
    object: &mut JsonObject<'_>,
    place: &ScanPlace,
    row: RowKey,
    kv: &KeyValue<'_>,
) -> io::Result<()> {
    object.value("page", place.page.0)?;
    object.value("element", place.index)?;
    object.optional("byte", place.inline.then_some(place.value))?;
    object.flag("inline", place.inline)?;
    json_key_value(object, row, kv)
}
