//! The JSON records of the `members`, `cluster` and `meta` buckets.

use serde::Deserialize;

use crate::pb::json::null_is_default;
use crate::pb::write::json_string;

/// A record of the `members` bucket.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
pub struct Member {
    /// The member ID. It is stored as a JSON number, which can exceed the precision of a double.
    #[serde(deserialize_with = "null_is_default")]
    pub id: u64,
    #[serde(rename = "peerURLs", deserialize_with = "null_is_default")]
    pub peer_urls: Vec<String>,
    #[serde(rename = "isLearner", deserialize_with = "null_is_default")]
    pub is_learner: bool,
    /// The name, which is empty until the member has started and published it.
    #[serde(deserialize_with = "null_is_default")]
    pub name: String,
    /// The client URLs, which are empty until published. etcd 3.5.1 to 3.5.19 never store them.
    #[serde(rename = "clientURLs", deserialize_with = "null_is_default")]
    pub client_urls: Vec<String>,
}

/// The JSON in the `context` field of a raft `ConfChange`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
pub struct MemberChange {
    #[serde(flatten)]
    pub member: Member,
    /// Whether the change promotes a learner to a voter. If so, only the member's ID is used.
    #[serde(rename = "isPromote", deserialize_with = "null_is_default")]
    pub is_promote: bool,
}

impl Member {
    /// Returns the JSON that etcd writes to the `members` bucket and to a `ConfChange` context.
    pub fn encode(&self) -> String {
        let mut out = format!("{{\"id\":{},\"peerURLs\":", self.id);
        if self.peer_urls.is_empty() {
            out.push_str("null");
        } else {
            json_list(&mut out, &self.peer_urls);
        }
        if self.is_learner {
            out.push_str(",\"isLearner\":true");
        }
        if !self.name.is_empty() {
            out.push_str(",\"name\":");
            json_string(&mut out, &self.name);
        }
        if !self.client_urls.is_empty() {
            out.push_str(",\"clientURLs\":");
            json_list(&mut out, &self.client_urls);
        }
        out.push('}');
        out
    }
}

fn json_list(out: &mut String, items: &[String]) {
    out.push('[');
    for (position, item) in items.iter().enumerate() {
        if position > 0 {
            out.push(',');
        }
        json_string(out, item);
    }
    out.push(']');
}

/// The downgrade state, which etcd 3.5 and later store under `downgrade` in the `cluster` bucket.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
pub struct Downgrade {
    /// A version such as `3.5.0`, or empty if no downgrade is enabled.
    #[serde(rename = "target-version", deserialize_with = "null_is_default")]
    pub target_version: String,
    #[serde(deserialize_with = "null_is_default")]
    pub enabled: bool,
}

/// The raft configuration at the consistent index, stored under `confState` in the `meta` bucket.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
pub struct ConfState {
    #[serde(deserialize_with = "null_is_default")]
    pub voters: Vec<u64>,
    #[serde(deserialize_with = "null_is_default")]
    pub learners: Vec<u64>,
    #[serde(deserialize_with = "null_is_default")]
    pub voters_outgoing: Vec<u64>,
    #[serde(deserialize_with = "null_is_default")]
    pub learners_next: Vec<u64>,
    #[serde(deserialize_with = "null_is_default")]
    pub auto_leave: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn member_json_round_trips() {
        let text = r#"{"id":13744653612341234567,"peerURLs":["http://a:1?x=1\u0026y"],"name":"m","clientURLs":["http://b:2"]}"#;
        let member: Member = serde_json::from_str(text).unwrap();
        assert_eq!(member.id, 13_744_653_612_341_234_567);
        assert_eq!(member.peer_urls, ["http://a:1?x=1&y"]);
        assert!(!member.is_learner);
        assert_eq!(member.encode(), text);
        let text = r#"{"id":1,"peerURLs":null,"isLearner":true}"#;
        let learner: Member = serde_json::from_str(text).unwrap();
        assert!(learner.is_learner && learner.name.is_empty() && learner.peer_urls.is_empty());
        assert_eq!(learner.encode(), text);
    }

    #[test]
    fn conf_state_and_downgrade_json_decode() {
        let state: ConfState =
            serde_json::from_str(r#"{"voters":[17167934158220435842],"auto_leave":false}"#)
                .unwrap();
        assert_eq!(state.voters, [17_167_934_158_220_435_842]);
        let downgrade: Downgrade =
            serde_json::from_str(r#"{"target-version":"3.4.0","enabled":true}"#).unwrap();
        assert_eq!(downgrade, Downgrade { target_version: "3.4.0".into(), enabled: true });
    }
}
