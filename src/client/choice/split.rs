//! Finds endpoints that share a cluster ID but form separate clusters.
//!
//! `--force-new-cluster` keeps the cluster ID, and the forced member serves linearizable reads.
//! Different leaders suggest such a split, but an election causes them too. The proof is a member
//! list that lacks the member at another endpoint.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::sleep;

use super::probe::{LeaderReply, ask_leader, ask_member_ids};
use super::ranking::{Candidate, Standing, majority};
use crate::client::core::Options;
use crate::client::login::Token;
use crate::client::{Client, Error, rpc_errors};

/// The timeout of a question to an endpoint that has just responded.
const QUESTION_TIMEOUT: Duration = Duration::from_secs(1);
/// A follower rejects a new token until it has applied the login.
const TOKEN_DELAY: Duration = Duration::from_millis(50);

/// Marks the endpoints that split off from the majority. Fails if the sides are equally large.
pub(super) async fn mark_split(client: &Client, candidates: &mut [Candidate]) -> Result<(), Error> {
    let mut own: Vec<_> = candidates.iter_mut().filter(|each| each.is_unchecked()).collect();
    if own.len() < 2 {
        return Ok(());
    }
    let tokens = learn_hidden_leaders(client, &mut own).await?;
    let mut led: Vec<_> =
        own.into_iter().zip(tokens).filter(|(each, _)| each.leader().is_some()).collect();
    let Some(most) = majority(led.iter().filter_map(|(each, _)| each.leader()), None) else {
        return Ok(());
    };
    let is_in_majority = |each: &Candidate| each.leader() == Some(most.value);
    if led.iter().all(|(each, _)| is_in_majority(each)) {
        return Ok(());
    }
    let lists = led.iter().map(async |(each, token)| {
        let member = client.at(&each.endpoint).within(QUESTION_TIMEOUT);
        member.ask(token.clone(), ask_member_ids).await.ok().flatten()
    });
    let lists = join_all(lists).await;
    let ids: Vec<_> = led.iter().map(|(each, _)| each.view.member_id).collect();
    let lacks = |a: usize, b: usize| lists[a].as_ref().is_some_and(|list| !list.contains(&ids[b]));
    let Some(reference) = led.iter().position(|(each, _)| is_in_majority(each)) else {
        return Ok(());
    };
    let kept = led[reference].0.endpoint.clone();
    let kept_token = led[reference].1.clone();
    let mut result = Ok(());
    for (at, (candidate, _)) in led.iter_mut().enumerate() {
        if is_in_majority(candidate) || !(lacks(at, reference) || lacks(reference, at)) {
            continue;
        }
        candidate.standing = Standing::Split;
        // The client's token may have come from the side that is left out.
        if kept_token.value.is_some() {
            client.core.login.store(&kept_token);
        }
        if most.lead == 0 {
            result =
                Err(Error::SplitCluster { one: kept.clone(), other: candidate.endpoint.clone() });
        }
    }
    result
}

/// Logs in if a member hides its leader. Returns the token that each member accepts.
async fn learn_hidden_leaders(
    client: &Client,
    own: &mut [&mut Candidate],
) -> Result<Vec<Token>, Error> {
    let login = &client.core.login;
    let mut tokens = vec![Token::default(); own.len()];
    // A server that requires credentials tells its leader only after a login.
    let is_hidden =
        |each: &&mut Candidate| each.view.cluster_id.is_some() && each.view.leader.is_none();
    if !own.iter().any(is_hidden) {
        return Ok(tokens);
    }
    let options = Options { by: client.limit(), is_part_of_vote: true, ..Options::default() };
    // The two sides of a split can have different passwords, or one can have none.
    let shared = match login.obtain(&client.core, options).await {
        Err(error) if !error.is_text(rpc_errors::AUTH_FAILED) => return Err(error),
        result => result,
    };
    let token = shared.clone().unwrap_or_default();
    let asked = own.iter().map(|each| learn_leader(client.at(&each.endpoint), token.clone()));
    let learned = join_all(asked).await;
    for ((candidate, slot), (leader, token)) in own.iter_mut().zip(&mut tokens).zip(learned) {
        candidate.view.leader = leader.or(candidate.view.leader);
        *slot = token;
    }
    match tokens.iter().find(|own| token.value.is_none() && own.value.is_some()) {
        Some(own) => login.store(own),
        None => login.store(&shared?),
    }
    Ok(tokens)
}

/// Returns the member's leader if it tells, and the token that it accepts.
///
/// A simple token works only in the cluster that issued it. Another cluster rejects it, or blocks
/// until its own log is as long. Such a member gets a login of its own.
async fn learn_leader(member: Client, token: Token) -> (Option<u64>, Token) {
    let member = member.within(QUESTION_TIMEOUT);
    let ask = async |token: &Token| member.ask(token.clone(), ask_leader).await;
    let mut reply = ask(&token).await;
    if matches!(reply, Ok(LeaderReply::BadToken)) {
        sleep(TOKEN_DELAY).await;
        reply = ask(&token).await;
    }
    let lacks_token = token.value.is_none() && matches!(reply, Ok(LeaderReply::Hidden));
    if (lacks_token || matches!(reply, Ok(LeaderReply::BadToken) | Err(Error::Deadline { .. })))
        && let Ok(own) = member.core.login.obtain(&member.core, member.options.clone()).await
    {
        return (ask(&own).await.ok().and_then(LeaderReply::leader), own);
    }
    (reply.ok().and_then(LeaderReply::leader), token)
}
