//! Finds the v2 data that keeps etcd 3.6 from starting, and says how to remove it.

use super::evidence::DataEvidence;
use crate::base::text::shell::quote;
use crate::doctor::upgrade::TURN_OFF_V2_API;
use crate::inspect::verify::{Finding, FindingCause, Severity};
use crate::recovery::{Depth, Error, RecoveryInput};

/// The number of paths that a message names.
const MAX_NAMED: usize = 5;

/// The v2 data of a member, as `etcdutl check v2store` defines it.
#[derive(Debug)]
pub(crate) struct V2Content {
    /// The v2 store of the starting snapshot has user data.
    pub(crate) in_store: bool,
    /// A later WAL entry is a v2 request that etcd 3.6 cannot convert.
    pub(crate) in_wal: bool,
}

impl V2Content {
    /// Fails unless the WAL and the `.snap` files can be read, because they could hide v2 data.
    pub(crate) fn read(input: RecoveryInput<'_>) -> Result<Self, Error> {
        if input.directory()?.is_none() {
            return Err(Error::NoWal(input.path.to_owned()));
        }
        let evidence = DataEvidence::gather(input, Depth::WithoutReplay)?;
        let database = evidence.directory.as_ref().map(|directory| directory.database());
        let may_hide_v2_data = |finding: &Finding| {
            // The database holds no v2 data.
            let is_in_database = Some(&finding.file) == database.as_ref();
            // These causes do not say that a stored record is unreadable. `WalEnd` is about entries
            // that the WAL may lack, and `Membership` is about the list of members.
            let is_exempt =
                matches!(finding.cause, FindingCause::WalEnd | FindingCause::Membership(_));
            finding.severity >= Severity::Unread && !is_in_database && !is_exempt
        };
        if let Some(finding) = evidence.findings().find(|finding| may_hide_v2_data(finding)) {
            return Err(Error::Unchecked(format!("{}: {}", finding.file.display(), finding.what)));
        }
        let Some(files) = &evidence.start_files else {
            return Err(Error::NoWal(input.path.to_owned()));
        };
        Ok(Self {
            in_store: !files.v2_content.is_empty(),
            in_wal: evidence.wal.last_unconvertible_v2 > files.snap_index,
        })
    }
}

/// Returns the v2 API path that removes a node of the store.
fn api_path(node: &str) -> String {
    match node.split_at_checked(2) {
        Some(("/2", account)) => format!("/v2/auth{account}"),
        Some(("/1", key)) => format!("/v2/keys{key}?recursive=true"),
        _ => node.to_owned(),
    }
}

pub(super) fn describe(content: &[String]) -> String {
    let count = |prefix| content.iter().filter(|path| path.starts_with(prefix)).count();
    format!(
        "the v2 store holds user data (top-level keys and directories: {}, users and roles: {})",
        content.len() - count("/2/"),
        count("/2/")
    )
}

pub(super) fn remedy(content: &[String]) -> String {
    let mut paths: Vec<_> =
        content.iter().take(MAX_NAMED).map(|node| quote(&api_path(node))).collect();
    if content.len() > MAX_NAMED {
        paths.push("the others that `ekutl snap` lists".to_owned());
    }
    let has_accounts = content.iter().any(|path| path.starts_with("/2/"));
    let first = if has_accounts { "/v2/auth/enable if v2 auth is on, and then " } else { "" };
    format!(
        "Run etcd 3.5 with --enable-v2, and copy what you need to v3. Send a DELETE request for \
         {first}{}. An empty directory counts too. {TURN_OFF_V2_API} Then run every member once \
         with --snapshot-count=1 and write a key, so that it takes a snapshot.",
        paths.join(", ")
    )
}
