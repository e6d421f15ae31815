//! The `/health`, `/livez` and `/readyz` endpoints.

use hyper::{Response, StatusCode};

use super::context::Local;
use super::http::{PLAIN, error, with_body};
use crate::pb::etcdserverpb::{AlarmType, RangeRequest};
use crate::server::error::Refused;
use crate::server::grpc::ResponseBody;
use crate::server::read;

/// The parameters of a query string: `a=1&b`.
pub(crate) struct QueryString(Vec<(String, String)>);

impl QueryString {
    pub(crate) fn parse(query: &str) -> Self {
        Self(form_urlencoded::parse(query.as_bytes()).into_owned().collect())
    }

    /// Returns the value of each of `names`, and rejects unknown or repeated parameters.
    pub(crate) fn only<const N: usize>(
        &self,
        names: [&str; N],
    ) -> Result<[Option<&str>; N], String> {
        let mut values = [None; N];
        for (name, value) in &self.0 {
            let index = names.iter().position(|known| known == name);
            let index = index.ok_or_else(|| {
                format!("unknown parameter {name}; this path takes [{}]", names.join(", "))
            })?;
            if values[index].replace(value.as_str()).is_some() {
                return Err(format!("parameter {name} is repeated"));
            }
        }
        Ok(values)
    }

    fn all<'q>(&'q self, name: &'q str) -> impl Iterator<Item = &'q str> {
        self.0.iter().filter(move |(own, _)| own == name).map(|(_, value)| value.as_str())
    }
}

pub(super) async fn health(local: &Local, query: &QueryString) -> Response<ResponseBody> {
    let serializable = query.all("serializable").next() == Some("true");
    let reason = unhealthy(local, serializable, query).await;
    local.node.counters().health[usize::from(reason.is_some())]
        .fetch_add(1, std::sync::atomic::Ordering::Relaxed);
    let Some(reason) = reason else {
        return with_body(StatusCode::OK, PLAIN, r#"{"health":"true","reason":""}"#);
    };
    let mut text = String::from(r#"{"health":"false","reason":"#);
    crate::pb::write::json_string(&mut text, &reason);
    text.push_str("}\n");
    error(StatusCode::SERVICE_UNAVAILABLE, text)
}

/// Returns why the server is unhealthy. The checks run in etcd's order: alarms, leader, read.
async fn unhealthy(local: &Local, serializable: bool, query: &QueryString) -> Option<String> {
    for alarm in local.node.cluster_state().alarms.iter() {
        let name = match AlarmType::try_from(alarm.alarm) {
            Ok(AlarmType::Nospace) => "NOSPACE",
            Ok(AlarmType::Corrupt) => "CORRUPT",
            _ => "UNKNOWN",
        };
        if query.all("exclude").all(|excluded| excluded != name) {
            return Some(format!("ALARM {name}"));
        }
    }
    if !serializable && !local.node.has_leader() {
        return Some("RAFT NO LEADER".to_owned());
    }
    let read = read_one(local, serializable).await;
    read.err().map(|refused| format!("RANGE ERROR:{refused}"))
}

/// Reads one key, without a permission check.
async fn read_one(local: &Local, serializable: bool) -> Result<(), Refused> {
    if !serializable {
        local.node.linearizable().await?;
    }
    let request = RangeRequest { key: "a".into(), limit: 1, ..RangeRequest::default() };
    read::range(&local.node.view(), &request)?;
    Ok(())
}

/// `/livez` and `/readyz`: all checks, or one of them.
pub(super) struct Probe {
    checks: &'static [Check],
    /// Whether the path selects all checks instead of one. The `exclude` parameter applies only
    /// then.
    all: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Check {
    DataCorruption,
    SerializableRead,
    LinearizableRead,
    NonLearner,
}

impl Probe {
    const LIVE: [Check; 1] = [Check::SerializableRead];
    const READY: [Check; 4] = [
        Check::DataCorruption,
        Check::SerializableRead,
        Check::LinearizableRead,
        Check::NonLearner,
    ];

    pub(super) fn for_path(path: &str) -> Option<Self> {
        let (checks, rest): (&'static [Check], _) = match path.strip_prefix("/livez") {
            Some(rest) => (&Self::LIVE, rest),
            None => (&Self::READY, path.strip_prefix("/readyz")?),
        };
        if rest.is_empty() {
            return Some(Self { checks, all: true });
        }
        let name = rest.strip_prefix('/')?;
        let one = checks.iter().find(|check| check.name() == name)?;
        Some(Self { checks: std::slice::from_ref(one), all: false })
    }

    fn selected(&self, query: &QueryString) -> impl Iterator<Item = Check> {
        let excluded =
            |check: &Check| self.all && query.all("exclude").any(|name| name == check.name());
        self.checks.iter().copied().filter(move |check| !excluded(check))
    }

    pub(super) async fn answer(
        &self,
        local: &Local,
        query: &QueryString,
    ) -> Response<ResponseBody> {
        let mut lines = String::new();
        let mut failed = false;
        for check in self.selected(query) {
            let name = check.name();
            match check.run(local).await {
                Ok(()) => lines.push_str(&format!("[+]{name} ok\n")),
                Err(reason) => {
                    failed = true;
                    lines.push_str(&format!("[-]{name} failed: {reason}\n"));
                }
            }
        }
        if failed {
            return error(StatusCode::SERVICE_UNAVAILABLE, lines + "\n");
        }
        let verbose = query.0.iter().any(|(name, _)| name == "verbose");
        error(StatusCode::OK, if verbose { lines + "ok\n" } else { "ok\n".to_owned() })
    }
}

impl Check {
    fn name(self) -> &'static str {
        match self {
            Self::DataCorruption => "data_corruption",
            Self::SerializableRead => "serializable_read",
            Self::LinearizableRead => "linearizable_read",
            Self::NonLearner => "non_learner",
        }
    }

    async fn run(self, local: &Local) -> Result<(), String> {
        let corrupt = AlarmType::Corrupt as i32;
        match self {
            Self::DataCorruption => {
                let raised =
                    local.node.cluster_state().alarms.iter().any(|alarm| alarm.alarm == corrupt);
                if raised { Err("alarm activated: CORRUPT".to_owned()) } else { Ok(()) }
            }
            Self::NonLearner if local.node.status().is_learner => {
                Err("not supported for learner".to_owned())
            }
            Self::NonLearner => Ok(()),
            Self::SerializableRead => {
                read_one(local, true).await.map_err(|refused| refused.to_string())
            }
            Self::LinearizableRead => {
                read_one(local, false).await.map_err(|refused| refused.to_string())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn query_parameters_are_decoded() {
        let query = QueryString::parse("exclude=NOSPACE&exclude=a%20b+c&verbose&=x");
        assert_eq!(query.all("exclude").collect::<Vec<_>>(), ["NOSPACE", "a b c"]);
        assert_eq!(query.all("verbose").collect::<Vec<_>>(), [""]);
        assert_eq!(query.all("none").count(), 0);
    }

    #[test]
    fn probe_checks_match_etcd() {
        let names = |path, query| {
            let probe = Probe::for_path(path)?;
            Some(probe.selected(&QueryString::parse(query)).map(Check::name).collect::<Vec<_>>())
        };
        let serializable = "serializable_read";
        let linearizable = "linearizable_read";
        let all = vec!["data_corruption", serializable, linearizable, "non_learner"];
        for (path, query, expected) in [
            ("/livez", "", Some(vec![serializable])),
            ("/livez", "exclude=serializable_read&verbose", Some(vec![])),
            ("/livez", "exclude=nope", Some(vec![serializable])),
            ("/livez/serializable_read", "exclude=serializable_read", Some(vec![serializable])),
            ("/readyz", "exclude=", Some(all.clone())),
            (
                "/readyz",
                "exclude=linearizable_read&exclude=data_corruption&exclude=non_learner",
                Some(vec![serializable]),
            ),
            ("/readyz/data_corruption", "exclude=data_corruption", Some(vec!["data_corruption"])),
            ("/livez/data_corruption", "", None),
            ("/readyz/", "", None),
            ("/readyzz", "", None),
        ] {
            assert_eq!(names(path, query), expected, "{path}?{query}");
        }
    }
}
