//! Finds endpoints that share a cluster ID but form separate clusters.
//!
//! `--force-new-cluster` keeps the cluster ID, and the forced member serves linearizable reads.
//! Different leaders suggest such a split, but an election causes them too. The proof is a member
//! list that lacks the member at another endpoint.
//!
//! Members that were restored with etcd's default flags also share their member ID, so they report
//! the same leader. Only the names and URLs in their member lists differ.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::sleep;

use super::probe::{LeaderReply, ask_leader, ask_member_ids, ask_own_entry};
use super::ranking::{Candidate, EndpointStanding, majority};
use crate::client::state::core::HandleOptions;
use crate::client::state::login::Token;
use crate::client::{Client, Error};

/// The timeout of a question to an endpoint that has just responded.
const QUESTION_TIMEOUT: Duration = Duration::from_secs(1);
/// A follower rejects a new token until it has applied the login.
const TOKEN_DELAY: Duration = Duration::from_millis(50);

/// Logs in, and returns the endpoint of that login if it did not split off from the others.
///
/// This takes two calls for any number of endpoints, and proves nothing about the others. It returns
/// `None` if the endpoints disagree in any way, and [`mark_split`] must then compare them all.
pub(super) async fn confirm_one(
    client: &Client,
    candidates: &[Candidate],
) -> Result<Option<String>, Error> {
    let responding: Vec<_> = candidates.iter().filter(|each| each.is_unchecked()).collect();
    let traits = |each: &Candidate| (each.view.raft_term, each.view.requires_login);
    // Skip this shortcut for two endpoints, where `mark_split` needs only one more call.
    if responding.len() < 3 || responding.iter().any(|each| traits(each) != traits(responding[0])) {
        return Ok(None);
    }
    let (token, issuer) = log_in(client).await?;
    let Some(issuer) = issuer else { return Ok(None) };
    let list = member_ids(client, &issuer, &token).await.unwrap_or_default();
    let are_all_listed = responding.iter().all(|each| list.contains(&each.view.member_id));
    let is_issuer_responding = responding.iter().any(|each| each.endpoint == issuer);
    if !are_all_listed || !is_issuer_responding {
        return Ok(None);
    }
    client.core.login.store(&token);
    Ok(Some(issuer))
}

/// Marks the endpoints that split off from the majority. Fails if the sides are equally large.
///
/// With `compare_twins`, this also compares the endpoints that report the same member ID.
pub(super) async fn mark_split(
    client: &Client,
    candidates: &mut [Candidate],
    compare_twins: bool,
) -> Result<(), Error> {
    let mut responding: Vec<_> = candidates.iter_mut().filter(|each| each.is_unchecked()).collect();
    if responding.len() < 2 {
        return Ok(());
    }
    let tokens = learn_hidden_leaders(client, &mut responding).await?;
    let mut with_leader: Vec<_> =
        responding.into_iter().zip(tokens).filter(|(each, _)| each.leader().is_some()).collect();
    if compare_twins {
        mark_twins(client, &mut with_leader).await;
        with_leader.retain(|(each, _)| each.is_in_cluster());
    }
    let leaders = with_leader.iter().filter_map(|(each, _)| each.leader());
    let Some(common_leader) = majority(leaders, None) else { return Ok(()) };
    let is_in_majority = |each: &Candidate| each.leader() == Some(common_leader.value);
    if with_leader.iter().all(|(each, _)| is_in_majority(each)) {
        return Ok(());
    }
    let lists = with_leader.iter().map(|(each, token)| member_ids(client, &each.endpoint, token));
    let lists = join_all(lists).await;
    let ids: Vec<_> = with_leader.iter().map(|(each, _)| each.view.member_id).collect();
    // Never count a proxy as missing. It has the ID 0, which no list holds.
    let list_lacks = |owner: usize, member: usize| {
        ids[member] != 0 && lists[owner].as_ref().is_some_and(|list| !list.contains(&ids[member]))
    };
    // Compare with an endpoint of the majority, if possible one that returned its member list.
    let in_majority = (0..ids.len()).filter(|at| is_in_majority(with_leader[*at].0));
    let Some(reference) = in_majority.min_by_key(|at| lists[*at].is_none()) else { return Ok(()) };
    let kept = with_leader[reference].0.endpoint.clone();
    let kept_token = with_leader[reference].1.clone();
    let mut result = Ok(());
    for (at, (candidate, _)) in with_leader.iter_mut().enumerate() {
        let is_proven_split = list_lacks(at, reference) || list_lacks(reference, at);
        if is_in_majority(candidate) || !is_proven_split {
            continue;
        }
        candidate.standing = EndpointStanding::Split;
        // Replace the client's token, which may have come from the side that is left out.
        if kept_token.value.is_some() {
            client.core.login.store(&kept_token);
        }
        if common_leader.is_tie() {
            result =
                Err(Error::SplitCluster { one: kept.clone(), other: candidate.endpoint.clone() });
        }
    }
    result
}

/// Marks each endpoint that has the member ID of an earlier one, but another name or other URLs.
async fn mark_twins(client: &Client, endpoints: &mut [(&mut Candidate, Token)]) {
    let entries = join_all(endpoints.iter().map(async |(each, token)| {
        let id = each.view.member_id;
        if id == 0 || endpoints.iter().filter(|(it, _)| it.view.member_id == id).count() < 2 {
            return None;
        }
        let member = client.at(&each.endpoint).within(QUESTION_TIMEOUT);
        member.ask(token.clone(), ask_own_entry).await.ok().flatten()
    }))
    .await;
    let known = || entries.iter().enumerate().filter_map(|(at, entry)| Some((at, entry.as_ref()?)));
    for (at, entry) in known() {
        if let Some((kept, first)) = known().find(|(_, other)| other.id == entry.id)
            && (&first.name, &first.client_ur_ls) != (&entry.name, &entry.client_ur_ls)
        {
            endpoints[at].0.standing = EndpointStanding::Split;
            // Replace the client's token, which may have come from the side that is left out.
            if endpoints[kept].1.value.is_some() {
                client.core.login.store(&endpoints[kept].1);
            }
        }
    }
}

async fn member_ids(client: &Client, endpoint: &str, token: &Token) -> Option<Vec<u64>> {
    let member = client.at(endpoint).within(QUESTION_TIMEOUT);
    member.ask(token.clone(), ask_member_ids).await.ok().flatten()
}

async fn log_in(client: &Client) -> Result<(Token, Option<String>), Error> {
    let options = HandleOptions {
        deadline: client.limit(),
        is_part_of_vote: true,
        ..HandleOptions::default()
    };
    client.core.login.obtain(&client.core, options).await
}

/// Logs in if a member hides its leader. Returns the token that each member accepts.
async fn learn_hidden_leaders(
    client: &Client,
    responding: &mut [&mut Candidate],
) -> Result<Vec<Token>, Error> {
    let mut tokens = vec![Token::default(); responding.len()];
    // A server that requires credentials reports its leader only after a login.
    let is_hidden =
        |each: &&mut Candidate| each.view.cluster_id.is_some() && each.view.leader.is_none();
    if !responding.iter().any(is_hidden) {
        return Ok(tokens);
    }
    let shared = match client.core.login.kept() {
        Some(token) => token,
        None => log_in(client).await?.0,
    };
    let asked = responding.iter().map(|each| learn_leader(client.at(&each.endpoint), &shared));
    let learned = join_all(asked).await;
    for ((candidate, slot), (leader, token)) in responding.iter_mut().zip(&mut tokens).zip(learned)
    {
        candidate.view.leader = leader.or(candidate.view.leader);
        *slot = token;
    }
    // Store the first token that has a value, because one side of a split can have authentication
    // disabled.
    let usable = [&shared].into_iter().chain(&tokens).find(|token| token.value.is_some());
    client.core.login.store(usable.unwrap_or(&shared));
    Ok(tokens)
}

/// Returns the member's leader, unless the member hides it, and the token that the member accepts.
///
/// A simple token works only in the cluster that issued it. Another cluster rejects it, or blocks
/// until its own log is as long. Such a member gets a login of its own.
async fn learn_leader(member: Client, token: &Token) -> (Option<u64>, Token) {
    let member = member.within(QUESTION_TIMEOUT);
    let ask = async |token: &Token| member.ask(token.clone(), ask_leader).await;
    let mut reply = ask(token).await;
    if matches!(reply, Ok(LeaderReply::BadToken)) {
        sleep(TOKEN_DELAY).await;
        reply = ask(token).await;
    }
    let lacks_token = token.value.is_none() && matches!(reply, Ok(LeaderReply::Hidden));
    if (lacks_token || matches!(reply, Ok(LeaderReply::BadToken) | Err(Error::Deadline { .. })))
        && let Ok((local, _)) = member.core.login.obtain(&member.core, member.options.clone()).await
    {
        return (ask(&local).await.ok().and_then(LeaderReply::leader), local);
    }
    (reply.ok().and_then(LeaderReply::leader), token.clone())
}
