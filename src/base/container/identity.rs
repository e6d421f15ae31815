//! Compares the member that answers at an address with the one that a workload runs.

use std::fmt;

use crate::base::excerpt::Url;
use crate::pb::etcdserverpb::Member;

/// The member ID of every etcd that starts with the default peer URL and cluster token.
const DEFAULT_MEMBER_ID: u64 = 0x8e9e_05c5_2164_694d;

/// What is known about a member. An unknown value is `None` or empty.
///
/// A member publishes its name and client URLs at every start, so they follow its settings. Its
/// peer URLs do not.
#[derive(Debug, Clone, Default)]
pub(crate) struct WorkloadIdentity {
    pub(crate) name: Option<String>,
    pub(crate) client_urls: Vec<Url>,
    pub(crate) member_id: Option<u64>,
    pub(crate) cluster_id: Option<u64>,
}

impl WorkloadIdentity {
    pub(crate) fn of(member: &Member) -> Self {
        Self {
            name: Some(member.name.clone()).filter(|name| !name.is_empty()),
            client_urls: member.client_ur_ls.iter().map(Url::new).collect(),
            member_id: Some(member.id).filter(|id| *id != 0),
            cluster_id: None,
        }
    }

    /// Returns whether both describe one member, or `None` if nothing can be compared.
    ///
    /// Equal cluster IDs prove nothing, and neither do etcd's default name and member ID.
    pub(crate) fn is_same(&self, other: &Self) -> Option<bool> {
        fn equal<T: PartialEq>(one: Option<T>, other: Option<T>) -> Option<bool> {
            Some(one? == other?)
        }
        let has_default_name = self.name.as_deref() == Some("default");
        let has_default_id = self.member_id == Some(DEFAULT_MEMBER_ID);
        let verdicts = [
            equal(self.name.as_ref(), other.name.as_ref())
                .filter(|same| !(*same && has_default_name)),
            equal(self.sorted_urls(), other.sorted_urls()),
            equal(self.member_id, other.member_id).filter(|same| !(*same && has_default_id)),
            equal(self.cluster_id, other.cluster_id).filter(|same| !same),
        ];
        verdicts.into_iter().flatten().min()
    }

    fn sorted_urls(&self) -> Option<Vec<String>> {
        let mut urls: Vec<_> =
            self.client_urls.iter().map(|url| url.address().to_lowercase()).collect();
        urls.sort();
        urls.dedup();
        Some(urls).filter(|urls| !urls.is_empty())
    }
}

impl fmt::Display for WorkloadIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut details: Vec<_> = self.client_urls.iter().map(Url::to_string).collect();
        details.extend(self.member_id.map(|id| format!("ID {id:x}")));
        details.extend(self.cluster_id.map(|id| format!("cluster {id:x}")));
        match &self.name {
            Some(name) => write!(f, "member {name:?}")?,
            None => write!(f, "a member")?,
        }
        if details.is_empty() { Ok(()) } else { write!(f, " ({})", details.join(", ")) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity(name: &str, urls: &[&str], member_id: u64, cluster_id: u64) -> WorkloadIdentity {
        let client_ur_ls = urls.iter().map(ToString::to_string).collect();
        let member = Member { id: member_id, name: name.into(), client_ur_ls, ..Member::default() };
        WorkloadIdentity {
            cluster_id: Some(cluster_id).filter(|id| *id != 0),
            ..WorkloadIdentity::of(&member)
        }
    }

    #[test]
    fn any_difference_refutes_and_only_distinct_values_confirm() {
        let answer = identity("a", &["http://a:1", "http://b:1"], DEFAULT_MEMBER_ID, 7);
        for (expected, verdict) in [
            (identity("a", &[], 0, 0), Some(true)),
            (identity("", &["HTTP://b:1", "http://a:1"], 0, 0), Some(true)),
            (identity("b", &["http://a:1", "http://b:1"], 0, 0), Some(false)),
            (identity("a", &["http://a:1"], 0, 0), Some(false)),
            (identity("a", &[], 5, 0), Some(false)),
            (identity("a", &[], 0, 8), Some(false)),
            (identity("", &[], DEFAULT_MEMBER_ID, 7), None),
            (WorkloadIdentity::default(), None),
        ] {
            assert_eq!(expected.is_same(&answer), verdict, "{expected}");
        }
        assert_eq!(identity("", &[], 5, 0).is_same(&identity("a", &[], 5, 7)), Some(true));
        assert_eq!(identity("default", &[], 0, 0).is_same(&identity("default", &[], 5, 7)), None);
    }
}
