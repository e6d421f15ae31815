//! Lists the endpoints of a command that acts on each in turn, and resolves `--cluster`.

use std::rc::Rc;

use super::{CommandRuntime, CtlContext, RpcName, Setup};
use crate::base::diagnostic::Diagnostic;
use crate::client::Cause;
use crate::client::members::{OUTSIDE_HINT, Topology, display_name, is_outside};
use crate::cmd::output::write_stderr_line;
use crate::cmd::{Error, Exit, Mode};
use crate::pb::etcdserverpb::{Member, MemberListRequest, ResponseHeader};

/// An endpoint to act on.
#[derive(Debug)]
pub(crate) struct TargetEndpoint {
    /// For a member without any URL, this is its name.
    pub(crate) endpoint: String,
    /// The member that must answer there. Only `--cluster` in native mode sets it.
    member: Option<Member>,
    /// Why no endpoint answers as `member`.
    problem: Option<String>,
    /// The member may be healthy, because this machine is outside its network.
    pub(crate) is_out_of_reach: bool,
    /// The member took a request and did not answer, as during a defragmentation.
    pub(crate) is_busy: bool,
}

impl TargetEndpoint {
    fn at(endpoint: String) -> Self {
        Self { endpoint, member: None, problem: None, is_out_of_reach: false, is_busy: false }
    }

    pub(crate) fn is_member(&self) -> bool {
        self.member.is_some()
    }

    pub(crate) fn is_learner(&self) -> bool {
        self.member.as_ref().is_some_and(|member| member.is_learner)
    }

    /// Fails if the member was not reached.
    pub(crate) fn check(&self) -> Result<(), Error> {
        self.problem.as_ref().map_or(Ok(()), |problem| Err(self.not_reached(problem)))
    }

    /// Fails if another member sent the reply, as a load balancer can cause.
    pub(crate) fn check_sender(&self, header: Option<ResponseHeader>) -> Result<(), Error> {
        match self.member.as_ref().zip(header) {
            Some((member, header)) if member.id != header.member_id => {
                Err(self.not_reached("its endpoint also leads to other members"))
            }
            _ => Ok(()),
        }
    }

    fn not_reached(&self, problem: &str) -> Error {
        let name = self.member.as_ref().map(display_name).unwrap_or_default();
        Error::new(format!("member {name} was not reached: {problem}"))
    }
}

impl Setup {
    /// Returns the configured endpoints, or with `cluster` one endpoint for each member.
    ///
    /// Like etcdctl, compatibility mode returns every client URL of every member instead.
    pub(crate) fn targets(
        &mut self,
        cluster: bool,
        runtime: &Rc<CommandRuntime>,
        context: &mut CtlContext,
    ) -> Result<Vec<TargetEndpoint>, Error> {
        self.open_targets(cluster)?;
        if !cluster {
            return Ok(self.globals.endpoints.iter().cloned().map(TargetEndpoint::at).collect());
        }
        // As in etcdctl, the message size limits do not apply to the member list.
        let mut lists = self.clone();
        (lists.globals.max_recv_bytes, lists.globals.max_request_bytes) = (0, 0);
        let session = lists.anonymous(&self.globals.endpoints, runtime, "etcd-client")?;
        session.log_in().map_err(|failure| failure.with_exit(Exit::Error))?;
        let client = session.client.within(session.timeout());
        let request = MemberListRequest { linearizable: true };
        let reply = session.run_logged(RpcName::MEMBER_LIST, async {
            match self.mode {
                Mode::Compat => client.member_list(request).await,
                Mode::Native => client.real_member_list(request).await,
            }
        });
        let list = reply.map_err(|failure| {
            failure.map_text(|text| {
                format!("failed to fetch endpoints from etcd cluster member list: {text}")
            })
        })?;
        if self.mode == Mode::Compat {
            if context.asked_for_password {
                // etcdctl prompts again for the next client, and scripts supply both answers.
                self.identity = context.identity(&self.globals)?;
            }
            let urls = list.members.into_iter().flat_map(|member| member.client_ur_ls);
            return Ok(urls.map(TargetEndpoint::at).collect());
        }
        let located = session.run(Topology::locate_all(&client, list))?;
        let is_outside = is_outside(located.iter().map(|(_, location)| location));
        if is_outside {
            let text = "this machine is outside the cluster's network, so it cannot use the members' own URLs";
            write_stderr_line(Diagnostic::warning(text).hint(OUTSIDE_HINT));
        }
        let targets = located.into_iter().map(|(member, location)| TargetEndpoint {
            is_out_of_reach: is_outside && location.is_out_of_reach(),
            is_busy: matches!(location.cause, Some(Cause::Pending(_))),
            endpoint: Some(location.endpoint)
                .filter(|endpoint| !endpoint.is_empty())
                .unwrap_or_else(|| display_name(&member)),
            problem: location.status.err(),
            member: Some(member),
        });
        Ok(targets.collect())
    }
}
