//! Completes the `ekctl` commands of a plan with the endpoints and credentials that the files show.

use std::cell::OnceCell;

use super::evidence::DataEvidence;
use super::subject::ExaminedInput;
use crate::base::container::Workload;
use crate::base::excerpt::Url;
use crate::base::text::shell::quote;
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::deployment::{MemberSettings, local_endpoint, tls_flags};
use crate::doctor::repair::{
    CommandRoute, Fix, MemberIdentity, MemberPresence, MemberState, Procedure, RepairMember,
    RepairPlan,
};
use crate::inspect::MemberFacts;

#[derive(Clone, Copy)]
pub(crate) struct DataConnection<'a> {
    settings: &'a MemberSettings,
    subject: Option<&'a ExaminedInput<'a>>,
    state: &'a MemberState,
    /// The addresses in the settings lead to the examined member from this machine.
    is_local: bool,
}

/// Where the commands go.
#[derive(Clone)]
enum Target {
    Urls(Vec<Url>),
    Flags(String),
    /// Flags that end with a placeholder, and its meaning.
    Unknown(&'static str, &'static str),
}

impl<'a> DataConnection<'a> {
    pub(crate) fn new(
        settings: &'a MemberSettings,
        subject: Option<&'a ExaminedInput<'a>>,
        state: &'a MemberState,
    ) -> Self {
        let is_local = match subject.map(|it| it.state.presence) {
            Some(MemberPresence::Displaced) => false,
            Some(MemberPresence::Answers) => true,
            _ => {
                !settings.files.is_empty()
                    && !settings.is_wrapped
                    && !settings.is_remote
                    && subject.is_none_or(ExaminedInput::is_configured)
            }
        };
        Self { settings, subject, state, is_local }
    }

    fn evidence(self) -> Option<&'a DataEvidence> {
        self.subject.map(|subject| &subject.evidence)
    }

    /// Returns the `ekctl doctor` command for the member, with any note about its flags.
    pub(crate) fn cluster_doctor(self) -> Procedure {
        self.via_member(RepairPlan::ekctl("", [Fix::Diagnose]))
    }

    /// Sends the commands to the other voters, if they can serve while `member` restarts.
    pub(crate) fn around_restart(self, member: &RepairMember, plan: RepairPlan) -> Procedure {
        if member.is_always_needed() { self.via_member(plan) } else { self.via_peers(plan) }
    }

    /// Sends the commands to the examined member.
    pub(crate) fn via_member(self, plan: RepairPlan) -> Procedure {
        // Use the member's listener only for a plan that saves or changes something. A plan of mere
        // checks can follow a repair of the settings, which can change the listener.
        let target = if plan.only_reports() { self.own_target() } else { self.direct_target() };
        self.complete(self.with_revision(plan), target)
    }

    /// Returns the examined member's own listener. Its advertised URL can lead to a load balancer,
    /// or to the original of a clone.
    fn listener(self) -> Option<Url> {
        let is_direct = self.settings.workload.is_none() && self.is_local;
        if is_direct { local_endpoint(self.settings) } else { None }
    }

    fn direct_target(self) -> Target {
        self.listener().map_or_else(|| self.own_target(), |url| Target::Urls(vec![url]))
    }

    fn own_target(self) -> Target {
        let mut urls = self.urls(self.evidence().map(|it| &it.own_facts).as_slice());
        let configured = self.settings.urls(Flag::AdvertiseClientUrls);
        if !configured.is_empty() && !urls.iter().any(|url| url.is_among(&configured)) {
            urls = configured[..1].to_vec();
        }
        let flags = self.settings.workload.as_ref().map(Workload::quoted_flags);
        flags.map_or(Target::Urls(urls), Target::Flags)
    }

    /// Returns the target that reaches only the member with this ID.
    fn target_of(self, id: u64) -> Target {
        let other = self.evidence().filter(|it| it.own_id.unwrap_or_default() != id);
        // Prefer the container or Pod of a peer, because the examined member may be stopped. The
        // running peers come first.
        match (other, self.settings.peers.first().or(self.settings.workload.as_ref())) {
            (None, _) => self.direct_target(),
            (Some(_), Some(any)) => {
                Target::Flags(format!("{} --member {id:x}", any.quoted_flags()))
            }
            (Some(data), None) => Target::Urls(self.urls(data.members.get(&id).as_slice())),
        }
    }

    /// Returns whether `url` may lead to another etcd. The data may come from a container or
    /// another machine, which has its own loopback. It may also be that of a clone, which
    /// advertises the address of its original.
    fn is_ambiguous(self, url: &Url) -> bool {
        if Endpoint::of(url).is_local() {
            return !self.is_confirmed(url);
        }
        !self.is_local && matches!(self.own_target(), Target::Urls(own) if url.is_among(&own))
    }

    /// Returns whether the settings name `url`, and their addresses lead to the member from here.
    fn is_confirmed(self, url: &Url) -> bool {
        let settings = self.settings;
        let mut configured = settings.urls(Flag::AdvertiseClientUrls);
        configured.extend(local_endpoint(settings));
        if settings.is_complete && !settings.is_set(Flag::AdvertiseClientUrls) {
            configured.push(Url::new("http://localhost:2379"));
        }
        self.is_local && url.is_among(&configured)
    }

    /// Sends the commands to the other voters.
    pub(crate) fn via_peers(self, plan: RepairPlan) -> Procedure {
        let own = MemberIdentity::stored(&self.settings.member_facts());
        let peers =
            self.evidence().map(|it| it.voters_except(it.listed_id(&own))).unwrap_or_default();
        let target = match (self.settings.peers.first(), &self.settings.workload) {
            (Some(peer), _) => Target::Flags(peer.quoted_flags()),
            (None, Some(Workload::Pod(_))) => {
                Target::Unknown("--pod PEER", "the Pod of a healthy member")
            }
            (None, _) => Target::Urls(self.urls(&peers)),
        };
        self.complete(plan, target)
    }

    /// Sends the commands to these members of the examined member's cluster.
    pub(crate) fn via(self, members: &[&MemberFacts], plan: RepairPlan) -> Procedure {
        match self.settings.workload {
            Some(_) => self.via_member(plan),
            None if self.is_local && self.evidence().is_some_and(|it| it.members.len() == 1) => {
                self.via_member(plan)
            }
            None => {
                let own = self.evidence().and_then(|it| it.members.get(&it.own_id?));
                let urls = members.iter().filter_map(|member| {
                    let listener = if own == Some(*member) { self.listener() } else { None };
                    listener.or_else(|| self.urls(&[member]).pop())
                });
                self.complete(self.with_revision(plan), Target::Urls(urls.collect()))
            }
        }
    }

    /// Makes the last check require this member's revision, which a cluster must have if the member
    /// keeps its data.
    fn with_revision(self, plan: RepairPlan) -> RepairPlan {
        plan.expecting(self.evidence().map_or(0, DataEvidence::proven_revision))
    }

    fn urls(self, members: &[&MemberFacts]) -> Vec<Url> {
        let all = self.evidence().into_iter().flat_map(|evidence| evidence.members.values());
        let all = all.flat_map(|member| &member.client_urls).flatten();
        // Prefer the URL that the fewest members advertise, because a shared one belongs to a load
        // balancer.
        let uses = |url: &&String| all.clone().filter(|other| other == url).count();
        members
            .iter()
            .filter_map(|it| it.client_urls.as_ref()?.iter().min_by_key(uses))
            .map(Url::new)
            .collect()
    }

    fn complete(self, plan: RepairPlan, target: Target) -> Procedure {
        let usual = OnceCell::new();
        plan.finish(&|fix, via| {
            let target = self.target_for(via, &target);
            // Cache the route that most commands share, because finding its certificates reads
            // files.
            if via.is_empty() && !matches!(fix, Fix::Reclaim { .. } | Fix::Remove { .. }) {
                usual.get_or_init(|| self.route(fix, target)).clone()
            } else {
                self.route(fix, target)
            }
        })
    }

    /// Returns the target of a command for the members `via`. If it names none, `usual` applies.
    fn target_for(self, via: &[u64], usual: &Target) -> Target {
        let target = via.first().map_or_else(|| usual.clone(), |id| self.target_of(*id));
        let lacks_urls = matches!(&target, Target::Urls(urls) if urls.is_empty());
        if !lacks_urls {
            target
        } else if via.is_empty() {
            Target::Unknown("--endpoints CLIENT_URLS", "the client URLs of the running members")
        } else {
            Target::Unknown("--endpoints MEMBER_URL", "the client URL of that member")
        }
    }

    fn route(self, fix: &Fix, target: Target) -> CommandRoute {
        let (credentials, note) = self.credentials(&target);
        let mut route =
            CommandRoute { credentials, notes: Vec::from_iter(note), ..CommandRoute::default() };
        let is_login_unknown = self.evidence().is_none_or(DataEvidence::is_empty)
            && self.state.presence != MemberPresence::Answers;
        if is_login_unknown
            && !self.needs_login()
            && matches!(fix, Fix::Remove { .. } | Fix::Promote { .. })
        {
            let note = "If the cluster has passwords, add --user root to the ekctl commands.";
            route.notes.push(note.to_owned());
        }
        route.target = match target {
            Target::Flags(flags) if matches!(fix, Fix::Reclaim { .. }) => {
                format!("--cluster {flags}")
            }
            Target::Flags(flags) => flags,
            Target::Unknown(flags, meaning) => {
                let word = flags.rsplit(' ').next().unwrap_or(flags);
                route.notes.push(format!("Replace {word} with {meaning}."));
                flags.to_owned()
            }
            Target::Urls(urls) => {
                if self.settings.files.is_empty() && urls.iter().any(may_be_container_name) {
                    let note = "If the members run in containers, replace --endpoints with \
                         --container NAME.";
                    route.notes.push(note.to_owned());
                }
                route.is_ambiguous = urls.iter().any(|url| self.is_ambiguous(url));
                route.urls.clone_from(&urls);
                format!("--endpoints {}", quote(&Url::join(&urls, ",")))
            }
        };
        route
    }

    fn needs_login(self) -> bool {
        self.state.cluster.needs_login
            || self.evidence().is_some_and(|evidence| evidence.buckets.auth_enabled())
    }

    /// Returns the flags, and a sentence about those that the user must add.
    fn credentials(self, target: &Target) -> (String, Option<String>) {
        let urls = match target {
            Target::Urls(urls) => urls.clone(),
            _ => self.settings.urls(Flag::ListenClientUrls),
        };
        let mut flags = String::new();
        let mut note = None;
        if urls.iter().any(Url::is_https) {
            match tls_flags(self.settings) {
                Some(words) => flags.extend(words.iter().map(|word| format!(" {}", quote(word)))),
                None => note = Some("Add your TLS flags to the ekctl commands.".to_owned()),
            }
        }
        if self.needs_login() {
            flags += " --user root";
        }
        (flags, note)
    }
}

/// Returns whether the host is a bare name, which may resolve only among the containers of one
/// network.
fn may_be_container_name(url: &Url) -> bool {
    let host = Endpoint::of(url).name;
    host != "localhost" && !host.contains(['.', ':'])
}
