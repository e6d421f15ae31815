//! Completes the `ekctl` commands of a plan with the endpoints and credentials that the files show.

use super::evidence::Evidence;
use crate::client::Endpoint;
use crate::container::Workload;
use crate::deployment::{Settings, tls_flags};
use crate::doctor::repair::{Command, Fix, Identity, Plan, Step};
use crate::excerpt::Url;
use crate::inspect::MemberFacts;
use crate::shell::quote;

#[derive(Clone, Copy)]
pub(crate) struct Connection<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) evidence: Option<&'a Evidence>,
}

/// Where the commands go.
enum Target {
    Urls(Vec<Url>),
    Flags(String),
    /// Flags that end with a placeholder, and its meaning.
    Unknown(&'static str, &'static str),
}

impl Connection<'_> {
    /// Returns the `ekctl doctor` command for the member, with any note about its flags.
    pub(crate) fn cluster_doctor(self) -> Step {
        let step = self.via_member(Plan::ekctl("", [Fix::Diagnose]));
        let commands = step.parts().flat_map(|it| it.commands.clone());
        Step::new(step.description.clone(), commands)
    }

    /// Sends the commands to the examined member.
    pub(crate) fn via_member(self, plan: Plan) -> Step {
        let mut urls = self.urls(self.evidence.map(|it| &it.own_facts).as_slice());
        let configured = self.settings.urls("advertise-client-urls");
        if !configured.is_empty() && !urls.iter().any(|url| url.is_among(&configured)) {
            urls = configured[..1].to_vec();
        }
        let flags = self.settings.workload.as_ref().map(Workload::quoted_flags);
        self.complete(self.with_revision(plan), flags.map_or(Target::Urls(urls), Target::Flags))
    }

    /// Sends the commands to the other voters.
    pub(crate) fn via_peers(self, plan: Plan) -> Step {
        let own = Identity::stored(&self.settings.member_facts());
        let peers =
            self.evidence.map(|it| it.voters_except(it.listed_id(&own))).unwrap_or_default();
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
            None => self.complete(self.with_revision(plan), Target::Urls(self.urls(members))),
        }
    }

    /// The cluster of a member that keeps its data must have that member's revision.
    fn with_revision(self, plan: Plan) -> Plan {
        plan.expecting(self.evidence.map_or(0, Evidence::proven_revision))
    }

    fn urls(self, members: &[&MemberFacts]) -> Vec<Url> {
        let all = self.evidence.iter().flat_map(|evidence| evidence.members.values());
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
        let target = match target {
            Target::Urls(urls) if urls.is_empty() => {
                Target::Unknown("--endpoints CLIENT_URLS", "the client URLs of the running members")
            }
            target => target,
        };
        let (credentials, mut note) = self.credentials(&target);
        if let Target::Unknown(flags, meaning) = target {
            note +=
                &format!(" Replace {} with {meaning}.", flags.rsplit(' ').next().unwrap_or(flags));
        }
        if let Target::Urls(urls) = &target
            && self.settings.files.is_empty()
            && urls.iter().any(may_be_container_name)
        {
            note += " If the members run in containers, replace --endpoints with --container NAME.";
        }
        let has_ekctl =
            |step: &Plan| step.commands.iter().any(|it| matches!(it, Command::Ekctl { .. }));
        let mut note = Some(note.trim());
        let parts = plan.parts().fold(Plan::text(""), |all, part| {
            let note = note.take_if(|_| has_ekctl(part)).unwrap_or_default();
            all.then(Plan::text(note)).then(Plan::new(&part.description, part.commands.clone()))
        });
        Plan { is_complete: plan.is_complete, ..parts }.map(&|command| match command {
            Command::Shell(line) => line,
            Command::Ekctl { fix, .. } => {
                let flags = match &target {
                    Target::Urls(urls) => format!("--endpoints {}", quote(&Url::join(urls, ","))),
                    Target::Flags(flags) => flags.clone(),
                    Target::Unknown(flags, _) => (*flags).to_owned(),
                };
                let needs_all = matches!((&fix, &target), (Fix::Reclaim { .. }, Target::Flags(_)));
                let scope = if needs_all { " --cluster" } else { "" };
                format!("ekctl {flags}{credentials} {fix}{scope}")
            }
        })
    }

    /// Returns the flags, and a sentence about those that the user must add.
    fn credentials(self, target: &Target) -> (String, String) {
        let urls = match target {
            Target::Urls(urls) => urls.clone(),
            _ => self.settings.urls("listen-client-urls"),
        };
        let uses_tls = urls.iter().any(Url::is_https);
        let (mut flags, note) = match uses_tls.then(|| tls_flags(self.settings)) {
            None => (String::new(), ""),
            Some(Some(flags)) => (flags.iter().map(|it| format!(" {}", quote(it))).collect(), ""),
            Some(None) => (String::new(), " Add your TLS flags to the ekctl commands."),
        };
        if self.evidence.is_some_and(|evidence| evidence.buckets.auth_enabled()) {
            flags += " --user root";
        }
        (flags, note.to_owned())
    }
}

/// Only the containers of a network can resolve each other's names.
fn may_be_container_name(url: &Url) -> bool {
    let host = Endpoint::of(url).name;
    host != "localhost" && !host.contains(['.', ':'])
}
