//! Completes the `ekctl` commands of a plan with the endpoints and credentials that the files show.

use super::evidence::Evidence;
use super::subject::Subject;
use crate::client::Endpoint;
use crate::container::Workload;
use crate::deployment::{Settings, local_endpoint, tls_flags};
use crate::doctor::repair::{Fix, Identity, Plan, Presence, Route, Step};
use crate::excerpt::Url;
use crate::inspect::MemberFacts;
use crate::shell::quote;

#[derive(Clone, Copy)]
pub(crate) struct Connection<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) subject: Option<&'a Subject<'a>>,
}

/// Where the commands go.
#[derive(Clone)]
enum Target {
    Urls(Vec<Url>),
    Flags(String),
    /// Flags that end with a placeholder, and its meaning.
    Unknown(&'static str, &'static str),
}

impl<'a> Connection<'a> {
    fn evidence(self) -> Option<&'a Evidence> {
        self.subject.map(|subject| &subject.evidence)
    }

    /// Returns the `ekctl doctor` command for the member, with any note about its flags.
    pub(crate) fn cluster_doctor(self) -> Step {
        let step = self.via_member(Plan::ekctl("", [Fix::Diagnose]));
        let commands = step.parts().flat_map(|it| it.commands.clone());
        Step::new(step.description.clone(), commands)
    }

    /// Sends the commands to the examined member.
    pub(crate) fn via_member(self, plan: Plan) -> Step {
        self.complete(self.with_revision(plan), self.own_target())
    }

    fn own_target(self) -> Target {
        let mut urls = self.urls(self.evidence().map(|it| &it.own_facts).as_slice());
        let configured = self.settings.urls("advertise-client-urls");
        if !configured.is_empty() && !urls.iter().any(|url| url.is_among(&configured)) {
            urls = configured[..1].to_vec();
        }
        let flags = self.settings.workload.as_ref().map(Workload::quoted_flags);
        flags.map_or(Target::Urls(urls), Target::Flags)
    }

    /// Returns the target that reaches only the member with this ID.
    fn target_of(self, id: u64) -> Target {
        let other = self.evidence().filter(|it| it.own_id.unwrap_or_default() != id);
        // The running peers come first, and the examined member may be stopped.
        match (other, self.settings.peers.first().or(self.settings.workload.as_ref())) {
            // An advertised URL can lead to a load balancer.
            (None, None) if self.is_local() => local_endpoint(self.settings)
                .map_or_else(|| self.own_target(), |url| Target::Urls(vec![url])),
            (None, _) => self.own_target(),
            (Some(_), Some(any)) => {
                Target::Flags(format!("{} --member {id:x}", any.quoted_flags()))
            }
            (Some(data), None) => Target::Urls(self.urls(data.members.get(&id).as_slice())),
        }
    }

    /// Returns whether the addresses in the settings lead to the examined member from this machine.
    fn is_local(self) -> bool {
        let settings = self.settings;
        match self.subject {
            Some(subject) if subject.process.presence == Presence::Displaced => false,
            Some(subject) if subject.process.presence == Presence::Answers => true,
            subject => {
                !settings.files.is_empty()
                    && !settings.is_wrapped
                    && !settings.is_remote
                    && subject.is_none_or(Subject::is_configured)
            }
        }
    }

    fn is_displaced(self, urls: &[Url]) -> bool {
        self.subject.is_some_and(|it| it.process.presence == Presence::Displaced)
            && matches!(self.own_target(), Target::Urls(own) if urls.iter().any(|it| it.is_among(&own)))
    }

    fn is_confirmed(self, url: &Url) -> bool {
        let settings = self.settings;
        let mut configured = settings.urls("advertise-client-urls");
        configured.extend(local_endpoint(settings));
        if settings.is_complete && !settings.is_set("advertise-client-urls") {
            configured.push(Url::new("http://localhost:2379"));
        }
        self.is_local() && url.is_among(&configured)
    }

    /// Sends the commands to the other voters.
    pub(crate) fn via_peers(self, plan: Plan) -> Step {
        let own = Identity::stored(&self.settings.member_facts());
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
    pub(crate) fn via(self, members: &[&MemberFacts], plan: Plan) -> Step {
        match self.settings.workload {
            Some(_) => self.via_member(plan),
            None if self.is_local() && self.evidence().is_some_and(|it| it.members.len() == 1) => {
                self.via_member(plan)
            }
            None => self.complete(self.with_revision(plan), Target::Urls(self.urls(members))),
        }
    }

    /// The cluster of a member that keeps its data must have that member's revision.
    fn with_revision(self, plan: Plan) -> Plan {
        plan.expecting(self.evidence().map_or(0, Evidence::proven_revision))
    }

    fn urls(self, members: &[&MemberFacts]) -> Vec<Url> {
        let all = self.evidence().into_iter().flat_map(|evidence| evidence.members.values());
        let all = all.flat_map(|member| &member.client_urls).flatten();
        // A URL that several members advertise belongs to a load balancer.
        let uses = |url: &&String| all.clone().filter(|other| other == url).count();
        members
            .iter()
            .filter_map(|it| it.client_urls.as_ref()?.iter().min_by_key(uses))
            .map(Url::new)
            .collect()
    }

    fn complete(self, plan: Plan, target: Target) -> Step {
        plan.finish(&|fix, via| {
            let target = match via.first().map_or_else(|| target.clone(), |id| self.target_of(*id))
            {
                Target::Urls(urls) if urls.is_empty() => match via {
                    [] => Target::Unknown(
                        "--endpoints CLIENT_URLS",
                        "the client URLs of the running members",
                    ),
                    _ => Target::Unknown("--endpoints MEMBER_URL", "the client URL of that member"),
                },
                target => target,
            };
            self.route(fix, target)
        })
    }

    fn route(self, fix: &Fix, target: Target) -> Route {
        let (credentials, note) = self.credentials(&target);
        let mut route = Route { credentials, notes: Vec::from_iter(note), ..Route::default() };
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
                    let note = "If the members run in containers, replace --endpoints with --container NAME.";
                    route.notes.push(note.to_owned());
                }
                if !urls.iter().all(|url| self.is_confirmed(url)) {
                    route.stored_urls.clone_from(&urls);
                    route.is_displaced = self.is_displaced(&urls);
                }
                format!("--endpoints {}", quote(&Url::join(&urls, ",")))
            }
        };
        route
    }

    /// Returns the flags, and a sentence about those that the user must add.
    fn credentials(self, target: &Target) -> (String, Option<String>) {
        let urls = match target {
            Target::Urls(urls) => urls.clone(),
            _ => self.settings.urls("listen-client-urls"),
        };
        let uses_tls = urls.iter().any(Url::is_https);
        let (mut flags, note) = match uses_tls.then(|| tls_flags(self.settings)) {
            None => (String::new(), None),
            Some(Some(flags)) => (flags.iter().map(|it| format!(" {}", quote(it))).collect(), None),
            Some(None) => (String::new(), Some("Add your TLS flags to the ekctl commands.")),
        };
        if self.evidence().is_some_and(|evidence| evidence.buckets.auth_enabled()) {
            flags += " --user root";
        }
        (flags, note.map(str::to_owned))
    }
}

/// Only the containers of a network can resolve each other's names.
fn may_be_container_name(url: &Url) -> bool {
    let host = Endpoint::of(url).name;
    host != "localhost" && !host.contains(['.', ':'])
}
