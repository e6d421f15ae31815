//! Takes the settings that no file gives from the record of etcd's last start.

use std::path::{Path, PathBuf};

use super::MemberSettings;
use crate::base::excerpt::Url;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::{LoggedMember, ServerLogReport};
use crate::format::data_dir::layout;
use crate::inspect::restored::stored_members;
use crate::inspect::{self, Opening};

const ADDRESSES: [Flag; 6] = [
    Flag::InitialCluster,
    Flag::InitialAdvertisePeerUrls,
    Flag::ListenPeerUrls,
    Flag::AdvertiseClientUrls,
    Flag::ListenClientUrls,
    Flag::ListenMetricsUrls,
];

/// `data_dir` is the directory that the user gave.
pub(crate) fn add_logged_settings(
    settings: &mut MemberSettings,
    log: &ServerLogReport,
    data_dir: Option<&Path>,
    opening: &Opening,
) {
    let Some(member) = logged_member(settings, log) else { return };
    let is_open = |settings: &MemberSettings, flag| {
        !settings.is_known(flag) && (!settings.is_complete || settings.is_set(flag))
    };
    let data = value(member, Flag::DataDir);
    let wal = value(member, Flag::WalDir);
    let directory = match data_dir {
        Some(given) => Some((given.to_owned(), logged_wal_dir(settings, log, given))),
        None if is_open(settings, Flag::DataDir) => {
            let locate = |path| settings.locate(path).ok();
            data.and_then(locate).map(|data| (data, wal.and_then(locate)))
        }
        None => None,
    };
    let is_own =
        directory.as_ref().map(|(data, wal)| belongs_to(member, data, wal.as_deref(), opening));
    let mut flags = ADDRESSES.to_vec();
    match (is_own, data_dir) {
        (Some(false), Some(_)) => return,
        (Some(false), None) => settings.skipped.push(format!(
            "the logged directory {}: nothing shows that it holds the data of {} on this machine",
            data.unwrap_or_default(),
            member.name
        )),
        (Some(true), None) => flags.extend([Flag::DataDir, Flag::WalDir]),
        _ => {}
    }
    let values = flags.into_iter().filter_map(|flag| Some((flag, flag_value(member, flag)?)));
    for (flag, value) in values.chain([(Flag::Name, member.name.clone())]) {
        if is_open(settings, flag) {
            settings.values.insert(flag, value);
        }
    }
}

/// Returns where the log puts the WAL of `data_dir`, if neither the settings nor the directory have one.
pub(crate) fn logged_wal_dir(
    settings: &MemberSettings,
    log: &ServerLogReport,
    data_dir: &Path,
) -> Option<PathBuf> {
    if settings.is_complete || settings.is_set(Flag::WalDir) || data_dir.join(layout::WAL).exists()
    {
        return None;
    }
    let member = logged_member(settings, log)?;
    let wal = value(member, Flag::WalDir)?;
    // Map a WAL inside the logged data directory to `data_dir`, because etcd may know that
    // directory by another path.
    Some(match Path::new(wal).strip_prefix(value(member, Flag::DataDir)?) {
        Ok(inside) => data_dir.join(inside),
        Err(_) => settings.locate(wal).unwrap_or(wal.into()),
    })
}

/// Returns whether the log's only member has another name and another data directory than `settings`.
pub(crate) fn is_of_another_etcd(settings: &MemberSettings, log: &ServerLogReport) -> bool {
    let [member] = &log.members[..] else { return false };
    let (Some(name), Some(data_dir), Some(logged)) =
        (settings.member_facts().name, settings.own_data_dir(), value(member, Flag::DataDir))
    else {
        return false;
    };
    name != member.name && !data_dir.ends_with(logged)
}

fn logged_member<'a>(
    settings: &MemberSettings,
    log: &'a ServerLogReport,
) -> Option<&'a LoggedMember> {
    let name = settings.text(Flag::Name);
    let mut members =
        log.members.iter().filter(|member| name.is_none_or(|name| member.name == name));
    let member = members.next()?;
    let is_only = members.next().is_none();
    (is_only && value(member, Flag::DataDir).is_some()).then_some(member)
}

fn flag_value(member: &LoggedMember, flag: Flag) -> Option<String> {
    member.last_start.as_ref()?.flag_value(flag.name()).filter(|value| !value.is_empty())
}

fn value(member: &LoggedMember, flag: Flag) -> Option<&str> {
    member
        .last_start
        .as_ref()?
        .settings
        .get(flag.name())
        .map(String::as_str)
        .filter(|value| !value.is_empty())
}

/// A start that fails early logs no ID, so the name and the peer URL must do.
fn belongs_to(member: &LoggedMember, data: &Path, wal: Option<&Path>, opening: &Opening) -> bool {
    let Ok(stored) = inspect::members(data, wal, opening) else { return false };
    let Some(writer) = stored.writer else { return false };
    let facts = stored_members(&stored).remove(&writer.node_id).unwrap_or_default();
    let has_name =
        facts.name.as_ref().filter(|name| !name.is_empty()).map(|name| *name == member.name);
    match member.id {
        Some(id) => {
            id.0 == writer.node_id
                && member.cluster_id.is_none_or(|cluster| cluster.0 == writer.cluster_id)
                && has_name != Some(false)
        }
        None => {
            let logged =
                Url::list(&flag_value(member, Flag::InitialAdvertisePeerUrls).unwrap_or_default());
            let stored = facts.peer_url_list();
            has_name == Some(true)
                && stored.iter().map(Url::address).eq(logged.iter().map(Url::address))
        }
    }
}
