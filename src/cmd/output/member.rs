//! Prints membership responses.

use std::io::{self, Write};

use prost::Message;

use super::{OutputOptions, Show, ShowError, fields, json, table};
use crate::pb::etcdserverpb::{
    Member, MemberAddResponse, MemberListResponse, MemberPromoteResponse, MemberRemoveResponse,
    MemberUpdateResponse, ResponseHeader,
};

fn json_member(member: &Member, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
    json::object(out, |object| {
        if output.hex {
            object.always_text("ID", &format!("{:x}", member.id))?;
        } else {
            object.uint("ID", member.id)?;
        }
        object.text("name", &member.name)?;
        object.texts("peerURLs", &member.peer_ur_ls)?;
        object.texts("clientURLs", &member.client_ur_ls)?;
        object.flag("isLearner", member.is_learner)
    })
}

/// Writes the header, any added member, and all members as JSON. With `--hex`, IDs are hex strings
/// and no top-level field is omitted, as in etcdctl.
fn json_answer(
    header: Option<&ResponseHeader>,
    added: Option<Option<&Member>>,
    members: &[Member],
    output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    json::object(out, |object| {
        match header {
            Some(header) if output.hex => object.object("header", |object| {
                object.always_text("cluster_id", &format!("{:x}", header.cluster_id))?;
                object.always_text("member_id", &format!("{:x}", header.member_id))?;
                object.int("revision", header.revision)?;
                object.uint("raft_term", header.raft_term)
            })?,
            None if output.hex => object.member("header")?.write_all(b"null")?,
            _ => object.header(header)?,
        }
        match added {
            Some(Some(member)) => json_member(member, output, object.member("member")?)?,
            Some(None) if output.hex => object.member("member")?.write_all(b"null")?,
            _ => {}
        }
        let each = |out: &mut dyn Write, member: &Member| json_member(member, output, out);
        if output.hex {
            json::list(object.member("members")?, members, each)
        } else {
            object.list("members", members, each)
        }
    })
}

impl Show for MemberAddResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let member = self.member.clone().unwrap_or_default();
        let learner = if member.is_learner { " as learner " } else { " " };
        let cluster = self.header.unwrap_or_default().cluster_id;
        writeln!(out, "Member {:16x} added{learner}to cluster {cluster:16x}", member.id)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let added = Some(self.member.as_ref());
        json_answer(self.header.as_ref(), added, &self.members, output, out)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

/// The response to a membership change. It prints as `Member <id> <what> cluster <id>`.
#[derive(Debug)]
pub(crate) struct ChangedMember<M> {
    pub id: u64,
    pub response: M,
}

/// A response type that [`ChangedMember`] can print.
pub(crate) trait Change: Message {
    /// The verb phrase: `removed from`, `updated in` or `promoted in`.
    const WHAT: &'static str;

    fn parts(&self) -> (Option<&ResponseHeader>, &[Member]);
}

impl Change for MemberRemoveResponse {
    const WHAT: &'static str = "removed from";

    fn parts(&self) -> (Option<&ResponseHeader>, &[Member]) {
        (self.header.as_ref(), &self.members)
    }
}

impl Change for MemberUpdateResponse {
    const WHAT: &'static str = "updated in";

    fn parts(&self) -> (Option<&ResponseHeader>, &[Member]) {
        (self.header.as_ref(), &self.members)
    }
}

impl Change for MemberPromoteResponse {
    const WHAT: &'static str = "promoted in";

    fn parts(&self) -> (Option<&ResponseHeader>, &[Member]) {
        (self.header.as_ref(), &self.members)
    }
}

impl<M: Change> Show for ChangedMember<M> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let cluster = self.response.parts().0.copied().unwrap_or_default().cluster_id;
        writeln!(out, "Member {:16x} {} cluster {cluster:16x}", self.id, M::WHAT)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let (header, members) = self.response.parts();
        json_answer(header, None, members, output, out)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.response.encode_to_vec())
    }
}

/// Returns a member's ID, status, name, peer URLs, client URLs and learner flag.
fn row(member: &Member) -> Vec<String> {
    vec![
        format!("{:x}", member.id),
        if member.name.is_empty() { "unstarted" } else { "started" }.to_owned(),
        member.name.clone(),
        member.peer_ur_ls.join(","),
        member.client_ur_ls.join(","),
        member.is_learner.to_string(),
    ]
}

impl Show for MemberListResponse {
    const IS_LIST: bool = true;

    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.members.iter().try_for_each(|member| writeln!(out, "{}", row(member).join(", ")))
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json_answer(self.header.as_ref(), None, &self.members, output, out)
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        for member in &self.members {
            fields::id(out, "ID", member.id, output)?;
            fields::quoted(out, "Name", member.name.as_bytes())?;
            for url in &member.peer_ur_ls {
                fields::quoted(out, "PeerURL", url.as_bytes())?;
            }
            for url in &member.client_ur_ls {
                fields::quoted(out, "ClientURL", url.as_bytes())?;
            }
            fields::plain(out, "IsLearner", member.is_learner)?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let rows: Vec<_> = self.members.iter().map(row).collect();
        let headings = ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"];
        Ok(table::draw(out, output.mode, &headings, &rows)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}
