//! Turns member names into IDs, and the global `--member` flag into endpoints.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::time::{Duration, Instant};

use futures_util::future::join_all;

use super::{CtlSession, Setup};
use crate::base::go;
use crate::client::Identity;
use crate::client::members::{SelectError, Topology, select};
use crate::client::reconfigure::RETRY_INTERVAL;
use crate::cmd::{Error, Mode};
use crate::ops::survey::{Liveness, MemberProbe, is_cut_off};
use crate::pb::etcdserverpb::MemberListRequest;

/// Keeps a dead endpoint from using up the long timeout of a command such as `defrag`.
const MAX_LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

/// An argument that selects a member.
#[derive(Debug)]
pub(crate) enum MemberRef {
    Id(u64),
    /// A name such as `db1` is also a valid ID, so the member list decides.
    Name {
        name: String,
        as_id: Option<u64>,
    },
}

impl MemberRef {
    /// Compatibility mode accepts only IDs, and fails with Go's parse error.
    pub(crate) fn parse(text: &OsStr, mode: Mode) -> Result<Self, String> {
        let id = go::flags::uint(text.as_bytes(), 16);
        if mode == Mode::Compat {
            return id.map(Self::Id);
        }
        Ok(Self::Name { name: text.to_string_lossy().into_owned(), as_id: id.ok() })
    }

    /// Returns the ID. A new member has no name until it starts, so this retries `until` then.
    pub(crate) fn resolve(
        &self,
        session: &CtlSession,
        until: Option<Instant>,
    ) -> Result<u64, Error> {
        let (name, as_id) = match self {
            Self::Id(id) => return Ok(*id),
            Self::Name { name, as_id } => (name, *as_id),
        };
        let client = session.client.within(session.timeout());
        session.block_on(async {
            loop {
                let list = client.real_member_list(MemberListRequest { linearizable: false });
                let members = match session.run_async(list).await {
                    Ok(list) => list.members,
                    Err(failure) => return as_id.ok_or(failure),
                };
                let may_appear = members.iter().any(|member| member.name.is_empty())
                    && until.is_some_and(|until| Instant::now() + RETRY_INTERVAL < until);
                match (select(&members, name), as_id) {
                    (Ok(member), _) => return Ok(member.id),
                    (Err(SelectError::Unknown { .. }), _) if may_appear => {
                        tokio::time::sleep(RETRY_INTERVAL).await;
                    }
                    (Err(SelectError::Unknown { .. }), Some(id)) => return Ok(id),
                    (Err(error), _) => return Err(Error::usage(error)),
                }
            }
        })
    }
}

impl Setup {
    /// Replaces the endpoints with one for each member that `--member` names, in that order.
    pub(super) fn select_members(&mut self) -> Result<(), Error> {
        let session = self.connect(&self.globals.endpoints)?;
        let members = self.member_endpoints(&session)?;
        if let [(endpoint, id)] = &members[..] {
            let name = &self.globals.member[0];
            if let Some(token) = session.block_on(borrow_login(&session, name, endpoint, *id))? {
                self.identity = Identity::Token(token);
            }
        }
        self.globals.endpoints = members.iter().map(|(endpoint, _)| endpoint.clone()).collect();
        self.expected_members = members.into_iter().collect();
        Ok(())
    }

    fn member_endpoints(&self, session: &CtlSession) -> Result<Vec<(String, u64)>, Error> {
        let deadline = Instant::now() + session.timeout();
        session.block_on(async {
            session.wait_until_ready().await?;
            loop {
                // Look the members up on each attempt, because one that starts late publishes its
                // client URLs only then.
                let found = self.locate_members(session).await?;
                if found.is_ok() || !self.globals.wait_for_ready || Instant::now() >= deadline {
                    return found;
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
        })
    }

    /// The inner error says that a member is unreachable.
    async fn locate_members(
        &self,
        session: &CtlSession,
    ) -> Result<Result<Vec<(String, u64)>, Error>, Error> {
        let client = session.client.within(session.timeout().min(MAX_LOOKUP_TIMEOUT));
        let client = client.wait_for_ready(false);
        let topology = session.run_async(Topology::discover(&client)).await?;
        if let Some(error) = &topology.list_error {
            let failure = session.advise(error);
            return Err(
                failure.map_text(|text| format!("--member: cannot list the members: {text}"))
            );
        }
        let mut endpoints = Vec::new();
        for name in &self.globals.member {
            let member = select(&topology.members, name.trim()).map_err(|error| {
                Error::usage(error).map_text(|text| format!("--member: {text}"))
            })?;
            let client = &client;
            let topology = &topology;
            endpoints.push(async move {
                let location = topology.locate(client, member).await;
                match &location.status {
                    Ok(_) => Ok((location.endpoint, member.id)),
                    // Newer releases check the token before they report their status.
                    Err(_)
                        if client.login_token().is_some()
                            && is_cut_off(client, &location).await =>
                    {
                        Err(explain_missing_login(name))
                    }
                    Err(why) => Err(Error::new(format!("member {name} is unreachable: {why}"))),
                }
            });
        }
        Ok(join_all(endpoints).await.into_iter().collect())
    }
}

/// Returns the session's token for a member that cannot take a password login itself.
///
/// A login goes through raft, so it fails on a learner, and on a voter that does not work.
async fn borrow_login(
    session: &CtlSession,
    name: &str,
    endpoint: &str,
    id: u64,
) -> Result<Option<String>, Error> {
    let client = session.client.within(session.timeout().min(MAX_LOOKUP_TIMEOUT));
    if client.login_token().is_none()
        || MemberProbe::new(&client, id, name, endpoint).liveness().await == Liveness::Works
    {
        return Ok(None);
    }
    if client.at(endpoint).lacks_login().await {
        return Err(explain_missing_login(name));
    }
    Ok(client.login_token())
}

fn explain_missing_login(name: &str) -> Error {
    Error::new(format!(
        "member {name} cannot accept a password login, because it has no leader or has not caught up"
    ))
    .hint("log in with a client certificate, or stop the member and use `ekutl` on its data directory")
}
