//! Prints lease responses. Their JSON follows clientv3's structs, not the protobuf messages.

use std::io::{self, Write};

use bytes::Bytes;
use prost::Message;

use super::fields::lease_hex;
use super::{OutputOptions, Show, ShowError, fields, json};
use crate::pb::etcdserverpb::{
    LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeResponse,
    LeaseTimeToLiveResponse, ResponseHeader,
};

/// etcd marshals the embedded header alone, since that is the only message in its struct.
fn header_bytes(header: Option<&ResponseHeader>) -> Result<Vec<u8>, ShowError> {
    Ok(header.map(Message::encode_to_vec).unwrap_or_default())
}

/// Writes the header's fields directly into `object`, without nesting.
fn inlined(header: Option<&ResponseHeader>, object: &mut json::JsonObject<'_>) -> io::Result<()> {
    header.map_or(Ok(()), |header| json::header(header, object))
}

impl Show for LeaseGrantResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "lease {} granted with TTL({}s)", lease_hex(self.id), self.ttl)
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            inlined(self.header.as_ref(), object)?;
            object.value("ID", self.id)?;
            object.value("TTL", self.ttl)?;
            object.always_text("Error", &self.error)
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        fields::lease(out, "ID", self.id, output)?;
        Ok(fields::plain(out, "TTL", self.ttl)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        header_bytes(self.header.as_ref())
    }
}

/// A revoked lease.
#[derive(Debug)]
pub(crate) struct RevokedLease {
    pub id: i64,
    pub response: LeaseRevokeResponse,
}

impl RevokedLease {
    /// Returns the Go type and value that etcdctl prints in its error for `-w protobuf`.
    pub(crate) fn unmarshalled(response: &LeaseRevokeResponse) -> String {
        let header = response.header.unwrap_or_default();
        let mut fields = Vec::new();
        for (name, value) in [
            ("cluster_id", header.cluster_id.to_string()),
            ("member_id", header.member_id.to_string()),
            ("revision", header.revision.to_string()),
            ("raft_term", header.raft_term.to_string()),
        ] {
            if value != "0" {
                fields.push(format!("{name}:{value}"));
            }
        }
        format!(
            "marshal unsupported for type *clientv3.LeaseRevokeResponse (header:{{{}}})",
            fields.join(" ")
        )
    }
}

impl Show for RevokedLease {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "lease {} revoked", lease_hex(self.id))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| object.header(self.response.header.as_ref()))
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(fields::header(self.response.header.as_ref(), output, out)?)
    }
}

impl Show for LeaseKeepAliveResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "lease {} keepalived with TTL({})", lease_hex(self.id), self.ttl)
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            inlined(self.header.as_ref(), object)?;
            object.value("ID", self.id)?;
            object.value("TTL", self.ttl)
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        fields::lease(out, "ID", self.id, output)?;
        Ok(fields::plain(out, "TTL", self.ttl)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        header_bytes(self.header.as_ref())
    }
}

/// A lease's remaining time, and whether its keys were requested.
#[derive(Debug)]
pub(crate) struct TimeToLive {
    pub response: LeaseTimeToLiveResponse,
    pub keys: bool,
}

impl Show for TimeToLive {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let LeaseTimeToLiveResponse { id, ttl, granted_ttl, keys, .. } = &self.response;
        let id = lease_hex(*id);
        if *granted_ttl == 0 && *ttl == -1 {
            return writeln!(out, "lease {id} already expired");
        }
        write!(out, "lease {id} granted with TTL({granted_ttl}s), remaining({ttl}s)")?;
        if self.keys {
            write!(out, ", attached keys([")?;
            out.write_all(&keys.join(&b" "[..]))?;
            write!(out, "])")?;
        }
        out.write_all(b"\n")
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            inlined(self.response.header.as_ref(), object)?;
            object.value("id", self.response.id)?;
            object.value("ttl", self.response.ttl)?;
            object.value("granted-ttl", self.response.granted_ttl)?;
            let keys = object.member("keys")?;
            if self.response.keys.is_empty() {
                return keys.write_all(b"null");
            }
            json::list(keys, &self.response.keys, |out, key: &Bytes| json::bytes(out, key))
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.response.header.as_ref(), output, out)?;
        fields::lease(out, "ID", self.response.id, output)?;
        fields::plain(out, "TTL", self.response.ttl)?;
        fields::plain(out, "GrantedTTL", self.response.granted_ttl)?;
        Ok(self.response.keys.iter().try_for_each(|key| fields::quoted(out, "Key", key))?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        header_bytes(self.response.header.as_ref())
    }
}

impl Show for LeaseLeasesResponse {
    const IS_LIST: bool = true;

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        output.expect_native()?;
        let rows: Vec<_> = self.leases.iter().map(|lease| vec![lease_hex(lease.id)]).collect();
        Ok(super::table::borderless(out, &["lease"], &rows)?)
    }

    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "found {} leases", self.leases.len())?;
        self.leases.iter().try_for_each(|lease| writeln!(out, "{}", lease_hex(lease.id)))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            inlined(self.header.as_ref(), object)?;
            json::list(object.member("leases")?, &self.leases, |out, lease| {
                json::object(out, |object| object.value("id", lease.id))
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        Ok(self.leases.iter().try_for_each(|lease| fields::lease(out, "ID", lease.id, output))?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        header_bytes(self.header.as_ref())
    }
}
